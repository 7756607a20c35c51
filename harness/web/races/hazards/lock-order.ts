/** Deadlocks from the order of locks: two requests lock the same items in opposite orders, and the first is held between its locks. */

import type { Activity, Preemption, RequestStep } from "../../../check/checkers/instruments.ts";
import { type Call, isRecord, isSuccess } from "../call.ts";
import { type Experiment, execute } from "../runner/runner.ts";
import { plannedRequestOf, responseTo } from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import type { Findings, Result } from "../search/findings.ts";
import { subjectOf, withoutFinalReads, withSubject } from "./hazard.ts";

const maxPoints = 4;

/** Whether the request may hold a lock while it takes another: it writes inside a transaction, or writes one Redis key twice. */
export function mayHoldLocks({ steps }: Activity): boolean {
  return steps.some(({ kind, writes, commits, from, to }, i) =>
    kind === "sql"
      ? writes.length > 0 && !commits && from !== to
      : kind === "command" && steps.slice(i + 1).some((later) => later.writes.some((key) => writes.includes(key))),
  );
}

/** After the first of each kind of step that the request repeats, as it does in a loop over items. Those that lock existing rows come first. */
export function pointsBetweenLocks({ steps }: Pick<Activity, "steps">): Preemption[] {
  const shapes = steps.map(({ verb, reads, writes }) => `${verb} ${reads} ${writes}`);
  const rankOf = ({ verb, writes }: RequestStep): number => (writes.length === 0 ? 2 : Number(verb === "INSERT"));
  return [...steps.keys()]
    .filter((i) => shapes.indexOf(shapes[i]!) === i && shapes.lastIndexOf(shapes[i]!) > i)
    .sort((a, b) => rankOf(steps[a]!) - rankOf(steps[b]!))
    .slice(0, maxPoints)
    .map((i) => ({ after: i + 1 }));
}

/** The request with each list of its body in reverse order. Undefined if that changes nothing. */
export function withReversedLists(call: Call): Call | undefined {
  const reverse = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.toReversed();
    return isRecord(value) ? Object.fromEntries(Object.entries(value).map(([name, field]) => [name, reverse(field)])) : value;
  };
  const part = call.form === undefined ? "body" : "form";
  const reversed = reverse(call[part]);
  return JSON.stringify(reversed) === JSON.stringify(call[part]) ? undefined : { ...call, [part]: reversed };
}

/** `plan`: two overlapping requests with the same items in opposite orders. "void" if they do not succeed one after the other. */
export function* searchLockOrder(findings: Findings, plan: RacePlan): Experiment<Result> {
  const requests = withoutFinalReads(plan);
  const serial = yield* execute({ actions: requests.map(plannedRequestOf), last: [] }, { isTrial: true });
  const subject = subjectOf(plan);
  // The second may be refused because the first has used up the items, as with two seats.
  if (!requests.slice(0, -1).every(({ id }) => isSuccess(responseTo(serial, id)))) return { status: "void" };
  const checker = findings.newChecker();
  for (const point of pointsBetweenLocks(serial.activities.get(subject.id) ?? { steps: [] })) {
    const result = yield* findings.attempt(withSubject(plan, { preempt: [point] }), checker);
    if (result.status !== "held") return result;
  }
  return { status: isSuccess(responseTo(serial, requests.at(-1)!.id)) ? "held" : "void" };
}
