/**
 * Node's own globals while apps run. A program has its clock, its chance and its timers as parameters; who gets past those (`eval`,
 * `Function("return this")()`, Node's own streams) comes here, and is led to those of the process that is running.
 */

import crypto from "node:crypto";
import zlib from "node:zlib";
import { localMethods } from "./builtins/date.ts";
import { closeParsers } from "./builtins/parsers.ts";
import { compileHere, webAssembly } from "./builtins/webassembly.ts";
import { zlibStreams } from "./builtins/zlib.ts";
import { watchEscapes } from "./escapes.ts";
import { removeLeftovers, watchLanguage } from "./leftovers.ts";
import { type Life, running } from "./life.ts";
import { nameLines } from "./places.ts";

type Call = (this: unknown, ...args: unknown[]) => unknown;

/** Names that programs have put on their globalThis. */
const published = new Set<PropertyKey>();

/** Makes a property of a program's globalThis a free name: every process sees its own. */
export function publish(life: Life, name: PropertyKey, value: unknown): void {
  life.published.set(name, value);
  if (name in globalThis) return;
  published.add(name);
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get: () => running()?.published.get(name),
    set: (next: unknown) => void running()?.published.set(name, next),
  });
}

interface Replaced {
  readonly holder: object;
  readonly name: string;
  readonly before: PropertyDescriptor | undefined;
}

/** How many records of fetches Node keeps by itself. */
const usualTimings = 250;

let depth = 0;
let restore: () => void = () => {};

/** Leads the globals to the running process until the returned function is called. `warns`: of state that programs leave behind. */
export function leadGlobals({ warns } = { warns: true }): () => void {
  if (depth++ === 0) restore = lead(warns);
  let isReleased = false;
  return () => {
    if (isReleased) return;
    isReleased = true;
    if (--depth === 0) restore();
  };
}

function lead(warns: boolean): () => void {
  const stopWatching = watchEscapes(running);
  // Node keeps a record of each fetch, and makes room for more at a real moment.
  const { performance } = globalThis;
  performance.setResourceTimingBufferSize(2 ** 31 - 1);
  const forgetLines = nameLines(() => running()?.origin);
  const replaced: Replaced[] = [];
  const put = (holder: object, name: string, value: unknown): void => {
    const before = Object.getOwnPropertyDescriptor(holder, name);
    replaced.push({ holder, name, before });
    Object.defineProperty(holder, name, { value, writable: true, configurable: true, enumerable: before?.enumerable ?? true });
  };
  /** `find`: what the running process has in the place of it. */
  const dispatch = (holder: object, name: string, find: (globals: Life["globals"]) => unknown): void => {
    const real = Reflect.get(holder, name) as Call | undefined;
    if (typeof real !== "function") return;
    const call: Call = function (...args) {
      const life = running();
      return life === undefined ? real.apply(this, args) : (find(life.globals) as Call)(...args);
    };
    put(holder, name, Object.assign(call, real));
  };
  const member =
    (global: string, name: string) =>
    (globals: Life["globals"]): unknown =>
      Reflect.get(globals[global] as object, name);
  for (const name of ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "setImmediate", "clearImmediate", "fetch"]) {
    dispatch(globalThis, name, (globals) => globals[name]);
  }
  dispatch(Math, "random", member("Math", "random"));
  dispatch(globalThis.performance, "now", member("performance", "now"));
  dispatch(globalThis.crypto, "getRandomValues", member("crypto", "getRandomValues"));
  dispatch(globalThis.crypto, "randomUUID", member("crypto", "randomUUID"));
  dispatch(process, "hrtime", member("process", "hrtime"));
  for (const [name, create] of zlibStreams) dispatch(zlib, name, () => create);
  // fetch draws the boundary of a form with it.
  dispatch(crypto, "randomInt", () => (min: number, max: number) => min + Math.floor(running()!.random() * (max - min)));
  // node:path asks for it.
  dispatch(process, "cwd", member("process", "cwd"));

  for (const [name, call] of Object.entries(compileHere(() => running() !== undefined))) put(webAssembly, name, call);

  for (const [holder, name, method] of localMethods) put(holder, name, method);
  const RealDate = globalThis.Date;
  const now = (): number => ((running()?.globals["Date"] as DateConstructor | undefined) ?? RealDate).now();
  put(
    globalThis,
    "Date",
    new Proxy(RealDate, {
      apply: () => new RealDate(now()).toString(),
      construct: (target, args, type) => Reflect.construct(target, args.length === 0 ? [now()] : args, type) as object,
      get: (target, name, self) => (name === "now" ? now : (Reflect.get(target, name, self) as unknown)),
    }),
  );

  // What a tick throws must not end our own process.
  const tick = process.nextTick.bind(process);
  put(process, "nextTick", (run: Call, ...args: unknown[]) => {
    const life = running();
    if (life === undefined) tick(run, ...args);
    else tick(() => life.dead || life.attempt(() => void run.apply(undefined, args)));
  });
  const microtask = globalThis.queueMicrotask;
  put(globalThis, "queueMicrotask", (run: () => void) => {
    const life = running();
    microtask(life === undefined ? run : () => life.attempt(run));
  });

  // The rejections of a program are its own as well: nobody else hears of them.
  const listeners = process.rawListeners("unhandledRejection") as ((...args: unknown[]) => void)[];
  process.removeAllListeners("unhandledRejection");
  const rejected = (reason: unknown, ...rest: unknown[]): void => {
    const life = running();
    if (life !== undefined) life.threw(reason, true);
    else for (const listener of listeners) listener(reason, ...rest);
  };
  process.on("unhandledRejection", rejected);

  watchLanguage();

  return () => {
    removeLeftovers(warns);
    closeParsers();
    forgetLines();
    stopWatching();
    performance.clearResourceTimings();
    performance.setResourceTimingBufferSize(usualTimings);
    process.off("unhandledRejection", rejected);
    for (const listener of listeners) process.on("unhandledRejection", listener as NodeJS.UnhandledRejectionListener);
    for (const { holder, name, before } of replaced.reverse()) {
      if (before === undefined) Reflect.deleteProperty(holder, name);
      else Object.defineProperty(holder, name, before);
    }
    for (const name of published) Reflect.deleteProperty(globalThis, name);
    published.clear();
  };
}
