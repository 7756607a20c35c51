/** Formats the steps that explain an app's failure: its faults, and the events that choose-events.ts selects. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { faultSteps } from "../../../cause/faults/steps.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { hasContents } from "../../../cause/trail/index.ts";
import type { Words } from "../../../reporter.ts";
import { eventWords, receiptText, shortSite, withShortIds } from "../../../words/events.ts";
import { operationWords } from "../../../words/operations.ts";
import { cut } from "../../../words/text.ts";
import { servedText } from "../linux/responses.ts";
import { type Act, actsOf } from "./acts.ts";
import { chooseEvents } from "./choose-events.ts";
import { crossedClose, sentAgain } from "./connections.ts";
import { type Difference, differenceOf } from "./difference.ts";
import { chooseJobEvents, failingJobOf } from "./job-events.ts";
import { jobStartsIn } from "./jobs.ts";
import { logSteps } from "./log-lines.ts";
import { shownMaintenance } from "./maintenance.ts";
import { withMessageSteps } from "./messages.ts";
import { ownersOf } from "./owners.ts";
import { withPageSteps } from "./pages.ts";

export interface AppStory {
  readonly steps: readonly CauseStep[];
  /** The headings of the two sides of a race. */
  readonly race: readonly [string, string] | undefined;
  readonly difference: Difference | undefined;
  /** The operation whose response is wrong. */
  readonly wrong: RecordedOperation | undefined;
  /** Adds what tabs and messages did with the value of the finding. Only the steps of Linux servers lack that, until they are chosen. */
  withTrail(steps: readonly CauseStep[]): readonly CauseStep[];
}

const maxResent = 4;
const longestOperation = 200;

interface AppOptions {
  /** The operations that the finding used, the culprit first if there is one. */
  readonly named: readonly RecordedOperation[];
  readonly culprit: RecordedOperation | undefined;
  /** Whether shrinking has shown that the failure needs every fault. */
  readonly isMinimal: boolean;
}

/** The steps are unsorted, and lack that of the violation. For Linux servers, they are only those of the finding. */
export function appStory(run: TracedRun, words: Words, { named, culprit, isMinimal }: AppOptions): AppStory {
  const operations = operationWords(run, words);
  const endUs = run.violation!.atUs;
  const acts = actsOf(run).filter(({ record }) => record.atUs <= endUs);
  const difference = differenceOf(run, acts, words, culprit);
  const hasServers = run.story === "servers";
  const faults = hasServers ? [] : faultSteps(run, operations, { isMinimal, relevance: relevanceOf(run, acts, named) });
  const chosen = chooseEvents(run, acts, { named, culprit, difference, faultsUs: faults.map(({ atUs }) => atUs) });
  const { race, handler } = chosen;
  const sideOf = (id: string | undefined): number => race?.findIndex((operation) => operation.id === id) ?? -1;
  const clients = new Set(run.history.map(({ client }) => client));
  const resent = sentAgain(run.trace, ownersOf(run.trace), clients).filter(({ atUs }) => atUs <= endUs);
  const jobs = jobStartsIn(run.trace);
  const jobSteps = [...new Set(chosen.acts.map(({ owner }) => owner))].flatMap((id): CauseStep[] => {
    const job = jobs.get(id);
    if (job === undefined) return [];
    const side = sideOf(id);
    // A job has no record of its own, so it takes the one before its first statement.
    const place = { ...at(job.first), n: job.first.n - 1, who: job.first.from };
    return [{ ...place, text: `${job.name} starts`, weight: "operation", ...(side >= 0 && { side }) }];
  });
  const wrong = culprit ?? named.findLast(({ returnedAtUs }) => returnedAtUs === endUs);
  const served = (one: RecordedOperation): string =>
    hasServers ? servedText(run, one, one !== wrong && (named.includes(one) || named.length === 0)) : "";
  const common = [
    ...jobSteps,
    ...faults,
    ...chosen.operations.flatMap((one) =>
      operationSteps(run, words, one, sideOf(one.id), chosen.disturbed.has(one.id), served(one)),
    ),
    ...(hasServers ? [] : shownMaintenance(run)).flatMap((one) =>
      operationSteps(run, words, one, -1, one.outcome === "info", ""),
    ),
    ...chosen.acts.map((act) => actStep(act, sideOf(act.owner))),
  ];
  const ofApp = (): CauseStep[] => [
    ...resent.slice(-maxResent),
    ...logSteps(run.trace, faults, acts, clients).filter(({ atUs }) => atUs <= endUs),
    ...handlerSteps(run, acts, handler),
  ];
  const heading = ({ id, client }: RecordedOperation): string =>
    `${client}: ${cut(jobs.get(id)?.name ?? withShortIds(operations.asked(id)), longestOperation)}`;
  const withTrail = (given: readonly CauseStep[]): CauseStep[] => withTrailSteps(run, given, chosen.operations);
  return {
    steps: hasServers ? oncePerRecord(common).map(shortened) : withTrail([...common, ...ofApp()]),
    withTrail: (given) => (hasContents(run) ? withTrail(given) : given),
    race: race && [heading(race[0]), heading(race[1])],
    difference,
    wrong,
  };
}

/** The last step of a record wins. */
const oncePerRecord = (steps: readonly CauseStep[]): CauseStep[] => [...new Map(steps.map((step) => [step.n, step])).values()];

const shortened = (step: CauseStep): CauseStep => ({ ...step, text: withShortIds(step.text) });

function withTrailSteps(run: TracedRun, steps: readonly CauseStep[], operations: readonly RecordedOperation[]): CauseStep[] {
  return withMessageSteps(run, oncePerRecord(withPageSteps(run, steps, operations)), operations).map(shortened);
}

/** How closely the effect of a fault is tied to the violation: by whether it falls into a named operation, or how near it is to an event of the failing job. */
function relevanceOf(run: TracedRun, acts: readonly Act[], named: readonly RecordedOperation[]): (effect: TraceRecord) => number {
  const job = failingJobOf(run, named);
  if (job === undefined) return ({ atUs }) => Number(named.some((one) => one.invokedAtUs <= atUs && atUs <= one.returnedAtUs));
  const ofActs = chooseJobEvents(run, acts, named, job).acts.map(({ record }) => record.atUs);
  const timesUs = [...ofActs, ...named.map(({ invokedAtUs }) => invokedAtUs)];
  return ({ atUs }) => 1 / (1 + Math.min(...timesUs.map((us) => Math.abs(us - atUs))));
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

/** An operation is one step at its end. In a race, or if a fault or the violation comes first, its beginning is a step too. `served` follows its result. */
function operationSteps(
  run: TracedRun,
  words: Words,
  operation: RecordedOperation,
  side: number,
  isDisturbed: boolean,
  served: string,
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
  const last = step(end, text);
  return [...opening, { ...last, text: `${last.text}${served}`, ...marks }];
}
