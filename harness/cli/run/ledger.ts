/** The ledger behind `--seed next`: a file that records which seeds have been run. */

import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { seedsOf } from "../../campaign/baseline/figures.ts";
import type { Campaign } from "../../campaign/campaign.ts";
import { campaignKey } from "../../campaign/journal/journal.ts";
import { type LedgerLine, nextSeed, readLedger } from "../../campaign/journal/ledger.ts";
import type { Scenario } from "../../scenario/index.ts";
import { edition } from "../../scenario/stored/edition.ts";
import { ourPackage } from "../package.ts";

/** The ledger's path: in the reports folder, unless --ledger sets another one. */
export function ledgerOf(folder: string, file: string | undefined): string {
  return file ?? join(folder, "ledger.jsonl");
}

/** The first seed that none of these scenarios has run in their current form. */
export function freshSeed(ledger: string, scenarios: readonly Scenario[]): number {
  const text = existsSync(ledger) ? readFileSync(ledger, "utf8") : "";
  return nextSeed(readLedger(text), new Set(scenarios.map(campaignKey)), ourPackage.version);
}

/** Records the seeds of a campaign. Explicit scenarios and regressions have fixed seeds and are not recorded. */
export function recordSeeds(ledger: string, campaign: Campaign): void {
  const { scenario } = campaign;
  const { baseSeed, runs } = seedsOf(campaign);
  if (runs === 0 || scenario.explicit !== undefined || scenario.from !== undefined) return;
  const line: LedgerLine = {
    campaign: campaignKey(scenario),
    version: ourPackage.version,
    edition,
    from: baseSeed,
    to: baseSeed + runs,
  };
  appendFileSync(ledger, `${JSON.stringify(line)}\n`);
}
