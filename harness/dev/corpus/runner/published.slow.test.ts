/** Two published bugs, with limits that are counted in runs. */

import { expect, it } from "vitest";
import { type Bug, type Release, readBug } from "./bugs.ts";
import { type Build, openBuild } from "./command.ts";
import { checkout } from "./paths.ts";
import { prepareProject } from "./project.ts";
import type { Result } from "./results.ts";
import { search } from "./search.ts";
import { replays, runForStory, showsBug } from "./stories.ts";

const options = { seconds: Number.POSITIVE_INFINITY, bail: true, firstSeed: 1 };
/** The search of PostgreSQL alone can take longer than the default on a busy machine. */
const timeout = 3_600_000;

/** A true violation that one seed of a search meets, and that is not the bug sought. */
interface OtherBug {
  readonly release: Release;
  readonly seed: number;
  readonly symptom: RegExp;
  readonly evidence: RegExp;
}

const cases: { name: string; runs: number; other: OtherBug }[] = [
  // Some builds of MariaDB have the corpus's bug mariadb-dirty-write.
  { name: "mariadb", runs: 5, other: { release: "corrected", seed: 2, symptom: /\bG0:/, evidence: /loses power/ } },
  // A power cut during a start leaves the lock file empty, and PostgreSQL then refuses to start.
  {
    name: "postgresql",
    runs: 60,
    other: { release: "faulty", seed: 56, symptom: /^liveness:/, evidence: /loses power.*postmaster\.pid" is empty/ },
  },
];

/** The violations of a search that are neither its bug nor, according to their story, the other one. */
async function unexplained(build: Build, bug: Bug, { release, others }: Result, other: OtherBug): Promise<Result["others"]> {
  if (release !== other.release || !others.some(({ seed }) => seed === other.seed)) return others;
  const project = prepareProject(bug, release, "general");
  const story = await runForStory(build, project, { seed: other.seed });
  const isExplained = showsBug({ ...bug, symptom: other.symptom, evidence: other.evidence }, project, story);
  return isExplained ? others.filter(({ seed }) => seed !== other.seed) : others;
}

it.each(cases)("finds and replays the bug of $name, and not in the corrected release", { timeout }, async ({
  name,
  runs,
  other,
}) => {
  const build = openBuild(checkout);
  const bug = readBug(name);
  const faulty = await search(build, bug, "faulty", { ...options, runs });
  expect(await unexplained(build, bug, faulty, other)).toEqual([]);
  expect(faulty.found).not.toEqual([]);
  const project = prepareProject(bug, "faulty", "general");
  const { failure } = await runForStory(build, project, { seed: faulty.found[0]!.seed });
  expect(await replays(build, project, failure!)).toBe(true);

  const corrected = await search(build, bug, "corrected", { ...options, runs: 2 });
  expect(corrected).toMatchObject({ runs: 2, found: [], unknown: 0 });
  expect(await unexplained(build, bug, corrected, other)).toEqual([]);
});
