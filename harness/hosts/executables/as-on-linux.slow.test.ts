import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { executableCalls } from "./calls/table.ts";
import type { CallObserver } from "./runner.ts";
import { compile, simulate } from "./testing/hosted.ts";

/** The C files in testing/. See probe.h there. */
const probes = ["aio", "extremes", "files", "flags", "memory", "overlaps", "polling", "processes", "signals"];
/** Even seeds run a static build, and every fourth is repeated. */
const seeds = Array.from({ length: process.env["SEEDQUAKE_ALL"] ? 20 : 2 }, (_, i) => i + 1);

const namesIn = (text: string): string[] => text.split(/\s+/);
/** These fail for no argument. `brk` returns the old end instead, and a bad frame for `rt_sigreturn` kills the process. */
const neverFail = namesIn("getpid getppid getpgrp umask sync alarm brk set_tid_address rt_sigreturn exit exit_group fork vfork");
/** The stub answers it by itself, so no observer sees it. */
const unobserved = "gettid";
/** `io_cancel` reports success as EINPROGRESS. */
const neverSucceed = namesIn("pause rt_sigsuspend io_cancel");

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-probes-")));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const builds = new Map<string, string>();
const [succeeded, failed] = [new Set<string>(), new Set<string>()];

function build(probe: string, isStatic: boolean): string {
  const key = `${probe} ${isStatic}`;
  if (!builds.has(key)) builds.set(key, compile(probe, folder, "-O0", "-g0", ...(isStatic ? ["-static"] : [])));
  return builds.get(key)!;
}

function runNatively(probe: string, seed: number): string[] {
  const cwd = mkdtempSync(join(folder, "run-"));
  // In a session of its own. Its standard input is /dev/null, as in the simulation.
  const options = { cwd, env: {}, detached: true, timeout: 120_000, maxBuffer: 2 ** 26 };
  const output = execFileSync(build(probe, false), [String(seed)], { ...options, stdio: ["ignore", "pipe", "inherit"] });
  return [...output.toString().trimEnd().split("\n"), "exit 0"];
}

/** `calls` has the thread, the time, the arguments and the result of each system call. */
function runSimulated(executable: string, seed: number) {
  const calls: string[] = [];
  // The log of the machine also has the stacks of crashes.
  const printed: string[] = [];
  const onCall: CallObserver = ({ tid, kernel, memory, rip, rsp }, { entry, args }, result) => {
    if (typeof result !== "number") return;
    if (entry.name === "write" && args[0] === 1) printed.push(memory.read(args[1], result - 1).toString());
    calls.push([tid, kernel.nowMs, rip, rsp, entry.name, ...args, result].join());
    (result < 0 ? failed : succeeded).add(entry.name);
  };
  const { cluster, lines, unsupported } = simulate({ n1: [executable, String(seed)] }, { seed, readable: [folder], onCall });
  expect(cluster.stop?.sentence).toBeUndefined();
  return { printed: [...printed, ...lines("n1").slice(-1)], unsupported, calls, digest: cluster.digestText() };
}

/** After a difference, a random sequence differs in most lines. */
function expectSameLines(actual: readonly string[], expected: readonly string[]): void {
  const first = [...expected, undefined].findIndex((line, i) => line !== actual[i]);
  if (first >= 0)
    expect(actual.slice(Math.max(0, first - 6), first + 3)).toEqual(expected.slice(Math.max(0, first - 6), first + 3));
}

describe.each(probes)("the probe %s", (probe) => {
  it.each(seeds)("prints what it prints on the real kernel, with the seed %i", (seed) => {
    const executable = build(probe, seed % 2 === 0);
    const { printed, unsupported, calls, digest } = runSimulated(executable, seed);
    expectSameLines(printed, runNatively(probe, seed));
    expect(unsupported).toEqual([]);
    if (seed % 4 !== 1) return;
    const again = runSimulated(executable, seed);
    expectSameLines(again.calls, calls);
    expect(again.digest).toBe(digest);
  });
});

it("every call that the table calls full has succeeded and failed in a probe", () => {
  const full = Object.keys(executableCalls).filter((name) => executableCalls[name]!.degree === "full" && name !== unobserved);
  expect({
    withoutSuccess: full.filter((name) => !succeeded.has(name) && !neverSucceed.includes(name)),
    withoutError: full.filter((name) => !failed.has(name) && !neverFail.includes(name)),
  }).toEqual({ withoutSuccess: [], withoutError: [] });
});
