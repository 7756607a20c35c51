/** Whether a serial execution explains the observed one: the outcomes of its writes, its final responses, and what it left behind. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { type ApiResponse, isRecord, isRepetition, isSuccess, outcomeClassOf } from "../call.ts";
import type { Comparer } from "../compare/comparer.ts";
import type { Difference } from "../compare/generated-values.ts";
import { scalarsOf } from "../compare/values.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import type { Settings } from "../settings.ts";
import { isEnabled } from "../test-kinds.ts";
import { hasFault, isRequest, type Observed, type ObservedRequest, overlaps, type RequestOrRestart } from "./observed.ts";
import type { RuleName } from "./verdict-rules.ts";

/** A difference that a correct app may have too, with the rule that says so. */
export type Tolerated = Difference & {
  readonly rule: Extract<
    RuleName,
    "possible-id" | "call-after-fault" | "compensated-call" | "outbox-attempts" | "left-by-refusal"
  >;
};

export interface Mismatch {
  /** Those in the outcome of a write come first. Empty if the serial execution explains the observed one. */
  readonly differences: readonly Difference[];
  /** They are reported, and do not fail. */
  readonly tolerated: readonly Tolerated[];
  /** How many steps of the ordering it took to show; undefined if it showed only afterwards. */
  readonly steps: number | undefined;
}

export function mismatchOf(
  observed: Observed,
  order: readonly RequestOrRestart[],
  serial: Execution,
  comparer: Comparer,
  settings: Settings,
): Mismatch {
  const outcomes = order.map((step) =>
    isRequest(step) ? differencesOfOutcome(observed, step, serial).filter((one) => !comparer.isListedAsIgnored(one)) : [],
  );
  const first = outcomes.findIndex(({ length }) => length > 0);
  const calls = new Map([...observed.requests, ...observed.last].map(({ id, call }) => [id, call]));
  const mayHaveGaps = observed.requests.some(({ category, response }) => category !== "read" && !isSuccess(response));
  const { differences: left, doubts } = comparer.compare(observed.execution, serial, calls, mayHaveGaps);
  const ruleFor = toleranceOf(observed, serial, left, settings);
  return {
    differences: [...(outcomes[first] ?? []), ...left.filter((one) => ruleFor(one) === undefined)],
    tolerated: [
      ...doubts.map((one): Tolerated => ({ ...one, rule: "possible-id" })),
      ...left.flatMap((one) => {
        const rule = ruleFor(one);
        return rule === undefined ? [] : [{ ...one, rule }];
      }),
    ],
    steps: first < 0 ? undefined : first + 1,
  };
}

/** Before settling only the outcome of a write counts, since the rest of its response may have been read after another request went on. */
function differencesOfOutcome(observed: Observed, observedRequest: ObservedRequest, serial: Execution): Difference[] {
  const { id, call, category, response: found } = observedRequest;
  const expected = responseTo(serial, id);
  const status: Difference[] = [
    { id, source: call.f, kind: "status", field: "", found: found?.status, expected: expected?.status },
  ];
  if (category === "read" || call.job !== undefined) return [];
  if (category === "lost" || (category === "refused" && !isSuccess(expected))) return serial.attempts.has(id) ? [] : status;
  // To delete what another request has just deleted does no harm, and many apps say that they did. Rule: deleted-twice.
  const isDeletedTwice =
    call.f.startsWith("DELETE ") &&
    isSuccess(found) &&
    (expected?.status === 404 || expected?.status === 410) &&
    observed.requests.some((other) => other.call.f.startsWith("DELETE ") && overlaps(observedRequest, other));
  if (isDeletedTwice) return [];
  if (outcomeClassOf(found) !== outcomeClassOf(expected)) return status;
  if (!isSuccess(found)) return [];
  return flagsThatDiffer(found!, expected!)
    .filter((field) => isOutcomeFlag(field, observed, observedRequest, serial))
    .map((field) => {
      const value = (found!.body as Record<string, boolean>)[field];
      return { id, source: call.f, kind: "value", field, found: value, expected: !value };
    });
}

function flagsThatDiffer({ body: found }: ApiResponse, { body: expected }: ApiResponse): string[] {
  if (!isRecord(found) || !isRecord(expected)) return [];
  return Object.keys(found).filter(
    (name) => typeof found[name] === "boolean" && found[name] === !expected[name] && typeof expected[name] === "boolean",
  );
}

/**
 * Whether a boolean in a response says whether the request succeeded, as in `{ ok: false }`, and does not just show the state. The evidence is
 * that the request changed a database in one execution and not in the other, or, without a database, that no final read has the field.
 * Rule: outcome-flag.
 */
function isOutcomeFlag(field: string, { execution, last }: Observed, { id }: ObservedRequest, serial: Execution): boolean {
  const commits = (activity: Activity | undefined): boolean => activity?.steps.some((step) => step.commits) === true;
  if (serial.state?.hasDatabase === true) return commits(execution.activities.get(id)) !== commits(serial.activities.get(id));
  return !last.some(
    ({ call, response }) =>
      call.f !== serial.attempts.get(id)?.input.f &&
      [...scalarsOf(response?.body).keys()].some((path) => path.split(".").at(-1) === field),
  );
}

/** Whether the difference is at most one extra call for each request that a fault interrupted, and all such calls have idempotency keys. */
export function awaitsRetry(observed: Observed, difference: Difference): boolean {
  const table = observed.execution.state?.tables[difference.source];
  if (!hasFault(observed) || table === undefined || difference.kind !== "length" || difference.field !== "") return false;
  const extra = difference.found - difference.expected;
  const interrupted = observed.requests.filter(({ category }) => category === "lost");
  // A request that was retried has had its chance.
  const open = interrupted.filter(
    (one) => !observed.requests.some((other) => isSuccess(other.response) && isRepetition(one.call, other.call)),
  );
  return extra > 0 && extra <= open.length && table.idempotencyKeys?.length === table.rows.length;
}

/** The exceptions from "what is left behind must be the same". None applies to a response. */
function toleranceOf(
  observed: Observed,
  serial: Execution,
  differences: readonly Difference[],
  settings: Settings,
): (difference: Difference) => Tolerated["rule"] | undefined {
  const isAddedRow = (one: Difference): boolean => one.kind === "length" && one.field === "" && one.found > one.expected;
  // A request that only a conflict makes the app refuse has no serial counterpart that would show what such a refusal leaves.
  const refused = observed.requests.filter(({ id, category }) => category === "refused" && !serial.attempts.has(id));
  const writtenByRefused = new Set(
    refused.flatMap(
      ({ id }) => observed.execution.activities.get(id)?.steps.flatMap(({ commits, writes }) => (commits ? writes : [])) ?? [],
    ),
  );
  // A call to an endpoint that no serial execution calls undoes the others, as a refund does.
  const isCompensated =
    differences.some((one) => one.store === "call" && isAddedRow(one) && one.expected === 0) &&
    observed.requests.some(({ category, response }) => category !== "read" && !isSuccess(response));
  return (one) => {
    if (one.store === undefined) return undefined;
    if (one.store === "call") {
      if (hasFault(observed) && settings["side-effects"] !== "exactly-once") return "call-after-fault";
      // The test of retries checks that the key stays the same.
      if (isEnabled(settings, "retries") && awaitsRetry(observed, one)) return "call-after-fault";
      return isCompensated && differences.filter(({ store }) => store === "call").length > 1 ? "compensated-call" : undefined;
    }
    if (hasFault(observed) && isTraceOfRetry(one, observed.execution)) return "outbox-attempts";
    return writtenByRefused.has(one.source) && (one.store === "command" || isAddedRow(one)) ? "left-by-refusal" : undefined;
  };
}

/** A poller that was interrupted takes its row again, which leaves a higher count of attempts or the text of an error in its outbox. */
function isTraceOfRetry({ kind, source, found, expected }: Difference, { state }: Execution): boolean {
  if (kind !== "value" || state?.outboxes?.includes(source) !== true) return false;
  if (expected === null) return typeof found === "string";
  // Without a fault there is one attempt and no failure. Any other number may be a version, but not an amount that was added twice.
  return (
    Number.isInteger(found) && (expected === 0 || expected === 1 ? Number(found) > expected : found === Number(expected) + 1)
  );
}
