/** The last record of each producer in a partition, by which a leader recognises retries (KIP-98). Every replica derives it from its log. */

import type { LogRecord, ProduceError, Stamp } from "./messages.ts";

interface Last extends Stamp {
  readonly offset: number;
}

/** A duplicate is already in the log at `offset`. */
export type SequenceStatus = { readonly next: true } | { readonly offset: number } | { readonly error: ProduceError };

export class ProducerStates {
  private readonly last = new Map<string, Last>();

  /** Begins again with these records, after a restart or a truncation. */
  restore(records: readonly LogRecord[]): void {
    this.last.clear();
    for (const record of records) this.add(record);
  }

  add({ offset, stamp }: LogRecord): void {
    if (stamp !== undefined) this.last.set(stamp.producerId, { ...stamp, offset });
  }

  /**
   * Classifies a record that has arrived. Kafka remembers the last five batches, as many as a producer may have on their way; here a
   * producer waits for one record before it sends the next, so the last one is enough.
   */
  check({ producerId, producerEpoch, sequence }: Stamp): SequenceStatus {
    const last = this.last.get(producerId);
    if (last !== undefined && producerEpoch < last.producerEpoch) return { error: "INVALID_PRODUCER_EPOCH" };
    const previous = last === undefined || producerEpoch > last.producerEpoch ? -1 : last.sequence;
    if (sequence === previous + 1) return { next: true };
    if (sequence > previous) return { error: "OUT_OF_ORDER_SEQUENCE_NUMBER" };
    return sequence === previous ? { offset: last!.offset } : { error: "DUPLICATE_SEQUENCE_NUMBER" };
  }
}
