/**
 * Client retries: a response is lost, or an outgoing call fails after it took effect, and the client sends its request again. Only a
 * repeated outgoing call is reported, since a second row is what an API without idempotency keys is expected to create.
 */

import type { Preemption, RequestStep, StepFault } from "../../../check/checkers/instruments.ts";
import { countOf } from "../../../text/count.ts";
import { cut, formatData } from "../../../text/data.ts";
import { type ApiResponse, type Call, idempotencyKeyOf, isSuccess, nameOf } from "../call.ts";
import { joinedName, mayBeOneName, type NamePattern, namePatternsOf, withJoinedTables } from "../compare/generated-names.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import {
  callOf,
  type Execution,
  plannedRequestOf,
  preemptionsOf,
  type RequestSequence,
  responseTo,
  sequenceOf,
} from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import type { Findings } from "../search/findings.ts";
import { isListed, isNamed, type Settings } from "../settings.ts";
import {
  describeSent,
  examine,
  type Judgement,
  nextIdOf,
  type Problem,
  subjectOf,
  withoutFinalReads,
  withSubject,
} from "./hazard.ts";

/** What makes the client retry: a fault at a step of its request, or the loss of the response. */
export type Disturbance = Preemption | "lost-response";

const maxCallsPerRequest = 4;

/** The fault after each outgoing call that changes something. */
export function faultsAtCalls(steps: readonly RequestStep[], fault: StepFault): Preemption[] {
  return steps
    .flatMap(({ kind, commits }, i) => (kind === "call" && commits ? [{ after: i + 1, fault }] : []))
    .slice(0, maxCallsPerRequest);
}

const faultOf = (plan: RacePlan): StepFault | undefined =>
  plan.flatMap((one) => preemptionsOf(one) ?? []).map((point) => ("fault" in point ? point.fault : undefined))[0];

export const isRetryPlan = (plan: RacePlan): boolean =>
  faultOf(plan) === "timeout" || plan.some((one) => callOf(one).retryOf !== undefined);

const isRetried = (response: ApiResponse | undefined): boolean =>
  response === undefined || response.status >= 500 || response.hasErrors === true || [408, 429].includes(response.status);

/** `single`: a plan with one request under test. After a violation, it only tries the faults at further calls, which may be repeated too. */
export function* searchRetries(
  runner: AppRunner,
  findings: Findings,
  single: RacePlan,
  disturbances: readonly Disturbance[],
): Experiment<void> {
  const subject = subjectOf(single);
  const { group: _, ...call } = callOf(subject);
  if (isListed(runner.settings.exempt, call.f)) return;
  let hasFailed = false;
  for (const disturbance of disturbances) {
    if (hasFailed && disturbance === "lost-response") continue;
    const disturbed = withSubject(
      withoutFinalReads(single),
      disturbance === "lost-response" ? { losesResponse: true } : { preempt: [disturbance] },
    );
    let plan: RacePlan = [...disturbed, { ...subject, id: nextIdOf(disturbed), op: { ...call, retryOf: subject.id } }];
    let execution = yield* execute(sequenceOf(plan));
    if (disturbance !== "lost-response" && !isRetried(responseTo(execution, subject.id))) {
      if (!isRetryPlan(disturbed)) continue;
      // The client has no reason to retry, but the app may have retried its own call.
      plan = disturbed;
      execution = yield* execute(sequenceOf(plan));
    }
    if (yield* examine(runner, findings, judgeRetry, plan, execution)) hasFailed = true;
  }
}

/** Identical calls count once if their method is idempotent, and so do calls with one key in their bodies. */
export function effectCountOf(endpoint: string, rows: readonly string[] = []): number {
  const identityOf = (row: string, i: number): unknown =>
    /^(?:PUT|DELETE) /.test(endpoint) ? row : (JSON.stringify(idempotencyKeyOf(JSON.parse(row) as Call)) ?? i);
  return new Set(rows.map(identityOf)).size;
}

const hostOf = (endpoint: string): string | undefined => endpoint.split(/[ /]/)[1];

/** The endpoints whose URLs have a generated id, whatever it looks like. `base` is an execution of `sequence`, which is repeated to find them. */
export function* generatedEndpoints(sequence: RequestSequence, base: Execution): Experiment<NamePattern[]> {
  const { state } = yield* execute(sequence, { variation: 1, repeatsSetUp: true });
  return base.state === undefined || state === undefined ? [] : namePatternsOf(base.state, state, []);
}

const joined = (execution: Execution, patterns: readonly NamePattern[]): Execution =>
  execution.state === undefined ? execution : { ...execution, state: withJoinedTables(execution.state, patterns) };

function endpointsIn({ state }: Execution, { ignore }: Settings): string[] {
  return Object.entries(state?.tables ?? {}).flatMap(([name, { kind }]) =>
    kind === "call" && !isNamed(ignore, name) ? name : [],
  );
}

/** A joined table may have an idempotency key several times. */
function countIn({ state }: Execution, endpoint: string): number {
  const { rows, idempotencyKeys: keys = [] } = state?.tables[endpoint] ?? {};
  return effectCountOf(endpoint, rows) - (keys.length - new Set(keys).size);
}

function mayHaveRepeated(execution: Execution, endpoints: readonly string[]): boolean {
  const hasTwin = (endpoint: string): boolean =>
    endpoints.some((other) => hostOf(other) === hostOf(endpoint) && mayBeOneName(other, endpoint));
  return endpoints.some((endpoint) => countIn(execution, endpoint) > 1 || hasTwin(endpoint));
}

export function* judgeRetry({ settings, can }: AppRunner, plan: RacePlan, disturbed: Execution): Experiment<Judgement> {
  const subject = subjectOf(plan);
  const noVerdict = (why: string): string => `a retry of ${nameOf(subject.op.f)}, because ${why}`;
  if (disturbed.stop !== undefined) return noVerdict(`the run ended: ${disturbed.stop.sentence}`);
  if (callOf(subject).job !== undefined && !isSuccess(responseTo(disturbed, subject.id))) return noVerdict("it did not run");
  const called = endpointsIn(disturbed, settings);
  if (!mayHaveRepeated(disturbed, called)) return undefined;

  const { losesResponse: _, ...call } = callOf(subject);
  const sequence = {
    actions: [...plan.slice(0, plan.indexOf(subject)), { ...subject, op: call }].map(plannedRequestOf),
    last: [],
  };
  const undisturbed = yield* execute(sequence);
  if (!isSuccess(responseTo(undisturbed, subject.id))) return noVerdict("it did not succeed without a fault");
  if (called.every((endpoint) => countIn(disturbed, endpoint) <= countIn(undisturbed, endpoint))) return undefined;
  const patterns = yield* generatedEndpoints(sequence, undisturbed);
  const [execution, once] = [joined(disturbed, patterns), joined(undisturbed, patterns)];
  const endpoints = endpointsIn(execution, settings);
  const ownCalls =
    call.job === undefined ? once.activities.get(subject.id)?.steps.map(({ text }) => joinedName(text, patterns)) : [];
  const unusual = endpoints.filter((endpoint) => countIn(once, endpoint) === 0);
  let doubt: string | undefined;
  for (const endpoint of endpoints.filter((one) => !unusual.includes(one))) {
    const [found, expected] = [countIn(execution, endpoint), countIn(once, endpoint)];
    if (found <= expected) continue;
    // A heartbeat is sent more often only because the execution took longer.
    const mayBeHeartbeat = ownCalls?.includes(endpoint) !== true && can.controlTime;
    if (mayBeHeartbeat && countIn(joined(yield* execute(sequence, { pace: "long-wait" }), patterns), endpoint) > expected)
      continue;
    // Such a call to the same service may undo the first, as voiding a charge does. Only the user knows.
    const compensation = unusual.find((other) => hostOf(other) === hostOf(endpoint));
    if (compensation === undefined) {
      const isByApp = !plan.some((one) => callOf(one).retryOf !== undefined) || call.job !== undefined;
      return repeatedEffect(settings, problemOf(plan, execution, { endpoint, found, expected }), { endpoint, isByApp });
    }
    doubt = `${endpoint} got ${countOf(found, "call")} instead of ${expected}, and ${compensation} may have undone one; if it does not, list it under \`ignore\``;
  }
  return doubt && noVerdict(doubt);
}

/**
 * Unless `side-effects` decides, it is a violation if the app itself has repeated the call. A client that sends a request twice must
 * expect two effects.
 */
export function repeatedEffect(
  { "side-effects": sideEffects }: Settings,
  repetition: Omit<Problem, "kind">,
  { endpoint, isByApp }: { readonly endpoint: string; readonly isByApp: boolean },
): Problem {
  const problem = { ...repetition, kind: "wrong-data", sentence: `repeated side effect: ${repetition.sentence}` } as const;
  if (sideEffects === "exactly-once") return problem;
  const [route, example] = [nameOf(problem.causes[0]!.op.f), repetition.sentence];
  if (isByApp && sideEffects === undefined)
    return {
      ...problem,
      observation: { code: "repeated-call", place: endpoint, text: `${route} repeats its call to ${endpoint}`, example },
    };
  const remedy = sideEffects === undefined ? "write side-effects: exactly-once to make that a violation" : problem.remedy;
  const text = `whether ${route} may repeat its call to ${endpoint}; ${remedy}`;
  return { ...problem, observation: { code: "best-effort-call", text, example, isFirst: true } };
}

function problemOf(
  plan: RacePlan,
  execution: Execution,
  { endpoint, found, expected }: { readonly endpoint: string; readonly found: number; readonly expected: number },
): Omit<Problem, "kind"> {
  const subject = subjectOf(plan);
  const isJob = callOf(subject).job !== undefined;
  const retry = plan.find((one) => callOf(one).retryOf === subject.id);
  const outcome = `${describeSent(subject, execution)} got ${responseTo(execution, subject.id)?.status ?? "no response"}`;
  const cause = {
    timeout: isJob
      ? `an outgoing call of ${describeSent(subject, execution)} timed out`
      : `${outcome} after an outgoing call timed out`,
    kill: `${outcome} because its process was killed after an outgoing call`,
    disconnect: `${outcome} after a connection broke`,
    none: `the response to ${describeSent(subject, execution)} was lost`,
  }[faultOf(plan) ?? "none"];
  const keys = (execution.state!.tables[endpoint]!.idempotencyKeys ?? []).slice(-2).map((key) => cut(formatData(key), 50));
  const withKeys = keys.length < 2 ? "" : `, with the idempotency keys ${keys.join(" and ")}`;
  return {
    sentence: `${cause}, and the ${retry === undefined ? "app" : "client"} retried; ${endpoint} got ${countOf(found, "call")} instead of ${expected}${withKeys}`,
    causes: retry === undefined ? [subject] : [subject, retry],
    remedy: `give the call an idempotency key that is the same in every attempt${isJob ? "" : ", or recognize the retry by a key from the client"}`,
  };
}
