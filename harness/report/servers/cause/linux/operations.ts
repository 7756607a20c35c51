/** The operations that a server's story can have besides those of the finding: maintenance, the beginning of a stall, and the rest of a small plan. */

import { isFinalRequest } from "../../../../check/final-requests.ts";
import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { eventWords, type OperationWords } from "../../../words/events.ts";
import { cut, formatData, wordsOf } from "../../../words/text.ts";
import { type Clue, stepAt } from "./clue.ts";
import { endOf, type Focus, nearness, numbersIn } from "./focus.ts";
import { responseTo, servedText } from "./responses.ts";
import { maxListed, writersOf } from "./values.ts";

const maxPreceding = 3;
const longest = 95;

/** One step: at its response if it has one before the violation, and otherwise at its request. */
function clueOf(run: TracedRun, words: OperationWords, operation: RecordedOperation, remark = ""): Clue[] {
  const own = run.trace.filter((record) => (record.kind === "invoke" || record.kind === "return") && record.op === operation.id);
  const [begin, end] = own.filter(({ atUs }) => atUs <= run.violation!.atUs);
  // A client may send its next request at the instant of the wrong response.
  if (begin === undefined || (end === undefined && begin.atUs === run.violation!.atUs)) return [];
  const clueAt = (record: typeof begin, text: string, served = ""): Clue[] => [
    {
      word: operation.input.f,
      source: operation.id,
      step: stepAt(record, `${cut(text, longest)}${served}${remark}`, "operation"),
    },
  ];
  if (end?.kind !== "return") return clueAt(begin, eventWords(begin, words).text);
  if (end.outcome === "info") return clueAt(begin, `${eventWords(begin, words).text} ${words.outcome(end)}`);
  return clueAt(end, eventWords(end, words).text, servedText(run, operation, false));
}

/** The most telling first. No checker names maintenance, but it often prepares a failure. One that was refused has changed nothing. */
export function rankMaintenance(run: TracedRun, words: OperationWords, focus: Focus): Clue[] {
  const begun = (run.maintenance ?? []).filter(({ outcome, invokedAtUs }) => outcome !== "fail" && invokedAtUs <= focus.toUs);
  const crashes = run.trace.filter(({ kind }) => kind === "crash");
  const scoreOf = (one: RecordedOperation): number => {
    const endUs = Math.min(endOf(one), focus.toUs);
    const hasNumber = numbersIn(JSON.stringify(one.output ?? "")).some((number) => focus.numbers.has(number));
    const isInterrupted = crashes.some(({ atUs }) => one.invokedAtUs <= atUs && atUs <= endUs);
    return (
      4 * Number(hasNumber) +
      2 * Number(endUs >= focus.fromUs) +
      Number(isInterrupted) / 2 +
      Number(focus.nodes.has(responseTo(run, one)?.node ?? "")) / 4 +
      nearness(focus, one.invokedAtUs, endUs)
    );
  };
  // Each further one of a kind says less.
  const scored = [...Map.groupBy(begun, ({ input }) => input.f).values()].flatMap((ofKind) =>
    ofKind
      .map((one) => ({ one, score: scoreOf(one) }))
      .sort((a, b) => b.score - a.score)
      .map(({ one, score }, i) => ({ one, score: score - i / 2 })),
  );
  return scored.sort((a, b) => b.score - a.score).flatMap(({ one }) => clueOf(run, words, one));
}

/** The requests of those operations of the finding during which one of these events happened, or another of them ended. */
export function requestSteps(
  run: TracedRun,
  words: OperationWords,
  { moments }: Focus,
  events: readonly CauseStep[],
): CauseStep[] {
  const times = [...events.map(({ atUs }) => atUs), ...moments.map(({ toUs }) => toUs)];
  return moments.flatMap(({ fromUs, toUs, operation }) => {
    if (!times.some((atUs) => fromUs < atUs && atUs < toUs)) return [];
    // No other step has the outcome of an operation with which a stall began.
    if (operation !== undefined && operation.outcome !== "ok" && run.violation!.check === "liveness")
      return clueOf(run, words, operation).map(({ step }) => step);
    const request = run.trace.find((record) => record.kind === "invoke" && record.op === operation?.id);
    return request === undefined ? [] : [stepAt(request, cut(eventWords(request, words).text, longest), "operation")];
  });
}

/** For a shrunk plan: its other operations up to the violation. Those that share the most words with the finding's, such as a key, come first. */
export function rankOtherOperations(run: TracedRun, words: OperationWords, focus: Focus): Clue[] {
  const named = focus.moments.flatMap(({ operation }) => operation ?? []);
  const namedWords = wordsOf(named.map(({ id }) => words.asked(id)).join(" "));
  const scoreOf = (one: RecordedOperation): number =>
    [...wordsOf(words.asked(one.id))].filter((word) => namedWords.has(word)).length +
    4 * nearness(focus, one.invokedAtUs, Math.min(endOf(one), focus.toUs));
  const planned = new Set(run.plan.operations.map(({ id }) => id));
  // The final reads may share one result among them, as those that drain a queue do.
  const complementsFinalRead = ({ input, outcome, output }: RecordedOperation): boolean =>
    outcome === "ok" &&
    named.some(
      (one) =>
        !planned.has(one.id) && one.outcome === "ok" && one.input.f === input.f && formatData(one.output) !== formatData(output),
    );
  return run.history
    .filter((one) => (planned.has(one.id) || complementsFinalRead(one)) && !named.includes(one))
    .sort((a, b) => scoreOf(b) - scoreOf(a))
    .flatMap((one) => clueOf(run, words, one));
}

/** What a wrong response should have reflected: the operations of other kinds on its key that began before it, the latest first. */
export function rankPrecedingOperations(run: TracedRun, words: OperationWords, wrong: RecordedOperation): Clue[] {
  const { f, key } = wrong.input;
  return run.history
    .filter(({ input, outcome }) => input.f !== f && input["key"] === key && outcome !== "fail")
    .filter(({ invokedAtUs }) => invokedAtUs < wrong.returnedAtUs)
    .slice(-maxPreceding)
    .reverse()
    .flatMap((one) => clueOf(run, words, one));
}

/** The last success before a stall, and the first operation that ended with each error after that. */
export function rankStallOperations(run: TracedRun, words: OperationWords, { moments }: Focus): Clue[] {
  const onset = moments.flatMap(({ operation }) => operation ?? []);
  const success = onset.find(({ outcome }) => outcome === "ok");
  const failures = run.history.filter(
    ({ client, outcome, invokedAtUs }) =>
      outcome !== "ok" && onset.some((one) => one !== success && one.client === client && one.invokedAtUs <= invokedAtUs),
  );
  const firsts = [...Map.groupBy(failures, ({ reason = "" }) => reason.replace(/\d+/g, "")).values()].map(([first]) => first!);
  return [
    ...(success === undefined ? [] : clueOf(run, words, success, "; the clients that wait have no later success")),
    ...firsts.flatMap((one) => clueOf(run, words, one)),
  ];
}

/** The writes of the values that these steps show, as far as they are not among them. */
export function missingWrites(run: TracedRun, words: OperationWords, steps: readonly CauseStep[]): CauseStep[] {
  const records = steps.filter(({ weight }) => weight === "operation").map(({ n }) => run.trace[n - 1]!);
  const idsOf = (kinds: readonly string[]): Set<string> =>
    new Set(records.flatMap((record) => (kinds.includes(record.kind) && "op" in record ? record.op : [])));
  const [shown, returned] = [idsOf(["invoke", "return"]), idsOf(["return"])];
  const readers = run.history.filter(({ id }) => returned.has(id)).reverse();
  const writes = writersOf(run, readers)
    .filter(({ id }) => !shown.has(id))
    .slice(0, maxListed)
    .sort((a, b) => a.invokedAtUs - b.invokedAtUs);
  // Final requests that end with the same error share one step.
  const alike = Map.groupBy(writes, ({ id, client, input, outcome, reason }) =>
    outcome !== "ok" && isFinalRequest({ id }) ? JSON.stringify([client, input.f, input["key"], outcome, reason]) : id,
  );
  return [...alike.values()].flatMap(([first, ...later]) => {
    const values = later.map(({ input }) => formatData(input["value"])).join(", ");
    return clueOf(run, words, first!, later.length === 0 ? "" : `; later the same for ${values}`).map(({ step }) => step);
  });
}
