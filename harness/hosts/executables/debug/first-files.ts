/**
 * Corrects an error of addr2line 2.40. In DWARF 5, each sequence of a line table begins in file 1, but addr2line takes file 0 until the
 * table names another. So it places a function from a header in the file that includes it, if that function comes first.
 */

import { resolve } from "node:path/posix";
import { inflateSync } from "node:zlib";
import type { Elf } from "../elf/elf.ts";
import type { SourceFrame } from "./binutils.ts";
import { Cursor } from "./frame-table.ts";

/** Addresses whose lines are in file 1 of their table, without the table having said so. */
interface FirstFile {
  readonly from: number;
  readonly to: number;
  readonly file: string;
}

interface Header {
  readonly instructionBytes: number;
  readonly lineRange: number;
  /** How many operands each standard opcode has, from opcode 1 on. */
  readonly operands: readonly number[];
  readonly files: readonly string[];
}

const SHF_COMPRESSED = 0x800;
const compression = { zlib: 1, headerBytes: 24 } as const;
const content = { path: 1, directory: 2 } as const;
const form = { data2: 0x05, string: 0x08, data1: 0x0b, udata: 0x0f, data16: 0x1e, lineString: 0x1f } as const;
const opcode = { extended: 0, copy: 1, advance: 2, setFile: 4, addConstant: 8, advanceFixed: 9 } as const;
const extended = { endSequence: 1, setAddress: 2 } as const;

function sectionBytes(elf: Elf, name: string): Buffer {
  const { offset = 0, size = 0, flags = 0 } = elf.section(name) ?? {};
  const bytes = elf.contents.readAt(offset, size);
  if ((flags & SHF_COMPRESSED) === 0) return bytes;
  return bytes[0] === compression.zlib ? inflateSync(bytes.subarray(compression.headerBytes)) : Buffer.alloc(0);
}

function readText(cursor: Cursor): string {
  const start = cursor.at;
  while (cursor.fixed(1) !== 0);
  return cursor.bytes.toString("utf8", start, cursor.at - 1);
}

function readField(cursor: Cursor, kind: number, strings: Buffer): string | number {
  if (kind === form.string) return readText(cursor);
  if (kind === form.lineString) return readText(new Cursor(strings, cursor.fixed(4)));
  if (kind === form.udata) return cursor.variable();
  if (kind === form.data1 || kind === form.data2) return cursor.fixed(kind === form.data1 ? 1 : 2);
  if (kind !== form.data16) throw new RangeError(`unknown form ${kind}`);
  cursor.at += 16;
  return 0;
}

/** The table of directories or of files. */
function readEntries(cursor: Cursor, strings: Buffer): Map<number, string | number>[] {
  const fields = Array.from({ length: cursor.fixed(1) }, () => [cursor.variable(), cursor.variable()] as const);
  const length = Math.min(cursor.variable(), cursor.bytes.length);
  return Array.from({ length }, () => new Map(fields.map(([name, kind]) => [name, readField(cursor, kind, strings)])));
}

/** Reads from after the version to the start of the program. */
function readHeader(cursor: Cursor, strings: Buffer): Header {
  cursor.at += 2;
  const programAt = cursor.fixed(4) + cursor.at;
  const instructionBytes = cursor.fixed(1);
  cursor.at += 3;
  const lineRange = cursor.fixed(1);
  const operands = Array.from({ length: cursor.fixed(1) - 1 }, () => cursor.fixed(1));
  const folders = readEntries(cursor, strings).map((entry) => String(entry.get(content.path)));
  const files = readEntries(cursor, strings).map((entry) =>
    resolve("/", folders[0] ?? "", folders[Number(entry.get(content.directory))] ?? "", String(entry.get(content.path))),
  );
  cursor.at = programAt;
  return { instructionBytes, lineRange, operands, files };
}

function* rangesIn(cursor: Cursor, { instructionBytes, lineRange, operands }: Header, file: string): Generator<FirstFile> {
  const advanceOf = (code: number): number => instructionBytes * Math.floor((code - operands.length - 1) / lineRange);
  let address = 0;
  let from: number | undefined;
  let hasSetFile = false;
  while (cursor.at < cursor.bytes.length) {
    const code = cursor.fixed(1);
    let isEnd = false;
    if (code > operands.length) address += advanceOf(code);
    else if (code === opcode.advance) address += instructionBytes * cursor.variable();
    else if (code === opcode.addConstant) address += advanceOf(255);
    else if (code === opcode.advanceFixed) address += cursor.fixed(2);
    else if (code === opcode.extended) {
      const next = cursor.variable() + cursor.at;
      const kind = cursor.fixed(1);
      if (kind === extended.setAddress) address = cursor.fixed(8);
      isEnd = kind === extended.endSequence;
      cursor.at = next;
    } else for (let i = 0; i < operands[code - 1]!; i++) cursor.variable();
    hasSetFile ||= code === opcode.setFile;
    const isRow = isEnd || code === opcode.copy || code > operands.length;
    if (!isRow) continue;
    if (hasSetFile || isEnd) {
      // The linker leaves the lines of a discarded function at address 0.
      if (from !== undefined && from > 0) yield { from, to: address, file };
      from = undefined;
    } else from ??= address;
    if (isEnd) hasSetFile = false;
  }
}

/** A table that cannot be read is left to addr2line. */
function readFirstFiles(elf: Elf): FirstFile[] {
  const found: FirstFile[] = [];
  try {
    const [tables, strings] = [sectionBytes(elf, ".debug_line"), sectionBytes(elf, ".debug_line_str")];
    for (let at = 0; at < tables.length;) {
      const end = at + 4 + tables.readUInt32LE(at);
      const cursor = new Cursor(tables.subarray(at + 4, end), 0);
      at = end;
      if (end > tables.length || cursor.fixed(2) !== 5) continue;
      const header = readHeader(cursor, strings);
      const [main, first] = header.files;
      if (first !== undefined && first !== main) found.push(...rangesIn(cursor, header, first));
    }
  } catch (error) {
    const isOfZlib = (error as NodeJS.ErrnoException).code?.startsWith("Z_") === true;
    if (!(error instanceof RangeError) && !isOfZlib) throw error;
  }
  return found;
}

const known = new WeakMap<Elf, readonly FirstFile[]>();

/** `frames`: what addr2line has found at this address. Only the innermost one comes from the line table. */
export function withTrueFile(elf: Elf, address: number, frames: readonly SourceFrame[]): readonly SourceFrame[] {
  const [innermost, ...outer] = frames;
  if (innermost === undefined || innermost.file === "") return frames;
  if (!known.has(elf)) known.set(elf, readFirstFiles(elf));
  const range = known.get(elf)!.find(({ from, to }) => from <= address && address < to);
  return range === undefined ? frames : [{ ...innermost, file: range.file }, ...outer];
}
