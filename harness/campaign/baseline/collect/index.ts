/** Makes the runs on which the rules rest, and adds what they show to the campaign. ../index.ts explains the whole. */

import { bareCheck } from "../../../run/failure/identity.ts";
import type { Catalogue } from "../../../scenario/index.ts";
import type { FindingId } from "../../../sim/model/finding-id.ts";
import type { Campaign } from "../../campaign.ts";
import type { Executor } from "../../executors/executor.ts";
import { compareFailures } from "../../failure-groups.ts";
import { figuresEntryOf } from "../entries.ts";
import type { KnownBug } from "../evidence.ts";
import type { BaselineEntry } from "../file.ts";
import { rulingsOf } from "../index.ts";
import { listFindings } from "./all-findings.ts";
import { Comparer } from "./counterexamples.ts";
import { FurtherFailures } from "./further-failures.ts";
import { sampleToCompare, sampleToRecord } from "./further-seeds.ts";
import { withRemainingBugs, withSearches } from "./missing-bugs.ts";
import { recordFindings } from "./new-entries.ts";
import { withRecordedRuns, withRemeasured } from "./remeasure.ts";
import { Suspects } from "./suspects.ts";

/**
 * Adds the evidence on whether the failures of a campaign are the known ones, which takes further runs. `known` are the entries of its
 * scenario. With `updates`, it adds what `updateBaseline` records.
 */
export async function examineCampaign(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: readonly BaselineEntry[],
  { updates = false, interrupted = (): boolean => false } = {},
): Promise<Campaign> {
  const figures = updates ? undefined : figuresEntryOf(campaign, known)?.figures;
  const measured = figures === undefined ? campaign : await withRemeasured(executor, catalogue, campaign, figures, interrupted);
  const examined = await withSearches(
    executor,
    catalogue,
    await withEvidence(executor, catalogue, measured, known, updates),
    known,
  );
  if (updates) return withRemainingBugs(executor, catalogue, examined, known);
  // Only a new violation raises the question whether the code has changed at all.
  const isNew = rulingsOf(examined, known).some(({ status, seed }) => status === "new" && seed !== undefined);
  if (figures === undefined || !isNew) return examined;
  return withRecordedRuns(executor, catalogue, examined, figures, interrupted);
}

/**
 * Adds `findings` and `evidence` to a campaign, and a failure for each finding or seed that is not shown to be known. With `records`, every
 * finding gets a failure, and the evidence has what a baseline keeps of it. Live runs and the findings of a search get no evidence.
 */
export async function withEvidence(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  entries: readonly KnownBug[],
  records: boolean,
): Promise<Campaign> {
  if (campaign.verdict !== "violation" || campaign.scenario.live === true || campaign.coverage !== undefined) return campaign;
  const known = entries.filter(({ check, verdict }) => verdict === "violation" && check !== undefined);
  if (known.length === 0 && !records) return campaign;
  const likely = patternsOf(known.filter(({ seeds }) => seeds !== undefined));
  const own = await listFindings(executor, campaign, likely);
  // Without evidence, the signatures alone would decide.
  if (own === undefined) return { ...campaign, verdict: "interrupted" };
  const examined = { ...campaign, findings: own.findings, ...(own.effective && { laterEffects: own.effective }) };
  const sample = await (records ? sampleToRecord : sampleToCompare)(executor, catalogue, examined, known);
  if (sample === undefined) return { ...campaign, verdict: "interrupted" };
  const further = new FurtherFailures(executor, catalogue, { ...campaign, findings: sample.findings });
  const comparer = new Comparer(executor, catalogue, examined, known);
  const result = records
    ? await recordFindings(examined, sample, further, comparer)
    : await new Suspects(examined, sample, known, further, comparer).result();
  return { ...examined, ...result, failures: result.failures.toSorted(compareFailures) };
}

/** The patterns with which a run goes on after these known bugs. One with a cause is left out: an assertion is passed in another way. */
function patternsOf(entries: readonly KnownBug[]): FindingId[] {
  return entries.flatMap(({ verdict, check, service, cause }) => {
    if (verdict !== "violation" || check === undefined || check.startsWith("limit ") || cause !== undefined) return [];
    return { check: bareCheck(check), ...(service !== undefined && { service }) };
  });
}
