/** The file in which a shard of `race` leaves its result, and `merge` for such files. */

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Shard } from "../../campaign/journal/slices.ts";
import { readText } from "../../project/load.ts";
import { isForeign, raceShardName } from "../../report/own-files.ts";
import { writePage } from "../../report/write.ts";
import { notTested } from "../../text/notes.ts";
import { joinRuns } from "../../web/test-suites/joined-runs.ts";
import { problemOfShards } from "../../web/test-suites/problems.ts";
import { parseResult, type SuiteResult } from "../../web/test-suites/result.ts";
import { folderToRead } from "../reports-folder.ts";
import { UsageError } from "../usage.ts";
import type { Invocation } from "./flags.ts";
import { withMissedRaces } from "./observed.ts";
import { readSavedRaces } from "./race-file.ts";
import { RaceReports, type ReportFlags } from "./reports.ts";
import { RaceSecrets } from "./secrets.ts";

/** Incremented whenever `SuiteResult` changes. The file only passes from the shards to `merge`, which have the same version. */
const format = 2;

interface ShardFile {
  readonly shard: Shard;
  readonly invocation: Invocation;
  readonly result: SuiteResult;
  readonly wallMs: number;
}

export function writeShardFile(folder: string, contents: ShardFile): void {
  writePage(join(folder, raceShardName), `${JSON.stringify({ raceShard: format, ...contents })}\n`);
}

/** If this run breaks off, `merge` must not take the result of an earlier one for it. */
export function removeShardFile(folder: string): void {
  const file = join(folder, raceShardName);
  if (!isForeign(file)) rmSync(file, { force: true });
}

const refuse = (sentence: string): UsageError => new UsageError(sentence, "merge");

/**
 * The shard files that the arguments of `merge` name, themselves or by their folders. Undefined if they are shards of `run`.
 * @throws UsageError if only some of them are shards of `race`
 */
export function findShardFiles(paths: readonly string[]): string[] | undefined {
  const files = paths.map((path) =>
    path.endsWith(raceShardName) ? path : join(folderToRead(folderToRead(path), ["logs", "raceShard"]), raceShardName),
  );
  const isShard = (file: string): boolean => existsSync(file) && !isForeign(file);
  if (!files.some(isShard)) return undefined;
  for (const [i, path] of paths.entries()) {
    if (!isShard(files[i]!))
      throw refuse(
        `${path}: expected the ${raceShardName} of \`race --shard\`, as in the other folders, found none; run that shard again`,
      );
    if (existsSync(join(folderToRead(path), "journal.jsonl")))
      throw refuse(`${path} has results of both \`run\` and \`race\`; name its journal.jsonl or its ${raceShardName} instead`);
  }
  return files;
}

function readShardFile(file: string): ShardFile {
  const text = readText(file);
  try {
    const { raceShard, ...contents } = parseResult(text) as ShardFile & { readonly raceShard: number };
    if (raceShard === format && contents.shard.of > 0 && Array.isArray(contents.result.findings)) return contents;
  } catch {
    // It is reported below.
  }
  throw refuse(`${file}: expected the result of a shard, found a damaged file or one of another version; run that shard again`);
}

/** Returns the exit status. @throws UsageError unless the files are all shards of one command, each once */
export function mergeShards(files: readonly string[], flags: ReportFlags): number {
  const reports = new RaceReports(flags);
  const read = files.map(readShardFile);
  const { invocation, shard } = read[0]!;
  const commandOf = (one: ShardFile): string => JSON.stringify([one.invocation, one.shard.of]);
  const odd = read.findIndex((one) => commandOf(one) !== commandOf(read[0]!));
  if (odd >= 0)
    throw refuse(
      `${files[odd]}: expected the same command, options and number of shards as in ${files[0]}; run all shards alike`,
    );
  const shards = read.toSorted((a, b) => a.shard.index - b.shard.index);
  const indexes = shards.map((one) => one.shard.index);
  if (indexes.length !== shard.of || indexes.some((index, i) => index !== i + 1))
    throw refuse(
      `expected each of ${shard.of} shards once, found ${indexes.join(", ")}; give \`merge\` the folders of all shards`,
    );
  const results = shards.map(({ result }) => result);
  const joined = joinRuns(results);
  const result: SuiteResult = {
    ...joined,
    tests: {
      count: results.reduce((sum, { tests }) => sum + tests.count, 0),
      disturbed: results.flatMap(({ tests }) => tests.disturbed),
      failing: results.flatMap(({ tests }) => tests.failing),
      failsByItself: results.some(({ tests }) => tests.failsByItself),
    },
    problem: problemOfShards(results, joined.coverage),
    notes: [
      ...(shard.of > 1 ? [notTested("races between the requests of test files in different shards")] : []),
      ...new Set(results.flatMap(({ notes }) => notes)),
    ],
    isInterrupted: results.some(({ isInterrupted }) => isInterrupted),
  };
  const wallMs = Math.max(...shards.map((one) => one.wallMs));
  const saved = new RaceSecrets(invocation).savedAsReported(readSavedRaces());
  return reports.write(invocation, withMissedRaces(result, saved), wallMs, "the tests.log of each shard");
}
