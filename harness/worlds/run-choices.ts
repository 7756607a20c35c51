/**
 * The choices of a run besides its operations and faults, such as the order in which it ends. A plan states them, so that they survive
 * shrinking and variations, which try other seeds. Whatever a plan leaves open is drawn from the seed.
 */

import { stream } from "../sim/index.ts";
import type { Plan, RunChoices } from "./scenario.ts";
import type { Setup, World } from "./world.ts";

/** One seed in so many gets the rarer value. */
const oneIn = { requestsFirst: 4, healthChecksThroughout: 3, longWatch: 8 } as const;
/** The first seeds of a campaign have the long watch too, so that a short campaign has it. */
const firstLongWatches = 3;

/** True for one seed in `count`. For Linux servers the choice is random, so that it does not fall on the seeds of certain profiles. */
export function isOneIn(count: number, world: World | undefined, seed: number): boolean {
  return (world?.hasCompleteServers === true ? stream("one in", count, seed)() : seed) % count === 0;
}

/** The choices of the plan, completed from `seed`, the seed of the run's randomness. Those that do not apply to the system are absent. */
export function choicesOf({ protocol: { world } }: Pick<Setup, "protocol">, plan: Plan, seed: number): RunChoices {
  const isLongWatch = (seed >= 1 && seed <= firstLongWatches) || isOneIn(oneIn.longWatch, world, seed);
  return {
    ending: plan.ending ?? (isOneIn(oneIn.requestsFirst, world, seed) ? "requests-first" : "quiet-first"),
    ...(world?.hasDockerContainers === true && {
      healthChecks: plan.healthChecks ?? (isOneIn(oneIn.healthChecksThroughout, world, seed) ? "throughout" : "at-start"),
    }),
    ...(world?.hasCompleteServers === true && world.isLive !== true && { watch: plan.watch ?? (isLongWatch ? "long" : "short") }),
  };
}

/** The plan with all its choices stated. */
export function withChoices(setup: Pick<Setup, "protocol">, plan: Plan, seed: number): Plan {
  return { ...plan, ...choicesOf(setup, plan, seed) };
}
