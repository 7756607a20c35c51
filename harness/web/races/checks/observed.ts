/** What an execution showed: each request with its response and the time in which it can have taken effect, and the restarts. */

import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { PlannedOperation } from "../../../check/checkers/reruns.ts";
import type { NodeId } from "../../../protocol.ts";
import { type ApiResponse, type Call, isRead, isRecord, isSuccess, referencesIn } from "../call.ts";
import { type Action, callOf, type Execution, preemptionsOf, type RequestSequence, responseOf } from "../runner/sequence.ts";
import { isListed, type Settings } from "../settings.ts";
import type { Event } from "./orderings.ts";

export interface ObservedRequest extends Event {
  /** In the plan, with the references that the plan has. */
  readonly id: string;
  readonly call: Call;
  readonly operation: RecordedOperation;
  readonly response: ApiResponse | undefined;
  /**
   * "answered": it happened, with this outcome. "read": its response is not checked. "refused": it did not happen, but may have used
   * something up. "lost": it was applied completely, at any later time, or not at all. "last": it was sent after settling.
   */
  readonly category: "answered" | "read" | "refused" | "lost" | "last";
  /** It is part of a schedule, and makes steps after its response, at which it may have been held. Known only where jobs are tested. */
  readonly continues?: boolean;
  /** In a serial ordering, for background work: the next of its group runs after this step, or it skips its round. */
  readonly pausesAfter?: number;
  readonly isSkipped?: true;
}

interface Restart extends Event {
  readonly node: NodeId;
}

export type RequestOrRestart = ObservedRequest | Restart;

export interface Observed {
  readonly execution: Execution;
  readonly requests: readonly ObservedRequest[];
  readonly restarts: readonly Restart[];
  readonly last: readonly ObservedRequest[];
}

export const isRequest = (step: RequestOrRestart): step is ObservedRequest => "call" in step;
export const hasFault = ({ execution }: Observed): boolean => Number.isFinite(execution.firstFaultUs);

/** The statuses with which an app refuses a request temporarily. Rule: temporary-refusal. */
const isRefusal = (status: number): boolean => [408, 409, 412, 423, 425, 429, 503].includes(status);

/** Whether a response may report a failure. A form is sent back with a redirect, and some apps respond 200 with a flag. */
function mayBeFailure(response: ApiResponse, hasCommitted: boolean): boolean {
  const hasFlag = isRecord(response.body) && Object.values(response.body).includes(false);
  return (
    response.status >= 300 ||
    !isSuccess(response) ||
    (hasFlag && !hasCommitted && Object.keys(response.body as object).length <= 3)
  );
}

/** After a fault, a 400 or a 503 may stand for a commit whose response was lost, and a failed look-up may show as 401 or 404. */
function categoryOf(
  call: Call,
  response: ApiResponse | undefined,
  isAfterFault: boolean,
  hasCommitted: boolean,
): ObservedRequest["category"] {
  if (call.last === true) return "last";
  if (isRead(call)) return "read";
  if (response === undefined) return "lost";
  if ([400, 503].includes(response.status) || response.hasErrors === true ? isAfterFault : response.status >= 500) return "lost";
  return isRefusal(response.status) || (isAfterFault && mayBeFailure(response, hasCommitted)) ? "refused" : "answered";
}

/** When the client stopped waiting for the operation, in microseconds of simulated time. */
export const endOf = ({ returnedAtUs, infoAtUs }: RecordedOperation): number => infoAtUs ?? returnedAtUs;

/** In a schedule, the work that follows a response counts too. */
export function overlaps(a: ObservedRequest, b: ObservedRequest): boolean {
  if (a === b) return false;
  if (a.call.group === b.call.group && (a.continues === true || b.continues === true)) return true;
  return a.operation.invokedAtUs <= endOf(b.operation) && b.operation.invokedAtUs <= endOf(a.operation);
}

export function observe(operations: readonly PlannedOperation[], execution: Execution): Observed {
  const { attempts, activities, firstFaultUs } = execution;
  const needed = new Set(operations.flatMap((one) => referencesIn(callOf(one)).map(([id]) => id)));
  const sent = operations.flatMap((one): ObservedRequest[] => {
    const operation = attempts.get(one.id);
    if (operation === undefined || operation.outcome === "fail") return [];
    const call = callOf(one);
    const response = responseOf(operation);
    const status = response?.status ?? 500;
    const category = categoryOf(
      call,
      response,
      endOf(operation) >= firstFaultUs,
      activities.get(one.id)?.steps.some(({ commits }) => commits) === true,
    );
    const { steps = [], stepsBeforeResponse = steps.length } = activities.get(one.id) ?? {};
    const continues = preemptionsOf(one) !== undefined && stepsBeforeResponse < steps.length;
    // After a 202, no request but those of its group is sent before the app has settled.
    const mayGoOn = status === 202 || continues;
    const awaited = operations.filter((other) => other === one || (mayGoOn && callOf(other).group === (call.group ?? -1)));
    const untilUs =
      category === "lost" && status >= 500
        ? Number.POSITIVE_INFINITY
        : Math.max(...awaited.map(({ id }) => endOf(attempts.get(id) ?? operation)));
    const isOptional = category === "lost" || category === "refused" || (category === "read" && status >= 500);
    const times = { fromUs: operation.invokedAtUs, untilUs, guessUs: endOf(operation) };
    return [
      {
        id: one.id,
        call,
        operation,
        response,
        category,
        continues,
        ...times,
        isOptional,
        isLikely: category === "refused" && (status < 400 || status === 409),
      },
    ];
  });
  const early = sent.filter(({ category }) => category !== "last");
  const requests = early.map((observedRequest): ObservedRequest => {
    if (observedRequest.category !== "read" || observedRequest.isOptional || needed.has(observedRequest.id))
      return observedRequest;
    if (early.some((other) => other.category !== "read" && overlaps(observedRequest, other)))
      return { ...observedRequest, isOptional: true, isLikely: true };
    // Reads that overlap only each other need no other ordering.
    const atUs = observedRequest.fromUs + early.indexOf(observedRequest) / early.length;
    return { ...observedRequest, fromUs: atUs, untilUs: atUs, guessUs: atUs };
  });
  const all = execution.restarts;
  const isBetween = (fromUs: number, untilUs: number): boolean =>
    early.some(({ operation }) => operation.invokedAtUs < untilUs && endOf(operation) > fromUs);
  // A second restart changes nothing unless a request came in between.
  const restarts = all
    .filter(({ node, atUs }, i) => isBetween(all.slice(0, i).findLast((other) => other.node === node)?.atUs ?? 0, atUs))
    .map(({ node, atUs }) => ({ node, fromUs: atUs, untilUs: atUs, guessUs: atUs, isOptional: false }));
  return { execution, requests, restarts, last: sent.filter(({ category }) => category === "last") };
}

/** Nothing is known of the state once an operation that need not be atomic has been interrupted. */
export function withoutExempt(observed: Observed, { exempt }: Settings): Observed {
  const { execution, requests, restarts } = observed;
  const isBroken = (one: ObservedRequest): boolean =>
    one.category === "lost" || one.response?.status === 503 || requests.some((other) => overlaps(one, other));
  const first = requests.find((one) => isListed(exempt, one.call.f) && isBroken(one));
  if (first === undefined) return observed;
  const isBefore = ({ guessUs }: Event): boolean => guessUs < first.fromUs;
  return {
    execution: { ...execution, state: undefined },
    requests: requests.filter((one) => isBefore(one) && one.call.group !== (first.call.group ?? -1)),
    restarts: restarts.filter(isBefore),
    last: [],
  };
}

/** The sequence in which the app takes these requests one at a time. */
export function serialSequence(order: readonly RequestOrRestart[], last: readonly ObservedRequest[]): RequestSequence {
  const plannedRequestOf = ({ id, call, operation, category, isSkipped }: ObservedRequest) => ({
    id,
    call,
    host: String(operation.input["host"]),
    ...(category === "lost" && { ignoresCookies: true }),
    ...(category === "refused" && { mayBeRefused: true }),
    ...(isSkipped && { isSkipped }),
  });
  const actions = order.map((step): Action => (isRequest(step) ? plannedRequestOf(step) : { restart: step.node }));
  const paused = order.findIndex((step) => isRequest(step) && step.pausesAfter !== undefined);
  if (paused >= 0) {
    const members = order.slice(paused).filter(isRequest);
    actions.splice(paused, members.length, {
      group: members.map((one) => ({ ...plannedRequestOf(one), client: one.operation.client })),
      preemptions: members.map(({ pausesAfter }) => (pausesAfter === undefined ? [] : [{ after: pausesAfter }])),
    });
  }
  return {
    actions,
    last: last.map(plannedRequestOf),
  };
}
