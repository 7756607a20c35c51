/** The phases of a simulated run that concern the health of its servers: describing it, and waiting for it after the heal. */

import { classOf } from "../../../observations/allow.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Healthy } from "../../../sim/servers/health.ts";
import { isMaintenance } from "../../../workloads/servers/maintenance.ts";
import { longWatchUs, sendFinalRequestsAgain } from "../../../worlds/servers/long-watch.ts";
import { awaitValues, proveRoundTrip } from "../../../worlds/servers/service-requests/values.ts";
import { findCalmFailures } from "../../../worlds/servers/service-requests/without-faults.ts";
import { hasLastReads, isEndStillJudged, lateRecovery } from "../../../worlds/settle.ts";
import type { Simulation } from "../../../worlds/simulation.ts";
import type { Setup } from "../../../worlds/world.ts";
import { activity } from "../../machine/activity.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { StartedApp } from "../hosting.ts";
import { type Control, confirmedPartOf, repeatRequests, takeAway } from "./control.ts";
import { describeServers } from "./description.ts";
import { earlierWaitUs } from "./earlier-wait.ts";
import { Lives } from "./lives.ts";
import { Recovery } from "./recovery.ts";
import { type Blame, noRecovery, type RecoveryResult } from "./result.ts";
import type { Watch } from "./watch.ts";

/** How long the servers are watched at most to see what lasts: without faults, and after a restart. */
const watchUs = 150_000_000;
const describingEvents = 2_000;
const lastEvents = { min: 300, share: 0.1 } as const;
/** However long the servers have run, the description watches them for this long once they are ready. */
const minDescribingUs = 30_000_000;
const dryQuietUs = 3_000_000;
const controlWatch: Watch = { forUs: 10_000_000, maxEvents: Number.POSITIVE_INFINITY };

/** The start of a process. */
export interface Boot {
  readonly node: NodeId;
  readonly atUs: number;
}

/** What the world adds to the setup of each run. */
export interface RecoveryOptions {
  /** For the purpose `control`. */
  readonly control?: Control;
  /** Called when the run has waited for its servers. */
  readonly onRecovery?: (result: RecoveryResult) => void;
}

export class RunRecovery {
  /** See `SettleOptions`. */
  skippedQuietUs = 0;
  private readonly setup: Setup & RecoveryOptions;
  private readonly run: Simulation;
  private readonly cluster: Cluster;
  private readonly app: StartedApp | undefined;
  private readonly boots: readonly Boot[];
  private readonly hasServers: boolean;
  private readonly lives: Lives | undefined;
  private recovery: Recovery | undefined;
  private undisturbedUs = 0;
  /** When the last fault other than a crash has ended, in µs. It is known from the heal on. */
  private calmSinceUs = 0;
  private healedAtUs = 0;
  /** This is `timeoutsEndUs` at the heal. A server also needs time to recover from a timeout that has passed. */
  private timeoutsAtHealUs = 0;

  /** It must be created before the machines. `boots` grows during the run. */
  constructor(setup: Setup & RecoveryOptions, run: Simulation, app: StartedApp | undefined, boots: readonly Boot[]) {
    const { cluster } = run;
    this.setup = setup;
    this.run = run;
    this.cluster = cluster;
    this.app = app;
    this.boots = boots;
    this.hasServers = setup.protocol.world?.hasCompleteServers === true;
    if (app === undefined) return;
    const { waits, readiness } = app;
    const lives = new Lives(setup, cluster, () => waits && !readiness.areClientsReady);
    readiness.onMachine = (machine) => lives.watch(machine);
    this.lives = lives;
    const timeoutsEndUs = (): number => Math.max(this.timeoutsAtHealUs, lives.timeoutsEndUs());
    this.recovery = new Recovery(
      { ...setup, containers: setup.protocol.world?.containers, timeoutsEndUs },
      cluster,
      () => lives.all,
    );
  }

  /** From now on, repeated starts are skipped. See `Plan`. */
  skipStarts(): void {
    if (this.lives !== undefined) this.lives.skipsStarts = true;
  }

  /** See `Lives`. */
  get hasSkippedWrongly(): boolean {
    return this.lives?.hasSkippedWrongly === true;
  }

  /** See `Stage`. */
  timeoutsEndUs(): number {
    return this.lives?.timeoutsEndUs() ?? 0;
  }

  /** The server that has not recovered. */
  get blamed(): Blame | undefined {
    return this.recovery?.result.blamed;
  }

  /** Watches the ready system, and sends final requests to each server. `onIdle` is called between the two. */
  describe(onIdle: () => void, mask?: (text: string) => string): Healthy | undefined {
    const { cluster, lives, setup } = this;
    if (lives === undefined) return undefined;
    const maxEvents = Math.max(describingEvents, cluster.events / 4);
    const longUs = Math.max(minDescribingUs, longWatchUs - this.measureUndisturbedUs());
    const servers = describeServers(setup.scenario, cluster, lives.all, {
      forUs: watchUs,
      maxEvents,
      minUs: this.hasServers ? longUs : 0,
    });
    onIdle();
    const programs = Object.fromEntries(lives.all.map(({ id, programs }) => [id, programs]));
    if (setup.scenario.services !== undefined) {
      const calmFailures = findCalmFailures(setup, cluster, mask);
      if (calmFailures !== undefined) return { ...servers, programs, calmFailures };
      const needsProof = setup.protocol.builtInClient?.roundTrip !== undefined && cluster.stop === undefined;
      return { ...servers, programs, ...(needsProof && proveRoundTrip(setup, cluster, mask)) };
    }
    const responses = cluster.stop === undefined ? this.run.describeResponses() : undefined;
    return { ...servers, responses, programs };
  }

  /** Ends a control run at this time in µs. Returns the part of the setup's description that it confirms. */
  describeEnd(atUs: number): Healthy | undefined {
    const { cluster, lives } = this;
    const { healthy, control, onRecovery } = this.setup;
    if (control?.requests !== undefined) return void repeatRequests(cluster, control.requests, atUs);
    if (control !== undefined) takeAway(cluster, control);
    cluster.runUntil(atUs - controlWatch.forUs);
    if (control?.restarted !== undefined) onRecovery?.({ ...noRecovery, lateRequests: this.sendLateRequests(control.restarted) });
    if (healthy === undefined) return undefined;
    return confirmedPartOf(healthy, cluster, lives!.all, controlWatch);
  }

  /** Call it just before the heal. It reads nothing from the director of a run, so that a counterexample gets the same deadline. */
  beforeHeal(): void {
    const { operations, nowUs } = this.cluster;
    // A switchover disturbs the cluster as a fault does.
    const maintainedUs = operations.findLast(({ op }) => isMaintenance(op))?.invokedAtUs ?? 0;
    this.calmSinceUs = Math.max(this.run.calmSinceUs ?? nowUs, maintainedUs);
    this.healedAtUs = nowUs;
    this.timeoutsAtHealUs = this.timeoutsEndUs();
    this.countEarlierWait();
  }

  private countEarlierWait(): void {
    const { cluster, boots, calmSinceUs } = this;
    if (!this.hasServers || cluster.firstEffectsUs.size === 0) return;
    const isAway = (id: NodeId): boolean => !cluster.isUp(id) || cluster.isTerminating(id) || cluster.isGone(id);
    const { servers, membership } = this.setup.scenario;
    // A change of the members may be completed after the heal.
    if (membership !== undefined || servers.some(({ id, spare }) => spare !== true && isAway(id))) return;
    const sentUs = cluster.operations.map(({ invokedAtUs }) => invokedAtUs);
    const startedUs = Math.max(boots.at(-1)?.atUs ?? 0, this.lives?.skippedUs ?? 0);
    cluster.earlierWaitUs = earlierWaitUs(cluster.nowUs, Math.max(calmSinceUs, startedUs), sentUs);
  }

  /** For a cluster that may not have formed: its servers must only be able to start. */
  awaitStarts(): void {
    this.recovery = new Recovery({ ...this.setup, healthy: undefined }, this.cluster, () => this.lives!.all);
    this.recovery.awaitServers(undefined);
  }

  /**
   * After the heal: the servers listen again, the test commands end, clients get responses, and every server outlives its start. The system
   * has recovered if the cluster has no `stop` afterwards, and the run's `settled` has no waiting client.
   */
  recover(skipsWatch = false): RecoveryResult {
    const { app, recovery, hasServers, run, cluster } = this;
    const { isExcused } = run;
    const awaitListeners = (): void => (isExcused || !hasServers ? undefined : recovery?.awaitListeners(this.hasHardDeadline));
    app?.commands?.finish(awaitListeners);
    awaitListeners();
    this.skippedQuietUs = this.needlessQuietUs();
    const hasResponded = run.sendFinalRequests({
      isHosted: true,
      outagesExtendSettle: hasServers,
      mayRecoverSlowly: this.mayRecoverSlowly(),
      skippedQuietUs: this.skippedQuietUs,
      restartedByUs: this.restartedByUs,
    });
    if (!hasResponded && activity !== undefined) activity.halfOpenConnections = this.lives?.halfOpenConnections() ?? [];
    app?.containers?.finishHooks?.(cluster, this.setup.scenario.settleUs, isExcused);
    const lateRequests = hasResponded && !isExcused && !skipsWatch ? this.awaitServers() : undefined;
    if (!isExcused) this.awaitValues();
    if (!isExcused) recovery?.blameFinalExits();
    if (run.purpose.kind === "test") app?.containers?.onEnd?.();
    const result = { ...(recovery?.result ?? noRecovery), lateRequests, undisturbedUs: this.undisturbedUs };
    this.setup.onRecovery?.(result);
    return result;
  }

  /** The reads of a round trip come last, so that they cover the final requests, and see late repetitions. */
  private awaitValues(): void {
    const { setup, run, cluster } = this;
    const { purpose } = run;
    const isRead = purpose.kind === "test" || (purpose.kind === "measure" && purpose.readsValues === true);
    const isJudged = setup.workload.roundTrip !== undefined && isRead;
    if (!isJudged || cluster.stop !== undefined || run.settled?.waitingClients.length !== 0) return;
    const fromUs = Math.max(this.healedAtUs, this.timeoutsAtHealUs);
    run.settled = awaitValues(setup, cluster, fromUs + setup.scenario.settleUs) ?? run.settled;
  }

  private readonly restartedByUs = (fromUs: number): number => this.recovery?.restartedByUs(fromUs) ?? 0;

  /** No checker judges the last reads of a dry run. Without faults, it waits only for what the servers do soon after a write. In µs. */
  private needlessQuietUs(): number {
    const { run, cluster, setup } = this;
    const isDryRun = run.purpose.kind === "measure" && run.purpose.describes;
    if (!isDryRun || !this.hasServers || cluster.firstEffectsUs.size > 0 || cluster.judgesEnd) return 0;
    return hasLastReads(setup) ? Math.max(0, setup.scenario.settleUs - dryQuietUs) : 0;
  }

  /** The server that runs but does not serve at the end, where the run shows which one it is. */
  get hangingServer(): NodeId | undefined {
    const { blamed } = this;
    if (!this.hasServers || this.recovery === undefined) return undefined;
    if (blamed !== undefined) return blamed.isFailing ? undefined : blamed.id;
    const { servers } = this.setup.scenario;
    const [waiting] = this.run.settled?.waitingClients ?? [];
    return waiting && (waiting.server ?? (servers.length === 1 ? servers[0]!.id : undefined));
  }

  /** The time since the last fault has ended and any server has started or opened a port, in µs. It counts towards a watch. */
  private measureUndisturbedUs(): number {
    const { nowUs } = this.cluster;
    const changesUs = this.lives!.all.map(({ upSinceUs }) => upSinceUs);
    return nowUs - Math.max(this.calmSinceUs, ...changesUs);
  }

  /** After the final requests: watches the servers if one was restarted, and waits until they match the description. */
  private awaitServers(): RecoveryResult["lateRequests"] {
    const { app, recovery, cluster, setup } = this;
    if (app === undefined || recovery === undefined) return undefined;
    // The checker `exit-status` judges an app whose nodes have all turned out to be programs that end.
    if (setup.workload.runsToEnd !== true && app.ends?.isProgram() === true) return undefined;
    const restarted = this.lives!.all.flatMap(({ id, stability, machine }) =>
      stability.starts > 1 && machine.executable !== undefined ? id : [],
    );
    if (restarted.length === 0) return void recovery.awaitServers(undefined);
    const { choices } = this.run;
    const isLong = (choices.watch ?? "short") !== "short" && !this.run.hasViolation();
    this.undisturbedUs = this.measureUndisturbedUs();
    const usualEvents = Math.max(lastEvents.min, cluster.events * lastEvents.share);
    const leftUs = longWatchUs - this.undisturbedUs;
    // Only a quiet cluster is watched beyond the long watch.
    const isCovered = isLong || leftUs <= 0;
    const maxEvents = isCovered ? Math.min(usualEvents, describingEvents) : usualEvents;
    const forUs = Math.max(0, watchUs - this.undisturbedUs);
    recovery.awaitServers({ forUs, maxEvents, minUs: isLong ? leftUs : 0 });
    return isLong && !isEndStillJudged(setup, cluster, choices) ? this.sendLateRequests(restarted) : undefined;
  }

  /** A server may begin to hang or to fail long after its restart. A client that gets no response then becomes the run's result. */
  private sendLateRequests(restarted: readonly NodeId[]): RecoveryResult["lateRequests"] {
    const { run, cluster } = this;
    if (cluster.stop !== undefined) return undefined;
    const options = {
      mayRecoverSlowly: this.mayRecoverSlowly(),
      hasViolation: () => run.hasViolation(),
      restartedByUs: this.restartedByUs,
    };
    const { settled, failures } = sendFinalRequestsAgain(this.setup, cluster, restarted, options);
    if (cluster.stop !== undefined) return undefined;
    if (settled.waitingClients.length === 0) return { restarted, failures };
    run.settled = settled;
    recordObservation(
      "stall-circumstance",
      "the system served its clients after the heal, and stopped doing so while the restarted servers were watched",
    );
    return undefined;
  }

  /** A scenario that states `settle` has chosen its deadline itself. */
  private get hasHardDeadline(): boolean {
    const { hasDefaultSettle, allow } = this.setup.scenario;
    return hasDefaultSettle !== true && classOf(lateRecovery, allow) !== "allowed";
  }

  /** Whether clients may wait longer than `settle`. */
  private mayRecoverSlowly(): boolean {
    if (!this.hasServers || this.lives === undefined || this.hasHardDeadline) return false;
    const hasRestarted = this.lives.all.some(({ stability }) => stability.starts > 1);
    return hasRestarted || this.cluster.operations.some(({ outcome }) => outcome === "ok");
  }
}
