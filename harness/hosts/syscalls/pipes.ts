/** Pipes and FIFOs. See pipe(7) and fifo(7). */

import {
  O_ACCMODE,
  O_CLOEXEC,
  O_DIRECT,
  O_NONBLOCK,
  O_RDONLY,
  O_RDWR,
  O_WRONLY,
  PAGE_SIZE,
  PIPE_BUF,
  POLLERR,
  POLLHUP,
  POLLIN,
  POLLOUT,
  S_IFIFO,
} from "./abi/files.ts";
import { integers } from "./abi/structures.ts";
import { ByteQueue } from "./byte-queue.ts";
import { errorNumber, fail } from "./failure.ts";
import { OpenFile, type Status, UnnamedInodes } from "./open-file.ts";
import { type CallTable, Flags, partial } from "./support.ts";
import type { Result, Task } from "./task.ts";

/** fs.pipe-max-size. */
const maxCapacity = 2 ** 20;

/** The open files at one end of a pipe. */
class Side {
  readonly files = new Set<OpenFile>();
  /** How many there have ever been. */
  opened = 0;

  get isOpen(): boolean {
    return this.files.size > 0;
  }

  add(file: OpenFile): void {
    this.files.add(file);
    this.opened++;
  }

  notify(events?: number): void {
    for (const file of this.files) file.notify(events);
  }
}

export class Pipe {
  readonly unread = new ByteQueue();
  readonly readers = new Side();
  readonly writers = new Side();
  capacity: number;
  /** A FIFO has that of its file instead. */
  inode = 0;

  constructor(capacity = 65_536) {
    this.capacity = capacity;
  }

  get hasRoom(): boolean {
    return this.capacity - this.unread.length >= PIPE_BUF;
  }

  read(length: number): Buffer {
    if (this.unread.length === 0 && this.writers.isOpen && length > 0) fail("EAGAIN");
    const hadRoom = this.hasRoom;
    const bytes = this.unread.take(length);
    if (!hadRoom) this.writers.notify(POLLOUT);
    return bytes;
  }

  /** At most PIPE_BUF bytes are written whole or not at all. */
  write(bytes: Buffer): number {
    if (bytes.length === 0) return 0;
    if (!this.readers.isOpen) fail("EPIPE");
    const room = this.capacity - this.unread.length;
    if (room < Math.min(bytes.length, PIPE_BUF)) fail("EAGAIN");
    const taken = Buffer.from(bytes.subarray(0, room));
    this.unread.push(taken);
    this.readers.notify(POLLIN);
    return taken.length;
  }

  /** F_SETPIPE_SZ. Returns the new capacity. */
  resize(bytes: number): number {
    if (bytes < 0) fail("EINVAL");
    const capacity = 2 ** Math.ceil(Math.log2(Math.max(bytes, PAGE_SIZE)));
    if (capacity > maxCapacity) fail("EPERM");
    if (capacity < this.unread.length) fail("EBUSY");
    this.capacity = capacity;
    this.writers.notify(POLLOUT);
    return capacity;
  }
}

const accessModes = { reader: O_RDONLY, writer: O_WRONLY, both: O_RDWR } as const;

export class PipeEnd extends OpenFile {
  readonly pipe: Pipe;
  protected readonly reads: boolean;
  protected readonly writes: boolean;
  private readonly accessMode: number;

  constructor(pipe: Pipe, end: keyof typeof accessModes) {
    super();
    this.pipe = pipe;
    this.accessMode = accessModes[end];
    this.reads = end !== "writer";
    this.writes = end !== "reader";
    if (this.reads) pipe.readers.add(this);
    if (this.writes) pipe.writers.add(this);
  }

  override get isReadable(): boolean {
    return this.reads && (this.pipe.unread.length > 0 || !this.pipe.writers.isOpen);
  }
  override get isWritable(): boolean {
    return this.writes && (this.pipe.hasRoom || !this.pipe.readers.isOpen);
  }
  override get events(): number {
    const { pipe } = this;
    let events = 0;
    if (this.reads && pipe.unread.length > 0) events |= POLLIN;
    if (this.reads && !pipe.writers.isOpen && this.hasMetPeer) events |= POLLHUP;
    if (this.writes && pipe.hasRoom) events |= POLLOUT;
    if (this.writes && !pipe.readers.isOpen) events |= POLLERR;
    return events;
  }
  /** Whether the other end has been open at some time since this one was opened. */
  get hasMetPeer(): boolean {
    return true;
  }
  override get flags(): number {
    return this.accessMode;
  }
  override get unreadBytes(): number {
    return this.pipe.unread.length;
  }
  override read(length: number): Buffer {
    return this.reads ? this.pipe.read(length) : fail("EBADF");
  }
  override write(bytes: Buffer): number {
    return this.writes ? this.pipe.write(bytes) : fail("EBADF");
  }
  override close(): void {
    const { readers, writers, unread } = this.pipe;
    readers.files.delete(this);
    writers.files.delete(this);
    if (!readers.isOpen) writers.notify();
    if (!writers.isOpen) readers.notify();
    if (!readers.isOpen && !writers.isOpen) unread.take(unread.length);
  }
  status(): Status {
    return { mode: S_IFIFO | 0o600, inode: this.pipe.inode };
  }
}

class FifoEnd extends PipeEnd {
  private readonly statusOfFile: Status;
  private readonly other: Side;
  /** The `opened` of the other side, if that was closed when this end was opened. */
  private readonly openedBefore: number | undefined;

  constructor(pipe: Pipe, end: keyof typeof accessModes, status: Status) {
    super(pipe, end);
    this.statusOfFile = status;
    this.other = this.reads ? pipe.writers : pipe.readers;
    this.openedBefore = this.other.isOpen ? undefined : this.other.opened;
    // Its readers are no longer at the end of the stream.
    for (const file of this.other.files) file.refresh();
  }

  override get hasMetPeer(): boolean {
    return this.other.opened !== this.openedBefore;
  }
  override status(): Status {
    return this.statusOfFile;
  }
}

/** The pipes behind the FIFOs of a machine. A part of the kernel. */
export class Fifos {
  private readonly pipes = new Map<string, Pipe>();

  /** `flags`: those of open(2). */
  open(status: Status, flags: number): OpenFile {
    const key = `${status.device} ${status.inode}`;
    const known = this.pipes.get(key);
    const pipe = known !== undefined && (known.readers.isOpen || known.writers.isOpen) ? known : new Pipe();
    this.pipes.set(key, pipe);
    const mode = flags & O_ACCMODE;
    if (mode === O_RDONLY) return new FifoEnd(pipe, "reader", status);
    if (mode === O_WRONLY && (flags & O_NONBLOCK) !== 0 && !pipe.readers.isOpen) fail("ENXIO");
    return new FifoEnd(pipe, mode === O_WRONLY ? "writer" : "both", status);
  }
}

/** The result of an `open` that has got this descriptor. A blocking one waits until the other end of a FIFO is opened too. */
export function finishOpening({ descriptors }: Task, fd: number): Result {
  const { file } = descriptors.descriptor(fd);
  if (!(file instanceof FifoEnd) || file.isNonBlocking || file.hasMetPeer) return fd;
  const interrupt = (): number => {
    if (descriptors.find(fd) === file) descriptors.close(fd);
    return -errorNumber("EINTR");
  };
  return { isOver: () => file.hasMetPeer, finish: () => fd, onSignal: interrupt };
}

const pipeFlags = new Flags("pipe2", { O_CLOEXEC, O_NONBLOCK }, { missing: { O_DIRECT } });

function createPipe(task: Task, at: number, flags: number): void {
  const { descriptors, memory } = task;
  pipeFlags.check(task, flags);
  descriptors.checkRoom(2);
  const pipe = new Pipe();
  pipe.inode = task.kernel.part(UnnamedInodes).next();
  const reader = descriptors.add(new PipeEnd(pipe, "reader"), flags);
  const writer = descriptors.add(new PipeEnd(pipe, "writer"), flags);
  memory.write(at, integers(reader, writer));
}

const countsBytes = "A pipe counts bytes and not pages, so it may hold a little more than on Linux.";

export const pipeCalls: CallTable = {
  pipe: partial(countsBytes, (task, at) => createPipe(task, at, 0)),
  pipe2: partial(countsBytes, createPipe, pipeFlags),
};
