/**
 * The start of one run of an app: its servers come up, `ready` is polled, and each client runs its `setup`, the first before the
 * others.
 */

import { nothingSucceeded } from "../../../check/checkers/liveness.ts";
import type { Observation } from "../../../observations/observation.ts";
import type { NodeId } from "../../../protocol.ts";
import { isStartOverdue } from "../../../run/watchers.ts";
import { causes, explain } from "../../common/client-errors.ts";
import type { App, Asked } from "../../common/define.ts";
import { learnFromHttp } from "../../common/run-secrets.ts";
import type { ContainerRun } from "../../containers/common/platform.ts";
import type { Machine } from "../../machine/machine.ts";
import { recordMasked } from "../../machine/observed.ts";
import { printing } from "../../machine/printing.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { recordLimit } from "../../nodejs/diagnostics/limits.ts";
import { classified } from "../../nodejs/diagnostics/observations.ts";
import { watchSql } from "../../simulated-databases/sql-activity.ts";
import { sleep, withTimeout } from "../timers.ts";
import type { StartBackoff, WaitingClient } from "./backoff.ts";
import { Diagnosis } from "./diagnosis.ts";
import { HopelessStart, isUnfinishedJob } from "./hopeless.ts";
import { startProgress } from "./progress.ts";
import { Restarts } from "./restarts.ts";

/** How long an app may take until all clients are ready, in virtual ms. */
export const longestStartMs = 30_000;
/** How often `ready` is asked, and how often a client looks whether its turn has come, in ms. */
const askEveryMs = 50;
const lookEveryMs = 5;
/** Replaces both while `ready` throws an error that waiting is unlikely to cure. */
const refusedEveryMs = 1_000;

/** What the machines of a run know of each other's start. */
export class Readiness {
  /** The servers of the clients' role, each with whether it listens or has done its work. */
  readonly servers = new Map<NodeId, () => boolean>();
  /** The port on which each server listens now. */
  readonly ports = new Map<NodeId, () => number | undefined>();
  /** What each client's `setup` has returned. It outlives the client's process, as a second sign-up under one name would be refused. */
  readonly sessions = new Map<NodeId, unknown>();
  readonly clients: readonly NodeId[];
  readonly restarts = new Restarts();
  readonly diagnosis: Diagnosis;
  /** Gets each machine that is watched. */
  onMachine: ((machine: Machine) => void) | undefined;
  /** Set while something other than the clients keeps the app from being ready. */
  isHeld = false;
  /** Set while `ready` throws a permanent error, and no job is left that could cure it. */
  isRefused = false;
  /** Set if faults strike before the app is ready, so that `ready` and `setup` need not succeed. */
  mayFail = false;
  /** Without it, clients poll at a fixed rate. */
  backoff: StartBackoff | undefined;
  /** The latest machine of each server that runs a program of the user. */
  readonly machines = new Map<NodeId, Machine>();
  /** How long this app may take until all clients are ready, in virtual ms. */
  readonly longestStartMs: number;
  private readonly containers: ContainerRun | undefined;
  /** The nodes that stand for the Services of Kubernetes. They are not counted as servers. */
  private readonly relays: readonly NodeId[];

  constructor(clients: readonly NodeId[], containers?: ContainerRun, relays: readonly NodeId[] = []) {
    this.relays = relays;
    this.diagnosis = new Diagnosis(relays);
    this.containers = containers;
    this.longestStartMs = containers?.longestStartMs ?? longestStartMs;
    this.clients = clients;
  }

  /** The servers that do not listen yet, and the containers whose first start is not over. */
  get deaf(): NodeId[] {
    const silent = [...this.servers].filter(([, isUp]) => !isUp());
    return [...new Set([...(this.containers?.pending() ?? []), ...silent].map(([id]) => id))];
  }

  /** How many servers the start waits for. */
  get awaitedCount(): number {
    if (this.containers === undefined) return this.servers.size;
    return [...this.machines.keys()].filter((id) => !this.relays.includes(id)).length;
  }

  /** How many of those are not among `deaf`. */
  countUp(deaf: readonly NodeId[]): number {
    return this.awaitedCount - deaf.filter((id) => !this.relays.includes(id)).length;
  }

  /** Why the first start of a container is not over. */
  get containerProblem(): string | undefined {
    return this.containers?.pending()[0]?.[1];
  }

  /** Whether the start waits even after a permanent error, because a job may still change how the servers respond. */
  get isPatient(): boolean {
    return [...this.machines.values()].some((one) => isUnfinishedJob(one, this.longestStartMs));
  }

  /** Adds the latest line of the server that the start waits for. */
  withLatestLine(why: string): string {
    const [node] = this.deaf;
    const line = node === undefined ? undefined : this.diagnosis.latestLineOf(node);
    return line === undefined ? why : `${why}; ${node} last printed: ${line}`;
  }

  /** Adds the name of its node to each address: "ECONNREFUSED 10.0.0.2:80 (db2)". */
  withNodeNames(text: string): string {
    return text.replace(/\b(\d+(?:\.\d+){3})(?::\d+)?/g, (found, address: string) => {
      const owner = [...this.machines.values()].find((machine) => machine.address(machine.id) === address);
      return owner === undefined ? found : `${found} (${owner.id})`;
    });
  }

  /** Hides the app's secrets. All its machines do that in the same way. */
  mask(text: string): string {
    const [machine] = this.machines.values();
    return machine?.mask?.(text) ?? text;
  }

  /** Called for the machine of each server, also after a power cut. */
  watch(machine: Machine): void {
    const { id } = machine;
    this.machines.set(id, machine);
    this.onMachine?.(machine);
    this.diagnosis.watch(machine);
    this.ports.set(id, () => machine.port);
    // Nothing waits for a server that clients do not use themselves, nor for one without `ports` that has exited.
    recordLimit(`the port of ${id}`, {
      matters: (run) => run.history.length > 0 && nothingSucceeded(run) && !this.restarts.hasRestarted(id),
      sentence: () => {
        const problem = this.portProblemOf(id);
        return problem && `${notReady()}: ${problem}`;
      },
    });
  }

  /** Why an executable cannot be reached where its role says, if it has exited or listens elsewhere. */
  portProblemOf(id: NodeId): string | undefined {
    const machine = this.machines.get(id);
    if (machine?.executable === undefined || machine.port !== undefined) return undefined;
    const { port } = machine.executable;
    if (machine.isFinished && (port !== undefined || this.servers.has(id)))
      return `${id} has exited with code 0 before it listened on ${port === undefined ? "any port" : `port ${port}`}; a server must stay in the foreground, so check its \`args\``;
    const others = [...machine.tcp.ports.map(String), ...machine.udp.ports.map((udp) => `${udp} (UDP)`)];
    if (port === undefined || others.length === 0) return undefined;
    return `${id} listens on ${others.length === 1 ? "port" : "the ports"} ${others.join(", ")}, and not on ${port}, which is the first of its \`ports\`; correct one of them`;
  }

  /** The first such problem of any server. */
  get portProblem(): string | undefined {
    return [...this.machines.keys()].map((id) => this.portProblemOf(id)).find((problem) => problem !== undefined);
  }

  get areClientsReady(): boolean {
    return !this.isHeld && this.sessions.size === this.clients.length;
  }
}

/** Whether operations and faults wait in every run. Those of other apps are only planned for the time at which it usually listens. */
export function isAwaited({ ready, setup }: App): boolean {
  return ready !== undefined || setup !== undefined;
}

interface ClientFacts {
  readonly machine: WaitingClient;
  readonly timeoutMs: number;
  /** A number that grows whenever the client connects or sends something. */
  countRequests(): number;
}

const isDeaf =
  "is not listening on any port; if that is intended, define `ready` in the app's file to signal when clients may start";

const notReady = (): string => classified("not-ready", "the app was not ready");

/** Why the app is not ready yet. */
interface Obstacle {
  readonly why: string;
  /** See `Attempt`. */
  readonly thrown?: string;
  readonly isPermanent?: boolean;
}

/** Returns a function that gets each obstacle, shows it as progress, and throws once the start must end. */
function watchStart(
  { host }: AppProcess,
  app: App,
  readiness: Readiness,
  countRequests: () => number,
): (obstacle: Obstacle) => void {
  const hopeless = new HopelessStart();
  const { longestStartMs: limitMs } = readiness;
  const progressOf = startProgress(limitMs);
  let shown = "";
  return ({ why, thrown, isPermanent = false }) => {
    const atMs = host.elapsed();
    const up = readiness.countUp(readiness.deaf);
    const state = { atMs, up, of: readiness.awaitedCount, isRefused: readiness.isRefused };
    const [obstacle, summary] = [readiness.withLatestLine(why), progressOf(state)];
    if (obstacle + summary !== shown && readiness.machines.size > 0) printing.onWait(readiness.mask(obstacle), summary);
    shown = obstacle + summary;
    if (atMs >= limitMs || isStartOverdue()) {
      const reasons = app.ready === undefined ? [readiness.portProblem ?? why] : [why, readiness.portProblem];
      const when =
        atMs >= limitMs ? `after ${limitMs / 1_000} s` : `when --time ended, after ${Math.floor(atMs / 1_000)} s of virtual time`;
      throw new Error(`${notReady()} ${when}: ${reasons.filter(Boolean).join("; ")}`);
    }
    readiness.isRefused = isPermanent && !readiness.isPatient;
    const reason = hopeless.check({ atMs, thrown, isIncurable: readiness.isRefused, requests: countRequests() });
    if (reason !== undefined) throw new Error(`${notReady()}: ${reason}`);
  };
}

/** Runs in a client's process until the client may begin. Rejects with an error whose message is a whole sentence. */
export async function getReady(
  proc: AppProcess,
  app: App,
  readiness: Readiness,
  { machine, timeoutMs, countRequests, ...asked }: Omit<Asked, "signal" | "session"> & ClientFacts,
): Promise<void> {
  const { clients, sessions } = readiness;
  // Only built-in clients use the added fields.
  const context = {
    ...asked,
    timeoutMs,
    observe: (observation: Observation) => recordMasked(observation, (text) => readiness.mask(text)),
    onHttpMessage: learnFromHttp,
  };
  let activeAtMs = proc.host.elapsed();
  const findObstacle = async (): Promise<Obstacle | undefined> => {
    const { containerProblem } = readiness;
    if (containerProblem !== undefined) return { why: containerProblem };
    const [deaf] = readiness.deaf;
    if (app.ready === undefined) return deaf === undefined ? undefined : { why: `${deaf} ${isDeaf}` };
    if (deaf !== undefined) activeAtMs = proc.host.elapsed();
    const sqlIdleMs = proc.host.elapsed() - activeAtMs;
    let timeout: AbortSignal | undefined;
    try {
      const response = await withTimeout(proc, timeoutMs, (signal) => {
        timeout = signal;
        return app.ready!({ ...context, signal, sqlIdleMs });
      });
      return response === false ? { why: "`ready` last returned false" } : undefined;
    } catch (error) {
      const thrown = readiness.withNodeNames(readiness.mask(explain(error)));
      const isPermanent = causes(error).some((one) => Object(one).isPermanent === true);
      return { why: `\`ready\` last threw: ${thrown}`, ...(timeout?.aborted !== true && { thrown, isPermanent }) };
    }
  };

  const first = clients[0]!;
  const pause = (usualMs: number): Promise<unknown> => {
    const minMs = readiness.isRefused ? refusedEveryMs : usualMs;
    return readiness.backoff?.pause(machine, minMs, (ms) => sleep(proc, ms)) ?? sleep(proc, minMs);
  };
  if (asked.client !== first) while (!sessions.has(first)) await pause(lookEveryMs);
  else {
    let isActive = false;
    const stopWatching = watchSql(() => {
      isActive = true;
    });
    const checkProgress = watchStart(proc, app, readiness, countRequests);
    for (let obstacle = await findObstacle(); obstacle !== undefined; obstacle = await findObstacle()) {
      checkProgress(obstacle);
      await pause(app.ready === undefined ? lookEveryMs : askEveryMs);
      if (isActive) [activeAtMs, isActive] = [proc.host.elapsed(), false];
    }
    readiness.isRefused = false;
    stopWatching();
    printing.onWait("");
  }
  const session = await withTimeout(proc, longestStartMs, (signal) =>
    app.setup?.({ ...context, signal, first: sessions.get(first) }),
  ).catch((error: unknown) => {
    throw new Error(`the \`setup\` of the client ${asked.client} failed before any fault: ${explain(error)}`, { cause: error });
  });
  sessions.set(asked.client, session);
}
