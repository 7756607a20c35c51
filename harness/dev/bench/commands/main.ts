/** How long the commands of an edit-and-run loop take as whole processes, with warm caches. `--against <checkout>` compares two versions. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { globSync } from "tinyglobby";
import { row } from "../common.ts";

const turns = 5;
const payments = "scenarios/apps/payments";

/** Runs the command line of a checkout in that checkout, and returns the time in seconds. @throws Error unless it ends as expected */
function timed(checkout: string, args: readonly string[]): number {
  const start = performance.now();
  const { status, stderr } = spawnSync(process.execPath, ["dist/harness/cli.js", ...args], { cwd: checkout, encoding: "utf8" });
  if (status !== 0) throw new Error(`${args.join(" ")} ended with status ${status} in ${checkout}: ${stderr}`);
  return (performance.now() - start) / 1_000;
}

/** The commands by their names. Their reports go to `out`. */
function commandsOf(checkout: string, out: string): Readonly<Record<string, readonly string[]>> {
  timed(checkout, ["run", payments, "--case", "charged-twice", "--out", join(out, "found")]);
  const [counterexample] = globSync("**/counterexample.yaml", { cwd: join(out, "found"), absolute: true });
  const reports = ["--out", join(out, "reports")];
  return {
    "one run of an app on PostgreSQL": ["run", payments, "--case", "same-id", "--runs", "1", ...reports],
    "replay of its shrunk counterexample": ["replay", counterexample!, ...reports],
  };
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

/** `other`: a built checkout of another version, whose commands take turns with ours. */
function commands(other?: string): void {
  console.log(`\ncommands: a whole process, by the clock, median of ${turns}`);
  const folder = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
  const checkouts = [fileURLToPath(new URL("../../../../..", import.meta.url)), ...(other === undefined ? [] : [resolve(other)])];
  const all = checkouts.map((checkout, i) => commandsOf(checkout, join(folder, `${i}`)));
  for (const name of Object.keys(all[0]!)) {
    const turn = (): number[] => checkouts.map((checkout, i) => timed(checkout, all[i]![name]!));
    // The first turn fills the caches.
    const times = Array.from({ length: turns + 1 }, turn).slice(1);
    const [ours = 0, theirs] = checkouts.map((_, i) => median(times.map((one) => one[i]!)));
    row(
      `  ${name}`,
      `${ours.toFixed(2)} s`,
      theirs === undefined ? "" : `${(ours / theirs).toFixed(2)} of the other's ${theirs.toFixed(2)} s`,
    );
  }
  rmSync(folder, { recursive: true });
}

commands(parseArgs({ options: { against: { type: "string" } } }).values.against);
