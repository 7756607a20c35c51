/** The roles of one version of an app, each with the host of its kind. */

import type { Context, Options } from "../../../protocol.ts";
import type { Version } from "../../../sim/model/rollout.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { Platform } from "../../containers/common/platform.ts";
import { removedJobRelease, upgradeJobRelease } from "../../containers/kubernetes/pod-node.ts";
import type { StartFiles } from "../../machine/disk/image.ts";
import type { Server } from "../../simulated-databases/service.ts";
import type { BundledApp, Environment } from "../bundled-app.ts";
import type { HostedApp, HostedNative } from "../hosted-app.ts";
import type { DatabaseRelease, Release, RoleRelease } from "../upgrades/release.ts";
import { loadContainerRole } from "./container.ts";
import { loadDatabaseRole, migrationsOf } from "./database.ts";
import { hostExecutable } from "./executable.ts";
import { hostGoProgram } from "./go.ts";
import { loadNativeRole, type NativeProgramHost } from "./native.ts";
import { loadNodeRole } from "./node.ts";
import type { RoleHost } from "./role-host.ts";

function loadNativeProgram(app: BundledApp, program: HostedNative, secretFiles: StartFiles): NativeProgramHost {
  const files = app.filesOf(program);
  return program.go ? hostGoProgram(app, program.go, files, secretFiles) : hostExecutable(app, files, secretFiles);
}

async function loadRole(app: BundledApp, role: HostedApp["roles"][number]): Promise<RoleHost> {
  if ("service" in role) return loadDatabaseRole(app, role);
  if ("isContainer" in role) return loadContainerRole(app, role);
  if ("directory" in role) return loadNativeRole(app, role, loadNativeProgram(app, role, app.secretFilesOf(role)));
  if (role.page !== undefined) return (await import("./page.ts")).loadPageRole(app, role);
  return loadNodeRole(app, role);
}

export class Roles implements Release {
  readonly services: Readonly<Record<string, string>>;
  /** The app's `client`, if it has one. */
  nativeClient: NativeProgramHost | undefined;
  private readonly app: BundledApp;
  private readonly hosts = new Map<string, RoleHost>();
  private readonly databases = new Map<string, DatabaseRelease | undefined>();

  constructor(app: BundledApp) {
    this.app = app;
    const provided = app.hosted.roles.filter((role) => "service" in role);
    this.services = Object.fromEntries(provided.map(({ name, service }) => [name, service]));
  }

  /** Loads what only runs need, such as disks and database engines. */
  async load(): Promise<void> {
    const { nativeClient, roles } = this.app.hosted;
    this.nativeClient = nativeClient && loadNativeProgram(this.app, nativeClient, []);
    for (const role of roles) this.hosts.set(role.name, await loadRole(this.app, role));
  }

  get platform(): Release["platform"] {
    return this.app.platform;
  }

  get images(): ReadonlyMap<string, string> {
    const { platform, roles } = this.app.hosted;
    const ofRoles = roles.flatMap((role) => ("image" in role ? [[role.name, role.image!] as const] : []));
    return new Map([...Object.entries(platform?.images ?? {}), ...ofRoles].map(([name, { digest }]) => [name, digest]));
  }

  get pageOrigins(): ReadonlyMap<string, string> {
    return new Map(
      this.app.hosted.roles.flatMap((role) => ("page" in role ? [[role.name, new URL(role.page!.url).origin]] : [])),
    );
  }

  /** Undefined without pages. */
  get openBrowsers(): RoleHost["openBrowsers"] {
    return [...this.hosts.values()].find((host) => host.openBrowsers)?.openBrowsers;
  }

  define(): void {
    this.app.define();
  }

  serverOf(role: string): Server | undefined {
    return this.hosts.get(role)?.server;
  }

  roleOf(
    ctx: Context,
    env: Options,
    version: Version = "new",
    toleratesRecreation = false,
    otherVersion?: Release["platform"],
  ): RoleRelease | undefined {
    return this.hosts
      .get(ctx.role)
      ?.releaseOn?.(ctx as MachineContext, env as Environment, version, toleratesRecreation, otherVersion);
  }

  jobOf(ctx: Context, env: Options, installed: Platform): RoleRelease {
    return upgradeJobRelease(this.app, ctx as MachineContext, env as Environment, installed);
  }

  removedJobOf(ctx: Context, env: Options, next: Platform): RoleRelease {
    return removedJobRelease(this.app, ctx as MachineContext, env as Environment, next);
  }

  databaseOf(role: string): DatabaseRelease | undefined {
    if (!this.databases.has(role)) this.databases.set(role, migrationsOf(this.app, role));
    return this.databases.get(role);
  }
}
