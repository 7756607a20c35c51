/** Finds the node behind a host name or an address, as one machine sees it. `ProcessHost` documents the methods. */

import type { NodeId } from "../../../protocol.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import { type HostName, isLoopback, roleOfHost } from "../../common/hosts.ts";
import { activity } from "../activity.ts";
import { type Addressing, addressOf, type Caller, type Destination } from "./addressing.ts";
import type { TcpStack } from "./tcp.ts";

/** How a run's monitor finds the machines, and they find it. */
interface ServiceDiscovery {
  readonly stacks: Map<NodeId, TcpStack>;
  /** The nodes that run executables. */
  readonly executables: Set<NodeId>;
  /** The node that gets all connections to this port, whatever their host. */
  collectorAt(port: number | undefined): NodeId | undefined;
}

export interface NameOptions {
  /** The roles of the cluster, for `names`. */
  readonly roles?: readonly string[];
  /** The further names of all roles. */
  readonly hosts?: readonly HostName[];
  readonly addressing?: Addressing | undefined;
  readonly discovery?: ServiceDiscovery;
}

interface OwnMachine extends Caller {
  readonly ctx: MachineContext;
  readonly tcp: TcpStack;
}

export class Resolver {
  private readonly machine: OwnMachine;
  private readonly options: () => NameOptions;

  /** An upgrade replaces the options. */
  constructor(machine: OwnMachine, options: () => NameOptions) {
    this.machine = machine;
    this.options = options;
  }

  resolve(host: string, port?: number): NodeId | undefined {
    const { id, ctx, tcp } = this.machine;
    const { discovery, hosts = [], addressing } = this.options();
    const collector = discovery?.collectorAt(port);
    if (collector !== undefined) return collector;
    const role = roleOfHost(hosts, host, port);
    if (isLoopback(host) && (role === undefined || role === ctx.role || port === undefined || tcp.listens(port))) return id;
    if (ctx.servers.includes(host) || host === id) return host;
    const aliased = addressing?.aliases.get(host.toLowerCase().replace(/\.$/, ""));
    if (aliased !== undefined) return aliased;
    if (addressing?.isReleased?.(host) === true) return undefined;
    return ctx.servers.find((one) => this.address(one) === host) ?? ctx.nodes(host)[0] ?? (role && ctx.nodes(role)[0]);
  }

  lookUp(name: string): string | undefined {
    const known = this.platformAddressesOf(name);
    if (known !== undefined) return known[0];
    const node = this.resolve(name);
    return node === undefined ? undefined : this.address(node);
  }

  route(host: string, port: number): Destination | undefined {
    const [address] = this.platformAddressesOf(host) ?? [host];
    if (address === undefined) return undefined;
    const { addressing } = this.options();
    activity?.onConnect({ node: this.machine.id, address, port }, addressing?.isReleased?.(address) === true);
    const routed = addressing?.route?.(this.machine, address, port);
    if (routed !== undefined) return routed === "unreachable" ? undefined : routed;
    const node = this.resolve(address, port);
    return node === undefined ? undefined : { node, port, address: this.address(node) };
  }

  address(id: NodeId): string {
    return addressOf(this.machine.ctx, id, this.options().addressing);
  }

  names(): string[] {
    const { hosts = [], roles = [], addressing } = this.options();
    const further = hosts.map(({ name }) => name).filter((name) => !name.startsWith("*") && !isLoopback(name));
    return [...new Set([...this.machine.ctx.servers, ...roles, ...further, ...(addressing?.aliases.keys() ?? [])])];
  }

  hasRealTls(id: NodeId, name?: string): boolean {
    const { hosts = [], discovery } = this.options();
    if (name !== undefined && roleOfHost(hosts, name) !== undefined) return false;
    return discovery?.executables.has(id) === true;
  }

  /** The name of a node always leads to that node. */
  private platformAddressesOf(name: string): readonly string[] | undefined {
    const { addressing } = this.options();
    return addressing?.lookUp === undefined || this.machine.ctx.servers.includes(name) ? undefined : addressing.lookUp(name);
  }
}
