/** The notes that programs, apps and servers add to a campaign. */

import type { FoundFailure } from "../../run/failure/failure.ts";
import { emptyRun } from "../../run/failure/unfinished.ts";
import type { Prepared } from "../../run/prepared.ts";
import { listedLines } from "../../run/servers/metrics/delay-sites.ts";
import { countOf } from "../../text/count.ts";
import { definedFields, unlessEmpty } from "../../text/fields.ts";
import { warning } from "../../text/notes.ts";
import type { KindNotes, Outcome } from "../campaign.ts";
import { assertionNotes } from "./assertion-notes.ts";
import { clientNotes, guaranteeOf } from "./client-notes.ts";
import { droppedRequestWarnings } from "./dropped-requests.ts";
import { connectWarnings } from "./failover-claim.ts";
import { durationNotes, searchStatistics } from "./search-notes.ts";
import { serviceGaps, unreachedWarnings } from "./service-notes.ts";
import { untestedNotes } from "./untested.ts";

export function serverNotes(prepared: Prepared, outcome: Outcome, isPass: boolean): KindNotes {
  const { scenario, protocol, world } = prepared;
  const { metrics } = outcome;
  const { search } = metrics;
  const hasPassedRuns = isPass && outcome.valid > 0;
  const isOfService = scenario.services !== undefined;
  const delays = delayNotes(prepared, outcome);
  const statistics = [...(isPass && search ? searchStatistics(search, isOfService) : []), ...delays.statistics];
  // Linux servers have so many that they would bury the result.
  const areApart = metrics.facts !== undefined;
  return definedFields({
    first: [...unreachedWarnings(search?.disruptions), ...(hasPassedRuns ? serviceGaps(scenario, search) : [])],
    onClient: clientNotes(prepared, outcome),
    onSearch: [
      isPass ? durationNotes(metrics) : [],
      hasPassedRuns ? assertionNotes(scenario, metrics) : [],
      connectWarnings(search),
      droppedRequestWarnings(search?.disruptions, world.containers, scenario.limits),
      delays.warnings,
      areApart ? [] : statistics,
    ].flat(),
    untested: isPass ? untestedNotes(scenario, protocol.maintenance ?? [], outcome) : [],
    guarantee: isOfService ? undefined : guaranteeOf(protocol.builtInClient, metrics)?.brief,
    statistics: areApart ? unlessEmpty(statistics) : undefined,
  });
}

const threadAdvice =
  "each of `lines` needs a lock or an atomic that runs while its fault lasts, and each of `threads` a system call. SEEDQUAKE_STRACE shows the names of threads";

const goroutineAdvice =
  "each of `lines` needs a lock, a channel operation, an atomic or a server's system call that runs while its fault lasts";

/** Only for a pass of a scenario that asks for delays, since the figure says how much that pass means. */
function delayNotes(
  { scenario, world }: Prepared,
  { valid, invalid, metrics: { delaySites } }: Outcome,
): { readonly warnings: string[]; readonly statistics: string[] } {
  const hasThreads = (world.executableRoles ?? []).length > 0;
  const hasDelays = scenario.faults.some(({ fault }) => fault === "delay-thread");
  if (delaySites === undefined || valid === 0 || invalid > 0 || !hasDelays) return { warnings: [], statistics: [] };
  const { ran, delayed, listed = [] } = delaySites;
  const missed = listedLines(scenario).filter((entry) => !listed.includes(entry));
  if (hasThreads)
    return {
      warnings: missed.length === 0 ? [] : [warning(`no delay has matched ${missed.join(", ")}; ${threadAdvice}`)],
      statistics: [`threads were delayed at ${delayed} of the ${countOf(ran, "delay point")} that ran`],
    };
  return {
    warnings: missed.length === 0 ? [] : [warning(`no goroutine was delayed at ${missed.join(", ")}; ${goroutineAdvice}`)],
    statistics: [`goroutines were delayed at ${delayed} of the ${countOf(ran, "line")} with a delay point that ran`],
  };
}

/** Warns of the unshrunk failures of Linux servers whose trace is not that of the run that failed. */
export function otherRunNotes(failures: readonly FoundFailure[]): string[] {
  return failures.flatMap(({ seed, shrinkRuns, run, foundDigest, violation }) => {
    const isComparable = shrinkRuns === 0 && run.story === "servers" && violation.check !== "determinism";
    // A run that never ended has no digest.
    if (!isComparable || foundDigest === emptyRun(seed, violation).digest || run.digest === foundDigest) return [];
    return warning(
      `seed ${seed} gave another run when it was traced, as it may on another computer, so its story may not show the violation`,
    );
  });
}
