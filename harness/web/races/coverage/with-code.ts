/** Adds to the result of a search how much of the project's own code it covered. */

import type { CodeEvent, CodePlace } from "../../../check/checkers/code-events.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import type { Coverage } from "../../../check/coverage.ts";
import { countOf } from "../../../text/count.ts";
import { notTested } from "../../../text/notes.ts";
import { isRead } from "../call.ts";
import type { Settings } from "../settings.ts";
import { CodeLog } from "./code-log.ts";

export interface Measured {
  readonly coverage: Coverage;
  readonly notes: readonly string[];
  /** Empty on real processes, whose code is not measured. */
  readonly codeEvents?: readonly CodeEvent[];
}

const maxNamedFiles = 3;
/** Every run asks for the result of the search. */
const completed = new WeakMap<Measured, Measured>();

/** The search does not depend on files that no process loads, so they are read here, outside of what is cached on disk. */
export function withCodeCoverage<Result extends Measured>(result: Result, reruns: Reruns): Result {
  if (!completed.has(result)) completed.set(result, { ...result, ...measure(result, reruns) });
  return completed.get(result) as Result;
}

function measure({ coverage, notes, codeEvents }: Measured, reruns: Reruns): Measured {
  const log = new CodeLog(codeEvents);
  const loaded = log.placesWith("loaded");
  const hasDocument = (reruns.settings as Settings).openapi !== undefined;
  if (loaded.length === 0) {
    const places = hasDocument || coverage.operations.length === 0 ? [] : reruns.scanProject([]);
    return { coverage, notes: [...notes, ...notesOnRoutes(places, coverage)] };
  }
  const unloaded = reruns.scanProject([...new Set(loaded.map(({ file }) => file))]);
  return {
    coverage: { ...coverage, code: log.summarize(unloaded) },
    notes: [
      ...notes,
      ...(hasDocument ? [] : notesOnRoutes(log.placesWith("ran"), coverage)),
      ...notesOnFiles([...loaded, ...unloaded]),
    ],
  };
}

/** Without a document, "2 of 2 write operations" counts only those of the flows and recordings. */
function notesOnRoutes(places: readonly CodePlace[], { operations }: Coverage): string[] {
  const routes = places.filter(({ kind }) => kind === "route");
  const writes = routes.filter(({ text }) => !isRead({ f: text }) && !text.startsWith("ALL ")).length;
  if (writes <= operations.length) return [];
  return [
    notTested(
      `the app's code has ${countOf(routes.length, "route")}, ${writes} of them for writes, and its flows and recordings use ${operations.length} of those; add a flow, or give the workload \`openapi\``,
    ),
  ];
}

function notesOnFiles(places: readonly CodePlace[]): string[] {
  const files = places.filter(({ kind }) => kind === "unmeasured-file").map(({ file, text }) => `${file} (${text})`);
  const more = files.length > maxNamedFiles ? ` and ${files.length - maxNamedFiles} more` : "";
  return files.length === 0
    ? []
    : [notTested(`whether there are further writes in ${files.slice(0, maxNamedFiles).join(", ")}${more}`)];
}
