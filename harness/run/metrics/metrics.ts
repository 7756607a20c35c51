/** Computes the metrics of one run from its trace, and aggregates them over a campaign. All in virtual time. */

import type { MessageFates, RecordedOperation } from "../../check/checkers/recording.ts";
import type { Traffic } from "../../check/servers/recording.ts";
import type { ChangeCounts } from "../../sim/model/membership.ts";
import type { Sample, TraceRecord } from "../../sim/model/trace.ts";
import type { ServerActivity } from "../../sim/servers/activity.ts";
import { ServerTotals, type ServerTotalsData } from "../servers/metrics/activity.ts";
import { type DelaySiteCounts, type DelaySitesData, DelaySiteTotals } from "../servers/metrics/delay-sites.ts";
import { addSearches, type SearchFigures } from "../servers/metrics/search.ts";
import { addExtents, type Extent } from "./extent.ts";
import { type Figures, figuresOf } from "./figures.ts";
import { Histogram, type HistogramData, type Quantiles } from "./histogram.ts";

/** Of one run. Lengths are in microseconds. */
export interface RunMetrics {
  readonly messages: MessageFates & { readonly doubled: number; readonly held: number };
  /** Of clients: how often one was sent, how often it was not the first time, and how often the response named another server. */
  readonly requests: { readonly sent: number; readonly again: number; readonly redirected: number };
  /** From invocation to ok, final requests among them. */
  readonly latency: Quantiles;
  /** The longest time in which operations were open and none got a response. */
  readonly unavailable: number;
  /** How often each fact was stated. */
  readonly facts: Readonly<Record<string, number>>;
  /** ctx.count, by name and labels: `hits{shard=2}`. */
  readonly counters: Readonly<Record<string, number>>;
  /** ctx.gauge, of each node: `queue{node=n1}`. */
  readonly gauges: Readonly<Record<string, { readonly last: number; readonly min: number; readonly max: number }>>;
  /** ctx.observe. */
  readonly observed: Readonly<
    Record<string, { readonly count: number; readonly min: number; readonly mean: number; readonly max: number }>
  >;
}

/** Of all runs of a campaign. Lengths are in microseconds, quantiles within one part in 128. */
export interface CampaignMetrics {
  readonly messages: MessageFates;
  readonly latency: Quantiles;
  readonly failover: Quantiles;
  /** One value a run: the longest time in which operations were open and none got a response. */
  readonly unavailable: Quantiles;
  /** Only for programs that speak Maelstrom's protocol: see `Traffic`. */
  readonly traffic?: { readonly serverMessages: number; readonly operations: number; readonly stableLatency: Quantiles };
  /** Only for a scenario whose members change. */
  readonly membership?: ChangeTotals;
  /** Only for Go programs and executables: how many delay points ran, and at how many something was delayed. */
  readonly delaySites?: DelaySiteCounts;
  /** See `search` of Run. */
  readonly search?: SearchFigures;
  /** Only for a protocol under `tolerated`. */
  readonly extent?: Extent;
  /** The longest time for which a run has watched its servers after a restart. Absent if none has. */
  readonly longestWatchUs?: number;
  /** Present for Linux servers, and only for them: how often each declared fact occurred. */
  readonly facts?: ServerActivity["facts"];
  /** How often each maintenance operation of Linux servers was sent and did not succeed. Absent if none failed. */
  readonly failedMaintenance?: ServerActivity["facts"];
  /** See `ServerActivity` for these four. */
  readonly unavailableMaintenance?: ServerActivity["unavailableMaintenance"];
  readonly assertions?: ServerActivity["facts"];
  readonly lacksCatalog?: true;
  /** Set if one machine has sent a datagram to another. */
  readonly usesUdp?: true;
  readonly commands?: ServerActivity["facts"];
}

interface ChangeTotals extends ChangeCounts {
  /** The lowest seed of a run with a stuck change. */
  readonly stuckSeed?: number;
}

export function metricsOf(
  trace: readonly TraceRecord[],
  history: readonly RecordedOperation[],
  samples: readonly Sample[],
  endUs: number,
): RunMetrics {
  const messages = { sent: 0, delivered: 0, lost: 0, cut: 0, doubled: 0, held: 0 };
  const requests = { sent: 0, again: 0, redirected: 0 };
  const asked = new Set<unknown>();
  const facts = new Map<string, number>();
  for (const record of trace) {
    switch (record.kind) {
      case "send": {
        messages.sent++;
        if (record.fate !== "sent") messages[record.fate]++;
        if (record.channel !== "request") break;
        requests.sent++;
        const { id } = record.message as { readonly id: unknown };
        if (asked.has(id)) requests.again++;
        asked.add(id);
        break;
      }
      case "deliver":
        messages.delivered++;
        if (record.channel === "answer" && (record.message as { readonly kind?: unknown }).kind === "redirect")
          requests.redirected++;
        break;
      case "drop":
        messages.cut++;
        break;
      case "fact":
        facts.set(record.name, (facts.get(record.name) ?? 0) + 1);
        break;
    }
  }
  const { latency, unavailable } = figuresOf(history, 0, [], endUs);
  return {
    messages,
    requests,
    latency: quantiles(latency),
    unavailable: unavailable[0]!,
    facts: toSortedRecord(facts),
    ...summariseSamples(samples),
  };
}

function summariseSamples(samples: readonly Sample[]): Pick<RunMetrics, "counters" | "gauges" | "observed"> {
  const counters = new Map<string, number>();
  const gauges = new Map<string, { last: number; min: number; max: number }>();
  const observed = new Map<string, { count: number; sum: number; min: number; max: number }>();
  for (const { kind, name, node, value, labels } of samples) {
    const key = keyOf(name, kind === "gauge" ? { node, ...labels } : labels);
    if (kind === "count") counters.set(key, (counters.get(key) ?? 0) + value);
    else if (kind === "gauge") {
      const { min, max } = gauges.get(key) ?? { min: value, max: value };
      gauges.set(key, { last: value, min: Math.min(min, value), max: Math.max(max, value) });
    } else {
      const { count, sum, min, max } = observed.get(key) ?? { count: 0, sum: 0, min: value, max: value };
      observed.set(key, { count: count + 1, sum: sum + value, min: Math.min(min, value), max: Math.max(max, value) });
    }
  }
  const means = [...observed].map(([key, { count, sum, min, max }]) => [key, { count, min, mean: sum / count, max }] as const);
  return { counters: toSortedRecord(counters), gauges: toSortedRecord(gauges), observed: toSortedRecord(new Map(means)) };
}

/** `hits{shard=2}`: as they are written elsewhere. */
function keyOf(name: string, labels: Sample["labels"]): string {
  const pairs = Object.entries(labels ?? {}).map(([label, value]) => `${label}=${value}`);
  return pairs.length === 0 ? name : `${name}{${pairs.sort().join(",")}}`;
}

function toSortedRecord<Value>(map: ReadonlyMap<string, Value>): Readonly<Record<string, Value>> {
  return Object.fromEntries([...map].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function quantiles(values: Iterable<number>): Quantiles {
  const histogram = new Histogram();
  for (const value of values) histogram.add(value);
  return histogram.quantiles();
}

/** The metrics of some runs as plain data. */
export interface MetricsData {
  readonly post: MessageFates;
  readonly latency: HistogramData;
  readonly failover: HistogramData;
  readonly unavailable: HistogramData;
  readonly traffic?: { readonly serverMessages: number; readonly operations: number; readonly stableLatency: HistogramData };
  readonly membership?: ChangeTotals;
  readonly delaySites?: DelaySitesData;
  readonly servers?: ServerTotalsData;
  readonly longestWatchUs?: number;
  readonly search?: SearchFigures;
  readonly extent?: Extent;
}

/** What a run contributes to the metrics of its campaign. */
interface RunFigures {
  readonly search?: SearchFigures;
  readonly extent?: Extent;
  readonly seed?: number;
  readonly post: MessageFates;
  readonly figures: Figures;
  readonly traffic?: Traffic;
  readonly membership?: ChangeCounts;
  readonly delaySites?: DelaySitesData;
  readonly activity?: ServerActivity;
  readonly verdict?: string;
}

const measured = ["latency", "failover", "unavailable"] as const;

/** Adds up the metrics of runs. */
export class MetricsTotals {
  private readonly post = { sent: 0, delivered: 0, lost: 0, cut: 0 };
  private readonly latency = new Histogram();
  private readonly failover = new Histogram();
  private readonly unavailable = new Histogram();
  private traffic: Omit<Traffic, "stableLatenciesUs"> | undefined;
  private readonly stableLatency = new Histogram();
  private membership: ChangeTotals | undefined;
  private delaySites: DelaySiteTotals | undefined;
  private extent: Extent | undefined;
  private longestWatchUs = 0;
  /** Only for Linux servers. */
  servers: ServerTotals | undefined;
  search: SearchFigures | undefined;

  add({ search, extent, seed, post, figures, traffic, membership, delaySites, activity, verdict }: RunFigures): void {
    if (search !== undefined) this.search = addSearches(this.search, search);
    if (extent !== undefined) this.extent = addExtents(this.extent, extent);
    if (activity !== undefined) {
      this.servers ??= new ServerTotals();
      this.servers.add(activity, verdict === "valid");
      this.longestWatchUs = Math.max(this.longestWatchUs, activity.wholeWatchUs ?? activity.watchedUs ?? 0);
    }
    if (delaySites !== undefined) this.addDelaySites(delaySites);
    if (membership !== undefined)
      this.addChanges({ ...membership, ...(membership.stuck > 0 && seed !== undefined && { stuckSeed: seed }) });
    if (traffic !== undefined) this.addTraffic(traffic);
    for (const us of traffic?.stableLatenciesUs ?? []) this.stableLatency.add(us);
    for (const key of ["sent", "delivered", "lost", "cut"] as const) this.post[key] += post[key];
    for (const figure of measured) for (const value of figures[figure]) this[figure].add(value);
  }

  private addTraffic({ serverMessages, operations }: Omit<Traffic, "stableLatenciesUs">): void {
    const sum = this.traffic ?? { serverMessages: 0, operations: 0 };
    this.traffic = { serverMessages: sum.serverMessages + serverMessages, operations: sum.operations + operations };
  }

  private addChanges(counts: ChangeTotals): void {
    const sum = (key: keyof ChangeCounts): number => (this.membership?.[key] ?? 0) + counts[key];
    const seeds = [this.membership?.stuckSeed, counts.stuckSeed].filter((seed) => seed !== undefined);
    this.membership = {
      accepted: sum("accepted"),
      overlapped: sum("overlapped"),
      refused: sum("refused"),
      open: sum("open"),
      stuck: sum("stuck"),
      ...(seeds.length > 0 && { stuckSeed: Math.min(...seeds) }),
    };
  }

  private addDelaySites(data: DelaySitesData): void {
    this.delaySites ??= new DelaySiteTotals();
    this.delaySites.merge(data);
  }

  merge({ post, traffic, membership, delaySites, servers, search, extent, ...all }: MetricsData): void {
    this.longestWatchUs = Math.max(this.longestWatchUs, all.longestWatchUs ?? 0);
    if (search !== undefined) this.search = addSearches(this.search, search);
    if (extent !== undefined) this.extent = addExtents(this.extent, extent);
    if (servers !== undefined) {
      this.servers ??= new ServerTotals();
      this.servers.merge(servers);
    }
    if (delaySites !== undefined) this.addDelaySites(delaySites);
    if (membership !== undefined) this.addChanges(membership);
    if (traffic !== undefined) {
      this.addTraffic(traffic);
      this.stableLatency.merge(traffic.stableLatency);
    }
    for (const key of ["sent", "delivered", "lost", "cut"] as const) this.post[key] += post[key];
    for (const figure of measured) this[figure].merge(all[figure]);
  }

  data(): MetricsData {
    const { post, latency, failover, unavailable } = this;
    return {
      post: { ...post },
      latency: latency.data(),
      failover: failover.data(),
      unavailable: unavailable.data(),
      ...(this.traffic && { traffic: { ...this.traffic, stableLatency: this.stableLatency.data() } }),
      ...(this.delaySites && { delaySites: this.delaySites.data() }),
      ...(this.search && { search: this.search }),
      ...(this.extent && { extent: this.extent }),
      ...(this.longestWatchUs > 0 && { longestWatchUs: this.longestWatchUs }),
      ...(this.servers && { servers: this.servers.data() }),
      ...(this.membership && { membership: this.membership }),
    };
  }

  metrics(): CampaignMetrics {
    const { latency, failover, unavailable } = this;
    return {
      messages: { ...this.post },
      latency: latency.quantiles(),
      failover: failover.quantiles(),
      unavailable: unavailable.quantiles(),
      ...(this.traffic && { traffic: { ...this.traffic, stableLatency: this.stableLatency.quantiles() } }),
      ...(this.delaySites && { delaySites: this.delaySites.counts() }),
      ...this.servers?.counts(),
      ...(this.longestWatchUs > 0 && { longestWatchUs: this.longestWatchUs }),
      ...(this.search && { search: this.search }),
      ...(this.extent && { extent: this.extent }),
      ...(this.membership && { membership: this.membership }),
    };
  }
}
