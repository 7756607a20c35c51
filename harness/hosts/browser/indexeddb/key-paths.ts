/** Key paths, such as "author.id" or ["list", "position"], which name the key inside a value. */

import { failure } from "./idl.ts";

export type KeyPath = string | readonly string[];

const identifier = /^[\p{ID_Start}$_][\p{ID_Continue}$\u200c\u200d]*$/u;

/** Throws a SyntaxError if the path is invalid. */
export function checkKeyPath(path: KeyPath): void {
  const isValid = (one: string): boolean => one === "" || one.split(".").every((name) => identifier.test(name));
  if (typeof path === "string" ? !isValid(path) : path.length === 0 || !path.every(isValid))
    throw failure("SyntaxError", "The keyPath argument contains an invalid key path.");
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;

/** Properties that a key path may name although a clone does not have them as its own. */
function isBuiltIn(value: unknown, name: string): boolean {
  if (typeof value === "string") return name === "length";
  return value instanceof Blob && ["size", "type", "name", "lastModified"].includes(name);
}

/** What `value` has at `path`, which need not be a valid key; undefined if it has nothing there. */
export function valueAt(value: unknown, path: KeyPath): unknown {
  if (typeof path !== "string") {
    const parts = path.map((one) => valueAt(value, one));
    return parts.includes(undefined) ? undefined : parts;
  }
  if (path === "") return value;
  for (const name of path.split(".")) {
    if (!(isObject(value) && Object.hasOwn(value, name)) && !isBuiltIn(value, name)) return undefined;
    value = (value as Record<string, unknown>)[name];
  }
  return value;
}

/** Whether a generated key can be written at `path`. */
export function canInject(value: unknown, path: string): boolean {
  for (const name of path.split(".").slice(0, -1)) {
    if (!isObject(value)) return false;
    if (!Object.hasOwn(value, name)) return true;
    value = value[name];
  }
  return isObject(value);
}

/** Writes a generated key into a value that `canInject` has accepted. */
export function inject(value: unknown, path: string, key: number): void {
  const define = (holder: object, name: string, value: unknown): boolean =>
    Reflect.defineProperty(holder, name, { value, writable: true, enumerable: true, configurable: true });
  const names = path.split(".");
  let holder = value as Record<string, unknown>;
  for (const name of names.slice(0, -1)) {
    if (!Object.hasOwn(holder, name)) define(holder, name, {});
    holder = holder[name] as Record<string, unknown>;
  }
  define(holder, names.at(-1)!, key);
}
