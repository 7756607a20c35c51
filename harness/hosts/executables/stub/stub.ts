/** The simulator's side of one stub: queues its commands, and reads its responses. */

import { type Stats, statSync } from "node:fs";
import { activity } from "../../machine/activity.ts";
import { systemCalls } from "../../syscalls/abi/amd64.ts";
import { O_RDONLY, O_RDWR } from "../../syscalls/abi/files.ts";
import { SIGTRAP } from "../../syscalls/abi/signals.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import { type Channel, CommandQueue, responses, StubError } from "./channel.ts";
import type { Group } from "./group.ts";
import {
  commands,
  fpBytes,
  maxReportBytes,
  nextDescriptor,
  pseudoSignals,
  redZoneBytes,
  registerBytes,
  reportLayout,
  reportLength,
  type StubAddresses,
  spinsPerTurn,
} from "./protocol.ts";
import { StubProcess } from "./stub-process.ts";

/** Why the program has stopped. */
export interface Report {
  /** SIGSYS for a system call, the signal of a fault, or one of `pseudoSignals`. */
  readonly signal: number;
  /** The number of the system call, or the si_code of a fault. */
  readonly number: number;
  readonly rip: number;
  readonly rsp: number;
  /** The monotonic clock, which the program has moved by reading it. */
  readonly nowNs: number;
  /** What remains of the `spins` of its turn. */
  readonly spinsLeft: number;
  /** The CPU time of the real process so far. It differs between equal runs. */
  readonly ticks: number;
  /** The address of the last PAUSE of the turn, if that was in the caller of the present function; otherwise 0. */
  readonly pause: number;
  /** Set if a debugger has made the report, so that it says nothing about CPU time. */
  readonly isFromDebugger?: true;
}

/** TRAP_TRACE: the si_code after a single step. */
const stepCode = 2;

/** Whether the report only says that one instruction has run. */
export function isAfterStep({ signal, number }: Report): boolean {
  return signal === pseudoSignals.stepped || (signal === SIGTRAP && number === stepCode);
}

/** See `commands.beginTurn`. */
export interface Turn {
  readonly tid: number;
  readonly nowNs: number;
  readonly limitNs: number;
  readonly stepNs: number;
  readonly epochSeconds: number;
  readonly wallAheadNs: number;
  readonly spins: number;
  /** See `commands.skipYields`. */
  readonly skippedYields: number;
}

/** Gets the round trips of a stub in place of its process, until it removes itself. See ../kept/. */
export interface Interceptor extends Pick<Channel, "exchange" | "endBusyRun"> {
  /** Called when the program has reported a system call, before that is handled. */
  onCall(): void;
  /** Removes it, because anything but round trips is about to affect the process. */
  detach(): void;
}

/** Only one stub runs at a time, so all of a thread share these. The second holds the last report while other responses are read. */
const inbox = Buffer.allocUnsafeSlow(8);
const reportBytes = Buffer.allocUnsafeSlow(maxReportBytes);
const reportView = new DataView(reportBytes.buffer);
/** The stub whose memory the windows in `reportBytes` still show. */
let windowOwner: Stub | undefined;

const reportWord = (at: number): number => reportView.getUint32(at, true) + reportView.getInt32(at + 4, true) * 2 ** 32;
const numberOf = (name: string): number => systemCalls.get(name)!;

/** Every method that waits for the process throws a StubError if that has ended. */
export class Stub {
  readonly addresses: StubAddresses;
  readonly group: Group;
  readonly process: StubProcess;
  interceptor: Interceptor | undefined;
  private readonly channel: Channel;
  private readonly queue = new CommandQueue();
  /** A loader maps each file several times in a row. */
  private lastFile: { readonly path: string; readonly stats: Stats | undefined } | undefined;

  /** Without a parent, it has no program. */
  constructor(group: Group, addresses: StubAddresses, parent?: Stub) {
    this.group = group;
    this.channel = group.channel;
    this.addresses = addresses;
    this.process = new StubProcess(group);
    if (parent !== undefined) this.process.forkFrom(parent.process);
  }

  /** Queues a command. */
  send(kind: number, a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0): void {
    this.queue.add(kind, a, b, c, d, e, f, g);
  }

  /** Queues a real system call that must succeed. */
  call(name: string, ...args: number[]): void {
    this.forgetWindows();
    this.send(commands.call, numberOf(name), ...args);
  }

  /** Makes a real system call now. Returns its result, or a negated error number. */
  tryCall(name: string, ...args: number[]): number {
    this.forgetWindows();
    this.send(commands.tryCall, numberOf(name), ...args);
    this.exchange(responses.word, inbox);
    return wordIn(inbox, 0);
  }

  /** Waits until the process has carried out all commands. */
  settle(): void {
    // Its result is the same in every process.
    this.tryCall("getuid");
  }

  /** Queues the calls of `use` between opening and closing a real file. */
  withFile(path: string, isWritable: boolean, use: (fd: number) => void): void {
    this.write(this.addresses.scratch, Buffer.from(`${path}\0`));
    // The call ignores the last arguments. With them, a tape does not match once the file has changed.
    if (this.lastFile?.path !== path) this.lastFile = { path, stats: statSync(path, { throwIfNoEntry: false }) };
    const { ino = 0, size = 0, ctimeMs = 0 } = this.lastFile.stats ?? {};
    this.call("open", this.addresses.scratch, isWritable ? O_RDWR : O_RDONLY, 0, ino, size, Math.round(ctimeMs * 1_000));
    use(nextDescriptor);
    this.call("close", nextDescriptor);
  }

  /** Queues a write into memory that is writable. */
  write(address: number, bytes: Uint8Array): void {
    this.forgetWindows();
    this.queue.addWrite(address, bytes);
  }

  /** The result is shorter if a part of the range cannot be read. */
  read(address: number, length: number): Buffer {
    const known = this.peek(address);
    if (known !== undefined && known.length >= length) return Buffer.from(known.subarray(0, length));
    this.send(commands.read, address, length);
    const result = Buffer.allocUnsafe(length);
    const count = this.exchange(length, result);
    return count === length ? result : result.subarray(0, count);
  }

  /** The bytes from this address on, as far as the last report has brought them along. They are valid until the next report. */
  peek(address: number): Buffer | undefined {
    if (windowOwner !== this) return undefined;
    const stackLength = reportView.getUint32(reportLayout.stackLength, true);
    const bufferAt = reportLayout.bytes + stackLength;
    const bufferLength = reportView.getUint32(reportLayout.bufferLength, true);
    const inBuffer = address - reportWord(reportLayout.bufferAddress);
    if (inBuffer >= 0 && inBuffer < bufferLength) return reportBytes.subarray(bufferAt + inBuffer, bufferAt + bufferLength);
    const inStack = address - (reportWord(reportLayout.rsp) - redZoneBytes);
    return inStack >= 0 && inStack < stackLength ? reportBytes.subarray(reportLayout.bytes + inStack, bufferAt) : undefined;
  }

  /** The registers of the loaded thread, followed by `fpBytes` of its XSAVE area. */
  getContext(): Buffer {
    this.send(commands.getContext);
    const context = Buffer.allocUnsafe(registerBytes + fpBytes);
    this.exchange(responses.context, context);
    return context;
  }

  putContext(context: Buffer): void {
    this.send(commands.putContext);
    this.queue.addData(context);
  }

  /** Lets it answer CPUID by itself. See `commands.setCpuid`. */
  setCpuid(leaves: readonly (readonly number[])[]): void {
    this.send(commands.setCpuid, leaves.length, spinsPerTurn);
    this.queue.addData(new Uint8Array(Uint32Array.from(leaves.flat()).buffer));
  }

  beginTurn({ tid, nowNs, limitNs, stepNs, epochSeconds, wallAheadNs, spins, skippedYields }: Turn): void {
    this.send(commands.beginTurn, tid, nowNs, limitNs, stepNs, epochSeconds, wallAheadNs, spins);
    if (skippedYields > 0) this.send(commands.skipYields, skippedYields);
  }

  /** Runs the loaded thread until it makes a system call, faults or yields. */
  resume(isOneInstruction: boolean): Report {
    this.send(commands.resume, Number(isOneInstruction));
    this.exchange(responses.report, reportBytes);
    windowOwner = this;
    const failure = reportView.getUint32(reportLayout.failure, true);
    if (failure !== 0) throw new StubError(`the real system call ${failure >> 12} has failed with the error ${failure & 0xfff}`);
    return {
      signal: reportView.getInt32(reportLayout.signal, true),
      number: reportView.getInt32(reportLayout.number, true),
      rip: reportWord(reportLayout.rip),
      rsp: reportWord(reportLayout.rsp),
      nowNs: reportWord(reportLayout.nowNs),
      spinsLeft: reportView.getInt32(reportLayout.spinsLeft, true),
      ticks: reportView.getUint32(reportLayout.ticks, true),
      pause: reportWord(reportLayout.pause),
    };
  }

  /** An argument of the last report of any stub. `kind` is a letter of linux/abi/arguments.ts. */
  argument(index: number, kind: string | undefined): number {
    const at = reportLayout.args + 8 * index;
    if (kind === "i") return reportView.getInt32(at, true);
    if (kind === "p") return reportView.getUint32(at, true) + reportView.getUint16(at + 4, true) * 2 ** 32;
    return kind === "u" ? reportView.getUint32(at, true) : reportWord(at);
  }

  /** The last report has ended a run that ticks had interrupted. Ticks follow the real clock, so a tape records only this end. */
  endBusyRun(): void {
    const report = reportBytes.subarray(0, reportLength(reportBytes));
    this.interceptor?.endBusyRun?.(report);
    this.channel.endBusyRun?.(report);
  }

  /** Call it before anything but the requests to its group decides its responses. */
  leaveTape(): void {
    this.interceptor?.detach();
    if (activity !== undefined) activity.fitsTape = false;
    this.channel.leaveTape?.();
  }

  /** A real fork. The child has the same memory, slots and loaded thread. */
  fork(): Stub {
    this.interceptor?.detach();
    if (this.queue.length > 0) this.settle();
    return new Stub(this.group, this.addresses, this);
  }

  /** See Channel. */
  get residentBytes(): number {
    return this.channel.residentBytesOf(this.process.id);
  }

  close(): void {
    this.forgetWindows();
    this.interceptor = undefined;
    this.process.close();
  }

  /** Sends the queued commands. See `exchange` of Channel. */
  private exchange(expected: number, into: Buffer): number {
    return this.queue.sendTo(this.interceptor ?? this.process, expected, into);
  }

  private forgetWindows(): void {
    if (windowOwner === this) windowOwner = undefined;
  }
}
