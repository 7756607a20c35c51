/** Three front ends share one register. AFTER_RESTART says what a restarted one does, and STANDBY what all but the first do. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runTraced } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { project } from "../live/testing/project.ts";
import { prepareFile } from "../nodejs/testing/project.ts";

const { folder, write, run } = project();
write(
  "store.cjs",
  'let value = "null"; require("http").createServer(({ url }, to) => to.end((value = url.slice(1) || value))).listen(3000);',
);
write(
  "api.cjs",
  `const fs = require("fs"), { AFTER_RESTART, STANDBY, HOSTNAME } = process.env;
  const mode = (HOSTNAME !== "api1" && STANDBY) || (fs.existsSync("/data/started") && AFTER_RESTART);
  fs.writeFileSync("/data/started", "");
  const recovered = mode === "slow" && new Promise((resolve) => setTimeout(resolve, 90_000));
  const server = require("http").createServer(async ({ url }, to) => {
    if (mode === "hang") return;
    if (mode === "slow") await recovered;
    if (mode === "refuse") return to.writeHead(503).end();
    if (mode === "stale" && url === "/") return to.end("null");
    fetch("http://store:3000" + url).then((from) => from.text()).then((text) => to.end(text), () => to.destroy());
  });
  if (mode === "closed") setInterval(() => {}, 60_000);
  else server.listen(3000);`,
);
const ready = "ready: ({ servers }) => Promise.any(servers.map((host) => ask(host, {})))";
const clients = {
  given: "operate: (op, { server, signal }) => ask(server, op, signal)",
  connected: "connect: (host) => ({ host }), operate: (op, { connection, signal }) => ask(connection.host, op, signal)",
  split: 'operate: (op, { server, servers, signal }) => ask(op.f === "read" ? server : servers[0], op, signal)',
  first: "operate: (op, { servers, signal }) => ask(servers[0], op, signal)",
};
for (const [name, fields] of Object.entries(clients))
  write(
    `${name}.app.js`,
    `import { defineApp, NotDone } from "seedquake/app";
    async function ask(host, op, signal) {
      const response = await fetch("http://" + host + ":3000/" + (op.value ?? ""), { signal });
      if (!response.ok) throw new NotDone("not the leader");
      return response.json();
    }
    export default defineApp({ roles: { api: { entry: "./api.cjs", nodes: 3 }, store: { entry: "./store.cjs" } }, ${ready}, ${fields} });`,
  );

const workload = "workload: { register: { operations: 24, within: 1s, mix: { read: 3, write: 1 } } }";
const kill = "faults: [{ kill: api2, between: handlers, at: 1500ms, for: 10ms }]";
let written = 0;

function scenario(app: keyof typeof clients, ...lines: string[]): string {
  return write(`${++written}.yaml`, `app: ./${app}.app.js`, "clients: 3", workload, ...lines);
}

async function simulate(file: string) {
  const prepared = await prepareFile(join(folder, file));
  return inMacrotask(() => runTraced(prepared, 1, { sites: false }));
}

describe("the final requests", () => {
  it.each([
    ["hang", 'api2 did not respond to "read" for 2'],
    ["refuse", "the last error was: not the leader"],
    ["stale", "the response came from api2"],
  ])("find the server with the mode %s", async (mode, sentence) => {
    const { violation } = await simulate(scenario("given", kill, `env: { AFTER_RESTART: ${mode} }`));
    expect(violation?.sentence).toContain(sentence);
  });

  it.each([
    ["a slow recovery", [kill, "env: { AFTER_RESTART: slow }"]],
    ["followers that refuse", [kill, "env: { STANDBY: refuse }"]],
    ["followers that refuse their last reads", ["check: [converges]", "env: { STANDBY: refuse }"]],
    ["standbys that do not listen", [kill, "env: { STANDBY: closed }"]],
    ["standbys that never respond, if that is allowed", [kill, "env: { STANDBY: hang }", "settle: 3s", "allow: [hung-request]"]],
    ["a server that is gone", ["faults: [{ gone: api2, at: 900ms }]"]],
  ])("accept %s", async (_name, lines) => {
    const { verdict, violation } = await simulate(scenario("connected", "strategy: random", ...lines));
    expect([verdict, violation]).toEqual(["valid", undefined]);
  });

  it("stay as they were for an app that chooses its servers", async () => {
    const { history } = await simulate(scenario("first", "strategy: random"));
    expect(history.map(({ id }) => id).filter((id) => /^probe-c1-\D/.test(id))).toEqual([]);
  });
});

describe("a saved plan", () => {
  const saved = (ids: readonly number[]) => {
    const plan = ids.map((i) => ({ id: `o${i}`, at: `${100 * i}ms`, client: `c${(i % 3) + 1}`, f: "read" }));
    return simulate(scenario("given", "format: 12", "seed: 1", "heal: 2s", `plan: ${JSON.stringify(plan)}`));
  };

  it("keeps the servers of its operations when others are removed", async () => {
    const serversOf = async (ids: readonly number[]) =>
      (await saved(ids)).history.slice(0, ids.length).map(({ sentTo }) => sentTo);
    const all = await serversOf([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    expect(new Set(all)).toEqual(new Set(["api1", "api2", "api3"]));
    expect(await serversOf([3, 4, 5, 6, 7, 8, 9, 10])).toEqual(all.slice(2));
  });
});

describe("a pass", () => {
  it("names the servers that only `ready` has asked, and claims no certainty", async () => {
    const { status, said } = await run(scenario("first"), "--runs", "6");
    expect(said).toContain("api2, api3 got no request from any client");
    expect([status, said.includes("certainty")]).toEqual([0, false]);
  });

  it("claims certainty if all were asked", async () => {
    expect((await run(scenario("given"), "--runs", "6")).said).toContain("certainty");
  });
});

describe("a live run", () => {
  const live = ["--live", "--runs", "1", "--shrink", "none"];

  it("names the servers that got no request", async () => {
    expect((await run(scenario("first"), ...live)).said).toContain("api2, api3 got no request from any client");
  });

  it("names a server that has diverged", async () => {
    const { said } = await run(scenario("connected", kill, "env: { AFTER_RESTART: stale }"), ...live);
    expect(said).toContain("read returned null on api2");
  });
});

it("sends final requests to each server of an app that sends only its reads there", async () => {
  const { violation } = await simulate(scenario("split", kill, "env: { AFTER_RESTART: hang }"));
  expect(violation?.sentence).toContain("api2 did not respond");
  expect((await simulate(scenario("split", kill))).violation).toBeUndefined();
});
