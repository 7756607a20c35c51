/** Runs a command of seedquake, and interrupts it after a given time. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";

/** The scenarios are not compiled, so a script in dist/ takes them from the sources. */
export const checkout = join(import.meta.dirname.replace(/dist[\\/](?=harness[\\/]dev)/, ""), "../../../..");

export interface LimitedCommand {
  readonly status: number | null;
  readonly output: string;
  /**
   * The elapsed time. On one processor that nothing else uses, it is the CPU time. The figures of `time` would be too low, because nobody
   * waits for the processes in which executables run.
   */
  readonly seconds: number;
}

/** A command that has not begun its runs, or has written its reports, does not catch SIGINT. */
function interrupt(pid: number): void {
  const caught = /^SigCgt:\s*(\w+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1];
  if ((BigInt(`0x${caught}`) & (1n << BigInt(constants.signals.SIGINT - 1))) !== 0n) process.kill(pid, "SIGINT");
}

/** An interrupted command finishes its current run and writes its reports, so it takes a little more than `maxSeconds`. */
export async function runLimited(folder: string, args: readonly string[], maxSeconds: number): Promise<LimitedCommand> {
  const beganMs = performance.now();
  const command = [join(checkout, "dist/harness/cli.js"), ...args];
  const child = spawn(process.execPath, command, { cwd: folder, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
  const timer = Number.isFinite(maxSeconds) ? setTimeout(() => interrupt(child.pid!), 1_000 * maxSeconds) : undefined;
  child.on("exit", () => clearTimeout(timer));
  const [status] = (await once(child, "close")) as [number | null];
  return { status, output, seconds: (performance.now() - beganMs) / 1_000 };
}
