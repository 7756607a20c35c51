/** Follows docs/guides/sync-engines.md in an empty folder, which needs the npm registry. `npm run docs` rewrites the story that it shows. */

import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { command } from "./dev/testing/command.ts";
import { expectShown, readPage, startOfStory } from "./dev/testing/transcripts.ts";
import { applyDiff, runCommand } from "./dev/testing/tutorials.ts";

const guide = "docs/guides/sync-engines.md";
const project = mkdtempSync(join(tmpdir(), "seedquake-sync-"));
afterAll(() => rmSync(project, { recursive: true }));

/** seedquake is linked only while it runs, so that npm leaves the checkout alone. */
function run(line: string): string {
  const link = join(project, "node_modules/seedquake");
  if (line.startsWith("npm ")) return runCommand(project, line);
  symlinkSync(join(import.meta.dirname, ".."), link, "junction");
  const output = runCommand(project, line.replace("npx seedquake run", `"${process.execPath}" "${command}" run --workers 1`));
  rmSync(link);
  return output;
}

it("leads from an installed library to a story, a fix and custom edits", () => {
  writeFileSync(join(project, "package.json"), "{}");
  const outputs: string[] = [];
  for (const [, before = "", language, code] of readPage(guide).matchAll(/^(?:(.*)\n\n)?```(\w+)\n([\s\S]*?)^```(?=\n)/gm)) {
    const file = join(project, [...before.matchAll(/`([\w.]+\.(?:mjs|yaml))`/g)].at(-1)?.[1] ?? "");
    if (language === "js" || language === "yaml") writeFileSync(file, code!);
    if (language === "diff") applyDiff(file, code!);
    if (language === "sh") outputs.push(...code!.trim().split("\n").map(run));
  }

  const [failure, fixed, custom] = outputs.filter((output) => output.includes("base seed"));
  const story = /^[\s\S]*? ms +keeps-edits is violated$/m.exec(failure!.slice(startOfStory(failure!, "keeps-edits")))![0];
  // The guide explains this very story.
  expect(story).toMatch(/^ +diverged: (device\d) added [\s\S]*at \1 -> ok[\s\S]*between \1 and server break[\s\S]*at \1 -> ok/);
  expect(story.replace(/\s+/g, " ")).toMatch(/ sends op \{[^}]* seq: 1, op: \[\{[^}]*\}, \{[^}]*\}\]\} to server/);
  expectShown(guide, "story", story.replace(/^ {4}/gm, ""));
  // The README has room for the break, the second edit and the message that carries both.
  const [headline, ...steps] = story.replace(/^ {4}/gm, "").split(/^(?= *\d+\.\d{3} ms {2})/m);
  const from = steps.findIndex((step) => step.endsWith(" break\n"));
  expectShown("README.md", "sync", `${headline!.trimEnd()}\n...\n${steps.slice(from, from + 3).join("")}...`);
  for (const passed of [fixed, custom]) expect(passed).toMatch(/^✓ as expected +notes +50 runs/m);
}, 1_200_000);
