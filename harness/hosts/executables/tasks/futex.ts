/** Waking the threads that wait on a futex. See futex(2). */

import { FUTEX_BITSET_MATCH_ANY, FUTEX_OWNER_DIED, FUTEX_TID_MASK, FUTEX_WAITERS } from "../../syscalls/abi/process.ts";
import { integers, wordIn } from "../../syscalls/abi/structures.ts";
import { Failure, fail } from "../../syscalls/failure.ts";
import type { FutexKey, Thread } from "./tasks.ts";

/** ROBUST_LIST_LIMIT. */
const maxRobustLocks = 2_048;

/** @throws Failure EINVAL or EFAULT */
export function futexAt({ memory }: Thread, address: number, isPrivate: boolean): FutexKey {
  if (address % 4 !== 0) fail("EINVAL");
  const region = isPrivate ? undefined : (memory.regions.at(address) ?? fail("EFAULT"));
  if (region?.isShared !== true || region.backing === undefined) return { owner: memory, offset: address };
  return { owner: region.backing, offset: region.offset + address - region.start };
}

/** Up to `count` of the threads that wait on a futex. Linux promises no order, so the seed chooses them. */
export function chooseWaiters(
  { process, kernel }: Thread,
  key: FutexKey,
  count: number,
  bits = FUTEX_BITSET_MATCH_ANY,
): Thread[] {
  const waiting = process.table.threads.filter(
    ({ futex }) => futex?.offset === key.offset && futex.owner === key.owner && (futex.bits & bits) !== 0,
  );
  if (waiting.length <= count) return waiting;
  return Array.from({ length: count }, () => waiting.splice(kernel.choose(waiting.length), 1)[0]!);
}

/** Returns how many it has woken. */
export function wakeWaiters(thread: Thread, key: FutexKey, count: number, bits?: number): number {
  const woken = chooseWaiters(thread, key, count, bits);
  for (const waiter of woken) waiter.futex = undefined;
  return woken.length;
}

/** Marks the robust mutexes that a thread holds, so that the next owner gets EOWNERDEAD. See set_robust_list(2). */
function releaseRobustLocks(thread: Thread): void {
  const { memory, robustListAt } = thread;
  const head = memory.read(robustListAt, 24);
  const [offset, beingTaken] = [wordIn(head, 8), wordIn(head, 16)];
  // The lowest bit of a pointer marks a mutex with priority inheritance.
  const untagged = (pointer: number): number => pointer - (pointer % 2);
  const entries = new Set(beingTaken === 0 ? [] : [untagged(beingTaken)]);
  let at = untagged(wordIn(head, 0));
  for (let count = 0; at !== robustListAt && count < maxRobustLocks; count++) {
    entries.add(at);
    at = untagged(wordIn(memory.read(at, 8), 0));
  }
  for (const entry of entries) {
    const value = memory.read(entry + offset, 4).readUInt32LE();
    const owner = value & FUTEX_TID_MASK;
    if (owner === thread.tid) memory.write(entry + offset, integers((value & FUTEX_WAITERS) | FUTEX_OWNER_DIED));
    // A thread that was woken to take a free mutex passes that on.
    if (owner === thread.tid || owner === 0) wakeWaiters(thread, futexAt(thread, entry + offset, false), 1);
  }
}

/** Wakes the threads that wait for this one to end. Linux ignores invalid addresses here. */
export function wakeAfterExit(thread: Thread): void {
  try {
    if (thread.robustListAt !== 0) releaseRobustLocks(thread);
    if (thread.clearTidAt === 0) return;
    thread.memory.write(thread.clearTidAt, integers(0));
    wakeWaiters(thread, futexAt(thread, thread.clearTidAt, false), 1);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
  }
}
