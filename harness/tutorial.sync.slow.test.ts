/** Follows docs/guides/sync-engines.md in an empty folder, which needs the npm registry. `npm run docs` rewrites the story that it shows. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { expectShown, startOfStory } from "./dev/testing/transcripts.ts";
import { followGuide } from "./dev/testing/tutorials.ts";

const guide = "docs/guides/sync-engines.md";
const project = mkdtempSync(join(tmpdir(), "seedquake-sync-"));
afterAll(() => rmSync(project, { recursive: true }));

it("leads from an installed library to a story, a fix and custom edits", () => {
  const [failure, fixed, custom] = followGuide(guide, project);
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
