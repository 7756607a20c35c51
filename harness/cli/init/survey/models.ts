/** Creates the tables of a project that has no usable migrations: from its ORM's models, by a first start of its server, or from SQL in a text. */

import type { Codebase } from "./codebase.ts";
import type { Program } from "./programs.ts";

/** What creates a project's tables. */
export interface Migrations {
  /** For the user: "prisma/migrations", "knex". */
  readonly says: string;
  /** Files and folders of SQL for PostgreSQL. */
  readonly sql?: readonly string[];
  /** A program of the project. */
  readonly program?: string;
  /** The text of a program that is to be written into scenarios/. */
  readonly text?: string;
  /** The text of a file of SQL for PostgreSQL that is to be written into scenarios/. */
  readonly script?: string;
  /** Those of either program. */
  readonly args?: readonly string[];
  /** What takes the place of these fields so that the project's first data is loaded too. */
  readonly seeded?: Pick<Migrations, "says" | "sql" | "program" | "args">;
  /** What the program reads. */
  readonly files?: readonly string[];
}

/** Code that collects the connections which the server opens, each as a function that creates its tables. */
const collectors = {
  sequelize: `import { Sequelize } from "sequelize";

const creators = [];
Sequelize.afterInit((db) => void creators.push(() => db.sync()));
`,
  typeorm: `import { DataSource } from "typeorm";

const creators = [];
const { initialize } = DataSource.prototype;
DataSource.prototype.initialize = function () {
  creators.push(() => this.isInitialized && this.synchronize());
  return initialize.call(this);
};
`,
};

export const ormOf = (base: Codebase): keyof typeof collectors | undefined =>
  base.uses(...Object.keys(collectors))[0] as keyof typeof collectors | undefined;

/** A statement for a program that loads this file. With it, TypeORM's patterns for built files find their sources. */
export const asUnderTsNode = (file: string): string =>
  file.endsWith(".ts") ? 'process[Symbol.for("ts-node.register.instance")] = {};\n' : "";

/** For a server that works only from its second start on, or that leaves it to the developer to synchronize its models. */
export function firstStart(base: Codebase, { file, args }: Program): Migrations {
  const orm = ormOf(base);
  const text = `// Creates the tables by starting the server once, whatever fails meanwhile. Every run starts from the result.

${orm === undefined ? "" : collectors[orm]}${asUnderTsNode(file)}const { exit } = process;
process.exit = () => {};
process.on("uncaughtException", console.error).on("unhandledRejection", console.error);
import(${JSON.stringify(`../${file}`)}).catch(console.error);
await new Promise((done) => setTimeout(done, 5_000));
${
  orm === undefined
    ? ""
    : `try {
  for (const create of creators) await create();
} catch (error) {
  console.error(error);
  exit(1);
}
`
}exit(0);
`;
  return {
    says: orm === undefined ? "a first start of the server" : `a first start of the server, and the models of ${orm}`,
    text,
    args,
  };
}

/** Notes often take it for granted that these are installed. */
const extensionsByUse = [
  [/\buuid_generate_v/i, "uuid-ossp"],
  [/\bcitext\b/i, "citext"],
] as const;

/** The statements that define tables in a text which has other things too, such as a README or a file of notes. Undefined if there are none. */
export function definitionsIn(base: Codebase, file: string): Migrations | undefined {
  const definition =
    /\b(?:create\s+table\s+(?:if\s+not\s+exists\s+)?[\w."]+\s*\([^;`]*\)(?=\s*[;`])|(?:create\s+(?:type\s+\S+\s+as|extension|(?:unique\s+)?index)|alter\s+table\s+\S+\s+add)\b[^;`]*(?=;))/gi;
  const statements = [...new Set(base.text(file).replace(/--.*/g, "").match(definition))];
  if (!statements.some((one) => /^create\s+table/i.test(one))) return undefined;
  const extensions = extensionsByUse
    .filter(
      ([use, name]) =>
        use.test(String(statements)) && !statements.some((one) => /^create\s+extension/i.test(one) && one.includes(name)),
    )
    .map(([, name]) => `CREATE EXTENSION IF NOT EXISTS "${name}"`);
  return { says: `the CREATE statements in ${file}`, script: [...extensions, ...statements].map((one) => `${one};\n`).join("") };
}

/** What `drizzle-kit push` would do. `sqliteFile`: the database's path, if it is SQLite's. */
export function drizzlePush(base: Codebase, sqliteFile: string | undefined): Migrations | undefined {
  const defines = sqliteFile === undefined ? /\bpg(?:Table(?:Creator)?|Enum|Schema)\(/ : /\bsqliteTable(?:Creator)?\(/;
  const files = base.code.filter((file) => defines.test(base.text(file)));
  if (files.length === 0 || base.uses("drizzle-kit").length === 0) return undefined;
  const dialect = sqliteFile === undefined ? "" : "SQLite";
  const [driver, open, run, close] =
    sqliteFile !== undefined
      ? ['{ DatabaseSync } from "node:sqlite"', `new DatabaseSync(${JSON.stringify(sqliteFile)})`, "exec", "close"]
      : base.uses("postgres").length > 0
        ? ['postgres from "postgres"', "postgres(process.env.DATABASE_URL)", "unsafe", "end"]
        : ['pg from "pg"', "new pg.Pool({ connectionString: process.env.DATABASE_URL })", "query", "end"];
  const text = `// Creates the tables as \`drizzle-kit push\` does. It runs once, and every run starts from the result.

import { mkdirSync } from "node:fs";
import { generate${dialect}DrizzleJson as describe, generate${dialect}Migration as compare } from "drizzle-kit/api";
import ${driver};
${files.map((file, i) => `import * as schema${i} from ${JSON.stringify(`../${file}`)};\n`).join("")}
const schema = { ${files.map((_, i) => `...schema${i}`).join(", ")} };
const casing = ${JSON.stringify(/\bcasing:\s*["'](\w+)/.exec(base.code.map(base.text).join("\n"))?.[1]) ?? "undefined"};
const statements = await compare(await describe({}), await describe(schema, undefined, ${sqliteFile === undefined ? "undefined, " : ""}casing));
${sqliteFile === undefined ? "" : `mkdirSync(${JSON.stringify(sqliteFile.replace(/[^/]*$/, ""))}, { recursive: true });\n`}const db = ${open};
for (const statement of statements) await db.${run}(statement);
await db.${close}();
`;
  return {
    says: `the schema of Drizzle (${files.join(", ")})`,
    text: sqliteFile === undefined ? text.replace('import { mkdirSync } from "node:fs";\n', "") : text,
  };
}
