/** Chooses the events of a slice that fit into a story. */

import { isSignificant } from "../state-changes.ts";
import type { Event, Events } from "./events.ts";
import { rarity } from "./slice.ts";

/** The total length of the chosen events' texts, in characters. It is about 20 lines of a terminal. */
const maxLength = 1_000;
/** What is left for other events, however many have relevance 1. */
const minRoom = 650;
const minScore = 0.35;

/** The factors by which an event's score differs from its relevance. */
const factors = {
  /** It changed a role or a flag. */
  switched: 1.1,
  /** It changed what another handler had changed while it waited. */
  overwrote: 1.2,
  recordedFact: 0.95,
  changed: 0.9,
  /** Every node starts, and the step of a crash already shows its restart. */
  start: 0.75,
  /** It changed nothing. */
  idle: 0.85,
  /** It changed nothing, at a client. */
  client: 0.7,
  /** For each event with its pattern that is already shown, at the same node or at another. */
  repeatAtNode: 0.6,
  repeatElsewhere: 0.8,
} as const;

function factorOf({ record, changes, effects, updates, overwrites }: Event, clients: ReadonlySet<string>): number {
  if (record.kind === "start" || record.kind === "restart") return factors.start;
  if (overwrites.length > 0) return factors.overwrote;
  if (changes.some(isSignificant)) return factors.switched;
  if (effects.some(({ kind }) => kind === "fact")) return factors.recordedFact;
  if (updates.length > 0) return factors.changed;
  return clients.has(record.node) ? factors.client : factors.idle;
}

/**
 * The events with relevance 1, and then those with the highest scores for as long as there is room. An event scores less the more often
 * its pattern occurs in the run. `lengthOf`: the length of an event's text, or undefined if it has none.
 */
export function chooseEvents(
  { byPattern, clients }: Events,
  slice: ReadonlyMap<Event, number>,
  lengthOf: (event: Event) => number | undefined,
): Event[] {
  const scoreOf = (event: Event, relevance: number): number => {
    const novelty = rarity((byPattern.get(event.pattern)!.length + 1) / 2);
    return relevance * factorOf(event, clients) * novelty * novelty * novelty;
  };
  const scores = new Map([...slice].map(([event, relevance]) => [event, scoreOf(event, relevance)]));
  const chosen: Event[] = [];
  let room = maxLength;
  const take = (event: Event): void => {
    scores.delete(event);
    const length = lengthOf(event);
    if (length === undefined) return;
    chosen.push(event);
    room -= length;
    for (const [other, score] of scores) {
      if (other.pattern !== event.pattern) continue;
      scores.set(other, score * (other.record.node === event.record.node ? factors.repeatAtNode : factors.repeatElsewhere));
    }
  };
  for (const [event, relevance] of slice) if (relevance === 1) take(event);
  room = Math.max(room, minRoom);
  while (room > 0) {
    let [best, highest]: [Event | undefined, number] = [undefined, minScore];
    for (const [event, score] of scores) if (score > highest) [best, highest] = [event, score];
    if (best === undefined) break;
    take(best);
  }
  return chosen;
}
