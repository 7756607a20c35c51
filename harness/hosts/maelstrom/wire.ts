/** Connects the standard input and output of one program to the cluster's network, and to the services. */

import type { MembershipChange, NodeId, Request } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import { operatorName as operator } from "../../sim/model/membership.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import { typeOf } from "../../sim/trace/moments.ts";
import { shortened } from "../../text/data.ts";
import { type Body, definiteErrors, isMap, readMessage, writeMessage } from "../common/maelstrom/messages.ts";
import { ReliableLinks } from "./reliable-links.ts";
import type { Service } from "./services.ts";

/** What all nodes of a run share. */
export interface Shared {
  readonly services: ReadonlyMap<string, Service>;
  readonly clients: readonly NodeId[];
  /** The operator's membership changes, by their `msg_id`. Any node may respond to one. */
  readonly changes: Map<unknown, Request<MembershipChange>>;
  /** Set before the first process starts. */
  cluster?: Pick<Cluster, "acceptExit" | "resetConnections">;
  /** Whether nodes are told their neighbours. */
  readonly hasTopology: boolean;
  /** Whether the program uses `seedquake/node`. It then gets the requests of a protocol, and is told of its connections. */
  readonly usesModule: boolean;
  readonly hasReliableLinks: boolean;
  /** How many processes have been started. */
  starts: number;
  /** How many messages nodes and services have sent to each other. */
  serverMessages: number;
  /** True while the clock is held at 0 for real processes to start. Services then respond without a delay. */
  isStarting: boolean;
}

/** How each message of `seedquake/node` begins. The other lines of such a program are its log. */
export const moduleLine = '{"src":';

/** The operator's messages `init` and `topology` have the first ids, and its membership changes those after them. */
const lastGreetingId = 2;
const initMs = 10_000;
/** A message travels as its body. This field holds its `src`, where a node passes on the message of another. */
const origin = "(src)";
/** The way to a service, and back. */
const serviceMs = { min: 1, max: 3 };

/** Each node's neighbours in a square grid, as Maelstrom gives them by default. */
export function gridOf(nodes: readonly NodeId[]): Record<NodeId, NodeId[]> {
  const side = Math.ceil(Math.sqrt(nodes.length));
  const near = (i: number): number[] => [
    i - side,
    i + side,
    ...(i % side > 0 ? [i - 1] : []),
    ...(i % side < side - 1 ? [i + 1] : []),
  ];
  return Object.fromEntries(nodes.map((node, i) => [node, near(i).flatMap((other) => nodes[other] ?? [])]));
}

export class Wire {
  private readonly ctx: MachineContext;
  private readonly shared: Shared;
  private readonly write: (line: string) => void;
  /** What the process has yet to respond to before it gets messages. Undefined while there is no process. */
  private greetings: Body[] | undefined;
  private waiting: (readonly [src: string, body: Body])[] = [];
  /** The requests of clients that have arrived. As in Maelstrom, the network doubles none of them. */
  private readonly arrived = new Set<string>();
  /** Those of the current process, with `network: { reliable: true }`. */
  private links: ReliableLinks | undefined;
  /** Whether the last process has ended without a fault that closed its connections. */
  private hasQuit = false;
  private count = 0;
  /** Whether a mutation leaves out this message or response. */
  isLeftOut: (word: "send" | "reply", name: string) => boolean = () => false;
  /** Whether the node has sent a message to another node. */
  hasSentToPeer = false;

  constructor(ctx: MachineContext, shared: Shared, write: (line: string) => void) {
    this.ctx = ctx;
    this.shared = shared;
    this.write = write;
  }

  get usesModule(): boolean {
    return this.shared.usesModule;
  }

  get isReady(): boolean {
    return this.greetings?.length === 0;
  }

  /** A process has started. */
  started(): void {
    const { ctx } = this;
    if (this.shared.hasReliableLinks) this.links = new ReliableLinks(ctx, this.usesModule);
    // Peers may have connected to the machine while it had no process.
    if (this.hasQuit) this.resetConnections();
    this.hasQuit = false;
    const topology = this.shared.hasTopology ? [{ type: "topology", topology: gridOf(ctx.nodes()) }] : [];
    const more = this.usesModule && { spares: ctx.spares, incarnation: ++this.shared.starts };
    this.greetings = [{ type: "init", node_id: ctx.id, node_ids: ctx.nodes(), ...more }, ...topology];
    this.greet();
  }

  stopped(): void {
    this.greetings = undefined;
    this.waiting = [];
    this.links = undefined;
    this.ctx.cancelTimer("greeting");
  }

  /** The process has ended by itself, as it may after a disk error, and will be started again. */
  quit(): void {
    this.hasQuit = true;
    this.resetConnections();
  }

  private resetConnections(): void {
    const { ctx, shared } = this;
    if (shared.hasReliableLinks) ctx.whenApplied(() => shared.cluster?.resetConnections(ctx.id));
  }

  /** The process has exited, although no fault made it. Only a server that is being removed may do that. */
  exited(code: number): void {
    if (code === 0 && this.shared.cluster?.acceptExit(this.ctx.id) === true) return;
    this.reportViolation("error-exit", `exited with code ${code}, although a node must keep reading its input`);
  }

  receive(from: NodeId, message: unknown): void {
    const { [origin]: src = from, ...body } = message as Body;
    if (this.shared.clients.includes(from)) {
      const request = `${from} ${body["msg_id"]}`;
      if (this.arrived.has(request)) return;
      this.arrived.add(request);
    }
    this.deliver(src as string, body as Body);
  }

  /** Only a program with `seedquake/node` has the clients that send these. */
  request(request: Request): void {
    this.deliver(request.client, { type: "request", request });
  }

  connectionChanged(type: "connect" | "disconnect", peer: NodeId): void {
    if (type === "connect") this.links?.onConnect(peer);
    else this.links?.onDisconnect(peer);
    if (this.usesModule) this.deliver(operator, { type, peer });
  }

  requestChange(request: Request<MembershipChange>): void {
    if (this.usesModule) {
      this.deliver(operator, { type: "change", request });
      return;
    }
    const id = lastGreetingId + request.serial;
    this.shared.changes.set(id, request);
    this.deliver(operator, { type: `${request.op.f}_server`, server: request.op.server, msg_id: id });
  }

  /** A line on the standard output. */
  heard(line: string): void {
    if (line.trim() === "" || this.greetings === undefined) return;
    const { ctx, shared } = this;
    const isNode = (id: string): boolean => ctx.nodes().includes(id) || ctx.spares.includes(id);
    const message = readMessage(line, isNode);
    if (typeof message === "string") {
      this.reportViolation("not-a-message", `printed \`${shortened(line, 200)}\`, which ${message}`);
      return;
    }
    const { src, dest, body } = message;
    const change = dest === operator ? shared.changes.get(body["in_reply_to"]) : undefined;
    const isClient = shared.clients.includes(dest);
    const carried = src === ctx.id ? body : { ...body, [origin]: src };
    if (isNode(dest)) this.sendToPeer(dest, carried);
    else if (change !== undefined) this.changeAnswered(change, body);
    else if (this.usesModule && isMap(body["request"]) && body["request"]["client"] === dest) this.respond(body);
    else if (dest === operator && body.type === "connect_ok") this.links?.onAcknowledged(body["peer"] as NodeId);
    else if (dest === operator) this.greeted(body);
    else if (shared.services.has(dest) && !this.usesModule) this.later("request", dest, body);
    else if (isClient && !this.usesModule) {
      if (!this.isLeftOut("reply", body.type)) ctx.send(dest, carried);
    } else {
      const others = this.usesModule ? [] : [...shared.clients, ...shared.services.keys()];
      const known = [...ctx.nodes(), ...ctx.spares, ...others].join(", ");
      const what = body.type ?? "a message";
      this.reportViolation("not-a-message", `sent ${what} to "${shortened(dest, 40)}", which is none of ${known}`);
    }
  }

  private sendToPeer(peer: NodeId, body: Body): void {
    if (this.isLeftOut("send", typeOf(body))) return;
    this.shared.serverMessages++;
    this.hasSentToPeer = true;
    (this.links ?? this.ctx).send(peer, body);
  }

  /** Passes on the response of a program with `seedquake/node` to a client or the operator. */
  private respond({ type, request, result, reason, to }: Body): void {
    if (this.isLeftOut("reply", type === "reply" ? "ok" : type)) return;
    if (type === "reply") this.ctx.reply(request as Request, result);
    else if (type === "fail") this.ctx.fail(request as Request, reason as string);
    else this.ctx.redirect(request as Request, (to ?? undefined) as NodeId | undefined);
  }

  /** False for a timer that is not its own. */
  onTimer(name: string, data: unknown): boolean {
    if (name === "greeting") {
      // The process gets another moment, as the timer may have waited for the end of a pause.
      if (data === undefined) this.ctx.setTimer("greeting", initMs / 2, "again");
      else
        this.reportViolation(
          "silent-node",
          `hangs: it did not respond to ${this.greetings![0]!.type} within ${initMs / 1000} s; flush stdout after each message`,
        );
      return true;
    }
    const [kind, service] = name.split(" ") as [string, string];
    if (kind === "request") this.serve(service, data as Body);
    else if (kind === "answer") this.deliver(service, data as Body);
    return kind === "request" || kind === "answer";
  }

  private later(kind: "request" | "answer", service: string, body: Body): void {
    this.shared.serverMessages++;
    const delayMs = this.shared.isStarting ? 0 : this.ctx.random.integer(serviceMs.min, serviceMs.max);
    this.ctx.setTimer(`${kind} ${service} ${++this.count}`, delayMs, body);
  }

  /** No fault strikes a service, so it is no node of the cluster, and the trace has its work at the node that asked. */
  private serve(service: string, request: Body): void {
    const { ctx } = this;
    const response = this.shared.services.get(service)!(request, ctx.id, ctx.random);
    const { type, msg_id, ...fields } = request;
    const text = shortened(`${service} ${type} ${JSON.stringify(fields)}`, 200);
    const result = shortened(JSON.stringify(response["value"] ?? response["ts"]) ?? "ok", 200);
    const outcome = response.type === "error" ? { error: shortened(`${response["code"]} ${response["text"]}`, 200) } : { result };
    ctx.statement({ language: "command", verb: type.toUpperCase(), text, from: ctx.id, connection: 0, ...outcome });
    this.later("answer", service, { ...response, in_reply_to: msg_id });
  }

  private deliver(src: string, body: Body): void {
    if (this.greetings === undefined) return;
    // A node may ask a service or a peer before it responds to init.
    if (this.isReady || body["in_reply_to"] !== undefined) this.put(src, body);
    else this.waiting.push([src, body]);
  }

  private put(src: string, body: Body): void {
    this.write(writeMessage({ id: ++this.count, src, dest: this.ctx.id, body }));
  }

  private greet(): void {
    const [next] = this.greetings!;
    if (next === undefined) {
      this.ctx.cancelTimer("greeting");
      for (const [src, body] of this.waiting.splice(0)) this.put(src, body);
      return;
    }
    this.ctx.setTimer("greeting", initMs / 2);
    this.put(operator, { ...next, msg_id: next.type === "init" ? 1 : 2 });
  }

  private greeted(response: Body): void {
    const asked = this.greetings![0]?.type;
    if (asked === undefined || response["in_reply_to"] !== (asked === "init" ? 1 : 2)) {
      if (asked !== undefined && response.type === `${asked}_ok`)
        this.reportViolation("not-a-message", `answered ${asked} without its msg_id as "in_reply_to"`);
    } else if (response.type !== `${asked}_ok`) {
      this.reportViolation(
        "not-a-message",
        `answered ${asked} with ${shortened(JSON.stringify(response), 200)}; expected the type ${asked}_ok`,
      );
    } else {
      this.greetings!.shift();
      this.greet();
    }
  }

  /** After an error that is not definite the outcome stays open, as it does without a response. */
  private changeAnswered(request: Request<MembershipChange>, response: Body): void {
    const { type, code, text } = response;
    const asked = `${request.op.f}_server`;
    if (type === `${asked}_ok`) this.ctx.reply(request, null);
    else if (type !== "error")
      this.reportViolation(
        "not-a-message",
        `answered ${asked} with ${shortened(JSON.stringify(response), 200)}; expected the type ${asked}_ok`,
      );
    else if (definiteErrors.has(code))
      this.ctx.fail(request, shortened(`error ${code}: ${text ?? definiteErrors.get(code)}`, 200));
  }

  private reportViolation(code: "error-exit" | "not-a-message" | "silent-node", what: string): void {
    this.ctx.breach({ sentence: `${this.ctx.id} ${what}`, code, data: { node: this.ctx.id } });
  }
}
