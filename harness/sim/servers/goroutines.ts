/** The goroutines of a Go program, or the threads of an executable, that wait at the end of a run. */

import type { NodeId } from "../../protocol.ts";

export interface GoFrame {
  /** "main.(*store).compact". */
  readonly name: string;
  /** "store.go:88". Empty without debug information. */
  readonly line: string;
}

/** Goroutines with the same stack that wait for the same thing. */
export interface GoroutineGroup {
  readonly count: number;
  /** Only for threads: their different names. */
  readonly threads?: readonly string[];
  /** "for a lock", "to send on a channel". */
  readonly waits: string;
  /** Only for threads: `waits` names a library function or a system call, which the first frame has called. */
  readonly isInCall?: boolean;
  /** The innermost frame first, without the frames of the standard library. */
  readonly stack: readonly GoFrame[];
  /** Only if the goroutines wait for a lock: the indexes of the groups that hold the lock. */
  readonly holders?: readonly number[];
  /** Only for threads: the other servers to which they have sent something, and from which they now read without a timeout. */
  readonly awaitedPeers?: readonly NodeId[];
  /**
   * "read": the holders hold the lock for reading. "queue": the holders are only waiting to write, which in Go blocks new readers
   * and writers.
   */
  readonly holds?: "read" | "queue";
}

export interface WaitingGoroutines {
  /** The groups that may explain a silence, the most informative first. */
  readonly groups: readonly GoroutineGroup[];
  /**
   * Indexes of groups. Each group waits for a lock that the next group holds, and the last group waits for a lock that the first
   * group holds. Empty if there is no deadlock.
   */
  readonly cycle: readonly number[];
  /** How many other goroutines wait in the project's code. */
  readonly omitted: number;
}

export interface NodeGoroutines extends WaitingGoroutines {
  readonly node: NodeId;
  /** In a pod: the container of these threads. */
  readonly container?: string;
  /** Whether Go has ended the process, because all of its goroutines were asleep. */
  readonly hasDied: boolean;
}

/** A cycle of locks. `lines`: where each of its goroutines or threads waits. */
export interface Deadlock {
  readonly node: NodeId;
  readonly lines: readonly string[];
}

/** `holders` maps each waiter for a lock to the holders of that lock. Returns an empty list if there is no cycle. */
export function findCycle<Waiter>(holders: ReadonlyMap<Waiter, readonly Waiter[]>): readonly Waiter[] {
  const visited = new Set<Waiter>();
  const search = (one: Waiter, path: readonly Waiter[]): readonly Waiter[] => {
    if (visited.has(one)) return path.includes(one) ? path.slice(path.indexOf(one)) : [];
    visited.add(one);
    return searchFrom(holders.get(one) ?? [], [...path, one]);
  };
  const searchFrom = (starts: Iterable<Waiter>, path: readonly Waiter[]): readonly Waiter[] => {
    for (const start of starts) {
      const cycle = search(start, path);
      if (cycle.length > 0) return cycle;
    }
    return [];
  };
  return searchFrom(holders.keys(), []);
}

const placeOf = ({ stack: [frame] }: GoroutineGroup): string => frame?.line || (frame?.name ?? "?");

/** The deadlock of the first node that has a deadlock. */
export function deadlockIn(nodes: readonly NodeGoroutines[]): Deadlock | undefined {
  const found = nodes.find(({ cycle }) => cycle.length > 0);
  return found && { node: found.node, lines: found.cycle.map((index) => placeOf(found.groups[index]!)).sort() };
}
