/**
 * Guards against sources of nondeterminism such as Math.random and Date. Inside a handler they throw an error that names the replacement.
 * While a user's modules are imported they return the same values in every process. The time zone and the locale are fixed throughout.
 */

import { engineTraps } from "./engine-jobs.ts";
import { createReplacements, type GlobalReplacements } from "./importing.ts";
import { fixLocale } from "./locale.ts";

/** Thrown when protocol code uses a source of nondeterminism. */
export class AmbientError extends Error {
  /** What was used: "Math.random". */
  readonly source: string;
  /** What to use in its place. */
  readonly instead: string;

  constructor(source: string, instead: string) {
    super(`${source} was used inside a handler, which makes the run nondeterministic; use ${withPromises[source] ?? instead}`);
    this.source = source;
    this.instead = instead;
  }
}

/** Takes the place of `instead` in the message. Baselines store the words of `instead`, so those stay. */
const withPromises: Readonly<Record<string, string>> = {
  setTimeout: "ctx.setTimer or ctx.sleep",
  fetch: "ctx.send or ctx.rpc",
  queueMicrotask: "a promise",
  "process.nextTick": "a promise",
};

const instead: Readonly<Record<string, string>> = {
  Date: "ctx.now() for the wall clock or ctx.elapsed() for durations",
  "Math.random": "ctx.random",
  "performance.now": "ctx.elapsed()",
  setTimeout: "ctx.setTimer",
  setInterval: "ctx.setTimer, set again in onTimer",
  setImmediate: "ctx.send to oneself, or do it at once",
  queueMicrotask: "nothing: handlers are synchronous",
  fetch: "ctx.send",
  "crypto.randomUUID": "ctx.random, or a counter with ctx.id",
  "crypto.getRandomValues": "ctx.random",
  "process.hrtime": "ctx.elapsed()",
  "process.nextTick": "nothing: handlers are synchronous",
  "new Date(year, month, ...)": "Date.UTC, which does not depend on the machine's time zone",
};
const compare = "< and >, or say which locale is meant";

/** Methods that depend on the machine's language when no locale is given. */
const byLocale: readonly (readonly [string, readonly string[]])[] = [
  ["String", ["localeCompare", "toLocaleLowerCase", "toLocaleUpperCase"]],
  ["Number", ["toLocaleString"]],
  ["BigInt", ["toLocaleString"]],
  ["Array", ["toLocaleString"]],
  ["Date", ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"]],
];

function refuse(name: string, use = instead[name]!): never {
  throw new AmbientError(name, use);
}

type Holder = Record<string, unknown>;

interface Trap {
  readonly holder: Holder;
  readonly key: string;
  readonly trap: unknown;
  /** The property before the guard was set; often undefined, as many methods are inherited. */
  readonly before: PropertyDescriptor | undefined;
}

const isInside = (): boolean => inside;

/** A handler must name the locale of a method that takes one. */
function trapOfMethod(real: unknown, type: string, method: string): unknown {
  // The first argument of localeCompare is the other text; that of the other methods is the locale.
  const at = method === "localeCompare" ? 1 : 0;
  return function (this: unknown, ...args: unknown[]): unknown {
    if (isInside() && args[at] === undefined) refuse(`${type}.${method} without a locale`, compare);
    return Reflect.apply(real as () => unknown, this, args);
  };
}

const jobTraps = engineTraps(isInside);

/** The last trap of each path, with the function that it guards. Without a worker around it, each run sets the guards again. */
const made = new Map<string, { readonly real: unknown; readonly trap: unknown }>();

function traps(): Trap[] {
  const world = globalThis as unknown as Holder;
  const found: Trap[] = [];
  const put = (holder: Holder, key: string, trap: unknown): void => {
    found.push({ holder, key, trap, before: Object.getOwnPropertyDescriptor(holder, key) });
  };
  const wrapWithTrap = (real: unknown, name: string, path = name): unknown => {
    if (typeof real !== "function") return real;
    if (made.get(path)?.real === real) return made.get(path)!.trap;
    const call = real as (...args: unknown[]) => unknown;
    const trap = function (this: unknown, ...args: unknown[]): unknown {
      if (isInside()) refuse(name);
      const replacement = fixed?.[path];
      return replacement === undefined ? call.apply(this, args) : replacement(...args);
    };
    // A method of the function (process.hrtime.bigint) is guarded as well. Other properties stay as they are.
    const own = Object.entries(real).map(([key, value]) => [key, wrapWithTrap(value, name, `${path}.${key}`)]);
    made.set(path, { real, trap });
    return Object.assign(trap, real, Object.fromEntries(own));
  };
  const add = (holder: unknown, key: string, name: string): void => {
    const real = (holder as Holder | undefined)?.[key];
    if (typeof real === "function") put(holder as Holder, key, wrapWithTrap(real, name));
  };
  const RealDate = world["Date"] as DateConstructor;
  const now = wrapWithTrap(RealDate.now, "Date", "now");
  const TrapDate = new Proxy(RealDate, {
    apply: (target, self, args) => (isInside() ? refuse("Date") : Reflect.apply(target as unknown as () => string, self, args)),
    construct: (target, args, self) => {
      // A date made of one given number is plain arithmetic. Without arguments it reads the clock, with several the time zone.
      if (isInside() && args.length !== 1) refuse(args.length === 0 ? "Date" : "new Date(year, month, ...)");
      if (args.length === 0 && fixed !== undefined) return Reflect.construct(target, [fixed["now"]!()], self) as object;
      return Reflect.construct(target, args, self) as object;
    },
    // The guarded function: code that stores `Date.now` before the run must not keep the real one.
    get: (target, key, self) => (key === "now" ? now : (Reflect.get(target, key, self) as unknown)),
  });
  put(world, "Date", TrapDate);
  add(Math, "random", "Math.random");
  add(world["performance"], "now", "performance.now");
  for (const name of ["setTimeout", "setInterval", "setImmediate", "queueMicrotask", "fetch"]) add(world, name, name);
  add(world["crypto"], "randomUUID", "crypto.randomUUID");
  add(world["crypto"], "getRandomValues", "crypto.getRandomValues");
  add(world["process"], "nextTick", "process.nextTick");
  add(world["process"], "hrtime", "process.hrtime");
  for (const [holder, key, trap] of jobTraps) put(holder, key, trap);
  for (const [type, methods] of byLocale) {
    const { prototype } = world[type] as { readonly prototype: Holder };
    for (const method of methods) put(prototype, method, trapOfMethod(prototype[method], type, method));
  }
  return found;
}

let inside = false;
/** Set while user modules are imported. */
let fixed: GlobalReplacements | undefined;
let set: Trap[] = [];
let depth = 0;

/** Whether protocol code is running. A plain variable, as it changes with every event. */
export function enterHandler(): void {
  inside = true;
}
export function leaveHandler(): void {
  inside = false;
}

/** Sets the guards for one run, and returns a function that removes them. Outside of handlers the guarded functions work as usual. */
export function setGuards(): () => void {
  const releaseLocale = fixLocale();
  if (depth++ === 0) {
    set = traps();
    for (const { holder, key, trap, before } of set) {
      Object.defineProperty(holder, key, {
        configurable: true,
        enumerable: before?.enumerable ?? false,
        writable: true,
        value: trap,
      });
    }
  }
  let released = false;
  return () => {
    if (released) return;
    released = true;
    inside = false;
    for (const { holder, key, before } of --depth > 0 ? [] : set) {
      if (before === undefined) Reflect.deleteProperty(holder, key);
      else Object.defineProperty(holder, key, before);
    }
    releaseLocale();
  };
}

let end: (() => void) | undefined;

/** Says that the import of user modules begins or ends. Meanwhile the guarded functions return the same values in every process. */
export function importing(begins: boolean): void {
  end?.();
  end = undefined;
  if (!begins) return;
  const release = setGuards();
  fixed = createReplacements();
  end = () => {
    fixed = undefined;
    release();
  };
}
