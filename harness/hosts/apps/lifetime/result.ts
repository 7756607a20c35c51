/** What the recovery of a run has shown. */

import type { NodeId } from "../../../protocol.ts";
import type { Ability } from "../../../sim/servers/health.ts";
import type { FrequentFailures } from "../../../worlds/servers/each-server/sample.ts";

/** The server that has not recovered. */
export interface Blame {
  readonly id: NodeId;
  /** What it lacks, and the key of its group in the description. */
  readonly ability: Ability;
  readonly group: string;
  /** Whether it keeps exiting. */
  readonly isFailing: boolean;
  /** Whether it lacks a port or a process that may end without any fault. */
  readonly isDoubtful: boolean;
  /** Whether it lacks a port, and its group has another one more often than in the description. The program may choose them at random. */
  readonly hasOtherPort: boolean;
}

/** Times are virtual, in µs. */
export interface RecoveryResult {
  /** How long the servers were watched after the final requests. Absent if they were not. */
  readonly watchedUs?: number | undefined;
  /** How long they had run undisturbed before that watch. */
  readonly undisturbedUs?: number;
  /** The servers that need not recover. */
  readonly away: readonly NodeId[];
  readonly blamed?: Blame | undefined;
  /** Only if requests were sent after a long watch, and the system has served them. */
  readonly lateRequests?: { readonly restarted: readonly NodeId[]; readonly failures: FrequentFailures | undefined } | undefined;
}

/** For a run that has not waited for its servers. */
export const noRecovery: RecoveryResult = { away: [] };
