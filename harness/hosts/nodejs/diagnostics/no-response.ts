/** Finds the HTTP requests of clients that a running server holds without ever responding. */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { RecordedOperation, Recording } from "../../../check/checkers/recording.ts";
import type { HungRequest } from "../../../check/servers/recording.ts";
import type { NodeId } from "../../../protocol.ts";
import { captureStack } from "../../../sim/contract/sites.ts";
import type { Cluster } from "../../../sim/index.ts";
import { routeOf } from "../../../text/route.ts";
import type { AppProcess } from "../app-process.ts";
import type { Code } from "../modules/code.ts";
import { Routes } from "./routes.ts";

/** How long a run goes on for a request that is still open. It is longer than the usual timeouts of pools and drivers. */
const patienceUs = 120_000_000;
const stepUs = 1_000_000;
const longPollUrl = /\/(?:long-?)?(?:poll|polling|subscribe|watch|wait)\b|[?&](?:wait|watch|timeout|transport=polling)\b/i;

interface OpenRequest {
  readonly proc: AppProcess;
  /** A power cut discards the machine with its process, which is never marked as dead. */
  readonly incarnation: number;
  readonly request: IncomingMessage;
  readonly client: NodeId;
  /** As it arrived: routers change the URL. */
  readonly url: string;
  readonly route: string;
  readonly receivedAtUs: number;
  /** When its connection closed. */
  closedAtUs?: number;
  /** The result of `mayBeLongPoll` at that time. */
  mayBeLongPoll?: boolean;
}

let watch: { readonly cluster: Cluster; readonly open: Map<ServerResponse, OpenRequest>; readonly routes: Routes } | undefined;
/** Requests and responses whose closing the app's own code waits for, as a long poll does. */
const awaitingClose = new WeakSet<object>();

/** Follows the requests of a run until the returned function is called. `settings`: see `Routes`. */
export function watchRequests(cluster: Cluster, settings: unknown): () => void {
  watch = { cluster, open: new Map(), routes: new Routes(settings) };
  return () => {
    watch = undefined;
  };
}

export function noteProgram(code: Code): void {
  watch?.routes.onProgram(code);
}

export function noteReceived(proc: AppProcess, response: ServerResponse): void {
  const request = response.req;
  const address = request.socket?.remoteAddress?.replace(/^::ffff:/, "");
  const client = address === undefined ? undefined : watch?.cluster.clients.find((id) => proc.host.address(id) === address);
  if (watch === undefined || client === undefined) return;
  const { method = "", url = "" } = request;
  const { cluster, open } = watch;
  const incarnation = cluster.incarnationOf(proc.host.id);
  open.set(response, { proc, incarnation, request, client, url, route: routeOf(method, url), receivedAtUs: cluster.nowUs });
}

export function recordResponse(response: ServerResponse, body: unknown): void {
  if (watch?.open.delete(response) === true) watch.routes.onResponse(body);
}

/** Called by the method `on` of a request or response. Listeners of packages, such as loggers, say nothing about the handler. */
export function noteListener(emitter: object, event: string | symbol): void {
  if (watch === undefined || (event !== "close" && event !== "aborted")) return;
  const files = captureStack(noteListener as () => unknown, 3, (_error, frames) =>
    frames.map((frame) => frame.getFileName() ?? ""),
  );
  const caller = files.slice(1).find((file) => file !== "node:events");
  if (caller !== undefined && !/^node:|[\\/]node_modules[\\/]/.test(caller)) awaitingClose.add(emitter);
}

/**
 * A handler that finishes after its client has left need not call `end`: Koa, for one, only looks at the socket. So any later access to the
 * request or the response counts as the handler going on.
 */
export function noteClosed(response: ServerResponse): void {
  const [current, entry] = [watch, watch?.open.get(response)];
  if (current === undefined || entry === undefined) return;
  const closedAtUs = current.cluster.nowUs;
  entry.closedAtUs = closedAtUs;
  entry.mayBeLongPoll = mayBeLongPoll(response, entry);
  const touch = (): void => {
    if (current.cluster.nowUs > closedAtUs) current.open.delete(response);
  };
  if (response.headersSent || !entry.request.complete || isLongPoll(entry)) current.open.delete(response);
  else for (const object of [response, entry.request]) onAccess(object, touch);
}

function onAccess(object: object, touch: () => void): void {
  for (const key of Reflect.ownKeys(object)) {
    const { writable, configurable, enumerable = false, value: first } = Object.getOwnPropertyDescriptor(object, key)!;
    if (writable !== true || configurable !== true) continue;
    let value: unknown = first;
    Object.defineProperty(object, key, {
      enumerable,
      get() {
        touch();
        return value;
      },
      set(next: unknown) {
        touch();
        value = next;
      },
    });
  }
}

/** Whether the client has said that it waits for an event. */
function isLongPoll({ request }: OpenRequest): boolean {
  const { accept = "", prefer = "" } = request.headers;
  return accept.includes("text/event-stream") || /\bwait=/.test(String(prefer));
}

/** A handler that listens for its client to leave may then end without a response. `POST /subscribe` is an ordinary request. */
function mayBeLongPoll(response: ServerResponse, { request, url }: OpenRequest): boolean {
  return awaitingClose.has(response) || awaitingClose.has(request) || (request.method === "GET" && longPollUrl.test(url));
}

/** The requests for which an operation timed out, and which the same process still holds. Reading a closed one would count as an access. */
function stillOpen(history: readonly RecordedOperation[]): HungRequest[] {
  return [...watch!.open].flatMap(([response, entry]) => {
    const { proc, request, receivedAtUs, closedAtUs } = entry;
    const { cluster } = watch!;
    if (proc.dead || !cluster.isUp(proc.host.id) || cluster.incarnationOf(proc.host.id) !== entry.incarnation) return [];
    if (closedAtUs === undefined && (response.headersSent || !request.complete || isLongPoll(entry))) return [];
    const operation = history.find(
      ({ client, timedOut, invokedAtUs, infoAtUs = 0 }) =>
        timedOut === true &&
        client === entry.client &&
        invokedAtUs <= receivedAtUs &&
        receivedAtUs <= infoAtUs &&
        // A connection that closed before the client gave up was broken by a fault.
        infoAtUs <= (closedAtUs ?? Number.POSITIVE_INFINITY),
    );
    if (operation === undefined) return [];
    return [
      {
        node: proc.host.id,
        client: entry.client,
        operation: operation.id,
        route: watch!.routes.withoutValues(entry.route, operation.input),
        mayBeLongPoll: entry.mayBeLongPoll ?? mayBeLongPoll(response, entry),
        receivedAtUs,
        waitedUs: patienceUs,
      },
    ];
  });
}

/** If requests are still open when a run has settled, it goes on until they get a response or the patience ends. That time is not recorded. */
export function withHungRequests(cluster: Cluster, recording: Recording): Recording {
  const { history, trace, samples = [], states = [], goals, facts } = recording;
  if (cluster.stop !== undefined || stillOpen(history).length === 0) return recording;
  const isAwaited = (): boolean => stillOpen(history).some((open) => !open.mayBeLongPoll);
  const settled: Recording = {
    ...recording,
    trace: [...trace],
    samples: [...samples],
    states: [...states],
    goals: new Set(goals),
    facts: new Set(facts),
  };
  for (let waitedUs = 0; waitedUs < patienceUs && isAwaited(); waitedUs += stepUs) {
    cluster.linger(stepUs);
    if (cluster.stop !== undefined) return settled;
  }
  return { ...settled, hungRequests: stillOpen(history) };
}
