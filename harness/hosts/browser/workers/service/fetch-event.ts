/**
 * Passes a request of a controlled page to its service worker, and the response back.
 *
 * If the worker ends before it has responded, Chromium starts it again and fires the event once more, whatever the method. So a POST may
 * reach the server twice. The request fails if the second worker ends too.
 */

import { Body, BodyFeed, wholeBody } from "../../network/body.ts";
import { type Call, navigationTo, pageVersions } from "../../network/call.ts";
import type { Send } from "../../network/fetch.ts";
import { createResponse, headOf, makeImmutable, type ResponseHead, takeWholeBody } from "../../network/response.ts";
import { noteRequester } from "../../network/site-files.ts";
import { redirectOf } from "../../network/transfer.ts";
import type { WorkerScope } from "../load.ts";
import { responseTo, serviceEvents } from "./events.ts";
import { fetchOf } from "./globals.ts";
import type { Client } from "./origin.ts";
import type { ServiceVersion } from "./version.ts";

/** "network": no listener has called `respondWith`, or the worker could not start. */
type Result = { readonly head: ResponseHead; readonly body: Body | undefined } | "network" | "error" | "interrupted";

const maxRedirects = 20;

/** A worker cannot change the request of an event, nor a clone of it. `fixed`: the fields that no constructor accepts. */
function sealed(request: Request, fixed: object, pageVersion: Call["pageVersion"]): Request {
  pageVersions.set(request, pageVersion);
  makeImmutable(request.headers);
  const clone = (): Request => sealed(Request.prototype.clone.call(request), fixed, pageVersion);
  for (const [name, value] of Object.entries({ ...fixed, clone }))
    Object.defineProperty(request, name, { value, writable: true, configurable: true });
  return request;
}

function requestOf({ url, headers, body, signal: _, onSent: __, pageVersion, ...options }: Call): Request {
  const init = { ...options, headers: { accept: "*/*", ...headers }, body: body ?? null };
  if (options.mode !== "navigate") return sealed(new Request(url, init), {}, pageVersion);
  return sealed(new Request(url, { ...init, mode: "same-origin" }), { mode: "navigate", destination: "document" }, pageVersion);
}

/** One fetch event. */
class Attempt {
  private readonly client: Client;
  private readonly version: ServiceVersion;
  private readonly call: Call;
  private onResult: ((result: Result) => void) | undefined;

  constructor(client: Client, version: ServiceVersion, call: Call, onResult: (result: Result) => void) {
    this.client = client;
    this.version = version;
    this.call = { ...call, pageVersion: client.load.site };
    this.onResult = onResult;
  }

  fire(isRetry: boolean): void {
    const { client, call } = this;
    const { method, url } = call;
    const isNavigation = call.mode === "navigate";
    const what = isNavigation ? "the navigation to" : `the request ${method}`;
    let settleHandled!: (isHandled: boolean) => void;
    let forgetRequester: (() => void) | undefined;
    this.version.fire({
      describe: () => `${what} ${url.pathname} from ${client.load.id}${isRetry ? " again" : ""}`,
      create({ load }) {
        forgetRequester = noteRequester(load.app, url, client.load.site!);
        const handled = new Promise<void>((resolve, reject) => {
          settleHandled = (isHandled) => (isHandled ? resolve() : reject(new DOMException("The fetch failed.", "NetworkError")));
        });
        handled.catch(() => {});
        return new serviceEvents.FetchEvent("fetch", {
          request: requestOf(call),
          [isNavigation ? "resultingClientId" : "clientId"]: client.id,
          handled,
          cancelable: true,
        });
      },
      afterDispatch: (scope, event) => void this.respond(scope, event).then(settleHandled),
      onEnd: (outcome) => {
        forgetRequester?.();
        if (outcome === "interrupted") this.settle("interrupted");
        if (outcome === "failed-start") this.settle("network");
      },
    });
  }

  private toPage(work: () => void): void {
    const { load } = this.client;
    load.post("network", work, load.hopMs());
  }

  private settle(result: Result): void {
    const { onResult } = this;
    this.onResult = undefined;
    if (onResult !== undefined) this.toPage(() => onResult(result));
  }

  /** Runs in the worker. Resolves to false for a network error. */
  private async respond(scope: WorkerScope, event: Event): Promise<boolean> {
    const { call } = this;
    let promise = responseTo(event);
    // Such a request outlives its page, which could then not send it.
    if (promise === undefined && !event.defaultPrevented && call.keepalive) promise = fetchOf(scope)(requestOf(call));
    if (promise === undefined) {
      this.settle(event.defaultPrevented ? "error" : "network");
      return !event.defaultPrevented;
    }
    const response = await promise.catch(() => undefined);
    const isUsable = response instanceof Response && response.type !== "error" && !response.bodyUsed;
    const result = isUsable ? { head: headOf(response), body: this.pass(scope, response) } : "error";
    const what = (): string => (result === "error" ? "a network error" : `the status ${result.head.status}`);
    const text = (): string => `responds to ${call.method} ${call.url.pathname} from ${this.client.load.id} with ${what()}`;
    scope.load.state("service-worker-response", () => ({ text: text(), subject: this.client.load.id }));
    this.settle(result);
    return isUsable;
  }

  /** Returns the page's copy of a response's body. A stream breaks if the worker ends. */
  private pass({ load }: WorkerScope, response: Response): Body | undefined {
    const whole = takeWholeBody(response);
    if (whole !== undefined) return wholeBody(this.client.load, this.call.signal, whole);
    if (response.body === null) return undefined;
    const feed = new BodyFeed(this.client.load, this.call.signal);
    const body = new Body(feed);
    if (response.body.locked) feed.end(false);
    else void this.pump(load, response.body.getReader(), feed);
    return body;
  }

  private async pump(
    worker: WorkerScope["load"],
    reader: ReadableStreamDefaultReader<Uint8Array>,
    feed: BodyFeed,
  ): Promise<void> {
    const release = this.version.keepRunning();
    const cancel = (): void => worker.post("network", () => void reader.cancel().catch(() => {}));
    const abort = (): void => {
      feed.end(false);
      cancel();
    };
    const onWorkerEnd = (): void => this.toPage(() => feed.end(false));
    const hooks = [
      [worker.onEnd, onWorkerEnd],
      [this.client.load.onEnd, cancel],
    ] as const;
    feed.source = { setPaused() {}, abort };
    feed.signal?.addEventListener("abort", abort);
    for (const [list, hook] of hooks) list.push(hook);
    try {
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        const bytes = Buffer.from(part.value);
        this.toPage(() => feed.add(bytes));
      }
      this.toPage(() => feed.end(true));
    } catch {
      onWorkerEnd();
    }
    for (const [list, hook] of hooks) if (list.includes(hook)) list.splice(list.indexOf(hook), 1);
    release();
  }
}

/** Resolves in a task of the page, or at once when the call's signal aborts it. */
async function ask(client: Client, call: Call, isRetry: boolean): Promise<Result> {
  const { signal } = call;
  let abort!: () => void;
  const result = await new Promise<Result>((resolve) => {
    abort = () => resolve("error");
    signal?.addEventListener("abort", abort);
    const fire = (): void => {
      const version = client.controller!;
      if (version.handlesFetch) new Attempt(client, version, call, resolve).fire(isRetry);
      else client.load.post("network", () => resolve("network"));
    };
    // The specification lets every request wait for the end of `activate`. In Chromium, only a navigation does.
    if (call.mode === "navigate") client.controller!.whenActivated(fire);
    else fire();
  });
  signal?.removeEventListener("abort", abort);
  signal?.throwIfAborted();
  return result === "interrupted" && !isRetry ? ask(client, call, true) : result;
}

/**
 * Fires the event for the load of a page, and resolves in a task of the page when the worker has responded or declined. The response is
 * dropped, since a page can only run the script of its role.
 */
export async function navigateThroughWorker(client: Client): Promise<void> {
  const waiting: (() => void)[] = [];
  const end = (): void => {
    client.afterNavigation = undefined;
    for (const work of waiting.splice(0)) work();
  };
  client.afterNavigation = waiting;
  client.load.onEnd.push(end);
  await ask(client, navigationTo(client.load.url), false);
  end();
}

/**
 * Resolves to undefined for a network error.
 * @throws the reason of the call's signal.
 */
export async function fetchThroughWorker(client: Client, first: Call, send: Send): Promise<Response | undefined> {
  let call: Call | undefined = first;
  for (let redirects = 0; call !== undefined && redirects <= maxRedirects; redirects++) {
    const result = await ask(client, call, false);
    if (result === "network") return send(call, redirects);
    if (typeof result === "string") break;
    const { head, body } = result;
    const next = redirectOf(call, head);
    if (next === "none") {
      const url = head.url || call.url.href.replace(/#.*/, "");
      const type = head.type === "default" ? "basic" : head.type;
      return createResponse({ ...head, url, type, redirected: head.redirected || redirects > 0 }, body);
    }
    if (next instanceof Response) return next;
    call = next;
  }
  return undefined;
}
