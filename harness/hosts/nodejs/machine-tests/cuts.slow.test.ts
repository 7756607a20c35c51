/** Connections and writes that end at any byte. Also where the last reads of an app go. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { writeFiles } from "../testing/project.ts";

const registry = new URL("../../../registry.ts", import.meta.url).href;
const folder = mkdtempSync(join(tmpdir(), "seedquake-cuts-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The different results that clients get from this server in 8 runs. They connect, send a byte, and return all that they receive. */
async function resultsOf(name: string, onRequest: string, lines: string): Promise<readonly string[]> {
  writeFiles(join(folder, name), {
    "server.mjs": `import fs from "node:fs"; import net from "node:net"; import os from "node:os";
      net.createServer((socket) => socket.on("error", () => {}).on("data", () => { ${onRequest} })).listen(7);`,
    "own.app.mjs": `import net from "node:net"; import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "./server.mjs" } }, operate: (_op, { servers }) => new Promise((done) => {
        let text = "";
        net.connect(7, servers[0]).on("data", (bytes) => (text += bytes)).on("error", () => {}).on("close", () => done(text)).write("?");
      }) });`,
    "own.yaml": `app: ./own.app.mjs\nstrategy: random\n${lines}`,
  });
  const file = join(folder, name, "own.yaml");
  const catalogue = await catalogueFor(registry, [file]);
  const prepared = prepare(readCases(file, catalogue)[0]!, catalogue);
  const results = new Set<string>();
  for (let seed = 1; seed <= 8; seed++)
    for (const { outcome, output } of (await inMacrotask(() => runTraced(prepared, seed, { sites: false }))).history)
      if (outcome === "ok") results.add(String(output));
  return [...results].sort();
}

const requests = "workload: { requests: { operations: 30, within: 300ms } }\n";

it("a disconnect cuts a short response at any byte", async () => {
  const lines = `${requests}faults: [{ disconnect: api, every: 10ms..40ms }]`;
  expect(await resultsOf("reply", 'socket.end("abcd")', lines)).toEqual(["", "a", "ab", "abc", "abcd"]);
});

it.each([
  [10, ["5", "ENOSPC"]],
  [10_000, ["4096", "8192", "ENOSPC"]],
])("a full disk takes a part of %i bytes for an empty file, or none", async (size, results) => {
  const write = `try { socket.end(String(fs.writeSync(fs.openSync("new" + Math.random(), "w"), Buffer.alloc(${size})))); }
      catch (error) { socket.end(error.code); }`;
  const lines = `${requests}faults: [{ full-disk: api }]`;
  expect(await resultsOf(`write${size}`, write, lines)).toEqual([String(size), ...results]);
});

it("the last reads go to every server, although the app asks only the first", async () => {
  const lines = "nodes: { api: 3 }\nworkload: { key-value: { operations: 1, within: 100ms } }\ncheck: [converges]";
  expect(await resultsOf("replicas", "socket.end(os.hostname())", lines)).toHaveLength(3);
});
