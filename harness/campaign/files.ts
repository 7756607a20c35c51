/** Runs scenario files for tests that use the library: like `seedquake run`, but in the calling thread and without reports. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { catalogueFor, findScenarioFiles, inOrder, readAny } from "../project/load.ts";
import { checkRealProcesses } from "../project/start-check.ts";
import type { Consent } from "../worlds/consent.ts";
import type { Campaign } from "./campaign.ts";
import { ThisThread } from "./executors/this-thread.ts";
import { campaignOptions, type InProcessOptions } from "./in-process.ts";
import { runCampaign } from "./run-campaign.ts";

export interface IsolationOption {
  /**
   * `false` starts real processes without a sandbox, as `--no-isolation` does. Use it only on a machine that holds nothing of
   * value, such as a CI job. By default the processes run in the sandbox, and if no sandbox works, an error is thrown before
   * anything starts.
   */
  readonly isolation?: boolean;
}

export type RunFilesOptions = InProcessOptions & IsolationOption;

export const consentOf = ({ isolation }: IsolationOption): Consent | undefined => (isolation === false ? "option" : undefined);

/**
 * Runs all scenarios of a file, a folder or a glob, and loads the files that they refer to by path. Returns one campaign for each
 * case, in order. A live scenario runs only if `path` names its file explicitly. `registry` is the module that exports
 * `protocols` and `workloads`.
 * @throws ScenarioError, LoadError, NoSandboxError or UserModuleError, with a sentence about the file
 */
export async function runFiles(
  registry: string,
  path: string | URL,
  options: RunFilesOptions = {},
): Promise<readonly Campaign[]> {
  const given = typeof path === "string" ? path : fileURLToPath(path);
  const files = findScenarioFiles([given]);
  const catalogue = await catalogueFor(registry, files, false, true, consentOf(options));
  const scenarios = inOrder(files)
    .flatMap((file) => readAny(file, catalogue))
    .filter((scenario) => scenario.live !== true || resolve(scenario.file) === resolve(given));
  checkRealProcesses(scenarios, catalogue);
  const executor = new ThisThread(catalogue);
  const campaigns: Campaign[] = [];
  for (const scenario of scenarios) campaigns.push(await runCampaign(executor, scenario, catalogue, campaignOptions(options)));
  return campaigns;
}
