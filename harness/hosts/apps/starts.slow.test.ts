/** The servers of a Node.js app start at different times, and an uncaught error of a socket names the line that opened it. */

import { expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, run, start } = project();

function app(name: string, ...scenario: string[]): void {
  write(
    `${name}.app.js`,
    'import { defineApp } from "seedquake/app";',
    "export default defineApp({",
    `  roles: { n: { entry: "./${name}.js", nodes: 3, env: (node) => ({ PEER: node.peers[0] }) } },`,
    "  facts: { started: /^started at (?<ms>\\d+)/ },",
    '  operate: async (_, { server, signal }) => (await fetch("http://" + server + ":3000/", { signal })).text(),',
    "});",
  );
  write(`${name}.yaml`, `app: ./${name}.app.js`, "workload: { requests: { operations: 3, within: 2s } }", ...scenario);
}

const listens = 'http.createServer((_, response) => response.end("")).listen(3000);';

write("tie.js", 'import http from "node:http";', listens, 'console.log("started at", Date.now());');
app(
  "tie",
  "invariants: [{ at-most-one: started, per: ms }]",
  "faults: [{ kill: all, at: 500ms, for: 100ms }, { power-cut: all, at: 1s, for: 100ms }]",
  "runs: 10",
);

it("no two servers start or restart in the same millisecond, unless a counterexample says so", async () => {
  const { status, said } = await run("tie.yaml");
  expect(status, said).toBe(0);
  const { child, ended } = start("show", "tie.yaml", "--explicit", "--seed", "1");
  let saved = "";
  child.stdout.on("data", (chunk) => (saved += chunk));
  await ended;
  expect(saved).toMatch(/^start-offsets: \{ n1: \d+m?s, n2: \d+m?s, n3: \d+m?s \}$/m);
  write("same.yaml", saved);
  write("tied.yaml", saved.replace(/^start-offsets: .*/m, "start-offsets: { n1: 3ms, n2: 3ms }"));
  write("older.yaml", saved.replace(/^start-offsets: .*/m, "").replace(/^format: .*/m, "format: 9"));
  const { said: all } = await run("same.yaml", "tied.yaml", "older.yaml", "--shrink", "none");
  expect(all).toContain("✓ as expected same");
  expect(all).toMatch(/n1 recorded "started" \{ ms: \d+ \} at 3 ms, and then n2/);
  expect(all).toMatch(/n1 recorded "started" \{ ms: \d+ \} at 0 ms, and then n2/);
});

write(
  "mesh.js",
  'import http from "node:http";',
  'import net from "node:net";',
  listens,
  "net.connect(process.env.TO ?? 3000, process.env.PEER);",
);
app("mesh", "runs: 5", "allow: [responses-not-checked]", "cases:", "  calm: {}", "  refused: { env: { TO: 3001 } }");

it("a server that connects at once finds its peer, and dies at that line if the connection is refused", async () => {
  const { said } = await run("mesh.yaml", "--shrink", "none");
  expect(said).toMatch(/✓ as expected mesh.{1,3}calm/);
  expect(said).toMatch(/ECONNREFUSED.{0,60}mesh\.js:4/);
  expect(said).not.toContain("harness/");
});
