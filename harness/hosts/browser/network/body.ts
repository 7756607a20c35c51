/** The body of a response to a page. It holds the bytes that have arrived, and creates a stream only if the page asks for one. */

import { markError } from "../../nodejs/fault-errors.ts";
import type { NetworkScope } from "./scope.ts";

/** Libraries know a network error by Chromium's message. A page learns nothing about the cause, so the error has none. */
export function networkError(message = "Failed to fetch"): TypeError {
  return markError(new TypeError(message), { what: "a request failed" });
}

/** The browser stops reading from the server while the page leaves this much unread. */
const maxUnreadBytes = 2 * 2 ** 20;

/** Passes the bytes of one response to its body, and to those of its clones. */
export class BodyFeed {
  readonly scope: NetworkScope;
  readonly signal: AbortSignal | undefined;
  readonly bodies = new Set<Body>();
  ending: "complete" | "broken" | undefined;
  /** Where the bytes come from. */
  source: { setPaused(isPaused: boolean): void; abort(): void } | undefined;

  constructor(scope: NetworkScope, signal: AbortSignal | undefined) {
    this.scope = scope;
    this.signal = signal;
  }

  add(bytes: Uint8Array): void {
    for (const body of this.bodies) body.add(bytes);
    this.regulate();
  }

  end(isComplete: boolean): void {
    this.ending ??= isComplete ? "complete" : "broken";
    for (const body of this.bodies) body.wake();
  }

  /** Call it when a body has been read from, or cancelled. */
  regulate(): void {
    if (this.ending !== undefined) return;
    if (this.bodies.size === 0) this.source?.abort();
    else this.source?.setPaused([...this.bodies].every((body) => body.isFull));
  }
}

export class Body {
  isUsed = false;
  private readonly feed: BodyFeed;
  private chunks: Uint8Array[] = [];
  private unreadBytes = 0;
  private isCollecting = false;
  private ownStream: ReadableStream<Uint8Array> | undefined;
  /** Called in a task when there is news. */
  private waiter: (() => void) | undefined;

  constructor(feed: BodyFeed) {
    this.feed = feed;
    feed.bodies.add(this);
  }

  get isFull(): boolean {
    return !this.isCollecting && this.unreadBytes >= maxUnreadBytes;
  }

  get isUnusable(): boolean {
    return this.isUsed || this.ownStream?.locked === true;
  }

  get stream(): ReadableStream<Uint8Array> {
    this.ownStream ??= new ReadableStream({
      type: "bytes",
      pull: (controller) => this.pull(controller),
      cancel: () => {
        this.isUsed = true;
        this.feed.bodies.delete(this);
        this.feed.regulate();
      },
    });
    if (this.isCollecting && !this.ownStream.locked) this.ownStream.getReader();
    return this.ownStream;
  }

  clone(): Body {
    const copy = new Body(this.feed);
    for (const chunk of this.chunks) copy.add(chunk);
    return copy;
  }

  add(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.chunks.push(bytes);
    this.unreadBytes += bytes.length;
    if (!this.isCollecting) this.wake();
  }

  wake(): void {
    const { waiter } = this;
    this.waiter = undefined;
    if (waiter !== undefined) this.feed.scope.post("network", waiter);
  }

  /** Undefined unless all bytes have arrived, and nothing has been read. */
  takeWhole(): Buffer | undefined {
    if (this.feed.ending !== "complete" || this.isUnusable) return undefined;
    this.isUsed = true;
    return Buffer.from(this.take());
  }

  /**
   * Resolves in a later task even if all bytes have arrived, so an IndexedDB transaction does not stay active until then. The page must
   * get a copy of the result.
   */
  async collect(): Promise<Buffer> {
    const { feed } = this;
    this.isUsed = true;
    this.isCollecting = true;
    this.ownStream?.getReader();
    feed.regulate();
    do await this.news();
    while (feed.ending === undefined);
    feed.signal?.throwIfAborted();
    if (feed.ending === "broken") throw networkError();
    return this.take();
  }

  private news(): Promise<void> {
    return new Promise((resolve) => {
      this.waiter = resolve;
      if (this.feed.ending !== undefined) this.wake();
    });
  }

  /** A single chunk is not copied, since it may be a large file of the site. So the result must not be changed. */
  private take(): Buffer {
    const [only] = this.chunks.length === 1 ? this.chunks : [];
    const bytes = only === undefined ? Buffer.concat(this.chunks) : Buffer.from(only.buffer, only.byteOffset, only.length);
    this.chunks = [];
    this.unreadBytes = 0;
    return bytes;
  }

  private async pull(controller: ReadableByteStreamController): Promise<void> {
    const { feed } = this;
    this.isUsed = true;
    if (this.chunks.length === 0 && feed.signal?.aborted !== true) await this.news();
    if (!feed.bodies.has(this)) return;
    feed.signal?.throwIfAborted();
    if (this.chunks.length > 0) {
      // The stream detaches the buffer, which Node.js may share with others.
      controller.enqueue(new Uint8Array(this.take()));
      feed.regulate();
    } else if (feed.ending === "broken") throw networkError("network error");
    else {
      controller.close();
      controller.byobRequest?.respond(0);
    }
  }
}

/** A body all of whose bytes have arrived. */
export function wholeBody(scope: NetworkScope, signal: AbortSignal | undefined, bytes: Uint8Array): Body {
  const feed = new BodyFeed(scope, signal);
  const body = new Body(feed);
  feed.add(bytes);
  feed.end(true);
  return body;
}
