/** A page's WebSocket: the client of the package ws behind the standard interface, with each event in a task of its own. */

import type { EventEmitter } from "node:events";
import { defineHandlers, dispatch, eventClasses, PageTarget } from "../apis/events.ts";
import type { PageLoad } from "../page-load.ts";
import { sizeOfBody } from "./body-size.ts";
import { userAgent } from "./fetch.ts";

interface Client extends EventEmitter {
  binaryType: string;
  readonly protocol: string;
  readonly bufferedAmount: number;
  send(data: unknown): void;
  close(code?: number, reason?: string): void;
  terminate(): void;
}

export type ClientClass = new (url: string, protocols: unknown, options: object) => Client;

const states = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 } as const;
const abnormalClosure = 1006;
const goingAway = 1001;

/** What the sockets of one load share. */
interface Sockets {
  readonly load: PageLoad;
  readonly Client: ClientClass;
  readonly open: Set<Client>;
}

function socketUrl(given: unknown, base: URL): URL {
  const url = URL.canParse(String(given), base.href) ? new URL(String(given), base) : undefined;
  if (url?.protocol.startsWith("http")) url.protocol = url.protocol.replace("http", "ws");
  if (url !== undefined && /^wss?:$/.test(url.protocol) && !url.href.includes("#")) return url;
  throw new DOMException(`Failed to construct 'WebSocket': The URL '${String(given)}' is invalid.`, "SyntaxError");
}

class PageSocket extends PageTarget {
  readonly url: string;
  readonly extensions = "";
  binaryType = "blob";
  #state: number = states.CONNECTING;
  /** In bytes: what the current task has sent, and what was discarded because the socket was closing. Both count as buffered. */
  #justSent = 0;
  #discarded = 0;
  readonly #load: PageLoad;
  /** Undefined if the browser was offline. */
  readonly #client: Client | undefined;

  constructor({ load, Client, open }: Sockets, given: unknown, protocols: unknown) {
    super();
    const url = socketUrl(given, load.url);
    this.url = url.href;
    this.#load = load;
    if (!load.isOnline) {
      load.post("network", () => this.#closed(abnormalClosure, "", true), 1 + load.hopMs());
      return;
    }
    const { cookies } = load.profile;
    const cookie = cookies.textFor(url, load.app.host.now());
    const headers = { "user-agent": userAgent, ...(cookie !== "" && { cookie }) };
    const client = new Client(url.href, protocols ?? [], { origin: load.url.origin, headers, perMessageDeflate: false });
    this.#client = client;
    client.binaryType = "nodebuffer";
    open.add(client);
    let hasFailed = false;
    client.on("upgrade", (response) => cookies.add(url, response.headers["set-cookie"] ?? [], load.app.host.now()));
    client.on("open", () => load.post("network", () => this.#opened()));
    client.on("message", (bytes: Buffer, isBinary: boolean) => load.post("network", () => this.#received(bytes, isBinary)));
    client.on("error", () => {
      hasFailed = true;
    });
    client.on("close", (code: number, reason: Buffer) => {
      open.delete(client);
      load.post("network", () => this.#closed(code, reason.toString(), hasFailed));
    });
  }

  get readyState(): number {
    return this.#state;
  }
  get protocol(): string {
    return this.#client?.protocol ?? "";
  }
  get bufferedAmount(): number {
    return Math.max(this.#client?.bufferedAmount ?? 0, this.#justSent) + this.#discarded;
  }

  send(data: unknown): void {
    if (this.#state === states.CONNECTING)
      throw new DOMException("Failed to execute 'send' on 'WebSocket': Still in CONNECTING state.", "InvalidStateError");
    const isBinary = data instanceof Blob || data instanceof ArrayBuffer || ArrayBuffer.isView(data);
    const message = isBinary ? data : String(data);
    if (this.#state !== states.OPEN) {
      this.#discarded += sizeOfBody(message);
      return;
    }
    this.#justSent += sizeOfBody(message);
    this.#load.afterTask(() => {
      this.#justSent = 0;
    });
    this.#client!.send(message);
  }

  close(code?: number, reason?: string): void {
    const prefix = "Failed to execute 'close' on 'WebSocket':";
    if (code !== undefined && code !== 1000 && !(code >= 3000 && code <= 4999))
      throw new DOMException(`${prefix} The close code must be either 1000, or between 3000 and 4999.`, "InvalidAccessError");
    if (Buffer.byteLength(String(reason ?? "")) > 123)
      throw new DOMException(`${prefix} The close reason must not be greater than 123 UTF-8 bytes.`, "SyntaxError");
    if (this.#state >= states.CLOSING) return;
    this.#state = states.CLOSING;
    this.#client?.close(code ?? (reason ? 1000 : undefined), String(reason ?? ""));
  }

  #opened(): void {
    if (this.#state !== states.CONNECTING) return;
    this.#state = states.OPEN;
    dispatch(this.#load, this, new Event("open"));
  }

  #received(bytes: Buffer, isBinary: boolean): void {
    if (this.#state !== states.OPEN) return;
    const binary = (): unknown => (this.binaryType === "blob" ? new Blob([bytes]) : new Uint8Array(bytes).buffer);
    const init = { data: isBinary ? binary() : bytes.toString(), origin: new URL(this.url).origin };
    dispatch(this.#load, this, new eventClasses.MessageEvent("message", init));
  }

  #closed(code: number, reason: string, hasFailed: boolean): void {
    this.#state = states.CLOSED;
    if (hasFailed) this.#load.app.act(() => dispatch(this.#load, this, new Event("error")));
    dispatch(this.#load, this, new eventClasses.CloseEvent("close", { code, reason, wasClean: code !== abnormalClosure }));
  }
}

defineHandlers(PageSocket, ["open", "message", "error", "close"]);
Object.assign(PageSocket, states);
Object.assign(PageSocket.prototype, states);

/** `closeAll` tells the servers that the page goes away. */
export function createWebSocket(load: PageLoad, Client: ClientClass): { readonly WebSocket: unknown; closeAll(): void } {
  const sockets: Sockets = { load, Client, open: new Set() };
  load.onNetwork.push(() => {
    if (load.isOnline) return;
    for (const client of sockets.open) {
      client.emit("error", new Error("net::ERR_INTERNET_DISCONNECTED"));
      client.terminate();
    }
  });
  class WebSocket extends PageSocket {
    constructor(url: unknown, protocols?: unknown) {
      super(sockets, url, protocols);
    }
  }
  const closeAll = (): void => {
    for (const client of sockets.open) client.close(goingAway);
  };
  return { WebSocket, closeAll };
}
