/** Sends the requests of one client: it chooses the connection, and retries where all clients do. */

import type { Target } from "../target.ts";
import { isUnreachable, withTls } from "../tls.ts";
import { Connection } from "./connection.ts";
import { describeResponse, type Response, ResponseReader } from "./response.ts";

/** The text of an error page may follow its styles. */
const keptBodyBytes = 4_096;

/** Returns what follows "Basic" in the Authorization header. */
export function basicCredentials(target: Pick<Target, "user" | "password">): string | undefined {
  const { user = "", password = "" } = target;
  return user + password === "" ? undefined : Buffer.from(`${user}:${password}`).toString("base64");
}

function requestOf(target: Target): string {
  const credentials = basicCredentials(target);
  const lines = [
    `GET ${target.requestTarget} HTTP/1.1`,
    `Host: ${target.options["host"]}`,
    "User-Agent: seedquake",
    "Accept: */*",
    ...(credentials === undefined ? [] : [`Authorization: Basic ${credentials}`]),
  ];
  return `${lines.join("\r\n")}\r\n\r\n`;
}

export class Agent {
  private readonly target: Target;
  private readonly request: string;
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
  async send(server: string, servers: readonly string[], signal: AbortSignal): Promise<Response> {
    const isNew = this.dueForNew.delete(server);
    if (!isNew) this.dueForNew.add(server);
    const errors: unknown[] = [];
    for (const host of new Set([server, ...servers])) {
      try {
        return await (isNew ? this.sendOnNew(host, signal) : this.sendOnKept(host, signal));
      } catch (error) {
        if (signal.aborted || !isUnreachable(error)) throw error;
        errors.push(error);
      }
    }
    throw errors[0];
  }

  /** @throws if no whole response arrives */
  async sendOnNew(host: string, signal: AbortSignal): Promise<Response> {
    const [connection, response] = await this.open(host, signal);
    connection.close();
    return response;
  }

  private async sendOnKept(host: string, signal: AbortSignal): Promise<Response> {
    const kept = this.idle.get(host);
    if (kept?.isReusable) {
      const reader = new ResponseReader(keptBodyBytes);
      try {
        return await kept.send(this.request, reader, signal);
      } catch (error) {
        if (signal.aborted || reader.hasBytes) throw error;
      }
    }
    kept?.close();
    const [connection, response] = await this.open(host, signal);
    this.idle.set(host, connection);
    return response;
  }

  private open(host: string, signal: AbortSignal): Promise<[Connection, Response]> {
    const { target, request } = this;
    const address = { host, port: target.portOf(host) };
    return withTls(target, address, signal, async (tls) => {
      const connection = new Connection(address, tls && { ...tls, servername: target.tls!.names[0]! });
      const response = await connection.send(request, new ResponseReader(keptBodyBytes), signal);
      // nginx refuses a missing certificate in this way, and the next attempt may have one.
      if (tls !== undefined && response.status === 400 && /SSL certificate/.test(response.body)) {
        connection.close();
        throw new Error(describeResponse(response, 80));
      }
      return [connection, response];
    });
  }
}
