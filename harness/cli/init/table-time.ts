/** Estimates how long the table of disruptions takes, when the search of `init` has ended before it. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { countOf } from "../../text/count.ts";

export interface Table {
  readonly runs: number;
  /** One start of the stack took this long, in ms. */
  readonly startMs?: number | undefined;
}

/** The dry run and the check of determinism come on top of the table's runs. */
const otherRuns = 2;
/** The rows of a service restart it about so often. */
const restarts = 8;

/** Reads the summary that the search has just written. */
export function finishedRunsIn(project: string): number {
  const file = join(project, "reports", "summary.json");
  if (!existsSync(file)) return 0;
  const { campaigns } = JSON.parse(readFileSync(file, "utf8")) as { campaigns: readonly { runs: number }[] };
  return campaigns[0]?.runs ?? 0;
}

/** Returns a line, or undefined if the table is complete. Starts dominate the cost of some stacks, and requests that of others. */
export function estimateTable({ runs, startMs = 0 }: Table, finishedRuns: number, elapsedMs: number): string | undefined {
  if (finishedRuns >= runs) return undefined;
  const byStartsMs = (runs + otherRuns + restarts) * startMs;
  const byProgressMs = (elapsedMs * (runs + otherRuns)) / (finishedRuns + 1);
  // The trial has also unpacked the images and set up the databases, so the starts give only the upper end.
  const [min, max] = [byProgressMs, Math.max(byStartsMs, byProgressMs)].map((ms) => Math.ceil(ms / 60_000));
  const time = `${min === max ? "" : `${min} to `}${countOf(max!, "minute")}`;
  const start = startMs > 0 ? `the first start took ${Math.ceil(startMs / 1_000)} s, and ` : "";
  const basis = `${start}${finishedRuns} of its ${countOf(runs, "run")} ended in ${Math.ceil(elapsedMs / 1_000)} s`;
  return `the whole table would take roughly ${time} here: ${basis}`;
}
