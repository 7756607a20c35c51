/** The invariant of every app: its processes can restart, whatever a fault has left on their disks. */

import type { Invariant } from "../../protocol.ts";

/** The fact that a machine states when its process has died at several starts in a row. */
export const cannotStart = "cannot start";

interface Failure {
  readonly times: number;
  readonly error: string;
}

/**
 * The source line of each failure. It is kept out of the fact, because a run must not depend on the project's location.
 */
const lines = new WeakMap<Failure, string>();

export function failedStart(times: number, error: string, line: string | undefined): Failure {
  const failure = { times, error };
  if (line !== undefined) lines.set(failure, line);
  return failure;
}

export const starts: Invariant = {
  name: "starts",
  never: true,
  states: "A process that was stopped by a fault can be started again.",
  monitor: (_cluster, fail) => ({
    facts: {
      [cannotStart](failure: Failure, { node }) {
        const { times, error } = failure;
        const line = lines.get(failure);
        const place = line === undefined ? "" : ` (${line})`;
        fail(`${node} cannot be restarted: it crashed on startup ${times} times in a row with ${error}${place}`, "cannot-start", {
          node,
          error,
        });
      },
    },
  }),
};
