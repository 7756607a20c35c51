/** Groups findings by the lines of code that cause them. A race in a middleware or a shared function shows in every route that runs it. */

import type { FromTest } from "../../run/failure/failure.ts";
import { type Cause, type Conflict, conflictsOf } from "../races/checks/causes.ts";
import { isDeadlock } from "../races/checks/severity.ts";
import type { SuiteFinding, TimedStatement } from "./result.ts";

/** So that a finding fits on one screen. */
const maxConflictsShown = 2;

type PlacedStatement = TimedStatement["statement"] & Pick<TimedStatement, "atUs" | "site">;

/** The statements of a finding that conflict. The request that was held is the one of `first` and `second`. */
function conflictsIn({ history, statements, differing = [] }: SuiteFinding): Conflict<PlacedStatement>[] {
  const overlapping = history.slice(-2).map(({ id }) => id);
  const all = statements
    .map(({ statement, atUs, site }): PlacedStatement => ({ ...statement, atUs, site }))
    .filter(({ operation = "", blocked }) => overlapping.includes(operation) && blocked !== true)
    .filter(({ reads = [], writes = [] }) => reads.length + writes.length > 0);
  const isHeld = ({ operation }: PlacedStatement): boolean => operation === all[0]!.operation;
  const hold = all.findIndex((one) => !isHeld(one));
  if (hold < 0) return [];
  const others = all.filter((one) => !isHeld(one));
  return conflictsOf(all.slice(0, hold), others, all.slice(hold).filter(isHeld), differing);
}

/** Empty for a deadlock, whose story is about the statements that wait. */
export function conflictingStatementsOf(finding: SuiteFinding): NonNullable<FromTest["conflict"]> {
  if (finding.statements.some(({ statement }) => isDeadlock(statement))) return [];
  const conflicts = conflictsIn(finding).slice(-maxConflictsShown);
  return [...new Set(conflicts.flatMap(({ first, other, second }) => [first, other, second]))]
    .sort((a, b) => a.atUs - b.atUs)
    .map((one) => ({
      client: finding.history.find(({ id }) => id === one.operation)!.client,
      text: textOf(one),
      site: one.site,
    }));
}

/** An ORM lists so many columns that a query may be truncated before it names a table. */
const textOf = ({ verb, text, reads = [] }: PlacedStatement): string =>
  verb === "SELECT" && text.endsWith("...") && !/ FROM /i.test(text) ? `SELECT ... FROM ${reads.join(", ")}` : text;

/** The usual remedies protect a read until the write that depends on it. They are left out if the conflict is of another kind. */
export function withFittingRemedy(finding: SuiteFinding): SuiteFinding {
  const { violation } = finding;
  if (violation.family !== "checker" || violation.data === undefined) return finding;
  const { remedy: _, ...data } = violation.data;
  const conflicts = conflictsIn(finding);
  // A SELECT lists the rows that it locks as written. A request that locks them already needs no such advice.
  const locks = ({ table, first }: (typeof conflicts)[number]): boolean =>
    finding.statements.some(
      ({ statement: { operation, verb, writes } }) =>
        operation === first.operation && verb === "SELECT" && writes?.includes(table),
    );
  const outdated = conflicts.filter(({ table, first }) => first.writes?.includes(table) !== true);
  const overwritten = outdated.filter(
    (one) => one.second.verb !== "INSERT" && one.second.writes?.includes(one.table) && !locks(one),
  );
  const fitting = { "lost update": overwritten, "check then update": overwritten, "check then insert": outdated };
  const isUnfit = Object.entries(fitting).some(([pattern, some]) => pattern === data["pattern"] && some.length === 0);
  return isUnfit && conflicts.length > 0 ? { ...finding, violation: { ...violation, data } } : finding;
}

function describe({ verb, reads = [], writes = [], site }: PlacedStatement): string {
  return `${verb} ${(writes.length > 0 ? writes : reads).join(", ")}${site === undefined ? "" : ` at ${site}`}`;
}

/** Each conflict reads like "SELECT accounts at src/bank.js:10, then UPDATE accounts at src/bank.js:12". */
export function causeOf(finding: SuiteFinding): Cause {
  const conflicts = conflictsIn(finding).map(({ first, second }) => `${describe(first)}, then ${describe(second)}`);
  const { differing: tables = [], bypassedCheck, wrongWrites } = finding;
  return { conflicts: [...new Set(conflicts)].sort(), tables, bypassedCheck, wrongWrites };
}

/** The groups and their members keep the order of `items`. A finding whose source lines are unknown is a group by itself. */
export function groupByCause<Item>(items: readonly Item[], findingOf: (item: Item) => SuiteFinding): Item[][] {
  const groups = new Map<unknown, Item[]>();
  for (const item of items) {
    const finding = findingOf(item);
    const sites = conflictsIn(finding).flatMap(({ first, second }) => [first.site, second.site]);
    const isPlaced = sites.length > 0 && !sites.includes(undefined);
    const { severity, violation, bypassedCheck } = finding;
    const key = isPlaced ? String([severity, violation.check, bypassedCheck === undefined, causeOf(finding).conflicts]) : item;
    groups.set(key, [...(groups.get(key) ?? []), item]);
  }
  return [...groups.values()];
}
