/** A `DisruptionRun` holds the state of one run of the standard disruptions, and the steps that they share. */

import type { RequestCounts, Resumption } from "../../../../check/servers/disruptions.ts";
import type { Params } from "../../../../faults/fault.ts";
import type { NodeId } from "../../../../protocol.ts";
import { isReplicating } from "../../../../sim/servers/roles.ts";
import { isMaintenance } from "../../../../workloads/servers/maintenance.ts";
import type { PlannedOperation } from "../../../../workloads/workload.ts";
import type { DisruptionPlan, ReactivePlan } from "../../../../worlds/scenario.ts";
import { successStreakOf } from "../../../../worlds/servers/services.ts";
import type { Stage } from "../../../../worlds/servers/stage.ts";
import { currentStores, primariesOf } from "../primaries.ts";
import { type ClientFacts, Requests } from "../requests.ts";
import { SilenceWatch } from "../services/silence-watch.ts";
import { cutAt, type Interruption, lengthAfterFaults, longestInterruption, type Write, withoutLatency } from "./interruptions.ts";
import { Load } from "./load.ts";

/** With a shard that fails a third of the writes, so many seldom succeed in a row. */
const usualStreak = 8;
/** A late failure may break a streak, and response times vary. */
const streaksPerRecovery = 3;
/** A write that waits no longer than this was not interrupted, in µs. */
const minInterruptionUs = 250_000;
/** Without roles, nothing shows that a server has caught up. It gets at least this long, in µs. */
const minCatchUpUs = 5_000_000;

export class DisruptionRun {
  readonly stage: Stage;
  readonly plan: ReactivePlan;
  readonly list: DisruptionPlan;
  readonly requests: Requests;
  readonly load: Load;
  readonly silenceWatch: SilenceWatch | undefined;
  /** These values of a round trip were missing at the end of a row. */
  readonly overdueJobs = new Set<number>();
  /** These servers listened before the first disruption. Jobs that have finished are not among them. */
  running: readonly NodeId[] = [];
  /** A disruption has taken this server away for good. */
  keptDown: NodeId | undefined;
  private readonly beginsAtUs: number;
  private slowestWriteUs = 0;
  private readonly endedFaults: Interruption[] = [];

  constructor(stage: Stage, plan: ReactivePlan, facts: ClientFacts, operations: readonly PlannedOperation[]) {
    this.stage = stage;
    this.plan = plan;
    this.list = plan.disruptions!;
    // The operations are planned for time 0, and have been postponed until the end of the start.
    this.beginsAtUs = (operations[0]?.atUs ?? 0) + this.list.beginsAtUs;
    this.requests = new Requests(stage, facts, operations, plan.proxies, plan.stores);
    const { leader, list } = this;
    // One client uses the leader itself, and so still reaches it when it is cut off.
    const entries = list.entries.toSorted((a, b) => Number(b === leader) - Number(a === leader));
    const serviceRequests = list.services && operations.flatMap(({ op }) => (isMaintenance(op) ? [] : op));
    this.load = new Load(stage, this.requests, { entries, timeoutUs: list.timeoutUs, clients: facts.clients, serviceRequests });
    if (list.services) this.load.streak = successStreakOf(list.services);
    if (list.services && list.traffic)
      this.silenceWatch = new SilenceWatch(stage, list.allServices ?? list.services, list.traffic.regular);
  }

  /** Faults may strike these servers, which include the proxies. */
  get members(): NodeId[] {
    return [...this.plan.servers, ...this.plan.proxies].filter((node) => this.stage.standingOf(node) === "member");
  }

  /** These servers have a copy of the test's data. Faults may have to spare some of them. */
  get stores(): NodeId[] {
    return currentStores(this.stage.roles, this.plan.stores).filter((node) => this.stage.standingOf(node) === "member");
  }

  /** These servers report being a primary of the test's data. */
  get primaries(): NodeId[] {
    return primariesOf(this.stage.roles, this.plan.stores).filter((node) => this.stores.includes(node));
  }

  /** Returns the servers that report following any primary, or the given one. */
  replicasOf(primary?: NodeId): NodeId[] {
    return this.stores.filter((node) => {
      const { role, follows = primary } = this.stage.roles?.of(node) ?? {};
      return role === "replica" && (primary ?? follows) === follows;
    });
  }

  /** Of several primaries, one with replicas is preferred. Without roles, it is the server that writes depend on most. */
  get leader(): NodeId | undefined {
    const { members, requests, plan } = this;
    const primaries = this.primaries.filter((node) => members.includes(node));
    if (this.list.leaders === "asked") return primaries.find((node) => this.replicasOf(node).length > 0) ?? primaries[0];
    return [requests.leader, plan.leader, ...members].find((node) => node !== undefined && members.includes(node));
  }

  /** Returns whether the server listens. A pod must also pass its probes, since its traffic depends on them. */
  isReady(node: NodeId): boolean {
    const { orchestrator } = this.stage;
    return this.stage.isReady(node) && (orchestrator?.controllers === undefined || orchestrator.isReady(node));
  }

  /** Returns whether the scenario tolerates this fault at this server, and no exclusion spares it. */
  allows(word: string, node: NodeId): boolean {
    const item = this.plan.items[word];
    return item?.nodes.includes(node) === true && this.stage.permits({ id: item.id, fault: word, params: { nodes: [node] } });
  }

  /** Returns whether no exclusion keeps this fault from any of its servers. */
  permits(word: string, params: Params): boolean {
    return this.stage.permits({ id: this.idOf(word), fault: word, params });
  }

  begin(word: string, params: Params): () => void {
    const { stage } = this;
    const fromUs = stage.nowUs;
    const end = stage.begin({ id: this.idOf(word), fault: word, params });
    return () => {
      end();
      this.endedFaults.push({ fromUs, toUs: stage.nowUs });
    };
  }

  /** Counts the time from `fromUs` until now as one fault, since seedquake has kept a server from working between its faults too. */
  joinFaultsSince(fromUs: number): void {
    this.endedFaults.push({ fromUs, toUs: this.stage.nowUs });
  }

  /** Returns the time until which an outage that begins now may last, if it is meant to last `forUs`. */
  endOfOutage(forUs: number): number {
    // Each action takes a microsecond or two.
    return this.stage.nowUs + Math.min(forUs, (this.plan.longestOutageUs ?? Number.POSITIVE_INFINITY) - 1_000);
  }

  /** Writes until the cluster is whole, and learns how writes fare without faults. Returns false if they do not succeed. */
  warmUp(): boolean {
    const { load, stage, list } = this;
    if (this.beginsAtUs > stage.nowUs) stage.wait(this.beginsAtUs - stage.nowUs);
    if (list.services) this.allowForLatency();
    const untilUs = stage.nowUs + list.recoveryUs;
    if (!load.writeUntil(() => load.worksSince(0), untilUs)) return false;
    const fromUs = stage.nowUs;
    load.writeUntil(() => load.writesSince(fromUs).length >= usualStreak, untilUs);
    const writes = load.writesSince(fromUs);
    // Where some writes fail without any fault, a single success has to do.
    if (writes.every(({ isOk }) => isOk)) load.streak = Math.max(load.streak, usualStreak);
    this.slowestWriteUs = Math.max(0, ...writes.map(({ sentUs, endedUs }) => endedUs - sentUs));
    if (list.services) load.learnLatency(fromUs);
    this.running = this.members.filter((node) => stage.isReady(node));
    return this.isWhole(fromUs) || this.awaitRecovery();
  }

  /** Times the first requests, and extends the wait for a recovery by what its streaks take. */
  private allowForLatency(): void {
    const { load, stage, list } = this;
    load.writeUntil(() => load.writesSince(0).length >= usualStreak, stage.nowUs + usualStreak * list.timeoutUs);
    load.learnLatency(0);
    Object.assign(list, { recoveryUs: list.recoveryUs + streaksPerRecovery * load.streakDelayUs });
  }

  /** Writes until the servers listen, replicate and take writes as they did before. Returns whether they do. */
  awaitRecovery(): boolean {
    const { load, stage, list, plan } = this;
    const fromUs = stage.nowUs;
    const untilUs = fromUs + list.recoveryUs;
    if (!load.writeUntil(() => this.isWhole(fromUs), untilUs)) return false;
    const wholeUs = stage.nowUs;
    const hasCopies = list.services === undefined && list.leaders !== "asked" && this.running.length > 1;
    const caughtUpUs = wholeUs + (hasCopies ? Math.max(minCatchUpUs, plan.failoverUs) : 0);
    return load.writeUntil(() => stage.nowUs >= caughtUpUs && load.worksSince(wholeUs) && this.isWhole(fromUs), untilUs);
  }

  /**
   * Writes slowly for this long, in µs, so that an outage which follows a recovery counts. Such an
   * outage is measured to its end at the usual pace. Returns whether the cluster has recovered.
   */
  rest(forUs: number): boolean {
    const { load, stage, list } = this;
    const endUs = stage.nowUs + forUs;
    while (stage.nowUs < endUs) {
      load.writeSlowly(endUs);
      const fromUs = stage.nowUs;
      const isWell = (): boolean => load.worksSince(fromUs) && this.isWhole(0);
      if (load.writeUntil(isWell, fromUs + list.recoveryUs)) continue;
      // A workload with few writes only shortens the rest.
      return load.isExhausted && load.worksSince(0);
    }
    return true;
  }

  /** Waits for the open requests to a service. If one fails, the rest goes on. Returns whether the requests succeed. */
  awaitOpenRequests(): boolean {
    const { load, stage, list } = this;
    if (list.services === undefined) return true;
    const untilUs = stage.nowUs + list.recoveryUs;
    do {
      load.finish([]);
      if (load.worksSince(0)) return true;
    } while (stage.nowUs < untilUs && this.rest(1));
    return false;
  }

  /** Writes a little longer after the wait for recovery has timed out, since one late failure need not mean that writes have stopped. */
  confirmFailure(): void {
    const { load, stage, list } = this;
    const latest = load.writesSince(0).slice(-2 * load.streak);
    const forUs = Math.min(load.streak, usualStreak) * list.timeoutUs + load.streakDelayUs;
    if (latest.some(({ isOk }) => isOk)) load.writeUntil(() => load.worksSince(0), stage.nowUs + forUs);
  }

  /** Returns how the writes since this time have fared. At `outageEndUs`, seedquake stopped waiting for another server to take over. */
  resumptionSince(fromUs: number, outageEndUs = Number.POSITIVE_INFINITY, isUnreplaced = false): Resumption {
    const { load, stage } = this;
    const writes = load.writesSince(fromUs);
    const longest = this.longestSince(fromUs);
    if (longest === undefined || longest.toUs === Number.POSITIVE_INFINITY)
      return { kind: "never", waitedUs: stage.nowUs - (longest?.fromUs ?? fromUs) };
    const afterUs = longest.toUs - longest.fromUs;
    const isUsual = afterUs <= this.usualUs;
    if (isUsual && (load.streak === 1 || writes.every(({ isOk }) => isOk))) return { kind: "uninterrupted" };
    // A server that returns may cause an interruption of its own, such as an election, which hardly overlaps its outage.
    const minOverlapUs = isUnreplaced ? 0 : Math.min(this.list.timeoutUs, (outageEndUs - fromUs) / 2);
    const hasWaited = outageEndUs - longest.fromUs >= minOverlapUs;
    if (hasWaited && longest.toUs > outageEndUs) return { kind: "returned", afterUs, outageUs: outageEndUs - fromUs };
    return { kind: "resumed", afterUs };
  }

  /** Returns the longest interruption since this time, counted from the end of its faults, in µs. One that has not ended counts until now. */
  afterFaultsSince(sinceUs: number): number {
    const { nowUs } = this.stage;
    // A service that gets around a fault before its end must not fare worse than one that waits for it.
    const faultsOf = ({ toUs }: Interruption): Interruption[] =>
      this.list.services ? cutAt(toUs, this.endedFaults) : this.endedFaults;
    const lengthOf = (one: Interruption): number => lengthAfterFaults(one, faultsOf(one));
    const { fromUs = sinceUs, toUs = nowUs } = this.longestSince(sinceUs, lengthOf) ?? {};
    return lengthOf({ fromUs, toUs: Math.min(toUs, nowUs) });
  }

  /** Counts the requests since this time, in µs. */
  countRequests(sinceUs: number, othersShouldServe: boolean): RequestCounts {
    const sent = this.load.writesSince(sinceUs);
    const failed = sent.filter(({ isOk }) => !isOk);
    const counts = { sent: sent.length, failed: failed.length };
    if (othersShouldServe) return counts;
    const overlapsFault = ({ sentUs, endedUs }: Write): boolean =>
      this.endedFaults.some(({ fromUs, toUs }) => sentUs < toUs && endedUs > fromUs);
    return { ...counts, failedAfterFault: failed.filter((one) => !overlapsFault(one)).length };
  }

  private get usualUs(): number {
    return Math.max(minInterruptionUs, 2 * this.slowestWriteUs - this.load.latencyUs);
  }

  /** Returns the longest interruption of the writes since this time, in µs. */
  longestSince(fromUs: number, lengthOf?: (one: Interruption) => number): Interruption | undefined {
    const { load, plan } = this;
    const fault = this.endedFaults.find((one) => one.fromUs >= fromUs);
    const writes = load.writesSince(fromUs).map((write) => withoutLatency(write, load.latencyUs, fault?.fromUs));
    return longestInterruption(writes, load.streak, plan.hasShards ? this.usualUs : undefined, lengthOf);
  }

  /** Only what the servers have said since this time counts. */
  private isWhole(sinceUs: number): boolean {
    const { stage, members } = this;
    if (!this.running.every((node) => !members.includes(node) || this.isReady(node))) return false;
    const polled = stage.roles?.polled.filter((node) => stage.standingOf(node) === "member") ?? [];
    return stage.roles === undefined || isReplicating(stage.roles, polled, sinceUs);
  }

  private idOf(word: string): string {
    return this.plan.items[word]?.id ?? { gone: "failover-gone", reboot: "reboot" }[word] ?? `host-failure-${word}`;
  }
}
