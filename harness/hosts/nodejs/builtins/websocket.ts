/** The global WebSocket of a Node.js program: the standard one with the policy of Node.js. It exists, and behaves the same, on every version. */

import type { AppProcess } from "../app-process.ts";
import { defineHandlers, eventClass } from "../events.ts";
import { nodePolicy } from "../network/policy.ts";
import { type SocketScope, socketClassOn, socketEvents } from "../network/websocket.ts";

const NodeSocket = socketClassOn(EventTarget);
defineHandlers(NodeSocket, socketEvents);

/** Node.js has these as globals only in some versions. */
const classes = {
  open: Event,
  error: eventClass("ErrorEvent", { message: "", error: undefined }),
  close: eventClass("CloseEvent", { code: 0, reason: "", wasClean: false }),
};

/** What Node.js accepts in place of the subprotocols. */
interface SocketOptions {
  readonly protocols?: unknown;
  readonly headers?: ConstructorParameters<typeof Headers>[0];
}

export function makeWebSocket(proc: AppProcess, builtin: (name: string) => unknown): unknown {
  const scope: SocketScope = {
    proc,
    builtin,
    policy: nodePolicy,
    open: new Set(),
    queueTask: (work) => void proc.loop.after(0, proc.inContext(work)),
    afterTask: (work) => queueMicrotask(() => process.nextTick(work)),
    fire(target, type, fields) {
      const event = type === "message" ? new MessageEvent(type, fields) : new classes[type](type, fields);
      // Node.js would stamp the event with the real time.
      Object.defineProperty(event, "timeStamp", { value: proc.host.elapsed() - proc.startedMs });
      EventTarget.prototype.dispatchEvent.call(target, event);
    },
  };
  return class WebSocket extends NodeSocket {
    constructor(url: unknown, second?: unknown) {
      const isOptions = typeof second === "object" && second !== null && !(Symbol.iterator in second);
      const { protocols, headers }: SocketOptions = isOptions ? second : { protocols: second };
      super(scope, url, protocols, headers && Object.fromEntries(new Headers(headers)));
    }
  };
}
