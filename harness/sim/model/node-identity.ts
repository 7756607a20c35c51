/** The identity of a node, which every layer of the simulator may use. */

import type { NodeId } from "../../protocol.ts";

/** Which node it is, and whether it runs. */
export interface NodeIdentity {
  readonly id: NodeId;
  /** Servers first, in the order of their declaration, then clients. */
  readonly index: number;
  readonly role: string;
  /** Also true of the monitor, which is not a server. */
  readonly isClient: boolean;
  /** The monitor of `observe`. It performs no operations, and invariants never see it. */
  readonly isMonitor?: boolean;
  /** Hash of the name. Random numbers are keyed by this hash and never by the index, which changes when nodes are removed. */
  readonly key: number;
  /** When the node starts, if the run gives it an individual start time. */
  readonly startOffsetUs?: number | undefined;
  readonly up: boolean;
  /** Whether a fault has ended its process, while its machine stays up. */
  readonly killed?: boolean;
  /** Counts the starts of this node, from 1. */
  readonly incarnation: number;
}
