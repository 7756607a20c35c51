/** Adds up the metrics of the runs of a campaign. */

import type { MessageFates } from "../../check/checkers/recording.ts";
import type { ChangeCounts } from "../../sim/model/membership.ts";
import { addCounts, definedFields } from "../../text/fields.ts";
import { addExtents, type Extent } from "./extent.ts";
import type { Figures } from "./figures.ts";
import { Histogram, type HistogramData, type Quantiles } from "./histogram.ts";
import { type KindMetrics, type KindMetricsData, KindMetricsTotals, type KindRunMetrics, type Traffic } from "./kinds.ts";

type TrafficCounts = Omit<Traffic, "stableLatenciesUs">;

interface ChangeTotals extends ChangeCounts {
  /** The lowest seed of a run with a stuck change. */
  readonly stuckSeed?: number;
}

/** Durations are in µs. */
interface CommonMetrics<Distribution> {
  readonly latency: Distribution;
  readonly failover: Distribution;
  /** It has one value for each run: the longest time in which operations were open and none got a response. */
  readonly unavailable: Distribution;
  /** Only programs that speak Maelstrom's protocol have it. */
  readonly traffic?: TrafficCounts & { readonly stableLatency: Distribution };
  /** Only a scenario whose members change has it. */
  readonly membership?: ChangeTotals;
  /** Only a protocol under `tolerated` has it. */
  readonly extent?: Extent;
}

/** The metrics of all runs of a campaign. Quantiles are exact to one part in 128. */
export interface CampaignMetrics extends CommonMetrics<Quantiles>, KindMetrics {
  readonly messages: MessageFates;
}

/** The metrics of some runs, as a journal stores them. `post` counts their messages. */
export interface MetricsData extends CommonMetrics<HistogramData>, KindMetricsData {
  readonly post: MessageFates;
}

/** The fields of `Run` that count towards the metrics of its campaign. */
interface MeasuredRun extends KindRunMetrics, Pick<MetricsData, "post" | "extent" | "membership"> {
  readonly seed: number;
  readonly figures: Figures;
  readonly traffic?: Traffic;
}

const durations = ["latency", "failover", "unavailable"] as const;

export class MetricsTotals {
  /** The metrics that only some kinds of system have. */
  readonly ofKind = new KindMetricsTotals();
  private readonly messages = { sent: 0, delivered: 0, lost: 0, cut: 0 };
  private readonly latency = new Histogram();
  private readonly failover = new Histogram();
  private readonly unavailable = new Histogram();
  private readonly stableLatency = new Histogram();
  private traffic: TrafficCounts | undefined;
  private membership: ChangeTotals | undefined;
  private extent: Extent | undefined;

  /** How far the search went. A protocol has this only with the reactive strategy. */
  get search(): KindMetrics["search"] {
    return this.ofKind.search;
  }

  add(run: MeasuredRun): void {
    const { seed, figures, traffic, membership } = run;
    this.addShared(run);
    if (membership !== undefined) this.addChanges(membership, membership.stuck > 0 ? seed : undefined);
    for (const name of durations) for (const us of figures[name]) this[name].add(us);
    for (const us of traffic?.stableLatenciesUs ?? []) this.stableLatency.add(us);
    this.ofKind.add(run);
  }

  merge(part: MetricsData): void {
    const { traffic, membership } = part;
    this.addShared(part);
    if (membership !== undefined) this.addChanges(membership, membership.stuckSeed);
    for (const name of durations) this[name].merge(part[name]);
    if (traffic !== undefined) this.stableLatency.merge(traffic.stableLatency);
    this.ofKind.merge(part);
  }

  data(): MetricsData {
    const { messages, ofKind, extent, membership } = this;
    const distributions = this.distributions((histogram) => histogram.data());
    return { post: { ...messages }, ...distributions, ...ofKind.data(), ...definedFields({ extent, membership }) };
  }

  metrics(): CampaignMetrics {
    const { messages, ofKind, extent, membership } = this;
    const distributions = this.distributions((histogram) => histogram.quantiles());
    return { messages: { ...messages }, ...distributions, ...ofKind.metrics(), ...definedFields({ extent, membership }) };
  }

  private distributions<Distribution>(read: (histogram: Histogram) => Distribution): CommonMetrics<Distribution> {
    const { latency, failover, unavailable, traffic, stableLatency } = this;
    const common = { latency: read(latency), failover: read(failover), unavailable: read(unavailable) };
    return traffic === undefined ? common : { ...common, traffic: { ...traffic, stableLatency: read(stableLatency) } };
  }

  private addShared({ post: messages, extent, traffic }: MeasuredRun | MetricsData): void {
    addCounts(this.messages, messages);
    if (extent !== undefined) this.extent = addExtents(this.extent, extent);
    if (traffic !== undefined) this.traffic = addCounts({ serverMessages: 0, operations: 0, ...this.traffic }, traffic);
  }

  private addChanges(counts: ChangeCounts, seed: number | undefined): void {
    const { stuckSeed, ...sum } = this.membership ?? { accepted: 0, overlapped: 0, rejoined: 0, refused: 0, open: 0, stuck: 0 };
    const seeds = [stuckSeed, seed].filter((one) => one !== undefined);
    this.membership = { ...addCounts(sum, counts), ...(seeds.length > 0 && { stuckSeed: Math.min(...seeds) }) };
  }
}
