/**
 * npm run bench -- executables: the wall time of a warm simulated run of the examples in scenarios/live, beside that of the same run with
 * --live. `redis` or `zookeeper` takes one of them, and `--runs 3` sets the runs of the longer commands. It uses one worker.
 */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { compareWithLive } from "../warm-runs.ts";

const benches = {
  redis: {
    name: "3 Redis and 3 Sentinels",
    app: "redis-sentinel/sentinel.app.ts",
    // A replica is cut off, since the loss of the primary would lose writes.
    scenario: `nodes: { sentinel: 3, redis: 3 }
workload: { counter: { operations: 60, within: 15s } }
faults: [{ partition: redis3, at: 2s..4s, for: 5s }]`,
    runs: { simulated: 11, live: 3 },
  },
  zookeeper: {
    name: "3 ZooKeeper servers",
    app: "zookeeper/zookeeper.app.ts",
    scenario: `workload: { register: { operations: 80, within: 8s } }
faults: [{ kill: leader, at: 1s, for: 1s }]`,
    runs: { simulated: 5, live: 3 },
  },
};

const { values, positionals } = parseArgs({ allowPositionals: true, options: { runs: { type: "string" } } });
const count = values.runs === undefined ? undefined : Number(values.runs);
if (count !== undefined && !(Number.isInteger(count) && count >= 2))
  throw new Error(`expected a whole number from 2 after --runs, found ${values.runs}`);
const unknown = positionals.find((name) => !Object.hasOwn(benches, name));
if (unknown !== undefined) throw new Error(`expected one of ${Object.keys(benches).join(", ")}, found ${unknown}`);

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-bench-")));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));

for (const [key, { name, app, scenario, runs }] of Object.entries(benches)) {
  if (positionals.length > 0 && !positionals.includes(key)) continue;
  // Other strategies would give the two worlds different plans.
  const text = `app: ${JSON.stringify(relative(folder, resolve("scenarios/live", app)))}\n${scenario}\nstrategy: random\nsettle: 25s\n`;
  writeFileSync(join(folder, `${key}.yaml`), text);
  compareWithLive(
    name,
    folder,
    [`${key}.yaml`, "--shrink", "none"],
    count === undefined ? runs : { simulated: count, live: count },
  );
}
