/** The outline of a run that has no violation to explain: its faults, and its last operations and facts. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { isSearchFault, withoutFaultIds } from "../cause/unnamed.ts";
import { judgedTrace } from "../reported-run.ts";
import type { Words } from "../reporter.ts";
import { operationWords } from "../words/operations.ts";
import { causesIn, rank, type StoryLine, stopsNode, storyLine } from "./story-lines.ts";

export interface Outline {
  readonly steps: readonly StoryLine[];
  /** The number of faults, operations and facts that did not fit. */
  readonly left: number;
}

/** At most `maxSteps` steps in the order of the run. Faults get up to half of them, then come operations, then facts; later ones are preferred. */
export function outlineOf(run: TracedRun, words: Words, maxSteps: number): Outline {
  const trace = judgedTrace(run);
  const end = trace.findIndex(({ kind }) => kind === "violation");
  const all = (end < 0 ? trace : trace.slice(0, end + 1)).filter(({ kind }) => kind !== "send");
  // Only the last facts can be chosen, and a long run has too many to put them all into words.
  const facts = all.filter(({ kind }) => kind === "fact");
  const firstFact = facts.at(-maxSteps)?.n ?? 0;
  const records = all.filter(({ kind, n }) => kind !== "fact" || n >= firstFact).map((record) => withoutFaultIds(run, record));
  const operations = operationWords(run, words);
  const causes = causesIn(run.trace);
  const returned = new Set(records.flatMap((record) => (record.kind === "return" ? [record.op] : [])));
  // Another record reports these: the operation's return, or the node's crash or pause.
  const isRedundant = (record: TraceRecord): boolean =>
    (record.kind === "invoke" && returned.has(record.op)) || (record.kind === "fault" && stopsNode(record));
  const lines = records.flatMap((record) =>
    isRedundant(record) || isSearchFault(record) ? [] : (storyLine(record, operations, causes) ?? []),
  );
  const surplusFaults = new Set(lines.filter((line) => line.rank === rank.fault).slice(0, -Math.ceil(maxSteps / 2)));
  const priority = (line: StoryLine): number => (surplusFaults.has(line) ? rank.operation + 0.5 : line.rank);
  const kept = new Set(lines.toSorted((a, b) => priority(a) - priority(b) || b.n - a.n).slice(0, maxSteps));
  return { steps: lines.filter((line) => kept.has(line)), left: lines.length - kept.size + all.length - records.length };
}
