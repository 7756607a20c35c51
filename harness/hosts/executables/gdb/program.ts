/** What GDB reads of a process besides its registers: memory, libraries and files. Nothing here changes the run. */

import { PROT_EXEC, PROT_WRITE } from "../../syscalls/abi/memory.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import { programOf } from "../debug/code-files.ts";
import { PT_DYNAMIC, segmentHeaderBytes } from "../elf/elf.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import type { Region } from "../memory/regions.ts";
import type { LinuxProcess, Thread } from "../tasks/tasks.ts";

const PT_TLS = 7;
const DT_DEBUG = 21;
/** Offsets in Elf64_Phdr, struct r_debug and struct link_map. */
const alignmentAt = 48;
const firstLinkAt = 8;
const link = { bias: 0, name: 8, dynamic: 16, next: 24 } as const;
/** Ends the walk through a list that the program has damaged. */
const maxLibraries = 4_096;

/** The file whose code a region has, unless the program may change that. */
export function codeFileOf({ protection, isShared, backing }: Region): Contents | undefined {
  return (protection & (PROT_EXEC | PROT_WRITE)) === PROT_EXEC && !isShared ? backing?.contents : undefined;
}

/** As many bytes as can be read from one region. Code comes from its file, since GDB would skip an INT3 of the simulator's. */
export function readMemory(space: AddressSpace, address: number, maxLength: number): Buffer {
  const region = space.regions.at(address);
  if (region === undefined) return Buffer.alloc(0);
  const length = Math.min(maxLength, region.end - address);
  const code = codeFileOf(region)?.readAt(region.offset + address - region.start, length);
  return code === undefined ? space.stub.read(address, length) : Buffer.concat([code], length);
}

/** 0 if it cannot be read. */
function readWord(space: AddressSpace, address: number): number {
  const bytes = readMemory(space, address, 8);
  return bytes.length === 8 ? wordIn(bytes, 0) : 0;
}

export interface Library {
  readonly path: string;
  /** The addresses of its struct link_map and of its dynamic section, and what is added to the addresses in its file. */
  readonly link: number;
  readonly dynamic: number;
  readonly bias: number;
}

function firstLinkOf(process: LinuxProcess): number {
  const { space } = process;
  const { file, bias } = programOf(process);
  const segment = file.elf.segments.find(({ type }) => type === PT_DYNAMIC);
  for (let offset = 0; segment !== undefined && offset < segment.memoryBytes; offset += 16) {
    const at = bias + segment.address + offset;
    if (readWord(space, at) === DT_DEBUG) return readWord(space, readWord(space, at + 8) + firstLinkAt);
  }
  return 0;
}

/** The list of the dynamic loader. Its first entry is the program. It is empty until the loader has run, and in a static program. */
export function librariesOf(process: LinuxProcess): Library[] {
  const { space } = process;
  const libraries: Library[] = [];
  let at = firstLinkOf(process);
  for (let count = 0; at !== 0 && count < maxLibraries; count++) {
    const dynamic = readWord(space, at + link.dynamic);
    const backing = space.regions.at(dynamic)?.backing;
    // The vDSO has no file.
    if (backing?.contents !== undefined)
      libraries.push({ path: backing.name, link: at, dynamic, bias: readWord(space, at + link.bias) });
    at = readWord(space, at + link.next);
  }
  return libraries;
}

/** A file that the process has mapped. */
export function mappedFile(process: LinuxProcess, path: string): Contents | undefined {
  const { regions, loader } = process.space;
  // GDB takes these paths from the program and from its loader, and they may have symbolic links.
  if (path === programOf(process).file.elf.interpreter) return regions.at(loader.start)?.backing?.contents;
  const wanted = Buffer.from(`${path}\0`);
  const library = librariesOf(process).find((one) => {
    const name = readWord(process.space, one.link + link.name);
    return readMemory(process.space, name, wanted.length).equals(wanted);
  });
  return regions.all.find(({ backing }) => backing?.name === (library?.path ?? path))?.backing?.contents;
}

/** Where a thread has the thread-local variables of the program itself: directly below its control block. Undefined if there are none. */
export function threadLocalsOf({ process, fs }: Thread): number | undefined {
  const { elf } = programOf(process).file;
  const index = elf.segments.findIndex(({ type }) => type === PT_TLS);
  const segment = elf.segments[index];
  if (segment === undefined || fs === 0) return undefined;
  const alignment = Math.max(
    1,
    wordIn(elf.contents.readAt(elf.segmentTableOffset + index * segmentHeaderBytes + alignmentAt, 8), 0),
  );
  const end = Math.ceil((segment.address + segment.memoryBytes) / alignment) * alignment;
  return fs - (end - segment.address);
}
