/**
 * Whether a run of Linux servers begins at their first start. Most begin as a cluster that has been up for a while. Otherwise a file
 * that a server writes once and never syncs would fail most runs with a power cut, and hide every other bug.
 */

import { latestFormat, legacyOf } from "../../compat/formats.ts";
import { stream } from "../../sim/index.ts";
import type { Scenario } from "../scenario.ts";
import type { Setup } from "../world.ts";

/** One run in so many is a first start. */
const seedsPerFirstStart = 7;

/** True for one seed in `count`. For Linux servers the choice is random, so that it does not fall on the seeds of certain profiles. */
export function isOneIn(
  count: number,
  { protocol, format = latestFormat }: Pick<Setup, "protocol" | "format">,
  seed: number,
): boolean {
  const isRandom = protocol.world?.hasCompleteServers === true && !legacyOf(format).periodicSeeds;
  return (isRandom ? stream("one in", count, seed)() : seed) % count === 0;
}

/** The scenario's `start`, or else what the seed decides. Undefined where every run is a first start. */
export function startOf(
  { scenario, protocol, format }: Pick<Setup, "scenario" | "protocol" | "format">,
  seed: number,
): Scenario["start"] {
  if (scenario.start !== undefined) return scenario.start;
  if (protocol.world?.hasCompleteServers !== true || legacyOf(format ?? latestFormat).coarseDisk) return undefined;
  return isOneIn(seedsPerFirstStart, { protocol, format: format ?? latestFormat }, seed) ? "first" : "warm";
}

/** The scenario with the start of this seed, whatever seed it is run with. */
export function withStartOf(setup: Pick<Setup, "scenario" | "protocol" | "format">, seed: number): Scenario {
  const start = startOf(setup, seed);
  return start === undefined ? setup.scenario : { ...setup.scenario, start };
}
