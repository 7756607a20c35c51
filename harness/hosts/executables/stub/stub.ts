/** The simulator's side of one stub: a real process, which it commands without returning to the event loop. */

import { closeSync, openSync, readFileSync, readSync, writeSync } from "node:fs";
import { systemCalls } from "../../linux/abi/amd64.ts";
import { O_RDONLY, O_RDWR, PAGE_SIZE } from "../../linux/abi/files.ts";
import { wordIn, writeWord } from "../../linux/abi/structures.ts";
import {
  commandBytes,
  commands,
  fpBytes,
  nextDescriptor,
  pieceBytes,
  redZoneBytes,
  registerBytes,
  reportLayout,
  type StubAddresses,
} from "./protocol.ts";

/** The real process has ended, or a real call has failed that the simulator relies on. The message says which. */
export class StubError extends Error {}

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
}

export interface ChannelEnds {
  readonly commands: number;
  readonly reports: number;
}

/** Only one stub runs at a time, so all of a thread share these. The second holds the last report while other responses are read. */
const inbox = Buffer.allocUnsafeSlow(2 ** 16);
const reportBytes = Buffer.allocUnsafeSlow(2 ** 14);
/** The stub whose memory the windows in `reportBytes` still show. */
let windowOwner: Stub | undefined;

const usualOutboxBytes = 2 ** 13;
const numberOf = (name: string): number => systemCalls.get(name)!;

type Transfer = (fd: number, bytes: Buffer, at: number, length: number, position: null) => number;

function transfer(call: Transfer, fd: number, bytes: Buffer, at: number, length: number): number {
  for (;;) {
    let count = 0;
    try {
      count = call(fd, bytes, at, length, null);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EINTR") continue;
    }
    if (count === 0) throw new StubError("something outside the simulation has ended its real process, such as a lack of memory");
    return count;
  }
}

/** Reads from `have` on until the buffer has at least `count` bytes, but no more than `max`. Returns how many it has. */
export function receive(fd: number, bytes: Buffer, have: number, count: number, max = count): number {
  while (have < count) have += transfer(readSync, fd, bytes, have, max - have);
  return have;
}

/** Every method that waits for the process throws a StubError if that has ended. */
export class Stub {
  /** The id of the real process. */
  readonly pid: number;
  readonly addresses: StubAddresses;
  private readonly ends: ChannelEnds;
  private outbox = Buffer.allocUnsafeSlow(usualOutboxBytes);
  private queued = 0;
  private isClosed = false;

  constructor(pid: number, ends: ChannelEnds, addresses: StubAddresses) {
    this.pid = pid;
    this.ends = ends;
    this.addresses = addresses;
  }

  /** Queues a command. */
  send(kind: number, a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0): void {
    const at = this.reserve(commandBytes);
    const { outbox } = this;
    writeWord(outbox, at, kind);
    writeWord(outbox, at + 8, a);
    writeWord(outbox, at + 16, b);
    if (kind > commands.tryCall) return;
    writeWord(outbox, at + 24, c);
    writeWord(outbox, at + 32, d);
    writeWord(outbox, at + 40, e);
    writeWord(outbox, at + 48, f);
    writeWord(outbox, at + 56, g);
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
    return this.awaitWord();
  }

  /** Waits until the process has carried out all commands. */
  settle(): void {
    this.tryCall("getpid");
  }

  /** Queues the calls of `use` between opening and closing a real file. */
  withFile(path: string, isWritable: boolean, use: (fd: number) => void): void {
    this.write(this.addresses.scratch, Buffer.from(`${path}\0`));
    this.call("open", this.addresses.scratch, isWritable ? O_RDWR : O_RDONLY);
    use(nextDescriptor);
    this.call("close", nextDescriptor);
  }

  /** Creates an empty file in the real machine's memory, and returns the simulator's descriptor of it. */
  createMemoryFile(): number {
    this.write(this.addresses.scratch, Buffer.from("seedquake\0"));
    const fd = this.tryCall("memfd_create", this.addresses.scratch, 0);
    if (fd < 0) throw new StubError(`the real memfd_create has failed with the error ${-fd}`);
    this.call("close", fd);
    return this.openDescriptor(fd, "r+");
  }

  /** Queues a write into memory that is writable. */
  write(address: number, bytes: Uint8Array): void {
    this.forgetWindows();
    this.send(commands.write, address, bytes.length);
    const at = this.reserve(bytes.length);
    this.outbox.set(bytes, at);
  }

  /** The result is shorter if a part of the range cannot be read. */
  read(address: number, length: number): Buffer {
    const known = this.peek(address);
    if (known !== undefined && known.length >= length) return Buffer.from(known.subarray(0, length));
    this.send(commands.read, address, length);
    this.flush();
    const result = Buffer.allocUnsafe(length);
    let done = 0;
    for (;;) {
      const expected = Math.min(length - done, pieceBytes);
      const have = receive(this.ends.reports, inbox, 0, 8, 8 + expected);
      const count = wordIn(inbox, 0);
      receive(this.ends.reports, inbox, have, 8 + count);
      done += inbox.copy(result, done, 8, 8 + count);
      if (count < pieceBytes) return result.subarray(0, done);
    }
  }

  /** The bytes from this address on, as far as the last report has brought them along. They are valid until the next report. */
  peek(address: number): Buffer | undefined {
    if (windowOwner !== this) return undefined;
    const stackLength = reportBytes.readUInt32LE(reportLayout.stackLength);
    const bufferAt = reportLayout.bytes + stackLength;
    const bufferLength = reportBytes.readUInt32LE(reportLayout.bufferLength);
    const inBuffer = address - wordIn(reportBytes, reportLayout.bufferAddress);
    if (inBuffer >= 0 && inBuffer < bufferLength) return reportBytes.subarray(bufferAt + inBuffer, bufferAt + bufferLength);
    const inStack = address - (wordIn(reportBytes, reportLayout.rsp) - redZoneBytes);
    return inStack >= 0 && inStack < stackLength ? reportBytes.subarray(reportLayout.bytes + inStack, bufferAt) : undefined;
  }

  /** The registers of the loaded thread, followed by `fpBytes` of its XSAVE area. */
  getContext(): Buffer {
    this.send(commands.getContext);
    this.flush();
    const context = Buffer.allocUnsafe(registerBytes + fpBytes);
    receive(this.ends.reports, context, 0, context.length);
    return context;
  }

  putContext(context: Buffer): void {
    this.send(commands.putContext);
    const at = this.reserve(context.length);
    this.outbox.set(context, at);
  }

  beginTurn({ tid, nowNs, limitNs, stepNs, epochSeconds, wallAheadNs, spins }: Turn): void {
    this.send(commands.beginTurn, tid, nowNs, limitNs, stepNs, epochSeconds, wallAheadNs, spins);
  }

  /** Runs the loaded thread until it makes a system call, faults or yields. */
  resume(isOneInstruction: boolean): Report {
    this.send(commands.resume, Number(isOneInstruction));
    this.flush();
    return this.awaitReport();
  }

  awaitReport(): Report {
    const bytes = reportBytes;
    const have = receive(this.ends.reports, bytes, 0, reportLayout.bytes, bytes.length);
    const windows = bytes.readUInt32LE(reportLayout.stackLength) + bytes.readUInt32LE(reportLayout.bufferLength);
    receive(this.ends.reports, bytes, have, reportLayout.bytes + windows);
    windowOwner = this;
    const failure = bytes.readUInt32LE(reportLayout.failure);
    if (failure !== 0) throw new StubError(`the real system call ${failure >> 12} has failed with the error ${failure & 0xfff}`);
    return {
      signal: bytes.readInt32LE(reportLayout.signal),
      number: bytes.readInt32LE(reportLayout.number),
      rip: wordIn(bytes, reportLayout.rip),
      rsp: wordIn(bytes, reportLayout.rsp),
      nowNs: wordIn(bytes, reportLayout.nowNs),
      spinsLeft: bytes.readInt32LE(reportLayout.spinsLeft),
      ticks: bytes.readUInt32LE(reportLayout.ticks),
    };
  }

  /** An argument of the last report of any stub. `kind` is a letter of linux/abi/arguments.ts. */
  argument(index: number, kind: string | undefined): number {
    const at = reportLayout.args + 8 * index;
    if (kind === "i") return reportBytes.readInt32LE(at);
    return kind === "u" ? reportBytes.readUInt32LE(at) : wordIn(reportBytes, at);
  }

  /** A real fork. The child has the same memory, slots and loaded thread. */
  fork(): Stub {
    this.call("pipe2", this.addresses.scratch, 0);
    if (this.tryCall("pipe2", this.addresses.scratch, 0) < 0) throw new StubError("the real machine has no descriptors left");
    const ends = {
      commands: this.openDescriptor(nextDescriptor + 1, "w"),
      reports: this.openDescriptor(nextDescriptor + 2, "r"),
    };
    this.send(commands.fork);
    const child = new Stub(this.awaitWord(), ends, this.addresses);
    if (child.pid > 0) return child;
    child.close();
    throw new StubError(`the real fork has failed with the error ${-child.pid}`);
  }

  /** The real memory that it occupies, without files that are only mapped. */
  get residentBytes(): number {
    const [, resident = 0, shared = 0] = readFileSync(`/proc/${this.pid}/statm`, "latin1").split(" ").map(Number);
    return (resident - shared) * PAGE_SIZE;
  }

  /** The process is waiting for a command, and exits when it finds its channel closed. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.forgetWindows();
    closeSync(this.ends.commands);
    closeSync(this.ends.reports);
  }

  private openDescriptor(fd: number, flags: string): number {
    try {
      return openSync(`/proc/${this.pid}/fd/${fd}`, flags);
    } catch (error) {
      throw new StubError(`a descriptor of its real process cannot be opened (${(error as Error).message})`);
    }
  }

  private forgetWindows(): void {
    if (windowOwner === this) windowOwner = undefined;
  }

  private awaitWord(): number {
    this.flush();
    receive(this.ends.reports, inbox, 0, 8);
    return wordIn(inbox, 0);
  }

  /** Returns where the bytes go in the outbox, which may be a new buffer then. */
  private reserve(length: number): number {
    const at = this.queued;
    this.queued += length;
    if (this.queued > this.outbox.length) {
      const larger = Buffer.allocUnsafeSlow(2 * this.queued);
      this.outbox.copy(larger, 0, 0, at);
      this.outbox = larger;
    }
    return at;
  }

  private flush(): void {
    // Its descriptors may belong to another file by now.
    if (this.isClosed) throw new Error("a command was sent to a stub that is closed");
    const length = this.queued;
    this.queued = 0;
    for (let at = 0; at < length; ) at += transfer(writeSync, this.ends.commands, this.outbox, at, length - at);
    if (this.outbox.length > 2 ** 21) this.outbox = Buffer.allocUnsafeSlow(usualOutboxBytes);
  }
}
