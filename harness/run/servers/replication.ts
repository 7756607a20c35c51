/** Sets up the measurement of a failover at the end of a dry run. */

import { finalRequestId } from "../../check/final-requests.ts";
import { firstJobs } from "../../check/servers/requests.ts";
import type { EventCounts } from "../../planner/common/census.ts";
import type { Replication } from "../../planner/common/context.ts";
import { measureReplication } from "../../planner/servers/reactive/measure.ts";
import { measureService } from "../../planner/servers/reactive/measure-service.ts";
import type { NodeId } from "../../protocol.ts";
import type { Healthy } from "../../sim/servers/health.ts";
import { isMaintenance } from "../../workloads/servers/maintenance.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Stage } from "../../worlds/servers/stage.ts";
import { askedServers } from "../../worlds/world.ts";
import type { Prepared } from "../prepared.ts";
import { clientFactsOf } from "./client-facts.ts";

/** The rounds of final requests that it may use. The end of the run has used the first ones. */
const rounds = { first: 500, count: 200 } as const;

/** The survey of a service ends long before it has sent so many requests. */
const surveyRequests = 2_000;

/** The members that faults may strike, by their kind: they run the same programs, and have one role or are each alone in theirs. */
export function groupsOf({ scenario, world }: Prepared, healthy: Healthy | undefined): NodeId[][] {
  const isSpared = (id: NodeId, role: string): boolean =>
    world.unharmed?.includes(id) === true || world.testerRoles?.includes(role) === true;
  const members = scenario.servers.filter(({ id, role, spare }) => spare !== true && !isSpared(id, role));
  const groups = new Map<string, NodeId[]>();
  for (const { id, role } of members) {
    const programs = healthy?.programs?.[id] ?? [];
    const isAlone = programs.length > 0 && members.filter((other) => other.role === role).length === 1;
    const kind = JSON.stringify([isAlone || role, programs]);
    groups.set(kind, [...(groups.get(kind) ?? []), id]);
  }
  return [...groups.values()];
}

/** The servers that keep data. A proxy may write a log or its configuration, so mere writes count only if no server syncs. */
function storesAmong(nodes: readonly NodeId[], { kinds }: EventCounts): NodeId[] {
  const thatDo = (action: "sync" | "write"): NodeId[] =>
    nodes.filter((node) => kinds.some(({ what, at }) => what === action && at.has(node)));
  const syncing = thatDo("sync");
  return syncing.length > 0 ? syncing : thatDo("write");
}

/** The scenario must have `services`. Its own requests are used, since an app's `operate` may choose a URL by their keys. */
export function measureServiceOf(prepared: Prepared, plan: Plan, stage: Stage): Replication | undefined {
  const { scenario, workload } = prepared;
  const planned = plan.operations.flatMap(({ op }) => (isMaintenance(op) ? [] : op));
  // Every second request of a round trip is a write, so that both kinds show where they go.
  const fresh = Array.from(
    { length: surveyRequests },
    (_, i) => workload.roundTrip?.requestOf(firstJobs.survey + 2 * i) ?? [],
  ).flat();
  const ops =
    [fresh, planned].find(({ length }) => length > 0) ??
    workload.probes(scenario.workload.settings, scenario.clients[0]!, rounds.first);
  return measureService(stage, clientFactsOf(prepared), ops, { services: scenario.services!, asked: askedServers(scenario) });
}

/** Undefined unless there are several servers, which report their roles or may be cut off. `plan`: that of the dry run. `skipsPrimary`: see `MeasureOptions`. */
export function measureFailover(
  prepared: Prepared,
  plan: Plan,
  stage: Stage,
  groups: readonly (readonly NodeId[])[],
  counts: EventCounts,
  skipsPrimary = false,
): Replication | undefined {
  const { scenario, workload } = prepared;
  if (scenario.services !== undefined) return measureServiceOf(prepared, plan, stage);
  const isolates = scenario.faults.some(({ fault, isOptional }) => fault === "partition" && isOptional === true);
  const toleratesFailover = scenario.toleratesFailover === true;
  const mayIsolate = isolates || toleratesFailover;
  const hasFailover = (mayIsolate || stage.roles !== undefined) && groups.flat().length > 1;
  if (!hasFailover) return undefined;
  // A test command may do many things, and mostly succeeds although its requests have failed.
  if (workload.runsCommands === true) return undefined;
  const operations = Array.from({ length: rounds.count }, (_, i) =>
    scenario.clients.flatMap((client) => {
      const finalRequests = workload.probes(scenario.workload.settings, client, rounds.first + i);
      const ops = finalRequests.length > 0 ? finalRequests : plan.operations.slice(0, 1).map(({ op }) => op);
      return ops.map((op, nth) => ({ id: finalRequestId(client, "failover", i, nth), client, atUs: 0, op }));
    }),
  ).flat();
  return measureReplication(stage, clientFactsOf(prepared), operations, {
    groups,
    roles: new Map(scenario.servers.map(({ id, role }) => [id, role])),
    asked: askedServers(scenario),
    routing: prepared.system.routing,
    stores: storesAmong(groups.flat(), counts),
    longestOutageUs: scenario.longestOutageUs,
    toleratesFailover,
    mayIsolate,
    skipsPrimary,
  });
}
