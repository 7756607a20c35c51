/** Runs a container's health check until it has a result. Compose acts on health only at the start, and each check costs processes. */

import type { ExecutableProcess } from "../../executables/process.ts";
import { describeExit, type ProcessHost } from "../../machine/process.ts";
import type { HealthCheck } from "./spec.ts";

/** The longest pause between checks that no other service waits for, in ms. Waiting out their interval would only make runs longer. */
const quickIntervalMs = 2_000;

export interface Health {
  state: "starting" | "healthy" | "unhealthy";
  /** What its latest check did, as in "exits with code 1". */
  problem?: string;
}

/** Keeps `health` up to date. `isAwaited`: whether the start of another service depends on the time of the result. */
export function watchHealth(
  process: ExecutableProcess,
  host: ProcessHost,
  check: HealthCheck,
  isAwaited: boolean,
  health: Health,
): void {
  const graceEndMs = host.elapsed() + check.startPeriodMs;
  let failures = 0;
  function schedule(): void {
    const intervalMs = host.elapsed() < graceEndMs ? check.startIntervalMs : check.intervalMs;
    process.after(isAwaited ? intervalMs : Math.min(intervalMs, quickIntervalMs), run);
  }
  function onFailure(problem: string): void {
    health.problem = problem;
    if (host.elapsed() >= graceEndMs) failures++;
    if (failures < check.retries || host.elapsed() < graceEndMs + (check.retries - 1) * check.intervalMs) schedule();
    else health.state = "unhealthy";
  }
  function run(): void {
    let hasEnded = false;
    let hasTimedOut = false;
    const spawned = process.spawn({
      argv: check.argv,
      isQuiet: true,
      onExit(exit) {
        hasEnded = true;
        const result = hasTimedOut ? "times out" : (exit.limit ?? [describeExit(exit), exit.lastLine].filter(Boolean).join(": "));
        host.log(`its health check ${result}`);
        if (exit.code === 0) health.state = "healthy";
        else onFailure(result);
      },
    });
    process.after(check.timeoutMs, () => {
      hasTimedOut = true;
      if (!hasEnded) spawned.kill();
    });
  }
  schedule();
}
