/** Runs a container's health check. Compose acts on health only at the start, but a check may have effects of its own. */

import type { ExecutableProcess } from "../../executables/process.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { describeResult } from "../common/commands.ts";
import type { HealthCheck } from "./spec.ts";

/** The longest pause between checks that no other service waits for, in ms. Waiting out their interval would only make runs longer. */
const quickIntervalMs = 2_000;

export interface Health {
  state: "starting" | "healthy" | "unhealthy";
  /** What its latest check did, as in "exits with code 1". */
  problem?: string;
}

/** The checks of one process. Each method must be called inside a handler. */
export class HealthWatch {
  /** Whether a check of this process has succeeded. */
  hasPassed = false;
  /** Whether checks go on after one has succeeded. */
  private isContinuous = false;
  private isRunning = false;
  private lastResult: string | undefined;
  private readonly process: ExecutableProcess;
  private readonly host: ProcessHost;
  private readonly check: HealthCheck;
  private readonly graceEndMs: number;

  constructor(process: ExecutableProcess, host: ProcessHost, check: HealthCheck) {
    this.process = process;
    this.host = host;
    this.check = check;
    this.graceEndMs = host.elapsed() + check.startPeriodMs;
  }

  /** At the first start: keeps `health` up to date. `isAwaited`: whether the start of another service depends on the time of the result. */
  awaitResult(health: Health, isAwaited: boolean, failures = 0): void {
    const { host, check, graceEndMs } = this;
    this.isRunning = true;
    this.runAfter(isAwaited ? this.intervalMs : Math.min(this.intervalMs, quickIntervalMs), (result, isOk) => {
      host.ctx.logEvent(`its health check ${result}`, { kind: "platform", change: isOk ? "ready" : "unhealthy" });
      this.lastResult = result;
      if (isOk) {
        health.state = "healthy";
        this.goOn(true);
        return;
      }
      health.problem = result;
      const counted = failures + Number(host.elapsed() >= graceEndMs);
      const isEarly = host.elapsed() < graceEndMs + (check.retries - 1) * check.intervalMs;
      if (counted < check.retries || isEarly) this.awaitResult(health, isAwaited, counted);
      else {
        health.state = "unhealthy";
        this.isRunning = false;
      }
    });
  }

  /** Checks at the container's own interval until a check succeeds, and with `isContinuous` until the process ends. */
  watch(isContinuous: boolean): void {
    this.isContinuous = isContinuous;
    if (!this.isRunning) this.goOn(false);
  }

  private get intervalMs(): number {
    return this.host.elapsed() < this.graceEndMs ? this.check.startIntervalMs : this.check.intervalMs;
  }

  private goOn(hasSucceeded: boolean): void {
    this.isRunning = !hasSucceeded || this.isContinuous;
    if (!this.isRunning) return;
    this.runAfter(hasSucceeded ? this.check.intervalMs : this.intervalMs, (result, isOk) => {
      if (result !== this.lastResult)
        this.host.ctx.logEvent(`its health check ${result}`, { kind: "platform", change: isOk ? "ready" : "unhealthy" });
      this.lastResult = result;
      this.goOn(isOk);
    });
  }

  private runAfter(delayMs: number, onResult: (result: string, isOk: boolean) => void): void {
    const { process, check } = this;
    process.after(delayMs, () => {
      let hasEnded = false;
      let hasTimedOut = false;
      const spawned = process.spawn({
        argv: check.argv,
        isQuiet: true,
        belongsToContainer: true,
        onExit: (exit) => {
          hasEnded = true;
          this.hasPassed ||= exit.code === 0;
          onResult(hasTimedOut ? "times out" : describeResult(exit), exit.code === 0);
        },
      });
      process.after(check.timeoutMs, () => {
        hasTimedOut = true;
        if (!hasEnded) spawned.kill();
      });
    });
  }
}
