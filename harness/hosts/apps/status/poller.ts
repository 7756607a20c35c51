/** Polls the servers for their roles: often while something happens, and seldom while the cluster is quiet. */

import type { NodeId } from "../../../protocol.ts";
import type { HealthyStatuses, KnownRole, RoleChange, RoleLog, Roles, ServerStatus } from "../../../sim/servers/roles.ts";
import type { AskStatus } from "./ask.ts";

/** The time between two requests to a server is this share of the time since the last change, within these limits. In µs. */
const interval = { share: 1 / 8, minUs: 250_000, maxUs: 4_000_000 } as const;
/** Replicas are polled at the shortest interval for at most this long after their primary went down, in µs. */
const maxFailoverUs = 90_000_000;

/** What a poller needs of its run. It must not depend on a search that directs the run, or the plan would not repeat it. */
export interface PolledRun {
  nowUs(): number;
  /** Changes whenever a fault begins to have an effect, a server stops or starts, or the faults end. */
  state(): string;
  isGone(node: NodeId): boolean;
  /** Whether this server is down and may return, in a scenario that claims `failover`. */
  mayReturn(node: NodeId): boolean;
  sleep(us: number): Promise<void>;
}

export class RolePoller implements Roles {
  readonly healthy: HealthyStatuses;
  readonly initial: Record<NodeId, ServerStatus> = {};
  readonly polled: readonly NodeId[];
  private readonly run: PolledRun;
  private readonly known = new Map<NodeId, KnownRole>();
  private readonly changes: RoleChange[] = [];
  /** The servers with an open request. */
  private readonly asked = new Set<NodeId>();
  private state = "";
  private changedUs = 0;
  private isStopped = false;

  constructor(healthy: HealthyStatuses, run: PolledRun) {
    this.healthy = healthy;
    this.run = run;
    const servers = Object.keys(healthy).filter((server) => !["proxy", "peer"].includes(healthy[server]!.role));
    this.polled = servers.length > 1 ? servers : [];
  }

  get log(): RoleLog {
    return { initial: this.initial, changes: this.changes };
  }

  of(node: NodeId): KnownRole | undefined {
    return this.known.get(node);
  }

  /** Asks every server once, for all that it can say. */
  async askAll(ask: AskStatus): Promise<void> {
    const statuses = await Promise.all(Object.keys(this.healthy).map((server) => this.askOne(ask, server, true)));
    for (const [i, server] of Object.keys(this.healthy).entries())
      if (statuses[i] !== undefined) this.initial[server] = statuses[i];
  }

  /** Goes on until `stop`. A server that does not respond delays no other. */
  async poll(ask: AskStatus): Promise<void> {
    const { run } = this;
    while (!this.isStopped && this.polled.length > 0) {
      if (run.state() !== this.state) this.hurry();
      const quietUs = run.nowUs() - this.changedUs;
      const dueUs = run.nowUs() - Math.min(interval.maxUs, quietUs * interval.share);
      const awaitsPromotion = this.awaitsPromotion();
      for (const server of this.polled) {
        const { role, askedUs } = this.known.get(server)!;
        const isCandidate = awaitsPromotion && (role === "replica" || role === "detached");
        if (this.asked.has(server) || (askedUs > dueUs && !isCandidate)) continue;
        if (run.isGone(server)) this.note(server, undefined, run.nowUs());
        else void this.askOne(ask, server, false);
      }
      await run.sleep(interval.minUs);
    }
  }

  /** Returns to the shortest interval. */
  hurry(): void {
    this.state = this.run.state();
    this.changedUs = this.run.nowUs();
  }

  stop(): void {
    this.isStopped = true;
  }

  /** A standard disruption restarts a primary at the moment of a promotion, so that must be seen at once. */
  private awaitsPromotion(): boolean {
    const all = [...this.known.values()];
    const down = all.find(({ node, role, lastRole }) => (role ?? lastRole) === "primary" && this.run.mayReturn(node));
    if (down === undefined) return false;
    // Its last request may have yet to time out.
    if (down.role !== undefined) return true;
    const usual = Object.values(this.healthy).filter(({ role }) => role === "primary");
    const primaries = all.filter(({ role }) => role === "primary");
    return primaries.length < usual.length && this.run.nowUs() - down.atUs < maxFailoverUs;
  }

  private async askOne(ask: AskStatus, server: NodeId, needsDetails: boolean): Promise<ServerStatus | undefined> {
    const askedUs = this.run.nowUs();
    this.asked.add(server);
    const status = await ask({ server, port: this.healthy[server]!.port, needsDetails });
    this.asked.delete(server);
    this.note(server, status, askedUs);
    return status;
  }

  private note(node: NodeId, status: ServerStatus | undefined, askedUs: number): void {
    const { role, follows } = status ?? {};
    const before = this.known.get(node);
    if (before !== undefined && before.role === role && before.follows === follows) {
      this.known.set(node, { ...before, askedUs });
      return;
    }
    const change = { atUs: this.run.nowUs(), node, role, ...(follows !== undefined && { follows }) };
    this.changes.push(change);
    this.known.set(node, { ...change, askedUs, ...(role === undefined && { lastRole: before?.role }) });
    this.changedUs = change.atUs;
  }
}
