/**
 * Exhausted pools. If a request takes a second connection while it holds one, then as many requests as the pool has connections each
 * hold one and wait for another. The size of the pool is measured, by sending more requests than it has connections.
 */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { countOf } from "../../../text/count.ts";
import { cut, visible } from "../../../text/data.ts";
import { notTested } from "../../../text/notes.ts";
import { describeResponse, isServerError, nameOf } from "../call.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { callOf, type Execution, responseTo, sequenceOf } from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import type { Findings } from "../search/findings.ts";
import { describeSent, type Judgement, type Problem, report, subjectOf, withoutFinalReads, withSubject } from "./hazard.ts";

/** Most drivers have 5 or 10 connections by default, and PostgreSQL accepts 100. */
export const burstSizes = [12, 32, 64] as const;
/** A burst that takes this long with half as many requests may time out without a deadlock, in microseconds. */
const slowUs = 8_000_000;

/** The most connections that the request used to one database. */
export const connectionCountOf = (activity: Activity | undefined): number =>
  Math.max(0, ...Object.values(activity?.connections ?? {}).map(({ length }) => length));

/** With 503 an app sheds load on purpose. A 5xx that is blamed on a stub counts, since the request has succeeded alone. */
export const hasFailed = (execution: Execution, id: string): boolean =>
  execution.attempts.get(id)?.timedOut === true || isServerError({ status: responseTo(execution, id)?.status ?? 0 });

/** Queries before the transaction spread the requests out, so a burst that barely fills the pool proves little. */
export const isConclusive = (copies: number, poolSize: number): boolean =>
  poolSize * (copies === burstSizes.at(-1) ? 1 : 2) <= copies;

function durationUsOf({ attempts }: Execution, id: string): number {
  const sent = attempts.get(id);
  return sent === undefined ? Number.POSITIVE_INFINITY : sent.returnedAtUs - sent.invokedAtUs;
}

/** `single`: a plan with one request under test, which has used more than one connection. */
export function* searchPool(runner: AppRunner, findings: Findings, single: RacePlan): Experiment<void> {
  const { id, op } = subjectOf(single);
  const burstOf = (copies: number): RacePlan => withSubject(withoutFinalReads(single), { copies });
  const skip = (why: string): void =>
    void findings.notes.add(notTested(`whether ${nameOf(op.f)} can exhaust its pool, because ${why}`));
  for (const copies of burstSizes) {
    const execution = yield* execute(sequenceOf(burstOf(copies)));
    if (execution.stop !== undefined) return skip(`${copies} at once ended the run: ${execution.stop.sentence}`);
    const poolSize = connectionCountOf(execution.activities.get(id));
    if (!hasFailed(execution, id)) {
      if (isConclusive(copies, poolSize)) return;
      continue;
    }
    // With exactly as many requests as connections, the delays of a replay may let one finish first.
    for (const size of poolSize < 2 || poolSize > copies ? [] : new Set([2 * poolSize, copies])) {
      const plan = burstOf(size);
      const fresh = yield* execute(sequenceOf(plan), { bootSeed: 3 });
      if (report(findings, yield* judgeBurst(runner, plan, fresh), plan, fresh)) return;
    }
    // No rewind frees the connections of requests that hang.
    yield* execute({ actions: [], last: [] }, { bootSeed: 1, isTrial: true });
    return skip(`${copies} identical requests at once fail for another reason`);
  }
  skip(`the pool has more than ${burstSizes.at(-1)} connections`);
}

/** The pool is to blame if a burst that leaves connections free succeeds. */
export function* judgeBurst(_runner: AppRunner, plan: RacePlan, execution: Execution): Experiment<Judgement> {
  const subject = subjectOf(plan);
  const { id } = subject;
  const activity = execution.activities.get(id);
  const poolSize = connectionCountOf(activity);
  const response = responseTo(execution, id);
  const copies = callOf(subject).copies!;
  if (!hasFailed(execution, id) || poolSize < 2 || poolSize > copies) return undefined;
  const fewer = Math.floor(poolSize / 2);
  // A failed statement explains a 5xx, as when a serializable transaction runs out of retries.
  if ((fewer === 1 || response !== undefined) && activity!.steps.some(({ error }) => error !== undefined)) return undefined;
  const control = yield* execute(sequenceOf(withSubject(plan, { copies: fewer })), { bootSeed: 3 });
  const controlUs = durationUsOf(control, id);
  if (controlUs > slowUs) return undefined;
  // More requests than connections may time out only because they queue, for example behind a row lock.
  if (copies > poolSize && durationUsOf(execution, id) < 2 * controlUs * (copies / fewer)) return undefined;
  // Identical requests may also get a 5xx from a unique index, which does not explain a hang.
  if ((response !== undefined && hasFailed(control, id)) || connectionCountOf(control.activities.get(id)) <= fewer)
    return undefined;
  const alone = yield* execute(sequenceOf(withSubject(plan, { copies: 1 })));
  return exhaustedPool(
    subject,
    execution,
    alone.activities.get(id)?.nestedStatement,
    `with ${fewer} at once, that does not happen`,
  );
}

/** `statement`: what the request sends on its second connection. `evidence`: why the pool is to blame. */
export function exhaustedPool(
  subject: RacePlan[number],
  execution: Execution,
  statement: string | undefined,
  evidence: string,
): Problem {
  const [response, poolSize] = [responseTo(execution, subject.id), connectionCountOf(execution.activities.get(subject.id))];
  const purpose = statement === undefined ? "" : ` (for ${cut(visible(statement), 100)})`;
  const outcome =
    response === undefined
      ? "never got a response"
      : `got ${describeResponse({ status: response.status, body: response.body }, 80)}`;
  return {
    kind: "no-response",
    sentence: `exhausted pool: ${describeSent(subject, execution)} ${outcome}; each request takes a second connection${purpose} while it holds one, and the pool has ${countOf(poolSize, "connection")}; ${evidence}`,
    causes: [subject],
    remedy: "send every statement on the connection or transaction that the request already holds, or release that first",
  };
}
