/** The system calls for shared memory that has no path. See memfd_create(2) and sysvipc(7). */

import { O_CLOEXEC, O_EXCL, O_RDWR } from "../../syscalls/abi/files.ts";
import {
  IPC_CREAT,
  IPC_EXCL,
  IPC_PRIVATE,
  IPC_RMID,
  IPC_SET,
  IPC_STAT,
  MAP_FIXED,
  MFD_ALLOW_SEALING,
  MFD_CLOEXEC,
  MFD_EXEC,
  MFD_HUGETLB,
  MFD_NOEXEC_SEAL,
  PROT_READ,
  PROT_WRITE,
  SHM_EXEC,
  SHM_HUGETLB,
  SHM_NORESERVE,
  SHM_RDONLY,
  SHM_REMAP,
  SHM_RND,
} from "../../syscalls/abi/memory.ts";
import { integers, words } from "../../syscalls/abi/structures.ts";
import { fail } from "../../syscalls/failure.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import { memoryBytes, userId } from "../../syscalls/limits.ts";
import { type CallTable, Choices, each, Flags, full, missing, otherBits, partial } from "../../syscalls/support.ts";
import { sharedMemoryFolder } from "../../syscalls/tree/disk-volume.ts";
import { Tree } from "../../syscalls/tree/tree.ts";
import { AddressSpaces } from "../memory/address-space.ts";
import { pageEnd, pageStart } from "../memory/layout.ts";
import { MemoryFile } from "../memory/memory-file.ts";
import type { Backing } from "../memory/regions.ts";
import type { Thread } from "../tasks/tasks.ts";
import { placeMapping } from "./memory-calls.ts";

const permissionBits = 0o777;

const fileFlags = new Flags(
  "memfd_create",
  { MFD_CLOEXEC, MFD_ALLOW_SEALING },
  { notes: { MFD_ALLOW_SEALING: "Adding a seal is missing." }, absent: { MFD_HUGETLB, MFD_NOEXEC_SEAL, MFD_EXEC } },
);
const getFlags = new Flags(
  "shmget",
  { IPC_CREAT, IPC_EXCL, SHM_NORESERVE },
  { absent: { SHM_HUGETLB }, ignored: otherBits, error: "ENOMEM" },
);
const attachFlags = new Flags("shmat", { SHM_RDONLY }, { missing: { SHM_REMAP, SHM_EXEC }, ignored: otherBits });
const controlCommands = new Choices("shmctl", { IPC_RMID, IPC_STAT }, { missing: { IPC_SET } });

interface Segment extends Backing {
  readonly size: number;
  readonly mode: number;
  readonly creatorPid: number;
  readonly copy: MemoryFile;
  key: number;
  isRemoved: boolean;
}

/** The segments of System V shared memory, by id. A part of the kernel. */
class Segments {
  readonly byId = new Map<number, Segment>();
  nextId = 1;
  private readonly kernel: Kernel;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  attachmentsOf(segment: Segment): number {
    const spaces = [...this.kernel.part(AddressSpaces).all];
    return spaces.flatMap(({ regions }) => regions.all).filter(({ backing, offset }) => backing === segment && offset === 0)
      .length;
  }

  /** A segment that is removed lives until its last process detaches it. @throws Failure EINVAL */
  get(id: number): Segment {
    for (const [known, segment] of this.byId) {
      if (!segment.isRemoved || this.kernel.part(AddressSpaces).isMapped(segment)) continue;
      segment.copy.close();
      this.byId.delete(known);
    }
    return this.byId.get(id) ?? fail("EINVAL");
  }
}

function getSegment(thread: Thread, key: number, size: number, flags: number): number {
  const segments = thread.kernel.part(Segments);
  getFlags.check(thread, flags & ~permissionBits);
  const [id, existing] = [...segments.byId].find(([, segment]) => key !== IPC_PRIVATE && segment.key === key) ?? [];
  if (existing !== undefined) {
    if ((flags & IPC_CREAT) !== 0 && (flags & IPC_EXCL) !== 0) fail("EEXIST");
    return size > existing.size ? fail("EINVAL") : id!;
  }
  if (key !== IPC_PRIVATE && (flags & IPC_CREAT) === 0) fail("ENOENT");
  if (size <= 0) fail("EINVAL");
  if (size > memoryBytes) fail("ENOMEM");
  const copy = new MemoryFile(thread.memory.stub.group, pageEnd(size));
  const name = `/SYSV${(key >>> 0).toString(16).padStart(8, "0")} (deleted)`;
  segments.byId.set(segments.nextId, {
    name,
    key,
    size,
    copy,
    mode: flags & permissionBits,
    creatorPid: thread.process.pid,
    isRemoved: false,
  });
  return segments.nextId++;
}

function attach(thread: Thread, id: number, address: number, flags: number): number {
  attachFlags.check(thread, flags);
  const hint = (flags & SHM_RND) === 0 ? address : pageStart(address);
  const segment = thread.kernel.part(Segments).get(id);
  const length = segment.copy.size;
  const staysReadOnly = (flags & SHM_RDONLY) !== 0;
  if (hint !== 0 && thread.memory.regions.within(hint, hint + length).length > 0) fail("EINVAL");
  const start = placeMapping(thread.memory, hint, length, hint === 0 ? 0 : MAP_FIXED);
  const protection = staysReadOnly ? PROT_READ : PROT_READ | PROT_WRITE;
  thread.memory.map({ start, end: start + length, protection, isShared: true, backing: segment, offset: 0, staysReadOnly });
  return start;
}

function detach({ memory, kernel }: Thread, start: number): void {
  const region = memory.regions.at(start);
  const segment = [...kernel.part(Segments).byId.values()].find((one) => one === region?.backing);
  if (segment === undefined || region!.start !== start || region!.offset !== 0) fail("EINVAL");
  for (const part of memory.regions.within(start, start + segment.copy.size))
    if (part.backing === segment) memory.unmap(part.start, part.end);
}

function control(thread: Thread, id: number, command: number, at: number): void {
  const segments = thread.kernel.part(Segments);
  const segment = segments.get(id);
  controlCommands.check(thread, command);
  if (command === IPC_RMID) {
    segment.isRemoved = true;
    segment.key = IPC_PRIVATE;
    return;
  }
  // struct shmid_ds: the permissions, the size, three times, two process ids, and the count of attachments.
  const permissions = Buffer.concat([integers(segment.key, userId, userId, userId, userId, segment.mode)], 48);
  const rest = [words(segment.size, 0, 0, 0), integers(segment.creatorPid, 0), words(segments.attachmentsOf(segment), 0, 0)];
  thread.memory.write(at, Buffer.concat([permissions, ...rest]));
}

export const sharedMemoryCalls: CallTable<Thread> = {
  memfd_create: full((thread: Thread, nameAt, flags) => {
    fileFlags.check(thread, flags);
    thread.memory.readText(nameAt);
    const file = thread.kernel.part(Tree).sharedMemory.createUnnamed(sharedMemoryFolder, O_EXCL | O_RDWR, permissionBits);
    return thread.descriptors.add(file, (flags & MFD_CLOEXEC) === 0 ? 0 : O_CLOEXEC);
  }, fileFlags),
  shmget: partial("Like the files in /dev/shm, segments end with the role's first process.", getSegment, getFlags),
  shmat: full(attach, attachFlags),
  shmdt: full(detach),
  shmctl: partial("The times and the id of the last user are 0.", control, controlCommands),
  ...each("msgget mq_open", missing()),
};
