/** Names the function at an offset of a file. */

import { basename } from "node:path/posix";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import { Elf, SHT_DYNSYM, SHT_SYMTAB } from "./elf.ts";

/** Such as "flushAppendOnlyFile (redis-server+0x8a3f1)", or only the part in parentheses if the file has no symbol for it. */
export function describeCode(path: string, contents: Contents, offset: number): string {
  const elf = Elf.read(contents);
  const address = elf?.addressOf(offset) ?? offset;
  const place = `${basename(path)}+0x${address.toString(16)}`;
  for (const table of [SHT_SYMTAB, SHT_DYNSYM]) {
    const symbol = elf?.functions(table).find((one) => one.address <= address && address < one.address + one.size);
    if (symbol !== undefined) return `${symbol.name} (${place})`;
  }
  return place;
}
