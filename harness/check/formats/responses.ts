/** Normalizes responses as databases and other languages write them: booleans as words or digits, and equal objects. */

import { fingerprint } from "../search/fingerprint.ts";

const words: ReadonlyMap<string, boolean> = new Map([
  ["true", true],
  ["t", true],
  ["yes", true],
  ["false", false],
  ["f", false],
  ["no", false],
]);

/** The response that means no in a history, next to true and false: 0 (and 1 means yes), or null (and "OK" means yes), as in Redis. */
export type NegativeResponse = 0 | null;

/** The response to an operation that may be refused. A word that only repeats what was asked stays a word. */
export function normalizeYesOrNo(response: unknown, asked: unknown, no: NegativeResponse | undefined): unknown {
  if (response === no) return false;
  if (response === asked) return response;
  if (typeof response === "string") return words.get(response.trim().toLowerCase()) ?? response;
  return no === 0 && response === 1 ? true : response;
}

/** True when all are null or "OK", and both occur. */
export function isNullOrOk(responses: readonly unknown[]): boolean {
  return (
    responses.includes(null) && responses.includes("OK") && responses.every((response) => response === null || response === "OK")
  );
}

/** Makes equal objects one object, for the models compare values with `===`. */
export class EqualObjects {
  readonly #known = new Map<string, object>();

  of(value: unknown): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value))
      return value.some((item) => typeof item === "object" && item !== null) ? value.map((item) => this.of(item)) : value;
    const contents = fingerprint(value);
    if (contents === undefined) return value;
    const known = this.#known.get(contents);
    if (known === undefined) this.#known.set(contents, value);
    return known ?? value;
  }
}
