/** The routes and requests of Fastify, which announces each instance on a diagnostics channel. */

import { subscribe } from "node:diagnostics_channel";
import type { IncomingMessage, ServerResponse } from "node:http";
import { declareRoute, findRouteWith } from "./routes.ts";

type Handler = (request: IncomingMessage, response: ServerResponse) => void;
type Request = { readonly raw: IncomingMessage; readonly routeOptions?: { readonly url?: string }; readonly routerPath?: string };

interface Fastify {
  readonly routing: Handler;
  addHook(name: "onRoute", hook: (route: { readonly method: string | string[]; readonly url: string }) => void): void;
  addHook(name: "onRequest", hook: (request: Request, reply: { readonly raw: ServerResponse }, done: () => void) => void): void;
}

/** `onRequest` comes before the app's own hooks, and must call `start`. */
export function watchFastify(
  onRequest: (request: IncomingMessage, response: ServerResponse, handle: Handler, start: () => void) => void,
): void {
  subscribe("fastify.initialization", (message) => {
    const { fastify } = message as { readonly fastify: Fastify };
    fastify.addHook("onRoute", ({ method, url }) => declareRoute([method].flat(), url));
    fastify.addHook("onRequest", (request, reply, done) => {
      const path = request.routeOptions === undefined ? request.routerPath : request.routeOptions.url;
      findRouteWith(request.raw, () => path);
      onRequest(request.raw, reply.raw, fastify.routing, () => done());
    });
  });
}
