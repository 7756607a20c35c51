/**
 * The listeners of an event target, and the dispatch of an event as the DOM standard defines it. The EventTarget of Node.js has no parents,
 * runs no microtasks between listeners, and differs between versions.
 */

import { hiddenField } from "../hidden-field.ts";

interface Listener {
  readonly type: string;
  callback: unknown;
  readonly capture: boolean;
  readonly once: boolean;
  /** Whether it was set through an attribute like `onsuccess`. */
  readonly isHandler: boolean;
}

function toOptions(options: unknown): { capture?: unknown; once?: unknown; signal?: AbortSignal } {
  return typeof options === "object" && options !== null ? options : { capture: options };
}

export class Listeners {
  /** In the order of their calls. */
  readonly all = new Set<Listener>();

  add(type: unknown, callback: unknown, options?: unknown): void {
    const { capture, once, signal } = toOptions(options);
    if (callback === null || callback === undefined || signal?.aborted || this.find(type, callback, capture)) return;
    const listener = { type: `${type}`, callback, capture: Boolean(capture), once: Boolean(once), isHandler: false };
    this.all.add(listener);
    signal?.addEventListener("abort", () => this.all.delete(listener));
  }

  remove(type: unknown, callback: unknown, options?: unknown): void {
    const listener = this.find(type, callback, toOptions(options).capture);
    if (listener !== undefined) this.all.delete(listener);
  }

  has(type: string): boolean {
    return [...this.all].some((listener) => listener.type === type);
  }

  getHandler(type: string): unknown {
    return this.handlerOf(type)?.callback ?? null;
  }

  /** A handler keeps its place among the listeners when it is replaced. */
  setHandler(type: string, callback: unknown): void {
    const handler = this.handlerOf(type);
    if (typeof callback !== "function") this.all.delete(handler!);
    else if (handler !== undefined) handler.callback = callback;
    else this.all.add({ type, callback, capture: false, once: false, isHandler: true });
  }

  private find(type: unknown, callback: unknown, capture: unknown): Listener | undefined {
    const name = `${type}`;
    for (const one of this.all)
      if (!one.isHandler && one.type === name && one.callback === callback && one.capture === Boolean(capture)) return one;
    return undefined;
  }

  private handlerOf(type: string): Listener | undefined {
    for (const listener of this.all) if (listener.isHandler && listener.type === type) return listener;
    return undefined;
  }
}

/** A target on the path of an event. `object` is what the page sees. */
export interface PathEntry {
  readonly object: object;
  readonly listeners: Listeners;
}

export interface DispatchOptions {
  /** Whether the browser fires the event, and not the page. */
  readonly isTrusted: boolean;
  /** The page's `performance.now()`. Node.js would stamp the event with the real time. */
  readonly timeStamp: number;
  /** Gets what a listener throws. */
  reportError(error: unknown): void;
  /** Called after each listener. Returns false if the page runs no more code. */
  afterListener(): boolean;
}

const phases = { none: 0, capturing: 1, atTarget: 2, bubbling: 3 };

/** The latest dispatch of an event. */
interface Dispatch {
  readonly path: readonly PathEntry[];
  readonly options: DispatchOptions;
  current: PathEntry | undefined;
  phase: number;
  /** Which listeners are left out: those of later targets and phases, or all later ones. */
  stops: "targets" | "listeners" | undefined;
}

const dispatches = hiddenField<Dispatch>();

function attribute(read: (dispatch: Dispatch) => unknown): PropertyDescriptor {
  function get(this: Event): unknown {
    return read(dispatches.get(this)!);
  }
  return { get, configurable: true };
}

function method(run: (dispatch: Dispatch) => unknown): PropertyDescriptor {
  return { value: attribute(run).get, writable: true, configurable: true };
}

const stopPropagation = (dispatch: Dispatch): void => {
  dispatch.stops ??= "targets";
};

/** Node's own members use private fields, which only its EventTarget can set. */
const members: PropertyDescriptorMap = {
  target: attribute(({ path }) => path[0]!.object),
  srcElement: attribute(({ path }) => path[0]!.object),
  currentTarget: attribute(({ current }) => current?.object ?? null),
  eventPhase: attribute(({ phase }) => phase),
  isTrusted: attribute(({ options }) => options.isTrusted),
  timeStamp: attribute(({ options }) => options.timeStamp),
  cancelBubble: {
    ...attribute(({ stops }) => stops !== undefined),
    set(this: Event, value: unknown) {
      if (value) this.stopPropagation();
    },
  },
  composedPath: method(({ path, current }) => (current === undefined ? [] : path.map(({ object }) => object))),
  stopPropagation: method(stopPropagation),
  stopImmediatePropagation: method((dispatch) => {
    dispatch.stops = "listeners";
  }),
};

/**
 * The class of the browser's most frequent events, which a page takes for `type` itself. Its prototype has the members that `propagate`
 * would define on each event, which costs more than the rest of a dispatch. A page must not see such an event before its dispatch.
 */
export function firedClass<Type extends new (type: string, init?: never) => Event>(type: Type): Type {
  const base: new (type: string, init?: never) => Event = type;
  class Fired extends base {}
  Reflect.deleteProperty(Fired.prototype, "constructor");
  firedPrototypes.add(Object.defineProperties(Fired.prototype, members));
  return Fired as Type;
}

const firedPrototypes = new Set<unknown>();

/** Checks the argument of `dispatchEvent`. */
export function toEvent(event: unknown): Event {
  if (!(event instanceof Event)) throw new TypeError("Failed to execute 'dispatchEvent': parameter 1 is not of type 'Event'.");
  if (event.eventPhase !== phases.none) throw new DOMException("The event is already being dispatched.", "InvalidStateError");
  return event;
}

/** Calls the listeners along `path`, which begins with the target and continues with its parents. */
export function propagate(event: Event, path: readonly PathEntry[], options: DispatchOptions): void {
  const isFresh = dispatches.get(event) === undefined;
  const hasMembers = firedPrototypes.has(Object.getPrototypeOf(event));
  const stops = !(isFresh && hasMembers) && event.cancelBubble ? "targets" : undefined;
  const dispatch: Dispatch = { path, options, current: undefined, phase: phases.none, stops };
  if (isFresh && !hasMembers) Object.defineProperties(event, members);
  dispatches.set(event, dispatch);
  const visit = (entry: PathEntry, capture: boolean): void => {
    dispatch.current = entry;
    dispatch.phase = entry === path[0] ? phases.atTarget : capture ? phases.capturing : phases.bubbling;
    if (entry.listeners.all.size > 0 && dispatch.stops === undefined) callListeners(event, dispatch, entry, capture);
  };
  for (const entry of path.toReversed()) visit(entry, true);
  for (const entry of event.bubbles ? path : path.slice(0, 1)) visit(entry, false);
  dispatch.current = dispatch.stops = undefined;
  dispatch.phase = phases.none;
}

function callListeners(event: Event, dispatch: Dispatch, { object, listeners: { all } }: PathEntry, capture: boolean): void {
  for (const listener of [...all]) {
    if (listener.type !== event.type || listener.capture !== capture || !all.has(listener)) continue;
    if (dispatch.stops === "listeners") return;
    if (listener.once) all.delete(listener);
    const { callback } = listener;
    try {
      if (typeof callback !== "function") (callback as { handleEvent(event: Event): void }).handleEvent(event);
      else if (callback.call(object, event) === false && listener.isHandler) event.preventDefault();
    } catch (error) {
      dispatch.options.reportError(error);
    }
    if (!dispatch.options.afterListener()) dispatch.stops = "listeners";
  }
}
