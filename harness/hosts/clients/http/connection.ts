/** One connection to an HTTP server, which carries one request at a time. */

import { connect, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import type { Address } from "../greetings.ts";
import type { Response, ResponseReader } from "./response.ts";

interface Exchange {
  readonly reader: ResponseReader;
  readonly sentMs: number;
  finish(error?: unknown): void;
}

/** A request and the end of a connection can cross for about this long, in ms and in times of the handshake. A Service adds a hop. */
const crossing = { ms: 20, handshakes: 4 } as const;

export class Connection {
  /** Whether it has ended while a request was waiting. Unlike an end that crosses a request, the server could have avoided that. */
  hasCutRequest = false;
  private readonly socket: Socket;
  private exchange: Exchange | undefined;
  private expiresAtMs = 0;
  private handshakeMs: number | undefined;

  constructor(address: Address, tls: ConnectionOptions | undefined) {
    const begunMs = performance.now();
    this.socket = tls === undefined ? connect(address) : connectTls({ ...tls, ...address });
    this.socket.on("connect", () => {
      this.handshakeMs = performance.now() - begunMs;
    });
    this.socket.on("data", (bytes: Buffer) => this.onData(bytes));
    this.socket.on("end", () => this.onEnd());
    this.socket.on("error", (error) => this.onEnd(error));
  }

  get isReusable(): boolean {
    return !this.socket.destroyed && performance.now() < this.expiresAtMs;
  }

  /** Whether a server may have got a request. */
  get wasOpen(): boolean {
    return this.handshakeMs !== undefined;
  }

  close(): void {
    this.socket.destroy();
  }

  /** @throws if no whole response arrives. The connection is then closed. */
  send(request: string, reader: ResponseReader, signal: AbortSignal): Promise<Response> {
    return new Promise((resolve, reject) => {
      const abort = (): void => finish(signal.reason);
      const finish = (error?: unknown): void => {
        signal.removeEventListener("abort", abort);
        this.exchange = undefined;
        this.expiresAtMs = error === undefined ? performance.now() + reader.reusableForMs : 0;
        if (!this.isReusable) this.close();
        if (error === undefined) resolve(reader.response);
        else reject(error);
      };
      this.exchange = { reader, sentMs: performance.now(), finish };
      signal.addEventListener("abort", abort);
      if (signal.aborted) abort();
      else this.socket.write(request);
    });
  }

  private onData(bytes: Buffer): void {
    const { exchange } = this;
    try {
      // Some servers send a 408 before they close an idle connection.
      if (exchange === undefined) this.close();
      else if (exchange.reader.add(bytes)) exchange.finish();
    } catch (error) {
      exchange?.finish(error);
    }
  }

  private onEnd(cause?: Error): void {
    this.close();
    if (this.exchange === undefined) return;
    const { reader, sentMs, finish } = this.exchange;
    const crossingMs = crossing.ms + crossing.handshakes * (this.handshakeMs ?? 0);
    this.hasCutRequest = performance.now() - sentMs > crossingMs;
    const status = reader.status === 0 ? "" : `HTTP ${reader.status}, but `;
    if (cause === undefined && reader.end()) finish();
    else if (reader.hasBytes) finish(new Error(`${status}the response was cut short`, { cause }));
    else finish(cause ?? new Error("the connection was closed without a response"));
  }
}
