/**
 * One run in the simulator, as a sequence of phases: boot, start, run the plan, heal, settle the membership, send final requests, end, record. A world
 * invokes them in this order inside `perform`, with its own steps between them. Its `RunDriver` decides what happens within the phases.
 */

import type { Recording, Settled } from "../check/checkers/recording.ts";
import type { PlannedFault } from "../faults/fault.ts";
import { lastFailedAssertion } from "../sim/core/assert.ts";
import { Cluster, setGuards } from "../sim/index.ts";
import type { ClusterOptions } from "../sim/options.ts";
import type { GroupHealth } from "../sim/servers/health.ts";
import type { RunDriver } from "../workloads/run-driver.ts";
import type { PlannedOperation } from "../workloads/workload.ts";
import { createCluster, halted, rootsOf } from "./create-cluster.ts";
import type { DrivenRun, ServerView } from "./drivers/driven-run.ts";
import { driverOf } from "./drivers/index.ts";
import { FinalRequests } from "./final-requests.ts";
import { awaitHungOperations } from "./hung-operations.ts";
import { askLostServers } from "./lost-servers.ts";
import { type CreateMonitor, type Monitoring, monitoringOf } from "./monitored.ts";
import { longestOutageOf } from "./outages.ts";
import { type Purpose, purposeOf } from "./purpose.ts";
import { countSimulation } from "./reasons.ts";
import { exceededTolerance, recordingOf } from "./recording.ts";
import { choicesOf } from "./run-choices.ts";
import type { Plan, RunChoices } from "./scenario.ts";
import { FaultSchedule, withStartFaults } from "./schedule-faults.ts";
import { ClusterStage, type StageView } from "./servers/cluster-stage.ts";
import { startOf } from "./servers/first-start.ts";
import { beginningOf, postponed } from "./servers/postponed.ts";
import type { Stage } from "./servers/stage.ts";
import { isEndStillJudged, type SettleOptions, settle } from "./settle.ts";
import type { Deployment, Rollouts } from "./upgrades/rollouts.ts";
import { attachRollouts, withVersions } from "./upgrades/versioned-run.ts";
import type { PlayedRecording, Setup, WorldOptions } from "./world.ts";

/** What the cluster of a run is made of, where a world has its own parts. */
export interface SimulationParts {
  readonly createCluster?: (options: ClusterOptions) => Cluster;
  readonly createMonitor?: CreateMonitor | undefined;
  readonly hiddenClient?: ClusterOptions["hiddenClient"];
  /** Given if its nodes are processes. The world then starts each with the version that `cluster.versions` has for it. */
  readonly deployment?: Deployment;
  /** If the start takes until after the plan's first item, the whole plan is postponed. Otherwise only what is overdue begins late. */
  readonly postponesPlan?: boolean;
  /** Called when the fault phase begins. */
  readonly view?: () => ServerView;
}

export interface FinalRequestSettings
  extends Pick<SettleOptions, "isHosted" | "mayRecoverSlowly" | "skippedQuietUs" | "restartedByUs"> {
  /** Whether the time to settle grows by an outage that is longer than it. */
  readonly outagesExtendSettle?: boolean;
}

/** The OpenTelemetry SDK exports its spans every five seconds. */
const lastExportsUs = 6_000_000;

/**
 * The last run of a protocol, which stays in memory until the next begins. V8 drops the optimised code of closures of which none is alive.
 * So a collection between two runs would make it compile all monitors and handlers again, which doubled the compiler's work.
 */
let lastRun: Cluster | undefined;

export class Simulation implements DrivenRun {
  readonly cluster: Cluster;
  readonly purpose: Purpose;
  readonly choices: RunChoices;
  readonly faults: FaultSchedule;
  readonly rollouts: Rollouts | undefined;
  /** The result of the driver's last phase. Undefined before that, and if the run has ended early. */
  settled: Settled | undefined;
  /** Whether the fault phase has run to its end, so that the heal and the final requests come next. Some drivers do these themselves. */
  awaitsHeal = false;
  private readonly setup: Setup;
  private readonly seed: number;
  private readonly options: WorldOptions;
  private readonly parts: SimulationParts;
  private readonly monitoring: Monitoring | undefined;
  private readonly driver: RunDriver;
  private currentPlan: Plan;
  private isPlanPlayed = false;
  private firstFaultUs: number;
  private postponedUs = 0;
  private isViolated = false;

  constructor(setup: Setup, plan: Plan, seed: number, options: WorldOptions, parts: SimulationParts = {}) {
    lastRun?.clear();
    lastRun = undefined;
    this.setup = setup;
    this.currentPlan = plan;
    this.seed = seed;
    this.options = options;
    this.parts = parts;
    this.purpose = purposeOf(setup.scenario, options);
    this.choices = choicesOf(setup, plan, seed);
    this.monitoring = monitoringOf(setup, () => this.cluster, parts.createMonitor);
    // While the system starts, a plan that will be postponed has no timed fault yet.
    this.firstFaultUs = firstFaultOf(setup, parts.postponesPlan === true ? postponed(plan, Number.POSITIVE_INFINITY) : plan);
    const { createCluster: create = (given) => new Cluster(given), hiddenClient } = parts;
    const calmSinceUs = (): number | undefined => this.calmSinceUs;
    const make = (given: ClusterOptions): Cluster => create({ ...given, hiddenClient, calmSinceUs });
    this.cluster = createCluster(setup, plan, seed, options, this.monitoring, () => this.firstFaultUs, make);
    this.faults = new FaultSchedule(setup.faults, this.cluster);
    this.rollouts = attachRollouts(setup, plan, this.cluster, parts.deployment);
    this.driver = driverOf(setup, this, options);
  }

  /** Calls `phases` with the real clock and randomness hidden, and closes the cluster afterwards. A halted run is recorded as it stands. */
  perform(phases: () => Recording): Recording {
    const earlierFailure = lastFailedAssertion();
    const recording = this.performGuarded(phases);
    const failure = lastFailedAssertion();
    // A hosted program may have caught the error, or crashed because of it. Neither may become a verdict.
    if (failure !== earlierFailure && this.cluster.stop?.check !== "cannot-host") throw failure;
    return recording;
  }

  private performGuarded(phases: () => Recording): Recording {
    const { cluster } = this;
    const { protocol } = this.setup;
    const release = protocol.surround?.() ?? setGuards();
    try {
      return phases();
    } catch (error) {
      if (error !== halted) throw error;
      this.settled = undefined;
      return this.record();
    } finally {
      countSimulation(cluster);
      cluster.close();
      if (protocol.surround === undefined) lastRun = cluster;
      else cluster.clear();
      release();
    }
  }

  /** Starts every node, under the faults that count from the start of the run. */
  boot(): void {
    this.faults.addAll(withStartFaults(this.plan, true));
    this.cluster.boot();
  }

  /** Before the plan of a run that describes the system: how each server of the clients' role responds. */
  describeResponses(): GroupHealth | undefined {
    const options = { isHosted: true };
    const responses = new FinalRequests(this.setup, this.cluster, options).describe();
    this.cluster.goOn();
    return responses;
  }

  /** The system is ready for clients, so the plan can begin. */
  start(): void {
    const { setup, cluster, seed } = this;
    if (this.plan.bootSeed !== undefined) cluster.reroot(rootsOf(seed, this.options));
    if (this.rollouts !== undefined) this.rollouts.startUpUs = cluster.nowUs;
    const start = startOf(setup, seed);
    if (start !== undefined) cluster.endStartUp(start !== "first");
    if (this.parts.postponesPlan === true) this.postponedUs = Math.max(0, cluster.nowUs - beginningOf(this.plan));
    this.currentPlan = postponed(this.plan, this.postponedUs);
    this.firstFaultUs = firstFaultOf(setup, this.plan);
    if (this.plan.healAtUs < cluster.nowUs) this.currentPlan = { ...this.plan, healAtUs: cluster.nowUs };
  }

  /** Has the driver run the fault phase. */
  runPlan(): void {
    const end = this.driver.runFaultPhase();
    this.awaitsHeal = end.kind === "heal";
    if (end.kind === "settled") this.settled = end.settled;
  }

  /** See `FaultSchedule`. */
  get calmSinceUs(): number | undefined {
    return this.faults.calmSinceUs;
  }

  /** Ends all faults, and drops the operations that no client has begun. */
  heal(): void {
    this.endFaults();
    this.cluster.dropBacklog();
  }

  /** Waits for the outcome of every membership change, and shuts down the removed servers whose faults ask for that. */
  settleMembership(): void {
    const { settleUs } = this.setup.scenario;
    this.cluster.settleChanges(settleUs);
    this.cluster.shutDownRemoved(settleUs);
  }

  /** Whether the faults have destroyed more than the system tolerates, so that it need not recover. */
  get isExcused(): boolean {
    return exceededTolerance(this.setup, this.plan, this.cluster) !== undefined;
  }

  /** Has the driver settle the system, by default with the final reads and the final requests. Returns whether every client got its responses. */
  sendFinalRequests({ outagesExtendSettle, ...settings }: FinalRequestSettings): boolean {
    const { setup, cluster, plan, isExcused } = this;
    const timed = outagesExtendSettle === true ? afterOutages(setup, plan, cluster) : setup;
    const hasViolation = (): boolean => this.hasViolation();
    const options = { ...settings, ending: this.choices.ending, isExcused, hasViolation, plannedRounds: plan.finalRound };
    this.settled = this.driver.settle({ isExcused, sendFinalRequests: () => settle(timed, cluster, options) });
    if (this.settled.waitingClients.length > 0) return false;
    if (!isEndStillJudged(setup, cluster, this.choices)) askLostServers(timed, plan, cluster);
    awaitHungOperations(timed, plan, cluster);
    return true;
  }

  /** Whether the history already has a violation, so that the verdict does not depend on a recovery. */
  hasViolation(): boolean {
    this.isViolated ||= this.options.hasViolation?.(this.record()) === true;
    return this.isViolated;
  }

  /** Lets the monitors judge what must have happened by now, unless the run has ended early. */
  end(): void {
    if (this.settled === undefined) return;
    this.cluster.end(this.settled.waitingClients.length > 0 || this.isExcused);
    if (this.monitoring !== undefined && this.parts.createMonitor !== undefined) this.cluster.linger(lastExportsUs);
  }

  /** What has happened so far. */
  record(): PlayedRecording {
    const { setup, monitoring, postponedUs, plan } = this;
    const skipsWorkload = this.purpose.kind === "form";
    // Alerts may rightly fire while a cluster forms.
    const judgesAlerts = monitoring !== undefined && !skipsWorkload;
    return {
      ...withVersions(recordingOf(setup, plan, this.cluster, this.settled), setup.scenario, this.rollouts),
      ...(this.isPlanPlayed ? { playedPlan: plan } : postponedUs > 0 && { postponedUs }),
      ...this.driver.record(),
      ...(skipsWorkload && { skipsWorkload }),
      ...(judgesAlerts && { monitored: monitoring.resultOf(plan) }),
    };
  }

  /** Lets a search act on the cluster outside the plan. Nothing of that is recorded, so the run only serves to measure the system. */
  experiment(direct: (stage: Stage) => void, view: StageView): void {
    const stage = new ClusterStage(this.cluster, new FaultSchedule(this.setup.faults, this.cluster), view, (operation) =>
      this.offer(operation),
    );
    // No fault begins in a cluster that has healed.
    this.cluster.healed = false;
    this.firstFaultUs = Math.min(this.firstFaultUs, this.cluster.nowUs);
    stage.play(() => direct(stage));
  }

  // What its driver calls. See `DrivenRun`.

  get plan(): Plan {
    return this.currentPlan;
  }

  view(): ServerView {
    return this.parts.view?.() ?? {};
  }

  offer(operation: PlannedOperation): void {
    if (operation.via !== undefined) this.cluster.routes.direct(operation.id, operation.via);
    this.driver.offer(operation);
  }

  schedulePlannedFaults(): void {
    this.faults.addAll(withStartFaults(this.plan, false));
  }

  announceFault(fault: PlannedFault): void {
    this.firstFaultUs = Math.min(this.firstFaultUs, firstFaultOf(this.setup, { ...this.plan, faults: [fault] }));
  }

  endFaults(): void {
    if (this.rollouts !== undefined) this.currentPlan = { ...this.plan, healAtUs: this.cluster.nowUs };
    this.faults.endAll();
    this.cluster.heal();
  }

  setPlayedPlan(plan: Plan): void {
    this.currentPlan = plan;
    this.isPlanPlayed = true;
  }
}

/** A server that doubles the wait between its retries may make the next one as long after an outage as that has lasted. */
function afterOutages(setup: Setup, plan: Plan, cluster: Cluster): Setup {
  const { scenario } = setup;
  const outageUs = longestOutageOf(setup, plan, cluster.firstEffectsUs);
  return outageUs <= scenario.settleUs ? setup : { ...setup, scenario: { ...scenario, settleUs: scenario.settleUs + outageUs } };
}

function firstFaultOf({ faults }: Setup, plan: Plan): number {
  return plan.faults.reduce(
    (first, { fault, atUs, moment }) => (faults.get(fault)?.ordinary === true ? first : Math.min(first, moment?.fromUs ?? atUs)),
    Number.POSITIVE_INFINITY,
  );
}
