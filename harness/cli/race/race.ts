/** seedquake race: finds races with the tests that a project already has, and writes the reports. */

import { existsSync } from "node:fs";
import { InvalidArgumentError, Option } from "commander";
import { inFolder } from "../../report/index.ts";
import { posixQuote } from "../../report/words/names.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { Add } from "../command.ts";
import { addIsolationFlag } from "../consent.ts";
import { duration, outOption } from "../options.ts";
import { folderToWrite } from "../reports-folder.ts";
import { reporterDoc } from "../run/destinations.ts";
import { readShard } from "../run/shard.ts";
import { UsageError } from "../usage.ts";
import { bailOf } from "./baseline.ts";
import { commandLineOf } from "./campaign.ts";
import {
  type AllowableCode,
  allowableCodes,
  hostProblem,
  type Invocation,
  type LesserSeverity,
  lesserSeverities,
  variableProblem,
} from "./flags.ts";
import { checkPlatform, chooseIsolation } from "./isolation.ts";
import { withMissedRaces } from "./observed.ts";
import { raceSetting } from "./outcome.ts";
import { readSavedRaces } from "./race-file.ts";
import { RaceReports, type ReportFlags } from "./reports.ts";
import { runTests } from "./run-tests.ts";
import { RaceSecrets } from "./secrets.ts";
import { removeShardFile, writeShardFile } from "./shards.ts";

interface RaceFlags extends ReportFlags {
  readonly setup?: string;
  readonly start?: string;
  readonly host?: readonly string[];
  readonly env?: readonly string[];
  readonly skip?: readonly string[];
  readonly ignore?: readonly string[];
  readonly failOn?: readonly LesserSeverity[];
  readonly allow?: readonly AllowableCode[];
  readonly time?: number;
}

const emptyProblem = (text: string): string | undefined => (text.trim() === "" ? "expected a value, found none" : undefined);

function notAmong(names: readonly string[], what: string): typeof emptyProblem {
  return (text) => (names.includes(text) ? undefined : `there is no such ${what}; ${didYouMean(text, names)}`);
}

function repeatable(flags: string, doc: string, problemOf = emptyProblem): Option {
  return new Option(flags, `${doc} (repeatable)`).argParser((text, earlier: readonly string[] = []) => {
    const problem = problemOf(text);
    if (problem !== undefined) throw new InvalidArgumentError(problem);
    return [...earlier, text];
  });
}

export const add: Add = (cli, end) => {
  const added = cli
    .command("race")
    .description("find races with the integration tests that a project already has")
    .usage("[options] -- <test command>")
    .argument("[command...]", "the command that runs the tests, after --")
    .option("--setup <command>", "a shell command to run before the tests, such as the migrations")
    .option("--start <command>", "starts the server, for Node.js tests that run inside a transaction (default: npm start)")
    .addOption(
      repeatable("--host <kind=host[:port]>", "another address of a database, e.g. postgres=db:5433 or redis=:6380", hostProblem),
    )
    .addOption(
      repeatable("--env <NAME=value>", "an environment variable, with placeholders such as {postgres.url}", variableProblem),
    )
    .addOption(repeatable("--skip <route>", "a route that is not raced; * stands for any text"))
    .addOption(repeatable("--ignore <name>", "a table or column that is not compared"))
    .addOption(
      repeatable("--fail-on <class>", "also fail on extra-rows or status-differences", notAmong(lesserSeverities, "class")),
    )
    .addOption(repeatable("--allow <code>", "accept an observation, such as server-errors", notAmong(allowableCodes, "code")))
    .addOption(new Option("--time <duration>", "stop after this long, e.g. 10m").argParser(duration))
    .option("--shard <i/n>", "race only this share of the test files, e.g. 2/4, or auto; `merge` joins the results")
    .option("--bail", "stop at the first finding that fails")
    .addOption(new Option("--reporter <name...>", reporterDoc).default(["console"]))
    .option("--baseline <file>", "a file with known findings, which do not fail the run, e.g. scenarios/baseline.json")
    .option("--update-baseline", "write the current findings into the baseline")
    .option("--save", "save findings in scenarios/regressions/, which are tried in every run from then on")
    .addOption(outOption())
    .option("--verbose", "list every route, test and note")
    .addHelpText(
      "after",
      `
Examples:
  seedquake race -- npm test
  seedquake race --setup "alembic upgrade head" -- pytest tests/api
  seedquake race --no-isolation --env 'APP_DB_URL={postgres.url}' -- npx vitest run
  seedquake race --baseline scenarios/baseline.json --fail-on extra-rows -- npm test`,
    )
    .action(async (command: string[], flags: RaceFlags) => end(await race(invocationOf(command, flags), flags)));
  addIsolationFlag(added);
};

/** @throws UsageError for a command that cannot be started as it is */
function invocationOf(command: readonly string[], flags: RaceFlags): Invocation {
  const [program = ""] = command;
  if (program === "")
    throw new UsageError(
      "expected the test command after --, found none; for example: seedquake race -- npm test",
      "test-command",
    );
  if (/^\w+=/.test(program))
    throw new UsageError(
      `${program.split("=")[0]}: expected a program after --, found a variable; set it with --env`,
      "test-command",
    );
  if (/\s/.test(program) && !existsSync(program))
    throw new UsageError(
      `"${program}": expected a program and its arguments as separate words; remove the quotes, or write -- sh -c ${posixQuote(program)}`,
      "test-command",
    );
  const { setup, start, host: hosts = [], env = [], skip = [], ignore = [], failOn = [], allow } = flags;
  if (failOn.includes("server-errors") && allow?.includes("server-errors") === true)
    throw new UsageError("server-errors is under both --fail-on and --allow; remove one of them", "command-line");
  return { command, setup, start, hosts, env, skip, ignore, failOn, ...(allow && { allow }) };
}

async function race(typed: Invocation, flags: RaceFlags): Promise<number> {
  checkPlatform();
  const secrets = new RaceSecrets(typed);
  const invocation = secrets.stored;
  const shard = flags.shard === undefined ? undefined : readShard(flags.shard, process.env);
  const consent = await chooseIsolation(invocation);
  const reports = new RaceReports(flags);
  const saved = readSavedRaces();
  const logs = folderToWrite(reports.folder, shard === undefined ? ["logs"] : ["logs", "raceShard"]);
  const log = inFolder(raceSetting(logs).out, "tests.log");
  removeShardFile(logs);
  reports.note(`running ${commandLineOf(invocation)}, with its output in ${log}`);
  const bail = flags.bail === true ? bailOf(reports.baselineEntries) : undefined;
  const search = { saved: saved.map((one) => one.race), isReplay: false, timeMs: flags.time, bail, shard, consent };
  const { result, wallMs } = await runTests(typed, secrets, search, log);
  if (shard === undefined) return reports.write(invocation, withMissedRaces(result, secrets.savedAsReported(saved)), wallMs, log);
  writeShardFile(logs, { shard, invocation, result, wallMs });
  const note = `this is shard ${shard.index} of ${shard.of}; \`seedquake merge\` gives the verdict of all shards`;
  return reports.write(invocation, { ...result, notes: [note, ...result.notes] }, wallMs, log);
}
