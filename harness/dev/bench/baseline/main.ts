/**
 * Whether a known bug hides a second one, and whether it causes false alarms. A mutant of an included protocol is recorded in a baseline.
 * The gate then judges commits that add a second mutant to it, harmless edits, and unchanged code. Inconclusive counts as not green.
 * CPU times cover the runs, the shrinking and the comparison, but not the start of a command or its reports.
 *
 * Arguments name protocols, or one of the sets below; default: building.
 * --against CHECKOUT: also measures that built checkout, whose results are cached in node_modules/.cache.
 * --only: measures nothing but that checkout.
 */

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { globSync } from "tinyglobby";
import { row } from "../common.ts";
import type { Trial } from "./trials.ts";

/** The gate was developed with the first two sets, so only the last one predicts how it does with other code. */
const sets: Readonly<Record<string, string>> = {
  building: "abd-register cache cassandra chain-replication file-system load-balancer multi-paxos",
  "building-2": "ben-or failure-detector floodset lock-consensus lock-redis lock-ticket lock-token",
  "set-aside": "mapreduce service-registry raft chubby kafka sharded-store zookeeper paxos stream-processor",
};

const titles = {
  pair: "a second bug: not green",
  sameCheck: "  of those, with no other check",
  harmless: "a harmless edit: green",
  unchanged: "unchanged, the same seeds: green",
  otherSeeds: "unchanged, other seeds: green",
};

const isPair = ({ kind }: Trial): boolean => kind === "pair" || kind === "sameCheck";
const isWanted = (trial: Trial): boolean => isPair(trial) === (trial.verdict !== "green");

/** Each build has a process of its own, so that neither warms up or slows down the other. */
async function measure(checkout: string, protocols: readonly string[]): Promise<Trial[]> {
  const args = [join(import.meta.dirname, "trials.js"), checkout, ...protocols];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(child, "close");
  const trials: Trial[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    const trial = JSON.parse(line) as Trial;
    trials.push(trial);
    if (trial.kind === "recording") console.error(`${checkout}: ${trial.what}`);
    if (!isWanted(trial)) console.error(`  ${trial.verdict}: ${trial.what}`);
  }
  if ((await closed)[0] !== 0) throw new Error(`the trials with ${checkout} failed`);
  return trials;
}

/** The results stay valid until that build, the trials or their inputs change. */
async function measureOnce(checkout: string, protocols: readonly string[]): Promise<Trial[]> {
  const inputs = protocols.flatMap((name) => [`protocols/${name}/**/*.ts`, `scenarios/${name}-harsh.yaml`]);
  const files = globSync([...inputs, "harness/dev/bench/baseline/*.ts"], { ignore: ["**/*.test.ts", "**/main.ts"] }).sort();
  const hash = createHash("sha256").update(protocols.join());
  for (const file of [join(checkout, "dist/bundle/seedquake.js"), ...files]) hash.update(readFileSync(file));
  const cached = `node_modules/.cache/seedquake-bench/baseline-${hash.digest("hex")}.json`;
  if (!existsSync(cached)) {
    const trials = await measure(checkout, protocols);
    mkdirSync(dirname(cached), { recursive: true });
    writeFileSync(cached, JSON.stringify(trials));
  }
  return JSON.parse(readFileSync(cached, "utf8")) as Trial[];
}

function printTotals(name: string, trials: readonly Trial[]): void {
  console.log(`\n${name}`);
  for (const [kind, title] of Object.entries(titles)) {
    const some = trials.filter((trial) => (kind === "pair" ? isPair(trial) : trial.kind === kind));
    const counts = ["green", "new", "inconclusive"].map(
      (word) => `${some.filter(({ verdict }) => verdict === word).length} ${word}`,
    );
    row(title, `${some.filter(isWanted).length} of ${some.length}`, counts.join(", "));
  }
  const seconds = (some: readonly Trial[]): string => `${some.reduce((sum, trial) => sum + trial.cpuSeconds, 0).toFixed(0)} s`;
  const parts = [
    `${seconds(trials.filter(({ kind }) => kind === "recording"))} to record`,
    `${seconds(trials.filter(isPair))} with a second bug`,
    `${seconds(trials.filter((trial) => trial.kind !== "recording" && !isPair(trial)))} without`,
  ];
  row("CPU time", seconds(trials), parts.join(", "));
}

const { values, positionals } = parseArgs({
  options: { against: { type: "string" }, only: { type: "boolean" } },
  allowPositionals: true,
});
const protocols = (positionals.length > 0 ? positionals : ["building"]).flatMap((word) => (sets[word] ?? word).split(" "));
if (values.against !== undefined) printTotals(values.against, await measureOnce(values.against, protocols));
if (values.against === undefined || values.only !== true) printTotals("this build", await measure(".", protocols));
