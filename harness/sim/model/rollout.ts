/**
 * What the faults `upgrade` and `downgrade` request. The world performs the rollout, because the world knows how its nodes stop
 * and when they are ready.
 */

import type { NodeId } from "../../protocol.ts";

export type Version = "old" | "new";

export interface Rollout {
  readonly to: Version;
  /** In the order in which they change. */
  readonly nodes: readonly NodeId[];
  /** How many nodes are down at once. Default: 1. */
  readonly batch?: number;
  readonly downUs: number;
  /** The wait after each step. */
  readonly paceUs: number;
  /** Set if the controllers of pods decide their order and pace. */
  readonly isControlled?: true;
  /** How long a process may take to exit after SIGTERM. Default: 10 s. */
  readonly graceUs?: number;
}

/** One pod of a hook or a Job that an upgrade runs. Its node is not among the servers of the scenario. */
export interface UpgradeJob {
  readonly node: NodeId;
  /** The name of the Job. */
  readonly name: string;
  /** Whether the job must have completed before any server changes. */
  readonly isPreHook: boolean;
  /** The nodes whose pods must have completed before this job starts. */
  readonly after: readonly NodeId[];
}

/** The name of the check that every scenario with `old` has. */
export const upgradeCheck = "upgrade";

/** The goal of a run in which the upgrade was really tested. */
export const mixedGoal = "an operation succeeded during the upgrade";

/** The node that applies the migrations of this database. */
export const migratorOf = (database: NodeId): NodeId => `${database}-migration`;
