// @module-tag gate
/** Three servers only report roles, and a fourth has the data. AFTER_RESTART says what a restarted one reports. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { failoversIn } from "../../../check/servers/failovers.ts";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { project } from "../../live/testing/project.ts";
import { prepareFile } from "../../nodejs/testing/project.ts";

const { folder, write } = project();
write(
  "store.cjs",
  'let value = "null"; require("http").createServer(({ url }, to) => to.end((value = url.slice(1) || value))).listen(3000);',
);
write(
  "db.cjs",
  `const fs = require("fs"), { AFTER_RESTART, HOSTNAME } = process.env, startMs = Date.now();
  const mode = fs.existsSync("/data/started") && AFTER_RESTART;
  fs.writeFileSync("/data/started", "");
  const usual = HOSTNAME === "db1" ? { role: "primary", product: "Toy" } : { role: "replica", follows: "db1" };
  const statusOf = () => (!mode || (mode === "late" && Date.now() > startMs + 30_000) ? usual : { role: mode === "late" ? "detached" : mode });
  require("http").createServer((_, to) => to.writeHead(404).end()).listen(4000);
  require("http").createServer((_, to) => to.end(JSON.stringify(statusOf()))).listen(5000);`,
);
write(
  "s.app.js",
  `import { defineApp } from "seedquake/app";
  const get = async (url, signal) => (await fetch("http://" + url, { signal })).json();
  export default defineApp({
    roles: { store: { entry: "./store.cjs" }, db: { entry: "./db.cjs", nodes: 3 } },
    ready: async () => { await get("store:3000/"); },
    operate: (op, { signal }) => get("store:3000/" + (op.value ?? ""), signal),
    status: (server, { port, signal }) => (server === "store" ? undefined : get(server + ":" + port, signal)),
  });`,
);

let written = 0;
async function simulate(mode: string, ...lines: string[]) {
  const workload = "{ operations: 6, within: 1s, mix: { read: 1, write: 1 } }";
  const faults = "faults: [{ kill: db2, at: 500ms, for: 10ms }]";
  const head = ["app: ./s.app.js", `workload: { register: ${workload} }`, faults, `env: { AFTER_RESTART: "${mode}" }`];
  const prepared = await prepareFile(join(folder, write(`${++written}.yaml`, ...head, ...lines)));
  return inMacrotask(() => runTraced(prepared, 1, { sites: false }));
}

it("finds each server's port, records its roles, and leaves its own traffic out of the trace", async () => {
  const run = await simulate("");
  expect(run.verdict).toBe("valid");
  expect(run.roles!.initial).toMatchObject({
    db1: { role: "primary", product: "Toy" },
    db3: { role: "replica", follows: "db1" },
  });
  expect(Object.keys(run.roles!.initial)).toHaveLength(3);
  expect(failoversIn(run.roles!)).toEqual([]);
  expect(JSON.stringify([run.trace, run.states])).not.toContain("(status)");
});

describe("after the heal", () => {
  it.each([
    ["primary", /^db2 has not rejoined.* acts as an additional primary; db1 and db2 report that role/],
    ["detached", /^db2 has not rejoined.* neither leads nor follows; before the faults, its role was replica/],
  ])("a replica that has become %s is a violation", async (mode, sentence) => {
    const { violation } = await simulate(mode);
    expect(violation).toMatchObject({ check: "starts", sentence: expect.stringMatching(sentence), data: { responds: true } });
  });

  it("a replica may take a while to attach", async () => {
    const run = await simulate("late");
    expect(run.verdict).toBe("valid");
    expect(
      run
        .roles!.changes.filter(({ node }) => node === "db2")
        .map(({ role }) => role)
        .slice(-2),
    ).toEqual(["detached", "replica"]);
  });

  it("is required whatever `check` names, unless the scenario allows it", async () => {
    expect((await simulate("primary", "check: [linearizable]")).violation?.check).toBe("starts");
    const { verdict, observations } = await simulate("primary", "allow: [server-not-recovered]");
    expect([verdict, observations]).toMatchObject(["valid", [{ code: "server-not-recovered" }]]);
  });
});

it("an unknown role ends the run without a verdict", async () => {
  const run = await simulate("master");
  expect(run.verdict).toBe("unknown");
  expect(run.unknown).toContain('for db2 it returned {"role":"master"}');
});
