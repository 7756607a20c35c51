/** The real process of a stub, which the simulator commands through two pipes without returning to the event loop. */

import { closeSync, openSync, readFileSync, readSync, writeSync } from "node:fs";
import { systemCalls } from "../../syscalls/abi/amd64.ts";
import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import { type Batch, CommandQueue, responses, StubError } from "./channel.ts";
import { commands, fpBytes, nextDescriptor, pieceBytes, registerBytes, reportLayout, reportLength } from "./protocol.ts";

export interface ChannelEnds {
  readonly commands: number;
  readonly reports: number;
}

/** Only one stub runs at a time, so all of a thread share these. The queue has the commands that are no part of a run. */
const inbox = Buffer.allocUnsafeSlow(2 ** 16);
const queue = new CommandQueue();

type Transfer = (fd: number, bytes: Buffer, at: number, length: number, position: null) => number;

/** In the bundle, each use of an imported function looks it up in its module again. */
const read: Transfer = readSync;
const write: Transfer = writeSync;

let roundTrips = 0;

/**
 * How often this thread has waited for a real stub. Steps from the tape do not count. The count varies
 * slightly between equal runs, since ticks and moves to another processor take round trips too.
 */
export function realRoundTrips(): number {
  return roundTrips;
}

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
  while (have < count) have += transfer(read, fd, bytes, have, max - have);
  return have;
}

export class RealProcess {
  /** See `StubAddresses`. */
  readonly scratch: number;
  /** Called before it runs its program. Its forks inherit this. */
  onResume: ((process: RealProcess) => void) | undefined;
  /** The processors to which it is pinned. Its forks inherit this too. */
  affinityMask: Buffer | undefined;
  readonly pid: number;
  private readonly ends: ChannelEnds;
  private isClosed = false;

  constructor(pid: number, ends: ChannelEnds, scratch: number) {
    this.pid = pid;
    this.ends = ends;
    this.scratch = scratch;
  }

  /** The real memory that it occupies, without files that are only mapped. */
  get residentBytes(): number {
    const [, resident = 0, shared = 0] = readFileSync(`/proc/${this.pid}/statm`, "latin1").split(" ").map(Number);
    return (resident - shared) * PAGE_SIZE;
  }

  /** See Channel. */
  exchange({ bytes, length }: Batch, expected: number, into: Buffer): number {
    // Its descriptors may belong to another file by now.
    if (this.isClosed) throw new Error("a command was sent to a stub that is closed");
    roundTrips++;
    if (expected === responses.report) this.onResume?.(this);
    for (let at = 0; at < length;) at += transfer(write, this.ends.commands, bytes, at, length - at);
    if (expected === responses.report) return this.receiveReport(into);
    if (expected >= 0) return this.receiveMemory(expected, into);
    return receive(this.ends.reports, into, 0, expected === responses.word ? 8 : registerBytes + fpBytes);
  }

  receiveReport(into: Buffer = inbox): number {
    const have = receive(this.ends.reports, into, 0, reportLayout.bytes, into.length);
    return receive(this.ends.reports, into, have, reportLength(into));
  }

  /** Makes a real system call, with `data` at the address `scratch`. Returns its result, or a negated error number. */
  call(name: string, args: readonly number[], data?: Buffer): number {
    if (data !== undefined) queue.addWrite(this.scratch, data);
    queue.add(commands.tryCall, systemCalls.get(name)!, ...args);
    return this.awaitWord();
  }

  /** Like `call`, for one that must succeed. @throws StubError */
  mustCall(name: string, args: readonly number[], data?: Buffer): number {
    const result = this.call(name, args, data);
    if (result < 0) throw new StubError(`the real ${name} has failed with the error ${-result}`);
    return result;
  }

  write(address: number, bytes: Buffer): void {
    queue.addWrite(address, bytes);
    this.call("getuid", []);
  }

  read(address: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    queue.add(commands.read, address, length);
    queue.sendTo(this, length, bytes);
    return bytes;
  }

  /** Creates an empty file in the real machine's memory, and returns the simulator's descriptor of it. */
  createMemoryFile(): number {
    const fd = this.mustCall("memfd_create", [this.scratch, 0], Buffer.from("seedquake\0"));
    const own = this.openDescriptor(fd, "r+");
    this.call("close", [fd]);
    return own;
  }

  fork(): RealProcess {
    for (let i = 0; i < 2; i++)
      if (this.call("pipe2", [this.scratch, 0]) < 0) throw new StubError("the real machine has no descriptors left");
    const ends = {
      commands: this.openDescriptor(nextDescriptor + 1, "w"),
      reports: this.openDescriptor(nextDescriptor + 2, "r"),
    };
    queue.add(commands.fork);
    const child = new RealProcess(this.awaitWord(), ends, this.scratch);
    child.affinityMask = this.affinityMask;
    child.onResume = this.onResume;
    if (child.pid > 0) return child;
    child.close();
    throw new StubError(`the real fork has failed with the error ${-child.pid}`);
  }

  /** The process is waiting for a command, and exits when it finds its pipes closed. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    closeSync(this.ends.commands);
    closeSync(this.ends.reports);
  }

  private awaitWord(): number {
    queue.sendTo(this, responses.word, inbox);
    return wordIn(inbox, 0);
  }

  private receiveMemory(length: number, into: Buffer): number {
    for (let done = 0; ;) {
      const have = receive(this.ends.reports, inbox, 0, 8, 8 + Math.min(length - done, pieceBytes));
      const count = wordIn(inbox, 0);
      receive(this.ends.reports, inbox, have, 8 + count);
      done += inbox.copy(into, done, 8, 8 + count);
      if (count < pieceBytes) return done;
    }
  }

  private openDescriptor(fd: number, flags: string): number {
    try {
      return openSync(`/proc/${this.pid}/fd/${fd}`, flags);
    } catch (error) {
      throw new StubError(`a descriptor of its real process cannot be opened (${(error as Error).message})`);
    }
  }
}
