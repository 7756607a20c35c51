/** The commands on lists, the blocking ones included. */

import { type Call, type Command, type Commands, reads, Wait, writes } from "../call.ts";
import { refuse, syntaxError, wrongArity } from "../errors.ts";
import { nullArray, ok, type Reply } from "../resp.ts";
import { atLeast, integer, manyPop, Options, oneOf, positive, span, timeoutInSeconds } from "./arguments.ts";

type End = "left" | "right";
const endOf = (text: string): End => oneOf(text, "left", "right");

function add({ db }: Call, key: string, end: End, items: readonly string[]): number {
  const list = db.open("list", key);
  for (const item of items) list[end === "left" ? "unshift" : "push"](item);
  db.update("list", key, list);
  return list.length;
}

function take({ db }: Call, key: string, end: End, count: number): string[] {
  const list = db.open("list", key);
  const taken = end === "left" ? list.splice(0, count) : list.splice(Math.max(0, list.length - count)).reverse();
  if (taken.length > 0) db.update("list", key, list);
  return taken;
}

const pushes = (end: End, needsList: boolean): Command =>
  writes(-3, (call, [key, ...items]) => (needsList && !call.db.get("list", key) ? 0 : add(call, key, end, items)));

const pops = (end: End): Command =>
  writes(-2, (call, args) => {
    if (args.length > 2) wrongArity(call.name);
    if (args.length === 1) return take(call, args[0], end, 1)[0] ?? null;
    const count = positive(args[1]);
    return call.db.get("list", args[0]) ? take(call, args[0], end, count) : nullArray;
  });

function move(call: Call, source: string, destination: string, from: End, to: End): string | null {
  const list = call.db.get("list", source);
  if (list === undefined) return null;
  call.db.get("list", destination);
  // The source is updated last, so that a list of one item keeps its expiry when it is rotated.
  const item = (from === "left" ? list.shift() : list.pop())!;
  add(call, destination, to, [item]);
  call.db.update("list", source, list);
  return item;
}

function moveOrWait(call: Call, source: string, destination: string, from: End, to: End, timeout: string): Reply | Wait {
  const timeoutMs = timeoutInSeconds(timeout);
  const again = () => ["blmove", source, destination, from, to, timeout];
  const otherwise = (isAtOnce: boolean) => (isAtOnce ? null : nullArray);
  return move(call, source, destination, from, to) ?? new Wait({ keys: [source], type: "list", timeoutMs, again, otherwise });
}

const popsOrWaits = (end: End): Command =>
  writes(-3, (call, args) => {
    const [keys, timeoutMs] = [args.slice(0, -1), timeoutInSeconds(args.at(-1)!)];
    const key = keys.find((one) => call.db.get("list", one));
    if (key !== undefined) return [key, ...take(call, key, end, 1)];
    return new Wait({ keys, type: "list", timeoutMs, again: (ready) => [call.name, ready, "0"], otherwise: () => nullArray });
  });

function popMany(call: Call, args: readonly string[], timeout?: string): Reply | Wait {
  const { keys, end, count } = manyPop(args, "left", "right");
  const timeoutMs = timeout === undefined ? undefined : timeoutInSeconds(timeout);
  const key = keys.find((one) => call.db.get("list", one));
  if (key !== undefined) return [key, take(call, key, end, count)];
  if (timeoutMs === undefined) return nullArray;
  const again = (ready: string) => ["blmpop", "0", "1", ready, ...args.slice(1 + keys.length)];
  return new Wait({ keys, type: "list", timeoutMs, again, otherwise: () => nullArray });
}

function positions({ db }: Call, key: string, item: string, words: readonly string[]): Reply {
  let [rank, limit] = [1, 0];
  let count: number | undefined;
  for (const options = new Options(words); options.left > 0;) {
    if (options.take("rank", 1)) rank = integer(options.next());
    else if (options.take("count", 1)) count = atLeast(0, options.next(), "COUNT can't be negative");
    else if (options.take("maxlen", 1)) limit = atLeast(0, options.next(), "MAXLEN can't be negative");
    else syntaxError();
    if (rank === 0) {
      refuse(
        "RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
      );
    }
  }
  const list = db.open("list", key);
  const order = rank > 0 ? [...list.keys()] : [...list.keys()].reverse();
  const found = order.filter((at, seen) => list[at] === item && (limit === 0 || seen < limit)).slice(Math.abs(rank) - 1);
  return count === undefined ? (found[0] ?? null) : found.slice(0, count || undefined);
}

export const listCommands: Commands = {
  lpush: pushes("left", false),
  rpush: pushes("right", false),
  lpushx: pushes("left", true),
  rpushx: pushes("right", true),
  lpop: pops("left"),
  rpop: pops("right"),
  blpop: popsOrWaits("left"),
  brpop: popsOrWaits("right"),
  lmpop: writes(-4, (call, args) => popMany(call, args)),
  blmpop: writes(-5, (call, [timeout, ...args]) => popMany(call, args, timeout)),
  lmove: writes(5, (call, [source, destination, from, to]) => move(call, source, destination, endOf(from), endOf(to))),
  rpoplpush: writes(3, (call, [source, destination]) => move(call, source, destination, "right", "left")),
  blmove: writes(6, (call, [source, target, from, to, timeout]) =>
    moveOrWait(call, source, target, endOf(from), endOf(to), timeout),
  ),
  brpoplpush: writes(4, (call, [source, destination, timeout]) =>
    moveOrWait(call, source, destination, "right", "left", timeout),
  ),
  llen: reads(2, ({ db }, [key]) => db.open("list", key).length),
  lindex: reads(3, ({ db }, [key, index]) => db.get("list", key)?.at(integer(index)) ?? null),
  lpos: reads(-3, (call, [key, item, ...words]) => positions(call, key, item, words)),
  lrange: reads(4, ({ db }, [key, start, stop]) => {
    const ends = [integer(start), integer(stop)] as const;
    const list = db.open("list", key);
    return list.slice(...span(...ends, list.length));
  }),
  ltrim: writes(4, ({ db }, [key, start, stop]) => {
    const ends = [integer(start), integer(stop)] as const;
    const list = db.open("list", key);
    db.update("list", key, list.slice(...span(...ends, list.length)));
    return ok;
  }),
  lset: writes(4, ({ db }, [key, text, item]) => {
    const list = db.get("list", key) ?? refuse("no such key");
    const index = integer(text);
    if (list.at(index) === undefined) refuse("index out of range");
    list[index < 0 ? list.length + index : index] = item;
    db.update("list", key, list);
    return ok;
  }),
  linsert: writes(5, ({ db }, [key, side, pivot, item]) => {
    const step = oneOf(side, "before", "after") === "after" ? 1 : 0;
    const list = db.get("list", key);
    if (list === undefined) return 0;
    if (!list.includes(pivot)) return -1;
    list.splice(list.indexOf(pivot) + step, 0, item);
    db.update("list", key, list);
    return list.length;
  }),
  lrem: writes(4, ({ db }, [key, text, item]) => {
    const count = integer(text);
    const list = db.open("list", key);
    const found = [...list.keys()].filter((at) => list[at] === item);
    const gone = new Set(count > 0 ? found.slice(0, count) : found.slice(count));
    const kept = list.filter((_, at) => !gone.has(at));
    if (gone.size > 0) db.update("list", key, kept);
    return gone.size;
  }),
};
