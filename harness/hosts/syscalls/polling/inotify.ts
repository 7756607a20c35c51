/** The descriptors and system calls of inotify(7). */

import { AT_FDCWD, O_CLOEXEC, O_NONBLOCK, O_RDONLY, POLLIN, S_IFDIR } from "../abi/files.ts";
import {
  IN_ALL_EVENTS,
  IN_DONT_FOLLOW,
  IN_EXCL_UNLINK,
  IN_IGNORED,
  IN_ISDIR,
  IN_MASK_ADD,
  IN_MASK_CREATE,
  IN_ONESHOT,
  IN_ONLYDIR,
  IN_Q_OVERFLOW,
  IN_UNMOUNT,
} from "../abi/inotify.ts";
import { encodeText } from "../abi/text.ts";
import { fail } from "../failure.ts";
import { placeOf, type Watch, type WatchEvent, Watches } from "../files/watches.ts";
import { OpenFile, type Status } from "../open-file.ts";
import { type CallTable, Flags, full, partial } from "../support.ts";
import type { Task } from "../task.ts";
import { DiskVolume } from "../tree/disk-volume.ts";
import { pathAt, Tree } from "../tree/tree.ts";

/** The default of /proc/sys/fs/inotify/max_queued_events. */
const maxQueued = 16_384;
const headerBytes = 16;

/** struct inotify_event. The name is padded with at least one zero, to a multiple of the header's size. */
function encode({ wd, mask, cookie, name }: WatchEvent): Buffer {
  const text = encodeText(name);
  const length = text.length === 0 ? 0 : Math.ceil((text.length + 1) / headerBytes) * headerBytes;
  const bytes = Buffer.alloc(headerBytes + length);
  for (const [i, field] of [wd, mask, cookie, length].entries()) bytes.writeInt32LE(field, 4 * i);
  bytes.set(text, headerBytes);
  return bytes;
}

const overflow = encode({ wd: -1, mask: IN_Q_OVERFLOW, cookie: 0, name: "" });

class Inotify extends OpenFile {
  private readonly watches: Watches;
  private queue: Buffer[] = [];
  private lastWd = 0;

  constructor(watches: Watches) {
    super();
    this.watches = watches;
  }

  override get isReadable(): boolean {
    return this.queue.length > 0;
  }
  override get events(): number {
    return this.isReadable ? POLLIN : 0;
  }
  override get unreadBytes(): number {
    return this.queue.reduce((sum, { length }) => sum + length, 0);
  }
  override get flags(): number {
    return O_RDONLY;
  }
  private get own(): Watch[] {
    return [...this.watches.all].filter(({ owner }) => owner === this);
  }

  /** Returns the watch descriptor. */
  watch(place: string, mask: number): number {
    const known = this.own.find((one) => one.place === place);
    if (known !== undefined && (mask & IN_MASK_CREATE) !== 0) fail("EEXIST");
    const watch = known ?? { owner: this, wd: ++this.lastWd, place, mask: 0 };
    watch.mask = ((mask & IN_MASK_ADD) === 0 ? 0 : watch.mask) | (mask & (IN_ALL_EVENTS | IN_ONESHOT));
    this.watches.all.add(watch);
    return watch.wd;
  }

  unwatch(wd: number): void {
    this.watches.remove(this.own.find((one) => one.wd === wd) ?? fail("EINVAL"));
  }

  /** An event that equals the last unread one is dropped. */
  add(event: WatchEvent): void {
    const isFull = this.queue.length >= maxQueued;
    const bytes = isFull ? overflow : encode(event);
    if (isFull ? this.queue.includes(overflow) : this.queue.at(-1)?.equals(bytes)) return;
    this.queue.push(bytes);
    this.notify(POLLIN);
  }

  override read(length: number): Buffer {
    if (this.queue.length === 0) fail("EAGAIN");
    let count = 0;
    for (let room = length; count < this.queue.length && this.queue[count]!.length <= room; count++)
      room -= this.queue[count]!.length;
    return count === 0 ? fail("EINVAL") : Buffer.concat(this.queue.splice(0, count));
  }

  override write(): number {
    return fail("EBADF");
  }

  override close(): void {
    for (const watch of this.own) this.watches.all.delete(watch);
    this.queue = [];
  }

  status(): Status {
    return { mode: 0o600 };
  }
}

const createFlags = new Flags("inotify_init1", { IN_CLOEXEC: O_CLOEXEC, IN_NONBLOCK: O_NONBLOCK });
const watchFlags = new Flags("inotify_add_watch", {
  ...{ IN_ALL_EVENTS, IN_UNMOUNT, IN_Q_OVERFLOW, IN_IGNORED, IN_ISDIR },
  ...{ IN_ONLYDIR, IN_DONT_FOLLOW, IN_EXCL_UNLINK, IN_MASK_CREATE, IN_MASK_ADD, IN_ONESHOT },
});

function create(task: Task, flags: number): number {
  createFlags.check(task, flags);
  return task.descriptors.add(new Inotify(task.kernel.part(Watches)), flags);
}

function addWatch(task: Task, fd: number, at: number, mask: number): number {
  const { kernel } = task;
  const has = (flag: number): boolean => (mask & flag) !== 0;
  watchFlags.check(task, mask);
  if (mask === 0 || (has(IN_MASK_ADD) && has(IN_MASK_CREATE))) fail("EINVAL");
  const file = task.descriptors.as(fd, Inotify, "EINVAL");
  const { node, path, volume } = kernel.part(Tree).find(task, AT_FDCWD, pathAt(task, at), !has(IN_DONT_FOLLOW));
  if (has(IN_ONLYDIR) && node.type !== S_IFDIR) fail("ENOTDIR");
  if (kernel.container?.otherLocks !== undefined && kernel.container.isMounted(path))
    kernel.missing.record("inotify for the changes that other services make in a volume", kernel.nowMs, true);
  return file.watch(volume instanceof DiskVolume ? placeOf(volume, path) : path, mask);
}

const gaps =
  "A watch belongs to a name, so it misses changes through another hard link, and ends when that name is removed. Listing a directory causes no event. Neither does another service in a shared volume, and the result says so.";

export const inotifyCalls: CallTable = {
  inotify_init: full((task) => create(task, 0)),
  inotify_init1: full(create, createFlags),
  inotify_add_watch: partial(gaps, addWatch, watchFlags),
  inotify_rm_watch: full((task, fd, wd) => task.descriptors.as(fd, Inotify, "EINVAL").unwatch(wd)),
};
