/**
 * Redis keys and the URLs of outgoing calls may contain generated segments, whatever they look like. Each such name is a table of its own in
 * a snapshot, so those tables are joined once a repetition has shown which segments change.
 */

import type { Snapshot, Table } from "../../../check/checkers/instruments.ts";

/** A name with "*" for each generated segment, such as "redis session:*", and the names that match it but stay the same. */
export type NamePattern = readonly [pattern: string, fixed: readonly string[]];

/** The separators are at the odd positions. */
const segmentsOf = (name: string): string[] => name.split(/([ :/])/);

/**
 * The positions of the segments in which two names differ. There are none if the names cannot be one. The first segment is the kind of the
 * store or the method, and must be equal. If several segments differ, a further one must be equal too, such as the host.
 */
function differencesOf(name: string, other: string): number[] {
  const [own, others] = [segmentsOf(name), segmentsOf(other)];
  if (own.length !== others.length) return [];
  const positions = own.flatMap((segment, i) => (segment === others[i] ? [] : [i]));
  const sharesMore = positions.length === 1 || positions.length < (own.length - 1) / 2;
  return sharesMore && positions.every((at) => at > 0 && at % 2 === 0) ? positions : [];
}

/** Whether two names could be one, apart from generated segments. */
export const mayBeOneName = (name: string, other: string): boolean => differencesOf(name, other).length > 0;

/** Whether the name has a segment of its own for a "*" of the pattern, and is otherwise equal to it. */
function matches(name: string, pattern: string): boolean {
  const [own, wanted] = [segmentsOf(name), segmentsOf(pattern)];
  return name !== pattern && own.length === wanted.length && wanted.every((segment, i) => segment === "*" || segment === own[i]);
}

/** Those of `others` that differ from the name in the fewest segments. */
function closestTo(name: string, others: readonly string[]): string[] {
  const distances = others.map((other) => differencesOf(name, other).length || Number.POSITIVE_INFINITY);
  const least = distances.reduce((a, b) => Math.min(a, b), Number.MAX_SAFE_INTEGER);
  return others.filter((_, i) => distances[i] === least);
}

function commonPattern(name: string, other: string): string {
  const others = segmentsOf(other);
  return segmentsOf(name)
    .map((segment, i) => (segment === others[i] ? segment : "*"))
    .join("");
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
    const own = names.filter((one) => !common.includes(one));
    for (const name of own) {
      const candidates = others.filter((other) => matches(name, other) || !common.includes(other));
      for (const other of closestTo(name, candidates)) {
        // Unrelated names also differ in several segments. One of them then usually has a closer partner.
        const isPair = differencesOf(name, other).length === 1 || matches(name, other) || closestTo(other, own).includes(name);
        const pattern = commonPattern(name, other);
        if (isPair) patterns.set(pattern, patterns.get(pattern) ?? []);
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
    [...new Set([...fixed, ...common.filter((name) => matches(name, pattern))])],
  ]);
}

const starsIn = (pattern: string): number => pattern.split("*").length;

/** The narrowest pattern that matches. That may itself match a wider one, if one segment sometimes looks like an id. */
function patternFor(name: string, patterns: readonly NamePattern[]): string | undefined {
  const matching = patterns.filter(([one, fixed]) => !fixed.includes(name) && matches(name, one)).map(([one]) => one);
  const [narrowest] = matching.sort((a, b) => starsIn(a) - starsIn(b));
  return narrowest && (patternFor(narrowest, patterns) ?? narrowest);
}

/** The values for the stars of a pattern. `known` are those for the stars that the name has itself. */
function valuesFor(pattern: string, name: string, known: readonly unknown[]): unknown[] {
  const [own, rest] = [segmentsOf(name), [...known]];
  const values = segmentsOf(pattern).flatMap((segment, i) =>
    segment !== "*" ? [] : own[i] === "*" ? rest.splice(0, 1) : own[i],
  );
  return [...values, ...rest];
}

/** The name of the table that `withJoinedTables` makes of this one. */
export const joinedName = (name: string, patterns: readonly NamePattern[]): string => patternFor(name, patterns) ?? name;

/** Whether a name in the snapshot would be taken for a generated one. */
export const hasJoinedNames = (snapshot: Snapshot, patterns: readonly NamePattern[]): boolean =>
  patterns.length > 0 && namesIn(snapshot).some((name) => patternFor(name, patterns) !== undefined);

/** The snapshot with one table for each pattern. A generated segment becomes a value in the row, as an id in a name does. */
export function withJoinedTables(snapshot: Snapshot, patterns: readonly NamePattern[]): Snapshot {
  if (patterns.length === 0) return snapshot;
  const tables: Record<string, Table> = { ...snapshot.tables };
  for (const name of namesIn(snapshot)) {
    const pattern = patternFor(name, patterns);
    if (pattern === undefined) continue;
    const { kind, rows, idempotencyKeys = [] } = tables[name]!;
    const withSegments = (text: string): string => {
      const { key = [], path, ...row } = JSON.parse(text) as NamedRow;
      const values = valuesFor(pattern, name, kind === "call" ? (path?.split("/") ?? []) : key);
      return JSON.stringify({ ...(kind === "call" ? { path: values.join("/") } : { key: values }), ...row });
    };
    const keys = [...(tables[pattern]?.idempotencyKeys ?? []), ...idempotencyKeys];
    const joinedRows = [...(tables[pattern]?.rows ?? []), ...rows.map(withSegments)];
    tables[pattern] = { kind, rows: joinedRows, ...(keys.length > 0 && { idempotencyKeys: keys }) };
    delete tables[name];
  }
  return { ...snapshot, tables };
}
