/** The commands that add to streams, trim them and read ranges of them. */

import { type Call, type Command, type Commands, reads, writes } from "../call.ts";
import { refuse, syntaxError, wrongArity } from "../errors.ts";
import { nullArray, ok, type Reply } from "../resp.ts";
import type { Stream, StreamId } from "../values.ts";
import { integer, Options } from "./arguments.ts";
import { between, entryReply, formatId, intervalId, maxId, maxPart, placeOf, removeId, strictId } from "./stream-ids.ts";

/** The default of stream-node-max-entries. */
const blockSize = 100;

interface Trimming {
  maxLength?: number;
  minId?: StreamId;
  isApproximate?: boolean;
  limit?: number;
  needsStream?: boolean;
}

/** Reads the options of XTRIM, or those of XADD up to its id. */
function trimmingOf(options: Options, isAdding: boolean): Trimming {
  const trimming: Trimming = {};
  const hasStrategy = (): boolean => trimming.maxLength !== undefined || trimming.minId !== undefined;
  const threshold = (): string => {
    if (hasStrategy()) refuse("syntax error, MAXLEN and MINID options at the same time are not compatible");
    trimming.isApproximate = options.take("~", 1);
    if (!trimming.isApproximate) options.take("=", 1);
    return options.next();
  };
  const notNegative = (text: string, name: string): number =>
    integer(text) < 0 ? refuse(`The ${name} argument must be >= 0.`) : integer(text);
  while (options.left > 0) {
    if (options.take("maxlen", 1)) trimming.maxLength = notNegative(threshold(), "MAXLEN");
    else if (options.take("minid", 1)) trimming.minId = strictId(threshold());
    else if (options.take("limit", 1)) trimming.limit = notNegative(options.next(), "LIMIT");
    else if (!isAdding) syntaxError();
    else if (options.take("nomkstream")) trimming.needsStream = true;
    else {
      if (options.peek() !== "*") strictId(options.peek()!.replace(/-\*$/, "-0"));
      break;
    }
  }
  if (trimming.limit && !hasStrategy()) refuse("syntax error, LIMIT cannot be used without specifying a trimming strategy");
  if (!isAdding && !hasStrategy()) refuse("syntax error, XTRIM must be called with a trimming strategy");
  if (trimming.limit !== undefined && !trimming.isApproximate)
    refuse("syntax error, LIMIT cannot be used without the special ~ option");
  return trimming;
}

function trim({ entries }: Stream, { maxLength, minId = 0n, isApproximate, limit = 100 * blockSize }: Trimming): number {
  let count = maxLength === undefined ? placeOf(entries, minId) : Math.max(0, entries.length - maxLength);
  if (isApproximate) {
    count = Math.min(count, limit || Infinity);
    while (count > 0 && entries[count]?.block === entries[count - 1]!.block) count--;
  }
  return entries.splice(0, count).length;
}

function nextId({ lastId }: Stream, text: string, now: number): StreamId {
  if (lastId === maxId) refuse("The stream has exhausted the last possible ID, unable to add more items");
  if (text === "*") return BigInt(now) << 64n > lastId ? BigInt(now) << 64n : lastId + 1n;
  let id = strictId(text.replace(/-\*$/, "-0"));
  if (text.endsWith("*") && id >> 64n === lastId >> 64n && (lastId & maxPart) < maxPart) id = lastId + 1n;
  return id > lastId ? id : refuse("The ID specified in XADD is equal or smaller than the target stream top item");
}

function add({ db, now }: Call, key: string, words: readonly string[]): Reply {
  const options = new Options(words);
  const trimming = trimmingOf(options, true);
  const [text, ...fields] = options.rest();
  if (text === undefined || fields.length === 0 || fields.length % 2 === 1) wrongArity("xadd");
  if (!text.endsWith("*") && strictId(text) === 0n) refuse("The ID specified in XADD must be greater than 0-0");
  if (trimming.needsStream && !db.get("stream", key)) return null;
  const stream = db.open("stream", key);
  const id = nextId(stream, text, now);
  const last = stream.entries.at(-1);
  const isNewBlock = last === undefined || stream.blockFill >= blockSize;
  stream.blockFill = isNewBlock ? 1 : stream.blockFill + 1;
  stream.entries.push({ id, fields, block: isNewBlock ? stream.entriesAdded : last.block });
  stream.lastId = id;
  stream.entriesAdded++;
  trim(stream, trimming);
  db.update("stream", key, stream);
  return formatId(id);
}

const ranges = (isReversed: boolean): Command =>
  reads(-4, ({ db }, [key, first, second, ...words]) => {
    const [start, end] = [intervalId(isReversed ? second : first, "start"), intervalId(isReversed ? first : second, "end")];
    let count = Infinity;
    for (const options = new Options(words); options.left > 0;) {
      count = options.take("count", 1) ? integer(options.next()) : syntaxError();
    }
    const stream = db.get("stream", key);
    if (stream === undefined) return [];
    if (count <= 0) return nullArray;
    const { entries } = stream;
    return (isReversed ? between(entries, start, end).slice(-count).reverse() : between(entries, start, end, count)).map(
      entryReply,
    );
  });

function setLastId({ db }: Call, key: string, id: StreamId, words: readonly string[]): Reply {
  let added: number | undefined;
  let maxDeletedId = 0n;
  for (const options = new Options(words); options.left > 0;) {
    if (options.take("entriesadded", 1)) added = integer(options.next());
    else if (options.take("maxdeletedid", 1)) maxDeletedId = strictId(options.next());
    else syntaxError();
    if (added !== undefined && added < 0) refuse("entries_added must be positive");
    if (id < maxDeletedId) refuse("The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
  }
  const stream = db.get("stream", key) ?? refuse("no such key");
  if (id < stream.maxDeletedId) refuse("The ID specified in XSETID is smaller than current max_deleted_entry_id");
  if (id < (stream.entries.at(-1)?.id ?? 0n)) refuse("The ID specified in XSETID is smaller than the target stream top item");
  if (added !== undefined && added < stream.entries.length) {
    refuse("The entries_added specified in XSETID is smaller than the target stream length");
  }
  stream.lastId = id;
  stream.entriesAdded = added ?? stream.entriesAdded;
  stream.maxDeletedId = maxDeletedId || stream.maxDeletedId;
  db.update("stream", key, stream);
  return ok;
}

export const streamCommands: Commands = {
  xadd: writes(-5, (call, [key, ...words]) => add(call, key, words)),
  xlen: reads(2, ({ db }, [key]) => db.open("stream", key).entries.length),
  xrange: ranges(false),
  xrevrange: ranges(true),
  xsetid: writes(-3, (call, [key, id, ...words]) => setLastId(call, key, strictId(id), words)),
  xtrim: writes(-4, ({ db }, [key, ...words]) => {
    const trimming = trimmingOf(new Options(words), false);
    const stream = db.open("stream", key);
    const count = trim(stream, trimming);
    if (count > 0) db.update("stream", key, stream);
    return count;
  }),
  xdel: writes(-3, ({ db }, [key, ...texts]) => {
    const stream = db.get("stream", key);
    if (stream === undefined) return 0;
    const gone = texts.map((text) => strictId(text)).filter((id) => removeId(stream.entries, id));
    for (const id of gone) if (id > stream.maxDeletedId) stream.maxDeletedId = id;
    if (gone.length > 0) db.update("stream", key, stream);
    return gone.length;
  }),
};
