/** The routes of Koa's routers, from the context of a request. */

import type { IncomingMessage } from "node:http";
import type { Server } from "node:net";
import { onInheritorAssignment } from "../hooks.ts";
import { declareRoute, findRouteWith } from "./routes.ts";

type Router = { readonly stack?: readonly { readonly path: unknown; readonly methods: readonly string[] }[] };

interface Context {
  readonly req?: unknown;
  readonly app?: { readonly middleware?: readonly { readonly router?: Router }[] };
  readonly router?: Router;
  readonly mountPath?: string;
  readonly _matchedRoute?: unknown;
}

const listed = new WeakSet<Router>();

function declareAll(router: Router | undefined, prefix: string): void {
  if (router === undefined || listed.has(router)) return;
  listed.add(router);
  for (const { methods, path } of router.stack ?? [])
    if (methods.length > 0 && typeof path === "string") declareRoute(methods, prefix + path);
}

function pathOf({ app, router, mountPath = "", _matchedRoute: path }: Context): string | undefined {
  for (const middleware of app?.middleware ?? []) declareAll(middleware.router, "");
  declareAll(router, mountPath);
  return typeof path === "string" ? mountPath + path : undefined;
}

/**
 * Calls `start`, which passes the request to the server's listeners. A request has no link to its context, and in jest's sandbox Koa itself
 * is out of reach. So the context is caught when Koa assigns `originalUrl` to it, before any middleware runs.
 */
export function observeKoa(server: Server, request: IncomingMessage, start: () => void): void {
  const listener = server.listeners("request").find(({ name }) => name === "handleRequest");
  const root = listener && (Object.getPrototypeOf(Object.getPrototypeOf(listener)) as object);
  if (!root || !Object.isExtensible(root) || /^(?:HEAD|OPTIONS)$/.test(request.method ?? "")) {
    start();
    return;
  }
  const stop = onInheritorAssignment<Context>(root, "originalUrl", (context) => {
    if (context.req !== request || "ctx" in context) return;
    stop();
    findRouteWith(request, () => pathOf(context));
  });
  try {
    start();
  } finally {
    stop();
  }
}
