/** Names what a race leaves wrong, by table, column and kind. The names hold no values and no statements, so they outlast changes to the code. */

import { refusedIn } from "../checks/causes.ts";
import type { Observed } from "../checks/observed.ts";
import type { Attempt, SerialChecker } from "../checks/serial-checker.ts";
import { isExtraRow, writesTo } from "../checks/severity.ts";
import { appendsAmount, appendsNoAmount, tableUsesOf, type Write } from "../checks/table-roles.ts";
import type { Difference } from "../compare/generated-values.ts";
import type { Experiment } from "../runner/runner.ts";
import type { Execution } from "../runner/sequence.ts";

export interface RaceEffects {
  /** Such as "lost update in cards.cents". Baselines store these texts, so their wording must not change. */
  readonly names: readonly string[];
  /** The tables with an extra row that the requests only append to. That is an effect only if other writes change the table. */
  readonly appendedTables: readonly string[];
}

export const duplicateIn = (table: string): string => `duplicate in ${table}`;

/** The effects, if every appended row counts. */
export const allNamesOf = ({ names, appendedTables }: RaceEffects): string[] => [...names, ...appendedTables.map(duplicateIn)];

function effectOf(difference: Difference, breaksLimit: boolean): string {
  const { store, source, kind, field } = difference;
  // The port of a stub server differs from run to run.
  if (store === "call") return `${isExtraRow(difference) ? "repeated" : "missing"} call to ${source.replace(/:\d+/, "")}`;
  if (kind === "length" && field === "") return isExtraRow(difference) ? duplicateIn(source) : `missing row in ${source}`;
  // A path inside a JSON column may come from the values of a test.
  const column = field.split(".")[0];
  return `${breaksLimit ? "wrong value" : "lost update"} in ${source}${column && `.${column}`}`;
}

/** The table in which each refused request last saw something that the others write. */
function limitedTablesOf({ execution }: Observed, orderings: readonly Execution[]): string[] {
  const written = [...execution.activities.values()].flatMap(({ steps }) => steps.flatMap(({ writes }) => writes));
  return orderings.flatMap((serial) => {
    const steps = serial.activities.get(refusedIn(serial, execution)!)?.steps ?? [];
    // What it still writes, such as the time of the last visit, follows the check.
    const checks = steps.filter(
      ({ verb, writes, error, matchesNoRow }) => verb === "SELECT" || writes.length === 0 || error || matchesNoRow,
    );
    return checks.flatMap(({ reads, writes }) => [...reads, ...writes]).findLast((table) => written.includes(table)) ?? [];
  });
}

/** Such as "deadlock in accounts, items". */
export const inTables = (effect: string, tables: readonly string[]): string =>
  tables.length === 0 ? effect : `${effect} in ${[...new Set(tables)].sort().join(", ")}`;

/**
 * `attempts`: the serial orderings, the closest first. `breaksLimit`: all requests were accepted, although one is refused in every serial
 * ordering. It may execute further sequences.
 */
export function* effectsOf(
  observed: Observed,
  attempts: readonly Attempt[],
  breaksLimit: boolean,
  checker: SerialChecker,
): Experiment<RaceEffects> {
  const { differences } = attempts[0]!;
  const uses = [...observed.execution.activities.values()].map(({ steps }) => tableUsesOf(steps));
  // A reference with equal values differs only because the row that it leads to does.
  const stored = differences.filter(({ store, found, expected }) => store !== undefined && found !== expected);
  const records = new Set<string>();
  for (const table of new Set(stored.map(({ source }) => source))) {
    if (!uses.some(({ appended }) => appended.has(table)) || uses.some(({ used }) => used.has(table))) continue;
    const alone = yield* writesTo(table, observed, checker);
    const hasExtraRow = stored.some((one) => one.source === table && isExtraRow(one));
    const isHarmless = (write: Write): boolean => (hasExtraRow ? appendsNoAmount(write, table) : !appendsAmount(write, table));
    if (alone.every((write) => write === undefined || isHarmless(write))) records.add(table);
  }
  const isRecord = (one: Difference): boolean => records.has(one.source) && (one.kind === "value" || isExtraRow(one));
  const appendedTables = stored.filter((one) => isRecord(one) && isExtraRow(one)).map(({ source }) => source);
  // A log quotes the wrong values of other tables, so its contents count only if nothing else differs.
  const counted = stored.every(isRecord) && appendedTables.length === 0 ? stored : stored.filter((one) => !isRecord(one));
  const serials = attempts.map(({ serial }) => serial);
  const limit = breaksLimit ? [inTables("broken limit", limitedTablesOf(observed, serials))] : [];
  const names = [...limit, ...counted.map((one) => effectOf(one, breaksLimit))];
  return { names: names.length + appendedTables.length > 0 ? [...new Set(names)].sort() : ["wrong response"], appendedTables };
}
