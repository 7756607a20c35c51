/** The keys that decide a scenario's verdict: check, expect, reach, out-of-reach, runs. */

import { alertsCheck } from "../alerts/monitoring/settings.ts";
import { linearizability } from "../check/checkers/linearizable.ts";
import { deadlock } from "../check/servers/deadlock.ts";
import { exitStatus } from "../check/servers/exit-status.ts";
import { responsesCheck } from "../check/servers/responses.ts";
import { observedChecks } from "../observations/codes/index.ts";
import { upgradeCheck } from "../sim/model/rollout.ts";
import { assertionsCheck } from "../sim/servers/assertions.ts";
import { closest, didYouMean } from "../text/suggest.ts";
import { checkersOf } from "../workloads/checkers.ts";
import { intactValuesCheck } from "../workloads/servers/intact-values.ts";
import { routineNames } from "../workloads/servers/maintenance.ts";
import type { Workload } from "../workloads/workload.ts";
import type { Expectation, Scenario } from "../worlds/scenario.ts";
import type { System } from "../worlds/world.ts";
import type { Catalogue } from "./catalogue.ts";
import { builtInInvariantsOf, hasUpgradeVariant, worldOf } from "./catalogue.ts";
import type { Path, Report } from "./problems/problems.ts";
import type { ScenarioFile } from "./schema.ts";
import { isMarkedExplicit } from "./stored/format.ts";

const defaultRuns = 100;

/** The names of the checkers that any of these workloads offers. */
export function checkerNames(workloads: readonly Workload[]): readonly string[] {
  return [...new Set([linearizability, ...workloads.flatMap(({ checkers = [] }) => checkers.map(({ name }) => name))])];
}

/** The checks that judge every run of this system, whatever `check` names. */
function builtInChecksOf(system: System): readonly string[] {
  const { runs, repeats } = worldOf(system);
  const invariants = builtInInvariantsOf(system).map(({ name }) => name);
  return ["liveness", "contract", ...(runs === "app" && repeats ? [responsesCheck] : []), ...invariants];
}

/** Whether a value of `check` chooses none of the workload's checks, so that the default ones apply. It accepts data that is not yet validated. */
export function namesOnlyBuiltInChecks(check: unknown, system: System): boolean {
  const names = [check].flat();
  return names.length > 0 && names.every((name) => builtInChecksOf(system).some((one) => one === name));
}

/** The checks of a scenario. By default all that its workload and protocol offer. */
export function compileChecks(
  file: ScenarioFile,
  protocol: System,
  workload: Workload,
  { invariants: own = [], workloads }: Catalogue,
  report: Report,
): readonly string[] {
  const invariants = protocol.invariants.map(({ name }) => name);
  const lemmas = new Set(protocol.invariants.filter(({ lemma }) => lemma === true).map(({ name }) => name));
  const paths = own.map(({ name }) => name);
  const checkers = checkersOf(workload);
  const offered = new Map<string, boolean>([
    ...checkerNames(workloads).map((check) => [check, checkers.some(({ name }) => name === check)] as const),
    ["invariants", invariants.length > 0 || (file.invariants ?? []).length > 0],
  ]);
  const written = typeof file.check === "string" ? [file.check] : file.check;
  // With `old`, one check replaces those of a workload that has a variant, so that a case can add the key to an existing scenario.
  const replaced = file.old ? workloads.filter(hasUpgradeVariant).find(({ name }) => name === workload.name) : undefined;
  const isKept = (check: string): boolean => check !== upgradeCheck && !replaced?.checkers?.some(({ name }) => name === check);
  const named = written && replaced ? [...written.filter(isKept), upgradeCheck] : written;
  if (named === undefined) {
    const usual = checkers.filter(({ onRequest }) => onRequest !== true).map(({ name }) => name);
    return invariants.length > 0 ? [...usual, "invariants"] : usual;
  }
  named.forEach((check, i) => {
    const path = typeof file.check === "string" ? ["check"] : ["check", i];
    if (named.indexOf(check) < i) report(path, "named-twice", `"${check}" is listed twice; list it once`);
    if (paths.includes(check) || (check === alertsCheck && file.observe !== undefined)) return;
    if (check === upgradeCheck && file.old !== undefined) return;
    if (builtInChecksOf(protocol).includes(check)) return;
    if (check === responsesCheck) {
      report(path, "check-does-not-apply", `"${check}" can judge only an app in the simulator; remove it`);
      return;
    }
    if (invariants.includes(check)) {
      // "invariants" leaves lemmas out where another violation is expected, so naming one has a meaning.
      if (named.includes("invariants") && !lemmas.has(check))
        report(path, "named-twice", `"invariants" already includes "${check}"; remove one of the two`);
      return;
    }
    if (!offered.has(check)) {
      report(
        path,
        "unknown-name",
        `there is no check "${check}"; ${check.includes(",") ? `write a list: [${check}]` : didYouMean(check, [...offered.keys(), ...invariants, ...paths])}`,
      );
      return;
    }
    if (offered.get(check)) return;
    const lack =
      check === "invariants"
        ? `${protocol.name} has no invariants`
        : `the workload ${workload.name} ${check === linearizability ? "has no model" : "does not offer it"}`;
    report(path, "check-does-not-apply", `"${check}" cannot judge this scenario, because ${lack}; remove it`);
  });
  const along = checkers.filter(
    ({ name, comesWith }) => comesWith !== undefined && named.includes(comesWith) && !named.includes(name),
  );
  return [...named, ...along.map(({ name }) => name)];
}

/** The goals that the runs must reach, and those that they are not meant to. The protocol defines which there are. */
export function compileGoals(file: ScenarioFile, protocol: System, report: Report): Pick<Scenario, "reach" | "outOfReach"> {
  const { reach = [], "out-of-reach": outOfReach } = file;
  if (reach.length === 0 && outOfReach === undefined) return { reach };
  const world = worldOf(protocol);
  const maps = world.codeMaps?.();
  const functions = (maps ?? []).flatMap(({ files }) => files.flatMap((one) => one.functions.map(({ name }) => name)));
  const maintenance = file.supports?.includes("maintenance") ? routineNames(protocol.builtInMaintenance) : [];
  const known = [...(protocol.goals ?? []), ...maintenance, ...functions];
  const checkName = (path: Path, goal: string, at?: "key"): void => {
    // The functions of a program that was not built are not known.
    if (world.codeMaps !== undefined && maps === undefined && goal.includes(".")) return;
    // Only runs show the messages of assertions, so all that can be refused here is a misspelt name of one word.
    if (world.hasCompleteServers === true && (goal.includes(" ") || closest(goal, known) === undefined)) return;
    if (known.length === 0) report(path, "unknown-name", `${protocol.name} has no goals; remove "${goal}"`, at);
    else if (!known.includes(goal))
      report(path, "unknown-name", `${protocol.name} has no goal "${goal}"; ${didYouMean(goal, known)}`, at);
  };
  reach.forEach((goal, i) => {
    if (reach.indexOf(goal) < i) report(["reach", i], "named-twice", `"${goal}" is listed twice; list it once`);
    else checkName(["reach", i], goal);
  });
  for (const goal of Object.keys(outOfReach ?? {})) {
    const path = ["out-of-reach", goal];
    if (reach.includes(goal))
      report(path, "does-not-go-together", `"${goal}" is also listed under "reach"; keep one of the two`, "key");
    else checkName(path, goal, "key");
  }
  return outOfReach === undefined ? { reach } : { reach, outOfReach };
}

export interface ExpectedResult {
  readonly expect: Expectation;
  readonly runs: number;
}

/** The expected result and the number of runs. `judging`: the checks of this scenario. */
export function compileExpectation(
  file: ScenarioFile,
  judging: readonly string[],
  hasMutant: boolean,
  protocol: System,
  catalogue: Catalogue,
  report: Report,
): ExpectedResult {
  const explicit = isMarkedExplicit(file);
  if (explicit && file.runs !== undefined && file.runs !== 1) {
    report(["runs"], "explicit", `an explicit scenario is a single run, found ${file.runs}; remove the key`);
  }
  const within =
    typeof file.expect === "object" && file.expect.within !== undefined ? Number.parseInt(file.expect.within, 10) : undefined;
  const runs = explicit ? 1 : (file.runs ?? within ?? defaultRuns);
  if (within !== undefined && within > runs) {
    const ways = explicit ? "remove it" : `increase "runs", or write "within: ${runs} runs"`;
    report(
      ["expect", "within"],
      "check-does-not-apply",
      `"within" allows ${within} runs, but the scenario has only ${runs}; ${ways}`,
    );
  }
  const isImplied = file.expect === undefined && hasMutant && !explicit;
  if (typeof file.expect !== "object") return { expect: { kind: "valid", ...(isImplied && { isImplied }) }, runs };

  const check = file.expect.violation;
  const invariants = [...protocol.invariants, ...(catalogue.invariants ?? [])].map(({ name }) => name);
  const all = (judging.includes("invariants") ? protocol.invariants : builtInInvariantsOf(protocol)).map(({ name }) => name);
  const stated = invariants.filter((name) => all.includes(name) || judging.includes(name));
  const checkers = checkerNames(catalogue.workloads);
  const judged = [
    ...checkers.filter((name) => judging.includes(name)),
    ...(file.old === undefined ? [] : [upgradeCheck]),
    ...stated,
    ...(file.alerts === undefined ? [] : [alertsCheck]),
    ...(stated.length > 0 ? ["invariants"] : []),
    ...(worldOf(protocol).hasCompleteServers === true ? [deadlock.name, exitStatus.name] : []),
    ...(worldOf(protocol).runs === "app" ? [intactValuesCheck] : []),
    ...(worldOf(protocol).runs === "protocol" ? [] : [assertionsCheck]),
    ...(worldOf(protocol).runs === "protocol" ? [responsesCheck, "server-stopped-serving"] : observedChecks),
    ...["liveness", "contract", "any"],
  ];
  if (!judged.includes(check)) {
    const known = [...checkers, "invariants", ...invariants].includes(check);
    const why = known
      ? `this scenario does not check "${check}"; add it to "check"`
      : `there is no check "${check}"; ${didYouMean(check, judged)}`;
    report(["expect", "violation"], known ? "check-does-not-apply" : "unknown-name", why);
  }
  return { expect: { kind: "violation", check, within: within ?? runs }, runs };
}
