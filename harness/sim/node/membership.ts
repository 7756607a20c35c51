/** Who takes part in a run: members, spares and clients, by name and by role. */

import type { ClientPolicy, NodeId } from "../../protocol.ts";
import type { Hosts } from "../contract/client-context.ts";
import type { ActiveHandler } from "./active-handler.ts";
import { inspect } from "./inspect.ts";
import { SimNode } from "./node.ts";

export interface ServerSetup {
  readonly id: NodeId;
  readonly role: string;
  readonly spare?: boolean;
}

/** Servers first, in the order of their declaration. */
export function createNodes(
  servers: readonly ServerSetup[],
  clients: readonly NodeId[],
  monitors: readonly NodeId[] = [],
  startOffsetsUs?: Readonly<Record<NodeId, number>>,
): readonly SimNode[] {
  return [
    ...servers.map(({ id, role }, i) => new SimNode(id, i, role, false, startOffsetsUs?.[id])),
    ...clients.map((id, i) => new SimNode(id, servers.length + i, "client", true)),
    ...monitors.map((id, i) => new SimNode(id, servers.length + clients.length + i, "monitor", true)),
  ];
}

interface Dependencies {
  readonly nodes: readonly SimNode[];
  readonly servers: readonly ServerSetup[];
  /** Whether the clients are the protocol's custom clients. Only custom clients understand messages, and they take no orders. */
  readonly hasOwnClients: boolean;
  readonly handler: ActiveHandler;
}

export class Membership {
  readonly nodes: readonly SimNode[];
  readonly servers: readonly NodeId[];
  /** Servers without the spares. */
  readonly members: readonly NodeId[];
  readonly spares: readonly NodeId[];
  readonly clients: readonly NodeId[];
  readonly hasOwnClients: boolean;
  private readonly handler: ActiveHandler;
  private readonly setups: readonly ServerSetup[];
  private readonly byName: ReadonlyMap<NodeId, SimNode>;
  /** Cached, because every restart needs the peers. */
  private readonly peers = new Map<NodeId, readonly NodeId[]>();
  /** The lists of servers that were given to default clients. They are updated in place. */
  private readonly hosts: { readonly role: string; readonly asked: NodeId[]; readonly spares: NodeId[] }[] = [];
  /** The role whose members have changed, and its servers that clients now use. */
  private changed: { readonly role: string; readonly listed: readonly NodeId[] } | undefined;
  /** Servers that clients no longer use, unless there are no other servers. */
  avoided: ReadonlySet<NodeId> = new Set();
  private withdrawn: ReadonlySet<NodeId> = new Set();

  constructor({ nodes, servers, hasOwnClients, handler }: Dependencies) {
    this.nodes = nodes;
    this.setups = servers;
    this.hasOwnClients = hasOwnClients;
    this.handler = handler;
    this.servers = Object.freeze(servers.map(({ id }) => id));
    this.members = Object.freeze(servers.filter(({ spare }) => spare !== true).map(({ id }) => id));
    this.spares = Object.freeze(servers.filter(({ spare }) => spare === true).map(({ id }) => id));
    this.clients = Object.freeze(nodes.filter(({ isClient, isMonitor }) => isClient && !isMonitor).map(({ id }) => id));
    this.byName = new Map(nodes.map((node) => [node.id, node]));
  }

  /**
   * The node of this name. `call` is where it was named, for the error.
   * @throws ContractError when there is no such node, and ends the run
   */
  find(name: NodeId, call: string): SimNode {
    const node = this.byName.get(name);
    if (node !== undefined) return node;
    const who = this.handler.context?.id ?? "somebody";
    const known = this.nodes.map(({ id }) => id).join(", ");
    const sentence = `${who} named "${name}" in ${call}, but there is no such node; there are ${known}`;
    throw this.handler.breakContract(sentence, "unknown-node", { node: who, name, call, known });
  }

  role(node: NodeId): string {
    return this.byName.get(node)?.role ?? "";
  }

  peersOf(node: NodeId): readonly NodeId[] {
    const peers = this.peers.get(node) ?? Object.freeze(this.members.filter((member) => member !== node));
    this.peers.set(node, peers);
    return peers;
  }

  membersOf(role: string): NodeId[] {
    return this.setups.filter((server) => server.role === role && server.spare !== true).map(({ id }) => id);
  }

  /** The servers to which the default client sends requests, and the servers to which it may be redirected. */
  hostsFor({ role = this.setups[0]!.role }: ClientPolicy): Hosts {
    const asked = [...this.addressesOf(role)];
    const spares = this.othersThan(asked, role);
    this.hosts.push({ role, asked, spares });
    return { asked, spares, isOutdated: (server) => this.changed?.role === role && !asked.includes(server) };
  }

  /** The servers of a role, or of all roles, as clients know them. */
  addressesOf(role?: string): readonly NodeId[] {
    const listed = this.listed(role);
    if (this.avoided.size === 0) return listed;
    const others = listed.filter((server) => !this.avoided.has(server));
    return others.length > 0 ? others : listed;
  }

  /**
   * Like `addressesOf`, but after the heal without the servers that are gone, unless there are no other servers. Default: the
   * first role.
   */
  remainingOf(role = this.setups[0]!.role): readonly NodeId[] {
    const listed = this.addressesOf(role);
    const remaining = listed.filter((server) => !this.withdrawn.has(server));
    return remaining.length > 0 ? remaining : listed;
  }

  private listed(role?: string): readonly NodeId[] {
    const { changed } = this;
    if (changed === undefined) return role === undefined ? this.members : this.membersOf(role);
    return this.setups
      .filter((server) => role === undefined || server.role === role)
      .filter(({ id, role, spare }) => (role === changed.role ? changed.listed.includes(id) : spare !== true))
      .map(({ id }) => id);
  }

  /** The members of a role have changed: clients use these servers from now on. */
  setAddresses(role: string, listed: readonly NodeId[]): void {
    this.changed = { role, listed };
    for (const { asked, spares } of this.hosts.filter((hosts) => hosts.role === role)) {
      asked.splice(0, asked.length, ...this.addressesOf(role));
      spares.splice(0, spares.length, ...this.othersThan(asked, role));
    }
    this.withdraw(this.withdrawn);
  }

  private othersThan(asked: readonly NodeId[], role: string): NodeId[] {
    return this.servers.filter((server) => this.role(server) === role && !asked.includes(server));
  }

  /** Default clients stop using these servers, unless there are no other servers. */
  withdraw(servers: ReadonlySet<NodeId>): void {
    this.withdrawn = servers;
    for (const { asked } of this.hosts) {
      const left = asked.filter((server) => !servers.has(server));
      if (left.length > 0) asked.splice(0, asked.length, ...left);
    }
  }

  /** The state of each server, for reports; null for a server that is down. */
  inspect(atUs: number): Readonly<Record<NodeId, unknown>> {
    const servers = this.nodes.filter(({ isClient }) => !isClient);
    return Object.fromEntries(
      servers.map((node) => [node.id, node.code === undefined ? null : inspect(node, atUs, (state) => state)]),
    );
  }
}
