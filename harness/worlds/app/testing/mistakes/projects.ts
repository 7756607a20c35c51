/** Twelve small projects, each with one common mistake. The files of `<name>.fixed/`, laid over a project, make its corrected twin. */

import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";

/** The projects are not compiled, so a benchmark in dist/ takes them from the sources. */
const here = import.meta.dirname.replace(/dist[\\/](?=harness[\\/]worlds)/, "");

/** Each project's mistake. */
export const mistakes = {
  signup: "checks that a name is free, then inserts it (PostgreSQL)",
  tickets: "sells more seats than there are (PostgreSQL)",
  coupons: "lets a coupon be used twice (PostgreSQL, knex)",
  wallets: "loses one of two deposits (PostgreSQL)",
  transfers: "debits and credits without a transaction (PostgreSQL)",
  payments: "retries an insert without a key after a broken connection (PostgreSQL)",
  profiles: "leaves a stale entry in its cache (PostgreSQL, Redis)",
  carts: "reads, changes and writes back a JSON value (Redis)",
  topups: "remembers an idempotency key only after the work (Redis)",
  bookings: "books a room twice (SQLite)",
  invoices: "writes an invoice and the customer's debt without a transaction (SQLite)",
  todos: "reads, changes and writes back a file (files)",
} as const;

export type Mistake = keyof typeof mistakes;

/** Installs the packages of all projects into `folder`, and links this seedquake and its database engines. @throws if npm fails */
export function installPackages(folder: string): void {
  cpSync(join(here, "package.json"), join(folder, "package.json"));
  const args = ["install", "--no-audit", "--no-fund", "--ignore-scripts", "--omit=optional", "--legacy-peer-deps"];
  const { status, stderr } = spawnSync("npm", args, { cwd: folder, encoding: "utf8" });
  if (status !== 0) throw new Error(stderr);
  const root = join(here, "../../../..");
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(root, join(folder, "node_modules/seedquake"), "junction");
  for (const scope of ["@electric-sql", "@sqlite.org"])
    symlinkSync(join(root, "node_modules", scope), join(folder, "node_modules", scope), "junction");
}

/** Copies a project, or its corrected twin, into `folder`. Returns the path of the copy. */
export function copyProject(name: Mistake, twin: "wrong" | "fixed", folder: string): string {
  const copy = join(folder, `${name}-${twin}`);
  cpSync(join(here, name), copy, { recursive: true });
  if (twin === "fixed") cpSync(join(here, `${name}.fixed`), copy, { recursive: true });
  return copy;
}
