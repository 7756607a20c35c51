/** Runs one probe of one started container, as the kubelet's `prober/worker.go` does. It only publishes results. */

import type { EventLoop, Task } from "../../../machine/loop.ts";
import { recordObservation } from "../../../machine/observed.ts";
import type { Probe } from "../manifests/model.ts";
import type { Outcome } from "./requests.ts";

export interface ProberOptions {
  readonly loop: EventLoop;
  nowMs(): number;
  /** The probes of a pod tick from its creation on, whenever its containers start. */
  readonly podStartedMs: number;
  readonly containerStartedMs: number;
  perform(probe: Probe, onOutcome: (outcome: Outcome) => void): void;
  /** Called at each result once enough of its kind have come in a row. */
  onResult(outcome: Outcome): void;
}

export class Prober {
  /** Of its latest attempt. */
  problem: string | undefined;
  private readonly probe: Probe;
  private readonly options: ProberOptions;
  private tick: Task | undefined;
  private isStopped = false;
  private wasOk = false;
  private resultsInARow = 0;

  /** `atOnce`: it does not wait for the first tick, as the readiness probe of a container that has just started does not. */
  constructor(probe: Probe, options: ProberOptions, atOnce: boolean) {
    this.probe = probe;
    this.options = options;
    const earliestMs = options.containerStartedMs + probe.initialDelayMs;
    if (atOnce && options.nowMs() >= earliestMs) this.tick = options.loop.after(0, () => this.run());
    else this.schedule(Math.max(earliestMs, options.nowMs() + 1));
  }

  stop(): void {
    this.isStopped = true;
    this.tick?.cancel();
  }

  /** At the first tick from this time on. One that was missed during a slow attempt is made up for at once. */
  private schedule(fromMs: number): void {
    const { loop, podStartedMs, nowMs } = this.options;
    const { periodMs } = this.probe;
    const dueMs = podStartedMs + Math.ceil((fromMs - podStartedMs) / periodMs) * periodMs;
    this.tick = loop.after(Math.max(0, dueMs - nowMs()), () => this.run());
  }

  private run(): void {
    const { probe, options } = this;
    const beganMs = options.nowMs();
    options.perform(probe, (outcome) => {
      if (this.isStopped) return;
      this.problem = outcome.problem;
      this.schedule(beganMs + 1);
      if (outcome.isVoid === true) {
        recordObservation("platform-advice", `a probe has no effect, as on Kubernetes: ${outcome.problem}`);
        return;
      }
      const isOk = outcome.problem === undefined;
      this.resultsInARow = isOk === this.wasOk ? this.resultsInARow + 1 : 1;
      this.wasOk = isOk;
      if (this.resultsInARow >= (isOk ? probe.successThreshold : probe.failureThreshold)) options.onResult(outcome);
    });
  }
}
