/** Creates the simulated cluster of a run from its scenario. */

import type { Op } from "../check/checkers/recording.ts";
import type { ClusterView } from "../protocol.ts";
import { type Cluster, type Roots, roots } from "../sim/index.ts";
import type { ClusterOptions } from "../sim/options.ts";
import { assertionsCheck } from "../sim/servers/assertions.ts";
import { linuxTimeoutUs } from "../sim/servers/health.ts";
import { isMaintenance } from "../workloads/servers/maintenance.ts";
import { membershipOf } from "./membership.ts";
import type { Monitoring } from "./monitored.ts";
import type { Plan, Scenario } from "./scenario.ts";
import { startOffsetsOf } from "./start-offsets.ts";
import { hasDamagedFiles, type Setup, toleranceDuring, transportOf, type WorldOptions } from "./world.ts";

/** Thrown out of the event loop in the place of the handler that `halt` names. */
export const halted = Symbol("halted");

/** The roots of all random choices of a run. */
export function rootsOf(seed: number, { diskSalt = 0 }: WorldOptions): Roots {
  const own = roots(seed);
  return { ...own, disks: (own.disks + diskSalt) >>> 0 };
}

/**
 * Without `stream-timeout`, a reliable link never times out. Devices get the timeouts of Linux: they are offline for seconds in most
 * runs, and must not be blamed for a dead connection that a real one would have outlived.
 */
function usualTimeoutUs({ scenario, protocol }: Setup): number | undefined {
  if (scenario.hasReliableLinks === true) return Number.POSITIVE_INFINITY;
  return protocol.hasLocalRequests === true ? linuxTimeoutUs : undefined;
}

/** `firstFaultUs`: when the first fault is due that the ordinary network could not have made. */
export function createCluster(
  setup: Setup,
  plan: Plan,
  seed: number,
  options: WorldOptions,
  monitoring: Monitoring | undefined,
  firstFaultUs: () => number,
  make: (given: ClusterOptions) => Cluster,
): Cluster {
  const { scenario, protocol, mutant } = setup;
  const protocolOptions = plan.options ?? scenario.options;
  const mutation = options.mutation ?? setup.mutation;
  const servers = mutant ?? protocol;
  // A mutant of the servers keeps the protocol's own clients.
  const clients = mutant?.createClient === undefined ? protocol : mutant;
  const { observer } = options;
  const { streamTimeoutUs = scenario.streamTimeoutUs ?? usualTimeoutUs(setup) } = plan;
  const beat = heartbeatOf(options, () => cluster);
  let sharedView: ClusterView | undefined;
  const cluster: Cluster = make({
    roots: rootsOf(plan.bootSeed ?? seed, options),
    servers: scenario.servers,
    clients: scenario.clients,
    startOffsetsUs: startOffsetsOf(setup, plan, seed),
    monitoring: monitoring?.options,
    conditions: scenario.weather,
    knownFindings: knownFindingsOf(scenario),
    allow: scenario.allow,
    ...(streamTimeoutUs === undefined ? {} : { streamTimeoutUs }),
    policy: scenario.policy,
    localRequests: localRequestsOf(setup, () => cluster),
    profileOf: protocol.world?.profileOf,
    transport: transportOf(protocol, scenario),
    create: (ctx) =>
      setup.old?.world === undefined && cluster.versions?.of(ctx.id) === "old"
        ? setup.old!.create(ctx, scenario.old!.options)
        : servers.create(ctx, protocolOptions),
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
    staleWrites: options.staleWrites,
    ...(options.survey === undefined ? {} : { survey: options.survey }),
    ...(mutation === undefined ? {} : { mutation }),
  });
  resolveOperations(setup, cluster);
  if (hasDamagedFiles(protocol, scenario)) {
    const { serviceRoles = [] } = protocol.world!;
    cluster.hasDamagedFiles = (node) => !serviceRoles.includes(cluster.role(node));
  }
  return cluster;
}

/** Nobody can use a device that is stopped. */
function localRequestsOf({ workload, protocol }: Setup, cluster: () => Cluster): ClusterOptions["localRequests"] {
  if (workload.isLocal !== true && protocol.hasLocalRequests !== true) return undefined;
  return {
    isAvailable: (server) => cluster().isReady(server) && !cluster().isPaused(server),
    hasHandlerNodes: (protocol.world?.nodeKind ?? "handlers") === "handlers",
  };
}

function knownFindingsOf({ knownFindings, knownAssertions }: Scenario): ClusterOptions["knownFindings"] {
  if (knownAssertions === undefined) return knownFindings;
  return [...(knownFindings ?? []), ...knownAssertions.map((cause) => ({ check: assertionsCheck, cause }))];
}

function heartbeatOf({ beat, step, halt }: WorldOptions, cluster: () => Cluster): WorldOptions["beat"] {
  if (step === undefined && halt === undefined) return beat;
  return (event, node, atUs) => {
    beat?.(event, node, atUs);
    step?.(event, cluster());
    if (event !== halt?.event) return;
    const { event: _, ...violation } = halt;
    cluster().halt(violation);
    throw halted;
  };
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
