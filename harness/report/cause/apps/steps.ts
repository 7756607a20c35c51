/** Formats the steps that explain an app's failure: its faults, and the events that choose-events.ts selects. */

import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { stopsNode, storyLine } from "../../failure/story-lines.ts";
import type { Words } from "../../reporter.ts";
import { eventWords, receiptText, shortSite, withShortIds } from "../../words/events.ts";
import { operationWords } from "../../words/operations.ts";
import { cut, formatRoughDuration } from "../../words/text.ts";
import { type CauseStep, mergeWithEnd, stepOf } from "../step.ts";
import { type Act, actsOf } from "./acts.ts";
import { chooseEvents } from "./choose-events.ts";
import { crossedClose, sentAgain } from "./connections.ts";
import { type Difference, differenceOf } from "./difference.ts";
import { jobStartsIn } from "./jobs.ts";
import { ownersOf } from "./owners.ts";
import { isSearchFault, withoutFaultIds } from "./unnamed.ts";

export interface AppStory {
  readonly steps: readonly CauseStep[];
  /** The headings of the two sides of a race. */
  readonly race: readonly [string, string] | undefined;
  readonly difference: Difference | undefined;
}

const max = { faults: 4, resent: 4 } as const;
const longestOperation = 200;

/** `named`: the operations that the finding used, the culprit first if there is one. */
export function appStory(
  run: TracedRun,
  words: Words,
  named: readonly RecordedOperation[],
  culprit?: RecordedOperation,
): AppStory {
  const endUs = run.violation!.atUs;
  const acts = actsOf(run).filter(({ record }) => record.atUs <= endUs);
  const difference = differenceOf(run, acts, words, culprit);
  const faults = faultSteps(run, words);
  const chosen = chooseEvents(run, acts, { named, culprit, difference, faultsUs: faults.map(({ atUs }) => atUs) });
  const { race, handler } = chosen;
  const sideOf = (id: string | undefined): number => race?.findIndex((operation) => operation.id === id) ?? -1;
  const clients = new Set(run.history.map(({ client }) => client));
  const resent = sentAgain(run.trace, ownersOf(run.trace), clients).filter(({ atUs }) => atUs <= endUs);
  const operations = operationWords(run, words);
  const violation = run.trace.find(({ kind }) => kind === "violation");
  const jobs = jobStartsIn(run.trace);
  const jobSteps = [...new Set(chosen.acts.map(({ owner }) => owner))].flatMap((id): CauseStep[] => {
    const job = jobs.get(id);
    if (job === undefined) return [];
    const side = sideOf(id);
    // A job has no record of its own, so it takes the one before its first statement.
    const place = { ...at(job.first), n: job.first.n - 1, who: job.first.from };
    return [{ ...place, text: `${job.name} starts`, weight: "operation", ...(side >= 0 && { side }) }];
  });
  const steps = [
    ...jobSteps,
    ...faults,
    ...chosen.operations.flatMap((one) => operationSteps(run, words, one, sideOf(one.id), chosen.disturbed.has(one.id))),
    ...chosen.acts.map((act) => actStep(act, sideOf(act.owner))),
    ...resent.slice(-max.resent),
    ...handlerSteps(run, acts, handler),
  ];
  if (violation !== undefined)
    steps.push({ ...at(violation), who: "", text: eventWords(violation, operations).text, weight: "violation" });
  const heading = ({ id, client }: RecordedOperation): string =>
    `${client}: ${cut(jobs.get(id)?.name ?? withShortIds(operations.asked(id)), longestOperation)}`;
  return {
    // Each record is shown once. Its last step wins.
    steps: [...new Map(steps.map((step) => [step.n, { ...step, text: withShortIds(step.text) }])).values()],
    race: race && [heading(race[0]), heading(race[1])],
    difference,
  };
}

/** Explains the event at which the run failed: a request that crossed a close, or else its message, if no act of the handler shows it. */
function handlerSteps({ trace }: TracedRun, acts: readonly Act[], handler: TraceRecord | undefined): CauseStep[] {
  const crossed = crossedClose(trace, handler);
  if (crossed.length > 0 || handler?.kind !== "deliver" || acts.some(({ record }) => record.cause === handler.n)) return crossed;
  return [{ ...at(handler), text: receiptText(handler), weight: "message" }];
}

const at = ({ n, atUs, node }: TraceRecord) => ({ n, atUs, who: node, changes: [] });

/** `side`: 0 or 1 in a race, otherwise -1. */
function actStep({ record, kind, who, text, site, writes }: Act, side: number): CauseStep {
  const step = { ...at(record), who, weight: "fact", ...(side >= 0 && { side }) } as const;
  if (site === undefined) return { ...step, text };
  const isMarked = kind !== "call" && (writes || (side >= 0 && record.kind === "statement" && record.reads !== undefined));
  return {
    ...step,
    text: `${text} (${shortSite(site)})`,
    site,
    ...(isMarked && { marks: [{ site, says: `${who} ${text}` }] }),
  };
}

/** An operation is one step at its end. In a race, or if a fault or the violation comes first, its beginning is a step too. */
function operationSteps(
  run: TracedRun,
  words: Words,
  operation: RecordedOperation,
  side: number,
  isDisturbed: boolean,
): CauseStep[] {
  const operations = operationWords(run, words);
  const own = run.trace.filter((record) => (record.kind === "invoke" || record.kind === "return") && record.op === operation.id);
  const [begin, end] = own.filter(({ atUs }) => atUs <= run.violation!.atUs);
  const step = (record: TraceRecord, text: string): CauseStep => ({
    ...at(record),
    text: cut(text, longestOperation),
    weight: "operation",
    ...(side >= 0 && { side }),
  });
  if (begin === undefined) return [];
  const opening =
    side >= 0 || end === undefined || isDisturbed
      ? [step(begin, side >= 0 ? "sends its request" : eventWords(begin, operations).text)]
      : [];
  if (end?.kind !== "return") return opening;
  const response = run.trace[end.cause - 1];
  const site = response?.kind === "deliver" ? run.trace[response.cause - 1]?.site : undefined;
  const marks =
    site === undefined || response?.kind !== "deliver"
      ? {}
      : { site, marks: [{ site, says: `${response.from} responds to ${end.node}` }] };
  const text = side >= 0 ? `gets ${operations.result(end)}` : eventWords(end, operations).text;
  return [...opening, { ...step(end, text), ...marks }];
}

/** After shrinking, each fault that is left is needed. */
function faultSteps(run: TracedRun, words: Words): CauseStep[] {
  const trace = withoutFaultIds(run);
  const operations = operationWords(run, words);
  const steps = run.trace.flatMap((original): CauseStep[] => {
    const record = trace[original.n - 1]!;
    if (record.atUs > run.violation!.atUs) return [];
    if (original.kind === "fault") {
      // A crash record tells how a process ended. One that is still shutting down has none yet.
      const isShuttingDown =
        original.fault === "terminate" &&
        !run.trace.some((other) => other.kind === "crash" && other.by === original.id && other.atUs <= run.violation!.atUs);
      if (original.phase === "end" || (stopsNode(original) && !isShuttingDown) || isSearchFault(original)) return [];
      const breaks = brokenBy(run, original.id);
      if (breaks.length > 0)
        return [
          {
            ...at(record),
            who: "fault",
            text: `the connections between ${breaks.join(", and between ")} break`,
            weight: "fault",
          },
        ];
      const end = run.trace.find((other) => other.kind === "fault" && other.id === original.id && other.n > original.n);
      const lasted =
        end === undefined || end.atUs - record.atUs < 1_000 ? "" : `, for ${formatRoughDuration(end.atUs - record.atUs)}`;
      return [{ ...at(record), who: "fault", text: `${eventWords(record, operations).text}${lasted}`, weight: "fault" }];
    }
    if (!["crash", "pause", "wipe", "disk"].includes(record.kind)) return [];
    const line = storyLine(record, operations, { of: (n) => trace[n - 1] })!;
    return [mergeWithEnd(stepOf(record, [line], [], trace, true, new Set(), operations)!, trace, new Map())];
  });
  return steps.slice(-max.faults);
}

/** "api and db": the pairs of nodes whose connections a fault has broken. */
function brokenBy({ trace }: TracedRun, id: string): string[] {
  const pairOf = (...nodes: string[]): string => nodes.sort().join(" and ");
  const [connected, broken] = [new Set<string>(), new Set<string>()];
  for (const record of trace) {
    if (record.kind === "send") connected.add(pairOf(record.node, record.to));
    // The order goes to every pair, also to those that have never talked.
    const pair = record.kind === "order" && record.by === id && record.breaks ? pairOf(record.node, record.breaks.peer) : "";
    if (connected.has(pair)) broken.add(pair);
  }
  return [...broken].slice(0, max.faults);
}
