/** Event targets whose events pass from a request through its transaction to its connection. Those of Node.js have no parents. */

import { Bound } from "./bindings.ts";
import { failure, toText } from "./idl.ts";
import type { InterfaceName } from "./interfaces.ts";
import type { Session } from "./session.ts";

interface Listener {
  readonly type: string;
  callback: unknown;
  readonly capture: boolean;
  readonly once: boolean;
  /** Whether it was set through an attribute like `onsuccess`. */
  readonly isHandler: boolean;
}

interface Dispatch {
  readonly event: Event;
  /** Whether the browser fires it, and not the page. */
  readonly isTrusted: boolean;
  isStopped: boolean;
  hasThrown: boolean;
}

const phases = { none: 0, capturing: 1, atTarget: 2, bubbling: 3 };

function toOptions(options: unknown): { capture?: unknown; once?: unknown; signal?: AbortSignal } {
  return typeof options === "object" && options !== null ? options : { capture: options };
}

export abstract class Target extends Bound {
  readonly session: Session;
  private readonly listeners = new Set<Listener>();

  constructor(session: Session, kind: InterfaceName) {
    super(session.classes, kind);
    this.session = session;
  }

  protected abstract get parent(): Target | null;

  addEventListener(type: unknown, callback: unknown, options?: unknown): void {
    const { capture, once, signal } = toOptions(options);
    if (callback === null || callback === undefined || signal?.aborted || this.find(type, callback, capture)) return;
    const listener = { type: toText(type), callback, capture: Boolean(capture), once: Boolean(once), isHandler: false };
    this.listeners.add(listener);
    signal?.addEventListener("abort", () => this.listeners.delete(listener));
  }

  removeEventListener(type: unknown, callback: unknown, options?: unknown): void {
    const listener = this.find(type, callback, toOptions(options).capture);
    if (listener !== undefined) this.listeners.delete(listener);
  }

  dispatchEvent(event: unknown): boolean {
    if (!(event instanceof Event)) throw new TypeError("Failed to execute 'dispatchEvent': parameter 1 is not of type 'Event'.");
    if (event.eventPhase !== phases.none) throw failure("InvalidStateError", "The event is already being dispatched.");
    this.dispatch({ event, isTrusted: false, isStopped: false, hasThrown: false });
    return !event.defaultPrevented;
  }

  getHandler(type: string): unknown {
    return this.handlerOf(type)?.callback ?? null;
  }

  /** A handler keeps its place among the listeners when it is replaced. */
  setHandler(type: string, callback: unknown): void {
    const handler = this.handlerOf(type);
    if (typeof callback !== "function") this.listeners.delete(handler!);
    else if (handler !== undefined) handler.callback = callback;
    else this.listeners.add({ type, callback, capture: false, once: false, isHandler: true });
  }

  /** Fires an event as the browser does, directly in a task of the tab. Returns whether a listener has thrown. */
  fire(event: Event): boolean {
    const dispatch = { event, isTrusted: true, isStopped: false, hasThrown: false };
    this.dispatch(dispatch);
    return dispatch.hasThrown;
  }

  private find(type: unknown, callback: unknown, capture: unknown): Listener | undefined {
    const name = toText(type);
    return [...this.listeners].find(
      (other) => !other.isHandler && other.type === name && other.callback === callback && other.capture === Boolean(capture),
    );
  }

  private handlerOf(type: string): Listener | undefined {
    for (const listener of this.listeners) if (listener.isHandler && listener.type === type) return listener;
    return undefined;
  }

  private dispatch(dispatch: Dispatch): void {
    const { event } = dispatch;
    const path: Target[] = [];
    for (let target: Target | null = this; target !== null; target = target.parent) path.push(target);
    let current: Target | undefined;
    let phase = phases.none;
    const fixed = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });
    // Node's own getters read private fields, which only its EventTarget can set.
    Object.defineProperties(event, {
      target: fixed(this.object),
      srcElement: fixed(this.object),
      isTrusted: fixed(dispatch.isTrusted),
      timeStamp: fixed(this.session.tab.now()),
      currentTarget: { get: () => current?.object ?? null, configurable: true },
      eventPhase: { get: () => phase, configurable: true },
      composedPath: fixed(() => (current === undefined ? [] : path.map(({ object }) => object))),
      stopImmediatePropagation: fixed(() => {
        dispatch.isStopped = true;
        event.stopPropagation();
      }),
    });
    const visit = (target: Target, capture: boolean): void => {
      current = target;
      phase = target === this ? phases.atTarget : capture ? phases.capturing : phases.bubbling;
      if (target.listeners.size > 0 && !event.cancelBubble) target.callListeners(dispatch, capture);
    };
    for (const target of path.toReversed()) visit(target, true);
    for (const target of event.bubbles ? path : [this]) visit(target, false);
    current = undefined;
    phase = phases.none;
  }

  private callListeners(dispatch: Dispatch, capture: boolean): void {
    const { event } = dispatch;
    for (const listener of [...this.listeners]) {
      if (listener.type !== event.type || listener.capture !== capture || !this.listeners.has(listener)) continue;
      if (dispatch.isStopped || this.session.hasEnded) return;
      if (listener.once) this.listeners.delete(listener);
      const { callback } = listener;
      try {
        if (typeof callback !== "function") (callback as { handleEvent(event: Event): void }).handleEvent(event);
        else if (callback.call(this.object, event) === false && listener.isHandler) event.preventDefault();
      } catch (error) {
        dispatch.hasThrown = true;
        this.session.tab.reportError(error);
      }
      if (dispatch.isTrusted) this.session.checkpoint();
    }
  }
}
