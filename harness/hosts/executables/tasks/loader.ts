/** What execve does to memory: maps an executable and its interpreter, and builds the first stack. See execve(2) and getauxval(3). */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { PROT_EXEC, PROT_READ, PROT_WRITE } from "../../syscalls/abi/memory.ts";
import { words, writeWord } from "../../syscalls/abi/structures.ts";
import { encodeText } from "../../syscalls/abi/text.ts";
import type { Credentials } from "../../syscalls/container.ts";
import { stackBytes } from "../../syscalls/limits.ts";
import { type Elf, ET_DYN, PF_R, PF_W, PF_X, PT_GNU_STACK, PT_PHDR, type Segment, segmentHeaderBytes } from "../elf/elf.ts";
import { makeVdso } from "../elf/vdso.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { layout, pageEnd, pageStart } from "../memory/layout.ts";
import type { Backing } from "../memory/regions.ts";
import { basicFeatures } from "../processor/cpuid.ts";
import { hookSelect } from "../processor/go-select.ts";
import { registerBytes, registers } from "../stub/protocol.ts";
import { initialFlags, initialFp } from "./signal-frame.ts";

/** A file to load. */
export interface Loadable {
  readonly elf: Elf;
  /** Its backing in a new address space. */
  open(space: AddressSpace): Backing;
}

export interface Launch {
  readonly credentials: Credentials;
  readonly program: Loadable;
  readonly interpreter: Loadable | undefined;
  /** As it was passed to execve. */
  readonly path: string;
  readonly argv: readonly string[];
  readonly environment: readonly string[];
  /** 16 bytes, from which the C library takes its stack protector. */
  readonly random: Buffer;
}

export const stackBacking: Backing = { name: "[stack]" };
const vdsoBacking: Backing = { name: "[vdso]" };
const auxiliaryKeys = {
  AT_PHDR: 3,
  AT_PHENT: 4,
  AT_PHNUM: 5,
  AT_PAGESZ: 6,
  AT_BASE: 7,
  AT_FLAGS: 8,
  AT_ENTRY: 9,
  AT_UID: 11,
  AT_EUID: 12,
  AT_GID: 13,
  AT_EGID: 14,
  AT_PLATFORM: 15,
  AT_HWCAP: 16,
  AT_CLKTCK: 17,
  AT_SECURE: 23,
  AT_RANDOM: 25,
  AT_EXECFN: 31,
  AT_SYSINFO_EHDR: 33,
  AT_MINSIGSTKSZ: 51,
} as const;

function protectionOf({ flags }: Segment): number {
  let protection = 0;
  if ((flags & PF_R) !== 0) protection |= PROT_READ;
  if ((flags & PF_W) !== 0) protection |= PROT_WRITE;
  if ((flags & PF_X) !== 0) protection |= PROT_EXEC;
  return protection;
}

/** Returns what is added to the addresses in the file. `at`: where it goes if it can go anywhere. */
function mapFile(space: AddressSpace, { elf, open }: Loadable, at: number): number {
  const backing = open(space);
  const bias = elf.type === ET_DYN ? at : 0;
  for (const segment of elf.loads) {
    const start = pageStart(bias + segment.address);
    const fileEnd = bias + segment.address + segment.fileBytes;
    const memoryEnd = pageEnd(bias + segment.address + segment.memoryBytes);
    const protection = protectionOf(segment);
    if (segment.fileBytes > 0) {
      const region = { start, end: pageEnd(fileEnd), protection, isShared: false, backing, offset: pageStart(segment.offset) };
      space.map(region);
      space.hookLocks(region);
      if (segment.memoryBytes > segment.fileBytes && fileEnd < region.end)
        space.overwrite([fileEnd], Buffer.alloc(region.end - fileEnd));
    }
    const zeroStart = segment.fileBytes > 0 ? pageEnd(fileEnd) : start;
    if (zeroStart < memoryEnd) space.map({ start: zeroStart, end: memoryEnd, protection, isShared: false, offset: 0 });
  }
  return bias;
}

function mapVdso(space: AddressSpace): void {
  const start = layout.vdso;
  space.map({
    start,
    end: start + PAGE_SIZE,
    protection: PROT_READ | PROT_EXEC,
    isShared: false,
    backing: vdsoBacking,
    offset: 0,
  });
  space.overwrite([start], makeVdso(start, space.stub.addresses));
}

/** Returns the stack pointer. From there up: the count of arguments, the pointers, the auxiliary vector, and what they point to. */
function buildStack(space: AddressSpace, launch: Launch, auxiliary: Partial<Record<keyof typeof auxiliaryKeys, number>>): number {
  const end = layout.stackTop;
  const isExecutable = launch.program.elf.segments.some(({ type, flags }) => type === PT_GNU_STACK && (flags & PF_X) !== 0);
  space.map({
    start: end - stackBytes,
    end,
    protection: PROT_READ | PROT_WRITE | (isExecutable ? PROT_EXEC : 0),
    isShared: false,
    backing: stackBacking,
    offset: 0,
  });
  const pieces: Buffer[] = [];
  let top: number = end;
  const push = (bytes: Buffer): number => {
    pieces.push(bytes);
    top -= bytes.length;
    return top;
  };
  const pushText = (text: string): number => push(encodeText(`${text}\0`));
  const pushAll = (texts: readonly string[]): number[] => texts.toReversed().map(pushText).reverse();
  push(words(0));
  const AT_EXECFN = pushText(launch.path);
  const environment = pushAll(launch.environment);
  const argv = pushAll(launch.argv);
  const values = { ...auxiliary, AT_EXECFN, AT_PLATFORM: pushText("x86_64"), AT_RANDOM: push(launch.random) };
  const pairs = Object.entries(values).flatMap(([name, value]) => [auxiliaryKeys[name as keyof typeof auxiliaryKeys], value]);
  const entries = [argv.length, ...argv, 0, ...environment, 0, ...pairs, 0, 0];
  const vector = Buffer.alloc(8 * entries.length);
  for (const [i, entry] of entries.entries()) writeWord(vector, 8 * i, entry);
  push(Buffer.alloc((top - vector.length) % 16));
  push(vector);
  space.write(top, Buffer.concat(pieces.reverse()));
  return top;
}

/** Loads a program into an empty address space, and sets the registers to start it. */
export function loadProgram(space: AddressSpace, launch: Launch): void {
  const { program, interpreter } = launch;
  const { elf } = program;
  const bias = mapFile(space, program, layout.program);
  hookSelect(space, elf, bias);
  let entry = bias + elf.entry;
  let AT_BASE = 0;
  if (interpreter !== undefined) {
    AT_BASE = mapFile(space, interpreter, layout.interpreter);
    entry = AT_BASE + interpreter.elf.entry;
    const last = interpreter.elf.loads.at(-1)!;
    space.loader = { start: AT_BASE + interpreter.elf.loads[0]!.address, end: AT_BASE + last.address + last.memoryBytes };
  }
  mapVdso(space);
  const segmentTable = elf.segments.find(({ type }) => type === PT_PHDR)?.address ?? elf.addressOf(elf.segmentTableOffset) ?? 0;
  const { uid, gid } = launch.credentials;
  const rsp = buildStack(space, launch, {
    ...{ AT_SYSINFO_EHDR: layout.vdso, AT_MINSIGSTKSZ: 2_048, AT_HWCAP: basicFeatures, AT_PAGESZ: PAGE_SIZE, AT_CLKTCK: 100 },
    ...{ AT_PHDR: bias + segmentTable, AT_PHENT: segmentHeaderBytes, AT_PHNUM: elf.segments.length },
    ...{ AT_BASE, AT_FLAGS: 0, AT_ENTRY: bias + elf.entry },
    ...{ AT_UID: uid[0], AT_EUID: uid[1], AT_GID: gid[0], AT_EGID: gid[1], AT_SECURE: 0 },
  });
  const general = Buffer.alloc(registerBytes);
  writeWord(general, 8 * registers.rsp, rsp);
  writeWord(general, 8 * registers.rip, entry);
  writeWord(general, 8 * registers.flags, initialFlags);
  space.stub.putContext(Buffer.concat([general, initialFp()]));
}
