/** Makes the runs on which the rules rest, and adds what they show to the campaign. ../index.ts explains the whole. */

import { bareCheck } from "../../../run/failure/identity.ts";
import type { FindingId } from "../../../sim/model/finding-id.ts";
import type { Campaign } from "../../campaign.ts";
import { compareFailures } from "../../failure-groups.ts";
import { lackSymptoms } from "../editions.ts";
import { figuresEntryOf } from "../entries.ts";
import type { BaselineEntry } from "../file.ts";
import { rulingsOf } from "../index.ts";
import { listFindings } from "./all-findings.ts";
import { withRemainingBugs, withSearches } from "./missing-bugs.ts";
import { recordFindings } from "./new-entries.ts";
import { withRecordedRuns, withRemeasured } from "./remeasure.ts";
import type { Runner } from "./runner.ts";
import { Suspects } from "./suspects.ts";

/**
 * Adds the evidence on whether the failures of a campaign are the known ones, which takes further runs. `known` are the entries of its
 * scenario. With `updates`, it adds what `updateBaseline` records.
 */
export async function examineCampaign(
  runner: Runner,
  campaign: Campaign,
  known: readonly BaselineEntry[],
  updates: boolean,
): Promise<Campaign> {
  const figures = updates ? undefined : figuresEntryOf(campaign, known)?.figures;
  const measured = figures === undefined ? campaign : await withRemeasured(runner, campaign, figures);
  const examined = await withSearches(runner, await withEvidence(runner, measured, known, updates), known);
  if (updates) return withRemainingBugs(runner, examined, known);
  // Only a new violation raises the question whether the code has changed at all.
  const isNew = rulingsOf(examined, known).some(({ status, seed }) => status === "new" && seed !== undefined);
  return figures !== undefined && isNew ? withRecordedRuns(runner, examined, figures) : examined;
}

/**
 * Adds `findings` and `evidence` to a campaign, and a failure for each finding or seed that is not shown to be known. With `records`, every
 * finding gets a failure, and the evidence has what a baseline keeps of it. Live runs and the findings of a search get no evidence.
 */
export async function withEvidence(
  runner: Runner,
  campaign: Campaign,
  entries: readonly BaselineEntry[],
  records: boolean,
): Promise<Campaign> {
  if (campaign.verdict !== "violation" || campaign.scenario.live === true || campaign.coverage !== undefined) return campaign;
  const known = entries.filter(({ check, verdict }) => verdict === "violation" && check !== undefined);
  if (known.length === 0 && !records) return campaign;
  if (!records && lackSymptoms(entries)) return { ...campaign, hasOutdatedEntries: true };
  const own = await listFindings(runner, campaign, patternsOf(known));
  // Without evidence, the signatures alone would decide.
  if (own === undefined) return { ...campaign, verdict: "interrupted" };
  const examined = { ...campaign, findings: own.findings, ...(own.effective && { laterEffects: own.effective }) };
  const result = await (records ? recordFindings(runner, examined, known) : new Suspects(runner, examined, known).result());
  if (result === undefined) return { ...campaign, verdict: "interrupted" };
  return { ...examined, ...result, failures: result.failures.toSorted(compareFailures) };
}

/** The patterns with which a run goes on after these known bugs. One with a cause is left out: an assertion is passed in another way. */
function patternsOf(entries: readonly BaselineEntry[]): FindingId[] {
  return entries.flatMap(({ check, service, cause, seeds }) => {
    if (seeds === undefined || cause !== undefined) return [];
    return { check: bareCheck(check!), ...(service !== undefined && { service }) };
  });
}
