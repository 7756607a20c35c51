/** The race finder from end to end, on the smallest apps. */

import { expect, it } from "vitest";
import { counterNamed } from "./testing/database-apps.ts";
import { campaignRunner } from "./testing/searching.ts";

const run = campaignRunner();
const names = { key: "id", count: "attempts", took: "tookMs", at: "createdAt" };

it("finds a lost update, and gives its schedule, its row and the remedy", async () => {
  const { verdict, failures, coverage } = await run(counterNamed(names, false));
  expect(verdict).toBe("violation");
  const [{ violation, scenario }] = failures as [(typeof failures)[0]];
  expect(violation.sentence).toMatch(
    /^lost update: both requests POST \/things\/1\/use as ann got 200, .* attempts 1800000001; .* 1800000002$/,
  );
  expect(violation.data).toMatchObject({
    rows: "things {id: 1}: attempts 1800000001, expected 1800000002",
    remedy: expect.stringContaining("compute the new value in the UPDATE itself"),
  });
  expect(scenario.explicit!.plan.operations.map(({ op }) => op["preempt"])).toEqual([undefined, [{ after: 1 }], [], undefined]);
  expect(coverage!.pairs).toContainEqual({
    first: "POST /things/{id}/use",
    second: "POST /things/{id}/use",
    status: "failed",
    interleavings: 1,
  });
});

it("passes the corrected app, and says what it tested and what it left out", async () => {
  const { verdict, reason, notes } = await run(counterNamed(names, true));
  expect(verdict).toBe("as expected");
  expect(reason).toMatch(/2 of 2 write operations, 3 of 3 conflicting pairs, \d+ interleavings$/);
  expect(notes!.join("\n")).toMatch(/not compared, because the app generates them: .*log \(tookMs\)/);
});

it("is inconclusive when most writes never succeed, unless the scenario requires less", async () => {
  const app = {
    operations: { "POST /notes": null, "POST /secrets": null, "POST /vaults": null },
    server: 'route("POST /notes", () => [201, {}]); route("POST /(secrets|vaults)", () => [403, {}]);',
  };
  expect(await run(app)).toMatchObject({
    verdict: "inconclusive",
    code: "not-exercised",
    reason: expect.stringContaining("only 1 of 3"),
  });
  expect((await run({ ...app, scenario: "require: { exercised: 30% }" })).verdict).toBe("as expected");
  const half = { ...app, settings: 'skip: ["POST /vaults"]' };
  expect(await run(half, 2)).toMatchObject({
    verdict: "inconclusive",
    reason: expect.stringContaining("POST /secrets was not raced"),
  });
  for (const scenario of ["require: { exercised: 50% }", "allow: [{ code: write-not-raced, at: POST /secrets }]"])
    expect((await run({ ...half, scenario }, 2)).verdict).toBe("as expected");
});
