/** Delays of threads or goroutines, and no outage. They begin before the first request, since what is created on first use can race only once. */

import type { Draft } from "./draft.ts";

/** The more points there are, the shorter their delays, so that most requests still get through. */
const densities = [
  { count: 4, extraUs: 1_000 },
  { count: 2, extraUs: 4_000 },
  { count: 1, extraUs: 12_000 },
];

export function threadRaces(draft: Draft): void {
  const { chance } = draft;
  const items = draft.items(({ delaysGoroutines }) => delaysGoroutines);
  const delays = items.map((item) => draft.strike(item)).filter(({ params }) => !("inside" in params));
  // Long delays at one point after another let background work overtake a request. Short ones at fixed points let requests meet.
  const moving = delays.filter(({ params }) => "spread" in params);
  const fixed = delays.filter(({ params }) => "count" in params && !("threads" in params));
  const short = fixed.map(({ item, params }) => ({ item, params: { ...params, ...chance.pick(densities) } }));
  const choices = draft.inTurn([short, moving, moving, delays, moving].filter(({ length }) => length > 0));
  draft.multiplyOperations(choices === moving ? 4 : 2);
  if (chance.odds(50)) draft.dedicateClients();
  // A burst would be over after a few of the long delays.
  if (choices !== moving) draft.sendInBursts();
  draft.add(chance.pick(choices), 0, draft.plan.healAtUs);
}
