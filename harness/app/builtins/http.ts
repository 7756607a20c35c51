/** node:http: Node's own code on simulated sockets, with the Date header of the machine's clock. */

import http from "node:http";
import type { Duplex } from "node:stream";
import { clearInterval } from "node:timers";
import { urlToHttpOptions } from "node:url";
import { isMutated } from "../acts.ts";
import type { AppProcess } from "../app-process.ts";
import { permit } from "../escapes.ts";
import { callable, like } from "./like.ts";
import type { NetModule } from "./net.ts";

type Parameters_ = unknown[];
type Listener = (...args: unknown[]) => void;

export interface HttpModule {
  readonly module: Record<string, unknown>;
  request(...args: unknown[]): http.ClientRequest;
}

/**
 * Stops the real timer with which Node checks for slow requests. The simulated `socket.setTimeout` handles the other
 * timeouts. This needs Node's own `clearInterval`, because the global one belongs to the running process.
 */
function stopRealTimer(server: object): void {
  for (const key of Object.getOwnPropertySymbols(server)) {
    if (key.description !== "http.server.connectionsCheckingInterval") continue;
    clearInterval(Reflect.get(server, key) as NodeJS.Timeout);
  }
}

/** Node lists a server's connections by their addresses in memory, so `close` would end them in another order in each run. */
function orderConnections(server: object): void {
  type Parser = { readonly socket?: { readonly remoteAddress?: string; readonly remotePort?: number } | null };
  const key = Object.getOwnPropertySymbols(server).find(({ description }) => description === "http.server.connections");
  const list = key === undefined ? undefined : (Reflect.get(server, key) as Record<"all" | "idle", () => Parser[]> | undefined);
  if (list === undefined) return;
  const peerOf = ({ socket }: Parser): string => `${socket?.remoteAddress} ${socket?.remotePort}`;
  for (const name of ["all", "idle"] as const) {
    const real = list[name].bind(list);
    list[name] = () => real().sort((a, b) => (peerOf(a) < peerOf(b) ? -1 : 1));
  }
}

const mostSaid = 200;
/** How many bytes of a body are searched for facts. */
const mostMatched = 4_096;

function beginningOf(body: unknown): string {
  if (typeof body === "string") return body.slice(0, mostMatched);
  return body instanceof Uint8Array ? Buffer.from(body.subarray(0, mostMatched)).toString() : "";
}

/** Parses a small JSON object for the story. Returns undefined for anything else. */
function objectIn(body: string): object | undefined {
  if (!body.startsWith("{") || body.length > mostSaid) return undefined;
  try {
    return JSON.parse(body) as object;
  } catch {
    return undefined;
  }
}

export function makeHttp(proc: AppProcess, net: NetModule): HttpModule {
  class Agent extends http.Agent {
    override createConnection(options: object, listener?: unknown): Duplex {
      return net.connect(options, ...(listener === undefined ? [] : [listener]));
    }
  }
  const globalAgent = new Agent({ keepAlive: true, scheduling: "lifo", timeout: 5_000 });

  class IncomingMessage extends http.IncomingMessage {
    /** The beginning of its body, for the story. */
    said = "";
    constructor(...args: Parameters_) {
      super(...(args as [never]));
      // An own property, because frameworks replace the prototype.
      const { push } = this;
      const listening = function (this: IncomingMessage, chunk: unknown, encoding?: BufferEncoding): boolean {
        if (this.said.length < mostMatched) this.said += beginningOf(chunk);
        return push.call(this, chunk, encoding);
      };
      Object.defineProperty(this, "push", { value: listening, writable: true, configurable: true });
    }
  }

  class ServerResponse extends http.ServerResponse {
    constructor(...args: Parameters_) {
      super(...(args as [http.IncomingMessage]));
      this.sendDate = false;
    }
    override writeHead(...args: Parameters_): this {
      if (!this.headersSent && !this.hasHeader("date")) {
        const OwnDate = proc.globals["Date"] as DateConstructor;
        this.setHeader("Date", new OwnDate().toUTCString());
      }
      return super.writeHead(...(args as [number]));
    }
    override end(...args: Parameters_): this {
      if (isMutated(proc, "reply")) return this;
      const { method, url = "", originalUrl = url, said = "" } = this.req as IncomingMessage & { originalUrl?: string };
      if (!this.writableEnded && !proc.dead) {
        proc.host.answered(`${method} ${originalUrl.replace(/\?.*/, "")}`, this.statusCode, objectIn(said));
        proc.host.match(() => [method, originalUrl, said, "->", this.statusCode, beginningOf(args[0])].filter(Boolean).join(" "));
      }
      return super.end(...(args as [unknown, BufferEncoding]));
    }
  }

  class Server extends http.Server {
    constructor(options?: object | Listener, listener?: Listener) {
      const first = typeof options === "function" ? {} : options;
      const second = typeof options === "function" ? (options as Listener) : listener;
      super({ IncomingMessage, ServerResponse, ...first, connectionsCheckingInterval: 2 ** 31 - 1 } as object, second as never);
      stopRealTimer(this);
      // Node's "listening" handler starts such a real timer too.
      for (const track of this.listeners("listening") as Listener[]) {
        this.removeListener("listening", track);
        this.on("listening", function (this: Server) {
          permit(() => track.call(this));
          stopRealTimer(this);
          orderConnections(this);
        });
      }
    }
    override listen(...args: unknown[]): this {
      return net.listen.apply(this, args) as this;
    }
  }

  class ClientRequest extends http.ClientRequest {
    constructor(...args: Parameters_) {
      const [input, options, listener] = args;
      const isAddress = typeof input === "string" || input instanceof URL;
      const url = typeof input === "string" ? new URL(input) : input;
      const where = isAddress ? urlToHttpOptions(url as URL) : (input as object);
      const more = isAddress && typeof options !== "function" ? (options as object | undefined) : undefined;
      const done = typeof options === "function" ? options : listener;
      super({ _defaultAgent: globalAgent, ...where, ...more } as never, done as never);
    }
  }

  const request = (...args: unknown[]): http.ClientRequest => new ClientRequest(...args);
  const get = (...args: unknown[]): http.ClientRequest => {
    const made = request(...args);
    made.end();
    return made;
  };
  const module = like(http, {
    Agent: callable(Agent),
    Server: callable(Server),
    IncomingMessage: callable(IncomingMessage),
    ServerResponse: callable(ServerResponse),
    ClientRequest: callable(ClientRequest),
    createServer: (...args: unknown[]) => Reflect.construct(Server, args) as Server,
    request,
    get,
    globalAgent,
  });
  return { module, request };
}
