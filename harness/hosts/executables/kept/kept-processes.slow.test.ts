/** A run with kept processes equals the same run in which every loader really runs. */

import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, expect, it, vi } from "vitest";
import { PROT_WRITE } from "../../syscalls/abi/memory.ts";
import { writeCoreFile } from "../debug/core-file.ts";
import { stopTracing, tracing } from "../debug/tracer.ts";
import { RealProcess, realRoundTrips } from "../stub/real-process.ts";
import { threadLimits } from "../tape/limits.ts";
import { reusingProcesses } from "../tape/reuse.ts";
import { Tape } from "../tape/tape.ts";
import { stackBacking } from "../tasks/loader.ts";
import type { Thread } from "../tasks/tasks.ts";
import { compiledPrograms } from "../testing/compiled.ts";
import type { Options } from "../testing/hosted.ts";
import { maxKeptProcesses } from "./kept-processes.ts";
import { Replayer } from "./replayer.ts";

const main = String.raw`
#include <stdio.h>
#include <unistd.h>
int version(void);
int main(void) { getsid(0); printf("%d\n", BASE + version()); }`;

/** The loader calls `choose` while it relocates the library. */
const library = `
static int own(void) { return VERSION; }
static void *choose(void) { for (volatile long i = 0; i < WORK; i++); return own; }
static int chosen(void) __attribute__((ifunc("choose")));
int version(void) { return chosen(); }`;

/** Memory is compared at each call of getsid. This library adds one to any program. */
const marker = `
#include <unistd.h>
__attribute__((constructor)) static void mark(void) { getsid(0); }`;

const programs = compiledPrograms();
const { folder } = programs;

beforeAll(() => {
  copyFileSync(programs.build("marker.c", marker, "-shared -fPIC"), join(folder, "marker.so"));
  for (const [version, work] of Object.entries({ 1: 0, 2: 0, 3: 3e7 })) {
    mkdirSync(join(folder, `v${version}`));
    const built = programs.build("v.c", library, `-shared -fPIC -DVERSION=${version} -DWORK=${work}`);
    copyFileSync(built, join(folder, `v${version}/libv.so`));
  }
  for (const base of [0, 10])
    copyFileSync(programs.build("main.c", main, `-g -DBASE=${base} -Wl,--no-as-needed -Lv1 -lv`), join(folder, `main${base}`));
});

afterEach(() => {
  stopTracing();
  vi.restoreAllMocks();
});

function hashOfMemory({ memory }: Thread): string[] {
  const writable = memory.regions.all.filter(({ protection }) => (protection & PROT_WRITE) !== 0);
  return writable.map(({ start, end, backing }) => {
    const from = backing === stackBacking ? end - 2 ** 16 : start;
    return `${backing?.name} ${hash("sha1", memory.read(from, end - from))}`;
  });
}

/** Runs a script, in which `probe` prints the version of its library. `replays` has a digit for each time it reaches `main`. */
function run(script: string, options: Options = {}) {
  const calls: unknown[] = [];
  const replayed = new Set<Thread>();
  let replays = "";
  const setUp = "cd /data; mkdir -p early late; ln -sf $F/v1/libv.so late; ln -sf $F/main0 probe";
  const { lines, cluster } = programs.run(["/bin/sh", "-c", `${setUp}; ${script}`], {
    ...options,
    env: { F: folder, PATH: "/usr/bin:/bin:/data", LD_LIBRARY_PATH: "/data/early:/data/late" },
    onCall(thread, call, result) {
      const { name } = call.entry;
      calls.push(`${thread.kernel.nowMs} ${thread.tid} ${name} ${result}`);
      if (name === "arch_prctl" && thread.memory.stub.interceptor instanceof Replayer) replayed.add(thread);
      if (name !== "getsid") return;
      replays += Number(replayed.has(thread));
      calls.push(hashOfMemory(thread));
      options.onCall?.(thread, call, result);
    },
  });
  return { replays, printed: lines.join(" "), observed: { calls, trace: cluster.trace } };
}

/** No process is kept under a debugger, so one that does nothing gives the simple twin. */
function runWithTwin(script: string, options: Options = {}) {
  const actual = run(script, options);
  tracing.tracer = { resume: ({ memory }, isOneInstruction) => memory.stub.resume(isOneInstruction), onSignal() {} };
  const twin = run(script, options);
  expect(twin.replays).not.toContain("1");
  expect(actual.observed).toEqual(twin.observed);
  return actual;
}

const thrice = "probe; probe; probe";

it("gives a repeated command the calls, times and memory that its own loader would", { tags: "gate" }, () => {
  expect(runWithTwin(`${thrice}; probe & probe & wait`)).toMatchObject({ replays: "00111", printed: "1 1 1 1 1 exit 0" });
});

it("saves most round trips of a start", () => {
  const counts: number[] = [];
  run(`${thrice}; ${thrice}`, { onCall: () => void counts.push(realRoundTrips()) });
  const [recorded, ...replayed] = counts.slice(1).map((count, i) => count - counts[i]!);
  expect(Math.min(...replayed)).toBeLessThan(0.6 * recorded!);
});

it.each([
  ["the program is replaced", "ln -sf $F/main10 probe", "11"],
  ["a library is replaced", "ln -sf $F/v2/libv.so late", "2"],
  ["a library appears earlier in the search path", "cp $F/v2/libv.so early", "2"],
  ["a library is removed", "rm late/libv.so", "probe: error while loading"],
  ["the loader's configuration changes", "mkdir -p /etc; echo $F/v2/libv.so > /etc/ld.so.preload", "2"],
  ["a variable of the loader changes", "export LD_PRELOAD=$F/v2/libv.so", "2"],
  [
    "the program may no longer be executed",
    "rm probe; cp $F/main0 probe; chmod -x probe",
    "/bin/sh: 1: probe: Permission denied",
  ],
  ["the loader gets another descriptor", "exec 3</dev/null", "1"],
])("loads the program again when %s", { tags: "gate" }, (_name, change, expected) => {
  const { replays, printed } = runWithTwin(`${thrice}; ${change}; probe`);
  expect(printed).toContain(`1 1 1 ${expected} `);
  expect(replays).toMatch(/^0010?$/);
});

it("keeps a process again after a change", () => {
  const script = `${thrice}; ln -sf $F/v2/libv.so late; ${thrice}`;
  expect(run(script)).toMatchObject({ replays: "001001", printed: "1 1 1 2 2 2 exit 0" });
});

it("keeps no process that maps a file which can be written in place", () => {
  const script = `cp $F/v1/libv.so early; ${thrice}; cat $F/v2/libv.so 1<>early/libv.so; probe`;
  expect(runWithTwin(script)).toMatchObject({ replays: "0000", printed: "1 1 1 2 exit 0" });
});

it("lets the loader meet a read error", () => {
  const { printed, replays } = runWithTwin("for wait in 0 0 0 1; do /bin/sleep $wait; $F/main0; done", {
    during: (cluster) => cluster.at(500_000, () => cluster.addDiskFault("fault", "n1", { kind: "unreadable" })),
  });
  expect(printed).toMatch(/^1 1 1 .* error while loading/);
  expect(replays).toBe("001");
});

it("keeps nothing across a power cut", () => {
  const { replays } = runWithTwin(`${thrice}; sleep 1`, {
    during(cluster) {
      cluster.at(500_000, () => cluster.crash("cut", "n1"));
      cluster.at(600_000, () => cluster.restart("cut", "n1"));
    },
  });
  expect(replays).toBe("001001");
});

it("records a loader that computes for several ticks", () => {
  expect(runWithTwin(`ln -sf $F/v3/libv.so late; ${thrice}`)).toMatchObject({ replays: "001", printed: "3 3 3 exit 0" });
});

it("bounds the real processes, and ends all with the run", () => {
  const forks = vi.spyOn(RealProcess.prototype, "fork");
  const closes = vi.spyOn(RealProcess.prototype, "close");
  const countOpen = (): number => forks.mock.calls.length - closes.mock.calls.length;
  const counts: number[] = [];
  run(`for i in $(seq ${maxKeptProcesses + 3}); do probe $i; probe $i; done`, { onCall: () => void counts.push(countOpen()) });
  // The other two are the shell and the probe.
  expect(Math.max(...counts)).toBe(maxKeptProcesses + 2);
  expect(countOpen()).toBe(0);
});

it("forks a process that was kept while the run followed the tape", () => {
  const script = `${thrice}; sleep 1; probe; ln -sf $F/v2/libv.so late; probe`;
  const tape = new Tape(threadLimits);
  const work = vi.fn((forMs: number) => run(script, { forMs }));
  const runTaped = (forMs: number) => reusingProcesses(work, "run", () => work(forMs), tape);
  runTaped(500);
  const plain = run(script);
  expect(plain.replays).toBe("00110");
  expect(runTaped(5_000)).toEqual(plain);
  const before = realRoundTrips();
  expect(runTaped(5_000)).toEqual(plain);
  expect(realRoundTrips()).toBe(before);
  expect(work).toHaveBeenCalledTimes(3);
  tape.clear();
});

it("writes the core file of a fork", () => {
  const core = join(folder, "core");
  expect(run(thrice, { onCall: (thread) => void writeCoreFile(core, thread) }).replays).toBe("001");
  const args = ["-nx", "-batch", "-ex", "bt", join(folder, "main0"), core];
  expect(execFileSync("gdb", args, { encoding: "utf8", stdio: "pipe" })).toMatch(/getsid.*\n.* main \(\) at main\.c:5/);
});

it.each(["redis-cli", "bash"])("gives %s the memory that its own loader would", (program) => {
  const script = `for i in 1 2 3; do LD_PRELOAD=$F/marker.so ${program} --version; done`;
  expect(runWithTwin(script).replays).toBe("001");
});
