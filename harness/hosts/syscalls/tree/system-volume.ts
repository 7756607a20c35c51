/** The files of the operating system, as system-paths.ts lists them. They are not on the simulated disk, so no fault reaches them. */

import { basename, dirname } from "node:path/posix";
import { O_ACCMODE, O_RDONLY, PROC_SUPER_MAGIC, S_IFCHR, S_IFDIR, S_IFIFO, S_IFLNK, S_IFREG, S_IFSOCK } from "../abi/files.ts";
import { encodeText } from "../abi/text.ts";
import { fail } from "../failure.ts";
import { Device } from "../files/device.ts";
import { DiskFile } from "../files/disk-file.ts";
import { contentsOf, ReadOnlyFile } from "../files/read-only-file.ts";
import { type Listed, type OpenFile, type Status, typeOf } from "../open-file.ts";
import type { ProcessState, Task, ThreadState } from "../task.ts";
import { isAbsentInContainers } from "./real-names.ts";
import { processors } from "./resource-paths.ts";
import type { SystemPath } from "./system-path.ts";
import { systemPaths } from "./system-paths.ts";
import { devices, inodeOfPath, type Node, type Volume } from "./volume.ts";

const present = Object.keys(systemPaths).filter((path) => systemPaths[path]!.degree !== "absent");
const absent = Object.entries(systemPaths).flatMap(([path, entry]) =>
  entry.degree === "absent" || entry.isOnlyInContainers ? path : [],
);
const [descriptorFolder, threadFolder] = ["/proc/PID/fd", "/proc/PID/task"];

/** The names in each directory. */
const directories = new Map<string, Set<string>>([
  [descriptorFolder, new Set()],
  [threadFolder, new Set()],
]);
/** The paths below each directory. */
const leaves = new Map<string, string[]>();
for (const leaf of [...present, descriptorFolder, threadFolder]) {
  for (let path = leaf; path !== "/"; path = dirname(path)) {
    const names = directories.get(dirname(path)) ?? new Set();
    directories.set(dirname(path), names.add(basename(path)));
    leaves.set(dirname(path), [...(leaves.get(dirname(path)) ?? []), leaf]);
  }
}

/** Where the volume is mounted. Programs may have files of their own in /etc, so there it is each single file. */
export const systemMountPoints = ["/dev", "/proc", "/sys", ...present.filter((path) => path.startsWith("/etc/"))];

/** The kernel has no files with other characters. A shell looks for such names when it expands a pattern. */
const possiblePath = /^[\w/.:,+@-]+$/;

const processPrefix = /^\/proc\/(\d+)(?:\/task\/(\d+))?(?=\/|$)/;
const processorPrefix = /^(\/sys\/devices\/system\/cpu\/cpu)(0|[1-9]\d*)(?=\/|$)/;
const processorFolder = "/sys/devices/system/cpu/cpuN";

/** The key of a path in the table. The folder of a thread has the files of its process. */
const keyOf = (path: string): string => path.replace(processPrefix, "/proc/PID").replace(processorPrefix, "$1N");

/** Whom a path describes. */
interface Subject {
  readonly process: ProcessState;
  readonly thread: ThreadState;
  readonly cpu: number;
}

const threadsOf = ({ mainThread, threads }: ProcessState): ThreadState[] => [...new Set([mainThread, ...threads])];

/** As on Linux, each thread also has a folder directly in /proc, which is not listed. */
function subjectOf(task: Task, path: string): Subject | undefined {
  const [, pid = task.process.pid, tid = pid] = processPrefix.exec(path) ?? [];
  const find = (process: ProcessState, id: string | number) => threadsOf(process).find((thread) => thread.tid === Number(id));
  const process = task.processes.get(Number(pid)) ?? [...task.processes.values()].find((one) => find(one, pid) !== undefined);
  const thread = process && find(process, tid);
  const cpu = Number(processorPrefix.exec(path)?.[2] ?? 0);
  return thread === undefined || cpu >= task.kernel.cpus ? undefined : { process: process!, thread, cpu };
}

/** A file that passes each write on to the kernel. */
class SettingFile extends ReadOnlyFile {
  onWrite: ((bytes: Buffer) => void) | undefined;

  override write(bytes: Buffer): number {
    if (this.onWrite === undefined) fail("EBADF");
    this.onWrite(bytes);
    return bytes.length;
  }
}

const statusAt = (path: string, mode: number): Status => ({ mode, device: devices.system, inode: inodeOfPath(path) });

export function directoryNode(path: string): Node {
  const status = statusAt(path, S_IFDIR | 0o755);
  return { type: S_IFDIR, status: () => status, open: () => new ReadOnlyFile(path, status) };
}

function linkNode(path: string, target: string, followed?: Node): Node {
  return { type: S_IFLNK, target, followed, status: () => statusAt(path, S_IFLNK | 0o777), open: () => fail("ELOOP") };
}

/** A link in /proc/PID/fd. Opening that of a pipe shares its open file. */
function descriptorNode(path: string, file: OpenFile): Node {
  if (file.path !== undefined) return linkNode(path, file.path);
  const status = file.status();
  const type = typeOf(status);
  const kind = { [S_IFIFO]: "pipe", [S_IFSOCK]: "socket" }[type] ?? "anon_inode";
  const target = file instanceof DiskFile ? `${file.handle.path} (deleted)` : `${kind}:[${status.inode ?? 0}]`;
  function open(_opener: Task, flags: number): OpenFile {
    if (type === S_IFSOCK) fail("ENXIO");
    return file instanceof DiskFile ? file.reopen(flags) : file;
  }
  return linkNode(path, target, { type, file, status: () => status, open });
}

function nodeOf(
  task: Task,
  { process, thread, cpu }: Subject,
  path: string,
  { text, target, device, write }: SystemPath,
): Node | undefined {
  if (target !== undefined) return linkNode(path, target(task, process, thread, cpu));
  if (device !== undefined) {
    const options = device(task, process, thread, cpu);
    return { type: S_IFCHR, status: () => new Device(options).status(), open: (_opener, flags) => new Device(options, flags) };
  }
  if (text === undefined) return undefined;
  const load = () => contentsOf(encodeText(text(task, process, thread, cpu)));
  const mode = write === undefined ? 0o444 : 0o644;
  // As on Linux, the files of the kernel report the size 0.
  const status = (): Status => ({ size: path.startsWith("/etc/") ? load().size : 0, ...statusAt(path, S_IFREG | mode) });
  if (write === undefined) return { type: S_IFREG, status, open: () => new ReadOnlyFile(path, status(), load) };
  const open = (_opener: Task, flags: number): OpenFile => {
    const file = new SettingFile(path, status(), load);
    if ((flags & O_ACCMODE) !== O_RDONLY) file.onWrite = (bytes) => write(task, process, thread, cpu)(bytes);
    return file;
  };
  return { type: S_IFREG, isWritable: true, status, open };
}

function isHidden({ kernel }: Task, entry: SystemPath): boolean {
  return entry.isOnlyInContainers === true && kernel.container === undefined;
}

/** A directory is absent if all paths below it are. */
function isHiddenDirectory(task: Task, key: string): boolean {
  return leaves.get(key)?.every((leaf) => systemPaths[leaf] !== undefined && isHidden(task, systemPaths[leaf])) === true;
}

/** The names that a name in the table stands for. */
function namesOf(task: Task, name: string): string[] {
  if (name === basename(processorFolder)) return processors(task.kernel).map((cpu) => `cpu${cpu}`);
  return name === "PID" ? [...task.processes.keys()].map(String) : [name];
}

export const systemVolume: Volume = {
  magic: PROC_SUPER_MAGIC,

  lookup(task, path) {
    const key = keyOf(path);
    const subject = subjectOf(task, path);
    if (subject === undefined || path.startsWith("/proc/PID") || path.startsWith(processorFolder)) return undefined;
    if (directories.has(key)) return isHiddenDirectory(task, key) ? undefined : directoryNode(path);
    if (dirname(key) !== descriptorFolder) {
      const entry = Object.hasOwn(systemPaths, key) ? systemPaths[key] : undefined;
      return entry === undefined || isHidden(task, entry) ? undefined : nodeOf(task, subject, path, entry);
    }
    const file = /^\d+$/.test(basename(key)) ? subject.process.descriptors.find(Number(basename(key))) : undefined;
    return file && descriptorNode(path, file);
  },

  list(task, path) {
    const key = keyOf(path);
    const process = subjectOf(task, path)?.process;
    if (process === undefined) return [];
    let names = [...(directories.get(key) ?? [])].flatMap((name) => namesOf(task, name));
    if (key === descriptorFolder) names = process.descriptors.numbers.map(String);
    if (key === threadFolder) names = threadsOf(process).map(({ tid }) => String(tid));
    return names.flatMap((name): Listed[] => {
      const node = this.lookup(task, `${path}/${name}`);
      return node === undefined ? [] : [{ name, type: node.type, inode: inodeOfPath(`${path}/${name}`) }];
    });
  },

  onAbsent(task, path) {
    const key = keyOf(path);
    const isGone = subjectOf(task, path) === undefined || key.startsWith(`${descriptorFolder}/`);
    if (isGone || !possiblePath.test(key)) return;
    const { missing, nowMs, container } = task.kernel;
    const isListed = absent.some((prefix) => key === prefix || key.startsWith(`${prefix}/`));
    if (isListed || (container !== undefined && isAbsentInContainers(key)))
      missing.absent.record({ what: `the file ${key.replace("PID", "self")}`, error: "ENOENT", tid: task.tid, atMs: nowMs });
    else missing.record(`the file ${key}`, nowMs, true);
  },
};
