/** seedquake tour: shows within a minute what the product does, by running a few of its commands. */

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { Command } from "commander";
import { findExecutable } from "../../hosts/executables/files/locate.ts";
import { unsupportedPlatform } from "../../hosts/executables/limits.ts";
import { wrapped } from "../../report/words/wrap.ts";
import type { Add } from "../command.ts";
import { outOption } from "../options.ts";
import { packageFolder } from "../package.ts";
import { add as addReplay } from "../replay/replay.ts";
import { folderToRead } from "../reports-folder.ts";
import { lastSummary } from "../run/last-failed.ts";
import { add as addRun } from "../run/run.ts";
import { exit, out, paint, takeProblems } from "../terminal.ts";

export interface Stop {
  readonly title: string;
  /** One or two sentences for a first-time user. */
  readonly says: string;
  /** The command line, as a user types it in the folder with the scenarios. */
  readonly args: readonly string[];
  /** An executable without which it is left out. */
  readonly executable?: string;
}

const raft = "scenarios/raft-partitioned-leader.yaml";

/** `replay` also gets the seed at which the first stop has failed. */
export const stops: readonly Stop[] = [
  {
    title: "A bug in Raft violates linearizability",
    says: "Five servers replicate a key-value store, and a partition cuts off their leader with one client. This variant has a planted bug: the leader responds to reads without asking the others. seedquake tries one seed after another until a history is not linearizable, and shrinks that run.",
    args: ["run", raft, "--case", "reads-locally"],
  },
  {
    title: "The seed repeats the failure",
    says: "The seed decides every operation, delay and fault. This is the same run again, as it was before shrinking.",
    args: ["replay", raft, "--case", "reads-locally"],
  },
  {
    title: "Correct Raft passes",
    says: "The same scenario runs without the bug. A pass says what was tested.",
    args: ["run", raft, "--case", "right", "--runs", "40"],
  },
  {
    title: "A real server runs unchanged in the simulator",
    says: "This is the redis-server on your PATH, with a simulated disk, network and clock. It syncs its file once a second, so a power cut loses writes that it has acknowledged, as its documentation says.",
    args: ["run", "scenarios/live/redis", "--case", "every-second", "--futures", "1"],
    executable: "redis-server",
  },
];

export const add: Add = (cli, end) => {
  cli
    .command("tour")
    .description("show what seedquake does, within a minute")
    .addOption(outOption().default("reports/tour"))
    .addHelpText("after", "\nExamples:\n  seedquake tour")
    .action(async (flags: { readonly out: string }) => end(await tour(flags.out)));
};

const width = 96;

async function tour(folder: string): Promise<number> {
  // An installed package brings the scenarios along.
  const home = existsSync(stops[0]!.args[1]!) ? "" : `${relative(process.cwd(), fileURLToPath(packageFolder))}/`;
  let found: { readonly seed: number; readonly report: string } | undefined;
  for (const [i, { title, says, args, executable }] of stops.entries()) {
    const typed = args.map((word) => (word.startsWith("scenarios/") ? `${home}${word}` : word));
    if (args[0] === "replay") typed.push("--seed", `${found!.seed}`);
    out(paint("bold", `${i === 0 ? "" : "\n"}${i + 1}. ${title}`));
    for (const line of wrapped(says, "", "", width)) out(line);
    const why = executable === undefined ? undefined : whyNotHosted(executable);
    if (why !== undefined) {
      out(`\n${why}`);
      continue;
    }
    out(`\n${paint("cyan", `$ npx seedquake ${typed.join(" ")}`)}`);
    // These searches need so few runs that a second worker would only cost its start.
    const workers = args[0] === "run" ? ["--workers", "1"] : [];
    const status = await runCommand([...typed, ...workers, "--out", folder]);
    if (status !== exit.asExpected) return status;
    // They belong to the expected violations above.
    takeProblems();
    found ??= firstFailureIn(folderToRead(folder));
  }
  out(`\n${home}scenarios/README.md describes the other examples, and \`npx seedquake init\` starts your own.`);
  out(`Open the report of the Raft bug in a browser:\n\n    ${paint("cyan", found!.report)}`);
  return exit.asExpected;
}

/** Reads the result of a command that has found the violation that it expected. */
function firstFailureIn(folder: string): { readonly seed: number; readonly report: string } {
  const failure = lastSummary(folder)!.campaigns[0]!.failures[0]!;
  return { seed: failure.seed, report: join(failure.folder, "report.html") };
}

/** A sentence, if this computer cannot simulate the executable. */
export function whyNotHosted(executable: string): string | undefined {
  if (unsupportedPlatform() !== undefined) return "This part is skipped, because it needs Linux on x86-64.";
  if (findExecutable(executable, process.cwd()) !== undefined) return undefined;
  return `This part is skipped, because ${executable} is not installed. On Debian or Ubuntu, run: sudo apt-get install ${executable}`;
}

/** Runs a command line in this process; returns its exit status. */
async function runCommand(args: readonly string[]): Promise<number> {
  let status: number = exit.asExpected;
  const cli = new Command("seedquake").exitOverride();
  for (const add of [addRun, addReplay])
    add(cli, (code) => {
      status = code;
    });
  await cli.parseAsync(args, { from: "user" });
  return status;
}
