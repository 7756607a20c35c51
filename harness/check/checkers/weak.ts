/** Checkers of promises weaker than linearizability, for workloads to offer. */

import type { Model } from "../model.ts";
import { checkSequential, checkStaleness } from "../weak/orders.ts";
import { checkConvergence } from "../weak/replicas.ts";
import { checkSessions, type SessionGuarantee, sessionGuarantees } from "../weak/sessions.ts";
import type { Checker } from "./checker.ts";
import { anomalyChecker, type Describe } from "./consistency.ts";

/** `lastReads` is by default one read. */
export function converges(
  kind: "set" | "counter" | "register",
  describe: Describe,
  lastReads: NonNullable<Checker["lastReads"]> = () => [{ f: "read" }],
): Checker {
  const demands = "When the time to settle is over, all replicas read the same, and that includes every acknowledged update.";
  return anomalyChecker({ name: "converges", demands, lastReads }, describe, (recording) => {
    const result = checkConvergence(recording.history, kind);
    if (recording.history.some(({ input, outcome }) => input["replica"] !== undefined && outcome === "ok")) return result;
    // Earlier reads may lag. A missing answer to the last ones breaks liveness, which is judged next.
    return { ...result, verdict: "valid", reason: "the run did not come to its last reads.", anomalies: [] };
  });
}

const demands: Readonly<Record<SessionGuarantee, string>> = {
  "read-your-writes": "No client reads a value older than one that it wrote.",
  "monotonic-reads": "No client reads a value older than one that it read before.",
  "monotonic-writes": "Whoever sees a write also sees the earlier writes of its client.",
  "writes-follow-reads": "Whoever sees a write also sees what its client had read before it.",
  causal: "No client reads a value older than a write among the causes of its read.",
};

export const boundedStaleness = "bounded-staleness";

/** Without a bound, it measures how old reads were, and fails only where no age explains them. */
export function staleness(model: Model, describe: Describe, mostUs = Infinity): Checker {
  const demands = "The history is linearizable if reads may be some time old, and that time is within the limit on staleness.";
  return anomalyChecker(
    { name: boundedStaleness, demands, bounded: (us) => staleness(model, describe, us) },
    describe,
    ({ history }) => checkStaleness(history, model, mostUs / 1_000),
  );
}

/** All on request. */
export function registerCheckers(model: Model, describe: Describe, lastReads?: Checker["lastReads"]): readonly Checker[] {
  const order = "One order of all operations, which keeps that of each client, explains every answer.";
  return [
    anomalyChecker({ name: "sequential", demands: order }, describe, ({ history }) => checkSequential(history, model)),
    ...sessionGuarantees.map((name) =>
      anomalyChecker({ name, demands: demands[name] }, describe, ({ history }) => checkSessions(history, name)),
    ),
    converges("register", describe, lastReads),
    staleness(model, describe),
  ].map(onRequest);
}

export const onRequest = (checker: Checker): Checker => ({ ...checker, onRequest: true });
