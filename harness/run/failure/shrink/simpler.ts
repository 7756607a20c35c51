/** Simplifies parts: gives faults fewer targets or smaller numbers, merges faults, and simplifies operations. */

import type { Json, PlannedFault } from "../../../faults/fault.ts";
import { clusterOf } from "../../../scenario/index.ts";
import { isMaintenance } from "../../../workloads/servers/maintenance.ts";
import type { Op } from "../../../workloads/workload.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import { shrinkNumber } from "./numbers.ts";
import type { Search } from "./search.ts";

/** Resets the protocol's options to the scenario's values: all at once, or one by one. */
export function resetOptions(search: Search): void {
  const { options, ...usual } = search.best.plan;
  if (options === undefined || search.accepts({ ...search.best, plan: usual })) return;
  for (const [name, value] of Object.entries(search.best.scenario.options)) {
    const { options: generated = {} } = search.best.plan;
    if (JSON.stringify(generated[name]) !== JSON.stringify(value))
      search.accepts(search.with({ options: { ...generated, [name]: value } }));
  }
}

export function simplerFaults(search: Search): void {
  const cluster = clusterOf(search.best.scenario, search.catalogue);
  for (const { id } of search.best.plan.faults) {
    for (let simpler = true; simpler;) {
      const planned = search.fault(id)!;
      const variants = search.prepared.faults.get(planned.fault)!.simpler(planned.params, cluster);
      simpler = variants.some((variant) =>
        search.once(`${id} ${JSON.stringify(variant)}`, search.withFault({ ...planned, ...variant })),
      );
    }
    const { forUs } = search.fault(id)!;
    if (forUs !== undefined && search.firstTime(`less of ${id}`))
      shrinkNumber(search, forUs, 1_000, (us) => search.withFault({ ...search.fault(id)!, forUs: us }));
  }
}

/** Merges faults of the same type into one that spans them all. */
export function mergeFaults(search: Search): void {
  for (let again = true; again;) {
    again = false;
    const { faults } = search.best.plan;
    for (const [i, first] of faults.entries()) {
      const second = faults.slice(i + 1).find((other) => canMerge(first, other));
      if (second === undefined) continue;
      const endUs = Math.max(first.atUs + first.forUs!, second.atUs + second.forUs!);
      const one = { ...first, forUs: endUs - first.atUs };
      const others = faults.filter(({ id }) => id !== second.id).map((fault) => (fault.id === first.id ? one : fault));
      if (!search.once(`${first.id} and ${second.id}`, search.with({ faults: others }))) continue;
      again = true;
      break;
    }
  }
}

function canMerge(first: PlannedFault, second: PlannedFault): boolean {
  const timed = ({ forUs, moment }: PlannedFault): boolean => forUs !== undefined && moment === undefined;
  return first.fault === second.fault && first.atUs <= second.atUs && timed(first) && timed(second);
}

/** Extends faults to start earlier and last until the heal. A failure that needs no exact timing survives more changes. */
export function widenFaults(search: Search): void {
  for (const { id } of search.best.plan.faults) {
    const { forUs, moment, atUs } = search.fault(id)!;
    if (forUs === undefined || moment !== undefined) continue;
    const { healAtUs } = search.best.plan;
    for (const fromUs of [0, Math.floor(atUs / 2), atUs]) {
      if (search.accepts(search.withFault({ ...search.fault(id)!, atUs: fromUs, forUs: healAtUs - fromUs }))) break;
    }
  }
}

/** Only occurrences of a moment below this number are tried. */
const laterThanSoon = 4;

/**
 * Moves a fault to an earlier occurrence of its moment, and removes an operation that may have caused an occurrence before it.
 */
export function triggerFaultsEarlier(search: Search): void {
  for (const { id } of search.best.plan.faults) {
    const { moment } = search.fault(id)!;
    if (moment === undefined) continue;
    for (let nth = 1; nth < Math.min(moment.nth, laterThanSoon); nth++) {
      const fault = { ...search.fault(id)!, moment: { ...moment, nth } };
      const found = search.best.plan.operations.some((gone) => {
        const operations = search.best.plan.operations.filter((operation) => operation !== gone);
        const { plan } = search.withFault(fault);
        // With one operation less the work ends earlier, so the heal may have to be earlier too.
        const lastUs = operations.at(-1)?.atUs ?? 0;
        return [plan.healAtUs, Math.ceil((plan.healAtUs + lastUs) / 2)].some((healAtUs) =>
          search.accepts(search.with({ ...plan, operations, healAtUs })),
        );
      });
      if (found) break;
    }
  }
}

export function simplerOperations(search: Search): void {
  for (const { id } of search.best.plan.operations) {
    const planned = search.operation(id)!;
    if (isMaintenance(planned.op)) continue;
    search.prepared.workload.simpler(planned.op).some((op) => search.accepts(search.withOperation({ ...planned, op })));
    shrinkValues(search, id);
  }
  // Other names and numbers may be none that the user's arbitraries generate.
  if (search.best.plan.operations.some(({ origin }) => origin !== undefined)) return;
  // A story finds the statements of a job by its number, so that must stay unlike other numbers.
  if (search.prepared.workload.facts !== undefined) return;
  // The operations of a script refer to each other, so their fields cannot be renamed one by one.
  if (search.prepared.workload.script === undefined) plainNames(search);
}

/** Follows fast-check's search for the smallest values of one operation. */
function shrinkValues(search: Search, id: string): void {
  for (let isSmaller = true; isSmaller;) {
    isSmaller = false;
    for (const candidate of search.prepared.workload.shrinkValues?.(search.operation(id)!) ?? []) {
      isSmaller = search.accepts(search.withOperation(candidate));
      if (isSmaller || search.over) break;
    }
  }
}

/** Simplifies the keys and values of operations: uses fewer distinct strings, and renumbers integers from 1. */
function plainNames(search: Search): void {
  const names = [...new Set(search.best.plan.operations.flatMap(({ op }) => Object.keys(op)))].filter((name) => name !== "f");
  for (const name of names) {
    const values = [...new Set(search.best.plan.operations.map(({ op }) => op[name]))];
    if (values.every((value) => typeof value === "string") && values.length > 1 && mayShare(search, name)) {
      const [first] = [...values].sort();
      search.accepts(renameValues(search, name, () => first));
    }
    // A number that the scenario sets is an amount, and correct code need not cope with a lease of 1 ms.
    const isAmount = Object.hasOwn(Object(search.best.scenario.workload.settings), name);
    if (!isAmount && values.every((value) => typeof value === "number" && Number.isInteger(value))) {
      const places = new Map(values.map((value, i) => [value, i + 1]));
      if (values.some((value) => places.get(value) !== value))
        search.accepts(renameValues(search, name, (value) => places.get(value)));
    }
  }
}

/**
 * Whether the remaining operations may all have the same value in this field. If a workload has never repeated it among operations of one
 * kind, such as the name of a `create`, its model may rely on that.
 */
function mayShare({ best, original }: Search, name: string): boolean {
  const valuesOf = (plan: Plan, kind: string): unknown[] =>
    plan.operations.flatMap(({ op }) => (op.f === kind && Object.hasOwn(op, name) ? [op[name]] : []));
  return best.plan.operations.every(({ op }) => {
    const generated = valuesOf(original.plan, op.f);
    return valuesOf(best.plan, op.f).length < 2 || new Set(generated).size < generated.length;
  });
}

function renameValues(search: Search, name: string, to: (value: unknown) => unknown): ReturnType<Search["with"]> {
  const operations = search.best.plan.operations.map((planned) => {
    if (!Object.hasOwn(planned.op, name)) return planned;
    return { ...planned, op: { ...planned.op, [name]: to(planned.op[name]) as Json } as Op };
  });
  return search.with({ operations });
}
