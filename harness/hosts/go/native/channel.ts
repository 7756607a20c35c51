/** Starts the real process of a Go program, and exchanges calls and commands with it without returning to the event loop. */

import { type ChildProcess, spawn } from "node:child_process";
import { readSync, writeSync } from "node:fs";
import { wordIn, writeWord } from "../../syscalls/abi/structures.ts";
import { maxDataBytes } from "../../syscalls/limits.ts";
import { batchBytes, callers, callHeaderBytes, channelDescriptors, commandHeaderBytes, commands } from "./protocol.ts";

/** A call of the process. */
export interface Call {
  readonly number: number;
  /** One of `callers`, or a goroutine. */
  readonly caller: number;
  /** As signed integers. One beyond 2^53 is rounded, which no address or size is. */
  readonly args: readonly [number, number, number, number, number, number];
  /** Valid only until the next call is received. */
  readonly data: Buffer;
}

/** The real process has ended without a word, or could not be started. */
export class ChannelClosed extends Error {}

/** What Node.js has behind the parent's end of a child's pipe. No public function makes it block. */
interface PipeHandle {
  readonly fd: number;
  setBlocking(isBlocking: boolean): number;
}

/** Only one process runs at a time, and it sends nothing after a call that needs a response. So all channels of a thread share these. */
let inbox: Buffer | undefined;
let [have, used] = [0, 0];

export class Channel {
  /** Undefined if the process could not be started. */
  readonly pid: number | undefined;
  private readonly child: ChildProcess;
  private readonly descriptors: Readonly<Record<keyof typeof channelDescriptors, number>>;
  private outbox = Buffer.allocUnsafeSlow(4_096);
  private outboxLength = 0;

  /** `argv` begins with the name of the program. The process gets no descriptor but the channel, and no variable but these. */
  constructor(file: string, [argv0, ...args]: readonly string[], env: Readonly<Record<string, string>>) {
    // In a session of its own, no signal of the terminal reaches it.
    this.child = spawn(file, args, {
      argv0,
      env,
      cwd: "/",
      detached: true,
      stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
    });
    this.child.on("error", () => {}).unref();
    this.pid = this.child.pid;
    this.descriptors = { commands: this.ownEnd(channelDescriptors.commands), calls: this.ownEnd(channelDescriptors.calls) };
    [have, used] = [0, 0];
  }

  /** Blocks until the next call has arrived. @throws ChannelClosed */
  receive(): Call {
    const bytes = this.fill(callHeaderBytes);
    const length = bytes.readUInt32LE(used + 4);
    this.fill(callHeaderBytes + length);
    const at = used;
    used += callHeaderBytes + length;
    return {
      number: bytes.readUInt32LE(at),
      caller: wordIn(bytes, at + 8),
      args: [
        wordIn(bytes, at + 16),
        wordIn(bytes, at + 24),
        wordIn(bytes, at + 32),
        wordIn(bytes, at + 40),
        wordIn(bytes, at + 48),
        wordIn(bytes, at + 56),
      ],
      data: length === 0 ? nothing : bytes.subarray(at + callHeaderBytes, used),
    };
  }

  /** Queues a command. The process carries it out before it gets its next response. */
  enqueue(kind: number, a: number, b = 0, c = 0, data: Uint8Array = nothing): void {
    const at = this.outboxLength;
    this.outboxLength += commandHeaderBytes + data.length;
    if (this.outboxLength > this.outbox.length) this.outbox = Buffer.concat([this.outbox.subarray(0, at)], 2 * this.outboxLength);
    const { outbox } = this;
    writeWord(outbox, at, kind);
    writeWord(outbox, at + 8, a);
    writeWord(outbox, at + 16, b);
    writeWord(outbox, at + 24, c);
    if (data.length > 0) outbox.set(data, at + commandHeaderBytes);
  }

  /** Lets the process go on. @throws ChannelClosed */
  respond(result: number): void {
    this.enqueue(commands.result, result);
    this.flush();
  }

  /** Reads the memory of a process that waits for a response. This ends the validity of its call's data. @throws ChannelClosed */
  read(kind: typeof commands.read | typeof commands.readText, address: number, length: number): Buffer {
    this.enqueue(kind, address, length);
    this.flush();
    const { caller, data } = this.receive();
    if (caller !== callers.async) throw new ChannelClosed();
    return Buffer.from(data);
  }

  /** Reads the memory of a process that waits, after its turn. Calls that another process has left behind are discarded. @throws ChannelClosed */
  readAll(address: number, length: number): Buffer {
    [have, used] = [0, 0];
    const pieces: Buffer[] = [];
    for (let at = 0; at < length; at += maxDataBytes)
      pieces.push(this.read(commands.read, address + at, Math.min(maxDataBytes, length - at)));
    return Buffer.concat(pieces);
  }

  /** Kills the process, and discards the calls that it has sent and that have not been received. */
  close(): void {
    [have, used] = [0, 0];
    this.child.kill("SIGKILL");
    for (const pipe of this.child.stdio ?? []) pipe?.destroy();
  }

  /** The blocking descriptor at this end of one of the process's pipes; -1 if there is no process. */
  private ownEnd(theirs: number): number {
    const pipe = this.child.stdio?.[theirs] as { readonly _handle?: PipeHandle | null } | null | undefined;
    pipe?._handle?.setBlocking(true);
    return (this.pid !== undefined && pipe?._handle?.fd) || -1;
  }

  private flush(): void {
    const length = this.outboxLength;
    this.outboxLength = 0;
    for (let at = 0; at < length;) at += transfer(writeSync, this.descriptors.commands, this.outbox, at, length - at);
  }

  /** Waits until this many bytes are unread, and returns the buffer that has them. */
  private fill(count: number): Buffer {
    inbox ??= Buffer.allocUnsafeSlow(batchBytes);
    if (have - used >= count) return inbox;
    inbox.copyWithin(0, used, have);
    [have, used] = [have - used, 0];
    while (have < count) have += transfer(readSync, this.descriptors.calls, inbox, have, inbox.length - have);
    return inbox;
  }
}

const nothing = Buffer.alloc(0);

type Transfer = (descriptor: number, bytes: Buffer, at: number, length: number, position: null) => number;

function transfer(call: Transfer, descriptor: number, bytes: Buffer, at: number, length: number): number {
  for (;;) {
    let count = 0;
    try {
      count = call(descriptor, bytes, at, length, null);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EINTR") continue;
    }
    if (count === 0) throw new ChannelClosed();
    return count;
  }
}
