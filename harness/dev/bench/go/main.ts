/**
 * npm run bench -- go: what a run of Go code costs in the simulation and with --live. `server` measures etcd itself, on one core, and
 * `library` etcd's raft as a Maelstrom node. All figures are of whole commands with one worker and a warm build cache.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { row } from "../common.ts";
import { timePassingRun, timeRun } from "../timed-command.ts";
import { compareWithLive } from "../warm-runs.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));

/** `outage`: real processes cannot lose power, so they are killed instead. */
const scenarioWith = (outage: "power-cut" | "kill"): string => `program: ${JSON.stringify(resolve("scenarios/maelstrom/go/etcd"))}
workload: { lin-kv: { operations: 150, within: 4s, keys: 2 } }
clients: { count: 6, timeout: 300ms }
network: { latency: 1ms..10ms, loss: 1%, duplicate: 1% }
faults:
  - { partition: any, every: 1s..2s, for: 200ms..800ms }
  - { ${outage}: any, every: 500ms..1500ms, for: 10ms..200ms }
  - { kill: any, every: 1s..3s, for: 10ms..200ms }
  - { pause: any, every: 1s..3s, for: 100ms..600ms }
settle: 5s
`;

function library(): void {
  for (const [name, outage, runs, flags] of [
    ["simulated", "power-cut", 200, []],
    ["--live", "kill", 10, ["--live"]],
  ] as const) {
    writeFileSync(join(folder, "etcd.yaml"), scenarioWith(outage));
    // Fills the build cache.
    timeRun(folder, ["etcd.yaml", "--runs", "1", ...flags]);
    const { cpuSeconds, elapsedSeconds } = timePassingRun(folder, ["etcd.yaml", "--runs", String(runs), ...flags]);
    const perMinute = (seconds: number): number => Math.round((60 * runs) / seconds);
    row(
      `etcd's raft, ${name}, ${runs} runs`,
      `${perMinute(cpuSeconds)}/CPU-minute`,
      `${perMinute(elapsedSeconds)} for each minute of waiting`,
    );
  }
}

function server(): void {
  const scenario = [resolve("scenarios/go/etcd/etcd.yaml"), "--case", "calm"];
  compareWithLive("etcd, 250 operations", folder, scenario, { simulated: 20, live: 4 }, ["taskset", "--cpu-list", "0"]);
}

const wanted = process.argv.slice(2);
for (const [name, measure] of Object.entries({ server, library })) if (wanted.length === 0 || wanted.includes(name)) measure();
