/** The runs that a shrunk failure is compared with. */

import { Chance } from "../../../planner/common/chance.ts";
import { variedPlan } from "../../../planner/variations.ts";
import type { Prepared } from "../../../run/prepared.ts";
import type { Plan } from "../../../worlds/scenario.ts";

export interface NearbyRun {
  readonly prepared: Prepared;
  readonly seed: number;
  readonly plan: Plan;
}

/** A shrunk plan has few parts. If it has more, only so many are left out in turn. */
const maxOmissions = 40;

/**
 * Shrinking puts the heal just after a violation, and the run may end soon after the heal. A nearby run in which the violation comes a
 * little later would then count as passing. So the heal is postponed by a quarter, and at least by this, in µs.
 */
const minPostponementUs = 200_000;

/**
 * First the plan without each of its parts, and then, in turn and without end, a variation of all its times, and the plan with one part
 * moved. `prepared`: an explicit scenario, which has a violation at `violatedAtUs`.
 */
export function* nearbyRuns(prepared: Prepared, violatedAtUs: number): Generator<NearbyRun, never> {
  const { seed, plan: shrunk } = prepared.scenario.explicit!;
  const laterUs = violatedAtUs > shrunk.healAtUs ? 0 : Math.max(minPostponementUs, Math.ceil(shrunk.healAtUs / 4));
  const plan = { ...shrunk, healAtUs: shrunk.healAtUs + laterUs };
  const omissions = [
    ...plan.faults.map((fault) => ({ ...plan, faults: plan.faults.filter((other) => other !== fault) })),
    ...plan.operations.map((operation) => ({ ...plan, operations: plan.operations.filter((other) => other !== operation) })),
  ];
  for (const smaller of omissions.slice(0, maxOmissions)) yield { prepared, seed, plan: smaller };
  const asRegression = { from: 1, runs: Number.MAX_SAFE_INTEGER, variations: { suite: "", longestUs: {} } };
  const scenario = { ...prepared.scenario, ...asRegression, explicit: { ...prepared.scenario.explicit!, plan } };
  const context = { scenario, faults: prepared.faults, doesNotTolerate: [], hasStartUp: prepared.world.policy.hasProcesses };
  for (let nth = 1; ; nth++) {
    yield { prepared: { ...prepared, scenario }, seed: nth, plan: variedPlan(context, nth) };
    if (omissions.length > 0) yield { prepared, seed, plan: withOnePartMoved(plan, new Chance("moved", nth)) };
  }
}

/** One operation or fault comes earlier or later, or a fault is longer or shorter, by 1 ms to about 4 s. */
function withOnePartMoved(plan: Plan, chance: Chance): Plan {
  const part = chance.pick([...plan.operations, ...plan.faults]);
  const minUs = 1_000 * 2 ** chance.between(0, 11);
  const byUs = chance.between(minUs, 2 * minUs) * chance.pick([-1, 1]);
  const moved = (us: number): number => Math.max(1, us + byUs);
  const operations = plan.operations.map((one) => (one === part ? { ...one, atUs: moved(one.atUs) } : one));
  const faults = plan.faults.map((one) => {
    if (one !== part) return one;
    const changesLength = one.forUs !== undefined && (one.moment !== undefined || chance.odds(50));
    return changesLength ? { ...one, forUs: moved(one.forUs) } : { ...one, atUs: moved(one.atUs) };
  });
  return { ...plan, operations: operations.sort((a, b) => a.atUs - b.atUs), faults, healAtUs: plan.healAtUs + Math.max(0, byUs) };
}
