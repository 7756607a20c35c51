/** The operations that faults and searches need from a container platform. The queries among them change nothing in the run. */

import type { NodeId } from "../../protocol.ts";

/** A change of a pod's readiness takes at most this long to reach the Services, in µs. */
export const longestServiceDelayUs = 2_000_000;

export interface RolloutRequest {
  /** The id of the fault. */
  readonly id: string;
  /** The pods whose template changes. Each controller chooses its own order. */
  readonly nodes: readonly NodeId[];
  /** The time between a pod's end and a replacement that has to wait for that end, in µs. */
  readonly downUs: number;
  /** For how long Services still lead to a pod that has stopped serving, in µs. Default: the seed chooses. */
  readonly serviceDelayUs?: number | undefined;
  /** Called before a pod starts from the changed template. */
  onReplace?(node: NodeId): void;
}

/** The controllers of the workloads. They work at the same time. */
export interface Controllers {
  /** When a rollout last made progress, in µs. It is undefined while no rollout is under way. */
  readonly progressUs: number | undefined;
  manages(node: NodeId): boolean;
  /** Whether a rollout leaves this pod as it is. */
  keeps(node: NodeId): boolean;
  /** Whether a rollout could now run a new pod beside this one. If only the simulation cannot, that is recorded as an observation. */
  canSurge(node: NodeId): boolean;
  /** Starts a rollout, and returns a function that stops the rollout early. */
  rollOut(request: RolloutRequest): () => void;
}

export interface JobState {
  readonly phase: "running" | "completed" | "failed";
  /** How a container has last failed: "its container migrate exits with code 1". */
  readonly lastFailure: string | undefined;
}

export interface Orchestrator {
  /** Whether the node passes its probes or health check, as far as it did without faults. */
  isReady(node: NodeId): boolean;
  /** Whether a container of the pod has yet to start, as during a back-off. */
  awaitsContainer?(node: NodeId): boolean;
  /** Whether the old pod of a surge still takes traffic, beside the new one on this node. */
  hasServingPredecessor?(node: NodeId): boolean;
  /** Lets the node of an upgrade's Job create a pod at the order "deploy". Returns the function that gives the Job's state. */
  renewJob?(node: NodeId): () => JobState;
  /** Tells Compose that the node's container is stopping for a reboot, so that its next start depends on its restart policy. */
  onReboot?(node: NodeId): void;
  /** Compose has no controllers. */
  readonly controllers?: Controllers;
}
