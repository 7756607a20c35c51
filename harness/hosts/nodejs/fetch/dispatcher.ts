/** Runs Node's own fetch with a dispatcher that sends its requests over the simulated network. */

import type { Flow, Outgoing, Receiver } from "./exchange.ts";
import { withSeededBoundary } from "./form-boundary.ts";

const nodeFetch = globalThis.fetch;

/** Node's own fetch, except that garbage collection has no effect on it. */
export const realFetch: typeof fetch = (input, init) => nodeFetch(input, init).then(keptWithBody);

const owners = new WeakMap<ReadableStream, Response>();

/**
 * Node.js cancels an unread body when its response is collected as garbage. That would close a simulated connection outside any handler,
 * at a time that no seed decides. So a response lives as long as its body, which the open connection holds.
 */
function keptWithBody(response: Response): Response {
  if (response.body === null) return response;
  owners.set(response.body, response);
  return Object.defineProperty(response, "clone", { value: clone, writable: true, configurable: true });
}

/** Cloning gives both responses a new body. */
function clone(this: Response): Response {
  const copy = Response.prototype.clone.call(this);
  owners.set(this.body!, this);
  return keptWithBody(copy);
}

interface Request {
  readonly origin: string | URL;
  readonly path: string;
  readonly method: string;
  readonly headers?: Iterable<readonly [string, string]> | readonly string[] | Readonly<Record<string, string>> | null;
  readonly body?: unknown;
}

/** Node has had two sets of names for these calls. */
interface Handler {
  onConnect?(abort: (reason?: Error) => void): void;
  onHeaders?(status: number, headers: Buffer[], resume: () => void, text: string): boolean | undefined;
  onData?(chunk: Buffer): boolean | undefined;
  onComplete?(trailers: Buffer[]): void;
  onError?(error: Error): void;
  onRequestStart?(controller: Controller, context: object): void;
  onResponseStart?(controller: Controller, status: number, headers: Record<string, string | string[]>, text: string): void;
  onResponseData?(controller: Controller, chunk: Buffer): void;
  onResponseEnd?(controller: Controller, trailers: object): void;
  onResponseError?(controller: Controller, error: Error): void;
}

interface Controller {
  aborted: boolean;
  reason: Error | null;
  paused: boolean;
  rawHeaders?: Buffer[];
  pause(): void;
  resume(): void;
  abort(reason?: Error): void;
}

export type Send = (outgoing: Outgoing, receive: (flow: Flow) => Receiver) => void;

export function fetchInFull(
  input: string | URL | globalThis.Request,
  init: RequestInit | undefined,
  send: Send,
): Promise<Response> {
  return realFetch(input, { ...init, dispatcher: dispatcherOf(send) } as RequestInit);
}

function dispatcherOf(send: Send): object {
  return {
    dispatch({ origin, path, method, headers, body }: Request, handler: Handler): boolean {
      const request = withSeededBoundary({ url: new URL(path, origin), method, headers: headersOf(headers), body });
      send(request, (flow) => receiverOf(handler, flow));
      return true;
    },
  };
}

function headersOf(headers: Request["headers"]): Record<string, string | string[]> {
  const all: Record<string, string | string[]> = {};
  const list: (readonly [string, string])[] = [];
  if (Array.isArray(headers) && typeof headers[0] === "string") {
    for (let i = 0; i < headers.length; i += 2) list.push([headers[i] as string, headers[i + 1] as string]);
  } else if (headers != null && typeof (headers as { [Symbol.iterator]?: unknown })[Symbol.iterator] === "function") {
    list.push(...(headers as Iterable<readonly [string, string]>));
  } else list.push(...Object.entries(headers ?? {}));
  for (const [name, given] of list) {
    // fetch appends the body's length to that of the caller, and Node's own dispatcher sends only the first number.
    const value = name.toLowerCase() === "content-length" ? String(given).split(",")[0]! : given;
    const before = all[name];
    all[name] = before === undefined ? value : [before, value].flat();
  }
  return all;
}

function receiverOf(handler: Handler, flow: Flow): Receiver {
  const controller: Controller = {
    aborted: false,
    reason: null,
    paused: false,
    pause() {
      controller.paused = true;
      flow.pause();
    },
    resume() {
      controller.paused = false;
      flow.resume();
    },
    abort(reason = new Error("aborted")) {
      controller.aborted = true;
      controller.reason = reason;
      flow.abort(reason);
    },
  };
  if (handler.onRequestStart !== undefined) handler.onRequestStart(controller, {});
  else handler.onConnect?.(controller.abort);
  return {
    head(head) {
      const { statusCode = 0, statusMessage = "" } = head;
      controller.rawHeaders = head.rawHeaders.map((text) => Buffer.from(text, "latin1"));
      if (handler.onResponseStart === undefined)
        handler.onHeaders?.(statusCode, controller.rawHeaders, flow.resume, statusMessage);
      else
        handler.onResponseStart(
          controller,
          statusCode,
          headersOf(head.rawHeaders.map((text, i) => (i % 2 === 0 ? text.toLowerCase() : text))),
          statusMessage,
        );
    },
    data(chunk) {
      if (handler.onResponseData !== undefined) handler.onResponseData(controller, chunk);
      else if (handler.onData?.(chunk) === false) flow.pause();
    },
    end: () => (handler.onResponseEnd === undefined ? handler.onComplete?.([]) : handler.onResponseEnd(controller, {})),
    error: (error) =>
      handler.onResponseError === undefined ? handler.onError?.(error) : handler.onResponseError(controller, error),
  };
}
