/** What the hidden client does in each phase of a run: it finds the servers, polls their roles, and checks replication after the heal. */

import type { Context, NodeId } from "../../../protocol.ts";
import { clientFactsOf } from "../../../run/servers/client-facts.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { PortScan } from "../../../sim/servers/port-scan.ts";
import type { HealthyStatuses } from "../../../sim/servers/roles.ts";
import { type FoundApi, hasClass, type Reply, type TriedUrl, type UrlScan } from "../../../sim/servers/url-scan.ts";
import { shortened } from "../../../text/data.ts";
import { askedServers, type Setup } from "../../../worlds/world.ts";
import type { Operation, RunInfo } from "../../common/define.ts";
import type { Segment } from "../../machine/network/tcp.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { NodeMachineOptions } from "../../nodejs/node-process.ts";
import type { Readiness } from "../startup/readiness.ts";
import { sleep } from "../timers.ts";
import { type AskStatus, statusAsker } from "./ask.ts";
import { discover } from "./discover.ts";
import { KeptConnection } from "./kept-connection.ts";
import { type ClientProcess, StatusMachine, statusClientId } from "./machine.ts";
import { RolePoller } from "./poller.ts";
import { type Expected, exchangeOver, type Listeners, look, type Start, watchStart } from "./port-scan.ts";
import { scanReach, type Trace } from "./reach-scan.ts";
import { awaitReplication } from "./replication.ts";
import { fetchUrl, findApi, watchUrls } from "./url-scan.ts";

/** Far beyond the rounds of the final requests, so that no value is written twice. */
const firstWriteRound = 900;
/** Only a function of the app that never settles could take longer, since every call has a timeout. In µs. */
const maxTaskUs = 600_000_000;
/** A scan waits so long for the response to a URL, in ms. */
const responseMs = 5_000;

export interface StatusRunOptions {
  readonly setup: Setup;
  readonly cluster: Cluster;
  readonly readiness: Readiness;
  readonly runInfo: RunInfo;
  /** The ports that are tried first. */
  readonly usualPorts: readonly number[];
  /** Whether a connection is kept too. A small server of the user's own may serve only one at a time. */
  readonly keepsConnection: boolean;
  readonly expected: Expected;
}

export class StatusRun {
  /** Undefined until `begin`, and if no server responds to `status`. */
  roles: RolePoller | undefined;
  /** Whether replication has not recovered after the heal. */
  hasStalled = false;
  private readonly options: StatusRunOptions;
  private readonly cluster: Cluster;
  private machine: StatusMachine | undefined;
  private mask: NodeMachineOptions["mask"];
  private kept: KeptConnection | undefined;

  constructor(options: StatusRunOptions) {
    this.options = options;
    this.cluster = options.cluster;
  }

  createMachine(ctx: Context, options: NodeMachineOptions): StatusMachine {
    this.machine = new StatusMachine(ctx, options);
    this.mask = options.mask;
    return this.machine;
  }

  /** Asks every server on each of its ports. Undefined if none responds. */
  describe(): HealthyStatuses | undefined {
    const { readiness, usualPorts } = this.options;
    const ports = new Map<NodeId, number[]>();
    for (const [id, { tcp, port }] of readiness.machines)
      ports.set(
        id,
        [...new Set([...usualPorts, port ?? 0, ...tcp.ports])].filter((one) => tcp.listens(one)),
      );
    const found = this.perform((client) => discover(this.askerOf(client), ports, () => sleep(client.proc, 1_000)));
    return found !== undefined && Object.keys(found).length > 0 ? found : undefined;
  }

  /** See the function of this name. */
  watchStart(onPortScan: (scan: PortScan, isReady: boolean) => void): boolean {
    return watchStart(this.start(), onPortScan);
  }

  /** See the function of this name. */
  watchUrls(scan: UrlScan): boolean {
    let api: FoundApi | undefined;
    const askAll = async ({ proc }: ClientProcess): Promise<Reply[]> => {
      const get = (url: TriedUrl): ReturnType<typeof fetchUrl> => fetchUrl(this.machine!, url, sleep(proc, responseMs));
      const replies: Reply[] = [];
      for (const url of scan.urls) {
        // No later URL would be chosen.
        if (hasClass(replies.at(-1), 2)) break;
        replies.push((await get(url)).reply);
      }
      if (api?.route === undefined) api = (await findApi(scan.urls, replies, get)) ?? api;
      if (api !== undefined) scan.onApi(api);
      const working = [2, 3].map((kind) => replies.findIndex((reply) => hasClass(reply, kind))).find((index) => index >= 0);
      const index = api?.route === undefined ? working : api.index;
      if (index !== undefined) scan.onReach(await scanReach(scan.urls, index, api?.routes ?? [], this.tracing(get)));
      return replies;
    };
    return watchUrls(this.start(), () => this.perform(askAll), scan);
  }

  private tracing(get: (url: TriedUrl) => Promise<{ readonly reply: Reply }>): Trace {
    const { cluster } = this;
    return async (url) => {
      const nodes = new Set<NodeId>();
      const stopListening = cluster.addListener({
        onTransmit(from, to, segment) {
          if (cluster.servers.includes(from) && (segment as Segment).kind === "data") nodes.add(to);
        },
      });
      const { reply } = await get(url);
      stopListening();
      return { reply, nodes };
    };
  }

  private start(): Start {
    const { cluster, readiness, expected } = this.options;
    const listeners = (): Listeners =>
      new Map([...readiness.machines].map(([id, { tcp, isFinished }]) => [id, { ports: [...tcp.ports], isFinished }]));
    const hasSentinels = expected.scheme?.startsWith("redis") === true;
    return {
      expected,
      listeners,
      nowUs: () => cluster.nowUs,
      isReady: () => readiness.areClientsReady,
      hasStarted: () => readiness.containerProblem === undefined,
      activityOf(server) {
        const { process, tcp } = readiness.machines.get(server)!;
        if (process === undefined || process.isDead) return "dead";
        const wakesSoon = (process.nextMs ?? Number.POSITIVE_INFINITY) < cluster.nowUs / 1_000 + readiness.longestStartMs;
        return wakesSoon || tcp.open > 0 ? "active" : "asleep";
      },
      advance() {
        cluster.runWhile(cluster.nowUs + 500_000, () => !readiness.areClientsReady);
        return cluster.stop === undefined && cluster.nowUs < 4_000 * readiness.longestStartMs;
      },
      look: (isReady) =>
        this.perform((client) => {
          const exchange = exchangeOver(this.machine!.tcp, () => sleep(client.proc, 300));
          return look({ ask: this.askerOf(client), exchange }, listeners(), { isReady, hasSentinels });
        }),
    };
  }

  /** Before the faults: learns the roles, opens the connection that is kept, and begins to poll. */
  begin(healthy: HealthyStatuses | undefined): void {
    const { cluster } = this;
    this.perform(async (client) => {
      const ask = this.askerOf(client);
      this.roles = healthy && this.createPoller(healthy, client);
      this.kept = this.createKeptConnection(client);
      await Promise.all([this.roles?.askAll(ask), this.kept?.open()]);
      void this.roles?.poll(ask);
    });
    if (cluster.stop !== undefined) return;
    if (healthy === undefined && this.options.setup.scenario.servers.length > 1)
      recordObservation("unchecked-replication", "no server reported its role, so replication is not checked");
    for (const [node, { role }] of Object.entries(healthy ?? {})) {
      const text = `${node} neither leads nor follows even without faults, so it may have no copy of the data`;
      if (role === "detached") recordObservation("unchecked-replica", text, { place: node });
    }
  }

  /** After the clients have recovered. `mayWrite` is false if a write would disturb a check of the final state. */
  checkRecovery(mayWrite: boolean): void {
    const { cluster, roles, kept } = this;
    if (cluster.firstEffectsUs.size === 0 && !this.options.setup.scenario.toleratesMaintenance) return;
    if (roles !== undefined && !awaitReplication(this.options.setup, cluster, roles)) {
      this.hasStalled = true;
      return;
    }
    roles?.stop();
    const nextWrite = mayWrite ? this.writes() : undefined;
    if (kept === undefined || nextWrite === undefined || cluster.isGone(kept.server)) return;
    const refusal = this.perform(() => kept.findRefusal(nextWrite));
    if (refusal === undefined) return;
    const problem = `a connection through ${kept.server} from before the faults stays open, but its writes are refused for good`;
    const consequence = "New connections work, so a client that reconnects only when its connection is closed does not recover";
    const example = shortened(this.mask?.(refusal) ?? refusal, 160);
    recordObservation("refused-connection", `${problem}. ${consequence}`, { example, data: { node: kept.server } });
  }

  /** Runs the cluster until the task has ended in the client's process. Undefined if the run has ended first. */
  private perform<Result>(task: (client: ClientProcess) => Promise<Result>): Result | undefined {
    const { cluster } = this;
    let ended: { readonly result: Result } | undefined;
    this.machine!.enqueue((client) => {
      void task(client).then((result) => {
        ended = { result };
      });
    });
    cluster.wake(statusClientId);
    cluster.runWhile(cluster.nowUs + maxTaskUs, () => ended === undefined);
    return ended?.result;
  }

  private get askedServers(): readonly NodeId[] {
    return askedServers(this.options.setup.scenario);
  }

  private askerOf(client: ClientProcess): AskStatus {
    const { setup, readiness } = this.options;
    const ask = statusAsker(client, this.machine!, this.askedServers, setup.scenario.policy.timeoutMs);
    // Each request through a Service would reach another pod.
    return async (request) => (readiness.machines.get(request.server)?.process?.isProxy ? { role: "proxy" } : ask(request));
  }

  private createPoller(healthy: HealthyStatuses, { proc }: ClientProcess): RolePoller {
    const { cluster } = this;
    const stateOf = (node: NodeId): number => Number(cluster.isUp(node)) + Number(cluster.isPaused(node)) * 2;
    const expectsFailover = this.options.setup.scenario.toleratesFailover === true;
    return new RolePoller(healthy, {
      nowUs: () => cluster.nowUs,
      state: () => [cluster.firstEffectsUs.size, cluster.healed, ...cluster.servers.map(stateOf)].join(),
      isGone: (node) => cluster.isGone(node),
      mayReturn: (node) => expectsFailover && !cluster.isUp(node) && !cluster.isGone(node),
      sleep: (us) => sleep(proc, us / 1_000),
    });
  }

  private createKeptConnection(client: ClientProcess): KeptConnection | undefined {
    const { setup, readiness, runInfo, keepsConnection } = this.options;
    const { servers, clients, policy } = setup.scenario;
    if (!keepsConnection || servers.length < 2) return undefined;
    const machine = this.machine!;
    const nodes = (role?: string): readonly NodeId[] => machine.ctx.nodes(role);
    const session = readiness.sessions.get(clients[0]!);
    return new KeptConnection(client, {
      server: this.askedServers[0]!,
      asked: { servers: this.askedServers, client: clients[0]!, nodes, session, run: runInfo },
      timeoutMs: policy.timeoutMs,
      countReceived: () => machine.received,
    });
  }

  /** Returns a function that makes a new write of the workload. No client reads afterwards, so the history need not have them. */
  private writes(): (() => Operation) | undefined {
    const { setup } = this.options;
    const { clients, workload } = setup.scenario;
    const { isRead } = clientFactsOf(setup);
    let round = firstWriteRound;
    const next = (): Operation | undefined =>
      setup.workload.probes(workload.settings, clients[0]!, round++).find((op) => !isRead(op));
    return next() === undefined ? undefined : () => next()!;
  }
}
