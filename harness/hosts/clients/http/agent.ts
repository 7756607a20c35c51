/** Sends the requests of one client: it chooses the connection, and retries where all clients do. */

import type { Target } from "../target.ts";
import { isUnreachable, withTls } from "../tls.ts";
import { Connection } from "./connection.ts";
import { type Request, requestOf } from "./request.ts";
import { describeResponse, type Response, ResponseReader, type Retry } from "./response.ts";

export type Exchange = Response & Retry;

const readerFor = ({ keptBytes, method }: Request): ResponseReader => new ResponseReader(keptBytes, method === "HEAD");

export class Agent {
  /** It gets the text of each request, so that its cookies and tokens can be masked. */
  onMessage: ((text: string) => void) | undefined;
  private readonly target: Target;
  private readonly request: Request;
  /** Each server has at most one idle connection. */
  private readonly idle = new Map<string, Connection>();
  /** The next request for these servers takes a new connection. */
  private readonly dueForNew = new Set<string>();

  constructor(target: Target) {
    this.target = target;
    this.request = requestOf(target);
  }

  /**
   * Sends a request to `server`, or to the next of `servers` that accepts a connection.
   * @throws if no whole response arrives
   */
  async send(server: string, servers: readonly string[], signal: AbortSignal, request = this.request): Promise<Exchange> {
    const isNew = !request.mayRepeat || this.dueForNew.delete(server);
    if (!isNew) this.dueForNew.add(server);
    const errors: unknown[] = [];
    for (const host of new Set([server, ...servers])) {
      try {
        return await (isNew ? this.sendOnNew(host, signal, request) : this.sendOnKept(host, signal, request));
      } catch (error) {
        if (signal.aborted || !isUnreachable({ code: Object(error).code })) throw error;
        errors.push(error);
      }
    }
    throw errors[0];
  }

  /** @throws if no whole response arrives */
  async sendOnNew(host: string, signal: AbortSignal, request = this.request): Promise<Response> {
    const [connection, response] = await this.open(host, signal, request);
    connection.close();
    return response;
  }

  private async sendOnKept(host: string, signal: AbortSignal, request: Request): Promise<Exchange> {
    const kept = this.idle.get(host);
    this.idle.delete(host);
    let retry: Retry = {};
    if (kept?.isReusable === true) {
      const reader = readerFor(request);
      try {
        const response = await this.exchange(kept, request, reader, signal);
        this.keep(host, kept);
        return response;
      } catch (error) {
        if (signal.aborted || reader.hasBytes) throw error;
        retry = { firstTry: kept.hasCutRequest ? "cut" : "closed" };
      }
    }
    kept?.close();
    const [connection, response] = await this.open(host, signal, request);
    this.keep(host, connection);
    return { ...response, ...retry };
  }

  private exchange(connection: Connection, request: Request, reader: ResponseReader, signal: AbortSignal): Promise<Response> {
    this.onMessage?.(request.text);
    return connection.send(request.text, reader, signal);
  }

  private keep(host: string, connection: Connection): void {
    this.idle.get(host)?.close();
    this.idle.set(host, connection);
  }

  private open(host: string, signal: AbortSignal, request: Request): Promise<[Connection, Response]> {
    const { target } = this;
    const address = { host, port: target.portOf(host) };
    return withTls(target, address, signal, async (tls) => {
      const connection = new Connection(address, tls && { ...tls, servername: target.tls!.names[0]! });
      const response = await this.exchange(connection, request, readerFor(request), signal).catch((error: Error) => {
        // With its code, the error would send the request to the next server.
        const mayHaveArrived = !request.mayRepeat && connection.wasOpen && isUnreachable({ code: Object(error).code });
        throw mayHaveArrived ? new Error(error.message) : error;
      });
      // nginx refuses a missing certificate in this way, and the next attempt may have one.
      if (tls !== undefined && response.status === 400 && /SSL certificate/.test(response.body)) {
        connection.close();
        throw new Error(describeResponse(response, 80));
      }
      return [connection, response];
    });
  }
}
