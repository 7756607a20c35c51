/** A sample of the included mutants, each with a shrunk counterexample. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { protocols } from "../../../../protocols/index.ts";
import { type MutantJob, mutantScenarios } from "../../../campaign/studies/mutants.ts";
import { faults } from "../../../faults/index.ts";
import { shrink, shrinkBudget } from "../../../run/failure/shrink/shrink.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { type Catalogue, loadScenario, loadScenarios, type Scenario, writeExplicit } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { isSampled } from "../common.ts";

export const catalogue: Catalogue = { protocols, workloads, faults };

const maxRuns = 4_000;

/** Evenly spaced mutants. The samples of `offset` 0 to 6 have no mutant in common. */
export function sampleOfMutants(offset: number, size = 60): MutantJob[] {
  const read = (path: string) => loadScenarios(readFileSync(join("scenarios", path), "utf8"), `scenarios/${path}`, catalogue);
  const all = mutantScenarios(
    protocols.filter(isSampled).filter(({ mutants }) => mutants.length > 0),
    read,
    maxRuns,
  );
  return Array.from({ length: size }, (_, i) => all[(Math.floor((i * all.length) / size) + offset) % all.length]!);
}

/** Shrinks the failure of the mutant's recorded seed. With `folder`, the counterexample is kept there and used again. */
export function counterexampleOf({ protocol, mutant, scenario }: MutantJob, folder: string | undefined): Scenario {
  const name = `${protocol}.${mutant.name}.yaml`;
  if (folder !== undefined && existsSync(join(folder, name)))
    return loadScenario(readFileSync(join(folder, name), "utf8"), name, catalogue);
  const seeds = JSON.parse(readFileSync("protocols/testing/found-at.json", "utf8")) as Record<string, number>;
  const seed = seeds[`${protocol} ${mutant.name}`]!;
  const prepared = prepare(scenario, catalogue);
  const small = shrink(prepared, catalogue, seed, runOnce(prepared, seed), shrinkBudget(true)).scenario;
  if (folder === undefined) return small;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, name), writeExplicit(small, catalogue));
  return small;
}
