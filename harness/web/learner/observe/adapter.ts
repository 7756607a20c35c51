/** The interface between the observer and the adapters of frameworks and validators, and helpers for patching a package. */

import type { Schema } from "../../races/requests/openapi.ts";

/** A route in its router's own notation. The method "ALL" stands for any method. */
export interface RawRoute {
  readonly method: string;
  readonly path: string;
  /** What the framework itself knows about the body. */
  readonly body?: Schema;
  /** Routes with the same method that share one of these are one route, mounted twice. */
  readonly identities?: readonly string[];
}

/** Ends an identity that stands for one router object. Such routes are the same under any prefix. */
export const sameRouter = "router";

const objectIds = new WeakMap<object, number>();
let objectCount = 0;

/** A text that is equal only for the same object, or for equal primitive values. */
export function idOf(value: unknown): string {
  if (Object(value) !== value) return String(value);
  if (!objectIds.has(value as object)) objectIds.set(value as object, ++objectCount);
  return `#${objectIds.get(value as object)}`;
}

/** Equal for the same handlers under paths that differ only in a prefix, such as /orders/:id and /api/v1/orders/:id. */
export function identityOf(path: string, handlers: readonly unknown[]): string {
  const segments = path.split("/").filter((segment) => segment !== "");
  const firstParameter = segments.findIndex((segment) => /[:{*]/.test(segment));
  const suffix = segments.slice(firstParameter < 0 ? -1 : Math.max(0, firstParameter - 1));
  return `${suffix.join("/")} ${handlers.map(idOf)}`;
}

/** What an adapter reports to. There is one for each hosted process. */
export interface Reporter {
  /** Registers a function that lists routes. It is called once the app has served a request. */
  routes(list: () => readonly RawRoute[]): void;
  /** Reports that a validator checks `data`. `describe` is called only if that is a part of the current request. */
  validates(data: unknown, describe: () => Schema | undefined): void;
  /** Reports that a model gets `values`, which may be a part of the current request, or have some of its fields. */
  stores(values: unknown, describe: () => Schema): void;
  /** Reports that `copy` was made from `original`, which may be a part of the current request. */
  copied(original: unknown, copy: unknown): void;
  /** One of the process's built-in modules. */
  builtin(name: string): unknown;
}

export interface Adapter {
  /** The files of the package that it patches. */
  readonly file: RegExp;
  /** Called each time a process has loaded such a file. */
  attach(module: { exports: unknown }, reporter: Reporter): void;
}

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Replaces a method, if there is one. `replacement` gets the receiver, the arguments, and a function that calls the original. */
export function wrap<Self>(
  holder: unknown,
  name: string,
  replacement: (self: Self, args: unknown[], proceed: () => unknown) => unknown,
): void {
  const original: unknown = Reflect.get(Object(holder), name);
  if (typeof original !== "function") return;
  const value = new Proxy(original as Method, {
    apply: (target, self, args) => replacement(self as Self, args, () => Reflect.apply(target, self, args)),
  });
  Reflect.defineProperty(holder as object, name, { value, writable: true, configurable: true });
}

/** Calls `listener` before each call of a method. Its errors do not reach the app. */
export function before<Self>(holder: unknown, name: string, listener: (self: Self, args: unknown[]) => void): void {
  wrap<Self>(holder, name, (self, args, proceed) => {
    try {
      listener(self, args);
    } catch {
      // An unknown version of the package is observed less, and must still run.
    }
    return proceed();
  });
}

/** Gives a module a copy of its exports that can be patched, because compiled ES modules export read-only getters. */
export function writableExports(module: { exports: unknown }): Record<string, unknown> {
  const exports = module.exports as Record<string, unknown>;
  const copy = { ...exports };
  if (exports["__esModule"] === true) Object.defineProperty(copy, "__esModule", { value: true });
  module.exports = copy;
  return copy;
}

/** The prototype of an exported class: the first of the named exports that exists, or else the module's only export. */
export function prototypeOf({ exports }: { exports: unknown }, ...names: string[]): object | undefined {
  const candidates = [...names.map((name) => Reflect.get(Object(exports), name) as unknown), exports];
  return (candidates.find((one) => typeof one === "function") as { prototype?: object } | undefined)?.prototype;
}

/** The strings in a value that may be a string, a pattern, or a nested list of them. */
export const stringsIn = (value: unknown): string[] => [value].flat(9).filter((one) => typeof one === "string");

/** The schema of an object, from a validator's own descriptions of its fields. */
export function objectSchema<Field>(
  fields: Readonly<Record<string, Field>>,
  convert: (field: Field) => Schema,
  isRequired: (field: Field) => boolean,
): Schema {
  const entries = Object.entries(fields);
  return {
    type: "object",
    properties: Object.fromEntries(entries.map(([name, field]) => [name, convert(field)])),
    required: entries.filter(([, field]) => isRequired(field)).map(([name]) => name),
  };
}

const formats: readonly (readonly [RegExp, string])[] = [
  [/^e?mail$/, "email"],
  [/^ur[il]$/, "uri"],
  [/^[ug]uid$/, "uuid"],
  [/^(?:datetime|isodate|iso8601|datestring|isotimestamp)$/, "date-time"],
  [/^date$/, "date"],
];

/** Translates one rule of a validator into JSON Schema. Validators use nearly the same names: `min`, `email`, `regex`. */
export function ruleSchema(type: string | undefined, rule: string, argument?: unknown): Schema {
  const name = rule.toLowerCase().replaceAll("_", "");
  const format = formats.find(([pattern]) => pattern.test(name))?.[1];
  if (format !== undefined) return { type: "string", format };
  if (/^int(?:eger)?$/.test(name)) return { type: "integer" };
  if (name === "positive") return { exclusiveMinimum: 0 };
  if (argument instanceof RegExp) return { pattern: argument.source };
  if (typeof argument !== "number") return {};
  if (type === "array") return /^(?:min|length)/.test(name) ? { minItems: argument } : {};
  if (name === "length") return { minLength: argument, maxLength: argument };
  if (name.startsWith("min")) return type === "string" ? { minLength: argument } : { minimum: argument };
  if (name.startsWith("max")) return type === "string" ? { maxLength: argument } : { maximum: argument };
  return {};
}
