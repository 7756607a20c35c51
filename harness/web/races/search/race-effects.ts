/** Names what a race leaves wrong, by table, column and kind. The names hold no values and no statements, so they outlast changes to the code. */

import type { RequestStep } from "../../../check/checkers/instruments.ts";
import type { Call } from "../call.ts";
import { refusedIn } from "../checks/causes.ts";
import type { Observed } from "../checks/observed.ts";
import type { Attempt, SerialChecker } from "../checks/serial-checker.ts";
import { isExtraRow, writesTo } from "../checks/severity.ts";
import { appendsAmount, appendsNoAmount, tableUsesOf, type Write } from "../checks/table-roles.ts";
import type { Difference } from "../compare/generated-values.ts";
import { rowsOf } from "../compare/tables.ts";
import { scalarsOf } from "../compare/values.ts";
import type { Experiment } from "../runner/runner.ts";

export interface RaceEffects {
  /** Such as "lost update in cards.cents". Baselines store these texts, so their wording must not change. */
  readonly names: readonly string[];
  /** The tables with an extra row that the requests only append to. That is an effect only if other writes change the table. */
  readonly appendedTables: readonly string[];
}

export const duplicateIn = (table: string): string => `duplicate in ${table}`;

/** The effects, if every appended row counts. */
export const allNamesOf = ({ names, appendedTables }: RaceEffects): string[] => [...names, ...appendedTables.map(duplicateIn)];

/** What the requests have sent, and what the tables that they have read hold, in lower case. */
function testDataOf({ execution: { attempts, activities, state } }: Observed): string[] {
  const sent = [...attempts.values()].map(({ input }) => {
    const { f, url, headers = {}, body, form } = input as Call;
    const [path = "", query] = url.split("?");
    const parameters = path.split("/").filter((segment) => !f.split(/[ /#]/).includes(segment));
    const credentials = Object.entries(headers).flatMap(([name, value]) =>
      name === "content-type" ? [] : value.split(/;\s*/).map((part) => part.replace(/^\w+[ =]/, "")),
    );
    const inUrl = new URLSearchParams([...parameters.map((one) => `=${one}`), query].join("&"));
    return [[...inUrl.values()], credentials, body, form];
  });
  const read = new Set([...activities.values()].flatMap(({ steps }) => steps.flatMap(({ reads }) => reads)));
  const rows = [...read].map((table) => rowsOf(state?.tables[table]));
  const values = [...scalarsOf([sent, rows]).values()].flat();
  return values.flatMap((value) => (typeof value === "string" && /\p{L}/u.test(value) ? [value.toLowerCase()] : []));
}

/** A Redis key or the URL of a call may hold a value of the test, which may differ in the next run: "redis cart:alice" is "redis cart:*". */
function withoutTestData(source: string, observed: Observed): string {
  const [, start, variable] = /^(redis |[^/]*\/)(.*)$/s.exec(source) ?? [];
  if (variable === undefined) return source;
  const values = testDataOf(observed).filter((value) => variable.toLowerCase().includes(value));
  const patterns = values.sort((a, b) => b.length - a.length).map(RegExp.escape);
  const words = new RegExp(`(?<![\\p{L}\\d])(?:${patterns.join("|")})(?![\\p{L}\\d])`, "giu");
  return values.length === 0 ? source : start + variable.replace(words, "*");
}

function effectOf(difference: Difference, source: string, breaksLimit: boolean): string {
  const { store, kind, field } = difference;
  // The port of a stub server differs from run to run.
  if (store === "call") return `${isExtraRow(difference) ? "repeated" : "missing"} call to ${source.replace(/:\d+/, "")}`;
  if (kind === "length" && field === "") return isExtraRow(difference) ? duplicateIn(source) : `missing row in ${source}`;
  // A path inside a JSON column may come from the values of a test.
  const column = field.split(".")[0];
  return `${breaksLimit ? "wrong value" : "lost update"} in ${source}${column && `.${column}`}`;
}

/**
 * The table in which a request with these steps last saw something that the race writes. Unlike the set of all conflicting tables, that
 * does not depend on the hold, and stays the same when a middleware or an audit log is added.
 */
function lastSeenTableOf({ execution }: Observed, steps: readonly RequestStep[]): string[] {
  const written = [...execution.activities.values()].flatMap((activity) => activity.steps.flatMap(({ writes }) => writes));
  // What it still writes, such as the time of the last visit, follows the check.
  const checks = steps.filter(
    ({ verb, writes, error, matchesNoRow }) => verb === "SELECT" || writes.length === 0 || error || matchesNoRow,
  );
  return checks.flatMap(({ reads, writes }) => [...reads, ...writes].filter((table) => written.includes(table))).slice(-1);
}

/** The steps of a refused request that it also makes when it is accepted. Those for its error page are left out. */
function sharedStepsOf(refused: readonly RequestStep[], accepted: readonly RequestStep[]): RequestStep[] {
  let next = 0;
  return refused.filter((step) => {
    const at = accepted.findIndex(
      (other, i) => i >= next && String([other.verb, other.reads]) === String([step.verb, step.reads]),
    );
    next = Math.max(next, at + 1);
    return at >= 0;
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
  const nameOf = (source: string): string => withoutTestData(source, observed);
  const appendedTables = stored.filter((one) => isRecord(one) && isExtraRow(one)).map(({ source }) => nameOf(source));
  // A log quotes the wrong values of other tables, so its contents count only if nothing else differs.
  const counted = stored.every(isRecord) && appendedTables.length === 0 ? stored : stored.filter((one) => !isRecord(one));
  const stepsOf = (id: string, { activities } = observed.execution): readonly RequestStep[] => activities.get(id)?.steps ?? [];
  const seenIn = (steps: readonly RequestStep[]): string[] => lastSeenTableOf(observed, steps).map(nameOf);
  const limited = attempts.flatMap(({ serial }) => {
    const id = refusedIn(serial, observed.execution);
    return id === undefined ? [] : seenIn(sharedStepsOf(stepsOf(id, serial), stepsOf(id)));
  });
  const names = [
    ...(breaksLimit ? [inTables("broken limit", limited)] : []),
    ...counted.map((one) => effectOf(one, nameOf(one.source), breaksLimit)),
  ];
  if (names.length + appendedTables.length > 0) return { names: [...new Set(names)].sort(), appendedTables };
  const misread = differences.flatMap((one) => (one.store === undefined ? seenIn(stepsOf(one.id)) : []));
  return { names: [inTables("wrong response", misread)], appendedTables };
}
