/** seedquake trend: writes the figures of the last run as this commit's line in a file, and compares them with the line before. */

import { updateFile } from "../../project/write-file.ts";
import { readTrend, trendDifferences, trendLine, trendText, withLine } from "../../report/studies/trend.ts";
import { countOf } from "../../text/count.ts";
import type { Add } from "../command.ts";
import { outOption } from "../options.ts";
import { folderToRead } from "../reports-folder.ts";
import { headCommit } from "../run/git.ts";
import { lastSummary } from "../run/last-failed.ts";
import { exit, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";

interface TrendFlags {
  readonly file: string;
  readonly out: string;
}

export const add: Add = (cli, end) => {
  cli
    .command("trend")
    .description("record the figures of this commit, and compare them with the last one")
    .option("--file <path>", "a file with one JSON object for each commit", "trend.jsonl")
    .addOption(outOption())
    .addHelpText("after", "\nExamples:\n  seedquake run && seedquake trend\n  seedquake trend --file ci/trend.jsonl")
    .action((flags: TrendFlags) => end(trend(flags)));
};

function trend({ file, out: folder }: TrendFlags): number {
  const reports = folderToRead(folder);
  const summary = lastSummary(reports);
  if (summary === undefined)
    throw new UsageError(
      `seedquake trend: expected ${reports}/summary.json, found none; run \`seedquake run\` first`,
      "no-report",
    );
  if (summary.interrupted)
    throw new UsageError(
      `seedquake trend: the run in ${reports}/summary.json was interrupted; run \`seedquake run\` again`,
      "no-report",
    );
  const commit = headCommit(process.cwd(), file);
  const line = trendLine(summary, commit);
  let added = withLine([], line);
  updateFile(file, (text) => {
    if (text !== undefined) added = withLine(readTrend(text, file), line);
    return trendText(added.lines);
  });
  const { lines, before } = added;
  const which = `${commit.hash.slice(0, 12)}${commit.dirty ? ", with uncommitted changes" : ""}`;
  out(`${file}: ${countOf(lines.length, "commit")}, this one ${which}`);
  if (before === undefined) out("this is the first line, so there is nothing to compare with");
  else {
    out(`since ${before.commit.slice(0, 12)} (${before.subject}):`);
    for (const difference of trendDifferences(before, line)) out(`  ${difference}`);
  }
  return exit.asExpected;
}
