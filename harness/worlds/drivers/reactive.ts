/** The driver of the reactive search. The search chooses operations and faults as the run goes on, and the driver records them as a plan. */

import type { Recording } from "../../check/checkers/recording.ts";
import type { FaultPhaseEnd, RunDriver } from "../../workloads/run-driver.ts";
import type { Plan } from "../scenario.ts";
import { ClusterStage } from "../servers/cluster-stage.ts";
import { withoutExcluded } from "../servers/exclusions.ts";
import type { Director } from "../servers/stage.ts";
import type { DriverFactory, PlayedRecording, Setup } from "../world.ts";
import type { DrivenRun } from "./driven-run.ts";
import { runUntilHeal } from "./plan.ts";

export function reactiveDriver(search: Director): DriverFactory {
  return { create: (setup, run) => new ReactiveDriver(setup, run, search) };
}

class ReactiveDriver implements Partial<RunDriver> {
  private readonly setup: Setup;
  private readonly run: DrivenRun;
  private readonly search: Director;
  private stage: ClusterStage | undefined;
  /** Undefined until the search has finished. */
  private failovers: number | undefined;

  constructor(setup: Setup, run: DrivenRun, search: Director) {
    this.setup = setup;
    this.run = run;
    this.search = search;
  }

  runFaultPhase(): FaultPhaseEnd {
    const { run } = this;
    run.schedulePlannedFaults();
    const stage = new ClusterStage(run.cluster, run.faults, run.view(), (operation) => run.offer(operation));
    this.stage = stage;
    stage.onFault = (fault) => run.announceFault(fault);
    stage.restrict = (fault) => withoutExcluded(this.setup, fault);
    try {
      stage.play(() => {
        const { failovers } = this.search(stage, run.plan.operations);
        // The search takes an outage that did not happen for a quick failover.
        this.failovers = stage.hasRestricted || run.cluster.suppressedFaults > 0 ? 0 : failovers;
      });
    } finally {
      // A run that is halted from outside ends with an exception, and is recorded too.
      run.setPlayedPlan(this.playedPlan(stage));
    }
    return runUntilHeal(run);
  }

  record(): Partial<Recording> & Pick<PlayedRecording, "findings" | "failovers"> {
    const { stage, failovers } = this;
    return { ...(stage && { findings: stage.findings }), ...(failovers !== undefined && { failovers }) };
  }

  /** A run that has ended early keeps its faults for a moment, so that the plan does not heal at the time of the violation. */
  private playedPlan({ operations, faults }: ClusterStage): Plan {
    const { reactive: _reactive, ...plan } = this.run.plan;
    const healAtUs = Math.max(plan.healAtUs, this.run.cluster.nowUs + (this.failovers === undefined ? 1 : 0));
    return { ...plan, operations, faults: [...plan.faults, ...faults], healAtUs };
  }
}
