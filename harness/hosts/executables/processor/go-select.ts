/**
 * Lets Go's `select` count as a spin, like a lock of the C library. A goroutine may go round a `select` on a closed channel until another
 * thread ends that, as client-go's event broadcaster does whenever it shuts down. Each round changes the runtime's random state, so
 * spin-loop.ts cannot recognize such a loop.
 */

import { join } from "node:path";
import { cached, ourCacheFolder } from "../../common/cache.ts";
import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { PROT_EXEC, PROT_READ } from "../../syscalls/abi/memory.ts";
import { integers, words } from "../../syscalls/abi/structures.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import type { Elf } from "../elf/elf.ts";
import { findGoFunction } from "../elf/go-functions.ts";
import { hashOfContents } from "../files/hashes.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { layout, pageStart } from "../memory/layout.ts";
import type { Backing } from "../memory/regions.ts";

/** Raise it when the result for a file changes. */
const version = 1;

/** The function begins with its check of the stack: LEA R12, [RSP - size] and CMP R12, [R14 + 16]. The LEA works at any address. */
const prologue = { lea: Buffer.from("4c8da424", "hex"), leaBytes: 8, compare: Buffer.from("4d3b6610", "hex") } as const;
const [jumpOpcode, jumpBytes] = [0xe9, 5];
/** Fills the gap after a function. */
const INT3 = 0xcc;
/** JMP to the address in the next eight bytes. */
const farJump = Buffer.from("ff2500000000", "hex");
/** An external linker may put this much code before Go's. */
const maxForeignBytes = 2 ** 20;

const trampolineBacking: Backing = { name: "[select]" };
const known = new WeakMap<Contents, readonly number[]>();

/** Whether the code is one whole function with that prologue. Its last instruction jumps back to its start, once the stack has grown. */
function isWholeFunction(code: Buffer): boolean {
  const end = code.findLastIndex((byte) => byte !== INT3) + 1;
  if (code.indexOf(prologue.compare) !== prologue.leaBytes) return false;
  return code[end - jumpBytes] === jumpOpcode && code.readInt32LE(end - 4) === -end;
}

/** The address of runtime.selectgo, if it has the expected form. */
function findSelect(elf: Elf): number[] {
  const text = elf.section(".text");
  const found = findGoFunction(elf, "runtime.selectgo");
  if (text === undefined || found === undefined || found.offset + found.size > text.size) return [];
  const code = elf.contents.readAt(text.offset + found.offset, Math.min(text.size - found.offset, maxForeignBytes + found.size));
  for (let at = code.indexOf(prologue.lea); at >= 0; at = code.indexOf(prologue.lea, at + 1))
    if (isWholeFunction(code.subarray(at, at + found.size))) return [text.address + found.offset + at];
  return [];
}

function selectOf(elf: Elf): number | undefined {
  const { contents } = elf;
  if (!known.has(contents)) {
    const search = (): number[] =>
      cached(join(ourCacheFolder(), "executables"), ["select", version, hashOfContents(contents)], () => findSelect(elf));
    known.set(contents, elf.section(".go.buildinfo") === undefined ? [] : search());
  }
  return known.get(contents)![0];
}

const jump = (from: number, to: number): Buffer => Buffer.concat([Buffer.of(jumpOpcode), integers(to - from - jumpBytes)]);

/**
 * Leads each `select` of a Go program through a hook of the stub. The stub is too far away for a short jump, so a page below the program
 * has the long one, and the instruction that the short one has replaced. `bias`: what was added to the addresses in the file.
 */
export function hookSelect(space: AddressSpace, elf: Elf, bias: number): void {
  const address = selectOf(elf);
  const page = pageStart(bias + elf.loads[0]!.address) - PAGE_SIZE;
  if (address === undefined || page < layout.lowest) return;
  const entry = bias + address;
  const moved = page + farJump.length + 8;
  const hook = space.hookOf(moved);
  if (hook === undefined) return;
  const lea = elf.contents.readAt(elf.offsetOf(address)!, prologue.leaBytes);
  const protection = PROT_READ | PROT_EXEC;
  space.map({ start: page, end: page + PAGE_SIZE, protection, isShared: false, backing: trampolineBacking, offset: 0 });
  space.overwrite([page], Buffer.concat([farJump, words(hook), lea, jump(moved + lea.length, entry + lea.length)]));
  space.overwrite([entry], jump(entry, page));
}
