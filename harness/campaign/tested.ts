/** Derives what a campaign has tested from the runs in which each check, limit and claim saw something. */

import type { Prepared } from "../run/prepared.ts";
import { repeatedBoots } from "../run/servers/metrics/search.ts";
import { isOfDisruptions, limitName } from "../scenario/index.ts";
import { notTested } from "../text/notes.ts";
import type { Limit, Scenario } from "../worlds/scenario.ts";
import { holdsBySilence } from "./never.ts";
import type { CampaignTotals } from "./totals.ts";

/** "all runs had the profile ...", if none of them had the workload. */
export function whyNoWorkload({ runs, withoutWorkload, metrics }: CampaignTotals): string | undefined {
  if (runs === 0 || withoutWorkload < runs) return undefined;
  const profiles = Object.keys(metrics.search?.profiles ?? {});
  if (profiles.length !== 1) return "all runs ended before the workload";
  return `all runs had the profile ${profiles[0]}, which ends before the workload`;
}

function limitsWithoutValue({ limits }: Scenario, { figures }: CampaignTotals): Limit[] {
  const values = figures.figures();
  return limits.filter((limit) => values[limitName(limit)] === undefined);
}

/**
 * How many independent runs could have shown a bug to each check of the workload. A bug may depend on the boot, so the runs that share one
 * count once.
 */
export function countTestingRuns({ checkers }: Prepared, totals: CampaignTotals): number {
  const unseen = Math.max(totals.withoutWorkload, ...checkers.map(({ name }) => totals.silentRunsOf(name)));
  return Math.max(0, totals.counts.valid - unseen - repeatedBoots(totals.metrics.search));
}

/** The notes of a pass on its workload, checks and limits that saw nothing in any run. */
export function unseenNotes(prepared: Prepared, totals: CampaignTotals): string[] {
  const { scenario, workload } = prepared;
  if (scenario.expect.kind !== "valid" || scenario.explicit !== undefined || totals.runs === 0) return [];
  const why = whyNoWorkload(totals);
  if (why !== undefined) return [notTested(`the workload ${workload.name} and its checks, because ${why}`)];
  const facts = [...totals.facts].sort();
  const checks = totals.silent.filter((check) => !holdsBySilence(prepared, check, facts)).map(({ check }) => `"${check}"`);
  const limits = limitsWithoutValue(scenario, totals).filter((limit) => !isOfDisruptions(limit));
  const notes: string[] = [];
  if (checks.length > 0) notes.push(`checks that observed nothing in any run: ${checks.join(", ")}`);
  if (limits.length > 0) notes.push(`limits that had no value in any run: ${limits.map(limitName).join(", ")}`);
  return notes.map(notTested);
}
