/** Takes a request of a test through the protocol: it waits for `proceed`, runs as usual, and its response waits for `finish`. */

import { AsyncResource } from "node:async_hooks";
import type { IncomingMessage, ServerResponse } from "node:http";
import { type AgentRequest, type AgentResponse, maxBodyBytes } from "../../protocol.ts";
import { stopTime, timerNowMs } from "./clock.ts";
import { type RequestContext, runAs } from "./context.ts";
import { watchPrograms } from "./guards/programs.ts";
import { watchPeers } from "./guards/sockets.ts";
import { sqliteStores } from "./guards/sqlite.ts";
import { setImmediate, wrap } from "./hooks.ts";
import { isLinkClosed, keepAlive, onClose, onMessage, send } from "./link.ts";
import { routeOf } from "./routers/routes.ts";

/** Where further requests to the same app go. */
export interface App {
  handle(request: IncomingMessage, response: ServerResponse): void;
  /** The properties of the test's connection, such as `remoteAddress`. */
  readonly connection: object;
}

export interface RequestOutcome {
  readonly response?: AgentResponse;
  readonly obstacle?: string;
}

export interface Arrival {
  readonly request: IncomingMessage;
  readonly app: App;
  /** Passes it to the app. */
  start(): void;
  /** Keeps the response from the test, and reports it once. Returns the function that lets it through. */
  holdResponse(report: (outcome: RequestOutcome) => void): () => void;
}

/** By the id of the test's request, until its `finish`. */
export const apps = new Map<number, App>();
/** The requests that are being handled already. Fastify shows those of its server a second time. */
export const knownRequests = new WeakSet<object>();

const awaited = new Map<number, () => void>();
let waiting: (() => void)[] | undefined;
let lastId = 0;

/** Makes further requests of the tests wait, until the returned function is called. */
export function holdRequests(): () => void {
  const held: (() => void)[] = [];
  waiting = held;
  return () => {
    waiting = undefined;
    for (const start of held) setImmediate(start);
  };
}

function whenResumed(work: () => void): void {
  if (waiting === undefined) work();
  else waiting.push(AsyncResource.bind(() => whenResumed(work)));
}

/** The test's timers that have started before `cutoffMs` stand still until the reply, so the supervisor's work causes no timeout. */
function awaitReply(id: number, then: () => void, cutoffMs?: number): void {
  const releases = [keepAlive(), stopTime(cutoffMs)];
  const reply = AsyncResource.bind(() => {
    awaited.delete(id);
    for (const release of releases) release();
    then();
  });
  if (isLinkClosed()) reply();
  else awaited.set(id, reply);
}

export function listenForReplies(): void {
  for (const kind of ["proceed", "finish"] as const) onMessage(kind, ({ id }) => awaited.get(id)?.());
  onClose(() => {
    for (const reply of [...awaited.values()]) reply();
  });
}

/** Copies the request while the app reads it. */
function copyOf(request: IncomingMessage): () => { readonly copy: AgentRequest; readonly isComplete: boolean } {
  const { method = "", url = "" } = request;
  const { "content-length": length, "transfer-encoding": encoding, expect: _, ...rest } = request.headers;
  const headers = Object.fromEntries(
    Object.entries(rest).flatMap(([name, value]) => (value === undefined ? [] : [[name, [value].flat().join(", ")]])),
  );
  const chunks: Buffer[] = [];
  let [size, hasEnded] = [0, false];
  wrap<unknown, [Buffer | string | null]>(request, "push", (_, [chunk], call) => {
    if (chunk === null) hasEnded = true;
    else if (chunk !== undefined && size <= maxBodyBytes) {
      chunks.push(Buffer.from(chunk));
      size += chunks.at(-1)!.length;
    }
    return call();
  });
  return () => ({
    copy: { method, url, headers, body: Buffer.concat(chunks).toString("base64") },
    isComplete: size > maxBodyBytes || (encoding === undefined ? size >= Number(length ?? 0) : hasEnded),
  });
}

export function admit({ request, app, start, holdResponse }: Arrival): void {
  knownRequests.add(request);
  const { method = "", url = "" } = request;
  if (/^(?:HEAD|OPTIONS)$/.test(method) || isLinkClosed()) {
    whenResumed(start);
    return;
  }
  const id = ++lastId;
  const readCopy = copyOf(request);
  const proceed = (): void => {
    const context: RequestContext = { isAttempt: false, hasResponded: false };
    const [beganMs, readPeers, readPrograms] = [timerNowMs(), watchPeers(), watchPrograms()];
    apps.set(id, app);
    const release = holdResponse(({ response, obstacle }) => {
      context.hasResponded = true;
      const [{ copy, isComplete }, route, [program]] = [readCopy(), routeOf(request, method), readPrograms()];
      if (!isComplete) obstacle ??= "the app responded before it had read the whole body";
      if (program !== undefined) obstacle ??= `it starts ${program}, whose effects seedquake cannot block or undo`;
      const otherStores = [...readPeers(), ...sqliteStores()];
      const optional = { ...(response && { response }), ...(route && { route }), ...(obstacle && { obstacle }) };
      send({ kind: "response", id, request: copy, otherStores, ...optional });
      const finish = (): void => {
        apps.delete(id);
        release();
      };
      // The request's own timers go on, since a write may follow the response.
      awaitReply(id, finish, beganMs);
    });
    runAs(context, start);
  };
  whenResumed(() => {
    send({ kind: "request", id, method, url });
    awaitReply(id, proceed);
  });
}
