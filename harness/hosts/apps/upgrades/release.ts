/** One version of a hosted app, as a run with two versions uses it. */

import type { Context, Options } from "../../../protocol.ts";
import type { Version } from "../../../sim/model/rollout.ts";
import { notTested } from "../../../text/notes.ts";
import type { System, VersionComparison, VersionContext } from "../../../worlds/world.ts";
import type { BrowserRun } from "../../browser/browser-run.ts";
import type { ContainerRun, Platform } from "../../containers/common/platform.ts";
import type { Image } from "../../machine/disk/image.ts";
import type { MachineOptions } from "../../machine/options.ts";
import type { Launcher } from "../../machine/process.ts";
import type { NodeMachineOptions } from "../../nodejs/node-process.ts";
import type { Server } from "../../simulated-databases/service.ts";
import {
  comparisonOf,
  type PendingMigration,
  pendingMigration,
  type SchemaSource,
} from "../../simulated-databases/upgrades/pending.ts";

/** What a run adds to the machines of all roles. */
export interface RunOptions
  extends Pick<NodeMachineOptions, "onBoot" | "onProcess" | "instruments" | "facts" | "discovery" | "addressing" | "isHeld"> {
  /** Whether the run is still waiting for its clients to be ready. */
  readonly awaitsClients: () => boolean;
  readonly containers: ContainerRun;
  readonly browsers?: BrowserRun | undefined;
}

/** How one version of a role runs on one node, whatever its language. */
export interface RoleRelease {
  /** The role's files, without what its setup writes. */
  readonly image: Image;
  /** The options of a machine that runs the role's program. The caller replaces `image`, and adds `overlay`. */
  machineOptions(run: RunOptions): MachineOptions;
  /** The program that prepares the disk. An upgrade runs it on the node if its fingerprint has changed. */
  readonly setup: { readonly fingerprint: string; launcher(run: RunOptions): Launcher } | undefined;
  /** The disk after the setup. */
  firstDisk(run: RunOptions): Image;
}

export interface DatabaseRelease extends SchemaSource {
  readonly port: number;
  setupOptions(): NodeMachineOptions;
}

export interface Release {
  /** The kind of each role that is a service, such as "postgres". */
  readonly services: Readonly<Record<string, string>>;
  /** The origin of each role that is a page. */
  readonly pageOrigins: ReadonlyMap<string, string>;
  /** The digest of each image, by its role or service. */
  readonly images: ReadonlyMap<string, string>;
  readonly platform?: Platform | undefined;
  /** Reads the app's file. It must be called before a run, outside of any process. */
  define(): void;
  serverOf(role: string): Server | undefined;
  /** Undefined if this version lacks the role. `env`: what the scenario adds. `otherVersion`: what it upgrades, or what follows it. */
  roleOf(
    ctx: Context,
    env: Options,
    version?: Version,
    toleratesRecreation?: boolean,
    otherVersion?: Platform,
  ): RoleRelease | undefined;
  /** For a node among the `jobs` of the upgrade from `installed`. */
  jobOf(ctx: Context, env: Options, installed: Platform): RoleRelease;
  /** For a node among the `removedJobs` of the upgrade to `next`. */
  removedJobOf(ctx: Context, env: Options, next: Platform): RoleRelease;
  /** Undefined for a service without migrations. */
  databaseOf(role: string): DatabaseRelease | undefined;
}

export const releaseOf = (system: System): Release => (system as System & { readonly release: Release }).release;

/** A database that only the new version has is ready from the start, and is left out. */
export function pendingMigrations(old: Release, current: Release): Map<string, PendingMigration | string> {
  return new Map(
    Object.keys(current.services).flatMap((role) => {
      const [before, after] = [old.databaseOf(role), current.databaseOf(role)];
      return before && after ? [[role, pendingMigration(before, after)] as const] : [];
    }),
  );
}

export function compareReleases(system: System, current: Release, context: VersionContext): VersionComparison | string {
  const old = releaseOf(system);
  const changed = system.roles.find(({ name }) => old.services[name] !== current.services[name]);
  if (changed !== undefined)
    return `the role ${changed.name} is another kind of server in the old version; give the new one another name`;
  const isPageIn = (release: Release, role: string): boolean => release.pageOrigins.has(role);
  const moved = system.roles.find(({ name }) => isPageIn(old, name) !== isPageIn(current, name));
  if (moved !== undefined) return `the role ${moved.name} is a page in only one of the two versions; give it \`page\` in both`;
  const comparison = comparisonOf(Object.keys(current.services), pendingMigrations(old, current));
  const hasSameImages = current.images.size > 0 && [...current.images].every(([name, digest]) => old.images.get(name) === digest);
  if (typeof comparison === "string") return comparison;
  const ofPlatform = (old.platform && current.platform?.compareWith?.(old.platform, context)) ?? {};
  if (typeof ofPlatform === "string") return ofPlatform;
  const note = notTested(
    "a change of image, because both versions have the same ones; give the old version other tags or `images`",
  );
  return {
    ...comparison,
    ...ofPlatform,
    notes: [...(comparison.notes ?? []), ...(ofPlatform.notes ?? []), ...(hasSameImages ? [note] : [])],
  };
}
