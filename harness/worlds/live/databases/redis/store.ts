/** Reads the keys of a real Redis server as tables, and restores them from their dumps. */

import type { Table } from "../../../../check/checkers/instruments.ts";
import { type Contents, type Store, splitName } from "../../../app/probe/store.ts";
import type { Commands } from "./inspector.ts";
import { textOf, type Value } from "./replies.ts";

/** `ttlMs` is negative for a key that does not expire. */
type Entry = readonly [database: string, key: string, type: string, ttlMs: string, dump: string, contents: Value];

interface State extends Contents {
  readonly entries: readonly Entry[];
}

/** A script sees all keys at one moment. */
const readScript = `
local readers = { string = {'GET'}, list = {'LRANGE', 0, -1}, set = {'SMEMBERS'}, hash = {'HGETALL'},
  zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XRANGE', '-', '+'} }
local entries = {}
for database = 0, 15 do
  redis.call('SELECT', database)
  for _, key in ipairs(redis.call('KEYS', '*')) do
    local kind = redis.call('TYPE', key).ok
    local contents = redis.call(readers[kind][1], key, unpack(readers[kind], 2))
    entries[#entries + 1] = { database, key, kind, redis.call('PTTL', key), redis.call('DUMP', key), contents }
  end
end
return entries`;

export class LiveRedisStore implements Store<State> {
  private readonly ask: (commands: Commands) => Value[] | undefined;

  constructor(ask: (commands: Commands) => Value[] | undefined) {
    this.ask = ask;
  }

  read(): State | undefined {
    const entries = this.ask([["EVAL", readScript, "0"]])?.[0] as readonly Entry[] | undefined;
    if (entries === undefined) return undefined;
    const tables: Record<string, Table & { rows: string[] }> = {};
    const omitted: Record<string, string> = {};
    for (const [, key, type, ttlMs, , contents] of entries) {
      const { pattern, values } = splitName(textOf(key), ":");
      const name = `redis ${pattern}`;
      if (Number(ttlMs) >= 0) omitted[name] = "its keys expire, so they are judged through the final reads";
      else {
        tables[name] ??= { kind: "command", rows: [] };
        tables[name].rows.push(
          JSON.stringify({ ...(values.length > 0 && { key: dataOf(values) }), value: contentsOf(type, contents) }),
        );
      }
    }
    return { tables, omitted, entries };
  }

  restore({ entries }: State): boolean {
    const commands = entries.flatMap(([database, key, , ttlMs, dump]) => [
      ["SELECT", database],
      ["RESTORE", key, Number(ttlMs) < 0 ? "0" : String(Number(ttlMs) + 1), dump],
    ]);
    return this.ask([["MULTI"], ["FLUSHALL"], ...commands, ["EXEC"]]) !== undefined;
  }
}

/** Most values are numbers or JSON, whose fields can then be compared one by one. */
function dataOf(value: Value): unknown {
  if (typeof value !== "string") return value?.map(dataOf);
  try {
    return JSON.parse(textOf(value));
  } catch {
    return textOf(value);
  }
}

function contentsOf(type: string, contents: Value): unknown {
  const list = contents as readonly Value[];
  const pairs = (): [string, unknown][] =>
    list.flatMap((name, i) => (i % 2 === 0 ? [[textOf(String(name)), dataOf(list[i + 1]!)]] : []));
  if (type === "hash") return Object.fromEntries(pairs());
  if (type === "zset") return pairs().map(([member, score]) => ({ member: dataOf(member), score }));
  return type === "stream" ? list.map((entry) => dataOf(entry![1]!)) : dataOf(contents);
}
