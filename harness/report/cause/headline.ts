/** What went wrong, in one sentence about the clients and nodes of this run. */

import { observedChecks } from "../../observations/codes/index.ts";
import { evidenceOf } from "../../run/evidence.ts";
import type { RecordedOperation, TracedRun } from "../../run/run.ts";
import { isOfApp } from "../../run/run.ts";
import { describeFailedTakeover } from "../../run/servers/search-figures.ts";
import type { NodeResponse } from "../../sim/contract/client-context.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { listWords } from "../../text/lists.ts";
import type { Words } from "../reporter.ts";
import { type OperationWords, operationWords, type ResultWords } from "../words/operations.ts";
import { count, formatData, formatRoughDuration, visible } from "../words/text.ts";
import { lastingFaults, withLastingFaults } from "./lasting-faults.ts";
import { isSearchFault } from "./unnamed.ts";

export interface Headline {
  readonly sentence: string;
  /** Operations that the sentence is about. */
  readonly operations: readonly RecordedOperation[];
  /** The one whose response is wrong. */
  readonly culprit?: RecordedOperation;
  /** The sentence with a reason that was found elsewhere, in place of the operations before the culprit. */
  because?(reason: string | undefined): string;
}

const maxNamed = 4;

/** Undefined when nothing was violated. An invariant's own sentence names its nodes and values already. */
export function headline(run: TracedRun, words: Words): Headline | undefined {
  const { violation } = run;
  if (violation === undefined) return undefined;
  const own = { sentence: withLastingFaults(run, visible(violation.sentence)), operations: [] };
  if (violation.check === "liveness")
    return (
      noResponseHeadline(run, words) ??
      (run.story !== "servers" ? own : { ...own, operations: evidenceOf(violation, run).operations })
    );
  if (observedChecks.includes(violation.check) && violation.data?.["operation"] !== undefined)
    return { ...own, operations: evidenceOf(violation, run).operations };
  const evidence = run.judgements?.find(({ check }) => check === violation.check)?.evidence;
  if (evidence === undefined) return own;
  const core = evidence.core.map((place) => run.history[place]!);
  // Without a culprit the checker's own sentence says best how the operations go together.
  if (evidence.culprit === undefined) return { ...own, operations: core };
  const culprit = run.history[evidence.culprit]!;
  // So it does where no model has judged.
  if (evidence.model === undefined && isOfApp(run)) return { ...own, operations: [...new Set([culprit, ...core])], culprit };
  const phrase = phrases(operationWords(run, words));
  const expected = isOfApp(run) ? expectedText(operationWords(run, words), culprit, evidence.expected) : undefined;
  const server = culprit.sentTo === undefined ? "" : ` on ${culprit.sentTo}`;
  const said = `${phrase(culprit, "did")}${server}${expected === undefined ? "" : `, and should have returned ${expected}`}`;
  const { sentence, operations } = contradictionHeadline(run, words, culprit, core, said, expected !== undefined);
  return { sentence, operations, culprit, because: (reason) => (reason === undefined ? sentence : `${said}: ${reason}.`) };
}

/** "4", "3 or 4". Undefined if the responses are not known, or too many to be listed. */
function expectedText(
  operations: ResultWords,
  culprit: RecordedOperation,
  responses: readonly unknown[] = [],
): string | undefined {
  const texts = [...new Set(responses.map((output) => quoted(responseText(operations, { ...culprit, output }))))];
  if (texts.length === 0 || texts.length > maxNamed) return undefined;
  return texts.length === 1 ? texts[0] : `${texts.slice(0, -1).join(", ")} or ${texts.at(-1)}`;
}

const quoted = (response: string): string => (/ /.test(response) && !/^["[{]/.test(response) ? `"${response}"` : response);

const responseText = (operations: ResultWords, { id, outcome, output }: RecordedOperation): string =>
  operations.result({ op: id, outcome, output });

/** `said`: what the culprit returned. `hasExpected`: it says what was expected too, so that the rest gives the reason. */
function contradictionHeadline(
  run: TracedRun,
  words: Words,
  culprit: RecordedOperation,
  core: readonly RecordedOperation[],
  said: string,
  hasExpected: boolean,
): Headline {
  const phrase = phrases(operationWords(run, words));
  const others = core.filter((operation) => operation !== culprit).sort((a, b) => a.returned - b.returned);
  const before = others.filter(({ returned }) => returned < culprit.invoked);
  const beside = others.filter((operation) => !before.includes(operation));
  const earlier = mergeEqualPhrases(before, phrase);
  const pending = beside.filter(({ infoAt, returned }) => (infoAt ?? returned) > culprit.returned);
  const ended = mergeEqualPhrases(
    beside.filter((operation) => !pending.includes(operation)),
    phrase,
  );
  const clauses = [
    ...(earlier.length === 0 ? [] : [`${describeGap(culprit, before, earlier.length)} ${joinPhrases(earlier)}`]),
    ...(ended.length === 0 ? [] : [`at the same time ${joinPhrases(ended)}`]),
    ...(pending.length === 0 ? [] : [describePending(pending, phrase)]),
  ];
  const done = run.history.filter(
    (operation) =>
      operation.outcome === "ok" &&
      operation.returned < culprit.invoked &&
      words.model?.partition?.(operation.input) === words.model?.partition?.(culprit.input) &&
      words.model?.readOnly?.(operation.input, operation.output) !== true,
  );
  if (clauses.length > 0) {
    // The checker keeps only the operations that prove the contradiction, and these need not add up to the expected response.
    const unlisted = done.filter((operation) => !others.includes(operation)).length;
    const isPartial = run.story === "servers" && hasExpected && earlier.length > 1 && unlisted > 0;
    const rest = isPartial ? ` At least ${count(unlisted, "other operation")} had also been acknowledged.` : "";
    return {
      sentence: `${said}${hasExpected ? ":" : ", although"} ${clauses.join("; ")}.${rest}`,
      operations: [culprit, ...others],
    };
  }
  // The response is wrong on its own. The writes completed before it show what it should have been.
  const twice = describeDuplicate(run.history, culprit);
  if (twice !== undefined) return { sentence: `${said}: ${twice}.`, operations: [culprit, ...done.slice(-maxNamed)] };
  const last = mergeEqualPhrases(done.slice(-maxNamed), phrase);
  const until =
    last.length === 0 ? (hasExpected ? "" : ", which no earlier operation explains") : `; before that, ${last.join(", then ")}`;
  return { sentence: `${said}${until}.`, operations: [culprit, ...done.slice(-maxNamed)] };
}

/**
 * Describes a value that a returned list contains more often than it was written: "it holds 7 twice, which was asked
 * for once".
 */
export function describeDuplicate(history: readonly RecordedOperation[], { output }: RecordedOperation): string | undefined {
  if (!Array.isArray(output)) return undefined;
  const texts = output.map((item) => formatData(item));
  const timesOf = (text: string, among: readonly string[]): number => among.filter((other) => other === text).length;
  const written = history.flatMap(({ input }) =>
    Object.entries(input).flatMap(([key, item]) => (key === "f" ? [] : [formatData(item)])),
  );
  const found = texts.find((text) => {
    const asked = timesOf(text, written);
    return asked > 0 && timesOf(text, texts) > asked;
  });
  if (found === undefined) return undefined;
  const [occurrences, asked] = [timesOf(found, texts), timesOf(found, written)];
  return `it holds ${visible(found)} ${formatTimes(occurrences)}, but that value was submitted ${formatTimes(asked)}`;
}

/** "10 ms earlier", where one moment is meant. Without "that," the reader takes "just before" for the beginning of a clause. */
function describeGap(culprit: RecordedOperation, before: readonly RecordedOperation[], groups: number): string {
  const gapUs = culprit.invokedAtUs - before.at(-1)!.returnedAtUs;
  if (groups > 1 || !Number.isFinite(gapUs)) return "earlier";
  return gapUs === 0 ? "just before that," : `${formatRoughDuration(gapUs)} earlier`;
}

function formatTimes(times: number): string {
  return ["never", "once", "twice", "three times"][times] ?? `${times} times`;
}

/** Describes earlier operations, merging equal phrases: `two operations "add 1" of c1 had been acknowledged`. */
function mergeEqualPhrases(operations: readonly RecordedOperation[], phrase: Phrase): string[] {
  const equal = Map.groupBy(operations, (operation) => phrase(operation, "had"));
  return [...equal.values()].map((all) => phrase(all[0]!, "had", all.length));
}

/** Describes the operations that had not ended when the wrong response arrived. */
function describePending(operations: readonly RecordedOperation[], phrase: Phrase): string {
  const named = operations.slice(0, maxNamed).map((operation) => phrase(operation, "pending"));
  const left = operations.length - named.length;
  const listed = listWords(left > 0 ? [...named, count(left, "other operation")] : named);
  return `${listed} ${operations.length === 1 ? "was" : "were"} still in progress`;
}

/** Lists the last phrases, which explain most, and counts the rest. */
function joinPhrases(phrases: readonly string[]): string {
  const left = phrases.length - maxNamed;
  return `${left > 0 ? `${left} other operations had ended, then ` : ""}${phrases.slice(-maxNamed).join(", then ")}`;
}

type Tense = "did" | "had" | "pending";
/** Describes the outcome of an operation, or of `times` equal ones. */
type Phrase = (operation: RecordedOperation, tense: Tense, times?: number) => string;

/** "c1's read x returned null", "c2's write x = 17 had been acknowledged", "c3's read x (which later returned 17)" */
function phrases(operations: OperationWords & ResultWords): Phrase {
  return (operation, tense, times = 1) => {
    const { id, client, outcome } = operation;
    const words = operations.asked(id);
    const asked =
      times === 1
        ? `${client}'s ${isShort(words) ? words : `"${words}"`}`
        : `${times === 2 ? "two" : times} operations "${words}" of ${client}`;
    if (tense === "pending") {
      const later = outcome === "ok" ? responseText(operations, operation) : "ok";
      return later === "ok" ? asked : `${asked} (which later returned ${quoted(later)})`;
    }
    const had = tense === "had" ? "had " : "";
    if (outcome === "info") return `${asked} ${had}ended with an unknown outcome`;
    const response = responseText(operations, operation);
    if (response === "ok") return `${asked} ${tense === "had" ? "had been" : "was"} acknowledged`;
    if (outcome === "fail") return `${asked} ${had}${response}`;
    return `${asked} ${had}returned ${quoted(response)}`;
  };
}

/** Whether the words are short enough to need no quotation marks in a sentence: "read x", "write x = 17". */
function isShort(words: string): boolean {
  return /^\S+(?: \S+(?: = .+)?)?$/.test(words);
}

/** Operations that were open at the end. */
function openOperations({ history }: TracedRun): readonly RecordedOperation[] {
  return history.filter(
    ({ outcome, returnedAtUs, infoAtUs }) =>
      outcome === "info" && returnedAtUs === Number.POSITIVE_INFINITY && infoAtUs === undefined,
  );
}

/** Why clients could expect a response. */
function calmOf(run: TracedRun): string {
  const left = lastingFaults(run);
  if (left !== undefined) return `with ${left}`;
  const hasFault = run.trace.some((record) => (record.kind === "fault" && !isSearchFault(record)) || isUnreliableSend(record));
  if (!hasFault) return "although there was no fault";
  const healUs = run.trace.find(({ kind }) => kind === "heal")?.atUs ?? 0;
  const isUnreliable = run.trace.some((record) => record.atUs > healUs && isUnreliableSend(record));
  return isUnreliable ? "while the network still lost or duplicated some messages" : "although all faults had ended";
}

/** The scenario's `network` loses and duplicates messages without any record of a fault. */
const isUnreliableSend = (record: TraceRecord): boolean =>
  record.kind === "send" && record.why === undefined && (record.fate === "lost" || record.fate === "doubled");

function noResponseHeadline(run: TracedRun, words: Words): Headline | undefined {
  const open = openOperations(run);
  const [first, ...others] = open;
  if (first === undefined) return undefined;
  const clients = [...new Set(open.map(({ client }) => client))];
  const healUs = run.trace.find(({ kind }) => kind === "heal")?.atUs ?? first.invokedAtUs;
  // What was asked before the heal may still have got a response after it.
  const succeeded = run.history.filter(({ client, outcome }) => clients.includes(client) && outcome === "ok");
  const sinceUs = Math.max(healUs, ...succeeded.map(({ returnedAtUs }) => returnedAtUs));
  const last = `"${operationWords(run, words).asked(first.id)}"`;
  const asked =
    others.length === 0 ? `the last request was ${last}` : `${open.length} operations were open, the first being ${last}`;
  const tried = lastError(run, clients, sinceUs);
  const before = tried === undefined ? "" : `; the last error was: ${tried}`;
  const startUs = waitingSince(run, clients, sinceUs);
  const waited = formatRoughDuration(run.violation!.atUs - startUs);
  const missing = describeMissing(run, clients, startUs, tried !== undefined);
  const { data, lostPrimary } = run.violation!;
  const lateStart = data?.["lateStart"] === undefined ? undefined : `But ${data["lateStart"]}`;
  const advice = [lateStart, data?.["advice"]].flatMap((one) => (one === undefined ? [] : ` ${visible(String(one))}.`)).join("");
  const takeover =
    lostPrimary === undefined
      ? ""
      : `${visible(describeFailedTakeover(lostPrimary)).replace(/^./, (first) => first.toUpperCase())}. `;
  return {
    sentence: `${takeover}${clients.join(", ")} got ${missing} for ${waited}, ${calmOf(run)}; ${asked}${before}.${advice}`,
    operations: open,
  };
}

/** A redirect, or a response to a request that its client has given up, ends no operation. So only the trace shows them. */
function describeMissing(run: TracedRun, clients: readonly string[], sinceUs: number, hasError: boolean): string {
  const kinds = run.trace.flatMap((record) =>
    record.kind === "deliver" &&
    record.channel === "answer" &&
    clients.includes(record.node) &&
    record.atUs > sinceUs &&
    record.atUs <= run.violation!.atUs
      ? (record.message as NodeResponse).kind
      : [],
  );
  if (!hasError && kinds.length > 0 && kinds.every((kind) => kind === "redirect")) return "no response other than redirects";
  const isRefused = hasError || kinds.some((kind) => kind !== "ok");
  return `no ${isRefused ? "successful " : ""}response${kinds.includes("ok") ? " in time" : ""}`;
}

/** Clients may be idle for a large part of the time since `sinceUs`, as they are before the last reads. They wait only after that. */
function waitingSince({ history, violation }: TracedRun, clients: readonly string[], sinceUs: number): number {
  const minIdleUs = (violation!.atUs - sinceUs) / 10;
  let [startUs, busyUntilUs] = [sinceUs, sinceUs];
  let hasAsked = false;
  const own = history.filter(({ client }) => clients.includes(client)).sort((a, b) => a.invokedAtUs - b.invokedAtUs);
  for (const { invokedAtUs, infoAtUs, returnedAtUs } of own) {
    // A later pause is the wait before a retry.
    if (!hasAsked && invokedAtUs - busyUntilUs > minIdleUs) startUs = invokedAtUs;
    hasAsked ||= invokedAtUs >= sinceUs;
    busyUntilUs = Math.max(busyUntilUs, infoAtUs ?? returnedAtUs);
  }
  return startUs;
}

const longestError = 120;

/**
 * The error of the last request that failed since `sinceUs`. Timeouts are ignored, because they add nothing to "no
 * response".
 */
function lastError({ history }: TracedRun, clients: readonly string[], sinceUs: number): string | undefined {
  const ended = ({ returnedAtUs, infoAtUs }: RecordedOperation): number => infoAtUs ?? returnedAtUs;
  const failed = history.filter(
    (one) =>
      clients.includes(one.client) &&
      one.reason !== undefined &&
      one.timedOut !== true &&
      Number.isFinite(ended(one)) &&
      ended(one) >= sinceUs,
  );
  const last = failed.sort((a, b) => ended(a) - ended(b)).at(-1);
  if (last === undefined) return undefined;
  const reason = visible(last.reason!.trimEnd()).replace(/\.$/, "");
  return reason.length > longestError ? `${reason.slice(0, longestError)}...` : reason;
}
