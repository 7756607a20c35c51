/**
 * Checks of the simulator's own invariants. An assertion is for a bug in seedquake: whatever a scenario or a program can get
 * wrong is checked or rounded before it reaches an assertion. An assertion's text is a constant, so an assertion that holds costs
 * only its comparison.
 */

/** An invariant of seedquake itself does not hold. It is never reported as a violation by the system under test. */
export class InternalError extends Error {}

let lastFailure: InternalError | undefined;

/** @throws InternalError unless the invariant holds */
export function assertInvariant(holds: boolean, invariant: string): asserts holds {
  if (!holds) fail(invariant);
}

function fail(invariant: string): never {
  lastFailure = new InternalError(`expected that ${invariant}`);
  // The stack then begins at the assertion, which messages name.
  Error.captureStackTrace(lastFailure, assertInvariant);
  throw lastFailure;
}

/** The error of the last assertion that failed in this thread. Hosted code may have caught that error, so a run checks here when it ends. */
export function lastFailedAssertion(): InternalError | undefined {
  return lastFailure;
}
