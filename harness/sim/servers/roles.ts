/** What servers say about themselves when they are asked, and how their roles change during a run. */

import type { NodeId } from "../../protocol.ts";

/**
 * The part that a server plays in storing the test's data.
 * - "primary": the server orders the writes.
 * - "replica": the server follows a primary, and is connected to that primary.
 * - "detached": the server should have a copy, but neither leads nor follows. It may be a candidate, be loading its data, or have
 *   lost its link.
 * - "peer": the server has a copy in a store without a single primary.
 * - "proxy": another server has responded through this server.
 * - "none": the server speaks the protocol but has no copy. Examples are a Sentinel, an arbiter, and a server of another shard.
 */
export const serverRoles = ["primary", "replica", "detached", "peer", "proxy", "none"] as const;
export type ServerRole = (typeof serverRoles)[number];

/** What may have lost a write: another server took over, a process was killed or stopped, or a machine lost power. */
export type LossCause = "failover" | "restart" | "power-cut";

/** A server's description of itself. Only `role` is required. */
export interface ServerStatus {
  readonly role: ServerRole;
  /** The host name or address of the server that this server follows or tries to follow. Reports show the name of that node. */
  readonly follows?: string | undefined;
  /** "Valkey". */
  readonly product?: string | undefined;
  readonly version?: string | undefined;
  /** What a write to this server has obtained when it is acknowledged: "a copy on 2 replicas (WAIT)". */
  readonly guarantee?: string | undefined;
  /**
   * By the cause of a lost write: a sentence about the setting that would have prevented the loss or made it rarer, if that
   * setting is not in effect.
   */
  readonly advice?: Readonly<Partial<Record<LossCause, string>>> | undefined;
}

/** From this time on, in µs, a server has reported this role. */
export interface RoleChange {
  readonly atUs: number;
  readonly node: NodeId;
  /** Undefined if the server has stopped responding. */
  readonly role: ServerRole | undefined;
  readonly follows?: NodeId | undefined;
}

/** The roles in one run. Servers are polled, so a change is seen up to a fraction of a second late. Plain data. */
export interface RoleLog {
  /** What each server that speaks the protocol has reported before the faults. `follows` is the name of a node. */
  readonly initial: Readonly<Record<NodeId, ServerStatus>>;
  /** In order, beginning with the first role of each server. */
  readonly changes: readonly RoleChange[];
}

/** By server: what the server reports without faults, and the port on which it was queried. `follows` is the name of a node. */
export type HealthyStatuses = Readonly<Record<NodeId, ServerStatus & { readonly port: number }>>;

/** The latest that is known of a server's role. Times are in µs. */
export interface KnownRole extends RoleChange {
  /** When the latest request for the role was sent. */
  readonly askedUs: number;
  /** If the server has stopped responding: the role that it reported last. */
  readonly lastRole?: ServerRole | undefined;
}

/** The roles of a run that is under way. */
export interface Roles {
  readonly healthy: HealthyStatuses;
  /** Before the faults of this run. A cluster may place the test's data on other servers at each start. */
  readonly initial: RoleLog["initial"];
  /** The servers whose roles are followed. Empty unless several may lead or follow. */
  readonly polled: readonly NodeId[];
  of(node: NodeId): KnownRole | undefined;
}

export function leadsOrFollows(status: { readonly role: ServerRole | undefined } | undefined): boolean {
  return status?.role === "primary" || status?.role === "replica";
}

/**
 * Whether a server had no copy of the test's data in the dry run, but has a copy in this run: from its start, or since
 * maintenance has moved the data.
 */
export function hasGainedCopy(roles: Roles, node: NodeId): boolean {
  if (roles.healthy[node]?.role !== "none") return false;
  const known = roles.of(node);
  const role = known?.role ?? known?.lastRole;
  return leadsOrFollows(roles.initial[node]) || leadsOrFollows({ role }) || role === "detached";
}

/** Whether one of `servers` has only once reported that it follows. A replica that its source rejects looks attached for a moment at each attempt. */
export function hasUnconfirmedReplica(roles: Roles, servers: readonly NodeId[]): boolean {
  return servers.some((node) => {
    const known = roles.of(node);
    return known?.role === "replica" && known.atUs > known.askedUs;
  });
}

/**
 * Whether replication is in the same state as without faults, judging by the requests from `sinceUs` on, and each replica has
 * confirmed its role twice.
 */
export function isReplicating(roles: Roles, servers: readonly NodeId[], sinceUs: number): boolean {
  return replicationProblems(roles, servers, sinceUs).length === 0 && !hasUnconfirmedReplica(roles, servers);
}

export type ReplicationProblem =
  /** `known` is absent if the server has not been asked recently enough. */
  | { readonly kind: "unattached"; readonly node: NodeId; readonly known: KnownRole | undefined }
  /** `primaries`: in the order in which they have become primaries. */
  | { readonly kind: "primaries"; readonly primaries: readonly NodeId[]; readonly usual: number };

/**
 * Returns the ways in which replication differs from its state without faults. In that state, each of `servers` that led or
 * followed without faults, or has gained a copy, leads or follows, and there are no additional primaries. Only requests from
 * `sinceUs` on count.
 */
export function replicationProblems(roles: Roles, servers: readonly NodeId[], sinceUs: number): ReplicationProblem[] {
  const { healthy } = roles;
  const replicating = servers.filter((node) => leadsOrFollows(healthy[node]) || leadsOrFollows(roles.initial[node]));
  const problems: ReplicationProblem[] = [];
  for (const node of servers.filter((one) => replicating.includes(one) || hasGainedCopy(roles, one))) {
    const known = roles.of(node);
    if (known === undefined || known.askedUs < sinceUs) problems.push({ kind: "unattached", node, known: undefined });
    else if (known.role === undefined || known.role === "detached") problems.push({ kind: "unattached", node, known });
  }
  const counts = [healthy, roles.initial].map((all) => Object.values(all).filter(({ role }) => role === "primary").length);
  const usual = Math.max(...counts);
  const primaries = replicating.filter((node) => roles.of(node)?.role === "primary");
  primaries.sort((a, b) => roles.of(a)!.atUs - roles.of(b)!.atUs);
  return primaries.length > usual ? [{ kind: "primaries", primaries, usual }, ...problems] : problems;
}

/**
 * "named": a client tries each host of its connection string. "discovered": the client asks those hosts for the primary, which
 * may be any server.
 */
export type Routing = "named" | "discovered";
