/** The addresses of the nodes in one run. A node that is replaced gives up its address, and gets another. */

import type { NodeId } from "../../../protocol.ts";
import { type Addressing, addressOf, type Caller, type Destination, refusingPort } from "../../machine/network/addressing.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { RunView } from "./platform.ts";

/** What a connection to a released address gets. "reused": a refusal by some other container, until the next new node of the test takes it. */
const fates = ["silent", "unreachable", "reused"] as const;
type Fate = (typeof fates)[number];

const sentences: Readonly<Record<Fate, string>> = {
  silent: "does not respond any more",
  unreachable: "is unreachable",
  reused: "is reused",
};

/** Skips the addresses of networks, gateways and broadcasts. */
function nextAddress(address: string): string {
  const bytes = Buffer.from(address.split(".").map(Number));
  do bytes.writeUInt32BE((bytes.readUInt32BE() + 1) >>> 0);
  while (bytes[3]! < 2 || bytes[3] === 255);
  return bytes.join(".");
}

export class AddressTable implements Addressing {
  readonly addresses: Map<NodeId, string>;
  readonly aliases: Map<string, NodeId>;
  private readonly view: Pick<RunView, "draw" | "stacks">;
  private readonly released = new Map<string, { readonly node: NodeId; readonly fate: Fate }>();
  private readonly formerNames = new Set<string>();
  /** The addresses of nodes that may have two, each with its node. */
  private readonly pinned = new Map<string, NodeId>();
  /** The nodes that have no address now. */
  private readonly vacant = new Set<NodeId>();
  /** By node: how many it has given up. */
  private readonly counts = new Map<NodeId, number>();

  constructor(first: Addressing | undefined, view: Pick<RunView, "draw" | "stacks">) {
    this.addresses = new Map(first?.addresses);
    this.aliases = new Map(first?.aliases);
    this.view = view;
  }

  isReleased(address: string): boolean {
    return this.released.has(address) || this.formerNames.has(address);
  }

  /** From now on the node has this name, and `previous` leads nowhere. */
  rename(node: NodeId, name: string, previous?: string): void {
    this.aliases.set(name, node);
    if (previous === undefined) return;
    this.aliases.delete(previous);
    this.formerNames.add(previous);
  }

  /** Gives each of two stopped nodes the address of the other. */
  exchange(ctx: Pick<ProcessHost["ctx"], "servers">, one: NodeId, other: NodeId): void {
    const [first, second] = [addressOf(ctx, one, this), addressOf(ctx, other, this)];
    this.addresses.set(one, second).set(other, first);
    for (const stack of this.view.stacks.values())
      stack.loseConnections(({ peer, state }) => state === "connecting" && (peer === one || peer === other));
  }

  route(_from: Caller, address: string, port: number): Destination | "unreachable" | undefined {
    const owner = this.pinned.get(address);
    if (owner !== undefined) return { node: owner, port, address, isPinned: true };
    const former = this.released.get(address);
    if (former === undefined) return undefined;
    const { node, fate } = former;
    if (fate === "unreachable") return fate;
    return fate === "silent" ? { node, port, address, isLost: true } : { node, port: refusingPort, address };
  }

  /** The node's network is removed. Does nothing if that has happened already. */
  release(host: Pick<ProcessHost, "id" | "ctx" | "tcp">): void {
    const { id } = host;
    if (this.vacant.has(id)) return;
    this.vacant.add(id);
    const fate = this.releaseAddress(id, addressOf(host.ctx, id, this));
    host.tcp.loseConnections(() => true);
    // A machine that has the address resets the connections that it does not know.
    for (const stack of this.view.stacks.values())
      stack.loseConnections(({ peer, state }) => peer === id && (fate !== "reused" || state === "connecting"));
  }

  /** Gives the node another address, and logs that. */
  renew(host: Pick<ProcessHost, "id" | "ctx" | "tcp">): void {
    const { id, ctx } = host;
    this.release(host);
    this.vacant.delete(id);
    const previous = addressOf(ctx, id, this);
    // A node is known by its old address until it has a new one, so that one is not free before then.
    const isFree = (address: string, node: NodeId): boolean => node !== id && addressOf(ctx, node, this) !== address;
    const [reused, former] = [...this.released].find(([one, { node, fate }]) => fate === "reused" && isFree(one, node)) ?? [];
    const address = reused ?? this.unusedAfter(previous, ctx.servers);
    const fate = this.released.get(previous)!.fate;
    this.released.delete(address);
    this.addresses.set(id, address);
    const origin = former === undefined ? "" : `, which ${former.node} had before`;
    ctx.logEvent(`has the new address ${address}${origin}; its old address ${previous} ${sentences[fate]}`, {
      kind: "address",
      address,
      previous,
    });
  }

  /** From now on, connections to the node's present address state that address. */
  pin(node: NodeId): void {
    this.pinned.set(this.addresses.get(node)!, node);
  }

  /** Gives the node a new address. Returns its earlier one, which works until `releaseAddress`. */
  protected addAddress({ id, ctx }: Pick<ProcessHost, "id" | "ctx">): string {
    const previous = addressOf(ctx, id, this);
    const address = this.unusedAfter(previous, ctx.servers);
    this.pin(id);
    this.addresses.set(id, address);
    const line = `has the new address ${address}; its old pod still runs at ${previous}`;
    ctx.logEvent(line, { kind: "address", address, previous });
    return previous;
  }

  protected releaseAddress(node: NodeId, address: string): Fate {
    const count = (this.counts.get(node) ?? 0) + 1;
    this.counts.set(node, count);
    const fate = fates[this.view.draw(`address ${count} of ${node}`) % fates.length]!;
    this.pinned.delete(address);
    this.released.set(address, { node, fate });
    return fate;
  }

  private unusedAfter(previous: string, servers: readonly NodeId[]): string {
    const used = new Set([
      ...servers.map((node) => addressOf({ servers }, node, this)),
      ...this.released.keys(),
      ...this.pinned.keys(),
    ]);
    let address = nextAddress(previous);
    // Clients have the addresses in 10.0.1.0/24.
    while (used.has(address) || address.startsWith("10.0.1.")) address = nextAddress(address);
    return address;
  }
}
