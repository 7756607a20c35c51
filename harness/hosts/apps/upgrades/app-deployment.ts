/** The machines of one run of a hosted app in two versions. */

import type { MigrationWait } from "../../../check/servers/recording.ts";
import type { Context, NodeId } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { Cluster } from "../../../sim/index.ts";
import { migratorOf, type Version } from "../../../sim/model/rollout.ts";
import type { Statement } from "../../../sim/model/trace.ts";
import type { Deployment, MigrationOutcome } from "../../../worlds/upgrades/rollouts.ts";
import type { Setup } from "../../../worlds/world.ts";
import { overlayOf } from "../../machine/disk/overlay.ts";
import { Machine } from "../../machine/machine.ts";
import type { MachineOptions } from "../../machine/options.ts";
import { withNode } from "../../nodejs/node-process.ts";
import type { Server } from "../../simulated-databases/service.ts";
import type { PendingMigration } from "../../simulated-databases/upgrades/pending.ts";
import { JobMachine } from "./job-machine.ts";
import { LockWaits } from "./lock-waits.ts";
import { Migrator } from "./migrator.ts";
import { pendingMigrations, type Release, type RoleRelease, type RunOptions, releaseOf } from "./release.ts";
import { VersionedMachine } from "./versioned-machine.ts";

/** Adds a node for each database that has a migration, and for each pod of a Job that the new version does not install. It is a spare without a role, so the app does not see it among its nodes. */
export function withMigrators(scenario: Setup["scenario"]): Setup["scenario"] {
  const { migrated = [], jobs = [], removedJobs = [], only } = scenario.old ?? {};
  const migrators = [...migrated.map(migratorOf), ...jobs.map(({ node }) => node), ...(only === "new" ? [] : removedJobs)].map(
    (id) => ({
      id,
      role: "",
      spare: true as const,
    }),
  );
  return migrators.length === 0 ? scenario : { ...scenario, servers: [...scenario.servers, ...migrators] };
}

export class AppDeployment implements Deployment {
  private readonly scenario: Setup["scenario"];
  private readonly cluster: Cluster;
  private readonly releases: Readonly<Record<Version, Release>>;
  /** The version that has prepared the disks. */
  private readonly first: Version;
  private readonly migrators = new Map<NodeId, Migrator>();
  private readonly setUp = new Set<NodeId>();
  /** The version that the rollout had given each tab at its last load, and by origin the version that a load gets. */
  private readonly tabVersions = new Map<NodeId, Version>();
  private readonly servedVersions = new Map<string, Version>();
  private readonly lockWaits = new LockWaits();
  /** By node: when its last statement ended. Infinity while one waits. */
  private readonly activeUntilUs = new Map<NodeId, number>();

  constructor({ scenario, old, protocol }: Setup, cluster: Cluster) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.releases = { old: releaseOf(old!), new: releaseOf(protocol) };
    this.first = scenario.old!.only ?? "old";
  }

  /** For a database that the first version has prepared. Stubs and other services come from the new version. */
  serverOf(role: string): Server | undefined {
    const release = this.releases[this.first];
    return release.databaseOf(role) && release.serverOf(role);
  }

  observe(database: NodeId, statement: Statement): void {
    const { nowUs, versions } = this.cluster;
    this.activeUntilUs.set(statement.from, statement.blocked ? Number.POSITIVE_INFINITY : nowUs);
    this.lockWaits.observe(database, statement, nowUs, versions!.stage);
  }

  /** Ends the waits that are in progress, and returns all. */
  endWaits(): readonly MigrationWait[] {
    return this.lockWaits.endAll(this.cluster.nowUs);
  }

  migrate(id: string, database: NodeId): () => MigrationOutcome | undefined {
    this.cluster.operate(id, migratorOf(database), "migrate");
    return () => this.migrators.get(database)!.outcome;
  }

  /** `shared`: the options that belong to the run. */
  machineOf(ctx: Context, shared: RunOptions): Machine {
    const { scenario, releases, first, setUp } = this;
    const database = scenario.old!.migrated.find((one) => migratorOf(one) === ctx.id);
    if (database !== undefined) return this.migratorOf(ctx, database);
    if (scenario.old!.jobs?.some(({ node }) => node === ctx.id)) {
      const job = releases.new.jobOf(ctx, scenario.options, releases.old.platform!);
      return new JobMachine(ctx, { ...job.machineOptions(shared), image: job.firstDisk(shared) });
    }
    if (scenario.old!.removedJobs?.includes(ctx.id)) {
      const job = releases.old.removedJobOf(ctx, scenario.old!.options, releases.new.platform!);
      return new Machine(ctx, { ...job.machineOptions(shared), image: job.firstDisk(shared) });
    }
    const installed = first === "old" ? releases.old.platform : undefined;
    const current = releases.new.roleOf(ctx, scenario.options, "new", scenario.toleratesRecreation, installed)!;
    // A role that the old version lacks runs a program that ends at once.
    const absent: RoleRelease = {
      ...current,
      machineOptions: (run) =>
        withNode(ctx.id, { ...current.machineOptions(run), ...run, env: () => ({}), program: { file: "", start() {} } }),
    };
    const old = releases.old.roleOf(ctx, scenario.old!.options, "old", scenario.toleratesRecreation, releases.new.platform);
    const roles = { new: current, old: old ?? absent };
    if ((roles.old.image.stored === undefined) !== (current.image.stored === undefined))
      throw new CannotHostError(`the role ${ctx.role} is a container in only one of the two versions; give it an image in both`);
    const optionsOf = (version: Version): MachineOptions => {
      const overlay = overlayOf(roles[version].image, roles[version === "old" ? "new" : "old"].image);
      return { ...roles[version].machineOptions(shared), overlay: () => overlay };
    };
    const hasNewSetup = first === "old" && roles.old.setup?.fingerprint !== current.setup?.fingerprint;
    return new VersionedMachine(
      ctx,
      { ...optionsOf(first), image: roles[first].firstDisk(shared) },
      {
        current: () => this.versionAtStart(ctx),
        optionsOf,
        pendingSetup: () => (hasNewSetup && !setUp.has(ctx.id) ? current.setup?.launcher(shared) : undefined),
        onSetupDone: () => setUp.add(ctx.id),
      },
    );
  }

  /** A page is served, and not installed. So once the rollout has changed one tab, every load from its origin gets that version. */
  private versionAtStart({ id, role }: Context): Version {
    const own = this.cluster.versions!.of(id);
    const origin = this.releases.new.pageOrigins.get(role);
    if (origin === undefined) return own;
    if (own !== (this.tabVersions.get(id) ?? this.first)) this.servedVersions.set(origin, own);
    this.tabVersions.set(id, own);
    return this.servedVersions.get(origin) ?? own;
  }

  private migratorOf(ctx: Context, database: NodeId): Migrator {
    const { releases, cluster } = this;
    const { scripts, runsSetup } = pendingMigrations(releases.old, releases.new).get(database) as PendingMigration;
    const { port, setupOptions } = releases.new.databaseOf(database)!;
    const idleMs = (): number => (cluster.nowUs - (this.activeUntilUs.get(ctx.id) ?? cluster.nowUs)) / 1_000;
    const migrator = new Migrator(ctx, { database, port, scripts, setup: runsSetup ? setupOptions() : undefined, idleMs });
    this.migrators.set(database, migrator);
    return migrator;
  }
}
