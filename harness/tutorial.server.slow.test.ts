/** Follows docs/server-tutorial.md in an empty folder. Its commands need the npm registry. `npm run docs` rewrites its story. */

import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { blocksOf, expectShown, startOfStory } from "./dev/testing/transcripts.ts";
import { applyDiff, runCommand } from "./dev/testing/tutorials.ts";

const tutorial = "docs/server-tutorial.md";
const fileOf: Readonly<Record<string, string>> = {
  python: "store.py",
  ts: "scenarios/store.app.ts",
  yaml: "scenarios/store.yaml",
};

it("leads from an empty folder to a lost write, a regression, the fix and a passing CI job", () => {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-tutorial-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const project = join(folder, "store");
  mkdirSync(project);
  symlinkSync(join(import.meta.dirname, ".."), join(folder, "seedquake"));

  const outputs: string[] = [];
  for (const { language, code } of blocksOf(tutorial)) {
    const file = fileOf[language];
    if (file?.startsWith("scenarios/")) expect(existsSync(join(project, file)), `init writes ${file}`).toBe(true);
    if (file !== undefined) writeFileSync(join(project, file), code);
    if (language === "diff") applyDiff(join(project, "store.py"), code);
    if (language === "sh") for (const line of code.trim().split("\n")) outputs.push(runCommand(project, line));
  }

  const found = outputs.find((output) => output.includes("is violated"))!;
  const story = found.slice(startOfStory(found, "linearizable"));
  const shown = /^[\s\S]*? ms +linearizable is violated$/m.exec(story)![0];
  expect(shown).toMatch(/loses power[\s\S]*renamed \/data\/state\.tmp to\s+state\.json/);
  expectShown(tutorial, "transcript", shown.replace(/^ {4}/gm, ""));
  expect(outputs.at(-1)).toMatch(/^✓ .*store +10 runs/m);
}, 2_400_000);
