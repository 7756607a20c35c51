/** Runs a module of CPython's tests, natively or simulated. If a test ends the process or the run, the next one gets a new start. */

import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CallObserver } from "../../../hosts/executables/runner.ts";
import { simulate } from "../../../hosts/executables/testing/hosted.ts";
import type { Kernel } from "../../../hosts/syscalls/kernel.ts";

export const python = "/usr/bin/python3";
export const driver = readFileSync("harness/dev/bench/cpython/driver.py", "utf8");

const env = { PATH: "/usr/bin:/bin", LANG: "C.UTF-8", TZ: "UTC" };
const nobody = 65_534;
/** The descriptor on which the driver reports. */
const channel = 200;
/** A test that exceeds this counts as hanging. */
const maxCallsPerTest = 400_000;

export interface Outcome {
  /** Undefined if it has passed. */
  problem: string | undefined;
  /** What the simulated Linux has refused it as missing. */
  readonly missing: Set<string>;
}

/** See driver.py. */
interface Event {
  readonly planned?: string[];
  readonly started?: string;
  readonly ended?: string;
  readonly problem?: string | null;
  readonly finished?: boolean;
}

export class Progress {
  /** By the id of the test. */
  readonly outcomes = new Map<string, Outcome>();
  current: Outcome | undefined;
  callsOfTest = 0;
  /** How many tests a new start leaves out. */
  done = 0;
  isFinished = false;
  private planned: string[] | undefined;

  onLine(line: string): void {
    if (!line.startsWith('{"cpython"')) return;
    const { planned, started, ended, problem, finished } = JSON.parse(line).cpython as Event;
    this.planned ??= planned;
    this.isFinished = finished === true;
    if (started !== undefined) {
      this.done = this.planned!.indexOf(started, this.done) + 1;
      this.current = { problem: "it has not ended", missing: new Set() };
      this.callsOfTest = 0;
      this.outcomes.set(started, this.current);
    }
    if (ended !== undefined) {
      this.current!.problem = problem ?? undefined;
      this.current = undefined;
    }
  }
}

/** Runs the driver once, and returns how it has ended. */
type Start = (argv: readonly string[], progress: Progress) => string;

/** As an unprivileged user that sees only its own processes and the loopback interface, and can write only to a new folder. */
export const natively: Start = (argv, progress) => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-cpython-"));
  chmodSync(folder, 0o777);
  const isolation = ["--unshare-all", "--die-with-parent", "--new-session"];
  const mounts = ["--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc", "--bind", folder, "/tmp", "--chdir", "/tmp"];
  const { stdout, stderr, error } = spawnSync("bwrap", [...isolation, ...mounts, ...argv], {
    ...(process.getuid?.() === 0 && { uid: nobody, gid: nobody }),
    cwd: "/",
    env: { ...env, HOME: "/tmp" },
    stdio: ["ignore", "pipe", "pipe"],
    encoding: "utf8",
    timeout: 3_600_000,
    maxBuffer: 2 ** 28,
  });
  rmSync(folder, { recursive: true, force: true });
  for (const line of stdout?.split("\n") ?? []) progress.onLine(line);
  return error?.message ?? stderr.slice(-500);
};

export const simulated: Start = (argv, progress) => {
  let watched: Kernel | undefined;
  // The kernel itself reports only the first use of each missing feature.
  function watch(kernel: Kernel): void {
    const record = kernel.missing.record.bind(kernel.missing);
    kernel.missing.record = (what, nowMs) => {
      progress.current?.missing.add(what);
      record(what, nowMs);
    };
    watched = kernel;
  }
  const onCall: CallObserver = ({ kernel, memory }, { entry, args: [fd, at, length] }, result) => {
    if (kernel !== watched) watch(kernel);
    if (entry.name === "write" && fd === channel && result === length) progress.onLine(memory.read(at, length).toString());
    if (++progress.callsOfTest > maxCallsPerTest) throw new Error(`it has made more than ${maxCallsPerTest} system calls`);
  };
  progress.callsOfTest = 0;
  try {
    const { cluster, lines } = simulate({ python: argv }, { env, onCall, forMs: 3_600_000 });
    return cluster.stop?.sentence ?? lines("python").slice(-5).join("\n");
  } catch (error) {
    return (error as Error).stack ?? String(error);
  }
};

/** `pattern` selects tests by their ids. @throws Error if the module cannot be loaded */
export function runModule(start: Start, module: string, pattern: string): Progress {
  const progress = new Progress();
  while (!progress.isFinished) {
    const { done } = progress;
    const ending = start([python, "-c", driver, module, String(done), pattern], progress);
    if (progress.current !== undefined) progress.current.problem = `it has not ended: ${ending}`;
    progress.current = undefined;
    if (progress.isFinished || progress.done > done) continue;
    throw new Error(`${module} has run no further test after ${done}: ${ending}`);
  }
  return progress;
}
