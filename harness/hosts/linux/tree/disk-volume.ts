/** The volumes that programs can change: the simulated disk, and /dev/shm. */

import { FileSystem } from "../../machine/disk/file-system.ts";
import { Files } from "../../machine/disk/files.ts";
import { type Entry, makeImage } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import { EXT4_SUPER_MAGIC, O_EXCL, O_PATH, S_IFIFO, S_IFSOCK, TMPFS_MAGIC } from "../abi/files.ts";
import type { ContainerMount } from "../container.ts";
import { fail } from "../failure.ts";
import { type Disk, DiskFile, statusOnDisk, typeOfEntry } from "../files/disk-file.ts";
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

  /** One without a `name` is only in memory. */
  private constructor(kernel: Kernel, files: Files, device: number, name?: string) {
    this.kernel = kernel;
    this.fileSystem = new FileSystem(files);
    this.isVolatile = name === undefined;
    this.device = device;
    this.name = name ?? `${kernel.host.id} ${device}`;
  }

  /** `index`: its place among the mounts of the container. */
  static ofMount(kernel: Kernel, { files, diskName }: ContainerMount, index: number): DiskVolume {
    return new DiskVolume(kernel, files, devices.firstMount + index, diskName);
  }

  static ofMachine(kernel: Kernel): DiskVolume {
    return new DiskVolume(kernel, kernel.host.files, devices.disk, kernel.host.id);
  }

  /** An empty volume at `sharedMemoryFolder`, which ends with the kernel. */
  static inMemory(kernel: Kernel): DiskVolume {
    const files = new Files(memoryDisk(), "/", () => kernel.clock.wallMs, makeImage([sharedMemoryFolder]));
    return new DiskVolume(kernel, files, devices.memory);
  }

  get magic(): number {
    return this.isVolatile ? TMPFS_MAGIC : EXT4_SUPER_MAGIC;
  }

  deviceAt(path: string): number {
    return this.device === devices.disk && this.kernel.container?.isMounted(path) === true ? devices.mounted : this.device;
  }

  lookup(_task: Task, path: string): Node | undefined {
    const { files } = this.fileSystem;
    const entry = files.find(files.split(path), false);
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
    return new DiskFile(this.kernel, this, this.fileSystem.files.create(path, "file", mode), path, flags);
  }

  /** Creates a file without a name in a directory, as O_TMPFILE does. */
  createUnnamed(directory: string, flags: number, mode: number): DiskFile {
    const file = new DiskFile(this.kernel, this, this.fileSystem.files.createUnnamed(directory, mode), directory, flags);
    file.isLinkable = (flags & O_EXCL) === 0;
    return file;
  }

  list(_task: Task, path: string): readonly Listed[] {
    const { files } = this.fileSystem;
    const directory = files.find(files.split(path));
    if (directory === undefined) return [];
    const names = files.names(directory);
    const entries = this.fileSystem.list({ entry: directory, path }).slice(2);
    return entries.map(({ name, inode }) => ({ name, inode, type: typeOfEntry(names[name]!) }));
  }

  onAbsent({ kernel }: Task, path: string): void {
    if (kernel.container === undefined && path.startsWith("/etc/")) kernel.missing.recordAbsentPath(path);
  }
}
