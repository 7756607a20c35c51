/** The errors of IndexedDB, and the conversions that Web IDL applies to arguments. */

import { markError } from "../../nodejs/fault-errors.ts";

type ErrorName =
  | "AbortError"
  | "ConstraintError"
  | "DataError"
  | "InvalidAccessError"
  | "InvalidStateError"
  | "NotFoundError"
  | "QuotaExceededError"
  | "ReadOnlyError"
  | "SyntaxError"
  | "TimeoutError"
  | "TransactionInactiveError"
  | "UnknownError"
  | "VersionError";

/** The messages are Chromium's where libraries are known to match them. */
export function failure(name: ErrorName, message: string): DOMException {
  return new DOMException(message, name);
}

/** Only a full disk exceeds the quota. */
export function quotaError(): DOMException {
  return markError(failure("QuotaExceededError", "The quota has been exceeded."), { diskError: "the disk was full" });
}

/** Unlike `String`, it refuses a symbol. */
export function toText(value: unknown): string {
  return `${value}`;
}

export const maxCount = 2 ** 32 - 1;

/** An integer from 0 to `max`, as with `[EnforceRange]`. */
export function toInteger(value: unknown, max: number): number {
  const integer = Math.trunc(+(value as number));
  if (!(integer >= 0 && integer <= max)) throw new TypeError(`The value is not an integer from 0 to ${max}.`);
  return Math.abs(integer);
}

/** The first of `choices` is the default. */
export function toChoice<T extends string>(value: unknown, choices: readonly [T, ...T[]]): T {
  if (value === undefined) return choices[0];
  const text = toText(value);
  const choice = choices.find((other) => other === text);
  if (choice === undefined) throw new TypeError(`The provided value '${text}' is not one of ${choices.join(", ")}.`);
  return choice;
}

export function toDictionary(value: unknown): Readonly<Record<string, unknown>> {
  if (value === undefined || value === null) return {};
  if (Object(value) !== value) throw new TypeError("The provided options are not an object.");
  return value as Record<string, unknown>;
}

export function toTextOrList(value: unknown): string | string[] {
  const isList = Object(value) === value && (value as Iterable<unknown>)[Symbol.iterator] !== undefined;
  return isList ? Array.from(value as Iterable<unknown>, toText) : toText(value);
}
