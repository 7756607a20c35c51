/** Keeps clients writing during the standard disruptions, and notes how each write fares. */

import type { NodeId } from "../../../../protocol.ts";
import type { Op } from "../../../../workloads/workload.ts";
import type { Stage } from "../../../../worlds/servers/stage.ts";
import type { Request, Requests } from "../requests.ts";
import type { Write } from "./interruptions.ts";

/** The time between two writes, in µs. During a long wait it grows to this share of the wait, since each write costs work. */
const pace = { minUs: 100_000, share: 1 / 16 } as const;
/** This is the time between two writes while the cluster rests, in µs. */
const restingPaceUs = 500_000;
/** A marker follows so many successful writes. Each costs a read at the end of every later row. */
const writesPerMarker = 2;
/** A read follows so many successful writes, so that the checkers have something to judge. */
const writesPerRead = 5;
/** A periodic sync may follow one write at once, but not each of so many in a row. */
const writesPerBurst = 3;

/** These pauses precede the last writes of a round trip before a disruption, in µs. */
const jobPausesUs = [0, 200_000, 50_000, 10_000] as const;

/** After a failure, a client goes to a server at which another has succeeded within this time, in µs. */
const recentUs = 1_000_000;

export interface LoadOptions {
  /** The servers to which clients send. They begin with the first ones. */
  readonly entries: readonly NodeId[];
  readonly clients: readonly NodeId[];
  /** How long a client waits for a response, in µs. */
  readonly timeoutUs: number;
  /** The clients of a service repeat these in place of writes. They use all entries in turn, and slow down only in an outage. */
  readonly serviceRequests?: readonly Op[] | undefined;
}

export class Load {
  /** How many successes in a row show that writes work. */
  streak = 1;
  /** This is the mean response time of a service without faults, in µs. It is 0 if the service keeps up with the pace. */
  latencyUs = 0;
  private readonly stage: Stage;
  private readonly requests: Requests;
  private readonly options: LoadOptions;
  /** By id, in the order of their sending. */
  private readonly sent = new Map<string, Write | undefined>();
  /** By client: its server. As a real client does, it keeps one connection while that works, and otherwise tries another server. */
  private readonly servers = new Map<NodeId, NodeId>();
  private lastSuccess: { readonly server: NodeId; readonly atUs: number } | undefined;
  /** By id: the jobs of a round trip. */
  private readonly jobs = new Map<string, number>();
  private hasWriteFailed = false;
  private writesSinceRead = 0;
  private writesSinceMarker = 0;
  private markers = 0;
  private failures = 0;
  private isInOutage = false;
  private readonly avoided = new Set<NodeId>();
  private readonly misdirected = new Set<string>();

  constructor(stage: Stage, requests: Requests, options: LoadOptions) {
    this.stage = stage;
    this.requests = requests;
    this.options = options;
    for (const [i, client] of options.clients.entries()) this.servers.set(client, options.entries[i % options.entries.length]!);
    requests.onResult = (...result) => this.onResult(...result);
  }

  get isExhausted(): boolean {
    return this.options.serviceRequests === undefined && !this.requests.has("write");
  }

  get acknowledgedJobs(): number[] {
    return [...this.jobs].flatMap(([id, job]) => (this.sent.get(id)?.isOk ? job : []));
  }

  /** The latency adds this much to the time that a streak takes, in µs. */
  get streakDelayUs(): number {
    return this.latencyUs * (1 + Math.ceil(this.streak / this.options.clients.length));
  }

  /** Sets `latencyUs` from the requests since this time, in µs. */
  learnLatency(fromUs: number): void {
    const timesUs = this.writesSince(fromUs).flatMap(({ sentUs, endedUs, isOk }) => (isOk ? endedUs - sentUs : []));
    const meanUs = timesUs.reduce((sum, us) => sum + us, 0) / Math.max(1, timesUs.length);
    this.latencyUs = meanUs > pace.minUs ? Math.round(meanUs) : 0;
  }

  /**
   * Clients use other servers than this one, as if health checks had told them, so that the figures are those of the cluster. With `isNoticed`
   * false, a client that is using it leaves only after a failure. Returns the function that ends this.
   */
  avoid(server: NodeId, isNoticed = true): () => void {
    const { avoided, servers, options } = this;
    if (avoided.has(server) || !options.entries.some((entry) => entry !== server && !avoided.has(entry))) return () => {};
    avoided.add(server);
    for (const [client, own] of servers) if (own === server && isNoticed) servers.set(client, this.after(own));
    return () => void avoided.delete(server);
  }

  /** The writes that were sent from this time on, in µs, and have ended. */
  writesSince(fromUs: number): Write[] {
    return [...this.sent.values()].flatMap((write) => (write !== undefined && write.sentUs >= fromUs ? write : []));
  }

  /** Whether the last writes since this time have succeeded. */
  worksSince(fromUs: number): boolean {
    return this.successesSince(fromUs) >= this.streak;
  }

  /** Writes until `isDone` returns true, or until `untilUs`. Returns which it was. `pollUs`: how often it asks, if not just once for each write. */
  writeUntil(isDone: () => boolean, untilUs: number, pollUs = Number.POSITIVE_INFINITY): boolean {
    const { stage, requests, options } = this;
    const fromUs = stage.nowUs;
    while (!isDone() && stage.nowUs < untilUs && !this.isExhausted) {
      const sentUs = stage.nowUs;
      this.sendWrite();
      stage.wait(Math.min(pace.minUs, untilUs - sentUs));
      const successes = this.successesSince(fromUs);
      // A rollout may drop requests for only a moment.
      const isSteady = options.serviceRequests !== undefined && !this.isInOutage;
      const isConfirming = successes > 0 && (successes < this.streak || isSteady);
      const paceUs = isConfirming ? 0 : (sentUs - fromUs) * pace.share;
      const waitFor = (us: number, isOver?: () => boolean): void => {
        const endUs = Math.min(sentUs + us, untilUs);
        for (let leftUs = endUs - stage.nowUs; leftUs > 0 && !isDone(); leftUs -= pollUs)
          stage.wait(Math.min(pollUs, leftUs), isOver);
      };
      const open = requests.openCount;
      if (open > 0) waitFor(this.spacingUs(), () => requests.openCount < open);
      waitFor(paceUs);
      // After the wait, the caller may need a client for a request of its own.
      if (!isDone() && stage.nowUs < untilUs) this.sendExtra();
    }
    return isDone();
  }

  /** Writes less and less often until `untilUs`, also while the writes succeed. */
  writeDuringOutage(untilUs: number): void {
    this.isInOutage = true;
    this.writeUntil(() => false, untilUs);
    this.isInOutage = false;
  }

  /** Writes at a slow pace until `untilUs`, or until a write fails. */
  writeSlowly(untilUs: number): void {
    const { stage, failures } = this;
    const hasFailed = (): boolean => this.failures > failures;
    while (!hasFailed() && stage.nowUs < untilUs && !this.isExhausted) {
      this.sendWrite();
      stage.wait(pace.minUs, hasFailed);
      this.sendExtra();
      stage.wait(restingPaceUs - pace.minUs, hasFailed);
    }
  }

  /** Sends a few writes without pauses, and returns at the moment when the last one ends. */
  writeBurst(): void {
    this.awaitIdle();
    for (let left = writesPerBurst; left > 0; left--) {
      this.sendMarker();
      this.awaitIdle();
      this.sendWrite();
      this.awaitIdle();
    }
  }

  /** Sends a few writes of a round trip, so that their work is at several stages when it returns, at the moment of the last response. */
  submitJobs(): void {
    const { roundTrip } = this.requests.facts;
    for (const pauseUs of roundTrip === undefined ? [] : jobPausesUs) {
      if (pauseUs > 0) this.stage.wait(pauseUs);
      this.sendToService(roundTrip!.writeOf(this.sent.size + 1));
      this.awaitIdle();
    }
  }

  /** Waits for the open requests, and then performs these reads one after the other. */
  finish(reads: Parameters<Requests["perform"]>[1][]): void {
    this.awaitIdle();
    for (const op of reads) {
      this.requests.perform(this.serverOf, op);
      this.awaitIdle();
    }
  }

  /** Clients are spread over the time for which they wait, so that one is always about to send. */
  private spacingUs(): number {
    const { timeoutUs, clients } = this.options;
    const expectsResponse = this.latencyUs > 0 && this.requests.hasIdleClient && this.successesSince(0) > 0;
    return expectsResponse ? Math.ceil(this.latencyUs / clients.length) : timeoutUs / clients.length;
  }

  private awaitIdle(): void {
    this.stage.wait(2 * this.options.timeoutUs, () => this.requests.openCount === 0);
  }

  private successesSince(fromUs: number): number {
    const writes = this.writesSince(fromUs);
    return writes.length - 1 - writes.findLastIndex(({ isOk }) => !isOk);
  }

  readonly serverOf = (client: NodeId): NodeId => this.servers.get(client)!;

  /** A client changes its entry after two requests, so that each entry gets both a new and a kept connection. */
  private sendToService(op: Op): void {
    const { entries, clients } = this.options;
    const { size } = this.sent;
    const usable = entries.filter((entry) => !this.avoided.has(entry));
    const round = Math.floor(size / (2 * clients.length));
    const entryOf = (client: NodeId): NodeId => usable[(round + clients.indexOf(client)) % usable.length]!;
    const id = this.requests.perform(entryOf, op);
    if (id === undefined) return;
    this.sent.set(id, undefined);
    if (op.f === "submit") this.jobs.set(id, size + 1);
  }

  private sendWrite(): void {
    const { serviceRequests } = this.options;
    if (serviceRequests !== undefined) {
      const { roundTrip } = this.requests.facts;
      const { size } = this.sent;
      // While writes fail, the success of other requests is no recovery.
      const own = this.hasWriteFailed ? roundTrip?.writeOf(size + 1) : roundTrip?.requestOf(size + 1);
      this.sendToService(own ?? serviceRequests[size % serviceRequests.length]!);
      return;
    }
    const request = this.requests.sendFromIdle(this.serverOf, "write");
    if (request === undefined) return;
    this.sent.set(request.id, undefined);
    if (this.avoided.has(request.server)) this.misdirected.add(request.id);
  }

  /** Sends a read or a marker that is due. Both at once could leave no client to notice an outage. */
  private sendExtra(): void {
    if (this.requests.openCount > 0) return;
    if (this.writesSinceRead >= writesPerRead) this.read();
    else if (this.writesSinceMarker >= writesPerMarker) this.sendMarker();
  }

  private sendMarker(): void {
    const { requests } = this;
    this.writesSinceMarker = 0;
    const op = requests.facts.markerWrite?.(++this.markers);
    if (op !== undefined) requests.perform(this.serverOf, op);
  }

  private read(): void {
    this.writesSinceRead = 0;
    if (this.requests.has("read")) this.requests.sendFromIdle(this.serverOf, "read");
  }

  /** The next server that is not avoided. */
  private after(server: NodeId): NodeId {
    const { entries } = this.options;
    const next = entries[(entries.indexOf(server) + 1) % entries.length]!;
    return this.avoided.has(next) ? this.after(next) : next;
  }

  private onResult(client: NodeId, { id, server, sentUs }: Request, isOk: boolean): void {
    if (!this.sent.has(id)) return;
    const { lastSuccess, stage } = this;
    this.sent.set(id, { sentUs, endedUs: stage.nowUs, isOk, isMisdirected: this.misdirected.has(id) });
    if (this.jobs.has(id)) this.hasWriteFailed = !isOk;
    this.writesSinceRead = isOk ? this.writesSinceRead + 1 : 0;
    this.writesSinceMarker = isOk ? this.writesSinceMarker + 1 : 0;
    if (isOk) {
      this.lastSuccess = { server, atUs: stage.nowUs };
      return;
    }
    this.failures++;
    const working = lastSuccess !== undefined && stage.nowUs - lastSuccess.atUs < recentUs ? lastSuccess.server : server;
    this.servers.set(client, working === server || this.avoided.has(working) ? this.after(server) : working);
  }
}
