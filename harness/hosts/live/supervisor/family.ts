/** Reads a process and its descendants from /proc. Without /proc, the process group is used instead. */

import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { orElse } from "../../../text/or-else.ts";

const list = (path: string): string[] => orElse(() => readdirSync(path), []);
const text = (path: string): string => orElse(() => readFileSync(path, "latin1"), "");

/** The process and all its descendants, also those in a session of their own, as PostgreSQL's are. */
export function familyOf(pid: number): number[] {
  const children = list(`/proc/${pid}/task`).flatMap((task) => text(`/proc/${pid}/task/${task}/children`).match(/\d+/g) ?? []);
  return [pid, ...children.flatMap((child) => familyOf(Number(child)))];
}

/** Whether the thread is running, is ready to run, or waits for the disk. */
export function isRunnable(pid: number, thread: string | number): boolean {
  return /\) [RD] [^)]*$/.test(text(`/proc/${pid}/task/${thread}/stat`));
}

/** Returns a function that tells whether any thread of these processes is runnable. It is polled, so it first tries the one that last was. */
export function watchThreads(pidsOf: () => readonly number[]): () => boolean {
  let last: readonly [pid: number, thread: string] | undefined;
  return () => {
    if (last !== undefined && isRunnable(...last)) return true;
    return pidsOf().some((pid) => {
      const thread = list(`/proc/${pid}/task`).find((one) => isRunnable(pid, one));
      last = thread === undefined ? undefined : [pid, thread];
      return thread !== undefined;
    });
  };
}

/** The CPU time of the process and of its children that have ended, in ms. */
export function cpuMsOf(pid: number): number {
  const ticks = text(`/proc/${pid}/stat`)
    .replace(/^.*\) /s, "")
    .split(" ")
    .slice(11, 15);
  return 10 * ticks.reduce((sum, count) => sum + Number(count), 0);
}

/** The CPU time of this process and of all its descendants, running or ended, in ms. Without /proc, that of this process alone. */
export function totalCpuMs(): number {
  const { user, system } = process.cpuUsage();
  const ofFamily = familyOf(process.pid).reduce((sum, pid) => sum + cpuMsOf(pid), 0);
  return Math.max(ofFamily, Math.round((user + system) / 1_000));
}

export function signal(pid: number, name: NodeJS.Signals): void {
  orElse(() => process.kill(pid, name), false);
}

/** `pid` leads its process group. */
export function signalFamily(pid: number, name: NodeJS.Signals): void {
  // Stopped first, so that it starts no child that would be missed.
  if (name !== "SIGCONT") signal(-pid, "SIGSTOP");
  for (const one of [...familyOf(pid), -pid]) signal(one, name);
}

/** The processes that have inherited this entry of the environment. A daemon that has left its family still has it. */
export function heirsOf(entry: string): number[] {
  return list("/proc")
    .filter((name) => /^\d+$/.test(name) && text(`/proc/${name}/environ`).split("\0").includes(entry))
    .map(Number);
}

/** What the descriptors of a process lead to. In a container, root may see that only under the ids of the process's owner. */
function descriptorsOf(pid: number): string[] {
  const read = (): string[] => list(`/proc/${pid}/fd`).flatMap((fd) => orElse(() => [readlinkSync(`/proc/${pid}/fd/${fd}`)], []));
  const targets = read();
  if (targets.length > 0 || process.geteuid?.() !== 0) return targets;
  const owner = orElse(() => statSync(`/proc/${pid}`), undefined);
  if (owner === undefined || owner.uid === 0) return targets;
  const group = process.getegid!();
  try {
    process.setegid!(owner.gid);
    process.seteuid!(owner.uid);
    return read();
  } finally {
    process.seteuid!(0);
    process.setegid!(group);
  }
}

/** Which of these processes, or of their descendants, has connected from the one port to the other. */
export function diallerAmong(pids: readonly number[], fromPort: number, toPort: number): number | undefined {
  const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, "0");
  const row = new RegExp(`:${hex(fromPort)} [\\dA-F]+:${hex(toPort)} (?:\\S+ +){6}([1-9]\\d*)`);
  // Java connects to IPv4 addresses from IPv6 sockets.
  const inode = (row.exec(text("/proc/net/tcp")) ?? row.exec(text("/proc/net/tcp6")))?.[1];
  if (inode === undefined) return undefined;
  const holds = (pid: number): boolean => descriptorsOf(pid).includes(`socket:[${inode}]`);
  return pids.find(holds) ?? pids.find((pid) => familyOf(pid).slice(1).some(holds));
}
