/** Why a run went wrong: a headline, the few events that led there with what they changed, and what the correct code does. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Words } from "../reporter.ts";
import { type Advice, adviceOf } from "../words/findings.ts";
import { messageName } from "../words/messages.ts";
import { operationWords } from "../words/operations.ts";
import { visible } from "../words/text.ts";
import { appStory } from "./apps/steps.ts";
import { withoutFaultIds } from "./apps/unnamed.ts";
import { type Changes, chooseSteps } from "./choose-steps.ts";
import { diskModelSentence } from "./disk-model.ts";
import { type Headline, headline } from "./headline.ts";
import { missedMessages } from "./missed.ts";
import { findKeyFacts, mentionedValues } from "./relevance.ts";
import { type Departure, findDeparture } from "./right-code.ts";
import { handlerOf, slice } from "./slice.ts";
import { type Section, type Stall, stallOf } from "./stall/index.ts";
import { lastChangesOf, stateChanges } from "./state-changes.ts";
import type { CauseStep } from "./step.ts";
import { versionsSentence, withVersionSteps } from "./versions.ts";

/** Violations of these families do not show in the responses of clients. */
const otherCauses: ReadonlySet<string> = new Set(["invariant", "liveness", "contract"]);
const maxResponses = 4;

export interface Cause extends Advice {
  readonly headline: string;
  readonly steps: readonly CauseStep[];
  /** For a stall: what each node was left with, and the exchanges that never end. */
  readonly sections?: readonly Section[];
  /** Where a mutant's run departs from that of the correct code. */
  readonly departure?: Departure;
  /** The headings of two operations that raced. Their steps have a `side`. */
  readonly race?: readonly [string, string];
  /** One or two sentences on how the most similar passing run differs from this one. */
  readonly nearest?: string;
}

/**
 * Explains the violation of a run, or returns undefined if it has none. `wording` describes operations and messages. For a
 * mutant, `correctRun` is the run of the same plan and seed with the correct code.
 */
export function causeOf(run: TracedRun, wording: Words, correctRun?: TracedRun): Cause | undefined {
  const summary = headline(run, wording);
  if (summary === undefined) return undefined;
  const app = run.world === "app" ? appStory(run, wording, summary.operations, summary.culprit) : undefined;
  const stall = stallOf(run, operationWords(run, wording), summary.operations);
  const usual = [
    ...(app?.steps ?? protocolSteps(run, wording, summary, stall, correctRun)),
    ...missedMessages(withoutFaultIds(run), run.violation?.atUs ?? Number.POSITIVE_INFINITY),
  ];
  // The steps of a stall say more about their events, so they replace the usual ones.
  const detailed = stall?.steps ?? [];
  const others = usual.filter(({ n }) => !detailed.some((step) => step.n === n));
  const steps = withVersionSteps(run, [...others, ...detailed]).sort((a, b) => a.atUs - b.atUs || a.n - b.n);
  if (steps.at(-1)?.weight !== "violation") steps.push(verdictStep(run));
  const departure = correctRun && findDeparture(correctRun, run);
  const { race, difference } = app ?? {};
  const nearest = [versionsSentence(run) ?? difference?.sentence, diskModelSentence(run)].filter(Boolean).join(" ") || undefined;
  const overlap =
    race !== undefined && run.nearest?.change.kind === "apart" ? `"${race[0]}" and "${race[1]}" overlapped` : undefined;
  const sentence = summary.because?.(difference?.repeated ?? overlap) ?? summary.sentence;
  return {
    headline: stall?.sentence === undefined ? sentence : `${sentence.replace(/\.?$/, ".")} ${stall.sentence}`,
    steps,
    ...(stall !== undefined && { sections: stall.sections }),
    ...(departure && { departure }),
    ...(race && { race }),
    ...(nearest !== undefined && { nearest }),
    ...adviceOf(run.violation),
  };
}

/** Follows messages and changes of state backwards from the violation. */
function protocolSteps(
  run: TracedRun,
  wording: Words,
  { operations }: Headline,
  stall: Stall | undefined,
  correctRun?: TracedRun,
): CauseStep[] {
  const changes = stateChanges(run.states, correctRun?.states);
  // The requests that were open during a stall are its victims, and explain nothing.
  const isLiveness = run.violation?.check === "liveness";
  const named = isLiveness ? [] : operations.map(({ id }) => id);
  const ends = endsOf(run, named, changes, stall?.origins);
  const steps = chooseSteps(run, wording, ends, slice(run.trace, changes, ends), changes);
  const healUs = run.trace.find(({ kind }) => kind === "heal")?.atUs ?? 0;
  return isLiveness ? steps.filter(({ weight, atUs }) => weight !== "operation" || atUs < healUs) : steps;
}

/** A step for a violation that was found after the run, and so has no trace record. */
function verdictStep({ violation }: TracedRun): CauseStep {
  const { check, atUs } = violation!;
  return { n: 0, atUs, who: "", text: `${visible(check)} is violated`, changes: [], weight: "violation" };
}

/**
 * The weighted starting points of the backward search: the violating event, contradictory responses, facts that the
 * violation mentions, and the `origins` of a stall.
 */
function endsOf(
  run: TracedRun,
  operations: readonly string[],
  changes: Changes,
  origins?: readonly number[],
): ReadonlyMap<number, number> {
  const { trace, violation } = run;
  const ends = new Map<number, number>();
  const add = (n: number, weight: number): void => {
    ends.set(n, Math.max(weight, ends.get(n) ?? 0));
  };
  const own = trace.find(({ kind }) => kind === "violation");
  // The last event before the end of a stall has nothing to do with it.
  if (own !== undefined && origins === undefined) add(handlerOf(trace, own.cause), 1);
  for (const [i, op] of operations.entries()) {
    const end = trace.find((record) => record.kind === "return" && record.op === op);
    if (end === undefined) continue;
    add(end.cause === 0 ? end.n : end.cause, i === 0 ? 1 : 0.95);
    const response = trace[end.cause - 1];
    if (response?.kind !== "deliver") continue;
    for (const n of eventsBehindState(run, changes, response.from, response.cause)) add(n, 0.85);
    for (const n of findRetriedDeliveries(trace, op, response)) add(n, 0.9);
  }
  if (violation !== undefined && operations.length === 0 && !otherCauses.has(violation.family)) {
    // No operations are named, so use the response at the time of the violation and those before it.
    const returns = trace.filter(({ kind, atUs }) => kind === "return" && atUs <= violation.atUs).slice(-maxResponses);
    for (const { cause, atUs, n } of returns) add(cause === 0 ? n : cause, atUs === violation.atUs ? 1 : 0.8);
  }
  const facts = trace.filter((record) => record.kind === "fact");
  for (const { n } of findKeyFacts(facts, mentionedValues(violation))) add(handlerOf(trace, n), 0.9);
  for (const n of origins ?? []) add(n, 0.9);
  return ends;
}

/**
 * The events that explain a node's state at record `until`: its last state changes, or its last facts if it shows none.
 */
function eventsBehindState({ trace }: TracedRun, changes: Changes, node: string, until: number): readonly number[] {
  const found = lastChangesOf(changes, node, until);
  if (found.length > 0) return found;
  const facts = new Map<string, number>();
  for (const record of trace.slice(0, until))
    if (record.kind === "fact" && record.node === node) facts.set(record.name, record.n);
  return [...facts.values()].map((n) => handlerOf(trace, n));
}

/** For a request that arrived more than once: its first delivery (preferring one that caused a write) and its last. */
function findRetriedDeliveries(trace: TracedRun["trace"], op: string, response: Deliver): number[] {
  const invoke = trace.find((record) => record.kind === "invoke" && record.op === op);
  const asked = trace[(trace[response.cause - 1]?.cause ?? 0) - 1];
  const client = response.node;
  const came = trace.filter((record): record is Deliver => record.kind === "deliver" && record.from === client);
  const own = came.filter(({ n }) => n > (invoke?.n ?? 0) && n < response.n);
  // Match a request with a direct response by message name, and one that another node responded to by id.
  const same =
    asked?.kind === "deliver" && asked.from === client
      ? own.filter((record) => messageName(record) === messageName(asked))
      : own.filter((record) => record.channel === "request" && idOf(record) === idOf(own.find(isRequest)));
  if (same.length < 2) return [];
  const wrote = same.find(({ n }) => trace.some(({ cause, kind }) => cause === n && (kind === "append" || kind === "write")));
  return [(wrote ?? same[0]!).n, same.at(-1)!.n];
}

type Deliver = Extract<TraceRecord, { kind: "deliver" }>;

function isRequest({ channel }: Deliver): boolean {
  return channel === "request";
}

function idOf(record: Deliver | undefined): unknown {
  return Object(record?.message).id;
}
