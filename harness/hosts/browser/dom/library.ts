/**
 * Evaluates happy-dom for one load of a page.
 *
 * Frameworks and Testing Library change the prototypes of the DOM, so two loads must not share its classes. A thread compiles the library
 * once, and each load evaluates it with its own clock and timers. Its modules for sockets, files and processes are empty.
 */

import * as buffer from "node:buffer";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { ReadableStream } from "node:stream/web";
import * as url from "node:url";
import * as util from "node:util";
import { compileFunction } from "node:vm";
import { outsideProcess } from "../../nodejs/app-process.ts";
import { createProxyClass } from "./named-properties.ts";

// biome-ignore lint/suspicious/noExplicitAny: the library's declarations leave out the members that the simulation replaces
export type Loose = any;

export interface Library {
  /** The library's own window, which the page never sees. */
  readonly inner: Loose;
  /** The keys of its internal members. */
  readonly keys: Loose;
  /** The prototype from which all its nodes inherit. */
  readonly targetPrototype: Loose;
  /** Its object for the tab. */
  readonly frame: Loose;
}

/** The library's name in stack traces. */
export const libraryFile = "/node_modules/happy-dom/index.js";

const variables = ["setTimeout", "clearTimeout", "performance", "WeakRef", "Date", "Math", "console"];
let compiled: ((...args: unknown[]) => void) | undefined;

function compile(): (...args: unknown[]) => void {
  const folder = import.meta.url.endsWith(".ts") ? "../../../../dist/harness" : "../../..";
  const text = readFileSync(new URL(`${folder}/libraries/happy-dom.cjs`, import.meta.url), "utf8");
  const parameters = ["module", "require", "globalThis", "process", "Proxy", ...variables];
  return compileFunction(`"use strict";${text}`, parameters, { filename: libraryFile }) as () => void;
}

/** The base of the library's events. It is the page's `Event`, so that any event can be fired at any target. */
function createEventBase(window: Loose): Loose {
  return class extends Event {
    readonly #timeStamp: number = window.performance.now();
    override get timeStamp(): number {
      return this.#timeStamp;
    }
  };
}

/** The library reads and writes the fields of an event under its own keys. */
function aliasFields(prototype: object, keys: Loose): void {
  for (const field of ["type", "bubbles", "cancelable", "defaultPrevented", "eventPhase", "target"] as const)
    Object.defineProperty(prototype, keys[field], {
      get(this: Event) {
        return this[field];
      },
      set(this: Event, value: unknown) {
        const next = { type: this.type, bubbles: this.bubbles, cancelable: this.cancelable, [field]: value };
        this.initEvent(next.type, next.bubbles, next.cancelable);
      },
    });
}

/** `window`: the global object of the page. */
export function openLibrary(window: Loose, href: string): Library {
  compiled ??= outsideProcess(compile);
  const event = createEventBase(window);
  const modules: Record<string, unknown> = {
    event,
    buffer,
    url,
    util,
    "stream/web": { ReadableStream },
    net: { isIP },
    vm: { Script: class {}, isContext: () => true },
    crypto: window.crypto,
  };
  const { setTimeout, clearTimeout, setInterval, clearInterval, console } = window;
  const timers = { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate: setTimeout, clearImmediate: clearTimeout };
  // The library binds its timers to its global object, which those of the page refuse as their receiver.
  const own: Loose = { Date: window.Date, Math: window.Math };
  for (const [name, call] of Object.entries(timers)) own[name] = (...args: unknown[]) => call(...args);
  const global = new Proxy(own, { get: (_, name) => own[name] ?? Reflect.get(globalThis, name) });
  const module: Loose = {};
  const require = (name: string): unknown => modules[name.replace("node:", "")] ?? {};
  const process = { platform: "linux", arch: "x64" };
  compiled(module, require, global, process, createProxyClass(libraryFile), ...variables.map((name) => window[name]));
  const { GlobalWindow, EventTarget, WindowBrowserContext, PropertySymbol: keys } = module.exports;
  aliasFields(event.prototype, keys);
  const settings = { disableCSSFileLoading: true, disableJavaScriptFileLoading: true, handleDisabledFileLoadingAsSuccess: true };
  const inner = new GlobalWindow({ url: href, console, settings });
  return { inner, keys, targetPrototype: EventTarget.prototype, frame: new WindowBrowserContext(inner).getBrowserFrame() };
}

/** The object from which `prototype` inherits a member, or `prototype` itself. */
export const holderOf = (prototype: object, name: PropertyKey): object =>
  Object.hasOwn(prototype, name) ? prototype : holderOf(Object.getPrototypeOf(prototype), name);

/** Calls `before` ahead of each call of a method or a getter. */
export function intercept(prototype: object, name: PropertyKey, before: (target: Loose, args: Loose[]) => void): void {
  const descriptor = Object.getOwnPropertyDescriptor(holderOf(prototype, name), name)!;
  const kind = descriptor.get === undefined ? "value" : "get";
  const original = descriptor[kind];
  function intercepted(this: unknown, ...args: unknown[]): unknown {
    before(this, args);
    return original.apply(this, args);
  }
  Object.defineProperty(prototype, name, { ...descriptor, [kind]: intercepted });
}
