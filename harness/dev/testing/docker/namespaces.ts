/** The namespaces and the cgroup that confine the Docker engine for tests. */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { treeFolder } from "./tree.ts";

/** These options mean the same to `unshare` and to `nsenter`. */
export const namespaces: readonly string[] = ["--net", "--mount", "--pid", "--cgroup", "--uts", "--ipc"];

function ownCgroup(): string | undefined {
  const root = /^\S+ (\S+) cgroup2 rw/m.exec(readFileSync("/proc/mounts", "utf8"))?.[1];
  const path = /^0::(.*)/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  return root === undefined || path === undefined ? undefined : join(root, path);
}

/** Returns the cgroup of the engine with this folder. It is below our own, whose limits still apply. */
export function cgroupOf(folder: string): string {
  return join(ownCgroup()!, basename(folder));
}

/** Returns why no engine can run on this computer, or undefined if one can. */
export function whyNoEngine(): string | undefined {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return "it needs root on Linux";
  if (spawnSync("unshare", [...namespaces, "--fork", "true"]).status !== 0) return "`unshare` cannot create namespaces";
  if (ownCgroup() === undefined) return "no cgroup2 file system is mounted for writing";
  if (!existsSync(treeFolder()) && spawnSync("mmdebstrap", ["--version"]).status !== 0) return "mmdebstrap is not installed";
  return undefined;
}
