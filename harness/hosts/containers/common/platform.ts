/** What the rest of an app needs of a container platform. `../compose/` and `../kubernetes/` implement it, and `hosts/apps/platforms.ts` chooses one. */

import type { Disk, NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Orchestrator } from "../../../sim/servers/orchestrator.ts";
import type { Variables } from "../../../text/secrets.ts";
import type { ContainerTraits, VersionComparison, VersionContext } from "../../../worlds/world.ts";
import type { Image } from "../../machine/disk/image.ts";
import type { Addressing } from "../../machine/network/addressing.ts";
import type { TcpStack } from "../../machine/network/tcp.ts";
import type { ContainerSpec } from "./spec.ts";

/** What a platform may know of its run. */
export interface RunView {
  /** Whether the run tests a first start, of which nothing may then be skipped. */
  readonly isFirstStart: boolean;
  /** Whether the scenario has a fault that concerns disks. */
  readonly testsDisks: boolean;
  /** Whether the scenario has `services`. */
  readonly testsService: boolean;
  /** Whether checks that nothing acts on go on after they have succeeded. */
  readonly checksHealthThroughout: boolean;
  /** Whether the containers of a compose file that stop together may exchange their addresses. */
  readonly exchangesAddresses: boolean;
  /** See `Setup`. */
  readonly keepsAddresses: boolean;
  /** Those of all machines. */
  readonly stacks: ReadonlyMap<NodeId, TcpStack>;
  nowUs(): number;
  /** Whether no fault has had an effect. Several seeds may share the first part of such a run. */
  isCalm(): boolean;
  /** Whether the faults have ended for good. */
  hasHealed(): boolean;
  /** Has the node's machine do this in a handler of its own. */
  enqueue(node: NodeId, work: () => void): void;
  /** Starts a process on the node while its last one still runs. Call it in work for `enqueue`. */
  startSuccessor(node: NodeId): void;
  /** How a controller stops and starts nodes on behalf of a fault. */
  readonly nodes: Pick<Cluster, "later" | "terminate" | "restart" | "effect" | "isUp" | "isPaused">;
  hasPower(node: NodeId): boolean;
  isPaused(node: NodeId): boolean;
  /** When a node that was told to stop will be killed, in µs. */
  graceEndsUs(node: NodeId): number | undefined;
  /** Whether the node need not recover, because it is gone, damaged or no member. */
  staysAway(node: NodeId): boolean;
  /** Whether the app says by itself when it is ready, so that the start need not wait for this node to listen or end. */
  signalsReadiness(node: NodeId): boolean;
  /** The port on which the node reports its role without faults. */
  storePortOf(node: NodeId): number | undefined;
  /** A number in 0..2^32-1 that depends only on the seed and `purpose`. */
  draw(purpose: string): number;
}

export interface ForeignMount {
  readonly target: string;
  /** The folder of another disk that is mounted there. Absent for a tmpfs. */
  readonly source?: { readonly disk: Disk; readonly image: Image; readonly path: string };
}

/** The containers of one run. It outlives the power cuts of their nodes. */
export interface ContainerRun extends Orchestrator {
  readonly addressing: Addressing;
  /** How long they may take until all clients are ready, in virtual ms. */
  readonly longestStartMs: number;
  /** Whether the node is a container that has yet to start for the first time. */
  isWaiting(node: NodeId): boolean;
  /** The nodes whose first start is not over, each with a sentence that says why. Those that wait for others come last. */
  pending(): [NodeId, string][];
  /** Called when the start is over, before the first fault. */
  onReady?(): void;
  /** After the heal: waits for the hooks that faults have delayed. */
  finishHooks?(cluster: Pick<Cluster, "nowUs" | "runWhile" | "stop">, settleUs: number, isExcused: boolean): void;
  /** Called after the final requests. It may record observations. */
  onEnd?(): void;
  /** The mounts of a node that are not simply folders of its own disk. */
  foreignMountsOf?(node: NodeId): ForeignMount[];
}

export type InitialFiles = Pick<ContainerSpec, "image" | "tree" | "mounts">;

/** The containers of one version of an app. Each thread builds this itself, because it holds secrets. */
export interface Platform {
  /** The addresses and names at the start. */
  readonly addressing: Addressing;
  readonly secrets: readonly Variables[];
  /** See `World`. */
  readonly publicNames?: readonly string[];
  /** The nodes that only a fault with their name strikes. */
  readonly unharmed: readonly NodeId[];
  /** The same holds for these nodes, except for the faults that are listed here. */
  readonly allowedFaults: ReadonlyMap<NodeId, readonly string[]>;
  /** The nodes of both, which count as parts of the test: clients do not use them first, and they own no shared volume. */
  readonly auxiliary: readonly NodeId[];
  /** See `relays` of Cluster in faults/fault.ts. The app need not have all of these nodes. */
  readonly relays?: readonly NodeId[];
  readonly traits: ReadonlyMap<NodeId, ContainerTraits>;
  /** What an upgrade from `old` changes and leaves untested, or else why it cannot be simulated. */
  compareWith?(old: Platform, context: VersionContext): VersionComparison | string;
  /** The files with which the containers of each node first start. @throws ImageError */
  initialFiles(): ReadonlyMap<NodeId, readonly InitialFiles[]>;
  /** `installed`: the older version with which the run begins. */
  createRun(view: RunView, installed?: Platform): ContainerRun;
}

/** What the hosts and variables of a connection string can refer to. It needs no image. */
export interface Connectable {
  /** What a host must be: "a service or a role". */
  readonly kinds: string;
  /** The names to suggest. Each takes precedence over a role with that name. */
  readonly names: readonly string[];
  /** The nodes that clients use for this host. One may belong to no role yet. */
  nodesNamed(name: string): readonly NodeId[];
  /** "db:5432" for the service that publishes this port of the real computer. */
  publisherOf?(port: number): string | undefined;
  /** @throws ImageError */
  valuesOf(variables: readonly string[]): Variables;
}
