/** The vDSO: a tiny library whose symbols lead to the clock in the stub. With it, reading the time needs no trap. See vdso(7). */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { integers, words } from "../../syscalls/abi/structures.ts";
import type { StubAddresses } from "../stub/protocol.ts";
import {
  EM_X86_64,
  ET_DYN,
  headerBytes,
  PF_R,
  PF_X,
  PT_DYNAMIC,
  PT_LOAD,
  STT_FUNC,
  segmentHeaderBytes,
  symbolLayout,
} from "./elf.ts";

const [DT_HASH, DT_STRTAB, DT_SYMTAB, DT_STRSZ, DT_SYMENT, DT_SONAME] = [4, 5, 6, 10, 11, 14];
const [DT_VERSYM, DT_VERDEF, DT_VERDEFNUM] = [0x6ffffff0, 0x6ffffffc, 0x6ffffffd];
const STB_GLOBAL = 1;
const VER_FLG_BASE = 1;
const functions = ["clock_gettime", "gettimeofday", "time"] as const;
/** Where each part is in the page. */
const at = { dynamic: 0x100, hash: 0x200, symbols: 0x300, names: 0x400, symbolVersions: 0x500, versions: 0x600 };
const soname = "linux-vdso.so.1";
/** That of all symbols. Go's runtime crashes on a vDSO without versions. */
const version = { name: "LINUX_2.6", index: 2 };

function encodeHeader(): Buffer {
  const header = Buffer.alloc(headerBytes);
  // 64 bits, little-endian, version 1.
  header.write("\x7fELF\x02\x01\x01", "latin1");
  header.writeUInt16LE(ET_DYN, 16);
  header.writeUInt16LE(EM_X86_64, 18);
  header.set(integers(1), 20);
  header.set(words(headerBytes), 32);
  header.writeUInt16LE(headerBytes, 52);
  header.writeUInt16LE(segmentHeaderBytes, 54);
  header.writeUInt16LE(2, 56);
  return header;
}

function encodeSegment(type: number, flags: number, offset: number, size: number, alignment: number): Buffer {
  return Buffer.concat([integers(type, flags), words(offset, offset, offset, size, size, alignment)]);
}

const shorts = (...values: readonly number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);

/** The hash function of the System V ABI. */
function elfHash(name: string): number {
  let hash = 0;
  for (const byte of Buffer.from(name)) {
    hash = (hash << 4) + byte;
    hash = (hash ^ ((hash >>> 24) & 0xf0)) & 0x0fffffff;
  }
  return hash;
}

/** An Elf64_Verdef with one Elf64_Verdaux. `names`: the string table. */
function encodeVersion(name: string, index: number, names: string): Buffer {
  const [definitionBytes, auxiliaryBytes] = [20, 8];
  const next = index === version.index ? 0 : definitionBytes + auxiliaryBytes;
  const flags = name === soname ? VER_FLG_BASE : 0;
  return Buffer.concat([shorts(1, flags, index, 1), integers(elfHash(name), definitionBytes, next, names.indexOf(name), 0)]);
}

/** The page of a vDSO that is mapped at `base`. */
export function makeVdso(base: number, addresses: StubAddresses): Buffer {
  const page = Buffer.alloc(PAGE_SIZE);
  let names = `\0${soname}\0${version.name}\0`;
  for (const [i, name] of functions.entries()) {
    const entry = at.symbols + (i + 1) * symbolLayout.bytes;
    page.writeUInt32LE(names.length, entry + symbolLayout.name);
    page.writeUInt8((STB_GLOBAL << 4) | STT_FUNC, entry + symbolLayout.info);
    page.writeUInt16LE(1, entry + symbolLayout.section);
    page.set(words(addresses[name] - base), entry + symbolLayout.value);
    names += `__vdso_${name}\0`;
  }
  page.write(names, at.names, "latin1");
  // One bucket, whose chain has all symbols.
  const chain = functions.map((_, i) => (i + 1 < functions.length ? i + 2 : 0));
  page.set(integers(1, functions.length + 1, 1, 0, ...chain), at.hash);
  page.set(shorts(0, ...functions.map(() => version.index)), at.symbolVersions);
  page.set(Buffer.concat([encodeVersion(soname, 1, names), encodeVersion(version.name, version.index, names)]), at.versions);
  const tables = [DT_HASH, at.hash, DT_STRTAB, at.names, DT_SYMTAB, at.symbols];
  const versions = [DT_VERSYM, at.symbolVersions, DT_VERDEF, at.versions, DT_VERDEFNUM, 2];
  const dynamic = words(...tables, ...versions, DT_STRSZ, names.length, DT_SYMENT, symbolLayout.bytes, DT_SONAME, 1, 0, 0);
  page.set(dynamic, at.dynamic);
  page.set(
    Buffer.concat([
      encodeHeader(),
      encodeSegment(PT_LOAD, PF_R | PF_X, 0, PAGE_SIZE, PAGE_SIZE),
      encodeSegment(PT_DYNAMIC, PF_R, at.dynamic, dynamic.length, 8),
    ]),
  );
  return page;
}
