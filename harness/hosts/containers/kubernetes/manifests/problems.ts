/** The messages about fields that are wrong or not supported. */

import type { z } from "zod";
import { ImageError, UnsupportedError } from "../../../images/error.ts";
import { isFields, type Path, type Written } from "./documents.ts";

/** Names from a file may hold anything. */
export const printable = (name: string): string => (/^[ -~]{1,120}$/.test(name) ? name : JSON.stringify(name.slice(0, 120)));

const pathText = (path: Path): string =>
  path.map((step, i) => (typeof step === "number" ? `[${step}]` : `${i === 0 ? "" : "."}${printable(String(step))}`)).join("");

/** "StatefulSet/db". */
export function titleOf({ data: { kind, metadata } }: Written): string {
  const { name } = Object(metadata);
  return printable(typeof name === "string" ? `${kind}/${name}` : String(kind));
}

/** A field of an object, for messages. */
export class Place {
  readonly written: Written;
  readonly path: Path;

  constructor(written: Written, path: Path = []) {
    this.written = written;
    this.path = path;
  }

  at(...steps: Path): Place {
    return new Place(this.written, [...this.path, ...steps]);
  }

  /** What is written there. */
  get value(): unknown {
    return valueAt(this.written.data, this.path);
  }

  /** "manifests.yaml:31", or a chart's template. */
  get line(): string {
    return this.written.placeOf(this.path);
  }

  /** "manifests.yaml:31: `spec.replicas` of StatefulSet/db". */
  get text(): string {
    return `${this.line}: ${this.path.length === 0 ? "" : `\`${pathText(this.path)}\` of `}${titleOf(this.written)}`;
  }

  error(problem: string): ImageError {
    return new ImageError(`${this.text}: ${problem}`);
  }
}

/** Something that the simulation does not support. */
export interface Refusal {
  readonly place: Place;
  /** What to list under `ignore` to do without it. */
  readonly entry: string;
  readonly remedy?: string | undefined;
}

const otherVolumes = "use a claim for data and a ConfigMap for files, since an ignored volume becomes an emptyDir";

/** The fields that are known and refused. */
export const fieldRemedies: ReadonlyMap<string, string> = new Map([
  ["hostNetwork", "each pod has an address of its own"],
  ["hostPID", "each container sees only its own processes"],
  ["hostIPC", "pods share no memory"],
  ["shareProcessNamespace", "each container sees only its own processes, so also ignore those that signal others"],
  ["readinessGates", "no controller sets their conditions"],
  ...["hostPath", "csi", "nfs", "image", "iscsi"].map((kind) => [kind, otherVolumes] as const),
]);

const maxShown = 8;

export function refusalOf(refusals: readonly Refusal[]): ImageError {
  const firsts = refusals.filter(({ entry }, i) => refusals.findIndex((one) => one.entry === entry) === i);
  const lines = firsts
    .slice(0, maxShown)
    .map(({ place, remedy }) => `${place.text} is not supported${remedy ? `: ${remedy}` : ""}`);
  const entries = firsts.map(({ entry }) => entry);
  const advice = `If the test does not depend on ${firsts.length === 1 ? "it" : "them"}, add ignore: ${JSON.stringify(entries)} to the settings under \`kubernetes\``;
  return new UnsupportedError(
    [...lines, ...(firsts.length > maxShown ? [`${firsts.length - maxShown} more are not supported`] : []), advice].join(". "),
    entries,
  );
}

export const valueAt = (data: unknown, path: Path): unknown => path.reduce((at, step) => Object(at)[step], data);

const typeNames: Readonly<Record<string, string>> = {
  object: "a map",
  record: "a map",
  array: "a list",
  int: "an integer",
  boolean: "true or false",
};

function expectationOf(issue: z.core.$ZodIssue): string {
  if (issue.code === "invalid_type") return typeNames[issue.expected] ?? `a ${issue.expected}`;
  if (issue.code === "invalid_value") return issue.values.join(" or ");
  if (issue.code === "invalid_key") return expectationOf(issue.issues[0]!);
  if (issue.code === "too_small") return `at least ${issue.minimum}${issue.origin === "array" ? " item" : ""}`;
  return issue.code === "too_big" && issue.message.startsWith("Too big") ? `at most ${issue.maximum}` : issue.message;
}

function describe(value: unknown, isShown: boolean): string {
  if (value === undefined) return "nothing";
  if (Array.isArray(value)) return value.length === 0 ? "an empty list" : "a list";
  if (isFields(value)) return "a map";
  if (isShown) return JSON.stringify(value).slice(0, 80);
  return `a ${typeof value}`;
}

/** It quotes no value that could be a password, and no malformed key, which may have run together with its value. */
export function problemOf({ data }: Written, issue: z.core.$ZodIssue): string {
  const { code, path } = issue;
  const expected = expectationOf(issue);
  if (code === "invalid_key") return `expected ${expected}, found another key`;
  const value = valueAt(data, path);
  const needsQuotes = expected === "a string" && (typeof value === "number" || typeof value === "boolean");
  if (expected === "base64")
    return "expected base64, found other text; put plain text under `stringData`, or `data` in a ConfigMap";
  const isShown = data["kind"] !== "Secret" && code !== "invalid_type" && !path.includes("env");
  return `expected ${expected}, found ${describe(value, isShown)}${needsQuotes ? "; put it in quotes" : ""}`;
}

export function errorOf(written: Written, issue: z.core.$ZodIssue): ImageError {
  return new Place(written, issue.code === "invalid_key" ? issue.path.slice(0, -1) : issue.path).error(problemOf(written, issue));
}
