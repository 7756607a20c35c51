/** The Go programs of this folder, for tests: as real processes, on the machines of a simulated cluster, or as the project of a user. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import type { NodeId } from "../../../../protocol.ts";
import { Cluster } from "../../../../sim/cluster.ts";
import { roots } from "../../../../sim/core/chance.ts";
import { usualFolders } from "../../../machine/disk/folders.ts";
import { makeImage } from "../../../machine/disk/image.ts";
import { Machine } from "../../../machine/machine.ts";
import { buildPackage, thisComputer } from "../../build.ts";
import { GoProcess, type GoProgram } from "../process.ts";
import { simulatedLinux } from "../target.ts";

const probes = join(import.meta.dirname, "probes");

/** Copies the Go module into a project. */
export function copyModule(folder: string): void {
  cpSync(import.meta.dirname, folder, { recursive: true, filter: (path) => !path.endsWith(".ts") });
}

/** The path of probes/ as an ordinary executable. */
export const buildRealProbes = async (): Promise<string> =>
  (await buildPackage(probes, { ...thisComputer, variables: { CGO_ENABLED: "0" } })).file;

export const buildProbes = (): Promise<GoProgram> => buildPackage(probes, simulatedLinux);

export interface Options {
  readonly forMs?: number;
  readonly seed?: number;
  /** Plans what happens to the machines. */
  readonly during?: (cluster: Cluster) => void;
}

/** Runs the program with each list of arguments, on a machine of that name. `lines` has what each machine has logged. */
export function simulate(program: GoProgram, nodes: Readonly<Record<NodeId, readonly string[]>>, options: Options = {}) {
  const processes: GoProcess[] = [];
  const unsupported: string[] = [];
  const cluster = new Cluster({
    roots: roots(options.seed ?? 1),
    servers: Object.keys(nodes).map((id) => ({ id, role: id })),
    clients: [],
    conditions: { latency: { kind: "constant", us: 1_000 }, lossPpm: 0, duplicatePpm: 0 },
    policy: { target: "any", tryMs: 80, timeoutMs: 400, retry: false },
    create: (ctx) =>
      new Machine(ctx, {
        image: makeImage(usualFolders),
        diskModel: "ext4",
        isExternal: true,
        launch(host) {
          const onUnsupported = (what: string): void => void unsupported.push(what);
          processes.push(new GoProcess(host, program, { args: nodes[ctx.id]!, env: { TZ: "UTC" }, onUnsupported }));
          return processes.at(-1)!;
        },
        // A probe runs once, unless a fault restarts it.
        supervisor({ code, crash }, host) {
          host.log(`exit ${code}${crash === undefined ? "" : `: ${crash.message} at ${crash.sourceLine}`}`);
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
