/** The notes that programs, apps and servers add to a campaign. */

import type { Observation } from "../../observations/observation.ts";
import type { FoundFailure } from "../../run/failure/failure.ts";
import { emptyRun } from "../../run/failure/unfinished.ts";
import type { Prepared } from "../../run/prepared.ts";
import { countOf } from "../../text/count.ts";
import { definedFields, unlessEmpty } from "../../text/fields.ts";
import type { KindNotes, Outcome } from "../campaign.ts";
import { assertionNotes } from "./assertion-notes.ts";
import { clientNotes, guaranteeOf } from "./client-notes.ts";
import { untestedRestarts } from "./database-restarts.ts";
import { durationNotes, searchStatistics } from "./search-notes.ts";
import { serviceGaps, unreachedNotes } from "./service-notes.ts";
import { untestedNotes } from "./untested.ts";

export function serverNotes(prepared: Prepared, outcome: Outcome, isPass: boolean): KindNotes {
  const { scenario, protocol } = prepared;
  const { metrics } = outcome;
  const { search } = metrics;
  const hasPassedRuns = isPass && outcome.valid > 0;
  const isOfService = scenario.services !== undefined;
  const statistics = [...(isPass && search ? searchStatistics(search, isOfService) : []), ...delayStatistics(prepared, outcome)];
  // Linux servers have so many that they would bury the result.
  const areApart = metrics.facts !== undefined;
  return definedFields({
    first: [...unreachedNotes(search?.disruptions), ...(hasPassedRuns ? serviceGaps(scenario, search) : [])],
    onClient: clientNotes(prepared, outcome),
    onSearch: [
      isPass ? durationNotes(metrics) : [],
      hasPassedRuns ? assertionNotes(scenario, metrics) : [],
      areApart ? [] : statistics,
    ].flat(),
    untested: [
      isPass ? untestedNotes(scenario, protocol.maintenance ?? [], outcome) : [],
      hasPassedRuns ? untestedRestarts(prepared, outcome) : [],
    ].flat(),
    guarantee: isOfService ? undefined : guaranteeOf(protocol.builtInClient, metrics)?.brief,
    statistics: areApart ? unlessEmpty(statistics) : undefined,
  });
}

/** Only for a pass of a scenario that asks for delays, since the figure says how much that pass means. */
function delayStatistics({ scenario, world }: Prepared, { valid, invalid, metrics: { delaySites } }: Outcome): string[] {
  const hasDelays = scenario.faults.some(({ fault }) => fault === "delay-thread");
  if (delaySites === undefined || valid === 0 || invalid > 0 || !hasDelays) return [];
  const { ran, delayed } = delaySites;
  return (world.executableRoles ?? []).length > 0
    ? [`threads were delayed at ${delayed} of the ${countOf(ran, "delay point")} that ran`]
    : [`goroutines were delayed at ${delayed} of the ${countOf(ran, "line")} with a delay point that ran`];
}

/** Finds the unshrunk failures of Linux servers whose trace is not that of the run that failed. */
export function differingTraces(failures: readonly FoundFailure[]): Observation[] {
  return failures.flatMap(({ seed, shrinkRuns, run, foundDigest, violation }) => {
    const isComparable = shrinkRuns === 0 && run.story === "servers" && violation.check !== "determinism";
    // A run that never ended has no digest.
    if (!isComparable || foundDigest === emptyRun(seed, violation).digest || run.digest === foundDigest) return [];
    const text = `seed ${seed} gave another run when it was traced, as it may on another computer, so its story may not show the violation`;
    return { code: "trace-differs", text };
  });
}
