/**
 * Follows docs/tutorial.md in an empty folder: saves its files, applies its diff and runs its commands, which need the npm registry.
 * The output that it and the README show must be what those commands print. `npm run docs` rewrites that output.
 */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { environment } from "./dev/testing/command.ts";
import { blocksOf, expectShown } from "./dev/testing/transcripts.ts";

const root = join(import.meta.dirname, "..");
const tutorial = "docs/tutorial.md";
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

/** Runs one line of the tutorial and returns its output. The exit status must be 0, unless a comment names another. */
function runCommand(project: string, line: string): string {
  // Without scripts, npm does not rebuild the checkout that other tests are using.
  const env = { ...environment, npm_config_ignore_scripts: "true", npm_config_audit: "false", npm_config_prefer_offline: "true" };
  const { status, stdout, stderr } = spawnSync(line, { cwd: project, shell: true, encoding: "utf8", env });
  expect(status, `${line}\n${stdout}${stderr}`).toBe(Number(/# exits with (\d)/.exec(line)?.[1] ?? 0));
  return stdout;
}

function applyDiff(file: string, diff: string): void {
  const side = (sign: string): string =>
    diff
      .split("\n")
      .flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : []))
      .join("\n");
  const before = readFileSync(file, "utf8");
  expect(before).toContain(side("-"));
  writeFileSync(
    file,
    before.replace(side("-"), () => side("+")),
  );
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

it("has the handler and the finding that the README shows", () => {
  const codeOf = (page: string, language: string): string => blocksOf(page).find((block) => block.language === language)!.code;
  expect(codeOf(tutorial, "js")).toContain(codeOf("README.md", "js"));
  const paragraphs = codeOf(tutorial, "console").trimEnd().replace(/^ {4}/gm, "").split("\n\n");
  expectShown("README.md", "race", [paragraphs[1], "...", paragraphs.at(-1)].join("\n"));
});
