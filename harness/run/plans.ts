/**
 * Makes the plan of each seed of a scenario, and the planning runs on which the plans depend.
 *
 * A planning run is an ordinary run that is not judged: a strategy watches it to learn which events it can aim at. It is not the
 * same as the dry run of Linux servers, which is a start without faults and is made in servers/plans.ts. The costs in
 * `summary.json` use the reason "dry-run" both for that dry run and for the runs of `countEvents`.
 */

import type { Reruns } from "../check/checkers/reruns.ts";
import { Census, type EventCounts } from "../planner/common/census.ts";
import type { IdleScale, PlanContext } from "../planner/common/context.ts";
import { finalEditsPlanner } from "../planner/final-edits.ts";
import { mixFaults, type Planner, planner, type UsualStrategy } from "../planner/index.ts";
import { variedPlan } from "../planner/variations.ts";
import { type Catalogue, clusterOf, planGenerator, planSource } from "../scenario/index.ts";
import { type Observer, roots } from "../sim/index.ts";
import { forReason } from "../worlds/reasons.ts";
import { withChoices } from "../worlds/run-choices.ts";
import type { Plan, StrategyName } from "../worlds/scenario.ts";
import { startOffsetsOf } from "../worlds/start-offsets.ts";
import { transportOf } from "../worlds/world.ts";
import { aimOperations } from "./aim.ts";
import type { SeedPlans } from "./kind.ts";
import { type Prepared, withoutLemmas, withoutPlantedBug } from "./prepared.ts";
import { rerunsOf } from "./reruns.ts";
import { enumeratedEffect, enumerates, rootSeed, strategyOf } from "./seeds.ts";
import { record } from "./simulate.ts";
import { abandonable } from "./stoppable.ts";

/** The results of the planning runs and dry runs, either for the scenario or for each cluster that it generates. */
export interface DryRuns {
  counts?: EventCounts;
  idleScale?: IdleScale;
  bySize?: Map<string, DryRuns>;
}

/**
 * The seeds of the planning runs that count events. They are used for nothing else. There are only a few, because each planning
 * run costs as much as a run that may find a bug.
 */
const censusSeeds = [-1_000, -1_001, -1_002, -1_003];

const recordForPlan: typeof record = (...given) => forReason("plan", () => record(...given));

/** The objects that generate the plans of one cluster. */
interface Generators {
  readonly reruns: Reruns;
  readonly context: PlanContext;
  readonly generate: ReturnType<typeof planGenerator>;
}

/** The plans of a protocol. Other kinds of system override the protected members. */
export class Plans implements SeedPlans {
  protected readonly prepared: Prepared;
  protected readonly catalogue: Catalogue;
  protected readonly dryRuns: DryRuns;
  protected readonly usualStrategy: UsualStrategy = mixFaults;
  private knownGenerators: Generators | undefined;
  private knownPlanner: Planner | undefined;
  private knownFinalEdits: ((seed: number) => number) | undefined;

  constructor(prepared: Prepared, catalogue: Catalogue, dryRuns: DryRuns) {
    this.prepared = prepared;
    this.catalogue = catalogue;
    this.dryRuns = dryRuns;
  }

  /** Returns the explicit plan, a plan that the workload has found, or a generated plan as the strategy has changed it. */
  plan(seed: number): Plan {
    const explicit = this.explicitPlan(seed);
    if (explicit !== undefined) return explicit;
    const plan =
      this.foundPlan(seed) ??
      this.withStartOffsets(this.withoutFaults(seed) ?? this.complete(this.planner.plan(seed), seed), seed);
    const root = rootSeed(this.prepared.scenario, seed);
    return withChoices(this.prepared, this.withFinalEdits(plan, root), root);
  }

  /**
   * Adds the final edits to a plan. Planning runs have no final edits, so strategies do not aim at the events of those edits.
   * Real processes make the edits without a delay, because they would wait in real time.
   */
  private withFinalEdits(plan: Plan, seed: number): Plan {
    const { workload, world } = this.prepared;
    if (workload.hasFinalEdits !== true) return plan;
    this.knownFinalEdits ??= finalEditsPlanner(this.generators.context);
    return { ...plan, finalEditsAfterUs: world.repeats ? this.knownFinalEdits(seed) : 0 };
  }

  /**
   * Returns a plan without faults for the first seed, if the workload asks for that. Version changes stay in the plan. An
   * enumeration is exempt, because it needs all of its seeds.
   */
  private withoutFaults(seed: number): Plan | undefined {
    const { scenario, workload, faults } = this.prepared;
    if (seed !== 1 || workload.beginsWithoutFaults !== true || enumerates(scenario)) return undefined;
    const plan = this.complete(this.generated(seed), seed);
    return { ...plan, faults: plan.faults.filter(({ fault }) => faults.get(fault)?.traits?.changesVersion === true) };
  }

  /** Stores the start offsets in the plan, so that shrinking keeps them when it removes a server or tries another seed. */
  private withStartOffsets(plan: Plan, seed: number): Plan {
    const { scenario, system, workload } = this.prepared;
    const startOffsetsUs = startOffsetsOf({ scenario, protocol: system, workload }, plan, rootSeed(scenario, seed));
    return startOffsetsUs === undefined ? plan : { ...plan, startOffsetsUs };
  }

  covered(baseSeed: number, runs: number): string | undefined {
    return this.planner.covered?.(baseSeed, runs);
  }

  private explicitPlan(seed: number): Plan | undefined {
    const { scenario, faults, system, world } = this.prepared;
    if (scenario.variations === undefined || scenario.from === undefined) return scenario.explicit?.plan;
    const { doesNotTolerate = [] } = system;
    return variedPlan({ scenario, faults, doesNotTolerate, hasStartUp: world.policy.hasProcesses }, seed);
  }

  private foundPlan(seed: number): Plan | undefined {
    const findings = this.prepared.workload.findings?.(this.generators.reruns) ?? [];
    const operations = findings.at((seed - 1) % findings.length);
    return operations && { operations, faults: [], healAtUs: 0 };
  }

  /** Returns the plan as the scenario describes it, before any strategy. */
  protected generated(seed: number): Plan {
    return this.generators.generate(roots(rootSeed(this.prepared.scenario, seed)).plan, enumeratedEffect(seed));
  }

  /** Applies the planning steps that come after the strategy. */
  protected complete(plan: Plan, seed: number): Plan {
    return aimOperations(this.prepared, plan, seed);
  }

  /** Most strategies rely on planning runs, which are of no use if runs are not repeatable. */
  protected get strategy(): StrategyName {
    return this.prepared.world.repeats ? strategyOf(this.prepared.scenario) : "random";
  }

  private get planner(): Planner {
    this.knownPlanner ??= planner(this.strategy, this.generators.context, (seed) => this.generated(seed), this.usualStrategy);
    return this.knownPlanner;
  }

  protected get generators(): Generators {
    if (this.knownGenerators !== undefined) return this.knownGenerators;
    const reruns = rerunsOf(withoutPlantedBug(this.prepared), recordForPlan);
    const generate = planGenerator(this.prepared.scenario, this.catalogue, reruns);
    this.knownGenerators = { reruns, generate, context: this.createContext(reruns) };
    return this.knownGenerators;
  }

  protected createContext(reruns: Reruns): PlanContext {
    const { prepared, catalogue } = this;
    const { scenario, system, workload } = prepared;
    const { survivesWithout = {}, unharmed, devices, profiles = {} } = clusterOf(scenario, catalogue);
    return {
      scenario,
      source: planSource(scenario, catalogue, reruns),
      traits: (fault) => prepared.faults.get(fault)?.traits ?? {},
      survivesWithout,
      unharmed,
      devices,
      tabs: Object.values(profiles).flat(),
      needsOverlap: workload.needsOverlap === true,
      hasTimedOperations: workload.script === undefined && workload.runsCommands !== true,
      allowsReordering: transportOf(system, scenario) === "datagram",
      ignoresWallClock: system.ignoresWallClock === true,
      orders: system.orders ?? {},
      startUpUs: () => 0,
      counts: () => (this.dryRuns.counts ??= this.countEvents()),
      idleScale: (measure) => (this.dryRuns.idleScale ??= measure()),
      observe: (seed, plan, observer) => this.observe(prepared, seed, plan, observer),
      observeWithoutBug: (seed, plan, observer, untilUs) =>
        this.observeUntil(withoutPlantedBug(prepared), seed, plan, observer, untilUs),
    };
  }

  /**
   * Planning runs and dry runs have no planted bug, so that runs with and without the bug have the same plans and can be
   * compared.
   */
  protected forDryRuns(): Prepared {
    return withoutPlantedBug(withoutLemmas(this.prepared));
  }

  /** Makes the planning runs that count the handlers and effects at which strategies can aim. */
  protected countEvents(planOf = (seed: number): Plan => this.generated(seed), runs = censusSeeds.length): EventCounts {
    const census = new Census();
    for (const seed of censusSeeds.slice(0, runs)) {
      const plan = planOf(seed);
      forReason("dry-run", () => record(this.forDryRuns(), seed, { plan, observer: census.begin() }));
    }
    return census.counts();
  }

  /**
   * Runs a plan for a strategy. A run of Node.js processes stops at `untilUs` to save time. A run of Linux servers continues to
   * its end, because a later run may reuse it.
   */
  private observeUntil(prepared: Prepared, seed: number, plan: Plan, observer: Observer, untilUs: number | undefined): void {
    const { hasProcesses, hasExecutables } = prepared.world.policy;
    if (untilUs === undefined || !hasProcesses || hasExecutables) {
      this.observe(prepared, seed, plan, observer);
      return;
    }
    let isOver = false;
    const watching: Observer = (node, handler, effects, handled) => {
      isOver ||= handled.atUs >= untilUs;
      observer(node, handler, effects, handled);
    };
    abandonable(
      () => isOver,
      () => this.observe(prepared, seed, plan, watching),
    );
  }

  /** Runs a plan for a strategy. */
  protected observe(prepared: Prepared, seed: number, plan: Plan, observer: Observer): void {
    recordForPlan(withoutLemmas(prepared), seed, { plan, observer });
  }
}
