/** Keeps the values of --ignore that have named nothing so far, since a misspelt one would otherwise go unnoticed. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import { isNamed } from "../../races/settings.ts";
import { parseJson } from "../search/captured.ts";

/** The rows of a table have the same columns, but documents and JSON values may differ. */
const maxRows = 50;

export class UnmatchedNames {
  readonly names: Set<string>;

  constructor(names: readonly string[] = []) {
    this.names = new Set(names);
  }

  seeState({ tables, omitted }: Pick<Snapshot, "tables" | "omitted">): void {
    for (const name of Object.keys(omitted)) this.see(name, undefined);
    for (const [name, { rows }] of Object.entries(tables)) this.see(name, rows.slice(-maxRows));
  }

  /** `path` names `value`, which is a table's rows, a response's body, or a part of one. */
  see(path: string, value: unknown): void {
    for (const name of this.names) if (isNamed([name], path)) this.names.delete(name);
    if (this.names.size === 0) return;
    const data = typeof value === "string" ? parseJson(value) : value;
    if (Array.isArray(data)) for (const item of data) this.see(path, item);
    else if (typeof data === "object" && data !== null)
      for (const [key, field] of Object.entries(data)) this.see(`${path}.${key}`, field);
  }
}
