/** Watches each request of the tests, and pauses the test to race one that writes. Afterwards the databases are as the request left them. */

import { changesData } from "../../../hosts/common/activities.ts";
import { notTested } from "../../../text/notes.ts";
import { type Call, isSuccess } from "../../races/call.ts";
import type { Experiment } from "../../races/runner/runner.ts";
import { isListed } from "../../races/settings.ts";
import type { Order } from "../order.ts";
import { appServerId, maxBodyBytes, type Test } from "../protocol.ts";
import { unreadableReason } from "../result.ts";
import { apiResponseOf, callOfRequest, guessRoute } from "../search/captured.ts";
import { isReadMethod } from "../search/reads.ts";
import type { SuiteSearch, TestRequest } from "../search/search.ts";
import { remedyFor } from "../unsealed-run.ts";
import type { Agent, MessageOf } from "./agents.ts";
import type { AppServer } from "./app-server.ts";
import { type Databases, putFirst, type States } from "./databases.ts";
import { snapshotOf, stopped, type TestRunner } from "./runner.ts";
import type { SuiteLog } from "./suite-log.ts";
import { monotonicMs, type Traffic } from "./traffic.ts";

export interface InterceptorParts {
  readonly traffic: Traffic;
  readonly databases: Databases;
  readonly runner: TestRunner;
  readonly search: SuiteSearch;
  readonly log: SuiteLog;
  readonly appServer: AppServer | undefined;
  readonly unsealed: Order["unsealed"];
  /** Whether no further request is raced. */
  isOver(): boolean;
  /** The addresses of other database servers to which this process is connected. */
  foreignServersOf(pid: number): Promise<readonly string[]>;
  /** Ends the test command, because nothing is left to try. */
  finish(): void;
  fail(error: unknown): void;
}

interface Watched {
  readonly agent: Agent;
  readonly id: number;
  readonly test: Test;
  /** Undefined if the request will not be raced. */
  readonly before: States | undefined;
  readonly beganMs: number;
  /** It is a GET, or has another method that is meant to change nothing. */
  readonly isRead: boolean;
  isOverlapped: boolean;
}

/** An experiment with the state from which it starts. It returns why it gave no verdict, if it gave none. */
interface Job {
  readonly before: States;
  run(): Experiment<string | undefined>;
}

/** How many writes are kept as possible causes of a refusal, each with its state. */
const maxRecentWrites = 12;

/** The test's own request, as the gate knows it. */
const client = "test";

const obstacleIn = ({ obstacle }: MessageOf<"response">, otherStores: readonly string[]): string | undefined =>
  otherStores.length > 0
    ? `it may also use ${otherStores.join(" and ")}, which seedquake cannot restore; if that is a service such as mail, mock its client in the tests`
    : obstacle;

const needsOutside = (blocked: readonly string[]): string =>
  `the tests reach it only if they can use ${blocked.join(" and ") || "what is outside their processes"}, which is blocked in a run with attempts; ${remedyFor(blocked)}`;

export class Interceptor {
  /** The route that is being raced. */
  racing: string | undefined;
  private readonly parts: InterceptorParts;
  private watched: Watched | undefined;
  private recentWrites: (TestRequest & { readonly before: States })[] = [];
  /** Writes that have been let through without being watched, and have no response yet. */
  private readonly unwatched = new Map<Agent, Set<number>>();
  private requests = 0;
  private turn: Promise<unknown> = Promise.resolve();

  constructor(parts: InterceptorParts) {
    this.parts = parts;
  }

  /** Messages are handled one at a time, so requests that a test sends together stay in their order. Without one, the agent has gone. */
  handle(agent: Agent, message?: MessageOf<"request" | "response">): void {
    const test = this.parts.log.testOf(agent);
    const work = async (): Promise<void> => {
      if (message?.kind === "request") return this.begin(agent, message, test);
      const { watched } = this;
      const isWatched = watched?.agent === agent && (message === undefined || message.id === watched.id);
      if (message === undefined) this.unwatched.delete(agent);
      else this.unwatched.get(agent)?.delete(message.id);
      try {
        if (message !== undefined) await this.respond(message, isWatched ? watched : undefined);
      } finally {
        if (isWatched) this.release();
        if (message !== undefined) agent.send({ kind: "finish", id: message.id });
      }
    };
    this.turn = this.turn.then(work).catch(this.parts.fail);
  }

  /** Settles when no message is left to handle. */
  idle(): Promise<unknown> {
    return this.turn;
  }

  private async begin(agent: Agent, { id, method, url, route }: MessageOf<"request">, test: Test): Promise<void> {
    const { traffic, databases, search, log, unsealed } = this.parts;
    const isRead = isReadMethod(method);
    // A read that is still open, such as a long poll, must not keep a write from being raced.
    if (this.watched?.isRead === true && !isRead) this.release();
    const isOverlapped = [...this.unwatched.values()].some(({ size }) => size > 0);
    // Reads outside the tests are health checks and the like.
    if (this.watched !== undefined || (isRead && (isOverlapped || !log.isTestRunning || this.parts.isOver()))) {
      if (this.watched?.isRead === isRead) this.watched.isOverlapped = true;
      if (!isRead) this.unwatched.set(agent, (this.unwatched.get(agent) ?? new Set<number>()).add(id));
      agent.send({ kind: "proceed", id, mayRace: false });
      return;
    }
    const known = route ?? log.routeOf(method, url);
    const mayRace =
      !this.parts.isOver() &&
      (unsealed === undefined || (agent.forks && !unsealed.raced.includes(known ?? ""))) &&
      search.mayWant(known, test, isRead);
    search.reads.followsWrite = !isRead;
    const before = mayRace ? await databases.watch(agent.forks || this.parts.appServer !== undefined) : undefined;
    traffic.pid = agent.pid;
    traffic.clear();
    await traffic.gate.obey({
      kind: "request",
      request: `t${++this.requests}`,
      client,
      operation: known ?? guessRoute(method, url),
    });
    this.watched = { agent, id, test, before, beganMs: monotonicMs(), isRead, isOverlapped };
    agent.send({ kind: "proceed", id, mayRace });
  }

  private release(): void {
    const { traffic, databases } = this.parts;
    traffic.gate.responded(client, 0, () => {});
    traffic.gate.forgetBackground();
    traffic.pid = undefined;
    traffic.background = undefined;
    databases.release();
    this.watched = undefined;
  }

  private async respond(message: MessageOf<"response">, watched: Watched | undefined): Promise<void> {
    const { traffic, search, log, runner } = this.parts;
    const { request, response } = message;
    const route = message.route ?? guessRoute(request.method, request.url);
    if (isReadMethod(request.method)) return this.respondToRead(message, route, watched);
    const call = callOfRequest(request, route);
    const hasSucceeded = response !== undefined && isSuccess(apiResponseOf(response, call));
    log.called(call.f, request.url);
    if (watched === undefined) {
      if (hasSucceeded) log.notRaced(call.f, "the test sent it together with another request");
      return;
    }
    if (response === undefined || response.status >= 500) return;
    const { agent, test, before } = watched;
    const tookMs = monotonicMs() - watched.beganMs;
    traffic.gate.responded(client, response.status, () => {});
    // A write may follow the response, also that of a refusal.
    if (before !== undefined) await traffic.settle();
    const own = { call, test, activity: traffic.tracker.activities.of(`t${this.requests}`), isForked: agent.forks };
    const otherStores = await this.otherStoresOf(watched, message);
    const [hasChanged, isSkipped] = [this.hasChangedData(), isListed(runner.settings.skip, call.f)];
    if (isSkipped && hasSucceeded) search.skipped(own);
    const isWanted = hasSucceeded
      ? this.recordSuccess(call.f, otherStores) && search.wants(own)
      : hasChanged && !isSkipped && search.wantsRefused(own);
    const sealing = this.whyUnsealed(watched, message, otherStores);
    if (sealing !== undefined && isWanted && hasSucceeded) log.notRaced(call.f, sealing);
    if (sealing !== undefined || before === undefined || isSkipped || !this.mayRace(call.f)) return;
    const method = hasSucceeded ? "race" : "raceRefused";
    const jobs: Job[] = isWanted ? [{ before, run: () => search[method]({ ...own, before: snapshotOf(before) }) }] : [];
    const obstacle = (): string | undefined => this.obstacleTo(watched, message, otherStores);
    if (hasSucceeded && hasChanged) {
      if (obstacle() === undefined) this.remember(own, before);
    } else
      for (const cause of search.causesOf(own, response.status, this.writesLike(before)))
        jobs.push({ before: cause.before, run: () => search.raceCause(own, response.status, cause) });
    const reason =
      jobs.length === 0 ? undefined : (obstacle() ?? (await this.race({ ...watched, before }, call.f, tookMs, jobs)));
    if (reason === undefined) return;
    if (hasSucceeded && hasChanged) log.notRaced(call.f, reason);
    else log.notes.add(notTested(`a refused request to ${call.f}${isWanted ? " that writes" : ""}: ${reason}`));
  }

  /** A read that has changed a database is raced as a write. It counts as a route that writes only if that was possible. */
  private async respondToRead(message: MessageOf<"response">, route: string, watched: Watched | undefined): Promise<void> {
    const { traffic, search, log, runner } = this.parts;
    const { request, response } = message;
    log.tookRoute(route, request.url);
    if (watched === undefined || response === undefined) return;
    const { agent, test, before } = watched;
    const [id, tookMs] = [`t${this.requests}`, monotonicMs() - watched.beganMs];
    const hasChanged = traffic.statements.some(({ statement }) => statement.operation === id && changesData(statement));
    const activity = traffic.tracker.activities.of(id);
    const hasWritten = hasChanged && response.status < 400 && !isListed(runner.settings.skip, route);
    if (!search.reads.isWrite(route, hasWritten ? activity : undefined)) return;
    traffic.gate.responded(client, response.status, () => {});
    await traffic.settle();
    const call: Call = { ...callOfRequest(request, route), writes: true };
    const own = { call, test, activity, isForked: agent.forks };
    const otherStores = await this.otherStoresOf(watched, message);
    if (!this.mayRace(route)) return;
    if (before === undefined)
      return search.reads.notRaced(
        route,
        "its earlier requests only read, so the state before it was not saved; run its test by itself",
      );
    const obstacle = this.whyUnsealed(watched, message, otherStores) ?? this.obstacleTo(watched, message, otherStores);
    if (obstacle !== undefined) return search.reads.notRaced(route, obstacle);
    this.remember(own, before);
    if (!search.wants(own)) return;
    const run = (): Experiment<string | undefined> => search.race({ ...own, before: snapshotOf(before) });
    const reason = await this.race({ ...watched, before }, route, tookMs, [{ before, run }]);
    if (reason !== undefined) return search.reads.notRaced(route, reason);
    search.reads.wasRaced(route, activity);
    log.called(route, request.url);
    log.wrote(route);
  }

  private mayRace(route: string): boolean {
    return !this.parts.isOver() && this.parts.unsealed?.raced.includes(route) !== true;
  }

  /** What an attempt leaves in memory, or a worker reads from its rows, could leave a process that is not sealed. */
  private whyUnsealed({ agent }: Watched, message: MessageOf<"response">, otherStores: readonly string[]): string | undefined {
    const { unsealed, log } = this.parts;
    if (unsealed === undefined || (agent.forks && message.hasWorkers !== true && log.agents.size <= 1)) return undefined;
    return obstacleIn(message, otherStores) ?? needsOutside(unsealed.blocked);
  }

  private remember(request: TestRequest, before: States): void {
    this.recentWrites = [...this.recentWrites, { ...request, before }].slice(-maxRecentWrites);
  }

  /** The recent writes whose states cover the same databases. */
  private writesLike(states: States): typeof this.recentWrites {
    return this.recentWrites.filter(
      ({ before }) => before.size === states.size && [...before.keys()].every((one) => states.has(one)),
    );
  }

  /** Logs where a successful request has written, and returns whether it can be raced. */
  private recordSuccess(route: string, otherStores: string[]): boolean {
    const { log, runner } = this.parts;
    const [hasChanged, isSkipped] = [this.hasChangedData(), isListed(runner.settings.skip, route)];
    log.succeeded(route, otherStores);
    if (!hasChanged && otherStores.length === 0) return false;
    if (isSkipped) log.skipped(route);
    else if (hasChanged) log.wrote(route);
    else log.wroteElsewhere(route, otherStores);
    return hasChanged && !isSkipped;
  }

  private hasChangedData(): boolean {
    return this.parts.traffic.statements.some(({ statement }) => changesData(statement));
  }

  /** Listing the servers can take a process of its own, so that is done only for a request that may be raced. */
  private async otherStoresOf({ agent, before }: Watched, { otherStores }: MessageOf<"response">): Promise<string[]> {
    return [...new Set([...otherStores, ...(before === undefined ? [] : await this.parts.foreignServersOf(agent.pid))])];
  }

  /** Why the request must not be repeated. */
  private obstacleTo(
    { agent, before, isOverlapped }: Watched,
    message: MessageOf<"response">,
    otherStores: readonly string[],
  ): string | undefined {
    const obstacle = obstacleIn(message, otherStores);
    if (obstacle !== undefined) return obstacle;
    if (message.request.body.length * 0.75 > maxBodyBytes) return `its body has more than ${maxBodyBytes / 1e6} MB`;
    if (isOverlapped) return "the test sent it together with another request";
    if (this.parts.log.runsBeside(agent)) return "another test was running in parallel; run the tests with one worker";
    if ([...before!.values()].includes(undefined)) return `${unreadableReason} (${this.parts.databases.lastError})`;
    const uncommitted = this.parts.databases.uncommittedIn(before!);
    if (uncommitted.some(({ kind }) => kind !== "postgres"))
      return "the test runs inside a transaction that it rolls back, which is supported only for PostgreSQL; let the tests commit, and clean up by deleting";
    if (uncommitted.length > 0 && !agent.forks && this.parts.appServer === undefined)
      return "the test runs inside a transaction that it rolls back, where requests cannot overlap; give --start the command that starts the server, which needs isolation";
    return undefined;
  }

  private async race(
    { agent, id, test, before }: Watched & { readonly before: States },
    route: string,
    tookMs: number,
    jobs: readonly Job[],
  ): Promise<string | undefined> {
    const { databases, runner, search, log, traffic } = this.parts;
    const used = traffic.statements.map(({ node }) => node);
    for (const job of jobs) putFirst(job.before, used);
    const paused = [...log.agents].filter(({ forks }) => !forks);
    this.racing = route;
    // The agent of a process that waits in a blocking call cannot reply.
    for (const other of paused) if (other !== agent) other.call({ kind: "pause" }).catch(() => {});
    if (!agent.forks) await agent.call({ kind: "pause" });
    let after: States | undefined;
    const uncommitted = databases.uncommittedIn(before);
    const appServer = agent.forks || uncommitted.length === 0 ? undefined : this.parts.appServer;
    try {
      let isRestarted = false;
      for (const database of uncommitted) if (await databases.useCopyOf(database, appServer !== undefined)) isRestarted = true;
      if (agent.forks) databases.reuseSessions();
      const own = await appServer?.resume(isRestarted, agent.env);
      if (typeof own === "string") return own;
      if (own !== undefined) await this.switchTo(own);
      after = await databases.read(before, true);
      if ([...after.values()].includes(undefined)) {
        after = undefined;
        return `a database could not be read after it (${databases.lastError})`;
      }
      let reason: string | undefined;
      for (const job of jobs) {
        runner.test = { ...(own === undefined ? { agent, id } : { agent: own, id: appServerId }), before: job.before, tookMs };
        reason = (await runner.run(job.run())) ?? reason;
      }
      return reason;
    } catch (error) {
      if (error instanceof Error) error.message = `${route}: ${error.message}`;
      if (error !== stopped) throw error;
      return "the search was stopped";
    } finally {
      // The requests of a burst may still hold locks, and no further test will run.
      if (search.hasSentBursts) this.parts.finish();
      else if (after !== undefined && !(await databases.restore(after))) log.notRestored(test);
      appServer?.suspend();
      for (const other of paused) other.send({ kind: "resume" });
      this.racing = undefined;
    }
  }

  /** Follows the app's own process from now on. Its timers stand still, so its background jobs end with their current turn. */
  private async switchTo(agent: Agent): Promise<void> {
    const { traffic } = this.parts;
    traffic.pid = agent.pid;
    await agent.call({ kind: "pause" });
    await traffic.settle();
    traffic.gate.forgetBackground();
    traffic.background = undefined;
  }
}
