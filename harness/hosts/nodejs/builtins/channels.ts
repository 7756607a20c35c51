/** MessageChannel and BroadcastChannel, which carry messages between the parts of one process. */

import type { AppProcess } from "../app-process.ts";

/** Calls `run` in a later turn of the event loop. */
type Later = (run: () => void) => unknown;

export function makeMessageChannel(later: Later): unknown {
  class Port extends EventTarget {
    other: Port | undefined;
    onmessage: ((event: Event) => void) | null = null;
    postMessage(data: unknown): void {
      const copy: unknown = structuredClone(data);
      later(() => {
        const event = Object.assign(new Event("message"), { data: copy });
        this.other?.onmessage?.(event);
        this.other?.dispatchEvent(event);
      });
    }
    on(name: string, listener: (data: unknown) => void): this {
      this.addEventListener(name, (event) => listener((event as Event & { data: unknown }).data));
      return this;
    }
    start(): void {}
    close(): void {}
    ref(): void {}
    unref(): void {}
  }
  return class MessageChannel {
    readonly port1 = new Port();
    readonly port2 = new Port();
    constructor() {
      this.port1.other = this.port2;
      this.port2.other = this.port1;
    }
  };
}

const missingArgument = (name: string): Error =>
  Object.assign(new TypeError(`The "${name}" argument must be specified`), { code: "ERR_MISSING_ARGS" });

/** As in Node, a message reaches the other channels of that name in the same process, and an open channel keeps the process alive. */
export function makeBroadcastChannel(proc: AppProcess, later: Later): unknown {
  const open = new Set<BroadcastChannel>();
  class BroadcastChannel extends EventTarget {
    readonly #name: string;
    readonly #keepsAlive = (): boolean => open.has(this);
    #onmessage: ((event: Event) => void) | null = null;
    readonly #callHandler = (event: Event): void => this.#onmessage?.(event);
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
    get onmessage(): ((event: Event) => void) | null {
      return this.#onmessage;
    }
    set onmessage(handler: ((event: Event) => void) | null) {
      this.#onmessage = typeof handler === "function" ? handler : null;
      this.addEventListener("message", this.#callHandler);
    }
    postMessage(...args: unknown[]): void {
      if (args.length === 0) throw missingArgument("message");
      if (!open.has(this)) throw new DOMException("BroadcastChannel is closed.", "InvalidStateError");
      const sent: unknown = structuredClone(args[0]);
      for (const other of open)
        if (other !== this && other.#name === this.#name)
          later(
            () => open.has(other) && other.dispatchEvent(Object.assign(new Event("message"), { data: structuredClone(sent) })),
          );
    }
    close(): void {
      open.delete(this);
      this.unref();
    }
    ref(): this {
      proc.handles.add(this.#keepsAlive);
      return this;
    }
    unref(): this {
      proc.handles.delete(this.#keepsAlive);
      return this;
    }
  }
  return BroadcastChannel;
}
