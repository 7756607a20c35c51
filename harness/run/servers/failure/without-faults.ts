/** Finds out which of a failure's log lines its servers print anyway, by running its plan without the faults. */

import { parseLogLine } from "../../../text/log-lines.ts";
import type { Prepared } from "../../prepared.ts";
import type { TracedRun } from "../../run.ts";
import { record } from "../../simulate.ts";

/** Sets `patternsWithoutFaults`, unless a control run has. That takes a run, which is made only if a warning or an error has been logged since the first fault. */
export function withPatternsWithoutFaults(prepared: Prepared, run: TracedRun): TracedRun {
  if (run.violation === undefined || run.story !== "servers" || !prepared.world.repeats) return run;
  if (run.patternsWithoutFaults !== undefined) return run;
  const first = run.trace.findIndex((one) => one.kind === "fault" && one.fault !== "bias");
  const isProblem = (line: string): boolean => ["warning", "error"].includes(parseLogLine(line).level ?? "");
  if (first < 0 || !run.trace.slice(first).some((one) => one.kind === "log" && isProblem(one.message))) return run;
  const plan = { ...run.plan, faults: run.plan.faults.filter(({ fault }) => fault === "bias") };
  const { activity, stop } = record(prepared, run.seed, { plan, reuses: "boot" });
  // A run that has ended early lacks lines for that reason.
  return activity === undefined || stop !== undefined ? run : { ...run, patternsWithoutFaults: activity.logPatterns };
}
