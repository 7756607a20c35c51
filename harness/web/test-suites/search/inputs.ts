/** Lists and replaces the values that a request carries, wherever they are: in its path, its query, its fields or its headers. */

import { orElse } from "../../../text/or-else.ts";
import { type Call, isRecord, pathOf } from "../../races/call.ts";
import { fieldsOf, pathIn, withFields } from "./captured.ts";

export interface Input {
  readonly part: "path" | "query" | "field" | "header";
  /** For a parameter of the path, the route up to it, without the names of parameters. */
  readonly name: string;
  readonly value: string | number;
}

/** Applies `change` to each text and number, with the name of its field. */
export function mapValues(value: unknown, change: (value: string | number, name: string) => unknown, name = ""): unknown {
  if (Array.isArray(value)) return value.map((item) => mapValues(item, change, name));
  if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapValues(item, change, key)]));
  return typeof value === "string" || typeof value === "number" ? change(value, name) : value;
}

function decode(segment: string): string {
  return orElse(() => decodeURIComponent(segment), segment);
}

/** The request with the result of `change` in place of each value. A part in which nothing changes stays the same, byte for byte. */
export function mapInputs(call: Call, change: (input: Input) => string | number): Call {
  const [pattern, path] = [
    pathOf(call)
      .replace(/#.*|(?<=\{)[^}]*/g, "")
      .split("/"),
    pathIn(call.url),
  ];
  const segments = path.split("/").map((segment, at) => {
    if (!pattern[at]?.includes("{")) return segment;
    const changed = String(change({ part: "path", name: pattern.slice(0, at + 1).join("/"), value: decode(segment) }));
    return changed === decode(segment) ? segment : encodeURIComponent(changed);
  });
  const ownQuery = new URLSearchParams(call.url.slice(path.length));
  const mapTexts = (part: Input["part"], entries: Iterable<[string, string]>): [string, string][] =>
    [...entries].map(([name, value]) => [name, String(change({ part, name, value }))]);
  const query = String(new URLSearchParams(mapTexts("query", ownQuery)));
  const url = segments.join("/") + (query === String(ownQuery) ? call.url.slice(path.length) : `?${query}`);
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

export const isSameInput = (one: Input, other: Input): boolean => isSamePlace(one, other) && one.value === other.value;

/** The request with each of these inputs replaced. A number stays a number. */
export function withInputs(call: Call, changes: readonly (readonly [from: Input, to: string | number])[]): Call {
  return mapInputs(call, (input) => {
    const to = changes.find(([from]) => isSameInput(from, input))?.[1] ?? input.value;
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
