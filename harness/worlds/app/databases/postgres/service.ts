/** `postgres()` as a service: checks its options, applies the migrations once, and loads the server in each thread. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { PostgresOptions } from "../../define.ts";
import type { Image } from "../../image.ts";
import { BundleError } from "../../modules/bundle.ts";
import type { Service, Site } from "../service.ts";
import { cached } from "./cache.ts";
import { Engine, MissingExtension } from "./engine/engine.ts";
import { findPglite, hasExtension, pglite } from "./engine/pglite.ts";
import { newImage, packImage, unpackImage } from "./images.ts";
import { migrationsAt, statementsOf } from "./migrations.ts";
import { prismaFilesAt, sqlOfPrismaSchema } from "./prisma-schema.ts";
import { type Replication, serverOf } from "./server.ts";
import { allSettings, fixedSettings } from "./settings.ts";
import { envOfSetup, runSetup } from "./setup.ts";
import { isUnchanged, type Reads } from "./setup-reads.ts";
import { message, query } from "./wire.ts";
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

interface Migration {
  readonly path: string;
  readonly text: string;
}

/** Libraries that come without an extension of their own: text search in a language needs this one. */
const otherLibraries = ["plpgsql", "dict_snowball"];
const portOf = (settings: Built["settings"]): number => Number(settings["port"] ?? 5432);

export const postgresService: Service<PostgresOptions, Built> = {
  fields: ["sql", "setup", "extensions", "settings", "replicas"],

  async build(options, site) {
    const refuse = (sentence: string): never => {
      throw new BundleError(`${site.app}: ${sentence}`);
    };
    const install = `npm install --save-dev --save-exact ${pglite.name}@${pglite.version}`;
    const folder =
      findPglite([site.from, fileURLToPath(new URL(".", import.meta.url))]) ??
      refuse(`the role ${site.role} needs version ${pglite.version} of ${pglite.name}, which is not installed; run: ${install}`);
    checkOptions(options, site, folder, refuse);
    const own = Object.fromEntries(Object.entries(options.settings ?? {}).map(([name, value]) => [name, String(value)]));
    const settings = allSettings(own);
    const migrations = (await Promise.all((options.sql ?? []).map((one) => readMigrations(one, site, refuse)))).flat();
    const role = typeof options.setup === "string" ? { entry: options.setup } : options.setup;
    const bundled = role && (await site.bundle(role));
    const make = async (
      extensions: readonly string[],
    ): Promise<{ image: string; extensions: readonly string[]; reads: Reads }> => {
      try {
        // All of a migration's locks must fit, and the copies of shared memory are few.
        const engine = await Engine.load(folder, extensions, { ...settings, max_locks_per_transaction: "128" });
        let image = migrate(engine, unpackImage(await newImage(folder)), migrations);
        let reads: Reads = [];
        if (role !== undefined) {
          const server = serverOf(engine, new Workshop(engine, image).freeze(), portOf(settings), "none");
          const after = await runSetup(server, site.role, portOf(settings), role, bundled!).catch((error: Error) =>
            error instanceof MissingExtension
              ? Promise.reject(error)
              : refuse(`the setup of the role ${site.role}, ${role.entry}, failed: ${error.message}`),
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
    const inputs = [migrations.map(({ text }) => text), options.extensions, settings, role && setup];
    const { image, extensions } = await cached(
      folder,
      inputs,
      () => make(options.extensions ?? []),
      ({ reads }) => bundled === undefined || isUnchanged(bundled, reads),
    );
    const name = `${createHash("sha256").update(image).digest("hex").slice(0, 16)}.postgres`;
    const replication = !options.replicas ? "none" : own["synchronous_standby_names"] ? "synchronous" : "asynchronous";
    return {
      built: { folder: relative(process.cwd(), folder), image: name, extensions, settings, replication },
      files: [{ name, text: image }],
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
      refuse(
        `the role ${role} lists the extension "${name}", which PGlite does not include; only PostgreSQL's contrib extensions are available`,
      );
  }
  if (replicas !== 0 && replicas !== 1)
    refuse(`expected 0 or 1 as \`replicas\` of the role ${role}, found ${JSON.stringify(replicas)}`);
  for (const name of Object.keys(settings)) {
    if (Object.hasOwn(fixedSettings, name) && name !== "synchronous_standby_names")
      refuse(`the role ${role} sets ${name}, which is always ${fixedSettings[name]} in the simulation; remove it`);
  }
}

async function readMigrations(given: string, { role, from }: Site, refuse: Refuse): Promise<Migration[]> {
  const path = resolve(from, given);
  const where = `"${given}" is listed under \`sql\` of the role ${role}`;
  if (!existsSync(path)) refuse(`${where}, but there is no such file or folder; write its path relative to this file`);
  const schema = prismaFilesAt(path);
  if (schema.length > 0) return [{ path: relative(process.cwd(), path), text: await sqlOfPrismaSchema(schema, from) }];
  const files = migrationsAt(path);
  if (files.length === 0)
    refuse(`${where}, but holds no .sql file; for migrations in JavaScript, name a program under \`setup\``);
  return files.map((file) => {
    const bytes = readFileSync(file);
    return {
      path: relative(process.cwd(), file),
      text: bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8"),
    };
  });
}

/** Each file has a session of its own, as with psql. @throws BundleError at the first statement that fails */
function migrate(engine: Engine, image: Image, migrations: readonly Migration[]): Image {
  const workshop = new Workshop(engine, image);
  for (const { path, text } of migrations) {
    const statements = statementsOf(text);
    const { problem, failed } = workshop.ask(
      statements.flatMap(({ text, rows }) => [query(text), ...(rows === undefined ? [] : [message("d", rows), message("c")])]),
    );
    if (problem === undefined) continue;
    const { line, text: sql } = statements[Math.min(failed, statements.length - 1)]!;
    const at = line + sql.slice(0, problem.position ?? 0).split("\n").length - 1;
    throw new BundleError(`${path}:${at}: PostgreSQL rejected this statement: ${problem.text} (${problem.code})`);
  }
  return workshop.close();
}
