/** Reads error messages: which fields they name, and which values they require. This is the last resort, as messages also mislead. */

import { wordsOf } from "../../text/data.ts";
import { type ApiResponse, isRecord } from "../races/call.ts";
import { wordsOfPage } from "../races/names.ts";
import { allowedValuesIn } from "./allowed-values.ts";
import { array, type Choice, generated, hostName, object, omit, oneOf } from "./fields.ts";

const generic =
  /^(?:errors?|messages?|msg|data|details?|issues|info|body|fieldErrors|constraints|extensions|title|reason|description|\d+)$/;
const ignored =
  /^(?:stack(?:trace)?|status(?:Code)?|timestamp|success|code|name|className|locations|sql|parent|original|instance|value|input|method|url)$/;
const fieldKeys = ["path", "instancePath", "dataPath", "param", "field", "property"];

/** The values that an error lists as data, as in `{ error: "unknown plan", allowed: ["free", "team"] }`. */
function allowedListOf(error: Readonly<Record<string, unknown>>): readonly unknown[] | undefined {
  return Object.entries({ ...Object(error["params"]), ...error })
    .filter(([name]) => /^(?:allowed|valids?|accepted|supported|expected)$/.test(wordsOf(name)[0] ?? ""))
    .map(([, list]) => list)
    .filter((list) => Array.isArray(list))
    .find((list) => list.length > 1 && list.every((value) => typeof value !== "object" && !String(value).includes(" must ")));
}

/** Each message in the data as one line, which begins with the field that it is filed under. */
function linesOf(data: unknown, key = "", depth = 0): string[] {
  if (Array.isArray(data)) return data.slice(0, 30).flatMap((item) => linesOf(item, key));
  if (typeof data === "string") {
    try {
      if (/^\s*[[{]/.test(data)) return linesOf(JSON.parse(data), key);
    } catch {
      // It only looked like JSON.
    }
    return wordsOfPage(data)
      .slice(0, 1_000)
      .split(/,?\n|; /)
      .map((line) => (key === "" ? line : `${key}: ${line}`));
  }
  if (!isRecord(data)) return [];
  const field = fieldKeys
    .map((name) =>
      [data[name] ?? []]
        .flat()
        .map((step) => Object(step).key ?? step)
        .join("."),
    )
    .find((one) => one !== "");
  const message = data["message"] ?? data["msg"];
  const allowed = allowedListOf(data);
  if (allowed !== undefined) {
    const text = String(message ?? data["error"] ?? "");
    const subject = field ?? (key || (allowedValuesIn(text)?.subject ?? text));
    return [`${subject}: one of ${allowed.map((value) => JSON.stringify(value)).join(", ")}`];
  }
  if (field !== undefined && typeof message === "string" && !("statusCode" in data) && !("locations" in data))
    return [`${field.replace(/^[/.]/, "").replaceAll("/", ".")}: ${message}`];
  // Under `errors`, even "name" is a field.
  const isByField = (value: unknown): boolean => Array.isArray(value) || (depth > 0 && !("message" in data || "stack" in data));
  return Object.entries(data).flatMap(([name, value]) =>
    name === "stack" || name === "stacktrace" || name === "path" || (ignored.test(name) && !isByField(value))
      ? []
      : linesOf(value, generic.test(name) ? key : name, depth + 1),
  );
}

export function messagesOf({
  response,
  errors,
}: {
  readonly response: ApiResponse | undefined;
  readonly errors: readonly string[];
}): string[] {
  return [...new Set([...linesOf(response?.body), ...errors.flatMap((error) => linesOf(error))])];
}

/** Whether a message names a field, also as in "First name" for firstName. */
export function mentions(message: string, name: string): boolean {
  const words = wordsOf(name);
  return words.length > 0 && new RegExp(` ${words.join(" ?")} `).test(` ${wordsOf(message).join(" ")} `);
}

const missingField = [
  /required property '(\w+)'/g,
  /["'`]?([a-z_][\w.]*)["'`]? (?:is (?:a )?required|is missing|should not be empty|must be|cannot be (?:null|empty|blank)|can't be blank)/gi,
  /^([\w.]+): .*(?:required|missing|blank|empty|expected|invalid|must|should)/gi,
  /(?:missing|required)(?: required)? (?:fields?|param(?:eter)?s?|argument|property):? ["'`]?(\w+)/gi,
  /argument `(\w+)` is missing/gi,
  /null value in column "(\w+)"/g,
  /NOT NULL constraint failed: \w+\.(\w+)/g,
];
const noField =
  /^(?:it|this|that|you|length|value|field|fields|input|body|request|\w*error|authentication|authorization|sqlite_\w+|\d+)$/i;

/** The names of the fields that a message says are missing or wrong. */
export function fieldsNamedIn(message: string): string[] {
  const listed = /\b(\w+(?:,? (?:and )?\w+)*) are required/i.exec(message)?.[1]?.split(/,? and |, /) ?? [];
  const names = [
    ...listed.map((one) => one.split(" ").at(-1)!),
    ...missingField.flatMap((pattern) => [...message.matchAll(pattern)].map(([, name]) => name!)),
  ];
  const plain = names.map((name) => name.split(".").at(-1)!).filter((name) => name !== "" && !noField.test(name));
  return [...new Set(plain.map((name) => name.replace(/^[A-Z](?=[a-z])/, (first) => first.toLowerCase())))];
}

const hints: readonly (readonly [RegExp, Choice])[] = [
  [/not allowed$|should not exist|unrecognized key|not permitted/i, omit],
  [/\b(?:array|list)\b|not iterable/i, array],
  [/\b(?:integer|int|number|numeric|positive|decimal)\b/i, generated({ type: "integer" })],
  [/\bboolean\b/i, generated({ type: "boolean" })],
  [/(?:valid|an|be) e-?mail/i, generated({ type: "string", format: "email" })],
  [/\bur[il]\b/i, generated({ type: "string", format: "uri" })],
  [/\b(?:domain|host ?name)\b/i, hostName],
  [/\b[ug]uid\b/i, generated({ type: "string", format: "uuid" })],
  [/YYYY-MM-DD\b/i, generated({ type: "string", format: "date" })],
  [/\b(?:date|datetime|timestamp|ISO ?8601)\b/i, generated({ type: "string", format: "date-time" })],
  [/\bobject\b/i, object],
  [/\bstring\b/i, generated({ type: "string" })],
];

/** The values that would satisfy a message. */
export function choicesRequiredBy(whole: string): Choice[] {
  const allowed = allowedValuesIn(whole);
  if (allowed !== undefined) return oneOf(allowed.values);
  const message = whole.replace(/(?:,? but |,? received |\(was |, got ).*/i, "");
  const min = /(?:at least|minimum(?: length)?(?: of| is)?|longer than(?: or equal to)?|between|>=?|exactly) ?(\d+)/i.exec(
    message,
  )?.[1];
  if (min !== undefined)
    return [
      generated(
        /char|length|long/i.test(message)
          ? { type: "string", minLength: Number(min) }
          : { type: "integer", minimum: Number(min) + Number(/> ?\d/.test(message)) },
      ),
    ];
  return hints
    .filter(([pattern]) => pattern.test(message))
    .slice(0, 1)
    .map(([, choice]) => choice);
}
