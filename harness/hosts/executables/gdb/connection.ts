/** A TCP connection on loopback that is read synchronously, since a run never returns to the event loop. A worker thread holds the socket. */

import { once } from "node:events";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";

export const loopback = "127.0.0.1";

/** The first client that begins like GDB gets the connection. That keeps out the HTTP requests which a web page can send to loopback. */
const workerCode = `
import("node:worker_threads").then(async ({ parentPort, workerData: { port, host, channel, unread } }) => {
  const { createServer } = await import("node:net");
  let client;
  function pass(text) {
    channel.postMessage(text);
    Atomics.add(unread, 0, 1);
    Atomics.notify(unread, 0);
  }
  const server = createServer({ noDelay: true }, (socket) => {
    socket.setEncoding("latin1").on("error", () => {});
    socket.on("close", () => socket === client && pass(null));
    socket.on("data", (text) => {
      if (client === undefined && /^[+$]/.test(text)) client = socket;
      if (socket === client) pass(text);
      else socket.destroy();
    });
  });
  channel.on("message", (text) => {
    if (text !== null) client?.write(text, "latin1");
    else if (client?.writable) client.end(() => process.exit());
    else process.exit();
  });
  server.listen(port, host, () => parentPort.postMessage(server.address().port));
});`;

export class Connection {
  readonly port: number;
  private readonly channel: MessagePort;
  private readonly ended: Promise<unknown>;
  /** How many messages wait in the channel. */
  private readonly unread: Int32Array;

  private constructor(port: number, channel: MessagePort, unread: Int32Array, worker: Worker) {
    this.port = port;
    this.channel = channel;
    this.unread = unread;
    this.ended = once(worker, "exit");
  }

  /** The port 0 takes any free one. @throws the error of `listen`, such as EADDRINUSE */
  static async listen(port: number): Promise<Connection> {
    const { port1: own, port2: channel } = new MessageChannel();
    const unread = new Int32Array(new SharedArrayBuffer(4));
    const workerData = { port, host: loopback, channel, unread };
    const worker = new Worker(workerCode, { eval: true, workerData, transferList: [channel] });
    const [bound] = await once(worker, "message");
    return new Connection(bound, own, unread, worker);
  }

  /** Whether `receive` would return at once. */
  get isReadable(): boolean {
    return Atomics.load(this.unread, 0) > 0;
  }

  /** Blocks until bytes arrive. Undefined when the client has closed the connection. */
  receive(): string | undefined {
    while (!this.isReadable) Atomics.wait(this.unread, 0, 0);
    Atomics.sub(this.unread, 0, 1);
    return receiveMessageOnPort(this.channel)!.message ?? undefined;
  }

  send(text: string): void {
    this.channel.postMessage(text);
  }

  /** Resolves when all that was sent has been written. */
  async close(): Promise<void> {
    this.channel.postMessage(null);
    await this.ended;
    this.channel.close();
  }
}
