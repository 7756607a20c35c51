/** Prepares a scenario for its runs: looks up what it names, and chooses the strategy that plans its seeds. */

import { alertChecker } from "../alerts/monitoring/checker.ts";
import type { Checker } from "../check/checkers/checker.ts";
import { exitStatus } from "../check/checkers/exit-status.ts";
import { linearizability } from "../check/checkers/linearizable.ts";
import { promise } from "../check/invariants/index.ts";
import { isCrash } from "../faults/fault.ts";
import { formatLink } from "../faults/links.ts";
import { worldOf } from "../scenario/catalogue.ts";
import { formatOf } from "../scenario/format.ts";
import type { Catalogue } from "../scenario/index.ts";
import { clusterOf, isBound, planGenerator, planSource, protocolOf, workloadOf } from "../scenario/index.ts";
import { oldSystemOf } from "../scenario/values/old.ts";
import { parseMutation, roots } from "../sim/index.ts";
import type { CommandCatalog } from "../sim/model/commands.ts";
import { checkersOf } from "../workloads/checkers.ts";
import { assertions } from "../workloads/servers/commands.ts";
import { postponed } from "../worlds/postponed.ts";
import type { Plan, Scenario } from "../worlds/scenario.ts";
import { assessor } from "./alerts.ts";
import { makeCommandCatalog, makeSingleDryRun, measureStartUp, type SingleDryRun, type StartUp } from "./lead.ts";
import { keptOnDisk } from "./on-disk.ts";
import { planCommands } from "./planner/commands.ts";
import { withoutTolerated } from "./planner/draft.ts";
import { fromStart } from "./planner/from-start.ts";
import { addMaintenance } from "./planner/maintenance.ts";
import { withSharedBoot } from "./planner/shared-boots.ts";
import { type Prepared, withoutLemmas, withoutPlantedBug } from "./prepared.ts";
import { rerunsOf } from "./reruns.ts";
import { withSecrets } from "./secrets.ts";
import { enumeratedEffect, enumerates, rootSeed, scenarioOfSeed, strategyOf } from "./seeds.ts";
import { record } from "./simulate.ts";
import { Chance } from "./strategies/chance.ts";
import { type Planner, planner, replacesFaults } from "./strategies/index.ts";
import { Census, type Profile } from "./strategies/profile.ts";
import type { Site } from "./strategies/strategy.ts";

/** @throws when the scenario was loaded with another catalogue. */
export function prepare(scenario: Scenario, catalogue: Catalogue): Prepared {
  return prepareSharing(scenario, catalogue, {});
}

/** What dry runs have shown: of the scenario, or of each cluster that it generates. */
export interface DryRuns {
  profile?: Profile;
  startUp?: StartUp;
  single?: SingleDryRun;
  catalog?: CommandCatalog;
  bySize?: Map<string, DryRuns>;
}

/** Like `prepare`. Scenarios that differ only in their mutant may pass the same `shared`, and then make their dry runs once. */
export function prepareSharing(given: Scenario, catalogue: Catalogue, shared: DryRuns): Prepared {
  const scenario = withSecrets(given, catalogue);
  const protocol = protocolOf(scenario, catalogue);
  const workload = workloadOf(scenario, catalogue);
  const world = worldOf(protocol);
  const checkers = checkersFor(scenario, workload, world);
  const assess = scenario.observe && assessor(scenario.observe, () => prepared, catalogue);
  if (assess !== undefined) checkers.push(alertChecker(assess));
  const commandCatalog = workload.runsCommands && ((): CommandCatalog => (shared.catalog ??= makeCommandCatalog(forDryRuns())));
  const withCommands = (plan: Plan, seed: number, durationsUs: SingleDryRun["commandsUs"] = {}): Plan =>
    commandCatalog === undefined
      ? plan
      : planCommands({ ...site, commands: commandCatalog().commands, durationsUs }, plan, rootSeed(scenario, seed));
  const planOfSeed = (seed: number): Plan =>
    withCommands(generate(roots(rootSeed(scenario, seed)).plan, enumeratedEffect(seed)), seed);
  // A strategy changes the faults, so the commands are aimed again, unless it has chosen the faults for these very commands.
  const reaimed = (plan: Plan, seed: number): Plan =>
    commandCatalog === undefined || !hasSingleDryRun || replacesFaults(strategyOf(scenario))
      ? plan
      : withCommands(plan, seed, singleDryRun().commandsUs);
  // Without the planted bug, so that runs with and without it have the same plans and can be compared.
  const forDryRuns = (): Prepared => withoutPlantedBug(withoutLemmas(prepared));
  // The strategy "random" needs no profile, so for it the start alone is cheaper.
  const hasSingleDryRun = (world.hasCompleteServers === true || world.runCost === "highest") && strategyOf(scenario) !== "random";
  const singleDryRun = (): SingleDryRun =>
    (shared.single ??= makeSingleDryRun(forDryRuns(), (seed) => maintained(withoutTolerated(scenario, planOfSeed(seed)), seed)));
  const startUp = (): StartUp => (shared.startUp ??= hasSingleDryRun ? singleDryRun().startUp : measureStartUp(forDryRuns()));
  // Strategies plan as if the system were ready at time 0.
  const leadUs = (): number => startUp().leadUs;
  const timed = (plan: Plan, seed: number): Plan => afterStartUp(prepared, site, startUp(), plan, seed);
  const found = (seed: number): Plan | undefined => {
    const findings = workload.findings?.(reruns) ?? [];
    const operations = findings.at((seed - 1) % findings.length);
    return operations && { operations, faults: [], healAtUs: 0 };
  };
  const crashTimes = ({ faults }: Plan): number[] =>
    faults.flatMap(({ fault, atUs, moment }) => (moment === undefined && isCrash(site.traits(fault)) ? atUs : []));
  const maintained = (plan: Plan, seed: number): Plan =>
    protocol.maintenance === undefined || workload.script !== undefined
      ? plan
      : addMaintenance(
          protocol.maintenance,
          scenario.clients,
          plan,
          crashTimes(plan),
          new Chance("maintenance", rootSeed(scenario, seed)),
        );
  const prepared: Prepared = {
    scenario,
    format: formatOf(scenario, catalogue),
    protocol,
    old: oldSystemOf(scenario, catalogue),
    mutant: scenario.mutant === undefined ? undefined : find(protocol.mutants, scenario.mutant, `mutant of ${protocol.name}`),
    mutation: scenario.mutation === undefined ? undefined : parseMutation(scenario.mutation),
    workload,
    commandCatalog,
    faults: new Map(catalogue.faults.map((fault) => [fault.word, fault])),
    invariants: invariantsFor(scenario, protocol, catalogue),
    world,
    documents: catalogue.documents,
    checkers,
    assess,
    linearizable: checkers.some(({ name }) => name === linearizability),
    plan: (seed) =>
      scenario.explicit?.plan ??
      found(seed) ??
      timed(maintained(aimed(prepared, reaimed(plans.plan(seed), seed), seed), seed), seed),
    // A dry run of the start alone says nothing about operations, so the whole one is made now.
    brokenSetUp: () => {
      if (world.hasCompleteServers !== true || shared.startUp === undefined) return undefined;
      return shared.startUp.brokenSetUp ?? singleDryRun().startUp.brokenSetUp;
    },
    covered: (baseSeed, runs) => plans.covered?.(baseSeed, runs),
  };
  if (scenario.fewest !== undefined)
    return { ...prepared, ...plansBySize(scenario, catalogue, shared), covered: () => undefined };
  const reruns = rerunsOf(withoutPlantedBug(prepared), record);
  const generate = planGenerator(scenario, catalogue, reruns);
  const dryRunOf =
    (system: Prepared): Site["dry"] =>
    (seed, plan, observer) => {
      const byUs = leadUs();
      const earlier: typeof observer = (node, handler, effects, handled) =>
        observer(node, handler, effects, { ...handled, atUs: Math.max(0, handled.atUs - byUs) });
      record(withoutLemmas(system), seed, { plan: postponed(plan, byUs), observer: byUs === 0 ? observer : earlier });
    };
  const site: Site = {
    scenario,
    source: planSource(scenario, catalogue, reruns),
    traits: (fault) => prepared.faults.get(fault)?.traits ?? {},
    survivesWithout: clusterOf(scenario, catalogue).survivesWithout ?? {},
    usesTcp: world.nodeKind === "machines",
    hasProcesses: world.nodeKind !== "handlers",
    hasCompleteServers: world.hasCompleteServers === true,
    needsOverlap: workload.needsOverlap === true,
    unharmed: clusterOf(scenario, catalogue).unharmed,
    hasThreads: () => (world.goRoles ?? []).length > 0 || singleDryRun().hasThreads,
    startUpUs: leadUs,
    allowsReordering: protocol.transport === "datagram",
    ignoresWallClock: protocol.ignoresWallClock === true,
    orders: protocol.orders ?? {},
    profile: () => {
      if (hasSingleDryRun) return singleDryRun().profile;
      shared.profile ??= takeProfile(forDryRuns(), (seed) => postponed(planOfSeed(seed), leadUs()));
      return shared.profile;
    },
    dry: dryRunOf(prepared),
    dryWithoutBug: dryRunOf(withoutPlantedBug(prepared)),
  };
  // The other strategies plan by dry runs, which say nothing about a run that will go differently.
  const plans: Planner = planner(world.repeats ? strategyOf(scenario) : "random", site, planOfSeed);
  return prepared;
}

function checkersFor(scenario: Scenario, workload: Prepared["workload"], world: Prepared["world"]): Checker[] {
  const bound = scenario.limits.find(isBound);
  const checkers = checkersOf(workload)
    .filter(({ name }) => scenario.check.includes(name))
    .map((checker) => (bound && checker.bounded?.(bound.most)) ?? checker);
  if ((workload.runsToEnd ?? world.hasCompleteServers) === true && !checkers.includes(exitStatus)) checkers.push(exitStatus);
  if (workload.runsCommands === true && !checkers.includes(assertions)) checkers.push(assertions);
  return checkers;
}

function invariantsFor(scenario: Scenario, protocol: Prepared["protocol"], catalogue: Catalogue): Prepared["invariants"] {
  return [
    ...protocol.invariants.filter(
      ({ name, lemma }) =>
        scenario.check.includes(name) ||
        (scenario.check.includes("invariants") && (lemma !== true || checksLemma(scenario, name))),
    ),
    ...(catalogue.invariants ?? []).filter(({ name }) => scenario.check.includes(name)),
    ...(scenario.promises ?? []).map((shape) => promise(shape)),
  ];
}

/** Fits a plan to the way in which the system starts. */
function afterStartUp(prepared: Prepared, site: Site, startUp: StartUp, plan: Plan, seed: number): Plan {
  const later = postponed(startUp.ends ? fromStart(site, plan, new Chance("from start", seed)) : plan, startUp.leadUs);
  return startUp.sharesBoot === true ? withSharedBoot(prepared, later, seed) : later;
}

function sizeOf({ servers, clients }: Scenario): string {
  return [...servers.map(({ id }) => id), ...clients].join();
}

/** Faults are generated for a cluster, so each size has plans of its own. */
function plansBySize(scenario: Scenario, catalogue: Catalogue, shared: DryRuns): Pick<Prepared, "plan" | "brokenSetUp"> {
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
  return { plan: (seed) => preparedOf(seed).plan(seed), brokenSetUp: (seed) => preparedOf(seed).brokenSetUp?.(seed) };
}

/** Not where a strategy chose its faults from a dry run of the very plan. */
function aimed({ scenario, workload, faults }: Prepared, plan: Plan, seed: number): Plan {
  if (workload.aim === undefined || replacesFaults(strategyOf(scenario)) || enumerates(scenario)) return plan;
  const timed = plan.faults.filter(({ fault, moment }) => moment === undefined && faults.get(fault)?.ordinary !== true);
  const chance = new Chance("aim", seed);
  const times = timed.map(({ atUs }) => atUs).sort((a, b) => a - b);
  const operations = workload.aim(plan.operations, times, (max) => chance.between(0, max));
  const { clients, servers, policy } = scenario;
  if (!faults.has("bias") || clients.length < 2 || !chance.odds(60)) return { ...plan, operations };
  // The slowest delays differ least, so requests that are sent together arrive together, and meet in a window of microseconds.
  const asked = servers.filter(({ role }) => role === (policy.role ?? servers[0]!.role));
  const ways = clients.flatMap((client) =>
    asked.flatMap(({ id }) => [
      { from: client, to: id },
      { from: id, to: client },
    ]),
  );
  const together = { id: "together", fault: "bias", atUs: 0, params: { links: ways.map(formatLink), toward: "late" } };
  return { ...plan, operations, faults: [together, ...plan.faults] };
}

/**
 * Not if the scenario looks for a violation of another check. A saved counterexample that accepts any violation keeps its own, so it must
 * name a lemma under `check` (see `asCounterexample`).
 */
function checksLemma({ expect, explicit }: Scenario, name: string): boolean {
  if (expect.kind !== "violation" || expect.check === name) return true;
  return explicit === undefined && (expect.check === "any" || expect.check === "invariants");
}

/** Few, as each dry run costs as much as a run that may find something. Their seeds are used for nothing else. */
const dryRuns = 4;
const firstDrySeed = -1_000;

function takeProfile(prepared: Prepared, planOfSeed: (seed: number) => Plan): Profile {
  return keptOnDisk(prepared, "profile", () => {
    const census = new Census();
    for (let i = 0; i < dryRuns; i++) {
      const seed = firstDrySeed - i;
      record(prepared, seed, { plan: planOfSeed(seed), observer: census.begin() });
    }
    return census.profile();
  });
}

function find<T extends { readonly name: string }>(list: readonly T[], name: string, kind: string): T {
  const found = list.find((item) => item.name === name);
  if (found === undefined)
    throw new Error(`no ${kind} is called "${name}"; a scenario must be loaded with the catalogue that it is run with`);
  return found;
}
