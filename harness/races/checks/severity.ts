/** Ranks a finding by its evidence: what the race did to the data, and whether a client got more than it should. Names play no part. */

import type { Activity, Step } from "../../check/checkers/instruments.ts";
import { isSuccess } from "../call.ts";
import type { Difference } from "../compare/generated-values.ts";
import { differencesOfTables } from "../compare/tables.ts";
import { scalarsOf, strictEquality } from "../compare/values.ts";
import { isTimeNumber } from "../names.ts";
import type { Experiment } from "../runner/runner.ts";
import { responseTo } from "../runner/sequence.ts";
import { ranksFindings } from "../settings.ts";
import { mismatchOf } from "./match.ts";
import { hasFault, isRequest, type Observed, type ObservedRequest, serialSequence } from "./observed.ts";
import type { Attempt, SerialChecker } from "./serial-checker.ts";

/** From the most serious. The setting `allow` takes all but the first. */
export const severities = ["wrong-data", "server-errors", "extra-rows", "status-differences"] as const;
export type Severity = (typeof severities)[number];

/** "extra-rows" is provisional: it stands only if all `tables` turn out to be logs, which `severityOf` decides. */
export interface Impact {
  readonly severity: Severity;
  readonly tables: readonly string[];
}

export const wrongData: Impact = { severity: "wrong-data", tables: [] };

/** Whether the database aborted the statement to break a deadlock. */
export const isDeadlock = ({ error = "" }: Pick<Step, "error">): boolean => /\bdeadlock\b/i.test(error);

/** The tables that at least `minAppenders` operations append to, and that none reads or changes. `activities`: pairs of an operation and what it did. */
export function logTablesOf(
  activities: Iterable<readonly [operation: string, Pick<Activity, "steps">]>,
  minAppenders = 3,
): string[] {
  const appenders = new Map<string, Set<string>>();
  const used = new Set<string>();
  for (const [operation, { steps }] of activities) {
    for (const step of steps.filter(({ verb }) => verb !== "COMMIT")) {
      const appended = isAppend(step) ? step.writes : [];
      for (const table of appended) appenders.set(table, (appenders.get(table) ?? new Set<string>()).add(operation));
      for (const table of [...step.reads, ...step.writes]) if (!appended.includes(table)) used.add(table);
    }
  }
  return [...appenders].filter(([table, { size }]) => size >= minAppenders && !used.has(table)).map(([table]) => table);
}

/** Whether a finding with the impact `other` shows nothing that one with `impact` does not. */
export function covers(impact: Impact, other: Impact): boolean {
  return impact.severity === other.severity && other.tables.every((table) => impact.tables.includes(table));
}

export function severityOf({ severity, tables }: Impact, logTables: readonly string[]): Severity {
  return tables.every((table) => logTables.includes(table)) ? severity : "wrong-data";
}

const isAppend = ({ kind, verb, text }: Step): boolean =>
  kind === "sql" && verb === "INSERT" && !/\bON\s+(?:CONFLICT|DUPLICATE)\b/i.test(text);

/** The impact of an execution that none of these serial orderings explains. It may execute one more sequence. */
export function* impactOf(observed: Observed, attempts: readonly Attempt[], checker: SerialChecker): Experiment<Impact> {
  const { execution, requests, last } = observed;
  const { settings, rewinds } = checker.runner;
  // What is in memory cannot be compared, so there a status may be the only sign of wrong data.
  if (hasFault(observed) || !rewinds || execution.state?.hasDatabase !== true) return wrongData;
  const writes = requests.filter(({ category }) => category !== "read");
  const accepted = writes.filter(({ response }) => isSuccess(response));
  const candidates = [...attempts];
  if (accepted.length < writes.length) {
    // A request that was refused only because of the overlap should have left nothing behind.
    const order = attempts[0]!.order.filter((one) => !isRequest(one) || one.category === "read" || accepted.includes(one));
    const serial = yield* checker.execution(serialSequence(order, last));
    candidates.push({ order, serial, ...mismatchOf(observed, order, serial, checker.comparer, settings) });
  }
  const matching = candidates
    .filter(({ serial }) => serial.stop === undefined)
    .flatMap(({ serial, differences }) => {
      const tables = extraRowsIn(observed, differences);
      return tables === undefined ? [] : [{ serial, tables }];
    })
    .sort((a, b) => a.tables.length - b.tables.length);
  const tables = new Set<string>();
  for (const request of accepted) {
    // Otherwise its write was acknowledged and is gone, as when two users are both told that a seat is theirs.
    const own = matching.find(({ serial }) => isSuccess(responseTo(serial, request.id)));
    const refusals = matching.map(({ serial }) => responseTo(serial, request.id)).filter((one) => one && !isSuccess(one));
    if (own === undefined || refusals.some((refusal) => reusesCredential(observed, request, refusal!.status))) return wrongData;
    for (const table of own.tables) tables.add(table);
  }
  if (matching.length === 0) return wrongData;
  const surplus = accepted.find(({ id }) => !isSuccess(responseTo(matching[0]!.serial, id)));
  if (surplus !== undefined && ranksFindings(settings) && (yield* spendsAmount(observed, surplus, checker))) return wrongData;
  for (const table of matching[0]!.tables) tables.add(table);
  return { severity: tables.size > 0 ? "extra-rows" : "status-differences", tables: [...tables] };
}

/**
 * Whether the request, sent by itself, lowers a number or changes one by an amount that it sends. If two requests both spend the last
 * unit, each stores 0, so the rows equal those of a serial ordering although one payment is lost.
 */
function* spendsAmount({ requests }: Observed, request: ObservedRequest, checker: SerialChecker): Experiment<boolean> {
  const { f, body, form } = request.operation.input;
  // A count that goes down together with a deleted row is right if it does so once.
  if (f.startsWith("DELETE ")) return false;
  const earlier = requests.filter(({ operation }) => operation.returnedAtUs <= request.operation.invokedAtUs);
  const before = yield* checker.execution(serialSequence(earlier, []));
  const after = yield* checker.execution(serialSequence([...earlier, request], []));
  if (before.state === undefined || after.state === undefined) return true;
  const amountOf = (value: unknown): number => (/^-?\d+(?:\.\d+)?$/.test(String(value)) ? Number(value) : Number.NaN);
  const sent = [...scalarsOf([body, form]).values()].flat().map(amountOf);
  const written = after.activities.get(request.id)?.steps.flatMap(({ writes }) => writes) ?? [];
  return differencesOfTables(after.state, before.state, () => strictEquality).some(({ kind, source, found, expected }) => {
    const change = amountOf(found) - amountOf(expected);
    const isAmount = kind === "value" && written.includes(source) && !isTimeNumber(amountOf(found));
    return isAmount && (change < 0 || sent.some((amount) => amount === change));
  });
}

/** The tables that differ, if the requests only appended to each of them and no row is missing. Undefined if anything else in the state differs. */
function extraRowsIn({ execution, requests }: Observed, differences: readonly Difference[]): string[] | undefined {
  const inState = differences.filter((one) => one.store !== undefined || !requests.some(({ id }) => id === one.id));
  const steps = requests.flatMap(({ id }) => execution.activities.get(id)?.steps ?? []).filter(({ verb }) => verb !== "COMMIT");
  const isExtra = (one: Difference): boolean =>
    one.store === "sql" &&
    !(one.kind === "length" && one.field === "" && one.found < one.expected) &&
    steps.every((step) => isAppend(step) || !step.writes.includes(one.source));
  return inState.every(isExtra) ? [...new Set(inState.map(({ source }) => source))] : undefined;
}

/** Texts that are too long and too mixed to be guessed. */
const tokensIn = (value: unknown, minLength = 20): string[] =>
  (JSON.stringify(value ?? "").match(/[\w!$.+-]+/g) ?? []).filter(
    (text) => text.length >= minLength && /\d/.test(text) && /[a-z]/i.test(text),
  );

/** Whether the request has looked the token up. A step has only the start of a long value or statement. */
function looksUp(steps: readonly Step[], token: string): boolean {
  const showing = steps.filter(({ text }) => text.includes(token.slice(0, 32)));
  if (showing.length > 0) return showing.some(({ reads }) => reads.length > 0);
  const deleted = steps.flatMap(({ verb, writes }) => (verb === "DELETE" ? writes : []));
  return steps.some(({ text, reads }) => /(?:\.{3}|…)$/.test(text) && reads.some((table) => deleted.includes(table)));
}

/**
 * Whether the request has spent a single-use credential and got something for it, such as a new password or a token. A log-out and a
 * deletion are refused the second time too, but they only take away. `refusal`: the status that it gets in a serial ordering.
 */
function reusesCredential({ execution }: Observed, { id, operation, response }: ObservedRequest, refusal: number): boolean {
  const { f, url, body, form, headers } = operation.input;
  const steps = execution.activities.get(id)?.steps ?? [];
  const changes = steps.filter((step) => step.writes.length > 0 && !isAppend(step) && !/^(?:COMMIT|SELECT)$/.test(step.verb));
  const sent = JSON.stringify([url, body, form, headers]);
  const isStored = (token: string): boolean =>
    Object.values(execution.state!.tables).some(({ rows }) => rows.some((row) => row.includes(token)));
  const getsToken = tokensIn(response?.body).some((token) => !sent.includes(token) && !isStored(token));
  if (f.startsWith("DELETE ")) return refusal === 401 && getsToken;
  if (refusal === 401 && (getsToken || new Set(changes.flatMap(({ writes }) => writes)).size > 1)) return true;
  if (!(getsToken || changes.some(({ verb }) => verb === "UPDATE"))) return false;
  // A token that is stored as a hash appears in no statement, and is refused as invalid instead of as not found.
  if ([400, 401, 410, 422].includes(refusal) && !tokensIn([url, body, form]).every(isStored)) return true;
  // Test fixtures often have shorter tokens, or plain words. A word counts only where a query shows it as a whole value.
  const words = [...scalarsOf([body, form]).values()]
    .flat()
    .map(String)
    .filter((text) => /^\S{8,}$/.test(text));
  const isQueried = (word: string): boolean => steps.some(({ verb, text }) => verb === "SELECT" && text.includes(`'${word}'`));
  if (words.some((word) => isQueried(word) && !isStored(word))) return true;
  return tokensIn([url, body, form], 16).some((token) => !isStored(token) && looksUp(steps, token));
}
