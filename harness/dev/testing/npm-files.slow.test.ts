/** Socket.IO with its default transports, and SQLite on its pool of OPFS handles, run unchanged. A planted bug is found, and the correct version passes. */

import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { processOf } from "./command.ts";
import { installSet, packageSets } from "./packages.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-files-"));
const timeoutMs = 1_200_000;
beforeAll(() => {
  cpSync(join(import.meta.dirname, "fixtures/packages/tabs/glue"), project, { recursive: true });
  installSet(packageSets.fileTabs, project);
  symlinkSync(join(import.meta.dirname, "../../.."), join(project, "node_modules/seedquake"), "junction");
}, timeoutMs);
afterAll(() => rmSync(project, { recursive: true, force: true }));

it.each([
  ["socket-io", "correct", 0, "as expected"],
  ["socket-io", "no-catch-up", 1, "is violated"],
  ["sqlite", "correct", 0, "as expected"],
  ["sqlite", "replies-early", 1, "is violated"],
])(
  "%s %s exits with %i",
  (file, name, expected, sentence) => {
    const flags = ["--workers", "1", "--shrink", "none", "--bail", "--runs", "15"];
    const { status, out, err } = processOf(project, ["run", `${file}.yaml`, "--case", name, ...flags]);
    expect(status, out + err).toBe(expected);
    expect(out.replace(/\s+/g, " ")).toContain(sentence);
  },
  timeoutMs,
);
