/** A damaged server may refuse to start, but the cluster may not lose or invent data. */

import { expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, start, run, read } = project();

/** Keeps a list in a file. Clients append to all servers, and read from one. */
write(
  "list.js",
  `import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
const hash = (text) => createHash("sha1").update(text).digest("hex");
function load() {
  if (!existsSync("/data/list")) return [];
  const [sum, text = ""] = readFileSync("/data/list", "utf8").split(" ");
  if (sum === hash(text)) return JSON.parse(text);
  if (process.env.BUG) return [];
  throw new Error("the list is damaged");
}
load();
createServer((request, response) => {
  const list = load();
  if (request.url !== "/") {
    const text = JSON.stringify([...list, Number(request.url.slice(1))]);
    writeFileSync("/data/next", hash(text) + " " + text);
    renameSync("/data/next", "/data/list");
  }
  response.end(JSON.stringify(list));
}).listen(80);`,
);
write(
  "list.app.ts",
  `import { defineApp } from "seedquake/app";
export default defineApp({
  roles: { list: { entry: "./list.js", nodes: 3 } },
  timeoutMs: 200,
  async operate(op, { servers, client, signal }) {
    const ask = async (server, path) => (await fetch("http://" + server + "/" + path, { signal })).json();
    if (op.f === "read") return ask(servers[Number(client.slice(1)) % servers.length], "");
    await Promise.all(servers.map((server) => ask(server, op.value)));
  },
});`,
);
const scenario = (...lines: string[]): string =>
  write("list.yaml", "app: ./list.app.ts", "clients: 3", "workload: { records: { operations: 12, within: 1s } }", ...lines);
const supports = "supports: [damaged-files]";

it("passes if a damaged server crashes, and damages only a minority", async () => {
  const { status, said } = await run(scenario(supports, "faults: [{ bit-rot: all, at: 700ms, restart: true }]"), "--runs", "4");
  expect(status, said).toBe(0);
  await start("replay", "list.yaml", "--seed", "1").ended;
  const log = read("reports/list-1.replay/run.log");
  expect(log.match(/\/data\/list .* byte \d+ of \d+/g)).toHaveLength(1);
  expect(log).toContain("the list is damaged");
});

it("finds under tolerated that a server takes a damaged file for an empty one, and names the file and the offset", async () => {
  const { said } = await run(scenario(supports, "faults: [tolerated]", "env: { BUG: yes }"), "--runs", "30", "--bail");
  expect(said).toMatch(/records-kept is violated.*\/data\/list .* byte \d+ of \d+/);
  expect((await start("replay", /replay (reports\/\S+\.yaml)/.exec(said)![1]!).ended).said).toContain("the digest matches");
});

it("refuses the claim for a single server, which tolerated could not damage", async () => {
  const { status, said } = await run(scenario(supports, "nodes: 1", "faults: [tolerated]"));
  expect(status).toBe(2);
  expect(said).toContain("the first role has fewer than three nodes");
});

it("refuses the options for files without that word", async () => {
  const { status, said } = await run(scenario("faults: [{ bit-rot: any, how: flip, beyond: true }]"));
  expect(status).toBe(2);
  expect(said).toContain('"how" applies only to the files of Linux servers');
});
