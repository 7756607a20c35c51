/** The instruments of one run of a hosted app. Processes report to it, and a script uses it to look at and control them. */

import type { CodeEvent } from "../../../check/checkers/code-events.ts";
import {
  type Activity,
  type Instruments,
  inSimulation,
  type RequestStep,
  type Snapshot,
  type Table,
  type Variation,
} from "../../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Statement } from "../../../sim/model/trace.ts";
import type { Hold, HoldState, Interleaver, Schedule } from "../../../worlds/servers/schedule.ts";
import { Activities } from "../../common/activities.ts";
import type { ApiResponse } from "../../common/api-client/http.ts";
import { type Contents, mergeContents, type Store } from "../../common/store.ts";
import type { Task } from "../../machine/loop.ts";
import type { Connection } from "../../machine/network/tcp.ts";
import { type AppProcess, currentProcess, type InstrumentHooks, type Tap } from "../../nodejs/app-process.ts";
import { coverageRecorder } from "../../nodejs/coverage/recorder.ts";
import { noteOtherCause } from "../../nodejs/diagnostics/invented.ts";
import { awaitStart, type DirectedStart, type StartWatcher } from "../../nodejs/directed-starts.ts";
import { asRequest, currentRequest } from "../../nodejs/request-context.ts";
import { Background } from "./background.ts";
import { type Lane, RequestGate } from "./gate.ts";
import { CallReader, isSafeMethod, type OutgoingCall } from "./outgoing.ts";
import { Outboxes } from "./queues.ts";

/** Statements that cannot change the schema. */
const dataVerbs =
  /^(?:SELECT|INSERT|UPDATE|DELETE|WITH|BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|SET|SHOW|DEALLOCATE|LOCK|LISTEN|NOTIFY|)$/;
/** Loading this many modules takes about as long as one try of a small app. */
const modulesPerTry = 30;
const deadlockCode = "40P01";
/** A request that has taken this long may be waiting for a job. One that a schedule holds gets longer. */
const stalledUs = { alone: 1_000_000, scheduled: 5_000_000 } as const;

type SentCall = OutgoingCall & { readonly to: NodeId };

/** What `restore` needs of a snapshot. */
interface Saved {
  readonly states: ReadonlyMap<string, Contents | undefined>;
  readonly calls: readonly SentCall[];
}

/** Who wrote to a connection: each request with the number of its first segment, the latest last. */
type Writers = { readonly request: string | undefined; readonly segment: number }[];

export class AppInstruments implements Instruments, Interleaver, InstrumentHooks {
  readonly can = inSimulation;
  readonly snapshots: Snapshot[] = [];
  readonly activities = new Activities();
  directedStarts: ReadonlyMap<NodeId, DirectedStart> = new Map();
  readonly background: Background | undefined;
  readonly jobs: RecordedOperation[] = [];
  randomCalls = 0;
  firstInterruptionUs: number | undefined;
  private readonly cluster: Cluster;
  private readonly gate: RequestGate;
  private readonly processes = new Map<NodeId, AppProcess>();
  private readonly stores = new Map<string, { readonly proc: AppProcess; readonly store: Store }>();
  private readonly saved = new WeakMap<Snapshot, Saved>();
  private readonly pending = new Map<NodeId, (() => void)[]>();
  private readonly requestsOfClients = new Map<NodeId, string>();
  private readonly writers = new Map<number, Writers>();
  /** Nodes that use a database. They are parts of the app, so calls to them are not outgoing. */
  private readonly databaseUsers = new Set<NodeId>();
  private readonly outboxes = new Outboxes();
  private calls: SentCall[] = [];
  private variation: Variation = {};

  constructor(cluster: Cluster, followsJobs: boolean) {
    this.cluster = cluster;
    const isRequestStalled = (): boolean => {
      const sinceUs = cluster.nowUs - stalledUs[this.gate.schedule === undefined ? "alone" : "scheduled"];
      return cluster.operations
        .slice(-cluster.clients.length)
        .some((one) => one.outcome === "open" && one.invokedAtUs <= sinceUs);
    };
    this.background = followsJobs
      ? new Background({
          nowUs: () => cluster.nowUs,
          clockMs: () => this.clockMs(),
          inside: (proc, work) => this.inside(proc, work),
          release: (proc) => this.gate.release(proc),
          isRequestStalled,
        })
      : undefined;
    this.gate = new RequestGate({ nowUs: () => cluster.nowUs, interrupt: () => cluster.finish() }, this.background);
  }

  // What processes report

  started(proc: AppProcess): void {
    this.processes.set(proc.host.id, proc);
    this.activities.forgetTransactionsOf(proc.host.id);
    proc.hasContexts = true;
    this.background?.started(proc);
    // One random number in 16 stays as it is, so that a loop which waits for another value ends.
    proc.bend = (randomValue) => {
      this.randomCalls++;
      const { random } = this.variation;
      return random === undefined || (randomValue * 2 ** 32) % 16 === 0
        ? randomValue
        : ((random === "low" ? 0 : 1023) + randomValue) / 1024;
    };
  }

  /** Returns whether the request may take much longer than usual, because it is held or delayed. */
  began(client: NodeId): boolean {
    coverageRecorder?.requestBegan();
    const { id, op } = this.cluster.operations.findLast((operation) => operation.client.id === client)!;
    this.requestsOfClients.set(client, id);
    return (
      this.background?.began(id, Object(op)) === true || this.gate.schedule !== undefined || this.variation.delayMs !== undefined
    );
  }

  startNode(client: NodeId, node: NodeId, watcher: Omit<StartWatcher, "stepCount">): Promise<ApiResponse> {
    const start = this.directedStarts.get(node);
    if (start === undefined) throw new Error(`there is no node "${node}" to start`);
    const operation = this.requestsOfClients.get(client)!;
    start.operation = operation;
    // Turns also count statements that are no steps, such as CREATE TABLE.
    return awaitStart(start, { ...watcher, stepCount: () => this.activities.of(operation).turn });
  }

  wallClockUs(node: NodeId): number {
    return this.cluster.wallClockUs(node);
  }

  responded(): void {
    const request = this.background && currentRequest();
    if (request === undefined || this.background!.isJob(request)) return;
    const activity = this.activities.of(request);
    const proc = currentProcess()!;
    // A service that the request has called responds in its context too.
    if (Object(this.cluster.operations.findLast(({ id }) => id === request)?.op).host !== proc.host.id) return;
    activity.stepsBeforeResponse = activity.steps.length;
    this.background!.responded(request, proc);
  }

  asSender(connection: Connection, work: () => void): void {
    asRequest(
      this.requestsOfClients.get(connection.peer) ?? this.writers.get(Math.abs(connection.number))?.at(-1)?.request,
      work,
    );
  }

  timer(proc: AppProcess, ms: number, run: () => void, isInterval: boolean): Task {
    const request = currentRequest();
    const sleep = (): Task => this.sleep(request, proc, ms, run);
    return this.background?.timer(request, proc, { ms, run, isInterval }, sleep) ?? sleep();
  }

  private sleep(request: string | undefined, proc: AppProcess, ms: number, run: () => void): Task {
    if (request === undefined) return proc.loop.after(ms, run);
    this.gate.schedule?.sleeps(this.gate.actorOf(request), ms, this.cluster.nowUs);
    const task: Task = proc.loop.after(ms + (ms > 0 ? (this.variation.delayMs ?? 0) : 0), () =>
      this.pass({ proc, items: [] }, request, { kind: "wait", ms }, () => {
        // The program may have cleared the timer while it was held.
        if (task.run === undefined) return;
        this.activities.of(this.gate.actorOf(request)).waits++;
        run();
      }),
    );
    return task;
  }

  tap(proc: AppProcess, connection: Connection): Tap {
    const writers: Writers = [];
    this.writers.set(Math.abs(connection.number), writers);
    const opener = currentRequest();
    // Nothing may have been sent when a service accepts. It must work for the opener, or its work would be held as a job.
    if (opener !== undefined && this.background !== undefined) writers.push({ request: opener, segment: connection.nextSegment });
    const number = Math.abs(connection.number);
    this.background?.sent(opener, proc, number);
    const lastWriter = (): string | undefined => (writers.length === 0 ? opener : writers.at(-1)!.request);
    const outgoing: Lane = { proc, items: [] };
    const incoming: Lane = { proc, items: [] };
    let isMuted = false;
    const reader = new CallReader({
      sent: (call) => this.calls.push(Object.assign(call, { to: connection.peer })),
      answered: (call) => this.stepped(lastWriter(), stepOfCall(call, proc.host.id, connection.peer)),
    });
    const tap: Tap = {
      send: (bytes, run) => {
        const request = currentRequest();
        this.pass(outgoing, request, { kind: "send" }, () => {
          if (writers.at(-1)?.request !== request || writers.length === 0)
            writers.push({ request, segment: connection.nextSegment });
          if (writers.length > 8) writers.shift();
          this.background?.sent(request, proc, number);
          reader.sent(bytes);
          run();
        });
      },
      receive: (bytes, run) => {
        const request = lastWriter();
        reader.received(bytes);
        isMuted ||= this.gate.schedule?.fault?.kind === "timeout" && this.gate.schedule.fault.step.to === connection.peer;
        if (isMuted && bytes.length > 0) return;
        const deliver = (): void =>
          this.pass(incoming, request, { kind: "receive" }, () => {
            this.background?.received(number);
            run(request);
          });
        if (this.variation.delayMs === undefined) deliver();
        else proc.loop.after(this.variation.delayMs, deliver);
      },
      flush: () => {
        this.gate.flush(outgoing);
        this.background?.received(number);
      },
    };
    return coverageRecorder?.tap(connection, tap) ?? tap;
  }

  /** Called in the process that executed the statement. */
  statement(node: NodeId, statement: Statement): Statement {
    const context = statement.from === node ? currentRequest() : this.writerOf(statement.connection);
    const request = this.gate.actorOf(context);
    const stated = {
      ...statement,
      ...(request !== undefined && { operation: request }),
      ...this.background?.statement(context, statement, node),
    };
    this.databaseUsers.add(statement.from);
    if (statement.blocked === true) {
      if (request !== undefined && this.gate.schedule !== undefined) {
        this.gate.schedule.blocked(request);
        this.cluster.finish();
      }
      return stated;
    }
    this.activities.noteConnection(request, statement, node);
    const step = this.activities.stepOf(statement, node);
    if (step !== undefined) coverageRecorder?.executed(statement, step, context);
    for (const { proc, store } of this.stores.values())
      if (proc.host.id === node) store.changed?.(dataVerbs.test(statement.verb) ? (step?.writes ?? []) : undefined);
    if (step !== undefined) this.outboxes.note(step, context !== undefined && request === context);
    if (step !== undefined) this.stepped(context, step);
    return stated;
  }

  touchedFile(path: string, how: "reads" | "writes"): void {
    const request = currentRequest();
    if (request === undefined || [...this.stores.keys()].some((name) => path.startsWith(name.slice(name.indexOf(" ") + 1))))
      return;
    if (how === "writes") coverageRecorder?.wroteOutside("files", request);
    const paths = this.activities.of(this.gate.actorOf(request)).files[how];
    if (!paths.includes(path)) paths.push(path);
  }

  addStore(proc: AppProcess, name: string, store: Store): void {
    const key = `${proc.host.id} ${name}`;
    if (this.stores.get(key)?.proc !== proc) this.stores.set(key, { proc, store });
  }

  takeWork(node: NodeId): readonly (() => void)[] {
    return this.pending.get(node)?.splice(0) ?? [];
  }

  // Instruments

  get startCost(): number {
    return 1 + [...this.processes.values()].reduce((sum, { modules }) => sum + modules, 0) / modulesPerTry;
  }

  snapshot(): Snapshot {
    const calls: Contents = { tables: this.tablesOfCalls(), omitted: {} };
    const states = new Map([...this.stores].map(([key, { proc, store }]) => [key, this.inside(proc, () => store.read())]));
    const { tables, omitted } = mergeContents([["", calls], ...states]);
    for (const name of [...Object.keys(tables), ...Object.keys(omitted)].filter(
      (one) => this.background?.isQueue(one) === true,
    )) {
      delete tables[name];
      omitted[name] = "it belongs to a queue, which is judged by the effects of its jobs";
    }
    const snapshot = {
      clockMs: this.clockMs(),
      outboxes: this.outboxes.tables,
      ...(this.background && { hostNames: [...this.processes.keys()] }),
      tables,
      omitted,
      hasDatabase: this.stores.size > 0,
      can: this.can,
      ...([...states.values()].includes(undefined) && ({ isPartial: true } as const)),
    };
    this.saved.set(snapshot, { states, calls: [...this.calls] });
    this.snapshots.push(snapshot);
    coverageRecorder?.tookSnapshot(snapshot);
    // A search takes thousands, and only those of a single try are judged from the recording.
    if (this.snapshots.length > 8) this.snapshots.shift();
    return snapshot;
  }

  restore(snapshot: Snapshot): boolean {
    coverageRecorder?.restored(snapshot);
    const { states, calls } = this.saved.get(snapshot)!;
    this.calls = [...calls];
    this.activities.all.clear();
    return [...this.stores].every(([key, { proc, store }]) => {
      const state = states.get(key);
      return state !== undefined && this.inside(proc, () => store.restore(state)) === true;
    });
  }

  shiftSequences(factor: number): void {
    for (const { proc, store } of this.stores.values()) this.inside(proc, () => store.shiftSequences?.(factor));
  }

  vary(variation: Variation): void {
    this.variation = variation;
  }

  activityOf(id: string): Activity {
    return this.activities.of(id);
  }

  takeCodeEvents(): readonly CodeEvent[] | undefined {
    return coverageRecorder?.take();
  }

  // Interleaver

  follow(schedule: Schedule | undefined): void {
    this.gate.schedule = schedule;
    coverageRecorder?.setInterleaving(
      schedule &&
        ((context) => {
          const actor = this.gate.actorOf(context);
          return schedule.has(actor) ? actor : undefined;
        }),
    );
  }

  stateOf(request: string): HoldState {
    return this.gate.stateOf(request);
  }

  release(): void {
    for (const proc of this.gate.processes) this.inside(proc, () => this.gate.release(proc));
  }

  private clockMs(): number {
    const server = [...this.processes.values()].find(({ dead }) => !dead);
    return (server && this.inside(server, () => server.host.now())) ?? 0;
  }

  private pass(lane: Lane, request: string | undefined, hold: Hold, run: () => void): void {
    this.gate.pass(lane, request, hold, () => {
      if (request !== undefined) this.activities.of(this.gate.actorOf(request)).turn++;
      run();
    });
  }

  private stepped(context: string | undefined, made: Omit<RequestStep, "turn">): void {
    if (context === undefined) return;
    const request = this.gate.actorOf(context);
    const activity = this.activities.of(request);
    const tables = made.writes.length > 0 ? made.writes : made.reads;
    const isQueue =
      tables.some((table) => this.background?.isQueue(table) === true) && (made.kind === "command" || tables.length === 1);
    const step = { ...made, turn: activity.turn, ...(isQueue && ({ isQueue } as const)) };
    if (this.background?.stepped(context, step) === false) return;
    activity.steps.push(step);
    const { schedule } = this.gate;
    schedule?.stepped(request, step);
    if (schedule?.fault?.kind === "timeout" || step.error?.startsWith(deadlockCode) === true) noteOtherCause();
    if (schedule?.fault === undefined) return;
    this.firstInterruptionUs ??= this.cluster.nowUs;
    // SQLite would make its next statement before the script gets control.
    if (schedule.fault.kind === "kill" && step.from === step.to) this.processes.get(step.from)?.die();
    this.cluster.finish();
  }

  /** The request that sent the segment which the database is working on, or else the last that wrote to this connection. */
  private writerOf(connection: number): string | undefined {
    const segment = currentProcess()?.loop.occasion;
    const isOwn = segment?.kind === "data" && Math.abs(segment.c) === connection;
    return this.writers.get(connection)?.findLast((writer) => !isOwn || writer.segment <= segment.n)?.request;
  }

  /** Does `work` in a handler of the process's machine, where its disk and clocks can be used. Undefined if the process is not running. */
  private inside<Result>(proc: AppProcess, work: () => Result): Result | undefined {
    if (proc.dead) return undefined;
    const { cluster } = this;
    const { id } = proc.host;
    let result: Result | undefined;
    const queue = [
      () => {
        result = work();
      },
    ];
    this.pending.set(id, queue);
    cluster.wake(id);
    for (let tries = 0; queue.length > 0 && tries < 100 && cluster.stop === undefined; tries++) {
      cluster.goOn();
      cluster.runUntil(cluster.nowUs + (tries < 10 ? 0 : 1_000));
    }
    cluster.goOn();
    this.pending.delete(id);
    return result;
  }

  /** Calls with one idempotency key count once. One without a response counts, as it has reached the other side. */
  private tablesOfCalls(): Record<string, Table> {
    const tables: Record<string, { kind: "call"; rows: string[]; idempotencyKeys: string[] }> = {};
    const keys = new Set<string>();
    for (const { verb, endpoint, row, idempotencyKey, succeeded, to } of this.calls) {
      if (isSafeMethod(verb) || succeeded === false || this.databaseUsers.has(to)) continue;
      // A request for an OAuth token changes nothing, and apps fetch one whenever they have none.
      if (/\bgrant_type\b/.test(row)) continue;
      const name = `${verb} ${endpoint}`;
      if (idempotencyKey !== undefined && keys.has(`${name} ${idempotencyKey}`)) continue;
      keys.add(`${name} ${idempotencyKey}`);
      tables[name] ??= { kind: "call", rows: [], idempotencyKeys: [] };
      tables[name].rows.push(row);
      if (idempotencyKey !== undefined) tables[name].idempotencyKeys.push(idempotencyKey);
    }
    return tables;
  }
}

/** The calls to one host all conflict, since nothing is known of its data. */
function stepOfCall(
  { verb, endpoint, succeeded, row, idempotencyKey }: OutgoingCall,
  from: NodeId,
  to: NodeId,
): Omit<RequestStep, "turn"> {
  const host = [`calls to ${endpoint.split("/")[0]}`];
  const isWrite = !isSafeMethod(verb);
  const text = `${verb} ${endpoint}`;
  const commits = isWrite && succeeded === true;
  return { kind: "call", verb, text, from, to, reads: host, writes: isWrite ? host : [], commits, call: { row, idempotencyKey } };
}
