/** Tells the traffic that requests cause on a link from its background traffic. */

import type { Message } from "./messages.ts";
import { gapsIn, isUndecided, lengthOf, maxGapUs, type Period, regularGapIn, within } from "./regularity.ts";

/** An idle period is followed by a busy one, which has single requests at irregular times. */
export interface Phases {
  readonly idle: Period;
  readonly busy: Period;
  /** Each lasts until its response. */
  readonly requests: readonly Period[];
}

/** A coincidence must be less likely than this. The bound for a new kind of message is wider, since that is evidence itself. */
const maxChance = { ofAny: 0.0001, ofNew: 0.1 } as const;
/** Messages that follow each other within this time belong to one exchange, in µs. */
const exchangeUs = 100_000;

/** Returns whether the idle period must go on, so that this link has its usual messages both before and in the last `maxGapUs`. */
export function needsLongerIdle(messages: readonly Message[], idle: Period): boolean {
  if (isUndecided(messages, idle)) return true;
  const gapUs = regularGapIn(messages, idle);
  return gapUs !== undefined && lengthOf(idle) < maxGapUs + Math.max(maxGapUs, 2 * gapUs);
}

export function isCaused(messages: readonly Message[], phases: Phases): boolean {
  if (coincides(messages, phases)) return true;
  const added = newMessages(messages, phases);
  if (beginsInRequests(added, phases)) return true;
  // Asynchronous jobs cause regular traffic between the requests. One job of a timer could fill a short period.
  return lengthOf(phases.busy) >= maxGapUs && regularGapIn(added, phases.busy) !== undefined;
}

/** Returns the messages of the busy period whose size did not occur without requests. */
export function newMessages(messages: readonly Message[], { idle, busy }: Phases): Message[] {
  // The beginning of the idle period may still have the jobs of earlier requests.
  const background = within(messages, { ...idle, fromUs: idle.toUs - maxGapUs });
  const earlier = within(messages, { ...idle, toUs: idle.toUs - maxGapUs });
  const kindOf = ({ isReply, size }: Message): string => `${isReply} ${size}`;
  const usual = new Set(background.map(kindOf));
  const early = new Set(earlier.map(kindOf));
  // A new size says nothing in a direction that also gets new sizes without requests.
  const varying = new Set(background.flatMap((one) => (early.has(kindOf(one)) ? [] : one.isReply)));
  return within(messages, busy).filter((one) => !usual.has(kindOf(one)) && !varying.has(one.isReply));
}

/** Returns whether more requests overlap a message than the background explains. */
function coincides(messages: readonly Message[], { idle, requests }: Phases): boolean {
  const countHits = (periods: readonly Period[]): number => periods.filter((one) => within(messages, one).length > 0).length;
  const meanUs = sum(requests.map(lengthOf)) / requests.length;
  const idleShare = sum(gapsIn(messages, idle).map((gapUs) => Math.min(gapUs, meanUs))) / lengthOf(idle);
  // These periods show background work that has begun after the idle period.
  const before = requests.map((one) => ({ fromUs: one.fromUs - lengthOf(one), toUs: one.fromUs }));
  const share = Math.max(idleShare, (countHits(before) + 1) / (requests.length + 1));
  return chanceOf(countHits(requests), requests.length, share) < maxChance.ofAny;
}

/** A few requests may find that an entry of a cache has expired. */
function beginsInRequests(messages: readonly Message[], { busy, requests }: Phases): boolean {
  const firsts = messages.filter(({ atUs }, i) => i === 0 || atUs - messages[i - 1]!.atUs > exchangeUs);
  const hits = requests.filter((one) => within(firsts, one).length > 0).length;
  return chanceOf(hits, firsts.length, sum(requests.map(lengthOf)) / lengthOf(busy)) < maxChance.ofNew;
}

/** Returns an upper bound on the probability of so many hits, if each try has the probability `share`. */
function chanceOf(hits: number, tries: number, share: number): number {
  let chance = 1;
  for (let i = 0; i < hits; i++) chance *= (share * (tries - i)) / (i + 1);
  return chance;
}

function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}
