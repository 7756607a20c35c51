/**
 * The further serial orderings that background work has. A job, or a request that goes on after its response, is atomic only between its own
 * commits, so the others of its group may come after any of those.
 */

import type { Activity } from "../../../check/checkers/instruments.ts";
import type { Execution } from "../runner/sequence.ts";
import { isRequest, type Observed, type ObservedRequest, type RequestOrRestart } from "./observed.ts";

/**
 * The numbers of the steps after which others may run. An outgoing call is not among them, since it stores nothing that they could see.
 * `isAgainstItself`: the other is the same job. Two workers must not both act on what they read before either marks it as done.
 */
export function pausesOf({ steps, stepsBeforeResponse = 0 }: Activity, isAgainstItself: boolean): number[] {
  const commits = steps.flatMap(({ commits, kind, isQueue }, i) => (commits && kind !== "call" && !isQueue ? [i + 1] : []));
  const first = commits.findLast((nth) => nth <= stepsBeforeResponse) ?? 0;
  const hasUnmarkedRead = (nth: number): boolean => {
    const writes = (some: typeof steps, table: string): boolean => some.some((step) => step.writes.includes(table));
    const earlier = steps.slice(0, nth);
    return earlier.flatMap(({ reads }) => reads).some((table) => !writes(earlier, table) && writes(steps.slice(nth), table));
  };
  return commits.filter((nth) => nth >= first && nth < steps.length && !(isAgainstItself && hasUnmarkedRead(nth)));
}

/** The orderings that differ from one that was executed by one more pause, or by a round that a job skips. */
export function variantsOf(
  { execution }: Observed,
  order: readonly RequestOrRestart[],
  serial: Execution,
): (readonly RequestOrRestart[])[] {
  const group = order.filter(isRequest).at(-1)?.call.group;
  const members = order.filter(isRequest).filter(({ call }) => group !== undefined && call.group === group);
  const next = members.find(({ pausesAfter }) => pausesAfter === undefined);
  const isAtEnd = order.at(-members.length) === members[0];
  if (next === undefined || members.length < 2 || !isAtEnd || members.some(({ isSkipped }) => isSkipped)) return [];
  const activity = serial.activities.get(next.id);
  const isJob = next.call.job !== undefined;
  if (activity === undefined || !(isJob || (activity.stepsBeforeResponse ?? Number.POSITIVE_INFINITY) < activity.steps.length))
    return [];
  const changed = (change: Partial<ObservedRequest>): RequestOrRestart[] =>
    order.map((one) => (one === next ? { ...next, ...change } : one));
  // A job that finds its lock taken does nothing, and a lock in the database needs no commit.
  const wasIdle =
    isJob && next === members[0] && execution.activities.get(next.id)?.steps.some(({ commits }) => commits) !== true;
  // A request may come between a deadline and the round that acts on it.
  const mayBeLate = next === members[0] && next.call.job?.source === "timer" && next.call.job.advance !== undefined;
  const isAgainstItself = isJob && next.call.job!.node !== undefined && members.every(({ call }) => call.f === next.call.f);
  return [
    ...(wasIdle || mayBeLate ? [changed({ isSkipped: true })] : []),
    ...pausesOf(activity, isAgainstItself).map((pausesAfter) => changed({ pausesAfter })),
  ];
}

/**
 * Whether two requests of a schedule, after their responses, each read a table that such work writes, and then change one of the `sources`.
 * Sending those without a wait is no serial ordering: their work then overlaps by chance, and may show the same race.
 */
export function racesAfterResponse({ requests, execution }: Observed, sources: readonly string[]): boolean {
  const lateStepsOf = ({ id }: ObservedRequest): Activity["steps"] => {
    const { steps = [], stepsBeforeResponse = steps.length } = execution.activities.get(id) ?? {};
    return steps.slice(stepsBeforeResponse);
  };
  const members = requests.filter(({ continues }) => continues === true).map(lateStepsOf);
  const written = members.flat().flatMap(({ writes }) => writes);
  const actsOnRead = (steps: Activity["steps"]): boolean => {
    const read = steps.findIndex(({ reads, writes }) => writes.length === 0 && reads.some((table) => written.includes(table)));
    return read >= 0 && steps.slice(read).some(({ text, writes }) => [text, ...writes].some((name) => sources.includes(name)));
  };
  return members.filter(actsOnRead).length > 1;
}
