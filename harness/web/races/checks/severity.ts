/** Ranks a finding by its evidence: what the race did to the data, and whether a client got more than it should. Names play no part. */

import type { RequestStep } from "../../../check/checkers/instruments.ts";
import { type Call, isSuccess } from "../call.ts";
import type { Difference } from "../compare/generated-values.ts";
import type { Experiment } from "../runner/runner.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { ranksFindings } from "../settings.ts";
import { mismatchOf } from "./match.ts";
import { hasFault, isRequest, type Observed, type ObservedRequest, serialSequence } from "./observed.ts";
import type { Attempt, SerialChecker } from "./serial-checker.ts";
import { dependsOnDrift, type Effect, skipsRedemption, spendingRuleOf, spendsAmount } from "./spending.ts";
import {
  appendsAmount,
  appendsHistory,
  appendsNoAmount,
  areSessions,
  areVisits,
  isRecordOnly,
  type ShownRole,
  type TableRoles,
  tableUsesOf,
  type Write,
} from "./table-roles.ts";

/** From the most serious. The setting `allow` takes all but the first. */
export const severities = ["wrong-data", "server-errors", "extra-rows", "status-differences"] as const;
export type Severity = (typeof severities)[number];

/** "extra-rows" is provisional: it stands only if no table in `tables` turns out to hold data, which `severityOf` decides. */
export interface Impact {
  readonly severity: Severity;
  readonly tables: readonly string[];
  /** The roles that the race itself has shown for some of them. */
  readonly shown?: Readonly<Record<string, ShownRole>>;
}

export const wrongData: Impact = { severity: "wrong-data", tables: [] };

/** A random code of four digits stays near its first value in one repetition of five, but hardly ever in all of these too. */
const furtherVariations = [1, 3, 4];

/** Whether the database aborted the statement to break a deadlock. */
export const isDeadlock = ({ error = "" }: Pick<RequestStep, "error">): boolean => /\bdeadlock\b/i.test(error);

/** Whether a finding with the impact `other` shows nothing that one with `impact` does not, whatever the roles of the tables turn out to be. */
export function covers(impact: Impact, other: Impact): boolean {
  const isCovered = (table: string): boolean =>
    impact.tables.includes(table) && (impact.shown?.[table] === undefined || other.shown?.[table] !== undefined);
  return impact.severity === other.severity && other.tables.every(isCovered);
}

export function severityOf({ severity, tables, shown }: Impact, roles: TableRoles): Severity {
  return tables.every((table) => isRecordOnly(table, shown?.[table], roles)) ? severity : "wrong-data";
}

/**
 * The impact of an execution that none of these serial orderings explains. It may execute further sequences. With `seesFewWrites`, the
 * other writes of the app may be unknown, so an extra row needs no evidence from them to count as a record.
 */
export function* impactOf(
  observed: Observed,
  attempts: readonly Attempt[],
  checker: SerialChecker,
  seesFewWrites = false,
): Experiment<Impact> {
  const { execution, requests, last } = observed;
  const { settings, rewinds } = checker.runner;
  // What is in memory cannot be compared, so there a status may be the only sign of wrong data.
  if (hasFault(observed) || !rewinds || execution.state?.hasDatabase !== true) return wrongData;
  const writes = requests.filter(({ category }) => category !== "read");
  const accepted = writes.filter(({ response }) => isSuccess(response));
  const candidates = [...attempts];
  // If an ordering has the same refusals, a value that differs from it was lost, as when a failed attempt is not counted.
  const { steps, differences: closest } = attempts[0]!;
  const hasLostValue = steps === undefined && closest.some(({ kind, store }) => kind === "value" && store !== undefined);
  if (accepted.length < writes.length && !hasLostValue) {
    // A request that was refused only because of the overlap should have left nothing behind.
    const order = attempts[0]!.order.filter((one) => !isRequest(one) || one.category === "read" || accepted.includes(one));
    const serial = yield* checker.execution(serialSequence(order, last));
    candidates.push({ order, serial, ...mismatchOf(observed, order, serial, checker.comparer, settings) });
  }
  const matching = candidates
    .filter(({ serial }) => serial.stop === undefined)
    .flatMap(({ order, serial, differences }) => {
      const tables = extraRowsIn(observed, { serial, differences }, checker);
      return tables === undefined ? [] : [{ order, serial, tables }];
    })
    .sort((a, b) => a.tables.size - b.tables.size);
  if (matching.length === 0) return wrongData;
  const tables = new Map(matching[0]!.tables);
  for (const request of accepted) {
    // Otherwise its write was acknowledged and is gone, as when two users are both told that a seat is theirs. Rule: lost-write.
    const own = matching.find(({ serial }) => isSuccess(responseTo(serial, request.id)));
    if (own === undefined) return wrongData;
    for (const [table, role] of own.tables) tables.set(table, role);
  }
  const roles = [...tables.values()];
  let hasRefusal = false;
  for (const request of accepted) {
    const refusing = matching.find(({ serial }) => responseTo(serial, request.id) && !isSuccess(responseTo(serial, request.id)));
    if (refusing === undefined) continue;
    hasRefusal = true;
    const effect = yield* effectOf(observed, request, refusing, checker);
    if (effect === undefined) return wrongData;
    if (roles.includes("sessions")) {
      if (
        skipsRedemption(
          effect,
          accepted.map(({ id }) => stepsOf(execution, id)),
        )
      )
        continue;
      return wrongData;
    }
    if (spendingRuleOf(effect) !== undefined) return wrongData;
    for (const variation of dependsOnDrift(effect) ? furtherVariations : []) {
      const again = yield* effectOf(observed, request, refusing, checker, variation);
      if (again !== undefined && spendingRuleOf(again) !== undefined) return wrongData;
    }
    const isSurplus = !isSuccess(responseTo(matching[0]!.serial, request.id));
    if (isSurplus && ranksFindings(settings) && spendsAmount(effect)) return wrongData;
  }
  const shown: Record<string, ShownRole> = {};
  for (const [table, role] of tables) {
    if (role !== undefined) shown[table] = role;
    const alone = role === undefined ? yield* writesTo(table, observed, checker) : [];
    if (alone.some((write) => write !== undefined && appendsAmount(write, table))) return wrongData;
    if (alone.length === 0 || alone.includes(undefined)) continue;
    const hasExtraRow = candidates.some(({ differences }) => differences.some((one) => one.source === table && isExtraRow(one)));
    if (seesFewWrites && hasExtraRow && alone.every((write) => appendsNoAmount(write!, table))) shown[table] = "appended";
    else if (alone.every((write) => appendsHistory(write!, table, hasRefusal))) shown[table] = "history";
  }
  return { severity: tables.size > 0 ? "extra-rows" : "status-differences", tables: [...tables.keys()], shown };
}

export const isExtraRow = (one: Difference): boolean => one.kind === "length" && one.field === "" && one.found > one.expected;

/** What each accepted request that writes to the table does by itself. Undefined where that could not be observed. */
export function* writesTo(table: string, observed: Observed, checker: SerialChecker): Experiment<(Write | undefined)[]> {
  const alone: (Write | undefined)[] = [];
  for (const request of observed.requests) {
    const isAccepted = request.category !== "read" && isSuccess(request.response);
    if (isAccepted && stepsOf(observed.execution, request.id).some(({ writes }) => writes.includes(table)))
      alone.push(yield* writeOf(observed, request, checker));
  }
  return alone;
}

const stepsOf = ({ activities }: Execution, id: string): readonly RequestStep[] => activities.get(id)?.steps ?? [];

const requestsBefore = ({ requests }: Observed, request: ObservedRequest): ObservedRequest[] =>
  requests.filter(({ operation }) => operation.returnedAtUs <= request.operation.invokedAtUs);

/** What the request writes by itself, after those that ended before it began. Undefined if that could not be observed. */
export function* writeOf(
  observed: Observed,
  request: ObservedRequest,
  checker: SerialChecker,
): Experiment<(Write & Pick<Effect, "response" | "earlierResponses">) | undefined> {
  const earlier = requestsBefore(observed, request);
  const alone = yield* checker.execution(serialSequence([...earlier, request], []), { readsBeforeLastAction: true });
  const { stateBeforeLastAction: before, state: after, attempts } = alone;
  const response = responseTo(alone, request.id);
  if (before === undefined || after === undefined || response === undefined) return undefined;
  const earlierResponses = earlier.flatMap(({ id }) => responseTo(alone, id) ?? []);
  const call = attempts.get(request.id)!.input as Call;
  return { call, response, earlierResponses, steps: stepsOf(alone, request.id), before, after };
}

/** `refusing`: an ordering in which the request is refused. That and the request alone are repeated, to show which values are generated. */
function* effectOf(
  observed: Observed,
  request: ObservedRequest,
  refusing: Pick<Attempt, "order" | "serial">,
  checker: SerialChecker,
  // On real processes, only the variations from the second on wait until the clock shows another second.
  variation = 2,
): Experiment<Effect | undefined> {
  const write = yield* writeOf(observed, request, checker);
  if (write === undefined) return undefined;
  const repeated = yield* checker.execution(serialSequence([...requestsBefore(observed, request), request], []), {
    variation,
  });
  const response = responseTo(repeated, request.id);
  // A repetition that fails would make every token look constant.
  if (repeated.state === undefined || response === undefined || isSuccess(response) !== isSuccess(write.response))
    return undefined;
  const refusedAgain = yield* checker.execution(serialSequence(refusing.order, observed.last), { variation: 1 });
  const refusal = responseTo(refusing.serial, request.id)!;
  return {
    ...write,
    refusal,
    repeated: {
      response,
      refusal: responseTo(refusedAgain, request.id) ?? refusal,
      after: repeated.state,
    },
  };
}

/**
 * The tables that differ, if no row is missing and each of them may be a mere record. One that the requests only append to has no role
 * yet. Undefined if anything else in the state differs.
 */
function extraRowsIn(
  { execution, requests }: Observed,
  { serial, differences }: Pick<Attempt, "serial" | "differences">,
  { comparer }: SerialChecker,
): Map<string, ShownRole | undefined> | undefined {
  const writes = requests.filter(({ category }) => category !== "read");
  const used = new Set(writes.flatMap(({ id }) => [...tableUsesOf(stepsOf(execution, id)).used]));
  const calls = writes.flatMap(({ id }) => (execution.attempts.get(id)?.input as Call | undefined) ?? []);
  const tables = new Map<string, ShownRole | undefined>();
  for (const one of differences) {
    if (one.store === undefined) continue;
    const table = one.source;
    const isCount = one.kind === "length" && one.field === "";
    if (one.store !== "sql" || (isCount && one.found < one.expected)) return undefined;
    if (used.has(table) && !isCount) return undefined;
    const extra = isCount ? { table, rows: one.extra, state: execution.state!, calls } : undefined;
    const serialSteps = writes.flatMap(({ id }) => stepsOf(serial, id));
    if (
      extra &&
      areSessions(
        extra,
        writes.map(({ response }) => response),
      )
    )
      tables.set(table, "sessions");
    else if (extra && areVisits(extra, serialSteps) && !comparer.isReferenced(table)) tables.set(table, "visits");
    else if (used.has(table)) return undefined;
    else tables.set(table, tables.get(table));
  }
  // A page that lists the extra rows shows nothing new.
  const isExplained = (id: string): boolean =>
    requests.some((request) => request.id === id) ||
    stepsOf(execution, id).some(({ reads }) => reads.some((table) => tables.has(table)));
  return differences.every((one) => one.store !== undefined || isExplained(one.id)) ? tables : undefined;
}
