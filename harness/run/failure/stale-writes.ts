/** Finds the stale writes that a failure depends on. Each is corrected in a run of its own, and counts if the violation changes with it. */

import { StaleWrites } from "../../sim/index.ts";
import type { Prepared } from "../prepared.ts";
import type { Run, TracedRun } from "../run.ts";
import { runOnce } from "../simulate.ts";
import { sameKind } from "./shrink/search.ts";

/** How many are tried, beginning with the last one before the violation. */
const maxTried = 12;

export function withStaleWrites(prepared: Prepared, run: TracedRun): TracedRun {
  const { violation, trace, seed, plan } = run;
  // Such a run may not end when it is repeated.
  if (violation === undefined || (violation.family === "contract" && violation.code !== "handler-threw")) return run;
  if (!trace.some(({ task }) => task?.continues !== undefined)) return run;
  const runWith = (staleWrites: StaleWrites): Run => {
    try {
      return runOnce(prepared, seed, { plan, trace: true, sites: false, staleWrites });
    } finally {
      staleWrites.release();
    }
  };
  const found = new StaleWrites();
  if (runWith(found).digest !== run.digest) return run;
  const matters = ({ correction }: StaleWrites["all"][number]): boolean => {
    if (correction === undefined) return false;
    const other = runWith(new StaleWrites(correction));
    if (other.violation === undefined) return other.verdict === "valid";
    // Another kind of violation may be due to the correction, since no real run reads a value early.
    return sameKind(other.violation, violation) && other.violation.sentence !== violation.sentence;
  };
  const staleWrites = found.all
    .filter(({ write }) => trace[write.n - 1]!.atUs <= violation.atUs)
    .slice(-maxTried)
    .filter(matters)
    .map(({ write }) => write);
  return staleWrites.length === 0 ? run : { ...run, staleWrites };
}
