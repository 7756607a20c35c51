/** The runner inside a test process: executes request sequences through an agent, each from the state in which a test sent its request. */

import { onRealProcesses, type Preemption, type Snapshot } from "../../../check/checkers/instruments.ts";
import type { RecordedOperation } from "../../../check/checkers/recording.ts";
import { mergeContents, splitName } from "../../../hosts/common/store.ts";
import { Schedule } from "../../../worlds/servers/schedule.ts";
import { type Call, isSuccess } from "../../races/call.ts";
import { type AppRunner, type Experiment, overlapsIn, stoppedExecution } from "../../races/runner/runner.ts";
import type { Execution, ExecutionOptions, RequestSequence } from "../../races/runner/sequence.ts";
import type { PlannedRequest } from "../../races/runner/session.ts";
import type { Settings } from "../../races/settings.ts";
import type { TimedStatement } from "../result.ts";
import { apiResponseOf, requestOfCall } from "../search/captured.ts";
import type { Agent, MessageOf } from "./agents.ts";
import type { Databases, States } from "./databases.ts";
import { isRateLimited, rateLimitReason } from "./rate-limits.ts";
import { SerialExecutions } from "./serial-executions.ts";
import { sitesOutsideHelpers } from "./sites.ts";
import { monotonicMs, type Traffic } from "./traffic.ts";
import { UnmatchedNames } from "./unmatched.ts";

/** A test that waits for the response to its request. */
export interface PausedTest {
  readonly agent: Agent;
  /** The agent's id of that request. */
  readonly id: number;
  readonly before: States;
  /** How long the app took to respond. */
  readonly tookMs: number;
}

interface SentRequest {
  readonly planned: PlannedRequest;
  /** Unique in the whole run, so that a late statement is never taken for one of a later attempt. */
  readonly id: string;
  readonly client: string;
  readonly beganMs: number;
  endedMs?: number;
  respondedMs?: number;
  result?: MessageOf<"result"> | undefined;
}

/** A request without a response after this long, and ten times as long as the test's own took, has hung. */
const baseTimeoutMs = 10_000;

export function snapshotOf(states: States): Snapshot {
  const { tables, omitted } = mergeContents([...states].flatMap(([{ id }, state]) => (state ? [[id, state] as const] : [])));
  const isPartial = [...states.values()].includes(undefined);
  return { clockMs: Date.now(), tables, omitted, hasDatabase: true, can: onRealProcesses, ...(isPartial && { isPartial }) };
}

export class TestRunner implements AppRunner {
  readonly settings: Settings;
  allow: AppRunner["allow"];
  readonly can = onRealProcesses;
  rewinds = true;
  /** The number of executions. */
  cost = 0;
  readonly overlaps = new Set<string>();
  /** The statements of each execution that confirms a finding. */
  readonly statements = new WeakMap<Execution, readonly TimedStatement[]>();
  /** The tables that were not compared, each with the reason. */
  readonly omitted = new Map<string, string>();
  /** The routes whose attempts a rate limiter has refused. */
  readonly rateLimited = new Set<string>();
  /** The names in `settings.ignore` that no state or response has had. */
  readonly unmatched: UnmatchedNames;
  /** The state from which sequences are executed. */
  test!: PausedTest;
  /** Called before and after each attempt. */
  onAttemptBegins = (): void => {};
  onAttemptEnded = (): void => {};
  private readonly traffic: Traffic;
  private readonly databases: Databases;
  private readonly mustStop: () => boolean;
  private serial = new SerialExecutions();
  private requests = 0;

  /** `mustStop` is called before each execution. */
  constructor(settings: Settings, traffic: Traffic, databases: Databases, mustStop: () => boolean) {
    this.settings = settings;
    this.unmatched = new UnmatchedNames(settings.ignore);
    this.traffic = traffic;
    this.databases = databases;
    this.mustStop = mustStop;
  }

  /** @throws `stopped` if `mustStop` ends the experiment */
  async run<Result>(experiment: Experiment<Result>): Promise<Result> {
    this.serial = new SerialExecutions();
    let next = experiment.next();
    while (next.done !== true) {
      if (this.mustStop()) throw stopped;
      const job = next.value;
      next = experiment.next(
        typeof job === "function"
          ? job()
          : await this.serial.get(job.sequence, job.options, () => this.execute(job.sequence, job.options)),
      );
    }
    return next.value;
  }

  private async execute({ actions }: RequestSequence, options: ExecutionOptions): Promise<Execution> {
    const { traffic, databases, test } = this;
    const { agent, before } = test;
    const { variation = 0, pace, isTrial, needsFirst, bootSeed } = options;
    this.cost++;
    if (agent.isGone) return stoppedExecution({ sentence: "the test process ended during an attempt", isCrash: false });
    if (!(await databases.restore(before)))
      return stoppedExecution({
        sentence: `its databases could not be restored to the state before it (${databases.lastError})`,
        isCrash: false,
      });
    if (variation > 0) await databases.shiftSequences(before, 1 + variation);
    this.onAttemptBegins();
    await agent.call({ kind: "begin", id: test.id, withSites: bootSeed !== undefined });
    traffic.clear();
    const beganMs = monotonicMs();
    const sent: SentRequest[] = [];
    let stateBeforeLastAction = actions.length === 1 ? snapshotOf(before) : undefined;
    let isCutShort = false;
    for (const action of actions) {
      if (options.readsBeforeLastAction === true && action === actions.at(-1))
        stateBeforeLastAction ??= snapshotOf(await databases.read(before));
      if ("group" in action) sent.push(...(await this.sendAll(action.group, action.preemptions)));
      else if ("call" in action) sent.push(...(await this.sendAll([action])));
      else throw new Error("an app inside a test process cannot be restarted");
      if (pace !== "no-wait") await traffic.settle();
      const { result, planned, endedMs } = sent.at(-1)!;
      const mayEnd = isTrial === true || (needsFirst === true && action === actions[0]);
      isCutShort = mayEnd && !isSuccess(result?.response && apiResponseOf(result.response, planned.call));
      if (endedMs === undefined || isCutShort) break;
    }
    if (pace === "no-wait") await traffic.settle();
    await agent.call({ kind: "end" });
    this.onAttemptEnded();
    if (agent.isGone) return stoppedExecution({ sentence: "the test process ended during an attempt", isCrash: false });
    const state = isTrial === true || isCutShort ? undefined : this.withEffects(snapshotOf(await databases.read(before)), sent);
    const execution: Execution = {
      attempts: new Map(sent.map((one) => [one.planned.id, operationOf(one, sent, beganMs)])),
      activities: new Map(sent.map(({ planned, id }) => [planned.id, traffic.tracker.activities.of(id)])),
      stateBeforeLastAction,
      state,
      stateAfterReads: state,
      tookMs: monotonicMs() - beganMs,
      restarts: [],
      firstFaultUs: Number.POSITIVE_INFINITY,
    };
    if (state !== undefined) this.unmatched.seeState(state);
    for (const { planned, result } of sent) {
      const response = result?.response && apiResponseOf(result.response, planned.call);
      for (const part of [response?.body, response]) this.unmatched.see(planned.call.f, part);
    }
    if (isRateLimited(execution)) {
      for (const { planned } of sent) this.rateLimited.add(planned.call.f);
      return stoppedExecution({ sentence: rateLimitReason, isCrash: false });
    }
    for (const [table, why] of Object.entries(state?.omitted ?? {})) this.omitted.set(table, why);
    for (const overlap of overlapsIn(execution)) this.overlaps.add(overlap);
    const isLate = ({ id, respondedMs = 0 }: SentRequest): boolean =>
      traffic.statements.some(({ statement, atMs }) => statement.operation === id && atMs > respondedMs);
    // Under Node.js, late work that only touches memory is usual, and no statement shows it.
    if (agent.forks && !sent.some(isLate)) this.serial.withoutLateWork.add(execution);
    if (bootSeed !== undefined) this.statements.set(execution, this.statementsOf(sent, beganMs));
    return execution;
  }

  /** Without `preemptions` nothing is held. Returns when all have a response, or have timed out. */
  private async sendAll(
    group: readonly PlannedRequest[],
    preemptions?: readonly (readonly Preemption[])[],
  ): Promise<SentRequest[]> {
    const { traffic } = this;
    const { gate, tracker } = traffic;
    const ids = group.map(() => `r${++this.requests}`);
    const schedule = new Schedule(
      ids.map((id, i) => [id, preemptions?.[i] ?? []]),
      (id) => tracker.stateOf(id),
      false,
    );
    const sent: SentRequest[] = [];
    const start = async (id: string): Promise<void> => {
      const nth = ids.indexOf(id);
      const [planned, client] = [group[nth]!, group[nth]!.client ?? `c${nth + 1}`];
      await gate.obey({ kind: "request", request: id, client, operation: planned.call.f });
      const request: SentRequest = { planned, id, client, beganMs: monotonicMs() };
      sent.push(request);
      void this.sendCopies(id, planned.call).then((result) => {
        if (tracker.schedule !== schedule) return;
        const respondedMs = monotonicMs();
        gate.responded(client, result?.response?.status ?? 0, () => {
          // Work after the response belongs to the request, and may be all that overlaps the other one.
          const lastMs = traffic.statements.findLast(({ statement }) => statement.operation === id)?.atMs ?? 0;
          Object.assign(request, { result, respondedMs, endedMs: Math.max(respondedMs, lastMs) });
          schedule.ended(id);
          traffic.notify();
        });
      });
    };
    const { copies = 1 } = group[0]!.call;
    tracker.follow(schedule);
    await gate.obey({ kind: "holding", isOn: preemptions !== undefined && copies === 1 });
    const untilMs = monotonicMs() + baseTimeoutMs + this.test.tookMs * Math.max(10 * group.length, copies);
    for (let nowMs = monotonicMs(); !schedule.isOver && nowMs < untilMs; nowMs = monotonicMs()) {
      const turn = schedule.next(1_000 * nowMs);
      if (turn?.action === "start") await start(turn.id);
      else if (turn?.action === "release")
        for (const item of tracker.admit(1_000 * nowMs)) await gate.obey({ kind: "release", item });
      else if (!schedule.isOver) await traffic.nextEvent(untilMs - nowMs);
    }
    tracker.follow(undefined);
    await gate.obey({ kind: "holding", isOn: false });
    for (const { client, endedMs } of sent) if (endedMs === undefined) gate.responded(client, 0, () => {});
    return sent;
  }

  /** The gate takes the copies of a burst for one request, whose result is the worst of theirs. */
  private async sendCopies(id: string, call: Call): Promise<SentRequest["result"]> {
    const request = requestOfCall(call);
    const ids = Array.from({ length: call.copies ?? 1 }, (_, nth) => (nth === 0 ? id : `${id}.${nth}`));
    const results = await Promise.all(ids.map((one) => this.test.agent.request({ kind: "send", id: one, request })));
    return results.reduce((worst, one) => ((one?.response?.status ?? 0) > (worst?.response?.status ?? 0) ? one : worst));
  }

  /** Adds the outgoing calls as tables, and leaves out what background jobs change. */
  private withEffects(snapshot: Snapshot, sent: readonly SentRequest[]): Snapshot {
    const { background } = this.traffic;
    const tables = { ...snapshot.tables };
    for (const call of sent.flatMap(({ result }) => result?.calls ?? [])) {
      const [endpoint = "", ...path] = call.split("/");
      const name = [endpoint, ...(path.length > 0 ? [splitName(path.join("/"), "/").pattern] : [])].join("/");
      tables[name] = { kind: "call", rows: [...(tables[name]?.rows ?? []), "{}"] };
    }
    const omitted = Object.fromEntries((background?.writes ?? []).map((name) => [name, "a background job changes it"]));
    return { ...snapshot, tables, omitted: { ...snapshot.omitted, ...omitted }, ...(background && { background }) };
  }

  /** A statement comes from the last place at which its request sent something before the statement finished. */
  private statementsOf(sent: readonly SentRequest[], beganMs: number): TimedStatement[] {
    const all = this.traffic.statements.flatMap(({ node, statement, atMs }) => {
      const request = sent.find(({ id }) => id === statement.operation);
      if (request === undefined) return [];
      const sites = request.planned.call.copies === undefined ? request.result?.sites : undefined;
      return {
        atUs: Math.round(1_000 * (atMs - beganMs)),
        database: node.replace(/^copy /, "").split(" ")[0]!,
        statement: { ...statement, operation: request.planned.id },
        stack: sites?.findLast(([sentMs]) => sentMs <= atMs)?.[1] ?? [],
      };
    });
    const sites = sitesOutsideHelpers(
      all.map(({ stack, statement: { verb, reads, writes } }) => ({ stack, shape: `${verb} ${reads} ${writes}` })),
    );
    return all.map(({ stack: _, ...one }, i) => ({ ...one, site: sites[i] }));
  }
}

/** Thrown by `TestRunner.run`. */
export const stopped = Symbol("stopped");

function operationOf(request: SentRequest, all: readonly SentRequest[], beganMs: number): RecordedOperation {
  const { planned, client, result, endedMs } = request;
  const times = all.flatMap((one) => [one.beganMs, one.endedMs ?? Number.POSITIVE_INFINITY]);
  const [positionOf, usOf] = [
    (ms: number) => times.filter((other) => other < ms).length,
    (ms: number) => Math.round(1_000 * (ms - beganMs)),
  ];
  const invoked = {
    id: planned.id,
    client,
    process: Number(client.slice(1)),
    input: planned.call,
    invoked: positionOf(request.beganMs),
    invokedAtUs: usOf(request.beganMs),
  };
  if (result?.response === undefined || endedMs === undefined) {
    const never = { returned: Number.POSITIVE_INFINITY, returnedAtUs: Number.POSITIVE_INFINITY };
    const infoAtUs = usOf(endedMs ?? monotonicMs());
    return {
      ...invoked,
      ...never,
      outcome: "info",
      output: undefined,
      infoAtUs,
      ...(endedMs === undefined && { timedOut: true }),
    };
  }
  const response = apiResponseOf(result.response, planned.call);
  const [refused] = response.status >= 500 ? result.refused : [];
  const output = refused === undefined ? response : { ...response, lacked: `its call to ${refused} was blocked` };
  return { ...invoked, outcome: "ok", output, returned: positionOf(endedMs), returnedAtUs: usOf(endedMs) };
}
