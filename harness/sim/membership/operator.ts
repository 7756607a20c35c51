/** The operator: requests membership changes, retries them, and keeps the roster that faults, clients and final checks follow. */

import type { MembershipChange, NodeId, Request, Tolerance } from "../../protocol.ts";
import type { NodeResponse } from "../contract/client-context.ts";
import { type CurrentRoots, randomForFault } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import type { FaultId } from "../model/fault-target.ts";
import {
  type ChangeCounts,
  type ChangeOrder,
  type MembershipTarget,
  type Occasion,
  operatorName,
  type RosterView,
  type Standing,
} from "../model/membership.ts";
import type { Membership } from "../node/membership.ts";
import type { Order, SimNode } from "../node/node.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import type { Monitors } from "../trace/monitors.ts";
import type { MembershipLimits } from "./limits.ts";
import { Roster } from "./roster.ts";

/** After a refusal the operator waits this long and retries, in microseconds. A new leader often refuses only for a moment. */
const backoffsUs = [2_000, 8_000, 30_000, 100_000];
/** How many redirects in a row are followed immediately. */
const maxHops = 3;
/** One in this many first requests goes to a random member instead of the leader. */
const randomMemberEvery = 4;
/** A change that waits for another change begins up to this long after the other change, in microseconds. */
const maxOverlapDelayUs = 20_000;

/** One change, which may take several requests. */
interface Change {
  readonly by: FaultId;
  readonly op: MembershipChange;
  /** The server's standing before the change. A refusal restores this standing. */
  readonly from: Standing;
  readonly onAccepted: (() => void) | undefined;
  /** Additions of the change's server that were requested while the server was being removed. */
  readonly waiting: (() => void)[];
  /** Whether a request is retried after a timeout before the heal. */
  readonly retriesOnTimeout: boolean;
  /** See `receiver` of ChangeOrder. */
  readonly receiver: NodeId | undefined;
  /** The ids of requests without a definite response. The change may still happen through each of them. */
  readonly pendingRequests: Set<string>;
  outcome: "open" | "accepted" | "refused";
  requests: number;
  refusals: number;
  hops: number;
  overlapsFault: boolean;
  /** Identifies the retry that is scheduled. Scheduling another retry cancels this retry. */
  retry: number;
}

interface Dependencies {
  readonly loop: EventLoop;
  readonly random: CurrentRoots;
  readonly monitors: Monitors;
  readonly faultEffects: FaultEffects;
  readonly membership: Membership;
  readonly limits: MembershipLimits;
  readonly role: string;
  /** How long the operator waits for a response, and how long clients keep the address of a removed server, in microseconds. */
  readonly timeoutUs: number;
  /** Whether a fault is neither a membership change nor something that the normal network does. */
  readonly isDisruptive: (id: FaultId) => boolean;
  /** Starts the process of a removed server again, if the process has exited. */
  readonly restart: (node: SimNode) => void;
  readonly deliver: (node: SimNode, order: Order) => void;
}

export class Operator implements MembershipTarget, RosterView {
  private roster: Roster;
  private readonly deps: Dependencies;
  private readonly changes: Change[] = [];
  private readonly byRequest = new Map<string, Change>();
  private readonly waiting: Record<Occasion, (() => void)[]> = { election: [], change: [] };
  /** Removed servers that clients still send requests to. Like real clients, the simulated clients learn of a removal late. */
  private readonly stillListed = new Set<NodeId>();
  /** The servers to shut down after their removal, each with the fault that removed it. */
  readonly toShutDown = new Map<NodeId, FaultId>();
  private leader: NodeId | undefined;
  private isHealed = false;
  private isRetired = false;

  constructor(deps: Dependencies) {
    const { membership, role } = deps;
    this.deps = deps;
    const servers = membership.servers.filter((server) => membership.role(server) === role);
    this.roster = new Roster(new Map(servers.map((id) => [id, membership.spares.includes(id) ? "spare" : "member"])));
    deps.faultEffects.onEffect = (id) => this.onFaultEffect(id);
    deps.monitors.observe("the operator", { onSend: () => this.checkLeader() });
  }

  get members(): readonly NodeId[] {
    return this.roster.members;
  }

  standingOf(server: NodeId): Standing | undefined {
    return this.roster.standingOf(server);
  }

  get isFinal(): boolean {
    return this.isRetired;
  }

  /** How much durable state may be lost now. */
  get tolerance(): Tolerance {
    return this.deps.limits.toleranceOf(this.roster);
  }

  get hasOpenChanges(): boolean {
    return this.changes.some(({ outcome }) => outcome === "open");
  }

  get counts(): ChangeCounts {
    const withOutcome = (wanted: Change["outcome"]): Change[] => this.changes.filter(({ outcome }) => outcome === wanted);
    const accepted = withOutcome("accepted");
    return {
      accepted: accepted.length,
      overlapped: accepted.filter(({ overlapsFault }) => overlapsFault).length,
      rejoined: accepted.filter(({ from }) => from === "removed").length,
      refused: withOutcome("refused").length,
      open: withOutcome("open").length,
      stuck: this.isRetired && !this.deps.limits.excusesOpenChanges(this.roster) ? withOutcome("open").length : 0,
    };
  }

  /** The faults that requested changes but had none of their changes accepted. Faults that test a refusal are excluded. */
  get unacceptedFaults(): readonly FaultId[] {
    const accepted = new Set(this.changes.flatMap(({ by, outcome }) => (outcome === "accepted" ? by : [])));
    return this.changes.flatMap(({ by, receiver }) => (accepted.has(by) || receiver !== undefined ? [] : by));
  }

  request(by: FaultId, order: ChangeOrder): void {
    const { kind, server, min = 0, shutsDown = false, retry = true, receiver, rejoinAfterUs } = order;
    const onRemoved = (): void => {
      if (shutsDown) this.toShutDown.set(server, by);
      if (rejoinAfterUs !== undefined) this.later(rejoinAfterUs, () => this.add(by, server, retry, true));
    };
    const remove = (): void => {
      if (this.mayRemove(server, min)) this.begin(by, { f: "remove", server }, retry, onRemoved, receiver);
    };
    if (kind === "remove") remove();
    else if (kind === "add") this.add(by, server, retry, order.rejoins !== false);
    else if (this.roster.standingOf(server) === "member") {
      const spare = this.roster.all("spare").find((one) => this.mayAdd(one));
      if (spare !== undefined) this.begin(by, { f: "add", server: spare }, retry, () => this.later(0, remove));
    }
  }

  /** If the server may rejoin and its removal is still open, the addition follows as soon as the removal is accepted. */
  private add(by: FaultId, server: NodeId, retry: boolean, mayRejoin: boolean): void {
    const standing = this.roster.standingOf(server);
    if (standing === "spare") {
      if (this.mayAdd(server)) this.begin(by, { f: "add", server }, retry);
    } else if (mayRejoin && standing === "leaving")
      this.changes.findLast(({ op }) => op.server === server)!.waiting.push(() => this.add(by, server, retry, true));
    else if (mayRejoin && standing === "removed" && this.mayAdd(server) && !this.node(server).isGone) {
      // A pending request to remove the server could take effect after its return, and remove it again.
      if (this.hasPendingRequests(server)) return;
      this.deps.restart(this.node(server));
      this.begin(by, { f: "add", server }, retry, () => this.toShutDown.delete(server));
    }
  }

  waitFor(occasion: Occasion, action: () => void): void {
    this.waiting[occasion].push(action);
  }

  /** Called for each message that is sent, because sending a message is the first thing that a new leader does. */
  private checkLeader(): void {
    const leader = this.deps.monitors.select("leader");
    if (leader === undefined || leader === this.leader) return;
    this.leader = leader;
    for (const action of this.waiting.election.splice(0)) this.later(0, action);
  }

  private onFaultEffect(id: FaultId): void {
    if (!this.deps.isDisruptive(id)) return;
    for (const change of this.changes) if (change.outcome === "open") change.overlapsFault = true;
  }

  /** See `MembershipLimits.tryToLose`. */
  tryToLose(server: NodeId, beyond: boolean): boolean {
    return this.deps.limits.tryToLose(server, this.roster, beyond);
  }

  /** The fault whose removal of this server is open or accepted, unless the server has been added again since. */
  removalOf(server: NodeId): FaultId | undefined {
    const last = this.changes.findLast(
      ({ op, outcome }) => op.server === server && (op.f === "remove" ? outcome !== "refused" : outcome === "accepted"),
    );
    return last?.op.f === "remove" ? last.by : undefined;
  }

  /** The change that the request of this id asks for. */
  changeOf(request: string): MembershipChange | undefined {
    return this.byRequest.get(request)?.op;
  }

  onResponse(response: NodeResponse): void {
    const change = this.byRequest.get(response.request);
    if (change === undefined || !change.pendingRequests.delete(response.request) || change.outcome !== "open") return;
    if (response.kind === "ok") {
      this.end(change, "accepted");
      return;
    }
    const mayRedirect = change.receiver === undefined || this.isHealed;
    const to = response.kind === "redirect" && mayRedirect ? response.to : undefined;
    const backoffUs = backoffsUs[change.refusals];
    if (to !== undefined && this.roster.standingOf(to) !== undefined && change.hops++ < maxHops) this.retryAfter(0, change, to);
    else if (backoffUs !== undefined) {
      change.refusals++;
      change.hops = 0;
      this.retryAfter(backoffUs, change);
    } else if (change.pendingRequests.size === 0) this.end(change, "refused");
    // An earlier request may have taken effect, which only an acceptance can confirm.
    else if (this.isHealed) this.startOver(backoffsUs.at(-1)!, change);
  }

  /** No change begins after the heal. Open changes are requested again immediately, to learn their outcome. */
  heal(): void {
    this.isHealed = true;
    if (this.changes.length > 0) this.publish();
    for (const change of this.changes) if (change.outcome === "open") this.startOver(0, change);
  }

  /** Sends no more requests, and keeps the roster as it is, so that the final checks all see the same members. */
  retire(): void {
    this.isRetired = true;
  }

  private mayAdd(server: NodeId): boolean {
    return this.deps.limits.allows(this.roster.with(server, "joining"));
  }

  private hasPendingRequests(server: NodeId): boolean {
    return this.changes.some(({ op, pendingRequests }) => op.server === server && pendingRequests.size > 0);
  }

  private mayRemove(server: NodeId, min: number): boolean {
    const { roster } = this;
    // A pending request to add the server could take effect after its removal, and add it again.
    const mayBeAddedAgain = this.hasPendingRequests(server);
    return (
      roster.standingOf(server) === "member" &&
      roster.members.length > min &&
      !mayBeAddedAgain &&
      this.deps.limits.allows(roster.with(server, "leaving"))
    );
  }

  private begin(by: FaultId, op: MembershipChange, retriesOnTimeout: boolean, onAccepted?: () => void, receiver?: NodeId): void {
    const counters = { requests: 0, refusals: 0, hops: 0, retry: 0 };
    const overlapsFault = this.roster.members.some((member) => !this.isUp(member) || this.node(member).paused);
    const change: Change = {
      by,
      op: Object.freeze(op),
      from: this.roster.standingOf(op.server)!,
      onAccepted,
      waiting: [],
      retriesOnTimeout,
      receiver,
      pendingRequests: new Set(),
      outcome: "open",
      overlapsFault,
      ...counters,
    };
    this.changes.push(change);
    this.setStanding(op.server, op.f === "add" ? "joining" : "leaving");
    this.send(change, this.chooseReceiver(change));
    for (const [i, action] of this.waiting.change.splice(0).entries())
      this.later(this.draw(change, `overlap ${i}`) % maxOverlapDelayUs, action);
  }

  private send(change: Change, to: NodeId | undefined): void {
    change.requests++;
    if (to === undefined || !this.isUp(to)) {
      this.retryAfter(backoffsUs.at(-1)!, change);
      return;
    }
    const { op, by } = change;
    const serial = this.byRequest.size + 1;
    const request: Request<MembershipChange> = Object.freeze({
      id: `${operatorName}#${serial}`,
      client: operatorName,
      serial,
      op,
    });
    this.byRequest.set(request.id, change);
    change.pendingRequests.add(request.id);
    this.deps.deliver(this.node(to), { order: `${op.f}-server ${op.server}`, change: request, by });
    if (change.retriesOnTimeout || this.isHealed) this.startOver(this.deps.timeoutUs, change);
  }

  /** Usually chooses the leader. The selector may be wrong, so every other retry goes to a random server that may be a member. */
  private chooseReceiver(change: Change): NodeId | undefined {
    if (change.receiver !== undefined && !this.isHealed) return change.receiver;
    const isFirst = change.requests === 0;
    const possible = this.roster.possibleMembers.filter((server) => this.isUp(server));
    const leader = possible.find((server) => server === this.deps.monitors.select("leader"));
    const asksLeader = isFirst ? this.draw(change, "leader") % randomMemberEvery !== 0 : change.requests % 2 === 1;
    if (leader !== undefined && asksLeader) return leader;
    const others = possible.filter((server) => !(server === change.op.server && change.op.f === "add"));
    return others[this.draw(change, `receiver ${change.requests}`) % others.length];
  }

  /** Retries with a new allowance of refusals and redirects. */
  private startOver(afterUs: number, change: Change): void {
    this.schedule(afterUs, change, () => {
      change.refusals = 0;
      change.hops = 0;
      this.send(change, this.chooseReceiver(change));
    });
  }

  private retryAfter(afterUs: number, change: Change, to?: NodeId): void {
    this.schedule(afterUs, change, () => this.send(change, to ?? this.chooseReceiver(change)));
  }

  private schedule(afterUs: number, change: Change, action: () => void): void {
    const { loop } = this.deps;
    const retry = ++change.retry;
    loop.call(loop.nowUs + afterUs, () => {
      if (change.retry === retry && change.outcome === "open" && !this.isRetired) action();
    });
  }

  private end(change: Change, outcome: "accepted" | "refused"): void {
    if (this.isRetired) return;
    const { f, server } = change.op;
    change.outcome = outcome;
    if (outcome === "refused") this.setStanding(server, change.from);
    else if (f === "add") this.setStanding(server, "member");
    else {
      this.stillListed.add(server);
      this.later(this.deps.timeoutUs, () => {
        this.stillListed.delete(server);
        this.publish();
      });
      this.setStanding(server, "removed");
    }
    if (outcome === "refused") return;
    change.onAccepted?.();
    for (const action of change.waiting) this.later(0, action);
  }

  private setStanding(server: NodeId, standing: Standing): void {
    const { membership, monitors, role } = this.deps;
    this.roster = this.roster.with(server, standing);
    this.publish();
    const ofOtherRoles = membership.members.filter((member) => membership.role(member) !== role);
    monitors.members([...ofOtherRoles, ...this.members], this.roster.undecided);
  }

  /**
   * Tells clients which servers to use. After the heal, clients must get responses, so they use only servers that are certainly
   * members.
   */
  private publish(): void {
    const { roster } = this;
    const listed = this.isHealed ? roster.members : [...new Set([...roster.all("member", "leaving"), ...this.stillListed])];
    this.deps.membership.setAddresses(this.deps.role, listed);
  }

  private later(afterUs: number, action: () => void): void {
    const { loop } = this.deps;
    loop.call(loop.nowUs + afterUs, () => {
      if (!this.isHealed) action();
    });
  }

  private node(id: NodeId): SimNode {
    return this.deps.membership.find(id, "a membership change");
  }

  private isUp(id: NodeId): boolean {
    const { up, killed } = this.node(id);
    return up && !killed;
  }

  private draw({ by, op }: Change, purpose: string): number {
    return randomForFault(this.deps.random.roots, by, `${op.f} ${purpose}`);
  }
}
