/** What a run showed: each request with its answer and the time in which it can have taken effect, the restarts, and the last answers. */

import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import type { Reruns } from "../../../check/checkers/reruns.ts";
import type { NodeId } from "../../../protocol.ts";
import { type Answer, type Call, isRead, isRecord, referencesIn } from "../call.ts";
import { isOutcomeName } from "../names.ts";
import { callOf } from "../script.ts";
import { plannedId } from "../session.ts";
import type { Event } from "./orders.ts";

export interface Asked extends Event {
  /** In the plan, with the references that the plan has. */
  readonly id: string;
  readonly call: Call;
  readonly operation: RecordedOperation;
  readonly answer: Answer | undefined;
  /**
   * "answered": it happened, with this outcome. "read": its answer is not judged. "refused": it did not happen, but may have used something
   * up. "lost": it happened wholly, at any later time, or not at all. "last": it was sent after settling.
   */
  readonly fate: "answered" | "read" | "refused" | "lost" | "last";
}

export interface Restart extends Event {
  readonly node: NodeId;
}

export type Step = Asked | Restart;

export interface Observed {
  readonly requests: readonly Asked[];
  readonly restarts: readonly Restart[];
  readonly last: readonly Asked[];
}

export const isAsked = (step: Step): step is Asked => "call" in step;

/** The statuses by which an app says "not now". */
const isRefusal = (status: number): boolean => [408, 409, 412, 423, 425, 429, 503].includes(status);

/** Whether an answer can be the way in which an app says that it has failed. A form is sent back with a redirect. */
function mayBeFailure({ status, body }: Answer): boolean {
  const says = ([name, value]: [string, unknown]): boolean =>
    isOutcomeName(name) ? value === false : /^errors?$/.test(name) && Boolean(value);
  return status >= 300 || (isRecord(body) && Object.entries(body).some(says));
}

/** After a fault, a 400 or a 503 may stand for a commit whose answer was lost, and a failed look-up may show as 401 or 404. */
function fateOf(call: Call, answer: Answer | undefined, isAfterFault: boolean): Asked["fate"] {
  if (call.last === true) return "last";
  if (isRead(call)) return "read";
  if (answer === undefined || ([400, 503].includes(answer.status) ? isAfterFault : answer.status >= 500)) return "lost";
  return isRefusal(answer.status) || (isAfterFault && mayBeFailure(answer)) ? "refused" : "answered";
}

const endOf = ({ returnedAtUs, infoAtUs }: RecordedOperation): number => infoAtUs ?? returnedAtUs;

export function overlaps(a: Asked, b: Asked): boolean {
  return a !== b && a.operation.invokedAtUs <= endOf(b.operation) && b.operation.invokedAtUs <= endOf(a.operation);
}

/** The last time that each operation of the plan was sent, by its id there. A log-in that is sent again counts the first time. */
export function attemptsIn({ history }: Recording): Map<string, RecordedOperation> {
  const attempts = new Map<string, RecordedOperation>();
  const isLate = new Set<string>();
  for (const operation of history) {
    const id = plannedId(operation.id);
    if (!attempts.has(id) || operation.input["last"] === true || isLate.size === 0) attempts.set(id, operation);
    if (operation.input["last"] === true) isLate.add(id);
  }
  return attempts;
}

export const answerOf = (operation: RecordedOperation | undefined): Answer | undefined =>
  operation?.outcome === "ok" ? (operation.output as Answer) : undefined;

export function observe(recording: Recording, reruns: Pick<Reruns, "operations" | "firstFaultUs">): Observed {
  const [{ operations }, faultUs] = [reruns, reruns.firstFaultUs(recording)];
  const attempts = attemptsIn(recording);
  const needed = new Set(operations.flatMap((one) => referencesIn(callOf(one)).map(([id]) => id)));
  const sent = operations.flatMap((one): Asked[] => {
    const operation = attempts.get(one.id);
    if (operation === undefined || operation.outcome === "fail") return [];
    const [call, answer] = [callOf(one), answerOf(operation)];
    const status = answer?.status ?? 500;
    const fate = fateOf(call, answer, endOf(operation) >= faultUs);
    // After a 202, no request but those of its group is sent before the app has settled.
    const awaited = operations.filter((other) => other === one || (status === 202 && callOf(other).group === (call.group ?? -1)));
    const untilUs =
      fate === "lost" && status >= 500
        ? Number.POSITIVE_INFINITY
        : Math.max(...awaited.map(({ id }) => endOf(attempts.get(id) ?? operation)));
    const isOptional = fate === "lost" || fate === "refused" || (fate === "read" && status >= 500);
    return [
      {
        id: one.id,
        call,
        operation,
        answer,
        fate,
        fromUs: operation.invokedAtUs,
        untilUs,
        guessUs: endOf(operation),
        isOptional,
        isLikely: fate === "refused" && status < 400,
      },
    ];
  });
  const early = sent.filter(({ fate }) => fate !== "last");
  const requests = early.map((asked): Asked => {
    if (asked.fate !== "read" || asked.isOptional || needed.has(asked.id)) return asked;
    if (early.some((other) => other.fate !== "read" && overlaps(asked, other))) return { ...asked, isOptional: true };
    // Reads that overlap only each other need no other order.
    const atUs = asked.fromUs + early.indexOf(asked) / early.length;
    return { ...asked, fromUs: atUs, untilUs: atUs, guessUs: atUs };
  });
  const all = recording.restarts ?? [];
  const isBetween = (fromUs: number, untilUs: number): boolean =>
    early.some(({ operation }) => operation.invokedAtUs < untilUs && endOf(operation) > fromUs);
  // A second restart changes nothing unless a request came in between.
  const restarts = all
    .filter(({ node, atUs }, i) => isBetween(all.slice(0, i).findLast((other) => other.node === node)?.atUs ?? 0, atUs))
    .map(({ node, atUs }) => ({ node, fromUs: atUs, untilUs: atUs, guessUs: atUs, isOptional: false }));
  return { requests, restarts, last: sent.filter(({ fate }) => fate === "last") };
}
