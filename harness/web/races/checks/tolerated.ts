/** Judges the differences that an ordering may have and still explain an execution. Most are only reported. */

import { classOf } from "../../../observations/allow.ts";
import type { Observation } from "../../../observations/observation.ts";
import { listWords } from "../../../text/lists.ts";
import { isSuccess, nameOf } from "../call.ts";
import { placeOf } from "../compare/generated-values.ts";
import type { Experiment } from "../runner/runner.ts";
import { undecided } from "./accepted.ts";
import { causesOf, describeDifference, describeOverlap, type Explanation } from "./explanation.ts";
import { awaitsRetry, type Tolerated } from "./match.ts";
import { hasFault, type Observed, type ObservedRequest, overlaps } from "./observed.ts";
import type { SerialChecker } from "./serial-checker.ts";
import { writeOf } from "./severity.ts";
import { appendsNoAmount, isRecordOnly, type TableRoles } from "./table-roles.ts";

/** See `FindingsContext`. */
interface Tables {
  readonly tableRoles: TableRoles;
  readonly seesFewWrites?: boolean;
}

export interface ToleratedResult {
  readonly notes: string[];
  readonly observations: Observation[];
  /** A row that a refused request has left, unless the user accepts it. */
  failure?: { readonly observation: Observation; readonly table: string; readonly explanation: Explanation };
}

export function* judgeTolerated(
  observed: Observed,
  differences: readonly Tolerated[],
  checker: SerialChecker,
  tables: Tables,
): Experiment<ToleratedResult> {
  const result: ToleratedResult = { notes: [], observations: [] };
  for (const difference of differences) {
    const request = yield* partlyAppliedRequest(observed, difference, checker, tables);
    if (request === undefined) {
      const described = describeTolerated(observed, difference);
      if (typeof described === "string") result.notes.push(described);
      else result.observations.push(described);
      continue;
    }
    const table = difference.source;
    const text = `${nameOf(request.call.f)} was refused because of a conflict, but left data in ${table}`;
    const observation = { code: "left-by-refusal", place: table, text } as const;
    if (classOf(observation, checker.runner.allow) === "allowed") result.observations.push(observation);
    else result.failure ??= { observation, table, explanation: explainLeftRow(observed, difference, request) };
  }
  return result;
}

/**
 * The refused request that has left a part of its effect. The evidence is that it writes to the same table when it succeeds alone, and
 * that the table is no log. A table that only refusals write records them, and a Redis key may be the counter of a rate limiter.
 */
function* partlyAppliedRequest(
  observed: Observed,
  { rule, store, source }: Tolerated,
  checker: SerialChecker,
  { tableRoles, seesFewWrites = false }: Tables,
): Experiment<ObservedRequest | undefined> {
  if (rule !== "left-by-refusal" || store !== "sql" || hasFault(observed)) return undefined;
  for (const request of observed.requests.filter(({ category }) => category === "refused")) {
    if (observed.execution.activities.get(request.id)?.steps.some(({ writes }) => writes.includes(source)) !== true) continue;
    const alone = yield* writeOf(observed, request, checker);
    if (alone === undefined || !isSuccess(alone.response) || !alone.steps.some(({ writes }) => writes.includes(source))) continue;
    const shown = seesFewWrites && appendsNoAmount(alone, source) ? "appended" : undefined;
    if (!isRecordOnly(source, shown, tableRoles)) return request;
  }
  return undefined;
}

function explainLeftRow(observed: Observed, difference: Tolerated, request: ObservedRequest): Explanation {
  const causes = observed.requests.filter((other) => other === request || overlaps(request, other));
  const { found, instead, rows } = describeDifference(observed.execution, [difference]);
  return {
    sentence: `a refused request left data: ${describeOverlap(causes)}, and then ${found}; without the refused request, ${instead}`,
    code: request.call.f,
    causes,
    witness: undefined,
    pattern: undefined,
    rows,
    remedy: "make the writes of the request in one transaction, and roll it back when the request is refused",
  };
}

/** A difference that a correct app may have too. It is a plain note, or an observation if it may also be a bug. */
function describeTolerated(observed: Observed, difference: Tolerated): Observation | string {
  const { rule, source, kind, found, expected } = difference;
  const routesOf = (requests: readonly ObservedRequest[]): string =>
    listWords([...new Set(requests.map(({ call }) => nameOf(call.f)))].sort());
  const routes = routesOf(causesOf(observed, [difference], undefined)) || "the requests";
  const how = kind !== "length" ? "had other contents" : found > expected ? "was made more often" : "was made less often";
  switch (rule) {
    case "possible-id":
      return undecided(
        `after ${routes}, ${placeOf(difference)} has other values than in a serial ordering. That is harmless if they are ids from a counter, but not if they are counts or amounts`,
      );
    case "outbox-attempts":
      return `after a fault, ${source} recorded further attempts; it is judged by the effects of the work that it queues`;
    case "left-by-refusal": {
      const refused = routesOf(observed.requests.filter(({ category }) => category === "refused"));
      return undecided(`whether the data that ${refused} left in ${source} does harm, when a conflict made the app refuse it`);
    }
    case "compensated-call":
      return undecided(
        `in a race of ${routes}, the call ${source} ${how} than in any serial ordering, apparently as part of a compensation`,
      );
    case "call-after-fault":
      if (awaitsRetry(observed, difference))
        return `an interrupted request had already made the call ${source}, with an idempotency key; the client must retry to complete it`;
      return {
        code: "best-effort-call",
        text: `after a fault, the call ${source} ${how} than without it, for ${routes}; write side-effects: exactly-once to make that a violation`,
        isFirst: true,
      };
  }
}
