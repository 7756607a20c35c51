/** A client that speaks Maelstrom's protocol. It sends each request once, and only to the servers that are assigned to it. */

import type { Op } from "../../../check/checkers/recording.ts";
import type { ClientContext, ClientPolicy, Node, NodeId, Request } from "../../../protocol.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import { shortened } from "../../../text/data.ts";
import { isMaintenance } from "../../../workloads/servers/maintenance.ts";
import { type Body, definiteErrors } from "./messages.ts";
import { type Call, type Memory, plainTalk, type Talk, talks } from "./requests.ts";

/** How long it waits after an error before it goes on, in ms. */
const pauseMs = 50;

/** What all clients of a run share. */
export interface Clients extends Pick<Memory, "committed"> {
  readonly workload: string;
  readonly names: readonly NodeId[];
  /** The server that each has asked last. */
  readonly asked: Map<NodeId, NodeId>;
}

export class MaelstromClient implements Node<Body> {
  private readonly ctx: ClientContext;
  private readonly policy: ClientPolicy;
  private readonly all: Clients;
  private readonly send: (to: NodeId, body: Body) => void;
  private readonly memory: Memory;
  /** For a client that fails over: whether a server stays away for good. */
  isGone: (server: NodeId) => boolean = () => false;
  private open: { readonly request: Request; readonly talk: Talk; readonly server: NodeId; call?: Call | undefined } | undefined;
  private messages = 0;
  private successes = 0;

  /** `send` delivers a request. Default: as a message of the simulator. */
  constructor(ctx: ClientContext, policy: ClientPolicy, all: Clients, send = (to: NodeId, body: Body) => ctx.send(to, body)) {
    this.send = send;
    this.ctx = ctx;
    this.policy = policy;
    this.all = all;
    this.memory = { uncommitted: {}, committed: all.committed };
  }

  onRequest(request: Request): void {
    const op = request.op as Op;
    const server = (op["replica"] as NodeId | undefined) ?? this.chooseServer();
    this.all.asked.set(this.ctx.id, server);
    const talk = (isMaintenance(op) ? undefined : talks[this.all.workload]) ?? plainTalk;
    this.open = { request, server, talk: talk(op, this.memory) };
    this.goOn(undefined);
  }

  onMessage(from: NodeId, response: Body): void {
    const { ctx, open } = this;
    const call = open?.call;
    if (call === undefined || response["in_reply_to"] !== this.messages) return;
    open!.call = undefined;
    if (response.type === "error") {
      const { code, text } = response;
      const reason = shortened(`error ${code} of ${from}: ${text ?? definiteErrors.get(code) ?? "no text"}`, 200);
      if (code === 20 && call.ifMissing !== undefined) this.succeed(call.ifMissing);
      // Otherwise it would send thousands of requests to a node that refuses all.
      else ctx.setTimer(definiteErrors.has(code) ? "fail" : "give up", pauseMs, reason);
      return;
    }
    const { type } = call.body;
    const [issue] = call.shape.safeParse(response).error?.issues ?? [];
    const wrong =
      response.type === `${type}_ok` ? issue && `at ${issue.path.join(".")}: ${issue.message}` : `expected the type ${type}_ok`;
    if (wrong === undefined) this.goOn(response);
    else {
      const sentence = `${from} answered ${type} with ${shortened(JSON.stringify(response), 200)}; ${wrong}`;
      (ctx as unknown as MachineContext).breach({ sentence, code: "not-a-message", data: { node: from } });
    }
  }

  onTimer(name: string, reason?: unknown): void {
    const { ctx } = this;
    const { request, server } = this.end();
    if (name === "fail") ctx.fail(request, reason as string);
    else if (reason !== undefined) ctx.giveUp(request, reason as string);
    else ctx.giveUp(request, `no answer of ${server} within ${this.policy.timeoutMs} ms`, { timedOut: true });
  }

  /** Clients share the servers among them. One that has several moves on only after a success, so a server that hangs is noticed. */
  private chooseServer(): NodeId {
    const { ctx, all } = this;
    const listed = ctx.nodes(this.policy.role);
    const left = listed.filter((server) => !this.isGone(server));
    const servers = left.length > 0 ? left : listed;
    if (this.policy.target === "any") return ctx.random.pick(servers);
    const nth = all.names.indexOf(ctx.id) % servers.length;
    const own = servers.filter((_, i) => i % all.names.length === nth);
    return own[this.successes % own.length]!;
  }

  private goOn(response: Body | undefined): void {
    const open = this.open!;
    const step = open.talk.next(response);
    if (step.done === true) {
      this.succeed(step.value);
      return;
    }
    open.call = step.value;
    this.send(open.server, { ...step.value.body, msg_id: ++this.messages });
    this.ctx.setTimer("give up", this.policy.timeoutMs);
  }

  private succeed(result: unknown): void {
    this.successes++;
    this.ctx.reply(this.end().request, result);
  }

  private end(): { readonly request: Request; readonly server: NodeId } {
    const open = this.open!;
    this.open = undefined;
    for (const timer of ["give up", "fail"]) this.ctx.cancelTimer(timer);
    return open;
  }
}
