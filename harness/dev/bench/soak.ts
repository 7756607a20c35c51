/**
 * npm run soak: 10,000 seeds of every correct scenario whose runs are generated, and 500 of every correct app. There must be no
 * violation and no unknown run, and as many operations must get a response as the scenario requires. `--slice` runs 100 seeds.
 */

import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { openExecutor } from "../../campaign/executors/open.ts";
import { runCampaign } from "../../campaign/run-campaign.ts";
import { catalogueFor, findScenarioFiles, readCases } from "../../project/load.ts";
import { enumerates } from "../../run/seeds.ts";
import { protocolOf, worldOf } from "../../scenario/catalogue.ts";
import { fullName, type Scenario } from "../../scenario/index.ts";
import { registry } from "./common.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    slice: { type: "boolean", default: false },
    seeds: { type: "string", default: "10000" },
    workers: { type: "string", default: String(availableParallelism()) },
    base: { type: "string", default: "1" },
  },
});
const seeds = values.slice ? 100 : Number(values.seeds);
/** An app runs one seed for so many of a protocol: 500 for 10,000. */
const appCost = 20;

/** A run of the servers in scenarios/live takes many seconds, so they must be named. */
const usualFiles = (): string[] =>
  findScenarioFiles(["scenarios", "harness/dev/testing/fixtures/controls"]).filter(
    (file) => !/^scenarios\/(?:compose|live)\//.test(file),
  );
const files = positionals.length > 0 ? findScenarioFiles(positionals) : usualFiles();
const catalogue = await catalogueFor(registry, files);
const hostsApp = (scenario: Scenario): boolean => worldOf(protocolOf(scenario, catalogue)).nodeKind !== "handlers";
const scenarios = files
  .flatMap((file) => readCases(file, catalogue))
  .filter(({ expect, mutant, explicit }) => expect.kind === "valid" && mutant === undefined && explicit === undefined)
  .filter((scenario) => !enumerates(scenario) && scenario.live !== true);
const pool = openExecutor({ workers: Number(values.workers), registry, own: catalogue.own });
let failed = 0;
console.log(`${seeds} seeds of each of ${scenarios.length} correct scenarios, from seed ${values.base}`);
for (const scenario of scenarios) {
  const campaign = await runCampaign(pool, scenario, catalogue, {
    baseSeed: Number(values.base),
    runs: hostsApp(scenario) ? Math.ceil(seeds / appCost) : seeds,
  });
  const { asked, ok, fail } = campaign.operations;
  const successRate = asked === 0 ? 1 : (ok + fail) / asked;
  const good =
    campaign.invalid === 0 &&
    campaign.unknown === 0 &&
    (hostsApp(scenario) ? successRate >= 0.5 : campaign.code !== "not-answered");
  if (!good) failed++;
  const goals = Object.entries(campaign.goals);
  console.log(
    `${good ? "held  " : "FAILED"} ${fullName(scenario)}: ${campaign.runs} runs, ${campaign.invalid} violations, ${campaign.unknown} unknown, ` +
      `${(successRate * 100).toFixed(1)} % answered, ${goals.filter(([, times]) => times > 0).length}/${goals.length} goals, ` +
      `${Math.round(campaign.events / campaign.runs)} events a run, ${(campaign.timing.wallMs / 1000).toFixed(1)} s`,
  );
  for (const failure of campaign.failures)
    console.log(
      `       seed ${failure.seed}: ${failure.violation.check}: ${failure.violation.sentence} (${failure.otherSeeds.length} more)`,
    );
  if (campaign.verdict === "unknown" || campaign.verdict === "inconclusive") console.log(`       ${campaign.reason}`);
}
await pool.close();
process.exitCode = failed === 0 ? 0 : 1;
