/**
 * The CPU time of the commands with which a user of compose files or charts begins, with the simulated processes.
 * Names select groups of commands. `--against <checkout>` also times another build, and prints its time as a multiple.
 * `--build <checkout>` replaces this one. Both can be repeated.
 */

import { existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { row } from "../common.ts";
import { timeRun } from "../timed-command.ts";
import { scenarios, sentinelManifests, writeProjects } from "./projects.ts";

interface Command {
  readonly title: string;
  readonly scenario: object;
  readonly args: readonly string[];
  /** The exit status that it must have. */
  readonly status: number;
  /** A file without which it is skipped. */
  readonly needs?: string;
}

const oneRun = ["--runs", "1", "--shrink", "none"];
const edited = { ...scenarios.cluster, faults: ["tolerated", { pause: "standby1", at: "1s", for: "1s" }] };

/** The commands of a group share a cache, which is empty at first. */
const groups: Readonly<Record<string, readonly Command[]>> = {
  sentinel: [
    {
      title: "three pods with Sentinel, one run",
      scenario: scenarios.sentinel,
      args: oneRun,
      status: 0,
      needs: sentinelManifests,
    },
  ],
  chart: [{ title: "the example chart, three runs", scenario: scenarios.chart, args: ["--shrink", "none"], status: 1 }],
  readme: [{ title: "the README's Redis, to its shrunk story", scenario: scenarios.readme, args: ["--bail"], status: 1 }],
  password: [{ title: "a wrong password, to its message", scenario: scenarios.password, args: oneRun, status: 3 }],
  cluster: [
    { title: "three PostgreSQL servers, one run", scenario: scenarios.cluster, args: oneRun, status: 0 },
    { title: "the same after an edit of faults", scenario: edited, args: oneRun, status: 0 },
  ],
};

/** In seconds. Only the command itself can count the processes that outlive it. */
function measure(folder: string, { scenario, args, status }: Command, build: string): number {
  writeFileSync(join(folder, "bench.yaml"), JSON.stringify(scenario));
  const timed = timeRun(folder, ["bench.yaml", ...args], [], build);
  if (values.verbose === true) console.log(timed.output);
  if (timed.status !== status) throw new Error(`expected the status ${status}, found ${timed.status}:\n${timed.output}`);
  return Number(/([\d.]+) s of CPU/.exec(timed.output)?.[1] ?? timed.cpuSeconds);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    build: { type: "string", multiple: true, default: ["."] },
    against: { type: "string", multiple: true, default: [] },
    verbose: { type: "boolean" },
  },
});
const unknown = positionals.find((name) => !Object.hasOwn(groups, name));
if (unknown !== undefined) throw new Error(`expected one of ${Object.keys(groups).join(", ")}, found ${unknown}`);
const builds = [...values.build, ...values.against];
const unbuilt = builds.find((build) => !existsSync(join(build, "dist/harness/cli.js")));
if (unbuilt !== undefined) throw new Error(`expected a built checkout in ${unbuilt}, found no dist/; run npm ci there`);

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-bench-")));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
await writeProjects(folder);
row("CPU time with", builds[0]!, builds.slice(1).join(", "));
for (const [name, commands] of Object.entries(groups)) {
  if (positionals.length > 0 && !positionals.includes(name)) continue;
  for (const command of commands) {
    if (command.needs !== undefined && !existsSync(command.needs)) {
      row(command.title, "skipped", `there is no ${command.needs}`);
      continue;
    }
    const [first, ...others] = builds.map((build, i) => {
      process.env["SEEDQUAKE_CACHE"] = join(folder, `cache-${name}-${i}`);
      return measure(folder, command, build);
    });
    row(
      command.title,
      `${first!.toFixed(1)} s`,
      others.map((one) => `${one.toFixed(1)} s (${(one / first!).toFixed(2)})`).join(", "),
    );
  }
}
