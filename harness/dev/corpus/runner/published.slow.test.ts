/** Two published bugs, with limits that are counted in runs. */

import { expect, it } from "vitest";
import { readBug } from "./bugs.ts";
import { openBuild } from "./command.ts";
import { checkout } from "./paths.ts";
import { prepareProject } from "./project.ts";
import { search } from "./search.ts";
import { replays, runForStory } from "./stories.ts";

const options = { seconds: Number.POSITIVE_INFINITY, bail: true, firstSeed: 1 };

it.each([
  // The crashes of seed 2 give MariaDB another failure, which its option does not correct; see docs/internals/corpus.md.
  { name: "mariadb", runs: 5, correctedRuns: 1 },
  { name: "postgresql", runs: 60, correctedRuns: 2 },
])("finds and replays the bug of $name, and not in the corrected release", async ({ name, runs, correctedRuns }) => {
  const build = openBuild(checkout);
  const bug = readBug(name);
  const { found, others } = await search(build, bug, "faulty", { ...options, runs });
  expect(others).toEqual([]);
  expect(found).not.toEqual([]);
  const project = prepareProject(bug, "faulty", "general");
  const { failure } = await runForStory(build, project, { seed: found[0]!.seed });
  expect(await replays(build, project, failure!)).toBe(true);

  const corrected = await search(build, bug, "corrected", { ...options, runs: correctedRuns });
  expect(corrected).toMatchObject({ runs: correctedRuns, found: [], others: [], unknown: 0 });
});
