/** The system calls that open, create, remove and rename files. Each older call is a special case of its successor that ends in "at". */

import { dirname } from "node:path/posix";
import {
  ACCESSPERMS,
  ALLPERMS,
  AT_EMPTY_PATH,
  AT_FDCWD,
  AT_REMOVEDIR,
  AT_SYMLINK_FOLLOW,
  O_ACCMODE,
  O_APPEND,
  O_CLOEXEC,
  O_CREAT,
  O_DIRECT,
  O_DIRECTORY,
  O_DSYNC,
  O_EXCL,
  O_LARGEFILE,
  O_NOATIME,
  O_NOCTTY,
  O_NOFOLLOW,
  O_NONBLOCK,
  O_PATH,
  O_RDONLY,
  O_RDWR,
  O_SYNC,
  O_TMPFILE,
  O_TRUNC,
  O_WRONLY,
  RENAME_EXCHANGE,
  RENAME_NOREPLACE,
  RENAME_WHITEOUT,
  S_IFBLK,
  S_IFCHR,
  S_IFDIR,
  S_IFIFO,
  S_IFLNK,
  S_IFMT,
  S_IFREG,
  S_IFSOCK,
  S_ISVTX,
  SEEK_CUR,
  SEEK_SET,
} from "../abi/files.ts";
import { writeWord } from "../abi/structures.ts";
import { encodeText } from "../abi/text.ts";
import { isAssertionFile } from "../assertions/sink.ts";
import { fail } from "../failure.ts";
import { type OpenFile, typeOf } from "../open-file.ts";
import { finishOpening } from "../pipes.ts";
import { absent, type CallTable, Flags, full, otherBits, partial } from "../support.ts";
import type { Result, Task } from "../task.ts";
import { DiskVolume } from "../tree/disk-volume.ts";
import { isMountPoint, mountOf, noteChange } from "../tree/mount-points.ts";
import { type Existing, pathAt, type Resolved, Tree } from "../tree/tree.ts";
import { DiskFile } from "./disk-file.ts";
import { flagsWithPath } from "./open-flags.ts";
import { PathFile } from "./read-only-file.ts";
import { placeOf, Watches } from "./watches.ts";

const openFlags = new Flags(
  "open",
  {
    ...{ O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_NOCTTY, O_TRUNC, O_APPEND, O_NONBLOCK, O_DSYNC, O_SYNC, O_DIRECT, O_LARGEFILE },
    ...{ O_DIRECTORY, O_NOFOLLOW, O_NOATIME, O_CLOEXEC, O_PATH, O_TMPFILE },
  },
  {
    notes: { O_DIRECT: "Offsets and lengths must be multiples of 512. The address of the buffer is not checked." },
    // O_ASYNC is among these, since only fcntl can turn its signals on.
    ignored: otherBits,
    error: "EOPNOTSUPP",
  },
);
const unlinkFlags = new Flags("unlinkat", { AT_REMOVEDIR });
const linkFlags = new Flags("linkat", { AT_SYMLINK_FOLLOW, AT_EMPTY_PATH });
const renameFlags = new Flags("renameat2", { RENAME_NOREPLACE }, { missing: { RENAME_EXCHANGE, RENAME_WHITEOUT } });

const treeOf = ({ kernel }: Task): Tree => kernel.part(Tree);
const watchesOf = ({ kernel }: Task): Watches => kernel.part(Watches);
const modeOfNew = ({ process }: Task, mode: number): number => mode & ALLPERMS & ~process.umask;
const withoutLastSlash = (path: string): string => path.replace(/(?<=[^/])\/+$/, "");
const lastNameOf = (path: string): string => withoutLastSlash(path).replace(/.*\//s, "");
const endsInDots = (path: string): boolean => [".", ".."].includes(lastNameOf(path));

/** Resolves a name that is to be created, removed or replaced. A link at its end is not followed, even if a slash comes after it. */
function resolveName(task: Task, directory: number, name: string): Resolved {
  return treeOf(task).resolve(task, directory, withoutLastSlash(name), false);
}

/** Opens a path as open(2) does, without giving it a descriptor. */
function openPath(task: Task, directory: number, name: string, flags: number, mode = 0): OpenFile {
  const tree = treeOf(task);
  const has = (flag: number): boolean => (flags & flag) !== 0;
  if (has(O_TMPFILE & ~O_DIRECTORY)) return openUnnamed(task, directory, name, flags, mode);
  const isExclusive = has(O_CREAT) && has(O_EXCL);
  if (has(O_CREAT) && has(O_DIRECTORY)) fail("EINVAL");
  const resolved = tree.resolve(task, directory, name, !has(O_NOFOLLOW) && !isExclusive, has(O_CREAT));
  if (resolved.node === undefined && has(O_CREAT))
    return tree.writable(resolved).create(resolved.path, flags, modeOfNew(task, mode)).opened();
  const { node, path, volume } = tree.existing(task, resolved);
  if (isExclusive) fail("EEXIST");
  if (has(O_DIRECTORY) && node.type !== S_IFDIR) fail("ENOTDIR");
  if (has(O_PATH)) return volume instanceof DiskVolume ? node.open(task, flags) : new PathFile(path, node.status());
  if (node.type === S_IFLNK) fail("ELOOP");
  const writes = (flags & O_ACCMODE) !== O_RDONLY || has(O_TRUNC);
  if (node.type === S_IFDIR && (writes || has(O_CREAT))) fail("EISDIR");
  if (node.type === S_IFREG && writes && node.isWritable !== true && task.kernel.container?.isReadOnly(path) === true)
    fail("EROFS");
  const isWritable = volume instanceof DiskVolume || node.isWritable === true;
  if (node.type === S_IFREG && writes && !isWritable && node.status().links !== 0) fail("EROFS");
  if (node.type === S_IFREG && writes) noteChange(task.kernel, path);
  const file = node.open(task, flags);
  return file instanceof DiskFile ? file.opened(has(O_TRUNC)) : file;
}

function openUnnamed(task: Task, directory: number, name: string, flags: number, mode: number): OpenFile {
  if ((flags & (O_DIRECTORY | O_CREAT)) !== O_DIRECTORY || (flags & O_ACCMODE) === O_RDONLY) fail("EINVAL");
  const tree = treeOf(task);
  const found = tree.find(task, directory, name, (flags & O_NOFOLLOW) === 0);
  if (found.node.type !== S_IFDIR) fail("ENOTDIR");
  return tree.writable({ ...found, path: `${found.path}/.` }).createUnnamed(found.path, flags, modeOfNew(task, mode));
}

function openAt(task: Task, directory: number, at: number, givenFlags: number, mode: number): Result {
  const flags = openFlags.check(task, (givenFlags & O_PATH) === 0 ? givenFlags : givenFlags & flagsWithPath);
  // A leak of descriptors must not keep a program from reporting it.
  if (!task.descriptors.hasRoom() && isAssertionFile(pathAt(task, at)))
    return task.descriptors.add(openPath(task, directory, pathAt(task, at), flags), flags, 0, Number.POSITIVE_INFINITY);
  task.descriptors.checkRoom();
  return finishOpening(task, task.descriptors.add(openPath(task, directory, pathAt(task, at), flags, mode), flags));
}

/** Resolves the name of something other than a directory that is to be created. @throws Failure EEXIST */
function unusedPath(task: Task, directory: number, name: string): Resolved {
  const resolved = resolveName(task, directory, name);
  if (resolved.node !== undefined) fail("EEXIST");
  return name.endsWith("/") ? fail("ENOENT") : resolved;
}

/** The volume on which a name that exists can be removed or replaced. */
function volumeOfRemoval(task: Task, resolved: Resolved): DiskVolume {
  const { kernel } = task;
  // The name of a mount point belongs to the mount around it.
  if (isMountPoint(kernel, resolved.path)) fail(kernel.container!.isReadOnly(dirname(resolved.path)) ? "EROFS" : "EBUSY");
  const tree = treeOf(task);
  const volume = tree.writable(resolved);
  return tree.hasMounts(resolved.path) ? fail("EBUSY") : volume;
}

function makeDirectory(task: Task, directory: number, at: number, mode: number): void {
  const resolved = unusedPath(task, directory, withoutLastSlash(pathAt(task, at)));
  const volume = treeOf(task).writable(resolved);
  volume.fileSystem.createDirectory(volume.onDisk(resolved.path), modeOfNew(task, mode & (ACCESSPERMS | S_ISVTX)));
  watchesOf(task).onCreate(placeOf(volume, resolved.path), true);
}

/** Only root may create a device. */
function makeNode(task: Task, directory: number, at: number, mode: number): void {
  const type = mode & S_IFMT || S_IFREG;
  if (type === S_IFDIR) fail("EPERM");
  if (![S_IFREG, S_IFIFO, S_IFSOCK, S_IFCHR, S_IFBLK].includes(type)) fail("EINVAL");
  const resolved = unusedPath(task, directory, pathAt(task, at));
  if (type === S_IFCHR || type === S_IFBLK) fail("EPERM");
  const volume = treeOf(task).writable(resolved);
  volume.create(resolved.path, O_RDONLY, (type === S_IFREG ? 0 : type) | modeOfNew(task, mode)).close();
}

function unlinkAt(task: Task, directory: number, at: number, flags: number): void {
  unlinkFlags.check(task, flags);
  const name = pathAt(task, at);
  const found = treeOf(task).existing(task, resolveName(task, directory, name));
  if (flags === 0) {
    if (found.node.type === S_IFDIR) fail("EISDIR");
    if (name.endsWith("/")) fail("ENOTDIR");
    const volume = volumeOfRemoval(task, found);
    volume.fileSystem.unlink(volume.onDisk(found.path));
    watchesOf(task).onRemove(placeOf(volume, found.path), false);
    return;
  }
  if (lastNameOf(name) === ".") fail("EINVAL");
  if (lastNameOf(name) === "..") fail("ENOTEMPTY");
  const volume = volumeOfRemoval(task, found);
  volume.fileSystem.removeDirectory(volume.onDisk(found.path));
  watchesOf(task).onRemove(placeOf(volume, found.path), true);
}

/** Whether the directories of two names are in different mounts. */
function crossesMounts({ kernel }: Task, from: Resolved, to: Resolved): boolean {
  if (mountOf(kernel, dirname(from.path)) !== mountOf(kernel, dirname(to.path))) return true;
  return from.volume !== to.volume && !isMountPoint(kernel, from.path) && !isMountPoint(kernel, to.path);
}

function renameAt(task: Task, fromDirectory: number, fromAt: number, toDirectory: number, toAt: number, flags: number): void {
  renameFlags.check(task, flags);
  const tree = treeOf(task);
  const [fromName, toName] = [pathAt(task, fromAt), pathAt(task, toAt)];
  const source = resolveName(task, fromDirectory, fromName);
  const to = resolveName(task, toDirectory, toName);
  if (crossesMounts(task, source, to)) fail("EXDEV");
  if (endsInDots(fromName)) fail("EBUSY");
  if (endsInDots(toName)) fail(flags === RENAME_NOREPLACE ? "EEXIST" : "EBUSY");
  const from = tree.existing(task, source);
  if (flags === RENAME_NOREPLACE && to.node !== undefined) fail("EEXIST");
  if ((fromName.endsWith("/") || toName.endsWith("/")) && from.node.type !== S_IFDIR) fail("ENOTDIR");
  volumeOfRemoval(task, from);
  const volume = volumeOfRemoval(task, to);
  volume.fileSystem.rename(volume.onDisk(from.path), volume.onDisk(to.path));
  watchesOf(task).onRename(placeOf(volume, from.path), placeOf(volume, to.path), from.node.type === S_IFDIR);
}

function linkAt(task: Task, fromDirectory: number, fromAt: number, toDirectory: number, toAt: number, flags: number): void {
  linkFlags.check(task, flags);
  const tree = treeOf(task);
  const name = pathAt(task, fromAt);
  const isDescriptor = name === "" && (flags & AT_EMPTY_PATH) !== 0;
  const from = isDescriptor ? undefined : tree.find(task, fromDirectory, name, (flags & AT_SYMLINK_FOLLOW) !== 0);
  const file = from === undefined ? task.descriptors.descriptor(fromDirectory).file : from.node.file;
  const to = unusedPath(task, toDirectory, pathAt(task, toAt));
  const volume = tree.writable(to);
  const fromPath = (file ?? from)?.path;
  if (fromPath !== undefined && mountOf(task.kernel, fromPath) !== mountOf(task.kernel, to.path)) fail("EXDEV");
  if (file instanceof DiskFile && file.disk === volume) file.link(to.path);
  else if (from?.volume === volume) volume.fileSystem.link(volume.onDisk(from.path), volume.onDisk(to.path));
  else fail("EXDEV");
  watchesOf(task).onCreate(placeOf(volume, to.path), false, from && placeOf(volume, from.path));
}

function symlinkAt(task: Task, targetAt: number, directory: number, at: number): void {
  const target = pathAt(task, targetAt);
  if (target === "") fail("ENOENT");
  const resolved = unusedPath(task, directory, pathAt(task, at));
  const volume = treeOf(task).writable(resolved);
  volume.fileSystem.symlink(target, volume.onDisk(resolved.path));
  watchesOf(task).onCreate(placeOf(volume, resolved.path));
}

function readLinkAt(task: Task, directory: number, at: number, bufferAt: number, length: number): number {
  if ((length | 0) <= 0) fail("EINVAL");
  const name = pathAt(task, at);
  // The empty name stands for a link that was opened with O_PATH.
  const path = name === "" && directory !== AT_FDCWD ? task.descriptors.descriptor(directory).file.path : name;
  const { target } = treeOf(task).find(task, directory, path ?? "", false).node;
  if (target === undefined) fail(name === "" ? "ENOENT" : "EINVAL");
  return task.memory.write(bufferAt, encodeText(target).subarray(0, length));
}

function enter(task: Task, { node, path }: Existing): void {
  if (node.type !== S_IFDIR) fail("ENOTDIR");
  task.process.directory = path;
}

/** Each record is a struct linux_dirent64: the inode, the next offset, its own length, the type and the name. */
function readDirectory(task: Task, fd: number, at: number, length: number): number {
  const [lengthAt, typeAt, nameAt] = [16, 18, 19];
  const directory = task.descriptors.get(fd);
  if (typeOf(directory.status()) !== S_IFDIR) fail("ENOTDIR");
  let position = directory.seek(0, SEEK_CUR);
  if (position === 0 || directory.listing === undefined)
    directory.listing = treeOf(task).list(task, directory.path ?? fail("ENOENT"));
  const records: Buffer[] = [];
  let room = length;
  for (const { name, type, inode } of directory.listing.slice(position)) {
    const encoded = encodeText(name);
    const record = Buffer.alloc((nameAt + encoded.length + 8) & ~7);
    room -= record.length;
    if (room < 0) break;
    position++;
    writeWord(record, 0, inode);
    writeWord(record, 8, position);
    record.writeUInt16LE(record.length, lengthAt);
    record.writeUInt8(type >> 12, typeAt);
    record.set(encoded, nameAt);
    records.push(record);
  }
  if (room < 0 && records.length === 0) fail("EINVAL");
  directory.seek(position, SEEK_SET);
  return task.memory.write(at, Buffer.concat(records));
}

const noPermissions = "Permissions are not enforced.";
const interruptedFifo = "A signal makes the opening of a FIFO fail with EINTR, even with SA_RESTART.";
const followsName = "The working directory is kept as a path, so it does not follow a rename.";

export const pathCalls: CallTable = {
  openat: partial(noPermissions, openAt, openFlags),
  open: partial(noPermissions, (task, at, flags, mode) => openAt(task, AT_FDCWD, at, flags, mode)),
  creat: partial(noPermissions, (task, at, mode) => openAt(task, AT_FDCWD, at, O_CREAT | O_WRONLY | O_TRUNC, mode)),
  openat2: absent("As before Linux 5.6."),
  mkdirat: full(makeDirectory),
  mkdir: full((task, at, mode) => makeDirectory(task, AT_FDCWD, at, mode)),
  mknodat: partial(interruptedFifo, makeNode),
  mknod: partial(interruptedFifo, (task, at, mode) => makeNode(task, AT_FDCWD, at, mode)),
  unlinkat: full(unlinkAt, unlinkFlags),
  unlink: full((task, at) => unlinkAt(task, AT_FDCWD, at, 0)),
  rmdir: full((task, at) => unlinkAt(task, AT_FDCWD, at, AT_REMOVEDIR)),
  renameat2: full(renameAt, renameFlags),
  renameat: full((task, fromDirectory, from, toDirectory, to) => renameAt(task, fromDirectory, from, toDirectory, to, 0)),
  rename: full((task, from, to) => renameAt(task, AT_FDCWD, from, AT_FDCWD, to, 0)),
  linkat: full(linkAt, linkFlags),
  link: full((task, from, to) => linkAt(task, AT_FDCWD, from, AT_FDCWD, to, 0)),
  symlinkat: full(symlinkAt),
  symlink: full((task, target, at) => symlinkAt(task, target, AT_FDCWD, at)),
  readlinkat: full(readLinkAt),
  readlink: full((task, at, bufferAt, length) => readLinkAt(task, AT_FDCWD, at, bufferAt, length)),
  getdents64: full(readDirectory),
  truncate: full((task, at, size) => {
    if (size < 0) fail("EINVAL");
    const found = treeOf(task).find(task, AT_FDCWD, pathAt(task, at), true);
    if (found.node.type !== S_IFREG) fail(found.node.type === S_IFDIR ? "EISDIR" : "EINVAL");
    const file = found.node.open(task, O_WRONLY);
    if (!(file instanceof DiskFile)) fail("EROFS");
    try {
      file.changeSize(() => file.handle.resize(size));
    } finally {
      file.close();
    }
  }),
  getcwd: partial(followsName, (task, at, length) => {
    const { memory } = task;
    const bytes = encodeText(`${treeOf(task).find(task, AT_FDCWD, ".", true).path}\0`);
    return bytes.length <= length ? memory.write(at, bytes) : fail("ERANGE");
  }),
  chdir: partial(followsName, (task, at) => enter(task, treeOf(task).find(task, AT_FDCWD, pathAt(task, at), true))),
  fchdir: partial(followsName, (task, fd) => enter(task, treeOf(task).find(task, fd, ".", true))),
  umask: full(({ process }, mask) => {
    const old = process.umask;
    process.umask = mask & ACCESSPERMS;
    return old;
  }),
};
