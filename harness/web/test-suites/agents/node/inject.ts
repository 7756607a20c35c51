/** Catches the requests of `fastify.inject`, which pass no server. */

import type { IncomingMessage, ServerResponse } from "node:http";
import { currentRequest } from "./context.ts";
import { setImmediate } from "./hooks.ts";
import { type App, admit, knownRequests, type RequestOutcome } from "./requests.ts";
import { responseOf } from "./responses.ts";
import { connectionOf } from "./servers.ts";

/** The state of light-my-request. It has no chunks with `payloadAsStream`. */
type Injected = { readonly payloadChunks?: readonly Buffer[]; readonly headers: object | null };

function holdInjected(response: ServerResponse, injected: Injected, report: (outcome: RequestOutcome) => void): () => void {
  // The first listeners are those that pass the response to the test. Fastify's own still run at once.
  const held = (injected.payloadChunks === undefined ? [] : ["finish", "close"]).map((event) => {
    const listener = response.listeners(event)[0] as () => void;
    response.off(event, listener);
    return listener;
  });
  let hasFinished = false;
  response.once("finish", () => {
    hasFinished = true;
  });
  response.once("close", () =>
    setImmediate(() => {
      const headers = Object.entries(injected.headers ?? {}).map(([name, value]) => [name, String(value)]);
      const body = Buffer.concat(injected.payloadChunks ?? []);
      report({
        ...(hasFinished && { response: responseOf(response.statusCode, Object.fromEntries(headers), body) }),
        ...(held.length === 0 && { obstacle: "its response is a stream" }),
      });
    }),
  );
  return () => held[hasFinished ? 0 : 1]?.call(response);
}

/** Called before anything else handles a request of Fastify. */
export function watchInjection(
  request: IncomingMessage,
  response: ServerResponse,
  handle: App["handle"],
  start: () => void,
): void {
  const injected = Reflect.get(response, "_lightMyRequest") as Injected | undefined;
  const caller = currentRequest();
  const isNested = caller !== undefined && (caller.isAttempt || !caller.hasResponded);
  if (injected === undefined || isNested || knownRequests.has(request)) start();
  else
    admit({
      request,
      app: { handle, connection: connectionOf(request.socket) },
      start,
      holdResponse: (report) => holdInjected(response, injected, report),
    });
}
