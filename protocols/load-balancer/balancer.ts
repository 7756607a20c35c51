/**
 * The balancer: sends each request to a worker in service, chosen by a policy. It counts the open requests of each worker, and decreases the
 * count when a request is answered, times out, or is lost with its worker.
 *
 * A failed worker has few open requests, so a balancer without health checks would send it everything. A request whose worker is lost is sent
 * to another one: work is executed at least once, and answered at most once.
 */

import { type Context, type Ms, type Node, type NodeId, never, type Options, type Request } from "../../harness/protocol.ts";
import type { Work as Op } from "../../harness/workloads/requests.ts";
import {
  type Alive,
  type Asked,
  type AssignedFact,
  type Assignment,
  assignmentOf,
  type CheckedFact,
  type LoadsFact,
  type OverFact,
  type ToBalancer,
  type ToWorker,
} from "./messages.ts";
import { type Policy, type PolicyName, policies, type View } from "./policies.ts";

/** A request assigned to a worker. */
export interface Open {
  readonly assignment: Assignment;
  readonly worker: NodeId;
  readonly request: Request<Op>;
  readonly tries: number;
  /** When it times out, by the balancer's clock. */
  readonly untilMs: Ms;
}

/** What the balancer knows about a worker. */
export interface Health {
  alive: boolean;
  draining: boolean;
  /** The send time of the latest health check that it has answered. */
  lastHeardMs: Ms;
  boot: number | undefined;
}

export class Balancer implements Node<ToBalancer, Op> {
  protected readonly ctx: Context<ToWorker, string>;
  private readonly checkMs: Ms;
  private readonly deadAfterMs: Ms;
  private readonly timeOutMs: Ms;
  private readonly mostTries: number;
  private readonly health = new Map<NodeId, Health>();
  /** The number of open requests of each worker. */
  private readonly loads = new Map<NodeId, number>();
  protected readonly open = new Map<Assignment, Open>();
  private readonly policyName: PolicyName;
  private readonly boundPercent: number;
  private readonly virtualNodes: number;
  private policy!: Policy;
  protected boot = 0;
  private checkedMs: Ms = 0;

  constructor(ctx: Context<ToWorker, string>, options: Options) {
    this.ctx = ctx;
    this.checkMs = Number(options["check"]);
    this.deadAfterMs = Number(options["dead-after"]);
    this.timeOutMs = Number(options["time-out"]);
    this.mostTries = Number(options["tries"]);
    this.boundPercent = Number(options["bound"]);
    this.policyName = options["policy"] as PolicyName;
    this.virtualNodes = Number(options["virtual-nodes"]);
  }

  protected rule(name: PolicyName, view: View): Policy {
    return policies[name](view);
  }

  /**
   * Nothing is stored on disk. Requests of an earlier incarnation are abandoned, and all workers count as alive until checked.
   */
  onStart(): void {
    for (const worker of this.ctx.nodes("worker")) {
      this.health.set(worker, { alive: true, draining: false, lastHeardMs: this.ctx.elapsed(), boot: undefined });
      this.loads.set(worker, 0);
    }
    this.policy = this.rule(this.policyName, {
      workers: this.ctx.nodes("worker"),
      load: (worker) => this.load(worker),
      random: this.ctx.random,
      virtualNodes: this.virtualNodes,
      boundPercent: this.boundPercent,
    });
    this.boot = this.ctx.random.integer(1, 1_000_000_000);
    this.checkedMs = this.ctx.elapsed();
    this.check();
  }

  onRequest(request: Request<Op>): void {
    this.assign(request, 1);
    this.finishHandler();
  }

  onMessage(from: NodeId, message: ToBalancer): void {
    switch (message.type) {
      case "done":
        this.onDone(from, message.assignment);
        break;
      case "alive":
        this.onAlive(from, message);
        break;
      default:
        never(message);
    }
    this.finishHandler();
  }

  onTimer(): void {
    this.check();
    this.finishHandler();
  }

  /**
   * On streams: everything in transit to this worker is lost. The worker may still be up; then it answers the next health check.
   * A connection whose other end has failed silently only breaks when something is sent on it, so health checks are needed here
   * too.
   */
  onDisconnect(peer: NodeId): void {
    const health = this.health.get(peer);
    if (health === undefined) return;
    if ([...this.open.values()].some(({ worker }) => worker === peer)) this.ctx.sometimes("connection lost with open requests");
    if (health.alive) this.markDead(peer, health);
    this.reassign(peer);
    this.finishHandler();
  }

  /** Called at the end of each handler: ends overdue requests and states the counts. */
  private finishHandler(): void {
    const overdue = [...this.open.values()].filter((open) => this.isOverdue(open));
    for (const open of overdue) this.end(open, "timed out");
    for (const open of overdue) this.retryElsewhere(open);
    this.stateLoads();
  }

  // Requests

  private assign(request: Request<Op>, tries: number, not?: NodeId): void {
    const candidates = this.candidates(not);
    if (candidates.length === 0) {
      // An earlier attempt may have been executed, so the client gets no answer.
      if (tries === 1) this.refuse(request);
      return;
    }
    const assignment = assignmentOf(request.id, tries);
    const { cost, key = request.client } = request.op;
    const choice = this.policy.choose(candidates, key);
    const { worker } = choice;
    const untilMs = this.ctx.elapsed() + this.timeOutMs;
    this.open.set(assignment, { assignment, worker, request, tries, untilMs });
    this.countUp(worker);
    this.ctx.send(worker, { type: "work", assignment, cost });
    const { policyName: policy, boundPercent } = this;
    const fact: AssignedFact = { ...choice, assignment, policy, key, boundPercent, untilMs, ...(not !== undefined && { not }) };
    this.ctx.fact("assigned", fact);
  }

  private refuse(request: Request<Op>): void {
    this.ctx.sometimes("no worker in service");
    this.ctx.fail(request, "no worker is in service");
    this.ctx.count("balancer_requests_total", 1, { outcome: "refused" });
  }

  /**
   * The workers in service. If all workers that are alive are draining, those. Excludes the worker at which the request has just
   * failed, unless it is the only one.
   */
  private candidates(not: NodeId | undefined): readonly NodeId[] {
    const inService = this.ctx.nodes("worker").filter((worker) => this.isInService(worker));
    const serving = inService.length > 0 ? inService : this.ctx.nodes("worker").filter((worker) => this.isAlive(worker));
    const others = serving.filter((worker) => worker !== not);
    return others.length > 0 ? others : serving;
  }

  protected isInService(worker: NodeId): boolean {
    return this.isAlive(worker) && this.health.get(worker)?.draining === false;
  }

  protected isAlive(worker: NodeId): boolean {
    return this.health.get(worker)?.alive === true;
  }

  /** Messages can be duplicated and late, so only an answer to an open request changes the count. */
  private onDone(worker: NodeId, assignment: Assignment): void {
    const open = this.open.get(assignment);
    if (open === undefined) {
      this.onUnexpectedAnswer(worker, assignment);
      return;
    }
    this.end(open, "done");
    this.answer(open.request, worker);
  }

  /** An answer to a request that is not open, or no longer. */
  protected onUnexpectedAnswer(_worker: NodeId, _assignment: Assignment): void {
    this.ctx.sometimes("answer that nobody waits for");
  }

  protected answer(request: Request<Op>, worker: NodeId): void {
    this.ctx.reply(request, worker);
    this.ctx.fact("answered", { request: request.id });
    this.ctx.count("balancer_requests_total", 1, { outcome: "answered" });
  }

  protected isOverdue({ untilMs }: Open): boolean {
    return this.ctx.elapsed() >= untilMs;
  }

  private retryElsewhere({ request, tries, worker }: Open): void {
    if (tries >= this.mostTries) return;
    this.ctx.sometimes("request tried again");
    this.assign(request, tries + 1, worker);
  }

  private end(open: Open, why: OverFact["why"]): void {
    const { assignment, worker } = open;
    this.open.delete(assignment);
    this.ctx.fact("over", { assignment, worker, why });
    this.countDown(worker);
  }

  // Counts

  private countUp(worker: NodeId): void {
    this.loads.set(worker, this.load(worker) + 1);
  }

  protected countDown(worker: NodeId): void {
    this.loads.set(worker, this.load(worker) - 1);
  }

  private load(worker: NodeId): number {
    return this.loads.get(worker) ?? 0;
  }

  private stateLoads(): void {
    const fact: LoadsFact = { atMs: this.ctx.elapsed(), open: Object.fromEntries(this.loads) };
    this.ctx.fact("loads", fact);
    for (const [worker, load] of this.loads) this.ctx.gauge("open requests", load, { worker });
  }

  // Health

  private check(): void {
    const nowMs = this.ctx.elapsed();
    const slept = nowMs - this.checkedMs > 2 * this.checkMs;
    this.checkedMs = nowMs;
    // After a pause the balancer has received nothing for a while, which says nothing about the workers.
    if (slept) for (const health of this.health.values()) if (health.alive) health.lastHeardMs = nowMs;
    const dead = [...this.health].filter(([, health]) => health.alive && this.isSilent(health, nowMs));
    for (const [worker, health] of dead) this.markDead(worker, health);
    // First mark all of them, so that no lost request is sent to another dead worker.
    for (const [worker] of dead) this.reassign(worker);
    const fact: CheckedFact = { noticedAfter: Math.floor(this.deadAfterMs / this.checkMs) + 2, slept };
    this.ctx.fact("checked", fact);
    this.ctx.broadcast({ type: "check", asked: { atMs: nowMs, boot: this.boot } }, this.ctx.nodes("worker"));
    this.ctx.setTimer("check", this.checkMs);
  }

  protected isSilent({ lastHeardMs }: Health, nowMs: Ms): boolean {
    return nowMs - lastHeardMs > this.deadAfterMs;
  }

  private markDead(worker: NodeId, health: Health): void {
    health.alive = false;
    this.ctx.fact("dead", { worker });
    this.ctx.sometimes("worker held for dead");
  }

  /** Answers can be duplicated and late: only one to the latest check counts, and only if that was sent recently. */
  private onAlive(worker: NodeId, { asked, boot, draining }: Alive): void {
    const health = this.health.get(worker);
    if (health === undefined || this.isStale(health, asked)) return;
    health.lastHeardMs = Math.max(health.lastHeardMs, asked.atMs);
    if (!health.alive) {
      health.alive = true;
      this.ctx.fact("alive", { worker });
    }
    if (draining !== health.draining) {
      health.draining = draining;
      this.ctx.fact(draining ? "draining" : "serving", { worker });
      if (draining) this.ctx.sometimes("worker drained");
    }
    const before = health.boot;
    health.boot = boot;
    if (before !== undefined && before !== boot) {
      this.ctx.sometimes("worker started again");
      this.reassign(worker);
    }
  }

  /** The clock restarts with the node, so a check by an earlier incarnation can appear to be in the future. */
  protected isStale({ lastHeardMs }: Health, { atMs, boot }: Asked): boolean {
    return boot !== this.boot || atMs < lastHeardMs || this.ctx.elapsed() - atMs > this.deadAfterMs;
  }

  /** Ends all open requests of this worker and sends them to others. */
  protected reassign(worker: NodeId): void {
    const reassign = [...this.open.values()].filter((open) => open.worker === worker);
    for (const open of reassign) this.end(open, "worker lost it");
    for (const open of reassign) this.retryElsewhere(open);
  }

  inspect(): unknown {
    return {
      loads: Object.fromEntries(this.loads),
      dead: [...this.health].filter(([, { alive }]) => !alive).map(([worker]) => worker),
      draining: [...this.health].filter(([, { draining }]) => draining).map(([worker]) => worker),
    };
  }
}
