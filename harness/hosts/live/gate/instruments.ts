/** The instruments of one run on real processes. They live in the thread of the run, and work through the gate in its supervisor. */

import {
  type Activity,
  type Instruments,
  onRealProcesses,
  type Readings,
  type Snapshot,
  type Variation,
} from "../../../check/checkers/instruments.ts";
import type { NodeId } from "../../../protocol.ts";
import type { HoldState, Interleaver, Schedule } from "../../../worlds/servers/schedule.ts";
import { type Contents, mergeContents, type Store } from "../../common/store.ts";
import type { LiveCluster } from "../cluster.ts";
import { liveDatabases } from "../databases/index.ts";
import type { News } from "../orders.ts";
import type { Remote } from "../remote.ts";
import type { Quiet, Timings } from "./messages.ts";
import { RequestTracker } from "./tracker.ts";

/** An app that is never quiet is given this long. */
const maxSettleMs = 2_000;

export class LiveInstruments implements Instruments, Interleaver {
  readonly can = onRealProcesses;
  /** The runner has a fixed cost for a start of real processes. */
  readonly startCost = 0;
  readonly randomCalls = 0;
  workMs = 0;
  private readonly cluster: LiveCluster;
  private readonly remote: Remote;
  private readonly timings: Timings;
  private readonly stores = new Map<NodeId, Store>();
  private readonly saved = new WeakMap<Snapshot, ReadonlyMap<NodeId, Contents | undefined>>();
  private readonly snapshots: Snapshot[] = [];
  private readonly tracker = new RequestTracker();
  private readonly listening = new Set<NodeId>();
  private backgroundStatements: Quiet["background"] = { statements: [], writes: [], ambiguous: [] };
  private firstInterruptionUs: number | undefined;
  private isVaried = false;
  /** When the last request without a variation may have read the clock. */
  private plainUntilMs = Date.now();

  /** `services`: the name of the service of each node that is a database. `timings` is updated. */
  constructor(cluster: LiveCluster, remote: Remote, services: ReadonlyMap<NodeId, string>, timings: Timings) {
    this.cluster = cluster;
    this.remote = remote;
    this.timings = timings;
    for (const [database, service] of services) {
      const store = liveDatabases[service]!.store((query) => cluster.ask({ kind: "query", database, query }));
      this.stores.set(database, store);
    }
  }

  get readings(): Readings {
    return { snapshots: this.snapshots, activities: this.tracker.activities.all, firstInterruptionUs: this.firstInterruptionUs };
  }

  // What the nodes and the supervisor report

  /** Returns whether the request may take much longer than usual, because it is held. */
  began(client: NodeId, operation: string): boolean {
    const { id } = this.cluster.operations.findLast((one) => one.client.id === client)!;
    this.remote.order({ kind: "gate", order: { kind: "request", request: id, client, operation } });
    return this.tracker.schedule !== undefined;
  }

  stopped(node: NodeId): void {
    this.listening.delete(node);
  }

  hear(news: News): void {
    if (news.kind === "listens") this.listening.add(news.server);
    else if (!this.tracker.handle(news)) return;
    const { schedule } = this.tracker;
    if (schedule?.fault !== undefined) this.firstInterruptionUs ??= this.cluster.nowUs;
    // A fault comes in an event of its own, so that the trace has its statement first.
    if (schedule?.fault !== undefined) this.cluster.at(this.cluster.nowUs, () => this.cluster.finish());
    else if (schedule !== undefined) this.cluster.finish();
  }

  listens(node: NodeId): boolean {
    return this.listening.has(node);
  }

  // Instruments

  snapshot(): Snapshot {
    const states = new Map([...this.stores].map(([node, store]) => [node, store.read()]));
    const { tables, omitted } = mergeContents(states);
    for (const name of this.backgroundStatements.writes) omitted[name] = "a background job changes it";
    const snapshot: Snapshot = {
      clockMs: Date.now(),
      tables,
      omitted,
      hasDatabase: this.stores.size > 0,
      can: this.can,
      background: this.backgroundStatements,
      ...([...states.values()].includes(undefined) && { isPartial: true }),
    };
    this.saved.set(snapshot, states);
    // Only those of a single try are judged from the recording.
    if (this.snapshots.push(snapshot) > 8) this.snapshots.shift();
    return snapshot;
  }

  restore(snapshot: Snapshot): boolean {
    this.awaitQuiet(maxSettleMs * 1_000);
    this.tracker.activities.all.clear();
    return [...this.saved.get(snapshot)!].every(([node, state]) => state !== undefined && this.stores.get(node)!.restore(state));
  }

  shiftSequences(factor: number): void {
    for (const store of this.stores.values()) store.shiftSequences?.(factor);
  }

  /** Real clocks cannot be set ahead, so a variation waits for the next second. Whatever holds a time in seconds then differs. */
  vary({ delayMs }: Variation): void {
    if (!this.isVaried) this.plainUntilMs = Date.now();
    this.isVaried = delayMs !== undefined;
    const leftMs = (Math.floor(this.plainUntilMs / 1_000) + 1) * 1_000 - Date.now();
    if (this.isVaried && leftMs > 0) this.cluster.runUntil(this.cluster.realNowUs + (leftMs + 1) * 1_000);
  }

  activityOf(id: string): Activity {
    return this.tracker.activities.of(id);
  }

  // Interleaver

  awaitQuiet(maxUs: number): void {
    const quiet = this.cluster.ask({ kind: "await-quiet", maxMs: Math.min(maxSettleMs, maxUs / 1_000) }) as Quiet | undefined;
    if (quiet === undefined) return;
    Object.assign(this.timings, quiet.timings);
    this.backgroundStatements = quiet.background;
    this.workMs = quiet.workMs;
  }

  follow(schedule: Schedule | undefined): void {
    this.tracker.follow(schedule);
    this.remote.order({ kind: "gate", order: { kind: "holding", isOn: schedule !== undefined } });
  }

  stateOf(request: string): HoldState {
    return this.tracker.stateOf(request);
  }

  release(): void {
    for (const item of this.tracker.admit(this.cluster.nowUs))
      this.remote.order({ kind: "gate", order: { kind: "release", item } });
  }
}
