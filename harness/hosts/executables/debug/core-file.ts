/** Writes a core file of a simulated process, with all of its threads, for gdb. See core(5) and elf(5). */

import { closeSync, ftruncateSync, openSync, writeSync } from "node:fs";
import { home } from "../../machine/disk/folders.ts";
import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { PROT_EXEC, PROT_WRITE } from "../../syscalls/abi/memory.ts";
import { integers, words } from "../../syscalls/abi/structures.ts";
import { EM_X86_64, headerBytes, PF_R, PF_W, PF_X, PT_LOAD, PT_PHDR, segmentHeaderBytes } from "../elf/elf.ts";
import { layout, pageEnd } from "../memory/layout.ts";
import type { Region } from "../memory/regions.ts";
import { registerBytes, registerNames } from "../stub/protocol.ts";
import type { LinuxProcess, Thread } from "../tasks/tasks.ts";
import { codeIn, programOf } from "./code-files.ts";
import { contextOf } from "./unwind.ts";

const [ET_CORE, PT_NOTE] = [4, 4];
const noteTypes = { NT_PRSTATUS: 1, NT_FPREGSET: 2, NT_PRPSINFO: 3, NT_AUXV: 6, NT_FILE: 0x46494c45 } as const;
const auxiliaryKeys = { AT_NULL: 0, AT_PHDR: 3, AT_PHENT: 4, AT_PHNUM: 5, AT_BASE: 7, AT_ENTRY: 9 } as const;
/** Offsets in struct elf_prstatus and struct elf_prpsinfo. */
const threadStatus = { tid: 32, registers: 112, bytes: 336 } as const;
const processInfo = { pid: 24, name: 40, commandLine: 56, bytes: 136 } as const;
/** struct user_regs_struct. */
const userRegisters = "r15 r14 r13 r12 rbp rbx r11 r10 r9 r8 rax rcx rdx rsi rdi orig_rax rip cs flags rsp ss fs_base".split(" ");
const fxsaveBytes = 512;
const pieceBytes = 2 ** 20;
const zeroes = Buffer.alloc(pieceBytes);

function note(type: number, data: Buffer): Buffer {
  const padded = Buffer.concat([data], 4 * Math.ceil(data.length / 4));
  return Buffer.concat([integers("CORE\0".length, data.length, type), Buffer.from("CORE\0\0\0\0"), padded]);
}

function threadNotes(thread: Thread): Buffer[] {
  const context = contextOf(thread);
  const status = Buffer.alloc(threadStatus.bytes);
  status.writeInt32LE(thread.tid, threadStatus.tid);
  const others: Readonly<Record<string, number>> = { orig_rax: -1, cs: 0x33, ss: 0x2b, fs_base: thread.fs };
  for (const [i, name] of userRegisters.entries()) {
    const at = 8 * registerNames.indexOf(name);
    status.set(at < 0 ? words(others[name]!) : context.subarray(at, at + 8), threadStatus.registers + 8 * i);
  }
  const fp = context.subarray(registerBytes, registerBytes + fxsaveBytes);
  return [note(noteTypes.NT_PRSTATUS, status), note(noteTypes.NT_FPREGSET, fp)];
}

/** The entries from which gdb learns where the executable and its loader are. */
export function auxiliaryVectorOf(process: LinuxProcess): Buffer {
  const { file, bias } = programOf(process);
  const { elf } = file;
  const { AT_NULL, AT_PHDR, AT_PHENT, AT_PHNUM, AT_BASE, AT_ENTRY } = auxiliaryKeys;
  const table = elf.segments.find(({ type }) => type === PT_PHDR)?.address ?? elf.addressOf(elf.segmentTableOffset) ?? 0;
  const segments = [AT_PHDR, bias + table, AT_PHENT, segmentHeaderBytes, AT_PHNUM, elf.segments.length];
  const loader = elf.interpreter === undefined ? 0 : layout.interpreter;
  return words(...segments, AT_BASE, loader, AT_ENTRY, bias + elf.entry, AT_NULL, 0);
}

function processNotes(process: LinuxProcess): Buffer[] {
  const info = Buffer.alloc(processInfo.bytes);
  info.writeInt32LE(process.pid, processInfo.pid);
  info.write(process.executable.replace(/^.*\//, ""), processInfo.name, processInfo.commandLine - processInfo.name - 1);
  info.write(process.argv.join(" "), processInfo.commandLine, processInfo.bytes - processInfo.commandLine - 1);

  const mapped = process.space.regions.all.filter((region) => realPathOf(region) !== undefined);
  const files = Buffer.concat([
    words(mapped.length, PAGE_SIZE),
    ...mapped.map(({ start, end, offset }) => words(start, end, offset / PAGE_SIZE)),
    ...mapped.map((region) => Buffer.from(`${realPathOf(region)}\0`)),
  ]);
  return [note(noteTypes.NT_PRPSINFO, info), note(noteTypes.NT_AUXV, auxiliaryVectorOf(process)), note(noteTypes.NT_FILE, files)];
}

const realPathOf = ({ backing }: Region): string | undefined => backing?.contents?.realPath;

function segmentHeader(type: number, flags: number, offset: number, address: number, fileBytes: number, bytes: number): Buffer {
  return Buffer.concat([integers(type, flags), words(offset, address, 0, fileBytes, bytes, type === PT_LOAD ? PAGE_SIZE : 4)]);
}

function fileHeader(segmentCount: number): Buffer {
  const header = Buffer.alloc(headerBytes);
  // 64 bits, little-endian, version 1.
  header.write("\x7fELF\x02\x01\x01", "latin1");
  header.writeUInt16LE(ET_CORE, 16);
  header.writeUInt16LE(EM_X86_64, 18);
  header.writeUInt32LE(1, 20);
  header.set(words(headerBytes), 32);
  header.writeUInt16LE(headerBytes, 52);
  header.writeUInt16LE(segmentHeaderBytes, 54);
  header.writeUInt16LE(segmentCount, 56);
  return header;
}

/** Pieces of zeroes become holes. */
function writeRegion(fd: number, { space }: LinuxProcess, { start, end }: Region, offset: number): void {
  for (let at = start; at < end; at += pieceBytes) {
    const bytes = space.stub.read(at, Math.min(pieceBytes, end - at));
    if (!bytes.equals(zeroes.subarray(0, bytes.length))) writeSync(fd, bytes, 0, bytes.length, offset + at - start);
  }
}

/** The files that gdb needs besides the core file. */
export interface CoreFile {
  /** Undefined if it is not a real file. */
  readonly executable: string | undefined;
  /** The real paths of the libraries that the program has under another path. */
  readonly movedLibraries: readonly string[];
}

/** `first`: the thread that gdb selects. It changes nothing that the program can see. */
export function writeCoreFile(path: string, first: Thread): CoreFile {
  const { process } = first;
  const code = process.space.regions.all.flatMap((region) => codeIn(process, region) ?? []);
  const program = programOf(process);
  const threads = [first, ...process.threads.filter((thread) => thread !== first)];
  const notes = Buffer.concat([...threads.flatMap(threadNotes), ...processNotes(process)]);
  // gdb reads code from its file, where it has none of the simulator's changes.
  const regions = process.space.regions.all.filter(
    (region) => region.protection !== 0 && ((region.protection & PROT_EXEC) === 0 || realPathOf(region) === undefined),
  );
  const notesAt = headerBytes + (regions.length + 1) * segmentHeaderBytes;
  const headers = [fileHeader(regions.length + 1), segmentHeader(PT_NOTE, 0, notesAt, 0, notes.length, 0)];
  const fd = openSync(path, "w", 0o600);
  try {
    let offset = pageEnd(notesAt + notes.length);
    for (const region of regions) {
      const { start, end, protection } = region;
      const flags = PF_R | ((protection & PROT_WRITE) === 0 ? 0 : PF_W) | ((protection & PROT_EXEC) === 0 ? 0 : PF_X);
      headers.push(segmentHeader(PT_LOAD, flags, offset, start, end - start, end - start));
      writeRegion(fd, process, region, offset);
      offset += end - start;
    }
    writeSync(fd, Buffer.concat([...headers, notes]), 0, notesAt + notes.length, 0);
    ftruncateSync(fd, offset);
  } finally {
    closeSync(fd);
  }
  const movedLibraries = code.flatMap((one) => {
    const { realPath = one.path } = one.file.elf.contents;
    return one.file === program.file || !one.path.startsWith(`${home}/`) ? [] : realPath;
  });
  return { executable: program.file.elf.contents.realPath, movedLibraries };
}
