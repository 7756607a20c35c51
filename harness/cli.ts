#!/usr/bin/env node

/** The command line: runs the command that was typed and returns the exit status. Each command is a file in cli/. */

import { realpathSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Command, CommanderError } from "commander";
import { startThreadEarly } from "./campaign/executors/threads.ts";
import type { Add } from "./cli/command.ts";
import { ourPackage } from "./cli/package.ts";
import { complain, exit, missingParts, paint, takeProblems } from "./cli/terminal.ts";
import { UsageError } from "./cli/usage.ts";
import { usageErrorOf } from "./cli/wrong-words.ts";
import { describeForeignError } from "./project/foreign-code.ts";
import { maskStream } from "./project/output-mask.ts";
import { writeStacks } from "./project/written-stacks.ts";
import { argument } from "./report/words/names.ts";
import { didYouMean } from "./text/suggest.ts";

type Commands = Readonly<Record<string, () => Promise<{ readonly add: Add }>>>;

/** In the order of the help, by purpose. Only the typed command is loaded, so that checking a history does not wait for the simulator. */
const groups: Readonly<Record<string, Commands>> = {
  "To start:": {
    tour: () => import("./cli/commands/tour.ts"),
    init: () => import("./cli/init/init.ts"),
  },
  "To find bugs:": {
    run: () => import("./cli/run/run.ts"),
    race: () => import("./cli/race/race.ts"),
    worker: () => import("./cli/commands/worker.ts"),
    merge: () => import("./cli/run/merge.ts"),
  },
  "To examine a failure:": {
    replay: () => import("./cli/replay/replay.ts"),
    open: () => import("./cli/commands/open.ts"),
    explain: () => import("./cli/commands/explain.ts"),
  },
  "To check recorded histories:": {
    check: () => import("./cli/check/check.ts"),
  },
  "To write scenarios:": {
    list: () => import("./cli/commands/list.ts"),
    show: () => import("./cli/commands/show.ts"),
    fmt: () => import("./cli/commands/fmt.ts"),
    record: () => import("./cli/record/record.ts"),
  },
  "To measure the tests:": {
    mutate: () => import("./cli/studies/mutate.ts"),
  },
};
/** Seldom needed, so the help only names them. */
const further: Commands = {
  diff: () => import("./cli/replay/diff.ts"),
  why: () => import("./cli/commands/why.ts"),
  points: () => import("./cli/commands/points.ts"),
  schema: () => import("./cli/commands/schema.ts"),
  mutants: () => import("./cli/studies/mutants.ts"),
  threshold: () => import("./cli/studies/threshold.ts"),
  trend: () => import("./cli/studies/trend.ts"),
};
const commands = Object.assign({}, ...Object.values(groups), further) as Commands;

/** `help run` is `run --help`. @throws UsageError for a command that does not exist */
function normalized(args: readonly string[]): readonly string[] {
  // Word processors and chats turn two hyphens into a dash.
  const dashed = args.find((word) => /^[\u2010-\u2015\u2212]+[a-z]/.test(word));
  if (dashed !== undefined)
    throw new UsageError(
      `${dashed}: this option begins with a typographic dash; write ${dashed.replace(/^[^a-z]+/, "--")}`,
      "command-line",
    );
  const [first, ...others] = args;
  const name = first === "help" ? others.find((word) => !word.startsWith("-")) : first;
  if (name === undefined || name.startsWith("-")) return first === "help" ? ["--help"] : args;
  if (Object.hasOwn(commands, name)) return first === "help" ? [name, "--help"] : args;
  const hint = /[/\\]|\.ya?ml$/.test(name)
    ? `write \`seedquake run ${argument(name)}\``
    : didYouMean(name, Object.keys(commands));
  throw new UsageError(`there is no command "${name}"; ${hint}`, "command-line");
}

function nameWithArguments(command: Command): string {
  const all = command.registeredArguments.map((argument) => {
    const name = `${argument.name()}${argument.variadic ? "..." : ""}`;
    return argument.required ? ` <${name}>` : ` [${name}]`;
  });
  return `${command.name()}${all.join("")}`;
}

async function program(typed: string | undefined, end: (status: number) => void): Promise<Command> {
  const cli = new Command("seedquake")
    .description(
      `${ourPackage.description} They run on a simulated network, disk and clock, and each failure comes with a command that repeats it. It also finds races in web back ends.`,
    )
    .addHelpText(
      "after",
      `\nFurther commands: ${Object.keys(further).join(", ")}.\n\n\`seedquake <command> --help\` shows options and examples. Start with \`seedquake tour\`.\nTo test your own server, run \`seedquake init --app <executable>\`.`,
    )
    .helpCommand(false)
    .version(ourPackage.version)
    .exitOverride()
    .configureHelp({ showGlobalOptions: false, subcommandTerm: nameWithArguments })
    // Errors are printed with all others, in `run`.
    .configureOutput({ outputError: () => {} });
  if (typed === "--version" || typed === "-V") return cli;
  // Before any protocol is loaded, so that reports name the lines of its source.
  writeStacks();
  if (typed !== undefined && Object.hasOwn(commands, typed)) (await commands[typed]!()).add(cli, end);
  if (typed !== undefined && typed !== "--help" && typed !== "-h") return cli;
  for (const [purpose, members] of Object.entries(groups)) {
    cli.commandsGroup(purpose);
    for (const load of Object.values(members)) (await load()).add(cli, end);
  }
  return cli;
}

/** More codes would hide the first. */
const maxCodes = 3;

/** Prints which explanations match the problems that were reported. Not with --json, where a program reads the output. */
function offerExplanations(status: number, args: readonly string[]): void {
  const problems = takeProblems();
  if (status === exit.asExpected || problems.length === 0 || args.includes("--json") || args[0] === "explain") return;
  const codes = [...new Set(problems)].slice(0, maxCodes);
  const line = `what this means: seedquake explain ${codes.join(" ")}`;
  complain(process.stderr.isTTY ? paint("dim", line) : line);
}

/** Runs a command line; returns the exit status. */
export async function main(args: readonly string[]): Promise<number> {
  const status = withReports(await run(args));
  offerExplanations(status, args);
  return status;
}

/** When part of a report could not be written, the exit status says so, whatever the result of the runs. */
function withReports(status: number): number {
  const missing = missingParts.splice(0);
  if (missing.length === 0) return status;
  for (const { part, error } of missing) complain(`${part} could not be written: ${ownFault(error)}`, "own-fault");
  return status === exit.interrupted ? status : exit.ours;
}

function ownFault(error: unknown): string {
  return `internal error in seedquake: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`;
}

async function run(args: readonly string[]): Promise<number> {
  let status: number = exit.asExpected;
  try {
    const words = normalized(args);
    const cli = await program(words[0], (code) => {
      status = code;
    });
    await cli.parseAsync(words, { from: "user" });
    return status;
  } catch (error) {
    // The help and the version were printed.
    if (error instanceof CommanderError && (error.exitCode === 0 || error.code === "commander.help"))
      return error.exitCode === 0 ? exit.asExpected : exit.usage;
    const { complainAbout, isUserError } = await import("./cli/user-errors.ts");
    const plain =
      error instanceof CommanderError
        ? usageErrorOf(
            error,
            args.find((word) => Object.hasOwn(commands, word)),
          )
        : error;
    if (isUserError(plain)) {
      complainAbout(plain);
      return exit.usage;
    }
    const thrown = describeForeignError(error);
    if (thrown !== undefined) {
      complain(`your code threw ${thrown}`, "code-threw");
      return exit.usage;
    }
    complain(ownFault(error), "own-fault");
    return exit.ours;
  }
}

/** How long the process may stay after its command has ended. */
const lingerMs = 1_000;

/** Whether this command line will need a worker thread as soon as it has read its files. */
function usesWorkers([command = "", ...rest]: readonly string[]): boolean {
  return (
    ["run", "replay", "mutants", "mutate", "threshold"].includes(command) && !rest.includes("--help") && !rest.includes("-h")
  );
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  let hasLostOutput = false;
  for (const stream of [process.stdout, process.stderr]) {
    maskStream(stream);
    stream.on("error", (error: NodeJS.ErrnoException) => {
      // The reader of a pipe may stop early (`seedquake replay ... | head`). That is not an error.
      if (error.code === "EPIPE" || hasLostOutput) return;
      hasLostOutput = true;
      if (stream === process.stdout) complain(`cannot write to standard output: ${error.message}`);
    });
  }
  if (usesWorkers(process.argv.slice(2))) startThreadEarly();
  // The user's code may call process.exit(0) from a timer, or leave Node nothing to wait for. Neither is a pass.
  let hasResult = false;
  process.on("exit", (status) => {
    if (hasLostOutput && status !== exit.interrupted && status !== exit.ours) process.exitCode = exit.usage;
    if (hasResult || status !== exit.asExpected) return;
    complain("the process ended before seedquake had a result; look for process.exit in the files that the command names");
    process.exitCode = exit.usage;
  });
  // No `await` here: the bundle has modules that Node can load at once.
  void main(process.argv.slice(2)).then((status) => {
    hasResult = true;
    process.exitCode = status;
    // A timer or a server that the user's files have started must not keep the command from ending.
    setTimeout(() => process.stdout.write("", () => process.stderr.write("", () => process.exit())), lingerMs).unref();
  });
}
