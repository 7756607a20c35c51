/** A role whose server seedquake provides, such as PostgreSQL. */

import type { BundledApp } from "../bundled-app.ts";
import type { HostedService } from "../hosted-app.ts";
import { services } from "../services.ts";
import { loadMigrations } from "../upgrades/database-release.ts";
import type { DatabaseRelease } from "../upgrades/release.ts";
import type { RoleHost } from "./role-host.ts";

export async function loadDatabaseRole(app: BundledApp, role: HostedService): Promise<RoleHost> {
  const service = await services[role.service]!();
  return { server: await service.load(role.built, new URL(".", app.folder)) };
}

/** Undefined for a role without migrations. Two versions are compared by these before any role is loaded. */
export function migrationsOf(app: BundledApp, name: string): DatabaseRelease | undefined {
  const role = app.hosted.roles.find((one) => one.name === name);
  if (role === undefined || !("service" in role) || role.migrations === undefined) return undefined;
  return loadMigrations(role.migrations, app.folder, app.programOf);
}
