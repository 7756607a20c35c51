/**
 * MessageChannel and `window.postMessage`, and the messages that pages and workers send to each other.
 *
 * A channel has two *ends*. An end keeps the messages that have not been dispatched yet, and at most one port stands for it. A transfer takes
 * the end from its port, and gives it to a new port in the receiver. So no message is lost while an end is on its way.
 */

import { defineHandlers } from "../../nodejs/events.ts";
import { cloneWithTransfer } from "../clone.ts";
import type { PageLoad } from "../page-load.ts";
import { dispatch, eventClasses, PageTarget } from "./events.ts";
import { firedClass } from "./listeners.ts";

/** A copy of a value, with the ports that were transferred. They belong to no scope until `unpack`. */
export interface Message {
  readonly data: unknown;
  readonly ports: readonly MessagePort[];
}

interface End {
  other: End | undefined;
  readonly queue: Message[];
  port: MessagePort;
  /** Undefined while it is being transferred. */
  load: PageLoad | undefined;
  isStarted: boolean;
}

/** A port that has been transferred has none. */
const ends = new WeakMap<object, End>();

/** Makes a new port stand for the end. */
function attach(end: Omit<End, "port">, port = new MessagePort()): End {
  const attached = Object.assign(end, { port });
  ends.set(port, attached);
  return attached;
}

function createEnds(): [End, End] {
  const create = (): End => attach({ other: undefined, queue: [], load: undefined, isStarted: false });
  const [first, second] = [create(), create()];
  first.other = second;
  second.other = first;
  return [first, second];
}

const isObject = (value: unknown): value is object => Object(value) === value;

/** Reads a list of what is to be transferred, or options that have one. Anything else, such as a target origin, is a TypeError. */
function transferListOf(given: unknown): object[] {
  const list: unknown = isObject(given) && !(Symbol.iterator in given) ? Reflect.get(given, "transfer") : (given ?? undefined);
  if (list === undefined) return [];
  const all = isObject(list) ? [...(list as Iterable<unknown>)] : undefined;
  if (all?.every(isObject)) return all;
  throw new TypeError("Failed to execute 'postMessage': Overload resolution failed.");
}

/** Copies a value for another scope. `transfer`: a list, or options that have one. Throws a DataCloneError as `postMessage` does. */
export function pack(value: unknown, transfer?: unknown): Message {
  const all = transferListOf(transfer);
  const given = all.filter((one) => one instanceof MessagePort);
  if (new Set(given).size < given.length || given.some((port) => !ends.has(port)))
    throw new DOMException("A port is transferred twice.", "DataCloneError");
  const successors = new Map(given.map((port) => [port, new MessagePort()]));
  const data = cloneWithTransfer(
    value,
    all.filter((one) => !(one instanceof MessagePort)),
    successors,
  );
  for (const [port, successor] of successors) {
    attach(Object.assign(ends.get(port)!, { load: undefined, isStarted: false }), successor);
    ends.delete(port);
  }
  return { data, ports: [...successors.values()] };
}

/** Gives the ports of a message to its receiver. Returns the fields of its event. */
export function unpack(load: PageLoad, { data, ports }: Message): { data: unknown; ports: readonly MessagePort[] } {
  for (const port of ports) ends.get(port)!.load = load;
  return { data, ports: Object.freeze(ports) };
}

/** A new channel: a port of `load`, and a message that transfers the other one. */
export function openChannel(load: PageLoad): { readonly port: EventTarget; readonly other: Message } {
  const [own, other] = createEnds();
  own.load = load;
  return { port: own.port, other: { data: undefined, ports: [other.port] } };
}

const FiredMessage = firedClass(eventClasses.MessageEvent);

/** Queues the task that dispatches the oldest message of an end. */
function deliver(end: End, delayMs: number): void {
  const { port, load } = end;
  const work = (): void => {
    if (end.port === port) dispatch(load!, port, new FiredMessage("message", unpack(load!, end.queue.shift()!)));
  };
  load!.post("message", work, delayMs);
}

class MessagePort extends PageTarget {
  postMessage(value: unknown, transfer?: unknown): void {
    const message = pack(value, transfer);
    const { other, load } = ends.get(this) ?? {};
    if (other === undefined || load?.isAlive === false || other.load?.isAlive === false) return;
    other.queue.push(message);
    if (other.isStarted) deliver(other, other.load === load ? 0 : other.load!.hopMs());
  }

  start(): void {
    const end = ends.get(this);
    if (end === undefined || end.isStarted) return;
    end.isStarted = true;
    for (const _ of end.queue) deliver(end, 0);
  }

  close(): void {
    const end = ends.get(this);
    if (end?.other === undefined) return;
    end.other.other = undefined;
    end.other = undefined;
  }
}

defineHandlers(MessagePort, ["message", "messageerror"]);
const onMessage = Object.getOwnPropertyDescriptor(MessagePort.prototype, "onmessage")!;
Object.defineProperty(MessagePort.prototype, "onmessage", {
  ...onMessage,
  set(this: MessagePort, handler: unknown) {
    onMessage.set!.call(this, handler);
    this.start();
  },
});

export function createChannels(load: PageLoad): Record<string, unknown> {
  class MessageChannel {
    readonly port1: MessagePort;
    readonly port2: MessagePort;

    constructor() {
      const [first, second] = createEnds();
      first.load = second.load = load;
      this.port1 = first.port;
      this.port2 = second.port;
    }
  }
  return { MessageChannel, MessagePort };
}

/** `window.postMessage`. */
export function createPostMessage(load: PageLoad, window: EventTarget): unknown {
  return (value: unknown, options?: unknown, transfer?: unknown): void => {
    const { origin } = load.url;
    const wanted = String((typeof options === "string" ? options : Object(options).targetOrigin) ?? "/");
    const init = { ...unpack(load, pack(value, typeof options === "string" ? transfer : options)), origin, source: window };
    if (wanted === "*" || wanted === "/" || new URL(wanted).origin === origin)
      load.post("message", () => dispatch(load, window, new eventClasses.MessageEvent("message", init)));
  };
}
