/** Runs the command line of any build of seedquake, and follows its CPU time. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { run } from "./install.ts";
import { cacheFolder, corpusFolder } from "./paths.ts";
import { hashOf } from "./project.ts";

/** A build of seedquake, and how it is to search. */
export interface Build {
  readonly folder: string;
  readonly cli: string;
  /** Of its code. */
  readonly hash: string;
  /** Further arguments of `seedquake run`. */
  readonly args: readonly string[];
  readonly label: string;
}

/** `folder` is a built checkout or an installed package. @throws Error if it is neither */
export function openBuild(folder: string, args: readonly string[] = [], label?: string): Build {
  const bundle = resolve(folder, "dist/bundle/seedquake.js");
  if (!existsSync(bundle))
    throw new Error(`expected a build of seedquake in ${folder}, found no ${bundle}; run npm run build there`);
  const hash = hashOf(readFileSync(bundle, "utf8"));
  const { version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as { version: string };
  const cli = resolve(folder, "dist/harness/cli.js");
  return { folder: resolve(folder), cli, hash, args, label: label ?? [`${version}+${hash}`, ...args].join(" ") };
}

export interface Reading {
  readonly seconds: number;
  /** The elapsed time stands in where the kernel does not permit the counter of CPU time. */
  readonly clock: "cpu" | "elapsed";
}

export interface Finished extends Reading {
  /** Null if it was killed. */
  readonly status: number | null;
  readonly output: string;
}

/** Is called while the command runs, until it returns a signal for it. */
export type Watcher = (reading: Reading) => "SIGINT" | "SIGKILL" | undefined;

const watchIntervalMs = 25;

function compileClock(): string {
  const source = join(corpusFolder, "runner/cpu-clock.c");
  const program = join(cacheFolder, `cpu-clock-${hashOf(readFileSync(source, "utf8"))}`);
  if (existsSync(program)) return program;
  mkdirSync(cacheFolder, { recursive: true });
  run(cacheFolder, "gcc", "-O1", source, "-o", `${program}.${process.pid}`);
  renameSync(`${program}.${process.pid}`, program);
  return program;
}

/** Runs Node.js with these arguments. Only a command with a watcher has its CPU time measured, which needs Linux and gcc. */
export async function runNode(folder: string, args: readonly string[], watcher?: Watcher): Promise<Finished> {
  const [program, ...rest] = [...(watcher ? [compileClock()] : []), process.execPath, ...args];
  // A command that is killed cannot remove its temporary files.
  const temporary = mkdtempSync(join(tmpdir(), "corpus-"));
  const env = { SEEDQUAKE_CACHE: join(cacheFolder, "cache"), ...process.env, TMPDIR: temporary };
  const beganMs = performance.now();
  const child = spawn(program!, rest, { cwd: folder, env, stdio: ["ignore", "pipe", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout!, child.stderr!])
    stream.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
  let latest: Reading | undefined;
  createInterface(child.stdio[3] as Readable).on("line", (nanoseconds) => {
    latest = { seconds: Number(nanoseconds) / 1e9, clock: "cpu" };
  });
  const read = (): Reading => latest ?? { seconds: (performance.now() - beganMs) / 1_000, clock: "elapsed" };
  const timer = setInterval(() => {
    const signal = watcher?.(read());
    if (signal === undefined) return;
    clearInterval(timer);
    child.kill(signal);
  }, watchIntervalMs);
  const [status] = (await once(child, "close").finally(() => clearInterval(timer))) as [number | null];
  rmSync(temporary, { recursive: true, force: true });
  return { status, output, ...read() };
}
