/** The results of the standard disruptions, which the first runs of Linux servers go through. Plain data; times are in µs. */

import type { NodeId } from "../../protocol.ts";
import type { Strip } from "./strips.ts";

/** In the order of the table. */
export const disruptionNames = [
  "cut-off",
  "pause",
  "kill",
  "returns-in-failover",
  "replica-restart",
  "rolling-restart",
  "stop-all",
  "power-cut",
  "recreate",
  "replica-recreate",
  "recreate-all",
  "stays-down",
  "replica-stays-down",
  "second-restart",
  "switchover",
  "falls-behind",
] as const;
export type DisruptionName = (typeof disruptionNames)[number];

/** These rows of a service need `supports: [host-failure]`. */
const hostFailureNames = ["host-loss", "interrupted-start", "idle-kill"] as const;

/** Where a scenario tests an HTTP service, each service of its stack gets these instead, in this order. */
export const serviceDisruptionNames = [
  "restart",
  "kill",
  "recreate",
  "cut-off",
  "outage",
  "power-cut",
  ...hostFailureNames,
] as const;
export type ServiceDisruptionName = (typeof serviceDisruptionNames)[number];

/** This row of `supports: [reboot]` follows those of all services. No real service can have the name of its `service`. */
export const rebootRow = { name: "host:reboot", service: "the host", label: "the host reboots" } as const;

/** The name of a row: "power-cut", or "db:kill" for the service db. */
export type RowName = DisruptionName | `${string}:${ServiceDisruptionName}` | typeof rebootRow.name;

export function isDisruptionName(name: string): name is DisruptionName {
  return disruptionNames.includes(name as DisruptionName);
}

export function isHostFailure(name: RowName): boolean {
  return hostFailureNames.some((kind) => name.endsWith(`:${kind}`));
}

/** Returns whether the row stops replicas in turn and in an orderly way, so that every request should be served. */
export function isRollout({ name, requests }: Pick<Disruption, "name" | "requests">): boolean {
  return /:(?:restart|recreate)$/.test(name) && requests !== undefined && requests.failedAfterFault === undefined;
}

/** Returns each name once, in the order of the table. Every run lists the rows of all services in one order. */
export function namesInOrder(rows: readonly Pick<Disruption, "name">[]): RowName[] {
  const names = new Set(rows.map(({ name }) => name));
  return [...new Set([...disruptionNames.filter((name) => names.has(name)), ...names])];
}

const firstMakeUpSeed = 1_000_001;
/** Baselines record make-up seeds, so a disruption that a later release has added gets a later one. */
const addedNames: readonly DisruptionName[] = ["returns-in-failover", "replica-stays-down"];

function makeUpOrderOf(table: readonly RowName[]): readonly RowName[] {
  const rankOf = (name: RowName): number => (name === rebootRow.name ? 2 : Number(isHostFailure(name)));
  if (!table.every(isDisruptionName)) return table.toSorted((a, b) => rankOf(a) - rankOf(b));
  return [...disruptionNames.filter((name) => !addedNames.includes(name)), ...addedNames];
}

/** Returns the seed whose run begins with this row, so that the seed alone still decides the run. Rows of services need their `table`. */
export function makeUpSeedOf(name: RowName, table: readonly RowName[] = []): number {
  return firstMakeUpSeed + makeUpOrderOf(table).indexOf(name);
}

/** The inverse of `makeUpSeedOf`. Undefined for an ordinary seed. */
export function madeUpBy(seed: number, table: readonly RowName[] = []): RowName | undefined {
  return makeUpOrderOf(table)[seed - firstMakeUpSeed];
}

/** How the clients' writes fared. `afterUs` is the longest time without successful writes. */
export type Resumption =
  | { readonly kind: "uninterrupted" }
  | { readonly kind: "resumed"; readonly afterUs: number }
  /** Nothing took over: writes failed until seedquake ended the outage after `outageUs`, on which `afterUs` depends. */
  | { readonly kind: "returned"; readonly afterUs: number; readonly outageUs: number }
  /** Writes still failed when seedquake stopped waiting. */
  | { readonly kind: "never"; readonly waitedUs: number }
  /** `reason` continues "not tested: ". */
  | { readonly kind: "untested"; readonly reason: string };

/** The requests that clients have sent to a service during a disruption and the rest after it. */
export interface RequestCounts {
  readonly sent: number;
  readonly failed: number;
  /** So many of the failed ones overlapped no fault. It is absent if another replica should have served meanwhile. */
  readonly failedAfterFault?: number;
  /** So many others were cut on a kept connection, and have succeeded on a new one. See `judgedRequests` for the exception. */
  readonly resent?: number;
  /** So many of the failed ones are those exceptions, which only `no-failures-in` counts. */
  readonly cut?: number;
  /** These are the most frequent errors of all failed ones. */
  readonly errors?: readonly RequestError[];
}

/** This is the `reason` of the requests that have got no response in time. */
export const timeoutReason = "timed out";

/** `reason` is the client's text for the first of `count` similar errors. */
export interface RequestError {
  readonly reason: string;
  readonly count: number;
}

/** So many requests in this time have caused no visible traffic to a service in the dry run. */
export interface NoTraffic {
  readonly requests: number;
  readonly forUs: number;
  /** It is true if the service had traffic meanwhile, which could not be told from that without requests. */
  readonly hasOtherTraffic: boolean;
}

export interface WriteCounts {
  readonly acknowledged: number;
  readonly lost: number;
  /** In a round trip, so many have come back more often than without faults. Each counts in the row in which it was sent. */
  readonly repeated?: number;
  /** In a row, this is the time during which the lost writes were made. Isolated losses have none. */
  readonly lostUs?: number;
  /** In a row, it is set if no write between the last restart and the first lost one was kept. The row could then lose no more. */
  readonly losesAll?: true;
  /** In a run whose history is wrong: how many others some read lacks, although the last reads have them. */
  readonly missed?: number;
}

/** The figures that one run has measured for a disruption. */
export type Sample = Pick<Disruption, "seed" | "resumption" | "afterFaultUs" | "writes" | "requests" | "uncountedLosses">;

/** One row of the table. If several runs have measured it, all fields but `samples` are those of the worst. */
export interface Disruption {
  readonly name: RowName;
  /** In the table of an HTTP service, this is the service or workload that the row disrupts. */
  readonly service?: string;
  /** "primary is cut off". */
  readonly label: string;
  /** The run that has it. Absent if that run was not made. */
  readonly seed?: number;
  /** The servers that it struck. */
  readonly servers: readonly NodeId[];
  /** Set if they were chosen by their traffic, because they cannot be asked for their roles. */
  readonly isInferred?: true;
  readonly resumption: Resumption;
  /**
   * For a row that was not tested. "skipped": an earlier disruption of its run was in the way. "inapplicable": the system or the scenario
   * rules it out. Absent for any other reason.
   */
  readonly omission?: "skipped" | "inapplicable";
  /** For a row that `connect` has prevented: the servers that it must also name. */
  readonly unnamed?: readonly NodeId[];
  /** The longest interruption, counted from the end of its fault. Absent if another server should take over, or if that changes nothing. */
  readonly afterFaultUs?: number;
  /** The writes that were acknowledged during it, and any earlier ones that it lost. Absent if losses cannot be counted. */
  readonly writes?: WriteCounts;
  /** A tested row with `service` has these counts. */
  readonly requests?: RequestCounts;
  /** It is set if the requests were not seen to reach `service`, and none of them failed in this row. */
  readonly unreached?: NoTraffic;
  /** It says what has not recovered, although the requests to a service succeed. It continues "but ". */
  readonly caveat?: string;
  /** It is set if the disruption has logged a client out. */
  readonly endsSessions?: true;
  /** For a replica that falls behind: whether it has needed more than the log. `reason` continues "because". */
  readonly copy?: { readonly isSeen: boolean; readonly reason?: string };
  /** Set if it has cut the power of a server whose shared volume lost nothing. */
  readonly sparesVolume?: true;
  /** It is set if the workload ran out of writes during the rest, so that a late outage would not show. */
  readonly hasShortRest?: true;
  /** Pages draw this beside the row. Summaries and baselines leave it out. */
  readonly strip?: Strip;
  /** In the last row of a run: the lost writes that no read assigns to one of its rows. */
  readonly uncountedLosses?: number;
  /** It is set if several runs have measured the row. `extremes` has the ends of each figure's range. */
  readonly samples?: { readonly count: number; readonly extremes: readonly Sample[] };
}

/** A row of a service before its run has ended. `missingValues`: so many more values of a round trip have not come back. */
export type EarlyRow = Disruption & { readonly missingValues?: number };

/** What a batch reports of the table of a service while it runs: the services of each seed from 1, or a row. */
export type TableProgress = { readonly servicesBySeed: readonly (readonly string[])[] } | { readonly row: EarlyRow };

/** Returns the services that these rows disrupt. */
export function servicesOf(names: readonly RowName[]): string[] {
  return [...new Set(names.map((name) => (name === rebootRow.name ? rebootRow.service : name.slice(0, name.lastIndexOf(":")))))];
}

/** Returns the samples that a row has kept, beginning with its own. */
export function samplesOf(row: Disruption): Sample[] {
  return [row, ...(row.samples?.extremes ?? [])];
}

/** Returns the longest time without successful writes in µs, which is infinite if they never resumed. */
export function interruptionUs({ resumption }: Sample): number {
  if (resumption.kind === "never") return Number.POSITIVE_INFINITY;
  return "afterUs" in resumption ? resumption.afterUs : 0;
}

/** Returns the first sample with the largest value, or undefined if none has a value. */
export function worstBy<T>(samples: readonly T[], figure: (sample: T) => number | undefined): T | undefined {
  const max = Math.max(...samples.flatMap((sample) => figure(sample) ?? []));
  return samples.find((sample) => figure(sample) === max);
}

/** Returns the sample that a limit on this figure names. Of equal ones, it has the lowest seed. */
export function worstSample(row: Disruption, figure: (sample: Sample) => number | undefined): Sample | undefined {
  const samples = samplesOf(row).sort((a, b) => (a.seed ?? 0) - (b.seed ?? 0));
  return worstBy(samples, figure);
}

/** Returns the count that the limit `failed-requests` judges, or undefined in the table of a store. */
export function judgedFailures({ requests }: Sample): number | undefined {
  return requests && (requests.failedAfterFault ?? requests.failed - (requests.cut ?? 0));
}
