/** The system calls that close, duplicate and configure descriptors. See dup(2), fcntl(2) and ioctl(2). */

import {
  CLOSE_RANGE_CLOEXEC,
  CLOSE_RANGE_UNSHARE,
  F_ADD_SEALS,
  F_DUPFD,
  F_DUPFD_CLOEXEC,
  F_GET_SEALS,
  F_GETFD,
  F_GETFL,
  F_GETLK,
  F_GETOWN,
  F_GETPIPE_SZ,
  F_NOTIFY,
  F_OFD_GETLK,
  F_OFD_SETLK,
  F_OFD_SETLKW,
  F_SET_RW_HINT,
  F_SETFD,
  F_SETFL,
  F_SETLEASE,
  F_SETLK,
  F_SETLKW,
  F_SETOWN,
  F_SETPIPE_SZ,
  FD_CLOEXEC,
  FICLONE,
  FIOASYNC,
  FIOCLEX,
  FIONBIO,
  FIONCLEX,
  FIONREAD,
  FS_IOC_GETVERSION,
  O_ASYNC,
  O_CLOEXEC,
  O_NONBLOCK,
  TCFLSH,
  TCGETS,
  TCGETS2,
  TCSETS,
  TCSETSF,
  TCSETSW,
  TIOCGPGRP,
  TIOCGSID,
  TIOCGWINSZ,
  TIOCNOTTY,
  TIOCSCTTY,
  TIOCSPGRP,
  TIOCSWINSZ,
} from "../abi/files.ts";
import { SIOCETHTOOL } from "../abi/sockets.ts";
import { integers } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import { PipeEnd } from "../pipes.ts";
import { socketRequestNotes, socketRequests } from "../sockets/socket.ts";
import { type CallTable, Choices, Flags, full } from "../support.ts";
import type { Result, Task } from "../task.ts";
import { lockRange } from "./lock-calls.ts";

const noSignals = "SIGIO is never sent.";
const commands = new Choices(
  "fcntl",
  {
    ...{ F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL, F_SETOWN, F_GETPIPE_SZ, F_SETPIPE_SZ },
    ...{ F_GETLK, F_SETLK, F_SETLKW, F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW },
  },
  {
    notes: { F_SETOWN: noSignals, F_SETLKW: "A deadlock is not detected, so it never fails with EDEADLK." },
    missing: { F_GETOWN, F_SETLEASE, F_NOTIFY, F_ADD_SEALS, F_GET_SEALS },
    absent: { F_SET_RW_HINT },
  },
);
/** Those that accept a file that was opened with O_PATH. */
const commandsForPaths = [F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL];
const requests = new Choices(
  "ioctl",
  { FIONREAD, FIONBIO, FIOCLEX, FIONCLEX, FIOASYNC, ...socketRequests },
  // Nothing is a terminal, ext4 cannot clone files, and overlayfs and tmpfs give no generation of an inode.
  {
    notes: { FIOASYNC: noSignals, ...socketRequestNotes },
    absent: {
      ...{ TCGETS, TCGETS2, TCSETS, TCSETSW, TCSETSF, TCFLSH, TIOCGWINSZ, TIOCSWINSZ, TIOCGPGRP, TIOCSPGRP },
      ...{ TIOCSCTTY, TIOCNOTTY, TIOCGSID, SIOCETHTOOL, FICLONE, FS_IOC_GETVERSION },
    },
    error: "ENOTTY",
  },
);
const socketRequestNumbers = new Set<number>(Object.values(socketRequests));
const duplicateFlags = new Flags("dup3", { O_CLOEXEC });
const rangeFlags = new Flags("close_range", { CLOSE_RANGE_CLOEXEC }, { missing: { CLOSE_RANGE_UNSHARE } });

function duplicateTo({ descriptors }: Task, fd: number, target: number, flags: number): number {
  const { file } = descriptors.descriptor(fd);
  if (target === fd) return fd;
  if (target < 0 || target >= descriptors.limit) fail("EBADF");
  if (descriptors.find(target) !== undefined) descriptors.close(target);
  return descriptors.add(file, flags, target);
}

function control(task: Task, fd: number, command: number, argument: number): Result {
  const { descriptors } = task;
  const descriptor = descriptors.descriptor(fd);
  const file = commandsForPaths.includes(command) ? descriptor.file : descriptors.get(fd);
  const value = argument | 0;
  commands.check(task, command);
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      if (value < 0 || value >= descriptors.limit) fail("EINVAL");
      return descriptors.add(file, command === F_DUPFD ? 0 : O_CLOEXEC, value);
    case F_GETFD:
      return descriptor.closesOnExec ? FD_CLOEXEC : 0;
    case F_SETFD:
      descriptor.closesOnExec = (value & FD_CLOEXEC) !== 0;
      return 0;
    case F_GETFL:
      return file.flags | (file.isNonBlocking ? O_NONBLOCK : 0);
    case F_SETFL:
      if ((value & O_ASYNC) !== 0) task.kernel.unsupported("fcntl with O_ASYNC", "EINVAL");
      file.isNonBlocking = (value & O_NONBLOCK) !== 0;
      file.setFlags(value);
      file.refresh();
      return 0;
    case F_GETPIPE_SZ:
      return Math.min(descriptors.as(fd, PipeEnd, "EBADF").pipe.capacity, 2 ** 30);
    case F_SETPIPE_SZ:
      return descriptors.as(fd, PipeEnd, "EBADF").pipe.resize(value);
    case F_SETOWN:
      return 0;
    default:
      // A lock is refused if its descriptor was closed during the wait, since nothing would release it.
      if (file !== descriptor.file) fail("EBADF");
      return lockRange(task, file, command, argument);
  }
}

function controlDevice(task: Task, fd: number, request: number, at: number): void {
  const file = task.descriptors.get(fd);
  requests.check(task, request);
  if (socketRequestNumbers.has(request)) file.ioctl(task.memory, request, at);
  if (request === FIONREAD) task.memory.write(at, integers(file.unreadBytes ?? fail("ENOTTY")));
  if (request === FIOCLEX || request === FIONCLEX) task.descriptors.descriptor(fd).closesOnExec = request === FIOCLEX;
  if (request === FIONBIO) {
    file.isNonBlocking = task.memory.read(at, 4).readInt32LE() !== 0;
    file.refresh();
  }
}

export const descriptorCalls: CallTable = {
  close: full(({ descriptors }, fd) => descriptors.close(fd)),
  close_range: full((task, first, last, flags) => {
    const { descriptors } = task;
    rangeFlags.check(task, flags);
    if (first > last) fail("EINVAL");
    for (const fd of descriptors.numbers) {
      if (fd < first || fd > last) continue;
      if (flags === CLOSE_RANGE_CLOEXEC) descriptors.descriptor(fd).closesOnExec = true;
      else descriptors.close(fd);
    }
  }, rangeFlags),
  dup: full(({ descriptors }, fd) => descriptors.add(descriptors.descriptor(fd).file)),
  dup2: full((task, fd, target) => duplicateTo(task, fd, target, 0)),
  dup3: full((task, fd, target, flags) => {
    duplicateFlags.check(task, flags);
    return fd === target ? fail("EINVAL") : duplicateTo(task, fd, target, flags);
  }, duplicateFlags),
  fcntl: full(control, commands),
  ioctl: full(controlDevice, requests),
};
