/** The phases of one run of a hosted app, and what they add to its recording. */

import type { Recording } from "../../check/checkers/recording.ts";
import { type Legacy, latestFormat, legacyOf } from "../../compat/formats.ts";
import type { NodeId } from "../../protocol.ts";
import { isEnabled } from "../../races/test-kinds.ts";
import { minBoot } from "../../run/shared-boots.ts";
import type { Cluster } from "../../sim/index.ts";
import { defaultBudgets } from "../../sim/model/budgets.ts";
import { deadlockIn } from "../../sim/model/goroutines.ts";
import type { Healthy } from "../../sim/model/health.ts";
import type { CreateMonitor } from "../../worlds/monitored.ts";
import { firstEffects } from "../../worlds/outages.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { Simulation } from "../../worlds/simulation.ts";
import type { Setup, System, WorldOptions } from "../../worlds/world.ts";
import type { Mask } from "../common/env-files.ts";
import { withSenders } from "../databases/senders.ts";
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
import { withTranscript } from "../nodejs/diagnostics/transcript.ts";
import { directedStartsOf } from "../nodejs/directed-starts.ts";
import { afterRun } from "../nodejs/leftovers.ts";
import { followJobs, followRequests } from "../nodejs/request-context.ts";
import type { CommandRun } from "./commands/command-run.ts";
import { warnOfFailures } from "./containers/client-problems.ts";
import type { ContainerRun } from "./containers/container-run.ts";
import { costsOf, type Marks } from "./costs.ts";
import { withInputs } from "./executables/inputs.ts";
import { endSharedBoot, listThreads } from "./executables/launch.ts";
import { runningGoProcesses } from "./go/machines.ts";
import { awaitLastStarts, type Boot } from "./lifetime/legacy/last-starts.ts";
import { LegacyRecovery } from "./lifetime/legacy/recovery.ts";
import { Lives } from "./lifetime/lives.ts";
import { Recovery } from "./lifetime/recovery.ts";
import { describeServers } from "./lifetime/servers.ts";
import { runInspector } from "./open-run.ts";
import { Probe } from "./probe/probe.ts";
import type { ProgramEnds } from "./program-ends.ts";
import { withServerWords } from "./server-faults.ts";
import type { Readiness } from "./startup/readiness.ts";
import { type AppDeployment, withMigrators } from "./upgrades/app-deployment.ts";
import { releaseOf } from "./upgrades/release.ts";

/** In one turn of a process. An app that fills an SQLite database row by row has about ten for each. */
const maxEffects = 500_000;

/** How long the servers are watched to see what lasts: without faults, and after a restart. A chatty cluster reaches the limit of events first. */
const watchUs = 150_000_000;
const describingEvents = 2_000;
const lastEvents = { min: 300, share: 0.1 } as const;
const lastWatch = { forUs: 10_000_000, maxEvents: Number.POSITIVE_INFINITY } as const;

/** What one app adds to the world. */
export interface Hosting {
  /** Called before the machines of a run are made. Returns what they will report to, and whether the run must wait for them. */
  readonly begin: (
    setup: Setup,
    onBoot: (node: NodeId) => void,
    probe: Probe | undefined,
    cluster: Cluster,
    seed: number,
  ) => {
    readonly readiness: Readiness;
    readonly waits: boolean;
    readonly deployment?: AppDeployment | undefined;
    readonly ends?: ProgramEnds;
    readonly commands?: CommandRun | undefined;
    readonly containers?: ContainerRun;
    awaitTest?(): void;
  };
  /** The real folder of the project. */
  readonly root?: string;
  readonly mask?: Mask | undefined;
  /** Whether it has Go programs or executables, whose start-up varies by seconds. */
  readonly hasNativePrograms?: boolean;
  readonly hasContainers?: boolean;
  readonly createMonitor?: CreateMonitor;
}

export class HostedRun {
  /** What may have caused a stall of this run, other than the servers. See `confirmStall`. */
  readonly doubts = { description: false, tcpTimeout: false };
  private readonly setup: Setup;
  private readonly plan: Plan;
  private readonly seed: number;
  private readonly options: WorldOptions;
  private readonly hosting: Hosting | undefined;
  private readonly legacy: Legacy;
  private readonly hasServers: boolean;
  private readonly boots: Boot[] = [];
  private app: ReturnType<Hosting["begin"]> | undefined;
  private probe: Probe | undefined;
  private lives: Lives | undefined;
  private recovery: Recovery | LegacyRecovery | undefined;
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
    this.legacy = legacyOf(setup.format ?? latestFormat);
    this.hasServers = (setup.protocol as System).world?.hasCompleteServers === true;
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
    this.begin(cluster);
    const inspector = this.options.trace === true ? runInspector : undefined;
    const open = { cluster, machines: this.app?.readiness.machines ?? new Map(), containers: this.app?.containers };
    inspector?.begin(open);
    const recording = this.runPhases(run);
    inspector?.end(open, recording.digest);
    return recording;
  }

  private runPhases(run: Simulation): Recording {
    const { cluster } = run;
    run.boot();
    this.awaitReadiness(cluster);
    this.mark("ready", cluster);
    const { describes, untilReady, experiment } = this.options;
    if (describes === true) this.describe(run);
    if (untilReady === true) return run.record();
    run.start();
    this.mark("begun", cluster);
    run.runPlan({ instruments: this.probe, listens: (node) => this.listens(node) });
    if (run.awaitsHeal) {
      run.heal();
      this.app?.ends?.awaitEnd();
      run.settleMembership();
      if (typeof describes === "object") this.describeEnd(cluster, describes.atUs);
      else if (this.isForming) this.finishForming(cluster);
      else this.recover(run);
    }
    run.end();
    if (cluster.suppressedFaults > 0 && firstEffects(this.setup, this.plan, cluster.firstEffectsUs).length === 0)
      remark(
        "warning",
        "no fault had an effect, because ANTITHESIS_STOP_FAULTS ended or skipped them; ask for fewer or shorter periods",
      );
    // A scripted run only serves to judge or plan another.
    const awaitsRequests = run.settled !== undefined && this.options.script === undefined;
    this.mark("ended", cluster);
    const recording = awaitsRequests ? withHungRequests(cluster, run.record()) : run.record();
    if (experiment === undefined || cluster.stop !== undefined || run.settled?.unanswered.length !== 0)
      return this.withThreads(cluster, recording);
    this.isDescribing = true;
    run.experiment(
      (stage) => experiment(stage, this.healthy),
      (node) => this.listens(node),
    );
    return recording;
  }

  private mark(name: keyof Marks, { nowUs: atUs, events, operations }: Cluster): void {
    if (this.activity !== undefined)
      this.marks[name] = { atUs, workUs: this.activity.workAt(events), operations: operations.length };
  }

  private get isForming(): boolean {
    return this.setup.scenario.start === "forming";
  }

  /** A crash may keep the cluster from forming, which is no violation. But its servers must be able to start. */
  private finishForming(cluster: Cluster): void {
    const { readiness } = this.app!;
    cluster.runWhile(readiness.longestStartMs * 1_000, () => !readiness.areClientsReady);
    this.readyAtUs = cluster.nowUs;
    this.recovery = new Recovery({ ...this.setup, healthy: undefined }, cluster, () => this.lives!.all);
    this.recovery.awaitServers(undefined);
  }

  private createSimulation(): Simulation {
    // Bugs are planted in the acts of programs, so the simulator's own effects are left alone.
    const { survey: _survey, mutation: _mutation, observer, ...options } = this.options;
    // Strategies count the moments that faults can wait for, and no fault waits before the app is ready.
    const isStarting = (): boolean => this.isDescribing || (this.app?.waits === true && this.readyAtUs === undefined);
    const later: typeof observer = observer && ((...handled) => (isStarting() ? undefined : observer(...handled)));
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
        createMonitor: this.hosting?.createMonitor,
      },
    );
  }

  /** Sets up everything that watches the machines, before they are made. */
  private begin(cluster: Cluster): void {
    const { setup, options, hasServers } = this;
    this.stacks = recordStacks(hasServers && options.trace === true && options.sites !== false);
    afterRun(() => recordStacks(false));
    this.activity = countActivity(hasServers);
    for (const fact of setup.protocol.goals ?? []) this.activity?.declare(fact);
    afterRun(() => countActivity(false));
    this.seenActs = watchActs(options.survey, options.mutation ?? setup.mutation);
    afterRun(watchRequests(cluster));
    if (setup.workload.usesInstruments === true) this.probe = this.createProbe(cluster);
    const onBoot = (node: NodeId): void => void this.boots.push({ node, atUs: cluster.nowUs });
    this.app = this.hosting?.begin(setup, onBoot, this.probe, cluster, this.seed);
    if (this.app === undefined || this.legacy.unjudgedExits) return;
    const { waits, readiness } = this.app;
    const lives = new Lives(setup, cluster, () => waits && !readiness.areClientsReady);
    readiness.onMachine = (machine) => lives.watch(machine);
    this.lives = lives;
    this.recovery = this.legacy.undescribedHealth
      ? new LegacyRecovery(setup, lives)
      : new Recovery(setup, cluster, () => lives.all);
  }

  private createProbe(cluster: Cluster): Probe {
    const { scenario } = this.setup;
    const probe = new Probe(cluster, isEnabled(Object(scenario.workload.settings), "background"));
    probe.directedStarts = directedStartsOf(this.plan.operations, scenario.servers);
    afterRun(followRequests());
    if (this.options.measuresCode === true) afterRun(recordCoverage());
    const { background } = probe;
    if (background !== undefined) afterRun(followJobs(() => background.enter()));
    return probe;
  }

  /** What is planned for an earlier time begins when this returns. */
  private awaitReadiness(cluster: Cluster): void {
    const { app, activity, plan } = this;
    app?.awaitTest?.();
    if (app !== undefined && this.isForming) {
      app.readiness.mayFail = true;
      runUntilReady(cluster, { readiness: app.readiness, waits: false });
    } else if (app?.commands !== undefined) this.readyAtUs = app.commands.start(plan, this.seed);
    else if (app !== undefined && (app.waits || this.options.untilReady === true))
      this.readyAtUs = runUntilReady(cluster, app, () => (this.listeningAtUs ??= cluster.nowUs));
    if (this.readyAtUs !== undefined && activity?.fitsTape === true) this.reusableBootUs = activity.result(cluster.events).workUs;
    if (plan.bootSeed !== undefined) endSharedBoot();
    // A dry run cannot know yet whether seeds will share its boot.
    else if (this.options.reuses === "boot") endBoot((this.reusableBootUs ?? 0) >= minBoot.workUs);
  }

  /** Nothing is described of a system that does not get ready, or that fails without any fault. */
  private describe(run: Simulation): void {
    const { cluster } = run;
    if (this.lives === undefined || cluster.stop !== undefined || (this.app!.waits && this.readyAtUs === undefined)) return;
    this.isDescribing = true;
    const watch = { forUs: watchUs, maxEvents: Math.max(describingEvents, cluster.events / 4) };
    const servers = describeServers(this.setup.scenario, cluster, this.lives.all, watch);
    this.mark("idle", cluster);
    const programs = this.lives.all.map(({ id, machine }) => [id, [...new Set(machine.process?.programs?.())].sort()]);
    const responses = cluster.stop === undefined ? run.describeResponses() : undefined;
    this.healthy = { ...servers, responses, programs: Object.fromEntries(programs) };
    this.isDescribing = false;
  }

  private describeEnd(cluster: Cluster, atUs: number): void {
    cluster.runUntil(atUs - lastWatch.forUs);
    this.healthy = describeServers(this.setup.scenario, cluster, this.lives!.all, lastWatch);
  }

  /** Whether clients may wait longer than `settle`. A scenario that states another time than the default has chosen its deadline itself. */
  private mayRecoverSlowly(cluster: Cluster): boolean {
    const { settleUs } = this.setup.scenario;
    const defaultUs = (this.setup.protocol as System).world?.settleUs ?? 0;
    if (!this.hasServers || this.lives === undefined || settleUs < defaultUs) return false;
    if (this.lives.all.some(({ stability }) => stability.starts > 1)) return true;
    return !this.legacy.undescribedHealth && settleUs === defaultUs && cluster.operations.some(({ outcome }) => outcome === "ok");
  }

  /** A script must not wait for a node that it has to start itself. */
  private listens(node: NodeId): boolean {
    return this.probe?.directedStarts.has(node) === true || this.app?.readiness.ports.get(node)?.() !== undefined;
  }

  /** After the heal: the servers listen again, the test commands end, clients get responses, and every server outlives its start. */
  private recover(run: Simulation): void {
    const { app, recovery, hasServers, legacy } = this;
    const { isExcused } = run;
    const awaitListeners = (): void => (isExcused || !hasServers ? undefined : recovery?.awaitListeners());
    app?.commands?.finish(awaitListeners);
    awaitListeners();
    const hasResponded = run.probe({
      isHosted: true,
      outagesExtendSettle: hasServers && !legacy.periodicSeeds,
      mayRecoverSlowly: this.mayRecoverSlowly(run.cluster),
    });
    app?.containers?.finishHooks(run.cluster, this.setup.scenario.settleUs, isExcused);
    if (!hasResponded || isExcused || app === undefined || legacy.uncheckedLastStarts) return;
    if (recovery === undefined) awaitLastStarts(run.cluster, app.readiness.restarts, this.boots);
    // The checker `exit-status` judges an app whose nodes have all turned out to be programs that end.
    else if (this.setup.workload.runsToEnd === true || app.ends?.isProgram() !== true) {
      const hasRestarted = this.lives!.all.some(
        ({ stability, machine }) => stability.starts > 1 && machine.executable !== undefined,
      );
      const maxEvents = Math.max(lastEvents.min, run.cluster.events * lastEvents.share);
      recovery.awaitServers(hasRestarted ? { forUs: watchUs, maxEvents } : undefined);
    }
  }

  private get checksEnd(): boolean {
    return this.hasServers && !this.legacy.uncheckedEnd;
  }

  /** Lists the threads of the servers for a trace. After a run that has settled, a cycle of locks among them is a deadlock. */
  private withThreads(cluster: Cluster, recording: Recording): Recording {
    const { script, trace, lingersUs } = this.options;
    const findsDeadlocks = this.checksEnd && script === undefined && recording.settled !== undefined && !recording.stop;
    const hanging = this.hangingServer(recording);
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

  /** The server that runs but does not serve at the end, where the run shows which one it is. */
  private hangingServer({ settled }: Recording): NodeId | undefined {
    const { recovery } = this;
    if (!this.hasServers || !(recovery instanceof Recovery)) return undefined;
    if (recovery.blamed !== undefined) return recovery.blamed.isFailing ? undefined : recovery.blamed.id;
    const { servers } = this.setup.scenario;
    const [waiting] = settled?.unanswered ?? [];
    return waiting && (waiting.server ?? (servers.length === 1 ? servers[0]!.id : undefined));
  }

  /** Adds what the machines and the instruments have recorded. */
  private complete(recording: Recording): Recording {
    const { app, activity, probe, hosting, boots, readyAtUs, reusableBootUs } = this;
    const blamed = this.recovery instanceof Recovery ? this.recovery.blamed : undefined;
    const hasStalled = blamed !== undefined || (recording.stop === undefined && (recording.settled?.unanswered.length ?? 0) > 0);
    this.doubts.description = blamed?.isDoubtful === true;
    this.doubts.tcpTimeout = hasStalled && activity?.hasShortenedTimeout === true && !this.legacy.undescribedHealth;
    if (hosting?.hasContainers === true) warnOfFailures(recording);
    for (const { input, outcome } of recording.maintenance ?? []) activity?.onMaintenance(input.f, outcome === "ok");
    const mayEnd = this.checksEnd || this.setup.workload.runsToEnd === true;
    const program = mayEnd ? app?.ends?.resultOf(this.plan, recording.firstEffectsUs) : undefined;
    const diagnosis =
      this.hasServers && app?.waits === true && program === undefined && !this.isForming ? app.readiness.diagnosis : undefined;
    const brokenSetUp = diagnosis?.explain(recording, readyAtUs !== undefined, hosting?.mask);
    const costs = this.options.experiment && costsOf(this.marks, this.setup.scenario.servers.length);
    if (brokenSetUp !== undefined) printing.onStage(brokenSetUp[0]!);
    return {
      ...recording,
      ...(brokenSetUp && { brokenSetUp }),
      ...(program && { program }),
      ...(this.healthy && { healthy: this.healthy }),
      ...(costs && { costs }),
      ...(this.listeningAtUs !== undefined && { listeningAtUs: this.listeningAtUs }),
      ...(app?.commands && { commands: app.commands.results() }),
      restarts: boots.filter(({ node }, i) => boots.findIndex((boot) => boot.node === node) < i),
      ...(readyAtUs !== undefined && { readyAtUs }),
      ...(reusableBootUs !== undefined && { reusableBootUs }),
      trace: this.options.trace === true ? this.explained(recording.trace) : [],
      mutationSeen: this.seenActs?.(),
      ...(activity && { activity: activity.result(recording.events) }),
      ...(app?.deployment && { migrationWaits: app.deployment.endWaits() }),
      ...(probe && { jobs: probe.jobs, observations: observationsOf(probe) }),
    };
  }

  private explained(trace: Recording["trace"]): Recording["trace"] {
    const withStacks = this.stacks === undefined ? trace : withServerWords(this.stacks.resolve(trace));
    return withSenders(withRequestLines(withTranscript(withStacks)));
  }
}

function observationsOf({
  snapshots,
  activities,
  firstInterruptionUs,
  background,
}: Probe): NonNullable<Recording["observations"]> {
  const observations = { snapshots, activities: activities.all, firstInterruptionUs };
  if (background === undefined) return observations;
  const { runs, hasEscaped, advancedMs } = background;
  return { ...observations, jobs: { names: runs.map(({ name }) => name), hasEscaped, advancedMs } };
}

/** Returns when that was, or undefined if never. Where the run waits, a client ends it if the app takes too long. */
function runUntilReady(
  cluster: Cluster,
  { readiness, waits }: Pick<ReturnType<Hosting["begin"]>, "readiness" | "waits">,
  onListening?: () => void,
): number | undefined {
  let shownUp = -1;
  const lastUs = (waits ? 4 : 1) * readiness.longestStartMs * 1_000;
  for (let atUs = 0; atUs <= lastUs; atUs += 1_000) {
    const up = readiness.awaitedCount - readiness.deaf.length;
    if (up > shownUp) printing.onStage(`${up} of ${readiness.awaitedCount} servers are up`);
    shownUp = Math.max(shownUp, up);
    cluster.runUntil(atUs);
    if (cluster.stop !== undefined) break;
    if (readiness.deaf.length === 0) onListening?.();
    if (waits ? readiness.areClientsReady : readiness.deaf.length === 0) {
      printing.onStage("the app is ready, and the clients have begun");
      return atUs;
    }
  }
  return undefined;
}
