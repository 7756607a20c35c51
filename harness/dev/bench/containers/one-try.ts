/**
 * one-try.js ENGINE OUT SYSTEM TRY: plays the table once, and saves each row. It runs in the network
 * namespace of the engine with the folder ENGINE, and ends when its standard input closes.
 */

import { cpus, loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { DisruptionName } from "../../../check/servers/disruptions.ts";
import { longestInterruption } from "../../../planner/servers/reactive/disruptions/interruptions.ts";
import { standardDisruptions } from "../../../planner/servers/reactive/disruptions/list.ts";
import { Engine } from "../../testing/docker/engine.ts";
import { Clients, streak } from "./clients.ts";
import { Cluster } from "./cluster.ts";
import { overlapUs } from "./comparison.ts";
import { Containers } from "./containers.ts";
import { awaitRecovery, realDisruptions, rowsOf } from "./disruptions.ts";
import { type Measurement, Results } from "./results.ts";
import { systems } from "./systems.ts";
import { nowUs, until } from "./waiting.ts";

const [engineFolder, out, systemName, attemptText] = process.argv.slice(2) as [string, string, string, string];
const system = systems[systemName]!;
const attempt = Number(attemptText);
const results = new Results(out, systemName);

/** As in the simulation, only the first try has short rests between the rows of a run. */
const restsMs = { short: 2_000, long: 15_000, maxShift: 1_000 } as const;

/** Returns a function that gives the share of the time since now for which the cores were busy. */
function watchCores(): () => number {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const [fromMs, idleBeforeMs] = [Date.now(), idleMs()];
  return () => 1 - (idleMs() - idleBeforeMs) / (Date.now() - fromMs);
}

/** Returns the acknowledged numbers that the cluster lacks. */
async function findMissing(cluster: Cluster, clients: Clients): Promise<number[]> {
  const acknowledged = clients.writes.flatMap((write, value) => (write?.isOk ? value : []));
  const present = new Set(await cluster.use((connection) => connection.read()));
  return acknowledged.filter((value) => !present.has(value));
}

async function measure(cluster: Cluster, clients: Clients, name: DisruptionName, restMs: number): Promise<Measurement> {
  const { containers } = cluster;
  const missingBefore = await findMissing(cluster, clients);
  await sleep(Math.random() * restsMs.maxShift);
  const [[primary], [replica]] = await Promise.all([cluster.having("primary"), cluster.having("replica")]);
  if (primary === undefined || replica === undefined) throw new Error(`the cluster was not whole before ${name}`);
  const target = { cluster, containers, clients, primary, replica };
  const [fromUs, busyShare] = [nowUs(), watchCores()];
  await realDisruptions[name]!(target);
  const hasRecovered = (await awaitRecovery(target)) && (await sleep(restMs).then(() => awaitRecovery(target)));
  const writes = clients.writesSince(fromUs);
  const longest = longestInterruption(writes, streak)!;
  const missing = hasRecovered ? await findMissing(cluster, clients) : undefined;
  return {
    name,
    attempt,
    beganAt: new Date(fromUs / 1_000).toISOString(),
    interruptedUs: Number.isFinite(longest.toUs) ? longest.toUs - longest.fromUs : null,
    startUs: overlapUs(longest, containers.starts),
    acknowledged: writes.filter(({ isOk }) => isOk).length,
    lost: missing?.filter((value) => !missingBefore.includes(value)).length ?? null,
    busy: Number(busyShare().toFixed(2)),
    loadAverage: loadavg()[0]!,
  };
}

/** Plays the rows that share a simulated run, on a new cluster. */
async function playRun(names: readonly DisruptionName[]): Promise<void> {
  const containers = new Containers(new Engine(engineFolder), Object.keys(system.services));
  const cluster = new Cluster(system, containers);
  await containers.up();
  const clients = new Clients(system.entries, cluster.open);
  try {
    if (!(await until(async () => clients.workSince(0) && cluster.isWhole()))) throw new Error("the cluster did not form");
    for (const name of names) {
      const restMs = attempt === 1 && name !== names.at(-1) ? restsMs.short : restsMs.long;
      const measurement = await measure(cluster, clients, name, restMs);
      results.addReal(measurement);
      console.error(systemName, JSON.stringify(measurement));
      if (measurement.lost === null) break;
    }
  } finally {
    await clients.stop();
    results.addLog(`try-${attempt}`, await containers.logs());
  }
  await containers.down();
}

process.stdin.on("close", () => process.exit(1)).resume();
const rows = rowsOf(system);
const runs = [...new Set(rows.map((name) => standardDisruptions[name].run))];
const saved = results.real.filter((one) => one.attempt === attempt).map(({ name }) => name);
// Each try begins with another run, so that they seldom start all their containers at the same time.
for (const i of runs.keys()) {
  const names = rows.filter((name) => standardDisruptions[name].run === runs[(i + attempt - 1) % runs.length]);
  if (names.some((name) => !saved.includes(name))) await playRun(names);
}
process.exit();
