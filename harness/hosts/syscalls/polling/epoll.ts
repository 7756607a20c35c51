/** epoll(7). As in Linux, an event of a file puts it on a ready list, and its state is read again when a program asks. */

import { epollEventLayout } from "../abi/amd64.ts";
import {
  EPOLL_CTL_ADD,
  EPOLL_CTL_DEL,
  EPOLL_CTL_MOD,
  EPOLLET,
  EPOLLEXCLUSIVE,
  EPOLLONESHOT,
  EPOLLWAKEUP,
  O_CLOEXEC,
  POLLERR,
  POLLHUP,
  POLLIN,
  POLLMSG,
  POLLOUT,
  POLLPRI,
  POLLRDBAND,
  POLLRDHUP,
  POLLRDNORM,
  POLLWRBAND,
  POLLWRNORM,
} from "../abi/files.ts";
import { msOfTimespec } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { type FileWatcher, OpenFile, type Status } from "../open-file.ts";
import { type CallTable, Flags, full, otherBits } from "../support.ts";
import type { Arguments, Result, Task } from "../task.ts";
import { waitUntilReady, withSynonyms } from "./waiting.ts";

const modeBits = EPOLLET | EPOLLONESHOT | EPOLLEXCLUSIVE | EPOLLWAKEUP;
const bitsWithExclusive = POLLIN | POLLOUT | POLLERR | POLLHUP | EPOLLWAKEUP | EPOLLET | EPOLLEXCLUSIVE;
/** The longest chain of instances that contain each other. */
const maxNesting = 5;

/** An entry of the interest list. It stays until the open file is closed, even if its descriptor is closed before. */
class Interest implements FileWatcher {
  readonly epoll: Epoll;
  readonly fd: number;
  readonly file: OpenFile;
  /** 0 after a one-shot event. */
  wanted = 0;
  mode = 0;
  data: Buffer = Buffer.alloc(0);
  isListed = false;

  constructor(epoll: Epoll, fd: number, file: OpenFile) {
    this.epoll = epoll;
    this.fd = fd;
    this.file = file;
  }

  get events(): number {
    return withSynonyms(this.file.events) & this.wanted;
  }

  onChange(_file: OpenFile, isEvent: boolean, events: number): void {
    if (isEvent && (withSynonyms(events) & this.wanted) !== 0) this.epoll.list(this);
  }

  onFileClosed(): void {
    this.epoll.remove(this);
  }
}

export class Epoll extends OpenFile {
  readonly kernel: Kernel;
  private readonly interests = new Map<OpenFile, Interest[]>();
  /** Those that may be ready, in the order of their events. */
  private listed: Interest[] = [];

  constructor(kernel: Kernel) {
    super();
    this.kernel = kernel;
  }

  override get isReadable(): boolean {
    const { listed } = this;
    for (let i = 0; i < listed.length; i++) if (listed[i]!.events !== 0) return true;
    return false;
  }
  override get isWritable(): boolean {
    return false;
  }
  status(): Status {
    return { mode: 0o600 };
  }

  readonly isReady = (): boolean => this.isReadable;

  find(fd: number, file: OpenFile): Interest | undefined {
    return this.interests.get(file)?.find((interest) => interest.fd === fd);
  }

  add(fd: number, file: OpenFile): Interest {
    if (file instanceof Epoll && (file.contains(this) || this.levelsAbove + file.levels >= maxNesting)) fail("ELOOP");
    const interest = new Interest(this, fd, file);
    this.interests.set(file, [...(this.interests.get(file) ?? []), interest]);
    file.watchers.add(interest);
    return interest;
  }

  remove(interest: Interest): void {
    const { file } = interest;
    const others = this.interests.get(file)!.filter((other) => other !== interest);
    if (others.length === 0) this.interests.delete(file);
    else this.interests.set(file, others);
    file.watchers.delete(interest);
    if (interest.isListed) this.listed.splice(this.listed.indexOf(interest), 1);
  }

  list(interest: Interest): void {
    if (!interest.isListed) this.listed.push(interest);
    interest.isListed = true;
    if (this.watchers.size > 0) this.notify(POLLIN);
  }

  /** Takes at most `max` events, each as a struct epoll_event. */
  take(max: number): Buffer {
    const ready = this.takeReady(max);
    const records = Buffer.allocUnsafe(epollEventLayout.bytes * ready.length);
    // Events on different files may have come in any order.
    const first = this.kernel.choose(ready.length);
    for (const [i, interest] of ready.entries()) {
      const at = epollEventLayout.bytes * ((first + i) % ready.length);
      records.writeInt32LE(interest.events, at);
      records.set(interest.data, at + epollEventLayout.data);
      if ((interest.mode & EPOLLONESHOT) !== 0) interest.wanted = 0;
      // A level-triggered one goes to the end, so that the others get their turn.
      interest.isListed = (interest.mode & (EPOLLET | EPOLLONESHOT)) === 0;
      if (interest.isListed) this.listed.push(interest);
    }
    return records;
  }

  private takeReady(max: number): Interest[] {
    const { listed } = this;
    const ready: Interest[] = [];
    let seen = 0;
    while (seen < listed.length && ready.length < max) {
      const interest = listed[seen++]!;
      if (interest.events === 0) interest.isListed = false;
      else ready.push(interest);
    }
    this.listed = listed.slice(seen);
    return ready;
  }

  override close(): void {
    for (const interest of [...this.interests.values()].flat()) interest.file.watchers.delete(interest);
    this.interests.clear();
    this.listed = [];
  }

  private get nested(): Epoll[] {
    return [...this.interests.keys()].filter((file) => file instanceof Epoll);
  }

  private contains(other: Epoll): boolean {
    return this === other || this.nested.some((inner) => inner.contains(other));
  }

  /** The length of the longest chain that begins with it. */
  private get levels(): number {
    return 1 + Math.max(0, ...this.nested.map((inner) => inner.levels));
  }

  private get levelsAbove(): number {
    const outer = [...this.watchers].filter((watcher) => watcher instanceof Interest);
    return Math.max(0, ...outer.map(({ epoll }) => 1 + epoll.levelsAbove));
  }
}

const never = "It never occurs.";
const createFlags = new Flags("epoll_create1", { EPOLL_CLOEXEC: O_CLOEXEC });
const eventFlags = new Flags(
  "epoll_ctl",
  {
    ...{ EPOLLIN: POLLIN, EPOLLOUT: POLLOUT, EPOLLERR: POLLERR, EPOLLHUP: POLLHUP, EPOLLRDHUP: POLLRDHUP, EPOLLPRI: POLLPRI },
    ...{ EPOLLRDNORM: POLLRDNORM, EPOLLWRNORM: POLLWRNORM, EPOLLRDBAND: POLLRDBAND, EPOLLWRBAND: POLLWRBAND, EPOLLMSG: POLLMSG },
    ...{ EPOLLET, EPOLLONESHOT, EPOLLEXCLUSIVE, EPOLLWAKEUP },
  },
  {
    notes: {
      ...{ EPOLLPRI: never, EPOLLRDBAND: never, EPOLLWRBAND: never },
      EPOLLRDNORM: "It follows EPOLLIN for every file.",
      EPOLLWRNORM: "It follows EPOLLOUT for every file.",
      EPOLLET: "A pipe or socket reports EPOLLOUT again only after it was full, or with another event.",
      EPOLLEXCLUSIVE: "Every instance gets the event, as Linux allows.",
    },
    ignored: otherBits,
  },
);

function control(task: Task, epollFd: number, operation: number, fd: number, at: number): void {
  const { descriptors, memory } = task;
  const event = operation === EPOLL_CTL_DEL ? undefined : memory.read(at, epollEventLayout.bytes);
  const epoll = descriptors.get(epollFd);
  const file = descriptors.get(fd);
  if (!file.isPollable) fail("EPERM");
  if (!(epoll instanceof Epoll) || file === epoll) fail("EINVAL");
  const known = epoll.find(fd, file);
  if (event === undefined) {
    epoll.remove(known ?? fail("ENOENT"));
    return;
  }
  if (operation !== EPOLL_CTL_ADD && operation !== EPOLL_CTL_MOD) fail("EINVAL");
  const flags = event.readInt32LE();
  const events = eventFlags.check(task, flags);
  const mayBeExclusive = operation === EPOLL_CTL_ADD && !(file instanceof Epoll) && (flags & ~bitsWithExclusive) === 0;
  if ((flags & EPOLLEXCLUSIVE) !== 0 && !mayBeExclusive) fail("EINVAL");
  if (operation === EPOLL_CTL_ADD && known !== undefined) fail("EEXIST");
  if (operation === EPOLL_CTL_MOD && known === undefined) fail("ENOENT");
  const interest = known ?? epoll.add(fd, file);
  if ((interest.mode & EPOLLEXCLUSIVE) !== 0) fail("EINVAL");
  interest.mode = flags & modeBits;
  interest.wanted = (events & ~modeBits) | POLLERR | POLLHUP;
  interest.data = Buffer.from(event.subarray(epollEventLayout.data));
  if (interest.events !== 0) epoll.list(interest);
}

/** A negative timeout never passes. */
function wait(task: Task, args: Arguments, timeoutMs: number): Result {
  const [fd, , max] = args;
  const epoll = task.descriptors.as(fd, Epoll, "EINVAL");
  if (max <= 0) fail("EINVAL");
  epoll.refresh();
  return waitUntilReady(task, args, timeoutMs < 0 ? undefined : timeoutMs, {
    isReady: epoll.isReady,
    report({ memory }, own) {
      const records = epoll.take(max);
      return records.length === 0 ? 0 : memory.write(own[1], records) / epollEventLayout.bytes;
    },
  });
}

export const epollCalls: CallTable = {
  epoll_create: full(({ kernel, descriptors }, size) => (size > 0 ? descriptors.add(new Epoll(kernel)) : fail("EINVAL"))),
  epoll_create1: full((task, flags) => {
    createFlags.check(task, flags);
    return task.descriptors.add(new Epoll(task.kernel), flags);
  }, createFlags),
  epoll_ctl: full(control, eventFlags),
  epoll_wait: full((task: Task, ...args: Arguments) => wait(task, args, args[3])),
  epoll_pwait: full((task: Task, ...args: Arguments) => {
    task.maskSignalsDuringCall(args[4]);
    return wait(task, args, args[3]);
  }),
  epoll_pwait2: full((task: Task, ...args: Arguments) => {
    const timeoutMs = args[3] === 0 ? -1 : msOfTimespec(task.memory.read(args[3], 16));
    task.maskSignalsDuringCall(args[4]);
    return wait(task, args, timeoutMs);
  }),
};
