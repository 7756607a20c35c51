/** A few numbers in memory that a worker shares with the pool, so that the pool sees how far a run has come, even if it never ends. */

/** The index of each number. */
export const beatAt = {
  /** 1 while a task is worked at. */
  busy: 0,
  /** Of the run that is under way, how many events it has had, and the node of the last one. */
  event: 1,
  node: 2,
  /** 1 when the pool wants what there is: shrinking ends. */
  hurry: 3,
  /** Which run of a batch is under way, from 0. */
  run: 4,
  /** Of a violation that is made smaller: how many runs that has taken so far, and how many operations and faults are left. */
  shrinkRuns: 5,
  operations: 6,
  faults: 7,
} as const;

/** Written at every event, so no other worker's numbers may lie near: two cores that write to one line of memory wait for each other. */
const apart = 256;

export function makeHeartbeat(): SharedArrayBuffer {
  return new SharedArrayBuffer(3 * apart);
}

export function beatsOf(heartbeat: SharedArrayBuffer): Int32Array {
  return new Int32Array(heartbeat, apart, Object.keys(beatAt).length);
}
