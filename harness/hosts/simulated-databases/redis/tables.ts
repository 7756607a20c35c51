/** Groups the keys of a Redis server, simulated or real, into the tables of a snapshot. */

import type { Table } from "../../../check/checkers/instruments.ts";
import { orElse } from "../../../text/or-else.ts";
import { tableOfKey } from "../../common/activities.ts";
import { type Contents, splitName } from "../../common/store.ts";

/** Decodes a string that holds one byte in each character as UTF-8. */
export const textOf = (bytes: string): string => Buffer.from(bytes, "latin1").toString();

/** Most values are numbers or JSON, whose fields can then be compared one by one. */
export function parseText(text: string): unknown {
  return orElse(() => JSON.parse(text), text);
}

export class KeyTables implements Contents {
  readonly tables: Record<string, Table & { rows: string[] }> = {};
  readonly omitted: Record<string, string> = {};

  /** `key` holds bytes. `contents` is not called for a key that expires. */
  add(key: string, expires: boolean, contents: () => unknown): void {
    const text = textOf(key);
    const name = tableOfKey(text);
    if (expires) {
      this.omitted[name] = "its keys expire, so they are judged through the final reads";
      return;
    }
    const { values } = splitName(text, ":");
    this.tables[name] ??= { kind: "command", rows: [] };
    this.tables[name].rows.push(JSON.stringify({ ...(values.length > 0 && { key: values.map(parseText) }), value: contents() }));
  }
}
