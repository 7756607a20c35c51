/** System V semaphores, against those of real Linux. testing/semaphores.c is the probe. */

import { execFileSync } from "node:child_process";
import { beforeAll, expect, it } from "vitest";
import { compiledPrograms } from "./testing/compiled.ts";
import { compile } from "./testing/hosted.ts";

const programs = compiledPrograms();
let probe: string;
beforeAll(() => {
  probe = compile("semaphores", programs.folder, "-O0");
});

it.each([1, 2, 3, 4])("gives the results of Linux, with the seed %i", (seed) => {
  const real = execFileSync(probe, [String(seed)], { encoding: "utf8", timeout: 120_000 });
  const { lines, unsupported } = programs.run([probe, String(seed)], { seed });
  expect(lines).toEqual(`${real}exit 0`.split("\n"));
  expect(unsupported).toEqual([]);
});
