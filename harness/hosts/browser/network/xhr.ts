/** XMLHttpRequest, as its standard defines it, on the page's `fetch`. */

import { refuse } from "../../nodejs/builtins/refused.ts";
import { defineHandlers } from "../../nodejs/events.ts";
import { sizeOfBody } from "../../nodejs/network/body-size.ts";
import { dispatch, dispatchInScript, hasListener, PageTarget } from "../apis/events.ts";
import { decodeText, progressEvent, progressTypes } from "../apis/file-reader.ts";
import type { PageLoad } from "../page-load.ts";
import type { StartRequest } from "./fetch.ts";
import { siteFileAt, urlOfRequest } from "./site-files.ts";

const states = { UNSENT: 0, OPENED: 1, HEADERS_RECEIVED: 2, LOADING: 3, DONE: 4 } as const;
const responseTypes = ["", "arraybuffer", "blob", "document", "json", "text"];
/** Chromium looks at the progress of an upload this often, and when the response begins. So `load` of an upload confirms nothing. */
const uploadPollMs = 100;

class XMLHttpRequestEventTarget extends PageTarget {}
class XMLHttpRequestUpload extends XMLHttpRequestEventTarget {}
defineHandlers(XMLHttpRequestEventTarget, [...progressTypes, "timeout"]);

/** What one call of `open` has begun. The next call replaces it, and its tasks then do nothing. */
interface Exchange {
  readonly method: string;
  readonly url: URL;
  readonly isAsync: boolean;
  readonly headers: Headers;
  readonly controller: AbortController;
  /** Set from `send` until the end. */
  sentAtMs?: number | undefined;
  /** The size of the request's body, until its events have been fired. */
  uploadBytes?: number | undefined;
  head?: Pick<Response, "status" | "statusText" | "headers" | "url"> | undefined;
  chunks: Uint8Array[];
  /** The value of `response`, which is the same object at each read. */
  value?: unknown;
}

const invalidState = (reason: string): DOMException => new DOMException(`XMLHttpRequest: ${reason}`, "InvalidStateError");

class PageXhr extends XMLHttpRequestEventTarget {
  readonly upload = new XMLHttpRequestUpload();
  withCredentials = false;
  readonly #load: PageLoad;
  readonly #request: StartRequest;
  #state: number = states.UNSENT;
  #exchange: Exchange | undefined;
  #responseType = "";
  #mimeType: string | undefined;
  #timeoutMs = 0;

  constructor(load: PageLoad, request: StartRequest) {
    super();
    this.#load = load;
    this.#request = request;
  }

  get [Symbol.toStringTag](): string {
    return "XMLHttpRequest";
  }
  get readyState(): number {
    return this.#state;
  }
  get status(): number {
    return this.#exchange?.head?.status ?? 0;
  }
  get statusText(): string {
    return this.#exchange?.head?.statusText ?? "";
  }
  get responseURL(): string {
    return this.#exchange?.head?.url ?? "";
  }
  get timeout(): number {
    return this.#timeoutMs;
  }
  set timeout(ms: number) {
    this.#timeoutMs = ms >>> 0;
    this.#watchTime();
  }
  get responseType(): string {
    return this.#responseType;
  }
  set responseType(type: string) {
    if (this.#state >= states.LOADING) throw invalidState("The response type cannot be set if the state is LOADING or DONE.");
    if (responseTypes.includes(type)) this.#responseType = type;
  }
  get responseText(): string {
    if (!this.#isText) throw invalidState("The value is only accessible if 'responseType' is '' or 'text'.");
    return decodeText(Buffer.concat(this.#exchange?.chunks ?? []), this.#contentType, { stream: this.#state !== states.DONE });
  }
  get responseXML(): unknown {
    const isDocument = this.#responseType === "document" || /[/+]xml\b/.test(this.#contentType);
    return this.#state === states.DONE && isDocument
      ? refuse("XMLHttpRequest cannot parse a document in the simulated browser; read `responseText`")
      : null;
  }
  get response(): unknown {
    if (this.#isText) return this.responseText;
    const exchange = this.#exchange;
    if (this.#state !== states.DONE || exchange?.head === undefined) return null;
    exchange.value ??= this.#parse(Buffer.concat(exchange.chunks));
    return exchange.value;
  }

  open(method: unknown, url: unknown, ...[isAsync = true, user, password]: unknown[]): void {
    const load = this.#load;
    if (!/^[\w!#$%&'*+.^`|~-]+$/.test(String(method)) || !URL.canParse(String(url), load.url.href))
      throw new DOMException("Failed to execute 'open' on 'XMLHttpRequest': Invalid method or URL", "SyntaxError");
    const target = urlOfRequest(load, String(url));
    if (user || password || target.username !== "")
      refuse("the simulated XMLHttpRequest does not answer a challenge for a password; set the header Authorization");
    this.#exchange?.controller.abort();
    this.#exchange = {
      method: String(method).replace(/^(?:delete|get|head|options|post|put)$/i, (known) => known.toUpperCase()),
      url: target,
      isAsync: Boolean(isAsync),
      headers: new Headers(),
      controller: new AbortController(),
      chunks: [],
    };
    if (this.#state !== states.OPENED) this.#enter(states.OPENED, dispatchInScript);
  }

  setRequestHeader(name: string, value: string): void {
    const { headers } = this.#unsent();
    try {
      headers.append(name, value);
    } catch {
      throw new DOMException(`XMLHttpRequest: '${name}' is not a valid header, or has an invalid value.`, "SyntaxError");
    }
  }

  overrideMimeType(type: unknown): void {
    if (this.#state >= states.LOADING) throw invalidState("The type cannot be overridden if the state is LOADING or DONE.");
    this.#mimeType = String(type);
  }

  getResponseHeader(name: string): string | null {
    return [...(this.#exchange?.head?.headers ?? [])].find(([one]) => one === String(name).toLowerCase())?.[1] ?? null;
  }

  getAllResponseHeaders(): string {
    return [...(this.#exchange?.head?.headers ?? [])].map(([name, value]) => `${name}: ${value}\r\n`).join("");
  }

  send(given?: RequestInit["body"]): void {
    const exchange = this.#unsent();
    if (!exchange.isAsync) {
      this.#sendSynchronously(exchange);
      return;
    }
    const body = exchange.method === "GET" || exchange.method === "HEAD" ? null : (given ?? null);
    exchange.sentAtMs = this.#load.now();
    if (body !== null) exchange.uploadBytes = sizeOfBody(body);
    dispatchInScript(this.#load, this, progressEvent("loadstart"));
    if (exchange.uploadBytes !== undefined)
      dispatchInScript(this.#load, this.upload, progressEvent("loadstart", 0, exchange.uploadBytes));
    if (!this.#isRunning(exchange)) return;
    this.#watchTime();
    this.#transfer(exchange, body).then(
      () => this.#later(exchange, () => this.#complete(exchange, dispatch)),
      () => this.#later(exchange, () => this.#fail(exchange, "error", dispatch)),
    );
  }

  abort(): void {
    const exchange = this.#exchange;
    if (exchange === undefined) return;
    if (this.#isRunning(exchange)) this.#fail(exchange, "abort", dispatchInScript);
    if (this.#state !== states.DONE) return;
    this.#state = states.UNSENT;
    this.#exchange = undefined;
  }

  get #isText(): boolean {
    return this.#responseType === "" || this.#responseType === "text";
  }

  get #contentType(): string {
    return this.#mimeType ?? this.getResponseHeader("content-type") ?? "";
  }

  #parse(bytes: Buffer): unknown {
    if (this.#responseType === "arraybuffer") return new Uint8Array(bytes).buffer;
    if (this.#responseType === "blob")
      return new Blob([new Uint8Array(bytes)], { type: this.#contentType.split(";")[0] || "text/xml" });
    if (this.#responseType === "document") return this.responseXML;
    try {
      return JSON.parse(decodeText(bytes, ""));
    } catch {
      return null;
    }
  }

  #unsent(): Exchange {
    if (this.#state !== states.OPENED || this.#isRunning(this.#exchange!)) throw invalidState("The state must be OPENED.");
    return this.#exchange!;
  }

  #isRunning(exchange: Exchange): boolean {
    return exchange === this.#exchange && exchange.sentAtMs !== undefined;
  }

  #later(exchange: Exchange, work: () => void): void {
    this.#load.post("network", () => this.#isRunning(exchange) && work());
  }

  #enter(state: number, fire: typeof dispatch): void {
    this.#state = state;
    fire(this.#load, this, new Event("readystatechange"));
  }

  #watchTime(): void {
    const [exchange, timeoutMs, load] = [this.#exchange, this.#timeoutMs, this.#load];
    if (exchange?.sentAtMs === undefined || timeoutMs === 0) return;
    const expire = (): void => {
      if (!load.isUnloaded && this.#isRunning(exchange) && this.#timeoutMs === timeoutMs)
        this.#fail(exchange, "timeout", dispatch);
    };
    load.queueTask(expire, Math.max(0, exchange.sentAtMs + timeoutMs - load.now()));
  }

  /** A simulated thread cannot wait for the network. Emscripten's loaders read their own files in this way. */
  #sendSynchronously(exchange: Exchange): void {
    const bytes = exchange.method === "GET" ? siteFileAt(this.#load, exchange.url) : undefined;
    if (bytes === undefined)
      refuse("a synchronous XMLHttpRequest can only get a file beside a module in the simulated browser; make it asynchronous");
    const headers = new Headers({ "content-length": String(bytes.length) });
    exchange.head = { status: 200, statusText: "OK", url: exchange.url.href, headers };
    exchange.chunks = [bytes];
    this.#complete(exchange, dispatchInScript);
  }

  async #transfer(exchange: Exchange, body: NonNullable<RequestInit["body"]> | null): Promise<void> {
    const { method, url, headers, controller } = exchange;
    const options = { method, headers, body, signal: controller.signal };
    const init = this.withCredentials ? { ...options, credentials: "include" as const } : options;
    const load = this.#load;
    const endUpload = (): void =>
      this.#later(exchange, () => this.#endUpload(exchange, ["progress", "load"], exchange.uploadBytes, dispatch));
    const onSent = (): void => {
      if (load.isAlive && progressTypes.some((type) => hasListener(this.upload, type))) load.queueTask(endUpload, uploadPollMs);
    };
    const response = await this.#request(url, init, body === null ? undefined : onSent);
    endUpload();
    this.#later(exchange, () => {
      exchange.head = response;
      this.#enter(states.HEADERS_RECEIVED, dispatch);
    });
    for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>)
      this.#later(exchange, () => {
        exchange.chunks.push(chunk);
        this.#enter(states.LOADING, dispatch);
        if (this.#isRunning(exchange)) dispatch(this.#load, this, progressEvent("progress", ...this.#progress(exchange)));
      });
  }

  #progress({ chunks }: Exchange): [loaded: number, total: number] {
    const isEncoded = this.getResponseHeader("content-encoding") !== null;
    return [
      chunks.reduce((sum, { length }) => sum + length, 0),
      isEncoded ? 0 : Number(this.getResponseHeader("content-length")),
    ];
  }

  #endUpload(exchange: Exchange, types: readonly string[], bytes: number | undefined, fire: typeof dispatch): void {
    if (exchange.uploadBytes === undefined) return;
    exchange.uploadBytes = undefined;
    for (const type of [...types, "loadend"]) fire(this.#load, this.upload, progressEvent(type, bytes, bytes));
  }

  #complete(exchange: Exchange, fire: typeof dispatch): void {
    const progress = this.#progress(exchange);
    exchange.sentAtMs = undefined;
    this.#enter(states.DONE, fire);
    for (const type of ["load", "loadend"]) fire(this.#load, this, progressEvent(type, ...progress));
  }

  #fail(exchange: Exchange, type: "abort" | "error" | "timeout", fire: typeof dispatch): void {
    Object.assign(exchange, { sentAtMs: undefined, head: undefined, chunks: [] });
    exchange.controller.abort();
    this.#enter(states.DONE, fire);
    this.#endUpload(exchange, [type], 0, fire);
    for (const one of [type, "loadend"]) fire(this.#load, this, progressEvent(one));
  }
}

defineHandlers(PageXhr, ["readystatechange"]);
Object.assign(PageXhr, states);
Object.assign(PageXhr.prototype, states);

/** The globals of this API for one load. */
export function createXhr(load: PageLoad, request: StartRequest): Record<string, unknown> {
  class XMLHttpRequest extends PageXhr {
    constructor() {
      super(load, request);
    }
  }
  return { XMLHttpRequest, XMLHttpRequestEventTarget, XMLHttpRequestUpload };
}
