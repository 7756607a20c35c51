/** A run with the tape equals the same run on real processes. */

// @module-tag gate

import { copyFileSync } from "node:fs";
import { afterEach, beforeAll, expect, it, vi } from "vitest";
import { printing } from "../../machine/printing.ts";
import { responses, StubError } from "../stub/channel.ts";
import { reportLayout } from "../stub/protocol.ts";
import { RealProcess } from "../stub/real-process.ts";
import { compiledPrograms } from "../testing/compiled.ts";
import { reusingProcesses } from "./reuse.ts";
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
  write(fd, "a", 1);
  for (int i = 0; i < 60; i++) {
    pthread_t thread;
    if (i == 10 && !strcmp(what, "computes")) for (long j = 0; j < 30000000; j++) sum = sum * 3 + j;
    if (i == 10 && !strcmp(what, "spins")) for (pthread_create(&thread, 0, set_flag, 0); !flag;);
    if (i == 10 && !strcmp(what, "shares")) seen = map(0, 4096, MAP_SHARED | MAP_ANONYMOUS, -1);
    if (i == 10 && !strcmp(what, "maps")) seen = map(0, 4096, MAP_SHARED, fd);
    if (i == 55 && !strcmp(what, "remaps")) {
      map(area + 4096, 4096, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1);
      seen = mremap(area, 8192, 1 << 20, MREMAP_MAYMOVE);
    }
    if (i % 20 == 15 && fork() == 0) { usleep(9000); ++*seen; dprintf(1, "child %lu\n", sum); _exit(0); }
    raise(SIGUSR1);
    pwrite(fd, &i, 1, 0);
    sum = sum * 31 + getpid() + *seen;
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
  printing.onWarning = undefined;
  for (const tape of tapes.splice(0)) tape.clear();
});

function plain(argv: readonly string[], forMs = 1_000, seed = 1): string[] {
  const { lines, cluster } = programs.run(argv, { forMs, seed });
  return [cluster.digestText(), ...lines];
}

function recorder(limits: Partial<TapeLimits> = {}) {
  const tape = new Tape({ stepBytes: 2 ** 26, checkpointBytes: 2 ** 26, checkpoints: 8, ...limits });
  tapes.push(tape);
  const work = vi.fn(plain);
  return { tape, work, run: (...args: Parameters<typeof plain>) => reusingProcesses(tape, "run", () => work(...args), tape) };
}

it.each(["forks", "computes", "spins", "shares", "maps", "remaps"])("continues a program that %s from any place", (what) => {
  const { run, work } = recorder();
  const expected = plain([program, what]);
  expect(expected.at(-1)).toBe("exit 0");
  for (const forMs of [5, 20, 45]) run([program, what], forMs);
  expect(run([program, what])).toEqual(expected);
  if (what !== "remaps") expect(work).toHaveBeenCalledTimes(4);
});

it("records nothing of a process once it has mapped a file of the simulated disk", () => {
  const { run, tape } = recorder();
  run([program, "maps"], 30);
  const append = vi.spyOn(tape, "append");
  run([program, "maps"]);
  expect(append).not.toHaveBeenCalled();
});

it("needs no process for a run that it has recorded", () => {
  const { run } = recorder();
  const expected = run([program, "computes"]);
  const exchange = vi.spyOn(RealProcess.prototype, "exchange");
  expect(run([program, "computes"])).toEqual(expected);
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
  printing.onWarning = vi.fn();
  expect(run([program, "forks"])).toEqual(expected);
  expect(work).toHaveBeenCalledTimes(3);
  expect(printing.onWarning).toHaveBeenCalledWith(expect.stringContaining("could not be reused"));
  expect(tape.stepBytes).toBe(0);
});
