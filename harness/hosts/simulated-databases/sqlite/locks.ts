/**
 * The locks that the connections of one process hold on a database file. As on Unix, they are released when the process ends. A
 * machine has only one process.
 */

export const level = { none: 0, shared: 1, reserved: 2, pending: 3, exclusive: 4 } as const;

/** What one connection holds. */
export interface Holder {
  level: number;
  /** The eight locks of the WAL index: 0 is free, 1 shared, 2 exclusive. */
  readonly slots: number[];
}

export function newHolder(): Holder {
  return { level: level.none, slots: Array<number>(8).fill(0) };
}

/** Raises a connection's lock on the file. False if `others` are in the way. */
export function lockFile(holder: Holder, others: readonly Holder[], wanted: number): boolean {
  if (holder.level >= wanted) return true;
  const highest = others.reduce((max, other) => Math.max(max, other.level), 0);
  if (highest >= (wanted === level.shared ? level.pending : level.reserved)) return false;
  if (wanted === level.exclusive && highest === level.shared) {
    // A writer that waits for readers keeps new ones out.
    if (holder.level === level.reserved) holder.level = level.pending;
    return false;
  }
  holder.level = wanted;
  return true;
}

/** Sets `count` locks of the WAL index, all or none. */
export function lockSlots(holder: Holder, others: readonly Holder[], from: number, count: number, wanted: 0 | 1 | 2): boolean {
  const isInTheWay = ({ slots }: Holder): boolean => slots.slice(from, from + count).some((held) => held + wanted > 2);
  if (others.some(isInTheWay)) return false;
  holder.slots.fill(wanted, from, from + count);
  return true;
}
