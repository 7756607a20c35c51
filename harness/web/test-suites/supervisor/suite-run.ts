/** One run of a test suite: offers the databases, runs the set-up and the tests with the agents in them, and collects the outcome. */

import { delimiter, join } from "node:path";
import { onLocalhost, standardEndpoints, standardPorts } from "../../../hosts/live/isolation/endpoints.ts";
import { describeRefusals, type Outside, watchOutside } from "../../../hosts/live/isolation/outside.ts";
import type { Child } from "../../../hosts/live/supervisor/child.ts";
import { claimPorts } from "../../../hosts/live/supervisor/proxies.ts";
import type { Supervisor } from "../../../hosts/live/supervisor/supervisor.ts";
import { notTested } from "../../../text/notes.ts";
import { fillPlaceholders, type Ports, readProjectVariables, usualVariables } from "../addresses.ts";
import { errorIn, plainLine, quotedOutput } from "../error-line.ts";
import { isNew } from "../findings.ts";
import type { Order, SupervisorEvent, TestRunOutcome } from "../order.ts";
import { type AgentSettings, settingsVariable } from "../protocol.ts";
import { databaseKinds } from "../result.ts";
import { untestedKinds } from "../search/hazards.ts";
import { SuiteSearch } from "../search/search.ts";
import { neverConnected, SetupGuard } from "../setup/guarded-setup.ts";
import { serverLister } from "../setup/held-servers.ts";
import { type AgentListener, listenForAgents } from "./agents.ts";
import { AppServer } from "./app-server.ts";
import { Databases } from "./databases.ts";
import { FindingList } from "./finding-list.ts";
import { Interceptor } from "./interceptor.ts";
import { rateLimitReason } from "./rate-limits.ts";
import { TestRunner } from "./runner.ts";
import { Seal } from "./seal.ts";
import { SuiteLog } from "./suite-log.ts";
import { Traffic } from "./traffic.ts";
import { Watchdog } from "./watchdog.ts";

type Addresses = Pick<AgentSettings, "ports" | "socketPaths"> & { readonly free: Ports };

const progressEveryMs = 250;
const neverOverlapped =
  "requests never overlapped: while one was held, no other reached the database; give the tests a pool of at least two connections";

export class SuiteRun {
  private readonly supervisor: Supervisor;
  private readonly order: Order;
  private readonly emit: (event: SupervisorEvent) => void;
  private readonly traffic: Traffic = new Traffic(() => this.databases.isAccepting());
  private readonly log = new SuiteLog();
  private readonly databases: Databases;
  private readonly runner: TestRunner;
  private readonly search: SuiteSearch;
  private readonly findings: FindingList;
  private seal: Seal | undefined;
  /** That of the test command. */
  private pid: number | undefined;
  private outputLines = 0;
  private errorLine: string | undefined;
  /** In the run with the tests' real effects, --time and --bail end only the search. */
  private isSearchOver = false;
  private command: Child | undefined;
  private outside: Outside | undefined;
  private stoppedBy: TestRunOutcome["stoppedBy"];
  private error: string | undefined;
  private hasSetupFailed = false;

  constructor(supervisor: Supervisor, order: Order, emit: (event: SupervisorEvent) => void) {
    this.supervisor = supervisor;
    this.order = order;
    this.emit = emit;
    this.databases = new Databases(supervisor, this.traffic.gate);
    this.traffic.onSchemaChange = () => this.databases.schemaChanged();
    // A test's caches are part of its process, and no wait lets them expire.
    const settings = { ...order.settings, "stale-for": "0s", "side-effects": "best-effort" } as const;
    this.runner = new TestRunner(settings, this.traffic, this.databases, () => this.isStopped || this.isSearchOver);
    this.runner.allow = order.allow;
    this.runner.onAttemptBegins = () => this.seal?.attemptBegins();
    this.runner.onAttemptEnded = () => this.seal?.undoAttempt();
    this.search = new SuiteSearch(this.runner, order, (race) =>
      this.findings.add(race, this.runner.statements.get(race.execution)),
    );
    this.findings = new FindingList(this.search, order.settings, (finding) => {
      emit({ kind: "finding", finding });
      if (order.bail !== undefined && isNew(finding, order.bail.known)) this.stop("bail");
    });
    supervisor.onNews = () => {
      for (const news of supervisor.news.splice(0)) {
        if (news.kind !== "failed") continue;
        this.error ??= news.sentence;
        void this.command?.kill();
      }
    };
  }

  private get isStopped(): boolean {
    return this.stoppedBy !== undefined || this.error !== undefined;
  }

  stop(reason: NonNullable<TestRunOutcome["stoppedBy"]>): void {
    if (this.order.unsealed !== undefined && (reason === "time" || reason === "bail")) {
      this.isSearchOver = true;
      return;
    }
    this.stoppedBy ??= reason;
    void this.command?.kill();
  }

  /** Restores the files of a sealed run, unless it was no more than a plain run. Call it once its processes are gone. */
  close(): TestRunOutcome["seal"] {
    const code = this.command?.code;
    const mayBeDisturbed = this.runner.cost > 0 && (code !== 0 || this.log.failed.size > 0);
    return this.seal?.close({ mustUndo: mayBeDisturbed || this.order.isReplay, pid: this.pid, wasKilled: code === undefined });
  }

  async run(): Promise<TestRunOutcome> {
    await this.runCommands().catch((error: unknown) => this.supervisor.fail(error));
    return this.outcome();
  }

  private async runCommands(): Promise<void> {
    const { order, supervisor, log, search } = this;
    if (order.isIsolated) this.outside = await watchOutside();
    const { free, ports, socketPaths } = await this.offerDatabases();
    const usual = order.isIsolated ? {} : usualVariables([...readProjectVariables(order.folder), process.env], free);
    const env = { ...process.env, ...usual, ...fillPlaceholders(order.variables, free) };
    if (order.setup !== undefined) await this.runSetup(order.setup, env, ports);
    if (!order.isIsolated)
      this.seal = new Seal({
        isWholeRun: order.unsealed === undefined,
        project: order.folder,
        supervisorFolder: supervisor.folder,
        ports,
      });
    const seal = this.seal?.settings;
    const withAgents = (settings: Pick<AgentSettings, "socket" | "only" | "isAppServer">): NodeJS.ProcessEnv => ({
      ...env,
      // npm's look for a newer version of itself would count as an outgoing call of the tests.
      npm_config_update_notifier: "false",
      // turbo would keep the agents' variables from its tasks, or print an earlier run from its cache.
      ...(order.isIsolated && { TURBO_ENV_MODE: "loose", TURBO_FORCE: "true" }),
      [settingsVariable]: JSON.stringify({
        ...settings,
        ports,
        socketPaths,
        project: order.folder,
        seal,
      } satisfies AgentSettings),
      NODE_OPTIONS: [`--require ${JSON.stringify(order.agents.node)}`, env["NODE_OPTIONS"]].filter(Boolean).join(" "),
      PYTHONPATH: [order.agents.python, env["PYTHONPATH"]].filter(Boolean).join(delimiter),
    });
    // Without isolation, the app's usual configuration would lead it to the user's own database.
    const appServer =
      order.start === undefined || !order.isIsolated
        ? undefined
        : new AppServer(supervisor, {
            command: order.start,
            cwd: order.folder,
            env: (socket) => withAgents({ socket, isAppServer: true }),
            onLine: (line) => this.emit({ kind: "output", text: `[app] ${line}\n` }),
          });
    const listServers = serverLister("-p");
    const interceptor = new Interceptor({
      traffic: this.traffic,
      databases: this.databases,
      runner: this.runner,
      search,
      log,
      appServer,
      unsealed: order.unsealed,
      isOver: () => this.isStopped || this.isSearchOver || !order.races,
      foreignServersOf: async (pid) =>
        (await listServers(pid))
          .filter(
            ({ service, address, port }) =>
              service && !socketPaths.includes(address) && !(isLoopback(address) && ports.includes(port!)),
          )
          .map(({ address }) => address),
      finish: () => this.stop("burst"),
      fail: (error) => supervisor.fail(error instanceof TypeError ? new Error(`internal error: ${error.stack}`) : error),
    });
    const socket = join(supervisor.folder, "agents");
    const listener: AgentListener = (agent, message) => {
      log.record(agent, message);
      if (message === undefined || message.kind === "request" || message.kind === "response") interceptor.handle(agent, message);
    };
    await listenForAgents(socket, listener, (database) => this.databases.start(database));
    const watchdog = new Watchdog();
    const progress = setInterval(() => {
      const [{ cost }, nowMs] = [this.runner, performance.now()];
      const hasHung =
        watchdog.hasHung(log, cost, nowMs) || this.seal?.isStuck(log.testCount + cost, this.outputLines, nowMs) === true;
      if (!this.isStopped && hasHung) this.stop("hang");
      this.emit({ kind: "progress", state: { tests: log.testCount, attempts: cost, current: interceptor.racing } });
    }, progressEveryMs);
    const ended = this.start(
      "the test command",
      order.command,
      withAgents({ socket, only: order.only ?? (order.shard && { shard: order.shard }) }),
    );
    this.pid = this.command!.pid;
    await ended;
    await interceptor.idle();
    clearInterval(progress);
  }

  private async runSetup(command: string, env: NodeJS.ProcessEnv, ports: readonly number[]): Promise<void> {
    const { order, supervisor } = this;
    const guard = order.isIsolated ? undefined : new SetupGuard(supervisor.folder, ports);
    const ended = this.start("the set-up command", ["/bin/sh", "-c", command], guard?.environment(env, order.agents) ?? env);
    await guard?.watch(this.command!);
    const setup = await ended;
    if (this.isStopped) return;
    this.hasSetupFailed = setup.code !== 0;
    if (this.hasSetupFailed)
      throw new Error(
        `the set-up command exited with code ${setup.code}${quotedOutput(this.errorLine, setup.printed.map(plainLine))}`,
      );
    if (guard !== undefined && this.databases.used.size === 0) throw new Error(neverConnected);
  }

  /** Returns when the command has ended. */
  private async start(name: string, command: readonly string[], env: NodeJS.ProcessEnv): Promise<Child> {
    const onLine = (line: string): void => {
      this.outputLines++;
      this.errorLine = errorIn(line) ?? this.errorLine;
      this.emit({ kind: "output", text: `${line}\n` });
    };
    this.errorLine = undefined;
    this.command = this.supervisor.add(name, { command, cwd: this.order.folder, env }, onLine);
    if (!this.isStopped) await this.command.start();
    return this.command;
  }

  private async offerDatabases(): Promise<Addresses> {
    const { isIsolated, hosts } = this.order;
    const mapped = isIsolated ? hosts.flatMap(({ kind, port }) => (port === undefined ? [] : [[port, kind] as const])) : [];
    const standard = isIsolated ? databaseKinds.map((kind) => [standardPorts[kind], kind] as const) : [];
    // An earlier entry wins, and any entry wins over a standard port.
    const kindsByPort = new Map([...standard, ...mapped.reverse()]);
    const reals = await claimPorts(databaseKinds.length + 1, [...kindsByPort.keys()]);
    this.databases.useScratchPort(reals.at(-1)!);
    const free: Partial<Record<keyof Ports, number>> = {};
    const socketPaths: string[] = [];
    for (const [i, kind] of databaseKinds.entries()) {
      const own = [...kindsByPort].filter(([, owner]) => owner === kind).map(([port]) => port);
      const endpoints = own.flatMap((port) => (port === standardPorts[kind] ? standardEndpoints(kind, port) : onLocalhost(port)));
      for (const endpoint of endpoints)
        if ("path" in endpoint) socketPaths.push(endpoint.path, endpoint.path.replace(/^\/run/, "/var/run"));
      free[kind] = await this.databases.offer(kind, reals[i]!, endpoints);
    }
    return { free: free as Ports, ports: [...kindsByPort.keys(), ...Object.values(free)], socketPaths };
  }

  private outcome(): TestRunOutcome {
    const { log, search, runner, stoppedBy, command } = this;
    const overlaps = [...runner.overlaps];
    // A lock in the app keeps two requests apart too, but not all of them.
    const isUntested = (route: string): boolean =>
      search.needOverlap.get(route)?.some((database) => !overlaps.some((one) => one.endsWith(` ${database}`))) === true;
    const pairs = [...search.pairs.values()].map((pair) => {
      if (pair.status === "held" && isUntested(pair.first))
        return { ...pair, status: "unknown" as const, reason: neverOverlapped };
      return pair.status === "not-tried" && runner.rateLimited.has(pair.first) ? { ...pair, reason: rateLimitReason } : pair;
    });
    const findings = this.findings.all();
    const operations = log.operations(pairs, "the search was stopped");
    const nothing = { hosts: [], unroutable: 0, closedPorts: 0 };
    return {
      findings,
      dataTables: this.findings.dataTables,
      testsWithRequests: [[...log.senders].flatMap(([key, test]) => (log.failed.has(key) ? [] : [test]))],
      cutShort: [...search.cutShort, ...search.paths.surplusRoutes],
      coverage: { operations, pairs, faultPoints: 0, findings: findings.length },
      uncalled: log.uncalled(),
      notes: [
        ...(runner.cost > 0 && !this.order.isReplay ? [untestedKinds] : []),
        // A route counts as raced after one attempt, and a limiter may have refused all later ones.
        ...(runner.rateLimited.size === 0
          ? []
          : [notTested(`some races of ${[...runner.rateLimited].join(", ")}: ${rateLimitReason}`)]),
        ...log.notes,
        ...search.notes((route) => operations.some(({ name, status }) => name === route && status === "exercised")),
        ...[...runner.omitted].map(([table, why]) => `${table} is not compared: ${why}`),
        ...(search.cutShort.size === 0 ? [] : [`not every schedule was tried for ${[...search.cutShort].join(", ")}`]),
        ...search.findings.notes,
        ...search.generatedValues.notes(),
      ],
      observations: [...search.findings.observations, ...search.generatedValues.observations()],
      otherStoresByRoute: Object.fromEntries([...log.otherStoresByRoute].filter(([, stores]) => stores.length > 0)),
      bursts: [...search.bursts.values()],
      attempts: runner.cost,
      // pytest and unittest exit with 5 if they have no test, which may be true of a shard.
      exitCode: command?.code === 5 && this.order.shard !== undefined && log.testCount === 0 ? 0 : command?.code,
      stoppedBy,
      error: this.error,
      hasSetupFailed: this.hasSetupFailed,
      lastLines: (command?.printed ?? []).map(plainLine),
      errorLine: this.errorLine,
      unmatched: {
        skip: (this.order.settings.skip ?? []).filter((one) => !log.hasRoute(one)),
        ignore: [...runner.unmatched.names],
      },
      // The test of a burst never ends.
      testCount: log.testCount + Number(stoppedBy === "burst"),
      lastTest: log.latest,
      failed: [...log.failed.values()],
      evidence: {
        databases: [...this.databases.used],
        uses: [...log.uses],
        otherStores: [...log.otherStores],
        writeRequests: log.routes.size,
        refused: this.outside && describeRefusals(nothing, this.outside.refusals()),
      },
    };
  }
}

const isLoopback = (address: string): boolean => /^(?:127\.|\[::(?:1|ffff:127\..*)\])/.test(address);
