/** The stub answers the usual leaves of CPUID by itself, and exactly as the simulator would. */

import { afterEach, beforeAll, expect, it, vi } from "vitest";
import { Stub } from "../stub/stub.ts";
import { compiledPrograms } from "../testing/compiled.ts";

/** Prints every leaf, and the clock. Some rounds read that first, so that a new turn after CPUID makes a difference. */
const source = String.raw`
#include <cpuid.h>
#include <stdio.h>
#include <time.h>
int main(void) {
  struct timespec now = {0};
  for (unsigned i = 0; i < 32; i++)
    for (unsigned subleaf = 0; subleaf < 10; subleaf++) {
      unsigned leaf = i < 16 ? i : 0x80000000 + i - 16, a, b, c, d;
      for (int j = 0; j < 200 && leaf == 1; j++) {
        clock_gettime(CLOCK_MONOTONIC, &now);
        __cpuid_count(leaf, subleaf, a, b, c, d);
      }
      __cpuid_count(leaf, subleaf, a, b, c, d);
      dprintf(1, "%x %x: %x %x %x %x at %ld\n", leaf, subleaf, a, b, c, d, now.tv_nsec);
    }
}`;

const programs = compiledPrograms();
let program: string;
beforeAll(() => {
  program = programs.build("leaves.c", source, "-O1");
});
afterEach(() => void vi.restoreAllMocks());

function run(cpus: number) {
  const resume = vi.spyOn(Stub.prototype, "resume").mockClear();
  const { lines, cluster } = programs.run([program], { cpus });
  return { lines, digest: cluster.digestText(), turns: resume.mock.calls.length };
}

it.each([1, 4])("makes the same run in fewer turns on %i processors", (cpus) => {
  const own = run(cpus);
  vi.spyOn(Stub.prototype, "setCpuid").mockReturnValue();
  const { turns, ...reported } = run(cpus);
  expect(own.lines.at(-1)).toBe("exit 0");
  expect(own).toMatchObject(reported);
  expect(turns - own.turns).toBeGreaterThan(80);
});
