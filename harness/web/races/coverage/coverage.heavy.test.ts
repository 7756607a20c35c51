import { expect, it } from "vitest";
import { inSimulation, onRealProcesses } from "../../../check/checkers/instruments.ts";
import { testKindNames } from "../test-kinds.ts";
import { sqlite } from "../testing/database-apps.ts";
import { campaignRunner } from "../testing/searching.ts";
import { notesOnKinds } from "./left-out.ts";

const run = campaignRunner();

it("says of each place that writes whether it was tested, and names the other code that did not run", async () => {
  const { verdict, coverage, notes, thoroughness } = await run(
    {
      settings: "budget: 15",
      fields: 'flows: { async use({ fetch }) { await fetch("/visits", { method: "POST" }); } }',
      files: { "jobs/purge.js": '\nexport const purge = (db) => db.query("DELETE FROM visits");' },
      server: `${sqlite("CREATE TABLE users (plan TEXT); CREATE TABLE visits (n INT); CREATE TABLE beats (n INT)")}
      await run("INSERT INTO users VALUES ('free')");
      const app = { post: (path, handler) => route("POST " + path, handler) };
      app.post("/visits", async ({ body }) => {
        await Promise.all([run("INSERT INTO visits VALUES (1)"), run("UPDATE users SET plan = 'free'")]);
        await run("DELETE FROM users WHERE plan = 'gone'");
        if (body.isPro) await run("UPDATE users SET plan = 'pro'");
        if (body.isLoud) await notify();
        return [201, {}];
      });
      app.post("/refunds", async () => [200, await refund()]);
      setInterval(() => atomically((one) => { one("INSERT INTO beats VALUES (1)"); db.exec("ROLLBACK; BEGIN"); }), 2_000);`,
    },
    6,
  );
  expect([verdict, thoroughness]).toEqual(["as expected", undefined]);
  const { writes, notRun } = coverage!.code!;
  expect(writes[0]).toEqual({ file: "jobs/purge.js", line: 2, text: "DELETE FROM visits", status: "not-loaded" });
  expect(writes.slice(1).map(({ status, text }) => `${status}: ${text}`)).toEqual([
    "start-up: INSERT INTO users VALUES ('free')",
    "tested: INSERT INTO visits VALUES (1)",
    "no-change: UPDATE users SET plan = 'free'",
    "no-change: DELETE FROM users WHERE plan = 'gone'",
    "not-run: UPDATE users SET plan = 'pro'",
    "no-overlap: INSERT INTO beats VALUES (1)",
  ]);
  expect(notRun.map(({ text }) => text)).toEqual(["notify()", 'the callback of post("/refunds")']);
  expect(notes).toContainEqual(expect.stringContaining("has 2 routes, 2 of them for writes, and its flows and recordings use 1"));
  expect(notes).toContain("not tested: two nodes of api, as this case has one");
});

it("attributes the statement of a lazy query to the call that built it", async () => {
  const { coverage } = await run({
    settings: "budget: 5",
    operations: { "POST /visits": null },
    server: `${sqlite("CREATE TABLE visits (n INT); CREATE TABLE logs (n INT)")}
      const lazy = (...words) => ({ then: (done) => { db.exec(words.join(" ")); done(); } });
      const table = (name) => ({ insert: (n) => lazy("INSERT", "INTO", name, "SELECT", n), del: () => lazy("DELETE", "FROM", name, "WHERE 0") });
      route("POST /visits", async () => {
        await Promise.all([table("logs").del(), table("visits").insert(1)]);
        const query = table("logs").insert(2);
        await query;
        return [201, {}];
      });`,
  });
  expect(coverage!.code!.writes.map(({ status, text }) => [text, status === "no-change"])).toEqual([
    ['table("logs").del()', true],
    ['table("visits").insert(1)', false],
    ['table("logs").insert(2)', false],
  ]);
});

it("recommends the kinds of test that are off, and names those that real processes cannot do", () => {
  const deployment = { can: inSimulation, role: "api", nodes: 2 };
  expect(notesOnKinds({ also: testKindNames }, deployment)).toEqual([]);
  expect(notesOnKinds({ also: testKindNames.filter((kind) => kind !== "retries") }, deployment)).toEqual([
    `not tested: requests that a client retries. Give the workload also: [${testKindNames.join(", ")}]`,
  ]);
  expect(notesOnKinds({ also: testKindNames }, { ...deployment, can: onRealProcesses })).toEqual([
    expect.stringMatching(
      /^not tested: jobs, timers .* retries; replicas .* use no database; .* code ran. These need the simulation$/,
    ),
  ]);
});
