/** Benchmarks the speed-up from a second worker, compared with that from a second process. Given a number of workers, it measures one campaign. */

import { execFile, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { openExecutor } from "../../../campaign/executors/open.ts";
import { runCampaign } from "../../../campaign/run-campaign.ts";
import { catalogueFrom } from "../../../project/load.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { judged, registry, row } from "../common.ts";

const self = fileURLToPath(import.meta.url);
const runs = 3_000;
/** The set-ups take turns, so that a slow minute of the machine does not count against one of them alone. */
const rounds = 2;

/** How fast runs are judged, and with which digest. */
interface Judged {
  readonly perMinute: number;
  readonly digest: string;
}

async function campaign(workers: number): Promise<Judged> {
  const catalogue = await catalogueFrom(registry);
  const scenario = loadScenario(judged, "bench-judged.yaml", catalogue);
  const pool = openExecutor({ workers, registry });
  await runCampaign(pool, scenario, catalogue, { baseSeed: 1, runs: 400 * workers });
  const start = performance.now();
  const { digest } = await runCampaign(pool, scenario, catalogue, { baseSeed: 1, runs });
  const perMinute = (runs * 60_000) / (performance.now() - start);
  await pool.close();
  return { perMinute, digest };
}

/** Holds a process to one core: its compiler's, its collector's and its pool's threads share that with its worker. Linux only. */
const toOneCore = ["taskset", "--cpu-list", "0"] as const;

async function inProcess(workers: number, before: readonly string[] = []): Promise<Judged> {
  const [command, ...rest] = [...before, process.execPath, self, String(workers)];
  return JSON.parse((await promisify(execFile)(command!, rest)).stdout) as Judged;
}

/** They share nothing but the machine. Where two cores are two threads of one, or are busy with other work, this is far less than twice one. */
async function twoProcesses(): Promise<Judged> {
  const [one, other] = await Promise.all([inProcess(1), inProcess(1)]);
  return { perMinute: one.perMinute + other.perMinute, digest: one.digest };
}

async function workers(): Promise<void> {
  console.log(`\nworkers: campaigns of ${runs.toLocaleString("en-US")} judged runs, each in a process of its own`);
  const canHold = spawnSync(toOneCore[0], [...toOneCore.slice(1), "true"]).status === 0;
  const setUps: Record<string, () => Promise<Judged>> = {
    ...(canHold && { "1 worker, all of it on one core": () => inProcess(1, toOneCore) }),
    "1 worker, its helping threads elsewhere": () => inProcess(1),
    "2 processes with 1 worker each": twoProcesses,
  };
  const two = "2 workers";
  const fastest = new Map<string, number>();
  const digests = new Set<string>();
  for (let round = 0; round < rounds; round++) {
    for (const [what, measure] of Object.entries({ ...setUps, [two]: () => inProcess(2) })) {
      const { perMinute, digest } = await measure();
      fastest.set(what, Math.max(perMinute, fastest.get(what) ?? 0));
      digests.add(digest);
    }
  }
  for (const [what, perMinute] of fastest) {
    const gain = `2 workers are ${(fastest.get(two)! / perMinute).toFixed(2)} times as fast`;
    const agreement = digests.size === 1 ? "all with the same digest" : "DIFFERENT DIGESTS";
    row(`  ${what}`, `${Math.round(perMinute).toLocaleString("en-US")}/min`, what === two ? agreement : gain);
  }
}

if (process.argv[2] === undefined) await workers();
else console.log(JSON.stringify(await campaign(Number(process.argv[2]))));
