/**
 * npm run bench -- api [wrong|fixed|correct] [names]: what as-if-serial finds in twelve small projects with only the files that `init` writes,
 * and whether their corrected twins and other correct apps hold. Installs the projects' packages. SEEDQUAKE_SEEDS: the seeds of
 * each case that must hold (50).
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { correct, writeApp } from "../../../web/races/testing/apps.ts";
import { correctWithDatabase } from "../../../web/races/testing/database-apps.ts";
import { initialised, tryProject } from "../../../web/races/testing/projects.ts";
import { usual } from "../../../web/races/testing/usual-apps.ts";
import { type BuggyApp, bugs, installPackages } from "../../testing/fixtures/buggy-apps/projects.ts";

const [only, ...names] = process.argv.slice(2);
const seeds = Number(process.env["SEEDQUAKE_SEEDS"] ?? 50);
const isAsked = (kind: string, name: string): boolean => (only ?? kind) === kind && (names.length === 0 || names.includes(name));
const root = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
process.on("exit", () => rmSync(root, { recursive: true, force: true }));
installPackages(root);
process.env["SEEDQUAKE_CACHE"] = join(root, "cache");

async function report(name: string, scenario: string, isWrong: boolean): Promise<void> {
  // The trial run of `init` has made the search already, and its time must count.
  rmSync(join(root, "cache", "results"), { recursive: true, force: true });
  const { runs, cpuSeconds, failed } = await tryProject(scenario, isWrong ? { cpuSeconds: 60 } : { seeds });
  const verdict = failed === undefined ? (isWrong ? "MISSED" : "holds") : isWrong ? "found" : "FAILS";
  console.log(
    `${name.padEnd(44)} ${verdict.padEnd(6)} ${String(runs).padStart(4)} runs ${cpuSeconds.toFixed(1).padStart(5)} s  ${failed ?? ""}`,
  );
  if (!isWrong && failed !== undefined) process.exitCode = 1;
}

for (const twin of ["wrong", "fixed"] as const) {
  for (const name of Object.keys(bugs) as BuggyApp[])
    if (isAsked(twin, name)) await report(`${name} (${twin})`, await initialised(name, twin, root), twin === "wrong");
}
for (const [name, app] of Object.entries({ ...correct, ...usual, ...correctWithDatabase }))
  if (isAsked("correct", name)) await report(name, writeApp(mkdtempSync(join(root, "app-")), app), false);
