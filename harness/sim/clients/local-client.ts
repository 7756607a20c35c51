/** The client of a run with local requests. It stands for the person at a device: it hands each request to one server, once. */

import type { ClientPolicy, Node, NodeId, Request } from "../../protocol.ts";
import type { AskingContext, NodeResponse } from "../contract/client-context.ts";

/**
 * How long it takes to find that a server takes no requests, in ms. Without this delay, a final request would be retried forever
 * at the same virtual time.
 */
const refusalMs = 10;

export class LocalClient implements Node<NodeResponse> {
  private readonly ctx: AskingContext;
  private readonly timeoutMs: number;
  private readonly servers: readonly NodeId[];
  private request: Request | undefined;
  /** Private names keep these fields out of the state that search strategies hash. */
  readonly #allServers: readonly NodeId[];
  readonly #isAvailable: (server: NodeId) => boolean;

  /** The client chooses among `servers` if an operation has no field `replica`. */
  constructor(
    ctx: AskingContext & { readonly servers: readonly NodeId[] },
    { timeoutMs }: ClientPolicy,
    servers: readonly NodeId[],
    isAvailable: (server: NodeId) => boolean,
  ) {
    this.ctx = ctx;
    this.timeoutMs = timeoutMs;
    this.servers = servers;
    this.#allServers = ctx.servers;
    this.#isAvailable = isAvailable;
  }

  onRequest(request: Request): void {
    const { ctx, servers } = this;
    this.request = request;
    const named = (request.op as { readonly replica?: unknown } | null)?.replica;
    const candidates = this.#allServers.includes(named as NodeId) ? [named as NodeId] : servers;
    const available = candidates.filter(this.#isAvailable);
    if (available.length === 0) {
      ctx.setTimer("refuse", refusalMs, candidates.length === 1 ? `${candidates[0]} was not running` : "no server was running");
      return;
    }
    ctx.setTimer("give up", this.timeoutMs);
    ctx.ask(available.length === 1 ? available[0]! : ctx.random.pick(available), request);
  }

  onMessage(from: NodeId, response: NodeResponse): void {
    const { ctx, request } = this;
    if (request === undefined || response.request !== request.id) return;
    this.request = undefined;
    ctx.cancelTimer("give up");
    if (response.kind === "ok") ctx.reply(request, response.result);
    else ctx.fail(request, response.kind === "fail" ? response.reason : `${from} redirected a local request`);
  }

  onTimer(name: string, reason?: unknown): void {
    const { ctx } = this;
    const request = this.request!;
    this.request = undefined;
    if (name === "refuse") ctx.fail(request, reason as string);
    else ctx.giveUp(request, `no response within ${this.timeoutMs} ms`, { timedOut: true });
  }

  /** A local request is never sent again, so the fault `resubmit` has no effect. */
  onOrder(): void {}
}
