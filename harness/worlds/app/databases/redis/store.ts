/** Reads the keys of a Redis server as tables, and restores them by applying its log of writes again. */

import type { Table } from "../../../../check/checkers/instruments.ts";
import { type Contents, type Store, splitName } from "../../probe/store.ts";
import type { LogEntry, RedisServer } from "./server.ts";
import type { Typed } from "./values.ts";

interface State extends Contents {
  readonly log: readonly LogEntry[];
}

export class RedisStore implements Store<State> {
  /** All writes since the server was empty. The server's owner adds to it. */
  log: LogEntry[] = [];
  private readonly server: RedisServer;

  constructor(server: RedisServer) {
    this.server = server;
  }

  read(): State {
    const tables: Record<string, Table & { rows: string[] }> = {};
    const omitted: Record<string, string> = {};
    for (const database of this.server.databases) {
      for (const key of database.keys()) {
        const { pattern, values } = splitName(textOf(key), ":");
        const name = `redis ${pattern}`;
        if (database.expiries.has(key)) omitted[name] = "its keys expire, so they are judged through the final reads";
        else {
          tables[name] ??= { kind: "command", rows: [] };
          tables[name].rows.push(
            JSON.stringify({ ...(values.length > 0 && { key: values.map(dataOf) }), value: contentsOf(database.find(key)!) }),
          );
        }
      }
    }
    return { tables, omitted, log: [...this.log] };
  }

  restore({ log }: State): boolean {
    if (log.length === this.log.length && log.at(-1) === this.log.at(-1)) return true;
    for (const database of this.server.databases) database.clear();
    for (const entry of log) this.server.apply(entry);
    this.log = [...log];
    return true;
  }
}

const textOf = (bytes: string): string => Buffer.from(bytes, "latin1").toString();

/** Most values are numbers or JSON, whose fields can then be compared one by one. */
function dataOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

function contentsOf(typed: Typed): unknown {
  const parse = (bytes: string): unknown => dataOf(textOf(bytes));
  switch (typed.type) {
    case "string":
      return parse(typed.value);
    case "list":
    case "set":
      return [...typed.value].map(parse);
    case "hash":
      return Object.fromEntries([...typed.value].map(([field, value]) => [textOf(field), parse(value)]));
    case "zset":
      return typed.value.sorted.map(([member, score]) => ({ member: parse(member), score }));
    case "stream":
      return typed.value.entries.map(({ fields }) => fields.map(parse));
  }
}
