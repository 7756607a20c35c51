/**
 * npm run bench:servers: searches old releases of etcd and NATS for ten published bugs, with the scenarios in scenarios/go. `-- 3.5.6` or
 * `-- 15220` takes one release or bug, and `-- --minutes 5` sets the CPU time of each search. A failure counts for a bug if its story has that
 * bug's symptom. The story is printed, so that a reader can check that.
 */

import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { row } from "../common.ts";
import { timeRun } from "../servers/timed-command.ts";
import { type Example, editFile, moduleFor } from "./releases.ts";

interface Search {
  readonly example: Example;
  readonly release: string;
  /** A case of the example, and its text if the example does not have it. */
  readonly name: string;
  readonly added?: string;
  /** By the number of the report. */
  readonly symptoms: Readonly<Record<string, RegExp>>;
}

const lostDeletion = /gap: The watch .* but never revision \d+, the deletion/;
/** The client library of 3.5.6 also repeats one change, when it reconnects after a progress notification. */
const backInTime = /(?:duplicated|reordered|before-start): The watch (?:(?!progress).)*? (?:after|although).*applies-snapshot/;

const searches: readonly Search[] = [
  {
    example: "etcd",
    release: "3.5.6",
    name: "snapshots",
    added: "{ app: ./small-segments.app.ts, workload: { watch: { operations: 300, within: 5s } } }",
    symptoms: { 15220: /early-progress: /, 18089: lostDeletion, 15271: backInTime },
  },
  { example: "etcd", release: "3.5.17", name: "one-member-watches", symptoms: { 19179: lostDeletion } },
  { example: "nats", release: "2.12.1", name: "always-sync", symptoms: { 7458: /has a deadlock/ } },
  {
    example: "nats",
    release: "2.12.1",
    name: "damaged-files",
    symptoms: { 7549: /records-kept is violated.*\/streams\/\S+\.blk /, 7556: /is violated.*\/snapshots\/snap\S+ / },
  },
  {
    example: "nats",
    release: "2.12.1",
    name: "one-power-cut",
    added: `{ env: { SYNC_INTERVAL: '"2m"' }, supports: [], faults: [tolerated, { power-cut: any, at: 5s..35s }] }`,
    symptoms: { 7567: /records-kept is violated.*lost: / },
  },
  {
    example: "nats",
    release: "2.10.22",
    name: "always-sync",
    symptoms: { 4410: /(?:liveness|records-kept) is violated.*Snapshot corrupt/ },
  },
  {
    example: "nats",
    release: "2.10.22",
    name: "kills",
    added: "{ faults: [{ kill: any, every: 2s..8s }] }",
    symptoms: { 6888: /liveness is violated.*no response from stream/ },
  },
];

const seedsPerCommand = 12;

const { values, positionals } = parseArgs({ allowPositionals: true, options: { minutes: { type: "string", default: "5" } } });

/** The stories of the failures that the last command has reported, by their seeds. */
function storiesIn(reports: string): (readonly [seed: number, story: string])[] {
  const folders = readdirSync(reports).filter((name) => existsSync(join(reports, name, "story.txt")));
  const stories = folders.map(
    (name) => [Number(/\d+$/.exec(name)![0]), readFileSync(join(reports, name, "story.txt"), "utf8")] as const,
  );
  return stories.sort(([a], [b]) => a - b);
}

const folders = new Map<string, string>();

/** The CPU time is that of whole commands, with the runs that explain their failures, and without the build. */
function search({ example, release, name, added, symptoms }: Search): void {
  const folder = folders.get(release) ?? moduleFor(example, release);
  folders.set(release, folder);
  const file = `${example}.yaml`;
  if (added !== undefined) editFile(join(folder, file), (text) => `${text}  ${name}: ${added}\n`);
  const run = (seed: number, runs: number) => {
    const out = join(folder, `reports/${name}-${seed}`);
    rmSync(out, { recursive: true, force: true });
    const flags = ["--case", name, "--seed", String(seed), "--runs", String(runs), "--shrink", "none", "--out", out];
    const timed = timeRun(folder, [file, ...flags]);
    if (!existsSync(join(out, "summary.json"))) throw new Error(timed.output);
    return { cpuSeconds: timed.cpuSeconds, stories: storiesIn(out) };
  };
  // Builds it, with a seed that the search does not use.
  run(0, 1);
  const open = new Map(Object.entries(symptoms));
  let [cpuSeconds, runs] = [0, 0];
  const spent = (): string => `${runs} runs, ${cpuSeconds.toFixed(0)} s of CPU`;
  while (open.size > 0 && cpuSeconds < 60 * Number(values.minutes)) {
    const result = run(runs + 1, seedsPerCommand);
    cpuSeconds += result.cpuSeconds;
    runs += seedsPerCommand;
    for (const [seed, story] of result.stories) {
      const bug = Object.keys(symptoms).find((one) => symptoms[one]!.test(story.replace(/\s+/g, " ")));
      if (bug === undefined) console.log(`another symptom: ${story.split("\n\n").slice(0, 2).join("\n")}`);
      if (bug === undefined || !open.delete(bug)) continue;
      console.log(story);
      row(`${example} ${release} #${bug}`, `seed ${seed}`, `within ${spent()}`);
    }
  }
  for (const bug of open.keys()) row(`${example} ${release} #${bug}`, "missed", `in ${spent()}`);
}

for (const one of searches) {
  const names = [one.release, ...Object.keys(one.symptoms)];
  if (positionals.length === 0 || positionals.some((name) => names.includes(name))) search(one);
}
