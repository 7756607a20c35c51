/** Reads the keys of a Redis server as tables, and restores them by applying its log of writes again. */

import type { Contents, Store } from "../../common/store.ts";
import type { LogEntry, RedisServer } from "./server.ts";
import { KeyTables, parseText, textOf } from "./tables.ts";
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
    const keys = new KeyTables();
    for (const database of this.server.databases)
      for (const key of database.keys()) keys.add(key, database.expiries.has(key), () => contentsOf(database.find(key)!));
    return { ...keys, log: [...this.log] };
  }

  restore({ log }: State): boolean {
    if (log.length === this.log.length && log.at(-1) === this.log.at(-1)) return true;
    for (const database of this.server.databases) database.clear();
    for (const entry of log) this.server.apply(entry);
    this.log = [...log];
    return true;
  }
}

function contentsOf(typed: Typed): unknown {
  const parse = (bytes: string): unknown => parseText(textOf(bytes));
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
