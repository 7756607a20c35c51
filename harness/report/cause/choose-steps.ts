/** Chooses the events of a run that explain its violation. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { causesIn, type StoryLine, stopsNode, storyLine } from "../failure/story-lines.ts";
import type { Words } from "../reporter.ts";
import { operationWords } from "../words/operations.ts";
import { isSearchFault } from "./apps/unnamed.ts";
import { endOfFault, rankFaults } from "./faults.ts";
import { mentionedValues } from "./relevance.ts";
import { handlerOf } from "./slice.ts";
import { isSignificant, type StateChange } from "./state-changes.ts";
import { type CauseStep, mergeWithEnd, stepOf } from "./step.ts";

/** What happens to a node, or to the whole run, without any handler. */
const alone: ReadonlySet<TraceRecord["kind"]> = new Set([
  "crash",
  "wipe",
  "disk",
  "pause",
  "resume",
  "fault",
  "heal",
  "violation",
]);

/** Bounds on the number of steps besides the violation. Beyond `fewest`, only events with enough weight are shown. */
const [fewest, maxSteps] = [4, 9];
/** Up to `fewFaults` faults are all shown. Of more, only the `maxFaults` most relevant are. */
const [fewFaults, maxFaults] = [6, 4];
const littleToDo = 0.75;

export type Weights = ReadonlyMap<number, number>;
export type Changes = ReadonlyMap<number, readonly StateChange[]>;

/** `ends`: where the search for causes began. */
export function chooseSteps(run: TracedRun, words: Words, ends: Weights, weights: Weights, changes: Changes): CauseStep[] {
  const { trace } = run;
  const operations = operationWords(run, words);
  const causes = causesIn(trace);
  const clients = new Set(run.history.map(({ client }) => client));
  const completed = new Set(trace.flatMap((record) => (record.kind === "return" ? [record.op] : [])));
  const lines = new Map<number, StoryLine[]>();
  for (const record of trace) {
    const line = storyLine(record, operations, causes);
    const handler = alone.has(record.kind) || record.cause === 0 ? record.n : handlerOf(trace, record.n);
    if (line !== undefined) lines.set(handler, [...(lines.get(handler) ?? []), line]);
  }
  const about = mentionedValues(run.violation);
  const endUs = run.violation?.atUs ?? Number.POSITIVE_INFINITY;
  const candidates = trace.flatMap((record): { readonly step: CauseStep; readonly weight: number }[] => {
    // A history is checked after the run, so the trace may contain faults after the wrong response. They are not causes.
    if (record.atUs > endUs && alone.has(record.kind)) return [];
    // A client's state is its request, which the operation already shows.
    const own = clients.has(record.node) ? [] : (changes.get(record.n) ?? []);
    const usual = weightOf(record, weights, own, completed);
    if (usual === 0) return [];
    const weight = Math.max(usual, usesLost(own, changes) ? 0.95 : 0, ends.get(record.n) ?? 0);
    const step = stepOf(
      record,
      lines.get(record.n) ?? [],
      sortChanges(own, changes, weights),
      trace,
      ends.has(record.n),
      about,
      operations,
    );
    return step === undefined ? [] : [{ step, weight }];
  });
  const violation = candidates.filter(({ step }) => step.weight === "violation");
  const routine = routineOf(trace, candidates);
  const others = candidates
    .filter(({ step }) => step.weight !== "violation" && !routine.has(step))
    .sort((a, b) => b.weight - a.weight || b.step.n - a.step.n);
  const allFaults = others.filter(({ step }) => step.weight === "fault").map(({ step }) => step);
  // After shrinking each fault that is left is needed. Before, most have nothing to do with the violation.
  const faults = allFaults.length <= fewFaults ? allFaults : rankFaults(trace, allFaults, weights, endUs).slice(0, maxFaults);
  const rest = others
    .filter(({ step }) => step.weight !== "fault")
    .filter(({ weight }, i) => i < fewest || weight >= littleToDo)
    .slice(0, maxSteps - Math.min(faults.length, maxFaults));
  return [
    ...faults.flatMap((step) => [mergeWithEnd(step, trace, changes), ...endOfFault(step, trace, operations, endUs)]),
    ...[...rest, ...violation].map(({ step }) => step),
  ];
}

/** A timer-driven step that repeats this often counts as routine. */
const minRoutineRepeats = 3;

/** Finds routine steps such as health checks and pings. They are interchangeable and explain nothing. */
function routineOf(trace: readonly TraceRecord[], candidates: readonly { readonly step: CauseStep }[]): ReadonlySet<CauseStep> {
  const groups = new Map<string, CauseStep[]>();
  for (const { step } of candidates) {
    if (step.weight === "fault" || step.weight === "operation" || !isBegunByTimer(trace, step.n)) continue;
    const key = [step.who, step.text, ...step.changes].join("|");
    groups.set(key, [...(groups.get(key) ?? []), step]);
  }
  return new Set([...groups.values()].filter(({ length }) => length >= minRoutineRepeats).flat());
}

function isBegunByTimer(trace: readonly TraceRecord[], n: number): boolean {
  for (let record = trace[n - 1]; record !== undefined; record = trace[record.cause - 1]) {
    if (record.kind === "timer") return true;
    if (record.kind === "invoke") return false;
  }
  return false;
}

/** An event's relevance. Faults have fixed weights, because every fault that survives shrinking matters. */
function weightOf(
  record: TraceRecord,
  weights: Weights,
  changes: readonly StateChange[],
  completed: ReadonlySet<string>,
): number {
  const own = weights.get(record.n) ?? 0;
  switch (record.kind) {
    case "violation":
      return 1;
    case "crash":
    case "pause":
    case "wipe":
    case "disk":
      return 0.7;
    case "fault":
      return record.phase !== "begin" || stopsNode(record) || isSearchFault(record) ? 0 : 0.75;
    case "invoke":
      // An operation with a response is shown at its response.
      return completed.has(record.op) ? 0 : own;
    case "return":
      // A return with a cause is shown with the delivery of its response.
      return record.cause === 0 ? own : 0;
    case "deliver":
    case "timer":
    case "order":
      return changes.length > 0 && !changes.some((change) => isSignificant(change)) ? own * 0.7 : own;
    default:
      return 0;
  }
}

/** Sorts changes so that those on which a later event of the slice depends come first. */
function sortChanges(own: readonly StateChange[], changes: Changes, weights: Weights): readonly StateChange[] {
  const used = new Set<string>();
  for (const [n, weight] of weights)
    for (const change of changes.get(n) ?? []) if (weight > 0) used.add(`${change.node} ${change.field} ${change.setAt}`);
  const matters = (change: StateChange): number =>
    (used.has(`${change.node} ${change.field} ${change.n}`) ? 1 : 0) + (isSignificant(change) ? 0.5 : 0);
  return own.toSorted((a, b) => matters(b) - matters(a));
}

/** Whether an event sets a field that a crash had lost. That is where the loss takes effect. */
function usesLost(own: readonly StateChange[], changes: Changes): boolean {
  return own.some(
    (change) =>
      changes.get(change.setAt)?.some(({ field, lost, node }) => lost && field === change.field && node === change.node) === true,
  );
}
