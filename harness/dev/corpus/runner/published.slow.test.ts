/** Two published bugs show in their faulty releases, and not in the corrected ones. */

import { expect, it } from "vitest";
import { readBug } from "./bugs.ts";
import { openBuild } from "./command.ts";
import { checkout } from "./paths.ts";
import { prepareProject } from "./project.ts";
import { search } from "./search.ts";
import { replays, runForStory, showsBug } from "./stories.ts";

const build = openBuild(checkout);
const options = { seconds: Number.POSITIVE_INFINITY, bail: true, firstSeed: 1 };

it("finds and replays the bug of MariaDB, and not in the corrected release", async () => {
  const bug = readBug("mariadb");
  const faulty = await search(build, bug, "faulty", { ...options, runs: 5 });
  expect(faulty.others).toEqual([]);
  expect(faulty.found).not.toEqual([]);
  const project = prepareProject(bug, "faulty", "general");
  const { failure } = await runForStory(build, project, { seed: faulty.found[0]!.seed });
  expect(await replays(build, project, failure!)).toBe(true);

  const corrected = await search(build, bug, "corrected", { ...options, runs: 2 });
  expect(corrected).toMatchObject({ runs: 2, found: [], unknown: 0 });

  // Some builds of MariaDB have the corpus's bug mariadb-dirty-write.
  const dirtyWrite = { ...bug, symptom: /\bG0:/, evidence: /loses power/ };
  const correctedProject = prepareProject(bug, "corrected", "general");
  for (const { seed, violation } of corrected.others) {
    const story = await runForStory(build, correctedProject, { seed });
    expect(showsBug(dirtyWrite, correctedProject, story), violation).toBe(true);
  }
});

// A search needs dozens of runs for this bug, so it is left to `npm run corpus`.
it("shows and replays the bug of PostgreSQL, and not in the corrected release", async () => {
  const bug = readBug("postgresql");
  const project = prepareProject(bug, "faulty", "aimed");
  const story = await runForStory(build, project, {});
  expect(showsBug(bug, project, story), story.output).toBe(true);
  expect(await replays(build, project, story.failure!)).toBe(true);

  const samePlan = await runForStory(build, prepareProject(bug, "corrected", "aimed"), {});
  expect(samePlan.failure).toBeUndefined();
  expect(samePlan.output).toContain("1 scenario: 1 as expected");

  const corrected = await search(build, bug, "corrected", { ...options, runs: 2 });
  expect(corrected).toMatchObject({ runs: 2, found: [], others: [], unknown: 0 });
});
