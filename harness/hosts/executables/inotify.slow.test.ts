/** inotify, against that of real Linux. testing/inotify.c is the probe. */

import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { compiledPrograms } from "./testing/compiled.ts";
import { compile } from "./testing/hosted.ts";

const programs = compiledPrograms();
let probe: string;
beforeAll(() => {
  probe = compile("inotify", programs.folder, "-O0");
});

it.each([1, 2, 3])("gives the events of Linux, with the seed %i", (seed) => {
  const folder = mkdtempSync(join(programs.folder, "watched-"));
  const real = execFileSync(probe, [String(seed), folder], { encoding: "utf8", timeout: 120_000 });
  const { lines, unsupported } = programs.run([probe, String(seed), "/tmp"], { seed });
  expect(lines).toEqual(`${real}exit 0`.split("\n"));
  expect(unsupported).toEqual([]);
});
