/**
 * Decides whether a request spends something that exists once: a single-use credential, or an amount. If two such requests both
 * succeed, the rows may equal those of a serial ordering although a client got more than it should. The evidence is what the request
 * does to the data when it runs by itself, and which values change when that is repeated.
 */

import { unescape as decode } from "node:querystring";
import type { RequestStep, Snapshot } from "../../../check/checkers/instruments.ts";
import { withoutTimes } from "../../../text/volatile.ts";
import type { ApiResponse, Call } from "../call.ts";
import {
  amountOf,
  cellsOf,
  fieldValuesOf,
  isText,
  type RowChange,
  rowChangesOf,
  storedFormsOf,
  valuesOf,
} from "../compare/row-changes.ts";
import { timeOf } from "../compare/rules.ts";
import { differencesOfTables, rowsOnlyIn } from "../compare/tables.ts";
import { strictEquality } from "../compare/values.ts";
import type { RuleName } from "./verdict-rules.ts";

/** One execution of a request without an overlap. */
export interface Effect {
  /** As it was sent, with its references filled in. */
  readonly call: Call;
  readonly response: ApiResponse;
  /** The response that it gets if another request has come first. */
  readonly refusal: ApiResponse;
  /** The responses to the requests before it. */
  readonly earlierResponses: readonly ApiResponse[];
  readonly steps: readonly RequestStep[];
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The same in a repetition with other clocks, sequences and random numbers. */
  readonly repeated: Pick<Effect, "response" | "refusal" | "after">;
}

const writtenBy = ({ steps }: Effect): string[] => [...new Set(steps.flatMap(({ writes }) => writes))];

/**
 * Whether the request lowers a stored number, or changes one by an amount that it sends. Rule: spent-amount.
 * Example: two requests buy the last ticket. Both store `left = 0`, as one alone would, but two tickets are sold.
 */
export function spendsAmount(effect: Effect): boolean {
  // A count that goes down together with a deleted row is right if it does so once.
  if (effect.call.f.startsWith("DELETE ")) return false;
  const [sent, written] = [fieldValuesOf(effect.call).map(amountOf), writtenBy(effect)];
  return differencesOfTables(effect.after, effect.before, () => strictEquality).some((one) => {
    // With `fixedKeys`, what differs is the key of a JSON object, which is an id and no amount.
    if (one.kind !== "value" || one.fixedKeys !== undefined || !written.includes(one.source)) return false;
    const change = amountOf(one.found) - amountOf(one.expected);
    return change < 0 || sent.some((amount) => amount === change);
  });
}

/** An effect, with what the rules below need to know about it. */
interface SpendingEvidence extends Effect {
  /** The existing rows that it changed or deleted. */
  readonly changes: readonly RowChange[];
  readonly uses: readonly Use[];
  /** A number that changes by less than this in the repetition is a duration or a count, and not a generated value. */
  readonly maxDrift: number;
  /** The texts in its body that were not stored before. */
  readonly newInputs: readonly string[];
  /** Whether it overwrote a value in this row with one that it generated, or with the hash of an input. */
  storesSecret(row: RowChange): boolean;
  /** Whether it stored one of `newInputs` in this row. */
  storesInput(row: RowChange): boolean;
}

const spendingRules = [
  ["received-value", receivesGeneratedValue],
  ["replaced-secret", replacesSecret],
  ["redeemed-value", redeemsValue],
] as const satisfies readonly (readonly [RuleName, (evidence: SpendingEvidence) => boolean])[];

/**
 * Whether a rule would apply if every number that changed in the repetition were random. The caller then repeats the request more often.
 * Example: a new PIN was 4711 and then 4850, which is as close as two durations could be.
 */
export const dependsOnDrift = (effect: Effect): boolean => spendingRuleOf(effect, 0) !== undefined;

/** The rule by which the request uses up a credential and gets something for it. Undefined if none applies, as for a log-out. */
export function spendingRuleOf(effect: Effect, maxDrift = usualDrift): RuleName | undefined {
  const { call, before, after, repeated } = effect;
  // Deleting a session twice gives nobody anything. Rule: plain-removal.
  if (call.f.startsWith("DELETE ")) return undefined;
  const changes = writtenBy(effect).flatMap((name) => rowChangesOf(before.tables[name], after.tables[name]));
  const newInputs = fieldValuesOf(call).filter((value) => isText(value) && !isStored(before, value));
  const hashes = newInputs.flatMap((value) => storedFormsOf(value).slice(1));
  const repeatedRows = writtenBy(effect).flatMap((name) => rowsOnlyIn(repeated.after.tables[name], before.tables[name]));
  const repeatedCells = repeatedRows.map(cellsOf);
  const isSecret = ([field, value]: Cell): boolean => {
    const inRepetition = repeatedCells.flatMap((cells) => cells.get(field) ?? []);
    return hashes.includes(value) || (isGenerated(value, inRepetition, maxDrift) && isNew(value, effect, repeatedRows));
  };
  const evidence: SpendingEvidence = {
    ...effect,
    changes,
    uses: usesOf(effect, changes),
    newInputs,
    maxDrift,
    storesSecret: (row) => gainsOf(row).some(isSecret),
    storesInput: (row) => gainsOf(row).some(([, value]) => newInputs.includes(value)),
  };
  return spendingRules.find(([, applies]) => applies(evidence))?.[0];
}

/**
 * Whether only one of two overlapping requests redeemed the value that both sent, and the other was entitled to its session anyway.
 * Example: both send an invitation code and a password. One deletes the invitation, and the other merely logs in with the password.
 * `overlapping`: the steps of each request.
 */
export function skipsRedemption(effect: Effect, overlapping: readonly (readonly RequestStep[])[]): boolean {
  const { call, before, after } = effect;
  const redeemed = writtenBy(effect).filter((name) =>
    usesOf(effect, rowChangesOf(before.tables[name], after.tables[name])).some(({ row }) => row !== undefined),
  );
  const redeems = ({ verb, writes }: RequestStep): boolean =>
    verb !== "SELECT" && verb !== "COMMIT" && writes.some((name) => redeemed.includes(name));
  // A password is recognized as a text that is sent but appears in no row, because only its salted hash is stored.
  const hasSecret = fieldValuesOf(call).some((value) => isText(value) && !isStored(before, value) && !isStored(after, value));
  return hasSecret && overlapping.filter((steps) => steps.some(redeems)).length === 1;
}

/**
 * Whether the client receives a generated value that only one client should have. Rule: received-value.
 * Example: two requests send the same one-time code, and each gets a session token.
 */
function receivesGeneratedValue(evidence: SpendingEvidence): boolean {
  const { refusal, uses } = evidence;
  const sendsCredential = refusal.status === 401 || uses.some(({ isId }) => !isId);
  return newValuesReceived(evidence).some((value) => sendsCredential || isUsableLater(value, evidence));
}

const isSignedToken = (value: string): boolean => /\beyJ[\w-]+\.[\w-]+\./.test(value);

/** The values in the response that the app has generated for this request, apart from request ids and the keys of rows. */
function newValuesReceived(evidence: SpendingEvidence): string[] {
  const { response, refusal, repeated, after, maxDrift } = evidence;
  const cellsIn = (one: ApiResponse): Cell[] => cellListOf(cellsOf(contentsOf(one)));
  const generatedIn = (first: ApiResponse, again: ApiResponse): Cell[] => {
    const others = cellsOf(contentsOf(again));
    return cellsIn(first).filter(([field, value]) => isGenerated(value, others.get(field) ?? [], maxDrift));
  };
  const generated = generatedIn(response, repeated.response).filter(([, value]) =>
    isNew(value, evidence, contentsOf(repeated.response)),
  );
  // A JSON web token is the same in every repetition if it holds no time, or if a test has stopped the clock.
  const signed = cellsIn(response).filter(([, value]) => isSignedToken(value) && isNew(value, evidence));
  // A field that is also generated in a refusal, such as `requestId`, is no reward for success.
  const requestIdFields = new Set(generatedIn(refusal, repeated.refusal).map(([field]) => field));
  return [...generated, ...signed]
    .filter(([field, value]) => !requestIdFields.has(field) && !isKey(after, value))
    .map(([, value]) => value);
}

/** Whether the app could recognize the value in a later request. A voucher code that is stored in a new row counts. A trace id does not. */
function isUsableLater(value: string, evidence: SpendingEvidence): boolean {
  const { before, after, changes, uses } = evidence;
  // A value in the row that the request has changed is that row's new revision, such as an ETag.
  if (changes.some((row) => valuesOf(row.after).includes(value))) return false;
  if (isSignedToken(value) || storedFormsOf(value).some((form) => isStored(after, form))) return true;
  // The value may be stored where no snapshot shows it. That is assumed if the request deletes the row of a token that it sends, as a
  // log-in link does, or if it writes a Redis key that expires.
  const deletesToken = uses.some((use) => use.row?.after === undefined && !isKey(before, use.value));
  return deletesToken || writtenBy(evidence).some((name) => name in before.omitted);
}

/** What a client gets: the body, and the value of each cookie. */
function contentsOf({ body, cookies = [] }: ApiResponse): unknown {
  return { body, cookies: Object.fromEntries(cookies.map((line) => /^([^=]*)=?([^;]*)/.exec(line)!.slice(1))) };
}

/**
 * Whether the request replaces a secret, and proves its right to do so with a value that matches no row. Rule: replaced-secret.
 * Example: two requests send the same signed link to reset a password. Both succeed, and only one of the new passwords works.
 */
function replacesSecret({ newInputs, changes, after, refusal, storesSecret, storesInput }: SpendingEvidence): boolean {
  // Signed tokens and passwords are never stored as they are sent.
  const sendsSecret = newInputs.some((value) => !isStored(after, value));
  if (sendsSecret && changes.some(storesSecret)) return true;
  // The new secret is stored as plain text. It is a secret because a second request, with the old one, gets 401.
  return refusal.status === 401 && changes.some(storesInput);
}

/**
 * Whether the request sends a stored value, uses it up, and gains something in return. Rule: redeemed-value.
 * Example: a request deletes the row of its confirmation token and marks the user as verified. A log-out only deletes the token.
 */
function redeemsValue({ uses, changes, newInputs, response, refusal, storesSecret, storesInput }: SpendingEvidence): boolean {
  const hasGains = (row: RowChange): boolean => gainsOf(row).length > 0;
  return uses.some(({ value, row, isId, isCleared }) => {
    const otherRows = changes.filter((other) => other !== row);
    // Deleting a post by its id may mark its blog as empty, which is no gain. A new password in another row is one.
    if (isId) return otherRows.some((other) => storesSecret(other) || storesInput(other));
    // The token's row is deleted or marked as used, so the gain must be in another row.
    if (!isCleared) return otherRows.some(hasGains);
    // The token was a column, such as `users.reset_token`, so the gain may be in the same row. It may also change no row: a test can
    // set the password that is stored already, and a session can live in a cookie.
    const sendsNewValue = newInputs.some((other) => other !== value);
    const getsCookie = (response.cookies?.length ?? 0) > (refusal.cookies?.length ?? 0);
    return changes.some(hasGains) || sendsNewValue || getsCookie;
  });
}

/** A value that the request sends, and a row that had it and is now deleted or changed. */
interface Use {
  readonly value: string;
  /** Undefined for a Redis key that expires, which is in no snapshot. */
  readonly row?: RowChange;
  /** The value only identifies the row, as the 7 in `POST /orders/7/cancel` does, and is no credential. */
  readonly isId: boolean;
  /** The row remains, without the value. */
  readonly isCleared: boolean;
}

function usesOf({ call, steps, before, after }: Effect, changes: readonly RowChange[]): Use[] {
  const [path = "", query = ""] = call.url.split("?");
  const inPath = path.split("/").filter((part) => !call.f.split("/").includes(part));
  const inFields = [...fieldValuesOf(call), ...new URLSearchParams(query).values()];
  const sent = [...inPath.map((part) => decode(part)), ...inFields].filter((value) => !/^(?:|true|false)$/.test(value));
  return [...new Set(sent)].flatMap((value): Use[] => {
    const forms = storedFormsOf(value);
    // Example: `GETDEL reset:<token>`. The text of a command has only the start of a long value.
    const deletesKey = ({ verb, text, writes }: RequestStep): boolean =>
      /^(?:DEL|GETDEL|UNLINK)$/.test(verb) &&
      writes.some((name) => name in before.omitted) &&
      forms.some((form) => text.includes(form.slice(0, 16)));
    const uses = changes.flatMap((row): Use[] => {
      const [field, held] = [...row.before].find(([, all]) => all.some((one) => forms.includes(one))) ?? [];
      if (field === undefined) return [];
      // A value is not used up if the request replaces it by another that it sends (a rename), or adds a suffix (a soft delete).
      const remains = row.after?.get(field)?.some((one) => sent.includes(one) || forms.some((form) => one.includes(form)));
      const isCleared = row.after !== undefined && remains !== true;
      const identifiesRow = isKey(before, value) || (!isCleared && !inFields.includes(value));
      // A value that is stored only as a hash is a credential, even where it identifies the row.
      return [{ value, row, isCleared, isId: held!.includes(value) && identifiesRow }];
    });
    return steps.some(deletesKey) && !isStored(before, value) && !isStored(after, value)
      ? [{ value, isId: false, isCleared: false }]
      : uses;
  });
}

type Cell = readonly [field: string, value: string];

const cellListOf = (cells: RowChange["after"]): Cell[] =>
  [...(cells ?? [])].flatMap(([field, all]) => all.map((value): Cell => [field, value]));

/** The values that fill an empty column or replace a text. A counter or a time of modification that moves on is no gain. */
function gainsOf({ before, after }: RowChange): Cell[] {
  return cellListOf(after).filter(([field, value]) => {
    const old = before.get(field) ?? [];
    return !old.includes(value) && !isEmpty(value) && (old.every(isEmpty) || isText(value));
  });
}

/** A duration or a count moves by less than this in every repetition. A random number of four digits or more hardly ever does. */
const usualDrift = 1_000;
/** Where several numbers of one value move, they are the parts of a date if each moves by less than this. */
const maxDriftOfParts = 60;
/** The clocks of a repetition are set ahead by less than this. */
const maxClockDriftMs = 200 * 86_400_000;

function followsClock(number: string, other: string): boolean {
  const [atMs, otherMs] = [timeOf(number), timeOf(other)];
  return atMs !== undefined && otherMs !== undefined && Math.abs(atMs - otherMs) < maxClockDriftMs;
}

/**
 * Whether the repetition has other values in this field, and they differ by more than the passing of time. Rule: drifting-number.
 * Example: "k7x" and then "p2q" is generated. "took 12 ms" and then "took 15 ms" is not.
 */
function isGenerated(value: string, repeated: readonly string[], maxDrift: number): boolean {
  // The parts at odd positions are the numbers.
  const partsOf = (text: string): string[] => withoutTimes(text).split(/(\d+(?:\.\d+)?)/);
  const parts = partsOf(value);
  const isAlike = (others: readonly string[]): boolean => {
    if (others.length !== parts.length) return false;
    const moved = [...parts.keys()].filter((i) => parts[i] !== others[i] && !followsClock(parts[i]!, others[i]!));
    const limit = moved.length > 1 ? Math.min(maxDrift, maxDriftOfParts) : maxDrift;
    return moved.every((i) => i % 2 === 1 && Math.abs(Number(parts[i]) - Number(others[i])) < limit);
  };
  return repeated.length > 0 && !repeated.map(partsOf).some(isAlike);
}

/**
 * Whether some word of the value first appears with this request. Example: "/orders/<id>" differs in a repetition if the set-up has
 * generated that id, but it is not new. `repeated`: what the repetition has in its place, whose words are not new either.
 */
function isNew(value: string, { call, earlierResponses, before }: Effect, repeated: unknown = []): boolean {
  const wordsOf = (text: string): string[] => text.match(/[\p{L}\d]+/gu) ?? [];
  const known = new Set(wordsOf(JSON.stringify([call, earlierResponses, repeated])));
  const isInRow = (word: string): boolean => rowsWith(before, word).some(([row]) => wordsOf(row).includes(word));
  return wordsOf(withoutTimes(value, "")).some((word) => !known.has(word) && !isInRow(word));
}

const isEmpty = (value: string): boolean => /^(?:|0|false)$/.test(value);

function rowsWith({ tables }: Snapshot, value: string): (readonly [row: string, key: string | undefined])[] {
  const text = JSON.stringify(value).slice(1, -1);
  return Object.values(tables).flatMap(({ rows, key }) =>
    rows.filter((row) => row.includes(text)).map((row) => [row, key] as const),
  );
}

const isStored = (snapshot: Snapshot, value: string): boolean =>
  rowsWith(snapshot, value).some(([row]) => valuesOf(cellsOf(row)).includes(value));

const isKey = (snapshot: Snapshot, value: string): boolean =>
  rowsWith(snapshot, value).some(([row, key]) => key !== undefined && valuesOf(cellsOf(JSON.parse(row)[key])).includes(value));
