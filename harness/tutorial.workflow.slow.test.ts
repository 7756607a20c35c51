/** Follows docs/guides/workflows.md in an empty folder, which needs the npm registry. `npm run docs` rewrites the output that it shows. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { expectShown, startOfStory } from "./dev/testing/transcripts.ts";
import { followGuide } from "./dev/testing/tutorials.ts";

const guide = "docs/guides/workflows.md";
const project = mkdtempSync(join(tmpdir(), "seedquake-workflow-"));
afterAll(() => rmSync(project, { recursive: true }));

it("leads from an installed library to a story, a fix and the table of steps", () => {
  const [failure, fixed] = followGuide(guide, project);
  const story = /^[\s\S]*? ms +done-once is violated$/m.exec(failure!.slice(startOfStory(failure!, "done-once")))![0];
  // The guide explains this very story.
  expect(story).toMatch(/^ +order (\d+) was charged twice[\s\S]*charged \{order: \1[\s\S]*is killed[\s\S]*charged \{order: \1/);
  expectShown(guide, "story", story.replace(/^ {4}/gm, ""));
  const summary = story.split("\n").filter((line, index) => index === 0 || / charged \{| is killed/.test(line));
  expectShown("README.md", "workflow", summary.join("\n...\n").replace(/^ {4}/gm, ""));
  expect(fixed).toMatch(/^✓ as expected +shop +32 runs/m);
  expectShown(guide, "steps", /^ +runs in which a fault(?:.+\n)+/m.exec(fixed!)![0].replace(/^ {2}/gm, "").trimEnd());
}, 1_200_000);
