/** Where things are in the memory of a program. The simulator chooses every address, so the real kernel's randomization never shows. */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";

export const layout = {
  /** Linux maps nothing below this. */
  lowest: 0x1_0000,
  /** The mappings of MAP_32BIT. */
  low: { start: 0x4000_0000, end: 0x8000_0000 },
  /** An executable that can be loaded anywhere. */
  program: 0x4f00_0000_0000,
  interpreter: 0x4f40_0000_0000,
  heap: 0x4f80_0000_0000,
  mappings: { start: 0x5000_0000_0000, end: 0x5ff0_0000_0000 },
  vdso: 0x5ffe_0000_0000,
  stackTop: 0x5fff_0000_0000,
} as const;

export const pageStart = (address: number): number => address - (address % PAGE_SIZE);
export const pageEnd = (address: number): number => Math.ceil(address / PAGE_SIZE) * PAGE_SIZE;
