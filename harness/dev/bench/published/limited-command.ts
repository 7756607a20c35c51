/** Runs a command of seedquake, and interrupts it when it has used a given CPU time with all its processes. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import type { TimedCommand } from "../servers/timed-command.ts";

/** The scenarios are not compiled, so a script in dist/ takes them from the sources. */
export const checkout = join(import.meta.dirname.replace(/dist[\\/](?=harness[\\/]dev)/, ""), "../../../..");

/** Linux's USER_HZ. */
const ticksPerSecond = 100;

function childrenOf(pid: number): number[] {
  const lists = readdirSync(`/proc/${pid}/task`).map((task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8"));
  return lists.flatMap((list) => list.match(/\d+/g) ?? []).map(Number);
}

/** With its descendants, also those that have exited and were waited for. */
function cpuSecondsOf(pid: number): number {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
    return childrenOf(pid).reduce((sum, child) => sum + cpuSecondsOf(child), ticks / ticksPerSecond);
  } catch {
    // It has just exited, and its parent's count has its time.
    return 0;
  }
}

/** A command that has not begun its runs, or has written its reports, does not catch SIGINT. */
function interrupt(pid: number): void {
  const caught = /^SigCgt:\s*(\w+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1];
  if ((BigInt(`0x${caught}`) & (1n << BigInt(constants.signals.SIGINT - 1))) !== 0n) process.kill(pid, "SIGINT");
}

/** An interrupted command finishes its current run and writes its reports, so it takes a little more than `maxCpuSeconds`. */
export async function runLimited(
  folder: string,
  args: readonly string[],
  maxCpuSeconds: number,
): Promise<Omit<TimedCommand, "elapsedSeconds">> {
  const command = [process.execPath, join(checkout, "dist/harness/cli.js"), ...args];
  const env = { ...process.env, LC_ALL: "C", TIMEFORMAT: "%U %S" };
  const shell = spawn("bash", ["-c", 'time "$@" 2>&1', "-", ...command], { cwd: folder, env, stdio: ["ignore", "pipe", "pipe"] });
  let [output, times, seenSeconds, isInterrupted] = ["", "", 0, false];
  shell.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  shell.stderr.setEncoding("utf8").on("data", (text: string) => {
    times += text;
  });
  const timer = setInterval(() => {
    seenSeconds = Math.max(seenSeconds, cpuSecondsOf(shell.pid!));
    if (isInterrupted || seenSeconds < maxCpuSeconds) return;
    isInterrupted = true;
    for (const pid of childrenOf(shell.pid!)) interrupt(pid);
  }, 1_000);
  shell.on("exit", () => clearInterval(timer));
  const [status] = (await once(shell, "close")) as [number | null];
  const [user, system] = times.trim().split("\n").at(-1)!.split(" ").map(Number);
  // The shell's figure lacks the processes that nobody has waited for.
  return { status, output, cpuSeconds: Math.max(seenSeconds, user! + system!) };
}
