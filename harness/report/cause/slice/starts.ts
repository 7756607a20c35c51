/** Where the slice of a run begins: at what the violation names, and at what the faults did. */

import { evidenceOf } from "../../../run/evidence.ts";
import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { messageName } from "../../words/messages.ts";
import { damagedWrites, endOfStop } from "../faults/crash.ts";
import { effectsOfFaults } from "../faults/effects.ts";
import { findKeyFacts, mentionedValues } from "../relevance.ts";
import { isSignificant, type StateChange } from "../state-changes.ts";
import type { Event, Events } from "./events.ts";
import { type Link, lastBefore, linksToState, rarity } from "./slice.ts";
import { addValues } from "./values.ts";

/** The relevance of each kind of start. */
const relevance = {
  /** An event with the values that the violation names, or with the data of its operations. */
  value: 0.95,
  operationData: 0.9,
  /** The last change of each part of the state of a node that it names. */
  state: 0.7,
  /** The same, if it also names the field or its key, or if the node responded to one of its operations. */
  namedField: 0.92,
  /** The sender and the receiver of a message that was lost, delayed or duplicated. */
  message: 0.75,
  /** An event that a fault caused, interrupted or undid. */
  fault: 0.9,
  /** The last event of a node before a fault, and its first ones after it. */
  beforeFault: 0.7,
  afterFault: 0.75,
} as const;

/** Violations of these families do not show in the responses of clients. */
const otherCauses: ReadonlySet<string> = new Set(["invariant", "liveness", "contract"]);
const maxResponses = 4;
const maxOperations = 5;
const maxStragglers = 2;
/** A write reaches the state after a round trip to the followers. */
const maxHops = 2;
/** Up to this many faults, the order of each is always shown. */
const maxOrders = 8;
/** For each fault. */
const maxEffects = 4;

export interface Named {
  /** The operations that the violation names, the one with the wrong response first. */
  readonly operations: readonly RecordedOperation[];
  /** For a stall: the node that is behind or silent, if one stands out. Undefined for any other violation. */
  readonly stall: { readonly suspect: string | undefined } | undefined;
}

/** The record at which the check failed. A stall or a check at the end of a run has nothing to do with the last event. */
export function violatingRecord({ trace, violation }: TracedRun, { stall }: Named): TraceRecord | undefined {
  const record = trace[(trace.find(({ kind }) => kind === "violation")?.cause ?? 0) - 1];
  return stall === undefined && record?.atUs === violation!.atUs ? record : undefined;
}

/** The event that violated the check, the responses, values and nodes that the violation names, and the data of its operations. */
export function startsOfViolation(run: TracedRun, events: Events, { operations, stall }: Named): Link[] {
  const { violation } = run;
  const violating = violatingRecord(run, { operations, stall });
  const mentioned = mentionedValues(run);
  const stale = run.staleWrites?.at(-1);
  const facts = events.all.flatMap(({ effects, updates }) =>
    effects
      .filter((effect) => effect.kind === "fact")
      .filter(({ name }) => updates.some(({ place }) => place === `fact ${name}`)),
  );
  // A fact that violates an invariant usually contradicts another one of its name.
  const ofFacts = violating?.kind === "fact" ? new Set([...mentioned, violating.name]) : mentioned;
  const named = [...new Set([stall?.suspect ?? "", ...mentioned])].filter((node) => events.writers.has(node));
  const nodes = named.length === 0 && stall !== undefined ? [...events.writers.keys()] : named;
  return [
    [violating && (events.of(violating.n) ?? events.all.at(-1)), 1],
    // The requests that were open during a stall are its victims, and explain nothing.
    ...(violation!.check === "liveness" ? [] : startsOfOperations(run, events, operations)),
    ...(stale === undefined ? [] : [stale.n, stale.changedIn]).map((n): Link => [events.of(n), 1]),
    ...findKeyFacts(facts, ofFacts).map(({ n }): Link => [events.of(n), 1]),
    ...named.map((node): Link => [lastChangeOf(events, node, violation!.data?.["field"]), 1]),
    ...holdersOf(events, mentioned, relevance.value),
    ...nodes.flatMap((node) =>
      linksToState(events, node, Number.POSITIVE_INFINITY).map(([event, share]): Link => {
        const isNamed = event?.changes.some(({ field }) => field.split(".").some((part) => mentioned.has(part)));
        return [event, isNamed ? relevance.namedField * Math.min(1, share) : relevance.state * share];
      }),
    ),
  ];
}

/** The event that last changed the field with this path, one inside it, or one that contains it. */
function lastChangeOf({ all }: Events, node: string, path: unknown): Event | undefined {
  if (typeof path !== "string") return undefined;
  const overlaps = ({ field }: StateChange): boolean => `${path}.`.startsWith(`${field}.`) || field.startsWith(`${path}.`);
  return all.findLast(({ record, changes }) => record.node === node && changes.some(overlaps));
}

/** The results of the operations, their data, and the state of the nodes that responded. If the violation names none, the last ones are used. */
function startsOfOperations(run: TracedRun, events: Events, operations: readonly RecordedOperation[]): Link[] {
  const { violation } = run;
  const later = evidenceOf(violation!, run).isCycle ? operations : operations.slice(1 - maxOperations);
  const resultIn = ({ effects }: Event) => effects.find((effect) => effect.kind === "return");
  const responses = events.all.filter(resultIn);
  const named = [...new Set([...operations.slice(0, 1), ...later])].map(({ id, output }) => {
    const invocation = events.all.find(({ record }) => record.kind === "invoke" && record.op === id);
    const end = responses.find((event) => resultIn(event)!.op === id) ?? invocation;
    return { end, data: addValues(new Set(invocation?.values), output), stragglers: stragglersOf(events, invocation, end) };
  });
  const stragglers = named.flatMap((one) => one.stragglers);
  const harmful = stragglers.filter((event) => leadsToChange(event, maxHops));
  const last = otherCauses.has(violation!.family) ? [] : responses.slice(-maxResponses).reverse();
  const ends = named.length > 0 ? named.map(({ end }) => end) : last;
  const responders = ends.map((end) => (end?.record.kind === "deliver" ? events.of(end.record.cause) : undefined));
  const lastSwitchBefore = (responder: Event | undefined): Event | undefined => {
    let event = responder?.previous;
    while (event !== undefined && !event.changes.some(isSignificant)) event = event.previous;
    return event;
  };
  return [
    ...[...ends, responders[0], ...[responders[0], responders.at(-1)].map(lastSwitchBefore)].map((event): Link => [event, 1]),
    ...(harmful.length > 0 ? harmful : stragglers).slice(0, maxStragglers).map((event): Link => [event, 1]),
    ...named.flatMap(({ data }) => holdersOf(events, data, relevance.operationData)),
    ...responders
      .flatMap((responder) => (responder === undefined ? [] : linksToState(events, responder.record.node, responder.record.n)))
      .map(([event, share]): Link => [event, relevance.namedField * Math.min(1, share)]),
  ];
}

/** The duplicated or overtaken messages with most of an operation's data that were sent during it, and acted on after its end. */
function stragglersOf(events: Events, invocation: Event | undefined, end: Event | undefined): Event[] {
  if (invocation === undefined || end === undefined) return [];
  const data = [...invocation.values];
  return events.all.filter(({ record, continues, arrival, values, effects, changes }) => {
    const sent = (continues?.record ?? record).cause;
    if ((arrival ?? continues?.arrival) === undefined || events.clients.has(record.node)) return false;
    if (effects.length + changes.length === 0 || sent < invocation.record.n || sent > end.record.n || record.n < end.record.n)
      return false;
    return data.filter((value) => values.has(value)).length > data.length / 2;
  });
}

function leadsToChange({ updates, receivers }: Event, hops: number): boolean {
  return updates.length > 0 || (hops > 0 && receivers.some((receiver) => leadsToChange(receiver, hops - 1)));
}

/**
 * The events that have these values, even if they did nothing with them. A value counts for more the fewer events have it, and an event
 * with all of them gets `highest`.
 */
function holdersOf({ all, holders, writers }: Events, values: ReadonlySet<string>, highest: number): Link[] {
  const scores = new Map<Event, number>();
  let best = 0;
  for (const value of values) {
    const having = holders.get(value) ?? [];
    const own = writers.has(value) ? all.filter(({ record }) => record.node === value) : [];
    const events = new Set([...having, ...own]);
    for (const event of events) {
      scores.set(event, (scores.get(event) ?? 0) + 1 / rarity((all.length + 1) / events.size) - 1);
      best = Math.max(best, scores.get(event)!);
    }
  }
  // If many events match equally well, the match says little about each. Of those that repeat at a node, the last counts most.
  const rivals = [...scores.values()].filter((score) => score >= best * 0.8).length;
  const last = new Set(
    new Map(
      [...scores.keys()]
        .sort((a, b) => a.record.n - b.record.n)
        .map((event) => [`${event.record.node} ${event.pattern} ${scores.get(event)}`, event]),
    ).values(),
  );
  return [...scores].map(([event, score]) => [
    event,
    highest * Math.sqrt(score / best) * rarity(rivals / 4) * (last.has(event) ? 1 : 0.9),
  ]);
}

/** The events whose messages were disturbed, those that a fault caused, interrupted or undid, and the first ones after it. */
export function startsOfFaults({ trace }: TracedRun, events: Events): Link[] {
  const faults = effectsOfFaults(trace).filter(({ begin }) => begin?.fault !== "bias");
  const disturbed = trace.flatMap((record) => {
    if (record.kind === "drop") return trace[record.cause - 1] ?? [];
    return record.kind === "send" && record.fate !== "sent" ? [record] : [];
  });
  const sends = [...new Set([...disturbed, ...faults.flatMap(({ messages }) => messages)])].filter(
    ({ n }) => events.of(n) !== undefined,
  );
  const kindOf = (send: TraceRecord): string => ("channel" in send ? messageName(send) : "");
  const byNode = Map.groupBy(events.all, ({ record }) => record.node);
  return [
    ...[...Map.groupBy(sends, kindOf).values()].flatMap((alike) =>
      alike.flatMap((send): Link[] => {
        const sender = events.of(send.n)!;
        const share = relevance.message * rarity(alike.length) * rarity(sends.length / 4);
        const arrivals = sender.receivers.filter(({ record }) => record.cause === send.n);
        return [[sender, share], ...arrivals.map((arrival): Link => [arrival, share])];
      }),
    ),
    ...faults.flatMap(({ inputs, atNodes }) => [
      // An order is repeated until it is accepted. What it did is what it changed first.
      [
        inputs.map(({ kind, n }) => (kind === "order" ? events.of(n) : undefined)).find((event) => event?.updates.length),
        faults.length <= maxOrders ? 1 : relevance.fault,
      ] as const,
      ...inputs.map(({ n }): Link => [events.of(n), relevance.fault * rarity(inputs.length)]),
      ...atNodes.slice(-maxEffects).flatMap((effect): Link[] => {
        const own = byNode.get(effect.node) ?? [];
        const end = endOfStop(trace, effect) ?? effect;
        const lost = effect.kind === "crash" ? damagedWrites(trace, effect) : [];
        const share = rarity(faults.length / 2);
        return [
          ...lost.map(({ write }): Link => [events.of(write?.n ?? 0), relevance.fault * share]),
          [lastBefore(own, effect.n), ("cut" in effect ? relevance.fault : relevance.beforeFault) * share],
          [events.of(end.n), relevance.fault * share],
          ...firstOfEachPattern(own.filter(({ record }) => record.n > end.n)).map(
            (event, i): Link => [event, (relevance.afterFault * share) / (1 + i / 14)],
          ),
        ];
      }),
    ]),
  ];
}

function firstOfEachPattern(events: readonly Event[]): Event[] {
  return [...Map.groupBy(events, ({ pattern }) => pattern).values()].map(([first]) => first!);
}
