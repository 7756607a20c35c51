/** Lists where the threads of a machine wait at the end of a run, and finds a cycle of pthread mutexes. */

import type { NodeId } from "../../../protocol.ts";
import { findCycle, type GoroutineGroup, type WaitingGoroutines } from "../../../sim/servers/goroutines.ts";
import { FUTEX_PRIVATE_FLAG, FUTEX_WAIT, FUTEX_WAITERS } from "../../syscalls/abi/process.ts";
import { FailedCalls } from "../../syscalls/exits/failed-calls.ts";
import { ThreadDelays } from "../delays/thread-delays.ts";
import type { ProcessTable, Thread } from "../tasks/tasks.ts";
import { stackOf } from "./stacks.ts";

/** The start of glibc's pthread_mutex_t. */
const mutex = { state: 0, owner: 8, users: 12, bytes: 16 } as const;
/** The state of a mutex for which a thread waits. */
const contended = 2;
const maxGroups = 8;

/** The thread that holds the pthread mutex for which this one waits without a timeout. */
function holderOf(thread: Thread): Thread | undefined {
  const { futex, call, blocked, memory, process } = thread;
  if (futex === undefined || call === undefined || blocked?.untilMs !== undefined) return undefined;
  const [address, operation] = call.args;
  if ((operation & ~FUTEX_PRIVATE_FLAG) !== FUTEX_WAIT) return undefined;
  const bytes = memory.stub.read(address, mutex.bytes);
  if (bytes.length < mutex.bytes || bytes.readUInt32LE(mutex.users) === 0) return undefined;
  const state = bytes.readUInt32LE(mutex.state);
  if (state !== contended && (state & FUTEX_WAITERS) === 0) return undefined;
  return process.table.threads.find(({ tid }) => tid === bytes.readInt32LE(mutex.owner));
}

/** The server for whose response this thread waits without a timeout. */
function awaitedPeerOf(thread: Thread): NodeId | undefined {
  const { call, blocked, kernel } = thread;
  if (call === undefined || blocked === undefined || blocked.untilMs !== undefined) return undefined;
  return kernel.part(FailedCalls).awaitedPeer(thread, call.entry.name, call.args[0]);
}

interface Waiter extends Pick<GoroutineGroup, "waits" | "isInCall" | "stack"> {
  readonly thread: Thread;
  /** Lower ones say more about a stall. */
  readonly rank: number;
}

function describe(thread: Thread, holders: ReadonlyMap<Thread, readonly Thread[]>): Waiter {
  const frames = stackOf(thread);
  const ownIndex = frames.findIndex(({ isLibrary }) => isLibrary !== true);
  const stack = frames.flatMap(({ name, line = "", isLibrary }) => (isLibrary === true ? [] : { name, line }));
  const isHolder = [...holders.values()].some(([holder]) => holder === thread);
  const { blocked, call, futex } = thread;
  if (holders.has(thread)) return { thread, stack, waits: "for a lock", rank: isHolder ? 1 : 2 };
  const libraryCall = frames[ownIndex - 1]?.name ?? call?.entry.name;
  const isInCall = blocked !== undefined;
  const waits = isInCall ? `in ${libraryCall}` : "for its turn";
  const hasNoEnd = futex !== undefined && blocked?.untilMs === undefined;
  if (isHolder) return { thread, stack, waits, isInCall, rank: 1 };
  return { thread, stack, waits, isInCall, rank: hasNoEnd ? 3 : 4 };
}

/** Stacks take time, so without `isForStory` it lists only the threads of a cycle. */
export function waitingThreads({ threads, kernel }: ProcessTable, isForStory: boolean): WaitingGoroutines {
  const holders = new Map<Thread, readonly Thread[]>();
  for (const thread of threads) {
    const holder = holderOf(thread);
    if (holder !== undefined) holders.set(thread, [holder]);
  }
  const cycle = findCycle(holders);
  const others = isForStory ? threads.filter((thread) => !cycle.includes(thread)) : [];
  const waiters = [
    ...cycle.map((thread) => describe(thread, holders)),
    ...others.map((thread) => describe(thread, holders)).sort((a, b) => a.rank - b.rank),
  ];
  const byPlace = Map.groupBy(waiters, ({ thread, waits, stack, rank }) =>
    JSON.stringify(cycle.includes(thread) ? thread.tid : [waits, stack, rank, holders.get(thread)?.[0]?.tid]),
  );
  const shown = [...byPlace.values()].slice(0, Math.max(maxGroups, cycle.length));
  const groups = shown.map((members): GoroutineGroup => {
    const { thread, waits, isInCall, stack } = members[0]!;
    const holder = shown.findIndex((group) => group.some((one) => one.thread === holders.get(thread)?.[0]));
    const names = [...new Set(members.map((one) => kernel.part(ThreadDelays).labelOf(one.thread)))];
    const awaitedPeers = [...new Set(members.flatMap((one) => awaitedPeerOf(one.thread) ?? []))];
    return {
      count: members.length,
      waits,
      ...(isInCall === true && { isInCall }),
      stack,
      threads: names,
      ...(holder >= 0 && { holders: [holder] }),
      ...(awaitedPeers.length > 0 && { awaitedPeers }),
    };
  });
  return { groups, cycle: cycle.map((_, i) => i), omitted: waiters.length - shown.flat().length };
}
