/** The final reads and the final requests, by which clients show after the heal that the system works again. */

import type { Settled } from "../check/checkers/recording.ts";
import { finalRequestId, isFinalRequest } from "../check/final-requests.ts";
import type { NodeId } from "../protocol.ts";
import type { ClientOperation, Cluster } from "../sim/index.ts";
import type { GroupHealth } from "../sim/servers/health.ts";
import type { Op, RunSoFar } from "../workloads/workload.ts";
import { ComparedRound } from "./servers/each-server/compared-round.ts";
import type { RoundOptions } from "./servers/each-server/directed.ts";
import { type FrequentFailures, sample } from "./servers/each-server/sample.ts";
import { type Failures, retryPauseUs } from "./servers/retry-pauses.ts";
import { Streak, type StreakOptions } from "./servers/service-requests/streak.ts";
import { noteExpiry, waitLimitUs } from "./servers/short-wait.ts";
import type { Setup } from "./world.ts";

/** How long a client waits before it retries a final read that got a response. */
const rereadPauseUs = 50_000;
/** A damaged server may never catch up, so with one a final read is given up after this many retries. */
const maxRetriesWithDamage = 50;

/** The pause between retries once the settle time is over. Each failed write makes the history harder to check. */
export const latePauseUs = 5_000_000;

export interface FinalRequestOptions extends Pick<StreakOptions, "restartedByUs"> {
  /** Whether clients without a response go on after the settle time, for as long as a slow recovery may take. */
  readonly mayRecoverSlowly?: boolean | undefined;
  /** See `WorldOptions`. */
  readonly hasViolation?: (() => boolean) | undefined;
  /** Whether the system is an app or a program. */
  readonly isHosted: boolean;
  /** A round above all that the run has used. Default: 0. */
  readonly firstRound?: number;
  /** How many rounds the plan has used, which are added to that. See `Plan.finalRound`. */
  readonly plannedRounds?: number | undefined;
}

/** The result of `sendLate`. */
export interface LateRequests {
  readonly settled: Settled;
  readonly failures?: FrequentFailures | undefined;
}

interface SendOptions {
  readonly endUs: number;
  readonly lastsUntilEnd?: boolean;
  /** Default: the reads, and then the final requests. */
  readonly only?: "reads" | "requests";
}

/** How far one client has got. */
interface Progress {
  readonly client: NodeId;
  round: number;
  at: number;
  ops: readonly Op[];
  /** Time that does not count against the time to settle. */
  creditUs: number;
  /** When that time ends. */
  readonly endUs: number;
  /** The failures since its last success. */
  failures?: Failures | undefined;
  /** In an app that uses the server that it is given: the one for the next operation. */
  server?: NodeId;
}

export class FinalRequests {
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly options: FinalRequestOptions;
  private readonly settings: unknown;
  private readonly readsFirst: boolean;
  private readonly run: RunSoFar;
  private readonly finalReads = new Map<NodeId, readonly Op[] | undefined>();
  /** The lowest round that no client has used. Rounds make ids and written values unique. */
  private freshRound: number;
  /** Whether the final requests have outlasted the settle time. */
  isLate = false;

  constructor(setup: Setup, cluster: Cluster, options: FinalRequestOptions) {
    const { scenario } = setup;
    this.setup = setup;
    this.cluster = cluster;
    this.options = options;
    this.freshRound = options.firstRound ?? 0;
    this.settings = scenario.workload.settings;
    const chosen = (this.settings as { readonly "final-reads"?: boolean } | undefined)?.["final-reads"];
    this.readsFirst = chosen ?? true;
    this.run = { clients: scenario.clients.length, operations: cluster.operations.map(({ op }) => op as Op) };
  }

  /** Whether the clients have been seen to use the server that they are given, and there are several. */
  get canAskEachServer(): boolean {
    const { routes, stop } = this.cluster;
    // A streak already goes to each entry of a service.
    if (this.isService) return false;
    return routes.areUsed && routes.servers.length > 1 && stop === undefined;
  }

  /**
   * Each client sends its final requests one after the other, and sends one that failed again as a new operation, until all get a response or the
   * time is up at `endUs`.
   */
  send({ endUs, lastsUntilEnd = false, only }: SendOptions): Settled {
    if (this.isService) return this.sendStreak(endUs, lastsUntilEnd);
    const { cluster, freshRound: round } = this;
    const startUs = cluster.nowUs;
    const waiting = new Map<NodeId, Progress>();
    for (const client of this.setup.scenario.clients) {
      const ops = this.operationsOf(client, round, only);
      if (ops.length > 0) waiting.set(client, { client, round, at: 0, ops, creditUs: 0, endUs });
    }
    let tookUs = 0;
    cluster.handleReturns((operation) => {
      const progress = waiting.get(operation.client.id);
      if (progress === undefined || !isFinalRequest(operation)) return;
      this.advance(progress, operation, only);
      if (progress.at < progress.ops.length) return;
      waiting.delete(progress.client);
      tookUs = cluster.nowUs - startUs;
      if (waiting.size === 0 && !lastsUntilEnd) cluster.finish();
    });
    for (const progress of waiting.values()) this.offer(progress);
    if (waiting.size > 0 || lastsUntilEnd) cluster.runUntil(endUs);
    const creditUs = Math.max(0, ...[...waiting.values()].map((progress) => progress.creditUs + this.searchUs));
    if (creditUs > 0 && cluster.stop === undefined) cluster.runUntil(endUs + creditUs);
    if (waiting.size > 0 && this.extraTimeUs() > 0) {
      this.isLate = true;
      const fromUs = cluster.nowUs;
      cluster.runWhile(fromUs + this.extraTimeUs(), () => waiting.size > 0);
      if (cluster.nowUs >= fromUs + this.extraTimeUs()) noteExpiry(this.setup);
    }
    if (waiting.size === 0) return { tookUs, waitingClients: [] };
    return {
      fromUs: startUs,
      waitingClients: [...waiting.values()].map(({ client, at, ops }) => ({
        client,
        asking: this.setup.workload.describe(ops[at]!, undefined),
        sinceUs: cluster.operations.find(({ id }) => id === finalRequestId(client, round, 0))?.invokedAtUs,
      })),
    };
  }

  /** Like `send`, but reads from each server before a final request can overwrite a difference. That does not count against the time. */
  sendAfterReadingEachServer(endUs: number): Settled {
    const { setup, cluster } = this;
    const all = setup.scenario.clients.flatMap((client) => this.readsOf(client, 0)).filter(this.onlyReads);
    const reads = [...new Map(all.map((op) => [JSON.stringify(op), op])).values()];
    if (reads.length === 0) return this.send({ endUs });
    const read = this.send({ endUs, only: "reads" });
    if (read.tookUs === undefined || cluster.stop !== undefined) return read;
    const startUs = cluster.nowUs;
    // A server may catch up only with the next write, so none is blamed yet.
    this.runRound({ name: "read", nextOperations: () => reads, patienceUs: setup.scenario.settleUs });
    const fromUs = cluster.nowUs;
    const sent = this.send({
      endUs: Math.max(endUs - startUs, Math.floor(setup.scenario.settleUs / 2)) + fromUs,
      only: "requests",
    });
    return sent.tookUs === undefined ? sent : { ...sent, tookUs: read.tookUs + sent.tookUs };
  }

  /** Sends final requests to each server, once the system as a whole works. The reads come first, and show whether the last writes have reached it. */
  sendToEachServer(name = "each"): Settled {
    const { setup, cluster } = this;
    const { settleUs } = setup.scenario;
    const finalRequests = this.runRound({ name, nextOperations: () => this.nextRequests(), patienceUs: this.patienceUs() });
    const result = finalRequests.result();
    if (finalRequests.failingServers.length === 0 || cluster.stop !== undefined) return result;
    // Checkers expect a history to end with final requests that succeed, such as the drain of a queue.
    const fromUs = cluster.nowUs;
    const { waitingClients } = this.send({ endUs: fromUs + settleUs, only: "requests" });
    return result.waitingClients.length === 0 && waitingClients.length > 0 ? { waitingClients, fromUs } : result;
  }

  /** Sends final requests to the system and each server, and then counts how often the restarted servers fail. */
  sendLate(restarted: readonly NodeId[]): LateRequests {
    const { setup, cluster } = this;
    const firstOperation = cluster.operations.length;
    const sendToAny = (): Settled => {
      cluster.goOn();
      return this.send({ endUs: cluster.nowUs + setup.scenario.settleUs, only: "requests" });
    };
    let settled = sendToAny();
    if (settled.waitingClients.length === 0 && this.canAskEachServer) settled = this.sendToEachServer("late");
    if (settled.waitingClients.length > 0 || this.isService) return { settled };

    const client = setup.scenario.clients[0]!;
    const nextOperations = (): readonly Op[] => this.operationsOf(client, this.freshRound++, "requests");
    const asked = this.canAskEachServer ? cluster.routes.servers : [undefined];
    const own = asked.filter((server) => server !== undefined && restarted.includes(server));
    const firstSampled = cluster.operations.length;
    let failures: FrequentFailures | undefined;
    for (const server of own.length > 0 ? own : asked)
      failures ??= sample(cluster, { client, server, nextOperations, firstOperation });
    // Checkers expect a history to end with final requests that succeed.
    const hasFailed = cluster.operations.slice(firstSampled).some(({ outcome }) => outcome !== "ok");
    return { settled: hasFailed ? sendToAny() : settled, failures };
  }

  /** The servers that may be excused from these last reads: while others serve them, they fail them as a standby would. */
  findStandbys(reads: readonly Op[]): readonly NodeId[] {
    if (!this.canAskEachServer) return [];
    const { cluster } = this;
    const nextOperations = (replica: NodeId): readonly Op[] => [{ ...reads[0]!, replica }];
    const round = this.runRound({ name: "standby", nextOperations, patienceUs: this.patienceUs() });
    const { failingServers } = round;
    return round.result().waitingClients.length === 0 && failingServers.length < cluster.routes.servers.length
      ? failingServers
      : [];
  }

  /** How each server responds in a run without faults, once the system as a whole works. Undefined if there is only one, or it does not work. */
  describe(): GroupHealth | undefined {
    const { setup, cluster } = this;
    if (cluster.routes.servers.length < 2 || setup.workload.probes(this.settings, setup.scenario.clients[0]!, 0).length === 0)
      return undefined;
    if (this.send({ endUs: cluster.nowUs + setup.scenario.settleUs }).waitingClients.length > 0) return undefined;
    // No checker judges this run, so all servers can get the same keys and values. Shards then show that only one of them has a key.
    const operations = this.nextRequests();
    const finalRequests = new ComparedRound(setup, cluster, { name: "healthy", nextOperations: () => operations, patienceUs: 0 });
    finalRequests.run();
    return finalRequests.health;
  }

  /** How long clients go on after the settle time, in µs. */
  extraTimeUs(): number {
    const { mayRecoverSlowly, hasViolation } = this.options;
    if (mayRecoverSlowly !== true || hasViolation?.() === true) return 0;
    return waitLimitUs(this.setup, 0, this.cluster.earlierWaitUs);
  }

  private get isService(): boolean {
    return this.setup.scenario.services !== undefined;
  }

  private sendStreak(endUs: number, lastsUntilEnd: boolean): Settled {
    const { setup, cluster } = this;
    const { restartedByUs, firstRound } = this.options;
    // It takes a proxy and two servers to hide one. The late requests need no second look.
    const seeksRelapse =
      setup.scenario.services!.flatMap(({ nodes }) => nodes).length > 2 &&
      cluster.firstEffectsUs.size > 0 &&
      firstRound === undefined;
    const streak = new Streak(setup, cluster, { endUs, extraUs: this.extraTimeUs(), restartedByUs, seeksRelapse });
    const settled = streak.run();
    this.isLate = streak.isLate;
    if (lastsUntilEnd) cluster.runUntil(endUs);
    return settled;
  }

  /** How long a single server is retried before it is blamed, in µs. */
  private patienceUs(): number {
    return waitLimitUs(this.setup, this.setup.scenario.settleUs, this.cluster.earlierWaitUs);
  }

  private runRound(options: RoundOptions): ComparedRound {
    const { hasViolation } = this.options;
    const round = new ComparedRound(this.setup, this.cluster, { ...options, hasViolation });
    const startUs = this.cluster.nowUs;
    round.run();
    if (this.cluster.nowUs - startUs >= this.patienceUs()) noteExpiry(this.setup);
    return round;
  }

  /** The reads and the final requests for one server. */
  private nextRequests(): readonly Op[] {
    const client = this.setup.scenario.clients[0]!;
    const round = this.freshRound++;
    return [...this.readsOf(client, round).filter(this.onlyReads), ...this.operationsOf(client, round, "requests")];
  }

  private readonly onlyReads = (op: Op): boolean => this.setup.workload.model?.readOnly?.(op) === true;

  private finalReadsOf(client: NodeId): readonly Op[] | undefined {
    const { scenario, workload } = this.setup;
    if (this.readsFirst && !this.finalReads.has(client))
      this.finalReads.set(client, workload.finalReads?.(this.settings, scenario.clients.indexOf(client), this.run));
    return this.finalReads.get(client);
  }

  /** The reads before the final requests. A write would hide what was lost, or at least lengthen its story. */
  private readsOf(client: NodeId, round: number): readonly Op[] {
    if (!this.readsFirst) return [];
    const finalRequests = this.requestsOf(client, round);
    return (
      this.finalReadsOf(client) ?? (finalRequests.slice(0, 1).every(this.onlyReads) ? [] : finalRequests.filter(this.onlyReads))
    );
  }

  private operationsOf(client: NodeId, round: number, only: SendOptions["only"]): readonly Op[] {
    const reads = only === "requests" ? [] : this.readsOf(client, round);
    return only === "reads" ? reads : [...reads, ...this.requestsOf(client, round)];
  }

  private requestsOf(client: NodeId, round: number): readonly Op[] {
    return this.setup.workload.probes(this.settings, client, round + (this.options.plannedRounds ?? 0));
  }

  private offer({ client, round, at, ops, server }: Progress, afterUs = 0): void {
    const { cluster } = this;
    const id = finalRequestId(client, round, at);
    this.freshRound = Math.max(this.freshRound, round + 1);
    if (server !== undefined) cluster.routes.direct(id, server);
    cluster.offer(cluster.nowUs + afterUs, client, id, ops[at]);
  }

  /** Sends what follows an operation that has ended. */
  private advance(progress: Progress, operation: ClientOperation, only: SendOptions["only"]): void {
    // A damaged server may refuse, but what it does return is judged. So it is asked until the first failure.
    if (operation.outcome !== "ok") this.cluster.avoidDamagedServers();
    else progress.failures = undefined;
    if (this.canAskEachServer) this.chooseServer(progress, operation);
    if (operation.outcome !== "ok") {
      progress.ops = this.operationsOf(progress.client, ++progress.round, only);
      this.offer(progress, this.isLate ? latePauseUs : this.backOff(progress, operation));
    } else if (only !== "requests" && this.isRetriedRead(progress, operation)) {
      progress.round++;
      this.offer(progress, rereadPauseUs);
    } else {
      if (this.isForStory(progress)) progress.creditUs += this.cluster.nowUs - operation.invokedAtUs;
      if (++progress.at < progress.ops.length) this.offer(progress);
    }
  }

  /** Counts a failure, and returns the pause before its retry in µs. */
  private backOff(progress: Progress, { invokedAtUs }: ClientOperation): number {
    if (this.setup.protocol.world?.hasCompleteServers !== true) return 0;
    const { nowUs } = this.cluster;
    progress.failures ??= { count: 0, sinceUs: nowUs };
    progress.failures.count++;
    return retryPauseUs("final request", progress.failures, { invokedAtUs, nowUs, deadlineUs: progress.endUs });
  }

  /** A client stays with a server that works, and otherwise tries the next. */
  private chooseServer(progress: Progress, operation: ClientOperation): void {
    const { routes } = this.cluster;
    const server = routes.of(operation)?.server;
    if (server === undefined) return;
    progress.server = server;
    if (operation.outcome === "ok") return;
    const { servers } = routes;
    progress.server = servers[(servers.indexOf(server) + 1) % servers.length]!;
  }

  private isRetriedRead({ client, round, at }: Progress, { op, output }: ClientOperation): boolean {
    if (this.cluster.damagedServers.size > 0 && round >= maxRetriesWithDamage) return false;
    return this.setup.workload.retriesFinalRead?.(op as Op, output) === true && at < (this.finalReadsOf(client)?.length ?? 0);
  }

  /** Whether the current operation is a read that was only added for the story. */
  private isForStory({ ops, at }: Progress): boolean {
    if (!this.readsFirst || at >= ops.findIndex((op) => !this.onlyReads(op))) return false;
    // The first response also waits for the recovery, which does count.
    return this.setup.workload.finalReads === undefined || (!this.options.isHosted && at > 0);
  }

  /** The time to find the only server that responds. It may take two tries of each, since a fault may have broken the connections. */
  private get searchUs(): number {
    if (!this.canAskEachServer) return 0;
    return 2 * this.cluster.routes.servers.length * Math.ceil(this.setup.scenario.policy.timeoutMs * 1_000);
  }
}
