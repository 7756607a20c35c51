/** Event targets whose events pass from a request through its transaction to its connection. */

import { firedClass, Listeners, propagate, toEvent } from "../apis/listeners.ts";
import { Bound } from "./bindings.ts";
import type { InterfaceName } from "./interfaces.ts";
import type { Session } from "./session.ts";

export const FiredEvent: typeof Event = firedClass(Event);

export abstract class Target extends Bound {
  readonly session: Session;
  readonly listeners = new Listeners();

  constructor(session: Session, kind: InterfaceName) {
    super(session.classes, kind);
    this.session = session;
  }

  protected abstract get parent(): Target | null;

  addEventListener(type: unknown, callback: unknown, options?: unknown): void {
    this.listeners.add(type, callback, options);
  }

  removeEventListener(type: unknown, callback: unknown, options?: unknown): void {
    this.listeners.remove(type, callback, options);
  }

  dispatchEvent(argument: unknown): boolean {
    const event = toEvent(argument);
    this.dispatch(event, false);
    return !event.defaultPrevented;
  }

  getHandler(type: string): unknown {
    return this.listeners.getHandler(type);
  }

  setHandler(type: string, callback: unknown): void {
    this.listeners.setHandler(type, callback);
  }

  /** Fires an event as the browser does, directly in a task of the tab. Returns whether a listener has thrown. */
  fire(event: Event): boolean {
    return this.dispatch(event, true);
  }

  private dispatch(event: Event, isTrusted: boolean): boolean {
    const { session } = this;
    if (session.hasEnded) return false;
    const path: Target[] = [];
    for (let target: Target | null = this; target !== null; target = target.parent) path.push(target);
    let hasThrown = false;
    propagate(event, path, {
      isTrusted,
      timeStamp: session.tab.now(),
      reportError(error) {
        hasThrown = true;
        session.tab.reportError(error);
      },
      afterListener() {
        if (isTrusted) session.checkpoint();
        return !session.hasEnded;
      },
    });
    return hasThrown;
  }
}
