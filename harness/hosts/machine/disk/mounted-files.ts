/** A folder of a disk that belongs to another machine or to none, as one machine has mounted it. */

import type { Disk } from "../../../protocol.ts";
import { Files } from "./files.ts";
import type { Entry, Image } from "./image.ts";

export interface MountOptions {
  readonly disk: Disk;
  readonly image: Image;
  /** The folder on that disk, and where it is mounted. */
  readonly source: string;
  readonly target: string;
  /** See FilesOptions. */
  readonly guest: string;
}

/** Its paths are those of the mounting machine, and have no symbolic links before the last name. */
export class MountedFiles extends Files {
  private readonly mount: MountOptions;

  constructor(mount: MountOptions, now: () => number) {
    super(mount.disk, "/", now, mount.image, { guest: mount.guest });
    this.mount = mount;
  }

  override split(path: string): string[] {
    const names = super.split(path);
    const target = super.split(this.mount.target);
    const isInside = target.every((name, i) => names[i] === name);
    return isInside ? [...super.split(this.mount.source), ...names.slice(target.length)] : [];
  }

  override realPath(path: string): string {
    return `/${super.split(path).join("/")}`;
  }

  override pathsOf(entry: Entry, directory = this.must(this.mount.target), prefix = this.mount.target): string[] {
    return super.pathsOf(entry, directory, prefix);
  }
}
