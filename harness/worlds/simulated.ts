/** The simulator as a world: start, faults, heal, settle. Pure and synchronous: the same seed gives the same run. */

import type { Op, RecordedOperation, Recording } from "../check/checkers/recording.ts";
import type { ClusterView, NodeId } from "../protocol.ts";
import { type ClientOperation, Cluster, type Roots, roots, setGuards } from "../sim/index.ts";
import { deadlockIn, type NodeGoroutines } from "../sim/model/goroutines.ts";
import type { ClusterOptions } from "../sim/options.ts";
import { countOf } from "../text/count.ts";
import { isMaintenance } from "../workloads/servers/maintenance.ts";
import { countRequests, soleServerOf } from "./each-server/requests.ts";
import { startOf } from "./first-start.ts";
import { membershipOf } from "./membership.ts";
import { type CreateMonitor, type Monitoring, monitoringOf } from "./monitored.ts";
import { firstEffects, longestOutageOf } from "./outages.ts";
import { beginningOf, postponed } from "./postponed.ts";
import type { Plan } from "./scenario.ts";
import { scheduleFaults, withStartFaults } from "./schedule-faults.ts";
import { type Direction, playScript } from "./scripted-run.ts";
import { settle } from "./settle.ts";
import type { Deployment } from "./upgrades/rollouts.ts";
import { attachRollouts, finishRollouts, pacing, withVersions } from "./upgrades/versioned-run.ts";
import {
  hasDamagedFiles,
  memberCount,
  type Setup,
  type System,
  toleranceDuring,
  type World,
  type WorldOptions,
} from "./world.ts";

/** The faults of apps, and what a protocol has in their place. */
const insteadOf: Readonly<Record<string, string>> = {
  "fail-over": "crash",
  kill: "crash",
  "power-cut": "crash",
  terminate: "crash",
  "sync-error": "lost-sync",
};

export const simulated: World = {
  runs: "protocol",
  nodeKind: "handlers",
  supportsMonitor: true,
  repeats: true,
  compareVersions: () => ({}),
  refuses: (fault) =>
    Object.hasOwn(insteadOf, fault)
      ? `${fault} is for apps, whose processes run on machines; write ${insteadOf[fault]}`
      : undefined,
  run: (setup, plan, seed, options) => simulate(setup, plan, seed, options),
};

/** What a world that builds on the simulator does differently. */
export interface Variation {
  /** Called once the cluster stands, before it boots. */
  readonly begin?: (cluster: Cluster) => void;
  /** Called after the boot. It may run the cluster until the system is ready; what is planned for an earlier time begins then. */
  readonly start?: (cluster: Cluster) => void;
  /** If the start has taken until after the plan's first item, postpones the whole plan instead. */
  readonly postponesPlan?: boolean;
  /** See `ProbeOptions`. */
  readonly mayRecoverSlowly?: () => boolean;
  /** Whether the time to settle grows by an outage that is longer than it. */
  readonly outagesExtendSettle?: boolean;
  /** Called after the heal. It may run the cluster until a program has ended. */
  readonly awaitEnd?: () => void;
  /** Called before the probes, unless the faults have exceeded the tolerance. It may run the cluster until its servers listen. */
  readonly awaitListeners?: () => void;
  /** Called just before that, for a workload whose work goes on after the heal. */
  readonly finishWork?: (awaitListeners: () => void) => void;
  /** Called when all probes have succeeded, unless the faults have exceeded the tolerance. It may run the cluster until its servers have started. */
  readonly awaitStarts?: (cluster: Cluster) => void;
  /** Called when a run has settled. It may run the cluster further, and returns the recording with what it has found. */
  readonly finish?: (cluster: Cluster, recording: Recording) => Recording;
  /** Makes the cluster, instead of the simulator's own. */
  readonly cluster?: (options: ClusterOptions) => Cluster;
  /** Whether the program of a server takes requests. Default: as soon as it is up. */
  readonly listens?: (node: NodeId) => boolean;
  /** Given if its nodes are processes. The world then starts each with the version that `cluster.versions` has for it. */
  readonly deployment?: Deployment;
  /** Whether clients read before their probes, unless the workload's settings say so. */
  readonly finalReads?: boolean;
  readonly createMonitor?: CreateMonitor | undefined;
  /** Its Go processes list their goroutines. Called once a traced run is over, with a test for the nodes that are up. */
  readonly listGoroutines?: ((isUp: (node: NodeId) => boolean) => readonly NodeGoroutines[]) | undefined;
  /** Whether they are listed at the end of every run that has settled, and a cycle of locks is recorded as a deadlock. */
  readonly findsDeadlocks?: boolean;
  /** What a script may use to look inside the system. */
  readonly instruments?: () => Direction["instruments"];
}

/** The OpenTelemetry SDK exports its spans every five seconds. */
const lastExportsUs = 6_000_000;

/** A script that paces rollouts ends the faults itself, well before this. */
const longestPacedUs = 36_000_000_000;

/** Thrown out of the event loop in the place of the handler that `halt` names. */
const halted = Symbol("halted");

/**
 * The last run of a protocol, which stays in memory until the next begins. V8 drops the optimised code of closures of which none is alive.
 * So a collection between two runs would make it compile all monitors and handlers again, which doubled the compiler's work.
 */
let lastRun: Cluster | undefined;

export function simulate(setup: Setup, plan: Plan, seed: number, options: WorldOptions, variation: Variation = {}): Recording {
  lastRun?.clear();
  lastRun = undefined;
  const monitoring = monitoringOf(setup, (): Cluster => cluster, variation.createMonitor);
  // While the system starts, a plan that will be postponed has no timed fault yet.
  let firstFaultUs = firstFaultOf(setup, variation.postponesPlan === true ? postponed(plan, Number.POSITIVE_INFINITY) : plan);
  const cluster = createCluster(setup, plan, seed, options, monitoring, () => firstFaultUs, variation.cluster);
  resolveOperations(setup, cluster);
  if (hasDamagedFiles(setup.protocol, setup.scenario, setup.format)) {
    const { serviceRoles = [] } = (setup.protocol as System).world!;
    cluster.hasDamagedFiles = (node) => !serviceRoles.includes(cluster.role(node));
  }
  const rollouts = attachRollouts(setup, plan, cluster, variation.deployment);
  let postponedUs = 0;
  const recording = (settled?: ReturnType<typeof settle>): Recording => ({
    ...withVersions(recordingOf(setup, plan, cluster, settled), setup.scenario, rollouts),
    ...(postponedUs > 0 && { postponedUs }),
    ...(monitoring && { monitored: monitoring.resultOf(plan) }),
  });
  const withGoroutines = (last: Recording): Recording => {
    const findsDeadlocks = variation.findsDeadlocks === true && last.settled !== undefined && last.stop === undefined;
    if (options.trace !== true && !findsDeadlocks) return last;
    if (options.lingersUs !== undefined) cluster.linger(options.lingersUs);
    const goroutines = variation.listGoroutines?.((node) => cluster.isUp(node)) ?? [];
    // A server with damaged files may stop responding.
    const deadlock = findsDeadlocks ? deadlockIn(goroutines.filter(({ node }) => !cluster.damagedServers.has(node))) : undefined;
    return { ...last, ...(options.trace === true && goroutines.length > 0 && { goroutines }), ...(deadlock && { deadlock }) };
  };
  const release = setup.protocol.surround?.() ?? setGuards();
  try {
    variation.begin?.(cluster);
    const endStartFaults = scheduleFaults(setup, cluster, withStartFaults(plan, true));
    cluster.boot();
    variation.start?.(cluster);
    if (plan.bootSeed !== undefined) cluster.reroot(rootsOf(seed, options));
    if (options.untilReady === true) return recording();
    const start = startOf(setup, seed);
    if (start !== undefined) cluster.endStartUp(start === "warm");
    if (variation.postponesPlan === true) postponedUs = Math.max(0, cluster.nowUs - beginningOf(plan));
    plan = postponed(plan, postponedUs);
    firstFaultUs = firstFaultOf(setup, plan);
    if (plan.healAtUs < cluster.nowUs) plan = { ...plan, healAtUs: cluster.nowUs };
    const script = options.script ?? setup.workload.script?.(setup.scenario.workload.settings, plan.operations);
    if (script === undefined) for (const { id, client, atUs, op } of plan.operations) cluster.offer(atUs, client, id, op);
    const endFaults = scheduleFaults(setup, cluster, withStartFaults(plan, false));
    const heal = (): void => {
      if (rollouts !== undefined) plan = { ...plan, healAtUs: cluster.nowUs };
      endStartFaults();
      endFaults();
      cluster.heal();
    };
    let settled: ReturnType<typeof settle> | undefined;
    if (script !== undefined) {
      const { listens = () => true } = variation;
      const isPaced = rollouts !== undefined && plan.operations.length + plan.faults.length > 0;
      settled = playScript(setup, cluster, rollouts === undefined ? script : pacing(script, rollouts, plan.healAtUs, heal), {
        healAtUs: plan.healAtUs + (isPaced ? longestPacedUs : 0),
        heal,
        listens: isPaced ? (node) => listens(node) && cluster.isReady(node) : listens,
        recorded: recordedOperation,
        instruments: variation.instruments?.(),
      });
    } else {
      cluster.runUntil(plan.healAtUs);
      if (rollouts !== undefined) finishRollouts(rollouts, cluster);
      if (cluster.stop === undefined) {
        heal();
        cluster.dropBacklog();
        variation.awaitEnd?.();
        cluster.settleChanges(setup.scenario.settleUs);
        cluster.shutDownRemoved(setup.scenario.settleUs);
        const isExcused = exceededTolerance(setup, plan, cluster) !== undefined;
        const awaitListeners = (): void => (isExcused ? undefined : variation.awaitListeners?.());
        variation.finishWork?.(awaitListeners);
        awaitListeners();
        const firstEffectUs = (): number => Math.min(...firstEffects(setup, plan, cluster.firstEffectsUs));
        settled = settle(variation.outagesExtendSettle === true ? afterOutages(setup, plan, cluster) : setup, cluster, {
          isHosted: variation.finalReads === true,
          seed,
          isExcused,
          mayRecoverSlowly: variation.mayRecoverSlowly?.(),
          firstEffectUs,
        });
        if (settled.unanswered.length === 0 && !isExcused) variation.awaitStarts?.(cluster);
      }
    }
    if (settled === undefined) return withGoroutines(recording());
    cluster.end(settled.unanswered.length > 0 || exceededTolerance(setup, plan, cluster) !== undefined);
    if (monitoring !== undefined && variation.createMonitor !== undefined) cluster.linger(lastExportsUs);
    return withGoroutines(variation.finish?.(cluster, recording(settled)) ?? recording(settled));
  } catch (error) {
    if (error !== halted) throw error;
    return recording();
  } finally {
    cluster.close();
    if (setup.protocol.surround === undefined) lastRun = cluster;
    else cluster.clear();
    release();
  }
}

/** A server that doubles the wait between its retries may make the next one as long after an outage as that has lasted. */
function afterOutages(setup: Setup, plan: Plan, cluster: Cluster): Setup {
  const { scenario } = setup;
  const outageUs = longestOutageOf(setup, plan, cluster.firstEffectsUs);
  return outageUs <= scenario.settleUs ? setup : { ...setup, scenario: { ...scenario, settleUs: scenario.settleUs + outageUs } };
}

function resolveOperations({ workload }: Setup, cluster: Cluster): void {
  if (workload.resolve === undefined) return;
  cluster.resolveOperation = (planned, client) => {
    if (isMaintenance(planned)) return planned;
    const earlier = cluster.operations
      .filter(({ op }) => !isMaintenance(op))
      .map(({ client, op, outcome, output }) => ({ client: client.id, op: op as Op, outcome, output }));
    return workload.resolve!(planned as Op, client, earlier);
  };
}

function recordingOf(setup: Setup, plan: Plan, cluster: Cluster, settled: ReturnType<typeof settle> | undefined): Recording {
  const maintenance = hasMaintenance(setup) ? cluster.operations.filter(({ op }) => isMaintenance(op)) : [];
  const operations = maintenance.length === 0 ? cluster.operations : cluster.operations.filter(({ op }) => !isMaintenance(op));
  const performed = maintenance.flatMap(({ op, outcome }) => (outcome === "ok" ? (op as Op).f : []));
  const steps = cluster.steps.coverage;
  const serverRequests = countRequests(setup.scenario, cluster);
  const withServer = (operation: ClientOperation): RecordedOperation => ({
    ...recordedOperation(operation),
    sentTo: soleServerOf(operation, cluster),
  });
  return {
    history: operations.map(serverRequests !== undefined && cluster.routes.areUsed ? withServer : recordedOperation),
    ...(serverRequests && { serverRequests }),
    ...(settled?.remarks && { remarks: settled.remarks }),
    ...(maintenance.length > 0 && { maintenance: maintenance.map(recordedOperation) }),
    ...(hasOneRole(setup) && { servers: operations.map(({ heardFrom }) => heardFrom ?? undefined) }),
    trace: cluster.trace,
    samples: cluster.samples,
    states: cluster.nodeStates,
    effects: cluster.effectCounts,
    firstEffectsUs: cluster.firstEffectsUs,
    digest: settled?.digest ?? cluster.digestText(),
    events: cluster.events,
    messages: { sent: cluster.messages, ...cluster.fates },
    healAtUs: plan.healAtUs,
    endUs: cluster.nowUs,
    settled,
    stop: cluster.stop,
    exceeded: exceededTolerance(setup, plan, cluster),
    ...(steps && { steps }),
    ...(cluster.delayCoverage && { delayCoverage: cluster.delayCoverage }),
    ...(cluster.operator && { membership: cluster.operator.counts, unacceptedFaults: cluster.operator.unacceptedFaults }),
    destroyed: cluster.destroyed,
    ...(cluster.cutsFirstStart && { cutsFirstStart: true as const }),
    goals:
      performed.length === 0
        ? cluster.goals
        : new Set([...cluster.goals, ...performed.filter((name) => setup.protocol.goals?.includes(name))]),
    facts: cluster.statedFacts,
    silent: cluster.silentChecks,
    mutationSeen: cluster.mutationSeen,
  };
}

/** In any other system, an operation with the same field belongs to its workload. */
function hasMaintenance({ protocol, scenario }: Setup): boolean {
  const { maintenance = [], world } = protocol as System;
  return maintenance.length > 0 || (scenario.membership !== undefined && world?.runs === "app");
}

/** With several roles, the server that responds may be a proxy. Services, such as databases, do not count. */
function hasOneRole({ protocol }: Setup): boolean {
  const { serviceRoles = [] } = (protocol as System).world ?? {};
  return protocol.roles.filter(({ name }) => !serviceRoles.includes(name)).length === 1;
}

/** An operation without a known outcome may still take effect at any time, so it never returns. */
function recordedOperation(operation: ClientOperation): RecordedOperation {
  const { outcome, reason } = operation;
  const open = outcome === "open" || outcome === "info";
  const recorded: { -readonly [Field in keyof RecordedOperation]: RecordedOperation[Field] } = {
    id: operation.id,
    client: operation.client.id,
    process: operation.process,
    input: operation.op as Op,
    output: operation.output,
    outcome: open ? "info" : outcome,
    invoked: operation.invoked,
    returned: open ? Number.POSITIVE_INFINITY : operation.returned,
    invokedAtUs: operation.invokedAtUs,
    returnedAtUs: open ? Number.POSITIVE_INFINITY : operation.returnedAtUs,
  };
  if (outcome === "info") {
    recorded.infoAtUs = operation.returnedAtUs;
    recorded.infoAt = operation.returned;
    if (operation.timedOut) recorded.timedOut = true;
  }
  if (reason !== undefined) recorded.reason = reason;
  return recorded;
}

function exceededTolerance(setup: Setup, plan: Plan, cluster: Cluster): string | undefined {
  const destroyed = cluster.destroyedBeyond(cluster.operator?.tolerance ?? toleranceDuring(setup, plan));
  if (destroyed === undefined) return undefined;
  const count = memberCount(setup.scenario);
  return `more durable state was destroyed than ${setup.protocol.name} states that it tolerates: of ${countOf(count, "member")}, ${destroyed}`;
}

function firstFaultOf({ faults }: Setup, plan: Plan): number {
  return plan.faults.reduce(
    (first, { fault, atUs, moment }) => (faults.get(fault)?.ordinary === true ? first : Math.min(first, moment?.fromUs ?? atUs)),
    Number.POSITIVE_INFINITY,
  );
}

function rootsOf(seed: number, { diskSalt = 0 }: WorldOptions): Roots {
  const own = roots(seed);
  return { ...own, disks: (own.disks + diskSalt) >>> 0 };
}

function createCluster(
  setup: Setup,
  plan: Plan,
  seed: number,
  options: WorldOptions,
  monitoring: Monitoring | undefined,
  firstFaultUs: () => number,
  make = (given: ClusterOptions) => new Cluster(given),
): Cluster {
  const { scenario, protocol, mutant } = setup;
  const protocolOptions = plan.options ?? scenario.options;
  const mutation = options.mutation ?? setup.mutation;
  const servers = mutant ?? protocol;
  // A mutant of the servers keeps the protocol's own clients.
  const clients = mutant?.createClient === undefined ? protocol : mutant;
  const { step, observer, halt } = options;
  const beat =
    step === undefined && halt === undefined
      ? options.beat
      : (event: number, node: number, atUs: number): void => {
          options.beat?.(event, node, atUs);
          step?.(event, cluster);
          if (event !== halt?.event) return;
          const { event: _, ...violation } = halt;
          cluster.halt(violation);
          throw halted;
        };
  let sharedView: ClusterView | undefined;
  const cluster: Cluster = make({
    roots: rootsOf(plan.bootSeed ?? seed, options),
    servers: scenario.servers,
    clients: scenario.clients,
    monitoring: monitoring?.options,
    conditions: scenario.weather,
    ...(scenario.streamTimeoutUs === undefined ? {} : { streamTimeoutUs: scenario.streamTimeoutUs }),
    policy: scenario.policy,
    transport: protocol.transport,
    create: (ctx) =>
      setup.old?.world === undefined && cluster.versions?.of(ctx.id) === "old"
        ? setup.old!.create(ctx, scenario.old!.options)
        : servers.create(ctx, protocolOptions),
    format: setup.format,
    diskModel: scenario.disk,
    epochMs: scenario.date?.epochMs,
    ...(clients.createClient !== undefined && {
      createClient: (ctx) => clients.createClient!(ctx, protocolOptions, scenario.workload.settings, scenario.policy),
    }),
    invariants: setup.invariants.map((invariant) => ({
      ...invariant,
      monitor: (view, fail) => {
        sharedView ??= { ...view, options: protocolOptions, catchUp: protocol.catchUp, shared: new Map() };
        return invariant.monitor(sharedView, fail);
      },
    })),
    selectors: protocol.selectors ?? {},
    goals: setup.old === undefined ? (protocol.goals ?? []) : [...(protocol.goals ?? []), ...(setup.old.goals ?? [])],
    tolerance: toleranceDuring(setup, plan),
    operator: membershipOf(setup, plan),
    firstFaultUs,
    trace: options.trace === true,
    ...(options.sites === undefined ? {} : { sites: options.sites }),
    ...(options.states === undefined ? {} : { states: options.states }),
    ...(options.budgets === undefined ? {} : { budgets: options.budgets }),
    ...(beat === undefined ? {} : { beat }),
    ...(observer === undefined ? {} : { observer }),
    ...(options.survey === undefined ? {} : { survey: options.survey }),
    ...(mutation === undefined ? {} : { mutation }),
  });
  return cluster;
}
