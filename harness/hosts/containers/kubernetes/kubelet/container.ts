/** The life of one container of a pod: its starts, hooks, probes, stops and restarts. See the kubelet's `kuberuntime_container.go`. */

import type { PlatformChange } from "../../../../sim/model/trace.ts";
import { countOf } from "../../../../text/count.ts";
import { formatUs } from "../../../../text/units.ts";
import type { ExecutableProcess } from "../../../executables/process.ts";
import type { EventLoop } from "../../../machine/loop.ts";
import { describeExit, type Exit, type ProcessHost } from "../../../machine/process.ts";
import type { TlsEngine } from "../../../machine/tls/engine.ts";
import { warnOfFailedHook, warnOfKill } from "../../common/stop-warnings.ts";
import type { Action, PodContainer, PodSpec, Probe } from "../manifests/model.ts";
import { perform } from "./actions.ts";
import { Backoff } from "./backoff.ts";
import { Prober } from "./prober.ts";
import type { Outcome } from "./requests.ts";

/** A container gets at least this long after its stop signal, in ms. */
const minGraceMs = 2_000;
const killed: Exit = { code: 137 };

/** What a container needs of its pod. */
export interface PodContext {
  readonly host: ProcessHost;
  readonly loop: EventLoop;
  readonly spec: PodSpec;
  readonly startedMs: number;
  readonly tls: TlsEngine;
  /** The time of the run, which no fault of the clock changes. */
  nowUs(): number;
  /** A new process with a new root, which has not run yet. */
  createProcess(container: PodContainer, onExit: (exit: Exit) => void): ExecutableProcess;
  /** How long the kubelet takes to notice something and act on it, in ms. */
  reactionMs(): number;
  /** The state of a container has changed. */
  sync(): void;
  onExit(container: PodContainer, exit: Exit): void;
}

/** One start of a container. */
interface Instance {
  readonly process: ExecutableProcess;
  readonly startedMs: number;
  readonly probers: Partial<Record<"startup" | "readiness" | "liveness", Prober>>;
  /** "hook": its postStart hook runs. "starting": its startup probe has yet to succeed. */
  phase: "hook" | "starting" | "started";
  isReady: boolean;
  isPaused: boolean;
  /** The commands that wait for the end of its pause. */
  readonly waiting: (() => void)[];
  /** Set once it is told to stop. */
  stopping?: Stopping;
}

interface Stopping {
  /** Set for a failure. */
  readonly reason: string | undefined;
  readonly beganMs: number;
  readonly graceMs: number | undefined;
  /** What its stop signal still waits for. */
  readonly awaited: Set<"hook" | "turn">;
}

const duration = (ms: number): string => formatUs(Math.round(ms / 1_000) * 1_000_000);

export class RunningContainer {
  readonly spec: PodContainer;
  instance: Instance | undefined;
  starts = 0;
  /** Whether it has done its work, and is not started again. */
  hasCompleted = false;
  /** Whether any of its starts has got past its startup probe. */
  hasStarted = false;
  /** When its latest back-off ends, on the clock of `nowUs`. */
  restartsAtUs = 0;
  private readonly pod: PodContext;
  private backoff = new Backoff();
  /** Whether a fault that has killed it still lasts. */
  private isHeld = false;
  private isRestartDue = false;
  private isDeleted = false;
  /** Whether it has failed, and is not started again. */
  private staysDown = false;
  private lastEnd = "";

  constructor(spec: PodContainer, pod: PodContext) {
    this.spec = spec;
    this.pod = pod;
  }

  /** Why it is not ready, in the words of `kubectl describe`. */
  get problem(): string {
    const { instance, spec } = this;
    const subject = `the ${spec.kind === "init" ? "init " : ""}container ${spec.name}`;
    if (instance === undefined && this.starts === 0) return `${subject} has not started`;
    if (this.staysDown) return `${subject} ${this.lastEnd}`;
    if (instance === undefined)
      return `${subject} is in a restart back-off after ${countOf(this.starts, "start")}; it last ${this.lastEnd}`;
    if (spec.kind === "init") return `${subject} has not finished`;
    if (instance.phase === "hook") return `the postStart hook of ${subject} has not finished`;
    const kind = instance.phase === "starting" ? "startup" : "readiness";
    const problem = instance.probers[kind]?.problem;
    const restarts = this.starts > 1 ? `; it has had ${countOf(this.starts - 1, "restart")}, and last ${this.lastEnd}` : "";
    return `the ${kind} probe of ${subject} ${problem === undefined ? "has not succeeded yet" : `failed: ${problem}`}${restarts}`;
  }

  start(): void {
    const { pod, spec } = this;
    this.isRestartDue = false;
    if (this.starts++ > 0) pod.host.life?.onContainerRestart();
    this.log("started", this.starts === 1 ? "starts" : "restarts");
    const process = pod.createProcess(spec, (exit) => this.onExit(exit));
    const instance: Instance = {
      process,
      startedMs: pod.host.elapsed(),
      probers: {},
      phase: "hook",
      isReady: false,
      isPaused: false,
      waiting: [],
    };
    this.instance = instance;
    process.start();
    if (spec.postStart === undefined) this.beginProbes(instance);
    else this.runHook("postStart", spec.postStart, instance, undefined, (isOk) => this.afterPostStart(instance, isOk));
  }

  /** A fault ends it, and keeps it down until `release`. */
  kill(): void {
    const { instance } = this;
    if (instance === undefined) return;
    this.isHeld = true;
    this.log("killed", "is killed");
    this.remove(instance);
    this.lastEnd = "was killed";
    this.scheduleRestart(instance);
  }

  release(): void {
    this.isHeld = false;
    this.restartIfDue();
  }

  setPaused(isPaused: boolean): void {
    const { instance } = this;
    if (instance === undefined) return;
    instance.isPaused = isPaused;
    if (!isPaused) for (const work of instance.waiting.splice(0)) work();
  }

  /** Its pod is deleted: it is stopped and not restarted, and only its readiness is still probed. A sidecar's signal waits for `onTurn`. */
  onDeletion(graceMs: number | undefined): void {
    this.isDeleted = true;
    this.instance?.probers.startup?.stop();
    this.instance?.probers.liveness?.stop();
    this.stop(graceMs);
  }

  /** The containers that must stop before it have done so. */
  onTurn(): void {
    if (this.instance !== undefined) this.signalAfter("turn", this.instance);
  }

  /** Runs its preStop hook, sends its stop signal, and kills it after `graceMs` in all. Without that, a fault does the last. */
  private stop(graceMs: number | undefined, reason?: string): void {
    const { instance, spec, pod } = this;
    if (instance === undefined || instance.stopping !== undefined) return;
    instance.stopping = { reason, graceMs, beganMs: pod.host.elapsed(), awaited: new Set(["hook", "turn"]) };
    if (spec.kind !== "sidecar" || !this.isDeleted) this.onTurn();
    else if (graceMs !== undefined) this.whileRunning(instance, graceMs, () => this.onTurn());
    if (spec.preStop === undefined || graceMs === 0) this.signalAfter("hook", instance);
    else this.runHook("preStop", spec.preStop, instance, graceMs, () => this.signalAfter("hook", instance));
  }

  /** Sends the stop signal, if this was the last thing that it waited for. */
  private signalAfter(what: "hook" | "turn", instance: Instance): void {
    const { awaited, beganMs, graceMs } = instance.stopping!;
    if (!awaited.delete(what) || awaited.size > 0) return;
    instance.process.terminate();
    if (graceMs === undefined) return;
    const leftMs = Math.max(minGraceMs, beganMs + graceMs - this.pod.host.elapsed());
    this.whileRunning(instance, leftMs, () => this.killOverdue(instance, graceMs));
  }

  private killOverdue({ process, isPaused }: Instance, graceMs: number): void {
    const { host } = this.pod;
    // A program that a fault has paused is not to blame.
    const cause = isPaused ? undefined : process.describeStop();
    if (cause !== undefined) warnOfKill(host, graceMs, cause, this.spec.name);
    const detail = cause === undefined ? "" : `: ${cause}`;
    this.log("overdue", `is killed, because it still runs after its grace period of ${duration(graceMs)}${detail}`);
    this.onExit(killed);
  }

  private afterPostStart(instance: Instance, isOk: boolean): void {
    if (isOk) this.beginProbes(instance);
    else this.stop(this.pod.spec.graceMs, "its postStart hook failed");
    this.pod.sync();
  }

  private runHook(
    name: string,
    action: Action,
    instance: Instance,
    timeoutMs: number | undefined,
    then: (isOk: boolean) => void,
  ): void {
    this.perform(action, instance, { timeoutMs, isHook: true }, ({ problem }) => {
      this.logOf(
        problem === undefined ? "hook" : "hook-failed",
        `the ${name} hook of the container ${this.spec.name} ${problem === undefined ? "succeeds" : `failed: ${problem}`}`,
      );
      if (problem !== undefined && !instance.isPaused)
        warnOfFailedHook(this.pod.host, `${name} hook of the container ${this.spec.name}`, problem);
      then(problem === undefined);
    });
  }

  private perform(
    action: Action,
    instance: Instance,
    { timeoutMs, isHook }: { readonly timeoutMs: number | undefined; readonly isHook: boolean },
    then: (outcome: Outcome) => void,
  ): void {
    const { host, loop } = this.pod;
    function withProcess(work: (process: ExecutableProcess) => void): void {
      if (instance.isPaused) instance.waiting.push(() => work(instance.process));
      else work(instance.process);
    }
    perform(action, { host, loop, tls: () => this.pod.tls, isHook, withProcess }, timeoutMs, (outcome) => {
      if (this.instance === instance) then(outcome);
    });
  }

  private beginProbes(instance: Instance): void {
    const { startupProbe } = this.spec;
    instance.phase = "starting";
    if (startupProbe === undefined) this.onStarted(instance);
    else if (!this.isDeleted)
      this.watch(instance, "startup", startupProbe, ({ problem }) => {
        instance.probers.startup!.stop();
        if (problem === undefined) this.onStarted(instance);
        else this.stopAfterProbe("startup", startupProbe, problem);
      });
  }

  private onStarted(instance: Instance): void {
    const { readinessProbe, livenessProbe, kind } = this.spec;
    instance.phase = "started";
    instance.isReady = readinessProbe === undefined && kind !== "init";
    this.hasStarted = true;
    if (readinessProbe !== undefined)
      this.watch(instance, "readiness", readinessProbe, ({ problem }) => {
        instance.isReady = problem === undefined;
      });
    if (livenessProbe !== undefined && !this.isDeleted)
      this.watch(instance, "liveness", livenessProbe, ({ problem }) => {
        if (problem === undefined) return;
        instance.probers.liveness!.stop();
        this.stopAfterProbe("liveness", livenessProbe, problem);
      });
  }

  private watch(instance: Instance, kind: keyof Instance["probers"], probe: Probe, onResult: (outcome: Outcome) => void): void {
    const { pod } = this;
    const options = {
      loop: pod.loop,
      nowMs: () => pod.host.elapsed(),
      podStartedMs: pod.startedMs,
      containerStartedMs: instance.startedMs,
      perform: ({ action, timeoutMs }: Probe, then: (outcome: Outcome) => void) =>
        this.perform(action, instance, { timeoutMs, isHook: false }, then),
      onResult(outcome: Outcome): void {
        onResult(outcome);
        pod.sync();
      },
    };
    // The kubelet asks for readiness as soon as it sees that the container runs.
    if (kind !== "readiness") instance.probers[kind] = new Prober(probe, options, false);
    else
      this.whileRunning(instance, pod.reactionMs(), () => {
        instance.probers[kind] = new Prober(probe, options, true);
      });
  }

  private stopAfterProbe(kind: string, { failureThreshold, graceMs }: Probe, problem: string): void {
    const failure = `${kind} probe failed${failureThreshold > 1 ? ` ${failureThreshold} times in a row` : ""}: ${problem}`;
    this.log("probe-failed", `is stopped, because its ${failure}`);
    this.stop(graceMs ?? this.pod.spec.graceMs, `its ${failure}`);
  }

  private onExit(exit: Exit): void {
    const { pod, spec } = this;
    const instance = this.instance!;
    const { process, startedMs, stopping } = instance;
    this.remove(instance);
    const isTask = spec.kind === "init" || (spec.kind === "main" && pod.spec.restartPolicy !== "Always");
    this.hasCompleted = isTask && exit.code === 0 && stopping === undefined;
    const quote = exit.lastLine === undefined ? "" : `: ${exit.lastLine}`;
    this.lastEnd = stopping?.reason ? `was stopped because ${stopping.reason}` : `ended with code ${exit.code}${quote}`;
    if (this.hasCompleted) this.log("completed", "has finished");
    else if (this.isDeleted && exit.code === 0) this.log("stopped", describeExit(exit));
    else {
      const uptimeMs = pod.host.elapsed() - startedMs;
      const known = { container: spec.name, hasListened: process.hasListened, uptimeMs, isSidecar: spec.kind === "sidecar" };
      const stop = { wasTerminating: stopping !== undefined, stopReason: stopping?.reason };
      this.staysDown = pod.host.life?.onContainerExit({ ...exit, ...known, ...stop }) === "failed";
    }
    pod.onExit(spec, exit);
    if (this.hasCompleted || this.isDeleted || this.staysDown)
      pod.loop.after(this.isDeleted ? 0 : pod.reactionMs(), () => pod.sync());
    else this.scheduleRestart(instance);
  }

  private remove(instance: Instance): void {
    this.instance = undefined;
    for (const prober of Object.values(instance.probers)) prober.stop();
    instance.process.kill();
    instance.process.closeFiles();
    this.pod.host.files.evict();
  }

  private scheduleRestart({ startedMs }: Instance): void {
    const { pod } = this;
    const uptimeMs = pod.host.elapsed() - startedMs;
    if (pod.host.life?.resetsBackoff?.(uptimeMs)) this.backoff = new Backoff();
    const backoffMs = this.backoff.onExit(uptimeMs);
    if (backoffMs > 0) this.log("back-off", `waits ${duration(backoffMs)} for its restart (back-off)`);
    const waitMs = backoffMs + pod.reactionMs();
    this.restartsAtUs = pod.nowUs() + 1_000 * waitMs;
    pod.loop.after(0, () => pod.sync());
    pod.loop.after(waitMs, () => {
      this.isRestartDue = true;
      this.restartIfDue();
    });
  }

  private restartIfDue(): void {
    if (this.isHeld || this.isDeleted || !this.isRestartDue) return;
    this.start();
    this.pod.sync();
  }

  private whileRunning(instance: Instance, afterMs: number, work: () => void): void {
    this.pod.loop.after(afterMs, () => (this.instance === instance ? work() : undefined));
  }

  private log(change: PlatformChange, predicate: string): void {
    const { kind, name } = this.spec;
    this.logOf(change, `the ${kind === "init" ? "init " : ""}container ${name} ${predicate}`);
  }

  private logOf(change: PlatformChange, line: string): void {
    const { kind, name } = this.spec;
    this.pod.host.ctx.logEvent(line, { kind: "platform", change, container: name, isInit: kind === "init" });
  }
}
