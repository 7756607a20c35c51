/**
 * The memory of a process: one stub, and the simulator's record of what is mapped in it. The record answers every question without a
 * round trip, so changes are only queued.
 *
 * The real protection of a page is narrower than the program's in two cases, so that a fault reports the access: a store into a file on
 * the disk (page-cache.ts), and the first execution of code that the program has generated, which must be scanned (processor/scan.ts).
 */

import { PAGE_SIZE, PATH_MAX } from "../../syscalls/abi/files.ts";
import {
  MAP_ANONYMOUS,
  MAP_FIXED,
  MAP_NORESERVE,
  MAP_PRIVATE,
  MAP_SHARED,
  MREMAP_FIXED,
  MREMAP_MAYMOVE,
  PROT_EXEC,
  PROT_READ,
  PROT_WRITE,
} from "../../syscalls/abi/memory.ts";
import { words } from "../../syscalls/abi/structures.ts";
import { type ErrorName, fail } from "../../syscalls/failure.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import type { Memory } from "../../syscalls/task.ts";
import { describeCode } from "../elf/symbols.ts";
import { patchesOf } from "../processor/patches.ts";
import { contextBytes, findPatches, INT } from "../processor/scan.ts";
import { hooks, maxThreads } from "../stub/protocol.ts";
import type { Stub } from "../stub/stub.ts";
import { layout, pageEnd, pageStart } from "./layout.ts";
import { MappedFile, PageCache } from "./page-cache.ts";
import { type Backing, type Region, Regions } from "./regions.ts";

/** How often a process's generated code is scanned. A compiler asks for the processor's features at its start, and each scan costs two faults. */
const maxScans = 300;
/** Large mappings are aligned like huge pages, as Linux does and as some allocators hope. */
const hugePageBytes = 2 ** 21;

export type Access = "read" | "write" | "execute";

/** Copies the bytes before the first zero, if there is one. For a path, loops are faster than the native methods of Buffer. */
function copyOfText(bytes: Buffer): Buffer | undefined {
  let length = 0;
  while (length < bytes.length && bytes[length] !== 0) length++;
  if (length === bytes.length) return undefined;
  const text = Buffer.allocUnsafe(length);
  for (let i = 0; i < length; i++) text[i] = bytes[i]!;
  return text;
}

/** All address spaces of a kernel. A part of it. */
export class AddressSpaces {
  readonly all = new Set<AddressSpace>();

  isMapped(backing: Backing): boolean {
    return [...this.all].some(({ regions }) => regions.all.some((region) => region.backing === backing));
  }
}

export class AddressSpace implements Memory {
  readonly stub: Stub;
  readonly regions: Regions;
  /** How many processes use it. The child of vfork uses that of its parent. */
  users = 1;
  /** The slot of the thread whose registers are in the processor. */
  loadedSlot: number | undefined;
  heapEnd: number = layout.heap;
  /** The code of the dynamic loader. */
  loader = { start: 0, end: 0 };
  /** Grows whenever the code of a file is mapped. */
  codeChanges = 0;
  /** Its real memory, and its CPU time when that was measured. */
  residentBytes = 0;
  measuredAtTicks = 0;
  /** Called before its mappings or its code change, and before it is copied. A debugger then removes its breakpoints. */
  beforeChange: (() => void) | undefined;
  readonly kernel: Kernel;
  private readonly usedSlots = new Set<number>();
  private nextAddress: number = layout.mappings.start;
  /** The functions that the hooks of the stub lead to. */
  private hookTargets: { readonly address: number; readonly name: string | undefined }[] = [];
  private scansLeft = maxScans;

  constructor(kernel: Kernel, stub: Stub, regions = new Regions()) {
    this.kernel = kernel;
    this.stub = stub;
    this.regions = regions;
    kernel.part(AddressSpaces).all.add(this);
  }

  /** Whether another process can see any of it. */
  get isVisibleToOthers(): boolean {
    return this.users > 1 || this.regions.all.some(({ isShared }) => isShared);
  }

  // Access by system calls

  read(address: number, length: number): Buffer {
    if (length < 0 || length > 2 ** 31) fail("EINVAL");
    if (length === 0) return Buffer.alloc(0);
    const bytes = this.regions.at(address) === undefined ? undefined : this.stub.read(address, length);
    return bytes?.length === length ? bytes : fail("EFAULT");
  }

  readText(address: number, maxBytes: number = PATH_MAX, ifLonger: ErrorName = "ENAMETOOLONG"): Buffer {
    if (this.regions.at(address) === undefined) fail("EFAULT");
    const near = this.stub.peek(address);
    const text = near && copyOfText(near);
    if (text !== undefined) return text;
    for (let length = Math.min(512, maxBytes); ; length = Math.min(16 * length, maxBytes)) {
      const bytes = this.stub.read(address, length);
      if (bytes.includes(0)) return bytes.subarray(0, bytes.indexOf(0));
      if (bytes.length < length) fail("EFAULT");
      if (length === maxBytes) fail(ifLonger);
    }
  }

  write(address: number, bytes: Uint8Array): number {
    if (bytes.length === 0) return 0;
    const end = address + bytes.length;
    let isShared = false;
    for (let at = address; at < end;) {
      const region = this.regions.at(at);
      if (region === undefined || (region.protection & PROT_WRITE) === 0) return fail("EFAULT");
      const last = Math.min(end, region.end);
      const { backing, offset, start } = region;
      if (backing instanceof MappedFile && offset + last - start > pageEnd(backing.copy.size)) fail("EFAULT");
      if (this.tracksStores(region) || this.awaitsScan(region))
        for (let page = pageStart(at); page < last; page += PAGE_SIZE) this.onFault(page, "write");
      isShared ||= region.isShared;
      at = last;
    }
    this.stub.write(address, bytes);
    // Another process may run before this one does.
    if (isShared) this.stub.settle();
    return bytes.length;
  }

  // Changes. Their ranges are whole pages below the stub.

  /** The address of a free range. Addresses are reused only when all have been used, so a stale pointer faults. @throws Failure ENOMEM */
  findFree(length: number): number {
    const { start, end } = layout.mappings;
    const found = this.firstFree(length, this.nextAddress, end) ?? this.firstFree(length, start, end) ?? fail("ENOMEM");
    this.nextAddress = found + length;
    return found;
  }

  /** The lowest address of a free range between `from` and `end`. */
  firstFree(length: number, from: number, end: number): number | undefined {
    const alignment = length >= hugePageBytes ? hugePageBytes : PAGE_SIZE;
    for (let start = from; ;) {
      start = Math.ceil(start / alignment) * alignment;
      if (start + length > end) return undefined;
      const obstacle = this.regions.within(start, start + length).at(-1);
      if (obstacle === undefined) return start;
      start = this.regions.at(obstacle.start)!.end;
    }
  }

  /** Replaces what was there. */
  map(region: Region): void {
    this.beforeChange?.();
    const { stub } = this;
    const { start, isShared, offset, backing } = region;
    const length = region.end - start;
    const flags = MAP_FIXED | MAP_NORESERVE | (isShared ? MAP_SHARED : MAP_PRIVATE);
    const protection = this.realProtectionOf(region);
    const realPath = backing?.contents?.realPath;
    if (backing?.copy !== undefined) backing.copy.mapInto(stub, start, length, protection, flags, offset);
    else if (realPath === undefined) stub.call("mmap", start, length, protection, flags | MAP_ANONYMOUS, -1, 0);
    else {
      const isWritable = isShared && region.staysReadOnly !== true;
      stub.withFile(realPath, isWritable, (fd) => stub.call("mmap", start, length, protection, flags, fd, offset));
    }
    this.release(this.regions.set(region));
    this.patchInstructions(region);
  }

  unmap(start: number, end: number): void {
    this.beforeChange?.();
    this.stub.call("munmap", start, end - start);
    this.release(this.regions.remove(start, end));
  }

  /** Changes the regions in a range that is mapped. */
  change(start: number, end: number, changes: Partial<Pick<Region, "protection" | "isLeftOutOfFork">>): void {
    this.beforeChange?.();
    for (const old of this.regions.within(start, end)) {
      const region = { ...old, ...changes };
      this.regions.set(region);
      this.applyProtection(region);
      if ((old.protection & PROT_EXEC) === 0) this.patchInstructions(region);
    }
  }

  /** Moves a region, which may grow by that. Returns false if the real kernel refuses. */
  move(old: Region, start: number, length: number): boolean {
    this.beforeChange?.();
    const flags = start === old.start ? 0 : MREMAP_MAYMOVE | MREMAP_FIXED;
    // Pages that differ in their real protection cannot be moved at once.
    this.applyProtection(old);
    if (this.stub.tryCall("mremap", old.start, old.end - old.start, length, flags, start) !== start) return false;
    this.regions.remove(old.start, old.end);
    this.release(this.regions.set({ ...old, start, end: start + length }));
    return true;
  }

  /** Lets the calls that other files make of this file's lock functions count as spins. Call it for what a loader has mapped. */
  hookLocks(region: Region): void {
    const contents = region.backing?.contents;
    if (contents === undefined) return;
    for (const symbol of patchesOf(contents).lockSymbols) {
      const at = region.start + symbol.offset - region.offset;
      if (at < region.start || at + 8 > region.end) continue;
      const base = at - symbol.address;
      const hook = this.hookOf(base + symbol.value, symbol.name);
      if (hook !== undefined) this.overwrite([at], words(hook - base));
    }
  }

  /** The address of a hook that counts a spin and jumps to `target`. Undefined if none is left. `name`: that of a lock function. */
  hookOf(target: number, name?: string): number | undefined {
    let index = this.hookTargets.findIndex(({ address }) => address === target);
    if (index < 0) index = this.hookTargets.push({ address: target, name }) - 1;
    if (index >= hooks.count) return undefined;
    const { addresses } = this.stub;
    this.stub.write(addresses.hookTargets + 8 * index, words(target));
    return addresses.hooks + hooks.bytes * index;
  }

  /** The name of the lock function that a thread is about to enter, if it has stopped in a hook. */
  lockAt(rip: number): string | undefined {
    const index = Math.floor((rip - this.stub.addresses.hooks) / hooks.bytes);
    return index < hooks.count ? this.hookTargets[index]?.name : undefined;
  }

  /** Writes the same bytes to several addresses of one private region, in ascending order, whatever its protection. */
  overwrite(addresses: readonly number[], bytes: Buffer): void {
    if (addresses.length === 0) return;
    this.beforeChange?.();
    const [start, end] = [pageStart(addresses[0]!), pageStart(addresses.at(-1)! + bytes.length - 1) + PAGE_SIZE];
    this.stub.call("mprotect", start, end - start, PROT_READ | PROT_WRITE);
    for (const address of addresses) this.stub.write(address, bytes);
    for (const part of this.regions.within(start, end)) this.applyProtection(part);
  }

  /** Returns true if the program may make this access, which only the real protection has kept it from. It can then repeat it. */
  onFault(address: number, access: Access): boolean {
    const region = this.regions.at(address);
    const needed = access === "write" ? PROT_WRITE : PROT_EXEC;
    if (region === undefined || access === "read" || (region.protection & needed) === 0) return false;
    const page = pageStart(address);
    if (this.tracksStores(region) && access === "write") {
      this.stub.call("mprotect", page, PAGE_SIZE, region.protection);
      this.kernel.part(PageCache).onWritable(region.backing as MappedFile, region.offset + page - region.start, () => {
        if (this.users > 0) for (const part of this.regions.within(page, page + PAGE_SIZE)) this.applyProtection(part);
      });
      return true;
    }
    if (!this.awaitsScan(region)) return false;
    if (access === "write") this.stub.call("mprotect", page, PAGE_SIZE, this.realProtectionOf(region));
    else this.scanGeneratedCode(page, region);
    return true;
  }

  // Threads and processes

  /** A slot for the registers of a new thread. @throws Failure EAGAIN */
  takeSlot(): number {
    let slot = 0;
    while (this.usedSlots.has(slot)) slot++;
    if (slot >= maxThreads) this.kernel.unsupported(`more than ${maxThreads} threads`, "EAGAIN");
    this.usedSlots.add(slot);
    return slot;
  }

  releaseSlot(slot: number): void {
    this.usedSlots.delete(slot);
    if (this.loadedSlot === slot) this.loadedSlot = undefined;
  }

  /** A copy for a child, in which the registers of the loaded thread are loaded but have no slot yet. */
  fork(): AddressSpace {
    this.beforeChange?.();
    const child = new AddressSpace(this.kernel, this.stub.fork(), new Regions(this.regions.all));
    child.heapEnd = this.heapEnd;
    child.loader = this.loader;
    child.nextAddress = this.nextAddress;
    child.hookTargets = [...this.hookTargets];
    child.scansLeft = this.scansLeft;
    for (const region of this.regions.all) {
      if (region.isLeftOutOfFork === true) child.unmap(region.start, region.end);
      else if (this.tracksStores(region)) child.applyProtection(region);
    }
    return child;
  }

  /** A process has stopped using it. The real process ends with the last. */
  leave(): void {
    this.users--;
    if (this.users > 0) return;
    this.stub.close();
    this.kernel.part(AddressSpaces).all.delete(this);
    this.release(this.regions.all);
  }

  /** Names the code at an address, for a message. */
  describe(address: number): string {
    const region = this.regions.at(address);
    if (region === undefined) return `the address 0x${address.toString(16)}`;
    const { name = "", contents } = region.backing ?? {};
    return contents === undefined ? "generated code" : describeCode(name, contents, region.offset + address - region.start);
  }

  private tracksStores(region: Region): boolean {
    return region.isShared && region.backing?.tracksStores === true;
  }

  private awaitsScan(region: Region): boolean {
    return this.scansLeft > 0 && region.backing === undefined && (region.protection & PROT_EXEC) !== 0;
  }

  /** Code is always readable, since the simulator has to look at an instruction that faults. */
  private realProtectionOf(region: Region): number {
    let { protection } = region;
    if ((protection & PROT_EXEC) !== 0) protection |= PROT_READ;
    if (this.tracksStores(region) && (protection & PROT_WRITE) !== 0) protection = (protection & ~PROT_WRITE) | PROT_READ;
    return this.awaitsScan(region) ? protection & ~PROT_EXEC : protection;
  }

  private applyProtection(region: Region): void {
    this.stub.call("mprotect", region.start, region.end - region.start, this.realProtectionOf(region));
  }

  private patchInstructions(region: Region): void {
    const contents = (region.protection & PROT_EXEC) === 0 || region.isShared ? undefined : region.backing?.contents;
    if (contents === undefined) return;
    this.codeChanges++;
    const addresses = patchesOf(contents).instructions.map((offset) => region.start + offset - region.offset);
    this.overwrite(
      addresses.filter((address) => address >= region.start && address < region.end),
      Buffer.of(INT),
    );
  }

  /** The page can then be executed but not written, so that the next store makes it wait for another scan. */
  private scanGeneratedCode(page: number, region: Region): void {
    const from = Math.max(region.start, page - contextBytes);
    const code = this.stub.read(from, Math.min(region.end, page + PAGE_SIZE + contextBytes) - from);
    const addresses = findPatches(code).map((offset) => from + offset);
    this.overwrite(
      addresses.filter((address) => pageStart(address) === page),
      Buffer.of(INT),
    );
    this.stub.call("mprotect", page, PAGE_SIZE, PROT_READ | PROT_EXEC);
    this.scansLeft--;
    if (this.scansLeft > 0) return;
    for (const one of this.regions.all)
      if (one.backing === undefined && (one.protection & PROT_EXEC) !== 0) this.applyProtection(one);
  }

  /** Frees the copies of files that these regions were the last to map. */
  private release(removed: readonly Region[]): void {
    for (const backing of new Set(removed.map((region) => region.backing))) {
      if (backing?.onUnmapped !== undefined && !this.kernel.part(AddressSpaces).isMapped(backing)) backing.onUnmapped();
    }
  }
}
