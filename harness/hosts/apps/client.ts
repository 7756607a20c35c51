/** A client of an app: a hosted process that performs operations by calling the app's `operate`. */

import type { Observation } from "../../observations/observation.ts";
import type { ClientContext, ClientPolicy, Context, Request } from "../../protocol.ts";
import { CannotHostError } from "../../sim/contract/violation.ts";
import { isMaintenance } from "../../workloads/servers/maintenance.ts";
import { startedNodeOf } from "../common/api-client/http.ts";
import { longTimeoutMs, operateApi, type Surroundings } from "../common/api-client/operate.ts";
import { causes, explain } from "../common/client-errors.ts";
import type { App, Asked, Operation, RunInfo } from "../common/define.ts";
import { AppClient } from "../common/operate.ts";
import { learnFromHttp, learnLogins } from "../common/run-secrets.ts";
import { activity } from "../machine/activity.ts";
import { Machine } from "../machine/machine.ts";
import type { Segment } from "../machine/network/tcp.ts";
import { recordMasked } from "../machine/observed.ts";
import type { AppProcess, InstrumentHooks } from "../nodejs/app-process.ts";
import { requestDiagnostics } from "../nodejs/diagnostics/failed-requests.ts";
import { notice } from "../nodejs/diagnostics/notices.ts";
import { type NodeMachineOptions, type NodeProcess, withNode } from "../nodejs/node-process.ts";
import { Contacts } from "./contacts.ts";
import type { LastResponse } from "./startup/last-output.ts";
import { getReady, type Readiness } from "./startup/readiness.ts";

/** How long a client waits after an error before it goes on, in ms. */
const pauseMs = 50;

/** What a client needs for the workload `api`. */
export type ForApi = Pick<Surroundings, "portOf" | "clockOf"> & Pick<InstrumentHooks, "began" | "startNode">;

/** What a client knows of the phases of its run. */
export interface Phases {
  /** Whether a request is a last read or a final request. */
  isFinal(request: Request): boolean;
  hasHealed(): boolean;
}

export class ClientMachine extends Machine<NodeProcess> {
  protected readonly client: ClientContext<Segment>;
  private readonly policy: ClientPolicy;
  private readonly readiness: Readiness | undefined;
  private readonly forApi: ForApi | undefined;
  private readonly runInfo: RunInfo | undefined;
  private readonly phases: Phases | undefined;
  private readonly contacts = new Contacts();
  private readonly lastResponse: LastResponse | undefined;
  /** That of the current process. */
  private appClient: AppClient | undefined;
  /** How many calls of `ready` for restarted servers are in progress. */
  private readyCalls = 0;
  private open = 0;
  private request: Request | undefined;

  /** `readiness`: given if the app has `ready` or `setup`. */
  constructor(
    ctx: ClientContext<Segment>,
    options: NodeMachineOptions,
    policy: ClientPolicy,
    readiness?: Readiness,
    forApi?: ForApi,
    runInfo?: RunInfo,
    phases?: Phases,
  ) {
    super(ctx as Context, {
      ...withNode(ctx.id, { ...options, isClient: true, onLoaded: () => this.loaded() }),
      onTransmit: (to, segment) => {
        this.contacts.onTransmit(to, segment, this.readyCalls > 0);
        this.lastResponse?.onSent(segment);
        if ("bytes" in segment) learnLogins(segment.bytes);
      },
    });
    this.client = ctx;
    this.policy = policy;
    this.readiness = readiness;
    this.lastResponse = readiness?.diagnosis.responseOf(ctx.id);
    this.forApi = forApi;
    this.runInfo = runInfo;
    this.phases = phases;
  }

  private get proc(): AppProcess | undefined {
    return this.process?.app;
  }

  private loaded(): void {
    const { proc, client, readiness, policy } = this;
    if (proc === undefined || readiness === undefined || readiness.sessions.has(this.id)) return;
    const nodes = (role?: string): readonly string[] => client.nodes(role);
    const countRequests = (): number => this.contacts.requests;
    const asked = {
      servers: nodes(policy.role),
      client: this.id,
      nodes,
      timeoutMs: policy.timeoutMs,
      countRequests,
      machine: { id: this.id, enqueue: (work: () => void) => this.deferred.push(() => this.deliver(work)) },
    };
    getReady(proc, (this.process!.exports as { readonly default: App }).default, readiness, asked).catch((error: Error) =>
      readiness.mayFail ? undefined : this.escaped(new CannotHostError(error.message)),
    );
  }

  override onMessage(from: string, message: unknown): void {
    this.lastResponse?.onReceived(from, message as Segment);
    super.onMessage(from, message);
  }

  override onTimer(name: string): void {
    const { proc, client, readiness, policy } = this;
    const app = (this.process?.exports as { readonly default?: App } | undefined)?.default;
    if (readiness?.restarts.hasWork && app !== undefined) {
      const asked = { servers: client.nodes(policy.role), client: this.id, nodes: (role?: string) => client.nodes(role) };
      proc?.after(0, () => readiness.restarts.confirm(proc, this.countingReadyCalls(app), asked, policy.timeoutMs));
    }
    super.onTimer(name);
  }

  private countingReadyCalls(app: App): App {
    const ready: App["ready"] = async (asked) => {
      this.readyCalls++;
      try {
        return await app.ready!(asked);
      } finally {
        this.readyCalls--;
      }
    };
    return { ...app, ready };
  }

  override onRequest(request: Request): void {
    this.attend(() => this.deliver(() => this.operate(request)));
  }

  /** Records the outcome of the operation in progress as unknown. */
  protected override stop(): void {
    const { request } = this;
    this.request = undefined;
    this.open++;
    this.appClient = undefined;
    this.readyCalls = 0;
    if (request !== undefined) this.client.giveUp(request, "the client's process has died");
    super.stop();
  }

  private callOperate(app: App, op: Operation, asked: Asked): unknown {
    this.contacts.route = this.ctx.beginRoute();
    this.appClient ??= new AppClient(app);
    return this.appClient.operate(op, asked, this.contacts.route);
  }

  /** A maintenance operation may ask for more time. It gets none after the heal, where it would delay the client's final requests. */
  private startTimeout(
    proc: AppProcess,
    usualMs: number,
    { op }: Request,
    expire: (waitedMs: number) => void,
  ): { cancel(): void } {
    const ownMs = isMaintenance(op) ? Number((op as Operation)["timeoutMs"] ?? 0) : 0;
    let waitedMs = 0;
    const check = (): void => {
      waitedMs += usualMs;
      if (waitedMs < ownMs && this.phases?.hasHealed() === false) timer = proc.after(usualMs, check);
      else expire(waitedMs);
    };
    let timer = proc.after(usualMs, check);
    return { cancel: () => timer.cancel() };
  }

  private operate(request: Request): void {
    const { proc, client, forApi } = this;
    const app = (this.process?.exports as { readonly default?: App } | undefined)?.default;
    if (proc === undefined || app === undefined) {
      client.fail(request, "the client's process is down");
      return;
    }
    const number = ++this.open;
    this.request = request;
    const respond = (say: () => void): void => {
      if (this.open !== number || proc.dead) return;
      this.open++;
      this.request = undefined;
      timer.cancel();
      say();
    };
    const controller = new AbortController();
    const isLong = forApi !== undefined && (forApi.began(this.id) || "command" in (request.op as Operation));
    const timeoutMs = Math.max(this.policy.timeoutMs, isLong ? longTimeoutMs : 0);
    const timer = this.startTimeout(proc, timeoutMs, request, (waitedMs) => {
      respond(() => client.giveUp(request, `no answer within ${waitedMs} ms`, { timedOut: true }));
      controller.abort(new DOMException("The client has given up", "TimeoutError"));
    });
    const nodes = (role?: string): readonly string[] => client.nodes(role);
    const { replica } = request.op as Operation;
    const all = nodes(this.policy.role);
    // A last read is meant for one server, whichever of the list the app picks.
    const isLastRead = typeof replica === "string" && all.includes(replica);
    const session = this.readiness?.sessions.get(this.id);
    const asked = {
      servers: isLastRead ? all.map(() => replica) : all,
      client: client.id,
      nodes,
      signal: controller.signal,
      session,
      run: this.runInfo,
      isFinal: this.phases?.isFinal(request),
      // Only built-in clients use these two.
      observe: (observation: Observation) => recordMasked(observation, (text) => this.mask?.(text) ?? text),
      onHttpMessage: learnFromHttp,
    };
    const { writes } = this.tcp;
    const failed = (error: unknown): void => {
      const why = explain(error);
      if (Object(error).isUnavailable === true) activity?.onUnavailable((request.op as Operation).f, this.mask?.(why) ?? why);
      // Pause before the next request. Otherwise the client would send thousands while a server is down, and loop
      // forever if no time passes.
      proc.after(pauseMs, () =>
        respond(() =>
          isSurelyNotDone(error, this.tcp.writes > writes) ? client.fail(request, why) : client.giveUp(request, why),
        ),
      );
    };
    let result: unknown;
    try {
      const op = request.op as Operation;
      const node = startedNodeOf(op);
      if (forApi === undefined) result = this.callOperate(app, op, asked);
      else if (node === undefined)
        result = operateApi(op, { ...forApi, proc, app, signal: controller.signal, diagnostics: requestDiagnostics });
      else
        result = forApi.startNode(this.id, node, {
          isListening: () => forApi.portOf(node) !== undefined,
          sleep: (ms) => new Promise((done) => proc.after(ms, done)),
        });
    } catch (error) {
      failed(error);
      return;
    }
    void Promise.resolve(result).then((value) => respond(() => client.reply(request, toJsonValue(value))), failed);
  }
}

/** The response as JSON would carry it. */
function toJsonValue(value: unknown): unknown {
  if (value === undefined) return null;
  if (value instanceof Set) return toJsonValue([...value]);
  if (value instanceof Map) return toJsonValue(Object.fromEntries(value));
  if (value instanceof Response)
    notice(
      "possible-cause",
      "operate returned a Response, which no model understands; return what is in its body, as in `await response.json()`",
    );
  // The checker of alerts must see that the client suffered.
  if (value instanceof Response && value.status >= 500) return { status: value.status };
  if (Number.isNaN(value))
    notice(
      "possible-cause",
      "operate returned NaN, so the app's response was not a number; throw an error when its status is not 2xx",
    );
  return typeof value === "object" || typeof value === "function"
    ? (JSON.parse(JSON.stringify(value) ?? "null") as unknown)
    : value;
}

/** A refused connection proves nothing once the client has sent something: it may have been the retry of a request that arrived. */
function isSurelyNotDone(error: unknown, hasSent: boolean): boolean {
  return causes(error).some((one) => {
    const { name, code } = one as { readonly name?: unknown; readonly code?: unknown };
    return (code === "ECONNREFUSED" && !hasSent) || name === "NotDone";
  });
}
