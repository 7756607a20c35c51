/** Two rows of `npm run bench:published`, with limits that are counted in runs. */

import { expect, it } from "vitest";
import { rows } from "./rows.ts";
import { prepareProject, replays, search } from "./search.ts";

const maxSeconds = Number.POSITIVE_INFINITY;

it.each([
  { name: "mariadb", maxRuns: 5 },
  { name: "postgresql", maxRuns: 60 },
])("finds and replays the bug of $name, and not in the corrected release", async ({ name, maxRuns }) => {
  const row = rows[name]!;
  const faulty = prepareProject(row, row.faulty);
  const { found, others } = await search(faulty, row, { maxSeconds, maxRuns });
  expect(others).toEqual([]);
  expect(found).toBeDefined();
  expect(await replays(faulty, row, found!)).toBe(true);

  const corrected = await search(prepareProject(row, row.corrected), row, { maxSeconds, maxRuns: 2 });
  expect(corrected).toMatchObject({ runs: 2, found: undefined, others: [] });
});
