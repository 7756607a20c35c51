/** A regression tests one check, and ends at its first failure. A known bug that violates another check must hide nothing of it. */

import { withKnown } from "../../run/known-findings.ts";
import type { Catalogue, Scenario } from "../../scenario/index.ts";
import type { Campaign } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import type { CampaignOptions } from "../options.ts";
import { runCampaign } from "../run-campaign.ts";
import { unexpectedFailures } from "./all-findings.ts";
import type { BaselineStatus } from "./evidence.ts";

/** Whether the scenario is a regression that was saved for another check. `kind` is as `kindOf` returns it. */
export function isOtherCheck({ recorded }: Scenario, kind: string | undefined): boolean {
  return recorded?.violated !== undefined && kind !== undefined && kind.replace(/^\w+\//, "") !== recorded.violated;
}

/** Runs a regression again with all its variations, if a failure has ended it early. */
export async function withAllVariations(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  options: Partial<CampaignOptions>,
): Promise<Campaign> {
  const { scenario, baseSeed, runs } = campaign;
  if (runs >= scenario.runs) return campaign;
  return runCampaign(executor, scenario, catalogue, { ...options, baseSeed, analyses: false, runsAll: true });
}

/** Adds a note with this status if the regression is stale. Only runs that go on after its failures can show that. */
export async function withStaleness(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  status: BaselineStatus,
  interrupted: () => boolean,
): Promise<Campaign> {
  const { scenario, baseSeed, findings = [], findingNotes = [] } = campaign;
  const [first] = findings;
  if (scenario.failsIfStale !== true || first === undefined) return campaign;
  const violations = [...findings, ...unexpectedFailures(campaign)].map(({ violation }) => violation);
  const options = { baseSeed, interrupted, analyses: false, shrink: "none" } as const;
  const { code, reason } = await runCampaign(executor, withKnown(scenario, violations), catalogue, options);
  if (code !== "stale") return campaign;
  const remark = `apart from this known bug, the regression is ${reason}`;
  return {
    ...campaign,
    findingNotes: [...findingNotes, { kind: first.kind, seed: first.seeds.keys().next().value!, status, remark }],
  };
}
