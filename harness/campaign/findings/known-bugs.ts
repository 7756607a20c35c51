/**
 * Attributes the failures of a campaign to the bugs that a baseline knows. A failure is known only if that is shown.
 *
 * 1. Each failing seed yields all its findings, with their symptoms: see all-findings.ts.
 * 2. The counterexample of each known bug must still fail, or else another bug has taken its place: see comparer.ts.
 * 3. The seeds of each finding are compared with the recorded ones: see recorded-seeds.ts. If they are suspect, more of them run: see
 *    further-seeds.ts. One that is still in doubt is shrunk.
 */

import { bareCheck, qualifiedCheck } from "../../run/failure/identity.ts";
import type { NearbySearch } from "../../run/servers/failure/nearby.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { loadSavedRun, type Unusable } from "../../scenario/saved-runs.ts";
import type { FindingId } from "../../sim/model/finding-id.ts";
import type { Campaign, Failure } from "../campaign.ts";
import type { Executor } from "../executors/executor.ts";
import { compareFailures, idOf } from "../failure-groups.ts";
import { unlessHung } from "../unfinished-runs.ts";
import { listFindings } from "./all-findings.ts";
import { Attribution } from "./attribution.ts";
import { Comparer, unfinished } from "./comparer.ts";
import type { Example, KnownBug } from "./evidence.ts";
import { FurtherFailures } from "./further-failures.ts";
import { sampleToCompare, sampleToRecord } from "./further-seeds.ts";
import { seedsOf } from "./known-figures.ts";
import { failedElsewhere } from "./recorded-seeds.ts";
import { recordFindings } from "./recording.ts";

export type { KnownBug };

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
    : await new Attribution(examined, sample, known, further, comparer).result();
  return { ...examined, ...result, failures: result.failures.toSorted(compareFailures) };
}

/** The patterns with which a run goes on after these known bugs. One with a cause is left out: an assertion is passed in another way. */
function patternsOf(entries: readonly KnownBug[]): FindingId[] {
  return entries.flatMap(({ verdict, check, service, cause }) => {
    if (verdict !== "violation" || check === undefined || check.startsWith("limit ") || cause !== undefined) return [];
    return { check: bareCheck(check), ...(service !== undefined && { service }) };
  });
}

/** Adds `stillFailing`. Seeds that have never shown a known bug cannot show its fix, so its counterexample decides. */
export async function withRareBugs(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: readonly KnownBug[],
): Promise<Campaign> {
  const comparer = new Comparer(executor, catalogue, campaign, known);
  const stillFailing = new Set<Example>();
  for (const entry of known) {
    const { seeds, example } = entry;
    if (seeds === undefined || example === undefined || !failedElsewhere(seeds, seedsOf(campaign))) continue;
    const isRecordedAgain = [...(campaign.evidence?.values() ?? [])].some(({ matches }) => matches.has(example));
    if (!isRecordedAgain && (await comparer.recurs([entry]))) stillFailing.add(example);
  }
  return stillFailing.size === 0 ? campaign : { ...campaign, stillFailing };
}

/** Adds `searches`. A rebuilt executable gives every seed another run, so a known bug may be missing from a campaign by chance. */
export async function withSearches(
  executor: Executor,
  catalogue: Catalogue,
  campaign: Campaign,
  known: readonly KnownBug[],
): Promise<Campaign> {
  const { scenario, failures, evidence, runs } = campaign;
  if (scenario.live === true || runs === 0) return campaign;
  const searches = new Map<Example, NearbySearch | Unusable>();
  for (const { check, example } of known) {
    if (example?.run["inputs"] === undefined) continue;
    const showsIt = (failure: Failure): boolean =>
      qualifiedCheck(failure.violation) === check && evidence?.get(idOf(failure))?.matches.get(example) !== "gone";
    if (failures.some(showsIt)) continue;
    const saved = loadSavedRun(example, scenario, catalogue);
    const search = "error" in saved ? saved : await unlessHung(executor.submit({ kind: "nearby", scenario: saved, check }));
    searches.set(example, search ?? unfinished);
  }
  return searches.size === 0 ? campaign : { ...campaign, searches };
}
