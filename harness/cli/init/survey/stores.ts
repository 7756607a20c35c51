/** The databases and mail servers that a project's dependencies have drivers for. Which of them it uses shows when it runs. */

import type { Codebase } from "./codebase.ts";

export type Store = "postgres" | "sqlite" | "redis" | "smtp";
export type Stores = Readonly<Record<Store, boolean>>;

/** The packages that open the connection or the file. */
export const drivers: Readonly<Record<Store, readonly string[]>> = {
  postgres: ["pg", "postgres"],
  sqlite: ["better-sqlite3", "sqlite3", "libsql"],
  redis: ["ioredis", "redis", "@redis/client", "iovalkey"],
  smtp: ["nodemailer", "emailjs"],
};

/** Packages that bring such a driver with them. */
const wrappers: typeof drivers = {
  postgres: ["pg-promise", "@fastify/postgres", "@prisma/adapter-pg", "@mikro-orm/postgresql", "slonik"],
  sqlite: ["@libsql/client", "@prisma/adapter-better-sqlite3", "@prisma/adapter-libsql"],
  redis: ["bullmq", "bull", "bee-queue", "@fastify/redis", "@adonisjs/redis", "@keyv/redis"],
  smtp: ["@nestjs-modules/mailer", "@adonisjs/mail", "email-templates"],
};

export function possibleStores(base: Codebase): Stores {
  const provider = findPrisma(base)?.provider;
  const has = (store: Store): boolean => base.uses(...drivers[store], ...wrappers[store]).length > 0;
  return {
    postgres: provider === undefined ? has("postgres") : provider.startsWith("postgres"),
    sqlite: provider === undefined ? has("sqlite") : provider === "sqlite",
    redis: has("redis"),
    smtp: has("smtp"),
  };
}

export interface Prisma {
  /** The schema's file, or its folder if it has several. */
  readonly schema: string;
  readonly provider: string;
}

export function findPrisma(base: Codebase): Prisma | undefined {
  if (base.uses("@prisma/client", "prisma").length === 0) return undefined;
  const files = base.files.filter((path) => path.endsWith(".prisma") && !/(?:^|\/)generated\//.test(path));
  for (const file of files) {
    const provider = /^\s*datasource\s+\w+\s*\{[^}]*?^\s*provider\s*=\s*"(\w+)"/m.exec(base.text(file))?.[1];
    if (provider === undefined) continue;
    const folder = file.slice(0, file.lastIndexOf("/") + 1);
    const hasParts = files.some(
      (other) => other !== file && other.startsWith(folder) && !/^\s*datasource\s/m.test(base.text(other)),
    );
    return { schema: hasParts && folder !== "" ? folder.slice(0, -1) : file, provider };
  }
  return undefined;
}
