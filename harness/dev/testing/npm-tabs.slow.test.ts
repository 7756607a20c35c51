/**
 * Public libraries for browsers in simulated tabs: their published bugs and those of their latest versions are found, and corrected versions
 * pass. With SEEDQUAKE_SEEDS=200, those run that many seeds.
 */

import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { processOf } from "./command.ts";
import { installSet, packageSets } from "./packages.ts";

const root = join(import.meta.dirname, "../../..");
const projects = mkdtempSync(join(tmpdir(), "seedquake-tabs-"));
afterAll(() => rmSync(projects, { recursive: true, force: true }));

const { faultyTabs, fixedTabs, latestTabs, workerTabs } = packageSets;
const sets = { faulty: faultyTabs, fixed: fixedTabs, latest: latestTabs, patched: latestTabs, workers: workerTabs };
type Version = keyof typeof sets;

/** No release has this fix: RxDB keeps the origin of an inserted document. */
const patches = [
  [
    "rxdb/dist/esm/rx-storage-helper.js",
    "_document._meta = insertMeta;",
    "_document._meta = _document._meta?.o ? { ...insertMeta, o: _document._meta.o } : insertMeta;",
  ],
] as const;

function projectOf(version: Version): string {
  const project = join(projects, version);
  if (existsSync(project)) return project;
  cpSync(join(import.meta.dirname, "fixtures/packages/tabs/glue"), project, { recursive: true });
  installSet(sets[version], project);
  symlinkSync(root, join(project, "node_modules/seedquake"), "junction");
  for (const [name, before, after] of version === "patched" ? patches : []) {
    const file = join(project, "node_modules", name);
    const code = readFileSync(file, "utf8");
    expect(code).toContain(before);
    // It may be a hard link.
    rmSync(file);
    writeFileSync(file, code.replace(before, after));
  }
  return project;
}

/** `scenario`: the name of a file, and then that of a case if it has any. */
function run(scenario: string, version: Version, ...flags: string[]) {
  const [file, name] = scenario.split(" ");
  const args = ["run", `${file}.yaml`, ...(name ? ["--case", name] : []), "--workers", "1", "--shrink", "none", ...flags];
  const { status, out, err } = processOf(projectOf(version), args);
  return { status, output: out + err };
}

it.each<[string, Version, string]>([
  ["broadcast-channel", "faulty", "both had isLeader true"],
  ["tanstack-offline outbox", "faulty", "never sent-again is violated"],
  ["tldraw loading", "faulty", "keeps-edits is violated"],
  ["rxdb single-tabs", "latest", "keeps-edits is violated"],
  ["rxdb tabs", "patched", "keeps-edits is violated"],
  ["rxdb live-query", "patched", "keeps-edits is violated"],
  ["tanstack-offline leader", "latest", "one-leader is violated"],
  ["tldraw tabs", "latest", "keeps-edits is violated"],
  ["tldraw at-close", "latest", "is aborted"],
  ["powersync planted", "workers", "keeps-edits is violated"],
  ["pglite planted", "workers", "keeps-edits is violated"],
])(
  "finds the bug in %s %s",
  (scenario, version, sentence) => {
    const { status, output } = run(scenario, version, "--bail");
    expect(status, output).toBe(1);
    expect(output.replace(/\s+/g, " ")).toContain(sentence);
  },
  3_600_000,
);

it.each<[string, Version]>([
  ["broadcast-channel", "fixed"],
  ["broadcast-channel", "latest"],
  ["tanstack-offline outbox", "fixed"],
  ["tldraw loading", "latest"],
  ["rxdb single-tabs", "patched"],
])(
  "passes %s %s",
  (scenario, version) => {
    const { status, output } = run(scenario, version, "--runs", process.env["SEEDQUAKE_SEEDS"] ?? "15");
    expect(status, output).toBe(0);
  },
  3_600_000,
);

// Each run creates a PostgreSQL database, which takes seconds.
it("passes two runs of pglite", () => {
  const { status, output } = run("pglite correct", "workers", "--runs", "2");
  expect(status, output).toBe(0);
}, 3_600_000);
