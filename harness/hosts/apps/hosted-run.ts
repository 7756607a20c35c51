/** The phases of one run of a hosted app, and what they add to its recording. */

import type { Recording } from "../../check/checkers/recording.ts";
import type { NodeId } from "../../protocol.ts";
import { minBoot } from "../../run/servers/shared-boots.ts";
import type { Cluster } from "../../sim/index.ts";
import { defaultBudgets } from "../../sim/model/budgets.ts";
import { deadlockIn } from "../../sim/servers/goroutines.ts";
import type { Healthy } from "../../sim/servers/health.ts";
import type { UrlScan } from "../../sim/servers/url-scan.ts";
import { firstEffects } from "../../worlds/outages.ts";
import { type Experiment, endsWhenReady, type Purpose, purposeOf } from "../../worlds/purpose.ts";
import { asStart } from "../../worlds/reasons.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { isEndStillJudged } from "../../worlds/settle.ts";
import { Simulation } from "../../worlds/simulation.ts";
import type { Setup, WorldOptions } from "../../worlds/world.ts";
import { warnOfFailures } from "../containers/common/client-problems.ts";
import { endBoot } from "../executables/tape/reuse.ts";
import { listGoroutines } from "../go/goroutines.ts";
import { countActivity, remark } from "../machine/activity.ts";
import { recordStacks } from "../machine/call-stacks.ts";
import { printing } from "../machine/printing.ts";
import { watchActs } from "../nodejs/acts.ts";
import { recordCoverage } from "../nodejs/coverage/recorder.ts";
import { withHostLimit } from "../nodejs/diagnostics/limits.ts";
import { watchRequests, withHungRequests } from "../nodejs/diagnostics/no-response.ts";
import { withRequestLines } from "../nodejs/diagnostics/request-lines.ts";
import { type TranscriptOptions, withTranscript } from "../nodejs/diagnostics/transcript.ts";
import { directedStartsOf } from "../nodejs/directed-starts.ts";
import { afterRun } from "../nodejs/leftovers.ts";
import { followJobs, followRequests } from "../nodejs/request-context.ts";
import { withSenders } from "../simulated-databases/senders.ts";
import { costsOf, type Marks } from "./costs.ts";
import { withInputs } from "./executables/inputs.ts";
import { endSharedBoot, listThreads } from "./executables/launch.ts";
import { runningGoProcesses } from "./go/machines.ts";
import type { Hosting, StartedApp } from "./hosting.ts";
import { AppInstruments } from "./instruments/instruments.ts";
import type { Boot } from "./lifetime/run-recovery.ts";
import { RunRecovery } from "./lifetime/run-recovery.ts";
import { runInspector } from "./open-run.ts";
import { withServerWords } from "./server-faults.ts";
import { StartBackoff } from "./startup/backoff.ts";
import { describeServersUp } from "./startup/progress.ts";
import { StateWatch } from "./state-watch.ts";
import { statusClientId } from "./status/machine.ts";
import type { StatusRun } from "./status/status-run.ts";
import { withMigrators } from "./upgrades/app-deployment.ts";
import { releaseOf } from "./upgrades/release.ts";

/** In one turn of a process. An app that fills an SQLite database row by row has about ten for each. */
const maxEffects = 500_000;
/** How often a start in which nothing happens is examined, in µs. */
const idleLookUs = 100_000;

export class HostedRun {
  /** Whether it has stalled after a connection timed out sooner than on Linux. See `confirmStall`. */
  followsShortTimeout = false;
  private readonly setup: Setup;
  private readonly plan: Plan;
  private readonly seed: number;
  private readonly options: WorldOptions;
  private readonly hosting: Hosting | undefined;
  private readonly hasServers: boolean;
  private readonly boots: Boot[] = [];
  private readonly purpose: Purpose;
  private app: StartedApp | undefined;
  private instruments: AppInstruments | undefined;
  private recovery: RunRecovery | undefined;
  private states: StateWatch | undefined;
  private healthy: Healthy | undefined;
  private isDescribing = false;
  private activity: ReturnType<typeof countActivity>;
  private stacks: ReturnType<typeof recordStacks>;
  private seenActs: ReturnType<typeof watchActs> | undefined;
  private readyAtUs: number | undefined;
  private listeningAtUs: number | undefined;
  private readonly marks: Marks = {};
  private reusableBootUs: number | undefined;

  constructor(setup: Setup, plan: Plan, seed: number, options: WorldOptions, hosting: Hosting | undefined) {
    this.setup = setup;
    this.plan = plan;
    this.seed = seed;
    this.options = options;
    this.hosting = hosting;
    this.purpose = purposeOf(setup.scenario, options);
    this.hasServers = setup.protocol.world?.hasCompleteServers === true;
  }

  run(): Recording {
    const { setup } = this;
    if (setup.old !== undefined) releaseOf(setup.old).define();
    const simulate = (): Recording => {
      const run = this.createSimulation();
      return run.perform(() => this.runInspected(run));
    };
    // The race finder compares an app with itself, so a call that is refused in every ordering cannot cause a finding.
    const limited = setup.workload.usesInstruments === true ? simulate : () => withHostLimit(simulate);
    return this.complete(withInputs(this.hosting?.root, limited));
  }

  private runInspected(run: Simulation): Recording {
    const { cluster } = run;
    this.begin(run);
    const inspector = this.options.trace === true ? runInspector : undefined;
    const open = { cluster, machines: this.app?.readiness.machines ?? new Map(), containers: this.app?.containers };
    inspector?.begin(open);
    const recording = this.runPhases(run);
    inspector?.end(open, recording.digest);
    return recording;
  }

  private runPhases(run: Simulation): Recording {
    const { purpose } = this;
    const recovery = this.recovery!;
    if (!(this.hasServers ? asStart(() => this.start(run)) : this.start(run))) return run.record();
    this.mark("ready", run.cluster);
    switch (purpose.kind) {
      case "start":
        return run.record();
      case "describe":
        this.describe(run);
        return run.record();
      case "test":
        this.runPlan(run, () => this.recover(run));
        break;
      case "form":
        this.runPlan(run, () => this.finishForming(run.cluster));
        break;
      case "control":
        this.runPlan(run, () => {
          this.healthy = recovery.describeEnd(purpose.atUs);
        });
        break;
      case "measure":
        if (purpose.describes) this.describe(run);
        this.runPlan(run, () => recovery.recover());
        return this.measure(run, purpose.experiment);
    }
    return this.withThreads(run.cluster, this.record(run));
  }

  /** Returns false if a scan has ended the run. */
  private start(run: Simulation): boolean {
    const { purpose } = this;
    if (this.stacks !== undefined) this.stacks.isPaused = this.options.reuses === "boot";
    run.boot();
    const onPortScan = purpose.kind === "measure" ? purpose.onPortScan : undefined;
    if (onPortScan !== undefined && this.status?.watchStart(onPortScan) === false) return false;
    if (this.urlScan !== undefined && this.app?.status?.watchUrls(this.urlScan) === false) return false;
    this.awaitReadiness(run.cluster);
    if (this.stacks !== undefined) this.stacks.isPaused = false;
    return true;
  }

  /** `afterHeal` is not called in a run that has ended early. */
  private runPlan(run: Simulation, afterHeal: () => void): void {
    const { cluster } = run;
    const { calmFailures } = this.healthy ?? this.setup.healthy ?? {};
    if (calmFailures !== undefined) cluster.halt({ check: "cannot-host", sentence: calmFailures }, "budget");
    if (this.readyAtUs !== undefined || this.app?.waits === false) this.beginPolling(cluster);
    this.app?.containers?.onReady?.();
    run.start();
    if (this.plan.skipsStarts && this.options.purpose === undefined) this.recovery!.skipStarts();
    this.mark("begun", cluster);
    run.runPlan();
    if (run.awaitsHeal) {
      this.recovery!.beforeHeal();
      run.heal();
      this.app?.ends?.awaitEnd();
      run.settleMembership();
      afterHeal();
    }
    run.end();
    if (cluster.suppressedFaults > 0 && firstEffects(this.setup, this.plan, cluster.firstEffectsUs).length === 0)
      remark(
        "warning",
        "no fault had an effect, because ANTITHESIS_STOP_FAULTS ended or skipped them; ask for fewer or shorter periods",
      );
    this.mark("ended", cluster);
  }

  /** See `Lives`. */
  get hasSkippedWrongly(): boolean {
    return this.recovery?.hasSkippedWrongly === true;
  }

  /** Undefined unless the servers are asked for their roles in this run. */
  private get status(): StatusRun | undefined {
    return this.asksRoles ? this.app?.status : undefined;
  }

  private get urlScan(): UrlScan | undefined {
    return this.purpose.kind === "start" ? this.purpose.urlScan : undefined;
  }

  private get asksRoles(): boolean {
    const { script, runsToEnd } = this.setup.workload;
    const hasOwnRequests = (script ?? runsToEnd ?? this.options.driver?.isScripted) !== undefined;
    return this.hosting?.hasStatus === true && !hasOwnRequests && this.purpose.kind !== "form";
  }

  private beginPolling(cluster: Cluster): void {
    const healthy = this.healthy ?? this.setup.healthy;
    if (healthy === undefined || cluster.stop !== undefined) return;
    this.isDescribing = true;
    this.status?.begin(healthy.statuses);
    this.isDescribing = false;
  }

  private recover(run: Simulation): void {
    const { skipsWatch = false } = this.options;
    this.recovery!.recover(skipsWatch);
    const hasRecovered = run.cluster.stop === undefined && run.settled?.unanswered.length === 0;
    if (!hasRecovered || skipsWatch || run.isExcused || run.hasViolation()) return;
    this.status?.checkRecovery(!isEndStillJudged(this.setup, run.cluster, run.choices));
  }

  private record(run: Simulation): Recording {
    // A scripted run only serves to judge or plan another.
    const awaitsRequests = run.settled !== undefined && this.options.driver?.isScripted !== true;
    return awaitsRequests ? withHungRequests(run.cluster, run.record()) : run.record();
  }

  /** Only a system that works gets the experiment. */
  private measure(run: Simulation, experiment: Experiment): Recording {
    const { cluster } = run;
    const recording = this.record(run);
    if (cluster.stop !== undefined || run.settled?.unanswered.length !== 0) return this.withThreads(cluster, recording);
    this.isDescribing = true;
    run.experiment((stage) => experiment(stage, this.healthy), {
      listens: (node) => this.listens(node),
      hasFinished: (node) => this.app?.readiness.machines.get(node)?.staysDown === true,
      roles: this.status?.roles,
    });
    return recording;
  }

  private mark(name: keyof Marks, { nowUs: atUs, events, operations }: Cluster): void {
    if (this.activity !== undefined)
      this.marks[name] = { atUs, workUs: this.activity.workAt(events), operations: operations.length };
  }

  /** A crash may keep the cluster from forming, which is no violation. But its servers must be able to start. */
  private finishForming(cluster: Cluster): void {
    const { readiness } = this.app!;
    cluster.runWhile(readiness.longestStartMs * 1_000, () => !readiness.areClientsReady);
    this.readyAtUs = cluster.nowUs;
    this.recovery!.awaitStarts();
  }

  private createSimulation(): Simulation {
    // Bugs are planted in the acts of programs, so the simulator's own effects are left alone.
    const { survey: _survey, mutation: _mutation, observer, ...options } = this.options;
    // Strategies count the moments that faults can wait for, and no fault waits before the app is ready.
    const isStarting = (): boolean => this.isDescribing || (this.app?.waits === true && this.readyAtUs === undefined);
    const later: typeof observer =
      observer && ((...handled) => (isStarting() || handled[0].id === statusClientId ? undefined : observer(...handled)));
    const budgets = { ...(options.budgets ?? defaultBudgets), effects: maxEffects };
    const setup = { ...this.setup, scenario: withMigrators(this.setup.scenario), mutation: undefined };
    return new Simulation(
      setup,
      this.plan,
      this.seed,
      { ...options, observer: later, budgets },
      {
        postponesPlan: this.hosting?.hasNativePrograms === true,
        deployment: { migrate: (id, database) => this.app!.deployment!.migrate(id, database) },
        view: () => ({
          instruments: this.instruments,
          listens: (node) => this.listens(node),
          timeoutsEndUs: () => this.recovery!.timeoutsEndUs(),
          roles: this.status?.roles,
        }),
        createMonitor: this.hosting?.createMonitor,
        ...((this.asksRoles || this.urlScan !== undefined) && {
          hiddenClient: { id: statusClientId, create: (ctx) => this.app!.createStatusClient!(ctx) },
        }),
      },
    );
  }

  /** Sets up everything that watches the machines, before they are made. */
  private begin(run: Simulation): void {
    const { cluster } = run;
    const { setup, options, hasServers } = this;
    this.stacks = recordStacks(hasServers && options.trace === true && options.sites !== false);
    afterRun(() => recordStacks(false));
    this.activity = countActivity(hasServers);
    for (const fact of setup.protocol.goals ?? []) this.activity?.declare(fact);
    afterRun(() => countActivity(false));
    this.seenActs = watchActs(options.survey, options.mutation ?? setup.mutation);
    afterRun(watchRequests(cluster));
    if (setup.workload.usesInstruments === true) this.instruments = this.createInstruments(cluster);
    const onBoot = (node: NodeId): void => void this.boots.push({ node, atUs: cluster.nowUs });
    this.app = this.hosting?.begin(setup, onBoot, this.instruments, cluster, this.seed, run.choices);
    if (hasServers && this.app !== undefined) this.states = new StateWatch(cluster, this.app.readiness.machines);
    if (this.app !== undefined && hasServers) this.app.readiness.backoff = new StartBackoff(cluster);
    this.recovery = new RunRecovery(setup, run, this.app, this.boots);
  }

  private createInstruments(cluster: Cluster): AppInstruments {
    const { scenario, workload } = this.setup;
    const instruments = new AppInstruments(cluster, workload.controlsJobs?.(scenario.workload.settings) === true);
    instruments.directedStarts = directedStartsOf(this.plan.operations, scenario.servers);
    afterRun(followRequests());
    if (this.options.measuresCode === true) afterRun(recordCoverage());
    const { background } = instruments;
    if (background !== undefined) afterRun(followJobs(() => background.enter()));
    return instruments;
  }

  /** What is planned for an earlier time begins when this returns. */
  private awaitReadiness(cluster: Cluster): void {
    const { app, activity, plan } = this;
    app?.awaitTest?.();
    if (app !== undefined && this.purpose.kind === "form") {
      app.readiness.mayFail = true;
      app.devices?.release(plan);
      runUntilReady(cluster, { readiness: app.readiness, waits: false }, () => app.readiness.backoff?.reset());
    } else if (app?.commands !== undefined) this.readyAtUs = app.commands.start(plan, this.seed);
    else if (app?.devices !== undefined) this.readyAtUs = app.devices.start(plan);
    else if (app !== undefined && (app.waits || endsWhenReady(this.purpose)))
      this.readyAtUs = runUntilReady(cluster, app, () => this.onListening(cluster));
    if (this.readyAtUs !== undefined && activity?.fitsTape === true) this.reusableBootUs = activity.result(cluster.events).workUs;
    if (plan.bootSeed !== undefined) endSharedBoot();
    // A dry run cannot know yet whether seeds will share its boot.
    else if (this.options.reuses === "boot") endBoot((this.reusableBootUs ?? 0) >= minBoot.workUs);
  }

  private onListening({ nowUs }: Cluster): void {
    if (this.listeningAtUs !== undefined) return;
    this.listeningAtUs = nowUs;
    this.app!.readiness.backoff?.reset();
  }

  /** Nothing is described of a system that does not get ready, or that fails without any fault. */
  private describe({ cluster }: Simulation): void {
    if (cluster.stop !== undefined || (this.app?.waits === true && this.readyAtUs === undefined)) return;
    this.isDescribing = true;
    const healthy = this.recovery!.describe(() => this.mark("idle", cluster), this.hosting?.secrets.mask);
    const statuses = cluster.stop === undefined ? this.status?.describe() : undefined;
    this.healthy = healthy && { ...healthy, ...(statuses && { statuses }) };
    this.isDescribing = false;
  }

  /** A script must not wait for a node that it has to start itself. */
  private listens(node: NodeId): boolean {
    return this.instruments?.directedStarts.has(node) === true || this.app?.readiness.ports.get(node)?.() !== undefined;
  }

  /** Lists the threads of the servers for a trace. After a run that has settled, a cycle of locks among them is a deadlock. */
  private withThreads(cluster: Cluster, recording: Recording): Recording {
    const { driver, trace, lingersUs } = this.options;
    const findsDeadlocks = this.hasServers && driver?.isScripted !== true && recording.settled !== undefined && !recording.stop;
    const hanging = this.recovery!.hangingServer;
    if (trace !== true && !findsDeadlocks && hanging === undefined) return recording;
    if (lingersUs !== undefined) cluster.linger(lingersUs);
    const isListed = (node: NodeId): boolean => cluster.isUp(node) && this.setup.scenario.servers.some(({ id }) => id === node);
    const goroutines = [
      ...listGoroutines(runningGoProcesses().filter(([node]) => isListed(node))),
      ...listThreads(isListed, (node) => this.stacks !== undefined || node === hanging),
    ];
    // A server with damaged files may stop responding.
    const deadlock = findsDeadlocks ? deadlockIn(goroutines.filter(({ node }) => !cluster.damagedServers.has(node))) : undefined;
    const waitsIn = goroutines.find(({ node }) => node === hanging)?.groups[0]?.stack[0]?.name;
    return {
      ...recording,
      ...(trace === true && goroutines.length > 0 && { goroutines }),
      ...(deadlock && { deadlock }),
      ...(waitsIn !== undefined && { waitsIn }),
    };
  }

  /** Adds what the machines and the instruments have recorded. */
  private complete(recording: Recording): Recording {
    const { app, activity, instruments, hosting, boots, readyAtUs, reusableBootUs } = this;
    const blamed = this.recovery?.blamed;
    const lacksResponses = recording.stop === undefined && (recording.settled?.unanswered.length ?? 0) > 0;
    const hasStalled =
      blamed !== undefined || lacksResponses || (recording.stop !== undefined && this.status?.hasStalled === true);
    this.followsShortTimeout = hasStalled && activity?.hasShortenedTimeout === true;
    if (hosting?.hasContainers === true) warnOfFailures(recording);
    for (const { input, outcome } of recording.maintenance ?? []) activity?.onMaintenance(input.f, outcome === "ok");
    const mayEnd = this.hasServers || this.setup.workload.runsToEnd === true;
    const program = mayEnd ? app?.ends?.resultOf(this.plan, recording.firstEffectsUs) : undefined;
    const mustServe = this.hasServers && program === undefined && recording.skipsWorkload !== true;
    const diagnosis = mustServe && app?.waits === true ? app.readiness.diagnosis : undefined;
    const brokenSetUp = diagnosis?.explain(
      { ...recording, ...(this.healthy && { healthy: this.healthy }) },
      readyAtUs !== undefined,
      hosting?.secrets.mask,
    );
    const costs =
      this.purpose.kind === "measure" && costsOf(this.marks, this.setup.scenario.servers.length, this.recovery?.skippedQuietUs);
    if (brokenSetUp !== undefined) printing.onStage(brokenSetUp[0]!);
    return {
      ...recording,
      ...(brokenSetUp && { brokenSetUp }),
      ...(program && { program }),
      ...(this.healthy && { healthy: this.healthy }),
      ...(costs && { costs }),
      ...(this.status?.roles && { roles: this.status.roles.log }),
      ...(this.states && { serverStates: this.states.log }),
      ...(this.listeningAtUs !== undefined && { listeningAtUs: this.listeningAtUs }),
      ...(app?.commands && { commands: app.commands.results() }),
      restarts: boots.filter(({ node }, i) => boots.findIndex((boot) => boot.node === node) < i),
      ...(readyAtUs !== undefined && { readyAtUs }),
      ...(reusableBootUs !== undefined && { reusableBootUs }),
      trace: this.options.trace === true ? this.explained(recording.trace) : [],
      mutationSeen: this.seenActs?.(),
      ...(activity && { activity: activity.result(recording.events) }),
      ...(app?.deployment && { migrationWaits: app.deployment.endWaits() }),
      ...(instruments && { jobs: instruments.jobs, observations: observationsOf(instruments) }),
    };
  }

  private explained(trace: Recording["trace"]): Recording["trace"] {
    const withStacks = this.stacks === undefined ? trace : withServerWords(this.stacks.resolve(trace));
    const machines = this.app?.readiness.machines;
    const { clients } = this.setup.scenario;
    const decoderOf = (node: string) => machines?.get(node)?.process?.node?.decoder;
    const options: TranscriptOptions = {
      keepsContents: (from, to) => !clients.includes(from) && !clients.includes(to),
      decoder: (bytes, from, to) => (decoderOf(from) ?? decoderOf(to))?.(bytes, from, to),
    };
    return withSenders(withRequestLines(withTranscript(withStacks, this.hasServers ? undefined : options)));
  }
}

function observationsOf({
  snapshots,
  activities,
  firstInterruptionUs,
  background,
}: AppInstruments): NonNullable<Recording["observations"]> {
  const observations = { snapshots, activities: activities.all, firstInterruptionUs };
  if (background === undefined) return observations;
  const { runs, hasEscaped, advancedMs } = background;
  return { ...observations, jobs: { names: runs.map(({ name }) => name), hasEscaped, advancedMs } };
}

/** Returns when that was, or undefined if never. Where the run waits, a client ends it if the app takes too long. */
function runUntilReady(
  cluster: Cluster,
  { readiness, waits }: Pick<StartedApp, "readiness" | "waits">,
  onListening?: () => void,
): number | undefined {
  let shownUp = -1;
  let { deaf } = readiness;
  const lastUs = (waits ? 4 : 1) * readiness.longestStartMs * 1_000;
  for (let atUs = 0; atUs <= lastUs; atUs += 1_000) {
    const up = readiness.countUp(deaf);
    if (up > shownUp) printing.onStage(describeServersUp(up, readiness.awaitedCount));
    shownUp = Math.max(shownUp, up);
    const { events } = cluster;
    cluster.runUntil(atUs);
    if (cluster.stop !== undefined) break;
    // Clients that back off leave most milliseconds empty, and they get ready only in an event.
    const isEmpty = waits && readiness.backoff !== undefined && cluster.events === events;
    if (isEmpty && atUs % idleLookUs !== 0) continue;
    deaf = readiness.deaf;
    if (deaf.length === 0) onListening?.();
    if (waits ? readiness.areClientsReady : deaf.length === 0) {
      printing.onStage("the app is ready, and the clients have begun");
      return atUs;
    }
  }
  return undefined;
}
