/** Runs the `post_start` and `pre_stop` hooks of a service, one after the other and beside its first process, as Compose does. */

import type { StopOrder } from "../../../sim/contract/machine.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { ExecutableProcess } from "../../executables/process.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { describeResult } from "../containers/commands.ts";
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
        const change = exit.code === 0 ? "hook" : "hook-failed";
        host.ctx.logEvent(`its post_start hook ${hook.argv[0]} ${result}`, { kind: "platform", change });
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

/** Runs the `pre_stop` hooks, and sends the stop signal after them or after the first that fails. The grace period begins only then. */
export function stopAfterHooks(process: ExecutableProcess, host: ProcessHost, spec: Lifecycle, order: StopOrder, from = 0): void {
  const hook = spec.preStop[from];
  if (hook === undefined) {
    process.terminate();
    if (order.usesOwnGrace) process.after(spec.graceMs, () => process.forceExit());
    return;
  }
  process.after(0, () =>
    process.spawn({
      ...hook,
      onExit(exit) {
        host.ctx.logEvent(`its pre_stop hook ${hook.argv[0]} ${describeResult(exit)}`, {
          kind: "platform",
          change: exit.code === 0 ? "hook" : "hook-failed",
        });
        stopAfterHooks(process, host, spec, order, exit.code === 0 ? from + 1 : spec.preStop.length);
      },
    }),
  );
}
