/**
 * A service registry, as Consul, Eureka or nsqlookupd: instances register, the registry checks their health, and clients watch the
 * catalogue.
 *
 * Registries do not talk to each other. Every instance registers at every registry, so a client can use any of them.
 *
 * An instance is offered under a lease, which is counted from the moment when the registry asked the last question that the instance has
 * answered (Gray and Cheriton, "Leases", SOSP 1989). The client counts in the same way from its own question. So nobody asks an instance
 * that has been dead for longer than a lease, however late messages are.
 *
 * Registrations are in memory only. An instance that is not checked any more registers again.
 */

import type { Context, Ms, Node, NodeId, Options } from "../../harness/protocol.ts";
import type { Alive } from "../load-balancer/index.ts";
import { type Health, judge, type Thresholds, unchecked } from "./health.ts";
import type { Catalogue, FromRegistry, Offer, StartedFact, ToRegistry, Watch } from "./messages.ts";

interface Registration {
  health: Health;
  /** When the latest health check that the instance has answered was sent. */
  answeredMs: Ms;
  draining: boolean;
}

interface Waiting {
  readonly watch: Watch;
  readonly sinceMs: Ms;
}

export class Registry implements Node<ToRegistry> {
  protected readonly ctx: Context<FromRegistry>;
  protected readonly leaseMs: Ms;
  protected readonly thresholds: Thresholds;
  private readonly intervalMs: Ms;
  private readonly waitMs: Ms;
  protected readonly registrations = new Map<NodeId, Registration>();
  private readonly waiting = new Map<NodeId, Waiting>();
  /** Drawn at each start. */
  private boot = 0;
  private startedMs: Ms = 0;
  /** Counts the changes of what is offered. */
  private version = 1;
  private offered = "";
  /** When the last round of health checks was sent. */
  private checkedMs: Ms = 0;

  constructor(ctx: Context<FromRegistry>, options: Options) {
    this.ctx = ctx;
    this.leaseMs = Number(options["lease"]);
    this.intervalMs = Number(options["interval"]);
    this.waitMs = Number(options["wait"]);
    this.thresholds = { rise: Number(options["rise"]), fall: Number(options["fall"]) };
  }

  onStart(): void {
    this.boot = this.ctx.random.integer(1, 1_000_000_000);
    this.startedMs = this.clock();
    const fact: StartedFact = { startedMs: this.startedMs };
    this.ctx.fact("started", fact);
    this.ctx.setTimer("check", this.intervalMs);
  }

  onMessage(from: NodeId, message: ToRegistry): void {
    if (message.type === "register") this.onRegister(from);
    else if (message.type === "alive") this.onAlive(from, message);
    else this.onWatch(from, message);
  }

  /** Never the wall clock, which may jump. */
  protected clock(): Ms {
    return this.ctx.elapsed();
  }

  // ---- Instances ------------------------------------------------------------------------------------------------

  private onRegister(instance: NodeId): void {
    if (this.registrations.has(instance)) return;
    this.registrations.set(instance, { health: unchecked, answeredMs: Number.NEGATIVE_INFINITY, draining: false });
    this.check(instance);
  }

  private check(instance: NodeId): void {
    this.ctx.send(instance, { type: "check", asked: { atMs: this.clock(), boot: this.boot } });
  }

  private onAlive(instance: NodeId, alive: Alive): void {
    const registration = this.registrations.get(instance);
    if (registration === undefined || !this.isOwn(alive)) return;
    const fromMs = this.leaseFrom(alive);
    if (fromMs < registration.answeredMs) return; // Overtaken by a later answer.
    registration.answeredMs = fromMs;
    registration.draining = alive.draining;
    this.update();
  }

  /** An answer to a check from before a restart carries a time of the old stopwatch. */
  protected isOwn({ asked }: Alive): boolean {
    return asked.boot === this.boot;
  }

  /** The instance was certainly alive when it was asked. */
  protected leaseFrom({ asked }: Alive): Ms {
    return asked.atMs;
  }

  onTimer(name: string): void {
    if (name === "check") this.onCheckTimer();
    else this.answer(name);
  }

  /** A check has passed if it was answered before the next one. */
  private onCheckTimer(): void {
    for (const [instance, registration] of this.registrations) {
      if (this.checkedMs > 0) this.judge(instance, registration, registration.answeredMs >= this.checkedMs);
      if (this.isWorthChecking(registration)) this.check(instance);
    }
    this.checkedMs = this.clock();
    this.update();
    this.ctx.setTimer("check", this.intervalMs);
  }

  protected isWorthChecking(_registration: Registration): boolean {
    return true;
  }

  private judge(instance: NodeId, registration: Registration, passed: boolean): void {
    const before = registration.health.passing;
    registration.health = this.nextHealth(registration.health, passed);
    this.ctx.fact("checked", { instance, passed });
    if (registration.health.passing === before) return;
    if (before) this.ctx.sometimes("instance failing");
    else this.ctx.sometimes("instance passing again");
    this.ctx.fact(before ? "failing" : "passing", { instance });
  }

  protected nextHealth(health: Health, passed: boolean): Health {
    return judge(health, passed, this.thresholds);
  }

  // ---- The catalogue --------------------------------------------------------------------------------------------

  private offers(): readonly Offer[] {
    const now = this.clock();
    const offers: Offer[] = [];
    for (const [instance, { health, answeredMs, draining }] of this.registrations) {
      const leftMs = answeredMs + this.leaseMs - now;
      if (leftMs > 0 && !this.isWithheld(draining)) offers.push({ instance, passing: health.passing, leftMs });
    }
    return offers;
  }

  protected offersFor(_version: number): readonly Offer[] {
    return this.offers();
  }

  protected isWithheld(draining: boolean): boolean {
    return draining;
  }

  /** Tells the clients that wait for a change. */
  private update(): void {
    const offers = this.offers();
    const offered = offers.map(({ instance, passing }) => `${instance}${passing ? "" : " failing"}`).join(", ");
    if (offered === this.offered) return;
    this.offered = offered;
    this.version += 1;
    this.ctx.fact("knows", { instances: offers.map(({ instance }) => instance) });
    for (const client of [...this.waiting.keys()]) this.answer(client);
  }

  /**
   * Until every instance has had the time to register, the catalogue would lack some that are healthy. The client does not get an answer, and
   * asks another registry.
   */
  protected isReady(): boolean {
    return this.clock() - this.startedMs > this.leaseMs;
  }

  private onWatch(client: NodeId, watch: Watch): void {
    if (!this.isReady()) {
      this.ctx.sometimes("registry not ready");
      return;
    }
    this.waiting.set(client, { watch, sinceMs: this.clock() });
    if (watch.boot !== this.boot || watch.version !== this.version) this.answer(client);
    else this.hold(client);
  }

  /** An unchanged catalogue is sent as well, after a while: it extends the leases. */
  private hold(client: NodeId): void {
    this.ctx.setTimer(client, this.waitMs);
  }

  private answer(client: NodeId): void {
    const waiting = this.waiting.get(client);
    if (waiting === undefined) return;
    this.waiting.delete(client);
    const { version, boot } = this;
    const atMs = this.clock();
    const catalogue: Catalogue = {
      type: "catalogue",
      number: waiting.watch.number,
      version,
      boot,
      atMs,
      heldMs: atMs - waiting.sinceMs,
      offers: this.offersFor(version),
    };
    this.ctx.send(client, catalogue);
  }

  inspect(): unknown {
    return { offered: this.offered, version: this.version };
  }
}
