/** npm run bench -- alerts: the CPU time of 30 virtual minutes of a tiny app, scraped every 15 s, with and without a request a second. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inMacrotask } from "../../../hosts/nodejs/drain.ts";
import { prepareFile, writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { median } from "../../../report/studies/mutants.ts";
import { runOnce } from "../../../run/simulate.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
process.on("exit", () => rmSync(project, { recursive: true, force: true }));

const scenarioOf = (operations: number): string => `app: ./tiny.app.js
clients: 1
workload: { requests: { operations: ${operations}, within: 30m } }
observe: { scrape: { every: 15s }, rules: { groups: [{ name: tiny, rules: [{ alert: Idle, expr: "rate(requests_total[5m]) < 0", for: 2m }] }] } }
alerts: { Idle: silent }
`;

writeFiles(project, {
  "package.json": '{ "type": "module" }',
  "server.js": `import { createServer } from "node:http";
    let requests = 0;
    createServer((request, response) => {
      const isScrape = request.url === "/metrics";
      response.setHeader("content-type", isScrape ? "text/plain" : "application/json");
      response.end(isScrape ? "# TYPE requests_total counter\\nrequests_total " + requests + "\\n" : JSON.stringify({ n: ++requests }));
    }).listen(3000);`,
  "tiny.app.js": `import { defineApp } from "seedquake/app";
    export default defineApp({
      roles: { api: { entry: "./server.js" } },
      operate: async (_, { servers, signal }) => (await (await fetch("http://" + servers[0] + ":3000/", { signal })).json()).n,
    });`,
  "busy.yaml": scenarioOf(1_800),
  "idle.yaml": scenarioOf(1),
});

const runs = 7;

for (const [file, what] of [
  ["busy.yaml", "a request a second"],
  ["idle.yaml", "no requests"],
] as const) {
  const prepared = await prepareFile(join(project, file));
  const times: number[] = [];
  for (let seed = 1; seed <= runs; seed++) {
    const before = process.cpuUsage();
    const { verdict, digest } = await inMacrotask(() => runOnce(prepared, seed));
    const { user, system } = process.cpuUsage(before);
    if (verdict !== "valid") throw new Error(`seed ${seed} (digest ${digest}) is ${verdict}`);
    times.push(Math.round((user + system) / 1_000));
  }
  console.log(`${what}: median ${median(times.toSorted((a, b) => a - b))} ms of CPU a run; in their order ${times.join(", ")}`);
}
