/** Makes the fork of a process map copies of its files in memory. Otherwise it would still share them with its parent. */

import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import {
  MAP_FIXED,
  MAP_NORESERVE,
  MAP_PRIVATE,
  MAP_SHARED,
  PROT_EXEC,
  PROT_READ,
  PROT_WRITE,
} from "../../syscalls/abi/memory.ts";
import { StubError } from "./channel.ts";
import type { RealFile } from "./real-file.ts";
import type { RealProcess } from "./real-process.ts";

interface Mapping {
  readonly start: number;
  readonly length: number;
  readonly protection: number;
  readonly isShared: boolean;
  readonly offset: number;
  readonly inode: number;
}

/** A line of proc_pid_maps(5) for a memfd. */
const mappingLine = /^(\w+)-(\w+) (\S{4}) (\w+) \S+ (\d+) +\/memfd:/gm;
/** The last byte of an entry of proc_pid_pagemap(5). */
const pageFlags = { present: 0x80, swapped: 0x40, ofFile: 0x20 } as const;

function mappingsOf({ pid }: RealProcess): Mapping[] {
  const lines = readFileSync(`/proc/${pid}/maps`, "latin1").matchAll(mappingLine);
  return [...lines].map(([, start, end, permissions, offset, inode]) => {
    const flag = (letter: string, value: number): number => (permissions!.includes(letter) ? value : 0);
    return {
      start: Number.parseInt(start!, 16),
      length: Number.parseInt(end!, 16) - Number.parseInt(start!, 16),
      protection: flag("r", PROT_READ) | flag("w", PROT_WRITE) | flag("x", PROT_EXEC),
      isShared: permissions!.includes("s"),
      offset: Number.parseInt(offset!, 16),
      inode: Number(inode),
    };
  });
}

/** The addresses of the pages of a private mapping that the process has written to, and that therefore no longer show the file. */
function ownPagesOf({ pid }: RealProcess, { start, length }: Mapping): number[] {
  const entries = Buffer.alloc((8 * length) / PAGE_SIZE);
  const fd = openSync(`/proc/${pid}/pagemap`, "r");
  try {
    const count = readSync(fd, entries, 0, entries.length, (8 * start) / PAGE_SIZE);
    if (count < entries.length) throw new StubError(`the real pagemap has returned ${count} of ${entries.length} bytes`);
  } finally {
    closeSync(fd);
  }
  const pages: number[] = [];
  for (let i = 0; i < length / PAGE_SIZE; i++) {
    const flags = entries[8 * i + 7]!;
    const exists = (flags & (pageFlags.present | pageFlags.swapped)) !== 0;
    if (exists && (flags & pageFlags.ofFile) === 0) pages.push(start + i * PAGE_SIZE);
  }
  return pages;
}

function replace(process: RealProcess, mapping: Mapping, fd: number): void {
  const { start, length, protection, isShared, offset } = mapping;
  const flags = MAP_FIXED | MAP_NORESERVE | (isShared ? MAP_SHARED : MAP_PRIVATE);
  const addresses = isShared ? [] : ownPagesOf(process, mapping);
  if (addresses.length === 0) {
    process.mustCall("mmap", [start, length, protection, flags, fd, offset]);
    return;
  }
  process.mustCall("mprotect", [start, length, PROT_READ]);
  const pages = addresses.map((address) => process.read(address, PAGE_SIZE));
  process.mustCall("mmap", [start, length, PROT_READ | PROT_WRITE, flags, fd, offset]);
  for (const [i, page] of pages.entries()) process.write(addresses[i]!, page);
  process.mustCall("mprotect", [start, length, protection]);
}

/** `copies`: by the inode of the original. Any other memfd has been freed, and the next commands unmap it. @throws StubError */
export function remap(process: RealProcess, copies: ReadonlyMap<number, RealFile>): void {
  const mappings = mappingsOf(process);
  for (const inode of new Set(mappings.map((mapping) => mapping.inode))) {
    // Linux merges neighbouring mappings only if they were made with the same descriptor.
    copies.get(inode)?.openIn(process, (fd) => {
      for (const mapping of mappings) if (mapping.inode === inode) replace(process, mapping, fd);
    });
  }
}
