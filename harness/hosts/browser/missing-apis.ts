/**
 * Decides whether a page has failed for lack of a standard API. Such an API is really absent, so that a feature test can choose a fallback.
 * Its use then causes an ordinary error. If the page catches that, the run goes on, and the use is observed: see
 * `readAbsent`. If it does not, the run ends. The error is known by the API's name, or by its place just after a read of the API.
 */

import { recordObservation } from "../machine/observed.ts";
import { type AppProcess, currentProcess } from "../nodejs/app-process.ts";
import { endAfterRefusal } from "../nodejs/builtins/refused.ts";
import { readPublished, writePublished } from "../nodejs/globals.ts";
import { type AbsentApi, noteAbsentRead } from "../nodejs/lacking.ts";
import { afterRun } from "../nodejs/leftovers.ts";
import { lineOfError } from "../nodejs/places.ts";
import { hiddenGlobals, storageGlobals } from "./global-names.ts";
import { isStandard, lackedDespiteNode } from "./standard-names.ts";

/** A chain of calls may continue on the next lines. */
const maxLineDistance = 3;
const ofUndefined = /\bundefined\b|is not (?:a function|a constructor|an object|iterable)/;

/** Whether an error was thrown on the line of a read, or just below it. */
function isJustAfter(error: Error, read: Error): boolean {
  const [thrownAt, readAt] = [error, read].map((one) => /^(.*):(\d+)$/.exec(lineOfError(one) ?? ""));
  if (!thrownAt || !readAt || thrownAt[1] !== readAt[1]) return false;
  const distance = Number(thrownAt[2]) - Number(readAt[2]);
  return distance >= 0 && distance <= maxLineDistance;
}

function sentenceFor(api: string, line?: string): string {
  const advice = "choose the library's mode that does without it, or give the page a substitute";
  const lack =
    api === "SharedArrayBuffer"
      ? "which a browser has only with cross-origin isolation, and the simulated one never"
      : "which the simulated browser does not have";
  return `the page needs ${api}${line === undefined ? "" : ` (${line})`}, ${lack}; ${advice}`;
}

/** The APIs that store or send data, and that all current browsers have. Without one, a page runs a fallback that none of its users runs. */
const dataApis: ReadonlySet<string> = new Set(["cookieStore", "RTCPeerConnection", "RTCDataChannel", "WebTransport"]);

const fullName = (owner: string, name: string): string => (owner === "window" ? name : `${owner}.${name}`);

/** The page may have chosen a fallback, or may call a copy later and swallow the error. */
function observeTest(api: string): void {
  const details = { item: api, isListed: true } as const;
  recordObservation("absent-feature", `a page looked for ${api}, which the simulated browser does not have`, details);
  if (!dataApis.has(api)) return;
  const text = `the page looked for ${api}, which every browser has and the simulated one lacks, so it may have run a fallback that no browser runs`;
  recordObservation("absent-data-api", text, { place: api });
}

const described = new Map<string, AbsentApi>();
const ofProcess = new WeakMap<AppProcess, MissingApis>();

/** The running page's own value for a missing global, such as a polyfill. Without one, the read is noted. */
function readGlobal(proc: AppProcess, name: string): unknown {
  const own = readPublished(proc, name);
  if (own === undefined) ofProcess.get(proc)?.noteRead("window", name);
  return own;
}

/** The running process, if it has defined this global itself, or if it is a page and this is a standard global. No other process sees the former. */
function processWithGlobal(name: PropertyKey): AppProcess | undefined {
  const proc = currentProcess();
  if (proc === undefined || typeof name !== "string") return undefined;
  return proc.published.has(name) || (ofProcess.has(proc) && isStandard("window", name)) ? proc : undefined;
}

/** In a page with a DOM, a name that is no other global variable is that of an element. */
function elementNamed(name: PropertyKey): unknown {
  const proc = currentProcess();
  return proc !== undefined && typeof name === "string" ? ofProcess.get(proc)?.namedElement?.(name) : undefined;
}

/**
 * Until the run ends, each missing global is a variable without a value in pages, whose reads can be seen. There are about a thousand, so
 * they are not defined one by one. V8 looks for an unknown variable in the prototypes of the global object, and finds a proxy there.
 */
export function watchMissingGlobals(): void {
  const prototype = Object.getPrototypeOf(globalThis) as object;
  const base = Object.getPrototypeOf(prototype) as object;
  const storage = takeFromGlobal(storageGlobals);
  const holderOf = (name: PropertyKey): object => (Object.hasOwn(storage, name) && !isWorkerRunning() ? storage : base);
  const watcher = new Proxy(base, {
    has: (_, name) => name in holderOf(name) || processWithGlobal(name) !== undefined || elementNamed(name) !== undefined,
    get(_, name, receiver) {
      const proc = processWithGlobal(name);
      return proc === undefined
        ? (Reflect.get(holderOf(name), name, receiver) ?? elementNamed(name))
        : readGlobal(proc, String(name));
    },
    set(_, name, value, receiver) {
      const proc = processWithGlobal(name);
      return proc === undefined ? Reflect.set(holderOf(name), name, value, receiver) : writePublished(proc, name, value);
    },
  });
  Object.setPrototypeOf(prototype, watcher);
  afterRun(() => Object.setPrototypeOf(prototype, base));
  for (const name of lackedDespiteNode) if (!hiddenGlobals.includes(name)) hideFromPages(name);
}

/** Moves globals of Node.js to a new object until the run ends, so that V8 asks the proxy for them. */
function takeFromGlobal(names: readonly string[]): object {
  const taken = {};
  for (const name of names) {
    const descriptor = Object.getOwnPropertyDescriptor(globalThis, name)!;
    Object.defineProperty(taken, name, descriptor);
    Reflect.deleteProperty(globalThis, name);
    afterRun(() => Object.defineProperty(globalThis, name, descriptor));
  }
  return taken;
}

function isWorkerRunning(): boolean {
  const proc = currentProcess();
  return proc !== undefined && ofProcess.get(proc)?.isOfWorker === true;
}

/** For a global that Node.js has, so that V8 never reaches the proxy. */
function hideFromPages(name: string): void {
  const usual: unknown = Reflect.get(globalThis, name);
  const before = Object.getOwnPropertyDescriptor(globalThis, name)!;
  Object.defineProperty(globalThis, name, {
    configurable: true,
    get() {
      const proc = processWithGlobal(name);
      return proc === undefined ? (readPublished(currentProcess(), name) ?? usual) : readGlobal(proc, name);
    },
    set: (value: unknown) => writePublished(currentProcess(), name, value),
  });
  afterRun(() => Object.defineProperty(globalThis, name, before));
}

export class MissingApis {
  /** Set for a page with a DOM. Returns the element that has this id or name, if there is one. */
  namedElement: ((name: string) => unknown) | undefined;
  readonly isOfWorker: boolean;
  private readonly app: AppProcess;
  /** By the full name of an absent API: its last name, and an error with the stack of its latest read. The latest comes last. */
  private readonly reads = new Map<string, { readonly name: string; readonly place: Error }>();

  constructor(app: AppProcess, isOfWorker: boolean) {
    this.app = app;
    this.isOfWorker = isOfWorker;
    ofProcess.set(app, this);
  }

  /** The page has read a member that `owner` lacks. */
  noteRead(owner: string, name: PropertyKey): void {
    if (typeof name === "string" && isStandard(owner, name)) this.noteAbsent(owner, name);
  }

  /** The same for a member that is known to be standard. */
  noteAbsent(owner: string, name: string): void {
    const api = fullName(owner, name);
    this.reads.delete(api);
    this.reads.set(api, { name, place: new Error(api) });
    if (!described.has(api))
      described.set(api, { name, sentence: sentenceFor(api), continues: true, observeProbe: () => observeTest(api) });
    if (!this.app.dead && noteAbsentRead(this.app, described.get(api)!) !== "use") observeTest(api);
  }

  /** The page has asked with `in` for a member that `owner` lacks. */
  noteTest(owner: string, name: PropertyKey): void {
    if (typeof name === "string" && isStandard(owner, name) && !this.app.dead) observeTest(fullName(owner, name));
  }

  /** Returns `target` behind a proxy that notes such reads and tests. */
  watch<T extends object>(owner: string, target: T): T {
    return new Proxy(target, {
      get: (_, name, receiver) => {
        if (!(name in target)) this.noteRead(owner, name);
        return Reflect.get(target, name, receiver);
      },
      has: (_, name) => {
        if (!(name in target)) this.noteTest(owner, name);
        return name in target;
      },
    });
  }

  /** For an error that the page has not caught. Ends the run without a verdict if a missing API is its cause, and returns whether it is. */
  blameUncaught(error: unknown): boolean {
    const seen = new Set<unknown>();
    for (let cause = error; cause instanceof Error && !seen.has(cause); cause = cause.cause) {
      seen.add(cause);
      const api = this.apiBehind(cause);
      if (api === undefined) continue;
      endAfterRefusal(this.app, sentenceFor(api), sentenceFor(api, lineOfError(cause)));
      return true;
    }
    return false;
  }

  private apiBehind(error: Error): string | undefined {
    const message = String(error.message);
    // A library may quote the error in one of its own.
    const [, global] = /(?<![.\w$])(\w+) is not (?:defined|a constructor)/.exec(message) ?? [];
    if (global !== undefined && isStandard("window", global)) return global;
    const reads = [...this.reads].reverse();
    const words = message.split(/[^\w$]+/);
    const [named] = reads.find(([, { name, place }]) => words.includes(name) && isJustAfter(error, place)) ?? [];
    if (named !== undefined || !ofUndefined.test(message)) return named;
    const [, used] = /\.(\w+) is not a (?:function|constructor)/.exec(message) ?? [];
    return reads.find(([, { name, place }]) => name === used || (error instanceof TypeError && isJustAfter(error, place)))?.[0];
  }
}
