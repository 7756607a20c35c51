/** The commands on strings, counters and bits. */

import { type Call, type Command, type Commands, reads, writes } from "../call.ts";
import { refuse, syntaxError, wrongArity } from "../errors.ts";
import { addFloats, maxLong, minLong } from "../numbers.ts";
import { longestString, ok, type Reply } from "../resp.ts";
import { addLongs, atLeast, float, inPairs, integer, long, Options, oneOf } from "./arguments.ts";

const units = ["ex", "px", "exat", "pxat"];

/** The options of SET and GETEX. Of each group, only one may be given. */
function stringOptions(words: readonly string[], groups: readonly (readonly string[])[]) {
  const given = new Set<string>();
  let expiry: readonly [unit: string, amount: string] | undefined;
  for (const options = new Options(words); options.left > 0;) {
    const word = options.next().toLowerCase();
    const group = groups.find((one) => one.includes(word)) ?? syntaxError();
    if (group.some((other) => other !== word && given.has(other))) syntaxError();
    given.add(word);
    if (units.includes(word)) expiry = [word, options.next()];
  }
  return { given, expiry };
}

function expiryMs({ name, now }: Call, unit: string, text: string): bigint {
  const amount = long(text);
  const ms = amount * (unit.startsWith("e") ? 1000n : 1n) + (unit.endsWith("at") ? 0n : BigInt(now));
  return amount <= 0n || ms > maxLong ? refuse(`invalid expire time in '${name}' command`) : ms;
}

function set(call: Call, key: string, value: string, words: readonly string[]): Reply {
  const { db } = call;
  const { given, expiry } = stringOptions(words, [["nx", "xx"], ["get"], ["keepttl", ...units]]);
  const ms = expiry && expiryMs(call, ...expiry);
  const before = given.has("get") ? (db.get("string", key) ?? null) : undefined;
  if (given.has(db.has(key) ? "nx" : "xx")) return before ?? null;
  db.update("string", key, value);
  if (!given.has("keepttl")) db.setExpiry(key, ms);
  return before === undefined ? ok : before;
}

function setMany({ db, name }: Call, args: readonly string[]): boolean {
  if (args.length % 2 === 1) wrongArity(name);
  if (name === "msetnx" && inPairs(args).some(([key]) => db.has(key))) return false;
  for (const [key, value] of inPairs(args)) db.replace("string", key, value);
  return true;
}

function increment({ db }: Call, key: string, by: bigint): bigint {
  const sum = addLongs(long(db.get("string", key) ?? "0"), by);
  db.update("string", key, String(sum));
  return sum;
}

function overwrite({ db }: Call, key: string, at: number, bytes: string): number {
  if (at + bytes.length > longestString) refuse("string exceeds maximum allowed size (proto-max-bulk-len)");
  const before = db.open("string", key);
  const after = before.slice(0, at).padEnd(at, "\0") + bytes + before.slice(at + bytes.length);
  db.update("string", key, after);
  return after.length;
}

/** Unlike the range of a list, that of a string moves an end that lies before the start of the value to its first element. */
function stringSpan(start: number, end: number, length: number): [from: number, to: number] {
  const place = (index: number): number => (index < 0 ? Math.max(0, length + index) : index);
  return start < 0 && end < 0 && start > end ? [0, 0] : [place(start), Math.min(place(end) + 1, length)];
}

const getRange: Command = reads(4, ({ db }, [key, start, end]) => {
  const ends = [integer(start), integer(end)] as const;
  const value = db.open("string", key);
  const [from, to] = stringSpan(...ends, value.length);
  return value.slice(from, to);
});

function bitOffset(text: string): number {
  const complaint = "bit offset is not an integer or out of range";
  const offset = atLeast(0, text, complaint);
  return offset >= 8 * longestString ? refuse(complaint) : offset;
}

const bitAt = (value: string, offset: number): number => (value.charCodeAt(offset >>> 3) >> (7 - (offset % 8))) & 1;

export const stringCommands: Commands = {
  get: reads(2, ({ db }, [key]) => db.get("string", key) ?? null),
  set: writes(-3, (call, [key, value, ...words]) => set(call, key, value, words)),
  setnx: writes(3, (call, [key, value]) => Number(set(call, key, value, ["nx"]) !== null)),
  setex: writes(4, (call, [key, seconds, value]) => set(call, key, value, ["ex", seconds])),
  psetex: writes(4, (call, [key, ms, value]) => set(call, key, value, ["px", ms])),
  getset: writes(3, (call, [key, value]) => set(call, key, value, ["get"])),
  getdel: writes(2, ({ db }, [key]) => {
    const value = db.get("string", key) ?? null;
    db.delete(key);
    return value;
  }),
  getex: writes(-2, (call, [key, ...words]) => {
    const { given, expiry } = stringOptions(words, [["persist", ...units]]);
    const value = call.db.get("string", key);
    if (value === undefined) return null;
    const ms = expiry && expiryMs(call, ...expiry);
    if (ms !== undefined && ms <= call.now) call.db.delete(key);
    else if (given.size > 0) call.db.setExpiry(key, ms);
    return value;
  }),
  mget: reads(-2, ({ db }, keys) => keys.map((key) => (db.find(key)?.type === "string" ? db.open("string", key) : null))),
  mset: writes(-3, (call, args) => setMany(call, args) && ok),
  msetnx: writes(-3, (call, args) => Number(setMany(call, args))),
  incr: writes(2, (call, [key]) => increment(call, key, 1n)),
  decr: writes(2, (call, [key]) => increment(call, key, -1n)),
  incrby: writes(3, (call, [key, by]) => increment(call, key, long(by))),
  decrby: writes(3, (call, [key, by]) =>
    long(by) === minLong ? refuse("decrement would overflow") : increment(call, key, -long(by)),
  ),
  incrbyfloat: writes(3, ({ db }, [key, by]) => {
    const before = db.get("string", key) ?? "0";
    if (!Number.isFinite(float(before) + float(by))) refuse("increment would produce NaN or Infinity");
    const sum = addFloats(before, by);
    db.update("string", key, sum);
    return sum;
  }),
  append: writes(3, (call, [key, bytes]) => overwrite(call, key, call.db.open("string", key).length, bytes)),
  strlen: reads(2, ({ db }, [key]) => db.open("string", key).length),
  getrange: getRange,
  substr: getRange,
  setrange: writes(4, (call, [key, offset, bytes]) => {
    if (integer(offset) < 0) refuse("offset is out of range");
    const { length } = call.db.open("string", key);
    return bytes === "" ? length : overwrite(call, key, integer(offset), bytes);
  }),
  getbit: reads(3, ({ db }, [key, text]) => {
    const offset = bitOffset(text);
    return bitAt(db.open("string", key), offset);
  }),
  setbit: writes(4, (call, [key, text, bit]) => {
    const offset = bitOffset(text);
    if (bit !== "0" && bit !== "1") refuse("bit is not an integer or out of range");
    const value = call.db.open("string", key);
    const [at, mask] = [offset >>> 3, 0x80 >> (offset % 8)];
    const byte = String.fromCharCode(bit === "1" ? value.charCodeAt(at) | mask : value.charCodeAt(at) & ~mask);
    if (byte !== value[at]) overwrite(call, key, at, byte);
    return bitAt(value, offset);
  }),
  bitcount: reads(-2, ({ db }, [key, ...range]) => {
    const value = db.get("string", key);
    if (value === undefined) return 0;
    const words: readonly string[] = range;
    if (words.length === 1 || words.length > 3) syntaxError();
    const [start, end] = [integer(words[0] ?? "0"), integer(words[1] ?? "-1")];
    if (start < 0 && end < 0 && start > end) return 0;
    const width = oneOf(words[2] ?? "byte", "byte", "bit") === "bit" ? 1 : 8;
    const [from, to] = stringSpan(start, end, (8 * value.length) / width);
    let count = 0;
    for (let offset = from * width; offset < to * width; offset++) count += bitAt(value, offset);
    return count;
  }),
};
