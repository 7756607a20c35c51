/** A page's event targets, and the classes of events that Node.js lacks or has only in some versions. */

import { drain } from "../../../sim/tasks/drain.ts";
import { currentProcess } from "../../nodejs/app-process.ts";
import { eventClass } from "../../nodejs/events.ts";
import { Listeners, type PathEntry, propagate, toEvent } from "./listeners.ts";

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
    return dispatchAlong(pathOf(this), event);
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

/** Gives listeners to all objects with this prototype, which must inherit from PageTarget. `identify` returns what the page sees of one. */
export function adoptTargets(prototype: object, identify: (target: object) => object): void {
  const states = new WeakMap<object, TargetState>();
  Object.defineProperty(prototype, stateKey, {
    // The proxy of a form copies it to its target, and could not list its keys otherwise.
    configurable: true,
    get(this: object) {
      const target = identify(this);
      return states.get(target) ?? states.set(target, { listeners: new Listeners(), parent: undefined }).get(target);
    },
  });
}

export const entryOf = (object: EventTarget): PathEntry => ({ object, listeners: stateOf(object)!.listeners });

function pathOf(object: EventTarget): PathEntry[] {
  const { parent } = stateOf(object)!;
  return [entryOf(object), ...(parent === undefined ? [] : pathOf(parent))];
}

/** Fires an event of the page's own. `path` begins with its target. Returns false if a listener has cancelled the event. */
export function dispatchAlong(path: readonly PathEntry[], event: unknown): boolean {
  const app = currentProcess()!;
  return notify(path, toEvent(event), { isTrusted: false, timeStamp: app.host.elapsed() - app.startedMs }, false);
}

function notify(
  path: readonly PathEntry[],
  event: Event,
  stamp: { isTrusted: boolean; timeStamp: number },
  drains: boolean,
): boolean {
  const app = currentProcess()!;
  propagate(event, path, {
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
  return notify(pathOf(target), event, { isTrusted: true, timeStamp: clock.now() }, true);
}

/** Like `dispatch`, while code of the page may be on the stack. No microtask runs meanwhile. */
export function dispatchInScript(clock: { now(): number }, target: EventTarget, event: Event): boolean {
  return notify(pathOf(target), event, { isTrusted: true, timeStamp: clock.now() }, false);
}
