/** seedquake merge: combines the results of several shards into the report that a single machine would have written. */

import { Option } from "commander";
import { readJournal } from "../../campaign/journal/journal.ts";
import { mergeJournals } from "../../campaign/journal/merge.ts";
import type { Shrinking } from "../../campaign/shrink-failures.ts";
import type { StrategyName } from "../../scenario/index.ts";
import { countOf } from "../../text/count.ts";
import type { Add } from "../command.ts";
import { addIsolationFlag } from "../consent.ts";
import { failOnSkipOption, noFailOnSkipOption, outOption, shrinkOption, workersOption } from "../options.ts";
import { folderToRead } from "../reports-folder.ts";
import { out } from "../terminal.ts";
import { reporterDoc } from "./destinations.ts";

interface MergeFlags {
  readonly out: string;
  readonly reporter: readonly string[];
  readonly baseline?: string;
  readonly failOnSkip?: boolean;
  readonly shrink?: Shrinking;
  readonly workers: number;
}

export const add: Add = (cli, end) => {
  const command = cli
    .command("merge")
    .description("combine the reports of several shards into one")
    .argument("<folders...>", "the reports folders of all shards, or their journals")
    .addOption(new Option("--reporter <name...>", reporterDoc).default(["console"]))
    .option("--baseline <file>", "a file with known failures, which do not fail the run, e.g. scenarios/baseline.json")
    .addOption(failOnSkipOption())
    .addOption(noFailOnSkipOption())
    .addOption(shrinkOption("which failing seeds are shrunk (default: as in the shards, or first if they shrank none)"))
    .addOption(outOption())
    .addOption(workersOption())
    .addHelpText(
      "after",
      `
Run it in the same folder with the same scenarios. Failures are shrunk here, so the shards
can skip that (--shrink none).

Examples:
  seedquake run scenarios --shard 1/2 --out part1     (and 2/2 --out part2, elsewhere)
  seedquake race --shard 1/2 --out part1 -- npm test  (or the shards of race)
  seedquake merge part1 part2`,
    )
    .action(async (folders: string[], flags: MergeFlags) => end(await merge(folders, flags)));
  addIsolationFlag(command);
};

async function merge(folders: string[], flags: MergeFlags): Promise<number> {
  const { findShardFiles, mergeShards } = await import("../race/shards.ts");
  const raceShards = findShardFiles(folders);
  if (raceShards !== undefined) return mergeShards(raceShards, flags);
  const { run } = await import("./run.ts");
  const merged = mergeJournals(folders.map((folder) => folderToRead(folder)).map(readJournal));
  const { asked } = merged;
  if (flags.reporter.includes("console")) out(countOf(folders.length, "journal"));
  return run([...asked.paths], {
    seed: asked.baseSeed,
    bail: asked.bail,
    workers: flags.workers,
    reporter: flags.reporter,
    out: flags.out,
    // Shards that make nothing small leave it to this one.
    shrink: flags.shrink ?? (asked.shrink === "all" ? "all" : "first"),
    checkDeterminism: asked.twice,
    failOnSkip: flags.failOnSkip !== false,
    merged,
    ...(asked.case === undefined ? {} : { case: asked.case }),
    ...(asked.grep === undefined ? {} : { grep: asked.grep }),
    ...(asked.runs === undefined ? {} : { runs: asked.runs }),
    ...(asked.timed ? { time: 1 } : {}),
    ...(asked.chosen === undefined ? {} : { chosen: asked.chosen }),
    ...(asked.futures === undefined ? {} : { futures: asked.futures }),
    ...(asked.strategy === undefined ? {} : { strategy: asked.strategy as StrategyName }),
    ...(flags.baseline === undefined ? {} : { baseline: flags.baseline }),
  });
}
