/** Counts operations by their kind, to find a kind that never succeeds. No check can judge the results of such a kind. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Observation } from "../../observations/observation.ts";
import type { Workload } from "../../workloads/workload.ts";

/** For each `f`: how many operations were sent, and how many of them succeeded. */
export type KindCounts = readonly (readonly [kind: string, sent: number, ok: number])[];

/** Fewer operations may all have met a fault. */
const minSent = 20;

export function countKinds(history: readonly RecordedOperation[], workload?: Pick<Workload, "kindsOf">): KindCounts {
  const kinds = history.flatMap((one) => workload?.kindsOf?.(one) ?? [[one.input.f, one.outcome === "ok"] as const]);
  return sumKinds(kinds.map(([kind, hasSucceeded]) => [kind, 1, hasSucceeded ? 1 : 0]));
}

/** Has one entry for each kind, in alphabetical order. */
export function sumKinds(counts: KindCounts): KindCounts {
  const sums = new Map<string, [string, number, number]>();
  for (const [kind, sent, ok] of counts) {
    const sum = sums.get(kind) ?? [kind, 0, 0];
    sum[1] += sent;
    sum[2] += ok;
    sums.set(kind, sum);
  }
  return [...sums.values()].sort(([a], [b]) => (a < b ? -1 : 1));
}

export function neverSucceeded(counts: KindCounts): Observation[] {
  return counts
    .filter(([, sent, ok]) => sent >= minSent && ok === 0)
    .map(([kind, sent]) => ({
      code: "operation-never-succeeded",
      text: `the operation "${kind}" was sent ${sent} times and never succeeded, so no result of it was checked`,
      place: kind,
    }));
}
