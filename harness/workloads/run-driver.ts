/**
 * A driver decides what happens in a run once its system has started. The run itself only keeps the phases in order:
 *
 *     boot -> start -> fault phase -> heal -> settle -> record
 *                      runFaultPhase          settle    record
 *                      (calls offer)
 *
 * The default driver follows the plan. Other drivers are layered over it, and each replaces only the hooks that it needs. For example, the
 * workload `edits` replaces `offer` and `settle`, and the reactive search replaces `runFaultPhase`. In a reactive run of `edits`, the search
 * therefore chooses when an operation is offered, and `edits` performs it. worlds/drivers/ has the layers.
 */

import type { RecordedOperation, Recording, Settled } from "../check/checkers/recording.ts";
import type { PlannedOperation } from "../check/checkers/reruns.ts";
import type { PendingTimer } from "../check/servers/jobs.ts";
import type { NodeId } from "../protocol.ts";

export interface RunDriver {
  /** Schedules one planned operation for its time. */
  offer(operation: PlannedOperation): void;
  /** Offers the operations, schedules the faults, and runs the cluster until the faults are to end. */
  runFaultPhase(): FaultPhaseEnd;
  /** Runs the cluster from the heal until the system has shown whether it works again. */
  settle(phase: SettlePhase): Settled;
  /** Returns what the driver adds to the recording. It may be called at any time, also in a run that has ended early. */
  record(): Partial<Recording>;
}

export type FaultPhaseEnd =
  /** The run now ends all faults, and calls `settle`. */
  | { readonly kind: "heal" }
  /** The driver has ended the faults and settled the system itself. */
  | { readonly kind: "settled"; readonly settled: Settled }
  /** A violation or a budget has ended the run. */
  | { readonly kind: "stopped" };

export interface SettlePhase {
  /** Whether the faults have exceeded what the system tolerates, so that it need not recover. */
  readonly isExcused: boolean;
  /** Sends the workload's final reads and final requests, by the rules of the run's world. */
  sendFinalRequests(): Settled;
}

/** What a workload's driver knows about its run. Times are in microseconds. */
export interface DriverContext {
  readonly clients: readonly NodeId[];
  readonly settleUs: number;
  /** How long a client waits for a response. */
  readonly timeoutUs: number;
  /** Whether it may end a failing run once nothing changes any more. That is not a verdict, but good enough for a candidate of shrinking. */
  readonly mayEndEarly?: boolean;
  /** Whether it ends the run when the replicas first agree. A candidate of shrinking has then lost a failure that came before that. */
  readonly endsAtAgreement?: boolean;
  /** With `mayEndEarly`: the least time for which replicas must show the same wrong state before the run ends, in µs. */
  readonly stuckUs?: number;
  /** Whether it leaves out the last comparison, after all replicas were reopened. That is not a verdict either. */
  readonly skipsReopening?: boolean;
  /** Given if the plan has final edits: the wait before them, and whether they come before the replicas are reopened. */
  readonly finalEdits?: { readonly afterUs: number; readonly precedeReopening: boolean } | undefined;
  /** Whether it ends a run without a verdict, rather than simulate a replica that stays busy long after the last edit. */
  readonly limitsBusyReplicas?: boolean;
  /** Whether the nodes are real processes, so that every wait takes its time. */
  readonly isRealTime?: boolean;
  /** Whether this is the dry run that measures how long jobs take. */
  readonly measuresWork?: boolean;
  /** See `RunChoices`. */
  choices(): { readonly ending: "quiet-first" | "requests-first"; readonly watch?: "short" | "long" | "days" | undefined };
  /** The timers that keep the Node.js programs of the servers alive. */
  pendingTimers(): readonly PendingTimer[];
  /**
   * Holds back the polls of the servers' Node.js programs and simulated Redis for so many µs from now, or with undefined no longer.
   * Returns whether they have any. See hosts/nodejs/polls.ts.
   */
  holdPolls(forUs: number | undefined): boolean;
  /** What the wall clock of a server shows at the start of the run, in µs since 1970. */
  readonly wallClockAtStartUs: number;
  /** The current members of the role that takes the requests. */
  servers(): readonly NodeId[];
  history(): readonly RecordedOperation[];
}
