/** The commands on sorted sets, the blocking ones included. */

import { type Call, type Command, type Commands, reads, Wait, writes } from "../call.ts";
import { refuse, syntaxError } from "../errors.ts";
import { formatScore, parseDouble } from "../numbers.ts";
import { double, nullArray, pairs, type Reply } from "../resp.ts";
import { firstIndex, type Scored, SortedSet } from "../values.ts";
import {
  atLeast,
  cursorOf,
  float,
  inPairs,
  integer,
  manyPop,
  Options,
  oneOf,
  positive,
  sample,
  scanRows,
  span,
  timeoutInSeconds,
} from "./arguments.ts";

type By = "rank" | "score" | "lex";
type End = "min" | "max";

const withScore = ([member, score]: Scored): [Reply, Reply] => [member, double(score)];
const listed = (items: readonly Scored[], hasScores: boolean): Reply =>
  hasScores ? pairs(items.map(withScore)) : items.map(([member]) => member);

/** Tells whether an item lies past one end of a range. */
function bound(by: "score" | "lex", text: string, end: End): (item: Scored) => boolean {
  const isOpen = text.startsWith("(");
  const isEqualPast = isOpen === (end === "max");
  if (by === "score") {
    const limit = parseDouble(text.slice(isOpen ? 1 : 0).trimStart() || "0") ?? refuse("min or max is not a float");
    return ([, score]) => score > limit || (isEqualPast && score === limit);
  }
  if (text === "-" || text === "+") return () => text === "-";
  if (!isOpen && !text.startsWith("[")) refuse("min or max not valid string range item");
  return ([member]) => member > text.slice(1) || (isEqualPast && member === text.slice(1));
}

/** The items of a range, in rising order. Ranks count from the top if `isReversed`. */
function within({ db }: Call, key: string, by: By, min: string, max: string, isReversed = false): Scored[] {
  if (by === "rank") {
    const ends = [integer(min), integer(max)] as const;
    const { sorted, size } = db.open("zset", key);
    const [from, to] = span(...ends, size);
    return isReversed ? sorted.slice(size - to, size - from) : sorted.slice(from, to);
  }
  const [low, high] = [bound(by, min, "min"), bound(by, max, "max")];
  const { sorted } = db.open("zset", key);
  return sorted.slice(firstIndex(sorted, low), firstIndex(sorted, high));
}

/** ZRANGE and its older forms, which have a fixed kind of range and direction. */
function range(call: Call, [key, start, stop, ...words]: readonly string[], by?: By, isReversed?: boolean) {
  let [hasScores, offset, limit] = [false, 0, -1];
  for (const options = new Options(words); options.left > 0;) {
    if (call.name !== "zrangestore" && options.take("withscores")) hasScores = true;
    else if (options.take("limit", 2)) [offset, limit] = [integer(options.next()), integer(options.next())];
    else if (isReversed === undefined && options.take("rev")) isReversed = true;
    else if (by === undefined && options.take("bylex")) by = "lex";
    else if (by === undefined && options.take("byscore")) by = "score";
    else syntaxError();
  }
  by ??= "rank";
  if (limit !== -1 && by === "rank") refuse("syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
  if (hasScores && by === "lex") refuse("syntax error, WITHSCORES not supported in combination with BYLEX");
  const [min, max] = isReversed && by !== "rank" ? [stop!, start!] : [start!, stop!];
  const items = within(call, key!, by, min, max, isReversed);
  if (isReversed) items.reverse();
  if (by === "rank") return { items, hasScores };
  return { items: offset < 0 ? [] : items.slice(offset, limit < 0 ? undefined : offset + limit), hasScores };
}

const ranges = (by?: By, isReversed?: boolean): Command =>
  reads(-4, (call, args) => {
    const { items, hasScores } = range(call, args, by, isReversed);
    return listed(items, hasScores);
  });

function store({ db }: Call, key: string, items: Iterable<Scored>): number {
  const zset = new SortedSet(items);
  db.replace("zset", key, zset);
  return zset.size;
}

function remove({ db }: Call, key: string, members: readonly string[]): number {
  const zset = db.open("zset", key);
  const { length } = members.filter((member) => zset.delete(member));
  if (length > 0) db.update("zset", key, zset);
  return length;
}

const membersOf = (items: readonly Scored[]): string[] => items.map(([member]) => member);
const removesRange = (by: By): Command =>
  writes(4, (call, [key, min, max]) => remove(call, key, membersOf(within(call, key, by, min, max))));

function add({ db }: Call, key: string, words: readonly string[]): Reply {
  const options = new Options(words);
  const given = new Set<string>();
  while (/^(?:nx|xx|gt|lt|ch|incr)$/i.test(options.peek() ?? "")) given.add(options.next().toLowerCase());
  if (options.left === 0 || options.left % 2 === 1) syntaxError();
  if (given.has("nx") && given.has("xx")) refuse("XX and NX options at the same time are not compatible");
  if (["nx", "gt", "lt"].filter((word) => given.has(word)).length > 1) {
    refuse("GT, LT, and/or NX options at the same time are not compatible");
  }
  if (given.has("incr") && options.left > 2) refuse("INCR option supports a single increment-element pair");
  const items = inPairs(options.rest()).map(([score, member]): Scored => [member, float(score)]);
  const zset = db.open("zset", key);
  let [added, changed] = [0, 0];
  let last: Reply = null;
  for (const [member, amount] of items) {
    const before = zset.scores.get(member);
    if (given.has(before === undefined ? "xx" : "nx")) continue;
    const score = given.has("incr") && before !== undefined ? before + amount : amount;
    if (Number.isNaN(score)) refuse("resulting score is not a number (NaN)");
    if (before !== undefined && ((given.has("gt") && score <= before) || (given.has("lt") && score >= before))) continue;
    last = double(score);
    if (before === undefined) added++;
    if (before !== score) changed++;
    zset.set(member, score);
  }
  if (changed > 0) db.update("zset", key, zset);
  return given.has("incr") ? last : given.has("ch") ? changed : added;
}

function take(call: Call, key: string, end: End, count: number): Scored[] {
  const { sorted, size } = call.db.open("zset", key);
  const taken = end === "min" ? sorted.slice(0, count) : sorted.slice(Math.max(0, size - count)).reverse();
  remove(call, key, membersOf(taken));
  return taken;
}

const pops = (end: End): Command =>
  writes(-2, (call, args) => {
    if (args.length > 2) syntaxError();
    const taken = take(call, args[0], end, positive(args[1] ?? "1"));
    return args.length === 1 ? taken.flatMap(withScore) : listed(taken, true);
  });

const popsOrWaits = (end: End): Command =>
  writes(-3, (call, args) => {
    const [keys, timeoutMs] = [args.slice(0, -1), timeoutInSeconds(args.at(-1)!)];
    const key = keys.find((one) => call.db.get("zset", one));
    if (key !== undefined) return [key, ...take(call, key, end, 1).flatMap(withScore)];
    return new Wait({ keys, type: "zset", timeoutMs, again: (ready) => [call.name, ready, "0"], otherwise: () => nullArray });
  });

function popMany(call: Call, args: readonly string[], timeout?: string): Reply | Wait {
  const { keys, end, count } = manyPop(args, "min", "max");
  const timeoutMs = timeout === undefined ? undefined : timeoutInSeconds(timeout);
  const key = keys.find((one) => call.db.get("zset", one));
  if (key !== undefined) return [key, take(call, key, end, count).map(withScore)];
  if (timeoutMs === undefined) return nullArray;
  const again = (ready: string) => ["bzmpop", "0", "1", ready, ...args.slice(1 + keys.length)];
  return new Wait({ keys, type: "zset", timeoutMs, again, otherwise: () => nullArray });
}

/** A plain set counts as a sorted one whose scores are 1. */
function scoresAt({ db }: Call, key: string): ReadonlyMap<string, number> {
  const found = db.find(key);
  return found?.type === "set" ? new Map([...found.value].map((member) => [member, 1])) : db.open("zset", key).scores;
}

const aggregates = { sum: (a: number, b: number) => a + b || 0, min: Math.min, max: Math.max };

function combine(call: Call, how: "inter" | "union" | "diff", [text, ...words]: readonly string[]) {
  const length = integer(text!);
  if (length < 1) refuse(`at least 1 input key is needed for '${call.name}' command`);
  if (length > words.length) syntaxError();
  const inputs = words.slice(0, length).map((key) => scoresAt(call, key));
  const isCount = call.name === "zintercard";
  const isWeighed = how !== "diff" && !isCount;
  let [weights, aggregate, hasScores, limit] = [inputs.map(() => 1), aggregates.sum, false, 0];
  for (const options = new Options(words.slice(length)); options.left > 0;) {
    if (isWeighed && options.take("weights", length))
      weights = inputs.map(() => float(options.next(), "weight value is not a float"));
    else if (isWeighed && options.take("aggregate", 1)) aggregate = aggregates[oneOf(options.next(), "sum", "min", "max")];
    else if (!isCount && !call.name.endsWith("store") && options.take("withscores")) hasScores = true;
    else if (isCount && options.take("limit", 1)) limit = atLeast(0, options.next(), "LIMIT can't be negative");
    else syntaxError();
  }
  const result = new SortedSet();
  for (const member of new Set((how === "union" ? inputs : inputs.slice(0, 1)).flatMap((input) => [...input.keys()]))) {
    const scores = inputs.flatMap((input, i) => (input.has(member) ? [input.get(member)! * weights[i]! || 0] : []));
    if (how !== "union" && scores.length !== (how === "inter" ? length : 1)) continue;
    const score = scores.reduce((a, b) => aggregate(a, b));
    result.set(member, score);
  }
  return { items: result.sorted.slice(0, limit || undefined), hasScores };
}

const combining = (how: "inter" | "union" | "diff"): Commands => ({
  [`z${how}`]: reads(-3, (call, args) => {
    const { items, hasScores } = combine(call, how, args);
    return listed(items, hasScores);
  }),
  [`z${how}store`]: writes(-4, (call, [destination, ...args]) => store(call, destination, combine(call, how, args).items)),
});

function scoreOf({ db }: Call, key: string, member: string): Reply {
  const score = db.get("zset", key)?.scores.get(member);
  return score === undefined ? null : double(score);
}

export const sortedSetCommands: Commands = {
  zadd: writes(-4, (call, [key, ...words]) => add(call, key, words)),
  zincrby: writes(4, (call, [key, ...words]) => add(call, key, ["incr", ...words])),
  zrem: writes(-3, (call, [key, ...members]) => remove(call, key, members)),
  zcard: reads(2, ({ db }, [key]) => db.open("zset", key).size),
  zscore: reads(3, (call, [key, member]) => scoreOf(call, key, member)),
  zmscore: reads(-3, (call, [key, ...members]) => members.map((member) => scoreOf(call, key, member))),
  zrank: reads(3, ({ db }, [key, member]) => db.get("zset", key)?.rank(member) ?? null),
  zrevrank: reads(3, ({ db }, [key, member]) => {
    const zset = db.open("zset", key);
    return zset.scores.has(member) ? zset.size - 1 - zset.rank(member)! : null;
  }),
  zcount: reads(4, (call, [key, min, max]) => within(call, key, "score", min, max).length),
  zlexcount: reads(4, (call, [key, min, max]) => within(call, key, "lex", min, max).length),
  zrange: ranges(),
  zrevrange: ranges("rank", true),
  zrangebyscore: ranges("score", false),
  zrevrangebyscore: ranges("score", true),
  zrangebylex: ranges("lex", false),
  zrevrangebylex: ranges("lex", true),
  zrangestore: writes(-5, (call, [destination, ...args]) => store(call, destination, range(call, args).items)),
  zremrangebyrank: removesRange("rank"),
  zremrangebyscore: removesRange("score"),
  zremrangebylex: removesRange("lex"),
  zpopmin: pops("min"),
  zpopmax: pops("max"),
  bzpopmin: popsOrWaits("min"),
  bzpopmax: popsOrWaits("max"),
  zmpop: writes(-4, (call, args) => popMany(call, args)),
  bzmpop: writes(-5, (call, [timeout, ...args]) => popMany(call, args, timeout)),
  ...combining("inter"),
  ...combining("union"),
  ...combining("diff"),
  zintercard: reads(-3, (call, args) => combine(call, "inter", args).items.length),
  zrandmember: reads(-2, (call, args) => {
    const [key, text, option] = args;
    const count = integer(text ?? "1");
    if (args.length > 3) syntaxError();
    if (option !== undefined) oneOf(option, "withscores");
    const sampled = sample(call, call.db.open("zset", key).sorted, count);
    return text === undefined ? (sampled[0]?.[0] ?? null) : listed(sampled, option !== undefined);
  }),
  zscan: reads(-3, ({ db }, [key, cursor, ...words]) => {
    cursorOf(cursor);
    const rows = db.open("zset", key).sorted.map(([member, score]) => [member, formatScore(score)]);
    return scanRows(rows, words);
  }),
};
