/** Waits after the heal until the processes and ports of the servers match the description of the healthy system, and names one that does not. */

import type { NodeId } from "../../../protocol.ts";
import { type Ability, describeGroup } from "../../../sim/servers/health.ts";
import { formatUs } from "../../../text/units.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import { noteExpiry, waitLimitUs } from "../../../worlds/servers/short-wait.ts";
import type { Setup, World } from "../../../worlds/world.ts";
import { withoutValues } from "../../machine/crash.ts";
import { recordObservation } from "../../machine/observed.ts";
import { cannotRecover, failedRecovery, type RecoveryFailure, recoveryFailure } from "../../machine/restart-invariant.ts";
import { anyPort, running as keepsRunning } from "./abilities.ts";
import { mayBlame } from "./blame.ts";
import { LateStarts } from "./late-starts.ts";
import type { Blame, RecoveryResult } from "./result.ts";
import { staysAway, vitalsOf, type WatchedCluster, type WatchedServer } from "./servers.ts";
import { findShortfalls, isEssential, type Shortfall } from "./shortfalls.ts";
import { probationUs } from "./stability.ts";
import { type Watch, watchCluster } from "./watch.ts";

export interface RecoverySetup extends Pick<Setup, "healthy" | "invariants" | "shortWait"> {
  readonly scenario: Pick<Scenario, "settleUs" | "old" | "services" | "allow">;
  readonly containers?: World["containers"];
  /** See `Stage`. The deadlines allow for it as they do for a back-off. */
  readonly timeoutsEndUs?: () => number;
}

/** A server and an ability that it lacks. */
interface Lack extends Shortfall {
  readonly server: WatchedServer;
}

export class Recovery {
  private readonly setup: RecoverySetup;
  private readonly cluster: WatchedCluster;
  private readonly servers: () => readonly WatchedServer[];
  /** Servers that have not recovered, and are not waited for again. */
  private readonly abandoned = new Set<NodeId>();
  private watchedUs: number | undefined;
  private blamed: Blame | undefined;

  constructor(setup: RecoverySetup, cluster: WatchedCluster, servers: () => readonly WatchedServer[]) {
    this.setup = setup;
    this.cluster = cluster;
    this.servers = servers;
  }

  /** What has been seen so far. */
  get result(): RecoveryResult {
    const { watchedUs, blamed } = this;
    const away = this.servers().flatMap(({ id }) => (staysAway(this.cluster, id) ? id : []));
    return { watchedUs, away, blamed };
  }

  /** Before the final requests: runs until the servers listen. A slow start counts against `settle` only if that is a hard deadline. */
  awaitListeners(hasHardDeadline = false): void {
    const { cluster, setup } = this;
    let servingSinceUs: number | undefined;
    const limitUs = setup.scenario.settleUs + (setup.healthy?.startUs ?? 0);
    const starts = hasHardDeadline ? new LateStarts(cluster.nowUs + this.backoffUs + this.hangUs, limitUs) : undefined;
    this.awaitMatch("port", (lacks) => {
      starts?.look(cluster.nowUs, this.servers(), lacks);
      if (lacks.some(({ server, ability }) => !server.hasProcess || isEssential(server, ability))) servingSinceUs = undefined;
      else servingSinceUs ??= cluster.nowUs;
    });
    if (this.abandoned.size > 0 || cluster.stop !== undefined) return;
    // Clients send nothing meanwhile, so they cannot show that the recovery was slow.
    starts?.report(cluster.nowUs);
    if (cluster.nowUs - (servingSinceUs ?? cluster.nowUs) > limitUs)
      recordObservation("slow-recovery", "a running server took longer than `settle` to open all its ports again");
  }

  /** After the final requests, which may have succeeded on other servers. A server may die long after each start, so it is watched first. */
  awaitServers(watch: Watch | undefined): void {
    if (watch !== undefined) this.watchedUs = watchCluster(this.cluster, watch);
    this.awaitMatch("all");
  }

  /** Reports the containers that have exited, and that their platform does not restart. */
  blameFinalExits(): void {
    for (const { id, role, finalExit } of this.servers()) {
      if (finalExit === undefined || !this.mustRecover(id) || this.cluster.stop !== undefined) continue;
      this.abandoned.add(id);
      if (!mayBlame(this.setup, role)) continue;
      this.blamed = { id, ability: keepsRunning, group: role, isFailing: true, isDoubtful: false, hasOtherPort: false };
      this.cluster.stateFact(id, cannotRecover, finalExit);
    }
  }

  /** Returns when the probes and back-offs should have restarted what fails since `fromUs`, in µs. Call it only at a deadline. */
  restartedByUs(fromUs: number): number {
    this.stopSkipping();
    const { scenario, healthy } = this.setup;
    const times = [...this.restartTimesUs, ...(this.hangUs > 0 ? [fromUs + this.hangUs] : [])];
    return Math.max(0, ...times.map((atUs) => atUs + scenario.settleUs + (healthy?.startUs ?? 0)));
  }

  private awaitMatch(awaited: "port" | "all", onLook?: (lacks: readonly Lack[]) => void): void {
    const { cluster } = this;
    const fromUs = cluster.nowUs;
    // Servers that replace their processes need not all be up at the same moment.
    const seen = new Map<WatchedServer, Set<string>>();
    const lacks = (): Lack[] => this.findLacks(seen).filter(({ ability }) => isAwaited(ability, awaited));
    let found: Lack[] = [];
    let foundAtEvent = -1;
    const limitUs = this.awaitUntilLimit(() => {
      this.blameFinalExits();
      // Ports and readiness change only through events. A process also becomes stable with time.
      if (awaited === "all" || cluster.events !== foundAtEvent) found = lacks();
      foundAtEvent = cluster.events;
      onLook?.(found);
      return found.length > 0;
    });
    // A process that has begun in time may complete its probation.
    const isOnProbation = ({ server, ability }: Lack): boolean =>
      ability.kind === "running" && server.hasProcess && (server.stability.failures.at(-1)?.atUs ?? 0) <= fromUs + limitUs;
    cluster.runWhile(cluster.nowUs + probationUs.max, () => lacks().length > 0 && lacks().every(isOnProbation));
    while (cluster.stop === undefined) {
      const [first] = lacks().sort((a, b) => suspicionOf(b, fromUs) - suspicionOf(a, fromUs));
      if (first === undefined) return;
      this.blame(first, fromUs, limitUs);
    }
  }

  /**
   * Runs while `isLacking` holds, and returns the time that this has allowed for, in µs. The limit begins after the back-offs that the
   * faults have caused, and lets probes restart a container that hangs. One that is in a back-off at the limit gets one more start.
   */
  private awaitUntilLimit(isLacking: () => boolean): number {
    const { cluster } = this;
    const { scenario, healthy } = this.setup;
    const fromUs = cluster.nowUs;
    const restartUs = Math.max(scenario.settleUs, healthy?.startUs ?? 0);
    const limitUs =
      this.backoffUs + Math.max(waitLimitUs(this.setup, scenario.settleUs, cluster.earlierWaitUs), this.hangUs + restartUs);
    cluster.runWhile(fromUs + limitUs, isLacking);
    if (cluster.nowUs < fromUs + limitUs) return limitUs;
    noteExpiry(this.setup);
    this.stopSkipping();
    const lastUs = this.backoffUs;
    if (lastUs === 0) return limitUs;
    const extendedUs = limitUs + lastUs + restartUs;
    cluster.runWhile(fromUs + extendedUs, isLacking);
    return extendedUs;
  }

  /** Each container whose starts were skipped gets a last one. */
  private stopSkipping(): void {
    for (const { crashLoop } of this.servers()) crashLoop?.onDeadline();
  }

  /** How long a container can hang before its probes stop it, in µs. */
  private get hangUs(): number {
    return Math.max(0, ...[...(this.setup.containers?.values() ?? [])].map(({ longestHangUs = 0 }) => longestHangUs));
  }

  private get restartTimesUs(): number[] {
    const awaited = this.servers().filter(({ id }) => this.mustRecover(id));
    const times = [...awaited.map((server) => (server.containers ?? server).restartsAtUs), this.setup.timeoutsEndUs?.()];
    return times.flatMap((atUs) => atUs || []);
  }

  /** How long it is until every container that waits in a back-off has been restarted, in µs and in whole seconds. */
  private get backoffUs(): number {
    const times = this.restartTimesUs;
    return Math.ceil(Math.max(0, ...times.map((atUs) => atUs - this.cluster.nowUs)) / 1_000_000) * 1_000_000;
  }

  private findLacks(seen: Map<WatchedServer, Set<string>>): Lack[] {
    const servers = this.servers();
    const present = new Map<WatchedServer, ReadonlySet<string>>();
    for (const server of servers.filter(({ id }) => this.mustRecover(id))) {
      const own = new Set([...(seen.get(server) ?? []), ...server.abilities().map(({ name }) => name)]);
      seen.set(server, own);
      present.set(server, new Set([...own, ...vitalsOf(server, this.cluster.nowUs).map(({ name }) => name)]));
    }
    return findShortfalls(this.setup.healthy, servers, present)
      .filter((shortfall) => this.applies(shortfall))
      .flatMap((one) => one.lacking.filter((server) => !isExempt(server, one.ability)).map((server) => ({ ...one, server })))
      .filter((lack) => this.setup.scenario.services === undefined || isNeededByService(lack));
  }

  /** Whether this part of the description applies to this run. */
  private applies({ ability, members }: Shortfall): boolean {
    if (ability.kind === "ready" || members.some((server) => isEssential(server, ability))) return true;
    // Another version may have other ports and programs.
    return this.setup.scenario.old === undefined;
  }

  private mustRecover(id: NodeId): boolean {
    return !staysAway(this.cluster, id) && !this.abandoned.has(id);
  }

  private blame(lack: Lack, fromUs: number, waitedUs: number): void {
    const { server, ability, group } = lack;
    const { id, role, stability } = server;
    this.abandoned.add(id);
    const failures = stability.failures.filter(({ atUs }) => atUs >= fromUs);
    if (failures.some(({ exit }) => exit.peerError?.peer !== undefined && !this.mustRecover(exit.peerError.peer))) {
      recordObservation("needs-absent-peer", `a server of ${role} did not recover, because it needs a peer that stays away`);
      return;
    }
    if (!mayBlame(this.setup, role)) return;
    const last = failures.at(-1);
    const isFailing = last !== undefined && (!stability.isStable(this.cluster.nowUs) || last.atUs > fromUs + waitedUs / 2);
    // A pod may be unready because a peer stays away, which a control run shows.
    const isCertain = isEssential(server, ability) || (ability.kind === "ready" && this.result.away.length === 0);
    const isDoubtful = !isFailing && !isCertain;
    this.blamed = { id, ability, group, isFailing, isDoubtful, hasOtherPort: this.hasOtherPort(lack) };
    const calmUs = waitedUs + (this.cluster.earlierWaitUs ?? 0);
    const quitting = ability.kind === "working" ? server.quitting : undefined;
    const failure = isFailing ? failedRecovery(last.exit, last.times, failures.length > 1) : missing(server, ability, calmUs);
    this.cluster.stateFact(id, cannotRecover, quitting ?? failure);
  }

  private hasOtherPort({ ability, group, members }: Lack): boolean {
    const { counts } = describeGroup(members.map((server) => new Set(portsOf(server).map(({ name }) => name))));
    const described = this.setup.healthy?.groups[group]?.counts ?? {};
    return ability.kind === "port" && Object.entries(counts).some(([name, count]) => count > (described[name] ?? 0));
  }
}

/** Clients find a pod only when it is ready, so that is awaited together with the ports. */
function isAwaited({ kind }: Ability, awaited: "port" | "all"): boolean {
  return awaited === "all" || kind === "port" || kind === "ready";
}

/** A service may start workers and open further ports on demand. Its requests show whether it lacks any. */
function isNeededByService({ server, ability }: Lack): boolean {
  if (ability.kind !== "port") return ability.kind !== "program";
  return isEssential(server, ability) || portsOf(server).length === 0;
}

/** Its open ports, except those that the kernel has chosen. */
function portsOf(server: WatchedServer): Ability[] {
  return server.abilities().filter(({ port, isIncidental }) => port !== undefined && isIncidental !== true);
}

/** A job that has finished needs nothing, and a standby that has exited as its role expects runs no programs. */
function isExempt({ isFinished, hasQuit, stability }: WatchedServer, { kind }: Ability): boolean {
  if (kind === "working") return hasQuit !== true;
  return isFinished || (stability.isStandingBy && kind === "program");
}

/**
 * How likely a lack is the cause of the others. In descending order: the server keeps failing by itself, is down or unready, lacks a port or
 * does not last, fails because of a peer, lacks a program or waits for another pod, or lacks what it never had.
 */
function suspicionOf({ server, ability: { kind, name } }: Lack, fromUs: number): number {
  const last = server.stability.failures.at(-1);
  if (last !== undefined && last.atUs >= fromUs) return last.exit.peerError === undefined ? 8 : 3;
  if (server.containers?.isPending === true) return Number(kind === "ready");
  if ((!server.hasProcess && !server.stability.isStandingBy) || kind === "ready") return 7;
  const hasRestarted = server.stability.starts > 1;
  if (kind === "program") return server.startedPrograms?.has(name) === true ? 1 + Number(hasRestarted) : 0;
  if (kind === "port" && !server.openedPorts.has(name)) return 0;
  return 4 + Number(hasRestarted) + Number(name === server.clientPort?.name);
}

function missing(server: WatchedServer, ability: Ability, waitedUs: number): RecoveryFailure {
  const { role, lastLine, hasProcess, clientPort } = server;
  const ports = portsOf(server).map(({ port }) => port);
  const running = ports.length === 0 ? "is running" : `listens on ${ports.join(" and ")}`;
  // Baselines store the cause, and those of 0.8.0 name only a port that the role declares.
  const isSilent = ability.kind === "port" && clientPort === undefined && ports.length === 0;
  const error = `does not ${(isSilent ? anyPort : ability).name}`;
  const quote = lastLine === undefined ? "" : `, and last printed: ${lastLine}`;
  const { problem } = server.containers ?? {};
  const state = problem === undefined ? `its process ${hasProcess ? running : "has ended"}${quote}` : `its pod is ${problem}`;
  const mayServe = hasProcess && ability.name !== clientPort?.name && ports.length > 0;
  const headline = mayServe ? "has not recovered" : "does not serve again";
  return recoveryFailure(error, {
    sentence: `${headline}: ${formatUs(waitedUs)} after the faults have ended, it still ${error}, as it does without faults; ${state}`,
    cause: `${role} ${withoutValues(error)}`,
  });
}
