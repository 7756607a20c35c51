/** The commands on sets. */

import { type Call, type Commands, reads, writes } from "../call.ts";
import { refuse, syntaxError } from "../errors.ts";
import { parseLong } from "../numbers.ts";
import { set } from "../resp.ts";
import { atLeast, cursorOf, integer, Options, positive, sample, scanRows } from "./arguments.ts";

/** Redis keeps a small set of integers sorted, and programs come to rely on it. Other sets have no order. */
function listed(members: Iterable<string>): string[] {
  const list = [...members];
  const isSorted = list.length <= 512 && list.every((member) => parseLong(member) !== undefined);
  return isSorted ? list.sort((a, b) => Number(BigInt(a) - BigInt(b))) : list;
}

function add({ db }: Call, key: string, added: readonly string[]): number {
  const members = db.open("set", key);
  const { size } = members;
  for (const member of added) members.add(member);
  if (members.size > size) db.update("set", key, members);
  return members.size - size;
}

function remove({ db }: Call, key: string, removed: readonly string[]): number {
  const members = db.open("set", key);
  const { length } = removed.filter((member) => members.delete(member));
  if (length > 0) db.update("set", key, members);
  return length;
}

function combine({ db }: Call, how: "inter" | "union" | "diff", keys: readonly string[]): Set<string> {
  const sets = keys.map((key) => db.open("set", key));
  if (how === "union") return new Set(sets.flatMap((members) => [...members]));
  const others = sets.slice(1);
  return new Set([...sets[0]!].filter((member) => others.every((other) => other.has(member) === (how === "inter"))));
}

const combining = (how: "inter" | "union" | "diff"): Commands => ({
  [`s${how}`]: reads(-2, (call, keys) => set(listed(combine(call, how, keys)))),
  [`s${how}store`]: writes(-3, (call, [destination, ...keys]) => {
    const members = combine(call, how, keys);
    call.db.replace("set", destination, members);
    return members.size;
  }),
});

export const setCommands: Commands = {
  sadd: writes(-3, (call, [key, ...members]) => add(call, key, members)),
  srem: writes(-3, (call, [key, ...members]) => remove(call, key, members)),
  smembers: reads(2, ({ db }, [key]) => set(listed(db.open("set", key)))),
  scard: reads(2, ({ db }, [key]) => db.open("set", key).size),
  sismember: reads(3, ({ db }, [key, member]) => Number(db.open("set", key).has(member))),
  smismember: reads(-3, ({ db }, [key, ...members]) => members.map((member) => Number(db.open("set", key).has(member)))),
  smove: writes(4, (call, [source, destination, member]) => {
    const members = call.db.get("set", source);
    if (members === undefined) return 0;
    call.db.get("set", destination);
    if (source === destination || !members.has(member)) return Number(members.has(member));
    add(call, destination, [member]);
    return remove(call, source, [member]);
  }),
  spop: writes(-2, (call, args) => {
    if (args.length > 2) syntaxError();
    const [key, text] = args;
    const count = positive(text ?? "1");
    const sampled = sample(call, listed(call.db.open("set", key)), count);
    // A server that applies the log would choose other members.
    if (remove(call, key, sampled) > 0) call.logAs = ["srem", key, ...sampled];
    return text === undefined ? (sampled[0] ?? null) : set(sampled);
  }),
  srandmember: reads(-2, (call, args) => {
    if (args.length > 2) syntaxError();
    const [key, text] = args;
    const count = integer(text ?? "1");
    const sampled = sample(call, listed(call.db.open("set", key)), count);
    return text === undefined ? (sampled[0] ?? null) : sampled;
  }),
  ...combining("inter"),
  ...combining("union"),
  ...combining("diff"),
  sintercard: reads(-3, (call, [text, ...words]) => {
    const length = atLeast(1, text, "numkeys should be greater than 0");
    if (length > words.length) refuse("Number of keys can't be greater than number of args");
    let limit = 0;
    for (const options = new Options(words.slice(length)); options.left > 0;) {
      limit = options.take("limit", 1) ? atLeast(0, options.next(), "LIMIT can't be negative") : syntaxError();
    }
    return Math.min(combine(call, "inter", words.slice(0, length)).size, limit || Infinity);
  }),
  sscan: reads(-3, ({ db }, [key, cursor, ...words]) => {
    cursorOf(cursor);
    const rows = listed(db.open("set", key)).map((member) => [member]);
    return scanRows(rows, words);
  }),
};
