/** What a campaign leaves untested if all of its runs end as soon as the cluster has formed. */

import type { Scenario } from "../../worlds/scenario.ts";
import type { CampaignTotals } from "../totals.ts";

/** Why the runs say nothing about what the scenario demands of its workload, if that is so. */
export function whyWorkloadUntested(scenario: Scenario, { metrics, runs }: CampaignTotals): string | undefined {
  if (scenario.explicit !== undefined || metrics.metrics().search?.profiles["forming"] !== runs) return undefined;
  const demands: string[] = [];
  if (scenario.limits.length > 0) demands.push("the limits");
  if (scenario.observe !== undefined) demands.push("the alerts");
  if (scenario.require.answeredPpm > 0) demands.push("the share of responses");
  if (demands.length === 0) return undefined;
  return `all runs had the profile forming, which ends before the workload, so nothing tested ${demands.join(" or ")}; use another strategy, or more runs of the default one`;
}
