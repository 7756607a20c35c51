/** Checks, before anything starts, that the selected scenarios may start their real processes. */

import { protocolOf, worldOf } from "../scenario/catalogue.ts";
import type { Catalogue } from "../scenario/index.ts";
import { oldSystemOf } from "../scenario/servers/old.ts";
import { NoSandboxError } from "../worlds/consent.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { LoadError } from "./load.ts";

/**
 * The user's consent is that of the catalogue. Simulated scenarios cost nothing.
 * @throws NoSandboxError, or LoadError for another reason why the processes cannot start
 */
export function checkRealProcesses(scenarios: readonly Scenario[], catalogue: Catalogue): void {
  for (const scenario of scenarios) {
    if (scenario.live !== true) continue;
    const start = { scenario, old: oldSystemOf(scenario, catalogue), consent: catalogue.own?.consent };
    const problem = worldOf(protocolOf(scenario, catalogue)).findStartProblem?.(start);
    if (problem === undefined) continue;
    const message = `${scenario.file}: ${problem.sentence}`;
    throw problem.code === "no-sandbox" ? new NoSandboxError(message) : new LoadError(message, problem.code);
  }
}
