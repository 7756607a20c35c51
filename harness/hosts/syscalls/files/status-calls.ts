/** The system calls that read and change the metadata of files. See stat(2), chmod(2) and utimensat(2). */

import { diskBytes } from "../../machine/disk/files.ts";
import { statLayout } from "../abi/amd64.ts";
import {
  ALLPERMS,
  AT_EACCESS,
  AT_EMPTY_PATH,
  AT_FDCWD,
  AT_NO_AUTOMOUNT,
  AT_STATX_DONT_SYNC,
  AT_STATX_FORCE_SYNC,
  AT_SYMLINK_NOFOLLOW,
  NAME_MAX,
  PAGE_SIZE,
  R_OK,
  S_IFCHR,
  S_IFDIR,
  S_IFLNK,
  ST_RDONLY,
  ST_VALID,
  STATX_BASIC_STATS,
  UTIME_NOW,
  UTIME_OMIT,
  W_OK,
  X_OK,
} from "../abi/files.ts";
import { IN_ATTRIB } from "../abi/inotify.ts";
import { msOfTimespec, msOfTimeval, timespec, wordIn, words, writeWord } from "../abi/structures.ts";
import { credentialsOf, isPrivileged } from "../container.ts";
import { errorNumber, fail } from "../failure.ts";
import type { OpenFile, Status } from "../open-file.ts";
import { absent, type CallTable, each, Flags, missing, partial, type SystemCall } from "../support.ts";
import type { Task } from "../task.ts";
import { DiskVolume } from "../tree/disk-volume.ts";
import { type Existing, pathAt, Tree } from "../tree/tree.ts";
import type { Volume } from "../tree/volume.ts";
import { DiskFile } from "./disk-file.ts";
import { placeOf, Watches } from "./watches.ts";

const statFlags = new Flags("stat", {
  AT_SYMLINK_NOFOLLOW,
  AT_EMPTY_PATH,
  AT_NO_AUTOMOUNT,
  AT_STATX_FORCE_SYNC,
  AT_STATX_DONT_SYNC,
});
const accessFlags = new Flags("faccessat2", { AT_EACCESS, AT_SYMLINK_NOFOLLOW });
const changeFlags = new Flags("a change of metadata", { AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH });

const blocksOf = ({ size = 0, allocatedBytes = size }: Status): number => Math.ceil(allocatedBytes / 512);

/** In the order of struct stat. */
const timesOf = ({ changedMs = 0, accessedMs = changedMs, statusChangedMs = changedMs }: Status): number[] => [
  accessedMs,
  changedMs,
  statusChangedMs,
];

/** struct stat. */
function encodeStatus({ process }: Task, status: Status): Buffer {
  const { uid, gid } = credentialsOf(process);
  const { mode, device = 0, inode = 0, links = 1, size = 0, specialDevice = 0 } = status;
  const bytes = Buffer.alloc(statLayout.bytes);
  writeWord(bytes, statLayout.device, device);
  writeWord(bytes, statLayout.inode, inode);
  writeWord(bytes, statLayout.links, links);
  bytes.writeUInt32LE(mode, statLayout.mode);
  bytes.writeUInt32LE(status.uid ?? uid[1], statLayout.uid);
  bytes.writeUInt32LE(status.gid ?? gid[1], statLayout.gid);
  writeWord(bytes, statLayout.specialDevice, specialDevice);
  writeWord(bytes, statLayout.size, size);
  writeWord(bytes, statLayout.blockSize, PAGE_SIZE);
  writeWord(bytes, statLayout.blocks, blocksOf(status));
  for (const [i, ms] of timesOf(status).entries()) bytes.set(timespec(ms), statLayout.times[i]);
  return bytes;
}

/** The offsets of those times in struct statx. */
const statxTimes = [64, 112, 96];

/** struct statx. */
function encodeExtendedStatus({ process }: Task, status: Status): Buffer {
  const { uid, gid } = credentialsOf(process);
  const { mode, device = 0, inode = 0, links = 1, size = 0, specialDevice = 0 } = status;
  const at = { mask: 0, blockSize: 4, links: 16, uid: 20, gid: 24, mode: 28, inode: 32, special: 128, deviceMinor: 140 };
  const bytes = Buffer.alloc(256);
  bytes.writeUInt32LE(STATX_BASIC_STATS, at.mask);
  bytes.writeUInt32LE(PAGE_SIZE, at.blockSize);
  bytes.writeUInt32LE(links, at.links);
  bytes.writeUInt32LE(status.uid ?? uid[1], at.uid);
  bytes.writeUInt32LE(status.gid ?? gid[1], at.gid);
  bytes.writeUInt16LE(mode, at.mode);
  bytes.set(words(inode, size, blocksOf(status)), at.inode);
  for (const [i, ms] of timesOf(status).entries()) bytes.set(timespec(ms), statxTimes[i]);
  bytes.writeUInt32LE(specialDevice >> 8, at.special);
  bytes.writeUInt32LE(specialDevice & 0xff, at.special + 4);
  bytes.writeUInt32LE(device, at.deviceMinor);
  return bytes;
}

/** struct statfs, of a file system that is empty or full. */
function encodeFileSystem(volume: Volume): Buffer {
  const [blocks, inodes] = [diskBytes / PAGE_SIZE, 2 ** 24];
  const free = (volume.fileSystem?.files.freeSpace() ?? diskBytes) / PAGE_SIZE;
  const flags = ST_VALID | (volume instanceof DiskVolume ? 0 : ST_RDONLY);
  return words(volume.magic, PAGE_SIZE, blocks, free, free, inodes, inodes, 0, NAME_MAX, PAGE_SIZE, flags, 0, 0, 0, 0);
}

function findAt(task: Task, directory: number, name: string, flags: number): Existing {
  return task.kernel.part(Tree).find(task, directory, name, (flags & AT_SYMLINK_NOFOLLOW) === 0);
}

/** For the calls that also accept a file that was opened with O_PATH. */
const fileOrPath = ({ descriptors }: Task, fd: number): OpenFile => descriptors.descriptor(fd).file;

function statusAt(task: Task, directory: number, at: number, flags: number): Status {
  statFlags.check(task, flags);
  const name = pathAt(task, at);
  if (name !== "" || (flags & AT_EMPTY_PATH) === 0) return findAt(task, directory, name, flags).node.status();
  return directory === AT_FDCWD ? findAt(task, directory, ".", 0).node.status() : fileOrPath(task, directory).status();
}

function statAt(task: Task, directory: number, at: number, resultAt: number, flags: number): void {
  task.memory.write(resultAt, encodeStatus(task, statusAt(task, directory, at, flags)));
}

function accessAt(task: Task, directory: number, at: number, wanted: number, flags: number): void {
  if ((wanted & ~(R_OK | W_OK | X_OK)) !== 0) fail("EINVAL");
  accessFlags.check(task, flags);
  const { node, volume, path } = findAt(task, directory, pathAt(task, at), flags);
  const writesDisk = (wanted & W_OK) !== 0 && node.isWritable !== true;
  if (writesDisk && task.kernel.container?.isReadOnly(path) === true) fail("EROFS");
  if (writesDisk && !(volume instanceof DiskVolume) && node.type !== S_IFCHR) fail("EROFS");
  if ((wanted & X_OK) !== 0 && node.type !== S_IFDIR && (node.status().mode & 0o111) === 0) fail("EACCES");
}

/** What an open file refers to in the tree. Undefined for a pipe, a socket or a removed file. */
function findOpen(task: Task, { path }: OpenFile): Existing | undefined {
  return path === undefined ? undefined : findAt(task, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW);
}

/** What a call changes: a name, a removed file that is still open, or nothing, as for a pipe. */
type Target = Existing | DiskFile | undefined;

const targetOf = (task: Task, file: OpenFile): Target => findOpen(task, file) ?? (file instanceof DiskFile ? file : undefined);

/** Even a call that sets the mode or the owner that a file already has changes its ctime. */
function noteStatusChange(target: Target): void {
  if (target instanceof DiskFile) target.files.setTimes(target.entry);
  else if (target?.volume instanceof DiskVolume) {
    const { files } = target.volume.fileSystem;
    files.setTimes(files.must(target.volume.onDisk(target.path), false));
  }
}

/** What a call with AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH among its flags is to change. */
function findToChange(task: Task, directory: number, at: number, flags: number): Target {
  changeFlags.check(task, flags);
  const name = pathAt(task, at);
  if (name !== "" || (flags & AT_EMPTY_PATH) === 0) return findAt(task, directory, name, flags);
  return directory === AT_FDCWD ? findAt(task, directory, ".", 0) : targetOf(task, fileOrPath(task, directory));
}

function reportChange({ kernel }: Task, volume: DiskVolume, { path, node }: Existing): void {
  kernel.part(Watches).onUse(placeOf(volume, path), IN_ATTRIB, node.type === S_IFDIR);
}

/** The mode is kept with each name. */
function changeMode(task: Task, found: Target, mode: number): void {
  if (found === undefined) return;
  if (found instanceof DiskFile) {
    found.disk.changedModes.set(found.entry.id, mode & ALLPERMS);
    found.files.setTimes(found.entry);
    return;
  }
  if (found.node.type === S_IFLNK) fail("EOPNOTSUPP");
  const volume = task.kernel.part(Tree).writable(found);
  const { files } = volume.fileSystem;
  const own = volume.onDisk(found.path);
  const entry = files.must(own);
  reportChange(task, volume, found);
  files.setTimes(entry);
  if ((entry.mode & ALLPERMS) === (mode & ALLPERMS)) return;
  volume.changedModes.set(entry.id, mode & ALLPERMS);
  for (const path of files.linksOf(entry) > 1 ? files.pathsOf(entry) : [own]) files.chmod(path, mode);
}

/** -1 keeps the user or the group. Like the mode, they are kept with each name. */
function changeOwner(task: Task, target: Target, user: number, group: number): void {
  const found = target instanceof DiskFile ? undefined : target;
  const own = credentialsOf(task.process);
  const { uid = own.uid[1], gid = own.gid[1] } = (task.kernel.container && found?.node.status()) ?? {};
  const owner = { uid: (user | 0) === -1 ? uid : user >>> 0, gid: (group | 0) === -1 ? gid : group >>> 0 };
  const isSame = owner.uid === uid && owner.gid === gid;
  const isToOwnGroup = owner.uid === uid && uid === own.uid[1] && [own.gid[1], ...own.groups].includes(owner.gid);
  if (!isSame && !isToOwnGroup && !isPrivileged(own)) fail("EPERM");
  if (isSame || !(found?.volume instanceof DiskVolume)) {
    noteStatusChange(target);
    return;
  }
  const volume = task.kernel.part(Tree).writable(found);
  const { files } = volume.fileSystem;
  const pathOnDisk = volume.onDisk(found.path);
  const entry = files.must(pathOnDisk, false);
  for (const path of files.linksOf(entry) > 1 ? files.pathsOf(entry) : [pathOnDisk]) files.chmod(path, entry.mode, owner);
  reportChange(task, volume, found);
}

/** In ms since 1970. Undefined keeps a time. */
interface NewTimes {
  readonly accessedMs: number | undefined;
  readonly changedMs: number | undefined;
}

/** Reads two times of `length` bytes each. A null pointer stands for the present. */
function readTimes({ kernel, memory }: Task, at: number, length: number, msOf: (time: Buffer) => number | undefined): NewTimes {
  const read = (index: number) => (at === 0 ? kernel.clock.wallMs : msOf(memory.read(at + index * length, length)));
  return { accessedMs: read(0), changedMs: read(1) };
}

function setTimes(task: Task, found: Target, times: NewTimes): void {
  if (found === undefined || (times.accessedMs ?? times.changedMs) === undefined) return;
  if (found instanceof DiskFile) {
    found.files.setTimes(found.entry, times);
    return;
  }
  const volume = task.kernel.part(Tree).writable(found);
  const { files } = volume.fileSystem;
  files.setTimes(files.must(volume.onDisk(found.path), false), times);
  if (times.changedMs !== undefined) reportChange(task, volume, found);
}

function setTimesAt(task: Task, directory: number, at: number, timesAt: number, flags: number): void {
  const found = at === 0 ? targetOf(task, task.descriptors.get(directory)) : findToChange(task, directory, at, flags);
  const times = readTimes(task, timesAt, 16, (time) => {
    const ns = wordIn(time, 8);
    if (ns === UTIME_OMIT) return undefined;
    // A time before 1970 is valid.
    return ns === UTIME_NOW ? task.kernel.clock.wallMs : wordIn(time, 0) * 1_000 + msOfTimespec(words(0, ns));
  });
  setTimes(task, found, times);
}

/** A call that reads extended attributes, with its variants for a link and a descriptor. Each returns `result` if the file exists. */
function attributeCalls(name: string, result: number): CallTable {
  const call = (find: (task: Task, file: number) => unknown): SystemCall =>
    partial("No file has extended attributes.", (task, file) => {
      find(task, file);
      return result;
    });
  return {
    [name]: call((task, at) => findAt(task, AT_FDCWD, pathAt(task, at), 0)),
    [`l${name}`]: call((task, at) => findAt(task, AT_FDCWD, pathAt(task, at), AT_SYMLINK_NOFOLLOW)),
    [`f${name}`]: call((task, fd) => task.descriptors.get(fd)),
  };
}

const aboutTimes = "Times are precise to a microsecond, and reading changes none, as with `noatime`. A directory has one link.";
const onlyExecute = "Only the execute bits and read-only volumes count.";
const oneOwner = "Files have owners only in a container, and these restrict no access.";
const plentyOfRoom = "The disk has 1 TiB, all of it free, or none during `full-disk`.";

export const statusCalls: CallTable = {
  newfstatat: partial(aboutTimes, statAt, statFlags),
  stat: partial(aboutTimes, (task, at, resultAt) => statAt(task, AT_FDCWD, at, resultAt, 0)),
  lstat: partial(aboutTimes, (task, at, resultAt) => statAt(task, AT_FDCWD, at, resultAt, AT_SYMLINK_NOFOLLOW)),
  fstat: partial(aboutTimes, (task, fd, at) => void task.memory.write(at, encodeStatus(task, fileOrPath(task, fd).status()))),
  statx: partial(aboutTimes, (task, directory, at, flags, _mask, resultAt) => {
    task.memory.write(resultAt, encodeExtendedStatus(task, statusAt(task, directory, at, flags)));
  }),
  faccessat2: partial(onlyExecute, accessAt, accessFlags),
  faccessat: partial(onlyExecute, (task, directory, at, wanted) => accessAt(task, directory, at, wanted, 0)),
  access: partial(onlyExecute, (task, at, wanted) => accessAt(task, AT_FDCWD, at, wanted, 0)),
  statfs: partial(plentyOfRoom, (task, at, resultAt) => {
    task.memory.write(resultAt, encodeFileSystem(findAt(task, AT_FDCWD, pathAt(task, at), 0).volume));
  }),
  fstatfs: partial(plentyOfRoom, (task, fd, resultAt) => {
    const file = fileOrPath(task, fd);
    const volume = file instanceof DiskFile && file.disk instanceof DiskVolume ? file.disk : findOpen(task, file)?.volume;
    task.memory.write(resultAt, encodeFileSystem(volume ?? task.kernel.part(Tree).sharedMemory));
  }),

  fchmodat2: partial(
    onlyExecute,
    (task, directory, at, mode, flags) => changeMode(task, findToChange(task, directory, at, flags), mode),
    changeFlags,
  ),
  fchmodat: partial(onlyExecute, (task, directory, at, mode) => changeMode(task, findToChange(task, directory, at, 0), mode)),
  chmod: partial(onlyExecute, (task, at, mode) => changeMode(task, findToChange(task, AT_FDCWD, at, 0), mode)),
  fchmod: partial(onlyExecute, (task, fd, mode) => changeMode(task, targetOf(task, task.descriptors.get(fd)), mode)),
  fchownat: partial(oneOwner, (task, directory, at, user, group, flags) => {
    changeOwner(task, findToChange(task, directory, at, flags), user, group);
  }),
  chown: partial(oneOwner, (task, at, user, group) => changeOwner(task, findToChange(task, AT_FDCWD, at, 0), user, group)),
  lchown: partial(oneOwner, (task, at, user, group) => {
    changeOwner(task, findToChange(task, AT_FDCWD, at, AT_SYMLINK_NOFOLLOW), user, group);
  }),
  fchown: partial(oneOwner, (task, fd, user, group) => changeOwner(task, targetOf(task, task.descriptors.get(fd)), user, group)),
  utimensat: partial(aboutTimes, setTimesAt),
  utimes: partial(aboutTimes, (task, at, timesAt) => {
    const times = readTimes(task, timesAt, 16, msOfTimeval);
    setTimes(task, findToChange(task, AT_FDCWD, at, 0), times);
  }),
  utime: partial(aboutTimes, (task, at, timesAt) => {
    const times = readTimes(task, timesAt, 8, (time) => wordIn(time, 0) * 1_000);
    setTimes(task, findToChange(task, AT_FDCWD, at, 0), times);
  }),
  ...attributeCalls("getxattr", -errorNumber("ENODATA")),
  ...attributeCalls("listxattr", 0),
  ...each("name_to_handle_at open_by_handle_at", absent("As on a file system without file handles.", "EOPNOTSUPP")),
  ...each("setxattr lsetxattr fsetxattr removexattr lremovexattr fremovexattr", missing(undefined, "EOPNOTSUPP")),
};
