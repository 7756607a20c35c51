/** The partitions' logs, as invariants know them from facts: those of the replicas, and the committed records of all time. */

import type { FactSource, Monitor, NodeId } from "../../harness/protocol.ts";
import { inSequence } from "../monitoring/index.ts";
import type { LogRecord, Partition } from "./messages.ts";

/** The facts "recovered" and "appended". */
export interface Records {
  readonly partition: Partition;
  readonly records: readonly LogRecord[];
}

/** The fact "leads": the broker is the leader in this epoch. */
export interface Leads {
  readonly partition: Partition;
  readonly epoch: number;
}

/** The fact "committed": all records before `end` are, says the leader of this epoch. */
interface Committed extends Leads {
  readonly end: number;
}

/** Unless `log-flush-interval` is set, replicas flush before they state a fact, so a crash leaves their logs as they are known here, or longer. */
export class Logs {
  private readonly logs = new Map<string, LogRecord[]>();
  private readonly committed = new Map<Partition, LogRecord[]>();

  of(node: NodeId, partition: Partition): readonly LogRecord[] {
    return this.logs.get(`${node} ${partition}`) ?? [];
  }

  /** Grows only. */
  committedIn(partition: Partition): readonly LogRecord[] {
    return this.committed.get(partition) ?? [];
  }

  /** The first committed record that the replica does not have. */
  missingAt(node: NodeId, partition: Partition): LogRecord | undefined {
    const log = this.of(node, partition);
    return this.committedIn(partition).find(({ offset, epoch }) => log[offset]?.epoch !== epoch);
  }

  /**
   * Follows the facts of all brokers, and then calls `more`.
   * @param onCommit is called for each record that is committed
   */
  follow(more: Monitor, onCommit?: (record: LogRecord, partition: Partition, leader: NodeId) => void): Monitor {
    const facts: Monitor["facts"] = {
      recovered: ({ partition, records }: Records, { node }: FactSource) =>
        void this.logs.set(`${node} ${partition}`, [...records]),
      appended: ({ partition, records }: Records, { node }: FactSource) =>
        void this.logs.set(`${node} ${partition}`, [...this.of(node, partition), ...records]),
      truncated: ({ partition, end }: { partition: Partition; end: number }, { node }: FactSource) =>
        void this.logs.set(`${node} ${partition}`, this.of(node, partition).slice(0, end)),
      committed: ({ partition, end }: Committed, { node }: FactSource) => {
        const known = this.committed.get(partition) ?? [];
        this.committed.set(partition, known);
        for (const record of this.of(node, partition).slice(known.length, end)) {
          known.push(record);
          onCommit?.(record, partition, node);
        }
      },
    };
    return inSequence({ facts }, more);
  }
}

/** "record 17 at offset 3 of orders-0" */
export function formatRecord({ value, offset }: Pick<LogRecord, "value" | "offset">, partition: Partition): string {
  return `record ${formatValue(value)} at offset ${offset} of ${partition}`;
}

/** "17", or for the offsets topic "{"generation":3,...}" */
export function formatValue(value: LogRecord["value"]): string {
  return JSON.stringify(value);
}
