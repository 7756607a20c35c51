/** A run with the tape equals the same run on real processes. */

import { copyFileSync } from "node:fs";
import { afterEach, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { collectNotices } from "../../../observations/notices.ts";
import { responses, StubError } from "../stub/channel.ts";
import { reportLayout } from "../stub/protocol.ts";
import { RealGroup } from "../stub/real-group.ts";
import { RealProcess } from "../stub/real-process.ts";
import { compiledPrograms } from "../testing/compiled.ts";
import type { Options } from "../testing/hosted.ts";
import { endBoot, reusingProcesses } from "./reuse.ts";
import { Steps } from "./steps.ts";
import { Tape, type TapeLimits } from "./tape.ts";

/** Prints a number each millisecond that depends on all before it. Its argument adds something in the middle. */
const source = String.raw`
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>
static volatile unsigned long sum = FIRST, flag;
static void on_signal(int number) { sum += number; }
static void *set_flag(void *unused) { usleep(100); flag = 1; return 0; }
static void *map(void *at, long size, int flags, int fd) { return mmap(at, size, PROT_READ | PROT_WRITE, flags, fd, 0); }
int main(int count, char **args) {
  const char *what = args[1];
  char *area = map(0, 8192, MAP_PRIVATE | MAP_ANONYMOUS, -1), *seen = area;
  *area = 1;
  signal(SIGUSR1, on_signal);
  int fd = open("/data/file", O_CREAT | O_RDWR, 0600);
  int other = open(strcmp(what, "maps in memory") ? "/data/other" : "/dev/shm/other", O_CREAT | O_RDWR, 0600);
  write(fd, "a", 1);
  ftruncate(other, 1 << 20);
  for (int i = 0; i < 60; i++) {
    pthread_t thread;
    if (i == 10 && !strcmp(what, "computes")) for (long j = 0; j < 30000000; j++) sum = sum * 3 + j;
    if (i == 10 && !strcmp(what, "spins")) for (pthread_create(&thread, 0, set_flag, 0); !flag;);
    if (i == 10 && !strcmp(what, "shares")) seen = map(0, 1 << 20, MAP_SHARED | MAP_ANONYMOUS, -1) + 500000;
    if (i == 10 && !strcmp(what, "attaches")) seen = shmat(shmget(IPC_PRIVATE, 4096, 0600), 0, 0);
    if (i == 10 && !strcmp(what, "maps in memory")) seen = map(0, 1 << 20, MAP_SHARED, other) + 8192;
    // The first page becomes the process's own, and the second keeps showing the file.
    if (i == 10 && !strcmp(what, "maps privately")) seen = (area = map(0, 8192, MAP_PRIVATE, other)) + 4096, *area = 7;
    if (i == 10 && !strcmp(what, "maps")) seen = map(0, 4096, MAP_SHARED, fd);
    if (i == 55 && !strcmp(what, "remaps")) {
      map(area + 4096, 4096, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1);
      seen = mremap(area, 8192, 1 << 20, MREMAP_MAYMOVE);
    }
    if (i % 20 == 15 && fork() == 0) { usleep(9000); ++*seen; dprintf(1, "child %lu\n", sum); _exit(0); }
    raise(SIGUSR1);
    pwrite(fd, &i, 1, 0);
    char stored = 0;
    pread(other, &stored, 1, 8192);
    pwrite(other, &i, 1, 4096);
    sum = sum * 31 + getpid() + *seen + *area + stored;
    if (strcmp(what, "maps privately")) *seen += sum;
    dprintf(1, "%lu\n", sum);
    usleep(1000);
  }
}`;

const programs = compiledPrograms();
let program: string;
beforeAll(() => {
  program = programs.build("sums.c", source, "-O1 -DFIRST=1");
});

const tapes: Tape[] = [];
afterEach(() => {
  vi.restoreAllMocks();
  for (const tape of tapes.splice(0)) tape.clear();
});

function plain(argv: readonly string[], forMs = 1_000, seed = 1): string[] {
  const { lines, cluster } = programs.run(argv, { forMs, seed });
  return [cluster.digestText(), ...lines];
}

function recorder(limits: Partial<TapeLimits> = {}) {
  const tape = new Tape({ stepBytes: 2 ** 26, checkpointBytes: 2 ** 26, checkpoints: 8, descriptors: 256, ...limits });
  tapes.push(tape);
  const work = vi.fn(plain);
  return { tape, work, run: (...args: Parameters<typeof plain>) => reusingProcesses(tape, "run", () => work(...args), tape) };
}

const kindsOfMemory = ["shares", "attaches", "maps", "maps in memory", "maps privately"];

it.each(["forks", "computes", "spins", "remaps", ...kindsOfMemory])("continues a program that %s from any place", (what) => {
  const { run, work } = recorder();
  const expected = plain([program, what]);
  expect(expected.at(-1)).toBe("exit 0");
  for (const forMs of [5, 20, 45]) run([program, what], forMs);
  expect(run([program, what])).toEqual(expected);
  if (what !== "remaps") expect(work).toHaveBeenCalledTimes(4);
});

it.each(kindsOfMemory)("lets no run change the memory of a kept boot of a program that %s", (what) => {
  const { tape } = recorder();
  const during: Options["during"] = (cluster) => cluster.at(40_000, () => endBoot());
  const work = vi.fn(() => programs.run([program, what], { during }).lines);
  const expected = work();
  const copy = vi.spyOn(RealGroup.prototype, "copy");
  for (let i = 0; i < 3; i++) expect(reusingProcesses(tape, "boot", work, tape)).toEqual(expected);
  // One checkpoint, from which two runs go on.
  expect(copy).toHaveBeenCalledTimes(3);
  expect(work).toHaveBeenCalledTimes(4);
});

it("records nothing of a machine once a thread has spun", () => {
  const { run, tape } = recorder();
  run([program, "spins"], 30);
  const append = vi.spyOn(tape, "append");
  run([program, "spins"]);
  expect(append).not.toHaveBeenCalled();
});

it.each(["computes", ...kindsOfMemory])("needs no process for a recorded run of a program that %s", (what) => {
  const { run } = recorder();
  const expected = run([program, what]);
  const exchange = vi.spyOn(RealProcess.prototype, "exchange");
  expect(run([program, what])).toEqual(expected);
  expect(exchange).not.toHaveBeenCalled();
});

it("stays within its limits, and frees everything", () => {
  const { run, tape } = recorder({ stepBytes: 1_200_000, checkpoints: 1 });
  const expected = [1, 2].map((seed) => plain([program, "forks"], 1_000, seed));
  for (const seed of [1, 2, 2, 1, 1]) {
    run([program, "forks"], 10, seed);
    expect(run([program, "forks"], 1_000, seed)).toEqual(expected[seed - 1]);
    expect(tape.stepBytes).toBeLessThanOrEqual(1_200_000);
  }
  expect(tape.checkpointBytes).toBeGreaterThan(0);
  tape.clear();
  expect([tape.stepBytes, tape.checkpointBytes]).toEqual([0, 0]);
});

it("replays steps that it has compressed", () => {
  const unlimited = recorder();
  const expected = unlimited.run([program, "forks"]);
  const compress = vi.spyOn(Steps.prototype, "compress");
  const { run } = recorder({ stepBytes: 0.9 * unlimited.tape.stepBytes });
  run([program, "forks"]);
  expect(compress).toHaveBeenCalled();
  const exchange = vi.spyOn(RealProcess.prototype, "exchange");
  expect(run([program, "forks"])).toEqual(expected);
  expect(exchange).not.toHaveBeenCalled();
});

it("does not replay a program that has been rebuilt", () => {
  const { run } = recorder();
  const copy = `${program}-copy`;
  copyFileSync(program, copy);
  const before = run([copy, "forks"]);
  copyFileSync(programs.build("sums.c", source, "-O1 -DFIRST=2"), copy);
  expect(run([copy, "forks"])).not.toEqual(before);
});

const { exchange } = RealProcess.prototype;
const accidents = {
  "responds differently"() {
    const spy = vi.spyOn(RealProcess.prototype, "exchange");
    spy.mockImplementation(function (this: RealProcess, batch, expected, into) {
      const length = exchange.call(this, batch, expected, into);
      if (expected !== responses.report) return length;
      into[reportLayout.rip]! ^= 1;
      spy.mockRestore();
      return length;
    });
  },
  "cannot be forked"() {
    vi.spyOn(Tape.prototype, "addCheckpoint").mockImplementation(() => {
      throw new StubError("the real fork has failed");
    });
  },
};

it.each(Object.entries(accidents))("makes the run again without the tape if a process %s", (_, cause) => {
  const { run, work, tape } = recorder({ checkpointBytes: 0 });
  const expected = plain([program, "forks"]);
  run([program, "forks"], 10);
  cause();
  const notices = new Map();
  onTestFinished(collectNotices(notices));
  expect(run([program, "forks"])).toEqual(expected);
  expect(work).toHaveBeenCalledTimes(3);
  expect([...notices.values()]).toEqual([{ code: "possible-cause", text: expect.stringContaining("could not be reused") }]);
  expect(tape.stepBytes).toBe(0);
});
