/** Reads from an executable of `go build -cover` which blocks it counts, and where. The format is that of Go's internal/coverage/defs.go. */

import { readFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import type { CodeBlock, CodeFile, CodeFunction } from "../../../sim/servers/activity.ts";
import { Elf, SHT_SYMTAB } from "../../executables/elf/elf.ts";
import { contentsOf } from "../../syscalls/files/read-only-file.ts";

/** Plain data. Blocks are numbered through all functions of `files`, in order. */
export interface CoverageLayout {
  readonly files: readonly CodeFile[];
  readonly blockCount: number;
  /** The addresses of all counters. */
  readonly counters: { readonly from: number; readonly to: number };
  /** The address of the list in which packages register when they are initialised. */
  readonly registryAt: number;
  /** By the address of a package's description: the number of the first block of each of its functions. */
  readonly firstBlocks: Readonly<Record<number, readonly number[]>>;
}

interface PackageDescription {
  readonly importPath: string;
  readonly functions: readonly (CodeFunction & { readonly file: string })[];
}

const header = { name: 4, path: 8, functionCount: 40, bytes: 44 } as const;

function describePackage(bytes: Buffer): PackageDescription {
  const count = bytes.readUInt32LE(header.functionCount);
  let at = header.bytes + 4 * count;
  const next = (): number => {
    let value = 0;
    for (let shift = 0; ; shift += 7) {
      value += (bytes[at]! & 127) * 2 ** shift;
      if (bytes[at++]! < 128) return value;
    }
  };
  const texts = Array.from({ length: next() }, () => {
    const length = next();
    at += length;
    return bytes.toString("utf8", at - length, at);
  });
  const packageName = texts[bytes.readUInt32LE(header.name)];
  const functions = Array.from({ length: count }, (_, i) => {
    at = bytes.readUInt32LE(header.bytes + 4 * i);
    const [blockCount, name, file] = [next(), texts[next()]!, texts[next()]!];
    const blocks = Array.from({ length: blockCount }, (): CodeBlock => [next(), next(), next(), next(), next()]);
    return { name: `${packageName}.${name.replace("*", "")}`, file: basename(file), blocks };
  });
  return { importPath: texts[bytes.readUInt32LE(header.path)]!, functions };
}

function isGenerated(path: string): boolean {
  try {
    return /^\/\/ Code generated .* DO NOT EDIT\.$/m.test(readFileSync(path, "utf8"));
  } catch {
    // A //line comment may name a file that is not there, such as a grammar.
    return true;
  }
}

/** `folders`: that of each covered package, by its import path. Undefined if the executable has no symbols. */
export function readLayout(executable: Buffer, folders: ReadonlyMap<string, string>): CoverageLayout | undefined {
  const elf = Elf.read(contentsOf(executable));
  if (elf === undefined) return undefined;
  const symbols = elf.symbols(SHT_SYMTAB);
  const [from, to, registryAt] = ["runtime.covctrs", "runtime.ecovctrs", "internal/coverage/rtcov.Meta"].map(
    (wanted) => symbols.find(({ name }) => name === wanted)?.address,
  );
  if (from === undefined || to === undefined || registryAt === undefined) return undefined;
  const packages = symbols
    .filter(({ name }) => /\.goCover_\w+_M$/.test(name))
    .map(({ address, size }) => ({ address, ...describePackage(elf.contents.readAt(elf.offsetOf(address)!, size)) }))
    .sort((a, b) => (a.importPath < b.importPath ? -1 : 1));
  const files: CodeFile[] = [];
  const firstBlocks: Record<number, number[]> = {};
  let blockCount = 0;
  for (const { address, importPath, functions } of packages) {
    const firsts = functions.map(() => 0);
    for (const name of new Set(functions.map(({ file }) => file))) {
      const own = [...functions.entries()].filter(([, { file }]) => file === name);
      for (const [i, { blocks }] of own) {
        firsts[i] = blockCount;
        blockCount += blocks.length;
      }
      const path = join(folders.get(importPath) ?? "", name);
      const listed = own.map(([, one]) => ({ name: one.name, blocks: one.blocks }));
      files.push({ name: posix.join(importPath, name), path, isGenerated: isGenerated(path), functions: listed });
    }
    firstBlocks[address] = firsts;
  }
  return { files, blockCount, counters: { from, to }, registryAt, firstBlocks };
}
