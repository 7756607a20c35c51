/** A fast-check random source that takes its numbers from the simulator's. */

import * as fc from "fast-check";

/** `next` gives whole numbers in 0..2^32-1. */
export function randomFrom(next: () => number): fc.Random {
  const generator = {
    // fast-check's range is the signed one.
    next: () => next() - 0x8000_0000,
    // The constructor below calls this once. Two readers of one source would be an error.
    clone: () => generator,
    getState: () => [],
  };
  return new fc.Random(generator);
}
