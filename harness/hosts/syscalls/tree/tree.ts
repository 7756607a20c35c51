/** The directory tree of a machine: its disk, with other volumes mounted into it. It resolves paths as path_resolution(7) describes. */

import { basename, dirname } from "node:path/posix";
import { isNameTooLong } from "../../machine/disk/file-system.ts";
import { AT_FDCWD, MAXSYMLINKS, S_IFDIR, S_IFLNK, S_IFREG } from "../abi/files.ts";
import { decodeText } from "../abi/text.ts";
import type { Credentials } from "../container.ts";
import { errorNameOf, fail } from "../failure.ts";
import type { Kernel } from "../kernel.ts";
import { type Listed, typeOf } from "../open-file.ts";
import type { Task, ThreadState } from "../task.ts";
import { DiskVolume, sharedMemoryFolder } from "./disk-volume.ts";
import { noteChange } from "./mount-points.ts";
import { directoryNode, systemMountPoints, systemVolume } from "./system-volume.ts";
import { hashOfName, inodeOfPath, type Node, type Volume } from "./volume.ts";

export interface Resolved {
  /** Absolute, and without symbolic links before its last name. */
  readonly path: string;
  readonly volume: Volume;
  /** Undefined if the directory exists, and has no such name. */
  readonly node: Node | undefined;
  /** False if no volume is mounted below it. */
  readonly mayHaveMounts?: boolean;
}

export interface Existing extends Resolved {
  readonly node: Node;
}

const ownFolder = "/proc/self/";

/** A file in `ownFolder`. Its node generates the text whenever it is opened. */
interface OwnFile {
  readonly name: string;
  /** The thread that it describes. */
  readonly thread: ThreadState;
  readonly resolved: Resolved;
}

const childOf = (directory: string, name: string): string => (directory === "/" ? `/${name}` : `${directory}/${name}`);

/** A part of the kernel. */
export class Tree {
  readonly disk: DiskVolume;
  readonly sharedMemory: DiskVolume;
  /** Called with each path that a program has looked for and not found. */
  onAbsent: ((path: string) => void) | undefined;
  private readonly kernel: Kernel;
  /** In a container: who has resolved the latest path, and so owns a file that is created there. */
  private caller: Credentials | undefined;
  /** The last such file that each task has resolved. Servers read their memory use there at each tick. */
  private readonly ownFiles = new WeakMap<Task, OwnFile>();
  private readonly mounts = new Map<string, Volume>();
  /** The directories above mount points, with the names that lead to these. They exist even if the disk lacks them. */
  private readonly implied = new Map<string, Set<string>>();

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.disk = DiskVolume.ofMachine(kernel);
    this.sharedMemory = DiskVolume.inMemory(kernel);
    const { container } = kernel;
    for (const path of systemMountPoints)
      if (container === undefined || !path.startsWith("/etc/")) this.mount(path, systemVolume);
    for (const [i, mount] of container?.mounts.entries() ?? []) this.mount(mount.target, DiskVolume.ofMount(kernel, mount, i));
    this.mount(sharedMemoryFolder, this.sharedMemory);
  }

  mount(at: string, volume: Volume): void {
    this.mounts.set(at, volume);
    for (let path = at; path !== "/"; path = dirname(path)) {
      const names = this.implied.get(dirname(path)) ?? new Set();
      this.implied.set(dirname(path), names.add(basename(path)));
    }
  }

  /**
   * `directory`: the descriptor that a relative path starts from, or AT_FDCWD. `follows`: whether a symbolic link at the end is followed.
   * @throws Failure ENOENT, ENOTDIR, ELOOP or ENAMETOOLONG, and with `createsFile` EISDIR if a slash follows the last name
   */
  resolve(task: Task, directory: number, name: string, follows: boolean, createsFile = false): Resolved {
    if (name === "") fail("ENOENT");
    this.caller = task.process.credentials;
    if (!name.startsWith(ownFolder)) return this.walk(task, directory, name, follows, createsFile);
    const known = this.ownFiles.get(task);
    if (known?.name === name && known.thread === task.process.mainThread) return known.resolved;
    const resolved = this.walk(task, directory, name, follows, createsFile);
    const isDirect = resolved.path === `/proc/${task.process.pid}/${name.slice(ownFolder.length)}`;
    // A link can change, and so can the subfolders for descriptors and threads.
    if (isDirect && resolved.node?.type === S_IFREG && !name.includes("/", ownFolder.length))
      this.ownFiles.set(task, { name, thread: task.process.mainThread, resolved });
    return resolved;
  }

  private walk(task: Task, directory: number, name: string, follows: boolean, createsFile: boolean): Resolved {
    const wanted = name.startsWith("/") ? name : `${this.startOf(task, directory)}/${name}`;
    let needsDirectory = name.endsWith("/");
    const left = wanted.split("/").reverse();
    const root: Resolved = { path: "/", volume: this.disk, node: this.disk.lookup(task, "/") };
    const parents: Resolved[] = [];
    let at = root;
    let links = 0;
    for (let next = left.pop(); next !== undefined; next = left.pop()) {
      if (next === "") continue;
      if (at.node === undefined) this.failAbsent(task, at.volume, [at.path, next, ...left.reverse()].join("/"));
      if (at.node.type !== S_IFDIR) fail("ENOTDIR");
      if (next === ".") continue;
      if (next === "..") {
        at = parents.pop() ?? root;
        continue;
      }
      const isLast = left.every((one) => one === "");
      if (isLast && needsDirectory && createsFile) fail("EISDIR");
      const child = this.lookup(task, at, next);
      if (child.node?.type !== S_IFLNK || (isLast && !follows && !needsDirectory)) {
        parents.push(at);
        at = child;
        continue;
      }
      links++;
      if (links > MAXSYMLINKS) fail("ELOOP");
      const { target = "", followed } = child.node;
      if (followed !== undefined) {
        at = { ...child, node: followed };
        continue;
      }
      if (isLast && target.endsWith("/")) needsDirectory = true;
      left.push(...target.split("/").reverse());
      if (target.startsWith("/")) {
        at = root;
        parents.length = 0;
      }
    }
    if (needsDirectory && at.node !== undefined && at.node.type !== S_IFDIR) fail("ENOTDIR");
    return at;
  }

  /** Like `resolve`, for a path that must exist. */
  find(task: Task, directory: number, name: string, follows: boolean): Existing {
    return this.existing(task, this.resolve(task, directory, name, follows));
  }

  /** @throws Failure ENOENT */
  existing(task: Task, resolved: Resolved): Existing {
    if (resolved.node === undefined) this.failAbsent(task, resolved.volume, resolved.path);
    return resolved as Existing;
  }

  /** The volume on which a program may create, change or remove this path. @throws Failure EROFS */
  writable({ path, volume }: Resolved): DiskVolume {
    if (!(volume instanceof DiskVolume) || this.kernel.container?.isReadOnly(path) === true) return fail("EROFS");
    noteChange(this.kernel, path);
    volume.fileSystem.files.creator = this.caller && { uid: this.caller.uid[1], gid: this.caller.gid[1] };
    if (volume === this.disk || (volume.isBound && !this.mounts.has(path))) this.materialize(volume, dirname(path));
    return volume;
  }

  /** Whether a volume is mounted at this path or below it. */
  hasMounts(path: string): boolean {
    return this.mounts.has(path) || this.implied.has(path);
  }

  /** The entries of a directory. Like ext4, it orders them by a hash of their names, which here follows the seed. */
  list(task: Task, path: string): Listed[] {
    const directory = this.find(task, AT_FDCWD, path, true);
    const byName = new Map(directory.volume.list(task, path).map((entry) => [entry.name, entry]));
    const { secret } = this.kernel;
    for (const name of this.implied.get(path) ?? []) {
      const { node } = this.lookup(task, directory, name);
      if (node !== undefined) byName.set(name, { name, type: node.type, inode: inodeOfPath(childOf(path, name)) });
    }
    const entries = [...byName.values()];
    // Real files are sorted, so that finding a class or a plug-in does not depend on the seed.
    if (!(directory.volume instanceof DiskVolume)) entries.sort((a, b) => (a.name < b.name ? -1 : 1));
    else entries.sort((a, b) => hashOfName(a.name, secret) - hashOfName(b.name, secret));
    const dot = (name: string): Listed => {
      const { inode = 1 } = this.find(task, AT_FDCWD, `${path}/${name}`, true).node.status();
      return { name, type: S_IFDIR, inode };
    };
    return [dot("."), dot(".."), ...entries];
  }

  private lookup(task: Task, parent: Resolved, name: string): Resolved {
    if (isNameTooLong(name)) fail("ENAMETOOLONG");
    const path = childOf(parent.path, name);
    const isNearMounts = parent.mayHaveMounts !== false;
    const mounted = isNearMounts ? this.mounts.get(path) : undefined;
    const volume = mounted ?? parent.volume;
    const mayHaveMounts = isNearMounts && this.implied.has(path);
    const child = mounted === undefined ? parent.node?.child : undefined;
    let node: Node | undefined;
    if (child !== undefined) node = child(name, path) ?? (mayHaveMounts ? directoryNode(path) : undefined);
    else node = mayHaveMounts ? this.lookupImplied(task, volume, path) : volume.lookup(task, path);
    return { path, volume, node, mayHaveMounts };
  }

  /** Linux keeps the directories above a mount point in memory, so a read error of the disk hides no other volume. */
  private lookupImplied(task: Task, volume: Volume, path: string): Node {
    try {
      return volume.lookup(task, path) ?? directoryNode(path);
    } catch (thrown) {
      if (errorNameOf(thrown) !== "EIO") throw thrown;
      return directoryNode(path);
    }
  }

  private startOf(task: Task, directory: number): string {
    if (directory === AT_FDCWD) return task.process.directory;
    const { file } = task.descriptors.descriptor(directory);
    if (typeOf(file.status()) !== S_IFDIR) fail("ENOTDIR");
    return file.path ?? fail("ENOENT");
  }

  private failAbsent(task: Task, volume: Volume, path: string): never {
    volume.onAbsent?.(task, path);
    this.onAbsent?.(path);
    return fail("ENOENT");
  }

  /** Creates a directory on the disk that so far only a mount point has implied. */
  private materialize(volume: DiskVolume, path: string): void {
    const { files } = volume.fileSystem;
    if (!this.implied.has(path) || files.find(files.split(volume.onDisk(path))) !== undefined) return;
    this.materialize(volume, dirname(path));
    volume.fileSystem.createDirectory(volume.onDisk(path));
  }
}

/** The path that a call has passed at this address. */
export const pathAt = ({ memory }: Task, at: number): string => decodeText(memory.readText(at));
