/** Two published bugs, with limits that are counted in runs. */

import { expect, it } from "vitest";
import { readBug } from "./bugs.ts";
import { openBuild } from "./command.ts";
import { checkout } from "./paths.ts";
import { prepareProject } from "./project.ts";
import { search } from "./search.ts";
import { replays, runForStory } from "./stories.ts";

const options = { seconds: Number.POSITIVE_INFINITY, bail: true, firstSeed: 1 };
/** The search of PostgreSQL alone can take longer than the default on a busy machine. */
const timeout = 3_600_000;

it.each([
  { name: "mariadb", runs: 5 },
  { name: "postgresql", runs: 60 },
])("finds and replays the bug of $name, and not in the corrected release", { timeout }, async ({ name, runs }) => {
  const build = openBuild(checkout);
  const bug = readBug(name);
  const { found, others } = await search(build, bug, "faulty", { ...options, runs });
  // Seed 56 cuts the power again while PostgreSQL starts. That leaves postmaster.pid empty, and PostgreSQL then refuses to start.
  const unknown = others.filter(
    ({ seed, violation }) => !(name === "postgresql" && seed === 56 && violation.startsWith("liveness:")),
  );
  expect(unknown).toEqual([]);
  expect(found).not.toEqual([]);
  const project = prepareProject(bug, "faulty", "general");
  const { failure } = await runForStory(build, project, { seed: found[0]!.seed });
  expect(await replays(build, project, failure!)).toBe(true);

  const corrected = await search(build, bug, "corrected", { ...options, runs: 2 });
  expect(corrected).toMatchObject({ runs: 2, found: [], unknown: 0 });
  // The power cuts of seed 2 give some builds of MariaDB a dirty write, which is another bug; see docs/internals/corpus.md.
  const unexplained = corrected.others.filter(
    ({ seed, violation }) => !(name === "mariadb" && seed === 2 && /\bG0:/.test(violation)),
  );
  expect(unexplained).toEqual([]);
});
