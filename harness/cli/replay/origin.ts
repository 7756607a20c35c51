/** Loads the scenario that found a counterexample of another edition, so that the search for its bug can try seeds of that scenario. */

import { existsSync } from "node:fs";
import { catalogueFor, readScenario } from "../../project/load.ts";
import { longestDurations } from "../../run/failure/regression.ts";
import { isFromOtherEdition } from "../../scenario/stored/edition.ts";
import { withSearch } from "../../scenario/suite.ts";
import { registry } from "../command.ts";
import { givenConsent } from "../consent.ts";
import type { LoadedScenario } from "../open-scenario.ts";
import { complain } from "../terminal.ts";
import { isUserError } from "../user-errors.ts";

/**
 * Returns the counterexample with its origin, and a catalogue for both. It is unchanged if no origin is known, or that tests another system now.
 * `report`: the contents of the failure.json beside it.
 */
export async function withOrigin(loaded: LoadedScenario, report: unknown): Promise<LoadedScenario> {
  const { file, scenario: saved } = loaded;
  if (!isFromOtherEdition(saved)) return loaded;
  // Up to 0.13.0, only the failure.json beside a counterexample named its scenario.
  const { file: originFile, case: originCase } = saved.foundIn ?? Object(Object(report).scenario);
  if (typeof originFile !== "string" || !existsSync(originFile)) return loaded;
  try {
    const catalogue = await catalogueFor(registry, [file, originFile], false, false, givenConsent());
    const [scenario, origin] = [readScenario(file, catalogue), readScenario(originFile, catalogue, originCase)];
    if (origin.explicit !== undefined || origin.protocol !== scenario.protocol || origin.mutant !== scenario.mutant)
      return loaded;
    const longestUs = longestDurations(origin, scenario, catalogue);
    return { file, catalogue, scenario: withSearch(scenario, { origin, longestUs }) };
  } catch (error) {
    if (!isUserError(error)) throw error;
    complain(`note: no seeds of ${originFile} will be tried, because it cannot be loaded: ${error.message}`);
    return loaded;
  }
}
