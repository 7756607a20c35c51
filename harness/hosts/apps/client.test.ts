import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runTraced } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "../nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "client-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("gives a maintenance operation its own timeout, but only until the heal", async () => {
  writeFiles(folder, {
    "package.json": "{}",
    "server.js": 'require("http").createServer((_, response) => response.end()).listen(3000);',
    "a.app.js": `import { defineApp } from "seedquake/app";
      const operate = (op) => (op.f === "compact" ? new Promise((done) => setTimeout(done, 5000)) : op.f === "read" ? 0 : null);
      export default defineApp({ roles: { api: { entry: "./server.js" } }, timeoutMs: 1000, maintenance: ["compact"], operate });`,
    "a.yaml": JSON.stringify({
      ...{ format: 8, app: "./a.app.js", clients: 1, seed: 1, heal: "10500ms", check: "invariants" },
      workload: { counter: { operations: 1, within: "1s" } },
      plan: [
        { id: "m1", client: "c1", at: "1s", f: "compact", maintenance: true },
        { id: "m2", client: "c1", at: "3s", f: "compact", maintenance: true, timeoutMs: 60_000 },
        { id: "m3", client: "c1", at: "9s", f: "compact", maintenance: true, timeoutMs: 60_000 },
      ],
    }),
  });
  const prepared = await prepareFile(join(folder, "a.yaml"));
  const { maintenance } = await inMacrotask(() => runTraced(prepared, 1, { sites: false }));
  expect(maintenance!.map(({ outcome, reason }) => reason ?? outcome)).toEqual([
    "no answer within 1000 ms",
    "ok",
    "no answer within 2000 ms",
  ]);
});
