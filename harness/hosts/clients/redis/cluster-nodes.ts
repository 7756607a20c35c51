/** Parses the response to CLUSTER NODES. */

import type { Address } from "../routes.ts";

export type SlotRange = readonly [first: number, last: number];

/** A line of CLUSTER NODES. */
export interface ClusterNode extends Address {
  readonly id: string;
  /** The id of its primary, or "-". */
  readonly follows: string;
  /** Whether it is the server that has responded. */
  readonly isMyself: boolean;
  /** Whether it owns or imports any. */
  readonly hasSlots: boolean;
  /** The first and last slot of each range that it owns. */
  readonly slotRanges: readonly SlotRange[];
  readonly hasFailed: boolean;
}

function parseSlotRange(text: string): SlotRange {
  const [first, last = first] = text.split("-").map(Number);
  return [first!, last!];
}

function parseClusterNode(line: string, ownHost: string): ClusterNode {
  const [id = "", address = "", flags = "", follows = "-", ...rest] = line.trim().split(" ");
  const [, host, port] = /^([^@,]*):(\d+)/.exec(address)!;
  const slots = rest.slice(4);
  return {
    id,
    // A node that has met no other does not know its own address.
    host: host || ownHost,
    port: Number(port),
    follows,
    isMyself: flags.split(",").includes("myself"),
    hasSlots: slots.length > 0,
    // A slot that is being moved is also listed in brackets.
    slotRanges: slots.filter((text) => !text.startsWith("[")).map(parseSlotRange),
    hasFailed: flags.split(",").some((flag) => ["fail", "fail?", "noaddr", "handshake"].includes(flag)),
  };
}

/** The nodes in the order of their ids. `ownHost`: the server that has responded. */
export function parseClusterNodes(response: unknown, ownHost: string): ClusterNode[] {
  const lines = String(response).trim().split("\n").sort();
  return lines.map((line) => parseClusterNode(line, ownHost));
}
