/**
 * Traps for the sources of nondeterminism, such as Math.random, Date and the timers. Inside a handler of a protocol, a trap passes its
 * call to the node (see ambient/), or throws an error that names the replacement. While a user's modules are imported, clocks and random
 * numbers are the same in every process. The time zone and the locale are fixed throughout.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import perfHooks from "node:perf_hooks";
import timers from "node:timers";
import timerPromises from "node:timers/promises";
import { promisify } from "node:util";
import threads from "node:worker_threads";
import { engineTraps } from "./engine-jobs.ts";
import { wrapFileFunctions } from "./file-functions.ts";
import { createReplacements, type GlobalReplacements } from "./importing.ts";
import { fixLocale } from "./locale.ts";
import { temporal, temporalNow } from "./temporal.ts";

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

/** Replaces `instead` in the message. Baselines store the text of `instead`, so that text must not change. */
const withPromises: Readonly<Record<string, string>> = {
  fetch: "ctx.send or ctx.rpc",
};

/**
 * The calls that are refused if no node handles them. A protocol's node handles all of them except `fetch` and the last entry.
 */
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

export type RealCall = (...args: unknown[]) => unknown;

/** Handles the calls of the traps for one node. */
export interface StandardCalls {
  /** `real` is the guarded function, bound to `self`. */
  call(name: string, args: unknown[], real: RealCall, self: unknown): unknown;
  /** The error is about to be thrown into the node's code, which may catch it. */
  refuses(error: AmbientError): void;
}

/**
 * The ctx of the node whose code is running. The ctx of a hosted program has no `ambient`, because its host provides separate
 * globals.
 */
export interface GuardedContext {
  readonly ambient?: StandardCalls | undefined;
}

/**
 * What a simulated timer returns. Node's own functions must not get such a handle: clearImmediate would miscount the real
 * immediates.
 */
export class SimulatedHandle {}

function refuse(name: string, use = instead[name]!): never {
  const error = new AmbientError(name, use);
  current()?.ambient?.refuses(error);
  throw error;
}

type Holder = Record<string, unknown>;

interface Trap {
  readonly holder: Holder;
  readonly key: string;
  readonly trap: PropertyDescriptor;
  /** The property before the guard was set; often undefined, as many methods are inherited. */
  readonly before: PropertyDescriptor | undefined;
}

const current = (): GuardedContext | undefined => running ?? findRunning?.();
const isInside = (): boolean => current() !== undefined;

/** Inside a handler, a method that takes a locale must be given an explicit locale. */
function trapOfMethod(real: unknown, type: string, method: string): unknown {
  // The first argument of localeCompare is the other text; the first argument of the other methods is the locale.
  const at = method === "localeCompare" ? 1 : 0;
  return function (this: unknown, ...args: unknown[]): unknown {
    if (isInside() && args[at] === undefined) refuse(`${type}.${method} without a locale`, compare);
    return Reflect.apply(real as () => unknown, this, args);
  };
}

const jobTraps = engineTraps(isInside);

/** The most recent trap of each function, with the function that it guards. Outside a worker, each run sets the guards again. */
const made = new Map<string, { readonly real: unknown; readonly trap: unknown }>();

/** `name` is the name that a refusal reports, and `path` is the name under which a node handles the call. */
function trapOf(real: unknown, name: string, path = name.replace("node:", "")): unknown {
  if (typeof real !== "function") return real;
  const known = made.get(`${name} ${path}`);
  if (known?.real === real) return known.trap;
  const trap = function (this: unknown, ...args: unknown[]): unknown {
    const context = current();
    if (context !== undefined) {
      const ambient = name === "fetch" ? undefined : context.ambient;
      if (ambient !== undefined) return ambient.call(path, args, real.bind(this) as RealCall, this);
      if (name in instead) refuse(name);
    }
    if (args[0] instanceof SimulatedHandle && path.startsWith("clear")) return undefined;
    return fixed !== undefined && path in fixed ? fixed[path]!(args, real.bind(this) as RealCall) : real.apply(this, args);
  };
  // A method of the function (process.hrtime.bigint) is guarded as well. Other properties stay as they are.
  const own = Object.entries(real).map(([key, value]) => [key, trapOf(value, name, `${path}.${key}`)]);
  const promised: unknown = Reflect.get(real, promisify.custom);
  if (promised !== undefined) own.push([promisify.custom, trapOf(promised, `node:timers.${path}`)]);
  made.set(`${name} ${path}`, { real, trap });
  return Object.assign(trap, Object.fromEntries(own));
}

function trapOfDate(RealDate: DateConstructor): unknown {
  const now = trapOf(RealDate.now, "Date", "now") as () => number;
  return new Proxy(RealDate, {
    apply: (target) => (isInside() ? new target(now()).toString() : target()),
    construct: (target, args, self) => {
      // A date made of one given number is plain arithmetic. Without arguments the constructor reads the clock, and with several
      // arguments it reads the time zone.
      if (args.length > 1 && isInside()) refuse("new Date(year, month, ...)");
      const readsClock = args.length === 0 && (fixed !== undefined || isInside());
      return Reflect.construct(target, readsClock ? [now()] : args, self) as object;
    },
    // The guarded function: code that stores `Date.now` before the run must not keep the real function.
    get: (target, key, self) => (key === "now" ? now : (Reflect.get(target, key, self) as unknown)),
  });
}

/** Inside a node, `new` goes to the node, and `real` constructs. Other uses of the class, such as `instanceof`, stay as they are. */
function trapOfClass(real: object, name: string): unknown {
  const known = made.get(name);
  if (known?.real === real) return known.trap;
  const trap = new Proxy(real as new (...args: unknown[]) => object, {
    construct: (target, args, self) => {
      const construct = (...given: unknown[]): object => Reflect.construct(target, given, self) as object;
      return (current()?.ambient?.call(name, args, construct, self) as object | undefined) ?? construct(...args);
    },
  });
  made.set(name, { real, trap });
  return trap;
}

export const guardedClasses = ["MessageChannel", "BroadcastChannel", "Event", "CustomEvent", "File", "PerformanceMark"];

const prototypeOf = (type: unknown): unknown => (type as { readonly prototype?: unknown } | undefined)?.prototype;
const readTimeStamp = Object.getOwnPropertyDescriptor(Event.prototype, "timeStamp")!.get!;

const timerFunctions = ["setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval", "clearImmediate"];

/** The guarded functions: what holds them, the prefix of their names, and their keys. No name that begins with "node:" is refused. */
function guardedFunctions(world: Holder): readonly (readonly [holder: unknown, prefix: string, keys: readonly string[]])[] {
  return [
    [Math, "Math.", ["random"]],
    [world["performance"], "performance.", ["now", "mark", "measure", "clearMarks", "clearMeasures"]],
    [world["performance"], "performance.", ["getEntries", "getEntriesByName", "getEntriesByType"]],
    [world["performance"], "performance.", ["timerify", "eventLoopUtilization", "toJSON"]],
    [perfHooks.PerformanceObserver.prototype, "PerformanceObserver.", ["observe"]],
    [temporal?.Now, "Temporal.Now.", Object.keys(temporalNow)],
    [threads, "", ["receiveMessageOnPort"]],
    [threads.MessagePort.prototype, "MessagePort.", ["postMessage"]],
    [prototypeOf(threads.BroadcastChannel), "BroadcastChannel.", ["postMessage"]],
    [Reflect.get(threads, "locks"), "navigator.locks.", ["request", "query"]],
    [prototypeOf(world["Storage"]), "Storage.", ["getItem", "setItem", "removeItem", "clear", "key"]],
    [world["process"], "process.", ["nextTick", "hrtime", "uptime"]],
    [world["crypto"], "crypto.", ["randomUUID", "getRandomValues"]],
    // The getRandomValues of node:crypto calls the global getRandomValues.
    [crypto, "node:crypto.", ["randomUUID", "randomBytes", "randomInt", "randomFill", "randomFillSync"]],
    [world, "", [...timerFunctions, "queueMicrotask", "fetch"]],
    [timers, "node:", timerFunctions],
    [timerPromises, "node:timers.", ["setTimeout", "setInterval", "setImmediate"]],
    [timerPromises.scheduler, "scheduler.", ["wait", "yield"]],
    [world["AbortSignal"], "AbortSignal.", ["timeout"]],
    [AsyncLocalStorage.prototype, "AsyncLocalStorage.", ["enterWith"]],
    [world["console"], "console.", ["log", "info", "warn", "error", "debug"]],
  ];
}

function timeStamp(this: Event): unknown {
  const real = (): unknown => readTimeStamp.call(this);
  return current()?.ambient?.call("Event.timeStamp", [], real, this) ?? real();
}

function traps(): Trap[] {
  const world = globalThis as unknown as Holder;
  const found: Trap[] = [];
  const define = (holder: Holder, key: string, trap: PropertyDescriptor): void => {
    found.push({ holder, key, trap, before: Object.getOwnPropertyDescriptor(holder, key) });
  };
  const put = (holder: Holder, key: string, value: unknown): void => define(holder, key, { value, writable: true });
  put(world, "Date", trapOfDate(world["Date"] as DateConstructor));
  for (const [holder, prefix, keys] of guardedFunctions(world)) {
    for (const key of keys) {
      const real = (holder as Holder | undefined)?.[key];
      if (typeof real === "function") put(holder as Holder, key, trapOf(real, prefix + key));
    }
  }
  for (const name of guardedClasses) {
    const real = world[name] as { readonly prototype: Holder };
    const trap = trapOfClass(real, name);
    for (const holder of [world, threads, perfHooks] as Holder[]) if (holder[name] === real) put(holder, name, trap);
    put(real.prototype, "constructor", trap);
  }
  define(Event.prototype as unknown as Holder, "timeStamp", { get: timeStamp });
  const { timeOrigin } = performance;
  const get = (): unknown => current()?.ambient?.call("performance.timeOrigin", [], () => timeOrigin, undefined) ?? timeOrigin;
  define(world["performance"] as Holder, "timeOrigin", { get });
  for (const [holder, key, trap] of jobTraps) put(holder, key, trap);
  for (const [type, methods] of byLocale) {
    const { prototype } = world[type] as { readonly prototype: Holder };
    for (const method of methods) put(prototype, method, trapOfMethod(prototype[method], type, method));
  }
  return found;
}

/** The context of the node whose code is running. It is a plain variable, because it changes with every event. */
let running: GuardedContext | undefined;
let findRunning: (() => GuardedContext | undefined) | undefined;
/** Set while user modules are imported. */
let fixed: GlobalReplacements | undefined;
let set: Trap[] = [];
let depth = 0;

export function enterHandler(context: GuardedContext = {}): void {
  running = context;
}
export function leaveHandler(): void {
  running = undefined;
}

/**
 * For callbacks that begin without `enterHandler`: while `find` is set, it determines whether a node's code is nevertheless
 * running.
 */
export function findRunningWith(find: typeof findRunning): void {
  findRunning = find;
}

function applyOutsideHandler(real: RealCall, self: unknown, args: unknown[]): unknown {
  const [context, find] = [running, findRunning];
  running = findRunning = undefined;
  try {
    return Reflect.apply(real, self, args);
  } finally {
    running = context;
    findRunning = find;
  }
}

/** Sets the guards for one run, and returns a function that removes them. Outside of handlers the guarded functions work as usual. */
export function setGuards(): () => void {
  const releaseLocale = fixLocale();
  wrapFileFunctions(applyOutsideHandler);
  if (depth++ === 0) {
    set = traps();
    for (const { holder, key, trap, before } of set)
      Object.defineProperty(holder, key, { configurable: true, enumerable: before?.enumerable ?? false, ...trap });
    // For functions that are imported by name. Those names keep their traps afterwards, which saves time and does no harm.
    syncBuiltinESMExports();
  }
  let released = false;
  return () => {
    if (released) return;
    released = true;
    running = undefined;
    findRunning = undefined;
    for (const { holder, key, before } of --depth > 0 ? [] : set) {
      if (before === undefined) Reflect.deleteProperty(holder, key);
      else Object.defineProperty(holder, key, before);
    }
    releaseLocale();
  };
}

let end: (() => void) | undefined;

/**
 * Marks the beginning or end of the import of user modules. During the import, the guarded functions return the same values in
 * every process.
 */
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
