/** Tracks parts of a report that failed to render, so that one failure does not affect the other parts. */

import { visible } from "./words/text.ts";

export interface MissingPart {
  /** "raft-harsh-408/report.html", or a part of it: "raft-harsh-408/report.html, history". */
  readonly part: string;
  readonly error: unknown;
}

/** Collects them; without a list the first error is thrown. */
export interface MissingPartSink {
  readonly missing?: MissingPart[];
}

/** What `make` makes, or undefined when it fails. */
export function partOf<T>({ missing }: MissingPartSink, part: string, make: () => T): T | undefined {
  if (missing === undefined) return make();
  try {
    return make();
  } catch (error) {
    // The same part is made for several readers: the terminal, files, a job's summary.
    if (!missing.some((other) => other.part === part)) missing.push({ part, error });
    return undefined;
  }
}

/** "could not be written: raft-harsh-408/report.html (TypeError: ...)", a line each. */
export function missingLines({ missing = [] }: MissingPartSink): string[] {
  return missing.map((one) => `could not be written: ${visible(one.part)} (${visible(messageOf(one))})`);
}

export function messageOf({ error }: MissingPart): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}
