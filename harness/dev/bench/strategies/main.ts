/**
 * npm run bench -- strategies [--strategies mixture,random] [--seconds 5] [--first] SUBJECT...: counts the failing runs of each strategy in the same
 * CPU time, without shrinking. The strategies take turns in one thread, so they share the state of the machine and of the compiler.
 *
 * A subject is a scenario file, a mutant such as raft/switches-in-one-step, or one of the sets `tuning` and `set-aside`.
 * `--seconds` is the CPU time for each subject and strategy. `--first` ends a strategy's search at its first failing run.
 */

import { join } from "node:path";
import { parseArgs } from "node:util";
import { mutantScenarios } from "../../../campaign/studies/mutants.ts";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { registry } from "../common.ts";

/** The mutants whose recorded seed was above 100 when the sets were made. Every third one, in alphabetical order, is set aside: tune nothing on it. */
const sets: Readonly<Record<string, readonly string[]>> = {
  tuning: [
    "cache/hits-extend-the-life",
    "kafka/truncates-without-the-epoch",
    "paxos/number-used-again",
    "raft/changes-before-own-term",
    "raft/only-member-never-reads",
    "raft/outgoing-member-refuses-snapshot",
    "raft/pre-vote-hides-the-term",
    "raft/switches-in-one-step",
    "raft/vote-deleted-in-its-term",
    "redlock/syncs-later",
    "zookeeper/lock-looks-without-sync",
  ],
  "set-aside": [
    "lock-consensus/lease-not-restored",
    "raft/members-survive-snapshot",
    "raft/pre-vote-deletes-the-vote",
    "raft/truncation-not-synced",
    "zookeeper/failed-acquire-leaves-its-znode",
  ],
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    strategies: { type: "string", default: "mixture,random" },
    seconds: { type: "string", default: "5" },
    first: { type: "boolean", default: false },
  },
});
const subjects = positionals.flatMap((name) => sets[name] ?? name);
const isFile = (subject: string): boolean => /\.ya?ml$/.test(subject);
const catalogue = await catalogueFor(registry, subjects.filter(isFile));

function scenarioOf(subject: string): Scenario {
  if (isFile(subject)) return readCases(subject, catalogue)[0]!;
  const protocols = catalogue.protocols.filter(({ name }) => subject.startsWith(`${name}/`));
  const jobs = mutantScenarios(protocols, (path) => readCases(join("scenarios", path), catalogue), 1);
  const job = jobs.find(({ protocol, mutant }) => `${protocol}/${mutant.name}` === subject);
  if (job === undefined) throw new Error(`Expected a scenario file, a mutant, "tuning" or "set-aside", found "${subject}".`);
  return job.scenario;
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

console.log(["subject", "strategy", "CPU s", "runs", "inconclusive", "failing", "per CPU s", "failing seeds"].join("\t"));
for (const subject of subjects) {
  const scenario = scenarioOf(subject);
  const searches = values.strategies.split(",").map((strategy) => {
    const prepared = prepare({ ...scenario, strategy }, catalogue);
    return { strategy, prepared, seconds: 0, runs: 0, inconclusive: 0, failing: [] as number[] };
  });
  for (;;) {
    const open = searches.filter(
      ({ seconds, failing }) => seconds < Number(values.seconds) && !(values.first && failing.length > 0),
    );
    const [search] = open.sort((a, b) => a.seconds - b.seconds);
    if (search === undefined) break;
    const [before, seed] = [cpuSeconds(), ++search.runs];
    const { verdict } = await inMacrotask(() => runOnce(search.prepared, seed));
    search.seconds += cpuSeconds() - before;
    if (verdict === "invalid") search.failing.push(seed);
    else if (verdict !== "valid") search.inconclusive++;
  }
  for (const { strategy, seconds, runs, inconclusive, failing } of searches) {
    const rate = (failing.length / seconds).toFixed(2);
    console.log(
      [subject, strategy, seconds.toFixed(1), runs, inconclusive, failing.length, rate, failing.slice(0, 8)].join("\t"),
    );
  }
}
