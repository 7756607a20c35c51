/**
 * `seedquake/node` runs a library that brings its own transport interface as a node of a cluster. The program keeps `setTimeout`,
 * `Date.now`, `node:fs` and the state of its modules, and gets handlers and a context that are named as in a protocol.
 * A role of an app may use it too, and then reaches other nodes through its own sockets.
 *
 * This module is loaded into the user's process, which may be a page. So it imports only protocol/calls.ts and protocol/edits.ts,
 * and types.
 */

import { isNoResponseError, RpcTimeoutError } from "../../../protocol/calls.ts";
import { type CustomEdits, handleCustomRequest, isCustomRequest } from "../../../protocol/edits.ts";
import type { MembershipChange, Ms, NodeId, Request } from "../../../protocol.ts";

export * from "../../../protocol/calls.ts";
export type { Choices, CustomEdit, CustomEdits, EditOperation } from "../../../protocol/edits.ts";
export type { MembershipChange, Ms, NodeId, Request };

/** The event handlers of a node. Each may be async, and other handlers run during an `await`. An uncaught error is a violation. */
export interface NodeHandlers<Msg = unknown, Op = unknown> {
  /**
   * Called at each start of the process. Messages arrive meanwhile, but requests and `inspect` wait until the returned promise
   * has resolved.
   */
  onStart?(): unknown;
  /** A client asks for an operation of the workload. Respond with `ctx.reply`, `ctx.fail` or `ctx.redirect`, now or later. */
  onRequest?(request: Request<Op>): unknown;
  /** For the workload `edits`: further kinds of edit, which choose from the node's current state. */
  readonly customEdits?: CustomEdits;
  /** A message has arrived. If it was sent with `ctx.rpc`, the returned value is the response. */
  onMessage?(from: NodeId, message: Msg): unknown;
  /** The operator asks to add or remove a server. Respond as to a request. */
  onMembershipChange?(request: Request<MembershipChange>): unknown;
  /** With `network: { reliable: true }`: a connection to this server was opened. */
  onConnect?(peer: NodeId): unknown;
  /**
   * With `network: { reliable: true }`: the connection to this server was closed. Messages that are in transit, or are sent
   * before the next `onConnect`, are lost.
   */
  onDisconnect?(peer: NodeId): unknown;
  /** Returns the node's state for stories and invariants. It must change nothing, and may read the clock. Not called under `--live`. */
  inspect?(): object;
  /**
   * Returns what a story shows for a message, such as `{ type: "update", keys }`, or undefined to show the message unchanged. In
   * a program, the function gets the same message as `onMessage`. In a role of an app, it gets the bytes of each binary message
   * as a Uint8Array. It is called only after a run that is reported, so it cannot change a verdict, and it must not use the clock
   * or the console. If it throws, the story shows the error.
   */
  decodeMessage?(message: Msg, from: NodeId, to: NodeId): unknown;
}

/**
 * What a node may do. Unlike a protocol's context, this context can be used at any time, also in the library's own callbacks.
 * `Responses` has the type of the response to each call, by the call's `type`: `{ read: number; write: boolean }`.
 */
export interface NodeContext<Msg = unknown, Result = unknown, Responses = Unchecked> {
  readonly id: NodeId;
  /** All other servers without the spares. */
  readonly peers: readonly NodeId[];
  /** All initial members, including this node unless it is a spare. */
  nodes(): readonly NodeId[];
  /** Servers that run but are not members at the start. */
  readonly spares: readonly NodeId[];
  /**
   * Sends a copy of the message, which is made in the same way as by `JSON.stringify`. The copy also preserves Buffer,
   * Uint8Array, Map, Set, Date, bigint, NaN and Infinity. Reports name a message by its field `type`.
   */
  send(to: NodeId, message: Msg): void;
  /** Sends the message to each receiver (default: all peers). */
  broadcast(message: Msg, to?: readonly NodeId[]): void;
  /**
   * Sends the message, and resolves to what the peer's `onMessage` returns. The message is not retried, but the network may
   * duplicate it.
   * @throws RpcTimeoutError if no response has arrived after `timeoutMs`. If a handler does not catch the error, the handler just
   * ends.
   */
  rpc<Type extends keyof Responses & string>(
    to: NodeId,
    message: Msg & { readonly type: Type },
    options: { readonly timeoutMs: Ms },
  ): Promise<Responses[Type]>;
  sleep(ms: Ms): Promise<void>;
  /** Responds that the operation happened, with its result. */
  reply(request: Request, result: Result): void;
  /** Responds that the operation did not happen and never will. If that is not certain, send no response. */
  fail(request: Request, reason: string): void;
  /** Tells the client to send the request to `to`, or to any other server. The operation did not happen through this request. */
  redirect(request: Request, to?: NodeId): void;
  /** Records that something happened, for invariants, stories and faults. */
  fact(name: string, data?: object): void;
  /** Adds a line to the log of the run. It takes the same arguments as `console.log`. */
  log(...values: unknown[]): void;
}

// biome-ignore lint/suspicious/noExplicitAny: with `unknown`, each result of a call would need a cast unless the user declares `Responses`
type Unchecked = Record<string, any>;

/** @internal What runs the node in a role of an app, where no standard input connects it to the cluster. */
export interface NodeHost {
  /** Calls `create`, and then gives the node's requests to the handlers that it returns. */
  run(create: (ctx: NodeContext) => NodeHandlers | Promise<NodeHandlers>): void;
}

/** The body of a line. Its fields depend on its type, and come from JSON. */
type Body = Readonly<Record<string, unknown>>;

/** The body of the first line that a process receives. */
type Init = {
  readonly node_id: NodeId;
  readonly node_ids: readonly NodeId[];
  readonly spares: readonly NodeId[];
  readonly msg_id: number;
  readonly incarnation: number;
};

/** How the values that JSON lacks are rebuilt, by the only key of the object that stands for each. */
const revivers = new Map<string, (value: never) => unknown>([
  ["$Buffer", (text: string) => Buffer.from(text, "base64")],
  ["$Uint8Array", (text: string) => new Uint8Array(Buffer.from(text, "base64"))],
  ["$Map", (entries: [unknown, unknown][]) => new Map(entries)],
  ["$Set", (items: unknown[]) => new Set(items)],
  ["$Date", (ms: number) => new Date(ms)],
  ["$bigint", BigInt],
  ["$number", Number],
  // A user's object that looks like one of the encoded values above.
  ["$object", (entries: [string, unknown][]) => Object.fromEntries(entries)],
]);

function reviverOf(value: unknown): ((value: never) => unknown) | undefined {
  const keys = typeof value === "object" && value !== null ? Object.keys(value) : [];
  return keys.length === 1 ? revivers.get(keys[0]!) : undefined;
}

function replace(this: Body, key: string, value: unknown): unknown {
  // `value` is already the result of `toJSON`.
  const own: unknown = this[key];
  if (own instanceof Uint8Array)
    return { [Buffer.isBuffer(own) ? "$Buffer" : "$Uint8Array"]: Buffer.from(own).toString("base64") };
  if (own instanceof Map) return { $Map: [...own] };
  if (own instanceof Set) return { $Set: [...own] };
  if (own instanceof Date) return { $Date: own.getTime() };
  if (typeof own === "bigint") return { $bigint: String(own) };
  if (typeof own === "number" && !Number.isFinite(own)) return { $number: String(own) };
  if (own instanceof ArrayBuffer || ArrayBuffer.isView(own))
    throw new TypeError(`the field "${key}" is a ${own.constructor.name}, which cannot be sent; pass a Uint8Array`);
  return reviverOf(value) === undefined ? value : { $object: Object.entries(value as object) };
}

/** Whether `replace` would change nothing in this value. This check is faster than a replacer. `depth` also ends a cycle. */
function isPlainJson(value: unknown, depth = 0): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || value === null) return typeof value !== "bigint" && typeof value !== "function";
  if (depth > 30 || "toJSON" in value) return false;
  if (Array.isArray(value)) return value.every((item) => isPlainJson(item, depth + 1));
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const key in value) if (key[0] === "$" || !isPlainJson((value as Body)[key], depth + 1)) return false;
  return true;
}

function revive(_key: string, value: unknown): unknown {
  const rebuild = reviverOf(value);
  return rebuild === undefined ? value : rebuild(Object.values(value as object)[0] as never);
}

/** A message is the body of its line, unless it is not a plain object or has a field that the line needs. */
function toBody(message: unknown): Body {
  const isPlain = Object.prototype.toString.call(message) === "[object Object]" && reviverOf(message) === undefined;
  const isFree =
    isPlain && !["msg_id", "in_reply_to", "$message", "(src)", "toJSON"].some((field) => field in (message as object));
  return isFree ? (message as Body) : { $message: message ?? null };
}

const fromBody = ({ msg_id: _, ...body }: Body): unknown => ("$message" in body ? body["$message"] : body);

const onOneLine = { breakLength: Number.POSITIVE_INFINITY, compact: true, depth: 8 };

/**
 * Only LF ends a line. node:readline also ends a line at U+2028 and U+2029, which a string in JSON may contain.
 */
function readLines(take: (line: string) => unknown): void {
  let rest = "";
  process.stdin.setEncoding("utf8").on("data", (text: string) => {
    const lines = text.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop()!;
    for (const line of lines) take(line);
  });
}

/** Speaks Maelstrom's protocol on the standard input and output, with the further messages of hosts/maelstrom/wire.ts. */
class Connection {
  readonly ctx: NodeContext;
  private handlers: NodeHandlers = {};
  private isStarted = false;
  private readonly waitingForStart: (() => void)[] = [];
  private readonly calls = new Map<string, (response: unknown) => void>();
  private callCount = 0;
  private readonly init: Init;

  constructor(init: Init) {
    this.init = init;
    const { node_id: id, node_ids: nodes, spares } = init;
    const peers = nodes.filter((node) => node !== id);
    const respond = (request: Request, response: Body): void => {
      if (typeof request?.client !== "string") throw new TypeError("expected the whole object that onRequest received");
      this.write(request.client, { ...response, request });
    };
    this.ctx = {
      id,
      peers,
      spares,
      nodes: () => [...nodes],
      send: (to, message) => this.write(to, toBody(message)),
      broadcast: (message, to = peers) => {
        for (const peer of to) this.write(peer, toBody(message));
      },
      rpc: (peer, message, options) => this.call(peer, message, options?.timeoutMs) as Promise<never>,
      sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
      reply: (request, result) => respond(request, { type: "reply", result }),
      fail: (request, reason) => respond(request, { type: "fail", reason: String(reason) }),
      redirect: (request, to) => respond(request, { type: "redirect", to }),
      // The space separates the fact from whatever a library has printed without a line break.
      fact: (name, data = {}) =>
        void process.stderr.write(` seedquake-fact ${JSON.stringify(name)} ${JSON.stringify(data, replace)}\n`),
      log: (...values) =>
        void process.stderr.write(`${process.getBuiltinModule("node:util").formatWithOptions(onOneLine, ...values)}\n`),
    };
  }

  async start(handlers: NodeHandlers, operator: NodeId): Promise<void> {
    if (typeof handlers !== "object" || handlers === null)
      throw new TypeError(`the function given to runNode returned ${handlers}; return an object with handlers such as onMessage`);
    this.handlers = handlers;
    process.on("seedquake:inspect", (take: (state: object) => void) => this.isStarted && take({ ...handlers.inspect?.() }));
    if (handlers.decodeMessage !== undefined)
      process.on("seedquake:decoder", (take: (decode: (body: Body, from: NodeId, to: NodeId) => unknown) => void) =>
        take((body, from, to) => handlers.decodeMessage!(fromBody(JSON.parse(JSON.stringify(body), revive)), from, to)),
      );
    this.write(operator, { type: "init_ok", in_reply_to: this.init.msg_id });
    await this.handle(() => handlers.onStart?.());
    this.isStarted = true;
    for (const resume of this.waitingForStart.splice(0)) resume();
  }

  /** Servers send messages and responses. Everything else comes from a client or the operator. */
  receive(from: NodeId, body: Body): void {
    const { ctx, handlers } = this;
    if (ctx.nodes().includes(from) || ctx.spares.includes(from)) {
      if ("in_reply_to" in body) this.calls.get(body["in_reply_to"] as string)?.(body["value"]);
      else void this.handle(() => this.takeMessage(from, body));
    } else if (body["type"] === "connect") {
      // What the node has sent before this line was not meant for the new connection.
      this.write(from, { type: "connect_ok", peer: body["peer"] });
      void this.handle(() => handlers.onConnect?.(body["peer"] as NodeId));
    } else if (body["type"] === "disconnect") void this.handle(() => handlers.onDisconnect?.(body["peer"] as NodeId));
    else
      void this.handle(() =>
        this.takeRequest(body["type"] === "change" ? "onMembershipChange" : "onRequest", body["request"] as Request),
      );
  }

  private async takeMessage(from: NodeId, body: Body): Promise<void> {
    const value = await this.require("onMessage")(from, fromBody(body));
    const type = typeof body["type"] === "string" ? `${body["type"]}-response` : "response";
    if ("msg_id" in body) this.write(from, { type, in_reply_to: body["msg_id"], value });
  }

  private async takeRequest(handler: "onRequest" | "onMembershipChange", request: Request): Promise<void> {
    if (!this.isStarted) await new Promise<void>((resume) => this.waitingForStart.push(resume));
    if (isCustomRequest(request)) await handleCustomRequest(this.handlers.customEdits, request, this.ctx);
    else await this.require(handler)(request);
  }

  private require(name: "onMessage" | "onRequest" | "onMembershipChange"): (...args: unknown[]) => unknown {
    const handler = this.handlers[name] as ((...args: unknown[]) => unknown) | undefined;
    if (handler === undefined) throw new TypeError(`the node has no ${name}; add one to its handlers, or check its spelling`);
    return handler.bind(this.handlers);
  }

  /** Any other error becomes an unhandled rejection, which ends the process. */
  private async handle(work: () => unknown): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!isNoResponseError(error)) throw error;
      this.ctx.log(`a handler has ended with ${error}`);
    }
  }

  private call(peer: NodeId, message: unknown, timeoutMs: Ms): Promise<unknown> {
    if (!(timeoutMs > 0)) throw new TypeError(`ctx.rpc expected a timeout such as { timeoutMs: 200 }, found ${timeoutMs}`);
    // A response to an earlier process of this node must not match.
    const id = `${this.init.incarnation}.${++this.callCount}`;
    // The error is made here, so that its stack has the caller.
    const timeout = new RpcTimeoutError(peer, String(Object(message).type), timeoutMs);
    Error.captureStackTrace(timeout);
    this.write(peer, { ...toBody(message), msg_id: id });
    const response = new Promise((resolve, reject) => {
      const expire = (): void => {
        this.calls.delete(id);
        reject(timeout);
      };
      // Node would fire a longer timer immediately.
      const timer = timeoutMs < 2 ** 31 ? setTimeout(expire, timeoutMs) : undefined;
      this.calls.set(id, (value) => {
        this.calls.delete(id);
        clearTimeout(timer);
        resolve(value);
      });
    });
    // The caller need not await every call.
    response.catch(() => {});
    return response;
  }

  /** The first line break ends whatever a library has printed without a line break. */
  private write(dest: NodeId, body: Body): void {
    if (typeof dest !== "string") throw new TypeError(`expected the name of a node such as "${this.ctx.id}", found ${dest}`);
    process.stdout.write(`\n${JSON.stringify({ src: this.ctx.id, dest, body }, isPlainJson(body) ? undefined : replace)}\n`);
  }
}

let isRunning = false;

/**
 * Runs this process as a node. `create` is called once in each process, and may be async.
 *
 * In the `program` of a scenario, messages and requests wait for `create`, for at most 10 s. In a role of an app, the node gets
 * no requests until `create` has finished, and `ctx.send`, `ctx.broadcast` and `ctx.rpc` throw a TypeError.
 * @throws if it is called twice
 */
export function runNode<Msg = unknown, Op = unknown, Result = unknown, Responses = Unchecked>(
  create: (ctx: NodeContext<Msg, Result, Responses>) => NodeHandlers<Msg, Op> | Promise<NodeHandlers<Msg, Op>>,
): void {
  if (isRunning)
    throw new Error("runNode was called twice; each process is one node, and `nodes` in the scenario sets their number");
  isRunning = true;
  const host = Reflect.get(globalThis, Symbol.for("seedquake.node")) as NodeHost | undefined;
  (host ?? { run: runOnWire }).run(create as Parameters<NodeHost["run"]>[0]);
}

function runOnWire(create: Parameters<NodeHost["run"]>[0]): void {
  let connection: Connection | undefined;
  readLines(async (line) => {
    // A reviver makes parsing several times slower.
    const { src, body } = JSON.parse(line, line.includes('{"$') ? revive : undefined) as { src: NodeId; body: Body };
    if (connection !== undefined) return connection.receive(src, body);
    if (body["incarnation"] === undefined)
      throw new Error('seedquake did not find the import of "seedquake/node"; import it by that name in one of your own files');
    connection = new Connection(body as Init);
    await connection.start(await create(connection.ctx), src);
  });
}
