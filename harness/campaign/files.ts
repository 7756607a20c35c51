/** Runs scenario files for tests that use the library: like `seedquake run`, but in the calling thread and without reports. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { catalogueFor, findScenarioFiles, inOrder, readAny } from "../project/load.ts";
import type { Campaign } from "./campaign.ts";
import { ThisThread } from "./executors/this-thread.ts";
import { campaignOptions, type InProcessOptions } from "./in-process.ts";
import { runCampaign } from "./run-campaign.ts";

/**
 * Runs all scenarios of a file, a folder or a glob, with what they name by path: one campaign for each case, in order.
 * Live scenarios run only where `path` is their very file. `registry` is the module that exports `protocols` and `workloads`.
 * @throws ScenarioError, LoadError or UserModuleError, with a sentence about the file
 */
export async function runFiles(
  registry: string,
  path: string | URL,
  options: InProcessOptions = {},
): Promise<readonly Campaign[]> {
  const given = typeof path === "string" ? path : fileURLToPath(path);
  const files = findScenarioFiles([given]);
  const catalogue = await catalogueFor(registry, files);
  const executor = new ThisThread(catalogue);
  const campaigns: Campaign[] = [];
  for (const scenario of inOrder(files).flatMap((file) => readAny(file, catalogue))) {
    if (scenario.live === true && resolve(scenario.file) !== resolve(given)) continue;
    campaigns.push(await runCampaign(executor, scenario, catalogue, campaignOptions(options)));
  }
  return campaigns;
}
