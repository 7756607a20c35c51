/** Further sync libraries in simulated tabs, each with its server. With SEEDQUAKE_SEEDS=50, those that pass run that many seeds. */

import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { processOf } from "./command.ts";
import { installSet, syncLibrarySet } from "./packages.ts";

const projects = mkdtempSync(join(tmpdir(), "seedquake-sync-libraries-"));
afterAll(() => rmSync(projects, { recursive: true, force: true }));

function run(library: string, scenario: string, ...flags: string[]) {
  const project = join(projects, `${library}-${scenario}`);
  cpSync(join(import.meta.dirname, "fixtures/packages/sync-libraries", library), project, { recursive: true });
  installSet(syncLibrarySet(library), project);
  symlinkSync(join(import.meta.dirname, "../../.."), join(project, "node_modules/seedquake"), "junction");
  return processOf(project, ["run", `${scenario}.yaml`, "--workers", "1", "--shrink", "none", ...flags]);
}

it.each([
  ["tinybase", "documented"],
  ["tinybase", "local"],
  ["signaldb", "tabs"],
  ["triplit", "tabs"],
  ["workbox", "default"],
  ["workbox", "planted"],
])(
  "finds a bug in %s, with %s",
  (library, scenario) => {
    const { status, out, err } = run(library, scenario, "--bail", "--runs", "200");
    expect(status, out + err).toBe(1);
    expect(out).toContain("keeps-edits is violated");
  },
  3_600_000,
);

it.each(["yjs", "pouchdb", "replicache", "automerge", "workbox"])(
  "passes the first seeds of %s",
  (library) => {
    const { status, out, err } = run(library, "tabs", "--runs", process.env["SEEDQUAKE_SEEDS"] ?? "3");
    expect(status, out + err).toBe(0);
  },
  3_600_000,
);
