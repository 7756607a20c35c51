/** Makes a regression of a failing run: what is saved so that it still fails after edits that leave the bug. */

import { isOutage, type PlannedFault } from "../../faults/fault.ts";
import { itemOf } from "../../planner/common/groups.ts";
import { usualLimitUs } from "../../planner/variations.ts";
import { type Catalogue, faultOf } from "../../scenario/catalogue.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { formatUs, parseRange } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";

/** The explicit scenario with a plan whose crash points count actions, which no new log line moves. `trace` is that of its run. */
export function withStableCrashPoints(scenario: Scenario, trace: readonly TraceRecord[], catalogue: Catalogue): Scenario {
  const { seed, plan } = scenario.explicit!;
  const crashes = trace.filter((record) => record.kind === "crash");
  const faults = plan.faults.map((planned): PlannedFault => {
    const [point, ...others] = crashes.filter(({ by }) => by === planned.id).map((crash) => crash.point);
    const { pin } = faultOf(planned.fault, catalogue);
    // A fault has one point for all its nodes.
    const isShared = others.every((other) => JSON.stringify(other) === JSON.stringify(point));
    if (point === undefined || pin === undefined || !isShared) return planned;
    return { ...planned, params: pin(planned.params, point) };
  });
  return { ...scenario, explicit: { seed, plan: { ...plan, faults } } };
}

/** The key `longest` of a regression: how long the scenario `origin` lets each fault of its counterexample last. */
export function longestDurations(origin: Scenario, counterexample: Scenario, catalogue: Catalogue): Record<string, string> {
  // The durations of a shrunk run say nothing about what the system must survive.
  if (origin.explicit !== undefined) return {};
  const { faults } = counterexample.explicit!.plan;
  const entries = origin.faults.flatMap((item) => {
    const saved = faults.filter(({ id }) => id === item.id || itemOf(id) === item.id);
    const { lengthOption, traits } = faultOf(item.fault, catalogue);
    const length: unknown = lengthOption && Object(item.item)[lengthOption];
    const range = typeof length === "string" ? parseRange(length) : item.for;
    if (saved.length === 0 || range === undefined) return [];
    const limitsUs = [range.maxUs];
    if ("every" in item.when && isOutage(traits)) limitsUs.push(origin.longestOutageUs ?? 0);
    // The durations of `tolerated` are no assumption of the system.
    if (item.isOptional === true && origin.longestOutageUs === undefined)
      limitsUs.push(...saved.map(({ forUs = 0 }) => usualLimitUs(forUs)));
    return [[item.id, formatUs(Math.max(...limitsUs))] as const];
  });
  return Object.fromEntries(entries);
}
