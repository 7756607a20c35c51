/** Simulates one run of a scenario: start, faults, heal, settle, verdict. Pure and synchronous: the same seed gives the same run. */

import { watchActs } from "../app/acts.ts";
import { withTranscript } from "../app/telling/transcript.ts";
import type { ClusterView } from "../protocol.ts";
import { isApp } from "../scenario/catalogue.ts";
import type { Plan } from "../scenario/scenario.ts";
import {
  type Budgets,
  Cluster,
  type Mutation,
  type MutationSeen,
  type Observer,
  roots,
  type Survey,
  setGuards,
} from "../sim/index.ts";
import { scheduleFaults } from "../worlds/schedule-faults.ts";
import { type Settled, settle } from "../worlds/settle.ts";
import { judgeRun, recordedOperation } from "./judge.ts";
import { type Prepared, toleranceDuring } from "./prepared.ts";
import type { Run, TracedRun } from "./run.ts";
import { rootSeed } from "./seeds.ts";

export interface RunOptions {
  /** Instead of the seed's own. */
  readonly plan?: Plan;
  readonly budgets?: Budgets;
  /** Whether a trace names the lines of protocol code that its effects come from; default true. */
  readonly sites?: boolean;
  /** Whether a trace keeps what nodes show of their state; default true. */
  readonly states?: boolean;
  readonly beat?: Heartbeat;
  /** Called before each handler, with the cluster; it may change the cluster's chance from there on. */
  readonly step?: (event: number, cluster: Cluster) => void;
  /** Called after each handler, also when no trace is kept. */
  readonly observer?: Observer;
  /** @deprecated Use `observer`. */
  readonly scout?: Observer;
  /** Records what the nodes send, write and set, as places where bugs can be planted. */
  readonly survey?: Survey;
  /** The bug that is planted in the nodes, instead of the scenario's own, if any. */
  readonly mutation?: Mutation;
}

/** Called before each event, for the watchdog in another thread. */
export type Heartbeat = (event: number, node: number, atUs: number) => void;
export type Watched = Pick<RunOptions, "beat">;

/** Runs a seed and keeps no trace: the fast way. */
export function runOnce(prepared: Prepared, seed: number, options: RunOptions = {}): Run {
  return simulate(prepared, seed, options, false).run;
}

/** Runs a seed with a planted bug, and reports whether the run reached it. */
export function runMutated(prepared: Prepared, seed: number, mutation: Mutation, options: RunOptions = {}): MutatedRun {
  const { run, seen } = simulate(prepared, seed, { ...options, mutation }, false);
  return { run, seen: seen! };
}

export interface MutatedRun {
  readonly run: Run;
  readonly seen: MutationSeen;
}

/** Runs a seed and keeps its trace, history and states. Its digest equals that of `runOnce`. */
export function runTraced(prepared: Prepared, seed: number, options: RunOptions = {}): TracedRun {
  const { run, cluster, plan } = simulate(prepared, seed, options, true);
  const { samples, nodeStates: states } = cluster;
  const trace = isApp(prepared.protocol) ? withTranscript(cluster.trace) : cluster.trace;
  return { ...run, plan, history: cluster.operations.map(recordedOperation), trace, samples, states };
}

interface Simulated {
  readonly run: Run;
  readonly cluster: Cluster;
  readonly plan: Plan;
  readonly seen: MutationSeen | undefined;
}

function simulate(prepared: Prepared, seed: number, options: RunOptions, trace: boolean): Simulated {
  const plan = options.plan ?? prepared.plan(seed);
  const cluster = createCluster(prepared, seed, plan, options, trace);
  const release = prepared.protocol.surround?.() ?? setGuards();
  try {
    const seenInApp = isApp(prepared.protocol) ? watchActs(options.survey, options.mutation ?? prepared.mutation) : undefined;
    cluster.boot();
    for (const { id, client, atUs, op } of plan.operations) cluster.offer(atUs, client, id, op);
    const endFaults = scheduleFaults(prepared, cluster, plan);
    cluster.runUntil(plan.healAtUs);
    let settled: Settled = { unanswered: [] };
    if (cluster.stop === undefined) {
      endFaults();
      cluster.heal();
      cluster.dropBacklog();
      settled = settle(prepared, cluster);
      cluster.end(settled.unanswered.length > 0 || cluster.destroyedBeyond(toleranceDuring(prepared, plan)) !== undefined);
    }
    return { run: judgeRun(prepared, seed, plan, cluster, settled), cluster, plan, seen: seenInApp?.() ?? cluster.mutationSeen };
  } finally {
    cluster.close();
    release();
  }
}

function createCluster(prepared: Prepared, seed: number, plan: Plan, options: RunOptions, trace: boolean): Cluster {
  const { scenario, protocol, mutant } = prepared;
  const protocolOptions = plan.options ?? scenario.options;
  const mutation = options.mutation ?? prepared.mutation;
  const servers = mutant ?? protocol;
  // A mutant of the servers keeps the protocol's own clients.
  const clients = mutant?.createClient === undefined ? protocol : mutant;
  const { step, observer = options.scout } = options;
  const beat =
    step === undefined
      ? options.beat
      : (event: number, node: number, atUs: number): void => {
          options.beat?.(event, node, atUs);
          step(event, cluster);
        };
  let sharedView: ClusterView | undefined;
  const cluster: Cluster = new Cluster({
    roots: roots(rootSeed(scenario, seed)),
    servers: scenario.servers,
    clients: scenario.clients,
    conditions: scenario.weather,
    ...(scenario.streamTimeoutUs === undefined ? {} : { streamTimeoutUs: scenario.streamTimeoutUs }),
    policy: scenario.policy,
    transport: protocol.transport,
    create: (ctx) => servers.create(ctx, protocolOptions),
    ...(clients.createClient !== undefined && {
      createClient: (ctx) => clients.createClient!(ctx, protocolOptions, scenario.workload.settings, scenario.policy),
    }),
    invariants: prepared.invariants.map((invariant) => ({
      ...invariant,
      monitor: (view, fail) => {
        sharedView ??= { ...view, options: protocolOptions, shared: new Map() };
        return invariant.monitor(sharedView, fail);
      },
    })),
    selectors: protocol.selectors ?? {},
    goals: protocol.goals ?? [],
    bears: toleranceDuring(prepared, plan),
    trace,
    ...(options.sites === undefined ? {} : { sites: options.sites }),
    ...(options.states === undefined ? {} : { states: options.states }),
    ...(options.budgets === undefined ? {} : { budgets: options.budgets }),
    ...(beat === undefined ? {} : { beat }),
    ...(observer === undefined ? {} : { observer }),
    ...(options.survey === undefined || isApp(protocol) ? {} : { survey: options.survey }),
    ...(mutation === undefined || isApp(protocol) ? {} : { mutation }),
  });
  return cluster;
}
