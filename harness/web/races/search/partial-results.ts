/** Tells `TimedSearch` what to report if a search ends before all races have been tested. */

import { countOf } from "../../../text/count.ts";
import { Findings } from "./findings.ts";
import type { Races } from "./races.ts";
import { withoutUnprovenPasses } from "./real-processes.ts";
import { resultOf, type SearchResult, type SearchState } from "./result.ts";
import type { TimedSearch } from "./time-limit.ts";

/** Where the phases before and during the search for races keep their progress. */
export interface RaceProgress {
  readonly findings: Findings;
  /** The pairs that have been tested so far. */
  racesSoFar(): Races;
  /** Adds a finding for each request that already failed during discovery. */
  addBrokenRequests(findings: Findings): void;
}

/** Call it once the requests have been discovered. It applies until the search for races is complete. */
export function reportPartialRaces(
  timed: TimedSearch<SearchResult>,
  state: SearchState,
  { findings, racesSoFar, addBrokenRequests }: RaceProgress,
): void {
  const { runner, discovery, evidence, tableRoles } = state;
  timed.ifCutShort("the remaining interleavings and all later tests", () => {
    addBrokenRequests(findings);
    const soFar = racesSoFar();
    return resultOf(state, runner.can.seeInside ? soFar : withoutUnprovenPasses(soFar, runner, discovery), findings);
  });
  timed.describeProgress = () => {
    const { pairs } = racesSoFar();
    const tested = pairs.filter(({ status }) => status === "held" || status === "failed");
    return `${tested.length} of ${countOf(pairs.length, "conflicting pair")} tested`;
  };
  timed.afterDiscovery(() => {
    // The search goes on, so its own findings must not change. Rewinding has not been checked yet.
    const broken = new Findings(runner, evidence, { tableRoles });
    addBrokenRequests(broken);
    return { ...resultOf(state, { pairs: [], plans: [], cutShortBy: undefined }, broken), rewinds: false };
  });
}
