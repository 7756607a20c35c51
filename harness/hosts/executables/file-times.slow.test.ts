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

it("in format 9, a file has one time, and chmod changes that of its directory", () => {
  const { lines } = programs.run([probe, "1", "/tmp"], { format: 9 });
  expect(lines.slice(4, 9)).toEqual([
    expect.stringContaining("fchmod(fd, 0700) succeeds"),
    "  d: atime is now",
    "  d: mtime is now",
    "  d: ctime is now",
    expect.stringContaining("fchmod(fd, 0700) succeeds"),
  ]);
});
