/** The search of replicated servers on systems of several shapes, made of one small quorum store. */

import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { hasPrograms, idProject } from "../../../hosts/executables/testing/id-servers.ts";

const { build, folder, write, run, read, replay, counterexampleIn } = idProject();

beforeAll(() => {
  for (const file of ["copies.c", "copies-client.sh"])
    copyFileSync(join(import.meta.dirname, "../../../hosts/executables/testing", file), join(folder, file));
  build("gcc -w -O1 -pthread copies.c -o copies");
  write(
    "ask.ts",
    'import { connect } from "node:net";',
    "export async function ask(host: string, line: string, signal: AbortSignal) {",
    "  const socket = connect({ host, port: 7000, signal });",
    '  socket.write(line + "\\n");',
    '  let text = "";',
    "  for await (const bytes of socket) text += bytes;",
    '  if (!/^ok.*\\n$/.test(text)) throw new Error("unknown");',
    '  return text.trim().split(" ").slice(1).map(Number);',
    "}",
  );
});

interface System {
  /** By role: its number of servers. Clients use the first. */
  readonly nodes: Readonly<Record<string, number>>;
  readonly shards: readonly string[];
  /** The expression for the server that gets the operation `op`. */
  readonly host?: string;
  /** Further fields of the app. */
  readonly fields?: string;
  /** The field with which the app makes requests, if it is not the usual `operate`. */
  readonly client?: string;
  readonly workload?: string;
}

function scenarioOf(system: System, ...lines: string[]): string {
  const { nodes, shards, host = "server", fields, workload = "records: { operations: 30, within: 2s }" } = system;
  const role = { executable: "./copies", ports: { client: 7000 }, args: shards };
  const roles = Object.fromEntries(Object.entries(nodes).map(([name, count]) => [name, { ...role, nodes: count }]));
  write(
    "copies.app.ts",
    'import { defineApp } from "seedquake/app";',
    'import { ask } from "./ask.ts";',
    `export default defineApp({ roles: ${JSON.stringify(roles)}, timeoutMs: 600, ${fields ?? ""}`,
    system.client ??
      `operate: (op, { server, signal }) => ask(${host}, op.f === "read" ? "read" : "append " + op.value, signal),`,
    "});",
  );
  return write("copies.yaml", "app: ./copies.app.ts", `workload: { ${workload} }`, ...lines);
}

const replicas = { nodes: { n: 3 }, shards: ["n1,n2,n3"] };
const pairs = { nodes: { p: 1, n: 4 }, shards: ["n1,n2", "n3,n4"] };
const failover = ["supports: [persistence, failover]", "faults: [tolerated]"];
const reactively = ["--strategy", "reactive", "--bail", "--shrink", "none"];
/** The three runs that follow the two of the standard disruptions. */
const afterDisruptions = ["--seed", "3", "--runs", "3", "--verbose"];
const lossCount = (): number => JSON.parse(read("reports/summary.json")).campaigns[0].metrics.search.losses;

describe("a server that stays down", () => {
  it("is a replica behind a lone proxy", async () => {
    const { said, status } = await run(
      scenarioOf({ ...replicas, nodes: { p: 1, n: 3 } }, ...failover),
      "--runs",
      "1",
      ...reactively,
    );
    expect(status, said).toBe(0);
    expect(lossCount()).toBe(1);
  });

  it("is no copy that its shard needs", async () => {
    const { said, status } = await run(scenarioOf(pairs, ...failover), "--runs", "1", "--verbose", ...reactively);
    expect(status, said).toBe(0);
    expect(said).toContain("not tested: `failover`, a leader that stays down");
  });

  it("is not the only one for writes, or for reads", async () => {
    const split = { ...replicas, host: 'op.f === "read" ? "n2" : "n1"' };
    const { said, status } = await run(scenarioOf(split, ...failover), "--runs", "4", ...reactively);
    expect(status, said).toBe(0);
    expect(lossCount()).toBeGreaterThan(1);
  });

  it("is not the only one that clients use, if the scenario lists its faults", async () => {
    const listed = ["supports: [failover]", "faults: [{ kill: any, every: 1s, for: 100ms }]"];
    const { said, status } = await run(scenarioOf({ ...replicas, host: '"n1"' }, ...listed), "--runs", "30", "--bail");
    expect(status, said).toBe(0);
    expect(lossCount()).toBeGreaterThan(2);
  });

  it.runIf(hasPrograms("bash"))("is left by clients that are executables", async () => {
    const system = { ...replicas, client: 'client: { executable: "./copies-client.sh" },' };
    const { said, status } = await run(scenarioOf(system, ...failover), "--runs", "1", ...reactively);
    expect(status, said).toBe(0);
    expect(lossCount()).toBe(1);
  });
});

it("takes no write to another shard for a failover, so that the search begins with a long outage", async () => {
  const { said, status } = await run(scenarioOf(pairs, "supports: [persistence]", "faults: [tolerated]"), ...afterDisruptions);
  expect(status, said).toBe(0);
  expect(said).toContain("1 long-outage");
});

it("measures a failover behind a proxy that writes a log", async () => {
  const system = { ...replicas, nodes: { p: 1, n: 3 } };
  const scenario = scenarioOf(system, "supports: [persistence]", "faults: [tolerated]", "env: { LOG: requests }");
  const { said, status } = await run(scenario, ...afterDisruptions);
  expect(status, said).toBe(0);
  expect(said).toMatch(/runs by profile: [^:]*reactive/);
  expect(said).not.toContain("long-outage");
});

it("cuts the power of all servers in the first run of disk-crashes, which finds replicas that do not sync", async () => {
  const scenario = scenarioOf(replicas, "supports: [persistence]", "faults: [tolerated]", "env: { SYNC: never }");
  const { said, status } = await run(scenario, "--runs", "1", "--strategy", "disk-crashes", "--shrink", "none");
  expect(status, said).toBe(1);
  expect(said).toContain("records-kept is violated");
  expect(read(counterexampleIn(said))).toContain("power-cut: [n1, n2, n3]");
});

describe("syncs that stall", () => {
  const stall = "faults: [{ slow-sync: n2, extra: 1200ms, at: 0s, for: 1500ms }]";

  it("excuse a server that stops on purpose", async () => {
    const { said, status } = await run(scenarioOf(replicas, stall, "env: { ON_STALL: exit }"), "--runs", "1");
    expect(status, said).toBe(0);
    expect(said).toContain("while its syncs stalled");
  });

  it("do not excuse an accident", async () => {
    const { said, status } = await run(scenarioOf(replicas, stall, "env: { ON_STALL: segv }"), "--runs", "1", "--shrink", "none");
    expect(status, said).toBe(1);
    expect(said).toContain("SIGSEGV");
  });
});

describe("crashes while the cluster forms", () => {
  const joining = {
    ...replicas,
    fields: 'ready: async ({ servers, signal }) => !!(await Promise.all(servers.map((one) => ask(one, "join", signal)))),',
  };
  const forming = (kind: string) =>
    scenarioOf(joining, "supports: [persistence]", "faults: [tolerated]", "strategy: forming", `env: { JOIN: ${kind} }`);

  it("find a server that cannot start, and the counterexample repeats that", async () => {
    const { said, status } = await run(forming("fragile"), "--runs", "6", "--bail", "--shrink", "none");
    expect(status, said).toBe(1);
    expect(said).toContain("the file `stage` is corrupt");
    expect(read(counterexampleIn(said))).toContain("start: forming");
    const again = await replay(counterexampleIn(said));
    expect(again.said).toContain("starts is violated");
    expect(again.said).not.toContain("differs");
  });

  it("do not accuse a correct server", async () => {
    const { said, status } = await run(forming("robust"), "--runs", "6");
    expect(status, said).toBe(0);
  });

  const tolerated = ["supports: [persistence]", "faults: [tolerated]", "env: { JOIN: robust }"];

  it("get a verdict under a check that has none for a history without responses", async () => {
    // Only the dry run has operations, and it is not judged.
    const client = 'operate: (op, { server, signal }) => ask(server, "read", signal).then(() => op.value ?? {}),';
    const system = { ...joining, client, workload: "kafka: { operations: 30, within: 2s }" };
    const scenario = scenarioOf(system, ...tolerated, "strategy: forming");
    const { said, status } = await run(scenario, "--runs", "2");
    expect(status, said).toBe(0);
  });

  it.each([
    ["limits: { unavailable: 1ms }", "the limits"],
    ["observe: { rules: { groups: [{ name: g, rules: [{ alert: Always, expr: vector(1) }] }] } }", "the alerts"],
    ["require: { answered: 50% }", "the share of responses"],
  ])("do not pass on their own under `%s`", async (line, demand) => {
    const { said, status } = await run(scenarioOf(joining, ...tolerated, "strategy: forming", line), "--runs", "1");
    expect(status, said).toBe(3);
    expect(said).toContain(`nothing tested ${demand};`);
  });

  it("do not take the first run, or most of the others, if the workload is costly", async () => {
    const system = { ...joining, nodes: { n: 1 }, shards: ["n"], workload: "records: { operations: 300, within: 2s }" };
    const formingRuns = async (runs: string): Promise<number> => {
      const { said, status } = await run(scenarioOf(system, ...tolerated), "--runs", runs);
      expect(status, said).toBe(0);
      return JSON.parse(read("reports/summary.json")).campaigns[0].metrics.search.profiles.forming ?? 0;
    };
    expect(await formingRuns("1")).toBe(0);
    const count = await formingRuns("8");
    expect(count).toBeGreaterThan(0);
    expect(count).toBeLessThan(4);
  });
});
