/**
 * Follows docs/web-race-tutorial.md in an empty folder: saves its files, applies its diff and runs its commands, which need the npm registry.
 * The output that it shows must be what those commands print. `npm run docs` rewrites that output.
 */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { blocksOf, expectShown } from "./dev/testing/transcripts.ts";
import { applyDiff, runCommand } from "./dev/testing/tutorials.ts";

const root = join(import.meta.dirname, "..");
const tutorial = "docs/web-race-tutorial.md";
const folder = mkdtempSync(join(tmpdir(), "seedquake-tutorial-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Flags that save repeated work, or keep a result independent of the machine's speed. */
const addedFlags: Readonly<Record<string, string>> = {
  // The next command makes the same search.
  "npx seedquake init": " --no-search --time 15m",
  "npx seedquake run --bail --save": " --workers 1",
  "npx seedquake run scenarios/regressions.yaml": " --workers 1 --shrink none",
  "npx seedquake run --runs 5": " --slice --workers 1",
  // The CI job repeats all cases with 50 runs each. One case shows that it works with the packed package.
  "npx seedquake run": " --case races --runs 1 --workers 1",
};

/** The search whose output the tutorial shows. It runs with the settings that `init` wrote. */
const shownSearch = "npx seedquake run --bail --save";

/** Later commands are checked only for their verdicts, which short searches and a few runs give too. */
function shortenSearches(scenarios: string): void {
  const set = (file: string, path: readonly string[], value: unknown): void => {
    const document = parseDocument(readFileSync(join(scenarios, file), "utf8"));
    document.setIn(path, value);
    writeFileSync(join(scenarios, file), String(document));
  };
  const regressions = readdirSync(join(scenarios, "regressions")).map((name) => join("regressions", name));
  for (const file of ["tickets.yaml", ...regressions]) set(file, ["workload", "api", "budget"], 20);
  set("regressions.yaml", ["suite", "defaults", "around"], "2 runs");
}

it("leads from an empty folder to a race, a regression, the fix and a passing CI job", () => {
  const project = join(folder, "tickets");
  mkdirSync(project);
  symlinkSync(root, join(folder, "seedquake"), "junction");

  const outputs = new Map<string, string>();
  let last = "";
  for (const { language, code } of blocksOf(tutorial)) {
    if (language === "sql") writeFileSync(join(project, "schema.sql"), code);
    if (language === "js") writeFileSync(join(project, "server.js"), code);
    if (language === "diff") applyDiff(join(project, "server.js"), code);
    if (language === "text") expect(last).toContain(code);
    if (language !== "sh") continue;
    for (const line of code.trim().split("\n")) {
      const command = line.replace(/ +#.*/, "");
      last = runCommand(project, line.replace(command, command + (addedFlags[command] ?? "")));
      outputs.set(command, last);
      if (command === shownSearch) shortenSearches(join(project, "scenarios"));
    }
  }

  const story = /^✗ violation[\s\S]*?^ {4}remedy.*(?:\n {5}.*)*/m.exec(outputs.get(shownSearch)!)?.[0];
  expect(story).toContain("seats -1, expected 0");
  expectShown(tutorial, "transcript", story!);
  expect(outputs.get("npx seedquake run --runs 5")).toMatch(/^✓ .*tickets\.races/m);
}, 2_400_000);
