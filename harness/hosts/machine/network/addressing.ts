/** The addresses of nodes, and what a container platform adds to them. */

import type { NodeId } from "../../../protocol.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";

/** Where a connection leads. */
export interface Destination {
  readonly node: NodeId;
  /** Nothing listens on `refusingPort`. */
  readonly port: number;
  /** The address at which it arrives. */
  readonly address: string;
  /** Whether its packets vanish, because no machine has that address any more. */
  readonly isLost?: boolean;
  /** Whether the connection must state `address`, because its machine may have two. */
  readonly isPinned?: boolean;
}

export const refusingPort = 0;

/** The machine that opens a connection. */
export interface Caller {
  readonly id: NodeId;
  /** Uniform in 0..2^32-1. */
  draw(): number;
}

/** Only the table of a run has the methods. */
export interface Addressing {
  /** The nodes that do not have their usual address. */
  readonly addresses: ReadonlyMap<NodeId, string>;
  /** Further names of single nodes, in lower case. */
  readonly aliases: ReadonlyMap<string, NodeId>;
  /** The addresses that a name has now, for a machine that is no container. Undefined for a name that the platform does not know. */
  lookUp?(name: string): readonly string[] | undefined;
  /** Undefined for the present address of a node, and for an unknown one. */
  route?(from: Caller, address: string, port: number): Destination | "unreachable" | undefined;
  /** Whether a node has given this address or host name up, and no other has got it. */
  isReleased?(address: string): boolean;
}

/** A node's IPv4 address. */
export function addressOf(ctx: Pick<MachineContext, "servers">, id: NodeId, addressing?: Addressing): string {
  const given = addressing?.addresses.get(id);
  if (given !== undefined) return given;
  const at = ctx.servers.indexOf(id);
  const usual = at >= 0 ? `10.0.0.${at + 1}` : `10.0.1.${Number(/\d+$/.exec(id)?.[0] ?? 0) % 256}`;
  const isTaken = addressing !== undefined && [...addressing.addresses.values()].includes(usual);
  return isTaken ? usual.replace("10.0.", "10.254.") : usual;
}
