/**
 * Adds the unconfirmed findings of a search to the result of an interrupted campaign. No further run is made, so these failures have
 * a counterexample and no trace.
 */

import { emptyRun, untracedFailure } from "../../run/failure/unfinished.ts";
import type { Catalogue } from "../../scenario/index.ts";
import type { Campaign, Failure } from "../campaign.ts";
import type { Suspicion } from "../executors/task-observer.ts";

/** The verdict stays as it is, because only a run on the scenario's own network decides it. */
export function withUnconfirmed(campaign: Campaign, suspicions: readonly Suspicion[], catalogue: Catalogue): Campaign {
  const { scenario, baseSeed, coverage, failures, runs, reason } = campaign;
  // The search came to its end, and whatever it confirmed has been run.
  if (coverage !== undefined && coverage.findings <= runs) return campaign;
  const unconfirmed = suspicions
    .filter((suspicion) => !failures.some((failure) => confirms(failure, suspicion)))
    .map(({ violation, plan }, i): Failure => {
      const found = untracedFailure(scenario, catalogue, emptyRun(baseSeed + runs + i, violation), plan);
      return { ...found, otherSeeds: [], unconfirmed: true };
    });
  if (unconfirmed.length === 0) return campaign;
  const seen = `interrupted during the search, which had found a violation: ${unconfirmed[0]!.violation.sentence}`;
  return { ...campaign, reason: campaign.verdict === "interrupted" ? seen : reason, failures: [...failures, ...unconfirmed] };
}

/** Whether the failure is the run of this finding. */
function confirms({ run }: Failure, { plan }: Suspicion): boolean {
  const seen = new Set(plan.operations.map(({ op }) => JSON.stringify(op)));
  return run.plan.operations.every(({ op }) => seen.has(JSON.stringify(op)));
}
