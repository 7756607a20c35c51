/** Chooses how long a long outage lasts, from the timers that a protocol sets during one. */

import type { PlannedFault } from "../../faults/fault.ts";
import { handlerKind } from "../../sim/contract/handler-kinds.ts";
import { defaultBudgets, effectKind } from "../../sim/index.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";

/** The longest outage of a protocol whose timers are short. */
const usualUs = 30_000_000;
/** No timer makes an outage longer than this. */
const maxUs = 600_000_000;
/** Servers whose timers are short have reached their steady state after this. */
const minQuietUs = 2_000_000;
/** An outage may take this many events, so that it and its recovery stay far below the budget. */
const maxEvents = defaultBudgets.events / 25;
/** A whole run may take this many. The rest of the budget allows for an error in the estimate. */
const maxEventsOfRun = defaultBudgets.events / 2;

/** The planning run's seed is used for nothing else. */
const planningRun = { seed: -2_000, outageAtUs: 1_000_000 };

/** What a planning run with a long outage has shown. Times are in µs. */
export interface OutageScale {
  /** The longest outage that the budget of events allows. */
  readonly affordableUs: number;
  /** The longest timer of a server that such an outage can outlast, or 0. */
  readonly timerUs: number;
  /** The longest timer of a server for which the recovery waits, or 0. */
  readonly recoveryTimerUs: number;
  /** The latest heal after which the time of `withSettleOf` still fits the budget of events. */
  readonly latestHealUs: number;
}

/**
 * Makes a planning run under these faults, since some timers are set only when a peer stays away.
 * Halfway through, `restarts` let servers start without their peers.
 */
export function measureScale(
  { scenario, source, observeWithoutBug }: PlanContext,
  outages: readonly Omit<PlannedFault, "atUs">[],
  restarts: readonly Omit<PlannedFault, "atUs">[],
): OutageScale {
  const forUs = 2 * Math.min(usualUs, scenario.longestOutageUs ?? usualUs);
  const healAtUs = planningRun.outageAtUs + forUs;
  const faults = outages.map((outage) => ({ ...outage, atUs: planningRun.outageAtUs, forUs }));
  const halfwayUs = planningRun.outageAtUs + Math.floor(forUs / 2);
  for (const crash of restarts) faults.push({ ...crash, atUs: halfwayUs, forUs: 10_000 });
  const operations = source.operations(new Chance("outage scale").next, scenario.clients).filter(({ atUs }) => atUs < healAtUs);
  const timersUs = new Set<number>();
  // The due time of a timer counts from the start of its node.
  const startsUs = new Map<string, number>();
  let events = 1;
  let endUs = planningRun.outageAtUs;
  observeWithoutBug(planningRun.seed, { operations, faults, healAtUs }, (node, _handler, effects, { atUs, kind }) => {
    if (kind === handlerKind.start) startsUs.set(node.id, atUs);
    endUs = Math.max(endUs, atUs);
    for (let i = 0; i < effects.count; i++) {
      const isTimer = effects.kinds[i] === effectKind.setTimer;
      // A lost message counts too, because another outage would let it arrive.
      if (isTimer || effects.kinds[i] === effectKind.send) events++;
      if (isTimer && !node.isClient) timersUs.add(effects.numbers[i]! - (atUs - (startsUs.get(node.id) ?? 0)));
    }
  });
  const affordableUs = Math.min(maxUs, Math.ceil((endUs * maxEvents) / events));
  // A clock that drifts makes a timer a little longer than the protocol has asked for.
  const recoveryTimerUs = longestBelow(timersUs, 1.1 * maxUs);
  const runUs = (endUs * maxEventsOfRun) / events;
  const latestHealUs = Math.floor((runUs - scenario.settleUs - recoveryTimerUs) / 3);
  return { affordableUs, timerUs: longestBelow(timersUs, affordableUs), recoveryTimerUs, latestHealUs };
}

function longestBelow(timersUs: ReadonlySet<number>, limitUs: number): number {
  let longestUs = 0;
  for (const us of timersUs) if (us < limitUs) longestUs = Math.max(longestUs, us);
  return longestUs;
}

/**
 * Generates the length of an outage, in µs. Most are well below the limit, because a run costs
 * in proportion to its length. `statedUs` is the scenario's `longest-outage`.
 */
export function generateLengthUs({ affordableUs, timerUs }: OutageScale, statedUs: number | undefined, chance: Chance): number {
  const wantedUs = chance.odds(50) ? Math.max(usualUs, 4 * timerUs) : usualUs;
  const limitUs = statedUs ?? Math.min(affordableUs, wantedUs);
  const [min, max] = chance.pick([
    [10, 25],
    [25, 60],
    [75, 100],
  ] as const);
  return Math.ceil((limitUs * chance.between(min, max)) / 100);
}

/**
 * Generates the time without faults and operations before an outage, in µs. Most outages have none. The others wait for every timer
 * that they can outlast, since a lease or a session may begin only with the second or third round of a slow timer.
 */
export function generateQuietUs({ affordableUs, timerUs }: OutageScale, chance: Chance): number {
  if (!chance.odds(40)) return 0;
  return Math.min(affordableUs, Math.ceil((Math.max(minQuietUs, timerUs) * chance.between(100, 200)) / 100));
}
