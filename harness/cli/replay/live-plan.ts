/** Fits the plan of a simulated counterexample to real processes, whose steps cannot be seen and take time. */

import type { Fault, PlannedFault } from "../../faults/fault.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";

/**
 * Each fault at the time at which it struck in this simulated run. Those that only chose among ordinary delays are left out. `postponedUs`:
 * how much later than planned that run began its plan.
 */
export function atTheirTimes(plan: Plan, trace: readonly TraceRecord[], faults: readonly Fault[], postponedUs = 0): Plan {
  const timed = plan.faults.flatMap(({ moment, ...fault }): PlannedFault[] => {
    if (faults.find(({ word }) => word === fault.fault)?.ordinary === true) return [];
    if (moment === undefined) return [fault];
    const begin = trace.find((record) => record.kind === "fault" && record.id === fault.id);
    return begin === undefined ? [] : [{ ...fault, atUs: begin.atUs - postponedUs }];
  });
  return { ...plan, faults: timed };
}

/** A slowed plan lasts no longer than this, and is not worth a try unless it is at least so many times slower. */
const slow = { longestUs: 8_000_000, least: 4, most: 40 };
/** Real processes get at least this long to respond after the heal, and for an operation of a slowed plan. */
const patienceUs = { settle: 10_000_000, operation: 10_000_000 };

/** Every number in microseconds, multiplied. */
function scaled<T>(value: T, times: number): T {
  return JSON.parse(JSON.stringify(value), (key, one: unknown) =>
    typeof one === "number" && /^us$|Us$/.test(key) ? one * times : one,
  ) as T;
}

/**
 * The scenario of the try with this number, from 1. Every second one is in slow motion, its network too: simulated code takes no time, and
 * beside long delays real code takes nearly none. The others keep the pace, since the app's own timers cannot be slowed.
 */
export function scenarioOfTry(scenario: Scenario, nth: number): { readonly scenario: Scenario; readonly times: number } {
  // A schedule holds requests at their statements, so slow motion would change nothing.
  if (scenario.explicit === undefined || scenario.explicit.plan.operations.some(({ op }) => "preempt" in op))
    return { scenario, times: 1 };
  const { plan, seed } = scenario.explicit;
  const firstUs = [...plan.operations, ...plan.faults].reduce((first, { atUs }) => Math.min(first, atUs), plan.healAtUs);
  const times = Math.min(slow.most, Math.floor(slow.longestUs / Math.max(1, plan.healAtUs - firstUs)));
  const settleUs = Math.max(scenario.settleUs, patienceUs.settle);
  if (nth % 2 === 1 || times < slow.least) return { scenario: { ...scenario, settleUs }, times: 1 };
  const later = (atUs: number): number => firstUs + (atUs - firstUs) * times;
  const slowed: Plan = {
    ...plan,
    operations: plan.operations.map((one) => ({ ...one, atUs: later(one.atUs) })),
    faults: plan.faults.map((one) => ({ ...scaled(one, times), atUs: later(one.atUs) })),
    healAtUs: later(plan.healAtUs),
  };
  const timeoutMs = Math.max(scenario.policy.timeoutMs, patienceUs.operation / 1000);
  return {
    scenario: {
      ...scenario,
      weather: scaled(scenario.weather, times),
      policy: { ...scenario.policy, timeoutMs },
      // A client may first have to wait for an operation from before the heal.
      settleUs: settleUs + 2_000 * timeoutMs,
      explicit: { seed, plan: slowed },
    },
    times,
  };
}
