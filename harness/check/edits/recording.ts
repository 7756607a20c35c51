/** What a run of the workload `edits` records beside its history. Plain data. */

import type { NodeId } from "../../protocol.ts";
import type { DiscardedWrite, LifeEvent } from "../../sim/model/lives.ts";

/** When an edit must survive the end of its process. */
export type SavedRule = { readonly kind: "on-reply" | "at-close" } | { readonly kind: "after"; readonly us: number };

/** One read of every replica that is expected to run. */
export interface Comparison {
  /** When the first read was due. An edit counts if it was saved by then. */
  readonly atUs: number;
  /** The id of each replica's read. A read that never began is not in the history. */
  readonly reads: Readonly<Record<NodeId, string>>;
  /** The replicas that were down or had not loaded at that time. */
  readonly unavailable: readonly NodeId[];
  /** Since when the replicas have had time to agree. */
  readonly sinceUs: number;
  readonly isAfterReopening: boolean;
  /** Set if it follows the final edits at once: when the replicas had last agreed before those, and the ids of those edits. */
  readonly finalEdits?: { readonly agreedAtUs: number; readonly ids: readonly string[] };
}

export interface EditsRecording {
  readonly saved: SavedRule;
  /** Whether the scenario adds items, and whether it makes custom edits. */
  readonly hasItems: boolean;
  readonly hasCustomEdits: boolean;
  /** How many replicas the scenario has, whether or not they run at the end. */
  readonly replicaCount?: number;
  /** Whether it has other servers than those. */
  readonly hasOtherServers?: boolean;
  readonly lives: readonly LifeEvent[];
  readonly discarded?: readonly DiscardedWrite[];
  /** By replica: the group that shares its storage, if it has one. */
  readonly profiles: Readonly<Record<NodeId, string>>;
  /** The servers whose storage a fault has wiped, set back or damaged. */
  readonly destroyed: readonly NodeId[];
  /** The comparison that decides the verdict: the last one. Undefined if the run has ended before it. */
  readonly comparison: Comparison | undefined;
}
