/** The commands on keys of any type: deleting, renaming, listing and expiry. */

import { type Call, type Command, type Commands, reads, writes } from "../call.ts";
import type { RedisDatabase } from "../database.ts";
import { refuse, syntaxError } from "../errors.ts";
import { matchesGlob } from "../glob.ts";
import { maxLong, minLong } from "../numbers.ts";
import { ok, status } from "../resp.ts";
import { copyOf } from "../values.ts";
import { cursorOf, integer, long, Options, oneOf, sample, scanOptions } from "./arguments.ts";

export function databaseAt({ server }: Call, text: string): RedisDatabase {
  const index = integer(text);
  if (index !== (index | 0)) refuse("value is out of range, value must between -2147483648 and 2147483647");
  return server.databases[index] ?? refuse("DB index is out of range");
}

const expire = (unitMs: bigint, isRelative: boolean): Command =>
  writes(-3, ({ db, name, now }, [key, text, ...words]) => {
    const unknown = words.find((word) => !/^(?:nx|xx|gt|lt)$/i.test(word));
    if (unknown !== undefined) refuse(`Unsupported option ${unknown}`);
    const given = new Set(words.map((word) => word.toLowerCase()));
    if (given.has("nx") && given.size > 1) refuse("NX and XX, GT or LT options at the same time are not compatible");
    if (given.has("gt") && given.has("lt")) refuse("GT and LT options at the same time are not compatible");
    const amount = long(text) * unitMs;
    const ms = amount + (isRelative ? BigInt(now) : 0n);
    if (ms > maxLong || amount < minLong) refuse(`invalid expire time in '${name}' command`);
    if (!db.has(key)) return 0;
    const before = db.expiries.get(key);
    if (given.has(before === undefined ? "xx" : "nx")) return 0;
    if (given.has("gt") && (before === undefined || ms <= before)) return 0;
    if (given.has("lt") && before !== undefined && ms >= before) return 0;
    if (ms <= now) db.delete(key);
    else db.setExpiry(key, ms);
    return 1;
  });

const timeToLive = (unitMs: bigint, isRelative: boolean): Command =>
  reads(2, ({ db, now }, [key]) => {
    if (!db.has(key)) return -2;
    const ms = db.expiries.get(key);
    return ms === undefined ? -1 : (ms - (isRelative ? BigInt(now) : 0n) + unitMs / 2n) / unitMs;
  });

/** Gives the value and the expiry of one key to another. */
function carry(from: RedisDatabase, key: string, to: RedisDatabase, newKey: string, how: "copy" | "move"): 1 {
  const { type, value } = how === "copy" ? copyOf(from.find(key)!) : from.find(key)!;
  to.update(type, newKey, value);
  to.setExpiry(newKey, from.expiries.get(key));
  if (how === "move") from.delete(key);
  return 1;
}

const flush = (chosen: (call: Call) => readonly RedisDatabase[]): Command =>
  writes(-1, (call, args) => {
    if (args.length > 1) syntaxError();
    oneOf(args[0] ?? "sync", "sync", "async");
    for (const db of chosen(call)) db.clear();
    return ok;
  });

const remove = writes(-2, ({ db }, keys) => keys.filter((key) => db.delete(key)).length);
const count = reads(-2, ({ db }, keys) => keys.filter((key) => db.has(key)).length);
const sameObjects = "source and destination objects are the same";

export const keyCommands: Commands = {
  del: remove,
  unlink: remove,
  exists: count,
  touch: count,
  type: reads(2, ({ db }, [key]) => status(db.find(key)?.type ?? "none")),
  expire: expire(1000n, true),
  pexpire: expire(1n, true),
  expireat: expire(1000n, false),
  pexpireat: expire(1n, false),
  ttl: timeToLive(1000n, true),
  pttl: timeToLive(1n, true),
  expiretime: timeToLive(1000n, false),
  pexpiretime: timeToLive(1n, false),
  persist: writes(2, ({ db }, [key]) => {
    const had = db.has(key) && db.expiries.has(key);
    db.setExpiry(key, undefined);
    return Number(had);
  }),
  rename: writes(3, ({ db }, [key, newKey]) => {
    if (!db.has(key)) refuse("no such key");
    if (key !== newKey) carry(db, key, db, newKey, "move");
    return ok;
  }),
  renamenx: writes(3, ({ db }, [key, newKey]) => {
    if (!db.has(key)) refuse("no such key");
    return db.has(newKey) ? 0 : carry(db, key, db, newKey, "move");
  }),
  move: writes(3, (call, [key, index]) => {
    const to = databaseAt(call, index);
    if (to === call.db) refuse(sameObjects);
    return !call.db.has(key) || to.has(key) ? 0 : carry(call.db, key, to, key, "move");
  }),
  copy: writes(-3, (call, [key, newKey, ...words]) => {
    let [to, replaces] = [call.db, false];
    for (const options = new Options(words); options.left > 0;) {
      if (options.take("replace")) replaces = true;
      else if (options.take("db", 1)) to = databaseAt(call, options.next());
      else syntaxError();
    }
    if (to === call.db && key === newKey) refuse(sameObjects);
    return !call.db.has(key) || (to.has(newKey) && !replaces) ? 0 : carry(call.db, key, to, newKey, "copy");
  }),
  keys: reads(2, ({ db }, [pattern]) => db.keys().filter((key) => pattern === "*" || matchesGlob(pattern, key))),
  scan: reads(-2, ({ db }, [text, ...words]) => {
    const cursor = cursorOf(text);
    const { count, type, matches } = scanOptions(words, true);
    const left = db.keys().filter((key) => db.serials.get(key)! >= cursor);
    const found = left.slice(0, count).filter((key) => matches(key) && (type === undefined || db.find(key)!.type === type));
    return [String(count < left.length ? db.serials.get(left[count]!) : 0), found];
  }),
  randomkey: reads(1, (call) => sample(call, call.db.keys(), 1)[0] ?? null),
  dbsize: reads(1, ({ db }) => db.size),
  flushdb: flush(({ db }) => [db]),
  flushall: flush(({ server }) => server.databases),
};
