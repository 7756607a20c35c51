/** The state of the processes and threads of a machine. */

import { PROT_EXEC, PROT_READ, PROT_WRITE } from "../../syscalls/abi/memory.ts";
import { SI_USER, SIGPIPE } from "../../syscalls/abi/signals.ts";
import { readBuffers } from "../../syscalls/abi/vectors.ts";
import { CallFiles } from "../../syscalls/call-files.ts";
import type { Timer } from "../../syscalls/clock.ts";
import type { Descriptors } from "../../syscalls/descriptors.ts";
import type { Entry } from "../../syscalls/dispatch.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import type { Arguments, Blocked, ProcessState, Task, ThreadState } from "../../syscalls/task.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { commands } from "../stub/protocol.ts";
import { PendingSignals, readMask, type SignalAction, type SignalInfo, unblockable } from "./signal-state.ts";

/** Linux transfers at most 2 GiB in one call. A shorter write is as legal. */
const maxPayloadBytes = 2 ** 28;

/** Neither of these is a process here. Orphans are the children of init. */
export const initPid = 1;
/** The parent of the first process, and the leader of its group and session. It is not init, as kill(2) takes -1 for all processes. */
export const supervisorPid = 2;
/** As under Docker, the ids in a container are low, and the same after each restart. */
const firstIdInContainer = 7;

/** A system call that a thread is making. */
export interface Call {
  readonly entry: Entry<Thread>;
  readonly number: number;
  readonly args: Arguments;
}

/** A futex: the memory that it is in, which several processes may share, and its place there. */
export interface FutexKey {
  readonly owner: object;
  readonly offset: number;
}

/** A thread's calls of sched_yield from one place, without another call in between. See processor/busy-waits.ts. */
interface YieldLoop {
  readonly caller: number;
  /** The PAUSE before the last call, or 0, and how many calls in a row have followed it. */
  pause: number;
  rounds: number;
  turns: number;
}

/** A timer that sends a signal. */
export interface SignalTimer {
  readonly clockId: number;
  readonly send: () => void;
  due?: Timer | undefined;
  intervalMs: number;
}

export class Thread implements Task {
  /** The signal of a fault whose handler it has not left; otherwise 0. */
  faultInHandler = 0;
  readonly kernel: Kernel;
  readonly process: LinuxProcess;
  tid: number;
  /** What the program calls it. */
  name: string;
  /** Where its registers are kept while another thread of its address space runs. */
  slot: number;
  /** The base of its thread-local storage. */
  fs = 0;
  /** Where it was stopped last. */
  rip = 0;
  rsp = 0;
  hasEnded = false;

  call: Call | undefined;
  readonly callFiles: CallFiles;
  /** The name of its call, if a fault may delay it afterwards. */
  returnsFrom: string | undefined;
  /** Set while its call waits. */
  blocked: Blocked | undefined;
  /** When its call stops waiting at the latest, or, without a call that waits, before when it does not run. */
  wakeMs: number | undefined;
  /** Set by a call that has replaced all registers, and so has no result. */
  hasNewContext = false;
  /** The futex on which it waits. Waking it clears this. */
  futex: (FutexKey & { readonly bits: number }) | undefined;

  mask = 0n;
  /** The mask to restore after a call that has replaced it for its duration. */
  savedMask: bigint | undefined;
  readonly pending = new PendingSignals();
  alternateStack: { readonly start: number; readonly size: number } | undefined;
  /** See set_tid_address(2) and set_robust_list(2). */
  clearTidAt = 0;
  robustListAt = 0;

  /** How many calls it has made since it last waited, how many of the latest only read the clock, and how often in a row it has yielded. */
  busyCalls = 0;
  clockCalls = 0;
  yields = 0;
  yieldLoop: YieldLoop | undefined;
  /** Whether it was in a loop that only another thread can end. */
  wasSpinning = false;
  /** Registers that get new values when it is next loaded, as pairs of an index and a value. */
  private readonly newRegisters: number[] = [];

  constructor(process: LinuxProcess, tid: number, name: string) {
    this.kernel = process.kernel;
    this.process = process;
    this.tid = tid;
    this.name = name;
    this.callFiles = new CallFiles();
    if (tid === process.pid) process.mainThread = this;
    this.slot = process.space.takeSlot();
    process.threads.push(this);
    process.table.threads.push(this);
  }

  get memory(): AddressSpace {
    return this.process.space;
  }
  get descriptors(): Descriptors {
    return this.process.descriptors;
  }

  get processes(): ReadonlyMap<number, LinuxProcess> {
    return this.process.table.processes;
  }
  get state(): ThreadState["state"] {
    if (this.hasEnded) return "Z";
    if (this.process.isStopped) return "T";
    return this.blocked === undefined ? "R" : "S";
  }

  payload(address: number, length: number): Buffer {
    return this.memory.read(address, Math.min(length, maxPayloadBytes));
  }

  payloadOfVectors(at: number, count: number): Buffer {
    const buffers = readBuffers(this.memory, at, count);
    const pieces: Buffer[] = [];
    for (const [i, { address, length }] of buffers.entries()) {
      // Databases fill a file by repeating one block of zeroes, which is read only once.
      const isRepeated = buffers[i - 1]?.address === address && buffers[i - 1]?.length === length;
      pieces.push(isRepeated ? pieces[i - 1]! : this.payload(address, length));
    }
    return Buffer.concat(pieces);
  }

  findProcess(pid: number): LinuxProcess | undefined {
    const process = this.process.table.processes.get(pid);
    return process?.exitStatus === undefined ? process : undefined;
  }

  onBrokenPipe(): void {
    this.pending.add({ number: SIGPIPE, code: SI_USER, pid: this.process.pid });
    for (const notify of this.process.signalWatchers) notify();
  }

  maskSignalsDuringCall(at: number): void {
    if (at === 0) return;
    const mask = readMask(this.memory, at);
    this.savedMask ??= this.mask;
    this.mask = mask & ~unblockable;
  }

  setRegister(register: number, value: number): void {
    this.newRegisters.push(register, value);
  }

  /** Puts its registers into the processor of its address space. */
  load(): void {
    const { space } = this.process;
    const { stub } = space;
    if (space.loadedSlot !== this.slot) {
      if (space.loadedSlot !== undefined) stub.send(commands.save, space.loadedSlot);
      stub.send(commands.load, this.slot);
      stub.send(commands.setFs, this.fs);
      space.loadedSlot = this.slot;
    }
    const { newRegisters } = this;
    for (let i = 0; i < newRegisters.length; i += 2) stub.send(commands.setRegister, newRegisters[i], newRegisters[i + 1]);
    // Setting the length to 0 would free the storage, which the next call needs again.
    while (newRegisters.length > 0) newRegisters.pop();
  }
}

export class LinuxProcess implements ProcessState {
  readonly kernel: Kernel;
  readonly table: ProcessTable;
  readonly pid: number;
  readonly descriptors: Descriptors;
  readonly threads: Thread[] = [];
  /** The thread that has its id sets this. */
  mainThread!: Thread;
  readonly startedNs: number;
  space: AddressSpace;
  /** Undefined for the first process, and for one whose parent has ended. */
  parent: LinuxProcess | undefined;
  isOrphan = false;
  groupId: number;
  sessionId: number;
  directory: string;
  umask = 0o022;
  oomScoreAdjustment: number | undefined;
  credentials: ProcessState["credentials"];
  /** Whether it adopts the orphans among its descendants. */
  isSubreaper = false;
  randomBytes: ProcessState["randomBytes"];
  limits: ProcessState["limits"] = new Map();
  executable = "";
  argv: readonly string[] = [];
  environment: readonly string[] = [];
  /** Whether it has replaced the program that it was forked with. */
  hasExecuted = false;
  /** Whether it or an ancestor was forked with an accepted connection, so that it may last only as long as that. */
  mayServeConnection = false;
  /** Whether one of its descendants has executed a program. */
  hasStartedProgram = false;

  /** By the number of the signal. Undefined is SIG_DFL. */
  actions: (SignalAction | undefined)[] = [];
  readonly pending = new PendingSignals();
  /** Called when a signal becomes pending for it or one of its threads. */
  readonly signalWatchers = new Set<() => void>();
  /** A signal that is about to end it. */
  fatalSignal: SignalInfo | undefined;
  /** By their numbers: the signals that another process has sent, and that it has not survived yet. A handler may raise its signal again. */
  readonly signalsFromOthers = new Set<number>();
  /** Set once it is sent the stop signal of its container. `name`: the one that it had then. */
  stopSignal: { readonly name: string; readonly wasIgnored: boolean } | undefined;
  /** The last fault of the processor, which a handler may pass on by raising its signal. */
  lastFault: { readonly signal: number; readonly rip: number } | undefined;
  /** What its parent gets when it ends, and what it gets when its parent ends. 0 for nothing. */
  exitSignal = 0;
  parentDeathSignal = 0;
  /** By id. The timer of setitimer(2) has the id -1. */
  readonly timers = new Map<number, SignalTimer>();
  nextTimerId = 0;

  isStopped = false;
  /** A stop or a continuation that its parent has not waited for, in the form of wait(2). */
  unreportedStatus: number | undefined;
  /** Set once it has ended, in the form of wait(2). */
  exitStatus: number | undefined;

  constructor(table: ProcessTable, space: AddressSpace, descriptors: Descriptors, parent?: LinuxProcess) {
    this.kernel = table.kernel;
    this.table = table;
    const { container } = table.kernel;
    this.pid = container?.hasInit === false && table.forkCount === 0 ? initPid : table.takeId();
    this.credentials = parent?.credentials ?? container?.credentials;
    const leader = container === undefined ? supervisorPid : this.pid;
    this.startedNs = table.kernel.clock.monotonicNs;
    this.space = space;
    this.descriptors = descriptors;
    this.parent = parent;
    this.randomBytes = parent?.randomBytes;
    this.groupId = parent?.groupId ?? leader;
    this.sessionId = parent?.sessionId ?? leader;
    this.directory = parent?.directory ?? container?.directory ?? table.kernel.host.files.home;
    table.processes.set(this.pid, this);
    table.forkCount++;
  }

  get parentPid(): number {
    if (this.parent !== undefined) return this.parent.pid;
    const { container } = this.kernel;
    if (this.isOrphan || container?.hasInit === true) return initPid;
    return container === undefined ? supervisorPid : 0;
  }
  get threadIds(): number[] {
    return this.threads.map(({ tid }) => tid);
  }
  get children(): LinuxProcess[] {
    return [...this.table.processes.values()].filter(({ parent }) => parent === this);
  }

  describeMappings(): string {
    const lines = this.space.regions.all.map(({ start, end, protection, isShared, offset, backing }) => {
      const letter = (bit: number, name: string): string => ((protection & bit) === 0 ? "-" : name);
      const permissions = letter(PROT_READ, "r") + letter(PROT_WRITE, "w") + letter(PROT_EXEC, "x") + (isShared ? "s" : "p");
      const hex = (value: number): string => value.toString(16).padStart(8, "0");
      const isFile = backing?.contents !== undefined;
      return `${hex(start)}-${hex(end)} ${permissions} ${hex(isFile ? offset : 0)} 00:0${Number(isFile)} ${Number(isFile)} ${backing?.name ?? ""}\n`;
    });
    return lines.join("");
  }
}

export interface TableHooks {
  /** A new real process without a program. */
  createSpace(): AddressSpace;
  /** Called when a process is about to end, with the thread that ends it. Its memory and descriptors are still there. */
  onExit(process: LinuxProcess, status: number, thread: Thread): void;
}

export class ProcessTable {
  readonly kernel: Kernel;
  readonly hooks: TableHooks;
  /** By id, with those that have ended and that their parents have yet to wait for. */
  readonly processes = new Map<number, LinuxProcess>();
  /** Those of all processes. */
  threads: Thread[] = [];
  /** The thread whose system call is being served. */
  calling: Thread | undefined;
  /** True once the first process has ended or was killed. Nothing runs after that. */
  hasEnded = false;
  /** How many processes it has ever had. */
  forkCount = 0;
  /** Grows whenever a process executes a program or ends. */
  programChanges = 0;
  private nextId: number;

  constructor(kernel: Kernel, hooks: TableHooks) {
    this.kernel = kernel;
    this.hooks = hooks;
    this.nextId = kernel.container === undefined ? 100 + (kernel.host.draw() % 20_000) : firstIdInContainer;
  }

  /** Whether this is the id of a process that exists, but is not simulated. */
  isOutside(pid: number): boolean {
    const { container } = this.kernel;
    return container === undefined ? pid === initPid || pid === supervisorPid : container.hasInit && pid === initPid;
  }

  takeId(): number {
    return this.nextId++;
  }
}
