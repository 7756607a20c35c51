/** The phases of a simulated run that concern the health of its servers: describing it, and waiting for it after the heal. */

import { type Legacy, latestFormat, legacyOf } from "../../../compat/formats.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Healthy } from "../../../sim/model/health.ts";
import type { Simulation } from "../../../worlds/simulation.ts";
import type { Setup, System } from "../../../worlds/world.ts";
import type { StartedApp } from "../hosting.ts";
import { awaitLastStarts, type Boot } from "./legacy/last-starts.ts";
import { LegacyRecovery } from "./legacy/recovery.ts";
import { Lives } from "./lives.ts";
import { Recovery } from "./recovery.ts";
import { describeServers } from "./servers.ts";

/** How long the servers are watched to see what lasts: without faults, and after a restart. A chatty cluster reaches the limit of events first. */
const watchUs = 150_000_000;
const describingEvents = 2_000;
const lastEvents = { min: 300, share: 0.1 } as const;
const lastWatch = { forUs: 10_000_000, maxEvents: Number.POSITIVE_INFINITY } as const;

export class RunRecovery {
  private readonly setup: Setup;
  private readonly run: Simulation;
  private readonly cluster: Cluster;
  private readonly app: StartedApp | undefined;
  private readonly boots: readonly Boot[];
  private readonly legacy: Legacy;
  private readonly hasServers: boolean;
  private readonly lives: Lives | undefined;
  private recovery: Recovery | LegacyRecovery | undefined;

  /** It must be created before the machines. `boots` grows during the run. */
  constructor(setup: Setup, run: Simulation, app: StartedApp | undefined, boots: readonly Boot[]) {
    const { cluster } = run;
    this.setup = setup;
    this.run = run;
    this.cluster = cluster;
    this.app = app;
    this.boots = boots;
    this.legacy = legacyOf(setup.format ?? latestFormat);
    this.hasServers = (setup.protocol as System).world?.hasCompleteServers === true;
    if (app === undefined || this.legacy.unjudgedExits) return;
    const { waits, readiness } = app;
    const lives = new Lives(setup, cluster, () => waits && !readiness.areClientsReady);
    readiness.onMachine = (machine) => lives.watch(machine);
    this.lives = lives;
    this.recovery = this.legacy.undescribedHealth
      ? new LegacyRecovery(setup, lives)
      : new Recovery(setup, cluster, () => lives.all);
  }

  /** The server that has not recovered. */
  get blamed(): Recovery["blamed"] {
    return this.recovery instanceof Recovery ? this.recovery.blamed : undefined;
  }

  /** Watches the ready system, and probes each server. `onIdle` is called between the two. */
  describe(onIdle: () => void): Healthy | undefined {
    const { cluster, lives } = this;
    if (lives === undefined) return undefined;
    const watch = { forUs: watchUs, maxEvents: Math.max(describingEvents, cluster.events / 4) };
    const servers = describeServers(this.setup.scenario, cluster, lives.all, watch);
    onIdle();
    const programs = lives.all.map(({ id, machine }) => [id, [...new Set(machine.process?.programs?.())].sort()]);
    const responses = cluster.stop === undefined ? this.run.describeResponses() : undefined;
    return { ...servers, responses, programs: Object.fromEntries(programs) };
  }

  /** Runs until this time in µs, and describes the processes and ports that are left. */
  describeEnd(atUs: number): Healthy {
    this.cluster.runUntil(atUs - lastWatch.forUs);
    return describeServers(this.setup.scenario, this.cluster, this.lives!.all, lastWatch);
  }

  /** For a cluster that may not have formed: its servers must only be able to start. */
  awaitStarts(): void {
    this.recovery = new Recovery({ ...this.setup, healthy: undefined }, this.cluster, () => this.lives!.all);
    this.recovery.awaitServers(undefined);
  }

  /** After the heal: the servers listen again, the test commands end, clients get responses, and every server outlives its start. */
  recover(): void {
    const { app, recovery, hasServers, legacy, run, cluster } = this;
    const { isExcused } = run;
    const awaitListeners = (): void => (isExcused || !hasServers ? undefined : recovery?.awaitListeners());
    app?.commands?.finish(awaitListeners);
    awaitListeners();
    const hasResponded = run.probe({
      isHosted: true,
      outagesExtendSettle: hasServers && !legacy.periodicSeeds,
      mayRecoverSlowly: this.mayRecoverSlowly(),
    });
    app?.containers?.finishHooks(cluster, this.setup.scenario.settleUs, isExcused);
    if (!hasResponded || isExcused || app === undefined || legacy.uncheckedLastStarts) return;
    if (recovery === undefined) awaitLastStarts(cluster, app.readiness.restarts, this.boots);
    // The checker `exit-status` judges an app whose nodes have all turned out to be programs that end.
    else if (this.setup.workload.runsToEnd === true || app.ends?.isProgram() !== true) {
      const hasRestarted = this.lives!.all.some(
        ({ stability, machine }) => stability.starts > 1 && machine.executable !== undefined,
      );
      const maxEvents = Math.max(lastEvents.min, cluster.events * lastEvents.share);
      recovery.awaitServers(hasRestarted ? { forUs: watchUs, maxEvents } : undefined);
    }
  }

  /** The server that runs but does not serve at the end, where the run shows which one it is. */
  get hangingServer(): NodeId | undefined {
    const { recovery } = this;
    if (!this.hasServers || !(recovery instanceof Recovery)) return undefined;
    if (recovery.blamed !== undefined) return recovery.blamed.isFailing ? undefined : recovery.blamed.id;
    const { servers } = this.setup.scenario;
    const [waiting] = this.run.settled?.unanswered ?? [];
    return waiting && (waiting.server ?? (servers.length === 1 ? servers[0]!.id : undefined));
  }

  /** Whether clients may wait longer than `settle`. A scenario that states another time than the default has chosen its deadline itself. */
  private mayRecoverSlowly(): boolean {
    const { settleUs } = this.setup.scenario;
    const defaultUs = (this.setup.protocol as System).world?.settleUs ?? 0;
    if (!this.hasServers || this.lives === undefined || settleUs < defaultUs) return false;
    if (this.lives.all.some(({ stability }) => stability.starts > 1)) return true;
    const hasServed = this.cluster.operations.some(({ outcome }) => outcome === "ok");
    return !this.legacy.undescribedHealth && settleUs === defaultUs && hasServed;
  }
}
