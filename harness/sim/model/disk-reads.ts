/** What the nodes of a protocol find on their disks after a restart. It is recorded only in a traced run. */

import type { NodeId } from "../../protocol.ts";

/** The first read of a record that the node has not written since its restart. */
export interface DiskRead {
  /** The last record of the trace at that time. */
  readonly n: number;
  readonly atUs: number;
  readonly node: NodeId;
  readonly record: string;
  readonly value: unknown;
}
