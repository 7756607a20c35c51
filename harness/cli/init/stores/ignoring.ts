/** Reads a compose file or manifests without what the reader refuses. */

import { ImageError, RejectedError, UnsupportedError } from "../../../hosts/images/error.ts";

export interface Ignoring<Result> {
  /** Undefined if no entry helps. */
  readonly result: Result | undefined;
  /** The entries that were added to `ignore`. */
  readonly added: readonly string[];
  /** The reader's first message, and the one that remains. */
  readonly refusal: string | undefined;
  readonly problem: string | undefined;
  /** Set if Compose itself does not accept the file. */
  readonly isRejected?: boolean;
}

/** Calls `read` with more and more entries of `ignore`, as long as its errors name new ones. */
export function readIgnoring<Result>(
  read: (ignore: readonly string[]) => Result,
  entriesOf = (error: UnsupportedError): readonly string[] => error.advised,
): Ignoring<Result> {
  const added: string[] = [];
  for (let refusal: string | undefined; ;) {
    try {
      return { result: read(added), added, refusal, problem: undefined };
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      refusal ??= error.message;
      const entries = (error instanceof UnsupportedError ? entriesOf(error) : []).filter((entry) => !added.includes(entry));
      if (entries.length === 0)
        return { result: undefined, added, refusal, problem: error.message, isRejected: error instanceof RejectedError };
      added.push(...entries);
    }
  }
}

export const ignoredNotes = (added: readonly string[]): string[] =>
  added.length === 0
    ? []
    : [`not supported, and therefore under \`ignore\`: ${added.join(", ")}; check that the servers do without`];
