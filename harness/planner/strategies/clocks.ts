/** Adds clock faults to a generated plan: jumps of wall clocks, and drift at its bounds. */

import type { PlannedFault } from "../../faults/fault.ts";
import { isCrash } from "../../faults/fault.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { itemOf, withFaults } from "../common/groups.ts";
import { findRepeatingItems } from "./deviations.ts";

const everyUs = { min: 200_000, max: 2_000_000 };
/** A wide range of sizes, so that some jumps matter for any lease length. */
const jumpsUs = [100_000, 1_000_000, 10_000_000, 3_600_000_000];

/**
 * Adds jumps of wall clocks, where the protocol states that it does not depend on them, and the scenario has both repeated crashes and clocks that
 * drift. A scenario cannot ask for these: on correct code they have no effect, and a fault without an effect makes its campaign inconclusive.
 */
export function addClockJumps(context: PlanContext, plan: Plan, chance: Chance): Plan {
  const { scenario, traits, ignoresWallClock } = context;
  const drifts = scenario.faults.some(({ fault }) => traits(fault).timerErrorPpm !== undefined);
  if (!ignoresWallClock || !drifts || findRepeatingItems(context, isCrash).length === 0) return plan;
  const nodes = [...scenario.servers.map(({ id }) => id), ...scenario.clients];
  const jumps: PlannedFault[] = [];
  for (let atUs = chance.between(0, everyUs.max); atUs < plan.healAtUs; atUs += chance.between(everyUs.min, everyUs.max)) {
    const sign = chance.pick([-1, 1]);
    const each = chance.some(nodes, chance.between(1, nodes.length)).map((node) => [node, sign * chance.pick(jumpsUs)]);
    jumps.push({ id: `wall-clock.${jumps.length + 1}`, fault: "clock-jump", atUs, params: { each: Object.fromEntries(each) } });
  }
  return withFaults(plan, [...plan.faults, ...jumps]);
}

/** Moves the drift of clocks to the ends of its range. A uniform random number hardly ever has two clocks at opposite bounds, where leases are tightest. */
export function driftAtBounds(context: PlanContext, plan: Plan): Plan {
  const items = new Set(context.scenario.faults.map(({ id }) => id));
  const drifts = ({ id, fault }: Plan["faults"][number]): boolean =>
    context.traits(fault).timerErrorPpm !== undefined && items.has(itemOf(id));
  if (!plan.faults.some(drifts)) return plan;
  const faults = plan.faults.map((planned) =>
    drifts(planned) ? { ...planned, params: context.source.extreme(itemOf(planned.id), planned.params) } : planned,
  );
  return { ...plan, faults };
}
