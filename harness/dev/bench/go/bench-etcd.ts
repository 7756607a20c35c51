/**
 * npm run bench:etcd: searches old releases of etcd for bugs that etcd's robustness tests list, with the scenario in scenarios/go/etcd
 * and without failpoints. `-- 3.5.4` takes one release, and `-- --minutes 5` sets the CPU time for each. A failure is shrunk afterwards,
 * and its story printed, so that a reader can tell whether it is the listed bug. `--bail` runs only one member without maintenance, up to the first failure.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { countOf } from "../../../text/count.ts";
import { row } from "../common.ts";
import { type TimedCommand, timeRun } from "../servers/timed-command.ts";
import { editFile, moduleFor } from "./releases.ts";

const bugs: Readonly<Record<string, string>> = {
  "3.5.4": "#14370, a single member loses an acknowledged write in a crash",
  "3.5.2": "#13766, revisions differ after a crash under load",
  "3.5.5": "#14685, revisions differ after a crash during defragmentation",
  "3.5.13": "#17780, the revision decreases after a crash during compaction",
};

/** The cases take turns, with so many seeds each, which costs about the same. */
const turns = { "one-member": 50, "three-members": 20 };

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { minutes: { type: "string", default: "15" }, bail: { type: "boolean" } },
});

interface Summary {
  readonly runs: number;
  readonly failures: readonly { readonly seed: number; readonly signature: string }[];
}

/** Old releases have other bugs too, so the search goes on after a failure, and reports the first one of each signature. */
function search(release: string): void {
  const folder = moduleFor("etcd", release);
  const run = (name: string, seed: number, runs: number, ...flags: string[]): TimedCommand =>
    timeRun(folder, ["etcd.yaml", "--case", name, "--seed", String(seed), "--runs", String(runs), ...flags]);
  // Builds it.
  run("calm", 1, 1);
  const known = new Set<string>();
  let [cpuSeconds, runs] = [0, 0];
  const spent = (): string => `${runs} runs, ${(cpuSeconds / 60).toFixed(1)} minutes of CPU`;
  console.log(`etcd ${release}: ${bugs[release] ?? "no listed bug"}`);
  for (let round = 0; cpuSeconds < 60 * Number(values.minutes); round++)
    for (const [name, count] of Object.entries(turns)) {
      const timed = run(name, 1 + round * count, count, "--shrink", "none");
      if (timed.status === 2) throw new Error(timed.output);
      const [summary] = JSON.parse(readFileSync(join(folder, "reports/summary.json"), "utf8")).campaigns as [Summary];
      cpuSeconds += timed.cpuSeconds;
      runs += summary.runs;
      for (const { seed, signature } of summary.failures) {
        if (known.has(`${name} ${signature}`)) continue;
        known.add(`${name} ${signature}`);
        console.log(`${signature}: ${name}, seed ${seed}, within ${spent()}`);
        console.log(run(name, seed, 1).output);
      }
    }
  row(`etcd ${release}`, countOf(known.size, "signature"), spent());
}

function showFirstFailure(release: string): void {
  const folder = moduleFor("etcd", release);
  // Compactions have bugs of their own in these releases.
  editFile(join(folder, "etcd.app.ts"), (text) => text.replace(/^ *maintenance: .*\n/m, ""));
  console.log(timeRun(folder, ["etcd.yaml", "--case", "one-member", "--runs", "200", "--bail"]).output);
}

for (const release of positionals.length > 0 ? positionals : Object.keys(bugs)) {
  if (values.bail) showFirstFailure(release);
  else search(release);
}
