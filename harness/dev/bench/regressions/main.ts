/**
 * Saves a regression for each of 40 evenly spaced mutants, and counts how many still fail after
 * each edit of edits.ts, and how many pass once the bug is corrected.
 *
 *     --with <checkout>   another built version saves and runs the same counterexamples
 *     --offset <0..9>     another sample; default 0
 *     --keep <folder>     keeps the counterexamples, since shrinking takes most of the time
 */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import type { MutantJob } from "../../../campaign/studies/mutants.ts";
import type { Mutant } from "../../../protocol.ts";
import { type Catalogue, type Scenario, writeExplicit } from "../../../scenario/index.ts";
import { row } from "../common.ts";
import { catalogue, counterexampleOf, sampleOfMutants } from "../stories/sample.ts";
import { type Edit, edits, noEdit } from "./edits.ts";

const { values } = parseArgs({
  options: { with: { type: "string" }, offset: { type: "string" }, keep: { type: "string" } },
});
const sampleSize = 40;

const load = (path: string) => import(pathToFileURL(resolve(values.with ?? ".", "dist/harness", path)).href);
const language: typeof import("../../../scenario/index.ts") = await load("scenario/index.js");
const { runInProcess }: typeof import("../../../campaign/in-process.ts") = await load("campaign/in-process.js");
const { saveRegression }: typeof import("../../../cli/run/save.ts") = await load("cli/run/save.js");
const { prepare }: typeof import("../../../run/prepare.ts") = await load("run/prepare.js");
const { runOnce, runTraced }: typeof import("../../../run/simulate.ts") = await load("run/simulate.js");
const included: Catalogue = (await load("dev/bench/stories/sample.js")).catalogue;

/** The catalogue of a user whose protocol has this edit, and the mutant's bug or its correction. */
function project(job: MutantJob, code: "bug" | "corrected", edit: Edit): Catalogue {
  const protocol = included.protocols.find(({ name }) => name === job.protocol)!;
  const mutant = protocol.mutants.find(({ name }) => name === job.mutant.name)!;
  const { create, createClient }: Pick<Mutant, "create" | "createClient"> = code === "bug" ? mutant : protocol;
  return { ...included, protocols: [{ ...protocol, create: edit(create), ...(createClient && { createClient }) }] };
}

/** Saves the mutant's counterexample as `--save` does, and loads the suite. */
function regressionOf(job: MutantJob): readonly Scenario[] {
  const { mutant: _, ...found } = counterexampleOf(job, values.keep);
  const own = project(job, "bug", noEdit);
  const explicit = language.loadScenario(writeExplicit(found, catalogue), "found.yaml", own);
  const run = runTraced(prepare(explicit, own), explicit.explicit!.seed);
  const checkout = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
  process.chdir(folder);
  try {
    // Version 0.10.0 takes the goals instead of the run.
    const bug = { origin: job.scenario, violation: run.violation!, run, goals: run.goals, was: job.mutant.name };
    const { file, suite } = saveRegression("bug", explicit, bug, own);
    const [entry] = language.readSuite(readFileSync(suite, "utf8"), suite)!;
    const saved = language.loadScenario(readFileSync(file, "utf8"), file, own);
    return language.regressionScenarios(entry!, saved, suite, own);
  } finally {
    process.chdir(checkout);
    rmSync(folder, { recursive: true });
  }
}

/** "void": the failing run also fails without the bug, so the edit was not harmless. */
type Outcome = "fails" | "passes" | "stale" | "unknown" | "void";

function outcomeOf(regression: readonly Scenario[], own: Catalogue, control?: Catalogue): Outcome {
  let outcome: Outcome = "passes";
  for (const scenario of regression) {
    const { verdict, code, failures } = runInProcess(scenario, own, { shrinkBudget: 0 });
    if (verdict === "violation") {
      const twin = control && runOnce(prepare(scenario, control), failures[0]!.seed);
      return twin?.verdict === "invalid" ? "void" : "fails";
    }
    if (verdict !== "as expected") outcome = code === "stale" ? "stale" : "unknown";
  }
  return outcome;
}

function report(what: string, outcomes: readonly Outcome[], wanted: Outcome): void {
  const count = (outcome: Outcome): number => outcomes.filter((one) => one === outcome).length;
  const others = [...new Set(outcomes)].filter((one) => one !== wanted).map((one) => `${one}: ${count(one)}`);
  const total = outcomes.length - count("void");
  const share = `${((100 * count(wanted)) / total).toFixed(1)} %`;
  row(`${what}: ${wanted}`, `${count(wanted)} of ${total}`, [share, ...others].join(", "));
}

const results = sampleOfMutants(Number(values.offset ?? 0), sampleSize).map((job) => {
  const regression = regressionOf(job);
  const unedited = outcomeOf(regression, project(job, "bug", noEdit));
  const edited = Object.values(edits).map((edit) =>
    outcomeOf(regression, project(job, "bug", edit), project(job, "corrected", edit)),
  );
  const corrected = outcomeOf(regression, project(job, "corrected", noEdit));
  const cells = [unedited, ...edited, corrected].map((outcome) => outcome.padEnd(8));
  console.log(`${`${job.protocol} ${job.mutant.name}`.padEnd(60)}${cells.join("")}`);
  return { unedited, edited, corrected };
});

report(
  "no edit",
  results.map(({ unedited }) => unedited),
  "fails",
);
for (const [i, name] of Object.keys(edits).entries())
  report(
    name,
    results.map(({ edited }) => edited[i]!),
    "fails",
  );
report(
  "all edits",
  results.flatMap(({ edited }) => edited),
  "fails",
);
report(
  "corrected",
  results.map(({ corrected }) => corrected),
  "passes",
);
