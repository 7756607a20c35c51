/** Makes the plan of each seed of a scenario, and the dry runs on which the plans depend. */

import type { Reruns } from "../check/checkers/reruns.ts";
import { isCrash } from "../faults/fault.ts";
import { Chance } from "../planner/common/chance.ts";
import type { PlanContext, Replication } from "../planner/common/context.ts";
import { Census, type DryRunCounts } from "../planner/common/dry-run-counts.ts";
import { withoutTolerated } from "../planner/common/groups.ts";
import { type Planner, planner, replacesFaults } from "../planner/index.ts";
import { planCommands } from "../planner/servers/commands.ts";
import { fromStart } from "../planner/servers/from-start.ts";
import { addMaintenance } from "../planner/servers/maintenance.ts";
import { variedPlan } from "../planner/variations.ts";
import { type Catalogue, clusterOf, planGenerator, planSource } from "../scenario/index.ts";
import { type Observer, roots } from "../sim/index.ts";
import type { CommandCatalog } from "../sim/servers/commands.ts";
import { forReason } from "../worlds/reasons.ts";
import type { Findings, Plan } from "../worlds/scenario.ts";
import { withoutExcluded } from "../worlds/servers/exclusions.ts";
import { postponed } from "../worlds/servers/postponed.ts";
import { aimOperations } from "./aim.ts";
import { type Prepared, withoutLemmas, withoutPlantedBug } from "./prepared.ts";
import { rerunsOf } from "./reruns.ts";
import type { Run } from "./run.ts";
import { enumeratedEffect, rootSeed, strategyOf } from "./seeds.ts";
import { makeCommandCatalog, makeSingleDryRun, measureStartUp, type SingleDryRun, type StartUp } from "./servers/lead.ts";
import { keptOnDisk } from "./servers/on-disk.ts";
import { withSharedBoot } from "./servers/shared-boots.ts";
import { TakeoverTiming, timesTakeoverInSeed, timingSeed } from "./servers/takeover.ts";
import { record } from "./simulate.ts";

/** What dry runs have shown: of the scenario, or of each cluster that it generates. */
export interface DryRuns {
  counts?: DryRunCounts;
  startUp?: StartUp;
  single?: SingleDryRun;
  catalog?: CommandCatalog;
  bySize?: Map<string, DryRuns>;
}

/** Few, as each dry run costs as much as a run that may find something. Their seeds are used for nothing else. */
const countedDryRuns = 4;
const firstDrySeed = -1_000;

const recordForPlan: typeof record = (...given) => forReason("plan", () => record(...given));

/** What generates the plans of one cluster. */
interface Generators {
  readonly reruns: Reruns;
  readonly context: PlanContext;
  readonly generate: ReturnType<typeof planGenerator>;
}

export class Plans {
  private readonly prepared: Prepared;
  private readonly catalogue: Catalogue;
  private readonly dryRuns: DryRuns;
  private readonly hasSingleDryRun: boolean;
  private knownGenerators: Generators | undefined;
  private knownPlanner: Planner | undefined;
  private readonly timing: TakeoverTiming;

  constructor(prepared: Prepared, catalogue: Catalogue, dryRuns: DryRuns) {
    this.prepared = prepared;
    this.catalogue = catalogue;
    this.dryRuns = dryRuns;
    this.timing = new TakeoverTiming(this.forDryRuns());
    // The strategy "random" needs no counts, so for it the start alone is cheaper.
    this.hasSingleDryRun = prepared.world.policy.kind === "servers" && strategyOf(prepared.scenario) !== "random";
  }

  /** The plan of a seed: the explicit one, one that the workload has found, or a generated one. */
  of(seed: number): Plan {
    const given = this.explicitPlan(seed) ?? this.foundPlan(seed);
    if (given !== undefined) return given;
    let plan = this.planner.plan(seed);
    plan = this.applyExclusions(plan);
    plan = this.aimCommands(plan, seed);
    plan = aimOperations(this.prepared, plan, seed);
    plan = this.addMaintenance(plan, seed);
    return this.delayUntilReady(plan, seed);
  }

  /** See `Prepared`. */
  covered(baseSeed: number, runs: number): string | undefined {
    return this.planner.covered?.(baseSeed, runs);
  }

  /** See `Prepared`. A dry run of the start alone says nothing about operations, so the whole one is made now. */
  brokenSetUp(): readonly string[] | undefined {
    const { startUp } = this.dryRuns;
    if (this.prepared.world.policy.kind !== "servers" || startUp === undefined) return undefined;
    return startUp.brokenSetUp ?? this.singleDryRun().startUp.brokenSetUp;
  }

  /** See `Prepared`. */
  failedStart(): Run | undefined {
    return this.dryRuns.startUp?.failedStart;
  }

  /** See `Prepared`. */
  learn(seed: number, findings: Findings): void {
    const { mutant, mutation } = this.prepared;
    if (seed === timingSeed && (mutant ?? mutation) === undefined) this.timing.learn(findings);
  }

  commandCatalog(): CommandCatalog {
    this.dryRuns.catalog ??= makeCommandCatalog(this.forDryRuns());
    return this.dryRuns.catalog;
  }

  private get generators(): Generators {
    if (this.knownGenerators !== undefined) return this.knownGenerators;
    const reruns = rerunsOf(withoutPlantedBug(this.prepared), recordForPlan);
    const generate = planGenerator(this.prepared.scenario, this.catalogue, reruns);
    this.knownGenerators = { reruns, generate, context: this.createContext(reruns) };
    return this.knownGenerators;
  }

  private get planner(): Planner {
    const { scenario, world } = this.prepared;
    // The other strategies plan by dry runs, which say nothing about a run that will go differently.
    const strategy = world.repeats ? strategyOf(scenario) : "random";
    this.knownPlanner ??= planner(strategy, this.generators.context, (seed) => this.generated(seed));
    return this.knownPlanner;
  }

  private createContext(reruns: Reruns): PlanContext {
    const { prepared, catalogue } = this;
    const { scenario, protocol, workload, world } = prepared;
    const { survivesWithout = {}, unharmed } = clusterOf(scenario, catalogue);
    return {
      scenario,
      source: planSource(scenario, catalogue, reruns),
      traits: (fault) => prepared.faults.get(fault)?.traits ?? {},
      survivesWithout,
      usesTcp: world.policy.hasConnections,
      hasProcesses: world.policy.hasProcesses,
      planner: world.policy.kind === "servers" ? "profiles" : "strategies",
      needsOverlap: workload.needsOverlap === true,
      isHttpService: protocol.isHttpService === true && scenario.services !== undefined,
      unharmed,
      builtInMaintenance: protocol.builtInMaintenance,
      containers: world.containers,
      hasThreads: () => world.policy.hasGoroutines || this.singleDryRun().hasThreads,
      measurements: () => (this.hasSingleDryRun ? this.singleDryRun().measurements : undefined),
      timedReplication: (hasDisruptions) => (this.hasSingleDryRun ? this.timedReplication(hasDisruptions) : undefined),
      losses:
        world.policy.hasConnections && scenario.toleratesFailover === true
          ? () => this.singleDryRun().measurements.replication?.losses ?? []
          : undefined,
      startUpUs: () => this.startUp().allowedUs ?? this.startUp().leadUs,
      allowsReordering: protocol.transport === "datagram",
      ignoresWallClock: protocol.ignoresWallClock === true,
      orders: protocol.orders ?? {},
      counts: () => this.counts(),
      dry: (seed, plan, observer) => this.observe(prepared, seed, plan, observer),
      dryWithoutBug: (seed, plan, observer) => this.observe(withoutPlantedBug(prepared), seed, plan, observer),
    };
  }

  // The steps of a plan

  private explicitPlan(seed: number): Plan | undefined {
    const { scenario, faults, protocol, world } = this.prepared;
    if (scenario.variations === undefined || scenario.from === undefined) return scenario.explicit?.plan;
    const { doesNotTolerate = [] } = protocol;
    return variedPlan({ scenario, faults, doesNotTolerate, hasStartUp: world.policy.hasProcesses }, seed);
  }

  private foundPlan(seed: number): Plan | undefined {
    const findings = this.prepared.workload.findings?.(this.generators.reruns) ?? [];
    const operations = findings.at((seed - 1) % findings.length);
    return operations && { operations, faults: [], healAtUs: 0 };
  }

  /** The plan as the scenario describes it, before any strategy. */
  private generated(seed: number): Plan {
    const plan = this.generators.generate(roots(rootSeed(this.prepared.scenario, seed)).plan, enumeratedEffect(seed));
    return this.prepared.workload.runsCommands === true ? this.withCommands(plan, seed, {}) : plan;
  }

  private applyExclusions(plan: Plan): Plan {
    if (!this.prepared.world.allowedFaults?.size) return plan;
    return { ...plan, faults: plan.faults.flatMap((fault) => withoutExcluded(this.prepared, fault) ?? []) };
  }

  private withCommands(plan: Plan, seed: number, durationsUs: Readonly<Record<string, number>>): Plan {
    const context = { ...this.generators.context, commands: this.commandCatalog().commands, durationsUs };
    return planCommands(context, plan, rootSeed(this.prepared.scenario, seed));
  }

  /** A strategy changes the faults, so the commands are aimed again, unless it has chosen the faults for these very commands. */
  private aimCommands(plan: Plan, seed: number): Plan {
    const { scenario, workload } = this.prepared;
    if (workload.runsCommands !== true || !this.hasSingleDryRun || replacesFaults(strategyOf(scenario))) return plan;
    if (plan.start === "forming") return plan;
    return this.withCommands(plan, seed, this.singleDryRun().commandsUs ?? {});
  }

  private addMaintenance(plan: Plan, seed: number, isDryRun = false): Plan {
    const { scenario, protocol, workload } = this.prepared;
    const { maintenance, builtInMaintenance: kinds = {} } = protocol;
    if (maintenance === undefined || workload.script !== undefined) return plan;
    const { traits } = this.generators.context;
    const crashes = plan.faults.filter(({ fault, moment }) => moment === undefined && isCrash(traits(fault)));
    const crashesUs = crashes.map(({ atUs }) => atUs);
    const chance = new Chance("maintenance", rootSeed(scenario, seed));
    // A dry run describes the cluster as it has formed.
    const names = maintenance.filter((name) => !kinds[name]?.needsCalm && !(isDryRun && kinds[name]?.needsPeers));
    return addMaintenance(names, scenario.clients, plan, crashesUs, chance, kinds);
  }

  /** Strategies plan as if the system were ready at time 0. */
  private delayUntilReady(plan: Plan, seed: number): Plan {
    const { ends, leadUs, bootSharing, listeningUs = 0 } = this.startUp();
    if (plan.start === "forming") return postponed(plan, listeningUs);
    const counted = ends ? fromStart(this.generators.context, plan, new Chance("from start", seed)) : plan;
    const later = postponed(counted, leadUs);
    return bootSharing === undefined ? later : withSharedBoot(this.prepared, later, seed, bootSharing);
  }

  // Dry runs

  /** Without the planted bug, so that runs with and without it have the same plans and can be compared. */
  private forDryRuns(): Prepared {
    return withoutPlantedBug(withoutLemmas(this.prepared));
  }

  private singleDryRun(): SingleDryRun {
    this.dryRuns.single ??= this.withoutListedFaults().makeSingleDryRun(timesTakeoverInSeed(this.prepared));
    return this.dryRuns.single;
  }

  private timedReplication(hasDisruptions: boolean): Replication | undefined {
    const { replication } = this.singleDryRun().measurements;
    if (replication?.untimed === undefined) return replication;
    const timed = hasDisruptions ? this.timing.complete(replication, () => this.of(timingSeed)) : undefined;
    return timed ?? this.withoutListedFaults().makeSingleDryRun(false).measurements.replication;
  }

  private makeSingleDryRun(skipsPrimary: boolean): SingleDryRun {
    const planOf = (seed: number): Plan =>
      this.addMaintenance(withoutTolerated(this.prepared.scenario, this.applyExclusions(this.generated(seed))), seed, true);
    return makeSingleDryRun(this.forDryRuns(), planOf, skipsPrimary);
  }

  /**
   * Beside `tolerated`, whose search needs a dry run without faults, the listed ones are left out too, so that the cached run survives their
   * edits. A rollout and a change of members stay, because they bring in other programs.
   */
  private withoutListedFaults(): Plans {
    const { prepared } = this;
    const { scenario } = prepared;
    // A line number changes with any edit above it.
    const faults = scenario.faults.flatMap((item) => (item.isOptional === true ? { ...item, line: 0 } : []));
    if (faults.length === 0 || (scenario.old ?? scenario.membership) !== undefined || prepared.workload.runsCommands === true)
      return this;
    return new Plans({ ...prepared, scenario: { ...scenario, faults } }, this.catalogue, {});
  }

  private startUp(): StartUp {
    this.dryRuns.startUp ??= this.hasSingleDryRun ? this.singleDryRun().startUp : measureStartUp(this.forDryRuns());
    return this.dryRuns.startUp;
  }

  private counts(): DryRunCounts {
    if (this.hasSingleDryRun) return this.singleDryRun().counts;
    this.dryRuns.counts ??= keptOnDisk(this.forDryRuns(), "profile", () => {
      const census = new Census();
      for (let i = 0; i < countedDryRuns; i++) {
        const seed = firstDrySeed - i;
        const plan = postponed(this.generated(seed), this.startUp().leadUs);
        forReason("dry-run", () => record(this.forDryRuns(), seed, { plan, observer: census.begin() }));
      }
      return census.counts();
    });
    return this.dryRuns.counts;
  }

  /** Runs a plan for a strategy, whose observer gets times that count from the readiness of the system. */
  private observe(system: Prepared, seed: number, plan: Plan, observer: Observer): void {
    const { leadUs } = this.startUp();
    const earlier: Observer = (node, handler, effects, handled) =>
      observer(node, handler, effects, { ...handled, atUs: Math.max(0, handled.atUs - leadUs) });
    const options = { plan: postponed(plan, leadUs), observer: leadUs === 0 ? observer : earlier };
    recordForPlan(withoutLemmas(system), seed, options);
  }
}
