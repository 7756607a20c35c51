/** The default driver: operations and faults happen at the times of the plan, and the final requests end the run. */

import type { FaultPhaseEnd, RunDriver } from "../../workloads/run-driver.ts";
import { finishRollouts } from "../upgrades/versioned-run.ts";
import type { DrivenRun } from "./driven-run.ts";

export function planDriver(run: DrivenRun): RunDriver {
  return {
    offer: ({ atUs, client, id, op }) => run.cluster.offer(atUs, client, id, op),
    runFaultPhase() {
      for (const operation of run.plan.operations) run.offer(operation);
      run.schedulePlannedFaults();
      return runUntilHeal(run);
    },
    settle: (phase) => phase.sendFinalRequests(),
    record: () => ({}),
  };
}

/** Runs until the plan's heal is due, and its rollouts have finished. */
export function runUntilHeal({ cluster, plan, rollouts }: DrivenRun): FaultPhaseEnd {
  cluster.runUntil(plan.healAtUs);
  if (rollouts !== undefined) finishRollouts(rollouts, cluster);
  return { kind: cluster.stop === undefined ? "heal" : "stopped" };
}
