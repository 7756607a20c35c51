/** EventSource, as the HTML standard defines it, on the page's `fetch`. */

import { createParser } from "eventsource-parser";
import { defineHandlers } from "../../nodejs/events.ts";
import { dispatch, eventClasses, PageTarget } from "../apis/events.ts";
import type { PageLoad } from "../page-load.ts";
import type { PageFetch } from "./fetch.ts";
import { urlOfRequest } from "./site-files.ts";

const states = { CONNECTING: 0, OPEN: 1, CLOSED: 2 } as const;
/** Chromium's wait before it reconnects, unless the server asks for another, in ms. */
const defaultRetryMs = 3_000;

class PageEventSource extends PageTarget {
  readonly url: string;
  readonly withCredentials: boolean;
  #state: number = states.CONNECTING;
  readonly #load: PageLoad;
  readonly #fetch: PageFetch;
  #lastEventId = "";
  #retryMs = defaultRetryMs;
  #request = new AbortController();

  constructor(load: PageLoad, fetch: PageFetch, url: unknown, withCredentials: boolean) {
    super();
    if (!URL.canParse(String(url), load.url.href))
      throw new DOMException(`Failed to construct 'EventSource': The URL '${String(url)}' is invalid.`, "SyntaxError");
    this.url = urlOfRequest(load, String(url)).href;
    this.withCredentials = withCredentials;
    this.#load = load;
    this.#fetch = fetch;
    this.#connect();
  }

  get readyState(): number {
    return this.#state;
  }

  close(): void {
    this.#state = states.CLOSED;
    this.#request.abort();
  }

  /** Fires an event in a later task, unless the source is closed by then. */
  #announce(state: number, event: Event): void {
    this.#load.post("network", () => {
      if (this.#state === states.CLOSED) return;
      this.#state = state;
      dispatch(this.#load, this, event);
    });
  }

  #connect(): void {
    if (this.#state === states.CLOSED) return;
    this.#request = new AbortController();
    const end = (retries: boolean): void => {
      this.#announce(retries ? states.CONNECTING : states.CLOSED, new Event("error"));
      if (retries) this.#load.queueTask(() => this.#load.isUnloaded || this.#connect(), Math.max(1, this.#retryMs));
      else this.#request.abort();
    };
    this.#read().then(end, () => end(true));
  }

  /** Resolves when the stream has ended, or to false if the response is no stream. */
  async #read(): Promise<boolean> {
    const resumes = this.#lastEventId !== "" && { "last-event-id": Buffer.from(this.#lastEventId).toString("latin1") };
    const response = await this.#fetch.call(undefined, this.url, {
      headers: { accept: "text/event-stream", "cache-control": "no-cache", ...resumes },
      credentials: this.withCredentials ? "include" : "same-origin",
      signal: this.#request.signal,
    });
    if (response.status !== 200 || !/^text\/event-stream\s*(?:;|$)/i.test(response.headers.get("content-type") ?? ""))
      return false;
    this.#announce(states.OPEN, new Event("open"));
    const [decoder, { origin }] = [new TextDecoder(), new URL(response.url)];
    const parser = createParser({
      onId: (id) => (this.#lastEventId = id),
      onRetry: (ms) => (this.#retryMs = Math.min(ms, 2 ** 29)),
      onEvent: ({ event = "message", data }) =>
        this.#announce(states.OPEN, new eventClasses.MessageEvent(event, { data, lastEventId: this.#lastEventId, origin })),
    });
    for await (const chunk of response.body as AsyncIterable<Uint8Array>) parser.feed(decoder.decode(chunk, { stream: true }));
    return true;
  }
}

defineHandlers(PageEventSource, ["open", "message", "error"]);
Object.assign(PageEventSource, states);
Object.assign(PageEventSource.prototype, states);

export function createEventSource(load: PageLoad, fetch: PageFetch): unknown {
  return class EventSource extends PageEventSource {
    constructor(url: unknown, options?: { readonly withCredentials?: boolean }) {
      super(load, fetch, url, Boolean(options?.withCredentials));
    }
  };
}
