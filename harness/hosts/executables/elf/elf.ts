/** Reads an ELF file for x86-64: its segments, sections and symbols. See elf(5). */

import { wordIn } from "../../syscalls/abi/structures.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";

const ET_EXEC = 2;
export const ET_DYN = 3;
export const EM_X86_64 = 62;
export const PT_LOAD = 1;
export const PT_DYNAMIC = 2;
const PT_INTERP = 3;
export const PT_PHDR = 6;
export const PT_GNU_STACK = 0x6474e551;
const PT_GNU_EH_FRAME = 0x6474e550;
export const PF_X = 1;
export const PF_W = 2;
export const PF_R = 4;
export const SHT_SYMTAB = 2;
const SHT_RELA = 4;
const SHT_DYNAMIC = 6;
export const SHT_DYNSYM = 11;
export const SHF_EXECINSTR = 4;
export const STT_FUNC = 2;

export const headerBytes = 64;
export const segmentHeaderBytes = 56;
export const symbolLayout = { bytes: 24, name: 0, info: 4, section: 6, value: 8, size: 16 } as const;
const sectionHeaderBytes = 64;

export interface Segment {
  readonly type: number;
  readonly flags: number;
  readonly offset: number;
  readonly address: number;
  readonly fileBytes: number;
  readonly memoryBytes: number;
}

export interface Section {
  /** Where its name is in the section of names. */
  readonly nameOffset: number;
  readonly type: number;
  readonly flags: number;
  readonly address: number;
  readonly offset: number;
  readonly size: number;
  /** The index of the section that has its names. */
  readonly link: number;
}

export interface ElfSymbol {
  readonly name: string;
  readonly address: number;
  readonly size: number;
  /** Where its entry is in the file. */
  readonly entryOffset: number;
}

/** A word that the loader fills in: with the address of a symbol, or else with `target` once the file is moved. */
export interface Slot {
  readonly address: number;
  readonly name: string | undefined;
  readonly target: number;
}

export const isElf = (contents: Contents): boolean => contents.readAt(0, 4).toString("latin1") === "\x7fELF";

function textAt(bytes: Buffer, at: number): string {
  return bytes.toString("utf8", at, Math.max(at, bytes.indexOf(0, at)));
}

/** Reads a table, without the entries that a damaged file lacks. */
function readTable<T>(contents: Contents, offset: number, count: number, size: number, read: (entry: Buffer) => T): T[] {
  const table = offset < 0 || offset > contents.size ? Buffer.alloc(0) : contents.readAt(offset, count * size);
  return Array.from({ length: Math.floor(table.length / size) }, (_, i) => read(table.subarray(i * size)));
}

export class Elf {
  readonly contents: Contents;
  readonly type: number;
  readonly entry: number;
  readonly segments: readonly Segment[];
  /** Where the table of segments is in the file. */
  readonly segmentTableOffset: number;
  private readonly header: Buffer;

  private constructor(contents: Contents, header: Buffer) {
    this.contents = contents;
    this.header = header;
    this.type = header.readUInt16LE(16);
    this.entry = wordIn(header, 24);
    this.segmentTableOffset = wordIn(header, 32);
    this.segments = readTable(contents, this.segmentTableOffset, header.readUInt16LE(56), segmentHeaderBytes, (entry) => ({
      type: entry.readUInt32LE(0),
      flags: entry.readUInt32LE(4),
      offset: wordIn(entry, 8),
      address: wordIn(entry, 16),
      fileBytes: wordIn(entry, 32),
      memoryBytes: wordIn(entry, 40),
    }));
  }

  /** Undefined unless it is an executable or a library for x86-64. */
  static read(contents: Contents): Elf | undefined {
    const header = Buffer.from(contents.readAt(0, headerBytes));
    const is64Bits = header[4] === 2;
    if (header.length < headerBytes || !isElf(contents) || !is64Bits || header.readUInt16LE(18) !== EM_X86_64) return undefined;
    const elf = new Elf(contents, header);
    return (elf.type === ET_EXEC || elf.type === ET_DYN) && elf.loads.length > 0 ? elf : undefined;
  }

  get loads(): Segment[] {
    return this.segments.filter(({ type }) => type === PT_LOAD);
  }

  /** The path of its dynamic loader. Undefined for a static executable. */
  get interpreter(): string | undefined {
    const segment = this.segments.find(({ type }) => type === PT_INTERP);
    return segment && textAt(this.contents.readAt(segment.offset, Math.min(segment.fileBytes, 4_096)), 0);
  }

  get sections(): Section[] {
    return readTable(this.contents, wordIn(this.header, 40), this.header.readUInt16LE(60), sectionHeaderBytes, (entry) => ({
      nameOffset: entry.readUInt32LE(0),
      type: entry.readUInt32LE(4),
      flags: wordIn(entry, 8),
      address: wordIn(entry, 16),
      offset: wordIn(entry, 24),
      size: wordIn(entry, 32),
      link: entry.readUInt32LE(40),
    }));
  }

  section(name: string): Section | undefined {
    const { sections } = this;
    const table = sections[this.header.readUInt16LE(62)];
    const names = table && this.contents.readAt(table.offset, table.size);
    return names && sections.find(({ nameOffset }) => textAt(names, nameOffset) === name);
  }

  /** From its dynamic relocations. */
  get slots(): Slot[] {
    const { sections, contents } = this;
    const relocationBytes = 24;
    return sections.flatMap(({ type, offset, size, link }) => {
      const table = sections[link];
      const nameSection = table && sections[table.link];
      if (type !== SHT_RELA || table?.type !== SHT_DYNSYM || nameSection === undefined) return [];
      const names = contents.readAt(nameSection.offset, nameSection.size);
      const symbols = readTable(contents, table.offset, table.size / symbolLayout.bytes, symbolLayout.bytes, (entry) =>
        textAt(names, entry.readUInt32LE(symbolLayout.name)),
      );
      return readTable(contents, offset, size / relocationBytes, relocationBytes, (entry) => ({
        address: wordIn(entry, 0),
        name: symbols[entry.readUInt32LE(12)] || undefined,
        target: wordIn(entry, 16),
      }));
    });
  }

  /** The folders in which it asks the loader to look for libraries: DT_RPATH and DT_RUNPATH. They may contain $ORIGIN. */
  get libraryFolders(): string[] {
    const [DT_RPATH, DT_RUNPATH] = [15, 29];
    const { sections } = this;
    const dynamic = sections.find(({ type }) => type === SHT_DYNAMIC);
    const names = dynamic && sections[dynamic.link];
    if (dynamic === undefined || names === undefined) return [];
    const entries = readTable(this.contents, dynamic.offset, dynamic.size / 16, 16, (entry) => [
      wordIn(entry, 0),
      wordIn(entry, 8),
    ]);
    const paths = entries.filter(([tag]) => tag === DT_RPATH || tag === DT_RUNPATH);
    return paths.flatMap(([, at]) => textAt(this.contents.readAt(names.offset + at!, 4_096), 0).split(":"));
  }

  /** The address that the file gives to this offset, before it is moved. */
  addressOf(offset: number): number | undefined {
    const segment = this.loads.findLast((one) => one.offset <= offset && offset < one.offset + one.fileBytes);
    return segment && segment.address + offset - segment.offset;
  }

  offsetOf(address: number): number | undefined {
    const segment = this.loads.find((one) => one.address <= address && address < one.address + one.fileBytes);
    return segment && segment.offset + address - segment.address;
  }

  /** The functions that it defines, from the tables of this type. */
  functions(tableType: number): ElfSymbol[] {
    return this.symbols(tableType, STT_FUNC);
  }

  /** The symbols that it defines in the tables of this type: those of one kind, or all. */
  symbols(tableType: number, kind?: number): ElfSymbol[] {
    const { sections, contents } = this;
    const found: ElfSymbol[] = [];
    for (const table of sections.filter(({ type }) => type === tableType)) {
      const nameSection = sections[table.link];
      if (nameSection === undefined) continue;
      const names = contents.readAt(nameSection.offset, nameSection.size);
      const entries = contents.readAt(table.offset, table.size);
      for (let at = 0; at + symbolLayout.bytes <= entries.length; at += symbolLayout.bytes) {
        const isWanted = kind === undefined || (entries[at + symbolLayout.info]! & 0xf) === kind;
        if (!isWanted || entries.readUInt16LE(at + symbolLayout.section) === 0) continue;
        found.push({
          name: textAt(names, entries.readUInt32LE(at + symbolLayout.name)),
          address: wordIn(entries, at + symbolLayout.value),
          size: wordIn(entries, at + symbolLayout.size),
          entryOffset: table.offset + at,
        });
      }
    }
    return found;
  }

  /**
   * Finds the function that contains an address, by the table for unwinding (.eh_frame_hdr). Undefined if the table lacks it, or has an
   * unusual encoding.
   */
  functionFinder(): (address: number) => { readonly start: number; readonly end: number } | undefined {
    const segment = this.segments.find(({ type }) => type === PT_GNU_EH_FRAME);
    const table = segment && this.contents.readAt(segment.offset, segment.fileBytes);
    // Version 1, with a count of 32 bits, and entries of two signed 32-bit offsets from the table's start.
    const usualEncoding = 0x3b031b01;
    const firstEntry = 12;
    if (segment === undefined || table!.length < firstEntry || table!.readUInt32LE() !== usualEncoding) return () => undefined;
    const count = Math.min(table!.readUInt32LE(8), (table!.length - firstEntry) >> 3);
    const field = (index: number, at: number): number => segment.address + table!.readInt32LE(firstEntry + 8 * index + at);
    return (address) => {
      let [low, high] = [0, count];
      while (low < high) {
        const middle = (low + high) >> 1;
        if (field(middle, 0) <= address) low = middle + 1;
        else high = middle;
      }
      const recordOffset = low === 0 ? undefined : this.offsetOf(field(low - 1, 4));
      if (recordOffset === undefined) return undefined;
      // A record has its length, its parent, the start of the function, and then the size.
      const start = field(low - 1, 0);
      const end = start + this.contents.readAt(recordOffset + 12, 4).readUInt32LE();
      return address < end ? { start, end } : undefined;
    };
  }
}
