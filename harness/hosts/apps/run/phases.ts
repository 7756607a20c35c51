/** The phases of one run of a hosted app, in the order that its purpose asks for. */

import type { Recording } from "../../../check/checkers/recording.ts";
import type { Healthy } from "../../../sim/servers/health.ts";
import { firstEffects } from "../../../worlds/outages.ts";
import type { Experiment } from "../../../worlds/purpose.ts";
import { asStart } from "../../../worlds/reasons.ts";
import { isEndStillJudged } from "../../../worlds/settle.ts";
import { recordObservation } from "../../machine/observed.ts";
import { withHungRequests } from "../../nodejs/diagnostics/no-response.ts";
import type { RunInput } from "./input.ts";
import { listens, mark, type RunParts } from "./parts.ts";
import { AppStart } from "./start.ts";
import { withThreads } from "./threads.ts";

export class RunPhases {
  readonly parts: RunParts;
  readonly start: AppStart;
  /** What this run has seen of the system without faults, if its purpose is to describe that. */
  healthy: Healthy | undefined;
  private readonly input: RunInput;
  private isDescribing = false;

  constructor(input: RunInput, parts: RunParts) {
    this.input = input;
    this.parts = parts;
    this.start = new AppStart(input, parts);
  }

  /** Whether the run starts, describes or measures the system. No planned fault can begin then. */
  get isOutsidePlan(): boolean {
    return this.isDescribing || this.start.isPending;
  }

  perform(): Recording {
    const { input, parts, start } = this;
    const { purpose } = input;
    const { run, recovery } = parts;
    if (!(input.hasServers ? asStart(() => start.boot()) : start.boot())) return run.record();
    mark(parts, "ready");
    switch (purpose.kind) {
      case "start":
        return run.record();
      case "describe":
        this.describe();
        return run.record();
      case "test":
        this.runPlan(() => this.recover());
        break;
      case "form":
        this.runPlan(() => start.finishForming());
        break;
      case "control":
        this.runPlan(() => {
          this.healthy = recovery.describeEnd(purpose.atUs);
        });
        break;
      case "measure":
        if (purpose.describes) this.describe();
        this.runPlan(() => recovery.recover());
        return this.measure(purpose.experiment);
    }
    return withThreads(input, parts, this.record());
  }

  /** Nothing is described of a system that does not get ready, or that fails without any fault. */
  private describe(): void {
    const { hosting } = this.input;
    const { cluster, recovery, status } = this.parts;
    if (cluster.stop !== undefined || this.start.isPending) return;
    this.isDescribing = true;
    const healthy = recovery.describe(() => mark(this.parts, "idle"), hosting?.secrets.mask);
    const statuses = cluster.stop === undefined ? status?.describe() : undefined;
    this.healthy = healthy && { ...healthy, ...(statuses && { statuses }) };
    this.isDescribing = false;
  }

  /** `afterHeal` is not called in a run that has ended early. */
  private runPlan(afterHeal: () => void): void {
    const { setup, plan, options } = this.input;
    const { run, cluster, app, recovery } = this.parts;
    const { calmFailures } = this.healthy ?? setup.healthy ?? {};
    if (calmFailures !== undefined) cluster.halt({ check: "cannot-host", sentence: calmFailures }, "budget");
    if (this.start.readyAtUs !== undefined || app?.waits === false) this.beginPolling();
    app?.containers?.onReady?.();
    run.start();
    if (plan.skipsStarts && options.purpose === undefined) recovery.skipStarts();
    mark(this.parts, "begun");
    run.runPlan();
    if (run.awaitsHeal) {
      recovery.beforeHeal();
      run.heal();
      app?.ends?.awaitEnd();
      run.settleMembership();
      afterHeal();
    }
    run.end();
    if (cluster.suppressedFaults > 0 && firstEffects(setup, plan, cluster.firstEffectsUs).length === 0)
      recordObservation(
        "faults-suppressed",
        "the faults, because ANTITHESIS_STOP_FAULTS ended or skipped all of them; ask for fewer or shorter periods",
      );
    mark(this.parts, "ended");
  }

  private beginPolling(): void {
    const { cluster, status } = this.parts;
    const healthy = this.healthy ?? this.input.setup.healthy;
    if (healthy === undefined || cluster.stop !== undefined) return;
    this.isDescribing = true;
    status?.begin(healthy.statuses);
    this.isDescribing = false;
  }

  private recover(): void {
    const { setup, options } = this.input;
    const { run, cluster, recovery, status } = this.parts;
    const { skipsWatch = false } = options;
    recovery.recover(skipsWatch);
    const hasRecovered = cluster.stop === undefined && run.settled?.waitingClients.length === 0;
    if (!hasRecovered || skipsWatch || run.isExcused || run.hasViolation()) return;
    status?.checkRecovery(!isEndStillJudged(setup, cluster, run.choices));
  }

  /** Only a system that works gets the experiment. */
  private measure(experiment: Experiment): Recording {
    const { input, parts } = this;
    const { run, cluster, app, status } = parts;
    const recording = this.record();
    if (cluster.stop !== undefined || run.settled?.waitingClients.length !== 0) return withThreads(input, parts, recording);
    this.isDescribing = true;
    run.experiment((stage) => experiment(stage, this.healthy), {
      listens: (node) => listens(parts, node),
      hasFinished: (node) => app?.readiness.machines.get(node)?.staysDown === true,
      roles: status?.roles,
    });
    return recording;
  }

  private record(): Recording {
    const { run, cluster } = this.parts;
    // A scripted run only serves to judge or plan another.
    const awaitsRequests = run.settled !== undefined && this.input.options.driver?.isScripted !== true;
    return awaitsRequests ? withHungRequests(cluster, run.record()) : run.record();
  }
}
