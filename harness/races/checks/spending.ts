/**
 * Decides whether a request spends something that exists once: a single-use credential, or an amount. If two such requests both
 * succeed, the rows may equal those of a serial ordering although a client got more than it should. The evidence is what the request
 * does to the data when it runs by itself.
 */

import { createHash } from "node:crypto";
import { unescape as decode } from "node:querystring";
import type { Snapshot, Step } from "../../check/checkers/instruments.ts";
import type { ApiResponse, Call } from "../call.ts";
import { amountOf, cellsOf, type RowChange, rowChangesOf, valuesOf } from "../compare/row-changes.ts";
import { differencesOfTables } from "../compare/tables.ts";
import { strictEquality } from "../compare/values.ts";
import { withoutVolatile } from "../names.ts";

/** One execution of a request without an overlap. */
export interface Effect {
  /** As it was sent, with its references filled in. */
  readonly call: Call;
  readonly response: ApiResponse;
  readonly steps: readonly Step[];
  readonly before: Snapshot;
  readonly after: Snapshot;
}

const writtenBy = ({ steps }: Effect): string[] => [...new Set(steps.flatMap(({ writes }) => writes))];
const fieldValuesOf = ({ body, form }: Call): string[] => valuesOf(cellsOf([body, form]));

/** Whether it lowers a number, or changes one by an amount that it sends. Two requests that spend the last unit both store 0. */
export function spendsAmount(effect: Effect): boolean {
  // A count that goes down together with a deleted row is right if it does so once.
  if (effect.call.f.startsWith("DELETE ")) return false;
  const [sent, written] = [fieldValuesOf(effect.call).map(amountOf), writtenBy(effect)];
  return differencesOfTables(effect.after, effect.before, () => strictEquality).some(({ kind, source, found, expected }) => {
    const change = amountOf(found) - amountOf(expected);
    return kind === "value" && written.includes(source) && (change < 0 || sent.some((amount) => amount === change));
  });
}

/**
 * Whether it uses up a value that it sends, and gets something for it. A log-out and a removal are refused the second time too, but
 * they only take away. `refusal`: the response that it gets the second time.
 */
export function spendsCredential(effect: Effect, refusal: ApiResponse): boolean {
  const { call, response, before, after } = effect;
  const getsSecret = receivesSecret(effect, refusal);
  if (getsSecret && refusal.status === 401) return true;
  if (call.f.startsWith("DELETE ")) return false;
  const changes = writtenBy(effect).flatMap((name) => rowChangesOf(before.tables[name], after.tables[name]));
  const fields = fieldValuesOf(call).filter(isText);
  const isNew = (value: string): boolean => !isStored(before, value);
  const storesSecret = (row: RowChange): boolean => gainsOf(row).some((value) => looksRandom(value) && isNew(value));
  // A signed or salted token matches no stored value. It shows, as a password does, by being sent and never stored.
  const sendsSecret = fields.some((value) => isNew(value) && !isStored(after, value));
  if (sendsSecret && (getsSecret || changes.some(storesSecret))) return true;
  const storesInput = (row: RowChange): boolean => gainsOf(row).some((value) => fields.includes(value) && isNew(value));
  if (refusal.status === 401 && changes.some(storesInput)) return true;
  const hasGains = (row: RowChange): boolean => gainsOf(row).length > 0;
  return usesOf(effect, changes).some(({ value, row, isId, isCleared }) => {
    const others = changes.filter((other) => other !== row);
    // A row that is changed by its id may get a new revision, which the response shows.
    if (getsSecret && !(isId && storesSecret(row!))) return true;
    if (isId) return others.some((other) => storesSecret(other) || storesInput(other));
    if (!isCleared) return others.some(hasGains);
    // The new password of a test may be the one that is stored already.
    const isExchanged = fields.some((other) => other !== value && isNew(other));
    return changes.some(hasGains) || isExchanged || (response.cookies?.length ?? 0) > (refusal.cookies?.length ?? 0);
  });
}

/** A value that the request sends, and a row that had it and is now deleted or changed. */
interface Use {
  readonly value: string;
  /** Undefined for a Redis key that expires, which is in no snapshot. */
  readonly row?: RowChange;
  /** The value only says which row is meant. */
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
    // A statement shows only the start of a long value.
    const deletesKey = ({ verb, text, writes }: Step): boolean =>
      /^(?:DEL|UNLINK)$/.test(verb) &&
      writes.some((name) => name in before.omitted) &&
      forms.some((form) => text.includes(form.slice(0, 16)));
    const uses = changes.flatMap((row): Use[] => {
      const [field, held] = [...row.before].find(([, all]) => all.some((one) => forms.includes(one))) ?? [];
      if (field === undefined) return [];
      // Not if it was renamed, or got a suffix, as some soft deletes add.
      const remains = row.after?.get(field)?.some((one) => sent.includes(one) || forms.some((form) => one.includes(form)));
      const isCleared = row.after !== undefined && remains !== true;
      const isAddress = isKey(before, value) || (!isCleared && !inFields.includes(value));
      // Nobody stores an id as a hash.
      return [{ value, row, isCleared, isId: held!.includes(value) && isAddress }];
    });
    return steps.some(deletesKey) && !isStored(before, value) && !isStored(after, value)
      ? [{ value, isId: false, isCleared: false }]
      : uses;
  });
}

/** The value itself, and its usual unsalted hashes. */
function storedFormsOf(value: string): string[] {
  const hashes = ["sha1", "sha256", "sha512"].map((algorithm) => createHash(algorithm).update(value).digest());
  const encode = (hash: Buffer): string[] => [
    ...(["hex", "base64", "base64url"] as const).map((encoding) => hash.toString(encoding)),
    `\\x${hash.toString("hex")}`,
  ];
  return [value, ...hashes.flatMap(encode)];
}

/** The values that fill an empty column or replace a text. A counter or a time of modification that moves on is no gain. */
function gainsOf({ before, after }: RowChange): string[] {
  return [...(after ?? [])].flatMap(([field, all]) => {
    const old = before.get(field) ?? [];
    return all.filter((value) => !old.includes(value) && !isEmpty(value) && (old.every(isEmpty) || isText(value)));
  });
}

/** Whether the response has a new token. A field that the refusal has too, such as a request id, is none. */
function receivesSecret({ call, response, before, after }: Effect, refusal: ApiResponse): boolean {
  const [sent, usual] = [JSON.stringify(call), cellsOf(refusal.body)];
  const isSecret = (value: string): boolean =>
    looksRandom(value) && !sent.includes(value) && !isStored(before, value) && !isKey(after, value);
  return [...cellsOf(response.body)].some(([field, all]) => usual.get(field)?.some(looksRandom) !== true && all.some(isSecret));
}

const isEmpty = (value: string): boolean => /^(?:|0|false)$/.test(value);
const isTime = (value: string): boolean => /^\d/.test(value) && withoutVolatile(value) === "<time>";
const isText = (value: string): boolean => !/^(?:true|false|-?[\d.]*)$/.test(value) && !isTime(value);
/** For what the app generates. What a client sends as a token can have any form. */
const looksRandom = (value: string): boolean =>
  /^(?!\/|\w+:\/\/)[^\s@]{20,}$/.test(value) && /\d/.test(value) && withoutVolatile(value).search(/.<time>/) < 0 && isText(value);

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
