/** One connection to an HTTP server, which carries one request at a time. */

import { connect, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import type { Address } from "../greetings.ts";
import type { Response, ResponseReader } from "./response.ts";

interface Exchange {
  readonly reader: ResponseReader;
  finish(error?: unknown): void;
}

export class Connection {
  private readonly socket: Socket;
  private exchange: Exchange | undefined;
  private expiresAtMs = 0;
  private hasConnected = false;

  constructor(address: Address, tls: ConnectionOptions | undefined) {
    this.socket = tls === undefined ? connect(address) : connectTls({ ...tls, ...address });
    this.socket.on("connect", () => {
      this.hasConnected = true;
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
    return this.hasConnected;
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
      this.exchange = { reader, finish };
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
    const { reader, finish } = this.exchange;
    const status = reader.status === 0 ? "" : `HTTP ${reader.status}, but `;
    if (cause === undefined && reader.endsAtClose) finish();
    else if (reader.hasBytes) finish(new Error(`${status}the response was cut short`, { cause }));
    else finish(cause ?? new Error("the connection was closed without a response"));
  }
}
