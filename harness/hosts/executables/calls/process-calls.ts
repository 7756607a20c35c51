/** The system calls that create, replace, end and wait for threads and processes. See clone(2), execve(2) and wait(2). */

import { recordObservation } from "../../machine/observed.ts";
import { AT_EMPTY_PATH, AT_FDCWD } from "../../syscalls/abi/files.ts";
import {
  __WALL,
  __WNOTHREAD,
  CLONE_CHILD_CLEARTID,
  CLONE_CHILD_SETTID,
  CLONE_DETACHED,
  CLONE_FILES,
  CLONE_FS,
  CLONE_IO,
  CLONE_PARENT,
  CLONE_PARENT_SETTID,
  CLONE_PIDFD,
  CLONE_PTRACE,
  CLONE_SETTLS,
  CLONE_SIGHAND,
  CLONE_SYSVSEM,
  CLONE_THREAD,
  CLONE_UNTRACED,
  CLONE_VFORK,
  CLONE_VM,
  CSIGNAL,
  P_ALL,
  P_PGID,
  P_PID,
  P_PIDFD,
  WCONTINUED,
  WEXITED,
  WNOHANG,
  WNOWAIT,
  WUNTRACED,
} from "../../syscalls/abi/process.ts";
import { CLD_CONTINUED, CLD_STOPPED, SIGCHLD, SIGCONT } from "../../syscalls/abi/signals.ts";
import { integers } from "../../syscalls/abi/structures.ts";
import { errorNumber, fail } from "../../syscalls/failure.ts";
import { rusageBytes } from "../../syscalls/process-calls.ts";
import { Socket } from "../../syscalls/sockets/socket.ts";
import { absent, type CallTable, Choices, Flags, full, partial } from "../../syscalls/support.ts";
import { giveOptional, type Result } from "../../syscalls/task.ts";
import { pathAt } from "../../syscalls/tree/tree.ts";
import { maxProcesses } from "../limits.ts";
import { readTextList } from "../memory/text-lists.ts";
import { commands, registers } from "../stub/protocol.ts";
import { execute } from "../tasks/exec.ts";
import { endProcess, infoOfExit, removeThread, statusOfExit } from "../tasks/exit.ts";
import { encodeInfo, type SignalInfo } from "../tasks/signal-state.ts";
import { continuedStatus } from "../tasks/signals.ts";
import { LinuxProcess, Thread } from "../tasks/tasks.ts";

/** What the threads of a process share. A new process shares none of it, except that it may share the memory. */
const sharedByThreads = CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD;
/** MAX_ARG_STRLEN. */
const maxArgumentBytes = 2 ** 17;

const takeTurns =
  "Threads switch only at system calls, readings of the clock, locks and spin loops, and never while one computes.";
const onlyTogether = "Only together with the other flags of a thread.";
const cloneFlags = new Flags(
  "clone",
  {
    ...{ CSIGNAL, CLONE_VM, CLONE_FS, CLONE_FILES, CLONE_SIGHAND, CLONE_THREAD, CLONE_VFORK, CLONE_SYSVSEM, CLONE_SETTLS },
    ...{ CLONE_PARENT_SETTID, CLONE_CHILD_SETTID, CLONE_CHILD_CLEARTID, CLONE_DETACHED, CLONE_UNTRACED },
  },
  {
    notes: { CLONE_THREAD: takeTurns, CLONE_FS: onlyTogether, CLONE_FILES: onlyTogether, CLONE_SIGHAND: onlyTogether },
    missing: { CLONE_PARENT, CLONE_PIDFD },
    // These have no effect without a tracer and an I/O scheduler.
    ignored: CLONE_PTRACE | CLONE_IO,
  },
);
const waitFlags = new Flags("wait4", { WNOHANG, WUNTRACED, WCONTINUED, __WALL }, { missing: { __WNOTHREAD } });
const waitIdFlags = new Flags(
  "waitid",
  { WNOHANG, WUNTRACED, WEXITED, WCONTINUED, WNOWAIT, __WALL },
  { missing: { __WNOTHREAD } },
);
const waitIdTypes = new Choices("waitid", { P_ALL, P_PID, P_PGID }, { absent: { P_PIDFD } });
const executeFlags = new Flags("execveat", { AT_EMPTY_PATH });

function forkProcess(parent: LinuxProcess, sharesMemory: boolean): LinuxProcess {
  const { table } = parent;
  if (table.processes.size >= maxProcesses) refuseProcess(parent);
  if (sharesMemory) parent.space.users++;
  const child = new LinuxProcess(table, sharesMemory ? parent.space : parent.space.fork(), parent.descriptors.fork(), parent);
  child.umask = parent.umask;
  child.oomScoreAdjustment = parent.oomScoreAdjustment;
  child.limits = new Map(parent.limits);
  child.executable = parent.executable;
  child.argv = parent.argv;
  child.environment = parent.environment;
  child.actions = [...parent.actions];
  child.mayServeConnection = parent.mayServeConnection || hasAcceptedConnection(parent);
  table.programChanges++;
  return child;
}

function refuseProcess({ table, kernel }: LinuxProcess): never {
  const zombies = [...table.processes.values()].filter(({ isOrphan, exitStatus }) => isOrphan && exitStatus !== undefined);
  if (kernel.container?.hasInit === false && zombies.length > maxProcesses / 2)
    recordObservation(
      "process-limit",
      "a container is full of zombies, because its first process does not wait for orphans; give its service `init: true`",
    );
  return kernel.unsupported(`more than ${maxProcesses} processes`, "EAGAIN");
}

function hasAcceptedConnection({ descriptors }: LinuxProcess): boolean {
  return descriptors.numbers.map((fd) => descriptors.find(fd)).some((file) => file instanceof Socket && file.isAccepted);
}

function clone(thread: Thread, flags: number, stack = 0, parentTidAt = 0, childTidAt = 0, tls = 0): Result {
  const has = (flag: number): boolean => (flags & flag) !== 0;
  const isThread = has(CLONE_THREAD);
  cloneFlags.check(thread, flags);
  if (isThread && !has(CLONE_VM)) fail("EINVAL");
  if ((flags & sharedByThreads) !== (isThread ? sharedByThreads : 0))
    thread.kernel.unsupported("clone that shares only a part of what threads share", "EINVAL");

  const process = isThread ? thread.process : forkProcess(thread.process, has(CLONE_VM));
  const child = new Thread(process, isThread ? process.table.takeId() : process.pid, thread.name);
  // The child's stub has the caller's registers loaded, whether it is the caller's own or a fork of that.
  process.space.stub.send(commands.save, child.slot);
  child.setRegister(registers.rax, 0);
  if (stack !== 0) child.setRegister(registers.rsp, stack);
  child.fs = has(CLONE_SETTLS) ? tls : thread.fs;
  child.mask = thread.mask;
  if (!isThread) process.exitSignal = flags & CSIGNAL;
  if (!has(CLONE_VM) || has(CLONE_VFORK)) child.alternateStack = thread.alternateStack;
  if (has(CLONE_CHILD_CLEARTID)) child.clearTidAt = childTidAt;
  if (has(CLONE_CHILD_SETTID)) giveOptional(child, childTidAt, integers(child.tid));
  if (has(CLONE_PARENT_SETTID)) giveOptional(thread, parentTidAt, integers(child.tid));
  const id = child.tid;
  if (!has(CLONE_VFORK)) return id;
  return { isOver: () => process.hasExecuted || process.exitStatus !== undefined, finish: () => id, onSignal: "wait" };
}

function executeAt(thread: Thread, directory: number, at: number, argvAt: number, environmentAt: number, flags: number): void {
  executeFlags.check(thread, flags);
  let path = pathAt(thread, at);
  const isOwn = path === "" && flags === AT_EMPTY_PATH;
  const isRelative = path !== "" && !path.startsWith("/");
  if (directory !== AT_FDCWD && (isOwn || isRelative)) {
    thread.descriptors.descriptor(directory);
    path = isOwn ? `/dev/fd/${directory}` : `/dev/fd/${directory}/${path}`;
  }
  const argv = readTextList(thread.memory, argvAt, maxArgumentBytes);
  const environment = readTextList(thread.memory, environmentAt, maxArgumentBytes);
  execute(thread, path, argv, environment);
}

/** The status of a child that a wait with these options would report. */
function statusToReport({ exitStatus, unreportedStatus }: LinuxProcess, options: number): number | undefined {
  if (exitStatus !== undefined) return (options & WEXITED) === 0 ? undefined : exitStatus;
  return (options & (unreportedStatus === continuedStatus ? WCONTINUED : WUNTRACED)) === 0 ? undefined : unreportedStatus;
}

/** `report` gets the child and its status, or nothing if none has changed and the call is not to wait. */
function waitForChild(
  { process }: Thread,
  isWanted: (child: LinuxProcess) => boolean,
  options: number,
  report: (child?: LinuxProcess, status?: number) => number,
): Result {
  const children = process.children.filter(
    (child) => isWanted(child) && (child.exitSignal === SIGCHLD || (options & __WALL) !== 0),
  );
  // Servers poll for children at each tick, and an exception costs more than the call.
  if (children.length === 0) return -errorNumber("ECHILD");
  const hasChanged = (child: LinuxProcess): boolean => statusToReport(child, options) !== undefined;
  const child = children.find(hasChanged);
  if (child === undefined && (options & WNOHANG) !== 0) return report();
  if (child === undefined) {
    const { table } = process;
    const knownCount = table.forkCount;
    // Another thread may create a child meanwhile.
    return { isOver: () => table.forkCount !== knownCount || children.some(hasChanged) };
  }
  const result = report(child, statusToReport(child, options));
  if ((options & WNOWAIT) !== 0) return result;
  child.unreportedStatus = undefined;
  if (child.exitStatus !== undefined) process.table.processes.delete(child.pid);
  return result;
}

function wait4(thread: Thread, pid: number, statusAt: number, options: number, usageAt: number): Result {
  waitFlags.check(thread, options);
  const group = pid === 0 ? thread.process.groupId : -pid;
  const isWanted = (child: LinuxProcess): boolean => pid === -1 || (pid > 0 ? child.pid === pid : child.groupId === group);
  return waitForChild(thread, isWanted, options | WEXITED, (child, status) => {
    if (child === undefined) return 0;
    giveOptional(thread, statusAt, integers(status!));
    giveOptional(thread, usageAt, Buffer.alloc(rusageBytes));
    return child.pid;
  });
}

function infoOfChange({ pid, exitStatus }: LinuxProcess, status: number): SignalInfo {
  if (exitStatus !== undefined) return infoOfExit(pid, status);
  if (status === continuedStatus) return { number: SIGCHLD, pid, code: CLD_CONTINUED, status: SIGCONT };
  return { number: SIGCHLD, pid, code: CLD_STOPPED, status: status >> 8 };
}

function waitId(thread: Thread, type: number, id: number, infoAt: number, options: number, usageAt: number): Result {
  waitIdFlags.check(thread, options);
  waitIdTypes.check(thread, type);
  if ((options & (WEXITED | WUNTRACED | WCONTINUED)) === 0) fail("EINVAL");
  if ((type === P_PID && id <= 0) || (type === P_PGID && id < 0)) fail("EINVAL");
  const group = id === 0 ? thread.process.groupId : id;
  const isWanted = (child: LinuxProcess): boolean =>
    type === P_ALL || (type === P_PID ? child.pid === id : child.groupId === group);
  return waitForChild(thread, isWanted, options, (child, status) => {
    giveOptional(thread, infoAt, encodeInfo(child === undefined ? { number: 0, code: 0 } : infoOfChange(child, status!)));
    giveOptional(thread, usageAt, Buffer.alloc(rusageBytes));
    return 0;
  });
}

/** The process with this id, or with 0 the caller's. */
function processOf({ process }: Thread, pid: number): LinuxProcess {
  return pid === 0 ? process : (process.table.processes.get(pid) ?? fail("ESRCH"));
}

function setGroup(thread: Thread, pid: number, givenGroup: number): void {
  const { process } = thread;
  if (givenGroup < 0) fail("EINVAL");
  const target = processOf(thread, pid);
  const group = givenGroup === 0 ? target.pid : givenGroup;
  if (target !== process && target.parent !== process) fail("ESRCH");
  if (target.sessionId !== process.sessionId) fail("EPERM");
  if (target !== process && target.hasExecuted) fail("EACCES");
  const exists = [...process.table.processes.values()].some(
    (one) => one.groupId === group && one.sessionId === process.sessionId,
  );
  if (target.sessionId === target.pid || (group !== target.pid && !exists)) fail("EPERM");
  target.groupId = group;
}

const neverBusy = "A file can be written while it is executed, so nothing fails with ETXTBSY.";

export const processCalls: CallTable<Thread> = {
  clone: full(clone, cloneFlags),
  fork: full((thread: Thread) => clone(thread, SIGCHLD)),
  vfork: full((thread: Thread) => clone(thread, SIGCHLD | CLONE_VM | CLONE_VFORK)),
  clone3: absent("As before Linux 5.3. The C library then uses clone."),
  pidfd_open: absent("As before Linux 5.3."),
  execve: partial(neverBusy, (thread: Thread, at, argvAt, environmentAt) =>
    executeAt(thread, AT_FDCWD, at, argvAt, environmentAt, 0),
  ),
  execveat: partial(neverBusy, executeAt, executeFlags),
  exit_group: full((thread: Thread, code) => endProcess(thread, statusOfExit(code))),
  exit: full((thread: Thread, code) => {
    if (thread.process.threads.length > 1) removeThread(thread);
    else endProcess(thread, statusOfExit(code));
  }),
  wait4: partial("The usage of resources is 0.", wait4, waitFlags),
  waitid: partial("The usage of resources is 0.", waitId, waitIdTypes, waitIdFlags),
  getpgrp: full(({ process }: Thread) => process.groupId),
  getpgid: full((thread: Thread, pid) => (thread.process.table.isOutside(pid) ? pid : processOf(thread, pid).groupId)),
  getsid: full((thread: Thread, pid) => (thread.process.table.isOutside(pid) ? pid : processOf(thread, pid).sessionId)),
  setpgid: partial("A group without a parent in its session can still be stopped by SIGTSTP, and gets no SIGHUP.", setGroup),
  setsid: full(({ process }: Thread) => {
    if ([...process.table.processes.values()].some(({ groupId }) => groupId === process.pid)) fail("EPERM");
    process.groupId = process.pid;
    process.sessionId = process.pid;
    return process.pid;
  }),
};
