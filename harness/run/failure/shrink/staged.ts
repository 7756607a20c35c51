/** Shrinks an upgrade under a workload with a script. Its plan is long, its times mean nothing, and judging a candidate takes several runs. */

import type { PlannedOperation, Workload } from "../../../workloads/workload.ts";
import { reduceList, removeChunks } from "./lists.ts";
import type { Search } from "./search.ts";

/** The most candidates that are tried. */
export const stagedBudget = 24;

/** These operations with those whose responses they use, in the order of `all`. */
function withSources(
  workload: Workload,
  all: readonly PlannedOperation[],
  wanted: readonly PlannedOperation[],
): PlannedOperation[] {
  const ids = new Set(wanted.map(({ id }) => id));
  for (const { id, op } of all.toReversed())
    if (ids.has(id)) for (const source of workload.dataFlow?.(op).uses ?? []) ids.add(source);
  return all.filter(({ id }) => ids.has(id));
}

/** Tries the likeliest short plans first: the failing request, with no write, the first few writes, or all before it. */
export function minimiseStaged(search: Search): void {
  const { workload } = search.prepared;
  const { atUs } = search.run.violation!;
  const ids = new Set(search.trace().flatMap((record) => (record.kind === "invoke" && record.atUs < atUs ? record.op : [])));
  const sent = search.best.plan.operations.filter(({ id }) => ids.has(id));
  const writes = sent.filter(({ op }) => workload.dataFlow?.(op).writes ?? true);
  const repeated = sent.filter(({ op }) => op.f === sent.at(-1)!.op.f);
  [[], writes.slice(0, 1), writes.slice(0, 4), writes, [...writes, ...repeated], sent].some((earlier) =>
    search.accepts(search.with({ operations: withSources(workload, sent, [...earlier, ...sent.slice(-1)]) })),
  );
  search.within(1 / 4, () => removeChunks(search, "faults"));
  for (let before: unknown; before !== search.best && !search.over;) {
    before = search.best;
    search.forgetRejected();
    reduceList(search, "operations");
    reduceList(search, "faults");
  }
}
