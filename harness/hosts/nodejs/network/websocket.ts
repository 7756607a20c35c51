/**
 * The standard WebSocket, for every kind of global scope. Each event has a task of its own, and no message follows `close()`.
 *
 * A *scope* is a Node.js process or a page. It supplies what differs: its task queue, its classes of events, the headers of a handshake, and
 * the policy of its platform. The class also extends the scope's own EventTarget, so `socketClassOn` creates it once for each such class.
 */

import type { IncomingMessage } from "node:http";
import type { Task } from "../../machine/loop.ts";
import { markError } from "../fault-errors.ts";
import { sizeOfBody } from "./body-size.ts";
import { connect, type Dialer } from "./connect.ts";
import { loadWsClient, type WsClient, type WsClientClass } from "./ws-client.ts";

export const socketEvents = ["open", "message", "error", "close"] as const;
export type SocketEvent = (typeof socketEvents)[number];

export interface SocketScope extends Dialer {
  /** Resolves relative URLs. */
  readonly baseUrl?: URL;
  /** The connections that have not ended. */
  readonly open: Set<WsClient>;
  /** Runs `work` in a later task, after those that were queued before. */
  queueTask(work: () => void): void;
  /** Runs `work` when the current task and its microtasks have ended. */
  afterTask(work: () => void): void;
  /** Dispatches an event with these fields. It is called directly in a task. */
  fire(target: EventTarget, type: SocketEvent, fields?: Readonly<Record<string, unknown>>): void;
  /** If the scope knows that it has no network, queues a task for `fail` and returns true. */
  refuses?(fail: () => void): boolean;
  headersFor?(url: URL): Readonly<Record<string, string>>;
  onUpgrade?(url: URL, response: IncomingMessage): void;
}

export type SocketClass = new (scope: SocketScope, url: unknown, protocols: unknown, headers?: object) => EventTarget;

const states = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 } as const;
const abnormalClosure = 1006;

const invalid = (what: string): Error => new DOMException(`Failed to construct 'WebSocket': ${what} is invalid.`, "SyntaxError");

function socketUrl(given: unknown, base: URL | undefined): URL {
  const url = URL.canParse(String(given), base?.href) ? new URL(String(given), base) : undefined;
  if (url?.protocol.startsWith("http")) url.protocol = url.protocol.replace("http", "ws");
  if (url !== undefined && /^wss?:$/.test(url.protocol) && !url.href.includes("#")) return url;
  throw invalid(`The URL '${String(given)}'`);
}

function subprotocols(given: unknown = []): string[] {
  const names = Array.from(typeof given === "object" && given !== null ? (given as Iterable<unknown>) : [given], String);
  const wrong = names.find((name, i) => !/^[\w!#$%&'*+.^`|~-]+$/.test(name) || names.indexOf(name) < i);
  if (wrong !== undefined) throw invalid(`The subprotocol '${wrong}'`);
  return names;
}

/** Most programs never open a WebSocket, so the package is loaded for the first one. */
const clientClasses = new WeakMap<SocketScope, WsClientClass>();

function openClient(scope: SocketScope, url: URL, protocols: readonly string[], headers: object | undefined): WsClient {
  if (!clientClasses.has(scope)) clientClasses.set(scope, loadWsClient(scope.builtin));
  return new (clientClasses.get(scope)!)(url.href, protocols, {
    headers: { ...scope.headersFor?.(url), ...headers },
    perMessageDeflate: scope.policy.webSocket.compresses,
    createConnection: ({ host, port }: { host: string; port: number }) => connect(scope, { host, port }, url.protocol === "wss:"),
  });
}

/** Ends a connection without a closing handshake, so that its socket fires `error` and `close`. */
export function failConnection(client: WsClient, error: Error): void {
  client.emit("error", error);
  client.terminate();
}

/** The state of one socket. */
class Channel {
  readonly url: URL;
  state: number = states.CONNECTING;
  binaryType = "blob";
  /** Undefined if the scope had no network. */
  readonly client: WsClient | undefined;
  /** In bytes: what the current task has sent, and what was discarded because the socket was closing. Both count as buffered. */
  private justSent = 0;
  private discarded = 0;
  /** Limits the opening or the closing handshake. */
  private timer: Task | undefined;
  private error: Error | undefined;
  private readonly scope: SocketScope;
  private readonly target: EventTarget;

  constructor(target: EventTarget, ...[scope, given, protocols, headers]: ConstructorParameters<SocketClass>) {
    const [url, offered] = [socketUrl(given, scope.baseUrl), subprotocols(protocols)];
    this.scope = scope;
    this.target = target;
    this.url = url;
    if (scope.refuses?.(() => this.onClose(abnormalClosure, "", new Error("offline"))) === true) return;
    const client = openClient(scope, url, offered, headers);
    this.client = client;
    scope.open.add(client);
    this.after(scope.policy.webSocket.handshakeMs, () =>
      failConnection(client, markError(new Error("Opening handshake has timed out"), { what: "a timeout" })),
    );
    client.on("upgrade", (response: IncomingMessage) => {
      scope.onUpgrade?.(url, response);
      // The package ends its side of the connection when the closing handshake is complete.
      response.socket.once("finish", () => this.after(scope.policy.webSocket.lingerMs, () => client.terminate()));
    });
    client.on("open", () => {
      this.timer?.cancel();
      scope.queueTask(() => this.onOpen());
      client._receiver.once("conclude", () => scope.queueTask(() => this.onCloseFrame()));
    });
    client.on("message", (bytes: Buffer, isBinary: boolean) => scope.queueTask(() => this.onMessage(bytes, isBinary)));
    client.on("error", (error: Error) => {
      this.error ??= error;
    });
    client.on("close", (code: number, reason: Buffer) => this.onEnd(code, reason.toString()));
  }

  get bufferedAmount(): number {
    return Math.max(this.client?.bufferedAmount ?? 0, this.justSent) + this.discarded;
  }

  send(data: unknown): void {
    if (this.state === states.CONNECTING)
      throw new DOMException("Failed to execute 'send' on 'WebSocket': Still in CONNECTING state.", "InvalidStateError");
    const isBinary = data instanceof Blob || data instanceof ArrayBuffer || ArrayBuffer.isView(data);
    const message = isBinary ? data : String(data);
    if (this.state !== states.OPEN) {
      this.discarded += sizeOfBody(message);
      return;
    }
    if (this.justSent === 0)
      this.scope.afterTask(() => {
        this.justSent = 0;
      });
    this.justSent += sizeOfBody(message);
    this.client!.send(copyOf(message));
  }

  close(code: number | undefined, reason: string): void {
    const prefix = "Failed to execute 'close' on 'WebSocket':";
    if (code !== undefined && code !== 1000 && !(code >= 3000 && code <= 4999))
      throw new DOMException(`${prefix} The close code must be either 1000, or between 3000 and 4999.`, "InvalidAccessError");
    if (Buffer.byteLength(reason) > 123)
      throw new DOMException(`${prefix} The close reason must not be greater than 123 UTF-8 bytes.`, "SyntaxError");
    if (this.state >= states.CLOSING) return;
    this.state = states.CLOSING;
    const { client, scope } = this;
    if (client === undefined || !scope.open.has(client)) return;
    client.close(code ?? (reason === "" ? undefined : 1000), reason);
    this.after(scope.policy.webSocket.closeMs, () => client.terminate());
  }

  private after(ms: number | undefined, work: () => void): void {
    this.timer?.cancel();
    if (ms !== undefined) this.timer = this.scope.proc.loop.after(ms, work).unref();
  }

  private onOpen(): void {
    if (this.state !== states.CONNECTING) return;
    this.state = states.OPEN;
    this.scope.fire(this.target, "open");
  }

  private onMessage(bytes: Buffer, isBinary: boolean): void {
    if (this.state !== states.OPEN) return;
    const binary = (): unknown => (this.binaryType === "blob" ? new Blob([new Uint8Array(bytes)]) : new Uint8Array(bytes).buffer);
    this.scope.fire(this.target, "message", { data: isBinary ? binary() : bytes.toString(), origin: this.url.origin });
  }

  private onCloseFrame(): void {
    if (this.state === states.OPEN) this.state = states.CLOSING;
  }

  private onEnd(code: number, reason: string): void {
    const { scope } = this;
    this.timer?.cancel();
    scope.open.delete(this.client!);
    if (this.error === undefined && code === abnormalClosure && scope.policy.webSocket.reportsLostConnection) {
      this.error = new Error("The connection ended without a close frame");
      scope.proc.failures?.markIfFailed(this.error);
    }
    scope.queueTask(() => this.onClose(code, reason, this.error));
  }

  private onClose(code: number, reason: string, error: Error | undefined): void {
    const { scope, target } = this;
    this.state = states.CLOSED;
    if (error !== undefined) scope.proc.act(() => scope.fire(target, "error", { error, message: error.message }));
    if (!scope.proc.dead) scope.fire(target, "close", { code, reason, wasClean: code !== abnormalClosure });
  }
}

/** A message may wait behind a Blob or for its compression, while the program reuses its buffer. */
function copyOf(message: unknown): unknown {
  if (message instanceof ArrayBuffer) return message.slice(0);
  return ArrayBuffer.isView(message) ? new Uint8Array(message.buffer, message.byteOffset, message.byteLength).slice() : message;
}

/** The caller adds the attributes such as `onmessage`, and gives each scope a subclass that its code may patch. */
export function socketClassOn(Target: typeof EventTarget): SocketClass {
  class WebSocket extends Target {
    readonly #channel: Channel;

    constructor(...args: ConstructorParameters<SocketClass>) {
      super();
      this.#channel = new Channel(this, ...args);
    }

    get url(): string {
      return this.#channel.url.href;
    }
    get readyState(): number {
      return this.#channel.state;
    }
    get protocol(): string {
      return this.#channel.client?.protocol ?? "";
    }
    get extensions(): string {
      return this.#channel.client?.extensions ?? "";
    }
    get bufferedAmount(): number {
      return this.#channel.bufferedAmount;
    }
    get binaryType(): string {
      return this.#channel.binaryType;
    }
    set binaryType(type: string) {
      if (type === "blob" || type === "arraybuffer") this.#channel.binaryType = type;
    }
    get [Symbol.toStringTag](): string {
      return "WebSocket";
    }

    send(data: unknown): void {
      this.#channel.send(data);
    }

    close(code?: unknown, reason: unknown = ""): void {
      this.#channel.close(code === undefined ? undefined : Math.round(Number(code)), String(reason));
    }
  }
  Object.assign(WebSocket.prototype, states);
  return Object.assign(WebSocket, states);
}
