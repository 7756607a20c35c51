/** The commands that wait for new entries of a stream, such as XREAD, and those for consumer groups. */

import { type Args, type Call, type Commands, reads, Wait, writes } from "../call.ts";
import { notModelled, refuse, refuseAs, syntaxError } from "../errors.ts";
import { fields, map, nullArray, ok, type Reply } from "../resp.ts";
import type { ConsumerGroup, Pending, Stream, StreamId } from "../values.ts";
import { atLeast, integer, Options, timeoutInMs } from "./arguments.ts";
import {
  between,
  entryReply,
  formatId,
  intervalId,
  looseId,
  maxId,
  placeOf,
  removeId,
  strictId,
  tryId,
  withId,
} from "./stream-ids.ts";

/** A change of a group goes into the log, but is no change of the key for WATCH. */
function logged(call: Call, args: readonly string[]): void {
  call.logAs = [...call.name.split("|"), ...args];
}

function groupAt({ db }: Call, key: string, name: string, where = ""): [Stream, ConsumerGroup] {
  const stream = db.open("stream", key);
  return [stream, stream.groups.get(name) ?? refuseAs(`NOGROUP No such key '${key}' or consumer group '${name}'${where}`)];
}

function hasGapsFrom({ entries, maxDeletedId }: Stream, id: StreamId): boolean {
  return entries.length > 0 && maxDeletedId > 0n && entries[0]!.id <= maxDeletedId && id <= maxDeletedId;
}

/** How many entries were ever added up to this id, where that can be known. */
function addedUpTo({ entries, entriesAdded, lastId, maxDeletedId }: Stream, id: StreamId): number | undefined {
  if (entriesAdded === 0 || id === lastId || (entries.length === 0 && id < lastId)) return entriesAdded;
  const first = entries[0]?.id ?? 0n;
  if (id > first || (maxDeletedId > 0n && maxDeletedId >= first)) return undefined;
  return entriesAdded - entries.length + (id === first ? 1 : 0);
}

function lagOf(stream: Stream, { entriesRead, lastId }: ConsumerGroup): number | null {
  if (stream.entriesAdded === 0) return 0;
  const read = entriesRead !== undefined && !hasGapsFrom(stream, lastId) ? entriesRead : addedUpTo(stream, lastId);
  return read === undefined ? null : stream.entriesAdded - read;
}

function hold(group: ConsumerGroup, pending: Pending): Pending {
  removeId(group.pending, pending.id);
  group.pending.splice(placeOf(group.pending, pending.id), 0, pending);
  return pending;
}

const pendingOf = (group: ConsumerGroup, consumer: string): Pending[] => group.pending.filter((one) => one.consumer === consumer);

function readNew(
  { now }: Call,
  stream: Stream,
  group: ConsumerGroup,
  consumer: string,
  count: number,
  needsAck: boolean,
): Reply[] {
  return between(stream.entries, group.lastId + 1n, maxId, count).map((entry) => {
    const { id } = entry;
    group.entriesRead =
      group.entriesRead !== undefined && !hasGapsFrom(stream, id) ? group.entriesRead + 1 : addedUpTo(stream, id);
    group.lastId = id;
    if (needsAck) hold(group, { id, consumer, deliveredMs: now, deliveries: 1 });
    return entryReply(entry);
  });
}

function readAgain({ now }: Call, stream: Stream, held: readonly Pending[]): Reply[] {
  return held.map((pending) => {
    const entry = withId(stream.entries, pending.id);
    if (entry === undefined) return [formatId(pending.id), nullArray];
    pending.deliveredMs = now;
    pending.deliveries++;
    return entryReply(entry);
  });
}

function readOptions({ name }: Call, args: Args) {
  const options = new Options(args);
  const onlyInGroups = (option: string): void => {
    if (name === "xread") refuse(`The ${option} option is only supported by XREADGROUP. You called XREAD instead.`);
  };
  let [count, needsAck] = [Infinity, true];
  let timeoutMs: number | undefined;
  let reader: { readonly group: string; readonly consumer: string } | undefined;
  while (!options.take("streams", 1)) {
    if (options.take("block", 1)) timeoutMs = timeoutInMs(options.next());
    else if (options.take("count", 1)) count = Math.max(0, integer(options.next())) || Infinity;
    else if (options.take("group", 2)) {
      onlyInGroups("GROUP");
      reader = { group: options.next(), consumer: options.next() };
    } else if (options.take("noack")) {
      onlyInGroups("NOACK");
      needsAck = false;
    } else syntaxError();
  }
  if (options.left % 2 === 1) refuse("Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
  if (name === "xreadgroup" && reader === undefined) refuse("Missing GROUP option for XREADGROUP");
  const [keys, ids] = [options.rest().slice(0, options.left / 2), options.rest().slice(options.left / 2)];
  return { count, needsAck, timeoutMs, reader, keys, ids, head: args.slice(0, -options.left) };
}

function read(call: Call, args: Args): Reply | Wait {
  const { count, needsAck, timeoutMs, reader, keys, ids, head } = readOptions(call, args);
  const sources = keys.map((key, i) => {
    const stream = call.db.open("stream", key);
    const group = reader && groupAt(call, key, reader.group, " in XREADGROUP with GROUP option")[1];
    if (ids[i] === "$" && group) {
      refuse(
        "The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.",
      );
    }
    if (ids[i] === ">" && !group) {
      refuse("The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
    }
    return { key, stream, group, after: ids[i] === ">" ? undefined : ids[i] === "$" ? stream.lastId : strictId(ids[i]!) };
  });
  const found: [string, Reply][] = [];
  for (const { key, stream, group, after } of sources) {
    if (group === undefined) {
      const entries = between(stream.entries, after! + 1n, maxId, count);
      if (entries.length > 0) found.push([key, entries.map(entryReply)]);
      continue;
    }
    const { consumer } = reader!;
    const entries =
      after === undefined
        ? readNew(call, stream, group, consumer, count, needsAck)
        : readAgain(call, stream, between(pendingOf(group, consumer), after + 1n, maxId, count));
    if (entries.length === 0 && after === undefined) continue;
    group.consumers.set(consumer, call.now);
    logged(call, args);
    found.push([key, entries]);
  }
  if (found.length > 0) return call.session.protocol === 3 ? map(found) : found;
  if (timeoutMs === undefined) return nullArray;
  const again = (key: string): string[] => {
    const { after } = sources[keys.indexOf(key)]!;
    if (reader !== undefined && call.db.find(key)?.type !== "stream") refuseAs("UNBLOCKED the stream key no longer exists");
    if (reader !== undefined && !call.db.open("stream", key).groups.has(reader.group)) {
      refuseAs("NOGROUP the consumer group this client was blocked on no longer exists");
    }
    return [call.name, ...head, key, after === undefined ? ">" : formatId(after)];
  };
  return new Wait({ keys, ...(reader ? {} : { type: "stream" }), timeoutMs, again, otherwise: () => nullArray });
}

function listPending(call: Call, [key, name, ...words]: Args): Reply {
  const options = new Options(words);
  if (options.left === 0) {
    const [, group] = groupAt(call, key, name);
    const { pending } = group;
    if (pending.length === 0) return [0, null, null, nullArray];
    const holders = [...new Set(pending.map(({ consumer }) => consumer))].sort();
    const counts = holders.map((consumer) => [consumer, String(pendingOf(group, consumer).length)]);
    return [pending.length, formatId(pending[0]!.id), formatId(pending.at(-1)!.id), counts];
  }
  if (words.length < 3 || words.length > 6) syntaxError();
  const minIdle = options.take("idle") ? integer(options.next()) : 0;
  const [first, last, count] = [options.next(), options.next(), Math.max(0, integer(options.next()))];
  const [start, end, consumer] = [intervalId(first, "start"), intervalId(last, "end"), options.peek()];
  const [, group] = groupAt(call, key, name);
  return between(consumer === undefined ? group.pending : pendingOf(group, consumer), start, end)
    .filter(({ deliveredMs }) => minIdle === 0 || call.now - deliveredMs >= minIdle)
    .slice(0, count)
    .map((one) => [formatId(one.id), one.consumer, Math.max(0, call.now - one.deliveredMs), one.deliveries]);
}

function claim(call: Call, args: Args): Reply {
  const { now } = call;
  const [key, name, consumer, idle, ...words] = args;
  const [stream, group] = groupAt(call, key, name);
  const minIdle = integer(idle, "Invalid min-idle-time argument for XCLAIM");
  const options = new Options(words);
  const ids: StreamId[] = [];
  while (tryId(options.peek() ?? "") !== undefined) ids.push(strictId(options.next()));
  let [isForced, isJustId, deliveredMs, deliveries, lastId] = [false, false, now, -1, 0n];
  const numberFor = (option: string): number => integer(options.next(), `Invalid ${option} option argument for XCLAIM`);
  while (options.left > 0) {
    if (options.take("force")) isForced = true;
    else if (options.take("justid")) isJustId = true;
    else if (options.take("idle", 1)) deliveredMs = now - numberFor("IDLE");
    else if (options.take("time", 1)) deliveredMs = numberFor("TIME");
    else if (options.take("retrycount", 1)) deliveries = numberFor("RETRYCOUNT");
    else if (options.take("lastid", 1)) lastId = strictId(options.next());
    else refuse(`Unrecognized XCLAIM option '${options.next()}'`);
  }
  if (lastId > group.lastId) group.lastId = lastId;
  logged(call, args);
  return ids.flatMap((id) => {
    const entry = withId(stream.entries, id);
    if (entry === undefined) removeId(group.pending, id);
    const held = withId(group.pending, id);
    if (entry === undefined || (held === undefined ? !isForced : minIdle > 0 && now - held.deliveredMs < minIdle)) return [];
    hold(group, {
      id,
      consumer,
      deliveredMs: deliveredMs < 0 || deliveredMs > now ? now : deliveredMs,
      deliveries: deliveries >= 0 ? deliveries : (held?.deliveries ?? 1) + (isJustId ? 0 : 1),
    });
    group.consumers.set(consumer, now);
    return [isJustId ? formatId(id) : entryReply(entry)];
  });
}

function claimIdle(call: Call, args: Args): Reply {
  const [key, name, consumer, idle, first, ...words] = args;
  const minIdle = integer(idle, "Invalid min-idle-time argument for XAUTOCLAIM");
  const start = intervalId(first, "start");
  let [count, isJustId] = [100, false];
  for (const options = new Options(words); options.left > 0;) {
    if (options.take("count", 1)) count = atLeast(1, options.next(), "COUNT must be > 0");
    else if (options.take("justid")) isJustId = true;
    else syntaxError();
    if (count >= 2 ** 59) refuse("COUNT must be > 0");
  }
  const [stream, group] = groupAt(call, key, name);
  logged(call, args);
  const [claimed, deleted]: [Reply[], Reply[]] = [[], []];
  for (const [attempt, pending] of between(group.pending, start).entries()) {
    const { id } = pending;
    if (attempt === 10 * count || claimed.length + deleted.length === count) return [formatId(id), claimed, deleted];
    const entry = withId(stream.entries, id);
    if (entry === undefined) {
      removeId(group.pending, id);
      deleted.push(formatId(id));
    } else if (minIdle <= 0 || call.now - pending.deliveredMs >= minIdle) {
      hold(group, { id, consumer, deliveredMs: call.now, deliveries: pending.deliveries + (isJustId ? 0 : 1) });
      group.consumers.set(consumer, call.now);
      claimed.push(isJustId ? formatId(id) : entryReply(entry));
    }
  }
  return ["0-0", claimed, deleted];
}

function badSubcommand({ name }: Call): never {
  const [command, subcommand] = name.split("|");
  refuse(`unknown subcommand or wrong number of arguments for '${subcommand}'. Try ${command!.toUpperCase()} HELP.`);
}

function groupOptions(call: Call, words: readonly string[]) {
  let makesStream = false;
  let entriesRead = -1;
  for (const options = new Options(words); options.left > 0;) {
    if (call.name === "xgroup|create" && options.take("mkstream")) makesStream = true;
    else if (options.take("entriesread", 1)) entriesRead = integer(options.next());
    else badSubcommand(call);
    if (entriesRead < -1) refuse("value for ENTRIESREAD must be positive or -1");
  }
  return { makesStream, entriesRead: entriesRead < 0 ? undefined : entriesRead };
}

function existingStream({ db }: Call, key: string): Stream {
  return (
    db.get("stream", key) ??
    refuse(
      "The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.",
    )
  );
}

function existingGroup(stream: Stream, key: string, name: string): ConsumerGroup {
  return stream.groups.get(name) ?? refuseAs(`NOGROUP No such consumer group '${name}' for key name '${key}'`);
}

const described = ({ db }: Call, key: string): Stream => db.get("stream", key) ?? refuse("no such key");
const byName = <T>(named: ReadonlyMap<string, T>): [string, T][] => [...named].sort(([a], [b]) => (a < b ? -1 : 1));

export const streamGroupCommands: Commands = {
  xread: reads(-4, read),
  xreadgroup: writes(-7, read),
  xpending: reads(-3, listPending),
  xclaim: writes(-6, claim),
  xautoclaim: writes(-6, claimIdle),
  xack: writes(-4, (call, args) => {
    const [key, name, ...texts] = args;
    const group = call.db.get("stream", key)?.groups.get(name);
    if (group === undefined) return 0;
    const { length } = texts.map((text) => strictId(text)).filter((id) => removeId(group.pending, id));
    if (length > 0) logged(call, args);
    return length;
  }),
  "xgroup|create": writes(-5, (call, args) => {
    const [key, name, id, ...words] = args;
    const { makesStream, entriesRead } = groupOptions(call, words);
    const stream = makesStream ? call.db.open("stream", key) : existingStream(call, key);
    if (words.length > 3) badSubcommand(call);
    const lastId = id === "$" ? stream.lastId : strictId(id);
    if (stream.groups.has(name)) refuseAs("BUSYGROUP Consumer Group name already exists");
    stream.groups.set(name, { lastId, entriesRead, pending: [], consumers: new Map() });
    if (!call.db.has(key)) call.db.update("stream", key, stream);
    logged(call, args);
    return ok;
  }),
  "xgroup|setid": writes(-5, (call, args) => {
    const [key, name, id, ...words] = args;
    const { entriesRead } = groupOptions(call, words);
    const stream = existingStream(call, key);
    const group = existingGroup(stream, key, name);
    if (words.length > 2) badSubcommand(call);
    group.lastId = id === "$" ? stream.lastId : looseId(id);
    group.entriesRead = entriesRead;
    logged(call, args);
    return ok;
  }),
  "xgroup|destroy": writes(4, (call, [key, name]) => {
    const stream = existingStream(call, key);
    if (!stream.groups.delete(name)) return 0;
    call.db.update("stream", key, stream);
    return 1;
  }),
  "xgroup|createconsumer": writes(5, (call, args) => {
    const [key, name, consumer] = args;
    const { consumers } = existingGroup(existingStream(call, key), key, name);
    if (consumers.has(consumer)) return 0;
    consumers.set(consumer, call.now);
    logged(call, args);
    return 1;
  }),
  "xgroup|delconsumer": writes(5, (call, args) => {
    const [key, name, consumer] = args;
    const group = existingGroup(existingStream(call, key), key, name);
    if (group.consumers.delete(consumer)) logged(call, args);
    return pendingOf(group, consumer).filter(({ id }) => removeId(group.pending, id)).length;
  }),
  "xinfo|stream": reads(-3, (call, [key, option]) => {
    const { entries, groups, lastId, maxDeletedId, entriesAdded } = described(call, key);
    if (option !== undefined)
      return option.toLowerCase() === "full" ? notModelled("XINFO STREAM with FULL") : badSubcommand(call);
    const blocks = new Set(entries.map(({ block }) => block)).size;
    const [first, last] = [entries[0], entries.at(-1)];
    return fields({
      length: entries.length,
      "radix-tree-keys": blocks,
      "radix-tree-nodes": blocks + 1,
      "last-generated-id": formatId(lastId),
      "max-deleted-entry-id": formatId(maxDeletedId),
      "entries-added": entriesAdded,
      "recorded-first-entry-id": formatId(first?.id ?? 0n),
      groups: groups.size,
      "first-entry": first ? entryReply(first) : null,
      "last-entry": last ? entryReply(last) : null,
    });
  }),
  "xinfo|groups": reads(3, (call, [key]) => {
    const stream = described(call, key);
    return byName(stream.groups).map(([name, group]) =>
      fields({
        name,
        consumers: group.consumers.size,
        pending: group.pending.length,
        "last-delivered-id": formatId(group.lastId),
        "entries-read": group.entriesRead ?? null,
        lag: lagOf(stream, group),
      }),
    );
  }),
  "xinfo|consumers": reads(4, (call, [key, groupName]) => {
    const group = existingGroup(described(call, key), key, groupName);
    return byName(group.consumers).map(([name, seenMs]) =>
      fields({ name, pending: pendingOf(group, name).length, idle: Math.max(0, call.now - seenMs) }),
    );
  }),
};
