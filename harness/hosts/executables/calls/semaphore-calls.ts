/** The system calls for System V semaphores. See semget(2), semop(2) and semctl(2). */

import { IPC_CREAT, IPC_EXCL, IPC_PRIVATE, IPC_RMID, IPC_SET, IPC_STAT } from "../../syscalls/abi/memory.ts";
import * as abi from "../../syscalls/abi/semaphores.ts";
import { integers, msOfTimespec, words } from "../../syscalls/abi/structures.ts";
import { credentialsOf } from "../../syscalls/container.ts";
import { errorNumber, fail } from "../../syscalls/failure.ts";
import { type CallTable, Choices, partial } from "../../syscalls/support.ts";
import type { Result } from "../../syscalls/task.ts";
import { type Operation, SemaphoreSet, Semaphores } from "../tasks/semaphores.ts";
import type { Thread } from "../tasks/tasks.ts";

const { GETPID, GETVAL, GETALL, GETNCNT, GETZCNT, SETVAL, SETALL, IPC_INFO, SEM_STAT, SEM_INFO } = abi;

const permissionBits = 0o777;
/** The size of struct sembuf. */
const operationBytes = 6;
/** The offsets in struct semid_ds, which begins with struct ipc_perm. */
const status = { uid: 4, gid: 8, mode: 20, permissionBytes: 48, bytes: 104 } as const;

const controlCommands = new Choices(
  "semctl",
  { IPC_RMID, IPC_SET, IPC_STAT, GETPID, GETVAL, GETALL, GETNCNT, GETZCNT, SETVAL, SETALL },
  { missing: { IPC_INFO, SEM_STAT, SEM_INFO } },
);

function getSet({ kernel, process }: Thread, key: number, count: number, flags: number): number {
  const semaphores = kernel.part(Semaphores);
  if (count < 0 || count > abi.SEMMSL) fail("EINVAL");
  const [id, existing] = [...semaphores.byId].find(([, set]) => key !== IPC_PRIVATE && set.key === key) ?? [];
  if (existing !== undefined) {
    if ((flags & IPC_CREAT) !== 0 && (flags & IPC_EXCL) !== 0) fail("EEXIST");
    return count > existing.values.length ? fail("EINVAL") : id!;
  }
  if (key !== IPC_PRIVATE && (flags & IPC_CREAT) === 0) fail("ENOENT");
  if (count === 0) fail("EINVAL");
  const { uid, gid } = credentialsOf(process);
  return semaphores.add(new SemaphoreSet(kernel, key, count, { uid: uid[1], gid: gid[1], mode: flags & permissionBits }));
}

function readOperations({ memory }: Thread, at: number, count: number): Operation[] {
  if (count > abi.SEMOPM) fail("E2BIG");
  if (count < 1) fail("EINVAL");
  const bytes = memory.read(at, count * operationBytes);
  return Array.from({ length: count }, (_, i) => {
    const one = bytes.subarray(i * operationBytes);
    const flags = one.readUInt16LE(4);
    const [mayWait, isUndone] = [(flags & abi.IPC_NOWAIT) === 0, (flags & abi.SEM_UNDO) !== 0];
    return { index: one.readUInt16LE(0), change: one.readInt16LE(2), mayWait, isUndone };
  });
}

function operate(thread: Thread, id: number, at: number, count: number, timeoutAt: number): Result {
  const { kernel, memory } = thread;
  const timeout = timeoutAt === 0 ? undefined : Buffer.from(memory.read(timeoutAt, 16));
  const operations = readOperations(thread, at, count);
  const untilMs = timeout && kernel.nowMs + msOfTimespec(timeout);
  const set = kernel.part(Semaphores).get(id);
  // A thrown EFBIG would stand for a file that is too large for the simulation.
  if (operations.some(({ index }) => index >= set.values.length)) return -errorNumber("EFBIG");
  return set.operate(thread, operations, untilMs);
}

function encodeStatus({ key, owner, creator, operatedSeconds, changedSeconds, values }: SemaphoreSet): Buffer {
  const permissions = integers(key, owner.uid, owner.gid, creator.uid, creator.gid, owner.mode);
  const rest = words(operatedSeconds, 0, changedSeconds, 0, values.length);
  return Buffer.concat([Buffer.concat([permissions], status.permissionBytes), rest], status.bytes);
}

function checkedValue(value: number): number {
  return value < 0 || value > abi.SEMVMX ? fail("ERANGE") : value;
}

/** The commands that concern one semaphore of a set. */
function controlOne({ process }: Thread, set: SemaphoreSet, index: number, command: number, argument: number): number {
  if (command === SETVAL) checkedValue(argument | 0);
  if (index < 0 || index >= set.values.length) fail("EINVAL");
  if (command === GETVAL) return set.values[index]!;
  if (command === GETPID) return set.lastPids[index]!;
  if (command !== SETVAL) return set.countWaiters(index, command === GETZCNT);
  set.assign(process, index, [argument | 0]);
  return 0;
}

function control(thread: Thread, id: number, index: number, command: number, argument: number): number {
  const { kernel, memory, process } = thread;
  const semaphores = kernel.part(Semaphores);
  controlCommands.check(thread, command);
  const set = semaphores.get(id);
  if (command === IPC_RMID) semaphores.remove(id);
  else if (command === IPC_STAT) memory.write(argument, encodeStatus(set));
  else if (command === GETALL) memory.write(argument, Buffer.from(Uint16Array.from(set.values).buffer));
  else if (command === SETALL) {
    const bytes = memory.read(argument, 2 * set.values.length);
    const values = set.values.map((_, i) => checkedValue(bytes.readUInt16LE(2 * i)));
    set.assign(process, 0, values);
  } else if (command === IPC_SET) {
    const bytes = memory.read(argument, status.bytes);
    const mode = bytes.readUInt16LE(status.mode) & permissionBits;
    set.changeOwner({ uid: bytes.readUInt32LE(status.uid), gid: bytes.readUInt32LE(status.gid), mode });
  } else return controlOne(thread, set, index, command, argument);
  return 0;
}

const note =
  "Permissions are not checked. Sets end with the role's first process. Only threads share what SEM_UNDO has recorded.";

export const semaphoreCalls: CallTable<Thread> = {
  semget: partial(note, getSet),
  semop: partial(note, (thread: Thread, id, at, count) => operate(thread, id, at, count, 0)),
  semtimedop: partial(note, operate),
  semctl: partial(note, control, controlCommands),
};
