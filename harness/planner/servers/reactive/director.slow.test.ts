/** The reactive search, and the servers that stay down, on the Raft server of the corpus. */

import { copyFileSync } from "node:fs";
import { basename, join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { idProject } from "../../../hosts/executables/testing/id-servers.ts";

const { build, folder, write, run, read, replay, counterexampleIn } = idProject();
const systems = join(import.meta.dirname, "../../../dev/corpus/systems");
const files = [
  "udp-raft/server.c",
  "udp-raft/server.app.ts",
  "node/node.c",
  "node/node.h",
  "common/client.ts",
  "common/exchange.ts",
];

beforeAll(() => {
  for (const file of files) copyFileSync(join(systems, file), join(folder, basename(file)));
  build("mkdir bin && gcc -w -O1 server.c node.c -o bin/server");
});

const general = ["workload: { records: { operations: 60, within: 3s } }", "faults: [tolerated]"];
const raft = (...lines: string[]) => write("raft.yaml", "app: ./server.app.ts", "clients: 4", ...general, ...lines);
const searchOf = () => JSON.parse(read("reports/summary.json")).campaigns[0].metrics.search;

it("finds a stale read, and saves a plan that repeats it", async () => {
  const { said, status } = await run(raft("env: { BUG: local-read }"), "--runs", "20", "--bail", "--shrink", "none");
  expect(status, said).toBe(1);
  expect(read(counterexampleIn(said))).toMatch(/via: n\d/);
  const again = await replay(counterexampleIn(said));
  expect(again.said).toContain("is violated");
  expect(again.said).not.toContain("differs");
});

it("shrinks such a plan to a few faults", async () => {
  const { said } = await run(raft("env: { BUG: local-read }"), "--runs", "20", "--bail");
  const [, before, after] = /(\d+) faults -> (\d+)/.exec(said)!;
  expect(Number(before)).toBeGreaterThan(10);
  expect(Number(after)).toBeLessThan(5);
});

it("counts the failovers of a pass, and suggests testing a server that stays down", async () => {
  const { said, status } = await run(raft(), "--seed", "3", "--runs", "3", "--verbose");
  expect(status, said).toBe(0);
  expect(said).toMatch(/inferred [1-9]\d* failovers/);
  expect(said).toContain("a server that stays down (`supports: [failover]`)");
  // The dry run has seen a failover, so the first runs need no outage of a fixed length.
  expect(said).not.toContain("long-outage");
});

it("passes a correct cluster whose leader stays down", async () => {
  const { said, status } = await run(raft("supports: [persistence, failover]"), "--runs", "4", "--verbose");
  expect(status, said).toBe(0);
  expect(said).not.toContain("that stays down");
  expect(searchOf().losses).toBeGreaterThan(0);
});

it("outlasts a failure detector of twenty seconds in the first three runs", async () => {
  write("slow.c", read("server.c").replace("HEARTBEAT_MS = 80, ELECTION_MS = 200", "HEARTBEAT_MS = 2000, ELECTION_MS = 20000"));
  write("slow.app.ts", read("server.app.ts").replace("./bin/server", "./bin/slow"));
  build("gcc -w -O1 slow.c node.c -o bin/slow");
  const { said, status } = await run(write("slow.yaml", "app: ./slow.app.ts", ...general), "--runs", "3");
  expect(status, said).toBe(0);
  expect(searchOf().failovers).toBeGreaterThan(1);
});
