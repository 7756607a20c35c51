/** Other computers on this one: arm64 under qemu, and Windows under Wine. */

import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { environment } from "../command.ts";
import { storeSet } from "../packages.ts";

/** How a computer starts Node.js. */
export interface Computer {
  readonly node: readonly [program: string, ...args: string[]];
  readonly env?: Readonly<Record<string, string>>;
}

export interface Output {
  readonly status: number | null;
  /** Standard output and standard error. */
  readonly text: string;
}

export const thisComputer: Computer = { node: [process.execPath] };

/** Runs a script of this folder once for each store of packages, and returns the folder in which it ran. */
function install(script: string, scratch: string): string {
  const manifest = [script, readFileSync(join(import.meta.dirname, script), "utf8")] as const;
  return storeSet({ manifest, commands: [["bash", script]] }, process.env["SEEDQUAKE_PACKAGES"] || scratch);
}

export function windows(scratch: string): Computer {
  const WINEPREFIX = join(install("install-windows.sh", scratch), "wine");
  return { node: ["wine", "C:\\node.exe"], env: { WINEPREFIX, WINEDEBUG: "-all", LANG: "C.UTF-8", LC_ALL: "C.UTF-8" } };
}

/** esbuild takes no part in a run, so it is not emulated. */
export function arm64(scratch: string): Computer {
  const root = join(install("install-arm64.sh", scratch), "root");
  const ESBUILD_BINARY_PATH = createRequire(import.meta.url).resolve("@esbuild/linux-x64/bin/esbuild");
  // This processor has no pointer authentication, which is slow to emulate.
  return { node: ["qemu-aarch64", "-cpu", "neoverse-n1", "-L", root, join(root, "usr/bin/node")], env: { ESBUILD_BINARY_PATH } };
}

/** Runs `node ...args`. The output goes through a file, because Node.js cannot write to a pipe under Wine. */
export function runNode({ node: [program, ...first], env }: Computer, cwd: string, ...args: string[]): Output {
  const log = join(cwd, "output.log");
  const file = openSync(log, "a");
  // Each project has a cache of its own, so that no computer takes the results of another.
  const all = { ...environment, SEEDQUAKE_CACHE: "", ...env };
  const { status, error } = spawnSync(program, [...first, ...args], { cwd, env: all, stdio: ["ignore", file, file] });
  closeSync(file);
  const text = readFileSync(log, "utf8");
  rmSync(log);
  if (error !== undefined) throw new Error(`${program} cannot be started (${error.message}); \`.ci/programs\` installs it`);
  return { status, text };
}

export const runSeedquake = (computer: Computer, project: string, ...args: string[]): Output =>
  runNode(computer, project, "node_modules/seedquake/dist/harness/cli.js", ...args);
