/**
 * The default client: sends each request to one server, follows redirects, retries if its policy allows, and stops at a timeout.
 */

import type { ClientPolicy, Node, NodeId, Request } from "../../protocol.ts";
import type { AskingContext, Hosts, NodeResponse } from "../contract/client-context.ts";

/** How many redirects one attempt follows before the client waits, as two servers may redirect to each other. */
const maxHops = 6;
/** How long the client waits when no server names a server to redirect to, in ms. */
const waitMs = 40;

/**
 * The orders that the client accepts. Each makes the client resend a request: the open request, the last request that got a
 * response, or either.
 */
export const resubmits = { open: "resubmit open", answered: "resubmit answered", any: "resubmit" } as const;

/** Search strategies hash the state of nodes, so renaming a field here would change the schedules that they choose. */
export class DefaultClient implements Node<NodeResponse> {
  private readonly ctx: AskingContext;
  private readonly policy: ClientPolicy;
  private readonly servers: readonly NodeId[];
  private readonly spares: readonly NodeId[];
  private request: Request | undefined;
  /** The server that responded last, or that a redirect named. Kept between operations, unless the policy is "any". */
  private favourite: NodeId | undefined;
  private asked: NodeId | undefined;
  private hops = 0;
  /** Servers that have not responded, one entry for each request: through them the operation may still happen. */
  private open: NodeId[] = [];
  /** The last request that the fault `resubmit` may send again, and its receiver; not a request that certainly did not happen. */
  private last: { readonly request: Request; readonly to: NodeId } | undefined;
  /** A private name keeps this field out of the hashed state. */
  readonly #isOutdated: Hosts["isOutdated"];

  constructor(ctx: AskingContext, policy: ClientPolicy, { asked, spares, isOutdated }: Hosts) {
    this.#isOutdated = isOutdated;
    this.ctx = ctx;
    this.policy = policy;
    this.servers = asked;
    this.spares = spares;
  }

  onRequest(request: Request): void {
    this.request = request;
    this.open = [];
    if (this.policy.target === "any") this.favourite = undefined;
    if (this.favourite !== undefined && this.#isOutdated?.(this.favourite) === true) this.favourite = undefined;
    const { impatientPpm = 0, tryMs, timeoutMs } = this.policy;
    const isImpatient = impatientPpm > 0 && this.ctx.random.integer(1, 1_000_000) <= impatientPpm;
    // The timer carries no data otherwise, because a timer's data is part of the digest.
    const earlyMs = isImpatient ? this.ctx.random.integer(1, Math.max(1, Math.floor(tryMs))) : undefined;
    this.ctx.setTimer("give up", earlyMs ?? timeoutMs, earlyMs);
    this.ask(this.serverNamedBy(request) ?? this.favourite ?? this.ctx.random.pick(this.servers));
  }

  /** A last read names the server whose state it is meant to show. */
  private serverNamedBy({ op }: Request): NodeId | undefined {
    return this.servers.find((server) => server === (op as { readonly replica?: unknown } | null)?.replica);
  }

  onMessage(from: NodeId, response: NodeResponse): void {
    const { request } = this;
    if (request === undefined || response.request !== request.id) return;
    switch (response.kind) {
      case "ok":
        // The response may come from a server of another role, to which clients send no requests.
        if (this.isKnownServer(from)) this.favourite = from;
        this.end(from);
        this.ctx.reply(request, response.result);
        return;
      case "fail":
        // The server that got the request may have had another server respond.
        if (!this.recordResponse(from)) this.open.pop();
        this.end(this.open[0]);
        if (this.open.length > 0)
          this.ctx.giveUp(request, `${from} refused (${response.reason}), but an earlier try is unanswered and may still happen`);
        else this.ctx.fail(request, response.reason);
        return;
      case "redirect":
        // A duplicate response says nothing about the server that has received the request since then.
        if (this.recordResponse(from)) this.followRedirect(from, response.to);
    }
  }

  onTimer(name: string, earlyMs?: unknown): void {
    const { request } = this;
    if (request === undefined) return;
    if (name === "give up") {
      this.favourite = undefined;
      this.end(this.asked);
      this.ctx.giveUp(request, `no answer within ${earlyMs ?? this.policy.timeoutMs} ms`, { timedOut: true });
      return;
    }
    this.favourite = undefined;
    this.hops = 0;
    const named = this.serverNamedBy(request);
    this.ask(named !== undefined && this.open.includes(named) ? named : this.pickOtherServer(this.asked));
  }

  /** The fault `resubmit` sends these orders. */
  onOrder(order: string): void {
    const { request, last } = this;
    if (request !== undefined && this.asked !== undefined && order !== resubmits.answered) {
      // The operation may happen through this copy as well, so a failure is certain only when both get a response.
      this.open.push(this.asked);
      this.ctx.ask(this.asked, request);
    } else if (last !== undefined && order !== resubmits.open) this.ctx.ask(last.to, last.request);
  }

  private followRedirect(from: NodeId, to: NodeId | undefined): void {
    if (to !== undefined && to !== from && this.hops < maxHops && this.isKnownServer(to)) {
      this.hops++;
      if (this.policy.target !== "any") this.favourite = to;
      this.ask(to);
      return;
    }
    // No server knows the leader. Wait a random time, so that clients do not move in step, then ask another server.
    this.asked = from;
    this.ctx.setTimer("try", waitMs + this.ctx.random.integer(0, waitMs));
  }

  private ask(server: NodeId): void {
    this.asked = server;
    this.open.push(server);
    this.ctx.ask(server, this.request!);
    if (this.policy.retry) this.ctx.setTimer("try", this.policy.tryMs);
    else this.ctx.cancelTimer("try");
  }

  /** Records that the server has responded. Returns false if the server had no open request. */
  private recordResponse(server: NodeId): boolean {
    const at = this.open.indexOf(server);
    if (at < 0) return false;
    this.open.splice(at, 1);
    return true;
  }

  private isKnownServer(server: NodeId): boolean {
    return this.servers.includes(server) || this.spares.includes(server);
  }

  private pickOtherServer(than: NodeId | undefined): NodeId {
    const others = this.servers.filter((server) => server !== than);
    return others.length === 0 ? this.servers[0]! : this.ctx.random.pick(others);
  }

  /** `to`: the receiver of a later copy of the request; undefined when the operation certainly did not happen. */
  private end(to: NodeId | undefined): void {
    this.last = to === undefined ? undefined : { request: this.request!, to };
    this.request = undefined;
    this.hops = 0;
    this.ctx.cancelTimer("give up");
    this.ctx.cancelTimer("try");
  }
}
