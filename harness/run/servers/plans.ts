/** The plans of programs, apps and Linux servers. They wait for the start, and may have test commands and maintenance. */

import type { Reruns } from "../../check/checkers/reruns.ts";
import { isCrash } from "../../faults/fault.ts";
import type { EventCounts } from "../../planner/common/census.ts";
import { Chance } from "../../planner/common/chance.ts";
import type { PlanContext, Replication } from "../../planner/common/context.ts";
import { withoutTolerated } from "../../planner/common/groups.ts";
import { replacesFaults, strategyRoot, type UsualStrategy } from "../../planner/index.ts";
import { aimBreaks } from "../../planner/servers/aimed-breaks.ts";
import { planApps, planByProfiles } from "../../planner/servers/by-profiles.ts";
import { planCommands } from "../../planner/servers/commands.ts";
import { fromStart } from "../../planner/servers/from-start.ts";
import { addMaintenance } from "../../planner/servers/maintenance.ts";
import { WorkFollower } from "../../planner/servers/steps/follow-work.ts";
import { spreadDelays } from "../../planner/servers/untried-lines.ts";
import type { Observer } from "../../sim/index.ts";
import type { CommandCatalog } from "../../sim/servers/commands.ts";
import type { Findings, Plan } from "../../worlds/scenario.ts";
import { withoutExcluded } from "../../worlds/servers/exclusions.ts";
import { postponed } from "../../worlds/servers/postponed.ts";
import { type DryRuns, Plans } from "../plans.ts";
import type { Prepared } from "../prepared.ts";
import type { Run } from "../run.ts";
import { enumerates, rootSeed, strategyOf } from "../seeds.ts";
import { measuredSeed } from "./healthy.ts";
import { makeCommandCatalog, makeSingleDryRun, measureStartUp, type SingleDryRun, type StartUp } from "./lead.ts";
import { keptOnDisk } from "./on-disk.ts";
import { withSharedBoot } from "./shared-boots.ts";
import { TakeoverTiming, timesTakeoverInSeed, timingSeed } from "./takeover.ts";
import { type MeasuredWork, measureWork, restartableOf, workersOf } from "./work.ts";

interface ServerDryRuns extends DryRuns {
  startUp?: StartUp;
  single?: SingleDryRun;
  catalog?: CommandCatalog;
  work?: MeasuredWork;
}

export class ServerPlans extends Plans {
  declare protected readonly dryRuns: ServerDryRuns;
  /** The search of Linux servers looks for leaders and failovers among the nodes that clients use. Devices are neither. */
  private readonly hasServers = this.prepared.world.policy.kind === "servers" && this.prepared.system.hasLocalRequests !== true;
  protected override readonly usualStrategy: UsualStrategy = this.hasServers ? planByProfiles : this.unlessAimed(planApps);
  /** One dry run of Linux servers measures their start and counts their events. The strategy "random" needs no counts. */
  private readonly hasSingleDryRun = this.hasServers && strategyOf(this.prepared.scenario) !== "random";
  /** Without `effects`, the jobs of Linux servers have no steps that could be seen. */
  private readonly followsWork =
    this.prepared.workload.followsWork === true &&
    this.prepared.world.repeats &&
    (this.prepared.world.policy.kind === "app" || this.prepared.workload.facts !== undefined);
  private knownFollower: WorkFollower | undefined;
  private readonly timing = new TakeoverTiming(this.forDryRuns());

  /** A dry run of the start alone says nothing about operations, so the whole one is made now. */
  brokenSetUp(): readonly string[] | undefined {
    const { startUp } = this.dryRuns;
    if (!this.hasServers || startUp === undefined) return undefined;
    return startUp.brokenSetUp ?? this.singleDryRun().startUp.brokenSetUp;
  }

  failedStart(): Run | undefined {
    return this.dryRuns.startUp?.failedStart ?? this.dryRuns.work?.refusal;
  }

  learn(seed: number, findings: Findings): void {
    const { mutant, mutation } = this.prepared;
    if (seed === timingSeed && (mutant ?? mutation) === undefined) this.timing.learn(findings);
  }

  commandCatalog(): CommandCatalog {
    this.dryRuns.catalog ??= makeCommandCatalog(this.forDryRuns());
    return this.dryRuns.catalog;
  }

  protected override createContext(reruns: Reruns): PlanContext {
    const { scenario, system, world } = this.prepared;
    const { hasConnections, hasProcesses, hasGoroutines } = world.policy;
    const losses = (): readonly string[] => this.singleDryRun().measurements.replication?.losses ?? [];
    return {
      ...super.createContext(reruns),
      usesTcp: hasConnections,
      hasProcesses,
      isHttpService: system.isHttpService === true && scenario.services !== undefined && scenario.roundTrip !== "own",
      builtInMaintenance: system.builtInMaintenance,
      containers: world.containers,
      hasThreads: () => hasGoroutines || this.singleDryRun().hasThreads,
      measurements: () => (this.hasSingleDryRun ? this.singleDryRun().measurements : undefined),
      timedReplication: (hasDisruptions) => (this.hasSingleDryRun ? this.timedReplication(hasDisruptions) : undefined),
      losses: hasConnections && scenario.toleratesFailover === true ? losses : undefined,
      startUpUs: () => this.startUp().allowedUs ?? this.startUp().leadUs,
    };
  }

  // The steps of a plan

  protected override generated(seed: number): Plan {
    const plan = super.generated(seed);
    return this.prepared.workload.runsCommands === true ? this.withCommands(plan, seed, {}) : this.withShortWatch(plan);
  }

  /** Planning runs need not wait for late repeats. */
  private withShortWatch(plan: Plan): Plan {
    return this.followsWork ? { ...plan, watch: "short" } : plan;
  }

  protected override complete(given: Plan, seed: number): Plan {
    const { strategy, generators } = this;
    let plan = strategy === "exhaustive" ? given : spreadDelays(generators.context, given, strategyRoot(strategy, seed));
    if (strategy === "mixture" && plan.hasQuietPhase !== true)
      plan = aimBreaks(generators.context, plan, new Chance("aimed breaks", seed));
    if ((plan.reactive ?? plan.start) === undefined) plan = this.follower()?.follow(plan, seed) ?? plan;
    plan = this.applyExclusions(plan);
    plan = this.aimCommands(plan, seed);
    plan = super.complete(plan, seed);
    plan = this.addMaintenance(plan, seed);
    return this.delayUntilReady(plan, seed);
  }

  /** A seed that is aimed at a step needs no planning runs. */
  private unlessAimed(strategy: UsualStrategy): UsualStrategy {
    return (...given) => {
      const transform = strategy(...given);
      return (plan, chance, seed) => (this.follower()?.isAimed(seed) === true ? plan : transform(plan, chance, seed));
    };
  }

  private follower(): WorkFollower | undefined {
    if (!this.followsWork || this.knownFollower !== undefined || this.startUp().failedStart !== undefined)
      return this.knownFollower;
    const { scenario, workload, world } = this.prepared;
    this.dryRuns.work ??= measureWork(this.forDryRuns(), this.generated(measuredSeed), this.startUp().leadUs);
    const volatile = scenario.servers.filter(({ role }) => world.volatileRoles?.includes(role)).map(({ id }) => id);
    this.knownFollower = new WorkFollower({
      scenario,
      work: this.dryRuns.work.work,
      durable: workersOf(this.prepared).filter((id) => !volatile.includes(id) && !world.unharmed?.includes(id)),
      databases: restartableOf(this.prepared),
      traits: this.generators.context.traits,
      withinUs: workload.withinUs(scenario.workload.settings),
      mayMoveFaults: !replacesFaults(this.strategy) && !enumerates(scenario),
    });
    return this.knownFollower;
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
    const { scenario, system, workload } = this.prepared;
    const { maintenance, builtInMaintenance: kinds = {} } = system;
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

  private singleDryRun(): SingleDryRun {
    this.dryRuns.single ??= this.withoutListedFaults().makeSingleDryRun(timesTakeoverInSeed(this.prepared));
    return this.dryRuns.single;
  }

  private timedReplication(hasDisruptions: boolean): Replication | undefined {
    const { replication } = this.singleDryRun().measurements;
    if (replication?.untimed === undefined) return replication;
    const timed = hasDisruptions ? this.timing.complete(replication, () => this.plan(timingSeed)) : undefined;
    return timed ?? this.withoutListedFaults().makeSingleDryRun(false).measurements.replication;
  }

  private makeSingleDryRun(skipsPrimary: boolean): SingleDryRun {
    const planOf = (seed: number): Plan =>
      this.addMaintenance(withoutTolerated(this.prepared.scenario, this.applyExclusions(this.generated(seed))), seed, true);
    return makeSingleDryRun(this.forDryRuns(), planOf, skipsPrimary);
  }

  /**
   * Beside `tolerated`, whose search needs a dry run without faults, the listed ones are left out too, so that the cached run
   * survives their edits. A rollout and a change of members stay, because they bring in other programs.
   */
  private withoutListedFaults(): ServerPlans {
    const { prepared } = this;
    const { scenario } = prepared;
    // A line number changes with any edit above it.
    const faults = scenario.faults.flatMap((item) => (item.isOptional === true ? { ...item, line: 0 } : []));
    if (faults.length === 0 || (scenario.old ?? scenario.membership) !== undefined || prepared.workload.runsCommands === true)
      return this;
    return new ServerPlans({ ...prepared, scenario: { ...scenario, faults } }, this.catalogue, {});
  }

  private startUp(): StartUp {
    this.dryRuns.startUp ??= this.hasSingleDryRun ? this.singleDryRun().startUp : measureStartUp(this.forDryRuns());
    return this.dryRuns.startUp;
  }

  protected override countEvents(): EventCounts {
    if (this.hasSingleDryRun) return this.singleDryRun().counts;
    const planOf = (seed: number): Plan => postponed(this.generated(seed), this.startUp().leadUs);
    // With `effects`, all jobs take the same steps, and most seeds aim at those without any counts.
    const runs = this.prepared.workload.facts === undefined ? undefined : 1;
    return keptOnDisk(this.forDryRuns(), "profile", () => super.countEvents(planOf, runs));
  }

  /** The observer gets times that count from the readiness of the system. */
  protected override observe(prepared: Prepared, seed: number, plan: Plan, observer: Observer): void {
    const { leadUs } = this.startUp();
    const earlier: Observer = (node, handler, effects, handled) =>
      observer(node, handler, effects, { ...handled, atUs: Math.max(0, handled.atUs - leadUs) });
    super.observe(prepared, seed, postponed(this.withShortWatch(plan), leadUs), leadUs === 0 ? observer : earlier);
  }
}
