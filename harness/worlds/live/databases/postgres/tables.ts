/** Finds the tables that a statement reads and writes, from its text. This only guides the search: changes are found by reading the tables. */

export interface Tables {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/**
 * The user's tables with an empty text, and views and functions with their definitions, by name. "on write orders" has the calls that the
 * triggers of that table make, and "on delete orders" its cascades.
 */
export type Catalog = ReadonlyMap<string, string>;

const commentOrLiteral = /"(?:[^"]|"")*"|--[^\n]*|\/\*.*?\*\/|'(?:[^']|'')*'/gs;
const name = String.raw`(?:"[^"]+"|[\p{L}_][\p{L}\d_$]*)`;
const qualified = String.raw`(?:${name}\.)*(${name})`;
const written = new RegExp(String.raw`\b(?:INTO|UPDATE|DELETE FROM|TRUNCATE|LOCK|COPY) (?:TABLE )?(?:ONLY )?${qualified}`, "giu");
const mentioned = new RegExp(String.raw`(?:\b(?:FROM|JOIN|USING|ONLY)|,)[ (]*${qualified}|${qualified} ?\(`, "giu");
const locksRows = /\bFOR (?:NO KEY |KEY )?(?:UPDATE|SHARE)\b/i;
/** What a sequence or an advisory lock is taken from counts as one table. Pools release all locks of each connection that they get back. */
const pseudoTables = [
  ["advisory locks", /\bpg_(?:try_)?advisory_(?!unlock_all)/i],
  ["sequences", /\b(?:nextval|setval) ?\(/i],
] as const;

/** The statement on one line, without comments and with `?` for each literal text. */
export const withoutLiterals = (sql: string): string =>
  sql
    .replace(commentOrLiteral, (found) => (found[0] === '"' ? found : found[0] === "'" ? "?" : " "))
    .replace(/\s+/g, " ")
    .trim();

function namesIn(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)]
    .map(([, first, second]) => (first ?? second)!)
    .map((one) => (one[0] === '"' ? one.slice(1, -1) : one.toLowerCase()));
}

/** `text`: as `withoutLiterals` gives it. A SELECT that locks rows writes its tables. */
export function tablesOf(text: string, catalog: Catalog, visited = new Set<string>()): Tables {
  const targets = namesIn(text, written);
  const reads = new Set<string>();
  const writes = new Set<string>(pseudoTables.flatMap(([table, pattern]) => (pattern.test(text) ? [table] : [])));
  for (const one of new Set([...targets, ...namesIn(text, mentioned)])) {
    const definition = catalog.get(one);
    if (definition === undefined || visited.has(one)) continue;
    const inner = definition === "" ? { reads: [one], writes: [] } : tablesOf(definition, catalog, new Set([...visited, one]));
    for (const table of inner.reads) (targets.includes(one) || locksRows.test(text) ? writes : reads).add(table);
    for (const table of inner.writes) writes.add(table);
  }
  const events = /\bDELETE FROM /i.test(text) ? ["write", "delete"] : ["write"];
  for (const effect of targets.flatMap((table) => events.map((event) => `on ${event} ${table}`))) {
    if (!catalog.has(effect) || visited.has(effect)) continue;
    const inner = tablesOf(catalog.get(effect)!, catalog, visited.add(effect));
    for (const table of inner.reads) reads.add(table);
    for (const table of inner.writes) writes.add(table);
  }
  return { reads: [...reads].filter((table) => !writes.has(table)), writes: [...writes] };
}
