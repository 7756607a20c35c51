/** `navigator.serviceWorker` of a page. */

import { defineHandlers } from "../../../nodejs/events.ts";
import { dispatch, eventClasses, PageTarget } from "../../apis/events.ts";
import { type Message, unpack } from "../../apis/ports.ts";
import type { MissingApis } from "../../missing-apis.ts";
import { checkWorkerUrl } from "../../network/site-files.ts";
import type { Client, OriginWorkers } from "./origin.ts";
import type { ServiceVersion } from "./version.ts";
import { jobError, View } from "./view.ts";

/** Throws as Chromium does. */
function urlIn(page: URL, given: unknown, what: string): URL {
  const url = new URL(String(given), page);
  const prefix = `Failed to register a ServiceWorker: The ${what} ('${url.href}')`;
  if (!/^https?:$/.test(url.protocol)) throw new TypeError(`${prefix} has an unsupported protocol.`);
  if (url.origin !== page.origin) throw new DOMException(`${prefix} does not match the current origin.`, "SecurityError");
  url.hash = "";
  return url;
}

export class ServiceWorkerContainer extends PageTarget {
  readonly #link: PageLink;

  constructor(link: PageLink) {
    super();
    this.#link = link;
  }

  get controller(): unknown {
    return this.#link.controller;
  }

  get ready(): Promise<unknown> {
    return this.#link.ready();
  }

  /** A scope above the script is accepted, since the real server may allow it with a header. */
  async register(script: unknown, options?: { readonly scope?: unknown; readonly type?: unknown } | null): Promise<unknown> {
    const { origin, view } = this.#link;
    const url = urlIn(view.load.baseUrl, script, "script");
    checkWorkerUrl(view.load, url);
    const { href: scope } = options?.scope === undefined ? new URL("./", url) : urlIn(view.load.baseUrl, options.scope, "scope");
    const type = options?.type === "module" ? "module" : "classic";
    return new Promise((resolve, reject) =>
      origin.register(view.load, scope, { url, type }, (registration, error) => {
        const own = view.registrationOf(registration);
        view.post(() => (error === undefined ? resolve(own) : reject(jobError("register", scope, error))));
      }),
    );
  }

  async getRegistration(url: unknown = ""): Promise<unknown> {
    const { origin, view } = this.#link;
    const registration = origin.match(urlIn(view.load.baseUrl, url, "document"));
    return view.reply(registration?.newest && view.registrationOf(registration));
  }

  getRegistrations(): Promise<unknown[]> {
    const { origin, view } = this.#link;
    return view.reply([...origin.registrations.values()].flatMap((one) => (one.newest ? view.registrationOf(one) : [])));
  }

  /** Messages flow from `DOMContentLoaded` on, which comes before any of them here. */
  startMessages(): void {}
}
defineHandlers(ServiceWorkerContainer, ["controllerchange", "message", "messageerror"]);

/** The side of a container that the browser uses. */
export class PageLink {
  readonly origin: OriginWorkers;
  readonly view: View;
  readonly container = new ServiceWorkerContainer(this);
  controller: unknown;
  private readonly client: Client;
  private readiness: Promise<unknown> | undefined;
  private onReady: ((registration: unknown) => void) | undefined;

  constructor(origin: OriginWorkers, client: Client, missing: MissingApis, send: (to: ServiceVersion, message: Message) => void) {
    this.origin = origin;
    this.client = client;
    this.view = new View(origin, client.load, missing, send);
    this.controller = this.view.workerOf(client.controller);
  }

  ready(): Promise<unknown> {
    this.readiness ??= new Promise((resolve) => {
      this.onReady = resolve;
      this.checkReady();
    });
    return this.readiness;
  }

  checkReady(): void {
    const { view, onReady } = this;
    const registration = this.origin.match(view.load.url);
    if (onReady === undefined || registration?.active === undefined) return;
    const own = view.registrationOf(registration);
    this.onReady = undefined;
    view.post(() => onReady(own));
  }

  onController(): void {
    const { view } = this;
    const worker = view.workerOf(this.client.controller);
    view.post(() => {
      this.controller = worker;
      dispatch(view.load, this.container, new Event("controllerchange"));
    });
  }

  onMessage(from: ServiceVersion, message: Message): void {
    const { view } = this;
    const { load } = view;
    const init = { origin: load.url.origin, source: view.workerOf(from) };
    view.post(() =>
      dispatch(load, this.container, new eventClasses.MessageEvent("message", { ...unpack(load, message), ...init })),
    );
  }
}
