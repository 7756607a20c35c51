/**
 * Patches Node's globals while apps run. A program gets its clock, randomness and timers as parameters, but `eval`,
 * `Function("return this")()` and Node's own streams bypass those. The patched globals forward to the running process.
 */

import buffer from "node:buffer";
import process from "node:process";
import zlib from "node:zlib";
import { withFileTime } from "../../sim/ambient/file.ts";
import { fixLocale } from "../../sim/contract/locale.ts";
import { type AppProcess, currentProcess } from "./app-process.ts";
import { absentGlobals, globalsOfThisNode } from "./builtins/absent.ts";
import { blobReads, blobStream } from "./builtins/blob.ts";
import { temporalClock } from "./builtins/date.ts";
import { closeParsers } from "./builtins/parsers.ts";
import { compileHere, webAssembly } from "./builtins/webassembly.ts";
import { zlibStreams } from "./builtins/zlib.ts";
import { watchEscapes } from "./escapes.ts";
import { type AbsentApi, readAbsent } from "./lacking.ts";
import { removeLeftovers, watchLanguage } from "./leftovers.ts";
import { nameLines } from "./places.ts";

type Call = (this: unknown, ...args: unknown[]) => unknown;

/** Names that programs have put on their globalThis. */
const published = new Set<PropertyKey>();

/** Exposes a property of a program's globalThis as a global variable. Each process sees its own value. */
export function publish(proc: AppProcess, name: PropertyKey, value: unknown): void {
  proc.published.set(name, value);
  if (name in globalThis) return;
  published.add(name);
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get: () => readPublished(currentProcess(), name),
    set: (next: unknown) => writePublished(currentProcess(), name, next),
  });
}

export function readPublished(proc: AppProcess | undefined, name: PropertyKey): unknown {
  const own = proc?.published.get(name);
  return own instanceof Forwarded ? Reflect.get(own.holder, name) : own;
}

/** Returns false if the variable is read-only. */
export function writePublished(proc: AppProcess | undefined, name: PropertyKey, value: unknown): boolean {
  const before = proc?.published.get(name);
  if (before instanceof Forwarded) return Reflect.set(before.holder, name, value);
  proc?.published.set(name, value);
  return true;
}

/** The value of a global variable that is an accessor of `holder`. */
class Forwarded {
  readonly holder: object;

  constructor(holder: object) {
    this.holder = holder;
  }
}

/** Like `publish`, for an accessor of the program's globalThis. */
export function publishAccessor(proc: AppProcess, name: string, holder: object): void {
  publish(proc, name, new Forwarded(holder));
}

const absentNames: ReadonlySet<string> = new Set(absentGlobals.map(({ name }) => name));

/** What the running process has under the name of an absent global: its own polyfill, or what its host provides. */
const ownValue = (proc: AppProcess, name: string): unknown => readPublished(proc, name) ?? proc.globals[name];

/** Whether the running process finds a value under this name in the real global object. */
export function hasGlobal(name: string): boolean {
  const proc = currentProcess();
  return (proc !== undefined && absentNames.has(name) ? ownValue(proc, name) : Reflect.get(globalThis, name)) !== undefined;
}

/** Hides the global from programs, and records their reads of it. */
function hide(api: AbsentApi): Replacement {
  const { name } = api;
  const before = Object.getOwnPropertyDescriptor(globalThis, name);
  const isReal = globalsOfThisNode.has(name);
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get() {
      const proc = currentProcess();
      if (proc === undefined) return (before?.get?.call(globalThis) ?? before?.value) as unknown;
      return ownValue(proc, name) ?? (isReal ? readAbsent(api) : undefined);
    },
    set: (value: unknown) => void currentProcess()?.published.set(name, value),
  });
  return { holder: globalThis, name, before };
}

interface Replacement {
  readonly holder: object;
  readonly name: string;
  readonly before: PropertyDescriptor | undefined;
}

/** Node's default size of the resource timing buffer, which records fetches. */
const usualTimings = 250;

let depth = 0;
let restore: () => void = () => {};

/**
 * Redirects the globals to the running process until the returned function is called. `warns`: whether to warn about
 * leaked state. `hasUserCode`: whether any JavaScript of the user runs.
 */
export function leadGlobals({ warns = true, hasUserCode = true } = {}): () => void {
  const releaseLocale = fixLocale();
  if (depth++ === 0) restore = installRedirects(warns, hasUserCode);
  let isReleased = false;
  return () => {
    if (isReleased) return;
    isReleased = true;
    if (--depth === 0) restore();
    releaseLocale();
  };
}

/** Replacements for functions whose work Node would finish in real time, or earlier than a browser. */
function withoutRealWaits(): (readonly [holder: object, name: string, value: unknown])[] {
  const isInProcess = (): boolean => currentProcess() !== undefined;
  const compilers = Object.entries(compileHere(isInProcess)).map(([name, call]) => [webAssembly, name, call] as const);
  const ofBlobs = Object.entries({ ...blobReads(), stream: blobStream() });
  return [...compilers, ...ofBlobs.map(([name, call]) => [Blob.prototype, name, call] as const)];
}

/** Node's classes call the real `process.emitWarning` also when a page uses them, so their warnings are filtered here. */
function warningFilter(): readonly [holder: object, name: string, value: unknown] {
  const emit = process.emitWarning as Call;
  const filtered: Call = (...args) => (currentProcess()?.showsWarningsOfNode === false ? undefined : emit.apply(process, args));
  return [process, "emitWarning", filtered];
}

function redirectedDate(RealDate: DateConstructor): DateConstructor {
  const now = (): number => ((currentProcess()?.globals["Date"] as DateConstructor | undefined) ?? RealDate).now();
  return new Proxy(RealDate, {
    apply: () => new RealDate(now()).toString(),
    construct: (target, args, type) => Reflect.construct(target, args.length === 0 ? [now()] : args, type) as object,
    get: (target, name, self) => (name === "now" ? now : (Reflect.get(target, name, self) as unknown)),
  });
}

function redirectedFile(): (readonly [holder: object, name: string, value: unknown])[] {
  const redirected = new Proxy(File, {
    construct: (target, args, type) => Reflect.construct(target, withFileTime(args, Date.now), type) as object,
  });
  return [
    [globalThis, "File", redirected],
    [buffer, "File", redirected],
    [File.prototype, "constructor", redirected],
  ];
}

function installRedirects(warns: boolean, hasUserCode: boolean): () => void {
  // Node makes these on first use, which `pipe` causes. In a run that would count as an escape.
  void [process.stdout, process.stderr];
  const stopWatching = watchEscapes(currentProcess);
  // Node records each fetch, and handles a full buffer in real time.
  const { performance } = globalThis;
  performance.setResourceTimingBufferSize(2 ** 31 - 1);
  const earlierLine = () => currentProcess()?.origin;
  const forgetLines = nameLines(earlierLine, () => currentProcess()?.loop, hasUserCode);
  const replaced = absentGlobals.map(hide);
  const put = (holder: object, name: string, value: unknown): void => {
    const before = Object.getOwnPropertyDescriptor(holder, name);
    replaced.push({ holder, name, before });
    Object.defineProperty(holder, name, { value, writable: true, configurable: true, enumerable: before?.enumerable ?? true });
  };
  /** `find` returns the running process's replacement for the function. */
  const dispatch = (holder: object, name: string, find: (globals: AppProcess["globals"]) => unknown): void => {
    const real = Reflect.get(holder, name) as Call | undefined;
    if (typeof real !== "function") return;
    const call: Call = function (...args) {
      const proc = currentProcess();
      return proc === undefined ? real.apply(this, args) : (find(proc.globals) as Call)(...args);
    };
    put(holder, name, Object.assign(call, real));
  };
  const member =
    (global: string, name: string) =>
    (globals: AppProcess["globals"]): unknown =>
      Reflect.get(globals[global] as object, name);
  for (const name of ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "setImmediate", "clearImmediate", "fetch"]) {
    dispatch(globalThis, name, (globals) => globals[name]);
  }
  dispatch(Math, "random", member("Math", "random"));
  dispatch(globalThis.performance, "now", member("performance", "now"));
  dispatch(globalThis.crypto, "getRandomValues", member("crypto", "getRandomValues"));
  dispatch(globalThis.crypto, "randomUUID", member("crypto", "randomUUID"));
  for (const [holder, name, read] of temporalClock) dispatch(holder, name, (globals) => read(globals["Date"] as DateConstructor));
  dispatch(process, "hrtime", member("process", "hrtime"));
  for (const [name, create] of zlibStreams) dispatch(zlib, name, () => create);
  // node:path asks for it.
  dispatch(process, "cwd", member("process", "cwd"));

  // The harness imports the real one from node:process.
  replaced.push({ holder: globalThis, name: "process", before: Object.getOwnPropertyDescriptor(globalThis, "process") });
  Object.defineProperty(globalThis, "process", {
    configurable: true,
    get: () => currentProcess()?.globals["process"] ?? process,
  });

  for (const replacement of [...withoutRealWaits(), ...redirectedFile(), warningFilter()]) put(...replacement);

  put(globalThis, "Date", redirectedDate(globalThis.Date));

  // An exception in a program's tick must not end the real process.
  const tick = process.nextTick.bind(process);
  put(process, "nextTick", (run: Call, ...args: unknown[]) => {
    const proc = currentProcess();
    if (proc === undefined) tick(run, ...args);
    else tick(() => proc.dead || proc.attempt(() => void run.apply(undefined, args)));
  });
  const microtask = globalThis.queueMicrotask;
  put(globalThis, "queueMicrotask", (run: () => void) => {
    const proc = currentProcess();
    microtask(proc === undefined ? run : () => proc.attempt(run));
  });

  // A program's unhandled rejections go only to that program, not to the real process's listeners.
  const listeners = process.rawListeners("unhandledRejection") as ((...args: unknown[]) => void)[];
  process.removeAllListeners("unhandledRejection");
  const rejected = (reason: unknown, ...rest: unknown[]): void => {
    const proc = currentProcess();
    if (proc !== undefined) proc.threw(reason, true);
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
