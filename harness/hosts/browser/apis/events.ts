/** A page's event targets, attributes such as `onmessage`, and the classes of events that Node.js lacks or has only in some versions. */

import { drain } from "../../../sim/tasks/drain.ts";
import { currentProcess } from "../../nodejs/app-process.ts";
import { Listeners, type PathEntry, propagate, toEvent } from "./listeners.ts";

type EventClass = new (type: string, init?: Readonly<Record<string, unknown>>) => Event;

/** `defaults`: the fields that its events have. */
function eventClass(name: string, defaults: Readonly<Record<string, unknown>>): EventClass {
  const fields = Object.entries(defaults);
  const type = class extends Event {
    constructor(type: string, init: Readonly<Record<string, unknown>> = {}) {
      super(type, init);
      for (const [field, value] of fields) Reflect.set(this, field, init[field] === undefined ? value : init[field]);
    }
  };
  Object.defineProperty(type.prototype, Symbol.toStringTag, { value: name });
  return Object.defineProperty(type, "name", { value: name });
}

export const eventClasses = {
  BeforeUnloadEvent: eventClass("BeforeUnloadEvent", {}),
  CloseEvent: eventClass("CloseEvent", { code: 0, reason: "", wasClean: false }),
  ErrorEvent: eventClass("ErrorEvent", { message: "", filename: "", lineno: 0, colno: 0, error: undefined }),
  FocusEvent: eventClass("FocusEvent", { relatedTarget: null }),
  MessageEvent: eventClass("MessageEvent", { data: null, origin: "", lastEventId: "", source: null, ports: Object.freeze([]) }),
  PageTransitionEvent: eventClass("PageTransitionEvent", { persisted: false }),
  PromiseRejectionEvent: eventClass("PromiseRejectionEvent", { promise: undefined, reason: undefined }),
  StorageEvent: eventClass("StorageEvent", { key: null, oldValue: null, newValue: null, url: "", storageArea: null }),
} as const;

// Pages assign a text to it, and Node's own is read-only.
Object.defineProperty(eventClasses.BeforeUnloadEvent.prototype, "returnValue", { value: "", writable: true });

/** The key of a target's state. A private field could not be read through a proxy, such as the window. */
const stateKey = Symbol("listeners");

interface TargetState {
  readonly listeners: Listeners;
  parent: EventTarget | undefined;
}

/** Undefined for a target of Node.js, such as an AbortSignal. */
const stateOf = (target: EventTarget): TargetState | undefined => Reflect.get(target, stateKey);

/** An EventTarget as in a browser. Its methods also accept a target of Node.js as their receiver. */
export class PageTarget extends EventTarget {
  constructor() {
    super();
    Object.defineProperty(this, stateKey, { value: { listeners: new Listeners(), parent: undefined } });
  }

  override addEventListener(...args: Parameters<EventTarget["addEventListener"]>): void {
    const state = stateOf(this);
    if (state === undefined) super.addEventListener(...args);
    else state.listeners.add(...args);
  }

  override removeEventListener(...args: Parameters<EventTarget["removeEventListener"]>): void {
    const state = stateOf(this);
    if (state === undefined) super.removeEventListener(...args);
    else state.listeners.remove(...args);
  }

  override dispatchEvent(event: Event): boolean {
    if (stateOf(this) === undefined) return super.dispatchEvent(event);
    const app = currentProcess()!;
    return notify(this, toEvent(event), { isTrusted: false, timeStamp: app.host.elapsed() - app.startedMs }, false);
  }
}

/** The global `EventTarget` of one load, whose prototype the page may patch. Every event target counts as its instance. */
export function createEventTarget(): unknown {
  const type = class extends PageTarget {
    static override [Symbol.hasInstance](value: unknown): boolean {
      // biome-ignore lint/complexity/noThisInStatic: a subclass inherits this method, and must test for itself
      return Function.prototype[Symbol.hasInstance].call(this === type ? EventTarget : this, value);
    }
  };
  return Object.defineProperty(type, "name", { value: "EventTarget" });
}

/** Lets the events of `target` be captured by `parent`, and bubble to it. */
export function setParent(target: PageTarget, parent: PageTarget): void {
  stateOf(target)!.parent = parent;
}

export function hasListener(target: PageTarget, type: string): boolean {
  return stateOf(target)!.listeners.has(type);
}

function pathOf(object: EventTarget): PathEntry[] {
  const { listeners, parent } = stateOf(object)!;
  return [{ object, listeners }, ...(parent === undefined ? [] : pathOf(parent))];
}

function notify(target: EventTarget, event: Event, stamp: { isTrusted: boolean; timeStamp: number }, drains: boolean): boolean {
  const app = currentProcess()!;
  propagate(event, pathOf(target), {
    ...stamp,
    reportError: (error) => app.threw(error, false),
    afterListener() {
      if (drains) drain();
      return !app.dead;
    },
  });
  return !event.defaultPrevented;
}

/**
 * Fires an event of the browser, and runs the microtasks of each listener before the next. Call it directly in a task, with no code of the
 * page on the stack. Returns false if a listener has cancelled the event.
 */
export function dispatch(clock: { now(): number }, target: EventTarget, event: Event): boolean {
  return notify(target, event, { isTrusted: true, timeStamp: clock.now() }, true);
}

/** Like `dispatch`, while code of the page may be on the stack. No microtask runs meanwhile. */
export function dispatchInScript(clock: { now(): number }, target: EventTarget, event: Event): boolean {
  return notify(target, event, { isTrusted: true, timeStamp: clock.now() }, false);
}

type Handler = (...args: unknown[]) => unknown;

const handlers = new WeakMap<object, Map<string, Handler | null>>();

/** Gives the instances of a class attributes such as `onmessage`. `call` invokes a handler. */
export function defineHandlers(
  type: { readonly prototype: EventTarget },
  names: readonly string[],
  call = (handler: Handler, target: EventTarget, event: Event): unknown => handler.call(target, event),
): void {
  for (const name of names) {
    Object.defineProperty(type.prototype, `on${name}`, {
      configurable: true,
      get(this: EventTarget) {
        return handlers.get(this)?.get(name) ?? null;
      },
      set(this: EventTarget, value: unknown) {
        const own = handlers.get(this) ?? new Map<string, Handler | null>();
        handlers.set(this, own);
        if (!own.has(name) && typeof value !== "function") return;
        if (!own.has(name))
          this.addEventListener(name, (event) => {
            const handler = own.get(name);
            if (handler) call(handler, this, event);
          });
        own.set(name, typeof value === "function" ? (value as Handler) : null);
      },
    });
  }
}
