/** Connects a page or a worker with the service workers of its origin. */

import type { MissingApis } from "../../missing-apis.ts";
import type { Interceptor } from "../../network/fetch.ts";
import type { PageLoad } from "../../page-load.ts";
import { PageLink, ServiceWorkerContainer } from "./container.ts";
import { fetchThroughWorker, navigateThroughWorker } from "./fetch-event.ts";
import { postToWorker, serviceGlobals } from "./globals.ts";
import { OriginWorkers } from "./origin.ts";
import { viewClasses } from "./view.ts";

export interface ServiceAccess {
  readonly globals: Readonly<Record<string, unknown>>;
  readonly intercept: Interceptor;
  /** Returns `navigator.serviceWorker`, which only a page has. */
  readonly container: (() => unknown) | undefined;
}

export function joinServiceWorkers(load: PageLoad, missing: MissingApis): ServiceAccess {
  if (load.worker?.kind === "service")
    return { globals: viewClasses, intercept: (call, send) => send(call, 0), container: undefined };
  const origin: OriginWorkers = load.profile.shared(
    load.url.origin,
    OriginWorkers,
    () => new OriginWorkers(load, (...args) => serviceGlobals(origin, ...args)),
  );
  const client = origin.addClient(load);
  const intercept: Interceptor = (call, send) =>
    client.controller?.handlesFetch === true ? fetchThroughWorker(client, call, send) : send(call, 0);
  if (load.worker !== undefined) return { globals: {}, intercept, container: undefined };
  if (client.controller?.handlesFetch === true) load.navigation = navigateThroughWorker(client);
  const container = (): unknown => {
    client.link ??= new PageLink(origin, client, missing, (to, message) => postToWorker(client, to, message));
    return client.link.container;
  };
  return { globals: { ...viewClasses, ServiceWorkerContainer }, intercept, container };
}
