/** The times of files, against those of real Linux. testing/file-times.c is the probe. */

import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { compiledPrograms } from "./testing/compiled.ts";
import { compile, rootContainer } from "./testing/hosted.ts";

const programs = compiledPrograms();
let probe: string;
let real: string;
beforeAll(() => {
  probe = compile("file-times", programs.folder, "-O0");
  real = execFileSync(probe, ["1", mkdtempSync(join(programs.folder, "times-"))], { encoding: "utf8", timeout: 120_000 });
});

it.each([
  ["on the disk", "/tmp", {}],
  ["in memory", "/dev/shm", {}],
  ["in a container", "/tmp", { container: rootContainer }],
])("each call changes the times that it changes on Linux, %s", (_where, folder, options) => {
  const { lines, unsupported } = programs.run([probe, "1", folder], options);
  expect(lines).toEqual(`${real}exit 0`.split("\n"));
  expect(unsupported).toEqual(["the system call fsetxattr"]);
});
