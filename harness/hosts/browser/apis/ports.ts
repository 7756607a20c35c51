/** MessageChannel and `window.postMessage`, which connect two parts of one page. */

import { defineHandlers } from "../../nodejs/events.ts";
import type { PageLoad } from "../page-load.ts";
import { dispatch, eventClasses, PageTarget } from "./events.ts";

interface Message {
  readonly data: unknown;
  readonly ports: readonly MessagePort[];
}

interface PortState {
  readonly load: PageLoad;
  other: MessagePort | undefined;
  /** What has arrived before `start`. Undefined afterwards. */
  waiting: Message[] | undefined;
}

const states = new WeakMap<object, PortState>();

/** A port stays the same object, since it cannot leave its page. `transfer`: a list, or options that have one. */
function copyOf(value: unknown, transfer: unknown): Message {
  const all = [...((Array.isArray(transfer) ? transfer : Object(transfer).transfer) ?? [])] as object[];
  const ports = all.filter((one) => one instanceof MessagePort);
  const copy: { value: unknown; ports: object[] } = structuredClone(
    { value, ports },
    { transfer: all.filter((one) => !states.has(one)) as ArrayBuffer[] },
  );
  const seen = new Set<unknown>();
  const restore = (part: unknown): unknown => {
    const port = ports[copy.ports.indexOf(part as object)];
    if (port !== undefined || typeof part !== "object" || part === null || seen.has(part)) return port ?? part;
    seen.add(part);
    if (!ArrayBuffer.isView(part)) for (const [key, member] of Object.entries(part)) Reflect.set(part, key, restore(member));
    return part;
  };
  return { data: ports.length === 0 ? copy.value : restore(copy.value), ports };
}

function deliver(port: MessagePort, message: Message): void {
  const { load, waiting } = states.get(port)!;
  if (waiting !== undefined) waiting.push(message);
  else load.post("message", () => dispatch(load, port, new eventClasses.MessageEvent("message", { ...message })));
}

class MessagePort extends PageTarget {
  postMessage(value: unknown, transfer?: unknown): void {
    const message = copyOf(value, transfer);
    const { other } = states.get(this)!;
    if (other !== undefined) deliver(other, message);
  }

  start(): void {
    const state = states.get(this)!;
    const { waiting = [] } = state;
    state.waiting = undefined;
    for (const message of waiting) deliver(this, message);
  }

  close(): void {
    const state = states.get(this)!;
    if (state.other !== undefined) states.get(state.other)!.other = undefined;
    state.other = undefined;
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

export function createMessaging(load: PageLoad, window: EventTarget): Record<string, unknown> {
  class MessageChannel {
    readonly port1 = new MessagePort();
    readonly port2 = new MessagePort();

    constructor() {
      states.set(this.port1, { load, other: this.port2, waiting: [] });
      states.set(this.port2, { load, other: this.port1, waiting: [] });
    }
  }
  const postMessage = (value: unknown, options?: unknown, transfer?: unknown): void => {
    const { origin } = load.url;
    const wanted = String((typeof options === "string" ? options : Object(options).targetOrigin) ?? "/");
    const init = { ...copyOf(value, transfer ?? options), origin, source: window };
    if (wanted === "*" || wanted === "/" || new URL(wanted).origin === origin)
      load.post("message", () => dispatch(load, window, new eventClasses.MessageEvent("message", init)));
  };
  return { MessageChannel, MessagePort, postMessage };
}
