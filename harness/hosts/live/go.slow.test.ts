/** Go roles and clients on real processes. testing/go-store has the server and its client. */

import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { checkIsolation } from "./isolation/availability.ts";
import { project } from "./testing/project.ts";

const { folder, write, start, run, read, leftOver } = project();
cpSync(join(import.meta.dirname, "testing/go-store"), join(folder, "store"), { recursive: true });
write("store/greeting.txt", "hello");

const role = `go: ".", files: ["greeting.txt"], args: (node) => ["-listen", node.host + ":" + node.port(), "-dir=/data"]`;
function scenario(name: string, { fields = `${role}, ports: { http: 8080 }`, isolation = false }, ...lines: string[]) {
  write(
    `store/${name}.app.ts`,
    'import { defineApp } from "seedquake/app";',
    `export default defineApp({ roles: { store: { ${fields} } }, client: { go: "./client" }, timeoutMs: 500, isolation: ${isolation},`,
    "  facts: { greeted: /hello as (?<version>\\w*), sees its source: false/ } });",
  );
  const workload = "workload: { lin-kv: { operations: 30, within: 1500ms, keys: 1, mix: { read: 3, write: 1, cas: 0 } } }";
  return write(`${name}.yaml`, `app: ./store/${name}.app.ts`, workload, "clients: 2", "runs: 1", "reach: [greeted]", ...lines);
}
/** A file that the only live run of a scenario has left. */
function recorded(name: string, file: string) {
  const own = readdirSync(join(folder, "reports/live")).find((one) => one.startsWith(`${name}-`));
  return read(`reports/live/${own}/${file}`);
}

describe("a Go role with a Go client", { timeout: 300_000 }, () => {
  it("keeps its data across a kill, is cut off by a partition, and writes nothing into the project", async () => {
    const faults = "faults: [{ kill: store, at: 300ms, for: 50ms }, { partition: store, at: 800ms, for: 700ms }]";
    const { status, said } = await run(scenario("right", {}, faults), "--live");
    expect(status, said).toBe(0);
    expect(recorded("right", "logs/store.log").match(/sees its source: false/g)).toHaveLength(2);
    expect(recorded("right", "trace.jsonl")).toContain("Client.Timeout exceeded");
    expect(readdirSync(join(folder, "store"))).not.toContain("started");
    expect(leftOver()).toEqual([]);
  });

  it("confirms a counterexample of the simulation", async () => {
    const faults = "faults: [{ kill: store, every: 300ms, for: 20ms }]";
    const { said } = await run(scenario("wrong", {}, faults, "env: { MODE: forgets }"), "--runs", "3", "--bail");
    const file = /replay (reports\/\S+\.yaml)/.exec(said)?.[1];
    expect(file, said).toBeDefined();
    const replayed = await start("replay", file!, "--live", "--runs", "2").ended;
    expect(replayed.said).toMatch(/the violation occurred in [12] of 2 tries on real processes/);
  });

  it("is upgraded from `old`, and keeps its data", async () => {
    const lines = ["env: { VERSION: new }", "old: { env: { VERSION: old } }", "faults: [{ upgrade: store, at: 500ms }]"];
    const { status, said } = await run(scenario("upgraded", {}, ...lines), "--live");
    expect(status, said).toBe(0);
    expect(recorded("upgraded", "logs/store.log")).toMatch(/hello as old.*hello as new/s);
  });

  it.skipIf(checkIsolation() !== undefined)(
    "runs in isolation, with the faults of `tolerated` that real processes have",
    async () => {
      const { status, said } = await run(
        scenario("isolated", { isolation: true }, "supports: [persistence]", "faults: [tolerated]"),
        "--live",
      );
      expect(status, said).toBe(0);
      expect(read("reports/summary.json")).not.toMatch(/tolerated-(?:power-cut|delay)/);
    },
  );

  it("is refused without `ports`, and with a fault that only the simulation has", async () => {
    const portless = await run(scenario("portless", { fields: role }), "--live");
    expect(portless.said).toContain("the role store has no `ports`, which a live run needs");
    const delayed = await run(scenario("delayed", {}, "faults: [{ delay-thread: store, at: 1s, for: 1s }]"), "--live");
    expect(delayed.said).toContain("real processes do not support the fault delay-thread; write pause");
  });
});
