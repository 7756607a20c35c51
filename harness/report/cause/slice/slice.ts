/**
 * The causal slice of a run. Each event passes a share of its relevance to the events that it depends on, and keeps the highest relevance
 * that reaches it.
 */

import { isSignificant } from "../state-changes.ts";
import { causeOf, type Event, type Events } from "./events.ts";

/** The share of an event's relevance that each kind of link passes on. */
const shares = {
  /** To the event that sent its message. */
  sender: 0.85,
  /** To the event that set its timer. */
  timer: 0.6,
  /** To the event whose handler continues in it. */
  began: 0.85,
  /** The same if it overwrites what was changed during its wait: the two events are the halves of a race. */
  beganRace: 1,
  /** To the event that had last changed what it changes. */
  overwritten: 0.85,
  /** To the event that had last changed any other part of its node's state, since a trace does not show what a handler reads. */
  state: 0.75,
  /** To the first and the last earlier event of its node that had one of its values. */
  value: 0.9,
  /** To the last event of its node, which may have changed state that the node does not show. */
  previous: 0.7,
  /** To the events that received its messages or its timers, whatever they did with them. */
  receiver: 0.6,
} as const;

const minRelevance = 0.3;
/** The search ends after this many events, which is far more than a story shows. */
const maxEvents = 300;

/** From 1 downwards. What happens all the time says little about why something happened once. */
export function rarity(occurrences: number): number {
  // Square roots give the same result on every machine, which other powers and logarithms do not.
  return 1 / Math.sqrt(Math.sqrt(Math.sqrt(Math.max(1, occurrences))));
}

/** The last of `events`, which are in order, before the record `n`. */
export function lastBefore(events: readonly Event[], n: number): Event | undefined {
  let [low, high] = [0, events.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (events[middle]!.record.n < n) low = middle + 1;
    else high = middle;
  }
  return events[low - 1];
}

/** A role or a flag decides what a node does more often than a counter does. */
const switchBonus = 1.2;

export type Link = readonly [to: Event | undefined, share: number];

/** The events that had last changed each part of a node's state before the record `n`. */
export function linksToState({ writers }: Events, node: string, n: number): Link[] {
  return [...(writers.get(node) ?? [])].map(([place, all]) => {
    const last = lastBefore(all, n);
    const isSwitch = last?.changes.some((change) => `field ${change.field}` === place && isSignificant(change));
    return [last, rarity(all.length) * (isSwitch ? switchBonus : 1)];
  });
}

/** A value that more events have is too common to be followed. */
const maxHolders = 200;

function linksOf(events: Events, event: Event): Link[] {
  const { record, continues, updates, values, previous, receivers, overwrites } = event;
  const { n, node, kind } = record;
  return [
    [continues, shares.began],
    [events.of(causeOf(record)), kind === "timer" ? shares.timer : shares.sender],
    ...(record.task?.continues ?? []).map(
      (began): Link => [events.of(began.n), overwrites.length > 0 ? shares.beganRace : shares.began],
    ),
    [previous, shares.previous],
    ...updates.map(
      (update): Link => [update.previous, shares.overwritten * rarity(events.writers.get(node)!.get(update.place)!.length)],
    ),
    ...linksToState(events, node, n).map(([to, share]): Link => [to, shares.state * share]),
    ...[...values].flatMap((value): Link[] => {
      const holders = events.holders.get(value)!;
      if (holders.length > maxHolders) return [];
      const own = holders.filter((other) => other.record.node === node && other.record.n < n);
      const share = shares.value * rarity(holders.length / 2);
      return [
        [own[0], share],
        [own.at(-1), share],
      ];
    }),
    ...receivers.map((receiver): Link => [receiver, shares.receiver]),
  ];
}

/** The relevance of each event in the slice, from 1 downwards. `starts`: the events where it begins, each with its relevance. */
export function slice(events: Events, starts: readonly Link[]): ReadonlyMap<Event, number> {
  const found = new Map<Event, number>();
  const open = new Map<Event, number>();
  const reach = (event: Event | undefined, relevance: number): void => {
    if (event !== undefined && relevance >= minRelevance && !found.has(event) && relevance > (open.get(event) ?? 0))
      open.set(event, relevance);
  };
  for (const [event, relevance] of starts) reach(event, relevance);
  while (open.size > 0 && found.size < maxEvents) {
    let [best, highest]: Link = [undefined, 0];
    for (const [event, relevance] of open) if (relevance > highest) [best, highest] = [event, relevance];
    open.delete(best!);
    found.set(best!, highest);
    for (const [event, share] of linksOf(events, best!)) reach(event, highest * share);
  }
  return found;
}
