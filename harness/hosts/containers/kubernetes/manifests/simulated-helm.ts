/** Runs Helm on a simulated machine, where its random numbers and its clock are the same each time. */

import { createHash } from "node:crypto";
import { realpathSync } from "node:fs";
import { leaveHandler } from "../../../../sim/contract/guards.ts";
import { clusterAround } from "../../../apps/executables/setup.ts";
import { systemPath } from "../../../apps/native/node.ts";
import { systemFolders } from "../../../executables/files/system-folders.ts";
import { unsupportedPlatform } from "../../../executables/limits.ts";
import { ExecutableProcess } from "../../../executables/process.ts";
import { withoutActivity } from "../../../machine/activity.ts";
import { home, usualFolders } from "../../../machine/disk/folders.ts";
import { makeImage, type StartFiles } from "../../../machine/disk/image.ts";
import { Machine } from "../../../machine/machine.ts";
import type { Exit } from "../../../machine/process.ts";
import { RealVolume } from "../../../syscalls/tree/real-volume.ts";
import { helmEnvironmentOf } from "./helm.ts";

const id = "helm";
/** Its real path would differ between computers. */
const program = "/helm/helm";
/** In virtual time. It starts so long before the runs, so that its certificates are valid in them. */
const longestMs = 3_600_000;

export interface HelmRun {
  /** Its real path. */
  readonly executable: string;
  readonly args: readonly string[];
  /** Relative to the working directory. */
  readonly files: StartFiles;
  /** That of the runs' machines. */
  readonly epochMs: number;
}

function attempt({ args, files, epochMs }: HelmRun, volumes: readonly RealVolume[]): string | undefined {
  const lines: string[] = [];
  let count = 0;
  // The kernel's own bytes depend on the time of each call, which any further file in the chart's folder would change.
  const randomBytes = (outputLength: number): Buffer =>
    createHash("shake128", { outputLength }).update(`helm ${count++}`).digest();
  let exit: Exit | undefined;
  let process: ExecutableProcess | undefined;
  const image = makeImage(
    usualFolders,
    files.map(([path, bytes]) => [`${home}/${path}`, bytes]),
  );
  const env = { ...helmEnvironmentOf("/tmp"), PATH: systemPath.join(":") };
  const surroundings = { id, servers: [{ id, role: id }], epochMs: epochMs - longestMs, seed: 1 };
  const cluster = clusterAround(surroundings, (ctx) => {
    return new Machine(ctx, {
      image,
      diskModel: "ext4",
      isExternal: true,
      // What it prints may hold secrets.
      onPrint() {},
      launch(host) {
        host.files.home = home;
        process = new ExecutableProcess(host, {
          argv: [program, ...args],
          env,
          volumes,
          cpus: 1,
          onCall(thread) {
            thread.process.randomBytes = randomBytes;
          },
          onLine: (line) => void lines.push(line),
        });
        return process;
      },
      supervisor(ended) {
        exit = ended;
        return "finished";
      },
    });
  });
  try {
    cluster.boot();
    cluster.runUntil(longestMs * 1_000);
  } finally {
    process?.kill();
    leaveHandler();
  }
  return exit?.code === 0 && cluster.stop === undefined ? `${lines.join("\n")}\n` : undefined;
}

/** Returns its standard output, or undefined if it does not succeed there. */
export function simulateHelm(run: HelmRun): string | undefined {
  if (unsupportedPlatform() !== undefined) return undefined;
  const own = new RealVolume(program, realpathSync(run.executable));
  const system = (): RealVolume[] => systemFolders().map((path) => new RealVolume(path, path));
  // The usual Helm needs no library, and then sees nothing that differs between computers.
  return withoutActivity(() => attempt(run, [own]) ?? attempt(run, [own, ...system()]));
}
