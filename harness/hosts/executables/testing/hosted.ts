/** Runs executables for tests: on the machines of a simulated cluster, and as real processes. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { NodeId } from "../../../protocol.ts";
import { Cluster } from "../../../sim/cluster.ts";
import { roots } from "../../../sim/core/chance.ts";
import { usualFolders } from "../../machine/disk/folders.ts";
import { makeImage } from "../../machine/disk/image.ts";
import { Machine } from "../../machine/machine.ts";
import { SIGTERM } from "../../syscalls/abi/signals.ts";
import { type Container, credentialsFor } from "../../syscalls/container.ts";
import { RealVolume } from "../../syscalls/tree/real-volume.ts";
import { systemVolumes } from "../files/system-folders.ts";
import { type ExecutableOptions, ExecutableProcess } from "../process.ts";

let system: readonly RealVolume[] | undefined;

/** Compiles a C file of this folder into `folder`, and returns the path of the executable. */
export function compile(name: string, folder: string, ...flags: string[]): string {
  const executable = join(folder, name + flags.join("").replace(/\W/g, "-"));
  execFileSync("gcc", [
    "-O1",
    "-g",
    "-Wall",
    "-pthread",
    "-D_GNU_SOURCE",
    ...flags,
    join(import.meta.dirname, `${name}.c`),
    "-o",
    executable,
  ]);
  return executable;
}

/** With this, programs run as root in a container, but still see the real files. */
export const rootContainer: Container = {
  hostname: "box",
  credentials: credentialsFor(0, 0, []),
  hasInit: true,
  stopSignal: SIGTERM,
  hasInput: false,
  mounts: [],
  mountPoints: [],
  isMounted: () => false,
  isReadOnly: () => false,
};

export interface Options extends Pick<ExecutableOptions, "onCall" | "cpus" | "container"> {
  readonly forMs?: number;
  readonly seed?: number;
  readonly streamTimeoutUs?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** Real folders that the programs may read, besides those of the system. */
  readonly readable?: readonly string[];
  /** Gets each process before it starts. */
  readonly onProcess?: (process: ExecutableProcess) => void;
  /** Plans what happens to the machines. */
  readonly during?: (cluster: Cluster) => void;
}

/** Runs each command on a machine of that name. `lines` has what each machine has logged, and ends with its exit. */
export function simulate(commands: Readonly<Record<NodeId, readonly string[]>>, options: Options = {}) {
  const processes: ExecutableProcess[] = [];
  const unsupported: string[] = [];
  system ??= systemVolumes();
  const volumes = [...system, ...(options.readable ?? []).map((path) => new RealVolume(path, path))];
  const env = { TZ: "UTC", PATH: "/usr/bin:/bin", HOME: "/data", ...options.env };
  const cluster = new Cluster({
    roots: roots(options.seed ?? 1),
    servers: Object.keys(commands).map((id) => ({ id, role: id })),
    clients: [],
    ...(options.streamTimeoutUs !== undefined && { streamTimeoutUs: options.streamTimeoutUs }),
    conditions: { latency: { kind: "constant", us: 1_000 }, lossPpm: 0, duplicatePpm: 0 },
    policy: { target: "any", tryMs: 80, timeoutMs: 400, retry: false },
    create: (ctx) =>
      new Machine(ctx, {
        image: makeImage(usualFolders),
        diskModel: "ext4",
        isExternal: true,
        launch(host) {
          const onUnsupported = (what: string): void => void unsupported.push(what);
          const { onCall, cpus, container } = options;
          processes.push(
            new ExecutableProcess(host, { argv: commands[ctx.id]!, env, volumes, onUnsupported, onCall, cpus, container }),
          );
          options.onProcess?.(processes.at(-1)!);
          return processes.at(-1)!;
        },
        // A program runs once, unless a fault restarts it.
        supervisor({ code, crash }, host) {
          host.log(`exit ${code}${crash === undefined ? "" : `: ${crash.message}`}`);
          return "finished";
        },
      }),
    invariants: [],
    selectors: {},
    goals: [],
    trace: true,
  });
  try {
    cluster.boot();
    options.during?.(cluster);
    cluster.runUntil((options.forMs ?? 600_000) * 1_000);
  } finally {
    for (const process of processes) process.kill();
  }
  const lines = (node: NodeId): string[] =>
    cluster.trace.flatMap((one) =>
      one.kind === "log" && one.node === node && !/^listens on UDP/.test(one.message) ? one.message : [],
    );
  return { cluster, lines, unsupported };
}
