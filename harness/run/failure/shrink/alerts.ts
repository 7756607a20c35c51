/**
 * Shrinks the violation of an alert: its faults, their lengths, and the end of the run. The traffic and the cluster stay as they are, as
 * every rule misses what too few requests show, and that would be another story.
 */

import { reduceList } from "./lists.ts";
import { shrinkNumber } from "./numbers.ts";
import type { Candidate, Search } from "./search.ts";

export function minimiseAlert(search: Search): void {
  const { evaluateMs } = search.best.scenario.observe!;
  const stepUs = evaluateMs * 1_000;
  const untilUs = (healAtUs: number): Candidate => {
    const { operations, faults } = search.best.plan;
    const isEarlier = ({ atUs }: { readonly atUs: number }): boolean => atUs < healAtUs;
    return search.with({ operations: operations.filter(isEarlier), faults: faults.filter(isEarlier), healAtUs });
  };
  const cutEnd = (): void => {
    const minUs = (Math.floor(search.run.violation!.atUs / stepUs) + 2) * stepUs;
    if (minUs >= search.best.plan.healAtUs || search.accepts(untilUs(minUs))) return;
    shrinkNumber(search, search.best.plan.healAtUs, minUs, untilUs, 4 * stepUs);
  };
  // First, as it makes every later run shorter.
  cutEnd();
  reduceList(search, "faults");
  for (const { id, forUs, atUs, moment } of search.best.plan.faults.slice(0, 3)) {
    const changed = (change: object): Candidate => search.withFault({ ...search.fault(id)!, ...change });
    if (moment === undefined) search.accepts(changed({ atUs: Math.round(atUs / stepUs) * stepUs }));
    if (forUs !== undefined) shrinkNumber(search, forUs, stepUs, (us) => changed({ forUs: us }), stepUs);
  }
  cutEnd();
}
