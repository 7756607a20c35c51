/** What can be seen of servers from outside: where they listen, and what responds there. Plain data. */

import type { NodeId } from "../../protocol.ts";
import type { ServerRole } from "./roles.ts";

export interface SeenPort {
  readonly port: number;
  /** Set if the client's `status` gets a response. */
  readonly role?: ServerRole | undefined;
  /** Whether the port has responded to the beginning of a TLS handshake. */
  readonly isTls?: boolean;
  readonly isSentinel?: boolean;
}

export interface SeenNode {
  readonly ports: readonly SeenPort[];
  /** Whether the node's program has done its work and exited. */
  readonly isFinished: boolean;
  /**
   * Set if the node runs without listening, and has done so for a long time although the other nodes have formed their cluster.
   */
  readonly isIdle?: boolean;
}

export type PortScan = Readonly<Record<NodeId, SeenNode>>;

export const hasCopy = ({ role }: SeenPort): boolean => role !== undefined && role !== "none" && role !== "proxy";
