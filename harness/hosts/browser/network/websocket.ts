/** A page's WebSocket: the standard one with Chromium's policy, the profile's cookies, and going offline. */

import { defineHandlers } from "../../nodejs/events.ts";
import { failConnection, type SocketScope, socketClassOn, socketEvents } from "../../nodejs/network/websocket.ts";
import { dispatch, eventClasses, PageTarget } from "../apis/events.ts";
import { chromiumPolicy, userAgent } from "./policy.ts";
import type { NetworkScope } from "./scope.ts";

const goingAway = 1001;

const PageSocket = socketClassOn(PageTarget);
defineHandlers(PageSocket, socketEvents);

const classes = { open: Event, error: Event, message: eventClasses.MessageEvent, close: eventClasses.CloseEvent };

function socketScopeOf(page: NetworkScope, builtin: (name: string) => unknown): SocketScope {
  const { app, profile } = page;
  return {
    proc: app,
    builtin,
    policy: chromiumPolicy,
    baseUrl: page.baseUrl,
    open: new Set(),
    queueTask: (work) => page.post("network", work),
    afterTask: (work) => page.afterTask(work),
    fire: (target, type, fields) => void dispatch(page, target, new classes[type](type, fields)),
    refuses(fail) {
      if (!page.isOnline) page.post("network", fail, 1 + page.hopMs());
      return !page.isOnline;
    },
    headersFor(url) {
      const cookie = profile.cookies.textFor(url, app.host.now());
      return { "user-agent": userAgent, origin: page.url.origin, ...(cookie !== "" && { cookie }) };
    },
    onUpgrade: (url, { headers }) => profile.cookies.add(url, headers["set-cookie"] ?? [], app.host.now()),
  };
}

/** `closeAll` tells the servers that the page goes away. */
export function createWebSocket(
  page: NetworkScope,
  builtin: (name: string) => unknown,
): { readonly WebSocket: unknown; closeAll(): void } {
  const scope = socketScopeOf(page, builtin);
  page.onNetwork.push(() => {
    if (!page.isOnline) for (const client of scope.open) failConnection(client, new Error("net::ERR_INTERNET_DISCONNECTED"));
  });
  class WebSocket extends PageSocket {
    constructor(url: unknown, protocols?: unknown) {
      super(scope, url, protocols);
    }
  }
  const closeAll = (): void => {
    for (const client of scope.open) client.close(goingAway);
  };
  return { WebSocket, closeAll };
}
