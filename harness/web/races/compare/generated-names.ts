/**
 * Redis keys and the URLs of outgoing calls may contain a generated segment, whatever it looks like. Each such name is a table of its own in
 * a snapshot, so those tables are joined once a repetition has shown which segment changes.
 */

import type { Snapshot, Table } from "../../../check/checkers/instruments.ts";

/** A name with "*" for the generated segment, such as "redis session:*", and the names that match it but stay the same. */
export type NamePattern = readonly [pattern: string, fixed: readonly string[]];

/** The separators are at the odd positions. */
const segmentsOf = (name: string): string[] => name.split(/([ :/])/);

/** The position of the only segment in which two names differ. The first one is the kind of the store or the method, and must be equal. */
function onlyDifferenceOf(name: string, other: string): number | undefined {
  const [own, others] = [segmentsOf(name), segmentsOf(other)];
  const positions = own.flatMap((segment, i) => (segment === others[i] ? [] : [i]));
  const [at = 0] = positions;
  return own.length === others.length && positions.length === 1 && at > 0 && at % 2 === 0 ? at : undefined;
}

/** Whether two names could be one, apart from a generated segment. */
export const differInOneSegment = (name: string, other: string): boolean => onlyDifferenceOf(name, other) !== undefined;

/** The position of the segment for which the pattern has its "*". Undefined if the name does not match. */
function wildcardIn(name: string, pattern: string): number | undefined {
  const at = onlyDifferenceOf(name, pattern);
  return at !== undefined && segmentsOf(pattern)[at] === "*" ? at : undefined;
}

const namesIn = ({ tables }: Snapshot): string[] => Object.keys(tables).filter((name) => tables[name]!.kind !== "sql");

/** The parts of a name that a snapshot has moved into the row. */
interface NamedRow {
  readonly key?: readonly unknown[];
  readonly path?: string;
}

/** Those parts for all rows of a table, without their numbers. */
function tokensIn({ rows }: Table): string {
  const parts = rows.map((text) => JSON.parse(text) as NamedRow).map(({ key, path }) => String(key ?? path).replace(/\d+/g, ""));
  return parts.sort().join();
}

/** The patterns that two executions of one ordering show, and the `known` ones with any further fixed names. */
export function namePatternsOf(base: Snapshot, repeated: Snapshot, known: readonly NamePattern[]): NamePattern[] {
  const patterns = new Map(known);
  const common = namesIn(base).filter((name) => Object.hasOwn(repeated.tables, name));
  const compare = (names: readonly string[], others: readonly string[]): void => {
    for (const name of names.filter((one) => !common.includes(one))) {
      for (const other of others) {
        const at = onlyDifferenceOf(name, other);
        const pattern = at === undefined ? undefined : segmentsOf(name).with(at, "*").join("");
        if (pattern !== undefined && (pattern === other || !common.includes(other)))
          patterns.set(pattern, patterns.get(pattern) ?? []);
      }
    }
  };
  // A token that a snapshot has taken for an id may look like a word the next time.
  for (const name of common)
    if (name.includes("*") && tokensIn(base.tables[name]!) !== tokensIn(repeated.tables[name]!))
      patterns.set(name, patterns.get(name) ?? []);
  compare(namesIn(base), namesIn(repeated));
  compare(namesIn(repeated), namesIn(base));
  return [...patterns].map(([pattern, fixed]) => [
    pattern,
    [...new Set([...fixed, ...common.filter((name) => wildcardIn(name, pattern) !== undefined)])],
  ]);
}

const patternFor = (name: string, patterns: readonly NamePattern[]): string | undefined =>
  patterns.find(([one, fixed]) => !fixed.includes(name) && wildcardIn(name, one) !== undefined)?.[0];

/** The name of the table that `withJoinedTables` makes of this one. */
export const joinedName = (name: string, patterns: readonly NamePattern[]): string => patternFor(name, patterns) ?? name;

/** Whether a name in the snapshot would be taken for a generated one. */
export const hasJoinedNames = (snapshot: Snapshot, patterns: readonly NamePattern[]): boolean =>
  patterns.length > 0 && namesIn(snapshot).some((name) => patternFor(name, patterns) !== undefined);

/** The snapshot with one table for each pattern. The generated segment becomes a value in the row, as an id in a name does. */
export function withJoinedTables(snapshot: Snapshot, patterns: readonly NamePattern[]): Snapshot {
  if (patterns.length === 0) return snapshot;
  const tables: Record<string, Table> = { ...snapshot.tables };
  for (const name of namesIn(snapshot)) {
    const pattern = patternFor(name, patterns);
    if (pattern === undefined) continue;
    const { kind, rows, idempotencyKeys = [] } = tables[name]!;
    const segment = segmentsOf(name)[wildcardIn(name, pattern)!]!;
    const withSegment = (text: string): string => {
      const row = JSON.parse(text) as NamedRow;
      const path = row.path === undefined ? segment : `${row.path}/${segment}`;
      return JSON.stringify({ ...row, ...(kind === "call" ? { path } : { key: [...(row.key ?? []), segment] }) });
    };
    const keys = [...(tables[pattern]?.idempotencyKeys ?? []), ...idempotencyKeys];
    const joinedRows = [...(tables[pattern]?.rows ?? []), ...rows.map(withSegment)];
    tables[pattern] = { kind, rows: joinedRows, ...(keys.length > 0 && { idempotencyKeys: keys }) };
    delete tables[name];
  }
  return { ...snapshot, tables };
}
