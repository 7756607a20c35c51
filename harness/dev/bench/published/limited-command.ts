/** Runs a command of seedquake, and interrupts it after a given time. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

/** The scenarios are not compiled, so a script in dist/ takes them from the sources. */
export const checkout = join(import.meta.dirname.replace(/dist[\\/](?=harness[\\/]dev)/, ""), "../../../..");

export interface LimitedCommand {
  /** Null if it was interrupted before it could handle that. */
  readonly status: number | null;
  readonly output: string;
  /**
   * The elapsed time. On one processor that nothing else uses, it is the CPU time. The figures of `time` would be too low, because nobody
   * waits for the processes in which executables run.
   */
  readonly seconds: number;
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
  const timer = Number.isFinite(maxSeconds) ? setTimeout(() => child.kill("SIGINT"), 1_000 * maxSeconds) : undefined;
  child.on("exit", () => clearTimeout(timer));
  const [status] = (await once(child, "close")) as [number | null];
  return { status, output, seconds: (performance.now() - beganMs) / 1_000 };
}
