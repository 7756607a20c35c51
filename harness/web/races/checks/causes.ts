/** Finds the cause of a race: the two places in a request between which the other request must not come. */

import type { Activity, Preemption, RequestStep } from "../../../check/checkers/instruments.ts";
import { isSuccess } from "../call.ts";
import type { Difference } from "../compare/generated-values.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";

/** A step or a statement. */
export interface Access {
  readonly verb: string;
  readonly reads?: readonly string[] | undefined;
  readonly writes?: readonly string[] | undefined;
}

/** A request used `table` at `first`, the other request came in between at `other`, and the first went on to write at `second`. */
export interface Conflict<Item> {
  readonly table: string;
  readonly first: Item;
  readonly other: Item;
  readonly second: Item;
}

/** Each conflict as a text that is equal for the same places, and the tables that differ from a serial ordering. */
export interface Cause {
  readonly conflicts: readonly string[];
  readonly tables: readonly string[];
  /** The check that both requests have passed, although one fails it in every serial ordering. */
  readonly bypassedCheck?: string | undefined;
  /** The statements of the held request, and those among them that write what differs. */
  readonly wrongWrites?: string | undefined;
}

const touches = ({ reads = [], writes = [] }: Access, table: string): boolean => reads.includes(table) || writes.includes(table);
/** A SELECT lists the rows that it locks as written. */
const changes = ({ verb, writes = [] }: Access): readonly string[] => (verb === "COMMIT" || verb === "SELECT" ? [] : writes);

/**
 * One conflict for each table. `before` and `after`: what the held request did around the hold. Reads that the other request has outdated
 * are preferred to writes that it has met, and among those the ones in `differing` tables.
 */
export function conflictsOf<Item extends Access>(
  before: readonly Item[],
  others: readonly Item[],
  after: readonly Item[],
  differing: readonly string[] = [],
): Conflict<Item>[] {
  const [own, foreign] = [before, others].map((items) => items.filter(({ verb }) => verb !== "COMMIT")) as [Item[], Item[]];
  const all = [...new Set(own.flatMap(({ reads = [], writes = [] }) => [...reads, ...writes]))].flatMap((table) => {
    const first = own.findLast((one) => touches(one, table))!;
    const isWrite = (one: Item): boolean => changes(one).includes(table);
    const other = foreign.find(isWrite) ?? (isWrite(first) ? foreign.find((one) => touches(one, table)) : undefined);
    const writes = after.filter((one) => changes(one).length > 0);
    const second =
      writes.find(isWrite) ??
      writes.find((one) => changes(one).some((name) => differing.includes(name))) ??
      writes[0] ??
      after[0];
    return other === undefined || second === undefined ? [] : [{ table, first, other, second }];
  });
  const preferring = (some: Conflict<Item>[], test: (one: Conflict<Item>) => boolean): Conflict<Item>[] =>
    some.some(test) ? some.filter(test) : some;
  const outdated = preferring(all, ({ table, first }) => first.writes?.includes(table) !== true);
  return preferring(outdated, ({ table }) => differing.includes(table));
}

/** Whether `cause` has nothing that `known` lacks. A later hold in the same race may add conflicts that do no further harm. */
export function isSameCause(known: Cause, cause: Cause): boolean {
  // Each later hold lets the second request repeat another of the writes behind the check, and one fix prevents them all.
  // A check that the app makes on purpose, such as that of If-Match, is a cause of its own even beside a lost update on the same lines.
  if (cause.bypassedCheck !== undefined) return cause.bypassedCheck === known.bypassedCheck;
  // Every hold between an outdated read and the commit gives the same wrong write.
  if (cause.wrongWrites !== undefined && cause.wrongWrites === known.wrongWrites) return true;
  const isKnown = (conflict: string): boolean => known.conflicts.includes(conflict);
  const hasNoNewHarm = cause.tables.every((table) => known.tables.includes(table));
  if (cause.conflicts.length === 0) return hasNoNewHarm;
  return cause.conflicts.every(isKnown) || (hasNoNewHarm && cause.conflicts.some(isKnown));
}

const shapeOf = ({ verb, reads, writes, assigns = [] }: RequestStep): string => `${verb} ${reads} ${writes} ${assigns}`;

/** The beginning of a statement, up to its first value. */
export const withoutValues = ({ text }: RequestStep): string => text.replace(/['\d{].*/s, "");

/** Equal for requests that took the same branch. Two checks of one table differ only in their queries. */
const branchOf = (steps: readonly RequestStep[] = []): string =>
  [...new Set(steps.map((step) => `${shapeOf(step)} ${step.kind === "sql" ? withoutValues(step) : ""}`))].join("\n");

/** The first request that the ordering refuses, although it was accepted in the observed execution. */
export function refusedIn(serial: Execution, observed: Execution): string | undefined {
  const accepted = [...observed.attempts.keys()].filter((id) => isSuccess(responseTo(observed, id)));
  return accepted.find((id) => responseTo(serial, id) !== undefined && !isSuccess(responseTo(serial, id)));
}

/** A check is known by the status of its refusal and the statements that lead to it. Undefined if some ordering refuses no accepted request. */
export function bypassedCheckOf(observed: Execution, orderings: readonly Execution[]): string | undefined {
  const checks = orderings.map((serial) => {
    const refused = refusedIn(serial, observed);
    if (refused === undefined) return undefined;
    const branch = branchOf(serial.activities.get(refused)?.steps);
    return `${serial.attempts.get(refused)!.input.f} ${responseTo(serial, refused)!.status} ${branch}`;
  });
  return checks.includes(undefined) ? undefined : [...new Set(checks)].sort().join("\n\n");
}

/**
 * Undefined unless only stored data differs, and the held request writes all of it. `serial`: the requests of the closest ordering. One
 * that commits nothing there has failed a check, and each check is a cause of its own.
 */
export function wrongWritesOf(
  steps: readonly RequestStep[],
  differences: readonly Difference[],
  serial: readonly Pick<Activity, "steps">[],
): string | undefined {
  const writers = differences.map(({ store, source, kind, field }) => {
    const sets = ({ assigns }: RequestStep): boolean =>
      kind !== "value" || assigns === undefined || assigns.includes(field.split(".")[0]!);
    return store === undefined ? [] : steps.filter((step) => changes(step).includes(source) && sets(step));
  });
  if (writers.some(({ length }) => length === 0)) return undefined;
  const checks = serial.filter((one) => !one.steps.some(({ commits }) => commits)).map((one) => branchOf(one.steps));
  return JSON.stringify([steps.map(shapeOf), writers.flat().map(shapeOf), checks].map((some) => [...new Set(some)].sort()));
}

/** Source lines are known only once a finding is confirmed. Until then, a place is known by the statements that lead to it. */
export function causeInSteps(
  [held, ...others]: readonly Pick<Activity, "steps">[],
  [hold]: readonly Preemption[],
  tables: readonly string[],
): Cause {
  const steps = held?.steps ?? [];
  const count = hold === undefined || "wait" in hold ? 0 : "after" in hold ? hold.after : hold.before - 1;
  const foreign = others.flatMap((other) => other.steps);
  const conflicts = conflictsOf(steps.slice(0, count), foreign, steps.slice(count), tables).map(({ first, second }) =>
    [...new Set(steps.slice(0, steps.indexOf(first) + 1).map(shapeOf)), shapeOf(second)].join("\n"),
  );
  return { conflicts, tables };
}
