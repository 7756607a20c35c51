/** How much memory the tape of a thread may take. */

import { totalmem } from "node:os";
import type { TapeLimits } from "./tape.ts";

const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
const maxBytes = 768 * 2 ** 20;

/** The tapes of so many workers together take at most a quarter of the memory. */
function limitsFor(workers: number): TapeLimits {
  const bytes = Math.min(maxBytes, memoryBytes / 4 / workers);
  return { stepBytes: bytes / 4, checkpointBytes: (bytes * 3) / 4, checkpoints: 64 };
}

export const threadLimits: TapeLimits = limitsFor(1);

/** Call it in a thread that is one of several workers. */
export function shareTapeMemory(workers: number): void {
  Object.assign(threadLimits, limitsFor(workers));
}
