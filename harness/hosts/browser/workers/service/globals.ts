/** The globals that only a service worker has, and the messages that it gets. */

import { notice } from "../../../nodejs/diagnostics/notices.ts";
import { type Message, pack, unpack } from "../../apis/ports.ts";
import type { PageFetch } from "../../network/fetch.ts";
import type { WorkerScope } from "../load.ts";
import { serviceEvents } from "./events.ts";
import { Client as KnownClient, type OriginWorkers } from "./origin.ts";
import type { Registration } from "./registration.ts";
import type { ServiceVersion } from "./version.ts";
import { View } from "./view.ts";

/** What the browser needs of each running worker. `fetch` is the original one. */
const running = new WeakMap<WorkerScope, { readonly view: View; readonly fetch: PageFetch }>();

export const fetchOf = (scope: WorkerScope): PageFetch => running.get(scope)!.fetch;

const typeOf = ({ load }: KnownClient): string =>
  load.worker === undefined ? "window" : load.worker.kind === "shared" ? "sharedworker" : "worker";

class Client {
  readonly id: string;
  readonly url: string;
  readonly type: string;
  readonly frameType: string;
  readonly #send: (message: Message) => void;

  constructor(client: KnownClient, version: ServiceVersion) {
    this.id = client.id;
    this.url = client.load.url.href;
    this.type = typeOf(client);
    this.frameType = this.type === "window" ? "top-level" : "none";
    this.#send = (message) => client.link?.onMessage(version, message);
  }

  postMessage(value: unknown, transfer?: unknown): void {
    this.#send(pack(value, transfer));
  }
}

class WindowClient extends Client {
  readonly focused: boolean;
  readonly visibilityState: string;

  constructor(client: KnownClient, version: ServiceVersion) {
    super(client, version);
    this.focused = !client.load.isHidden;
    this.visibilityState = client.load.isHidden ? "hidden" : "visible";
  }

  focus(): Promise<never> {
    return Promise.reject(withoutClick());
  }
}

/** Chromium allows this only after a click on a notification. */
const withoutClick = (): DOMException => new DOMException("Not allowed to focus or open a window.", "InvalidAccessError");

function describeClient(client: KnownClient, version: ServiceVersion, { missing }: WorkerScope): Client {
  if (client.load.worker !== undefined) return new Client(client, version);
  const own = new WindowClient(client, version);
  return Object.defineProperty(own, "navigate", { get: () => missing.noteRead("client", "navigate") });
}

class Clients {
  readonly #registration: Registration;
  readonly #version: ServiceVersion;
  readonly #scope: WorkerScope;

  constructor(registration: Registration, version: ServiceVersion, scope: WorkerScope) {
    this.#registration = registration;
    this.#version = version;
    this.#scope = scope;
  }

  async get(id: unknown): Promise<Client | undefined> {
    const { view } = running.get(this.#scope)!;
    const waiting = [...view.origin.clients].find((client) => client.id === id)?.afterNavigation;
    if (waiting !== undefined) await new Promise<void>((resolve) => waiting.push(() => view.post(resolve)));
    return (await this.#find((client) => client.id === id))[0];
  }

  matchAll(options?: { readonly type?: unknown; readonly includeUncontrolled?: unknown } | null): Promise<Client[]> {
    const { type = "window", includeUncontrolled } = options ?? {};
    return this.#find(
      (client) =>
        (type === "all" || type === typeOf(client)) && (Boolean(includeUncontrolled) || client.controller === this.#version),
    );
  }

  async claim(): Promise<void> {
    const version = this.#version;
    const registration = this.#registration;
    const { view } = running.get(this.#scope)!;
    if (registration.active !== version) throw new DOMException("Only the active worker can claim clients.", "InvalidStateError");
    for (const client of view.origin.clients) {
      const { controller, load } = client;
      if (controller === version || view.origin.match(load.url) !== registration) continue;
      client.setController(version);
      controller?.registration.advance();
    }
    await view.reply(undefined);
  }

  openWindow(): Promise<never> {
    return Promise.reject(withoutClick());
  }

  /** The latest page comes first, as the one that had the focus last. */
  #find(isWanted: (client: KnownClient) => boolean): Promise<Client[]> {
    const [version, scope] = [this.#version, this.#scope];
    const { view } = running.get(scope)!;
    const found = [...view.origin.clients].filter((client) => client.load.isAlive && !client.afterNavigation && isWanted(client));
    const pages = found.filter(({ load }) => load.worker === undefined).reverse();
    return view.reply([...new Set([...pages, ...found])].map((one) => describeClient(one, version, scope)));
  }
}

/** A message starts a worker that does not run. It is lost if the worker ends before it has got it. */
export function postToWorker(from: KnownClient | ServiceVersion, to: ServiceVersion, message: Message): void {
  const isClient = from instanceof KnownClient;
  to.fire({
    describe: () => `a message from ${isClient ? from.load.id : "a service worker"}`,
    onRejection: (reason) =>
      notice("possible-cause", `the service worker ${to.choice.url.pathname} has failed to handle a message: ${reason}`),
    create(scope) {
      const source = isClient ? describeClient(from, to, scope) : running.get(scope)!.view.workerOf(from);
      const init = { ...unpack(scope.load, message), origin: scope.load.url.origin, source };
      return new serviceEvents.ExtendableMessageEvent("message", init);
    },
  });
}

export function serviceGlobals(
  origin: OriginWorkers,
  registration: Registration,
  version: ServiceVersion,
  scope: WorkerScope,
): Record<string, unknown> {
  const view = new View(origin, scope.load, scope.missing, (to, message) => postToWorker(version, to, message));
  running.set(scope, { view, fetch: Reflect.get(scope.global, "fetch") as PageFetch });
  return {
    ...{ ...serviceEvents, Client, WindowClient, Clients },
    registration: view.registrationOf(registration),
    serviceWorker: view.workerOf(version),
    clients: new Clients(registration, version, scope),
    skipWaiting(): Promise<void> {
      version.skipsWaiting = true;
      origin.later(() => registration.advance());
      return view.reply(undefined);
    },
  };
}
