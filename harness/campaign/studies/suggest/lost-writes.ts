/** Runs with many crashes that lose unsynced writes. A scenario may have few or none, but correct code must be free to lose such writes. */

import type { PlannedFault } from "../../../faults/fault.ts";
import { Chance } from "../../../planner/common/chance.ts";
import { withFaults } from "../../../planner/common/groups.ts";
import type { Prepared } from "../../../run/prepared.ts";
import { scenarioOfSeed } from "../../../run/seeds.ts";
import { record } from "../../../run/simulate.ts";
import { randomFrom } from "../../../workloads/random.ts";
import type { Plan } from "../../../worlds/scenario.ts";

const crashesPerRun = 16;
const downUs = { min: 1_000, max: 50_000 };

/** The seed's plan with short crashes added, most of them in a handler that writes. Undefined if the nodes have no disk that can lose writes. */
export function withLostWrites(prepared: Prepared, seed: number): Plan | undefined {
  const { world } = prepared;
  const { lossOfWrites } = world.policy;
  const fault = lossOfWrites && prepared.faults.get(lossOfWrites);
  if (fault === undefined || !world.repeats) return undefined;
  const { servers: all, clients } = scenarioOfSeed(prepared.scenario, seed);
  const servers = all.filter(({ role }) => world.refuses(fault.word, role) === undefined);
  if (servers.length === 0) return undefined;
  const plan = prepared.plan(seed);
  const chance = new Chance("lost writes", seed);
  const crashes = Array.from({ length: crashesPerRun }, (_, i): PlannedFault => {
    // A write that several servers have made is lost only if they all crash.
    const target = chance.odds(25) ? servers.map(({ id }) => id) : chance.pick(servers).id;
    const item = fault.schema.parse({ [fault.word]: target, between: chance.pick(["persists", "persists", "handlers"]) });
    return {
      id: `lost-writes.${i + 1}`,
      fault: fault.word,
      atUs: chance.between(plan.operations[0]?.atUs ?? 0, Math.max(plan.healAtUs, plan.operations[0]?.atUs ?? 0)),
      forUs: chance.between(downUs.min, downUs.max),
      params: fault.draw(item, { servers: all, clients, selectors: [] }).generate(randomFrom(chance.next), undefined).value,
    };
  });
  return withFaults(plan, [...plan.faults, ...crashes]);
}

/** When a crash first lost or tore a write in this run, in microseconds; Infinity if none did. */
export function firstLossUs(prepared: Prepared, seed: number, plan: Plan): number {
  const { trace } = record(prepared, seed, { plan, trace: true, sites: false, states: false });
  return trace.find((one) => one.kind === "crash" && one.lost + one.torn > 0)?.atUs ?? Number.POSITIVE_INFINITY;
}
