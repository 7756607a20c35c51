/**
 * MessageChannel and BroadcastChannel, which carry messages between the parts of one node or process. Each message takes one turn of
 * the event loop. Nothing else takes a turn unless a listener waits for it, because saved runs of apps depend on the number of turns.
 */

import { MessagePort as RealPort } from "node:worker_threads";

/** Calls `run` in a later turn of the event loop. */
export type Later = (run: () => void) => unknown;

type Listener = (value: never) => unknown;
type Handler = ((event: Event) => unknown) | null;
type Arguments = Parameters<EventTarget["addEventListener"]>;

interface Message {
  readonly data: unknown;
  readonly ports: readonly MessagePort[];
}

const missingArgument = (name: string): Error =>
  Object.assign(new TypeError(`The "${name}" argument must be specified`), { code: "ERR_MISSING_ARGS" });

/** The constructor of MessageEvent accepts only real ports. */
const eventOf = ({ data, ports }: Message): Event =>
  Object.defineProperties(new MessageEvent("message"), { data: { value: data }, ports: { value: ports } });

/** Copies a message. A transferred port stays the same object. */
function copyOf(value: unknown, transfer: readonly unknown[]): Message {
  const ports = transfer.filter((one) => one instanceof MessagePort);
  const others = transfer.filter((one) => !(one instanceof MessagePort)) as ArrayBuffer[];
  const [data, ...placeholders] = structuredClone([value, ...ports], { transfer: others });
  const known = new Map<unknown, unknown>(placeholders.map((placeholder, i) => [placeholder, ports[i]]));
  const restore = (part: unknown): unknown => {
    if (known.has(part)) return known.get(part);
    if (typeof part !== "object" || part === null || ArrayBuffer.isView(part)) return part;
    known.set(part, part);
    if (part instanceof Map) for (const [key, inner] of part) part.set(key, restore(inner));
    else for (const [key, inner] of Object.entries(part)) Reflect.set(part, key, restore(inner));
    return part;
  };
  return { data: ports.length === 0 ? data : restore(data), ports };
}

/** Node does not export it. It provides `off`, `listenerCount`, `eventNames` and the limit of listeners. */
const NodeEventTarget = Object.getPrototypeOf(RealPort) as typeof EventTarget;

export class MessagePort extends NodeEventTarget {
  readonly #later: Later;
  #other: MessagePort = this;
  readonly #queue: Message[] = [];
  /** The number of messages that have had their turn while the port was not started. */
  #waiting = 0;
  #isStarted = false;
  #hasRef = false;
  /** While it is "ending", the other port has been closed, and the queue is still delivered. */
  #state: "open" | "ending" | "closing" | "closed" = "open";
  #onmessage: Handler = null;
  readonly #callHandler = (event: Event): unknown => this.#onmessage?.(event);
  /** The listeners of `on` and `once` get the data of a message instead of its event. */
  readonly #wrappers = new WeakMap<object, (event: Event) => unknown>();

  constructor(later: Later, other?: MessagePort) {
    super();
    this.#later = later;
    if (other !== undefined) [this.#other, other.#other] = [other, this];
  }

  /** `receiveMessageOnPort` of node:worker_threads. */
  static receive(port: MessagePort): { message: unknown } | undefined {
    const first = port.#queue.shift();
    return first && { message: first.data };
  }

  get onmessage(): Handler {
    return this.#onmessage;
  }
  set onmessage(handler: Handler) {
    this.#onmessage = typeof handler === "function" ? handler : null;
    if (this.#onmessage === null) this.removeEventListener("message", this.#callHandler);
    else this.addEventListener("message", this.#callHandler);
  }

  postMessage(...args: [value?: unknown, transfer?: Iterable<unknown> | { readonly transfer?: Iterable<unknown> }]): void {
    if (args.length === 0) throw missingArgument("value");
    const list = args[1] ?? [];
    const message = copyOf(args[0], [...(Symbol.iterator in list ? list : (list.transfer ?? []))]);
    const other = this.#other;
    if (this.#state === "open") other.#queue.push(message);
    this.#later(() => other.#deliver());
  }

  start(): void {
    this.#isStarted = true;
    for (; this.#waiting > 0; this.#waiting--) this.#later(() => this.#deliver());
  }

  close(callback?: Listener): void {
    if (typeof callback === "function") this.once("close", callback);
    this.#queue.length = 0;
    for (const port of [this, this.#other]) {
      if (port.#state === "open") port.#state = "ending";
      port.#announceClose();
    }
  }

  ref(): void {
    this.#hasRef = true;
  }
  unref(): void {
    this.#hasRef = false;
  }
  hasRef(): boolean {
    return this.#hasRef;
  }

  override addEventListener(...args: Arguments): void {
    const isFirst = args[0] === "message" && this.#count("message") === 0;
    super.addEventListener(...args);
    if (args[0] === "close") this.#announceClose();
    if (!isFirst) return;
    this.ref();
    this.start();
  }

  override removeEventListener(...[type, listener, options]: Arguments): void {
    const before = this.#count("message");
    super.removeEventListener(type, listener, options);
    const wrapper = listener ? this.#wrappers.get(listener) : undefined;
    if (wrapper !== undefined) super.removeEventListener(type, wrapper);
    this.#stopIfUnheard(before);
  }

  on(type: string, listener: Listener): this {
    return this.#listen(type, listener, false);
  }
  addListener(type: string, listener: Listener): this {
    return this.#listen(type, listener, false);
  }
  once(type: string, listener: Listener): this {
    return this.#listen(type, listener, true);
  }
  emit(type: string, data?: unknown): boolean {
    const hasListeners = this.#count(type) > 0;
    this.dispatchEvent(type === "message" ? eventOf({ data, ports: [] }) : new CustomEvent(type, { detail: data }));
    return hasListeners;
  }
  removeAllListeners(type?: string): this {
    Reflect.apply(RealPort.prototype.removeAllListeners, this, [type]);
    if (type === undefined || type === "message") this.#isStarted = false;
    return this;
  }

  #listen(type: string, listener: Listener, once: boolean): this {
    const wrapper =
      this.#wrappers.get(listener) ??
      ((event: Event): unknown => listener.call(this, Reflect.get(event, "data" in event ? "data" : "detail") as never));
    this.#wrappers.set(listener, wrapper);
    this.addEventListener(type, wrapper, { once });
    return this;
  }

  #count(type: string): number {
    return Reflect.apply(RealPort.prototype.listenerCount, this, [type]) as number;
  }

  #deliver(): void {
    if (!this.#isStarted) this.#waiting++;
    const message = this.#isStarted ? this.#queue.shift() : undefined;
    if (message === undefined) return;
    const before = this.#count("message");
    this.dispatchEvent(eventOf(message));
    this.#stopIfUnheard(before);
    this.#announceClose();
  }

  /** A port that loses its last listener keeps further messages. `before` is the number of listeners that the port had. */
  #stopIfUnheard(before: number): void {
    if (before > 0 && this.#count("message") === 0) this.#isStarted = this.#hasRef = false;
  }

  #announceClose(): void {
    if (this.#state !== "ending" || this.#queue.length > 0 || this.#count("close") === 0) return;
    this.#state = "closing";
    this.#later(() => {
      this.#state = "closed";
      this.dispatchEvent(new Event("close"));
    });
  }
}
// For `instanceof`.
Object.setPrototypeOf(MessagePort.prototype, RealPort.prototype);
// Node's own function reads the native handle.
Object.defineProperty(MessagePort.prototype, Symbol.for("nodejs.util.inspect.custom"), { value: () => "MessagePort {}" });

export function makeMessageChannel(later: Later): new () => object {
  return class MessageChannel {
    readonly port1 = new MessagePort(later);
    readonly port2 = new MessagePort(later, this.port1);
  };
}

/**
 * As in Node, a message reaches the other channels of that name in the same process. `handles` gets a function for each channel that
 * keeps the process alive.
 */
export function makeBroadcastChannel(later: Later, handles = new Set<() => boolean>()): new (...args: unknown[]) => object {
  const open = new Set<BroadcastChannel>();
  class BroadcastChannel extends EventTarget {
    readonly #name: string;
    readonly #keepsAlive = (): boolean => open.has(this);
    #onmessage: Handler = null;
    readonly #callHandler = (event: Event): unknown => this.#onmessage?.(event);
    onmessageerror = null;

    constructor(...args: unknown[]) {
      super();
      if (args.length === 0) throw missingArgument("name");
      this.#name = `${args[0]}`;
      open.add(this);
      this.ref();
    }
    get name(): string {
      return this.#name;
    }
    get onmessage(): Handler {
      return this.#onmessage;
    }
    set onmessage(handler: Handler) {
      this.#onmessage = typeof handler === "function" ? handler : null;
      this.addEventListener("message", this.#callHandler);
    }
    postMessage(...args: unknown[]): void {
      if (args.length === 0) throw missingArgument("message");
      if (!open.has(this)) throw new DOMException("BroadcastChannel is closed.", "InvalidStateError");
      const sent: unknown = structuredClone(args[0]);
      for (const other of open)
        if (other !== this && other.#name === this.#name)
          later(() => open.has(other) && other.dispatchEvent(eventOf(copyOf(sent, []))));
    }
    close(): void {
      open.delete(this);
      this.unref();
    }
    ref(): this {
      handles.add(this.#keepsAlive);
      return this;
    }
    unref(): this {
      handles.delete(this.#keepsAlive);
      return this;
    }
  }
  return BroadcastChannel;
}
