/** Lists of buffers in the memory of a process (struct iovec). */

import { fail } from "../failure.ts";
import type { Extent, Memory } from "../task.ts";
import { IOV_MAX } from "./files.ts";
import { wordIn } from "./structures.ts";

export function readBuffers(memory: Memory, at: number, count: number): readonly Extent[] {
  if (count < 0 || count > IOV_MAX) fail("EINVAL");
  const list = memory.read(at, 16 * count);
  const buffers: Extent[] = [];
  for (let i = 0; i < count; i++) {
    const length = wordIn(list, 16 * i + 8);
    if (length < 0) fail("EINVAL");
    buffers.push({ address: wordIn(list, 16 * i), length });
  }
  return buffers;
}

export const lengthOf = (buffers: readonly Extent[]): number => buffers.reduce((sum, { length }) => sum + length, 0);

/** Fills the buffers in turn, and returns the number of bytes. */
export function scatter(memory: Memory, buffers: readonly Extent[], bytes: Buffer): number {
  const first = buffers[0];
  if (first !== undefined && bytes.length <= first.length) return memory.write(first.address, bytes);
  let done = 0;
  for (const { address, length } of buffers) done += memory.write(address, bytes.subarray(done, done + length));
  return done;
}
