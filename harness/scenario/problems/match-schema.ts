/** Checks data against a schema and turns each mismatch into a message: what was expected, what was found, what to do. */

import { z } from "zod";
import type { Code } from "../../codes.ts";
import { flow } from "../../text/flow.ts";
import { nearCount, nearDurations, nearRange, nearShares } from "../../text/near-miss.ts";
import { closest, didYouMean } from "../../text/suggest.ts";
import { otherWords } from "../words.ts";
import { describeValue, type Path, type Report } from "./problems.ts";

type Issue = z.core.$ZodIssue;

/** With more unknown keys in one map, the others are not reported. */
const maxKeys = 50;

/** For an unknown key: the end of the sentence that says where it belongs, when that is known. */
export type Hint = (key: string) => string | undefined;

/** The data with the schema's defaults. Undefined when something did not fit; it has been reported then. */
export function matchSchema<T>(schema: z.ZodType<T>, data: unknown, base: Path, report: Report, hint: Hint): T | undefined {
  // The keys that each object could have had. An issue itself does not list them.
  const keys = new Map<unknown, string[]>();
  const error: z.core.$ZodErrorMap = (issue) => {
    // For a bound (min, max) the issue names the check; the examples are on the schema.
    const schema = "schema" in issue && issue.schema !== undefined ? issue.schema : issue.inst;
    if (schema instanceof z.ZodObject) keys.set(issue.input, [...(keys.get(issue.input) ?? []), ...Object.keys(schema.shape)]);
    // A list of all allowed values needs no examples.
    const examples = schema instanceof z.ZodType && issue.code !== "invalid_value" ? formatExamples(schema) : "";
    return `expected ${describeExpected(issue as Issue, schema instanceof z.ZodNumberFormat)}${examples}`;
  };
  const result = schema.safeParse(data, { error, reportInput: true, jitless: true });
  if (result.success) return result.data;

  /** Keys that are present with a typo. Reporting them as missing too would count one error twice. */
  const slips = new Set<string>();
  const issues = result.error.issues as Issue[];
  /** The key that an unknown one probably stands for: one of nearly the same letters, or the only one that is missing. */
  const suggestKey = (issue: Issue & { readonly code: "unrecognized_keys" }, key: string): string | undefined => {
    const near = closest(key, keys.get(issue.input) ?? []);
    if (near !== undefined || issue.keys.length > 1) return near;
    const missing = issues.filter((other) => other.input === undefined && isIn(issue.path, other.path));
    return missing.length === 1 ? String(missing[0]!.path.at(-1)) : undefined;
  };
  for (const issue of issues) {
    if (issue.code !== "unrecognized_keys") continue;
    for (const key of issue.keys.slice(0, maxKeys)) {
      const meant = suggestKey(issue, key);
      if (meant !== undefined) slips.add([...base, ...(issue.path as (string | number)[]), meant].join("."));
    }
  }

  const reportIssue = (issue: Issue, above: Path): void => {
    const path = [...above, ...(issue.path as (string | number)[])];
    if (issue.code === "unrecognized_keys") {
      for (const key of issue.keys.slice(0, maxKeys)) {
        const known = keys.get(issue.input);
        const meant = suggestKey(issue, key);
        const end =
          adviceForKey(key, known) ??
          hint(key) ??
          (meant === undefined ? (known === undefined ? "remove it" : didYouMean(key, known)) : `did you mean "${meant}"?`);
        report([...path, key], "unknown-key", `unknown key; ${end}`, "key");
      }
      return;
    }
    if (issue.input === undefined && slips.has(path.join("."))) return;
    const branch = issue.code === "invalid_union" ? closestBranch(issue.errors as Issue[][]) : undefined;
    if (branch !== undefined) for (const inner of branch) reportIssue(inner, path);
    else report(path, codeOf(issue), describeIssue(issue));
  };
  for (const issue of issues) reportIssue(issue, base);
  return undefined;
}

/** What to write instead of a key that people bring from elsewhere, or that a decimal comma has made. */
function adviceForKey(key: string, known: readonly string[] = []): string | undefined {
  const word = Object.hasOwn(otherWords, key) ? otherWords[key]! : undefined;
  if (word !== undefined && known.includes(word)) return `write "${word}"`;
  return /^\d+(?:us|ms|s|m|%)?$/.test(key) ? "write decimals with a point, such as 1.5s" : undefined;
}

function isIn(map: readonly PropertyKey[], key: readonly PropertyKey[]): boolean {
  return key.length === map.length + 1 && map.every((step, i) => step === key[i]);
}

/** Of the forms that a value may have, the one that was probably meant: the right kind of value with the fewest errors. */
function closestBranch(branches: readonly (readonly Issue[])[]): readonly Issue[] | undefined {
  const ofKind = branches.filter((issues) => !issues.some((issue) => issue.path.length === 0 && isOtherKind(issue)));
  return ofKind.toSorted((a, b) => a.length - b.length)[0];
}

function isOtherKind(issue: Issue): boolean {
  return issue.code === "invalid_type" || (issue.code === "invalid_value" && typeof issue.input !== "string");
}

/** Every mismatch is a missing key or a wrong value. */
function codeOf({ input }: Issue): Code {
  return input === undefined ? "missing" : "wrong-value";
}

function describeIssue(issue: Issue): string {
  const { input, message } = issue;
  // The schema's own message may already be a whole sentence.
  if (!message.startsWith("expected ")) return message;
  if (input === undefined) return `missing; ${message}`;
  const meant =
    issue.code === "invalid_value" && typeof input === "string" ? closest(input, issue.values.map(String)) : undefined;
  // Then the list of all values would hide the sentence.
  if (meant !== undefined) return `unknown value ${JSON.stringify(input)}; did you mean "${meant}"?`;
  return `${message}, found ${describeValue(input)}${adviceForValue(issue)}`;
}

/** How to write the value that was probably meant. */
function adviceForValue({ input, message }: Issue): string {
  if (input === null) return "; write a value after the colon, or remove the key";
  const write = (all: readonly string[]): string => (all.length === 0 ? "" : `; write ${all.join(" or ")}`);
  if (typeof input === "object" && input !== null && !Array.isArray(input) && /^expected a list\b/.test(message))
    return "; begin each item with a dash";
  if (typeof input !== "string" && !(typeof input === "number" && input >= 0)) return "";
  if (message.includes("percentage")) return write(nearShares(input));
  const text = String(input);
  if (message.includes("duration")) {
    const range = message.includes("range") ? nearRange(text) : undefined;
    return write(range === undefined ? nearDurations(text) : [range]);
  }
  if (message.includes("number of runs")) return write(typeof input === "number" ? [`${input} runs`] : []);
  if (typeof input !== "string" || !message.includes("number")) return "";
  if (/^\d+$/.test(input)) return "; remove the quotes";
  const count = nearCount(input);
  return write(count === undefined ? [] : [`${count}`]);
}

const kinds: Readonly<Record<string, string>> = {
  string: "text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  object: "a map",
  record: "a map",
};

/** What an issue expected, in words. `whole`: the schema accepts only whole numbers. */
function describeExpected(issue: Issue, whole: boolean): string {
  switch (issue.code) {
    case "invalid_type":
      return whole ? "a whole number" : (kinds[issue.expected] ?? issue.expected);
    case "invalid_value":
      return issue.values.length === 1 ? String(issue.values[0]) : `one of ${issue.values.join(", ")}`;
    case "too_small":
      return describeBound(issue.origin, "at least", Number(issue.minimum), whole);
    case "too_big":
      return describeBound(issue.origin, "at most", Number(issue.maximum), whole);
    case "invalid_format":
      return `text of the form ${issue.pattern ?? issue.format}`;
    case "invalid_union": {
      const ways = (issue.errors as Issue[][]).flatMap((issues) =>
        issues.slice(0, 1).map((inner) => inner.message.replace(/^expected /, "")),
      );
      return [...new Set(ways)].join(" or ");
    }
    default:
      return "something else";
  }
}

function describeBound(origin: string, side: string, size: number, whole: boolean): string {
  const s = size === 1 ? "" : "s";
  if (origin === "string") return `text of ${side} ${size} character${s}`;
  if (origin === "array") return `a list of ${side} ${size} item${s}`;
  return `${whole ? "a whole number" : "a number"} of ${side} ${size}`;
}

function formatExamples(schema: z.ZodType): string {
  const examples = schema.meta()?.["examples"];
  return Array.isArray(examples) && examples.length > 0 ? ` such as ${examples.map(flow).join(" or ")}` : "";
}
