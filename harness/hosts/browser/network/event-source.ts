/** EventSource, as the HTML standard defines it, on the page's `fetch`. */

import { defineHandlers, dispatch, eventClasses, PageTarget } from "../apis/events.ts";
import type { PageLoad } from "../page-load.ts";
import type { PageFetch } from "./fetch.ts";

const states = { CONNECTING: 0, OPEN: 1, CLOSED: 2 } as const;
/** Chromium's wait before it reconnects, unless the server asks for another, in ms. */
const defaultRetryMs = 3_000;

interface StreamEvent {
  readonly type: string;
  readonly data: string;
  readonly lastEventId: string;
}

/** Parses the text of event streams. It keeps what must survive a reconnection. */
export class EventStreamParser {
  lastEventId = "";
  retryMs = defaultRetryMs;
  private rest = "";
  /** Whether the last character was a CR, to which an LF may belong. */
  private followsCr = false;
  private fields = { id: "", type: "", data: [] as string[] };

  /** Discards an unfinished event. */
  restart(): void {
    this.rest = "";
    this.followsCr = false;
    this.fields = { id: this.lastEventId, type: "", data: [] };
  }

  /** Returns the events that this text completes. */
  read(text: string): StreamEvent[] {
    if (text === "") return [];
    const lines = (this.rest + (this.followsCr ? text.replace(/^\n/, "") : text)).split(/\r\n|\r|\n/);
    this.followsCr = text.endsWith("\r");
    this.rest = lines.pop()!;
    return lines.flatMap((line) => this.readLine(line) ?? []);
  }

  private readLine(line: string): StreamEvent | undefined {
    const { fields } = this;
    if (line === "") {
      const { id, type, data } = fields;
      this.lastEventId = id;
      this.fields = { id, type: "", data: [] };
      return data.length === 0 ? undefined : { type: type || "message", data: data.join("\n"), lastEventId: id };
    }
    const [, name, value = ""] = /^([^:]*)(?:: ?(.*))?$/s.exec(line)!;
    if (name === "event") fields.type = value;
    else if (name === "data") fields.data.push(value);
    else if (name === "id" && !value.includes("\0")) fields.id = value;
    else if (name === "retry" && /^\d+$/.test(value)) this.retryMs = Math.min(Number(value), 2 ** 29);
    return undefined;
  }
}

class PageEventSource extends PageTarget {
  readonly url: string;
  readonly withCredentials: boolean;
  #state: number = states.CONNECTING;
  readonly #load: PageLoad;
  readonly #fetch: PageFetch;
  readonly #parser = new EventStreamParser();
  #request = new AbortController();

  constructor(load: PageLoad, fetch: PageFetch, url: unknown, withCredentials: boolean) {
    super();
    if (!URL.canParse(String(url), load.url.href))
      throw new DOMException(`Failed to construct 'EventSource': The URL '${String(url)}' is invalid.`, "SyntaxError");
    this.url = new URL(String(url), load.url).href;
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
      if (retries) this.#load.queueTask(() => this.#load.isUnloaded || this.#connect(), Math.max(1, this.#parser.retryMs));
      else this.#request.abort();
    };
    this.#read().then(end, () => end(true));
  }

  /** Resolves when the stream has ended, or to false if the response is no stream. */
  async #read(): Promise<boolean> {
    const parser = this.#parser;
    const { lastEventId } = parser;
    const resumes = lastEventId !== "" && { "last-event-id": Buffer.from(lastEventId).toString("latin1") };
    const response = await this.#fetch(this.url, {
      headers: { accept: "text/event-stream", "cache-control": "no-cache", ...resumes },
      credentials: this.withCredentials ? "include" : "same-origin",
      signal: this.#request.signal,
    });
    if (response.status !== 200 || !/^text\/event-stream\s*(?:;|$)/i.test(response.headers.get("content-type") ?? ""))
      return false;
    this.#announce(states.OPEN, new Event("open"));
    parser.restart();
    const [decoder, { origin }] = [new TextDecoder(), new URL(response.url)];
    for await (const chunk of response.body as AsyncIterable<Uint8Array>)
      for (const { type, ...init } of parser.read(decoder.decode(chunk, { stream: true })))
        this.#announce(states.OPEN, new eventClasses.MessageEvent(type, { ...init, origin }));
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
