/** The mounts as programs see them: which one has a path, and their lists in /proc. See proc_pid_mountinfo(5). */

import { isWithin } from "../../common/paths.ts";
import type { MountPoint } from "../container.ts";
import type { Kernel } from "../kernel.ts";
import { sharedMemoryFolder } from "./disk-volume.ts";
import { devices } from "./volume.ts";

/** The mount of a container that has this path. Undefined for its root, and outside a container. */
export function mountOf({ container }: Kernel, path: string): MountPoint | undefined {
  return container?.mountPoints.find(({ target }) => isWithin(path, target));
}

/** Whether a container has a mount at exactly this path. */
export function isMountPoint(kernel: Kernel, path: string): boolean {
  return mountOf(kernel, path)?.target === path;
}

/** A program is about to create, change or remove this path. */
export function noteChange(kernel: Kernel, path: string): void {
  const mount = mountOf(kernel, path);
  if (mount !== undefined && mount.isTmpfs !== true) kernel.host.ctx.noteDiskUse("volume");
}

const rootId = 1;
/** The lower ones belong to the mounts that every machine has. */
const firstId = 5;

const accessOf = (isReadOnly: boolean): string => `${isReadOnly ? "ro" : "rw"},relatime`;

function rootAccessOf({ container }: Kernel): string {
  return accessOf(container?.isReadOnly("/") === true);
}

/** The kernel writes the characters that separate its fields in octal. */
function escaped(path: string): string {
  return path.replace(/[ \t\n\\]/g, (one) => `\\${one.charCodeAt(0).toString(8).padStart(3, "0")}`);
}

interface Row {
  readonly id: number;
  readonly parentId: number;
  readonly device: number;
  readonly path: string;
  readonly access: string;
  readonly type: string;
  readonly source: string;
}

/** The mounts of a container, each after the one that contains it. */
function rowsOf({ container }: Kernel): Row[] {
  if (container === undefined) return [];
  const points = container.mountPoints.filter(({ target }) => target !== sharedMemoryFolder).reverse();
  return points.map(({ target, isReadOnly, isTmpfs }, i) => {
    const parent = points.slice(0, i).findLastIndex((outer) => isWithin(target, outer.target));
    const index = container.mounts.findLastIndex((mount) => mount.target === target);
    const isInMemory = isTmpfs === true || container.mounts[index]?.isTmpfs === true;
    return {
      id: firstId + i,
      parentId: parent < 0 ? rootId : firstId + parent,
      device: index < 0 ? devices.mounted : devices.firstMount + index,
      path: escaped(target),
      access: accessOf(isReadOnly),
      type: isInMemory ? "tmpfs" : "ext4",
      source: isInMemory ? "tmpfs" : "/dev/vdb",
    };
  });
}

/** The lines of /proc/mounts. */
export function mountLines(kernel: Kernel): string[] {
  return [
    `/dev/vda / ext4 ${rootAccessOf(kernel)} 0 0`,
    "proc /proc proc rw 0 0",
    "sysfs /sys sysfs ro 0 0",
    "tmpfs /dev/shm tmpfs rw 0 0",
    ...(kernel.container !== undefined ? ["cgroup /sys/fs/cgroup cgroup2 ro 0 0"] : []),
    ...rowsOf(kernel).map(({ source, path, type, access }) => `${source} ${path} ${type} ${access} 0 0`),
  ];
}

/** The lines of /proc/PID/mountinfo. */
export function mountInfoLines(kernel: Kernel): string[] {
  const lineOf = ({ id, parentId, device, path, access, type, source }: Row): string =>
    `${id} ${parentId} 0:${device} / ${path} ${access} - ${type} ${source} rw`;
  return [
    `1 1 0:1 / / ${rootAccessOf(kernel)} - ext4 /dev/vda rw`,
    "2 1 0:3 / /proc rw - proc proc rw",
    "3 1 0:4 / /dev/shm rw - tmpfs tmpfs rw",
    ...(kernel.container !== undefined ? ["4 1 0:5 / /sys/fs/cgroup ro - cgroup2 cgroup rw"] : []),
    ...rowsOf(kernel).map(lineOf),
  ];
}
