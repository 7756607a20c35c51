/** Waits after the heal until the processes and ports of the servers match the description of the healthy system, and names one that does not. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import { describeGroup, type GroupHealth, recoveryLimitUs, shortfallsOf } from "../../../sim/model/health.ts";
import { formatUs } from "../../../text/units.ts";
import type { Setup } from "../../../worlds/world.ts";
import { remark } from "../../machine/activity.ts";
import { withoutValues } from "../../machine/crash.ts";
import { cannotRecover, failedRecovery, type RecoveryFailure, recoveryFailure, starts } from "../../machine/restart-invariant.ts";
import { ability, groupsOf, isPort, isProgram, vitalsOf, type Watch, type WatchedServer } from "./servers.ts";
import { probationUs } from "./stability.ts";

/** A server and an ability that it lacks. */
interface Lack {
  readonly server: WatchedServer;
  readonly name: string;
}

export class Recovery {
  /** The server that was blamed. `isFailing`: it keeps exiting. `isDoubtful`: it lacks a port or a program that may end without any fault. */
  blamed: { readonly id: NodeId; readonly isFailing: boolean; readonly isDoubtful: boolean } | undefined;
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly servers: () => readonly WatchedServer[];
  /** Servers that have not recovered, and are not waited for again. */
  private readonly abandoned = new Set<NodeId>();

  constructor(setup: Setup, cluster: Cluster, servers: () => readonly WatchedServer[]) {
    this.setup = setup;
    this.cluster = cluster;
    this.servers = servers;
  }

  /** Before the final requests: runs until the servers listen, so that a slow start does not count against `settle`. */
  awaitListeners(): void {
    const { cluster, setup } = this;
    let servingSinceUs: number | undefined;
    this.awaitMatch(isPort, (lacks) => {
      if (lacks.some(({ server, name }) => !server.hasProcess || name === server.clientPort)) servingSinceUs = undefined;
      else servingSinceUs ??= cluster.nowUs;
    });
    // Clients send nothing meanwhile, so they cannot show that the recovery was slow.
    const isSlow = cluster.nowUs - (servingSinceUs ?? cluster.nowUs) > setup.scenario.settleUs + (setup.healthy?.startUs ?? 0);
    if (isSlow && this.abandoned.size === 0 && cluster.stop === undefined)
      remark("warning", "a running server took longer than `settle` to open all its ports again");
  }

  /** After the final requests, which may have succeeded on other servers. A server may die long after each start, so it is watched first. */
  awaitServers(watch: Watch | undefined): void {
    const { cluster } = this;
    const lastEvent = cluster.events + (watch?.maxEvents ?? 0);
    cluster.runWhile(cluster.nowUs + (watch?.forUs ?? 0), () => cluster.events < lastEvent);
    this.awaitMatch(() => true);
  }

  private awaitMatch(isAwaited: (name: string) => boolean, onLook?: (lacks: readonly Lack[]) => void): void {
    const { cluster } = this;
    const fromUs = cluster.nowUs;
    const limitUs = recoveryLimitUs(this.setup.scenario.settleUs, this.setup.healthy);
    // Servers that replace their processes need not all be up at the same moment.
    const seen = new Map<WatchedServer, Set<string>>();
    const lacks = (): Lack[] => this.findLacks(seen).filter(({ name }) => isAwaited(name));
    cluster.runWhile(fromUs + limitUs, () => {
      const found = lacks();
      onLook?.(found);
      return found.length > 0;
    });
    // A process that has begun in time may complete its probation.
    const isOnProbation = ({ server, name }: Lack): boolean =>
      name === ability.running && server.hasProcess && (server.stability.failures.at(-1)?.atUs ?? 0) <= fromUs + limitUs;
    cluster.runWhile(cluster.nowUs + probationUs.max, () => lacks().length > 0 && lacks().every(isOnProbation));
    while (cluster.stop === undefined) {
      const [first] = lacks().sort((a, b) => suspicionOf(b, fromUs) - suspicionOf(a, fromUs));
      if (first === undefined) return;
      this.blame(first, fromUs, limitUs);
    }
  }

  private findLacks(seen: Map<WatchedServer, Set<string>>): Lack[] {
    return [...groupsOf(this.setup.scenario, this.servers())].flatMap(([group, all]) => {
      const abilities = new Map<WatchedServer, ReadonlySet<string>>();
      for (const server of all.filter(({ id }) => this.mustRecover(id))) {
        const own = new Set([...(seen.get(server) ?? []), ...server.abilities()]);
        seen.set(server, own);
        abilities.set(server, new Set([...own, ...vitalsOf(server, this.cluster.nowUs)]));
      }
      const { size, counts } = this.requirementsOf(group, all);
      return Object.entries(counts).flatMap(([name, count]) => {
        // An unrelated server is not blamed for an ability, and its absence excuses nobody.
        const related = all.filter((server) => abilities.get(server)?.has(name) === true || this.mayHave(server, name));
        const required = { size: Math.min(size, related.length), counts: { [name]: count } };
        const present = related.flatMap((server) => abilities.get(server) ?? []);
        if (shortfallsOf(required, present).length === 0) return [];
        const lacking = related.filter((server) => abilities.get(server)?.has(name) === false && !isExempt(server, name));
        return lacking.map((server) => ({ server, name }));
      });
    });
  }

  /** Whether its role has this ability without faults, or it has opened this port itself. */
  private mayHave({ role, openedPorts }: WatchedServer, name: string): boolean {
    return name === ability.running || openedPorts.has(name) || this.setup.healthy?.roles[role]?.includes(name) === true;
  }

  /** The part of the description that applies to this run. */
  private requirementsOf(group: string, servers: readonly WatchedServer[]): GroupHealth {
    const { healthy, scenario } = this.setup;
    const { size, counts } = healthy?.groups[group] ?? describeGroup(servers.map(usualAbilities));
    const applies = (name: string): boolean => {
      if (name === ability.running || servers.some(({ clientPort }) => clientPort === name)) return true;
      // Another version may have other ports and programs, and a port that this run has never seen was chosen at random.
      return scenario.old === undefined && (!isPort(name) || servers.some(({ openedPorts }) => openedPorts.has(name)));
    };
    return { size, counts: Object.fromEntries(Object.entries(counts).filter(([name]) => applies(name))) };
  }

  private mustRecover(id: NodeId): boolean {
    const { cluster } = this;
    const isMember = (cluster.operator?.standingOf(id) ?? "member") === "member";
    return isMember && !cluster.isGone(id) && !cluster.damagedServers.has(id) && !this.abandoned.has(id);
  }

  private blame({ server, name }: Lack, fromUs: number, waitedUs: number): void {
    const { id, role, stability } = server;
    this.abandoned.add(id);
    const failures = stability.failures.filter(({ atUs }) => atUs >= fromUs);
    const subject = `a server of ${role} did not recover`;
    if (failures.some(({ exit }) => exit.peerError !== undefined && !this.mustRecover(exit.peerError.peer))) {
      remark("warning", `${subject}, because it needs a peer that stays away`);
      return;
    }
    if (!this.setup.invariants.some((invariant) => invariant.name === starts.name)) {
      remark("warning", `${subject}, which passes only because \`check\` lacks \`starts\``);
      return;
    }
    const last = failures.at(-1);
    const isFailing = last !== undefined && (!stability.isStable(this.cluster.nowUs) || last.atUs > fromUs + waitedUs / 2);
    this.blamed = { id, isFailing, isDoubtful: !isFailing && name !== ability.running && name !== server.clientPort };
    const failure = isFailing ? failedRecovery(last.exit, last.times, failures.length > 1) : missing(server, name, waitedUs);
    this.cluster.stateFact(id, cannotRecover, failure);
  }
}

/** A job that has finished needs nothing, and a standby that has exited as its role expects runs no programs. */
function isExempt({ role, isFinished, hasQuit, stability }: WatchedServer, name: string): boolean {
  if (name === ability.unfinished(role)) return hasQuit !== true;
  return isFinished || (stability.isStandingBy && name !== ability.running && !isPort(name));
}

/** Without a description, a server must keep running, and listen for clients if it has. */
function usualAbilities({ clientPort, openedPorts }: WatchedServer): Set<string> {
  return new Set(clientPort !== undefined && openedPorts.has(clientPort) ? [ability.running, clientPort] : [ability.running]);
}

/**
 * How likely a lack is the cause of the others. In descending order: the server keeps failing by itself, is down, lacks a port or does not
 * last, fails because of a peer, lacks a program, or lacks what it never had.
 */
function suspicionOf({ server, name }: Lack, fromUs: number): number {
  const last = server.stability.failures.at(-1);
  if (last !== undefined && last.atUs >= fromUs) return last.exit.peerError === undefined ? 8 : 3;
  if (!server.hasProcess && !server.stability.isStandingBy) return 7;
  const hasRestarted = server.stability.starts > 1;
  if (isProgram(name)) return server.startedPrograms?.has(name) === true ? 1 + Number(hasRestarted) : 0;
  if (isPort(name) && !server.openedPorts.has(name)) return 0;
  return 4 + Number(hasRestarted) + Number(name === server.clientPort);
}

function missing(server: WatchedServer, name: string, waitedUs: number): RecoveryFailure {
  const { role, lastLine, hasProcess } = server;
  const ports = server.abilities().flatMap((one) => /port (\d+)$/.exec(one)?.[1] ?? []);
  const running = ports.length === 0 ? "is running" : `listens on ${ports.join(" and ")}`;
  // Baselines store the cause, and those of 0.8.0 name only a port that the role declares.
  const isSilent = isPort(name) && server.clientPort === undefined && ports.length === 0;
  const error = `does not ${isSilent ? ability.port() : name}`;
  const quote = lastLine === undefined ? "" : `, and last printed: ${lastLine}`;
  const state = `its process ${hasProcess ? running : "has ended"}${quote}`;
  const mayServe = hasProcess && name !== server.clientPort && ports.length > 0;
  const headline = mayServe ? "has not recovered" : "does not serve again";
  return recoveryFailure(error, {
    sentence: `${headline}: ${formatUs(waitedUs)} after the faults have ended, it still ${error}, as it does without faults; ${state}`,
    cause: `${role} ${withoutValues(error)}`,
  });
}
