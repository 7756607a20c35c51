/**
 * The objects `ServiceWorker` and `ServiceWorkerRegistration` of one page or service worker. Each is a copy of what the browser knows. The
 * browser sends each change in a task, and these tasks keep their order, so a scope sees every state although it may lag behind.
 */

import { defineHandlers } from "../../../nodejs/events.ts";
import { markError } from "../../../nodejs/fault-errors.ts";
import { dispatch, PageTarget } from "../../apis/events.ts";
import { type Message, pack } from "../../apis/ports.ts";
import type { MissingApis } from "../../missing-apis.ts";
import type { PageLoad } from "../../page-load.ts";
import type { OriginWorkers } from "./origin.ts";
import type { Place, Registration } from "./registration.ts";
import type { ServiceVersion, WorkerState } from "./version.ts";

class ServiceWorker extends PageTarget {
  readonly scriptURL: string;
  state: WorkerState;
  readonly #send: (message: Message) => void;

  constructor({ choice, state }: ServiceVersion, send: (message: Message) => void) {
    super();
    this.scriptURL = choice.url.href;
    this.state = state;
    this.#send = send;
  }

  postMessage(value: unknown, transfer?: unknown): void {
    this.#send(pack(value, transfer));
  }
}
defineHandlers(ServiceWorker, ["statechange", "error"]);

/** By each object that a scope has for a registration. */
const sources = new WeakMap<object, { readonly view: View; readonly registration: Registration }>();

class SyncManager {
  async register(tag: unknown): Promise<void> {
    const { view, registration } = sources.get(this)!;
    if (registration.active === undefined)
      throw new DOMException("Registration failed - no active Service Worker", "InvalidStateError");
    const hasPage = view.origin.pages.length > 0;
    if (hasPage) registration.sync.register(String(tag));
    await view.reply(undefined);
    if (!hasPage) throw new DOMException("Attempted to register a sync event without a window.", "InvalidAccessError");
  }

  getTags(): Promise<string[]> {
    const { view, registration } = sources.get(this)!;
    return view.reply([...registration.sync.tags.keys()]);
  }
}

/** The error of a job that has failed. Only a fault or an error that has been reported by itself can cause one. */
export function jobError(verb: "register" | "update", scope: string, why: string): TypeError {
  const error = new TypeError(`Failed to ${verb} a ServiceWorker for scope ('${scope}'): ${why}`);
  return markError(error, { what: "a service worker could not be loaded" });
}

class ServiceWorkerRegistration extends PageTarget {
  scope = "";
  installing: ServiceWorker | null = null;
  waiting: ServiceWorker | null = null;
  active: ServiceWorker | null = null;
  readonly updateViaCache = "imports";
  readonly sync = new SyncManager();

  async update(): Promise<this> {
    const { view, registration } = sources.get(this)!;
    const isOwn = registration.installing?.thread?.scope?.load === view.load;
    if (registration.newest === undefined || isOwn)
      throw new DOMException("Failed to update a ServiceWorker", "InvalidStateError");
    const error = await new Promise<string | undefined>((resolve) =>
      view.origin.update(registration, (why) => view.post(() => resolve(why))),
    );
    if (error !== undefined) throw jobError("update", this.scope, error);
    return this;
  }

  unregister(): Promise<boolean> {
    const { view } = sources.get(this)!;
    return new Promise((resolve) => view.origin.unregister(this.scope, (result) => view.post(() => resolve(result))));
  }
}
defineHandlers(ServiceWorkerRegistration, ["updatefound"]);

export const viewClasses = { ServiceWorker, ServiceWorkerRegistration, SyncManager };

export class View {
  readonly origin: OriginWorkers;
  readonly load: PageLoad;
  private readonly missing: MissingApis;
  private readonly send: (to: ServiceVersion, message: Message) => void;
  private readonly workers = new Map<ServiceVersion, ServiceWorker>();
  private readonly registrations = new Map<Registration, ServiceWorkerRegistration>();

  /** `send`: posts a message from this scope to a service worker. */
  constructor(origin: OriginWorkers, load: PageLoad, missing: MissingApis, send: View["send"]) {
    this.origin = origin;
    this.load = load;
    this.missing = missing;
    this.send = send;
    origin.views.add(this);
    load.onEnd.push(() => origin.views.delete(this));
  }

  post(work: () => void): void {
    this.load.post("message", work, this.load.hopMs());
  }

  /** Resolves after the changes that have been sent so far. */
  reply<T>(value: T): Promise<T> {
    return new Promise((resolve) => this.post(() => resolve(value)));
  }

  workerOf(version: ServiceVersion | undefined): ServiceWorker | null {
    if (version === undefined) return null;
    if (!this.workers.has(version))
      this.workers.set(version, new ServiceWorker(version, (message) => this.send(version, message)));
    return this.workers.get(version)!;
  }

  registrationOf(registration: Registration): ServiceWorkerRegistration {
    const known = this.registrations.get(registration);
    if (known !== undefined) return known;
    const own = this.missing.watch("registration", new ServiceWorkerRegistration());
    own.scope = registration.scope;
    for (const place of ["installing", "waiting", "active"] as const) own[place] = this.workerOf(registration[place]);
    for (const object of [own, own.sync]) sources.set(object, { view: this, registration });
    this.registrations.set(registration, own);
    return own;
  }

  onState(version: ServiceVersion): void {
    const [worker, { state }] = [this.workers.get(version), version];
    if (worker === undefined) return;
    this.post(() => {
      worker.state = state;
      dispatch(this.load, worker, new Event("statechange"));
    });
  }

  onPlace(registration: Registration, place: Place): void {
    const own = this.registrations.get(registration);
    if (own === undefined) return;
    const worker = this.workerOf(registration[place]);
    this.post(() => {
      own[place] = worker;
    });
  }

  onUpdateFound(registration: Registration): void {
    const own = this.registrations.get(registration);
    if (own !== undefined) this.post(() => dispatch(this.load, own, new Event("updatefound")));
  }
}
