/** All that `init` finds out about a project's server by reading its files. */

import { type Codebase, reachedFrom } from "./codebase.ts";
import { type Environment, isPortName, readEnvironment, sqliteFile } from "./environment.ts";
import { findMigrations, type Migrations, sqliteFileIn } from "./migrations.ts";
import { findEntries, findFastifyPlugin, findWorker, type Program, portIn } from "./programs.ts";
import { findRoutes, type Route } from "./routes.ts";
import { findSchemaFile, schemaPaths } from "./schema.ts";
import { addressesIn, dataFilesOf, findStores, type Stores } from "./stores.ts";

/** Paths count from the project's folder. */
export interface Survey {
  /** The likeliest first. */
  readonly entries: readonly Program[];
  /** The entry is a plugin, which `fastify start` loads. */
  readonly isPlugin: boolean;
  readonly worker: Program | undefined;
  readonly port: number;
  readonly environment: Environment;
  readonly stores: Stores;
  /** The addresses in the code that must lead to each database. */
  readonly hosts: { readonly postgres: readonly string[]; readonly redis: readonly string[] };
  readonly migrations: Migrations | undefined;
  /** What the programs read beside code. */
  readonly files: readonly string[];
  readonly schemaFile: string | undefined;
  readonly schemaPaths: readonly string[];
  readonly routes: readonly Route[];
}

/** `entry`: the server's first file, if the user has named it. Undefined if the project has no server. */
export function surveyProject(base: Codebase, entry?: string): Survey | undefined {
  const plugin = entry === undefined ? findFastifyPlugin(base) : undefined;
  const named = entry ?? plugin;
  const entries = named === undefined ? findEntries(base) : [{ file: named, args: [] }];
  if (entries.length === 0) return undefined;
  const stores = findStores(base);
  const isShared = stores.postgres || stores.redis;
  const worker = isShared ? findWorker(base) : undefined;
  const server = reachedFrom(base, [entries[0]!.file]);
  const environment = readEnvironment(base, stores);
  const { values, addressed } = environment;
  const portName = Object.keys(values).find((name) => isPortName.test(name));
  const port = Number(values[portName ?? ""]) || (portIn(base, server) ?? 3000);
  const database = !stores.sqlite ? undefined : addressed.has("sqlite") ? sqliteFile : (sqliteFileIn(base) ?? sqliteFile);
  const migrations = stores.postgres || stores.sqlite ? findMigrations(base, server, database) : undefined;
  const schemaFile = findSchemaFile(base);
  const hostsOf = (store: "postgres" | "redis"): string[] =>
    stores[store] && !addressed.has(store) ? addressesIn(base, store) : [];
  return {
    entries,
    isPlugin: plugin !== undefined,
    worker: worker !== undefined && !server.includes(worker.file) ? worker : undefined,
    port,
    environment: portName === undefined ? { ...environment, values: { PORT: String(port), ...values } } : environment,
    stores,
    hosts: { postgres: hostsOf("postgres"), redis: hostsOf("redis") },
    migrations,
    files: [...new Set([...(migrations?.files ?? []), ...dataFilesOf(base, server, Object.values(values))])],
    schemaFile,
    schemaPaths: schemaFile === undefined ? schemaPaths(base) : [],
    routes: findRoutes(base),
  };
}
