/** Derives what a campaign has tested from the runs in which each check, limit and claim saw something. */

import type { Observation } from "../observations/observation.ts";
import type { Prepared } from "../run/prepared.ts";
import { repeatedBoots } from "../run/servers/metrics/search.ts";
import { isOfDisruptions, limitName } from "../scenario/index.ts";
import { countOf } from "../text/count.ts";
import { notTested } from "../text/notes.ts";
import { formatUs } from "../text/units.ts";
import { holdsBySilence } from "./never.ts";
import type { CampaignTotals } from "./totals.ts";

/** "all runs had the profile ...", if none of them had the workload. */
export function whyNoWorkload({ runs, withoutWorkload, metrics }: CampaignTotals): string | undefined {
  if (runs === 0 || withoutWorkload < runs) return undefined;
  const profiles = Object.keys(metrics.search?.profiles ?? {});
  if (profiles.length !== 1) return "all runs ended before the workload";
  return `all runs had the profile ${profiles[0]}, which ends before the workload`;
}

/** The limits on the standard disruptions have a rule of their own, which knows their rows. */
export function limitsWithoutValue({ scenario }: Prepared, totals: CampaignTotals): Observation[] {
  if (whyNoWorkload(totals) !== undefined) return [];
  const values = totals.figures.figures();
  return scenario.limits
    .filter((limit) => !isOfDisruptions(limit) && values[limitName(limit)] === undefined)
    .map((limit) => ({
      code: "limit-without-value",
      place: limitName(limit),
      text: `the limit ${limitName(limit)}, because it had no value in any run${limit.figure === "failover" ? "; it needs a fault that has an effect" : ""}`,
    }));
}

export function unfinishedChanges({ scenario }: Prepared, { metrics }: CampaignTotals): Observation[] {
  const { stuck = 0, stuckSeed } = metrics.metrics().membership ?? {};
  if (stuck === 0) return [];
  const what = `the result of ${countOf(stuck, "membership change")}, which still had no outcome ${formatUs(scenario.settleUs)} after all faults had ended`;
  const causes =
    "Either the cluster can no longer complete a change, or it does not accept a repeated request for one that is already in effect";
  return [{ code: "membership-change-unfinished", text: `${what}, as \`replay\` shows with \`--seed ${stuckSeed}\`. ${causes}` }];
}

/**
 * How many independent runs could have shown a bug to each check of the workload. A bug may depend on the boot, so the runs that share one
 * count once.
 */
export function countTestingRuns({ checkers }: Prepared, totals: CampaignTotals): number {
  const unseen = Math.max(totals.withoutWorkload, ...checkers.map(({ name }) => totals.silentRunsOf(name)));
  return Math.max(0, totals.counts.valid - unseen - repeatedBoots(totals.metrics.search));
}

/** The notes of a pass on its workload and checks that saw nothing in any run. */
export function unseenNotes(prepared: Prepared, totals: CampaignTotals): string[] {
  const { scenario, workload } = prepared;
  if (scenario.expect.kind !== "valid" || scenario.explicit !== undefined || totals.runs === 0) return [];
  const why = whyNoWorkload(totals);
  if (why !== undefined) return [notTested(`the workload ${workload.name} and its checks, because ${why}`)];
  const facts = [...totals.facts].sort();
  const checks = totals.silent.filter((check) => !holdsBySilence(prepared, check, facts)).map(({ check }) => `"${check}"`);
  return checks.length === 0 ? [] : [notTested(`checks that observed nothing in any run: ${checks.join(", ")}`)];
}
