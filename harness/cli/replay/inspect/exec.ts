/** replay --exec: runs a command or a shell on a node, with the streams and the exit status of this process. */

import { readSync, writeSync } from "node:fs";
import type { NodeContainer } from "../../../hosts/apps/node-containers.ts";
import { runUserCommand, whyUnavailable } from "../../../hosts/apps/user-command.ts";
import { formatUs } from "../../../text/units.ts";
import { complain, exit } from "../../terminal.ts";
import { UsageError } from "../../usage.ts";
import { checkContainer } from "./containers.ts";
import type { Tool } from "./tool.ts";

/** Interactive, and without job control, which needs a terminal. */
const shell = ["/bin/sh", "-i", "+m"];
const retryMs = 10;
const sleeper = new Int32Array(new SharedArrayBuffer(4));

/** Another process may have made the descriptor non-blocking. */
function blocking(transfer: () => number): number {
  for (;;) {
    try {
      return transfer();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
      Atomics.wait(sleeper, 0, 0, retryMs);
    }
  }
}

function read(): Buffer {
  const bytes = Buffer.alloc(2 ** 16);
  const count = blocking(() => readSync(0, bytes));
  return bytes.subarray(0, count);
}

function write(fd: number, bytes: Buffer): boolean {
  try {
    for (let at = 0; at < bytes.length;) at += blocking(() => writeSync(fd, bytes, at));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EPIPE") return false;
    throw error;
  }
}

/** Without `argv` it starts a shell. `mask` hides the secrets in a message of ours. */
export function execTool(target: NodeContainer, argv: readonly string[], mask: (text: string) => string): Tool {
  const node = target.container === undefined ? target.node : `${target.node}/${target.container}`;
  const parts = { containers: [] as readonly string[], isProxy: false };
  let code: number = exit.undecided;
  return {
    // A pod that is deleted at the moment cannot tell its containers.
    preview: ({ cluster, machines }) =>
      cluster.beforeAdvance(() => {
        const process = machines.get(target.node)?.process;
        parts.containers = process?.containers?.names ?? parts.containers;
        parts.isProxy ||= process?.isProxy === true;
      }),
    atMoment(run, atUs) {
      checkContainer("--exec", target, parts);
      const problem = whyUnavailable(run, target);
      if (problem !== undefined)
        throw new UsageError(
          `--exec ${node}: expected a node that runs at ${formatUs(atUs)}, but it ${problem}; choose another moment, or read its files with --save-disks`,
          "until",
        );
      complain(
        `on ${node} at ${formatUs(atUs)}. The run is identical up to here and may differ afterwards: no fault begins or ends, and no operation begins.`,
      );
      const program = argv.length > 0 ? { argv } : { argv: shell, env: { PS1: `${node}$ ` } };
      const ended = runUserCommand(run, atUs, { ...target, ...program, read, write });
      const problemOfCommand = typeof ended === "string" ? ended : ended.limit && `${program.argv[0]} ${ended.limit}`;
      if (problemOfCommand !== undefined)
        complain(`--exec ${node}: at ${formatUs(run.cluster.nowUs)}, ${mask(problemOfCommand)}`);
      if (typeof ended !== "string") code = ended.code;
    },
    finish: () => code,
  };
}
