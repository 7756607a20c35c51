/** Checks of the simulator's own invariants. */

/** An invariant of seedquake itself does not hold. It is never reported as a violation by the system under test. */
export class InternalError extends Error {}

/**
 * Call it only where no hosted code is on the stack, since that could catch the error.
 * @throws InternalError unless the invariant holds
 */
export function assertInvariant(holds: boolean, invariant: string): asserts holds {
  if (!holds) throw new InternalError(`expected that ${invariant}`);
}
