/** Finds the relations and functions that SQL names, with PostgreSQL's own parser. */

import { identifierOf, maxShapeLength, scan, shapeOf } from "../../../simulated-databases/sql-scanner.ts";

/** All are without their schemas. */
export interface Names {
  readonly read: Set<string>;
  /** Read with a lock on their rows, or locked as a whole. */
  readonly locked: Set<string>;
  readonly written: Set<string>;
  /** Those of `written` that may lose rows. */
  readonly deleted: Set<string>;
  readonly called: Set<string>;
}

let parser: typeof import("libpg-query") | undefined;

/** Until this has resolved, `namesIn` only scans. */
export async function loadParser(): Promise<void> {
  const loaded = await import("libpg-query");
  await loaded.loadModule();
  parser = loaded;
}

/** The parser recurses for each level of an expression, and an overflow would leave its memory in an unknown state. */
const maxNesting = 2_000;
const maxCached = 2_000;
const cache = new Map<string, Names | undefined>();

const noNames = (): Names => ({ read: new Set(), locked: new Set(), written: new Set(), deleted: new Set(), called: new Set() });

/**
 * The parser gets only the shape, so the size of literals does not matter, and repeated statements are parsed once. What it does not take
 * is scanned: PL/pgSQL, syntax errors, and very long statements. The scan keeps only names that are `isKnown`.
 */
export function namesIn(sql: string, isKnown: (name: string) => boolean, shape = shapeOf(sql, "postgres")): Names {
  if (parser !== undefined && !cache.has(shape)) {
    if (cache.size >= maxCached) cache.clear();
    cache.set(shape, parse(shape));
  }
  return cache.get(shape) ?? scanNames(sql, isKnown, noNames());
}

function parse(shape: string): Names | undefined {
  let nesting = 0;
  scan(shape, "postgres", (kind, start) => {
    if (kind === "word" || (kind === "symbol" && !",.)$".includes(shape[start]!))) nesting++;
  });
  if (shape === "" || shape.length >= maxShapeLength || nesting > maxNesting) return undefined;
  try {
    return namesOfTree(parser!.parseSync(shape));
  } catch {
    return undefined;
  }
}

/** The fields of the parse tree that are used here. */
interface Node {
  readonly relname?: string;
  readonly funcname?: readonly { readonly String: { readonly sval: string } }[];
  readonly lockingClause?: unknown;
  readonly is_from?: boolean;
  readonly withClause?: { readonly recursive?: boolean; readonly ctes: readonly { readonly CommonTableExpr: Cte }[] };
}
type Cte = { readonly ctename: string };
type Use = "read" | "locked" | "written" | "deleted";

/** What a statement does to its `relation` or `relations`. Any other that has such a field, such as ALTER TABLE, locks it. */
const uses: Readonly<Record<string, Use>> = {
  InsertStmt: "written",
  UpdateStmt: "written",
  DeleteStmt: "deleted",
  MergeStmt: "deleted",
  TruncateStmt: "deleted",
};

/** Undefined for DO, whose code is a string. */
function namesOfTree(tree: object): Names | undefined {
  const names = noNames();
  const pending: [type: string, node: Node, use: Use, ctes: readonly string[]][] = [["", tree, "read", []]];
  for (const [type, node, use, outer] of pending) {
    if (type === "DoStmt") return undefined;
    const { relname, funcname, withClause } = node;
    if (relname !== undefined) {
      const isTarget = use === "written" || use === "deleted";
      if (isTarget || "schemaname" in node || !outer.includes(relname)) names[use].add(relname);
      if (isTarget) names.written.add(relname);
    }
    if (funcname !== undefined) names.called.add(funcname.at(-1)!.String.sval);
    const own = withClause?.ctes.map(({ CommonTableExpr }) => CommonTableExpr.ctename) ?? [];
    for (const [field, child] of Object.entries(node)) {
      // FOR UPDATE OF names aliases.
      if (typeof child !== "object" || child === null || field === "lockingClause") continue;
      let inner = use;
      if (field === "relation" || field === "relations")
        inner = type === "CopyStmt" ? (node.is_from ? "written" : "read") : (uses[type] ?? "locked");
      else if (field === "fromClause" && node.lockingClause !== undefined) inner = "locked";
      // In its own definition, the name of a CTE that is not recursive still means the table.
      const hides = own.length > 0 && (field !== "withClause" || withClause!.recursive === true);
      pending.push([field, child as Node, inner, hides ? [...outer, ...own] : outer]);
    }
  }
  return names;
}

const targetsAfter: ReadonlyMap<string, Use> = new Map([
  ["into", "written"],
  ["update", "written"],
  ["copy", "written"],
  ["delete", "deleted"],
  ["truncate", "deleted"],
  ["lock", "locked"],
]);
const beforeTarget = new Set(["from", "table", "only"]);
const maxCodeDepth = 3;

/** Every name counts as read, and one that follows a verb as its target. The strings after DO, AS and EXECUTE are code too. */
function scanNames(sql: string, isKnown: (name: string) => boolean, names: Names, depth = 0): Names {
  const inStatement = new Set<string>();
  let use: Use | undefined;
  let [previous, hasCode] = ["", false];
  scan(sql, "postgres", (kind, start, end) => {
    const name = identifierOf(sql, kind, start, end);
    const word = kind === "word" ? name : "";
    if (kind === "string" && depth < maxCodeDepth && (hasCode || previous === "as")) {
      const quote = sql[start] === "$" ? sql.indexOf("$", start + 1) + 1 - start : 1;
      const code = sql.slice(sql.indexOf(sql[end - 1]!, start) + quote, end - quote);
      scanNames(sql[start] === "$" ? code : code.replaceAll("''", "'"), isKnown, names, depth + 1);
    } else if (kind === "symbol" && sql[start] === ";") {
      inStatement.clear();
      [use, hasCode] = [undefined, false];
    } else if ((word === "update" || word === "share") && ["for", "key"].includes(previous))
      for (const one of inStatement) {
        names.locked.add(one);
        inStatement.delete(one);
      }
    else if (targetsAfter.has(word)) use = targetsAfter.get(word);
    else if (name !== "" && !beforeTarget.has(word) && sql[end] !== ".") {
      if (isKnown(name)) {
        for (const set of [inStatement, names.called, names[use ?? "read"]]) set.add(name);
        if (use === "deleted") names.written.add(name);
      }
      // TRUNCATE and LOCK take a list.
      if (sql[end] !== ",") use = undefined;
      hasCode ||= word === "execute" || (word === "do" && previous === "");
    }
    previous = word;
  });
  return names;
}
