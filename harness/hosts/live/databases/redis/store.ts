/** Reads the keys of a real Redis server as tables, and restores them from their dumps. */

import type { Contents, Store } from "../../../common/store.ts";
import { KeyTables, parseText, textOf } from "../../../simulated-databases/redis/tables.ts";
import type { ServerStore } from "../server-store.ts";
import type { Commands, Value } from "./replies.ts";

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
const readCommands = [["EVAL", readScript, "0"]];

export class LiveRedisStore implements Store<State> {
  private readonly ask: (commands: Commands) => Value[] | undefined;

  constructor(ask: (commands: Commands) => Value[] | undefined) {
    this.ask = ask;
  }

  read(): State | undefined {
    const replies = this.ask(readCommands);
    return replies && stateOf(replies);
  }

  restore(state: State): boolean {
    return this.ask(restoreCommands(state)) !== undefined;
  }
}

/** The same store, for a caller that sends commands asynchronously. Its methods throw the server's error. */
export function redisStore(query: (commands: Commands) => Promise<Value[]>): ServerStore<State> {
  return {
    read: async () => stateOf(await query(readCommands)),
    restore: (state) => query(restoreCommands(state)).then(() => true),
  };
}

function stateOf(replies: readonly Value[]): State {
  const entries = replies[0] as readonly Entry[];
  const keys = new KeyTables();
  for (const [, key, type, ttlMs, , contents] of entries) keys.add(key, Number(ttlMs) >= 0, () => contentsOf(type, contents));
  return { ...keys, entries };
}

function restoreCommands({ entries }: State): Commands {
  const commands = entries.flatMap(([database, key, , ttlMs, dump]) => [
    ["SELECT", database],
    ["RESTORE", key, Number(ttlMs) < 0 ? "0" : String(Number(ttlMs) + 1), dump],
  ]);
  return [["MULTI"], ["FLUSHALL"], ...commands, ["EXEC"]];
}

function dataOf(value: Value): unknown {
  return typeof value === "string" ? parseText(textOf(value)) : value?.map(dataOf);
}

function contentsOf(type: string, contents: Value): unknown {
  const list = contents as readonly Value[];
  const pairs = (): [string, unknown][] =>
    list.flatMap((name, i) => (i % 2 === 0 ? [[textOf(String(name)), dataOf(list[i + 1]!)]] : []));
  if (type === "hash") return Object.fromEntries(pairs());
  if (type === "zset") return pairs().map(([member, score]) => ({ member: dataOf(member), score }));
  return type === "stream" ? list.map((entry) => dataOf(entry![1]!)) : dataOf(contents);
}
