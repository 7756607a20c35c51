/** Explains a violation: which requests overlapped or were interrupted, what was found, and what a serial ordering gives instead. */

import { countOf } from "../../../text/count.ts";
import { cut, formatData } from "../../../text/data.ts";
import { listWords } from "../../../text/lists.ts";
import { type Call, describeCall, isRecord, isSuccess, nameOf } from "../call.ts";
import { type Difference, placeOf } from "../compare/generated-values.ts";
import { hasFault, type Observed, type ObservedRequest, overlaps } from "./observed.ts";
import { type Pattern, patternOf } from "./patterns.ts";
import { remedyAfterFault, remedyForGap, remedyOf } from "./remedies.ts";
import type { Attempt } from "./serial-checker.ts";
import { tableUsesOf } from "./table-roles.ts";

export interface Explanation {
  readonly sentence: string;
  /** Equal for violations of one operation. */
  readonly code: string;
  /** The requests that are to blame, and the one whose response shows it, if any does. */
  readonly causes: readonly ObservedRequest[];
  readonly witness: ObservedRequest | undefined;
  readonly pattern: Pattern | undefined;
  /** The rows that differ from the closest serial ordering, one line each. */
  readonly rows: readonly string[];
  readonly remedy: string | undefined;
}

const maxValues = 3;
const maxRows = 5;
const maxPayloadLength = 60;

/** A message names several requests, so their UUIDs are shortened. The story has them whole. */
const describeInput = (call: Call): string =>
  describeCall(call, maxPayloadLength).replace(/\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{8}([\da-f]{4})\b/gi, "$1~$2");
const describeRequest = ({ operation }: ObservedRequest): string => describeInput(operation.input as Call);
const isLong = (payload: unknown): boolean => formatData(payload).length > maxPayloadLength;

/** Describes requests that overlapped. A payload that will be truncated begins with the fields in which they differ. */
export function describeCalls(calls: readonly Call[]): string[] {
  return calls.map((call) => {
    const part = call.body === undefined ? "form" : "body";
    const payload = call[part];
    if (!isRecord(payload) || !isLong(payload)) return describeInput(call);
    const differing = Object.entries(payload).filter(([name, value]) =>
      calls.some((other) => JSON.stringify(Object(other[part])[name]) !== JSON.stringify(value)),
    );
    return describeInput({ ...call, [part]: { ...Object.fromEntries(differing), ...payload } });
  });
}

const describeStatus = ({ response }: ObservedRequest): string =>
  response === undefined ? "no response" : response.hasErrors === true ? "errors" : String(response.status);
const shown = (value: unknown, width = 60): string => (value === undefined ? "nothing" : cut(formatData(value), width));

/** Two long texts from shortly before the place where they differ. */
function excerpt(value: unknown, other: unknown): unknown {
  if (typeof value !== "string" || typeof other !== "string" || value.length <= 60) return value;
  const at = [...value].findIndex((letter, i) => letter !== other[i]);
  const from = Math.max(0, (at < 0 ? value.length : at) - 25);
  return from === 0 ? value : `...${value.slice(from)}`;
}

/** "balance 5", "2 items in orders", "404". */
function valueText(difference: Difference, side: "found" | "expected", isNamed = true): string {
  const { kind, field, store, found, expected } = difference;
  const value = excerpt(difference[side], side === "found" ? expected : found);
  if (kind !== "length") return kind === "status" || field === "" || !isNamed ? shown(value) : `${field} ${shown(value)}`;
  if (field === "" && store !== undefined) return countOf(Number(value), { sql: "row", command: "key", call: "call" }[store]);
  return `${countOf(Number(value), "item")}${field === "" || !isNamed ? "" : ` in ${field}`}`;
}

/** "both requests POST /users {name: ann} got 201", "PUT /a got 200 and DELETE /a got 204 at the same time". */
export function describeOverlap(group: readonly ObservedRequest[]): string {
  const [first] = group as [ObservedRequest];
  const jobs = group.filter(({ call }) => call.job !== undefined);
  if (jobs.length === group.length) return `${listWords(jobs.map(describeRequest))} ran at the same time`;
  if (jobs.length > 0)
    return `${describeOverlap(group.filter((one) => !jobs.includes(one)))} while ${listWords(jobs.map(describeRequest))} ran`;
  if (group.length === 1) return `${describeRequest(first)} got ${describeStatus(first)}`;
  const texts = describeCalls(group.map(({ operation }) => operation.input as Call));
  if (!group.every((one) => describeStatus(one) === describeStatus(first)))
    return `${listWords(group.map((one, i) => `${texts[i]} got ${describeStatus(one)}`))} at the same time`;
  const all = group.length === 2 ? "both" : `all ${group.length}`;
  if (new Set(texts).size === 1) return `${all} requests ${texts[0]} got ${describeStatus(first)}`;
  return `${listWords(texts)} ${group.length === 2 ? "both" : "all"} got ${describeStatus(first)}`;
}

/** The row as it was found and as it should be. */
function rowLines({ execution }: Pick<Observed, "execution">, difference: Difference): string[] {
  const { source, field } = difference;
  if (difference.store === undefined) return [];
  if (difference.kind === "length" && field === "")
    return [
      ...difference.extra.map((row) => `${source}: extra ${shown(row, 100)}`),
      ...difference.missing.map((row) => `${source}: missing ${shown(row, 100)}`),
    ];
  const item = difference.kind === "value" && isRecord(difference.item) ? difference.item : {};
  const key = execution.state?.tables[source]?.key ?? Object.keys(item)[0];
  const row = key === undefined || key === field || !(key in item) ? "" : ` {${key}: ${shown(item[key], 40)}}`;
  // It refers to a row that differs, which has a line of its own.
  if (difference.found === difference.expected) return [];
  return [`${source}${row}: ${valueText(difference, "found")}, expected ${valueText(difference, "expected", false)}`];
}

/** "the table a has 2 rows". */
function describeFound(difference: Difference): string {
  const { source, store = "read" } = difference;
  const subject = { sql: `the table ${source} has`, command: `${source} has`, call: `${source} got`, read: `${source} gives` }[
    store
  ];
  return `${subject} ${valueText(difference, "found")}`;
}

/** The first difference as two clauses, "the table a has 2 rows" and "it has 1 row", and the rows of all. */
export function describeDifference(
  execution: Observed["execution"],
  differences: readonly Difference[],
): { readonly found: string; readonly instead: string; readonly rows: readonly string[] } {
  const first = differences[0]!;
  const verb = first.store === undefined ? "gives" : first.store === "call" ? "gets" : "has";
  return {
    found: describeFound(first),
    instead: `it ${verb} ${valueText(first, "expected", false)}`,
    rows: differences.flatMap((one) => rowLines({ execution }, one)).slice(0, maxRows),
  };
}

/** The requests that are to blame: a group that overlapped, or else one that a fault met. Among several, those that touched what differs. */
export function causesOf(
  observed: Observed,
  differences: readonly Difference[],
  witness: ObservedRequest | undefined,
): ObservedRequest[] {
  const { requests, execution } = observed;
  const groupOf = (one: ObservedRequest): ObservedRequest[] => requests.filter((other) => other === one || overlaps(one, other));
  if (witness !== undefined && witness.category !== "last" && groupOf(witness).length > 1) return groupOf(witness);
  const partsOf = ({ operation }: ObservedRequest): string[] => String(operation.input["url"]).split("/");
  const nearness = (one: ObservedRequest): number =>
    10 *
      Number(
        execution.activities
          .get(one.id)
          ?.steps.some(({ writes }) => differences.some(({ source }) => writes.includes(source))) === true,
      ) +
    (witness === undefined ? 0 : partsOf(one).filter((part, i) => i > 0 && part === partsOf(witness)[i]).length);
  const nearest = (all: readonly ObservedRequest[]): ObservedRequest | undefined =>
    all.toSorted((a, b) => nearness(a) - nearness(b)).at(-1);
  const isWrite = (one: ObservedRequest): boolean =>
    one.category !== "read" ||
    (groupOf(one).length > 1 &&
      groupOf(one).every(
        ({ id, category }) => category === "read" && execution.activities.get(id)?.steps.some(({ commits }) => commits),
      ));
  const earlier = requests.filter((one) => isWrite(one) && one.fromUs <= (witness?.guessUs ?? Number.POSITIVE_INFINITY));
  const lost = nearest(earlier.filter(({ category }) => category === "lost"));
  if (lost !== undefined && hasFault(observed)) return [lost];
  const raced = earlier.filter((one) => groupOf(one).length > 1);
  const racer =
    nearest(raced.filter((one) => groupOf(one).filter(({ response }) => isSuccess(response)).length > 1)) ??
    (hasFault(observed) ? undefined : nearest(raced));
  if (racer !== undefined) return groupOf(racer);
  const write = hasFault(observed) ? (nearest(earlier.filter((one) => one !== witness)) ?? witness) : undefined;
  return write === undefined ? [] : [write];
}

/** The contents of appended rows often only describe the harm, as a log does, so the other differences are shown first. */
function withRecordsLast({ execution }: Observed, differences: readonly Difference[]): Difference[] {
  const { used } = tableUsesOf([...execution.activities.values()].flatMap(({ steps }) => steps));
  const isQuote = ({ store, kind, source }: Difference): boolean => store === "sql" && kind === "value" && !used.has(source);
  return differences.toSorted((a, b) => Number(isQuote(a)) - Number(isQuote(b)));
}

/** Undefined if nothing overlapped and no fault had an effect: then the execution is itself a serial one, and the app differs from itself. */
export function explanationOf(observed: Observed, attempts: readonly Attempt[]): Explanation | undefined {
  const differences = withRecordsLast(observed, attempts[0]!.differences);
  const difference = differences[0]!;
  const requestOf = (one: Difference): ObservedRequest | undefined =>
    one.store === undefined ? [...observed.requests, ...observed.last].find(({ id }) => id === one.id) : undefined;
  const witness = requestOf(difference);
  const causes = causesOf(observed, differences, witness);
  const [first] = causes;
  if (first === undefined) return undefined;

  /** "GET /a gives 5", "the table a has 2 rows". */
  const finding = (one: Difference): string => {
    const request = requestOf(one);
    if (request !== undefined)
      return `${describeRequest(request)} ${one.kind === "status" ? "gets" : "gives"} ${valueText(one, "found")}`;
    return describeFound(one);
  };
  const values = attempts.flatMap((attempt) =>
    attempt.differences
      .filter((one) => placeOf(one) === placeOf(difference) && one.kind === difference.kind && requestOf(one) === witness)
      .slice(0, 1),
  );
  const expected = listWords([...new Set(values.map((one) => valueText(one, "expected", false)))].slice(0, maxValues), "or");
  const verb =
    witness === undefined ? (difference.store === "call" ? "gets" : "has") : difference.kind === "status" ? "gets" : "gives";
  const applied = attempts.find(({ order }) => order.includes(first))?.differences[0];
  const omitted = attempts.find(({ order }) => !order.includes(first))?.differences[0];
  let sentence: string;
  if (witness !== undefined && causes.length > 1 && causes.includes(witness)) {
    const isAlike = causes.every((one) => describeStatus(one) === describeStatus(witness) && one.call.f === witness.call.f);
    const which = isAlike ? (causes.length === 2 ? "the second" : "one") : describeRequest(witness);
    const flag = difference.kind === "status" ? "" : ` with ${valueText(difference, "found")}`;
    const status = difference.expected === difference.found ? "errors" : expected;
    sentence = `${describeOverlap(causes)}${flag}; one after the other, ${which} gets ${difference.kind === "status" ? status : valueText(difference, "expected")}`;
  } else if (
    causes.length === 1 &&
    first.category === "lost" &&
    applied !== undefined &&
    omitted !== undefined &&
    applied.expected !== omitted.expected
  ) {
    const unlike = (one: Difference, how: string): string =>
      `${finding(one)}, not ${valueText(one, "expected", false)} as ${how}`;
    sentence = `${describeOverlap(causes)}, and was partially applied: ${unlike(applied, "with it")}; ${unlike(omitted, "without it")}`;
  } else {
    const how = causes.length === 1 ? "without faults" : `one after the other${hasFault(observed) ? " and without faults" : ""}`;
    sentence = `${describeOverlap(causes)}, and ${causes.length === 1 ? "after the faults" : "then"} ${finding(difference)}; ${how}, it ${verb} ${expected}`;
  }
  const pattern = patternOf(observed, causes, differences);
  const steps = causes.flatMap(({ id }) => observed.execution.activities.get(id)?.steps ?? []);
  const remedy = pattern && remedyOf(pattern, steps);
  const allSteps = [...observed.execution.activities.values()].flatMap((activity) => activity.steps);
  const afterFault =
    causes.length === 1 && first.category === "lost" ? remedyAfterFault(first.call.f, steps, allSteps) : undefined;
  const forGap = causes.length === 1 ? remedyForGap(differences, allSteps) : undefined;
  return {
    sentence: pattern === undefined ? sentence : `${pattern}: ${sentence}`,
    code: (witness !== undefined && causes.includes(witness)
      ? witness
      : (causes.find(({ category }) => category !== "read") ?? first)
    ).call.f,
    causes,
    witness,
    pattern,
    rows: differences.flatMap((one) => rowLines(observed, one)).slice(0, maxRows),
    remedy: [remedy, forGap, afterFault].filter((text) => text !== undefined).join("; ") || undefined,
  };
}

export function describeUnsteady(difference: Difference): string {
  const { source, field, kind, store } = difference;
  const what =
    kind === "status"
      ? "the status"
      : field === ""
        ? store === undefined
          ? "the body"
          : "the number of rows"
        : `the field ${field}`;
  const todo =
    store === undefined && field === ""
      ? `list "${source}" under \`skip\``
      : `write ignore: [${field === "" ? JSON.stringify(source) : field}]`;
  const values = `${valueText(difference, "found", false)}, ${valueText(difference, "expected", false)}`;
  return `${what} of ${nameOf(source)} differs between two runs of the same requests in the same order (${values}), so no ordering can be ruled out; if that is intended, ${todo}`;
}
