/** Times a whole command of seedquake, with the processes that it starts. */

import { spawnSync } from "node:child_process";
import { resolve } from "node:path";

export interface TimedCommand {
  readonly status: number | null;
  readonly output: string;
  readonly cpuSeconds: number;
  readonly elapsedSeconds: number;
}

/**
 * Runs `seedquake run` with one worker in this folder. `prefix`: a command that starts it, such as taskset. `checkout`: whose build it is.
 * `node`: the binary of Node.js and its flags.
 */
export function timeRun(
  folder: string,
  args: readonly string[],
  prefix: readonly string[] = [],
  checkout = ".",
  node: readonly string[] = [process.execPath],
): TimedCommand {
  const cli = resolve(checkout, "dist/harness/cli.js");
  const command = [...prefix, ...node, cli, "run", "--workers", "1", ...args];
  const env = { ...process.env, LC_ALL: "C", TIMEFORMAT: "%U %S %R" };
  const { status, stdout, stderr } = spawnSync("bash", ["-c", 'time "$@"', "-", ...command], {
    cwd: folder,
    encoding: "utf8",
    env,
  });
  const [user, system, elapsed] = stderr.trim().split("\n").at(-1)!.split(" ").map(Number);
  return { status, output: stdout + stderr, cpuSeconds: user! + system!, elapsedSeconds: elapsed! };
}
