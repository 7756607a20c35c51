/**
 * The steps of an app's story: the faults, every operation and fact that the finding used, a race, and what differs from the nearest run that
 * passes. A process shows no state that could be followed backwards, as that of a protocol is.
 */

import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { stopsNode, storyLine } from "../../failure/story-lines.ts";
import type { Words } from "../../reporter.ts";
import { eventWords, receiptText, shortSite, withShortIds } from "../../words/events.ts";
import { operationWords } from "../../words/operations.ts";
import { cut, formatRoughDuration, valuesOf, wordsOf } from "../../words/text.ts";
import { handlerOf } from "../slice.ts";
import { type CauseStep, mergeWithEnd, stepOf } from "../step.ts";
import { type Act, actsOf } from "./acts.ts";
import { crossedClose, sentAgain } from "./connections.ts";
import { type Difference, differenceOf } from "./difference.ts";
import { ownersOf } from "./owners.ts";
import { findRace } from "./race.ts";
import { isSearchFault, withoutFaultIds } from "./unnamed.ts";

export interface AppStory {
  readonly steps: readonly CauseStep[];
  /** The headings of the two sides of a race. */
  readonly race: readonly [string, string] | undefined;
  readonly difference: Difference | undefined;
}

const most = { faults: 4, operations: 10, acts: 9, side: 8, mentioned: 3 } as const;
const longestOperation = 200;
/** A shrunk run has no more, and needs each of them. */
const fewOperations = 8;

/** `named`: the operations that the finding used, the culprit first if there is one. */
export function appStory(
  run: TracedRun,
  words: Words,
  named: readonly RecordedOperation[],
  culprit?: RecordedOperation,
): AppStory {
  const { trace, history, plan } = run;
  const endUs = run.violation!.atUs;
  const acts = actsOf(run).filter(({ record }) => record.atUs <= endUs);
  const difference = differenceOf(run, acts, words, culprit);
  const owners = ownersOf(trace);
  const broken = trace.find(({ kind }) => kind === "violation");
  const handler = broken === undefined ? undefined : trace[handlerOf(trace, broken.cause) - 1];
  const used = new Set(named.map(({ id }) => id));
  const race = findRace(run, acts, used);
  const faults = faultSteps(run, words);
  const isHit = (one: RecordedOperation): boolean =>
    one.outcome === "info" || faults.some(({ atUs }) => atUs >= one.invokedAtUs && atUs <= one.returnedAtUs);
  const planned = new Set(plan.operations.length <= fewOperations ? plan.operations.map(({ id }) => id) : []);
  const mentioned = mentionedFacts(run, acts);
  const behind = new Set([owners.get(handler?.n ?? 0), ...[...mentioned].map(({ owner }) => owner)]);
  const wanted = [...(race ?? []), ...named, ...history.filter(({ id }) => behind.has(id) || planned.has(id))];
  const operations = [...new Set(wanted)].filter(({ invokedAtUs }) => invokedAtUs <= endUs).slice(0, most.operations);
  const told = new Set(operations.map(({ id }) => id));
  const hit = new Set(operations.filter(isHit).map(({ id }) => id));
  const unanswered = new Set(operations.filter(({ outcome }) => outcome !== "ok").map(({ id }) => id));

  const weightOf = (act: Act): number => {
    const { record, kind, owner = "", writes, isOdd } = act;
    if (record.cause === handler?.n && kind !== "answer") return 6;
    if (mentioned.has(act)) return 5;
    if (act.isRoutine) return 0;
    if (kind === "answer") return unanswered.has(owner) && writes ? 2 : 0;
    // A database's own files say less than its statements.
    if (
      kind === "other" &&
      acts.some((other) => other.kind === "statement" && other.who === act.who && other.owner === act.owner)
    )
      return 0;
    if (difference?.here.has(act) === true)
      return writes || isOdd ? 4 : owner === "" || (owner !== culprit?.id && told.has(owner)) ? 2 : 0;
    if (isOdd) return 3;
    if (hit.has(owner)) return writes ? 3 : 0;
    return difference === undefined && writes && (used.has(owner) || owner === "") ? 1 : 0;
  };
  const sideOf = (owner: string | undefined): number => race?.findIndex(({ id }) => id === owner) ?? -1;
  const racing = [0, 1].flatMap((side) => {
    const own = acts.filter(({ owner, kind, isRoutine }) => sideOf(owner) === side && kind !== "answer" && !isRoutine);
    const statements = own.filter(({ kind }) => kind !== "other");
    const shown = statements.length > 0 ? statements : own;
    // Of a long request, its writes are kept before its reads.
    const ranked = shown.toSorted((a, b) => Number(b.writes || b.isOdd) - Number(a.writes || a.isOdd));
    return ranked.slice(0, most.side).map((act) => actStep(act, side));
  });
  const others = acts
    .filter(({ owner }) => sideOf(owner) < 0)
    .map((act) => ({ act, weight: weightOf(act) }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight || b.act.record.n - a.act.record.n)
    .slice(0, most.acts)
    .map(({ act }) => actStep(act));
  const clients = new Set(history.map(({ client }) => client));
  const crossed = crossedClose(trace, handler);
  const isSilent = handler?.kind === "deliver" && crossed.length === 0 && !acts.some(({ record }) => record.cause === handler.n);
  const steps = [
    ...faults,
    ...operations.flatMap((one) => operationSteps(run, words, one, sideOf(one.id), hit.has(one.id))),
    ...racing,
    ...others,
    ...crossed,
    ...sentAgain(trace, owners, clients)
      .filter(({ atUs }) => atUs <= endUs)
      .slice(-4),
    ...(isSilent ? [{ ...at(handler), text: receiptText(handler), weight: "message" } as const] : []),
    ...(broken === undefined
      ? []
      : [{ ...at(broken), who: "", text: eventWords(broken, operationWords(run, words)).text, weight: "violation" } as const]),
  ];
  const heading = ({ id, client }: RecordedOperation): string =>
    `${client}: ${cut(withShortIds(operationWords(run, words).asked(id)), longestOperation)}`;
  return {
    steps: [...new Map(steps.map((step) => [step.n, { ...step, text: withShortIds(step.text) }])).values()],
    race: race && [heading(race[0]), heading(race[1])],
    difference,
  };
}

const at = ({ n, atUs, node }: TraceRecord) => ({ n, atUs, who: node, changes: [] });

function actStep({ record, kind, who, text, site, writes }: Act, side?: number): CauseStep {
  const step = { ...at(record), who, weight: "fact", ...(side !== undefined && { side }) } as const;
  if (site === undefined) return { ...step, text };
  const isMarked =
    kind !== "call" && (writes || (side !== undefined && record.kind === "statement" && record.reads !== undefined));
  return {
    ...step,
    text: `${text} (${shortSite(site)})`,
    site,
    ...(isMarked && { marks: [{ site, says: `${who} ${text}` }] }),
  };
}

/** An operation is one step at its end. In a race, or if a fault or the violation comes first, its beginning is a step too. */
function operationSteps(run: TracedRun, words: Words, operation: RecordedOperation, side: number, isHit: boolean): CauseStep[] {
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
    side >= 0 || end === undefined || isHit
      ? [step(begin, side >= 0 ? "sends its request" : eventWords(begin, operations).text)]
      : [];
  if (end?.kind !== "return") return opening;
  const answer = run.trace[end.cause - 1];
  const site = answer?.kind === "deliver" ? run.trace[answer.cause - 1]?.site : undefined;
  const marks =
    site === undefined || answer?.kind !== "deliver"
      ? {}
      : { site, marks: [{ site, says: `${answer.from} answers ${end.node}` }] };
  const text = side >= 0 ? operations.outcome(end).replace(/^->/, "gets") : eventWords(end, operations).text;
  return [...opening, { ...step(end, text), ...marks }];
}

/** After shrinking, each fault that is left is needed. */
function faultSteps(run: TracedRun, words: Words): CauseStep[] {
  const trace = withoutFaultIds(run.trace);
  const operations = operationWords(run, words);
  const steps = run.trace.flatMap((original): CauseStep[] => {
    const record = trace[original.n - 1]!;
    if (record.atUs > run.violation!.atUs) return [];
    if (original.kind === "fault") {
      if (original.phase === "end" || stopsNode(original) || isSearchFault(original)) return [];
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
  return steps.slice(-most.faults);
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
  return [...broken].slice(0, most.faults);
}

/** The facts with the values that an invariant's sentence names, and the last fact of each name of the nodes that it names. */
function mentionedFacts({ violation }: TracedRun, acts: readonly Act[]): ReadonlySet<Act> {
  if (violation?.family !== "invariant") return new Set();
  const said = new Set([...wordsOf(violation.sentence), ...valuesOf(Object.values(violation.data ?? {}))]);
  const facts = acts.filter(({ kind }) => kind === "stated");
  const shared = facts.map(({ record, who }) =>
    [...valuesOf([who, Object.values(Object((record as { data?: unknown }).data))])].filter((word) => said.has(word)),
  );
  const uses = new Map<string, number>();
  for (const word of shared.flat()) uses.set(word, (uses.get(word) ?? 0) + 1);
  const best = facts
    .map((act, i) => ({
      act,
      weight: shared[i]!.length < 2 ? 0 : shared[i]!.reduce((sum, word) => sum + 1 / uses.get(word)!, 0),
    }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight || b.act.record.n - a.act.record.n);
  const found = best
    .filter(({ weight }) => weight * 2 >= best[0]!.weight)
    .slice(0, most.mentioned)
    .map(({ act }) => act);
  const nameOf = ({ who, record }: Act): string => `${who} ${(record as { name?: string }).name}`;
  const last = new Map(facts.filter(({ who }) => said.has(who)).map((act) => [nameOf(act), act]));
  for (const act of found) last.delete(nameOf(act));
  return new Set([...found, ...last.values()]);
}
