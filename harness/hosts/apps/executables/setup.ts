/** Runs the `setup` of a Linux server: on the node's disk, in a simulation of its own without faults and without other nodes. */

import { basename } from "node:path/posix";
import type { Context, NodeId } from "../../../protocol.ts";
import { Cluster } from "../../../sim/cluster.ts";
import { leaveHandler } from "../../../sim/contract/guards.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { roots } from "../../../sim/core/chance.ts";
import { defaultBudgets } from "../../../sim/model/budgets.ts";
import { countSimulation, forReason } from "../../../worlds/reasons.ts";
import { builtProgram } from "../../common/native-roles.ts";
import { ExecutableProcess } from "../../executables/process.ts";
import { GoProcess, type GoProgram } from "../../go/native/process.ts";
import { withoutActivity } from "../../machine/activity.ts";
import type { Image } from "../../machine/disk/image.ts";
import { Machine } from "../../machine/machine.ts";
import { describeExit, type Exit, type Process } from "../../machine/process.ts";
import { missingOptionsOf } from "../native/processes.ts";
import type { Commands, ExecutableLaunch } from "./launch.ts";

/** In virtual time, for each command. */
const longestMs = 600_000;
const linesShown = 5;

export interface SetupOptions {
  readonly id: NodeId;
  readonly role: string;
  /** All servers, so that names and addresses are those of a run. */
  readonly nodes: readonly NodeId[];
  /** When the runs begin. The setup is over by then. */
  readonly epochMs: number;
  readonly directory: string;
  readonly image: Image;
  readonly commands: Commands;
  /** What `builtProgram` stands for. */
  readonly goProgram: GoProgram | undefined;
  readonly mask?: ExecutableLaunch["mask"];
}

interface Surroundings extends Pick<SetupOptions, "id" | "epochMs"> {
  readonly servers: readonly { readonly id: NodeId; readonly role: string }[];
  readonly seed: number;
}

/** A cluster without faults, in which only the node `id` has a machine. */
export function clusterAround({ id, servers, epochMs, seed }: Surroundings, create: (ctx: Context) => Machine): Cluster {
  return new Cluster({
    roots: roots(seed),
    servers,
    clients: [],
    conditions: { latency: { kind: "constant", us: 100 }, lossPpm: 0, duplicatePpm: 0 },
    policy: { target: "any", tryMs: 1, timeoutMs: 1, retry: false },
    invariants: [],
    selectors: {},
    goals: [],
    epochMs,
    budgets: { ...defaultBudgets, effects: Number.POSITIVE_INFINITY },
    create: (ctx) => (ctx.id === id ? create(ctx) : { onMessage() {} }),
  });
}

function runCommand(
  { id, role, nodes, epochMs, directory, image, commands, goProgram, mask }: SetupOptions,
  argv: readonly string[],
  seed: number,
): Image {
  let ended: { readonly exit: Exit; readonly image: Image } | undefined;
  const isGo = argv[0] === builtProgram;
  let process: Process | undefined;
  let endUs: number | undefined;
  const printed: string[] = [];
  const servers = nodes.map((node) => ({ id: node, role }));
  const cluster: Cluster = clusterAround({ id, servers, epochMs, seed }, (ctx) => {
    const machine: Machine = new Machine(ctx, {
      image,
      diskModel: "ext4",
      isExternal: true,
      mask,
      onPrint: (line) => void printed.push(line),
      launch(host) {
        host.files.home = directory;
        const options = { ...commands, ...missingOptionsOf(id, `the setup of the role ${role}`) };
        process = isGo
          ? new GoProcess(host, goProgram!, { ...options, args: argv.slice(1) })
          : new ExecutableProcess(host, { ...options, argv });
        return process;
      },
      supervisor(exit) {
        endUs = cluster.nowUs;
        ended = { exit, image: machine.files.snapshot() };
        return "finished";
      },
    });
    return machine;
  });
  try {
    cluster.boot();
    cluster.runUntil(longestMs * 1_000);
  } finally {
    countSimulation({ nowUs: endUs ?? cluster.nowUs, events: cluster.events });
    process?.kill();
    // The traps for ambient time and randomness apply only to protocols.
    leaveHandler();
  }
  if (ended?.exit.code === 0 && cluster.stop === undefined) return ended.image;
  const whose = `${basename(isGo ? goProgram!.importPath : argv[0]!)} in the setup of the role ${role}`;
  if (cluster.stop !== undefined) throw new CannotHostError(`${whose} has failed: ${cluster.stop.sentence}`);
  const what = ended === undefined ? `does not exit within ${longestMs / 60_000} minutes` : describeExit(ended.exit);
  const lastLines = printed.filter((line) => line.trim() !== "").slice(-linesShown);
  throw new CannotHostError(
    `${whose} ${what}${lastLines.length === 0 ? "" : `; it printed: ${lastLines.join(" | ").slice(0, 1_000)}`}`,
  );
}

/** Returns the disk that the commands leave. @throws CannotHostError if one fails */
export function runSetup(options: SetupOptions): Image {
  const { setup } = options.commands;
  let { image } = options;
  for (const [i, argv] of setup.entries()) {
    const epochMs = options.epochMs - (setup.length - i) * longestMs;
    const run = (): Image => runCommand({ ...options, image, epochMs }, argv, i + 1);
    image = forReason("setup", () => withoutActivity(run, { keepsObservations: true }));
  }
  return image;
}
