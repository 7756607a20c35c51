/** Finds the free parts of a process's heap. The allocator, dlmalloc, never shrinks the heap after a large query. */

import type { Memory, Range } from "./memory.ts";

/** A chunk's second word is its size, with flags in the low bits. */
const [flagBits, inUseFlag] = [7, 2];
/** A free chunk begins with its size and its links. */
const headerBytes = 32;
/** Skipping less saves no time. */
const minBytes = 8_192;

/** The large ranges whose contents do not matter, in ascending order. None if the chunks do not fill the heap exactly. */
export function freeRanges({ ints }: Memory, [from, to]: Range): Range[] {
  const free: Range[] = [];
  let at = from;
  while (at < to) {
    const head = ints[(at >> 2) + 1]!;
    const size = head & ~flagBits;
    if (size <= 0) break;
    if ((head & inUseFlag) === 0 && size >= minBytes) free.push([at + headerBytes, at + size]);
    at += size;
  }
  return at === to ? free : [];
}
