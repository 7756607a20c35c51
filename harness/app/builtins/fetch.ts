/** The global fetch: Node's own, with a dispatcher that speaks through the process's node:http. */

import { Readable } from "node:stream";
import { noteRequest } from "../telling/request-lines.ts";
import type { HttpModule } from "./http.ts";

const realFetch = globalThis.fetch;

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
  readonly aborted: boolean;
  readonly reason: Error | null;
  readonly paused: boolean;
  rawHeaders?: Buffer[];
  pause(): void;
  resume(): void;
  abort(reason?: Error): void;
}

function headersOf(headers: Request["headers"]): Record<string, string | string[]> {
  const all: Record<string, string | string[]> = {};
  const list: (readonly [string, string])[] = [];
  if (Array.isArray(headers) && typeof headers[0] === "string") {
    for (let i = 0; i < headers.length; i += 2) list.push([headers[i] as string, headers[i + 1] as string]);
  } else if (headers != null && typeof (headers as { [Symbol.iterator]?: unknown })[Symbol.iterator] === "function") {
    list.push(...(headers as Iterable<readonly [string, string]>));
  } else list.push(...Object.entries(headers ?? {}));
  for (const [name, value] of list) {
    const before = all[name];
    all[name] = before === undefined ? value : [before, value].flat();
  }
  return all;
}

/** Where the server just closes, node:http reports ECONNRESET without a system call, and fetch has a code of its own. */
function asInFetch(error: NodeJS.ErrnoException): Error {
  if (error.code !== "ECONNRESET" || error.syscall !== undefined) return error;
  return Object.assign(new Error("other side closed"), { name: "SocketError", code: "UND_ERR_SOCKET" });
}

export function makeFetch(http: () => HttpModule): typeof fetch {
  const dispatcher = {
    dispatch(options: Request, handler: Handler): boolean {
      const url = new URL(options.path, options.origin);
      // No connection is encrypted, so https differs only in its port.
      const defaultPort = url.protocol === "https:" ? 443 : 80;
      const request = http().request({
        host: url.hostname,
        port: url.port || defaultPort,
        defaultPort,
        path: url.pathname + url.search,
        method: options.method,
        headers: headersOf(options.headers),
      });
      let isOver = false;
      const over = (end: () => void): void => {
        if (isOver) return;
        isOver = true;
        end();
      };
      const fail = (error: Error): void =>
        over(() =>
          handler.onResponseError === undefined ? handler.onError?.(error) : handler.onResponseError(controller, error),
        );
      let response: Readable | undefined;
      const state = { aborted: false, reason: null as Error | null, paused: false };
      const controller: Controller = {
        get aborted() {
          return state.aborted;
        },
        get reason() {
          return state.reason;
        },
        get paused() {
          return state.paused;
        },
        pause() {
          state.paused = true;
          response?.pause();
        },
        resume() {
          state.paused = false;
          response?.resume();
        },
        abort(reason = new Error("aborted")) {
          state.aborted = true;
          state.reason = reason;
          fail(reason);
          request.destroy(reason);
        },
      };
      if (handler.onRequestStart !== undefined) handler.onRequestStart(controller, {});
      else handler.onConnect?.((reason) => controller.abort(reason));
      request.on("error", (error) => fail(asInFetch(error)));
      request.on("response", (answer) => {
        response = answer;
        const raw = answer.rawHeaders.map((text) => Buffer.from(text, "latin1"));
        const { statusCode = 0, statusMessage = "" } = answer;
        if (handler.onResponseStart !== undefined) {
          controller.rawHeaders = raw;
          handler.onResponseStart(controller, statusCode, answer.headers as Record<string, string | string[]>, statusMessage);
        } else handler.onHeaders?.(statusCode, raw, () => answer.resume(), statusMessage);
        answer.on("data", (chunk: Buffer) => {
          if (isOver) return;
          if (handler.onResponseData !== undefined) handler.onResponseData(controller, chunk);
          else if (handler.onData?.(chunk) === false) answer.pause();
        });
        answer.on("end", () =>
          over(() => (handler.onResponseEnd === undefined ? handler.onComplete?.([]) : handler.onResponseEnd(controller, {}))),
        );
        answer.on("error", (error) => fail(asInFetch(error)));
      });
      const { body } = options;
      if (body == null) request.end();
      else if (typeof body === "string" || body instanceof Uint8Array) request.end(body);
      else
        Readable.from(body as AsyncIterable<Uint8Array>)
          .on("error", (error) => controller.abort(error))
          .pipe(request);
      return true;
    },
  };
  const simulated = (input: string | URL | Request, init?: RequestInit): Promise<Response> => {
    noteRequest();
    return realFetch(input as string, { ...init, dispatcher } as unknown as RequestInit);
  };
  return simulated as unknown as typeof fetch;
}
