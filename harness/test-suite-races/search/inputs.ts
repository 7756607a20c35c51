/** Lists and replaces the values that a request carries, wherever they are: in its path, its query, its fields or its headers. */

import type { Call } from "../../races/call.ts";
import { fieldsOf, pathIn, withFields } from "./captured.ts";
import { mapValues, parametersOf, queryOf } from "./references.ts";

export interface Input {
  readonly part: "path" | "query" | "field" | "header";
  /** For a parameter of the path, the route up to it. */
  readonly name: string;
  readonly value: string | number;
}

/** The request with the result of `change` in place of each value. A part in which nothing changes stays the same, byte for byte. */
export function mapInputs(call: Call, change: (input: Input) => string | number): Call {
  const segments = pathIn(call.url).split("/");
  for (const { at, prefix, value } of parametersOf(call)) {
    const changed = String(change({ part: "path", name: prefix, value }));
    if (changed !== value) segments[at] = encodeURIComponent(changed);
  }
  const mapTexts = (part: Input["part"], entries: Iterable<[string, string]>): [string, string][] =>
    [...entries].map(([name, value]) => [name, String(change({ part, name, value }))]);
  const query = String(new URLSearchParams(mapTexts("query", queryOf(call))));
  const url = segments.join("/") + (query === String(queryOf(call)) ? call.url.slice(pathIn(call.url).length) : `?${query}`);
  const fields = fieldsOf(call);
  const changedFields = mapValues(fields, (value, name) => change({ part: "field", name, value })) as typeof fields;
  const headers = call.headers && Object.fromEntries(mapTexts("header", Object.entries(call.headers)));
  const changed = { ...call, url, ...(headers && { headers }) };
  return JSON.stringify(changedFields) === JSON.stringify(fields) ? changed : withFields(changed, changedFields!);
}

export function inputsOf(call: Call): Input[] {
  const inputs: Input[] = [];
  mapInputs(call, (input) => {
    inputs.push(input);
    return input.value;
  });
  return inputs;
}

export const isSamePlace = (one: Input, other: Input): boolean => one.part === other.part && one.name === other.name;

/** The request with each of these inputs replaced. A number stays a number. */
export function withInputs(call: Call, changes: readonly (readonly [from: Input, to: string | number])[]): Call {
  return mapInputs(call, (input) => {
    const to = changes.find(([from]) => isSamePlace(from, input) && from.value === input.value)?.[1] ?? input.value;
    return typeof input.value === "number" && Number.isFinite(Number(to)) ? Number(to) : String(to);
  });
}

/** Whether two requests ask for the same thing, regardless of their senders. */
export function isSameOperation(one: Call, other: Call): boolean {
  const textOf = ({ f, url, body, form, text }: Call): string => JSON.stringify([f, url, body, form, text]);
  return textOf(one) === textOf(other);
}

/** The nth other value of the same form, so that a validator is likely to accept it. Some texts, such as dates, stay as they are. */
export function otherValue(value: string | number, nth: number): string | number {
  if (typeof value === "number") return value + nth;
  if (/^[1-9]\d{0,8}$/.test(value)) return String(Number(value) + nth);
  if (/^(?=.*[a-f])[\da-f][\da-f-]{15,}$/i.test(value)) {
    const digit = ((Number.parseInt(value[0]!, 16) + nth) % 16).toString(16);
    return (/[A-F]/.test(value) ? digit.toUpperCase() : digit) + value.slice(1);
  }
  return value.replace(/^(\w+:\/\/[^a-z]*|[^a-z]*)([a-z])/i, (_, start: string, letter: string) => {
    const first = letter === letter.toLowerCase() ? 97 : 65;
    return start + String.fromCharCode(first + ((letter.charCodeAt(0) - first + nth) % 26));
  });
}
