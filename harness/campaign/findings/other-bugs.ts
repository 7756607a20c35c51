/** A regression tests one check, and ends at its first failure. A known bug must hide nothing of it. */

import { bareCheck } from "../../run/failure/identity.ts";
import { withKnown } from "../../run/known-findings.ts";
import type { Catalogue, Scenario } from "../../scenario/index.ts";
import { countOf } from "../../text/count.ts";
import type { Campaign } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import type { CampaignOptions } from "../options.ts";
import { runCampaign } from "../run-campaign.ts";
import type { BaselineStatus } from "./evidence.ts";

/** Whether the scenario is a regression that was saved for another check. `kind` is as `qualifiedCheck` returns it. */
export function isOtherCheck({ recorded }: Scenario, kind: string | undefined): boolean {
  return recorded?.violated !== undefined && kind !== undefined && bareCheck(kind) !== recorded.violated;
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

/** Adds a note with this status if violations of other checks conceal that the regression no longer tests its own. */
export async function withUntestedNote(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  status: BaselineStatus,
  interrupted: () => boolean,
): Promise<Campaign> {
  const { scenario, findings = [], findingNotes = [] } = campaign;
  const [first] = findings;
  if (scenario.failsIfStale !== true || first === undefined || !findings.every(({ kind }) => isOtherCheck(scenario, kind)))
    return campaign;
  const remark = describeEarlyEnds(campaign) ?? (await describeStaleness(executor, catalogue, campaign, interrupted));
  if (remark === undefined) return campaign;
  return {
    ...campaign,
    findingNotes: [...findingNotes, { kind: first.kind, seed: first.seeds.keys().next().value!, status, remark }],
  };
}

/** An error in a handler ends a run. The other variations are enough if they are the majority. */
function describeEarlyEnds({ scenario, findings = [], runs }: Campaign): string | undefined {
  const ended = new Set(findings.flatMap(({ id, seeds }) => (id.service === undefined ? [] : [...seeds.keys()]))).size;
  if (2 * ended < runs) return undefined;
  return `a known error ends ${ended} of the regression's ${countOf(runs, "run")}, so "${scenario.recorded!.violated}" is hardly tested; fix that error`;
}

/** Only runs that go on after the failures can show that a regression is stale. */
async function describeStaleness(
  executor: Executor,
  catalogue: Catalogue,
  { scenario, baseSeed, findings = [] }: Campaign,
  interrupted: () => boolean,
): Promise<string | undefined> {
  const violations = findings.map(({ violation }) => violation);
  const options = { baseSeed, interrupted, analyses: false, shrink: "none" } as const;
  const { code, reason } = await runCampaign(executor, withKnown(scenario, violations), catalogue, options);
  return code === "stale" ? `apart from this known bug, the regression is ${reason}` : undefined;
}
