/** `fetch` with options for TLS, which the global one does not take. */

import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import type { ConnectionOptions } from "node:tls";

interface Request {
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
  readonly redirect: "error" | "manual";
  readonly signal: AbortSignal;
}

/** They keep connections, as `fetch` does. */
const agents = new WeakMap<ConnectionOptions, Agent>();

function responseOf(message: IncomingMessage): Response {
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      message.on("data", (chunk: Buffer) => controller.enqueue(new Uint8Array(chunk)));
      message.on("end", () => controller.close()).on("error", (error) => controller.error(error));
    },
    cancel: () => void message.removeAllListeners("data").removeAllListeners("end").destroy(),
  });
  const status = message.statusCode!;
  const headers = Object.entries(message.headers).map(([name, value]): [string, string] => [name, String(value)]);
  return new Response([204, 205, 304].includes(status) ? null : body, { status, headers });
}

/** `url`: without its scheme. It follows no redirect. */
export function fetchWith(tls: ConnectionOptions | undefined, url: string, init: Request): Promise<Response> {
  if (tls === undefined) return fetch(`http://${url}`, init);
  const { method = "GET", headers = {}, body, signal } = init;
  signal.throwIfAborted();
  if (!agents.has(tls)) agents.set(tls, new Agent({ ...tls, keepAlive: true }));
  return new Promise((resolve, reject) => {
    const sent = request(`https://${url}`, { method, headers, agent: agents.get(tls) }, (message) =>
      resolve(responseOf(message)),
    );
    const abort = (): void => void sent.destroy(signal.reason);
    signal.addEventListener("abort", abort);
    sent.on("error", reject).on("close", () => signal.removeEventListener("abort", abort));
    sent.end(body);
  });
}
