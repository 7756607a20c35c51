/**
 * The time of three whole commands on the examples in scenarios/live, with one worker and without a cached dry run. `--build <folder>`, which can
 * be repeated, names the built checkouts to compare; the default is this one. A name takes one of the commands, and `--runs` changes their runs.
 */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { timeRun } from "../timed-command.ts";

interface Bench {
  readonly example: string;
  readonly scenario: string;
  readonly runs: number;
  /** The exit status that the command must have. */
  readonly status: number;
}

const benches: Readonly<Record<string, Bench>> = {
  "lost-write": {
    example: "redis-sentinel",
    scenario: `app: ./sentinel.app.ts
env: { DOWN_AFTER_MS: 1000 }
workload: { counter: { operations: 60, within: 6s } }
faults: [{ partition: [[redis1], [redis2, sentinel1, sentinel2, sentinel3]], at: 500ms, for: 6s }]`,
    runs: 3,
    status: 1,
  },
  zookeeper: {
    example: "zookeeper",
    scenario: `app: ./zookeeper.app.ts
workload: { register: { operations: 80, within: 8s } }
faults: [{ kill: leader, at: 1s, for: 1s }]`,
    runs: 20,
    status: 0,
  },
  sentinel: {
    example: "redis-sentinel",
    scenario: `app: ./sentinel.app.ts
nodes: { sentinel: 3, redis: 3 }
workload: { counter: { operations: 60, within: 6s } }
faults: [{ partition: redis3, at: 1s, for: 3s }]`,
    runs: 50,
    status: 0,
  },
};

/** The CPU time of the whole machine so far, in seconds. */
function busySeconds(): number {
  const [user, nice, system] = readFileSync("/proc/stat", "latin1").split(/\s+/).slice(1).map(Number);
  return (user! + nice! + system!) / 100;
}

/** Each build runs its own example, with the options that it recommends. Returns the wall time in seconds. */
function measure(name: string, { example, scenario, runs, status }: Bench, build: string): number {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-bench-")));
  try {
    cpSync(join(build, "scenarios/live", example), folder, { recursive: true });
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(realpathSync("node_modules/ioredis"), join(folder, "node_modules/ioredis"));
    // With this strategy and scripted faults, the planner of a version adds nothing.
    writeFileSync(join(folder, "bench.yaml"), `${scenario}\nstrategy: random\nsettle: 25s\n`);
    const before = busySeconds();
    const timed = timeRun(folder, ["bench.yaml", "--bail", "--runs", values.runs ?? String(runs)], [], build);
    if (timed.status !== status) throw new Error(`expected the status ${status}, found ${timed.status}:\n${timed.output}`);
    const cores = (busySeconds() - before) / timed.elapsedSeconds;
    console.log(`${name} with ${build}: ${timed.elapsedSeconds.toFixed(1)} s, while ${cores.toFixed(2)} cores were busy in all`);
    for (const line of timed.output.match(/^ +size .*/gm) ?? []) console.log(line);
    return timed.elapsedSeconds;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: "string" }, build: { type: "string", multiple: true, default: ["."] } },
});
const unknown = positionals.find((name) => !Object.hasOwn(benches, name));
if (unknown !== undefined) throw new Error(`expected one of ${Object.keys(benches).join(", ")}, found ${unknown}`);

for (const [name, bench] of Object.entries(benches)) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;
  const [first, ...others] = values.build.map((build) => measure(name, bench, build));
  for (const [i, seconds] of others.entries())
    console.log(`${name}: ${values.build[i + 1]} is ${(first! / seconds).toFixed(2)} times as fast as ${values.build[0]}`);
}
