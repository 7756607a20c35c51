/** Runs the `post_start` and `pre_stop` hooks of a service, one after the other and beside its first process, as Compose does. */

import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { StopOrder } from "../../../sim/servers/machine.ts";
import type { ExecutableProcess } from "../../executables/process.ts";
import type { SpawnedExit } from "../../executables/tasks/spawned.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { describeResult } from "../common/commands.ts";
import type { RunView } from "../common/platform.ts";
import { warnOfFailedHook, warnOfKill } from "../common/stop-warnings.ts";
import type { Hook, Lifecycle } from "./spec.ts";

/** An operator would repeat a start that a fault has broken. */
const retryMs = 1_000;
/** Compose waits for a `pre_stop` hook without a limit, and an operator about this long. */
const longestHooksMs = 60_000;

/** How far the hooks of one container have come. It outlives the container's restarts. */
export interface HookProgress {
  /** How many have succeeded. */
  succeeded: number;
  /** Whether a failure may still be due to a fault. */
  mayRetry: boolean;
}

function reportHook(host: ProcessHost, hook: string, exit: SpawnedExit): void {
  const result = describeResult(exit);
  host.ctx.logEvent(`its ${hook} ${result}`, { kind: "platform", change: exit.code === 0 ? "hook" : "hook-failed" });
  if (exit.code !== 0) warnOfFailedHook(host, hook, result);
}

/** Runs the hooks that have yet to succeed, unless the container ends first. A failure that no fault explains ends the run, as it ends `compose up`. */
export function runHooks(process: ExecutableProcess, host: ProcessHost, hooks: readonly Hook[], progress: HookProgress): void {
  const hook = hooks[progress.succeeded];
  if (hook === undefined) return;
  const runNext = (): void => runHooks(process, host, hooks, progress);
  process.after(0, () =>
    process.spawn({
      ...hook,
      onExit(exit) {
        const result = describeResult(exit);
        reportHook(host, `post_start hook ${hook.argv[0]}`, exit);
        if (exit.code === 0) {
          progress.succeeded++;
          runNext();
        } else if (host.ctx.isCalm || !progress.mayRetry) {
          const when = host.ctx.isCalm ? "" : "after the faults have ended, ";
          host.escaped(new CannotHostError(`${when}the post_start hook ${hook.argv[0]} of ${host.id} ${result}`));
        } else process.after(retryMs, runNext);
      },
    }),
  );
}

/** See `longestStopUs` of MachineNode. */
export function longestStopUsOf({ preStop, graceMs }: Lifecycle): number {
  return Math.round(1_000 * (graceMs + (preStop.length > 0 ? longestHooksMs : 0)));
}

/** One orderly stop of a running container. */
export class OrderlyStop {
  private readonly process: ExecutableProcess;
  private readonly host: ProcessHost;
  private readonly spec: Lifecycle;
  private readonly order: StopOrder;
  private readonly view: RunView;
  /** When the simulator kills the container, in µs. */
  private readonly deadlineUs: number;

  constructor(process: ExecutableProcess, host: ProcessHost, spec: Lifecycle, order: StopOrder, view: RunView) {
    this.process = process;
    this.host = host;
    this.spec = spec;
    this.order = order;
    this.view = view;
    this.deadlineUs = view.graceEndsUs(host.id) ?? Number.POSITIVE_INFINITY;
  }

  /** Returns false if the container has to be killed now. Only Compose runs hooks, and at a reboot the engine stops the container by itself. */
  begin(isReboot: boolean): boolean {
    if (this.spec.preStop.length === 0) return this.process.terminate();
    if (isReboot) this.beginGrace();
    else this.runHook(0);
    return true;
  }

  /** Called when the container has ended in any way. */
  onEnd(): void {
    if (this.order.usesOwnGrace && this.view.nowUs() >= this.deadlineUs) this.reportKill();
  }

  /** The stop signal follows the last hook, or the first that fails. */
  private runHook(index: number): void {
    const { process, host, spec } = this;
    const hook = spec.preStop[index];
    if (hook === undefined) {
      this.beginGrace();
      return;
    }
    const onExit = (exit: SpawnedExit): void => {
      reportHook(host, `pre_stop hook ${hook.argv[0]}`, exit);
      this.runHook(exit.code === 0 ? index + 1 : spec.preStop.length);
    };
    process.after(0, () => process.spawn({ ...hook, onExit }));
  }

  private beginGrace(): void {
    this.process.terminate();
    if (!this.order.usesOwnGrace) return;
    this.process.after(this.spec.graceMs, () => {
      this.reportKill();
      this.process.forceExit();
    });
  }

  /** A program that a fault has paused is not to blame. */
  private reportKill(): void {
    const { host, spec } = this;
    if (this.view.isPaused(host.id)) return;
    const cause = this.process.describeStop();
    if (cause === undefined) {
      if (spec.preStop.length > 0) warnOfFailedHook(host, "pre_stop hook", "did not end, so the container was killed");
      return;
    }
    warnOfKill(host, spec.graceMs, cause);
    host.ctx.logEvent(`is killed after its grace period: ${cause}`, { kind: "platform", change: "overdue" });
  }
}
