/**
 * The global fetch: Node's own, with a dispatcher that speaks through the process's node:http. The two cost more than all else
 * in a small app's run. So a client, which is not under test, sends a plain request without them, and calls Node's fetch only if
 * the response is not plain.
 */

import { setMaxListeners } from "node:events";
import type { Agent } from "node:http";
import { getDefaultHighWaterMark } from "node:stream";
import { currentProcess } from "../app-process.ts";
import { noteRequest } from "../diagnostics/request-lines.ts";
import { isEncrypted } from "../network/connect.ts";
import { sendDirectly } from "./direct.ts";
import { fetchInFull, realFetch, type Send } from "./dispatcher.ts";
import { type Flow, type Head, headerOf, type Receiver } from "./exchange.ts";
import { type PlainRequest, plainRequest } from "./plain-request.ts";
import { wholeResponse } from "./whole-response.ts";

/** `plainAgent`: given for a client, whose plain requests use its connections. */
export function makeFetch(send: Send, plainAgent?: () => Agent): typeof fetch {
  return function simulated(input, init) {
    noteRequest();
    if (needsOwnDispatcher(input, init)) return realFetch(input, init);
    const plain = plainAgent && plainRequest(input, init);
    return plain === undefined ? fetchInFull(input, init, send) : fetchPlain(plain, plainAgent!(), send);
  };
}

/** Whether the call is encrypted and has a `dispatcher`, which is how a program gives `fetch` its certificates. */
function needsOwnDispatcher(input: string | URL | Request, init: RequestInit | undefined): boolean {
  if (init?.dispatcher === undefined) return false;
  const url = input instanceof Request ? input.url : String(input);
  return URL.canParse(url) && isEncrypted(currentProcess()!, new URL(url));
}

async function fetchPlain(request: PlainRequest, agent: Agent, send: Send): Promise<Response> {
  const { url, init } = request;
  const { signal } = init;
  const arrival = new Arrival();
  arrival.flow = sendDirectly(agent, request, arrival);
  const abort = (): void => arrival.flow.abort(signal!.reason);
  // Node's fetch allows as many, without a warning.
  if (signal) setMaxListeners(1_500, signal);
  signal?.addEventListener("abort", abort);
  // What came together with the head has been received by then, because the parser reads it in one go.
  await arrival.begun;
  signal?.removeEventListener("abort", abort);
  if (signal?.aborted === true) {
    abort();
    throw signal.reason;
  }
  const { kept: head, ending } = arrival;
  if (head === undefined) throw new TypeError("fetch failed", { cause: ending });
  if (ending !== "whole" || !isPlain(head)) return await fetchInFull(url, init, arrival.before(send));
  const aborted = async (): Promise<Response> => {
    const controller = new AbortController();
    const response = await fetchInFull(url, { ...init, signal: controller.signal }, arrival.before(send));
    controller.abort(signal!.reason);
    return response;
  };
  return wholeResponse({
    url: url.href,
    head,
    body: head.statusCode === 204 ? null : Buffer.concat(arrival.chunks),
    signal,
    aborted,
  });
}

/** Whether fetch gives the response to its caller as it is. */
function isPlain(head: Head): boolean {
  const isPlainStatus = /^(?!205|407|421)[245]\d\d$/.test(String(head.statusCode));
  return isPlainStatus && /^[ -~]*$/.test(head.statusMessage!) && headerOf(head, "content-encoding") === undefined;
}

/** Keeps the beginning of a response until it is known who reads it. */
class Arrival implements Receiver {
  flow!: Flow;
  kept: Head | undefined;
  readonly chunks: Buffer[] = [];
  ending: "whole" | Error | undefined;
  private bytes = 0;
  private next: Receiver | undefined;
  private begin!: () => void;
  /** Resolves with the head or an error. */
  readonly begun = new Promise<void>((resolve) => {
    this.begin = resolve;
  });

  head(head: Head): void {
    this.kept = head;
    this.begin();
  }

  data(chunk: Buffer): void {
    this.next?.data(chunk);
    if (this.next !== undefined) return;
    this.chunks.push(chunk);
    this.bytes += chunk.length;
    // Node's fetch takes no more until the program reads.
    if (this.bytes >= getDefaultHighWaterMark(false)) this.flow.pause();
  }

  end(): void {
    this.ending = "whole";
    this.next?.end();
  }

  error(error: Error): void {
    this.ending = error;
    this.next?.error(error);
    this.begin();
  }

  /** Gives this response to the first request, in place of sending it. Those that follow a redirect are sent. */
  before(send: Send): Send {
    let count = 0;
    return (outgoing, receive) => (count++ === 0 ? this.handOver(receive) : send(outgoing, receive));
  }

  private handOver(receive: (flow: Flow) => Receiver): void {
    const { flow, ending } = this;
    this.next = receive(flow);
    flow.resume();
    this.next.head(this.kept!);
    for (const chunk of this.chunks) this.next.data(chunk);
    if (ending === "whole") this.next.end();
    else if (ending !== undefined) this.next.error(ending);
  }
}
