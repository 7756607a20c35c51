/** The observations of the search that prevent a pass: each on a faulty app, with the line that accepts it, and on a correct app. */

import { expect, it } from "vitest";
import type { Campaign } from "../../campaign/campaign.ts";
import type { SmallApp } from "./testing/apps.ts";
import { sqlite } from "./testing/database-apps.ts";
import { campaignRunner } from "./testing/searching.ts";

const run = campaignRunner();

/** Expects this verdict and reason, and a pass once the scenario has the line that the result prints. */
async function expectAcceptable(app: SmallApp, verdict: Campaign["verdict"], reason: RegExp): Promise<void> {
  const first = await run(app, 2);
  expect([first.verdict, first.reason]).toEqual([verdict, expect.stringMatching(reason)]);
  const line = first.notes!.find((note) => note.startsWith("to accept"))!.replace(/^.*scenario: /, "");
  const second = await run({ ...app, scenario: line }, 2);
  expect([second.verdict, second.notes], second.reason).toEqual([
    "as expected",
    expect.arrayContaining([expect.stringMatching(/^allowed: /)]),
  ]);
}

/** A sale raises the version of the stock, unless another sale has done so. */
const selling = (before: string, won: string, lost: string): SmallApp => ({
  operations: { "POST /sales": null },
  settings: "budget: 20",
  server: `${sqlite("CREATE TABLE IF NOT EXISTS stock (version); INSERT INTO stock VALUES (0); CREATE TABLE IF NOT EXISTS sales (id INTEGER PRIMARY KEY); CREATE TABLE IF NOT EXISTS conflicts (id INTEGER PRIMARY KEY)")}
    route("POST /sales", async () => {
      const { version } = await get("SELECT version FROM stock");
      ${before};
      if (!(await get("UPDATE stock SET version = version + 1 WHERE version = ? RETURNING 1", version))) { ${lost}; }
      ${won};
      return [201, {}];
    });`,
});
const addSale = 'await run("INSERT INTO sales DEFAULT VALUES")';

it("fails a refused request that leaves a part of its effect, and not one that records its refusal", async () => {
  await expectAcceptable(selling(addSale, "", "return [409, {}]"), "violation", /a refused request left data.* sales has 2 rows/);
  const { verdict, notes } = await run(
    selling("", addSale, 'await run("INSERT INTO conflicts DEFAULT VALUES"); return [409, {}]'),
    2,
  );
  expect([verdict, notes]).toEqual([
    "as expected",
    expect.arrayContaining([expect.stringMatching(/^not tested: .* left in conflicts/)]),
  ]);
});

it("accepts the 5xx of one route", async () => {
  await expectAcceptable(selling("", addSale, "return [500, {}]"), "violation", /got 500 .*in progress/);
});

it("is inconclusive if a flow throws before its last write", async () => {
  const flows = (between: string): SmallApp => ({
    ...selling("", addSale, "return [409, {}]"),
    fields: `flows: { async buy({ fetch }) { await fetch("/sales", { method: "POST" }); ${between}; await fetch("/sales", { method: "POST" }); } }`,
  });
  await expectAcceptable(flows('throw new Error("no id")'), "inconclusive", /the flow buy threw: .*no id/);
  expect((await run(flows(""), 2)).verdict).toBe("as expected");
});
