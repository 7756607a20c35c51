/**
 * The HTTP/1.1 client of a page, which behaves as Chromium's network service does.
 *
 * ## The problem
 *
 * A server may close an idle connection while a request is on its way. The browser cannot tell that from a server that has handled the request
 * and then crashed. So whenever a *reused* connection ends before the head of the response, or gives the status 408, Chromium resends the
 * request, whatever its method. The page is not told.
 *
 * ## Example
 *
 * A page posts an item. The server stores it, and the connection is reset. The browser posts the item again on a new connection, and the
 * page gets one response. If that connection breaks too, `fetch` fails, because it was not a reused one.
 */

import { type HttpMessage, MessageReader } from "../../clients/http/message-reader.ts";
import type { Task } from "../../machine/loop.ts";
import { notice } from "../../nodejs/diagnostics/notices.ts";
import { type Link, type LinkListener, openLink } from "./link.ts";
import { chromiumPolicy } from "./policy.ts";
import type { NetworkScope } from "./scope.ts";
import { ConnectionSlots } from "./slots.ts";

export interface HttpRequest {
  readonly url: URL;
  readonly method: string;
  /** Whether it is still sent, and resent, after its page has ended. */
  readonly keepalive: boolean;
  /** It is called when the request has a connection, so that the cookies are those of that moment. */
  encode(): Buffer;
  readonly onSent?: (() => void) | undefined;
}

/** It is called as bytes arrive, and not in tasks of the page. Nothing follows `onEnd`. */
export interface ResponseListener {
  onHead(head: HttpMessage): void;
  onData(bytes: Buffer): void;
  onEnd(isComplete: boolean): void;
}

/** A request that has waited this long for a connection is probably behind streams that never end. */
const suspiciousWaitMs = 10_000;

export class HttpClient {
  readonly scope: NetworkScope;
  readonly builtin: (name: string) => unknown;
  readonly exchanges = new Set<Exchange>();
  /** The most recently used one is last. */
  private idle: { readonly link: Link; readonly origin: string; readonly sinceMs: number }[] = [];

  constructor(scope: NetworkScope, builtin: (name: string) => unknown) {
    this.scope = scope;
    this.builtin = builtin;
    scope.onNetwork.push(() => {
      if (scope.isOnline) return;
      for (const exchange of [...this.exchanges]) exchange.abort();
      for (const { link } of this.idle.splice(0)) link.close();
    });
    scope.onEnd.push(() => {
      for (const exchange of this.exchanges) exchange.leaveQueue();
    });
  }

  /** `listener` is never called before this returns. */
  send(request: HttpRequest, listener: ResponseListener): Exchange {
    return new Exchange(this, request, listener);
  }

  takeIdle(origin: string): Link | undefined {
    if (!this.scope.isAlive) return undefined;
    const oldestMs = this.scope.machine.elapsed() - chromiumPolicy.idleMs;
    while (this.idle.length > 0 && this.idle[0]!.sinceMs < oldestMs) this.idle.shift()!.link.close();
    const index = this.idle.findLastIndex((one) => one.origin === origin);
    return index < 0 ? undefined : this.idle.splice(index, 1)[0]!.link;
  }

  keepIdle(link: Link, origin: string): void {
    const discard = (): void => {
      this.idle = this.idle.filter((one) => one.link !== link);
      link.close();
    };
    link.listener = { onData: discard, onEnd: discard };
    link.setPaused(false);
    this.idle.push({ link, origin, sinceMs: this.scope.machine.elapsed() });
  }
}

/** One request and its response, through all resends. */
export class Exchange implements LinkListener {
  private readonly client: HttpClient;
  private readonly request: HttpRequest;
  private readonly listener: ResponseListener;
  private place: ReturnType<ConnectionSlots["join"]> | undefined;
  private waitTimer: Task | undefined;
  private link: Link | undefined;
  private isReused = false;
  private reader!: MessageReader;
  private hasHead = false;
  /** Set when the whole response has arrived. */
  private whole: HttpMessage | undefined;

  constructor(client: HttpClient, request: HttpRequest, listener: ResponseListener) {
    this.client = client;
    this.request = request;
    this.listener = listener;
    const { scope } = client;
    const { origin, protocol } = request.url;
    client.exchanges.add(this);
    // An https server usually speaks HTTP/2, which has no such limit. A beacon would get a connection once its page has ended.
    if (protocol === "http:" && !request.keepalive && scope.isOnline) {
      const slots = scope.profile.shared(origin, ConnectionSlots, () => new ConnectionSlots());
      this.place = slots.join(() => scope.post("network", () => this.start()));
    }
    if (this.place?.mustWait === true) this.waitTimer = scope.app.loop.after(suspiciousWaitMs, () => noticeWait(origin)).unref();
    else this.start();
  }

  setPaused(isPaused: boolean): void {
    this.link?.setPaused(isPaused);
  }

  abort(): void {
    this.finish(false);
  }

  /** Discards the body. The connection is used again if all of the response has arrived. */
  skipBody(): void {
    this.finish(false, this.whole?.keepsAlive === true && this.client.scope.isAlive);
  }

  leaveQueue(): void {
    this.waitTimer?.cancel();
    this.place?.leave();
  }

  onData(bytes: Buffer): void {
    const error = this.reader.read(bytes);
    const message = this.whole ?? this.reader.message;
    if (message !== undefined && !this.hasHead) {
      if (message.status === 408 && this.isReused) {
        this.resend();
        return;
      }
      this.hasHead = true;
      this.link!.setOutlivesPage(false);
      this.listener.onHead(message);
    }
    for (const chunk of message?.body.splice(0) ?? []) if (this.isOpen) this.listener.onData(chunk);
    if (error !== undefined || (this.hasHead && !this.client.scope.isAlive)) this.finish(this.whole !== undefined);
    else if (this.whole !== undefined) this.finish(true, this.whole.keepsAlive);
  }

  onEnd(code?: string): void {
    // This completes a response that has no length.
    if (code === undefined) this.reader.end();
    if (!this.hasHead && this.isReused && code !== "ETIMEDOUT") this.resend();
    else this.finish(this.whole !== undefined);
  }

  private get isOpen(): boolean {
    return this.client.exchanges.has(this);
  }

  private start(): void {
    const { client, request } = this;
    const { scope } = client;
    if (!this.isOpen) return;
    this.waitTimer?.cancel();
    const idle = client.takeIdle(request.url.origin);
    this.isReused = idle !== undefined;
    this.link = idle ?? (scope.isOnline ? openLink(scope, client.builtin, request.url, this) : undefined);
    if (this.link === undefined) {
      scope.post("network", () => this.abort(), 1 + scope.hopMs());
      return;
    }
    this.whole = undefined;
    this.reader = new MessageReader("RESPONSE", (message) => (this.whole ??= message), request.method === "HEAD");
    this.link.listener = this;
    this.link.setOutlivesPage(request.keepalive);
    this.link.write(request.encode(), request.onSent);
  }

  private resend(): void {
    const { url, method } = this.request;
    this.link!.close();
    const text = `resends ${method} ${url.pathname}, as a browser does after a reused connection has failed`;
    if (this.client.scope.isAlive) this.client.scope.state("request-resend", () => ({ text }));
    this.start();
  }

  private finish(isComplete: boolean, keepsLink = false): void {
    const { client, link } = this;
    if (!client.exchanges.delete(this)) return;
    this.link = undefined;
    if (link !== undefined && keepsLink) client.keepIdle(link, this.request.url.origin);
    else link?.close();
    this.leaveQueue();
    this.listener.onEnd(isComplete);
  }
}

function noticeWait(origin: string): void {
  const limit = `a browser opens only ${chromiumPolicy.maxConnections} connections to ${origin} for all its tabs`;
  const advice = "share streams between tabs, or use an https URL if the real server speaks HTTP/2";
  notice("possible-cause", `a request has waited ${suspiciousWaitMs / 1_000} s, because ${limit}; ${advice}`);
}
