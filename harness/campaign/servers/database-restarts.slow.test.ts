/** Under `jobs`, `tolerated` restarts a simulated database that loses nothing by it, and a pass names any other. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "database-restarts-"));
afterAll(() => rmSync(folder, { recursive: true }));

// The worker charges an order, notes that in Redis, and ships it. It drops the order at the error that GIVES_UP names.
const server = `import http from "node:http";
  import net from "node:net";
  const wait = (ms) => new Promise((done) => setTimeout(done, ms));
  async function call(path, order) {
    const request = { method: "POST", headers: { "idempotency-key": path + order }, body: JSON.stringify({ order }) };
    while (!(await fetch("https://pay.test/" + path, { ...request, signal: AbortSignal.timeout(1000) }).catch(() => {}))?.ok) await wait(200);
  }
  const note = (order) => new Promise((done) => {
    const socket = net.connect(6379, "cache").setTimeout(1000, () => socket.destroy());
    socket.on("data", () => (done("ok"), socket.end())).on("error", ({ code }) => done(code)).on("close", () => done("closed"));
    socket.write("SET " + order + " charged\\r\\n");
  });
  async function drive(order) {
    await call("charges", order);
    for (let result; (result = await note(order)) !== "ok"; await wait(200)) if (result === process.env.GIVES_UP) return;
    await call("shipments", order);
  }
  http.createServer((request, response) => (drive(Number(request.url.slice(1))), response.end())).listen(3000);`;

const durable = 'redis({ appendfsync: "always" })';

async function run(cache: string, { runs = 18, givesUp = "never", fields = "" } = {}): Promise<[number | null, string]> {
  writeFiles(folder, {
    "package.json": '{ "type": "module" }',
    "server.js": server,
    "a.app.js": `import { defineApp, httpStub, redis } from "seedquake/app";
      export default defineApp({
        roles: {
          api: { entry: "./server.js", env: { GIVES_UP: "${givesUp}" } },
          cache: ${cache},
          provider: httpStub({ hosts: ["pay.test"], effects: { charged: "POST /charges", shipped: "POST /shipments" } }),
        },
        async operate({ job }, { signal }) { await fetch("http://api:3000/" + job, { method: "POST", signal }); },
        ${fields}
      });`,
    "a.yaml": `app: ./a.app.js
workload: { jobs: { operations: 3, within: 1s, effects: [charged, shipped], field: order } }
faults: [tolerated]
runs: ${runs}`,
  });
  const { status, out, err } = await type(folder, "run", "a.yaml", "--bail", "--workers", "1", "--shrink", "none");
  return [status, `${out} ${err}`.replace(/\s+/g, " ")];
}

it("finds a worker that gives up while its database restarts, and replays that", async () => {
  const [status, text] = await run(durable, { givesUp: "ECONNREFUSED" });
  expect([status, text]).toEqual([1, expect.stringMatching(/but never shipped.* cache has stopped, restarts after/)]);
  const replay = await type(folder, "replay", /seedquake replay (\S+)/.exec(text)![1]!);
  expect(replay.out).toContain("the digest matches");
});

it("passes a worker that waits, and notes a restart only while no run has had one", async () => {
  const [status, text] = await run(durable);
  expect([status, text.includes("database restart"), text.includes("a restart of cache")]).toEqual([0, true, false]);
  expect(await run(durable, { runs: 2 })).toEqual([0, expect.stringContaining("a restart of cache, because no run had one")]);
});

it.each([
  ["redis()", "", "a restart of cache, because it keeps no data without `appendfsync`"],
  ['redis({ appendfsync: "always", persistent: false })', "", "a restart of cache, because it has `persistent: false`"],
  [durable, 'doesNotTolerate: ["terminate"]', "a restart of cache, because `doesNotTolerate` has terminate"],
])("spares %s %s, and says so", async (cache, fields, note) => {
  expect(await run(cache, { givesUp: "ECONNREFUSED", fields })).toEqual([0, expect.stringContaining(note)]);
});
