/** Which requests count as hung, and which do not. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "../testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-unanswered-"));
afterAll(() => rmSync(folder, { recursive: true }));

let count = 0;
/** The server gives its first request to `handler`, and responds to the others at once. */
function prepared(
  handler: string,
  { path = "/orders", faults = "", more = "", signal = "signal", method = "GET", workload = "requests: {" } = {},
) {
  const project = join(folder, String(++count));
  writeFiles(project, {
    "server.cjs": `let seen = 0; require("http").createServer((req, res) => { if (seen++) return res.end(); ${handler} }).listen(3000);`,
    "app.js": `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "./server.cjs" } },
        operate: async (op, { signal }) => void (await (await fetch("http://api:3000${path}", { method: "${method}", ${signal} })).text()) });`,
    "test.yaml": `app: ./app.js\nclients: 1\nworkload: { ${workload} operations: 4, within: 100ms } }\nsettle: 10s\n${more}\nstrategy: random\nfaults: [${faults}]\n`,
  });
  return prepareFile(join(project, "test.yaml"));
}
const run = async (...args: Parameters<typeof prepared>) => {
  const scenario = await prepared(...args);
  return inMacrotask(() => runOnce(scenario, 1));
};

describe("a request without a response", () => {
  it.each([["signal"], [""]])("violates `responses`, whether or not the client hangs up (%s)", async (signal) => {
    const scenario = await prepared("", { signal });
    const { violation, trace, virtualUs } = await inMacrotask(() => runTraced(scenario, 1));
    expect(violation).toMatchObject({ family: "liveness", check: "responses", data: { node: "api" } });
    expect(violation!.sentence).toMatch(/^api never responded to GET \/orders, .*it came from c1 at /);
    expect(trace.at(-1)!.atUs).toBeLessThanOrEqual(virtualUs);
  });

  it.each([
    ["check: [invariants]", "invalid"],
    ['allow: [{ code: hung-request, at: "GET /orders/*" }]', "valid"],
    ['allow: [{ code: hung-request, at: "GET /items" }]', "invalid"],
  ])("with %s is %s", async (more, verdict) => {
    expect((await run("", { more, path: "/orders/7" })).verdict).toBe(verdict);
  });

  it("has a route without the key of its operation", async () => {
    const workload = "key-value: { keys: 2,";
    const { observations } = await run("", { path: '/keys/" + op.key + "', workload, more: "check: [invariants]" });
    expect(observations).toContainEqual(expect.objectContaining({ code: "hung-request", place: "GET /keys/*" }));
  });

  it("has a route without an id of letters that the client has made", async () => {
    const id = 'Array.from({ length: 7 }, () => "abcdefghij"[Math.floor(10 * Math.random())]).join("")';
    const { observations } = await run("", { path: `/orders/" + ${id} + "/items` });
    expect(observations).toContainEqual(expect.objectContaining({ code: "hung-request", place: "GET /orders/*/items" }));
  });

  it.each([
    ['"OrderItem".replace(/\\B[A-Z]/, "-$&").toLowerCase() + "s"', "", "GET /shop/order-items"],
    ['"news" + "feed"', "env: { FEED: /shop/newsfeed }", "GET /shop/newsfeed"],
    ['"news" + "feed"', "allow: [{ code: hung-request, at: GET /shop/newsfeed }]", "GET /shop/newsfeed"],
  ])("keeps the computed segment %s in its route, with %j", async (segment, more, place) => {
    const { observations } = await run("", { path: `/shop/" + ${segment} + "`, more });
    expect(observations).toContainEqual(expect.objectContaining({ code: "hung-request", place }));
  });

  it("is listed as not tested if its handler may have cancelled it", async () => {
    const { verdict, observations } = await run('res.once("close", () => {});', { method: "POST" });
    expect([verdict, observations]).toMatchObject(["valid", [{ code: "possible-long-poll", place: "POST /orders" }]]);
  });

  it.each<[string, ...Parameters<typeof prepared>]>([
    ["it is answered after a minute", "setTimeout(() => res.end(), 60_000);"],
    ["its handler finishes and sees that the client has left", "setTimeout(() => res.socket?.writable && res.end(), 5000);"],
    ["it is a stream", 'res.write("data: 1\\n\\n");'],
    ["its handler waits for the client to leave", 'req.once("close", () => {});'],
    ["its URL announces a long poll", "", { path: "/events?wait=30" }],
    ["a fault broke its connection", "", { faults: "{ disconnect: api <-> c1, at: 95ms }" }],
    ["its machine lost power", "", { faults: "{ power-cut: api, at: 1500ms, for: 1s }" }],
    ["its process was killed", "", { faults: "{ kill: api, at: 95ms, for: 1s }" }],
  ])("is accepted if %s", async (_, handler, options) => {
    // A restarted server must not hang again.
    const { verdict, operations } = await run(
      `if (!require("fs").existsSync("/data/seen")) { require("fs").writeFileSync("/data/seen", "", { flush: true }); require("fs").fsyncSync(require("fs").openSync("/data")); ${handler} } else res.end();`,
      options,
    );
    expect([verdict, operations.info]).toEqual(["valid", 1]);
  });
});
