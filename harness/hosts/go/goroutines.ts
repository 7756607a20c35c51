/** Reads what `seedquakePrintGoroutines` of points.go prints, and finds the goroutines that explain why a process is silent. */

import type { NodeId } from "../../protocol.ts";
import {
  findCycle,
  type GoFrame,
  type GoroutineGroup,
  type NodeGoroutines,
  type WaitingGoroutines,
} from "../../sim/servers/goroutines.ts";
import { type GoSources, sourceOf } from "./delays/sites.ts";

/** A process that can list its goroutines. */
export interface GoroutineLister {
  readonly isDead: boolean;
  readonly program: GoSources;
  /** Only for a run that is over, since it ends the process. */
  printGoroutines(): readonly string[];
}

interface Goroutine {
  readonly id: number;
  /** Go's own words for what it waits for. */
  readonly reason: string;
  /** Addresses of locks. The lowest bit marks a read lock. */
  readonly wanted: bigint;
  readonly held: readonly bigint[];
  readonly stack: (GoFrame & { readonly isOwn: boolean })[];
}

/**
 * By Go's reason. `holderBit`: for a lock, the lowest bit in the address of those that block it. A writer of an RWMutex first takes its
 * inner Mutex, and then waits for the readers. `isUsual`: idle goroutines wait in this way too.
 */
const waits: Readonly<Record<string, { readonly words: string; readonly holderBit?: bigint; readonly isUsual?: true }>> = {
  "sync.Mutex.Lock": { words: "for a lock", holderBit: 0n },
  "sync.RWMutex.Lock": { words: "for a lock", holderBit: 1n },
  "sync.RWMutex.RLock": { words: "for a read lock", holderBit: 0n },
  "chan send": { words: "to send on a channel" },
  "chan send (nil chan)": { words: "to send on a nil channel" },
  "chan receive (nil chan)": { words: "to receive from a nil channel" },
  "chan receive": { words: "to receive from a channel", isUsual: true },
  select: { words: "in a select", isUsual: true },
  "sync.Cond.Wait": { words: "on a Cond", isUsual: true },
  "sync.WaitGroup.Wait": { words: "on a WaitGroup", isUsual: true },
};
/** Goroutines that wait in another way are shown only if they hold a lock that is wanted. */
const otherWaits: Readonly<Record<string, string>> = { sleep: "in a sleep", "IO wait": "for I/O" };

const max = { groups: 6, usualGroups: 3 } as const;

function parse(lines: readonly string[], sources: GoSources): Goroutine[] {
  const all: Goroutine[] = [];
  let current: Goroutine | undefined;
  for (const [i, line] of lines.entries()) {
    const before = lines[i - 1] ?? "";
    const header = /^goroutine (\d+) .*?\[([^,\]]+)/.exec(line);
    const place = /^\t(.+):(\d+)(?: |$)/.exec(line);
    if (header !== null && /^locks(?: 0x[0-9a-f]+)+$/.test(before)) {
      const [wanted, ...held] = before.split(" ").slice(1).map(BigInt);
      current = { id: Number(header[1]), reason: header[2]!, wanted: wanted!, held, stack: [] };
      all.push(current);
    } else if (line.startsWith("created by ")) current = undefined;
    else if (place !== null) {
      const source = sourceOf(place[1]!, sources);
      // "example.com/kv/store.(*Store).Put(0x1, {0x2, 0x3})"
      const name = before.replace(/\([^()]*\)$/, "").replace(/^.*\//, "");
      if (source !== undefined) current?.stack.push({ name, line: `${source.path}:${place[2]}`, isOwn: source.isOwn });
    }
  }
  return all;
}

/** For each goroutine that waits for a lock, those that hold it. */
function findHolders(all: readonly Goroutine[]): Map<Goroutine, readonly Goroutine[]> {
  const byLock = new Map<bigint, Goroutine[]>();
  for (const one of all) for (const lock of one.held) byLock.set(lock, [...(byLock.get(lock) ?? []), one]);
  return new Map(
    all.flatMap((one) => {
      const bit = waits[one.reason]?.holderBit;
      return bit === undefined ? [] : [[one, byLock.get(one.wanted | bit) ?? []] as const];
    }),
  );
}

function howHeld({ reason, wanted }: Goroutine, holders: readonly Goroutine[]): GoroutineGroup["holds"] {
  if (reason === "sync.RWMutex.Lock") return "read";
  return holders.some((one) => one.reason === "sync.RWMutex.Lock" && one.wanted === wanted) ? "queue" : undefined;
}

/**
 * A server has hundreds of idle goroutines. So those that wait as idle ones do are shown only if none waits for a lock, and then only
 * the newest, which serve the latest requests.
 */
export function readGoroutines(lines: readonly string[], sources: GoSources): WaitingGoroutines {
  const all = parse(lines, sources).sort((a, b) => b.id - a.id);
  const holders = findHolders(all);
  const cycle = findCycle(holders);
  const own = all.filter(({ reason, stack }) => Object.hasOwn(waits, reason) && stack.some(({ isOwn }) => isOwn));
  const locked = own.filter((one) => holders.has(one));
  const blocking = new Set(locked.flatMap((one) => holders.get(one)!));
  for (const one of blocking) for (const holder of holders.get(one) ?? []) blocking.add(holder);

  const keys = new Map(
    all.map((one) => {
      // Two goroutines of a cycle may have the same stack, as in transfer(a, b) and transfer(b, a).
      const lock = cycle.includes(one) ? one.id : (holders.get(one)?.[0]?.id ?? "");
      return [one, `${one.reason} ${cycle.includes(one)} ${lock} ${one.stack.map(({ line }) => line)}`];
    }),
  );
  const keysOf = (goroutines: Iterable<Goroutine>): string[] => [...new Set([...goroutines].map((one) => keys.get(one)!))];
  const unusual = own.filter(({ reason }) => waits[reason]!.isUsual !== true);
  const usual = locked.length > 0 ? [] : keysOf(own.filter((one) => !unusual.includes(one))).slice(0, max.usualGroups);
  const shown = [...keysOf([...cycle, ...blocking, ...locked, ...unusual]), ...usual].slice(
    0,
    Math.max(max.groups, cycle.length),
  );

  const groups = shown.map((key): GoroutineGroup => {
    const members = all.filter((one) => keys.get(one) === key);
    const [first] = members as [Goroutine];
    const held = holders.get(first);
    const holds = held && howHeld(first, held);
    return {
      count: members.length,
      waits: waits[first.reason]?.words ?? otherWaits[first.reason] ?? `(${first.reason})`,
      stack: first.stack.map(({ name, line }) => ({ name, line })),
      ...(held && { holders: keysOf(held).flatMap((one) => (shown.includes(one) ? shown.indexOf(one) : [])) }),
      ...(holds && { holds }),
    };
  });
  return { groups, cycle: cycle.map((_, i) => i), omitted: own.filter((one) => !shown.includes(keys.get(one)!)).length };
}

/** Lists the goroutines of these processes, and ends them. Leaves out a node that has none to show. */
export function listGoroutines(processes: Iterable<readonly [NodeId, GoroutineLister]>): NodeGoroutines[] {
  return [...processes].flatMap(([node, process]) => {
    const hasDied = process.isDead;
    const waiting = readGoroutines(process.printGoroutines(), process.program);
    return waiting.groups.length === 0 ? [] : [{ node, hasDied, ...waiting }];
  });
}
