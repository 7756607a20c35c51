/** The steps of a story that show its faults, each with what it did. Protocols, programs and apps share them. */

import type { TracedRun } from "../../../run/run.ts";
import { isOfApp } from "../../../run/run.ts";
import type { acceptanceFacts } from "../../../sim/model/membership.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { meanwhileText } from "../../servers/cause/delays.ts";
import { occasionText } from "../../servers/cause/occasion.ts";
import { eventWords, type OperationWords, type RecordOf } from "../../words/events.ts";
import { messageName } from "../../words/messages.ts";
import { count, formatRoughDuration } from "../../words/text.ts";
import type { CauseStep } from "../step.ts";
import { isSearchFault, withoutFaultIds } from "../unnamed.ts";
import { describeCrash, durationText, endOfStop } from "./crash.ts";
import { effectsOfFaults, type FaultEffects } from "./effects.ts";

/** Up to `few` faults are all shown. Of more that shrinking has not shown to be needed, only the `ofMany` most relevant are. */
const max = { few: 8, ofMany: 5, effectsAtNodes: 4, names: 3, pairs: 4 } as const;
/** A shorter fault affects only the messages of one instant. */
const minDurationUs = 1_001;
const confirmations: typeof acceptanceFacts = { add: "server-added", remove: "server-removed" };

export interface FaultOptions {
  /** Whether shrinking has shown that the failure needs every fault. */
  readonly isMinimal: boolean;
  /** How closely an effect is tied to the violation, from 0 to 1. Among equals, later ones are preferred. */
  readonly relevance?: (effect: TraceRecord) => number;
}

export function faultSteps(
  run: TracedRun,
  operations: OperationWords,
  { isMinimal, relevance = () => 0 }: FaultOptions,
): CauseStep[] {
  // A history is checked after its run, so the trace may go on after the wrong response.
  const isInTime = ({ atUs }: TraceRecord): boolean => atUs <= run.violation!.atUs;
  const all = effectsOfFaults(run.trace).flatMap((whole): FaultEffects[] => {
    const { begin, messages, inputs, atNodes } = whole;
    const fault = {
      ...whole,
      messages: messages.filter(isInTime),
      inputs: inputs.filter(isInTime),
      atNodes: atNodes.filter(isInTime),
    };
    if (begin === undefined) return fault.atNodes.length > 0 ? [fault] : [];
    // Some effects leave no record, such as a slow sync.
    const hasEffect = effectsOf(fault).length > 0 || (effectsOf(whole).length === 0 && run.effects[fault.id] !== 0);
    return isInTime(begin) && !isSearchFault(begin) && (hasEffect || isMinimal) ? [fault] : [];
  });
  const firstOf = (fault: FaultEffects): TraceRecord => fault.begin ?? fault.atNodes[0]!;
  const selectRelevant = <Item>(
    items: readonly Item[],
    recordsOf: (item: Item) => readonly TraceRecord[],
    limit: number,
  ): Item[] =>
    items
      .map((item, i) => ({ item, i, weight: recordsOf(item).reduce((best, record) => Math.max(best, relevance(record)), 0) }))
      .sort((a, b) => b.weight - a.weight || b.i - a.i)
      .slice(0, limit)
      .map(({ item }) => item);
  const shown = isMinimal || all.length <= max.few ? all : selectRelevant(all, effectsOf, max.ofMany);
  const steps = shown.flatMap((fault) => {
    // Until shrinking has chosen among them, delays are too many to show, and they would hide a kill inside one.
    const lastDelay = fault.atNodes.findLast(({ kind }) => kind === "delay");
    const candidates = fault.atNodes.filter((record) => isMinimal || record.kind !== "delay" || record === lastDelay);
    const atNodes = selectRelevant(candidates, (record) => [record], max.effectsAtNodes);
    // The beginning of a crash says nothing that the crash itself does not.
    const hasOwnSteps = atNodes.some((record) => !("isRefusal" in record));
    const isToldByEffects = hasOwnSteps && atNodes.length === fault.atNodes.length && fault.messages.length === 0;
    const own = [
      ...(fault.begin === undefined || isToldByEffects ? [] : [beginStep(run, fault, fault.begin, atNodes.length, operations)]),
      ...atNodes.map((record) => effectStep(run, record, operations)),
    ];
    const occasion = fault.begin === undefined ? "" : occasionText(run, fault.begin, operations);
    return own.map((step, i) => (i === 0 ? { ...step, text: `${step.text}${occasion}` } : step));
  });
  const omitted = all.filter((fault) => !shown.includes(fault));
  if (omitted.length === 0) return steps;
  const { n, atUs } = firstOf(omitted[0]!);
  const text = `${count(omitted.length, "more fault")} from here on, which timeline.txt lists`;
  return [...steps, { n, atUs, who: "fault", text, changes: [], weight: "fault" }];
}

/** The end of each fault among `steps` that has other steps both during it and after it, since their ordering may be the cause. */
export function endSteps(run: TracedRun, operations: OperationWords, steps: readonly CauseStep[]): CauseStep[] {
  return effectsOfFaults(run.trace).flatMap(({ begin, end }): CauseStep[] => {
    if (begin === undefined || end === undefined || end.atUs - begin.atUs < minDurationUs) return [];
    const isShown = steps.some(({ n }) => n === begin.n);
    if (!isShown || !steps.some(({ n }) => begin.n < n && n < end.n) || !steps.some(({ n }) => n > end.n)) return [];
    const text = `${eventWords(withoutFaultIds(run, end), operations).text}${occasionText(run, end, operations)}`;
    return [{ n: end.n, atUs: end.atUs, who: "fault", text, changes: [], weight: "fault" }];
  });
}

/** The datagrams that a process of an app missed while it was down. Unlike TCP segments, they are not sent again. */
function missedText({ trace, story }: TracedRun, crash: TraceRecord): string {
  if (!isOfApp({ story }) || crash.kind !== "crash") return "";
  const missed = trace.slice(crash.n, endOfStop(trace, crash)?.n).flatMap((record) => {
    const send = record.kind === "drop" && record.node === crash.node && record.tcp === undefined && trace[record.cause - 1];
    return send && send.kind === "send" ? [send] : [];
  });
  return missed.length === 0 ? "" : `; misses ${describeSends(missed)}`;
}

function effectsOf({ messages, inputs, atNodes }: FaultEffects): TraceRecord[] {
  return [...messages, ...inputs, ...atNodes];
}

function effectStep(run: TracedRun, original: TraceRecord, operations: OperationWords): CauseStep {
  const record = withoutFaultIds(run, original);
  const { n, atUs, node, site } = record;
  const { text, marks = [] } =
    record.kind === "crash" ? describeCrash(run.trace, record) : { text: eventWords(record, operations).text };
  return {
    n,
    atUs,
    who: node,
    text: `${text}${durationText(run.trace, record)}${missedText(run, record)}${meanwhileText(run.trace, record)}`,
    changes: [],
    weight: "fault",
    ...(site !== undefined && { site }),
    ...(marks.length > 0 && { marks }),
  };
}

/** "cut begins: partition: leader, for 1 s; cuts off 12 messages (Append, Vote)". `shownAtNodes`: how many effects have steps of their own. */
function beginStep(
  run: TracedRun,
  fault: FaultEffects,
  begin: RecordOf<"fault">,
  shownAtNodes: number,
  operations: OperationWords,
): CauseStep {
  const step = { n: begin.n, atUs: begin.atUs, who: "fault", changes: [], weight: "fault" } as const;
  const pairs = brokenPairs(run.trace, fault);
  if (pairs.length > 0) return { ...step, text: `the connections between ${pairs.join(", and between ")} break` };
  const durationUs = (fault.end?.atUs ?? begin.atUs) - begin.atUs;
  const lasted = durationUs < minDurationUs ? "" : `, for ${formatRoughDuration(durationUs)}`;
  const others = fault.atNodes.length - shownAtNodes;
  const did = [
    ...[...Map.groupBy(fault.messages, verbOf)].map(([verb, sends]) => `${verb} ${describeSends(sends)}`),
    ...describeInputs(fault),
    ...(others === 0 ? [] : [`has ${count(others, "more effect")} than those shown`]),
  ];
  if (effectsOf(fault).length === 0) did.push(...describeCountedEffects(run, begin));
  return { ...step, text: [`${eventWords(withoutFaultIds(run, begin), operations).text}${lasted}`, ...did].join("; ") };
}

/** What a fault did that has no records of its own. */
export function describeCountedEffects(run: TracedRun, begin: RecordOf<"fault">): string[] {
  const times = run.effects[begin.id] ?? 0;
  if (times === 0) return [];
  if (begin.fault === "add-server") return describeChange(run, begin, "add");
  if (["remove-server", "replace-server", "remove-others"].includes(begin.fault ?? ""))
    return describeChange(run, begin, "remove");
  return [`takes effect ${times === 1 ? "once" : `${times} times`}`];
}

/** The effects of a membership change count its requests, so only a confirmation shows that it has happened. */
function describeChange({ trace, violation }: TracedRun, begin: RecordOf<"fault">, kind: "add" | "remove"): string[] {
  const isConfirmed = trace.some(
    (record) =>
      record.kind === "fact" && record.name === confirmations[kind] && record.n > begin.n && record.atUs <= violation!.atUs,
  );
  // A confirmation does not name its fault, and may be that of another change.
  return isConfirmed ? [] : [`no ${kind === "add" ? "addition" : "removal"} is confirmed before the violation`];
}

const verbs = { lost: "drops", cut: "cuts off", held: "holds back", doubled: "duplicates", sent: "delays" } as const;

export function verbOf({ fate, meant, again }: RecordOf<"send">): string {
  return again === true ? "replays" : meant === undefined ? verbs[fate] : "corrupts";
}

/** "Vote from n1 to n2", "12 messages (Vote, Append)". The rarest names come first, since a heartbeat is sent again anyway. */
function describeSends(sends: readonly RecordOf<"send">[]): string {
  const [first] = sends as readonly [RecordOf<"send">];
  if (sends.length === 1) return `${messageName(first)} from ${first.node} to ${first.to}`;
  const names = [...Map.groupBy(sends, messageName)].sort(([, a], [, b]) => a.length - b.length).map(([name]) => name);
  const listed = names.length > max.names ? [...names.slice(0, max.names), "..."] : names;
  return `${count(sends.length, first.tcp === undefined ? "message" : "segment")} (${listed.join(", ")})`;
}

export function describeInputs({ inputs }: FaultEffects): string[] {
  const nodesWith = (is: (input: TraceRecord) => boolean): string =>
    [...new Set(inputs.filter(is).map(({ node }) => node))].join(", ");
  const ordered = nodesWith((input) => input.kind === "order" && input.breaks === undefined);
  const disconnected = nodesWith(({ kind }) => kind === "disconnect");
  return [
    ...(ordered === "" ? [] : [`reaches ${ordered}`]),
    ...(disconnected === "" ? [] : [`closes connections of ${disconnected}`]),
  ];
}

/** "api and db": the pairs of machines whose connections a fault has broken. Its order also goes to pairs that have none. */
export function brokenPairs(trace: readonly TraceRecord[], { inputs }: FaultEffects): string[] {
  const pairOf = (...nodes: string[]): string => nodes.sort().join(" and ");
  // A machine logs the connections that it has broken.
  const withEffect = new Set(inputs.length === 0 ? [] : trace.filter(({ kind }) => kind === "log").map(({ cause }) => cause));
  const ordered = inputs.flatMap((input) =>
    input.kind === "order" && input.breaks && withEffect.has(input.n) ? [pairOf(input.node, input.breaks.peer)] : [],
  );
  return [...new Set(ordered)].slice(0, max.pairs);
}
