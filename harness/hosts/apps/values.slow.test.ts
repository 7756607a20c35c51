/** Large values and lost tails from the command line, with a log whose flaws the environment chooses. */

import { beforeEach, expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, run, start } = project();

const server = `import fs from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
const { MAX_LENGTH, SKIPS_SYNC } = process.env;
const records = fs.existsSync("saved") ? JSON.parse(fs.readFileSync("saved", "utf8")) : [];
createServer(async (request, response) => {
  const body = await text(request);
  if (request.url === "/append") records.push(body.slice(0, MAX_LENGTH));
  if (request.url === "/sync" && !SKIPS_SYNC) {
    fs.writeFileSync("next", JSON.stringify(records));
    fs.renameSync("next", "saved");
  }
  response.end(JSON.stringify(request.url === "/read" ? records : null));
}).listen(3000);`;

const app = `import { defineApp, largeValues } from "seedquake/app";
export default defineApp({
  roles: { log: { entry: "./server.mjs" } },
  maintenance: ["sync"],
  operate: largeValues(async (op, { signal }) => {
    const response = await fetch("http://log:3000/" + op.f, { method: "POST", body: op.value, signal });
    return response.json();
  }),
});`;

beforeEach(() => {
  write("server.mjs", server);
  write("log.app.ts", app);
});

function search(lines: readonly string[], args: readonly string[], workload = "records") {
  write("log.yaml", "app: ./log.app.ts", `workload: { ${workload}: { operations: 20, within: 1s } }`, ...lines);
  return run("log.yaml", "--bail", ...args);
}

const withKill = ["check: records-prefix", "faults: [{ kill: log, at: 600ms, for: 10ms }]"];

it("reports a truncated value, which shrinking keeps", async () => {
  const { said } = await search(["env: { MAX_LENGTH: 4096 }"], ["--runs", "20"]);
  expect(said).toContain("intact-values is violated");
  expect(said).toMatch(/the value \d+ ends after 4096 of its \d+ bytes/);
  const replay = await start("replay", /replay (reports\/\S+\.yaml)/.exec(said)![1]!).ended;
  expect(replay.said).toContain("the digest matches");
});

it("passes a log that loses its tail, unless it was synced", { tags: "gate" }, async () => {
  const args = ["--runs", "10", "--shrink", "none"];
  expect(await search(withKill, args)).toMatchObject({ status: 0 });
  expect((await search([...withKill, "env: { SKIPS_SYNC: 1 }"], args)).said).toContain("lost-after-sync");
});

it("has no verdict for a counter", async () => {
  const { status, said } = await search([], ["--runs", "1"], "counter");
  expect(said).toContain("largeValues does not support the workload counter");
  expect(status).toBe(3);
});

it("does both on real processes", async () => {
  const args = ["--live", "--runs", "1", "--shrink", "none"];
  expect(await search(withKill, args)).toMatchObject({ status: 0 });
  expect((await search(["env: { MAX_LENGTH: 5 }"], args)).said).toContain("intact-values is violated");
});
