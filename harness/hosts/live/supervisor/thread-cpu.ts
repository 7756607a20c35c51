/** Measures the CPU time of this thread, together with that of the processes that it has started. */

import { openSync, readFileSync, readSync } from "node:fs";
import { cpuMsOf, familyOf } from "./family.ts";

/** Reading one process takes about a hundredth of this time, in ms. */
const intervalPerProcessMs = 10;

const buffer = Buffer.alloc(128);
/** Null if the system has no such file. */
let schedstat: number | null | undefined;
/** The highest CPU time seen of each child's family, in ms. */
let families = new Map<number, number>();
let childrenMs = 0;
let nextReadingMs = 0;

/** In ms. Undefined unless the system is Linux. The share of the processes may lag a little. */
export function threadCpuMs(): number | undefined {
  if (schedstat === null) return undefined;
  try {
    schedstat ??= openSync("/proc/thread-self/schedstat", "r");
    const length = readSync(schedstat, buffer, 0, buffer.length, 0);
    const ownMs = Number.parseInt(buffer.toString("latin1", 0, length), 10) / 1e6;
    if (ownMs >= nextReadingMs) nextReadingMs = ownMs + intervalPerProcessMs * (1 + readChildren());
    return ownMs + childrenMs;
  } catch {
    schedstat = null;
    return undefined;
  }
}

/** Updates `childrenMs`, and returns the number of processes. */
function readChildren(): number {
  const children = readFileSync("/proc/thread-self/children", "latin1").match(/\d+/g) ?? [];
  const before = families;
  families = new Map();
  let processes = 0;
  for (const child of children.map(Number)) {
    const family = familyOf(child);
    const knownMs = before.get(child) ?? 0;
    // A process that ends during the reading is missed until its parent is read again.
    const usedMs = Math.max(
      knownMs,
      family.reduce((sum, pid) => sum + cpuMsOf(pid), 0),
    );
    families.set(child, usedMs);
    childrenMs += usedMs - knownMs;
    processes += family.length;
  }
  return processes;
}
