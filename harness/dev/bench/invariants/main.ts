/**
 * How many of every fourth mutant the general scenarios find without the protocols' own invariants: with the free checks alone, and with
 * what `--suggest` prints for the correct protocol. Their faults are replaced by `tolerated`, unless `--own-faults` is given. Other arguments
 * name protocols; default: all.
 */

import { existsSync, readFileSync } from "node:fs";
import { parse } from "yaml";
import { protocols } from "../../../../protocols/index.ts";
import { harshScenario } from "../../../campaign/studies/mutants.ts";
import { freshRuns, suggest } from "../../../campaign/studies/suggest/suggest.ts";
import { faults } from "../../../faults/index.ts";
import { readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { isScenarioInvariant } from "../../../run/prepared.ts";
import type { Run } from "../../../run/run.ts";
import { runOnce } from "../../../run/simulate.ts";
import { type Catalogue, loadScenario, type Scenario } from "../../../scenario/index.ts";
import { writeCase } from "../../../scenario/plan/expand.ts";
import { workloads } from "../../../workloads/index.ts";
import { isSampled, row } from "../common.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const runs = 100;
const furtherRuns = 300;
const hasOwnFaults = process.argv.includes("--own-faults");
const named = process.argv.slice(2).filter((word) => word !== "--own-faults");

/** The first correct case of the file. */
function generalScenario(file: string): Scenario {
  const scenario = readCases(file, catalogue).find(({ mutant }) => mutant === undefined)!;
  if (hasOwnFaults) return scenario;
  const written = parse(writeCase(readFileSync(file, "utf8"), scenario.case)) as object;
  return loadScenario(JSON.stringify({ ...written, faults: ["tolerated"] }), file, catalogue);
}

function firstFailure(scenario: Scenario, from: number, count: number): Run | undefined {
  const prepared = prepare(scenario, catalogue);
  for (let seed = from; seed < from + count; seed++) {
    const run = runOnce(prepared, seed);
    if (run.verdict === "invalid") return run;
  }
  return undefined;
}

const chosen = protocols
  .filter(isSampled)
  .flatMap(({ mutants }) => mutants)
  .filter((_, i) => i % 4 === 0);
const total = { mutants: 0, free: 0, suggested: 0, protocols: 0, alarms: 0 };
for (const protocol of protocols.filter(isSampled)) {
  const file = `scenarios/${harshScenario(protocol.name)}`;
  if ((named.length > 0 && !named.includes(protocol.name)) || !existsSync(file)) continue;
  const { invariants: _, ...general } = generalScenario(file);
  const own = ["invariants", ...protocol.invariants.map(({ name }) => name)];
  const free = { ...general, check: general.check.filter((check) => !own.includes(check)) };
  const search = suggest(prepare(free, catalogue), 1, runs, freshRuns);
  let step = search.next();
  while (step.done !== true) step = search.next();
  const { failed } = step.value;
  const suggested = { ...free, invariants: step.value.suggestions.map(({ shape }) => shape) };
  const mutants = protocol.mutants.filter((mutant) => chosen.includes(mutant));
  // Invariants change nothing before the heal, so the free checks need runs of their own only where an invariant found the mutant first.
  // Where the correct protocol fails as well, a failure of a mutant shows nothing.
  const finds = mutants.map(({ name }) => (failed ? undefined : firstFailure({ ...suggested, mutant: name }, 1, runs)));
  const left = mutants.filter((_, i) => finds[i] === undefined);
  const missed = mutants.filter(({ name }, i) => {
    const run = finds[i];
    if (run === undefined || !isScenarioInvariant(suggested, run.violation!.check)) return run === undefined;
    return firstFailure({ ...free, mutant: name }, run.seed, runs + 1 - run.seed) === undefined;
  });
  const alarm = failed ?? firstFailure(suggested, 1 + runs + step.value.fresh, furtherRuns);
  total.mutants += mutants.length;
  total.free += mutants.length - missed.length;
  total.suggested += mutants.length - left.length;
  total.protocols++;
  if (alarm !== undefined) total.alarms++;
  const note = alarm === undefined ? "" : `; false alarm at seed ${alarm.seed}: ${alarm.violation!.check}`;
  row(
    protocol.name,
    `${mutants.length - missed.length}, ${mutants.length - left.length} of ${mutants.length}`,
    `${suggested.invariants.length} invariants after ${step.value.fresh} fresh seeds${note}${left.length === 0 ? "" : `; missed: ${left.map(({ name }) => name).join(", ")}`}`,
  );
}
row("found by the free checks", `${total.free} of ${total.mutants}`);
row("found with the suggested invariants", `${total.suggested} of ${total.mutants}`);
row(`protocols with a false alarm in ${furtherRuns} seeds`, `${total.alarms} of ${total.protocols}`);
