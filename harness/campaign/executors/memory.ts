/**
 * The memory that this process may use. A full heap ends only its worker, which the pool can report. But at a limit of the operating
 * system, V8 aborts or the kernel kills the whole process, without any report. So the pool ends a worker shortly before that.
 */

import { readFileSync } from "node:fs";
import { totalmem } from "node:os";

function numberIn(file: string, pattern: RegExp): number | undefined {
  try {
    const found = pattern.exec(readFileSync(file, "latin1"));
    return found === null ? undefined : Number(found[1]);
  } catch {
    // Only Linux has these files.
    return undefined;
  }
}

/** In bytes: `ulimit -d`, and the memory of the container or the machine. */
let limits: { readonly data: number | undefined; readonly resident: number } | undefined;

/** What a thread may allocate between two looks, and V8 during a collection. */
const reserveOf = (limit: number): number => Math.min(limit / 4, 600e6);

/** `residentBytes`: what the process holds now. */
export function isMemoryShort(residentBytes: number): boolean {
  limits ??= {
    data: numberIn("/proc/self/limits", /^Max data size +(\d+)/m),
    resident: Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, totalmem()),
  };
  const { data, resident } = limits;
  if (residentBytes > resident - reserveOf(resident) / 2) return true;
  return data !== undefined && (numberIn("/proc/self/status", /^VmData:\s+(\d+)/m) ?? 0) * 1_024 > data - reserveOf(data);
}
