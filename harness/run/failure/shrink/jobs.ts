/** The first cuts for `jobs` with `effects`, where a violation names one job, and the other jobs seldom matter. */

import { removeIrrelevantParts } from "./lists.ts";
import type { Search } from "./search.ts";

/** Whether the violation is about the effects of one job. Each run then starts a library and its database, and may wait for a lease. */
export function hasFailingJob({ prepared, run }: Search): boolean {
  return prepared.workload.facts !== undefined && run.violation!.data?.["job"] !== undefined;
}

/** Tries the failing job alone. A fault that has waited for the nth step of any job must then strike the first. */
export function keepFailingJob(search: Search): void {
  removeIrrelevantParts(search);
  const { operations, faults } = search.best.plan;
  const own = operations.filter(({ op }) => String(op["job"]) === search.run.violation!.data!["job"]);
  if (own.length === 0) return;
  const atFirst = faults.map((fault) => (fault.moment === undefined ? fault : { ...fault, moment: { ...fault.moment, nth: 1 } }));
  search.accepts(search.with({ operations: own, faults: atFirst }));
}
