/** What a driver may see and do in its run. See `RunDriver`. */

import type { Instruments } from "../../check/checkers/instruments.ts";
import type { PendingTimer } from "../../check/servers/jobs.ts";
import type { PlannedFault } from "../../faults/fault.ts";
import type { Cluster } from "../../sim/index.ts";
import type { PlannedOperation } from "../../workloads/workload.ts";
import type { Plan, RunChoices } from "../scenario.ts";
import type { FaultSchedule } from "../schedule-faults.ts";
import type { StageView } from "../servers/cluster-stage.ts";
import type { Interleaver } from "../servers/schedule.ts";
import type { Rollouts } from "../upgrades/rollouts.ts";

/** What a world knows of its servers beyond the cluster. */
export interface ServerView extends StageView {
  readonly instruments?: (Instruments & Interleaver) | undefined;
  readonly pendingTimers?: () => readonly PendingTimer[];
  readonly holdPolls?: (forUs: number | undefined) => boolean;
}

export interface DrivenRun {
  readonly cluster: Cluster;
  /** With the times at which it really runs. Those are known only when the fault phase begins. */
  readonly plan: Plan;
  readonly choices: RunChoices;
  readonly faults: FaultSchedule;
  /** Undefined unless the scenario has `old`. */
  readonly rollouts: Rollouts | undefined;
  /** It is complete only when the fault phase begins. */
  view(): ServerView;
  /** Passes an operation to the `offer` of the outermost driver that has that hook. */
  offer(operation: PlannedOperation): void;
  /** Schedules the faults of the plan, except those that have been scheduled before the boot. */
  schedulePlannedFaults(): void;
  /** Must be called before a fault that is not in the plan is scheduled. */
  announceFault(fault: PlannedFault): void;
  /** Ends all faults, for a driver that settles the system itself. */
  endFaults(): void;
  /** Replaces the plan by one that repeats what the driver has done. The recording has it as `playedPlan`. */
  setPlayedPlan(plan: Plan): void;
}
