/** Words what is left of the faults after the heal, if a server is gone for good. */

import type { TracedRun } from "../../run/run.ts";
import { visible } from "../words/text.ts";

/** 'only "gone: n1" still in effect'. Undefined if every fault ends with the heal. */
export function lastingFaults({ trace }: TracedRun): string | undefined {
  const lasting = trace.flatMap((record) =>
    record.kind === "fault" && record.fault === "gone" && record.phase === "begin" ? `"${visible(record.what)}"` : [],
  );
  return lasting.length === 0 ? undefined : `only ${lasting.join(" and ")} still in effect`;
}

/** Checkers do not know the faults, so one that waits for something after the heal takes all of them to have ended. */
export function withLastingFaults(run: TracedRun, sentence: string): string {
  const { family, atUs } = run.violation!;
  const hasHealed = run.trace.some((record) => record.kind === "heal" && record.atUs <= atUs);
  const left = hasHealed && (family === "liveness" || family === "invariant") ? lastingFaults(run) : undefined;
  return left === undefined ? sentence : `${sentence.replace(/\.?$/, ".")} The heal left ${left}.`;
}
