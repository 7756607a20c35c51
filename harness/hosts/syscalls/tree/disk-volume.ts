/** The volumes that programs can change: the simulated disk, and /dev/shm. */

import { isWithin } from "../../common/paths.ts";
import { FileSystem } from "../../machine/disk/file-system.ts";
import { Files } from "../../machine/disk/files.ts";
import { type Entry, makeImage } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import { EXT4_SUPER_MAGIC, O_EXCL, O_PATH, S_IFIFO, S_IFSOCK, TMPFS_MAGIC } from "../abi/files.ts";
import type { ContainerMount } from "../container.ts";
import { fail } from "../failure.ts";
import { type Disk, DiskFile, statusOnDisk, typeOfEntry } from "../files/disk-file.ts";
import { placeOf, Watches } from "../files/watches.ts";
import type { Kernel } from "../kernel.ts";
import type { Listed } from "../open-file.ts";
import { Fifos } from "../pipes.ts";
import type { Task } from "../task.ts";
import { devices, type Node, type Volume } from "./volume.ts";

export const sharedMemoryFolder = "/dev/shm";

export class DiskVolume implements Volume, Disk {
  readonly fileSystem: FileSystem;
  readonly isVolatile: boolean;
  readonly changedModes = new Map<string, number>();
  readonly device: number;
  readonly name: string;
  private readonly kernel: Kernel;
  private readonly binding: { readonly source: string; readonly target: string } | undefined;

  /** One without a `diskName` is only in memory. */
  private constructor(kernel: Kernel, { files, target, source, diskName, isTmpfs }: ContainerMount, device: number) {
    this.kernel = kernel;
    this.fileSystem = new FileSystem(files);
    this.isVolatile = diskName === undefined || isTmpfs === true;
    this.device = device;
    this.name = diskName ?? `${kernel.host.id} ${device}`;
    this.binding = source === undefined ? undefined : { source, target: target === "/" ? "" : target };
  }

  /** `index`: its place among the mounts of the container. */
  static ofMount(kernel: Kernel, mount: ContainerMount, index: number): DiskVolume {
    return new DiskVolume(kernel, mount, devices.firstMount + index);
  }

  static ofMachine(kernel: Kernel): DiskVolume {
    const { host, container } = kernel;
    const root = { files: host.files, target: "/", diskName: host.id, ...(container?.root && { source: container.root }) };
    return new DiskVolume(kernel, root, devices.disk);
  }

  /** The volume at `sharedMemoryFolder`, which ends with the kernel or its pod. */
  static inMemory(kernel: Kernel): DiskVolume {
    const files =
      kernel.container?.sandbox?.sharedMemory ??
      new Files(memoryDisk(), "/", () => kernel.clock.wallMs, makeImage([sharedMemoryFolder]));
    return new DiskVolume(kernel, { files, target: sharedMemoryFolder }, devices.memory);
  }

  /** Whether it shows a folder of its files under another path. */
  get isBound(): boolean {
    return this.binding !== undefined;
  }

  onDisk(path: string): string {
    const { binding } = this;
    return binding === undefined ? path : binding.source + path.slice(binding.target.length);
  }

  inTree(pathOnDisk: string): string | undefined {
    const { binding } = this;
    if (binding === undefined) return pathOnDisk;
    return isWithin(pathOnDisk, binding.source) ? binding.target + pathOnDisk.slice(binding.source.length) || "/" : undefined;
  }

  get magic(): number {
    return this.isVolatile ? TMPFS_MAGIC : EXT4_SUPER_MAGIC;
  }

  deviceAt(path: string): number {
    const { container } = this.kernel;
    if (this.device !== devices.disk || container === undefined) return this.device;
    const isMounted = container.mountPoints.some(({ target }) => isWithin(path, target));
    return isMounted ? devices.mounted : this.device;
  }

  lookup(_task: Task, path: string): Node | undefined {
    const { files } = this.fileSystem;
    const entry = files.find(files.split(this.onDisk(path)), false);
    return entry && this.nodeOf(entry, path, path === "/");
  }

  /** `isSafePath`: whether the directories above it all belong to the image, so that reading them again could not fail. */
  private nodeOf(entry: Entry, path: string, isSafePath: boolean): Node {
    const { files } = this.fileSystem;
    const type = typeOfEntry(entry);
    const child: Node["child"] = (name, childPath) => {
      const found = files.findIn(entry, name);
      return found && this.nodeOf(found, childPath, true);
    };
    const status = () => statusOnDisk(this, path, this.fileSystem.statusOf(entry));
    return {
      type,
      target: entry.to,
      key: type === S_IFSOCK ? `${this.name} ${entry.id}` : undefined,
      child: isSafePath && files.isImageDirectory(entry) ? child : undefined,
      status,
      open: (_opener, flags) => {
        const isPathOnly = (flags & O_PATH) !== 0;
        if (type === S_IFIFO && !isPathOnly) return this.kernel.part(Fifos).open(status(), flags);
        if (type === S_IFSOCK && !isPathOnly) fail("ENXIO");
        return new DiskFile(this.kernel, this, entry, path, flags);
      },
    };
  }

  /** Creates a file under a name that is not in use. `flags`: those of open(2). */
  create(path: string, flags: number, mode: number): DiskFile {
    const entry = this.fileSystem.files.create(this.onDisk(path), "file", mode);
    this.kernel.part(Watches).onCreate(placeOf(this, path));
    return new DiskFile(this.kernel, this, entry, path, flags);
  }

  /** Creates a file without a name in a directory, as O_TMPFILE does. */
  createUnnamed(directory: string, flags: number, mode: number): DiskFile {
    const file = new DiskFile(
      this.kernel,
      this,
      this.fileSystem.files.createUnnamed(this.onDisk(directory), mode),
      directory,
      flags,
    );
    file.isLinkable = (flags & O_EXCL) === 0;
    return file;
  }

  list(_task: Task, path: string): readonly Listed[] {
    const { files } = this.fileSystem;
    const pathOnDisk = this.onDisk(path);
    const directory = files.find(files.split(pathOnDisk));
    if (directory === undefined) return [];
    const names = files.names(directory);
    const entries = this.fileSystem.list({ entry: directory, path: pathOnDisk }).slice(2);
    return entries.map(({ name, inode }) => ({ name, inode, type: typeOfEntry(names[name]!) }));
  }

  onAbsent({ kernel }: Task, path: string): void {
    if (kernel.container === undefined && path.startsWith("/etc/")) kernel.missing.recordAbsentPath(path);
  }
}
