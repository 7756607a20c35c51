/** The events of a service worker. Each lasts until the promises that it was given have been settled. */

import { eventClass } from "../../../nodejs/events.ts";
import { dispatch } from "../../apis/events.ts";
import type { WorkerScope } from "../load.ts";

type Init = Readonly<Record<string, unknown>>;

/** Why an event has failed. */
export type Rejection = { readonly reason: unknown } | undefined;

interface Lifetime {
  /** The promises that are not settled, and one for the dispatch itself. */
  pending: number;
  rejection: Rejection;
  readonly onEnd: (rejection: Rejection) => void;
}

/** Only the events that the browser has fired have one. */
const lifetimes = new WeakMap<Event, Lifetime>();

function release(lifetime: Lifetime): void {
  if (--lifetime.pending === 0) lifetime.onEnd(lifetime.rejection);
}

const invalidState = (method: string, type: string, why: string): DOMException =>
  new DOMException(`Failed to execute '${method}' on '${type}': ${why}`, "InvalidStateError");

function extend(event: Event, promise: unknown): void {
  const lifetime = lifetimes.get(event);
  if (lifetime === undefined || lifetime.pending === 0)
    throw invalidState("waitUntil", "ExtendableEvent", "The event handler is already finished.");
  lifetime.pending++;
  // The further step lets a reaction to the same promise extend the event again.
  void Promise.resolve(promise)
    .catch((reason: unknown) => {
      lifetime.rejection ??= { reason };
    })
    .then(() => release(lifetime));
}

class ExtendableEvent extends Event {
  waitUntil(promise: unknown): void {
    extend(this, promise);
  }
}

function extendable(name: string, defaults: Init): new (type: string, init?: Init) => ExtendableEvent {
  const type = eventClass(name, defaults);
  Object.setPrototypeOf(type.prototype, ExtendableEvent.prototype);
  return type as never;
}

/** What each fetch event was given by `respondWith`. */
const responses = new WeakMap<Event, Promise<unknown>>();

class FetchEvent extends extendable("FetchEvent", {
  request: undefined,
  clientId: "",
  resultingClientId: "",
  handled: undefined,
}) {
  /** Navigation preload cannot be enabled. */
  get preloadResponse(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  respondWith(response: unknown): void {
    if (Number(this.eventPhase) === 0) throw invalidState("respondWith", "FetchEvent", "The event handler is already finished.");
    if (responses.has(this)) throw invalidState("respondWith", "FetchEvent", "respondWith() was already called.");
    const promise = Promise.resolve(response);
    extend(
      this,
      promise.catch(() => {}),
    );
    responses.set(this, promise);
    this.stopImmediatePropagation();
  }
}

/** Undefined if no listener has called `respondWith`. */
export const responseTo = (event: Event): Promise<unknown> | undefined => responses.get(event);

export const serviceEvents = {
  ExtendableEvent,
  FetchEvent,
  InstallEvent: extendable("InstallEvent", {}),
  SyncEvent: extendable("SyncEvent", { tag: "", lastChance: false }),
  ExtendableMessageEvent: extendable("ExtendableMessageEvent", {
    ...{ data: null, origin: "", lastEventId: "" },
    ...{ source: null, ports: Object.freeze([]) },
  }),
} as const;

/** Call it in a task of the worker. `afterDispatch` is called before `onEnd`. A listener that throws does not fail the event. */
export function dispatchExtendable(
  { load, global }: WorkerScope,
  event: Event,
  afterDispatch: () => void,
  onEnd: Lifetime["onEnd"],
): void {
  const lifetime: Lifetime = { pending: 1, rejection: undefined, onEnd };
  lifetimes.set(event, lifetime);
  dispatch(load, global, event);
  afterDispatch();
  release(lifetime);
}
