/** Prepares a scenario for its runs: looks up what it names, and chooses the strategy that plans its seeds. */

import { alertChecker } from "../alerts/monitoring/checker.ts";
import type { Checker } from "../check/checkers/checker.ts";
import { invariant } from "../check/invariants/index.ts";
import { exitStatus } from "../check/servers/exit-status.ts";
import { builtInInvariantsOf, worldOf } from "../scenario/catalogue.ts";
import { type Catalogue, isBound, protocolOf, workloadOf } from "../scenario/index.ts";
import { oldSystemOf } from "../scenario/servers/old.ts";
import { parseMutation } from "../sim/index.ts";
import { checkersOf } from "../workloads/checkers.ts";
import { assertions } from "../workloads/servers/commands.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { assessor } from "./alerts.ts";
import type { SeedPlans } from "./kind.ts";
import { runKindOf } from "./kinds.ts";
import type { DryRuns } from "./plans.ts";
import type { Prepared } from "./prepared.ts";
import { secretsOf, withSecrets } from "./secrets.ts";
import { scenarioOfSeed } from "./seeds.ts";
import { withBuiltInMaintenance } from "./servers/built-in-maintenance.ts";

export type { DryRuns };

/**
 * Resolves the names in a scenario, and chooses the strategy that plans its seeds.
 * @throws if the scenario was loaded with another catalogue.
 */
export function prepare(scenario: Scenario, catalogue: Catalogue): Prepared {
  return prepareSharing(scenario, catalogue, {});
}

/** Like `prepare`. Scenarios that differ only in their mutant may pass the same `shared`, and then make their dry runs once. */
export function prepareSharing(given: Scenario, catalogue: Catalogue, shared: DryRuns): Prepared {
  const { knownFindings, ...plain } = given;
  if (knownFindings !== undefined && given.explicit === undefined) {
    // Plans depend on dry runs, which must end as they do in the campaign.
    const planning = prepareSharing(plain, catalogue, shared);
    return { ...planning, scenario: { ...planning.scenario, knownFindings } };
  }
  const scenario = withSecrets(given, catalogue);
  const protocol = withBuiltInMaintenance(protocolOf(scenario, catalogue), scenario);
  const workload = workloadOf(scenario, catalogue);
  const world = worldOf(protocol);
  const { kind, Plans } = runKindOf(world, scenario);
  const checkers = checkersFor(scenario, workload, world);
  const assess = scenario.observe && assessor(scenario.observe, () => prepared, catalogue);
  if (assess !== undefined) checkers.push(alertChecker(assess));
  const prepared: Prepared = {
    scenario,
    protocol,
    system: protocol,
    old: oldSystemOf(scenario, catalogue),
    consent: catalogue.own?.consent,
    mutant: scenario.mutant === undefined ? undefined : find(protocol.mutants, scenario.mutant, `mutant of ${protocol.name}`),
    mutation: scenario.mutation === undefined ? undefined : parseMutation(scenario.mutation),
    workload,
    commandCatalog: workload.runsCommands && (() => plans.commandCatalog!()),
    faults: new Map(catalogue.faults.map((fault) => [fault.word, fault])),
    invariants: invariantsFor(scenario, protocol, catalogue),
    world,
    kind,
    documents: catalogue.documents,
    mask: (text) => secretsOf(scenario, catalogue).all.mask(text),
    checkers,
    assess,
    plan: (seed) => plans.plan(seed),
    brokenSetUp: (seed) => plans.brokenSetUp?.(seed),
    failedStart: (seed) => plans.failedStart?.(seed),
    learn: (seed, findings) => plans.learn?.(seed, findings),
    covered: (baseSeed, runs) => plans.covered(baseSeed, runs),
  };
  const plans: SeedPlans = new Plans(prepared, catalogue, shared);
  if (scenario.fewest === undefined) return prepared;
  // With a range such as `nodes: 3..5`, each seed picks a size, and each size has separate plans.
  return { ...prepared, ...plansBySize(scenario, catalogue, shared), learn: () => {}, covered: () => undefined };
}

function checkersFor(scenario: Scenario, workload: Prepared["workload"], world: Prepared["world"]): Checker[] {
  const bound = scenario.limits.find(isBound);
  const checkers = checkersOf(workload)
    .filter(({ name }) => scenario.check.includes(name))
    .map((checker) => (bound && checker.bounded?.(bound.most)) ?? checker);
  if ((workload.runsToEnd ?? world.policy.kind === "servers") === true && !checkers.includes(exitStatus))
    checkers.push(exitStatus);
  if (workload.runsCommands === true && !checkers.includes(assertions)) checkers.push(assertions);
  return checkers;
}

function invariantsFor(scenario: Scenario, protocol: Prepared["protocol"], catalogue: Catalogue): Prepared["invariants"] {
  // A lemma is an invariant that fails earlier than the other invariants, at the cause. See `lemma` in protocol/monitor.ts.
  return [
    ...protocol.invariants.filter(
      ({ name, lemma }) =>
        builtInInvariantsOf(protocol).some((builtIn) => builtIn.name === name) ||
        scenario.check.includes(name) ||
        (scenario.check.includes("invariants") && (lemma !== true || checksLemma(scenario, name))),
    ),
    ...(catalogue.invariants ?? []).filter(({ name }) => scenario.check.includes(name)),
    ...(scenario.invariants ?? []).map((shape) => invariant(shape)),
  ];
}

function sizeOf({ servers, clients }: Scenario): string {
  return [...servers.map(({ id }) => id), ...clients].join();
}

/** Faults are generated for a cluster, so each size has separate plans. */
function plansBySize(
  scenario: Scenario,
  catalogue: Catalogue,
  shared: DryRuns,
): Pick<Prepared, "plan" | "brokenSetUp" | "failedStart"> {
  shared.bySize ??= new Map();
  const { bySize } = shared;
  const prepared = new Map<string, Prepared>();
  const preparedOf = (seed: number): Prepared => {
    const generated = scenarioOfSeed(scenario, seed);
    const size = sizeOf(generated);
    if (!bySize.has(size)) bySize.set(size, {});
    if (!prepared.has(size)) prepared.set(size, prepareSharing(generated, catalogue, bySize.get(size)!));
    return prepared.get(size)!;
  };
  return {
    plan: (seed) => preparedOf(seed).plan(seed),
    brokenSetUp: (seed) => preparedOf(seed).brokenSetUp?.(seed),
    failedStart: (seed) => preparedOf(seed).failedStart?.(seed),
  };
}

/**
 * Whether a lemma is checked. It is not checked if the scenario looks for a violation of another check. A saved counterexample
 * that accepts any violation must keep failing at its original check, so it has to name a lemma under `check` (see
 * `asCounterexample`).
 */
function checksLemma({ expect, explicit }: Scenario, name: string): boolean {
  if (expect.kind !== "violation" || expect.check === name) return true;
  return explicit === undefined && (expect.check === "any" || expect.check === "invariants");
}

function find<T extends { readonly name: string }>(list: readonly T[], name: string, kind: string): T {
  const found = list.find((item) => item.name === name);
  if (found === undefined)
    throw new Error(`no ${kind} is called "${name}"; a scenario must be loaded with the catalogue that it is run with`);
  return found;
}
