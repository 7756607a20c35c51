/** Checkers for consistency models weaker than linearizability, which workloads can offer. */

import { isFinalRequest } from "../final-requests.ts";
import type { Model } from "../model.ts";
import { checkSequential, checkStaleness } from "../weak/orders.ts";
import { checkAgreement } from "../weak/origins.ts";
import { checkConvergence, type ReplicatedType } from "../weak/replicas.ts";
import { checkSessions, type SessionGuarantee, sessionGuarantees } from "../weak/sessions.ts";
import type { Checker } from "./checker.ts";
import { anomalyChecker, type Describe } from "./consistency.ts";
import type { RecordedOperation } from "./recording.ts";

type LastReads = NonNullable<Checker["lastReads"]>;

const oneRead: LastReads = () => [{ f: "read" }];

const isSuccessfulLastRead = ({ input, outcome }: RecordedOperation): boolean =>
  input["replica"] !== undefined && outcome === "ok";

/** `lastReads` is by default one read. */
function converges(kind: ReplicatedType, describe: Describe, lastReads = oneRead): Checker {
  const demands = "After the settle time, all replicas return the same value, which includes every acknowledged update.";
  const needs: Checker["needs"] = {
    what: "a last read that succeeded",
    otherwise: "lost writes would pass. A server whose disk was damaged is not read",
    isIn: ({ history }) => history.some(isSuccessfulLastRead),
  };
  const checker = anomalyChecker({ name: "converges", demands, lastReads, needs }, describe, (recording) => {
    const result = checkConvergence(
      recording.history.map((operation, i) => ({ ...operation, server: recording.servers?.[i] })),
      kind,
    );
    if (recording.history.some(isSuccessfulLastRead)) return result;
    // Earlier reads may lag. A missing response to the last ones breaks liveness, which is judged next.
    return { ...result, verdict: "valid", reason: "the run ended before its final reads.", anomalies: [] };
  });
  return notingUnread(checker);
}

const lostWrites = {
  code: "tolerated-anomaly",
  text: "the last reads lack acknowledged updates, which replicas-agree allows",
} as const;

/** For a store that may lose writes, as in a failover with asynchronous replication. On request. */
export function replicasAgree(kind: ReplicatedType, describe: Describe, lastReads = oneRead): Checker {
  const demands =
    "Updates may be lost, but every read is explained by those that had begun. After the settle time, all replicas return the same value.";
  const isInitial = (output: unknown): boolean =>
    kind === "counter" ? output === 0 : output === null || (Array.isArray(output) && output.length === 0);
  const needs: Checker["needs"] = {
    what: "a last read that shows an update",
    isIn: ({ history }) => history.some((operation) => isSuccessfulLastRead(operation) && !isInitial(operation.output)),
  };
  const checker = anomalyChecker({ name: "replicas-agree", demands, lastReads, needs }, describe, ({ history }) => {
    const result = checkAgreement(history, kind);
    const hasLastReads = history.some(isSuccessfulLastRead);
    const hasLost = result.verdict === "valid" && hasLastReads && checkConvergence(history, kind).verdict === "invalid";
    return hasLost ? { ...result, observations: [lostWrites] } : result;
  });
  return onRequest(notingUnread(checker));
}

/** The checkers that compare the replicas at the end of a run. */
export function replicaCheckers(kind: ReplicatedType, describe: Describe, lastReads?: LastReads): readonly Checker[] {
  return [converges(kind, describe, lastReads), replicasAgree(kind, describe, lastReads)];
}

/** Adds a note to a pass for each replica of which no last read succeeded. */
function notingUnread(checker: Checker): Checker {
  return {
    ...checker,
    judge(recording, ...rest) {
      const finding = checker.judge(recording, ...rest);
      const reads = recording.history.filter((one) => isFinalRequest(one) && one.input["replica"] !== undefined);
      const unread = new Set(reads.map(({ input }) => input["replica"]));
      for (const { input, outcome } of reads) if (outcome === "ok") unread.delete(input["replica"]);
      const notes = [...unread].map(
        (replica) => `${checker.name} did not compare ${replica}, because no last read of it succeeded`,
      );
      return finding.verdict === "valid" && notes.length > 0 ? { ...finding, notes } : finding;
    },
  };
}

const demands: Readonly<Record<SessionGuarantee, string>> = {
  "read-your-writes": "No client reads a value older than one that it wrote.",
  "monotonic-reads": "No client reads a value older than one that it read before.",
  "monotonic-writes": "A client that sees a write also sees the writer's earlier writes.",
  "writes-follow-reads": "A client that sees a write also sees what the writer had read before it.",
  causal: "No client reads a value older than a write that causally precedes the read.",
};

export const boundedStaleness = "bounded-staleness";

/** Without a bound, it measures how old reads were, and fails only where no age explains them. */
export function staleness(model: Model, describe: Describe, maxUs = Infinity): Checker {
  const demands = "The history is linearizable if reads may be stale by at most the staleness limit.";
  return anomalyChecker(
    { name: boundedStaleness, demands, bounded: (us) => staleness(model, describe, us) },
    describe,
    ({ history }) => checkStaleness(history, model, maxUs / 1_000),
  );
}

/** These models allow a read to be stale for ever. */
const readValue: Checker["needs"] = {
  what: "a read that returns a written value",
  isIn: ({ history }) =>
    history.some(({ input, outcome, output }) => input.f === "read" && outcome === "ok" && (output ?? null) !== null),
};

/** All on request. */
export function registerCheckers(model: Model, describe: Describe, lastReads?: Checker["lastReads"]): readonly Checker[] {
  const order = "A single ordering of all operations, which preserves each client's own order, explains every result.";
  return [
    anomalyChecker({ name: "sequential", demands: order, needs: readValue }, describe, ({ history }) =>
      checkSequential(history, model),
    ),
    ...sessionGuarantees.map((name) =>
      anomalyChecker({ name, demands: demands[name], needs: readValue }, describe, ({ history }) => checkSessions(history, name)),
    ),
    ...replicaCheckers("register", describe, lastReads),
    staleness(model, describe),
  ].map(onRequest);
}

export const onRequest = (checker: Checker): Checker => ({ ...checker, onRequest: true });
