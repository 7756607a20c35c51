/** Adds up the metrics of apps and servers: their search, their delay points and their activity. */

import type { ServerActivity } from "../../../sim/servers/activity.ts";
import { definedFields } from "../../../text/fields.ts";
import { type ServerCounts, ServerTotals, type ServerTotalsData } from "./activity.ts";
import { type DelaySiteCounts, type DelaySitesData, DelaySiteTotals } from "./delay-sites.ts";
import { addSearches, type SearchFigures } from "./search.ts";
import { addStepFaults, type StepRow } from "./step-faults.ts";

/** `ServerActivity` describes the counts. Only Linux servers have `facts`, and they always do. */
export interface ServerMetrics extends Partial<ServerCounts> {
  /** For Go programs and executables: how many delay points ran, and at how many something was delayed. */
  readonly delaySites?: DelaySiteCounts;
  /** The longest time for which a run has watched its servers after a restart. It is absent if none has. */
  readonly longestWatchUs?: number;
  readonly search?: SearchFigures;
  /** For jobs under `tolerated`: the table of steps against faults. */
  readonly stepFaults?: readonly StepRow[];
}

export interface ServerMetricsData extends Pick<ServerMetrics, "search" | "longestWatchUs" | "stepFaults"> {
  readonly delaySites?: DelaySitesData;
  readonly servers?: ServerTotalsData;
}

export interface ServerRunMetrics extends Pick<ServerMetricsData, "search" | "delaySites" | "stepFaults"> {
  readonly activity?: ServerActivity;
  readonly verdict?: string;
}

export class ServerMetricsTotals {
  search: SearchFigures | undefined;
  activity: ServerTotals | undefined;
  private delaySites: DelaySiteTotals | undefined;
  private longestWatchUs = 0;
  private stepFaults: readonly StepRow[] | undefined;

  add(run: ServerRunMetrics): void {
    const { activity, verdict } = run;
    this.addShared(run, activity?.wholeWatchUs ?? activity?.watchedUs);
    if (activity === undefined) return;
    this.activity ??= new ServerTotals();
    this.activity.add(activity, verdict === "valid");
  }

  merge(part: ServerMetricsData): void {
    this.addShared(part, part.longestWatchUs);
    if (part.servers === undefined) return;
    this.activity ??= new ServerTotals();
    this.activity.merge(part.servers);
  }

  data(): ServerMetricsData {
    const { delaySites, search, longestWatchUs, activity, stepFaults } = this;
    const longest = longestWatchUs || undefined;
    return definedFields({
      delaySites: delaySites?.data(),
      search,
      longestWatchUs: longest,
      servers: activity?.data(),
      stepFaults,
    });
  }

  metrics(): ServerMetrics {
    const { delaySites, search, longestWatchUs, activity, stepFaults } = this;
    const longest = longestWatchUs || undefined;
    return definedFields({
      delaySites: delaySites?.counts(),
      ...activity?.counts(),
      longestWatchUs: longest,
      search,
      stepFaults,
    });
  }

  private addShared({ search, delaySites, stepFaults }: ServerRunMetrics, watchUs = 0): void {
    this.longestWatchUs = Math.max(this.longestWatchUs, watchUs);
    if (search !== undefined) this.search = addSearches(this.search, search);
    if (stepFaults !== undefined) this.stepFaults = addStepFaults(this.stepFaults ?? [], stepFaults);
    if (delaySites === undefined) return;
    this.delaySites ??= new DelaySiteTotals();
    this.delaySites.merge(delaySites);
  }
}
