/** A loop with PAUSE and sched_yield takes few round trips, and other threads still run. */

import { afterEach, beforeAll, expect, it, vi } from "vitest";
import { Stub } from "../stub/stub.ts";
import { compiledPrograms } from "../testing/compiled.ts";

/** Waits for a flag that another thread sets after 300 ms. Its argument says how. */
const source = String.raw`
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
static volatile int flag;
static void *set_flag(void *unused) { usleep(300000); flag = 1; return 0; }
static __attribute__((noinline)) void relax(void) { __builtin_ia32_pause(); }
int main(int count, char **args) {
  pthread_t thread;
  long rounds = 0;
  pthread_create(&thread, 0, set_flag, 0);
  if (!strcmp(args[1], "shares its pause")) {
    for (; rounds < 200; rounds++) if (rounds % 10) relax(); else sched_yield();
    for (; !flag; rounds++) relax();
  }
  long max = strcmp(args[1], "then sleeps") ? 1L << 60 : 20000;
  for (; !flag && rounds < max; rounds++) if (rounds % 100) __builtin_ia32_pause(); else sched_yield();
  pthread_join(thread, 0);
  printf("%ld rounds\n", rounds);
}`;

const programs = compiledPrograms();
let program: string;
beforeAll(() => {
  program = programs.build("wait.c", source, "-O1");
});
afterEach(() => void vi.restoreAllMocks());

function run(how: string) {
  const resume = vi.spyOn(Stub.prototype, "resume").mockClear();
  const { lines } = programs.run([program, how]);
  return { lines, turns: resume.mock.calls.length };
}

it("ends a bounded wait in few turns", () => {
  const { lines, turns } = run("then sleeps");
  expect(lines).toEqual(["20000 rounds", "exit 0"]);
  expect(turns).toBeLessThan(80);
});

it.each(["waits to the end", "shares its pause"])("lets another thread end a loop that %s, equally each time", (how) => {
  const { lines } = run(how);
  expect(lines.at(-1)).toBe("exit 0");
  expect(run(how).lines).toEqual(lines);
});
