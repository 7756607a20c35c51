/** Every `npm run reproduce` of docs/bugs-found.md shows its bug, and so does the aimed scenario of every planted bug. */

import { expect, it } from "vitest";
import { readPage } from "../../testing/transcripts.ts";
import { type Bug, readBug, readBugs } from "./bugs.ts";
import { openBuild } from "./command.ts";
import { checkout } from "./paths.ts";
import { type Attempt, checkStory, reproduce } from "./reproduce.ts";

const documented = readPage("docs/bugs-found.md").match(/(?<=npm run reproduce -- )[a-z\d-]+/g)!;
const planted = readBugs().filter(({ origin, aimed }) => origin === "planted" && aimed !== undefined);

function attempt(bug: Bug): Promise<Attempt> {
  return reproduce(openBuild(checkout), bug, { seconds: Number.POSITIVE_INFINITY, runs: 1, bail: true, firstSeed: 1 });
}

it.each([...documented, ...planted.map(({ name }) => name)])("reproduces %s", { timeout: 900_000 }, async (name) => {
  const { problem, output } = await attempt(readBug(name));
  expect(problem, output).toBeUndefined();
});

it.each([
  { change: { symptom: /Version file/ }, expected: "expected a violation that matches /Version file/" },
  { change: { evidence: /Version file/ }, expected: "a story that matches /Version file/" },
  { change: { story: [/Version file/] }, expected: "the story does not mention /Version file/" },
])("does not accept just any failure: $expected", async ({ change, expected }) => {
  const { problem, output } = await attempt({ ...readBug("before-sync"), ...change });
  expect(output).toContain("records-kept is violated");
  expect(problem).toContain(expected);
});

it("checks a story by replaying the saved counterexample", async () => {
  const bug = { ...readBug("torn-commit"), story: [/loses power/, /Version file/] };
  const { problem, report } = await checkStory(openBuild(checkout), bug, { seconds: 60, runs: 1, bail: true, firstSeed: 1 });
  expect(problem).toBe("the story does not mention /Version file/");
  expect(report).toMatch(/\.replay$/);
});
