/**
 * The runs per CPU second of libraries in devices and in pages, the library's share of that time, and the time to shrink the failure of MQTT.js.
 * Each figure is that of a whole command with one worker and warm caches. It installs from npm.
 *
 *   --against DIR   a built checkout of another version, whose commands take turns with ours
 *   --node FILE     another binary of Node.js, with which our commands are timed as well
 *   --part NAME     a name in set-ups.ts, shares or shrink; may be repeated (default: all). `shares` applies to the chosen libraries
 *   --turns N       how often each command is timed; the median counts (default 1)
 *   --folder DIR    keeps the installed packages and the profiles there
 */

import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { globSync } from "tinyglobby";
import { row } from "../common.ts";
import { type TimedCommand, timeRun } from "../timed-command.ts";
import { install, type SetUp, setUps } from "./set-ups.ts";
import { owners, sharesOf } from "./shares.ts";

const { values } = parseArgs({
  options: {
    against: { type: "string" },
    node: { type: "string" },
    part: { type: "string", multiple: true, default: [...Object.keys(setUps), "shares", "shrink"] },
    turns: { type: "string", default: "1" },
    folder: { type: "string" },
  },
});
const checkouts = [".", ...(values.against === undefined ? [] : [values.against])];
const median = (numbers: readonly number[]): number => numbers.toSorted((a, b) => a - b)[numbers.length >> 1]!;

/** @throws Error unless the command has this exit status */
function run(project: string, checkout: string, args: readonly string[], status: number, node?: string[]): TimedCommand {
  rmSync(join(project, "reports"), { recursive: true, force: true });
  const timed = timeRun(project, args, [], checkout, node);
  if (timed.status !== status)
    throw new Error(`${args.join(" ")} ended with status ${timed.status} in ${checkout}: ${timed.output}`);
  return timed;
}

/** The CPU seconds of each checkout. */
function inTurns(time: (checkout: string) => number): number[] {
  const turns = Array.from({ length: Number(values.turns) }, () => checkouts.map(time));
  return checkouts.map((_, i) => median(turns.map((turn) => turn[i]!)));
}

function measureRuns(project: string, { title, scenario, runs }: SetUp): void {
  const args = (count: number): string[] => [...scenario, "--runs", String(count), "--shrink", "none"];
  // Fills the caches. A single run may leave a kind of fault untested, so its status does not matter.
  for (const checkout of checkouts) timeRun(project, args(1), [], checkout);
  const [ours, theirs] = inTurns((checkout) => run(project, checkout, args(runs), 0).cpuSeconds).map((seconds) => runs / seconds);
  const compared = theirs === undefined ? "" : `${(ours! / theirs).toFixed(2)} times the other's ${theirs.toFixed(1)}`;
  row(`${title}, ${runs} runs, per CPU second`, ours!.toFixed(1), compared);
  if (values.node !== undefined) {
    const node = [realpathSync(values.node)];
    timeRun(project, args(1), [], ".", node);
    const turns = Array.from({ length: Number(values.turns) }, () => run(project, ".", args(runs), 0, node).cpuSeconds);
    const speed = runs / median(turns);
    row("  with the other Node.js", speed.toFixed(1), theirs === undefined ? "" : `${(speed / theirs).toFixed(2)} times`);
  }
  if (!values.part.includes("shares")) return;
  const profiles = join(project, ".profiles");
  rmSync(profiles, { recursive: true, force: true });
  run(project, ".", args(runs), 0, [process.execPath, "--cpu-prof", "--cpu-prof-dir", profiles]);
  const shares = sharesOf(profiles, project);
  for (const owner of owners) row(`  share of ${owner}`, `${Math.round(100 * shares[owner])}%`);
}

/** All checkouts shrink the same failure, which the last one has found, since an earlier version cannot read a later one's files. */
function measureShrinking(project: string): void {
  run(project, checkouts.at(-1)!, ["general.yaml", "--bail", "--shrink", "none", "--out", ".found"], 1);
  const [found] = globSync(".found/**/counterexample.yaml", { cwd: project, dot: true });
  const sizes = new Map<string, string>();
  const [ours, theirs] = inTurns((checkout) => {
    const { cpuSeconds } = run(project, checkout, [found!], 1);
    const [{ shrinkRuns, after }] = JSON.parse(readFileSync(join(project, "reports/summary.json"), "utf8")).campaigns[0].failures;
    sizes.set(checkout, `${shrinkRuns} runs, to ${after.operations} operations and ${after.faults} faults`);
    return cpuSeconds;
  });
  row("MQTT.js, shrinking, CPU seconds", ours!.toFixed(1), sizes.get("."));
  if (theirs !== undefined) row("  the other", theirs.toFixed(1), sizes.get(values.against!));
  rmSync(join(project, ".found"), { recursive: true });
}

function libraries(): void {
  const wrong = values.part.find((part) => ![...Object.keys(setUps), "shares", "shrink"].includes(part));
  if (wrong !== undefined)
    throw new Error(`--part: expected ${Object.keys(setUps).join(", ")}, shares or shrink, found ${wrong}`);
  if (!(Number(values.turns) >= 1)) throw new Error(`--turns: expected a number from 1, found ${values.turns}`);
  if (values.folder !== undefined) mkdirSync(values.folder, { recursive: true });
  const folder = realpathSync(values.folder ?? mkdtempSync(join(tmpdir(), "seedquake-bench-")));
  const installed = (name: string): string => {
    install(name, join(folder, name));
    return join(folder, name);
  };
  try {
    for (const [name, setUp] of Object.entries(setUps)) if (values.part.includes(name)) measureRuns(installed(name), setUp);
    if (values.part.includes("shrink")) measureShrinking(installed("mqtt"));
  } finally {
    if (values.folder === undefined) rmSync(folder, { recursive: true });
  }
}

libraries();
