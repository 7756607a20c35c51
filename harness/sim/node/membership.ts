/** Who takes part in a run: members, spares and clients, by name and by role. */

import type { ClientPolicy, NodeId } from "../../protocol.ts";
import type { ActiveHandler } from "./active-handler.ts";
import { stateOf } from "./inspect.ts";
import { SimNode } from "./node.ts";

export interface ServerSetup {
  readonly id: NodeId;
  readonly role: string;
  readonly spare?: boolean;
}

/** Servers first, in the order of their declaration. */
export function createNodes(servers: readonly ServerSetup[], clients: readonly NodeId[], monitor?: NodeId): readonly SimNode[] {
  return [
    ...servers.map(({ id, role }, i) => new SimNode(id, i, role, false)),
    ...clients.map((id, i) => new SimNode(id, servers.length + i, "client", true)),
    ...(monitor === undefined ? [] : [new SimNode(monitor, servers.length + clients.length, "monitor", true)]),
  ];
}

interface Dependencies {
  readonly nodes: readonly SimNode[];
  readonly servers: readonly ServerSetup[];
  /** Whether clients are the protocol's own. Only those understand messages and take no orders. */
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
  /** Kept, as every restart asks for them. */
  private readonly peers = new Map<NodeId, readonly NodeId[]>();
  /** The lists of servers that were given to default clients. */
  private readonly addresses: NodeId[][] = [];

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
   * @throws ContractError when there is none, and ends the run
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

  /** The servers that the default client asks, and the spares that it may be redirected to. */
  hostsFor({ role = this.setups[0]!.role }: ClientPolicy): {
    readonly asked: readonly NodeId[];
    readonly spares: readonly NodeId[];
  } {
    const asked = this.membersOf(role);
    this.addresses.push(asked);
    return { asked, spares: this.spares.filter((spare) => this.role(spare) === role) };
  }

  /** Default clients ask these servers no more, unless there are no others. */
  withdraw(servers: ReadonlySet<NodeId>): void {
    for (const asked of this.addresses) {
      const left = asked.filter((server) => !servers.has(server));
      if (left.length > 0) asked.splice(0, asked.length, ...left);
    }
  }

  /** The state of each server, for reports; null for one that is down. */
  inspect(): Readonly<Record<NodeId, unknown>> {
    const servers = this.nodes.filter(({ isClient }) => !isClient);
    return Object.fromEntries(servers.map(({ id, code }) => [id, code === undefined ? null : stateOf(code)]));
  }
}
