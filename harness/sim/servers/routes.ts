/** Which server each operation of an app's client is meant for, and which servers it really reaches. None of this enters the digest. */

import type { NodeId } from "../../protocol.ts";
import type { ClientOperation, Operations } from "../clients/operations.ts";
import { below, type CurrentRoots, finish, hashText, mix } from "../core/chance.ts";
import type { Membership } from "../node/membership.ts";
import type { Route } from "./machine.ts";

/**
 * If clients choose a server for each operation, they soon all wait for the server that is cut off. So in half of the runs each
 * client stays with one server, except for one in this many operations.
 */
const strayEvery = 10;
/** An app that chooses between two servers itself picks the given server in half of its operations. */
const minFollowedShare = 2 / 3;

export interface RecordedRoute {
  readonly server: NodeId;
  /** Whether the app has read `server`, or has `connect`. */
  isUsed: boolean;
  readonly contacted: Set<NodeId>;
}

interface Dependencies {
  readonly random: CurrentRoots;
  readonly membership: Membership;
  readonly operations: Operations;
  /** The role that clients use. */
  readonly role: string | undefined;
}

export class Routes {
  private readonly deps: Dependencies;
  /** Both maps are keyed by the id of the operation. */
  private readonly recorded = new Map<string, RecordedRoute>();
  private readonly directed = new Map<string, NodeId>();

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  /** The servers that operations are sent to. After the heal, these are members that are not gone. */
  get servers(): readonly NodeId[] {
    return this.deps.membership.remainingOf(this.deps.role);
  }

  /**
   * Whether operations use their servers. An app may also just copy `server` with its other arguments, and then choose another
   * server.
   */
  get areUsed(): boolean {
    // This is read after every final request, also in the runs of protocols, which have no routes.
    if (this.recorded.size === 0) return false;
    const used = this.deps.operations.all.filter((operation) => this.of(operation)?.isUsed === true);
    const successes = used.filter(({ outcome }) => outcome === "ok");
    if (!successes.some((operation) => this.wentElsewhere(operation))) return used.length > 0;
    // An app may send its writes to the primary, and only its reads to `server`.
    const kindOf = ({ op }: ClientOperation): unknown => Object(op).f;
    const kinds = [...new Set(successes.map(kindOf))];
    return kinds.some((kind) => this.followRoutes(successes.filter((operation) => kindOf(operation) === kind)));
  }

  /**
   * Whether most of the operations reached their assigned servers, and not merely because all of them were assigned the same
   * server.
   */
  private followRoutes(operations: readonly ClientOperation[]): boolean {
    const reached = operations.filter((one) => !this.wentElsewhere(one)).map((one) => this.of(one)!.server);
    return reached.length >= minFollowedShare * operations.length && new Set(reached).size > 1;
  }

  private wentElsewhere(operation: ClientOperation): boolean {
    const { server, contacted } = this.of(operation)!;
    return !contacted.has(server) && this.servers.some((other) => contacted.has(other));
  }

  /** Undefined unless the operation's client has called `begin`. */
  of({ id }: Pick<ClientOperation, "id">): RecordedRoute | undefined {
    return this.recorded.get(id);
  }

  /** Sends the operation with this id to a given server. */
  direct(id: string, server: NodeId): void {
    this.directed.set(id, server);
  }

  /** The route of the operation that a client has just received. */
  begin(client: NodeId): Route {
    const operation = this.deps.operations.all.findLast((one) => one.client.id === client)!;
    const route: RecordedRoute = { server: this.serverFor(operation), isUsed: false, contacted: new Set() };
    this.recorded.set(operation.id, route);
    return {
      server: route.server,
      onUse: () => {
        route.isUsed = true;
      },
      onContact(node) {
        if (operation.outcome === "open") route.contacted.add(node);
      },
    };
  }

  /** An operation keeps its server when shrinking removes other operations. */
  private serverFor({ id, op, client }: ClientOperation): NodeId {
    const { membership, random } = this.deps;
    const { replica } = op as { readonly replica?: NodeId };
    if (replica !== undefined && membership.servers.includes(replica)) return replica;
    const { servers } = this;
    const directed = this.directed.get(id);
    if (directed !== undefined && servers.includes(directed)) return directed;
    const runKey = mix(random.roots.nodes, hashText("routes"));
    const operationKey = mix(runKey, hashText(id));
    const staysWithServer = below(finish(runKey), 2) === 0 && below(finish(operationKey), strayEvery) !== 0;
    if (!staysWithServer) return ranked(servers, operationKey)[0]!;
    return ranked(servers, runKey)[membership.clients.indexOf(client.id) % servers.length]!;
  }
}

/** Rendezvous hashing: the order of the other servers stays the same when a server is removed. */
function ranked(servers: readonly NodeId[], key: number): NodeId[] {
  const weightOf = (server: NodeId): number => finish(mix(key, hashText(server)));
  return servers.toSorted((a, b) => weightOf(b) - weightOf(a));
}
