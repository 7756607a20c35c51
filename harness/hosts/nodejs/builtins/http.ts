/** node:http: Node's own code on simulated sockets, with the Date header of the machine's clock. */

import http from "node:http";
import type { Duplex } from "node:stream";
import { clearInterval } from "node:timers";
import { urlToHttpOptions } from "node:url";
import { isMutated } from "../acts.ts";
import { type AppProcess, currentProcess } from "../app-process.ts";
import { noteResponse } from "../diagnostics/missing-package.ts";
import { noteClosed, noteListener, noteReceived, recordResponse } from "../diagnostics/no-response.ts";
import { noteRequest } from "../diagnostics/request-lines.ts";
import { permit } from "../escapes.ts";
import { callable, like, type OwnOnDemand, ownOnDemand, standingFor, withLazy } from "./like.ts";
import { type NetModule, owner } from "./net.ts";

type Parameters_ = unknown[];
type Listener = (...args: unknown[]) => void;

export interface HttpModule {
  readonly module: Record<string, unknown>;
  /** The global agent that the process began with. */
  readonly agent: http.Agent;
  newAgent(options: http.AgentOptions): http.Agent;
  request(...args: unknown[]): http.ClientRequest;
  /** Like `request`, with another agent as the default. */
  requestWith(agent: unknown, args: readonly unknown[]): http.ClientRequest;
}

/** A private field of Node's, by the description of its symbol. */
function fieldOf<T>(object: object, description: string): T | undefined {
  const key = Object.getOwnPropertySymbols(object).find((one) => one.description === description);
  return key === undefined ? undefined : (Reflect.get(object, key) as T);
}

/** Node lists a server's connections by their addresses in memory, so `close` would end them in another order in each run. */
function orderConnections(server: object): void {
  type Parser = { readonly socket?: { readonly remoteAddress?: string; readonly remotePort?: number } | null };
  const list = fieldOf<Record<"all" | "idle" | "active", () => Parser[]>>(server, "http.server.connections");
  if (list === undefined) return;
  const peerOf = ({ socket }: Parser): string => `${socket?.remoteAddress} ${socket?.remotePort}`;
  for (const name of ["all", "idle", "active"] as const) {
    const real = list[name].bind(list);
    list[name] = () => real().sort((a, b) => (peerOf(a) < peerOf(b) ? -1 : 1));
  }
}

interface Parser {
  /** Called when a message begins. */
  0?: (() => void) | null;
  /** The last request whose headers have arrived. */
  readonly incoming?: { readonly complete: boolean } | null;
}

const awaitsHeaders = ({ incoming }: Parser): boolean => incoming?.complete !== false;

/** Node's list of a server's connections. `active` are those in the middle of a request. */
interface Connections {
  active(): Parser[];
  all(): Parser[];
  expired(headersMs: number, requestMs: number): Parser[];
}

/** Moves Node's check for slow requests from the real clock to the machine's. Returns what to call for each new connection. */
function timeRequests(proc: AppProcess, server: http.Server): (parser: Parser) => void {
  const real = fieldOf<NodeJS.Timeout & { _onTimeout(): void }>(server, "http.server.connectionsCheckingInterval");
  const connections = fieldOf<Connections>(server, "http.server.connections");
  if (real === undefined || connections === undefined) return () => {};
  const check = real._onTimeout;
  // Node's own `clearInterval`, because the global one belongs to the running process.
  clearInterval(real);
  const { host } = proc;
  const [listenedMs, begunMs] = [host.elapsed(), new WeakMap<Parser, number>()];
  connections.expired = (headersMs, requestMs) =>
    connections.active().filter((parser) => {
      const ms = host.elapsed() - (begunMs.get(parser) ?? Number.POSITIVE_INFINITY);
      const isLate = (headersMs > 0 && ms > headersMs && awaitsHeaders(parser)) || (requestMs > 0 && ms > requestMs);
      return isLate && begunMs.delete(parser);
    });
  let isPlanned = false;
  // The checks keep Node's rhythm, but rest while there is no connection.
  const plan = (): void => {
    if (isPlanned) return;
    isPlanned = true;
    const everyMs = Math.max(1, Number(Reflect.get(server, "connectionsCheckingInterval")));
    const turn = (): void => {
      isPlanned = false;
      if (!server.listening) return;
      check();
      if (connections.all().length > 0) plan();
    };
    proc.after(everyMs - ((host.elapsed() - listenedMs + 0.01) % everyMs) + 0.01, turn).unref();
  };
  return (parser) => {
    const begin = (): void => void begunMs.set(parser, host.elapsed());
    parser[0] = begin;
    begin();
    plan();
  };
}

/** Where Node puts the Date header: before those that it adds after it. */
const afterDate = /\r\n(?=(?:Connection: .*\r\n)?(?:Keep-Alive: .*\r\n)?(?:(?:Content-Length|Transfer-Encoding): .*\r\n)?\r\n$)/;

const maxTextLength = 200;
/** How many bytes of a body are searched for facts. */
const maxMatched = 4_096;

function beginningOf(body: unknown): string {
  if (typeof body === "string") return body.slice(0, maxMatched);
  return body instanceof Uint8Array ? Buffer.from(body.subarray(0, maxMatched)).toString() : "";
}

/** Parses a small JSON object for the story. Returns undefined for anything else. */
function objectIn(body: string): object | undefined {
  if (!body.startsWith("{") || body.length > maxTextLength) return undefined;
  try {
    return JSON.parse(body) as object;
  } catch {
    return undefined;
  }
}

/** The arguments of `request` as options and a listener. */
function readRequest(_defaultAgent: unknown, [input, options, listener]: readonly unknown[]): [object, unknown] {
  const isAddress = typeof input === "string" || input instanceof URL;
  const url = typeof input === "string" ? new URL(input) : input;
  const where = isAddress ? urlToHttpOptions(url as URL) : (input as object);
  const more = isAddress && typeof options !== "function" ? (options as object | undefined) : undefined;
  return [{ _defaultAgent, ...where, ...more }, typeof options === "function" ? options : listener];
}

const nets = new WeakMap<AppProcess, NetModule>();
const modules = new WeakMap<AppProcess, Record<string, unknown>>();

class Agent extends http.Agent {
  declare readonly [owner]: AppProcess;
  constructor(options?: http.AgentOptions) {
    super(options);
    Object.defineProperty(this, owner, { value: currentProcess() });
  }
  override createConnection(options: object, listener?: unknown): Duplex {
    return nets.get(this[owner])!.connect(options, ...(listener === undefined ? [] : [listener]));
  }
}

class ClientRequest extends http.ClientRequest {
  constructor(...args: Parameters_) {
    noteRequest();
    super(...(readRequest(modules.get(currentProcess()!)!["globalAgent"], args) as [never, never]));
  }
}

class IncomingMessage extends http.IncomingMessage {
  /** The beginning of its body, for the story. */
  said = "";
  constructor(...args: Parameters_) {
    super(...(args as [never]));
    // An own property, because frameworks replace the prototype.
    const { push } = this;
    const listening = function (this: IncomingMessage, chunk: unknown, encoding?: BufferEncoding): boolean {
      if (this.said.length < maxMatched) this.said += beginningOf(chunk);
      return push.call(this, chunk, encoding);
    };
    Object.defineProperty(this, "push", { value: listening, writable: true, configurable: true });
  }
  override on(event: string | symbol, listener: (...args: never[]) => void): this {
    noteListener(this, event);
    return super.on(event, listener as Listener);
  }
}

class ServerResponse extends http.ServerResponse {
  declare _header: string;
  declare readonly [owner]: AppProcess | undefined;
  constructor(...args: Parameters_) {
    super(...(args as [never]));
    Object.defineProperty(this, owner, { value: currentProcess() });
    if (this[owner] !== undefined) noteReceived(this[owner], this);
  }
  override on(event: string | symbol, listener: (...args: never[]) => void): this {
    noteListener(this, event);
    return super.on(event, listener as Listener);
  }
  override emit(event: string | symbol, ...args: unknown[]): boolean {
    if (event === "close") noteClosed(this);
    return super.emit(event, ...args);
  }
  /** Node's own Date header comes from a cache with a real timer. */
  _storeHeader(...args: Parameters_): void {
    const { sendDate } = this;
    this.sendDate = false;
    try {
      Reflect.apply(Reflect.get(http.ServerResponse.prototype, "_storeHeader") as Listener, this, args);
    } finally {
      this.sendDate = sendDate;
    }
    if (!sendDate || /\r\ndate:/i.test(this._header)) return;
    const OwnDate = processOf(this).globals["Date"] as DateConstructor;
    this._header = this._header.replace(afterDate, `\r\nDate: ${new OwnDate().toUTCString()}\r\n`);
  }
  override end(...args: Parameters_): this {
    const proc = processOf(this);
    recordResponse(this, args[0]);
    if (isMutated(proc, "reply")) return this;
    const { method, url = "", originalUrl = url, said = "" } = this.req as IncomingMessage & { originalUrl?: string };
    if (!this.writableEnded && !proc.dead) {
      proc.host.answered(`${method} ${originalUrl.replace(/\?.*/, "")}`, this.statusCode, objectIn(said));
      noteResponse(proc, this.statusCode, () => beginningOf(args[0]));
      proc.host.match(() => [method, originalUrl, said, "->", this.statusCode, beginningOf(args[0])].filter(Boolean).join(" "));
    }
    return super.end(...(args as [unknown, BufferEncoding]));
  }
}

/** A library may put this prototype behind an object of its own. */
const processOf = (response: ServerResponse): AppProcess => response[owner] ?? currentProcess()!;

/** A constructor that makes an instance of the class of that moment. */
function makerOf(type: OwnOnDemand<new (...args: never[]) => object>): unknown {
  return function make(...args: never[]): object {
    return new (type.current())(...args);
  };
}

export function makeHttp(proc: AppProcess, net: NetModule): HttpModule {
  nets.set(proc, net);
  const agents = ownOnDemand(Agent, () => {
    const Own = standingFor(Agent, class extends Agent {});
    Object.setPrototypeOf(globalAgent, Own.prototype);
    return Own;
  });
  const globalAgent = new Agent({ keepAlive: true, scheduling: "lifo", timeout: 5_000 });
  const messages = ownOnDemand(IncomingMessage, () => standingFor(http.IncomingMessage, class extends IncomingMessage {}));
  const responses = ownOnDemand(ServerResponse, () => standingFor(ServerResponse, class extends ServerResponse {}));
  const requests = ownOnDemand(ClientRequest, () => standingFor(ClientRequest, class extends ClientRequest {}));
  // A program may take these classes after it has made its server.
  const classes = { IncomingMessage: makerOf(messages), ServerResponse: makerOf(responses) };

  class Server extends http.Server {
    constructor(options?: object | Listener, listener?: Listener) {
      const first = typeof options === "function" ? {} : options;
      const second = typeof options === "function" ? (options as Listener) : listener;
      const isOptions = first == null || (typeof first === "object" && !Array.isArray(first));
      super((isOptions ? { ...classes, ...first } : first) as object, second as never);
      let watch: (parser: Parser) => void = () => {};
      // Node's "listening" handler starts a real timer.
      for (const track of this.listeners("listening") as Listener[]) {
        this.removeListener("listening", track);
        this.on("listening", function (this: Server) {
          permit(() => track.call(this));
          orderConnections(this);
          watch = timeRequests(proc, this);
        });
      }
      this.on("connection", (socket: object) => {
        const parser = Reflect.get(socket, "parser") as Parser | null | undefined;
        if (parser != null) watch(parser);
      });
    }
    override emit(event: string, ...args: unknown[]): boolean {
      if (
        event === "request" &&
        proc.sqlite?.handleRequest(proc, args[0] as http.IncomingMessage, args[1] as http.ServerResponse)
      )
        return true;
      return super.emit(event, ...args);
    }
    override listen(...args: unknown[]): this {
      return net.listen.apply(this, args) as this;
    }
  }

  const request = (...args: unknown[]): http.ClientRequest => new (requests.current())(...args);
  const get = (...args: unknown[]): http.ClientRequest => {
    const made = request(...args);
    made.end();
    return made;
  };
  const module: Record<string, unknown> = like(http, {
    ...("WebSocket" in http && { WebSocket: proc.globals["WebSocket"] }),
    Server: callable(Server),
    createServer: (...args: unknown[]) => Reflect.construct(Server, args) as Server,
    request,
    get,
    globalAgent,
  });
  withLazy(module, {
    Agent: () => callable(agents.own()),
    IncomingMessage: () => callable(messages.own()),
    ServerResponse: () => callable(responses.own()),
    ClientRequest: () => callable(requests.own()),
  });
  modules.set(proc, module);
  const newAgent = (options: http.AgentOptions): http.Agent => new Agent(options);
  return { module, agent: globalAgent, newAgent, request, requestWith: (agent, args) => request(...readRequest(agent, args)) };
}
