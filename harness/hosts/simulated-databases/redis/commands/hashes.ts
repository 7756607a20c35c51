/** The commands on hashes. */

import { type Call, type Commands, reads, writes } from "../call.ts";
import { refuse, syntaxError, wrongArity } from "../errors.ts";
import { addFloats } from "../numbers.ts";
import { map, ok, pairs } from "../resp.ts";
import { addLongs, cursorOf, float, inPairs, integer, long, oneOf, sample, scanRows } from "./arguments.ts";

/** Returns the number of new fields. */
function setFields({ db, name }: Call, key: string, words: readonly string[]): number {
  if (words.length % 2 === 1) wrongArity(name);
  const hash = db.open("hash", key);
  const { size } = hash;
  for (const [field, value] of inPairs(words)) hash.set(field, value);
  db.update("hash", key, hash);
  return hash.size - size;
}

export const hashCommands: Commands = {
  hset: writes(-4, (call, [key, ...words]) => setFields(call, key, words)),
  hmset: writes(-4, (call, [key, ...words]) => {
    setFields(call, key, words);
    return ok;
  }),
  hsetnx: writes(4, (call, [key, field, value]) =>
    call.db.get("hash", key)?.has(field) ? 0 : setFields(call, key, [field, value]),
  ),
  hget: reads(3, ({ db }, [key, field]) => db.get("hash", key)?.get(field) ?? null),
  hmget: reads(-3, ({ db }, [key, ...fields]) => fields.map((field) => db.get("hash", key)?.get(field) ?? null)),
  hgetall: reads(2, ({ db }, [key]) => map(db.open("hash", key))),
  hkeys: reads(2, ({ db }, [key]) => [...db.open("hash", key).keys()]),
  hvals: reads(2, ({ db }, [key]) => [...db.open("hash", key).values()]),
  hlen: reads(2, ({ db }, [key]) => db.open("hash", key).size),
  hstrlen: reads(3, ({ db }, [key, field]) => db.get("hash", key)?.get(field)?.length ?? 0),
  hexists: reads(3, ({ db }, [key, field]) => Number(db.open("hash", key).has(field))),
  hdel: writes(-3, ({ db }, [key, ...fields]) => {
    const hash = db.open("hash", key);
    const { length } = fields.filter((field) => hash.delete(field));
    if (length > 0) db.update("hash", key, hash);
    return length;
  }),
  hincrby: writes(4, (call, [key, field, text]) => {
    const by = long(text);
    const sum = addLongs(long(call.db.get("hash", key)?.get(field) ?? "0", "hash value is not an integer"), by);
    setFields(call, key, [field, String(sum)]);
    return sum;
  }),
  hincrbyfloat: writes(4, (call, [key, field, by]) => {
    if (!Number.isFinite(float(by))) refuse("value is NaN or Infinity");
    const before = call.db.get("hash", key)?.get(field) ?? "0";
    if (!Number.isFinite(float(before, "hash value is not a float"))) refuse("increment would produce NaN or Infinity");
    const sum = addFloats(before, by);
    setFields(call, key, [field, sum]);
    return sum;
  }),
  hrandfield: reads(-2, (call, args) => {
    const [key, text, option] = args;
    const count = integer(text ?? "1");
    if (args.length > 3) syntaxError();
    if (option !== undefined) oneOf(option, "withvalues");
    const sampled = sample(call, [...call.db.open("hash", key)], count);
    if (text === undefined) return sampled[0]?.[0] ?? null;
    return option === undefined ? sampled.map(([field]) => field) : pairs(sampled);
  }),
  hscan: reads(-3, ({ db }, [key, cursor, ...words]) => {
    cursorOf(cursor);
    return scanRows([...db.open("hash", key)], words);
  }),
};
