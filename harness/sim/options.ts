/** The options of a simulated cluster. */

import type { Allowance } from "../observations/allow.ts";
import type { ClientContext, ClientPolicy, Context, Invariant, Node, NodeId, Selector, Tolerance } from "../protocol.ts";
import type { Observer } from "./contract/observer.ts";
import type { DiskModelName } from "./contract/write-order.ts";
import type { Roots } from "./core/chance.ts";
import type { MembershipOptions } from "./membership/limits.ts";
import type { Budgets } from "./model/budgets.ts";
import type { NetworkConditions } from "./model/fault-target.ts";
import type { FindingId } from "./model/finding-id.ts";
import type { Mutation } from "./mutation/mutation.ts";
import type { MutationSiteCollector } from "./mutation/survey.ts";
import type { ServerSetup } from "./node/membership.ts";
import type { StaleWrites } from "./tasks/stale-writes.ts";
import type { Exporter } from "./trace/recorder.ts";

/** A further node, which is neither server nor client. */
export interface MonitorOptions {
  readonly id: NodeId;
  create(ctx: Context): Node;
  /** For protocols: keeps the metrics of each node, and responds to the monitor's messages instead of the node's own code. */
  readonly exporter?: Exporter;
}

export interface LocalRequests {
  isAvailable(server: NodeId): boolean;
  /** Whether the servers are the nodes of a protocol, whose `customEdits` the simulator calls. */
  readonly hasHandlerNodes?: boolean;
}

export interface ClusterOptions {
  readonly monitoring?: MonitorOptions | undefined;
  /**
   * A further node that is neither server nor client, for seedquake's own requests. No fault is aimed at it, and neither the
   * trace nor the count of messages includes its traffic.
   */
  readonly hiddenClient?: MonitorOptions | undefined;
  /** The disk model of all machines. Default: each machine's default model. */
  readonly diskModel?: DiskModelName | undefined;
  /** See `MachineContext`. Default: `defaultEpochMs`. */
  readonly epochMs?: number | undefined;
  readonly roots: Roots;
  /** Members first, then spares. */
  readonly servers: readonly ServerSetup[];
  readonly clients: readonly NodeId[];
  readonly conditions: NetworkConditions;
  /** How the default client behaves. */
  readonly policy: ClientPolicy;
  /**
   * Given if the requests of clients are local, like the actions of a person at a device. The requests and their responses then
   * travel over no link, and are never retried or redirected. A request fails without being delivered unless its server
   * `isAvailable`.
   */
  readonly localRequests?: LocalRequests | undefined;
  /** The profile of a server that is a tab of a browser. */
  readonly profileOf?: ((server: { readonly id: NodeId; readonly role: string }) => string | undefined) | undefined;
  /** How servers exchange messages; default: datagrams. */
  readonly transport?: "datagram" | "stream";
  /** When these servers start. They also never restart in the same millisecond. Default: all at time 0. */
  readonly startOffsetsUs?: Readonly<Record<NodeId, number>> | undefined;
  /** How long a stream survives without traffic. */
  readonly streamTimeoutUs?: number;
  /** The run goes on after these violations of invariants and assertions. */
  readonly knownFindings?: readonly FindingId[] | undefined;
  /** The scenario's `allow`, which the machines of hosted programs read. */
  readonly allow?: readonly Allowance[] | undefined;
  create(ctx: Context, node: NodeId): Node;
  /** Used instead of the default client. */
  createClient?(ctx: ClientContext): Node;
  readonly invariants: readonly Invariant[];
  readonly selectors: Readonly<Record<string, Selector>>;
  readonly goals: readonly string[];
  readonly budgets?: Budgets;
  /** How much durable state faults may destroy, unless a fault sets `beyond`. Default: no limit. */
  readonly tolerance?: Tolerance;
  /** Given if an operator adds and removes servers. */
  readonly operator?: MembershipOptions | undefined;
  /** Whether to keep a trace. */
  readonly trace?: boolean;
  /**
   * Whether the trace names the line of source behind each effect, which accounts for most of the trace's cost. Default: true.
   */
  readonly sites?: boolean;
  /** Whether a traced run keeps what nodes report through `inspect()` after each handler. Default: true. */
  readonly states?: boolean;
  /** Called after each handler, before its effects are applied. */
  readonly observer?: Observer;
  /** Watches what handlers read and write. It needs a trace. */
  readonly staleWrites?: StaleWrites | undefined;
  /** The bug to plant in the nodes. */
  readonly mutation?: Mutation;
  /** Collects the places that a mutation could change. */
  readonly survey?: MutationSiteCollector;
  /** Called before each handler with the event's number, the node's index and the time: for a watchdog in another thread. */
  readonly beat?: (event: number, node: number, atUs: number) => void;
  /** When the first fault may begin. Until then nothing excuses a process that exits with an error. */
  readonly firstFaultUs?: () => number;
  /** When a fault last began or ended, in µs. Undefined while a fault is active. */
  readonly calmSinceUs?: () => number | undefined;
}
