/** Tracks which nodes a protocol's selectors, such as its leader or lock holder, select during a run. */

import type { NodeId, Protocol, Selector } from "../../protocol.ts";
import { Monitors } from "../../sim/index.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { likelyLeader, likelyLeaderName } from "../../sim/servers/likely-leader.ts";
import type { Scenario } from "../../worlds/scenario.ts";

/** A stretch of time in which a selector pointed at one node. */
export interface HolderPeriod {
  readonly selector: string;
  readonly node: NodeId;
  readonly fromUs: number;
  readonly toUs: number;
}

/** In order of selectors, each in order of time. Follows the trace's facts and messages, as the selectors did in the run. */
export function holders(
  { selectors: own = {} }: Pick<Protocol, "selectors">,
  { servers, clients, membership }: Pick<Scenario, "servers" | "clients" | "membership">,
  trace: readonly TraceRecord[],
  endUs: number,
): readonly HolderPeriod[] {
  // With membership changes, the operator and the faults infer the leader of a system that does not name it.
  const selectors = membership === undefined || "leader" in own ? own : { ...own, "likely leader": likelyLeader };
  // The only server of its role leads nobody, although a fault may select it by that name.
  const hasPeers = servers.filter(({ role }) => role === servers[0]!.role).length > 1;
  const names = Object.keys(selectors).filter((name) => hasPeers || name !== likelyLeaderName);
  if (names.length === 0) return [];
  const monitors = makeMonitors(selectors, servers);
  const isClient = new Set(clients);
  const since = new Map<string, { node: NodeId; fromUs: number }>();
  const held: HolderPeriod[] = [];
  const look = (atUs: number): void => {
    for (const selector of names) {
      const node = monitors.select(selector);
      const before = since.get(selector);
      if (node === before?.node) continue;
      if (before !== undefined && before.fromUs < atUs) held.push({ selector, ...before, toUs: atUs });
      if (node === undefined) since.delete(selector);
      else since.set(selector, { node, fromUs: atUs });
    }
  };
  const started = new Set<NodeId>();
  for (const record of trace) {
    const { node, atUs } = record;
    const client = isClient.has(node);
    if (record.kind === "fact") monitors.fact(record.name, record.data, () => ({ node, atMs: atUs / 1000 }));
    else if (record.kind === "send" && record.channel === "message" && monitors.observesMessages)
      monitors.message(record.message, node, record.to, atUs / 1000);
    else if (record.kind === "crash") monitors.node(client ? "onClientCrash" : "onCrash", node);
    else if (record.kind === "wipe" && !client) monitors.node("onWipe", node);
    else if (record.kind === "heal") monitors.heal(atUs / 1000, new Set());
    else if (record.kind === "start" || record.kind === "restart") {
      const first = !started.has(node);
      started.add(node);
      if (!client) monitors.node(first ? "onStart" : "onRestart", node);
      else if (!first) monitors.node("onClientRestart", node);
    } else continue;
    look(atUs);
  }
  for (const [selector, { node, fromUs }] of since) held.push({ selector, node, fromUs, toUs: Math.max(endUs, fromUs) });
  return held.sort((a, b) => names.indexOf(a.selector) - names.indexOf(b.selector) || a.fromUs - b.fromUs);
}

function makeMonitors(selectors: Readonly<Record<string, Selector>>, servers: Scenario["servers"]): Monitors {
  const roles = new Map(servers.map(({ id, role }) => [id, role]));
  const view = {
    nodes: servers.flatMap(({ id, spare }) => (spare === true ? [] : [id])),
    spares: servers.flatMap(({ id, spare }) => (spare === true ? [id] : [])),
    role: (node: NodeId) => roles.get(node) ?? "",
  };
  // Nothing is judged here: the run has already reported a selector that throws.
  return new Monitors(view, [], selectors, nothing, nothing);
}

function nothing(): void {}
