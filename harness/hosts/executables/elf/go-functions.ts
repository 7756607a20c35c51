/** Reads the table of functions that the runtime of Go 1.18 or later has (pclntab), also in a stripped executable. */

import { wordIn } from "../../syscalls/abi/structures.ts";
import type { Elf } from "./elf.ts";

/** The table begins with one of these, which also give the sizes of an instruction and of a pointer. */
const signatures = ["f1ffffff00000108", "f0ffffff00000108"].map((hex) => Buffer.from(hex, "hex"));
/** The offsets in its header. */
const header = { count: 8, names: 32, functions: 64, bytes: 72 } as const;
/** An external linker merges the table of a position-independent executable into the last of these. */
const sectionNames = [".gopclntab", ".data.rel.ro.gopclntab", ".data.rel.ro"];

export interface GoFunction {
  /** From the start of Go's code. */
  readonly offset: number;
  /** In bytes, with the padding up to the next function. */
  readonly size: number;
}

/** The list has two integers for each function: the offsets of its code and of its record. The record's second is that of its name. */
function findInTable(table: Buffer, name: Buffer): GoFunction | undefined {
  if (table.length < header.bytes) return undefined;
  const [count, names, list] = [wordIn(table, header.count), wordIn(table, header.names), wordIn(table, header.functions)];
  if (names < header.bytes || list < header.bytes || list + 8 * count + 4 > table.length) return undefined;
  for (let at = list; at < list + 8 * count; at += 8) {
    const record = list + table.readUInt32LE(at + 4);
    if (record + 8 > table.length) return undefined;
    const nameAt = names + table.readUInt32LE(record + 4);
    const offset = table.readUInt32LE(at);
    if (table.subarray(nameAt, nameAt + name.length).equals(name)) return { offset, size: table.readUInt32LE(at + 8) - offset };
  }
  return undefined;
}

/** `name`: such as "runtime.selectgo". */
export function findGoFunction(elf: Elf, name: string): GoFunction | undefined {
  const section = sectionNames.map((one) => elf.section(one)).find((one) => one !== undefined);
  if (section === undefined) return undefined;
  const bytes = elf.contents.readAt(section.offset, section.size);
  for (const signature of signatures) {
    for (let at = bytes.indexOf(signature); at >= 0; at = bytes.indexOf(signature, at + 1)) {
      const found = findInTable(bytes.subarray(at), Buffer.from(`${name}\0`));
      if (found !== undefined && found.size > 0) return found;
    }
  }
  return undefined;
}
