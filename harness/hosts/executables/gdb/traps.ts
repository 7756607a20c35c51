/**
 * GDB's breakpoints and watchpoints. They are in a process's memory only while nothing but the program can see that: a breakpoint as INT3,
 * and a watchpoint as a page that cannot be written.
 */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { PROT_EXEC, PROT_READ, PROT_WRITE } from "../../syscalls/abi/memory.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { pageStart } from "../memory/layout.ts";
import { codeFileOf } from "./program.ts";

const INT3 = 0xcc;

/** Names the byte of a file that is mapped as code at an address. Undefined if there is none. */
function codeKeyAt(space: AddressSpace, address: number): string | undefined {
  const region = space.regions.at(address);
  const file = region && codeFileOf(region);
  if (region === undefined || file === undefined) return undefined;
  return `${file.realPath ?? region.backing!.name} ${file.size} ${region.offset + address - region.start}`;
}

/** Undefined unless its real protection is the program's, and allows writing. */
function watchableProtection(space: AddressSpace, address: number): number | undefined {
  const { protection = 0, isShared, backing } = space.regions.at(address) ?? {};
  const isTracked = isShared === true && backing?.tracksStores === true;
  return (protection & (PROT_WRITE | PROT_EXEC)) === PROT_WRITE && !isTracked ? protection : undefined;
}

export class Traps {
  /** By address: the code that each is meant for, as another process may have another library there. */
  private readonly breakpoints = new Map<number, string | undefined>();
  /** GDB removes all breakpoints at each stop, and may set them again in a process that has not loaded their library yet. */
  private readonly formerKeys = new Map<number, string | undefined>();
  private watchpoints: { readonly address: number; readonly length: number }[] = [];
  /** The spaces that have breakpoints in their code now, with the bytes that those replace. */
  private readonly inserted = new Map<AddressSpace, Map<number, number>>();

  /**
   * Returns false for code that the program has generated. An address that cannot be executed needs no INT3, since it faults: GDB lets
   * a function that the user calls return to the stack.
   */
  addBreakpoint(space: AddressSpace, address: number): boolean {
    const key = codeKeyAt(space, address);
    const isExecutable = ((space.regions.at(address)?.protection ?? 0) & PROT_EXEC) !== 0;
    if (key === undefined && isExecutable) return false;
    this.breakpoints.set(address, key ?? this.formerKeys.get(address));
    return true;
  }

  removeBreakpoint(address: number): void {
    this.formerKeys.set(address, this.breakpoints.get(address));
    this.breakpoints.delete(address);
  }

  hasBreakpoint(address: number): boolean {
    return this.breakpoints.has(address);
  }

  /** Returns false if that memory cannot be watched. A process that has just been restarted may map it later. */
  addWatchpoint(space: AddressSpace, address: number, length: number): boolean {
    const isMapped = space.regions.at(address) !== undefined;
    if (length > PAGE_SIZE || (isMapped && watchableProtection(space, address) === undefined)) return false;
    this.watchpoints.push({ address, length });
    return true;
  }

  removeWatchpoint(address: number, length: number): void {
    this.watchpoints = this.watchpoints.filter((one) => one.address !== address || one.length !== length);
  }

  clear(): void {
    this.breakpoints.clear();
    this.watchpoints = [];
  }

  /** Puts the breakpoints into the code. They stay until the simulator looks at that or changes it. */
  insert(space: AddressSpace): void {
    if (this.inserted.has(space)) return;
    const originals = new Map<number, number>();
    for (const [address, key] of this.breakpoints) {
      if (key === undefined || key !== codeKeyAt(space, address)) continue;
      const [original] = space.stub.read(address, 1);
      // The simulator's own breakpoint comes first, and it puts the instruction back before the thread runs that.
      if (original === undefined || original === INT3) continue;
      originals.set(address, original);
      space.overwrite([address], Buffer.of(INT3));
    }
    for (const other of this.inserted.keys()) if (other.users === 0) this.inserted.delete(other);
    this.inserted.set(space, originals);
    space.beforeChange = () => this.lift(space);
  }

  isInserted(space: AddressSpace, address: number): boolean {
    return this.inserted.get(space)?.has(address) === true;
  }

  /** Takes the breakpoints out of the code. */
  lift(space: AddressSpace): void {
    const originals = this.inserted.get(space) ?? [];
    this.inserted.delete(space);
    space.beforeChange = undefined;
    for (const [address, original] of originals) space.overwrite([address], Buffer.of(original));
  }

  /** `isAlive`: whether the real process of a space still exists. */
  liftAll(isAlive: (space: AddressSpace) => boolean): void {
    for (const space of [...this.inserted.keys()]) if (isAlive(space)) this.lift(space);
    this.inserted.clear();
  }

  /** Calls `run` while a store into a watched page faults. */
  withWatchedPages<T>(space: AddressSpace, run: () => T): T {
    const pages = this.watchedPages(space);
    for (const page of pages) space.stub.call("mprotect", page, PAGE_SIZE, PROT_READ);
    const result = run();
    for (const page of pages) space.stub.call("mprotect", page, PAGE_SIZE, watchableProtection(space, page)!);
    return result;
  }

  isOnWatchedPage(space: AddressSpace, address: number): boolean {
    return this.watchedPages(space).includes(pageStart(address));
  }

  /** Returns a function that gives the address of a watchpoint whose value has changed since this call. */
  compareWatched(space: AddressSpace): () => number | undefined {
    const before = this.watchpoints.map((one) => ({ ...one, value: space.stub.read(one.address, one.length) }));
    return () => before.find(({ address, length, value }) => !space.stub.read(address, length).equals(value))?.address;
  }

  private watchedPages(space: AddressSpace): number[] {
    const pages = this.watchpoints.flatMap(({ address, length }) => [pageStart(address), pageStart(address + length - 1)]);
    return pages.filter((page) => watchableProtection(space, page) !== undefined);
  }
}
