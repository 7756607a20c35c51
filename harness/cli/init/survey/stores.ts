/** Finds the databases of a project among its dependencies, and the files that its programs read. */

import { posix } from "node:path";
import { type Codebase, isCode, isSecret, matchesIn } from "./codebase.ts";

export interface Stores {
  readonly postgres: boolean;
  readonly redis: boolean;
  readonly sqlite: boolean;
  /** The database that the project needs and that is not simulated. */
  readonly other: "MySQL" | "MongoDB" | undefined;
}

export function findStores(base: Codebase): Stores {
  const has = (...names: string[]): boolean => base.uses(...names).length > 0;
  const settings = base.files.filter((path) => /\.prisma$|^ormconfig\.json$|^config\/.*\.json$/.test(path));
  const named = matchesIn(
    base,
    [...settings, ...base.code],
    /\b(?:provider|dialect|client|type)["']?\s*[:=]\s*["']([\w-]+)["']/g,
  );
  const says = (pattern: RegExp): boolean => named.some((name) => pattern.test(name));
  const [saysPostgres, saysSqlite] = [says(/^(?:pg|postgres(?:ql)?)$/), says(/sqlite|^turso$|^libsql$/)];
  const mayBePostgres = has(
    "pg",
    "postgres",
    "pg-promise",
    "@fastify/postgres",
    "@prisma/adapter-pg",
    "@mikro-orm/postgresql",
    "slonik",
  );
  const mayBeSqlite =
    has("better-sqlite3", "sqlite3", "libsql", "@libsql/client", "@prisma/adapter-better-sqlite3", "@prisma/adapter-libsql") ||
    base.code.some((file) => /["']node:sqlite["']/.test(base.text(file)));
  // With drivers for both, the configuration decides. One that names both mostly means SQLite for tests.
  const postgres = mayBePostgres ? !(mayBeSqlite && saysSqlite && !saysPostgres) : saysPostgres && has("@prisma/client");
  const sqlite = !postgres && (mayBeSqlite || (saysSqlite && has("@prisma/client")));
  const isMysql = !postgres && !sqlite && (has("mysql", "mysql2", "mariadb") || says(/^mysql$/));
  return {
    postgres,
    sqlite,
    redis: has(
      "ioredis",
      "redis",
      "@redis/client",
      "iovalkey",
      "bullmq",
      "bull",
      "bee-queue",
      "@fastify/redis",
      "@adonisjs/redis",
      "@keyv/redis",
    ),
    other: has("mongodb", "mongoose") ? "MongoDB" : isMysql ? "MySQL" : undefined,
  };
}

/** The addresses of a database that stand in the code, such as "localhost:5432". The default of its driver is one of them. */
export function addressesIn(base: Codebase, store: "postgres" | "redis"): string[] {
  const [scheme, port] = store === "redis" ? ["rediss?", 6379] : ["postgres(?:ql)?", 5432];
  const files = [...base.code, ...base.files.filter((path) => /^ormconfig\.json$|^config\/.*\.json$/.test(path))];
  const urls = matchesIn(base, files, new RegExp(`["'\`]${scheme}://(?:[^@\\s"'\`/]*@)?([\\w.-]+(?::\\d+)?)["'\`/]`, "g"));
  const all = [...urls, "localhost"];
  const withPorts = all.map((one) => (one.includes(":") ? one : `${one}:${port}`).replace("127.0.0.1", "localhost"));
  return [...new Set(withPorts)].filter((one) => !/^(?:db|cache):/.test(one));
}

const usualFolders = ["views", "public", "templates", "resources/views", "locales", "config"];
const mostListed = 300;

/** The files and folders beside code that these files, or these values of variables, name. A developer's own database is none of them. */
export function dataFilesOf(base: Codebase, code: readonly string[], values: readonly string[]): string[] {
  const named = code.flatMap((file) =>
    matchesIn(base, [file], /(?<!\b(?:from|import|require)\s*\(?\s*)["'`](?:\$\{\w+\})?([\w./-]{3,100})["'`]/g)
      // "/docs" is a route, unless it follows the name of a folder.
      .filter(
        (name) =>
          !name.startsWith("/") || new RegExp(`(?:dirname\\W+|\\})${name.replaceAll(".", "\\.")}\\W`).test(base.text(file)),
      )
      .flatMap((name) => [posix.join(posix.dirname(file), name), posix.join(".", name)]),
  );
  const isData = (path: string): boolean =>
    !isCode(path) && !isSecret(path) && !/\.(?:db|sqlite3?|log)(?:-\w+)?$|^package\.json$/.test(path);
  const fits = (path: string): boolean => {
    const inside = base.files.filter((file) => file === path || file.startsWith(`${path}/`));
    const isServed = /(?:^|\/)(?:public|static)$/.test(path);
    return inside.length > 0 && inside.length <= mostListed && inside.every((file) => isData(file) || (isServed && isCode(file)));
  };
  const all = [...named, ...values.map((value) => posix.normalize(value)), ...usualFolders, "ormconfig.json"];
  const found = [...new Set(all.map((path) => path.replace(/\/$/, "")))].filter(fits);
  return found.filter((path) => !found.some((folder) => path.startsWith(`${folder}/`))).sort();
}
