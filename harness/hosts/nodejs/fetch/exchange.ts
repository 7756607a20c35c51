/** One request of `fetch` and its response, through the process's node:http. */

import type { Agent, IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import type { EventLoop, Task } from "../../machine/loop.ts";
import { currentProcess } from "../app-process.ts";
import type { HttpModule } from "../builtins/http.ts";
import { timeoutError } from "../network/connect.ts";
import { nodePolicy } from "../network/policy.ts";

export interface Outgoing {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string | string[]>>;
  /** A string, bytes, or an iterable of bytes. */
  readonly body: unknown;
}

export type Head = Pick<IncomingMessage, "statusCode" | "statusMessage" | "rawHeaders">;

/** The first value of a header, by its name in lower case. */
export function headerOf({ rawHeaders }: Head, name: string): string | undefined {
  for (let i = 0; i < rawHeaders.length; i += 2)
    if (rawHeaders[i]!.length === name.length && rawHeaders[i]!.toLowerCase() === name) return rawHeaders[i + 1];
  return undefined;
}

/** Nothing is called after `end` or `error`. */
export interface Receiver {
  head(head: Head): void;
  data(chunk: Buffer): void;
  end(): void;
  error(error: Error): void;
}

/** What the receiver can do to its exchange. */
export interface Flow {
  pause(): void;
  resume(): void;
  abort(reason: Error): void;
}

export function otherSideClosed(): Error {
  const error = Object.assign(new Error("other side closed"), { name: "SocketError", code: "UND_ERR_SOCKET" });
  return currentProcess()?.failures?.markIfFailed(error) ?? error;
}

/** Where the server just closes, node:http reports ECONNRESET without a system call, and fetch has a code of its own. */
function asInFetch(error: NodeJS.ErrnoException): Error {
  return error.code === "ECONNRESET" && error.syscall === undefined ? otherSideClosed() : error;
}

export interface Route {
  readonly http: HttpModule;
  readonly agent: Agent;
  /** For the timeouts of the response. Without it, there are none. */
  readonly loop?: EventLoop;
}

/** Sends the request. `receive` is called at once, and returns who gets the response. */
export function exchange(
  { http, agent, loop }: Route,
  { url, method, headers, body }: Outgoing,
  receive: (flow: Flow) => Receiver,
): void {
  const defaultPort = url.protocol === "https:" ? 443 : 80;
  const path = url.pathname + url.search;
  const request = http.request({ host: url.hostname, port: url.port || defaultPort, defaultPort, path, method, headers, agent });
  let response: IncomingMessage | undefined;
  let receiver: Receiver | undefined;
  let timer: Task | undefined;
  const over = (): Receiver | undefined => {
    const last = receiver;
    receiver = undefined;
    timer?.cancel();
    return last;
  };
  const fail = (error: Error): void => over()?.error(asInFetch(error));
  const abort = (reason: Error): void => {
    over()?.error(reason);
    request.destroy(reason);
  };
  const restartTimer = (): void => {
    timer?.cancel();
    if (receiver !== undefined) timer = loop?.after(nodePolicy.responseMs, onSilence).unref();
  };
  // The server is not late while the program has more to send, or does not read.
  const onSilence = (): void => {
    if (response?.isPaused() ?? !(request.writableEnded || request.writableNeedDrain)) restartTimer();
    else abort(timeoutError(response === undefined ? "Headers" : "Body"));
  };
  receiver = receive({ pause: () => response?.pause(), resume: () => response?.resume(), abort });
  restartTimer();
  request.on("error", fail);
  request.on("upgrade", (_, socket) => {
    socket.destroy();
    fail(otherSideClosed());
  });
  request.on("response", (reply) => {
    response = reply;
    restartTimer();
    receiver?.head(reply);
    reply.on("data", (chunk: Buffer) => {
      restartTimer();
      receiver?.data(chunk);
    });
    reply.on("end", () => over()?.end());
    reply.on("error", fail);
  });
  if (body == null) request.end();
  else if (typeof body === "string" || body instanceof Uint8Array) request.end(body);
  else
    Readable.from(body as AsyncIterable<Uint8Array>)
      .on("error", abort)
      .on("end", restartTimer)
      .pipe(request);
}
