/** The classes of events that Node.js lacks or has only in some versions, and attributes such as `onmessage`. */

import { setMaxListeners } from "node:events";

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

/** An EventTarget that does not warn of many listeners. */
export class PageTarget extends EventTarget {
  constructor() {
    super();
    setMaxListeners(0, this);
  }
}

/** Returns false if a listener has cancelled the event. `clock`: Node.js would stamp the event with the real time. */
export function dispatch(clock: { now(): number }, target: EventTarget, event: Event): boolean {
  Object.defineProperty(event, "timeStamp", { value: clock.now() });
  return EventTarget.prototype.dispatchEvent.call(target, event);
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
