/** seedquake fmt: formats scenario files. */

import { readText } from "../../project/load.ts";
import { writeUserFile } from "../../project/write-file.ts";
import { argument } from "../../report/words/names.ts";
import { formatScenario } from "../../scenario/index.ts";
import { withLf } from "../../text/line-ends.ts";
import type { Add } from "../command.ts";
import { openScenarios } from "../open-scenario.ts";
import { exit, out } from "../terminal.ts";

export const add: Add = (cli, end) => {
  cli
    .command("fmt")
    .description("format scenario files")
    .argument("<paths...>", "files, folders or globs")
    .option("--check", "change nothing; exit with 1 if a file is not formatted")
    .addHelpText("after", "\nExamples:\n  seedquake fmt scenarios\n  seedquake fmt scenarios --check")
    .action((paths: string[], flags: { check?: boolean }) => end(fmt(paths, flags)));
};

function fmt(paths: string[], flags: { check?: boolean }): number {
  const changed = openScenarios(paths).files.filter((file) => {
    const text = readText(file);
    // A file keeps the line ends that git has given it.
    const tidy = formatScenario(withLf(text), file).replaceAll("\n", text.includes("\r\n") ? "\r\n" : "\n");
    if (tidy !== text && flags.check !== true) writeUserFile(file, tidy);
    return tidy !== text;
  });
  for (const file of changed)
    out(flags.check === true ? `${file}: not formatted; run \`seedquake fmt ${argument(file)}\`` : file);
  return flags.check === true && changed.length > 0 ? exit.violation : exit.asExpected;
}
