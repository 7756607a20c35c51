/** Names the pattern of a race from the steps of its requests. */

import type { RequestStep } from "../../../check/checkers/instruments.ts";
import { isRead } from "../call.ts";
import type { Difference } from "../compare/generated-values.ts";
import type { Observed, ObservedRequest } from "./observed.ts";

export type Pattern =
  | "lost update"
  | "check then update"
  | "check then insert"
  | "write skew"
  | "job started too early"
  | "partial write"
  | "repeated side effect"
  | "stale cache";

/** `causes`: the requests that overlapped, or the one that was interrupted. Undefined where the steps show no pattern. */
export function patternOf(
  { execution, requests }: Observed,
  causes: readonly ObservedRequest[],
  differences: readonly Difference[],
): Pattern | undefined {
  const stepsOf = ({ id }: ObservedRequest): readonly RequestStep[] => execution.activities.get(id)?.steps ?? [];
  const inTables = differences.filter(({ store }) => store === "sql" || store === "command");
  const hasExtra = (one: Difference): boolean => one.kind === "length" && one.found > one.expected;
  // No earlier request has enqueued the job, so the one that it overlapped has.
  const isEarly = ({ call }: ObservedRequest): boolean =>
    call.job?.source === "queue" &&
    causes.some((one) => one.call.f === call.pending) &&
    requests.filter((one) => one.call.f === call.pending).length === 1;
  if (causes.some(isEarly)) return "job started too early";
  if (differences.some((one) => one.store === "call" && hasExtra(one))) return "repeated side effect";
  if (causes.length === 1) {
    const commits = stepsOf(causes[0]!).filter((step) => step.commits);
    if (new Set(commits.map(({ text }) => text)).size < commits.length) return "repeated side effect";
    return causes[0]!.category === "lost" && commits.length > 0 ? "partial write" : undefined;
  }
  if (causes.some(({ call }) => isRead(call))) return inTables.every(({ store }) => store !== "sql") ? "stale cache" : undefined;
  /** The first write of a request that comes after one of its reads. */
  const decided = causes.map(stepsOf).flatMap((steps) => {
    const read = steps.findIndex((step) => step.reads.length > 0);
    const writes =
      read < 0
        ? []
        : steps.slice(read + 1).filter((step) => step.writes.length > 0 && step.verb !== "COMMIT" && step.verb !== "SELECT");
    return writes.length === 0 ? [] : [{ reads: new Set(steps.flatMap((step) => step.reads)), writes }];
  });
  if (decided.length === 0) return undefined;
  const wrote = (table: string, isInsert: boolean): typeof decided =>
    decided.filter(({ reads, writes }) =>
      writes.some(
        (step) => step.writes.includes(table) && (step.verb === "INSERT") === isInsert && (isInsert || reads.has(table)),
      ),
    );
  const isSameTarget = causes.every(({ operation }) => operation.input["url"] === causes[0]!.operation.input["url"]);
  const hasOtherOutcome = differences.some((one) => one.store === undefined && causes.some(({ id }) => id === one.id));
  const added = inTables.find(
    (one) => hasExtra(one) && one.field === "" && one.store === "sql" && wrote(one.source, true).length > 0,
  );
  const updatesWhatItRead = decided.filter(({ reads, writes }) =>
    writes.some((step) => step.verb !== "INSERT" && step.writes.some((table) => reads.has(table))),
  );
  const bothPassedCheck = hasOtherOutcome && updatesWhatItRead.length > 1 && !inTables.every(({ kind }) => kind === "length");
  if (
    added !== undefined &&
    !bothPassedCheck &&
    (wrote(added.source, true).some(({ reads }) => reads.has(added.source)) || updatesWhatItRead.length < 2)
  )
    return "check then insert";
  if (updatesWhatItRead.length === 0) return undefined;
  if (!hasOtherOutcome)
    return added === undefined || inTables.some(({ kind }) => kind === "value") ? "lost update" : "check then update";
  const changesOtherRows = inTables.length > 0 && !isSameTarget && causes.every(({ call }) => call.f === causes[0]!.call.f);
  return changesOtherRows ? "write skew" : "check then update";
}
