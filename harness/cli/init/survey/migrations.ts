/** Finds out how a project creates its tables, and writes a set-up program if it uses a tool's command line for that. */

import { posix } from "node:path";
import { type Codebase, fileAt } from "./codebase.ts";
import { asUnderTsNode, definitionsIn, drizzlePush, type Migrations } from "./models.ts";
import { programsOf } from "./programs.ts";
import { findPrisma } from "./stores.ts";

export type { Migrations };

const importOf = (file: string): string => JSON.stringify(`../${file}`);

/** `sqliteFile`: the database's path, if it is SQLite's. Undefined if nothing is found. */
export function findMigrations(base: Codebase, sqliteFile?: string): Migrations | undefined {
  const prisma = sqliteFile === undefined ? findPrisma(base) : undefined;
  const written = findSql(base);
  // Stray files of SQL in a Prisma project do not describe its tables.
  const sql = prisma === undefined || written?.endsWith("migrations") === true ? written : prisma.schema;
  const files = sql === undefined ? [] : [sql];
  const tool = byTool(base);
  if (tool !== undefined) return tool;
  if (sql !== undefined && sqliteFile === undefined) {
    const seeds = base.files.filter((path) => /seed[^/]*(?:\/[^/]*)?\.sql$/i.test(path) && !`${path}/`.startsWith(`${sql}/`));
    const program = seeds.length > 0 ? undefined : findSeedProgram(base);
    const more = program === undefined ? { sql: [sql, ...seeds] } : { program };
    const says = [sql, ...seeds, ...(program === undefined ? [] : [program])].join(", ");
    return { says: sql, sql: [sql], ...(says !== sql && { seeded: { says, ...more } }) };
  }
  const scripts = Object.entries(base.manifest.scripts ?? {}).filter(
    ([name]) =>
      /migrat|^db:(?:setup|init|create)$|^(?:setup|init)[:-]?db$/.test(name) &&
      !/down|undo|revert|rollback|reset|make|new|generate|migrat\w*:create|test|status/.test(name),
  );
  const [own] = scripts.flatMap(([, command]) => programsOf(base, String(command)));
  if (own !== undefined) return { says: own.file, program: own.file, args: own.args, files };
  if (sql !== undefined) return { says: sql, text: sqliteProgram(sql, sqliteFile!), files };
  const pushed = drizzlePush(base, sqliteFile);
  if (pushed !== undefined) return withSeedProgram(base, { ...pushed, text: pushed.text! });
  const isInCode = base.code.some((file) => /\bcreate\s+table\b/i.test(base.text(file)));
  const notes = sqliteFile !== undefined || isInCode ? [] : base.files.filter((path) => /\.(?:md|txt)$/i.test(path));
  return notes.map((file) => definitionsIn(base, file)).find((one) => one !== undefined);
}

/** The project's program that loads first data. */
function findSeedProgram(base: Codebase): string | undefined {
  const scripts = Object.entries(base.manifest.scripts ?? {}).filter(
    ([name]) => /seed/.test(name) && !/create|make|undo|test/.test(name),
  );
  const [named] = scripts.flatMap(([, command]) => programsOf(base, String(command)));
  return named?.file ?? base.code.find((path) => /(?:^|\/)seed\.\w+$/.test(path));
}

/** Migrations by a program that `init` writes, which with --seed goes on to the project's seed program. */
function withSeedProgram(base: Codebase, migrations: Migrations & { readonly text: string }): Migrations {
  const program = findSeedProgram(base);
  if (program === undefined) return migrations;
  const text = `${migrations.text}if (process.argv.includes("--seed")) await import(${importOf(program)});\n`;
  return { ...migrations, text, seeded: { says: `${migrations.says}, ${program}`, args: ["--seed"] } };
}

/** The folder of migrations in SQL, or else the file that creates the most tables. */
function findSql(base: Codebase): string | undefined {
  const tables = (file: string): number => base.text(file).match(/\bcreate\s+table\b/gi)?.length ?? 0;
  const files = base.files.filter((path) => /\.sql$/i.test(path) && tables(path) > 0);
  const folders = files.flatMap((path) => /^(.*?(?:^|\/)(?:migrations?|migrate|drizzle))\//i.exec(path)?.[1] ?? []);
  const numbered = files.filter((path) => /\/V?\d[^/]*$/.test(path)).map((path) => posix.dirname(path));
  return folders[0] ?? numbered[0] ?? files.toSorted((a, b) => tables(b) - tables(a))[0];
}

function byTool(base: Codebase): Migrations | undefined {
  const has = (name: string): boolean => base.uses(name).length > 0;
  const steps = base.code.filter((path) => /(?:^|\/)migrations?\//.test(path) && /\bup\b/.test(base.text(path)));
  const hasSeeds = base.code.some((path) => /(?:^|\/)seed(?:er)?s\//.test(path));
  const ace = fileAt(base, "bin/console");
  if (has("@adonisjs/lucid") && ace !== undefined)
    return {
      says: "ace migration:run",
      program: ace,
      args: ["migration:run", "--force"],
      ...(hasSeeds && { seeded: { says: "ace migration:fresh --seed", args: ["migration:fresh", "--seed", "--force"] } }),
    };
  const source = base.code.find((file) => /^\w.*\bnew DataSource\(/m.test(base.text(file)) && /\bexport/.test(base.text(file)));
  if (has("typeorm") && source !== undefined)
    return withSeedProgram(base, { says: `TypeORM (${source})`, text: typeormProgram(source) });
  if (steps.length === 0) return undefined;
  const folder = posix.dirname(steps[0]!);
  const knexfile = base.code.find((path) => /(?:^|\/)knexfile\.\w+$/.test(path));
  if (has("knex") && knexfile !== undefined)
    return {
      says: `knex (${folder})`,
      text: knexProgram(knexfile, folder),
      files: [folder],
      ...(hasSeeds && { seeded: { says: `knex (${folder}), with its seeds`, args: ["--seed"] } }),
    };
  if (has("node-pg-migrate"))
    return withSeedProgram(base, { says: `node-pg-migrate (${folder})`, text: pgMigrateProgram(folder), files: [folder] });
  const models = base.code.find((file) => /\bnew (?:Sequelize\.)?Sequelize\(/.test(base.text(file)));
  if (!has("sequelize") || models === undefined) return undefined;
  const seeder = base.code.find((path) => /(?:^|\/)seed(?:er)?s\//.test(path) && /\bup\b/.test(base.text(path)));
  const seeders = seeder && posix.dirname(seeder);
  const migrations = { says: `Sequelize (${folder})`, text: sequelizeProgram(models, folder, seeders), files: [folder] };
  if (seeders === undefined) return withSeedProgram(base, migrations);
  return { ...migrations, files: [folder, seeders], seeded: { says: `${migrations.says}, ${seeders}`, args: ["--seed"] } };
}

/** What to do in a project whose tables have no migrations. */
export function adviceOnTables(base: Codebase): string {
  if (base.uses("drizzle-kit").length > 0) return "run `npx drizzle-kit generate`, and list its folder";
  return "list a dump of the schema, or a program that creates the tables,";
}

const head = "// Creates the tables. It runs once, and every run starts from the result.\n";

const knexProgram = (knexfile: string, folder: string): string => `${head}
import knex from "knex";
import * as knexfile from ${importOf(knexfile)};

const exported = knexfile.default ?? knexfile;
const all = await (typeof exported === "function" ? exported() : exported);
const settings = all[process.env.NODE_ENV] ?? all.development ?? all;
const db = knex(settings);
await db.migrate.latest({ directory: ${JSON.stringify(folder)} });
if (process.argv.includes("--seed")) await db.seed.run();
await db.destroy();
`;

const typeormProgram = (file: string): string => `${head}
import "reflect-metadata";
import * as exported from ${importOf(file)};

${asUnderTsNode(file)}const source = Object.values({ ...exported, ...exported.default }).find((one) => one?.runMigrations);
await source.initialize();
await (source.migrations.length > 0 ? source.runMigrations() : source.synchronize());
await source.destroy();
`;

const pgMigrateProgram = (folder: string): string => `${head}
import * as tool from "node-pg-migrate";

const run = tool.runner ?? tool.default;
await run({ databaseUrl: process.env.DATABASE_URL, dir: ${JSON.stringify(folder)}, direction: "up", migrationsTable: "pgmigrations" });
`;

const sequelizeProgram = (models: string, folder: string, seeders: string | undefined): string => `${head}
import { readdirSync } from "node:fs";
import { Sequelize } from "sequelize";

let db;
Sequelize.afterInit((one) => void (db ??= one));
await import(${importOf(models)});

async function apply(folder) {
  for (const name of readdirSync(folder).sort()) {
    if (!/\\.[cm]?[jt]s$/.test(name)) continue;
    const step = await import(\`../\${folder}/\${name}\`);
    await (step.default ?? step).up(db.getQueryInterface(), Sequelize);
  }
}

await apply(${JSON.stringify(folder)});
${seeders === undefined ? "" : `if (process.argv.includes("--seed")) await apply(${JSON.stringify(seeders)});\n`}`;

const sqliteProgram = (sql: string, file: string): string => `${head}
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";

const [sql, file] = [${JSON.stringify(sql)}, ${JSON.stringify(file)}];
const all = sql.endsWith(".sql") ? [sql] : readdirSync(sql, { recursive: true }).map((name) => \`\${sql}/\${name}\`);
const steps = all.filter((path) => /(?<!down)\\.sql$/.test(path)).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
mkdirSync(dirname(file), { recursive: true });
const db = new DatabaseSync(file);
for (const step of steps) db.exec(readFileSync(step, "utf8").split(/^--\\s*(?:migrate:)?down\\b/im)[0]);
db.close();
`;
