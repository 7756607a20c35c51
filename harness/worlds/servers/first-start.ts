/**
 * Whether a run of Linux servers begins at their first start. Most begin as a cluster that has been up for a while. Otherwise a file
 * that a server writes once and never syncs would fail most runs with a power cut, and hide every other bug.
 */

import { isOneIn } from "../run-choices.ts";
import type { Scenario } from "../scenario.ts";
import type { Setup } from "../world.ts";

/** One run in so many is a first start. */
const seedsPerFirstStart = 7;

/** The scenario's `start`, or else what the seed decides. Undefined where every run is a first start. */
export function startOf({ scenario, protocol }: Pick<Setup, "scenario" | "protocol">, seed: number): Scenario["start"] {
  if (scenario.start !== undefined) return scenario.start;
  if (protocol.world?.hasCompleteServers !== true) return undefined;
  return isOneIn(seedsPerFirstStart, protocol.world, seed) ? "first" : "warm";
}

/** The scenario with the start of this seed, whatever seed it is run with. */
export function withStartOf(setup: Pick<Setup, "scenario" | "protocol">, seed: number): Scenario {
  const start = startOf(setup, seed);
  return start === undefined ? setup.scenario : { ...setup.scenario, start };
}
