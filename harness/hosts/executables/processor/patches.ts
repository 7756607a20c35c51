/** What has to change in the memory of an executable or a library when it is loaded. The file itself is never changed. */

import { join } from "node:path";
import { cached, ourCacheFolder } from "../../common/cache.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import { Elf, PF_X, SHF_EXECINSTR, SHT_DYNSYM, symbolLayout } from "../elf/elf.ts";
import { hashOfContents } from "../files/hashes.ts";
import { findPatches } from "./scan.ts";

/** Raise it when the result for a file changes. */
const version = 2;

/** Python's locks are semaphores. The stub has one more hook, for a C library that defines the first of these in two files. */
const lockFunctions = ["pthread_mutex_lock", "sem_trywait", "sem_post"];

/** A symbol by which other files reach a lock function. Its value is changed to lead through a hook of the stub. */
interface LockSymbol {
  readonly name: string;
  /** The offset of its value in the file, and that value's address and contents before the file is moved. */
  readonly offset: number;
  readonly address: number;
  readonly value: number;
}

export interface Patches {
  /** The offsets of the bytes that become INT: see scan.ts. */
  readonly instructions: readonly number[];
  readonly lockSymbols: readonly LockSymbol[];
}

const known = new WeakMap<Contents, Patches>();

/** Sections say more exactly than segments where the code is, but a file need not have them. */
function codeRangesOf(elf: Elf): readonly { readonly offset: number; readonly address: number; readonly size: number }[] {
  const sections = elf.sections.filter(({ flags }) => (flags & SHF_EXECINSTR) !== 0);
  if (sections.length > 0) return sections;
  return elf.loads.filter(({ flags }) => (flags & PF_X) !== 0).map((segment) => ({ ...segment, size: segment.fileBytes }));
}

function analyse(contents: Contents): Patches {
  const elf = Elf.read(contents);
  if (elf === undefined) return { instructions: [], lockSymbols: [] };
  const functionAt = elf.functionFinder();
  const instructions = codeRangesOf(elf).flatMap(({ offset, address, size }) => {
    const found = findPatches(contents.readAt(offset, size), (at) => {
      const bounds = functionAt(address + at);
      return bounds && { start: bounds.start - address, end: bounds.end - address };
    });
    return found.map((at) => offset + at);
  });
  const locks = elf.functions(SHT_DYNSYM).filter(({ name }) => lockFunctions.includes(name));
  const lockSymbols = locks.flatMap(({ name, entryOffset, address: value }) => {
    const offset = entryOffset + symbolLayout.value;
    const address = elf.addressOf(offset);
    return address === undefined ? [] : { name, offset, address, value };
  });
  return { instructions, lockSymbols };
}

/** The result is kept on the disk, since a large one takes seconds. */
export function patchesOf(contents: Contents): Patches {
  let patches = known.get(contents);
  if (patches !== undefined) return patches;
  patches = cached(join(ourCacheFolder(), "executables"), ["patches", version, hashOfContents(contents)], () =>
    analyse(contents),
  );
  known.set(contents, patches);
  return patches;
}
