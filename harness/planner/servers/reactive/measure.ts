/** Measures at the end of the dry run how the servers replicate a write, and how long they take to serve again without one of them. */

import type { NodeId } from "../../../protocol.ts";
import type { HealthyStatuses, Routing, ServerStatus } from "../../../sim/servers/roles.ts";
import type { PlannedOperation } from "../../../workloads/workload.ts";
import type { Stage } from "../../../worlds/servers/stage.ts";
import type { Replication } from "../../common/context.ts";
import { findIndispensable, findLosses, findUnnamed, type LossFacts } from "./losses.ts";
import { primariesOf, storesOf } from "./primaries.ts";
import { type ClientFacts, Requests } from "./requests.ts";
import { maxWriteUs, pauseUs, Writer } from "./writer.ts";

/** Longer than a timeout of a minute and the election after it. */
export const maxFailoverUs = 90_000_000;
const sampledWrites = 4;
const maxIsolated = 3;

export interface MeasureOptions {
  /** The servers that may be isolated, in groups of one kind. */
  readonly groups: readonly (readonly NodeId[])[];
  /** By server: its role. */
  readonly roles: ReadonlyMap<NodeId, string>;
  /** The servers to which clients send. */
  readonly asked: readonly NodeId[];
  /** See `LossEvidence`. */
  readonly routing?: Routing | undefined;
  /** The servers that keep data on disk. */
  readonly stores: readonly NodeId[];
  readonly longestOutageUs?: number | undefined;
  readonly toleratesFailover: boolean;
  /** Without this, no time of a failover is measured. */
  readonly mayIsolate: boolean;
  /** Whether the outage of a single primary, which the servers name, is left to the first standard disruption. */
  readonly skipsPrimary?: boolean;
}

/** Undefined if no write succeeds. */
export function measureReplication(
  stage: Stage,
  facts: ClientFacts,
  operations: readonly PlannedOperation[],
  options: MeasureOptions,
): Replication | undefined {
  const requests = new Requests(stage, facts, operations);
  const { entries } = requests.traffic;
  const writer = new Writer(stage, requests, options.asked, [...options.roles.keys(), ...facts.clients]);
  const writes: ReturnType<Writer["sample"]>[] = [];
  while (writes.length < sampledWrites) {
    writes.push(writer.sample());
    if (writer.hasFailed) return undefined;
  }
  const { groups, roles, longestOutageUs = maxFailoverUs } = options;
  const limitUs = Math.min(maxFailoverUs, longestOutageUs);
  const statuses = stage.roles?.healthy ?? {};
  const proxies = proxiesAmong([...entries], statuses, options);
  const isProxy = (node: NodeId): boolean => proxies.includes(node) || statuses[node]?.role === "proxy";
  const holders = writes.map(({ involved }) => involved.filter((node) => !isProxy(node)));
  const holdersOfAll = holders.reduce((all, some) => all.filter((node) => some.includes(node)));
  const stores = storesOf(statuses, [
    ...holders.flat(),
    ...(Object.values(statuses).filter(isPrimary).length > 1 ? writer.reachAll() : []),
  ]);
  const primaries = primariesOf(stage.roles, stores);
  const weightOf = (node: NodeId): number => (primaries.includes(node) ? 1e9 : 0) + (writer.sends.get(node) ?? 0);
  const ranked = groups
    .flat()
    .filter((node) => !proxies.includes(node))
    .sort((a, b) => weightOf(b) - weightOf(a));
  const running = groups.flat().filter((node) => stage.isReady(node));
  const isSolePrimary = primaries.length === 1 && primaries[0] === ranked[0] && holdersOfAll.includes(ranked[0]!);
  const isUntimed = options.skipsPrimary === true && isSolePrimary;
  const outages = timeOutages(writer, { groups, holders: holdersOfAll, limitUs }, options.mayIsolate ? ranked : [], isUntimed);
  const [slowest] = [...outages].flatMap(([node, us]) => (us === undefined ? [] : { node, us })).sort((a, b) => b.us - a.us);
  const needed = [...outages].find(([, us]) => us === undefined)?.[0];
  const isReplicated = holders.every(({ length }) => length > 1);
  const lossFacts = {
    groups: groups.map((group) => ranked.filter((node) => group.includes(node))),
    roles,
    holders: holdersOfAll,
    entries: [...entries],
    limitUs,
  };
  const failoverUs = needed === undefined && slowest !== undefined ? rounded(slowest.us) : undefined;
  const leader = (primaries.length > 0 ? ranked[0] : undefined) ?? needed ?? slowest?.node ?? ranked[0];
  const leaderOutageUs = outages.get(leader!);
  const hasPeers = Object.values(statuses).some(({ role }) => role === "peer");
  const losses = isReplicated && options.toleratesFailover ? findLosses(writer, lossFacts) : [];
  const { asked, routing } = options;
  const evidence = { ...lossFacts, groups, asked, routing, statuses, stores, outages, losses };
  return {
    leader,
    hasShards: primaries.length > 1 || (leader !== undefined && !holdersOfAll.includes(leader)),
    ...(isUntimed ? { failoverUs: undefined, untimed: { othersUs: outages.size === 0 ? 0 : failoverUs } } : { failoverUs }),
    leaderOutageUs: leaderOutageUs && rounded(leaderOutageUs),
    needsLeader: outages.has(leader!) && leaderOutageUs === undefined,
    writeUs: rounded(Math.min(...writes.map(({ tookUs }) => tookUs))),
    proxies,
    isReplicated,
    losses,
    leaders: primaries.length > 0 ? "asked" : hasPeers ? "none" : "inferred",
    stores,
    indispensable: options.toleratesFailover ? findIndispensable(running, evidence) : {},
    unnamed: findUnnamed(evidence),
  };
}

const isPrimary = ({ role }: ServerStatus): boolean => role === "primary";

/** A server that cannot say so is taken for a proxy if clients use it, it is alone of its kind, and only others keep data. */
function proxiesAmong(entries: readonly NodeId[], statuses: HealthyStatuses, { groups, stores }: MeasureOptions): NodeId[] {
  const isAlone = (node: NodeId): boolean => groups.some((group) => group.length === 1 && group[0] === node);
  const seemsProxy = (node: NodeId): boolean => stores.length > 0 && !stores.includes(node) && isAlone(node);
  return [...new Set([...entries, ...groups.flat()])].filter((node) => {
    const role = statuses[node]?.role;
    return role === undefined ? entries.includes(node) && seemsProxy(node) : role === "proxy" && groups.flat().includes(node);
  });
}

/** By server: how long writes fail while it is cut off, in µs. Undefined if they do for good. `ranked`: the leader first. */
function timeOutages(
  writer: Writer,
  { groups, holders, limitUs }: Pick<LossFacts, "groups" | "holders" | "limitUs">,
  ranked: readonly NodeId[],
  skipsLeader: boolean,
): Map<NodeId, number | undefined> {
  // The leader, and the next of its kind, show whether each can do without the other.
  const peer = groups.find((group) => group.includes(ranked[0]!))?.find((node) => node !== ranked[0]);
  const outages = new Map<NodeId, number | undefined>();
  const inTurn = [...new Set([ranked[0], peer, ...ranked])].filter((one) => one !== undefined);
  for (const node of skipsLeader ? inTurn.slice(1, 2) : inTurn.slice(0, maxIsolated)) {
    outages.set(node, holders.includes(node) ? writer.timeWithout(node, limitUs) : writer.timeUntilAllWithout(node, limitUs));
    const isEnough = outages.size > 1 && [...outages.values()].some((us) => us === undefined || us > 2 * pauseUs.min);
    if (isEnough || writer.write(maxWriteUs) === undefined) break;
  }
  return outages;
}

/** Up to a power of two in ms, so that a small change of the servers seldom changes the plans. */
export function rounded(us: number): number {
  let power = 1_000;
  while (power < us) power *= 2;
  return power;
}
