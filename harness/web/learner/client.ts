/** Sends requests to the app one at a time, and reports the response, what the app read, and which stores it changed. */

import { stripVTControlCharacters } from "node:util";
import type { ScriptedRun } from "../../check/checkers/reruns.ts";
import { finalRequestId } from "../../check/final-requests.ts";
import { tableOfKey } from "../../hosts/common/activities.ts";
import { storeCookies } from "../../hosts/common/api-client/cookies.ts";
import { type ApiResponse, type Command, type HttpRequest, withCookies } from "../../hosts/common/api-client/http.ts";
import type { LiveWorld } from "../../hosts/live/host.ts";
import type { Prepared } from "../../run/prepared.ts";
import { rerunsOf } from "../../run/reruns.ts";
import { record } from "../../run/simulate.ts";
import type { Stop } from "../../sim/model/budgets.ts";
import type { Statement, TraceRecord } from "../../sim/model/trace.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { isRecord } from "../races/call.ts";
import { rateLimitWaitsUs } from "../races/retries.ts";
import { RemoteObserver } from "./live/remote-observer.ts";
import { fieldsNamedIn, messagesOf } from "./messages.ts";
import type { RawRoute } from "./observe/adapter.ts";
import { HostedObserver } from "./observe/hosted.ts";
import { emptyObservation, type Observation } from "./observe/tracking.ts";

/** The headers and cookies of a user's requests. */
export interface Session {
  headers: Readonly<Record<string, string>>;
  readonly cookies: Map<string, string>;
}

export const newSession = (): Session => ({ headers: {}, cookies: new Map() });

export interface Exchange {
  readonly request: HttpRequest;
  readonly response: ApiResponse | undefined;
  /** 0 without a response. For GraphQL and for a refusal with 200, the status that a usual API would have given. */
  readonly status: number;
  /** The names of the headers that the log-in added to the request. */
  readonly sessionHeaders?: readonly string[];
  readonly observation: Observation;
  readonly statements: readonly Statement[];
  /** The tables and keys that it changed, apart from those that reads change too. */
  readonly changed: readonly string[];
  /** Errors that the response may hide: those of the database, and what the app logged or threw. */
  readonly errors: readonly string[];
}

export const isOk = ({ status }: Pick<Exchange, "status">): boolean => status >= 200 && status < 300;
export const isDenied = ({ status }: Pick<Exchange, "status">): boolean => status === 401 || status === 403;

/** During a simulated run, the global `performance` is not the real one. */
export const realNowMs = performance.now.bind(performance);

const pauseUs = 30_000;
const quietUs = 500_000;
/** A wait ends after this many events, because an app that polls makes virtual time costly. */
const maxEventsOfWait = 50_000;

/** Thrown through the work of a run at the deadline. */
const outOfTime = Symbol("out of time");

/** Starts the app as often as needed. What it learns about the app's stores outlasts a run. */
export class Host {
  readonly observer = new HostedObserver();
  /** Writes that happen whatever is requested, such as those to a table of sessions. */
  readonly incidental = new Set<string>();
  /** Whether the app has sent a statement to a database. */
  hasDatabase = false;
  requests = 0;
  /** From this value of `performance.now()` on, no request is sent and no run begins. */
  deadlineMs = Number.POSITIVE_INFINITY;
  /** The server of the role `db`. Without that role, the app's database is SQLite, if it has one. */
  readonly databaseKind: string;
  private readonly prepared: Prepared;

  constructor(prepared: Prepared) {
    this.prepared = prepared;
    const hasRole = prepared.protocol.roles?.some(({ name }) => name === "db") === true;
    this.databaseKind = (prepared.world as Partial<LiveWorld>).services?.["db"] ?? (hasRole ? "postgres" : "sqlite");
  }

  get isOutOfTime(): boolean {
    return realNowMs() >= this.deadlineMs;
  }

  /** Starts the app from scratch without faults, and lets `work` use it. Returns why the run ended early, if it did. */
  run(work: (client: Client) => void): Promise<Stop | undefined> {
    if (this.isOutOfTime) return Promise.resolve(undefined);
    let trace: readonly TraceRecord[] = [];
    const reruns = rerunsOf(this.prepared, (prepared, seed, options) =>
      record(prepared, seed, {
        ...options,
        step(_event, cluster) {
          ({ trace } = cluster);
        },
      }),
    );
    const script = (run: ScriptedRun): [] => {
      try {
        work(new Client(this, run, () => trace));
      } catch (error) {
        if (error !== outOfTime) throw error;
      }
      return [];
    };
    return inMacrotask(() => this.observer.during(() => reruns.calm(script, { seed: 1, trace: true }).stop));
  }
}

export class Client {
  readonly host: Host;
  private readonly run: ScriptedRun;
  private readonly trace: () => readonly TraceRecord[];
  private readonly observer: HostedObserver | RemoteObserver;
  private position = 0;
  private canResetRateLimit = true;

  /** Waits until the app listens and its start-up statements have ended. */
  constructor(host: Host, run: ScriptedRun, trace: () => readonly TraceRecord[]) {
    this.host = host;
    this.run = run;
    this.trace = trace;
    this.observer = run.can.seeInside ? host.observer : new RemoteObserver((request) => this.perform({ ...request }));
    run.awaitServers("all");
    for (let waits = 0; waits < 10 && (waits === 0 || statementsIn(this.newRecords()).length > 0); waits++) run.pause(quietUs);
  }

  routes(): RawRoute[] {
    return this.observer.routes();
  }

  /** Waits out rate limits. `isTracked`: whether the app gets proxies, which show what it reads but may disturb it. */
  send(request: HttpRequest, session: Session = newSession(), isTracked = false): Exchange {
    let exchange = this.sendOnce(request, session, isTracked);
    const { run } = this;
    if (exchange.status === 429 && !run.can.controlTime && this.canResetRateLimit) {
      // A real window takes too long to wait for, and most limiters count in memory.
      for (const node of run.awaitServers("all")) run.restart(node);
      run.awaitServers("all");
      run.pause(quietUs);
      exchange = this.sendOnce(request, session, isTracked);
      this.canResetRateLimit = exchange.status !== 429;
    }
    for (const waitUs of run.can.controlTime ? rateLimitWaitsUs : []) {
      if (exchange.status !== 429) break;
      this.wait(waitUs);
      exchange = this.sendOnce(request, session, isTracked);
    }
    return exchange;
  }

  /** Whether the app file has a function `login`. */
  hasOwnLogin(): boolean {
    return Object(this.command({ kind: "list-flows" })).hasLogin === true;
  }

  /** The names under `accounts` in the app file. */
  ownAccounts(): readonly string[] {
    return Object(this.command({ kind: "list-flows" })).accounts ?? [];
  }

  /** Runs the app file's `login` for a user. */
  runOwnLogin(user: string): { readonly session: Session; readonly exchanges: readonly Exchange[] } {
    const { exchanges = [], grants = {} } = Object(this.command({ kind: "run-flow", user })) as {
      readonly exchanges?: readonly { readonly request: HttpRequest; readonly response: ApiResponse }[];
      readonly grants?: Session["headers"];
    };
    const session = { ...newSession(), headers: grants };
    for (const { response } of exchanges) storeCookies(session.cookies, response.cookies);
    const unobserved = { observation: emptyObservation(), statements: [], changed: [], errors: [] };
    return {
      session,
      exchanges: exchanges.map(({ request, response }) => ({
        request,
        response,
        status: response.status,
        ...unobserved,
      })),
    };
  }

  private command(command: Command): unknown {
    return this.perform({ f: command.kind, command });
  }

  /** Undefined if the operation failed. */
  private perform(op: { readonly f: string; readonly [field: string]: unknown }): unknown {
    const { run } = this;
    const [host = "api"] = run.awaitServers("one");
    const [done] = run.perform([
      { id: finalRequestId("learn", ++this.host.requests), client: run.clients[0]!, atUs: run.nowUs, op: { ...op, host } },
    ]);
    return done?.outcome === "ok" ? done.output : undefined;
  }

  wait(forUs: number): void {
    const { run } = this;
    const [untilUs, lastEvent] = [run.nowUs + forUs, run.events + maxEventsOfWait];
    while (run.nowUs < untilUs && run.events < lastEvent) run.wait(Math.min(1e6, untilUs - run.nowUs));
  }

  /** Records the writes of a read or of a request to an unknown path. They no longer count as the effect of any request. */
  ignoreChanges({ statements }: Exchange): void {
    for (const statement of committedWrites(statements)) this.host.incidental.add(shapeOf(statement));
  }

  private sendOnce(request: HttpRequest, session: Session, isTracked: boolean): Exchange {
    const { run, host } = this;
    if (host.isOutOfTime) throw outOfTime;
    const headers = withCookies({ ...session.headers, ...request.headers }, session.cookies);
    this.newRecords();
    const json = request.body === undefined ? undefined : JSON.stringify(request.body);
    const [response, observation] = this.observer.request(json, isTracked, () => {
      const response = this.perform({ ...request, headers }) as ApiResponse | undefined;
      run.pause(response?.status === 202 ? 2 * quietUs : pauseUs);
      return response;
    });
    storeCookies(session.cookies, response?.cookies);
    const records = this.newRecords();
    const statements = statementsIn(records);
    const isIdle = host.hasDatabase && statements.length === 0;
    const status = request.f.includes("#")
      ? graphqlStatus(response)
      : (isIdle && statusOfRefusal(response)) || (response?.status ?? 0);
    const writes = committedWrites(statements).filter((statement) => !host.incidental.has(shapeOf(statement)));
    const changed = [...new Set(writes.flatMap(storesOf))].sort();
    // A handler may log an error and respond as if nothing had happened.
    const logged = status >= 500 || changed.length === 0 ? loggedErrors(records) : [];
    const errors = [...statements.flatMap(({ error }) => error ?? []), ...observation.errors, ...logged];
    return { request, response, status, observation, statements, changed, errors, sessionHeaders: Object.keys(session.headers) };
  }

  private newRecords(): readonly TraceRecord[] {
    const records = this.trace().slice(this.position);
    this.position += records.length;
    this.host.hasDatabase ||= records.some(({ kind }) => kind === "statement");
    return records;
  }
}

function loggedErrors(records: readonly TraceRecord[]): string[] {
  const lines = records.flatMap((one) => (one.kind === "log" ? stripVTControlCharacters(one.message).split("\n") : []));
  const isError = (line: string): boolean =>
    /error|exception|cannot be null|is missing/i.test(line) && !/^\s*at |^\s*[\w:]+\W*$|^(?:Executing|query)\b/.test(line);
  return lines.filter(isError).slice(0, 8);
}

const statementsIn = (records: readonly TraceRecord[]): Statement[] => records.filter((one) => one.kind === "statement");

/** Tables by their names, and keys of Redis by their patterns. */
const storesOf = ({ language, writes = [] }: Statement): readonly string[] =>
  language === "sql" ? writes : writes.map(tableOfKey);

/** A statement without its values. */
const shapeOf = (statement: Statement): string =>
  statement.language === "sql"
    ? statement.text.replace(/'[^']*(?:'|$)|\d+/g, "?").slice(0, 60)
    : `${statement.verb} ${storesOf(statement)}`;

/** The statements that changed something, and were not rolled back. */
function committedWrites(statements: readonly Statement[]): Statement[] {
  let writes: Statement[] = [];
  const begun = new Map<number, number>();
  for (const [i, statement] of statements.entries()) {
    const { language, verb, text, connection, rowCount, error, blocked, rolledBack } = statement;
    if (verb === "BEGIN" || verb === "START") begun.set(connection, i);
    else if (rolledBack === true || (verb === "ROLLBACK" && !/\bto\b/i.test(text))) {
      const undone = statements.slice(begun.get(connection) ?? i, i).filter((one) => one.connection === connection);
      writes = writes.filter((one) => !undone.includes(one));
    } else if (storesOf(statement).length > 0 && error === undefined && blocked !== true) {
      const onlyLocks = verb === "SELECT" && /\bfor (?:no key )?(?:update|share)\b/i.test(text);
      if (language === "command" || (rowCount !== 0 && !onlyLocks)) writes.push(statement);
    }
  }
  return writes;
}

/** Some apps respond with 200 to everything. Undefined unless the response is a short complaint about the credentials or the fields. */
function statusOfRefusal(response: ApiResponse | undefined): number | undefined {
  if (response?.status !== 200 || !isRecord(response.body) || Object.keys(response.body).length > 3) return undefined;
  const messages = messagesOf({ response, errors: [] });
  const isAboutCredentials = (message: string): boolean =>
    /\bunauth|\baccess denied/i.test(message) ||
    (/\b(?:token|jwt|auth\w*|logged in)\b/i.test(message) &&
      /\b(?:error|required|invalid|missing|expired|failed|not?)\b/i.test(message));
  if (messages.some(isAboutCredentials)) return 401;
  return messages.some((message) => fieldsNamedIn(message).length > 0) ? 400 : undefined;
}

function graphqlStatus(response: ApiResponse | undefined): number {
  if (response === undefined || !isRecord(response.body)) return response?.status ?? 0;
  const { errors, data } = response.body;
  if (Array.isArray(errors) && errors.length > 0) {
    const text = JSON.stringify(errors.map((error) => [error?.message, error?.extensions?.code]));
    if (/unauthenticated|not authenticated|unauthori[sz]ed|(?:log|sign)(?:ged|ed)?[ -]?in\b|authentication/i.test(text))
      return 401;
    if (/forbidden|not authori[sz]ed|access denied|permission/i.test(text)) return 403;
    return Math.max(response.status, 400);
  }
  return response.status === 200 && Object.values(Object(data)).every((value) => value === null) ? 404 : response.status;
}
