/** One connection of a page's HTTP client. Unless it is encrypted, it is the machine's TCP connection itself, with no stream in between. */

import type { SocketEnd } from "../../machine/network/tcp.ts";
import { countWrite } from "../../nodejs/diagnostics/write-limits.ts";
import { connect, isEncrypted } from "../../nodejs/network/connect.ts";
import { findRoute } from "../../nodejs/network/route.ts";
import { chromiumPolicy } from "./policy.ts";
import type { NetworkScope } from "./scope.ts";

/** Nothing is called after `onEnd`, or after the link has been closed. */
export interface LinkListener {
  onData(bytes: Buffer): void;
  /** `code`: that of the error, unless the server has closed the connection in order. */
  onEnd(code?: string): void;
}

export interface Link {
  listener: LinkListener;
  /** It may be called before the connection is open, but only once until a response has come. `onSent`: the kernel has all bytes. */
  write(bytes: Buffer, onSent?: () => void): void;
  setPaused(isPaused: boolean): void;
  /** Lets the connection stay open when the page ends. An encrypted one cannot, because the page's process runs its TLS. */
  setOutlivesPage(outlives: boolean): void;
  close(): void;
}

function openEncrypted({ app }: NetworkScope, builtin: (name: string) => unknown, url: URL, listener: LinkListener): Link {
  const socket = connect({ proc: app, builtin, policy: chromiumPolicy }, { host: url.hostname, port: url.port || 443 }, true);
  let isOpen = true;
  const link: Link = {
    listener,
    write: (bytes, onSent) => void socket.write(bytes, onSent && ((error) => error ?? onSent())),
    setPaused: (isPaused) => void (isPaused ? socket.pause() : socket.resume()),
    setOutlivesPage() {},
    close() {
      isOpen = false;
      socket.destroy();
    },
  };
  const onEnd = (error?: NodeJS.ErrnoException): void => {
    if (!isOpen) return;
    link.close();
    link.listener.onEnd(error && String(error.code));
  };
  socket.on("data", (bytes: Buffer) => isOpen && link.listener.onData(bytes));
  socket.on("end", onEnd).on("error", onEnd);
  return link;
}

/** Returns undefined if there is no such host, or if the page has ended and would have to run TLS. */
export function openLink(
  scope: NetworkScope,
  builtin: (name: string) => unknown,
  url: URL,
  listener: LinkListener,
): Link | undefined {
  const { app } = scope;
  if (isEncrypted(app, url)) return scope.isAlive ? openEncrypted(scope, builtin, url, listener) : undefined;
  const route = findRoute(app, url.hostname, Number(url.port || (url.protocol === "https:" ? 443 : 80)));
  if (route === undefined) return undefined;
  let early: Buffer | undefined;
  let onSent: (() => void) | undefined;
  const send = (bytes: Buffer): void => void (connection.write(bytes) && onSent?.());
  const { failures } = app;
  const onEnd = (code?: string): void => {
    if (code !== undefined) failures?.onBreak(link);
    link.close();
    link.listener.onEnd(code);
  };
  const end: SocketEnd = {
    connected() {
      connection.keepAlive(chromiumPolicy.keepAliveMs);
      if (early === undefined) failures?.onConnect(link);
      else send(early);
    },
    data(bytes) {
      failures?.onData(link);
      link.listener.onData(bytes);
    },
    ended: onEnd,
    failed: onEnd,
    drained: () => onSent?.(),
  };
  const connection = app.host.tcp.connect(route.node, route.port, end, undefined, route);
  connection.timeouts = chromiumPolicy.timeouts;
  const link: Link = {
    listener,
    write(bytes, listener) {
      onSent = listener;
      countWrite(app);
      failures?.onSend(link);
      if (connection.state === "connecting") early = bytes;
      else send(bytes);
    },
    setPaused: (isPaused) => (isPaused ? connection.pause() : connection.resume()),
    setOutlivesPage(outlives) {
      connection.outlivesProcess = outlives;
    },
    close() {
      failures?.onClose(link, undefined);
      connection.close();
    },
  };
  failures?.onOpen(link, route.node, false);
  return link;
}
