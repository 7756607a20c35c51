/** An inspector's own connection to its server. It is opened when it is needed, and takes one exchange at a time. */

import type { Socket } from "node:net";
import { dial } from "../inside/guard.ts";

/** Takes the next bytes of the server, and returns the response once it is complete. */
export type ResponseReader<Response> = (bytes: Buffer) => Response | undefined;

const timeoutMs = 20_000;

export class OwnConnection {
  private readonly port: number;
  private readonly greeting: (() => readonly [Buffer, ResponseReader<unknown>]) | undefined;
  private socket: Socket | undefined;
  private turn: Promise<unknown> = Promise.resolve();

  /** `greeting`: the first exchange on each new connection. */
  constructor(port: number, greeting?: () => readonly [Buffer, ResponseReader<unknown>]) {
    this.port = port;
    this.greeting = greeting;
  }

  /** Rejects if the connection breaks, or the server is silent for 20 s. */
  exchange<Response>(request: Buffer, read: ResponseReader<Response>): Promise<Response> {
    const result = this.turn.then(async () => {
      if (this.socket?.writable !== true) {
        this.socket = dial(this.port).on("error", () => {});
        if (this.greeting !== undefined) await send(this.socket, ...this.greeting());
      }
      return send(this.socket, request, read);
    });
    this.turn = result.catch(() => {});
    return result;
  }
}

function send<Response>(socket: Socket, request: Buffer, read: ResponseReader<Response>): Promise<Response> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    const onClose = (): void => {
      clearTimeout(timer);
      reject(new Error("the connection to the database has ended"));
    };
    const onData = (bytes: Buffer): void => {
      const response = read(bytes);
      if (response === undefined) return;
      clearTimeout(timer);
      socket.off("data", onData).off("close", onClose);
      resolve(response);
    };
    socket.on("data", onData).on("close", onClose).write(request);
  });
}
