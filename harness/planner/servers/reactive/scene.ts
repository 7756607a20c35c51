/** The state of a reactive run, and the steps from which its moves are made. */

import type { Params } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import type { ReactivePlan } from "../../../worlds/scenario.ts";
import type { Stage } from "../../../worlds/servers/stage.ts";
import type { Chance } from "../../common/chance.ts";
import type { RequestKind, Requests } from "./requests.ts";
import { longestStopOf } from "./stops.ts";
import type { Round } from "./traffic.ts";

/** Where a move interrupts the cluster: at the `nth` round of the first server that gets so far, or else of the second. */
export interface Depth {
  readonly nth: number;
  readonly isOfSecond: boolean;
}

/** The cluster gets this many failover times to serve again. */
const patience = 3;
/** How many requests look for a working server in each failover time. */
const pollsPerFailover = 4;

export class Scene {
  readonly stage: Stage;
  readonly plan: ReactivePlan;
  readonly requests: Requests;
  readonly chance: Chance;
  /** The servers that the current outage keeps from the others, and those that the last one did. */
  out: readonly NodeId[] = [];
  returned: readonly NodeId[] = [];
  /** The round at which the last move has interrupted the cluster. */
  interrupted: Round | undefined;
  /** Set in a run that repeats one move: the depth of a third of its interruptions. Its targets vary less too. */
  habit: Depth | undefined;
  /** How long the others need to serve again without their leader, in µs: the median of the dry run and of this run. */
  failoverUs: number;
  /** Whether an outage may take out a whole minority. Where that once leaves no service, as with shards, the others have one server. */
  takesOutSeveral = false;
  /** How often another server has taken over from a leader that was out. */
  failovers = 0;
  /** The servers that may believe that they lead. */
  private suspects: readonly (NodeId | undefined)[] = [];
  private readonly failoversUs: number[];
  private readonly ends: (() => void)[] = [];
  private outSinceUs = 0;
  /** Before this time, no request goes to a server for its unusual message. */
  private nextPounceUs = 0;

  constructor(stage: Stage, plan: ReactivePlan, requests: Requests, chance: Chance) {
    this.stage = stage;
    this.plan = plan;
    this.requests = requests;
    this.chance = chance;
    this.failoverUs = plan.failoverUs;
    this.failoversUs = [plan.failoverUs];
    requests.traffic.pauseUs = plan.roundTripUs;
    requests.traffic.unusualUs = 0.7 * plan.failoverUs;
  }

  /** The servers that may get faults now. One whose change is still open may even lead. */
  get members(): NodeId[] {
    return this.plan.servers.filter((node) => !["spare", "removed"].includes(this.stage.standingOf(node)));
  }

  get others(): NodeId[] {
    return this.members.filter((node) => !this.out.includes(node));
  }

  /** A random time up to so many failovers, in µs. */
  upTo(failovers: number): number {
    return this.chance.between(1, Math.ceil(failovers * this.failoverUs));
  }

  // Faults

  /** Whether the scenario tolerates this fault, at this server if one is given. */
  allows(word: string, node?: NodeId): boolean {
    const item = this.plan.items[word];
    return item !== undefined && (node === undefined || item.nodes.includes(node));
  }

  /** Begins a fault that the scenario tolerates. */
  begin(word: string, params: Params, forUs?: number): () => void {
    return this.stage.begin({ id: this.plan.items[word]!.id, fault: word, params, ...(forUs !== undefined && { forUs }) });
  }

  /** Calls `end` when the current outage ends. */
  untilEnd(end: () => void): void {
    this.ends.push(end);
  }

  endOutage(): void {
    for (const end of this.ends.splice(0)) end();
    if (this.out.length > 0) this.returned = this.out;
    this.setOut([]);
  }

  /** Notes that these servers are about to be out. */
  setOut(nodes: readonly NodeId[]): void {
    const { traffic, leader } = this.requests;
    if (nodes.length > 0) this.suspects = [leader, traffic.reaction[0]?.from];
    if (this.out.length === 0) this.outSinceUs = this.stage.nowUs;
    this.out = nodes;
    traffic.ignored = nodes;
    if (nodes.length > 0) traffic.reset();
  }

  /** Mostly the server that has just done something, or else the leader. */
  chooseTarget(): NodeId {
    const { chance, interrupted, members } = this;
    const percent = this.habit === undefined ? 67 : 95;
    const active = interrupted && (chance.odds(percent) ? interrupted.from : interrupted.to);
    const likely = active ?? this.requests.leader;
    if (likely !== undefined && members.includes(likely) && chance.odds(percent)) return likely;
    const fresh = members.filter((node) => !this.returned.includes(node));
    return chance.pick(fresh.length > 0 ? fresh : members);
  }

  // Time

  /** Like `wait` of Stage, but no outage lasts longer than the scenario allows. */
  wait(forUs: number, isOver?: () => boolean): void {
    const { longestOutageUs = Number.POSITIVE_INFINITY } = this.plan;
    // Each action takes a microsecond or two.
    const leftUs = this.out.length === 0 ? forUs : this.outSinceUs + longestOutageUs - 1_000 - this.stage.nowUs;
    this.stage.wait(Math.min(forUs, leftUs), isOver);
    if (leftUs < forUs && isOver?.() !== true) this.endOutage();
  }

  /** Waits until these servers are ready, for as long as that may take, or `maxUs`. A container may still be shutting down. */
  awaitStart(nodes: readonly NodeId[], maxUs = Number.POSITIVE_INFINITY): void {
    const { stage, plan } = this;
    const fromUs = stage.nowUs;
    const stopUs = plan.containers === undefined ? 0 : longestStopOf(plan, nodes);
    const limitUs = Math.min(maxUs, stopUs + plan.startUs + this.failoverUs);
    while (!nodes.every((node) => stage.isReady(node)) && stage.nowUs - fromUs < limitUs)
      this.wait(Math.max(plan.roundTripUs / 2, (stage.nowUs - fromUs) / 8));
  }

  // Requests

  ask(server: NodeId | undefined, kind: RequestKind): void {
    if (server !== undefined && this.stage.isUp(server)) this.requests.send(server, kind);
  }

  /** Sends requests, and waits for their responses for as long as those usually take. */
  askAndWait(server: NodeId, kind: RequestKind, count = 1): void {
    const before = this.requests.openAt(server);
    for (let i = 0; i < count; i++) this.ask(server, kind);
    this.wait(4 * this.plan.roundTripUs, () => this.requests.openAt(server) <= before);
  }

  /** A server that has just led may believe that it still does. Others are asked only if they have been seen to forward. */
  isWorthAsking(server: NodeId | undefined): boolean {
    return this.requests.forwards > 2 || (server !== undefined && this.suspects.includes(server)) || this.chance.odds(10);
  }

  /** Sends writes until one succeeds, and returns its server. Undefined if time is up, or the reaction has reached `depth`. */
  awaitService(depth?: Depth): NodeId | undefined {
    const { stage, requests } = this;
    const { traffic } = requests;
    const fromUs = stage.nowUs;
    const untilUs = fromUs + patience * this.failoverUs;
    const oldLeader = this.out.find((node) => node === requests.leader);
    const served = (): NodeId | undefined => {
      const { write } = requests.successes;
      return write !== undefined && write.sentUs >= fromUs ? write.server : undefined;
    };
    // Requests would only pile up before the others have missed their leader.
    let pollUs = fromUs + (oldLeader === undefined ? 0 : this.failoverUs);
    let seen = traffic.roundCount;
    // An election may take many rounds, so each poll that comes too early doubles the time from a round to the next poll.
    let backoffUs = 3 * this.plan.roundTripUs;
    this.interrupted = undefined;
    while (served() === undefined && stage.nowUs < untilUs) {
      this.interrupted = depth && roundAt(traffic.reaction, depth);
      if (this.interrupted !== undefined) return undefined;
      const hasReacted = traffic.roundCount > seen;
      seen = traffic.roundCount;
      if (hasReacted && this.onReaction()) pollUs = Math.min(pollUs, stage.nowUs + backoffUs);
      if (!hasReacted && stage.nowUs >= pollUs) {
        this.poll();
        pollUs = stage.nowUs + this.failoverUs / pollsPerFailover;
        backoffUs *= 2;
      }
      this.wait(Math.min(pollUs, untilUs) - stage.nowUs, () => served() !== undefined || traffic.roundCount > seen);
    }
    if (served() === undefined && this.out.length > 1) this.takesOutSeveral = false;
    if (served() !== undefined && oldLeader !== undefined && requests.leader !== oldLeader) this.learn(stage.nowUs - fromUs);
    return served();
  }

  /** A server that has begun something unusual may be the next leader. Returns false if there have been too many. */
  private onReaction(): boolean {
    const { requests, chance } = this;
    const sender = requests.traffic.reaction.at(-1)?.from;
    const isDue = this.stage.nowUs >= this.nextPounceUs;
    if (sender !== undefined && isDue && requests.openAt(sender) === 0 && chance.odds(50)) {
      this.ask(sender, chance.odds(40) ? "read" : "write");
      // Where nearly every message has a length of its own, all traffic looks like a reaction.
      this.nextPounceUs =
        Math.max(this.nextPounceUs, this.stage.nowUs - this.failoverUs / 2) + this.failoverUs / pollsPerFailover;
    }
    return isDue;
  }

  private poll(): void {
    const { requests, chance } = this;
    const idle = this.others.filter((server) => requests.openAt(server) === 0);
    const likely = requests.traffic.reaction[0]?.from ?? requests.leader;
    if (idle.length > 0)
      this.ask(likely !== undefined && idle.includes(likely) && chance.odds(70) ? likely : chance.pick(idle), "write");
  }

  private learn(us: number): void {
    this.failovers++;
    this.failoversUs.push(us);
    this.failoversUs.sort((a, b) => a - b);
    this.failoverUs = Math.max(this.plan.roundTripUs, this.failoversUs[this.failoversUs.length >> 1]!);
    this.requests.traffic.unusualUs = 0.7 * this.failoverUs;
  }
}

function roundAt(reaction: readonly Round[], { nth, isOfSecond }: Depth): Round | undefined {
  return reaction.filter((round) => round.nth === nth)[isOfSecond ? 1 : 0];
}
