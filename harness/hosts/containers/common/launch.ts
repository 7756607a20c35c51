/** Describes a container to the simulated kernel. */

import { dirname } from "node:path/posix";
import { isWithin } from "../../common/paths.ts";
import { Files } from "../../machine/disk/files.ts";
import { type Image, makeImage } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { Container, ContainerMount, MountPoint } from "../../syscalls/container.ts";
import type { ContainerSpec } from "./spec.ts";

/** Where the files of one container are. */
export interface Placement extends Pick<Container, "root" | "names" | "isStopped" | "sandbox" | "otherLocks" | "hasQuickSyncs"> {
  /** Its mounts that are not simply a part of its tree. */
  readonly mounts: readonly ContainerMount[];
}

const filesInMemory = (image: Image, host: ProcessHost): Files => new Files(memoryDisk(), "/", () => host.now(), image);

/** An empty folder in memory. */
export function tmpfsAt(target: string, host: ProcessHost): ContainerMount {
  const files = filesInMemory(makeImage([dirname(target)]), host);
  files.create(target, "directory", 0o1777);
  return { target, files };
}

/** A file in memory, such as the /etc/hosts that an engine writes for one address. */
export function fileAt(target: string, lines: readonly string[], host: ProcessHost): ContainerMount {
  const image = makeImage([], [[target, Buffer.from(`${lines.join("\n")}\n`)]]);
  return { target, files: filesInMemory(image, host) };
}

/** Every engine mounts these into its containers. */
const engineFiles = ["/etc/resolv.conf", "/etc/hostname", "/etc/hosts"];

function mountPointsOf({ mounts, hasReadOnlyRoot }: ContainerSpec): MountPoint[] {
  const ofEngine = engineFiles
    .filter((path) => !mounts.some(({ target }) => target === path))
    .map((target) => ({ target, isReadOnly: hasReadOnlyRoot }));
  const own = mounts.filter(({ isImplied }) => isImplied !== true);
  return [...own, ...ofEngine].sort((a, b) => b.target.length - a.target.length);
}

export function containerOf(spec: ContainerSpec, host: ProcessHost, placement: Placement): Container {
  const { root } = placement;
  const temporary = spec.mounts.flatMap(({ isTmpfs, target }) => (isTmpfs ? tmpfsAt(target, host) : []));
  const foreign = [...placement.mounts, ...temporary];
  const isCovered = (path: string): boolean =>
    foreign.some(({ target }) => isWithin(path, target)) && !foreign.some(({ target }) => target === path);
  const inner = spec.mounts.flatMap(({ target }) =>
    isCovered(target) ? { target, files: host.files, diskName: host.id, ...(root && { source: root + target }) } : [],
  );
  const ofKernel = ["/dev", "/proc"].map((target) => ({ target, isReadOnly: false }));
  const deepestFirst = [...spec.mounts, ...ofKernel].sort((a, b) => b.target.length - a.target.length);
  return {
    ...spec.startup,
    ...placement,
    directory: spec.tree.resolve(spec.startup.directory),
    mounts: [...foreign, ...inner],
    mountPoints: mountPointsOf(spec),
    isMounted: (path) => spec.mounts.some(({ target }) => isWithin(path, target)),
    isReadOnly: (path) => deepestFirst.find(({ target }) => isWithin(path, target))?.isReadOnly ?? spec.hasReadOnlyRoot,
  };
}
