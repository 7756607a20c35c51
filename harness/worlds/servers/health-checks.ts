/** Whether the health checks of a compose file run throughout a run. Each starts a process, so most runs have them only until they succeed. */

import { latestFormat, legacyOf } from "../../compat/formats.ts";
import type { Setup } from "../world.ts";
import { isOneIn } from "./first-start.ts";

const seedsPerCheckedRun = 3;

/** `seed`: that of the run's randomness, which shrinking and a counterexample keep. */
export function checksHealthThroughout(setup: Pick<Setup, "protocol" | "format">, seed: number): boolean {
  return !legacyOf(setup.format ?? latestFormat).healthOnlyAtStart && isOneIn(seedsPerCheckedRun, setup, seed);
}
