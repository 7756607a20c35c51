/**
 * A client that chooses for itself: it watches the catalogue of one registry, and sends each request straight to an instance.
 *
 * It asks an instance only within its lease. It prefers those whose health checks pass, but if too few do, it asks the others as well: when
 * most of a service seems unhealthy, the checks are more likely to be wrong than all instances (the panic threshold of Envoy, the self-
 * preservation of Eureka).
 */

import type { ClientContext, Ms, Node, NodeId, Options, Request } from "../../harness/protocol.ts";
import type { Work } from "../../harness/workloads/requests.ts";
import { assignmentOf } from "../load-balancer/index.ts";
import type { Catalogue, FromClient, ToClient } from "./messages.ts";

/** An instance that may be asked until then, by this client's clock. */
interface Known {
  readonly instance: NodeId;
  readonly passing: boolean;
  readonly untilMs: Ms;
}

/** Clocks may differ by so much, as a share of a lease. */
const driftShare = 0.1;

export class Client implements Node<ToClient, Work> {
  protected readonly ctx: ClientContext<FromClient>;
  private readonly tryMs: Ms;
  private readonly waitMs: Ms;
  private readonly patienceMs: Ms;
  protected readonly panicPercent: number;

  private registry: NodeId | undefined;
  private number = 0;
  private askedMs: Ms = 0;
  /** The catalogue that this client has: its version, and the incarnation of the registry that counted it. */
  private seen = { version: 0, boot: 0 };
  private known: readonly Known[] = [];
  private stated = "";

  private request: Request<Work> | undefined;
  private beganMs: Ms = 0;
  private tries = 0;
  /** Instances that have not answered the current request. */
  private readonly silent = new Set<NodeId>();

  constructor(ctx: ClientContext<FromClient>, options: Options) {
    this.ctx = ctx;
    this.tryMs = Number(options["try"]);
    this.waitMs = Number(options["wait"]);
    this.patienceMs = Number(options["patience"]);
    this.panicPercent = Number(options["panic-below"]);
  }

  onStart(): void {
    this.number = this.firstNumber();
    this.changeRegistry();
  }

  /** Drawn, because a catalogue for the client before its crash may still arrive, with leases that are long over. */
  protected firstNumber(): number {
    return this.ctx.random.integer(1, 1_000_000_000) * 1_000;
  }

  onMessage(_from: NodeId, message: ToClient): void {
    if (message.type === "catalogue") this.onCatalogue(message);
    else if (this.request !== undefined && message.assignment.startsWith(`${this.request.id}/`)) this.end(this.request);
  }

  onTimer(name: string): void {
    if (name === "watch") this.changeRegistry();
    else if (name === "lease") this.onLeaseOver();
    else this.choose();
  }

  // ---- The catalogue --------------------------------------------------------------------------------------------

  /** The registry has not answered in time. */
  private changeRegistry(): void {
    const registries = this.ctx.nodes("registry");
    if (this.registry !== undefined) this.ctx.sometimes("client changed its registry");
    this.registry = this.nextRegistry(registries, this.registry);
    this.watch(this.registry);
  }

  protected nextRegistry(registries: readonly NodeId[], last: NodeId | undefined): NodeId {
    const others = registries.filter((id) => id !== last);
    return this.ctx.random.pick(others.length === 0 ? registries : others);
  }

  private watch(registry: NodeId): void {
    this.number += 1;
    this.askedMs = this.ctx.elapsed();
    this.ctx.send(registry, { type: "watch", number: this.number, ...this.seen });
    this.ctx.setTimer("watch", this.waitMs + this.tryMs);
  }

  private onCatalogue({ number, version, boot, heldMs, offers }: Catalogue): void {
    if (number !== this.number) return;
    this.seen = { version, boot };
    const sinceMs = this.leaseSince(this.askedMs, heldMs);
    this.known = offers.map(({ instance, passing, leftMs }) => {
      return { instance, passing, untilMs: sinceMs + leftMs * (1 - driftShare) };
    });
    this.stateKnown();
    this.watch(this.registry!);
  }

  /** The registry has answered at this moment or later. */
  protected leaseSince(askedMs: Ms, heldMs: Ms): Ms {
    return askedMs + heldMs * (1 - driftShare);
  }

  private usable(): readonly Known[] {
    return this.known.filter((known) => this.mayAsk(known));
  }

  protected mayAsk({ untilMs }: Known): boolean {
    return this.ctx.elapsed() < untilMs;
  }

  private onLeaseOver(): void {
    this.ctx.sometimes("lease ended at a client");
    this.stateKnown();
  }

  private stateKnown(): void {
    const usable = this.usable();
    const instances = usable.map(({ instance }) => instance).sort();
    if (instances.join() !== this.stated) this.ctx.fact("knows", { instances });
    this.stated = instances.join();
    const left = usable.map(({ untilMs }) => untilMs - this.ctx.elapsed()).filter((ms) => ms > 0);
    if (left.length > 0) this.ctx.setTimer("lease", Math.min(...left) + 1);
  }

  // ---- Requests -------------------------------------------------------------------------------------------------

  onRequest(request: Request<Work>): void {
    this.request = request;
    this.beganMs = this.ctx.elapsed();
    this.tries = 0;
    this.silent.clear();
    this.choose();
  }

  /** Any answer will do, so a request that was not answered in time goes to another instance. */
  private choose(): void {
    const { request } = this;
    if (request === undefined) return;
    if (this.ctx.elapsed() - this.beganMs > this.patienceMs) {
      this.request = undefined;
      this.ctx.giveUp(request, "no instance has answered");
      return;
    }
    const usable = this.usable();
    const passing = usable.filter((known) => known.passing);
    const isPanic = passing.length * 100 < this.panicPercent * usable.length;
    const candidates = isPanic ? usable : passing;
    const fresh = candidates.filter(({ instance }) => !this.silent.has(instance));
    if (candidates.length === 0) {
      this.ctx.fact("nobody", { known: usable.length });
      this.ctx.setTimer("next", this.tryMs / 4);
      return;
    }
    this.send(request, this.ctx.random.pick(fresh.length === 0 ? candidates : fresh).instance);
    if (isPanic) this.ctx.sometimes("health checks disregarded");
  }

  /** The first effect of its handler: a pause before it could outlast the lease. */
  private send({ id, op }: Request<Work>, instance: NodeId): void {
    this.tries += 1;
    this.silent.add(instance);
    this.ctx.send(instance, { type: "work", assignment: assignmentOf(id, this.tries), cost: op.cost });
    this.ctx.setTimer("next", this.tryMs + op.cost);
    if (this.tries > 1) this.ctx.sometimes("request tried at another instance");
  }

  private end(request: Request<Work>): void {
    this.request = undefined;
    this.ctx.cancelTimer("next");
    this.ctx.reply(request, null);
  }

  inspect(): unknown {
    return { registry: this.registry ?? null, knows: this.stated, current: this.request?.id ?? null };
  }
}
