/** The system calls that map memory. See mmap(2), mremap(2), madvise(2) and brk(2). */

import { O_ACCMODE, O_RDWR, O_WRONLY, PAGE_SIZE } from "../../syscalls/abi/files.ts";
import * as mman from "../../syscalls/abi/memory.ts";
import { fail } from "../../syscalls/failure.ts";
import { Device, zeroDevice } from "../../syscalls/files/device.ts";
import { syncMappedRange } from "../../syscalls/files/sync-calls.ts";
import { absent, type CallTable, Choices, each, Flags, full, partial } from "../../syscalls/support.ts";
import type { Result } from "../../syscalls/task.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { anonymousBacking, backingOfFile } from "../memory/backings.ts";
import { layout, pageEnd, pageStart } from "../memory/layout.ts";
import { MappedFile } from "../memory/page-cache.ts";
import type { Region } from "../memory/regions.ts";
import { stubAddress } from "../stub/protocol.ts";
import { stackBacking } from "../tasks/loader.ts";
import type { Thread } from "../tasks/tasks.ts";

const {
  PROT_READ,
  PROT_WRITE,
  PROT_EXEC,
  MAP_SHARED,
  MAP_PRIVATE,
  MAP_FIXED,
  MAP_FIXED_NOREPLACE,
  MREMAP_MAYMOVE,
  MREMAP_FIXED,
} = mman;

/** Constants of mman.h by their names, which are separated by spaces. */
function named(names: string): Record<string, number> {
  const constants: Record<string, number> = { ...mman };
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, constants[name]!]));
}
const noted = (constants: object, note: string): Record<string, string> =>
  Object.fromEntries(Object.keys(constants).map((name) => [name, note]));

const mapHints = named("MAP_NORESERVE MAP_POPULATE MAP_NONBLOCK MAP_LOCKED MAP_STACK MAP_DENYWRITE MAP_EXECUTABLE");
const mapFlags = new Flags(
  "mmap",
  { ...named("MAP_SHARED MAP_PRIVATE MAP_FIXED MAP_FIXED_NOREPLACE MAP_ANONYMOUS MAP_32BIT MAP_GROWSDOWN"), ...mapHints },
  {
    notes: { ...noted(mapHints, "It has no effect."), MAP_GROWSDOWN: "The mapping does not grow." },
    absent: named("MAP_SYNC"),
    ignored: ~mman.MAP_TYPE,
    error: "EOPNOTSUPP",
  },
);
const protections = new Flags("mprotect", named("PROT_READ PROT_WRITE PROT_EXEC PROT_GROWSDOWN"), {
  notes: { PROT_GROWSDOWN: "Only for the stack of the main thread." },
  ignored: mman.PROT_SEM,
});
const remapFlags = new Flags("mremap", named("MREMAP_MAYMOVE MREMAP_FIXED"), { missing: named("MREMAP_DONTUNMAP") });
const syncFlags = new Flags("msync", named("MS_ASYNC MS_INVALIDATE MS_SYNC"));
const adviceHints = named(`MADV_NORMAL MADV_RANDOM MADV_SEQUENTIAL MADV_WILLNEED MADV_DONTDUMP MADV_DODUMP MADV_COLD MADV_PAGEOUT
  MADV_HUGEPAGE MADV_NOHUGEPAGE`);
const advices = new Choices(
  "madvise",
  { ...named("MADV_DONTNEED MADV_FREE MADV_REMOVE MADV_DONTFORK MADV_DOFORK"), ...adviceHints },
  {
    notes: {
      ...noted(adviceHints, "It has no effect."),
      MADV_FREE: "The pages are freed at once.",
      MADV_REMOVE: "It is missing for shared writable mappings. For others it fails, as on Linux.",
    },
    absent: named(`MADV_MERGEABLE MADV_UNMERGEABLE MADV_WIPEONFORK MADV_KEEPONFORK MADV_POPULATE_READ MADV_POPULATE_WRITE
      MADV_COLLAPSE MADV_GUARD_INSTALL`),
  },
);

const fitsAt = (start: number, length: number): boolean => start >= layout.lowest && start + length <= stubAddress;
const isFree = (space: AddressSpace, start: number, length: number): boolean =>
  fitsAt(start, length) && space.regions.within(start, start + length).length === 0;

/** The end of a range of pages. @throws Failure EINVAL or ENOMEM */
function endOfRange(start: number, length: number): number {
  if (start % PAGE_SIZE !== 0) fail("EINVAL");
  return length >= 0 ? pageEnd(start + length) : fail("ENOMEM");
}

/** The end of a range that must be mapped. @throws Failure EINVAL or ENOMEM */
function endOfMapped(space: AddressSpace, start: number, length: number): number {
  const end = endOfRange(start, length);
  return space.regions.firstGap(start, end) === end ? end : fail("ENOMEM");
}

/** Where a new mapping goes. */
export function placeMapping(space: AddressSpace, hint: number, length: number, flags: number): number {
  if ((flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) === 0) {
    if (isFree(space, pageStart(hint), length)) return pageStart(hint);
    if ((flags & mman.MAP_32BIT) === 0) return space.findFree(length);
    return space.firstFree(length, layout.low.start, layout.low.end) ?? fail("ENOMEM");
  }
  if (hint % PAGE_SIZE !== 0) fail("EINVAL");
  if (!fitsAt(hint, length)) fail(hint >= 0 && hint < layout.lowest ? "EPERM" : "ENOMEM");
  return (flags & MAP_FIXED_NOREPLACE) === 0 || isFree(space, hint, length) ? hint : fail("EEXIST");
}

function map(thread: Thread, hint: number, size: number, given: number, flags: number, fd: number, offset: number): number {
  const { memory: space, kernel } = thread;
  if (offset % PAGE_SIZE !== 0 || offset < 0) fail("EINVAL");
  const file = (flags & mman.MAP_ANONYMOUS) === 0 ? thread.descriptors.get(fd) : undefined;
  if (size === 0 || (flags & (MAP_SHARED | MAP_PRIVATE)) === 0) fail("EINVAL");
  // As on a machine that has reserved no huge pages.
  if (size < 0 || (flags & mman.MAP_HUGETLB) !== 0) fail("ENOMEM");
  const hasUnknownFlags = mapFlags.check(thread, flags) !== flags;
  if (hasUnknownFlags && (flags & mman.MAP_TYPE) === mman.MAP_SHARED_VALIDATE) fail("EOPNOTSUPP");
  const isShared = (flags & MAP_SHARED) !== 0;
  const protection = given & (PROT_READ | PROT_WRITE | PROT_EXEC);
  const length = pageEnd(size);

  if (file === undefined || (file instanceof Device && file.path === zeroDevice.path)) {
    const start = placeMapping(space, hint, length, flags);
    space.map({
      start,
      end: start + length,
      protection,
      isShared,
      offset: 0,
      backing: isShared ? anonymousBacking(thread.kernel, space.stub.group, length) : undefined,
    });
    return start;
  }
  const accessMode = file.flags & O_ACCMODE;
  const staysReadOnly = isShared && accessMode !== O_RDWR;
  if (accessMode === O_WRONLY || (staysReadOnly && (protection & PROT_WRITE) !== 0)) fail("EACCES");
  const start = placeMapping(space, hint, length, flags);
  const backing = backingOfFile(kernel, file, space.stub.group);
  const region: Region = { start, end: start + length, protection, isShared, backing, offset, staysReadOnly };
  space.map(region);
  if (thread.rip >= space.loader.start && thread.rip < space.loader.end) space.hookLocks(region);
  return start;
}

function unmap({ memory }: Thread, start: number, length: number): void {
  if (start % PAGE_SIZE !== 0 || start < 0 || length <= 0 || start + length > stubAddress) fail("EINVAL");
  memory.unmap(start, pageEnd(start + length));
}

function protect(thread: Thread, start: number, length: number, given: number): void {
  const { memory: space } = thread;
  const protection = protections.check(thread, given);
  if ((protection & mman.PROT_GROWSDOWN) !== 0) {
    // The dynamic loader does this for a library that needs an executable stack.
    if ((space.regions.at(start) ?? fail("ENOMEM")).backing !== stackBacking || start % PAGE_SIZE !== 0) fail("EINVAL");
    const bottom = space.regions.all.find(({ backing }) => backing === stackBacking)!.start;
    protect(thread, bottom, start + length - bottom, protection & ~mman.PROT_GROWSDOWN);
    return;
  }
  // As on Linux, what comes before the first obstacle is changed.
  for (const part of space.regions.within(start, space.regions.firstGap(start, endOfRange(start, length)))) {
    if ((protection & PROT_WRITE) !== 0 && part.staysReadOnly === true) fail("EACCES");
    space.change(part.start, part.end, { protection });
  }
  endOfMapped(space, start, length);
}

/** Where a region goes that is to grow to `length`. */
function placeGrown(space: AddressSpace, { start, end }: Region, length: number, flags: number): number {
  if (isFree(space, end, start + length - end)) return start;
  return (flags & MREMAP_MAYMOVE) === 0 ? fail("ENOMEM") : space.findFree(length);
}

function remap(thread: Thread, start: number, oldSize: number, newSize: number, flags: number, target: number): number {
  const { memory: space } = thread;
  remapFlags.check(thread, flags);
  const [oldLength, length] = [pageEnd(oldSize), pageEnd(newSize)];
  if (start % PAGE_SIZE !== 0 || length <= 0 || oldLength < 0 || flags === MREMAP_FIXED) fail("EINVAL");
  if (space.regions.at(start) === undefined) fail("EFAULT");
  if (oldLength === 0) thread.kernel.unsupported("mremap that duplicates a mapping", "EINVAL");
  const isFixed = (flags & MREMAP_FIXED) !== 0;
  if (isFixed && (target % PAGE_SIZE !== 0 || !fitsAt(target, length) || (target < start + oldLength && start < target + length)))
    fail("EINVAL");
  if (length < oldLength) space.unmap(start + length, start + oldLength);
  if (length <= oldLength && !isFixed) return start;

  const end = start + Math.min(length, oldLength);
  const [old] = space.regions.within(start, end);
  if (old!.end !== end) fail("EFAULT");
  const to = isFixed ? target : placeGrown(space, old!, length, flags);
  if (!space.move(old!, to, length)) thread.kernel.unsupported("mremap of memory that several mappings have formed", "EFAULT");
  return to;
}

/** MADV_DONTNEED. Shared pages keep their contents, and code would lose its patches. */
function discard(space: AddressSpace, { start, end, backing, protection, isShared }: Region): void {
  const isPatched = backing !== undefined && (protection & PROT_EXEC) !== 0;
  if (!isShared && !isPatched) space.stub.call("madvise", start, end - start, mman.MADV_DONTNEED);
}

/** MADV_REMOVE. Linux refuses it for private memory too, where tcmalloc tries it before each MADV_DONTNEED. */
function refuseRemoval({ kernel }: Thread, { backing, isShared, staysReadOnly }: Region): never {
  if (isShared && staysReadOnly !== true) kernel.unsupported("madvise with MADV_REMOVE of a shared mapping", "EINVAL");
  return fail(isShared || backing?.contents !== undefined ? "EACCES" : "EINVAL");
}

function advise(thread: Thread, start: number, length: number, advice: number): void {
  const { memory: space } = thread;
  // Programs pass an invalid advice to find out whether an emulator ignores the call.
  if (advice < 0) fail("EINVAL");
  advices.check(thread, advice);
  // As on Linux, the advice applies to what is mapped even if there are gaps.
  for (const part of space.regions.within(start, endOfRange(start, length))) {
    if (advice === mman.MADV_FREE && (part.isShared || part.backing?.contents !== undefined)) fail("EINVAL");
    if (advice === mman.MADV_REMOVE) refuseRemoval(thread, part);
    // A real MADV_FREE would leave it to the real kernel when pages are zeroed.
    if (advice === mman.MADV_DONTNEED || advice === mman.MADV_FREE) discard(space, part);
    if (advice === mman.MADV_DONTFORK || advice === mman.MADV_DOFORK)
      space.change(part.start, part.end, { isLeftOutOfFork: advice === mman.MADV_DONTFORK });
  }
  endOfMapped(space, start, length);
}

function syncMapping(thread: Thread, start: number, length: number, flags: number): Result {
  const { memory: space } = thread;
  syncFlags.check(thread, flags);
  if ((flags & mman.MS_ASYNC) !== 0 && (flags & mman.MS_SYNC) !== 0) fail("EINVAL");
  const parts = space.regions.within(start, endOfMapped(space, start, length));
  const ofFiles =
    (flags & mman.MS_SYNC) === 0 ? [] : parts.filter(({ isShared, backing }) => isShared && backing instanceof MappedFile);
  const [first] = ofFiles;
  if (first === undefined) return 0;
  if (ofFiles.some(({ backing }) => backing !== first.backing))
    thread.kernel.unsupported("msync of several files at once", "EINVAL");
  const from = Math.min(...ofFiles.map(({ offset }) => offset));
  const to = Math.max(...ofFiles.map((part) => part.offset + part.end - part.start));
  return syncMappedRange(thread, (first.backing as MappedFile).inode, from, to - from);
}

/** Returns the end of the heap, which stays as it is if the new one is refused. */
function setHeapEnd({ memory: space }: Thread, wanted: number): number {
  const [oldEnd, end] = [pageEnd(space.heapEnd), pageEnd(wanted)];
  if (wanted < layout.heap || end > layout.mappings.start || (end > oldEnd && !isFree(space, oldEnd, end - oldEnd)))
    return space.heapEnd;
  if (end > oldEnd) space.map({ start: oldEnd, end, protection: PROT_READ | PROT_WRITE, isShared: false, offset: 0 });
  if (end < oldEnd) space.unmap(end, oldEnd);
  space.heapEnd = wanted;
  return wanted;
}

export const memoryCalls: CallTable<Thread> = {
  mmap: full(map, mapFlags),
  munmap: full(unmap),
  mprotect: full(protect, protections),
  mremap: full(remap, remapFlags),
  madvise: full(advise, advices),
  msync: full(syncMapping, syncFlags),
  brk: full(setHeapEnd),
  mincore: partial("Every page is resident.", ({ memory }: Thread, start, length, at) => {
    memory.write(at, Buffer.alloc((endOfMapped(memory, start, length) - start) / PAGE_SIZE, 1));
  }),
  ...each("pkey_alloc pkey_free pkey_mprotect", absent("As on a processor without protection keys.", "EINVAL")),
};
