/** Runs the real gdb against `seedquake replay --gdb`. */

import { type ChildProcess, execFile } from "node:child_process";

export interface Replay {
  readonly child: ChildProcess;
  readonly ended: Promise<{ status: number | null; said: string }>;
}

/** The port on which a replay waits. Rejects if that ends first. */
export function portOf({ child, ended }: Replay): Promise<number> {
  return new Promise((resolve, reject) => {
    child.stderr!.on("data", (text) => {
      const port = /target remote 127\.0\.0\.1:(\d+)/.exec(String(text))?.[1];
      if (port !== undefined) resolve(Number(port));
    });
    ended.then(({ said }) => reject(new Error(said)), reject);
  });
}

/** gdb gets no file, so it reads all of them through the connection. `shown`: its output. */
export async function debug(
  replay: Replay,
  commands: readonly string[],
): Promise<{ status: number | null; said: string; shown: string }> {
  const all = ["set print thread-events off", `target remote 127.0.0.1:${await portOf(replay)}`, ...commands];
  const args = ["-batch", "-nx", "-iex", "set debuginfod enabled off", ...all.flatMap((command) => ["-ex", command])];
  const shown = await new Promise<string>((resolve) =>
    execFile("sh", ["-c", 'exec gdb "$@" 2>&1', "gdb", ...args], { maxBuffer: 2 ** 26 }, (_error, output) => resolve(output)),
  );
  return { ...(await replay.ended), shown };
}
