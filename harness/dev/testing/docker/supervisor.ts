/**
 * supervisor.js FOLDER TREE GROUP: runs the engine in new namespaces until standard input closes,
 * and then removes its cgroup and its folder. The input also closes if the parent gets SIGKILL.
 */

import { spawn } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { cgroupOf, namespaces } from "./namespaces.ts";

const args = process.argv.slice(2);
const folder = args[0]!;
const cgroup = cgroupOf(folder);

function removeCgroup(path: string): void {
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.isDirectory()) removeCgroup(join(path, entry.name));
  }
  rmdirSync(path);
}

/** When the first process ends, the kernel kills the others, and releases their mounts and loop devices. */
async function runEngine(): Promise<void> {
  const init = [process.execPath, join(import.meta.dirname, "init.js"), ...args];
  const enterCgroup = ["-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', cgroup];
  const child = spawn("sh", [...enterCgroup, "unshare", ...namespaces, "--kill-child", ...init], {
    stdio: ["pipe", "inherit", "inherit"],
  });
  const stop = (): void => void child.stdin.destroy();
  process.stdin.on("close", stop).resume();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, stop);
  await new Promise((resolve) => child.on("close", resolve));
  while (readFileSync(join(cgroup, "cgroup.events"), "utf8").includes("populated 1")) await sleep(20);
}

try {
  mkdirSync(cgroup);
  await runEngine();
  removeCgroup(cgroup);
} finally {
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}
process.exit();
