/** The recovery in format 6: every server must run again, and listen if it did before in this run. */

import type { Cluster } from "../../../../sim/index.ts";
import { slowRecoveryUs } from "../../../../sim/servers/health.ts";
import { formatUs } from "../../../../text/units.ts";
import type { Setup } from "../../../../worlds/world.ts";
import { remark } from "../../../machine/activity.ts";
import { withoutValues } from "../../../machine/crash.ts";
import { cannotRecover, failedRecovery, type RecoveryFailure, recoveryFailure } from "../../../machine/restart-invariant.ts";
import type { Lives } from "../lives.ts";
import { noRecovery } from "../result.ts";
import type { ServerLife } from "../server-life.ts";

const watch = { maxUs: 30_000_000, minEvents: 300, shareOfEvents: 0.1 } as const;

export class LegacyRecovery {
  readonly result = noRecovery;
  readonly findsHangingServer = false;
  readonly allowsSlowRecovery = false;
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly lives: Lives;
  /** By role: how many servers listened at once before any fault had an effect. */
  private readonly usualListeners = new Map<string, number>();
  /** Servers that have not recovered, and are not waited for again. */
  private readonly abandoned = new Set<ServerLife>();

  constructor(setup: Setup, lives: Lives) {
    this.setup = setup;
    this.cluster = lives.cluster;
    this.lives = lives;
    lives.restartsPeersPromptly = false;
    lives.onListening = (life) => this.onListening(life);
  }

  private onListening({ machine: { ctx } }: ServerLife): void {
    const isUndisturbed = this.lives.isAppStarting() || this.cluster.firstEffectsUs.size === 0;
    if (!isUndisturbed) return;
    const listeners = this.serversOf(ctx.role).filter(({ isListening }) => isListening).length;
    this.usualListeners.set(ctx.role, Math.max(listeners, this.usualListeners.get(ctx.role) ?? 0));
  }

  /** Before the final requests: runs until the servers listen, so that a slow start does not count against `settle`. */
  awaitListeners(): void {
    this.awaitAll(() => this.unrecovered().filter(({ hasServed, isListening }) => hasServed && !isListening));
  }

  /** After the final requests, which may have succeeded on other servers: runs until every server has outlived its start. */
  awaitServers(): void {
    this.watchRestarted();
    this.awaitAll(() => this.unrecovered());
    if (this.cluster.stop !== undefined) return;
    for (const life of this.lives.all) {
      if (!life.hasServed || life.isListening || !this.mustRecover(life)) continue;
      const { role } = life.machine.ctx;
      remark(
        "warning",
        `a server of ${role} no longer listened at the end; it counts as a standby, since another had taken over`,
      );
    }
  }

  /** This format does not report the containers that stay down. */
  blameFinalExits(): void {}

  /** This format does not wait for probes and back-offs. */
  restartedByUs(): number {
    return 0;
  }

  /** A server may die seconds after each start. Watching costs little while the cluster is quiet, so it is limited by events. */
  private watchRestarted(): void {
    const { cluster } = this;
    if (!this.lives.all.some(({ stability, machine }) => stability.starts > 1 && machine.executable !== undefined)) return;
    const maxEvents = cluster.events + Math.max(watch.minEvents, cluster.events * watch.shareOfEvents);
    cluster.runWhile(cluster.nowUs + watch.maxUs, () => cluster.events < maxEvents);
  }

  private awaitAll(pending: () => readonly ServerLife[]): void {
    const { cluster } = this;
    const limitUs = Math.max(slowRecoveryUs, this.setup.scenario.settleUs);
    // Servers that recycle their processes need not all be up at the same moment.
    let waiting = pending();
    cluster.runWhile(cluster.nowUs + limitUs, () => {
      waiting = pending().filter((life) => waiting.includes(life));
      return waiting.length > 0;
    });
    // One that keeps failing is more likely the cause than those that wait for it.
    for (const life of waiting.toSorted((a, b) => suspicionOf(b) - suspicionOf(a)))
      if (cluster.stop === undefined) this.blame(life, limitUs);
  }

  private blame(life: ServerLife, waitedUs: number): void {
    const { id, failures, machine } = life;
    this.abandoned.add(life);
    const recentUs = this.cluster.nowUs - waitedUs / 2;
    const recent = life.stability.failures.filter(({ atUs }) => atUs > recentUs);
    const repeated = life.isRunning || recent.length < 2 ? undefined : recent.at(-1)!.exit;
    // Without a request, a server that exits when it is idle looks the same as one that cannot work.
    if (!life.isRunning && life.recycledUs > recentUs && repeated === undefined) {
      const advice = "that is correct only if it exits when it is idle";
      remark("warning", `a server of ${machine.ctx.role} kept exiting soon after it began to listen; ${advice}`);
      return;
    }
    const failed = repeated ?? failures?.last;
    const peer = this.lives.byNode.get(failed?.peerError?.peer ?? "");
    const subject = `a server of ${machine.ctx.role} did not recover`;
    if (peer !== undefined && !this.mustRecover(peer)) remark("warning", `${subject}, because it needs a peer that stays away`);
    else if (!this.lives.checksStarts) remark("warning", `${subject}, which passes only because \`check\` lacks \`starts\``);
    else if (failed !== undefined && !life.isRunning)
      this.cluster.stateFact(id, cannotRecover, failedRecovery(failed, failures?.count ?? 1, repeated !== undefined));
    else this.cluster.stateFact(id, cannotRecover, notListening(life, waitedUs));
  }

  private unrecovered(): ServerLife[] {
    return this.setup.protocol.roles.flatMap(({ name }) => {
      const usual = this.usualListeners.get(name) ?? 0;
      // Without standbys at the start, the spares that have joined since must listen too.
      const hasStandbys = usual < this.setup.scenario.servers.filter(({ role, spare }) => role === name && spare !== true).length;
      const servers = this.serversOf(name).filter((life) => this.mustRecover(life));
      return unrecovered(servers, hasStandbys ? usual : servers.length);
    });
  }

  private serversOf(role: string): ServerLife[] {
    return this.lives.all.filter(({ machine }) => machine.ctx.role === role);
  }

  private mustRecover(life: ServerLife): boolean {
    const { cluster } = this;
    const { id } = life;
    if (life.machine.isDone) return false;
    const isMember = (cluster.operator?.standingOf(id) ?? "member") === "member";
    return isMember && !life.isTest && !cluster.isGone(id) && !cluster.damagedServers.has(id) && !this.abandoned.has(life);
  }
}

function suspicionOf({ failures }: ServerLife): number {
  if (failures === undefined) return 1;
  return failures.last.peerError === undefined ? 2 : 0;
}

function notListening({ machine, lastLine }: ServerLife, waitedUs: number): RecoveryFailure {
  const port = machine.executable?.port;
  const { ports } = machine.tcp;
  const running = ports.length === 0 ? "is running" : `listens on ${ports.join(" and ")}`;
  const state = `its process ${machine.process === undefined ? "has ended" : running}`;
  const error = `does not listen ${port === undefined ? "on any port" : `on port ${port}`}`;
  const quote = lastLine === undefined ? "" : `, and last printed: ${lastLine}`;
  return recoveryFailure(error, {
    sentence: `does not serve again: ${formatUs(waitedUs)} after the faults have ended, it still ${error}; ${state}${quote}`,
    cause: `${machine.ctx.role} ${withoutValues(error)}`,
  });
}

/**
 * The servers of one role that have not recovered. `usualListeners`: how many listened at once before the faults. If that many do so again,
 * another server has taken over, and one that runs without listening, or exits as its role expects, is a standby.
 */
function unrecovered(servers: readonly ServerLife[], usualListeners: number): ServerLife[] {
  const listeners = servers.filter(({ isListening }) => isListening).length;
  const lacksListeners = listeners < Math.max(1, usualListeners);
  const mustAllListen = usualListeners >= servers.length;
  return servers.filter(({ isRunning, isListening, hasServed, hasStoppedAsExpected }) => {
    if (!isListening && lacksListeners && (hasServed || mustAllListen)) return true;
    return !isRunning && !hasStoppedAsExpected;
  });
}
