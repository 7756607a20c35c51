/** Shrinks the cluster: removes clients with their operations, and servers singly or in pairs. */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { NetworkConditions } from "../../../sim/index.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import type { Prepared } from "../../prepared.ts";
import type { Candidate, Search } from "./search.ts";

/** Up to this number of servers in a role, every choice of servers to remove is tried. */
const fewServers = 3;

/** Tries to remove each client. Its operations are dropped or, failing that, moved to another client. */
export function removeClients(search: Search): void {
  for (const client of [...search.best.scenario.clients].reverse()) {
    const { clients: all } = search.best.scenario;
    if (all.length === 1) return;
    if (search.once(`without ${client}`, withoutClient(search.prepared, search.best, client))) continue;
    const { operations } = search.best.plan;
    if (!operations.some((op) => op.client === client)) continue;
    for (const heir of all.filter((other) => other !== client)) {
      const less = withoutClient(search.prepared, search.best, client);
      const moved = operations.map((op) => (op.client === client ? { ...op, client: heir } : op));
      if (search.once(`${heir} for ${client}`, { ...less, plan: { ...less.plan, operations: moved } })) break;
    }
  }
}

/** The candidate in which the first client makes all operations. */
export function withOneClient(prepared: Prepared, candidate: Candidate): Candidate {
  const [client, ...others] = candidate.scenario.clients;
  const less = others.reduce((soFar, other) => withoutClient(prepared, soFar, other), candidate);
  return { ...less, plan: { ...less.plan, operations: candidate.plan.operations.map((op) => ({ ...op, client: client! })) } };
}

/** Removes servers in pairs, then singly: many failures need an odd cluster size. */
export function removeServers(search: Search): void {
  for (const count of [2, 1]) {
    for (let removed = true; removed;) {
      const ids = search.best.scenario.servers.map(({ id }) => id).reverse();
      const groups = count === 1 ? ids.map((id) => [id]) : ids.flatMap((a, i) => ids.slice(i + 1).map((b) => [a, b]));
      removed = groups.some((group) => {
        const less = withoutServers(search.prepared, search.best, group);
        return less !== undefined && search.once(`without ${group.join(", ")}`, less);
      });
    }
  }
}

/**
 * Like `removeServers`, for each role. In a large role only the last servers are tried: across seeds they are interchangeable.
 */
export function fewerServers(search: Search, tries: (candidate: Candidate) => boolean): void {
  for (const { name } of search.prepared.protocol.roles) {
    for (const count of [2, 1]) {
      for (let removed = true; removed;) {
        const ids = search.best.scenario.servers.filter(({ role }) => role === name).map(({ id }) => id);
        const groups = count === 1 ? ids.map((id) => [id]) : ids.flatMap((a, i) => ids.slice(i + 1).map((b) => [a, b]));
        removed = groups.slice(ids.length > fewServers ? -1 : 0).some((group) => {
          const less = withoutServers(search.prepared, search.best, group);
          return less !== undefined && tries(less);
        });
      }
    }
  }
}

export function withoutClient(prepared: Prepared, candidate: Candidate, client: string): Candidate {
  const less = withoutNodes(prepared, candidate, new Set([client]));
  const operations = less.plan.operations.filter((op) => op.client !== client);
  const left = less.scenario.clients.filter((other) => other !== client);
  return { ...less, scenario: { ...less.scenario, clients: left }, plan: { ...less.plan, operations } };
}

/** Undefined when the protocol needs more servers than would be left. */
export function withoutServers(prepared: Prepared, candidate: Candidate, group: readonly string[]): Candidate | undefined {
  const gone = new Set(group);
  const left = candidate.scenario.servers.filter(({ id }) => !gone.has(id));
  if (!roomFor(prepared, left)) return undefined;
  // The run may fail before it needs a role. Once the bug is fixed, its regression goes on and would miss it.
  if (candidate.scenario.servers.some(({ role }) => !left.some((server) => server.role === role))) return undefined;
  const less = withoutNodes(prepared, candidate, gone);
  const operations = less.plan.operations.filter(
    ({ op }) => prepared.workload.isLocal !== true || !gone.has(String(op["replica"])),
  );
  return { ...less, scenario: { ...less.scenario, servers: left }, plan: { ...less.plan, operations } };
}

function roomFor({ protocol }: Prepared, servers: Scenario["servers"]): boolean {
  const members = (role: string): number => servers.filter((server) => server.role === role && server.spare === undefined).length;
  return protocol.roles.every(({ name, min }) => members(name) >= min) && servers.length > 0;
}

function withoutNodes(prepared: Prepared, candidate: Candidate, gone: ReadonlySet<string>): Candidate {
  const faults = candidate.plan.faults.flatMap((planned): PlannedFault[] => {
    const params = prepared.faults.get(planned.fault)!.without(planned.params, gone);
    return params === undefined ? [] : [{ ...planned, params }];
  });
  const conditions = conditionsWithout(candidate.scenario.weather, gone);
  return { ...candidate, scenario: { ...candidate.scenario, weather: conditions }, plan: { ...candidate.plan, faults } };
}

function conditionsWithout({ links, ...conditions }: NetworkConditions, gone: ReadonlySet<string>): NetworkConditions {
  const left = links?.filter(({ from, to }) => !gone.has(from) && !gone.has(to)) ?? [];
  return left.length === 0 ? conditions : { ...conditions, links: left };
}
