/** Lets seeds share the boot of their executables, which a worker then computes only once. A seed alone still decides its whole run. */

import type { Recording } from "../../check/checkers/recording.ts";
import { finish } from "../../sim/index.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { withStartFaults } from "../../worlds/schedule-faults.ts";
import { startOf } from "../../worlds/servers/first-start.ts";
import type { Prepared } from "../prepared.ts";
import { rootSeed, strategyOf } from "../seeds.ts";
import { measuredSeed } from "./healthy.ts";

/** A boot decides the first leader and seeds the programs' own generators. So even a short campaign has several, and a long one gets new ones. */
const bootsAtOnce = 3;
const seedsPerBlock = 60;
/** Fewer boots test less, which is only worth it if they take this much work, in µs, and this share of a run without faults. */
export const minBoot = { workUs: 750_000, share: 0.25 } as const;

/** From this much work on, in µs, further boots would take as long as all runs of a short campaign. So many seeds in a row then have the same. */
const longBoot = { workUs: 2_000_000, seeds: 10 } as const;

/** Whether seeds take several boots in turn, or keep to one for a while. */
export type BootSharing = "in turn" | "in a row";

/** Judges by a dry run. Undefined if the boot is not worth sharing. */
export function bootSharingOf({ reusableBootUs = 0, activity, costs, program }: Recording): BootSharing | undefined {
  const runUs = costs?.runUs ?? activity?.workUs ?? 0;
  if (program !== undefined || reusableBootUs < Math.max(minBoot.workUs, minBoot.share * runUs)) return undefined;
  return reusableBootUs >= longBoot.workUs ? "in a row" : "in turn";
}

/** Consecutive seeds take the boots of their block in turn. Each round begins at a random one, so that no profile always gets the same. */
function bootInTurn(seed: number): number {
  const block = Math.floor((seed - 1) / seedsPerBlock);
  const round = Math.floor((seed - 1) / bootsAtOnce);
  return block * bootsAtOnce + ((seed + finish(round)) % bootsAtOnce);
}

/** The seed of the boot that a seed shares. */
export function bootSeedOf(seed: number, sharing: BootSharing = "in turn"): number {
  const boot = sharing === "in turn" ? bootInTurn(seed) : Math.floor((seed - 1) / longBoot.seeds);
  // The dry runs have already computed this one.
  return boot === 0 ? measuredSeed : 1 + boot;
}

function canShareBoots({ scenario, world, workload }: Prepared): boolean {
  // These workloads take part in the start.
  if (workload.script !== undefined || workload.runsCommands === true) return false;
  return scenario.start === undefined && world.policy.sharesBoots;
}

/** Whether other runs may have the boot of this one. */
export function hasSharedBoot(prepared: Prepared, plan: Plan, seed: number): boolean {
  return plan.bootSeed !== undefined || (seed === measuredSeed && canShareBoots(prepared));
}

/** The plan of a seed with a shared boot, unless its run or its scenario is about the start. */
export function withSharedBoot(prepared: Prepared, plan: Plan, seed: number, sharing: BootSharing): Plan {
  const { scenario } = prepared;
  // Other strategies aim at the events of a dry run with the seed's own boot.
  const isUnaimed = plan.profile !== undefined || strategyOf(scenario) === "random";
  if (!isUnaimed || !canShareBoots(prepared)) return plan;
  const root = rootSeed(scenario, seed);
  if (startOf(prepared, root) !== "warm" || withStartFaults(plan, true).faults.length > 0) return plan;
  return { ...plan, bootSeed: bootSeedOf(root, sharing) };
}
