/** How a process has ended by itself, as data and in words. */

export interface ProcessEnd {
  /** Not 0 after a crash. */
  readonly code: number;
  /** What it has died of, such as a signal or an uncaught error. Undefined if it has exited. */
  readonly crash?: string;
}

/** "exits with code 1". Digests and the patterns of `expectedExits` depend on this wording. */
export function describeEnd({ code, crash }: ProcessEnd): string {
  return crash === undefined ? `exits with code ${code}` : `dies of ${crash}`;
}
