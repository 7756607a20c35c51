/** Reads the recording of a run from its cluster. */

import type { Op, RecordedOperation, Recording, Settled } from "../check/checkers/recording.ts";
import type { ClientOperation, Cluster } from "../sim/index.ts";
import { countOf } from "../text/count.ts";
import { isMaintenance } from "../workloads/servers/maintenance.ts";
import { hungOperations } from "./hung-operations.ts";
import { lostServers } from "./lost-servers.ts";
import type { Plan } from "./scenario.ts";
import { countRequests, soleServerOf } from "./servers/each-server/requests.ts";
import { memberCount, type Setup, toleranceDuring } from "./world.ts";

/** `settled`: undefined if the run has ended early. */
export function recordingOf(setup: Setup, plan: Plan, cluster: Cluster, settled: Settled | undefined): Recording {
  const maintenance = hasMaintenance(setup) ? cluster.operations.filter(({ op }) => isMaintenance(op)) : [];
  const operations = maintenance.length === 0 ? cluster.operations : cluster.operations.filter(({ op }) => !isMaintenance(op));
  const performed = maintenance.flatMap(({ op, outcome }) => (outcome === "ok" ? (op as Op).f : []));
  const steps = cluster.steps.coverage;
  const serverRequests = countRequests(setup.scenario, cluster);
  const hasServed = settled?.waitingClients.length === 0;
  const unserved = hasServed ? [...lostServers(setup, plan, cluster), ...hungOperations(setup, plan, cluster)] : [];
  const observations = [...(settled?.observations ?? []), ...unserved];
  const withServer = (operation: ClientOperation): RecordedOperation => ({
    ...recordedOperation(operation),
    sentTo: soleServerOf(operation, cluster),
  });
  return {
    history: operations.map(serverRequests !== undefined && cluster.routes.areUsed ? withServer : recordedOperation),
    ...(serverRequests && { serverRequests }),
    ...(observations.length > 0 && { observations }),
    ...(maintenance.length > 0 && { maintenance: maintenance.map(recordedOperation) }),
    ...(hasOneRole(setup) && { servers: operations.map(({ heardFrom }) => heardFrom ?? undefined) }),
    trace: cluster.trace,
    samples: cluster.samples,
    diskReads: cluster.diskReads,
    states: cluster.nodeStates,
    effects: cluster.effectCounts,
    firstEffectsUs: cluster.firstEffectsUs,
    digest: cluster.digestText(),
    events: cluster.events,
    ...(cluster.excessWork > 0 && { excessWork: cluster.excessWork }),
    messages: { sent: cluster.messages, ...cluster.fates },
    healAtUs: plan.healAtUs,
    ...(settled?.failing && { faultsEndUs: endOfLastFault(plan, cluster) }),
    endUs: cluster.nowUs,
    settled,
    stop: cluster.stop,
    ...(cluster.knownFindings && {
      knownStops: cluster.knownFindings.occurred,
      exposedLossUs: cluster.knownFindings.exposedLossUs,
    }),
    exceeded: exceededTolerance(setup, plan, cluster),
    ...(steps && { steps }),
    ...(cluster.delayCoverage && { delayCoverage: cluster.delayCoverage }),
    ...(cluster.operator && { membership: cluster.operator.counts, unacceptedFaults: cluster.operator.unacceptedFaults }),
    destroyed: cluster.destroyed,
    ...(cluster.clientCrashes.length > 0 && { clientCrashes: cluster.clientCrashes }),
    ...(cluster.clockErrors.length > 0 && { clockErrors: cluster.clockErrors }),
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

function endOfLastFault({ healAtUs }: Plan, { faultPeriods, firstEffectsUs }: Cluster): number {
  const endsUs = [...faultPeriods].flatMap(([id, { toUs }]) => (firstEffectsUs.has(id) ? toUs : []));
  const lastUs = Math.max(...endsUs);
  return Number.isFinite(lastUs) ? lastUs : healAtUs;
}

/** In any other system, an operation with the same field belongs to its workload. */
function hasMaintenance({ protocol, scenario }: Setup): boolean {
  const { maintenance = [], world } = protocol;
  return maintenance.length > 0 || (scenario.membership !== undefined && world?.runs === "app");
}

/** With several roles, the server that responds may be a proxy. Services, such as databases, do not count. */
function hasOneRole({ protocol }: Setup): boolean {
  const { serviceRoles = [] } = protocol.world ?? {};
  return protocol.roles.filter(({ name }) => !serviceRoles.includes(name)).length === 1;
}

/** An operation without a known outcome may still take effect at any time, so it never returns. */
export function recordedOperation(operation: ClientOperation): RecordedOperation {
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
    if (operation.hasLateResponse) recorded.hasLateResponse = true;
  }
  if (reason !== undefined) recorded.reason = reason;
  return recorded;
}

/** Says how the faults have destroyed more than the system tolerates. Undefined if they have not. */
export function exceededTolerance(setup: Setup, plan: Plan, cluster: Cluster): string | undefined {
  const destroyed = cluster.destroyedBeyond(cluster.operator?.tolerance ?? toleranceDuring(setup, plan));
  if (destroyed === undefined) return undefined;
  const count = memberCount(setup.scenario);
  return `more durable state was destroyed than ${setup.protocol.name} states that it tolerates: of ${countOf(count, "member")}, ${destroyed}`;
}
