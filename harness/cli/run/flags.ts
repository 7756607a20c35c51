/** The flags of `seedquake run`, in the order of its help text. */

import { type Command, Option } from "commander";
import type { MergeResult } from "../../campaign/journal/merge.ts";
import type { Shrinking } from "../../campaign/shrink-failures.ts";
import type { LogLevel } from "../../report/index.ts";
import type { StrategyName } from "../../scenario/index.ts";
import { addIsolationFlag } from "../consent.ts";
import {
  caseOption,
  count,
  duration,
  explainOption,
  failOnSkipOption,
  futuresOption,
  logLevelOption,
  noFailOnSkipOption,
  outOption,
  seedOrNext,
  shrinkOption,
  strategyOption,
  usualSeed,
  workersOption,
} from "../options.ts";
import { reporterDoc } from "./destinations.ts";

export interface RunFlags {
  readonly seed: number;
  readonly runs?: number;
  readonly time?: number;
  readonly slice?: boolean;
  readonly bail?: boolean;
  readonly workers: number;
  readonly grep?: string;
  readonly case?: string;
  readonly reporter: readonly string[];
  readonly out: string;
  readonly shrink: Shrinking;
  readonly explain?: boolean;
  readonly futures?: number;
  readonly checkDeterminism?: boolean;
  readonly baseline?: string;
  readonly updateBaseline?: boolean;
  readonly lastFailed?: boolean;
  readonly failedFirst?: boolean;
  readonly changed?: string | true;
  readonly only?: readonly string[];
  /** The full names of the scenarios that the shards selected. */
  readonly chosen?: readonly string[];
  readonly logLevel?: LogLevel;
  readonly verbose?: boolean;
  readonly watch?: boolean;
  readonly retries?: string | true;
  readonly shard?: string;
  readonly queue?: string;
  readonly queueTimeout?: number;
  readonly ledger?: string;
  readonly save?: boolean;
  readonly suggest?: boolean;
  readonly resume?: boolean;
  readonly live?: boolean;
  readonly failOnSkip?: boolean;
  readonly strategy?: StrategyName;
  /** The results of shards. They are combined instead of running the seeds. */
  readonly merged?: MergeResult;
  /** At this value of `performance.now()`, the command ends as after an interrupt. */
  readonly deadlineMs?: number;
}

const examples = `
Examples:
  seedquake run                                             every scenario in scenarios/
  seedquake run scenarios/live/redis                        the installed Redis under simulated power cuts
  seedquake run scenarios/go/etcd/etcd.yaml --bail          etcd, until the first failure
  seedquake run scenarios/raft-harsh.yaml --runs 500        a protocol, with 500 seeds
  seedquake run scenarios/mutants --grep raft --seed random
  seedquake run scenarios --time 10m --bail --reporter dots junit:out/junit.xml
  seedquake run --changed origin/main --baseline scenarios/baseline.json
  seedquake run --watch --grep raft
  seedquake run scenarios --runs 100000 --shard 2/8 --out part2
  seedquake run --queue redis://host:6379 --time 8h`;

export function addRunFlags(command: Command): Command {
  addSelectionFlags(command);
  addOtherFlags(command);
  addIsolationFlag(command);
  return command.addHelpText("after", examples);
}

/** These flags choose the scenarios and their seeds. */
function addSelectionFlags(command: Command): void {
  command
    .addOption(
      new Option(
        "--seed <n>",
        "the first seed; `random` picks one at random, `next` continues after the seeds that were run before",
      )
        .argParser(seedOrNext)
        .default(usualSeed),
    )
    .addOption(new Option("--runs <n>", "the number of runs for each scenario, instead of its own").argParser(count(1)))
    .addOption(new Option("--time <duration>", "search and start runs for this long, e.g. 60s").argParser(duration))
    .addOption(
      new Option(
        "--slice",
        "do a tenth of each scenario's runs, and continue only where the expected result has not been reached yet",
      ).conflicts(["time", "shard", "queue", "resume"]),
    )
    .option("--bail", "stop at the first scenario with an unexpected result, at its lowest failing seed")
    .addOption(workersOption())
    .addOption(strategyOption())
    .addOption(caseOption())
    .option("--grep <text>", "only scenarios whose name (name.case) contains this text")
    .option("--last-failed", "only scenarios that failed last time, or all if none did")
    .option("--failed-first", "run all scenarios, starting with those that failed last time")
    .option("--changed [ref]", "only scenarios affected by changes since the last commit, or since the branch started from ref")
    .addOption(new Option("--only <file>").argParser((file, others: readonly string[] = []) => [...others, file]).hideHelp());
}

function addOtherFlags(command: Command): void {
  command
    .addOption(new Option("--reporter <name...>", reporterDoc).default(["console"]))
    .option("--baseline <file>", "a file with known failures, which do not fail the run, e.g. scenarios/baseline.json")
    .option("--update-baseline", "replace the contents of the baseline with the current failures")
    .addOption(failOnSkipOption())
    .addOption(noFailOnSkipOption())
    .addOption(new Option("--retries [n]").hideHelp())
    .option("--watch", "watch the files and run the affected scenarios after every change")
    .addOption(logLevelOption("the lowest level that run.log contains"))
    .option(
      "--verbose",
      "also print the servers' output in the first run, faults, responses, goals, latencies, and how each expected failure was found",
    )
    .addOption(explainOption())
    .addOption(futuresOption())
    .addOption(outOption())
    .addOption(shrinkOption().default("first"))
    .option("--check-determinism", "run every seed twice and compare the digests")
    .option(
      "--shard <i/n>",
      "run only this machine's part of the seeds, e.g. 2/8; auto reads the part from the CI server. See merge",
    )
    .option(
      "--queue <url>",
      "distribute the runs to workers through this Redis or Valkey server, e.g. redis://host:6379. See worker",
    )
    .addOption(
      new Option(
        "--queue-timeout <duration>",
        "stop with an incomplete result if the queue or all workers are unavailable for this long (default: 10m)",
      ).argParser(duration),
    )
    .option("--suggest", "after a scenario has passed, print invariants that held in all its runs and in fresh ones")
    .option(
      "--save",
      "save failures in scenarios/regressions/, which are run first from then on; also save those of an earlier version again",
    )
    .option("--ledger <file>", "the file that records which seeds were run (default: ledger.jsonl in the reports folder)")
    .option("--live", "run apps on real processes, and include the scenarios of a folder that need them")
    .option("--resume", "continue an interrupted run from the journal in the reports folder");
}
