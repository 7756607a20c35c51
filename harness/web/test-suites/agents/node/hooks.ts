/** The means to hook into a process, and the built-in functions as they were before any test replaced them with fakes. */

import Module, { createRequire } from "node:module";

export const { setTimeout, clearTimeout, setImmediate } = globalThis;
const { bigint } = process.hrtime;

/** The system's monotonic clock, which the supervisor reads too. */
export const monotonicMs = (): number => Number(bigint() / 1_000n) / 1_000;

/** Loads a built-in module that most processes never need. */
export const loadBuiltin = <Exports>(name: string): Exports => createRequire(process.execPath)(name) as Exports;

export type Method<Self = unknown> = (this: Self, ...args: unknown[]) => unknown;

/** Replaces a method with one that keeps its name and properties. `call` calls the original. Returns a function that undoes this. */
export function wrap<Self, Args extends unknown[] = unknown[]>(
  holder: object,
  name: string,
  around: (self: Self, args: Args, call: (args?: readonly unknown[]) => unknown) => unknown,
): () => void {
  const wasOwn = Object.hasOwn(holder, name);
  const original = Reflect.get(holder, name) as Method;
  const apply = (_: Method, self: Self, args: Args): unknown =>
    around(self, args, (given = args) =>
      // An inherited method is looked up at each call, since it may be replaced later.
      Reflect.apply(wasOwn ? original : (Reflect.get(Object.getPrototypeOf(holder), name) as Method), self, given),
    );
  const wrapped = new Proxy(original, { apply });
  Object.defineProperty(holder, name, { value: wrapped, ...(!wasOwn && { writable: true, configurable: true }) });
  return () => {
    if (Reflect.get(holder, name) !== wrapped) return;
    if (wasOwn) Reflect.set(holder, name, original);
    else Reflect.deleteProperty(holder, name);
  };
}

/** Calls `listener` after each assignment to a property of this object. */
export function onAssignment<Value>(holder: object, name: string, listener: (value: Value) => void): void {
  let value = Reflect.get(holder, name) as Value;
  Object.defineProperty(holder, name, {
    configurable: true,
    enumerable: Object.hasOwn(holder, name),
    get: () => value,
    set(next: Value) {
      value = next;
      listener(next);
    },
  });
}

/** Calls `listener` with each object that inherits from `prototype` and gets this property. Returns a function that stops this. */
export function onInheritorAssignment<Self extends object>(
  prototype: object,
  name: string,
  listener: (self: Self) => void,
): () => void {
  Object.defineProperty(prototype, name, {
    configurable: true,
    set(this: Self, value: unknown) {
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
      listener(this);
    },
  });
  return () => void Reflect.deleteProperty(prototype, name);
}

const loadListeners: (readonly [RegExp, (exports: unknown) => void])[] = [];

/** Calls `listener` whenever a matching name or path is required outside a sandbox. */
export function onRequire(pattern: RegExp, listener: (exports: unknown) => void): void {
  if (loadListeners.push([pattern, listener]) > 1) return;
  wrap<unknown, [string]>(Module, "_load", (_, [name], call) => {
    const exports = call();
    for (const [wanted, notify] of loadListeners) if (wanted.test(name)) notify(exports);
    return exports;
  });
}
