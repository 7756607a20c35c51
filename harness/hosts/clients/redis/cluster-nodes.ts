/** Parses the response to CLUSTER NODES. */

import type { Address } from "../routes.ts";

/** A line of CLUSTER NODES. */
export interface ClusterNode extends Address {
  readonly id: string;
  /** The id of its primary, or "-". */
  readonly follows: string;
  readonly hasSlots: boolean;
  readonly hasFailed: boolean;
}

function parseClusterNode(line: string, ownHost: string): ClusterNode {
  const [id = "", address = "", flags = "", follows = "-", ...rest] = line.trim().split(" ");
  const [, host, port] = /^([^@,]*):(\d+)/.exec(address)!;
  return {
    id,
    // A node that has met no other does not know its own address.
    host: host || ownHost,
    port: Number(port),
    follows,
    hasSlots: rest.length > 4,
    hasFailed: flags.split(",").some((flag) => ["fail", "fail?", "noaddr", "handshake"].includes(flag)),
  };
}

/** The nodes in the order of their ids. `ownHost`: the server that has responded. */
export function parseClusterNodes(response: unknown, ownHost: string): ClusterNode[] {
  const lines = String(response).trim().split("\n").sort();
  return lines.map((line) => parseClusterNode(line, ownHost));
}
