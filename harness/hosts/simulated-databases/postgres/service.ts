/** `postgres()` as a service: checks its options, applies the migrations once, and loads the server in each thread. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { OrderlyRestart } from "../../../worlds/servers/world.ts";
import type { AppRole, PostgresOptions } from "../../common/define.ts";
import { message, query } from "../../common/postgres-wire.ts";
import type { Image } from "../../machine/disk/image.ts";
import { setupOfRole } from "../../nodejs/diagnostics/observations.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import { describeMissingEngine } from "../engine-package.ts";
import type { Service, Site } from "../service.ts";
import { buildMigrations } from "../upgrades/build-migrations.ts";
import { cached } from "./cache.ts";
import { Engine, MissingExtension } from "./engine/engine.ts";
import { adviceOnExtension, extensionsCreatedIn, findPglite, hasExtension, pglite } from "./engine/pglite.ts";
import { newImage, packImage, unpackImage } from "./images.ts";
import { type Migrations, readMigrations } from "./migrations.ts";
import { prismaFilesAt, sqlOfPrismaSchema } from "./prisma-schema.ts";
import { type Replication, serverOf } from "./server.ts";
import { allSettings, fixedSettings } from "./settings.ts";
import { envOfSetup, runSetup } from "./setup.ts";
import { isUnchanged, type Reads } from "./setup-reads.ts";
import { freezingCode, Workshop } from "./workshop.ts";

interface Built {
  /** The folder of PGlite's files, relative to the working directory. */
  readonly folder: string;
  /** The name of the file with the packed image. */
  readonly image: string;
  readonly extensions: readonly string[];
  readonly settings: Readonly<Record<string, string>>;
  readonly replication: Replication;
}

/** Libraries that come without an extension of their own: text search in a language needs this one. */
const otherLibraries = ["plpgsql", "dict_snowball"];
const portOf = (settings: Built["settings"]): number => Number(settings["port"] ?? 5432);

/** Unlike a real server, this one empties unlogged tables in an orderly restart too. `sources`: all that could create such a table. */
function restartOf(sources: readonly (string | Buffer)[]): OrderlyRestart {
  const mayBeUnlogged = sources.some((text) => ["unlogged", "UNLOGGED", "Unlogged"].some((word) => text.includes(word)));
  return mayBeUnlogged ? { loss: "the app may have unlogged tables, which the simulated server would empty" } : {};
}

export const postgresService: Service<PostgresOptions, Built> = {
  async build(options, site) {
    const refuse = (sentence: string): never => {
      throw new BundleError(`${site.app}: ${sentence}`);
    };
    const folder =
      findPglite([site.from, fileURLToPath(new URL(".", import.meta.url))]) ??
      refuse(`the role ${site.role} ${describeMissingEngine(pglite, site.from)}`);
    checkOptions(options, site, folder, refuse);
    const own = Object.fromEntries(Object.entries(options.settings ?? {}).map(([name, value]) => [name, String(value)]));
    const settings = allSettings(own);
    const sql = (options.sql ?? []).filter((one) => !site.upgrade?.isBorrowed || existsSync(resolve(site.from, one)));
    const { scripts, notes } = readMigrations(sql, site, await generatedSql(sql, site));
    const role = typeof options.setup === "string" ? { entry: options.setup } : (options.setup as AppRole | undefined);
    const bundled = role && (await site.bundle(role));
    const make = async (
      extensions: readonly string[],
    ): Promise<{ image: string; extensions: readonly string[]; reads: Reads }> => {
      try {
        // All of a migration's locks must fit, and the copies of shared memory are few.
        const engine = await Engine.load(folder, extensions, { ...settings, max_locks_per_transaction: "128" });
        let image = migrate(engine, unpackImage(await newImage(folder)), scripts);
        let reads: Reads = [];
        if (role !== undefined) {
          const server = serverOf(engine, new Workshop(engine, image).freeze(), portOf(settings), "none");
          const after = await runSetup(server, site.role, portOf(settings), role, bundled!).catch((error: Error) =>
            error instanceof MissingExtension
              ? Promise.reject(error)
              : refuse(`${setupOfRole(site.role)}, ${role.entry}, failed: ${withAdvice(error.message)}`),
          );
          image = new Workshop(engine, after.image).close();
          reads = after.reads;
        }
        return { image: packImage(image), extensions, reads };
      } catch (error) {
        if (error instanceof MissingExtension && !extensions.includes(error.extension))
          return make([...extensions, error.extension]);
        throw error instanceof BundleError ? error : refuse(`the role ${site.role}: ${(error as Error).message}`);
      }
    };
    const setup = [site.role, site.root, bundled?.entry, role?.args, role && envOfSetup(role, site.role, portOf(settings))];
    const statements = scripts.map((script) => script.map(({ text, rows }) => [text, rows]));
    const inputs = [statements, options.extensions, settings, role && setup];
    const {
      image,
      extensions: migrated,
      reads,
    } = await cached(
      folder,
      inputs,
      () => make(options.extensions ?? []),
      ({ reads }) => bundled === undefined || isUnchanged(bundled, reads),
    );
    // A library cannot be loaded once a run has begun.
    const extensions = [...new Set([...migrated, ...extensionsCreatedIn(folder, site.programs)])];
    const name = `${createHash("sha256").update(image).digest("hex").slice(0, 16)}.postgres`;
    const replication = !options.replicas ? "none" : own["synchronous_standby_names"] ? "synchronous" : "asynchronous";
    const program = role && { role, bundled: bundled!, env: envOfSetup(role, site.role, portOf(settings)), reads };
    const kept = site.upgrade && buildMigrations(site, portOf(settings), scripts, program);
    return {
      built: { folder: relative(process.cwd(), folder), image: name, extensions, settings, replication },
      files: [{ name, text: image }, ...(kept?.files ?? [])],
      migrations: kept?.migrations,
      notes,
      hasReplica: replication !== "none",
      restart: restartOf([JSON.stringify(statements), ...site.programs, bundled?.program.text ?? "", bundled?.disk.text ?? ""]),
    };
  },

  async load({ folder, image, extensions, settings, replication }, files) {
    const engine = await Engine.load(resolve(folder), extensions, settings);
    const inputs = [image, extensions, settings, engine.fingerprint, freezingCode(), process.versions.v8];
    const frozen = await cached(resolve(folder), inputs, () =>
      new Workshop(engine, unpackImage(readFileSync(new URL(image, files), "utf8"))).freeze(),
    );
    return serverOf(engine, frozen, portOf(settings), replication);
  },
};

type Refuse = (sentence: string) => never;

function checkOptions(options: PostgresOptions, { role }: Site, folder: string, refuse: Refuse): void {
  const { sql = [], extensions = [], replicas = 0, settings = {} } = options;
  for (const [field, list] of Object.entries({ sql, extensions })) {
    if (Array.isArray(list) && list.every((one) => typeof one === "string")) continue;
    const right = JSON.stringify([list].flat().map(String));
    refuse(`expected a list of strings as \`${field}\` of the role ${role}, found ${JSON.stringify(list)}; write ${right}`);
  }
  for (const name of extensions) {
    if (!hasExtension(folder, name) && !otherLibraries.includes(name))
      refuse(`the role ${role} lists the extension "${name}", which is not available; ${adviceOnExtension(name)}`);
  }
  if (replicas !== 0 && replicas !== 1)
    refuse(`expected 0 or 1 as \`replicas\` of the role ${role}, found ${JSON.stringify(replicas)}`);
  for (const name of Object.keys(settings)) {
    if (Object.hasOwn(fixedSettings, name) && name !== "synchronous_standby_names")
      refuse(`the role ${role} sets ${name}, which is always ${fixedSettings[name]} in the simulation; remove it`);
  }
}

/** The SQL of each Prisma schema that is listed, by its absolute path. */
async function generatedSql(sql: readonly string[], { from }: Site): Promise<Map<string, string>> {
  const generated = new Map<string, string>();
  for (const path of sql.map((one) => resolve(from, one)).filter(existsSync)) {
    const schema = prismaFilesAt(path);
    if (schema.length > 0) generated.set(path, await sqlOfPrismaSchema(schema, from));
  }
  return generated;
}

function withAdvice(error: string): string {
  const extension = /extension "([^"]*)" is not available/.exec(error)?.[1];
  return extension === undefined ? error : `${error}; ${adviceOnExtension(extension)}`;
}

/** Each file has a session of its own, as with psql. @throws BundleError at the first statement that fails */
function migrate(engine: Engine, image: Image, scripts: Migrations["scripts"]): Image {
  const workshop = new Workshop(engine, image);
  for (const statements of scripts) {
    const { problem, failed } = workshop.ask(
      statements.flatMap(({ text, rows }) => [query(text), ...(rows === undefined ? [] : [message("d", rows), message("c")])]),
    );
    if (problem === undefined) continue;
    const { file, line, text: sql } = statements[Math.min(failed, statements.length - 1)]!;
    const at = line + sql.slice(0, problem.position ?? 0).split("\n").length - 1;
    throw new BundleError(withAdvice(`${file}:${at}: PostgreSQL rejected this statement: ${problem.text} (${problem.code})`));
  }
  return workshop.close();
}
