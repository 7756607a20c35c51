/** Turns a Prisma schema into the SQL that creates its tables, with Prisma's schema engine in WebAssembly. No database is needed. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { webAssembly } from "../../nodejs/builtins/webassembly.ts";
import { classified } from "../../nodejs/diagnostics/observations.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { cached } from "./cache.ts";

/** The build that belongs to Prisma 6.19. It also reads the schemas of Prisma 5 and 7. */
export const schemaEngine = { name: "@prisma/schema-engine-wasm", version: "7.1.1-3.c2990dca591cba766e3b7ef5d9e8a84796e47ab7" };

/** A schema's file, or the files of a schema that is a folder. Empty for anything else, such as a folder that also has SQL. */
export function prismaFilesAt(path: string): string[] {
  if (!statSync(path).isDirectory()) return path.endsWith(".prisma") ? [path] : [];
  const names = readdirSync(path, { recursive: true, encoding: "utf8" }).sort();
  const hasMigrations = names.some((name) => name.endsWith("migration.sql"));
  return hasMigrations ? [] : names.filter((name) => name.endsWith(".prisma")).map((name) => join(path, name));
}

/** This engine demands an address in the datasource, and Prisma 7 has none there. */
const withAddress = (schema: string): string =>
  schema.replace(/^(datasource\s+\w+\s*\{)(?![^}]*\burl\s*=)/m, '$1\n  url = "postgresql://db"');

function findEngine(from: string): string | undefined {
  const folder = join(from, "node_modules", schemaEngine.name);
  return existsSync(folder) ? folder : dirname(from) === from ? undefined : findEngine(dirname(from));
}

/** `from`: the folder from which the engine's package is looked up. @throws BundleError */
export async function sqlOfPrismaSchema(paths: readonly string[], from: string): Promise<string> {
  const name = relative(process.cwd(), paths[0]!);
  const folder = findEngine(from);
  if (folder === undefined) {
    const lack = classified("missing-engine", `${schemaEngine.name}, which is not installed`, schemaEngine.name);
    throw new BundleError(
      `${name}: tables from a Prisma schema need ${lack}; run: npm install --save-dev --save-exact ${schemaEngine.name}@${schemaEngine.version}`,
    );
  }
  const files = paths.map((path) => ({ path: relative(process.cwd(), path), content: withAddress(readFileSync(path, "utf8")) }));
  const inputs = [readFileSync(join(folder, "package.json"), "utf8"), files.map(({ content }) => content)];
  return cached(join(folder, "dist"), inputs, () =>
    diffFromEmpty(folder, files).catch((error: unknown) => {
      throw new BundleError(
        `${name}: Prisma cannot make tables of this schema: ${String(Object(error).message ?? error).trim()}`,
      );
    }),
  );
}

async function diffFromEmpty(
  folder: string,
  files: readonly { readonly path: string; readonly content: string }[],
): Promise<string> {
  const glue = createRequire(import.meta.url)(join(folder, "schema_engine_bg.js"));
  if (!started.has(glue)) {
    const module = new webAssembly.Module(readFileSync(join(folder, "schema_engine_bg.wasm")));
    const { exports } = new webAssembly.Instance(module, { "./schema_engine_bg.js": glue });
    glue.__wbg_set_wasm(exports);
    (exports as { __wbindgen_start(): void }).__wbindgen_start();
    started.add(glue);
  }
  const engine = await glue.SchemaEngine.new(
    { datamodels: files.map(({ path, content }) => [path, content]) },
    () => {},
    emptyDatabase,
  );
  const { stdout } = await engine.diff({
    from: { tag: "empty" },
    to: { tag: "schemaDatamodel", files },
    script: true,
    shadowDatabaseUrl: null,
    exitCode: null,
    filters: { externalTables: [], externalEnums: [] },
  });
  return stdout;
}

const started = new WeakSet<object>();

/** The result type of Prisma's driver adapters. */
const success = (value?: unknown): object => ({
  ok: true,
  value,
  map: (change: (value: unknown) => unknown) => success(change(value)),
  flatMap: (change: (value: unknown) => unknown) => change(value),
});

const identity = { provider: "postgres", adapterName: "none", errorRegistry: { consumeError() {} } };
const connection = {
  ...identity,
  queryRaw: async () => success({ columnNames: [], columnTypes: [], rows: [] }),
  executeRaw: async () => success(0),
  executeScript: async () => success(),
  startTransaction() {},
  dispose: async () => success(),
  getConnectionInfo: () => success({ schemaName: "public", supportsRelationJoins: false }),
};
/** The engine demands an adapter, although this comparison asks no database. */
const emptyDatabase = {
  ...identity,
  connect: async () => success(connection),
  connectToShadowDb: async () => success(connection),
};
