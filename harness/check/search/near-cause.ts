/** Recognises an invalid verdict that probably comes from an error in the recording, not in the system. */

import { json } from "../../text/data.ts";
import { type FileOperation, initialState, type RecordedHistory } from "../formats/index.ts";
import { checkLinearizable, type LinearizabilityResult } from "../linearizable.ts";
import type { Model } from "../model.ts";
import { earlyReadAdvice, formatOperation } from "../sentences.ts";

const STEPS = 100_000;
/** Added for each operation where a long history must be refuted. */
const STEPS_PER_OPERATION = 10;
/** At most this many operations that did not happen are tried one by one, and fewer in a long history. */
const TRIED = 50;
/** So many operations of a core are looked at, and so many unexplained values of each. Each costs a pass over the history. */
const SUSPECTS = 10;
const VALUES = 10;
const EARLY = 10_000;

/** An invalid history, for the search of its cause. */
interface Invalid {
  readonly history: RecordedHistory;
  readonly model: Model;
  /** One of our models; "" for one of the user's own. */
  readonly modelName: string;
  /** How the user says what the object holds at first, given as JSON: "--initial 0". */
  initially(value: string): string;
  /** See `firstWrites`. */
  readonly written: ReadonlyMap<unknown, FileOperation>;
}

/**
 * A sentence about the likeliest cause, or undefined: all would be explained if an operation had happened that is recorded as
 * not having happened; the response is a value that was written in another type or spelling; the object held something from the start; or
 * a read ended before the write of its value began.
 */
export function findLikelyCause(
  result: LinearizabilityResult<FileOperation>,
  history: RecordedHistory,
  model: Model,
  modelName: string,
  initially: (value: string) => string,
): string | undefined {
  const { culprit, core = [], verdict } = result;
  if (verdict !== "invalid" || culprit === undefined) return undefined;
  const invalid: Invalid = { history, model, modelName, initially, written: firstWrites(culprit, history.operations, model) };
  const suspects = [...new Set([culprit, ...core])].slice(0, SUSPECTS);
  const firstOf = (causeOf: typeof explainByLostWrite): string | undefined => {
    for (const suspect of suspects) {
      const cause = causeOf(suspect, invalid);
      if (cause !== undefined) return cause;
    }
    return undefined;
  };
  return (
    firstOf(explainByLostWrite) ??
    firstOf(explainBySpelling) ??
    explainByLostEffect(culprit, invalid) ??
    // Each try checks all before the suspect.
    firstOf((suspect) =>
      suspect === culprit || isEarly(suspect, history) ? explainByInitialValue(suspect, invalid) : undefined,
    ) ??
    explainByBooleanTokens(invalid) ??
    firstOf(explainByLaterWrite)
  );
}

/** Whether an operation is invoked among the first of a history. */
function isEarly({ invoked }: FileOperation, { operations }: RecordedHistory): boolean {
  return invoked <= (operations[EARLY]?.invoked ?? Infinity);
}

/** The operations on the same object up to the return of one, where those that had not returned by then are open. */
function beforeReturn(suspect: FileOperation, operations: readonly FileOperation[], model: Model): readonly FileOperation[] {
  const part = model.partition?.(suspect.input);
  return operations.flatMap((one) => {
    if (one.invoked > suspect.returned || model.partition?.(one.input) !== part) return [];
    return one.returned <= suspect.returned ? [one] : [open(one)];
  });
}

function open(operation: FileOperation): FileOperation {
  return { ...operation, outcome: "info", output: undefined, returned: Infinity };
}

function verdictOf(operations: readonly FileOperation[], model: Model, steps = STEPS): LinearizabilityResult["verdict"] {
  try {
    return checkLinearizable(operations, model, { steps }).verdict;
  } catch {
    return "unknown"; // a model of the user's own need not understand what is tried here
  }
}

const isExplained = (operations: readonly FileOperation[], model: Model): boolean => verdictOf(operations, model) === "valid";

/** Adds operations that did not happen as ones that may have. Their processes went on, so each gets one of its own. */
function withPossible(operations: readonly FileOperation[], lost: readonly FileOperation[]): readonly FileOperation[] {
  return [...operations, ...lost.map((one, i) => ({ ...open(one), process: -1 - i }))].sort((a, b) => a.invoked - b.invoked);
}

/** The operations on the same object, invoked before one returned, that are recorded as not having happened. */
function lostBefore(suspect: FileOperation, { history, model }: Invalid): readonly FileOperation[] {
  const part = model.partition?.(suspect.input);
  return [...history.failed, ...history.refused].filter(
    (one) => one.invoked < suspect.returned && model.partition?.(one.input) === part,
  );
}

function lostSentence(lost: FileOperation, { history, model }: Invalid, needsOthers = false): string {
  const others = needsOthers ? " together with other operations that did not happen" : "";
  const what = `${formatOperation(lost, model)} would explain that result${others}, but`;
  return history.failed.includes(lost)
    ? `${what} it is recorded as failed: it did not happen. After a timeout or a lost connection, record "info" instead.`
    : `${what} it returned false: it did not happen.`;
}

/**
 * The response shows a value that only an operation wrote that did not happen. That is no evidence if the response is also wrong with that
 * operation, as when a sum equals a failed addition by chance.
 */
function explainByLostWrite(suspect: FileOperation, invalid: Invalid): string | undefined {
  const values = unwritten(suspect, invalid);
  if (values.length === 0) return undefined;
  const { history, model } = invalid;
  const lost = lostBefore(suspect, invalid).filter((one) => model.readOnly?.(one.input) !== true);
  const writers = firstWrites(suspect, lost, model);
  const [writer] = values.flatMap((value) => writers.get(value) ?? []);
  if (writer === undefined) return undefined;
  const before = beforeReturn(suspect, history.operations, model);
  const verdictWith = (added: readonly FileOperation[]) =>
    verdictOf(withPossible(before, added), model, STEPS + STEPS_PER_OPERATION * before.length);
  if (verdictWith([writer]) !== "invalid") return lostSentence(writer, invalid);
  const others = lost.filter((one) => one !== writer);
  const isNeeded = others.length > 0 && verdictWith(lost) === "valid" && verdictWith(others) !== "valid";
  return isNeeded ? lostSentence(writer, invalid, true) : undefined;
}

/**
 * An order explains all responses up to this one if an operation took effect that did not happen. That is no evidence if another operation
 * wrote the same value, since a stale read or a repeated write explains the response as well.
 */
function explainByLostEffect(suspect: FileOperation, invalid: Invalid): string | undefined {
  const { history, model } = invalid;
  const isWritten = (value: unknown): boolean => (invalid.written.get(value)?.invoked ?? Infinity) < suspect.returned;
  const lost = lostBefore(suspect, invalid).filter(
    (one) => model.readOnly?.(one.input) !== true && !writtenBy(one).some(isWritten),
  );
  if (lost.length === 0) return undefined;
  const before = beforeReturn(suspect, history.operations, model);
  const tried = lost.slice(-Math.ceil(TRIED / Math.max(1, before.length / 1000)));
  const found = tried.findLast((one) => isExplained(withPossible(before, [one]), model));
  return found && lostSentence(found, invalid);
}

/** For each value, the operation on the same object as `near` that was invoked first of those that write it. */
function firstWrites(
  near: FileOperation,
  operations: readonly FileOperation[],
  model: Model,
): ReadonlyMap<unknown, FileOperation> {
  const part = model.partition?.(near.input);
  const first = new Map<unknown, FileOperation>();
  for (const one of operations) {
    if (model.partition?.(one.input) !== part) continue;
    for (const value of writtenBy(one)) if (one.invoked < (first.get(value)?.invoked ?? Infinity)) first.set(value, one);
  }
  return first;
}

/** The values in a response that nothing wrote before it returned. */
function unwritten(suspect: FileOperation, { written }: Invalid): readonly unknown[] {
  return seenBy(suspect).filter((value) => (written.get(value)?.invoked ?? Infinity) >= suspect.returned);
}

/**
 * The response shows a value whose first write began only after the response had arrived. That is no evidence if some of the earlier
 * operations give the same response, as with a stale read of the initial value or of a sum.
 */
function explainByLaterWrite(suspect: FileOperation, invalid: Invalid): string | undefined {
  const { history, model, written } = invalid;
  const failed = firstWrites(suspect, [...history.failed, ...history.refused], model);
  const [writer] = unwritten(suspect, invalid).flatMap((value) => written.get(value) ?? failed.get(value) ?? []);
  if (writer === undefined || writer.invoked < suspect.returned) return undefined;
  // A process can have only one open operation.
  const optional = beforeReturn(suspect, history.operations, model).map((one, process) => ({
    ...(one === suspect ? one : open(one)),
    process,
  }));
  if (isExplained(optional, model)) return undefined;
  return `${formatOperation(suspect, model)} ended before ${formatOperation(writer, model)} began. ${earlyReadAdvice}`;
}

/** The response shows a value that was written in another type or spelling. */
function explainBySpelling(suspect: FileOperation, invalid: Invalid): string | undefined {
  for (const value of unwritten(suspect, invalid).slice(0, VALUES)) {
    for (const [other, { invoked }] of invalid.written) {
      const difference = invoked < suspect.returned ? differenceOf(value, other) : undefined;
      if (difference === undefined) continue;
      const [response, what] = [json(value), json(other)];
      return `${formatOperation(suspect, invalid.model)} returned ${response}, but the value written was ${what}: ${difference}`;
    }
  }
  return undefined;
}

/** What distinguishes two values that look alike. */
function differenceOf(value: unknown, other: unknown): string | undefined {
  if (typeof value !== typeof other)
    return isOneNumber(value, other) || String(value) === String(other)
      ? `one is a ${typeof value}, the other a ${typeof other}. Record both in one type.`
      : undefined;
  if (typeof value !== "string" || typeof other !== "string") return undefined;
  if (value.normalize() === other.normalize()) return "the same letters in two Unicode forms. Normalize both (NFC).";
  if (collapseSpaces(value) === collapseSpaces(other)) return "they differ in white space only.";
  return value.toLowerCase() === other.toLowerCase() ? "they differ only in letter case." : undefined;
}

/** 1, "1" and "01" */
function isOneNumber(value: unknown, other: unknown): boolean {
  const isNumeral = (one: unknown): boolean => typeof one === "number" || (typeof one === "string" && /^-?\d/.test(one));
  return isNumeral(value) && isNumeral(other) && Number(value) === Number(other);
}

function collapseSpaces(text: string): string {
  return text.trim().replace(/\s+/g, " ");
}

/** The initial value that explains all responses up to this one. */
function explainByInitialValue(suspect: FileOperation, invalid: Invalid): string | undefined {
  const { history, model, modelName, initially } = invalid;
  const candidates = initialCandidates(suspect, invalid);
  const before = candidates.length === 0 ? [] : beforeReturn(suspect, history.operations, model);
  for (const candidate of candidates) {
    const text = json(candidate);
    const first = text === undefined ? undefined : initialState(modelName, text);
    if (first === undefined || "expected" in first || !isExplained(before, { ...model, init: first.state })) continue;
    return modelName === "mutex" || modelName === "lock"
      ? `If it was held from the start, add ${initially(text!)}.`
      : `Nothing wrote ${text} before that. If the object held it from the start, add ${initially(text!)}.`;
  }
  return undefined;
}

function initialCandidates(suspect: FileOperation, invalid: Invalid): readonly unknown[] {
  if (invalid.modelName === "mutex") return ["locked"];
  if (invalid.modelName === "lock") return [(suspect.input as { readonly owner: unknown }).owner];
  const [value] = unwritten(suspect, invalid);
  return value === undefined ? [] : [suspect.output, value, [value]];
}

/** Fencing tokens that are all 0 or 1, where these may mean no and yes. */
function explainByBooleanTokens({ history, modelName }: Invalid): string | undefined {
  const tokens = history.operations.map(({ output }) => output).filter((output) => typeof output === "number");
  if (modelName !== "lock" || tokens.length === 0 || tokens.some((token) => token > 1)) return undefined;
  return "A number returned by an acquire is its fencing token, and each must be greater than the last. If 0 and 1 mean no and yes here, record false and true.";
}

interface Fields {
  readonly f?: string;
  readonly value?: unknown;
  readonly to?: unknown;
}

/** The values that an operation puts in. */
function writtenBy({ input }: FileOperation): readonly unknown[] {
  const { f, value, to } = (typeof input === "object" && input !== null ? input : {}) as Fields;
  if (f === "cas") return [to];
  if (f === "txn" && Array.isArray(value))
    return (value as readonly (readonly unknown[])[]).flatMap(([kind, , one]) => (kind === "read" ? [] : [one]));
  return f === "contains" || f === "remove" || value === undefined || value === null ? [] : [value];
}

/** The values that a response shows to have been there. */
function seenBy({ input, output, outcome }: FileOperation): readonly unknown[] {
  if (outcome !== "ok") return [];
  const { f, value } = (typeof input === "object" && input !== null ? input : {}) as Fields & { readonly from?: unknown };
  if (f === "cas") return output === true ? [(input as { readonly from: unknown }).from] : [];
  if (f === "contains") return output === true ? [value] : [];
  if (f === "txn" && Array.isArray(output))
    return (output as readonly (readonly unknown[])[]).flatMap(([kind, , one]) =>
      kind === "read" && one !== null ? [one].flat() : [],
    );
  if (Array.isArray(output)) return output;
  return output === null || typeof output === "boolean" || output === undefined ? [] : [output];
}
