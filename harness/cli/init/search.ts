/** The short search with which `init` ends. It has a deadline, and leaves shrinking to `run`. */

import { Command } from "commander";
import { formatUs } from "../../text/units.ts";
import { exit, out } from "../terminal.ts";
import { estimateTable, finishedRunsIn, type Table } from "./table-time.ts";

export interface Search {
  /** The scenario, from the project's folder, and the options with which to run it. */
  readonly args: readonly string[];
  /** Set if a run may take minutes, so that it is abandoned when the time is up. */
  readonly hasLongRuns?: true;
  /** It is set if the search consists of the standard disruptions. */
  readonly table?: Table;
}

const defaultMs = 60_000;

const inWords = (ms: number): string => (ms === defaultMs ? "a minute" : formatUs(ms * 1_000));

/** The arguments of the command, its time limit in ms, and the words that announce that. */
function commandOf({ args, hasLongRuns }: Search, timeMs: number) {
  const common = ["run", ...args, "--bail", "--shrink", "none"];
  if (hasLongRuns) return { args: common, limitMs: timeMs, duration: `up to ${inWords(timeMs)}` };
  // A search for races confirms its findings after its time.
  return {
    args: [...common, "--time", formatUs(timeMs * 1_000)],
    limitMs: timeMs + defaultMs,
    duration: `${inWords(timeMs)}, plus at most ${inWords(defaultMs)} to finish`,
  };
}

/** Runs a scenario until its first failure. Returns the exit status of `run`. */
export async function searchBriefly(project: string, search: Search, timeMs = defaultMs): Promise<number> {
  const { args, limitMs, duration } = commandOf(search, timeMs);
  const deadlineMs = performance.now() + limitMs;
  out(`\nsearching for ${duration}: seedquake ${args.join(" ")}`);
  const [cli, before] = [new Command(), process.cwd()];
  let status: number = exit.asExpected;
  (await import("../run/run.ts")).add(cli, (own) => {
    status = own;
  });
  cli.commands[0]!.setOptionValue("deadlineMs", deadlineMs);
  // Reports and counterexamples name files from the project's folder.
  process.chdir(project);
  await cli.parseAsync(args, { from: "user" }).finally(() => process.chdir(before));
  if (performance.now() < deadlineMs) return status;
  out("the time of `init` is up; the command below has no limit");
  const estimate = search.table && estimateTable(search.table, finishedRunsIn(project), limitMs);
  if (estimate !== undefined && status !== exit.violation) out(estimate);
  return status;
}
