/** Every `npm run reproduce` of docs/bugs-found.md shows its bug. */

import { expect, it } from "vitest";
import { readPage } from "../../testing/transcripts.ts";
import { bugs } from "./bugs.ts";
import { prepareProject, search } from "./search.ts";

const names = Object.keys(bugs);

it("has the bugs that the manual names", () => {
  const named = readPage("docs/bugs-found.md").match(/(?<=npm run reproduce -- )[a-z-]+/g)!;
  expect(named.toSorted()).toEqual(names.toSorted());
});

it.each(names)("reproduces %s", { timeout: 900_000 }, async (name) => {
  const bug = bugs[name]!;
  const { isReproduced, output } = await search(prepareProject(bug), bug);
  expect(isReproduced, output).toBe(true);
});

it("does not take another violation for the bug", { timeout: 900_000 }, async () => {
  const bug = { ...bugs["goleveldb"]!, story: bugs["meilisearch"]!.story };
  const { isReproduced, output } = await search(prepareProject(bug), bug);
  expect(output).toContain("starts is violated");
  expect(isReproduced).toBe(false);
});
