/** Runs the scenario that `init` writes for one of the twelve small projects, and counts the CPU time that this takes. */

import { join } from "node:path";
import { findServer, initApp } from "../../../cli/init/init-app.ts";
import { readCodebase } from "../../../cli/init/survey/codebase.ts";
import { type BuggyApp, copyProject } from "../../../dev/testing/fixtures/buggy-apps/projects.ts";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { discover, lostOperations } from "./discovering.ts";

const registry = new URL(`../../../registry.${import.meta.url.slice(-2)}`, import.meta.url).href;

/** Returns the path of the scenario. @throws Error if an operation that `init` reports as working does not work in a run */
export async function initialised(name: BuggyApp, twin: "wrong" | "fixed", folder: string): Promise<string> {
  const project = copyProject(name, twin, folder);
  const { scenario, working = [] } = await initApp(findServer(project, readCodebase(project))!);
  const file = join(project, scenario);
  const catalogue = await catalogueFor(registry, [file]);
  const lost = lostOperations(await discover(prepare(readCases(file, catalogue)[0]!, catalogue)), working);
  if (lost.length > 0) throw new Error(`${name}: these work in init, but not in a run:\n${lost.join("\n")}`);
  return file;
}

export interface Tried {
  readonly runs: number;
  /** After bundling and migrations; with the survey. */
  readonly cpuSeconds: number;
  /** The run that ended the search. */
  readonly failed?: string;
}

/**
 * Takes the cases of a scenario in turns. With `seeds`, any run that does not hold ends the search; with `cpuSeconds`, only a violation of
 * as-if-serial does.
 */
export async function tryProject(
  file: string,
  { seeds = Number.POSITIVE_INFINITY, cpuSeconds = Number.POSITIVE_INFINITY },
): Promise<Tried> {
  const catalogue = await catalogueFor(registry, [file]);
  const cases = readCases(file, catalogue).map((scenario) => prepare(scenario, catalogue));
  const before = process.cpuUsage();
  const spent = (): number => (process.cpuUsage(before).user + process.cpuUsage(before).system) / 1e6;
  let runs = 0;
  for (let seed = 1; seed <= seeds && spent() < cpuSeconds; seed++) {
    for (const prepared of cases) {
      const { verdict, violation, unknown } = await inMacrotask(() => runOnce(prepared, seed));
      runs++;
      if (Number.isFinite(seeds) ? verdict !== "valid" : violation?.check === "as-if-serial")
        return {
          runs,
          cpuSeconds: spent(),
          failed: `${prepared.scenario.case ?? "seed"} ${seed}: ${violation?.sentence ?? unknown}`,
        };
    }
  }
  return { runs, cpuSeconds: spent() };
}
