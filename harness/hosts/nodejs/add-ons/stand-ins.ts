/** The modules that replace native code in a hosted program. Each process has its own. */

import type { AppProcess } from "../app-process.ts";
import { makeWasmLoader } from "../modules/wasm-imports.ts";
import { makeArgon2, makeRustArgon2 } from "./argon2.ts";
import { makeBcrypt, makeBcryptjsHelper, makeRustBcrypt } from "./bcrypt.ts";
import { makeLineKeeper } from "./database-drivers.ts";
import { makePrismaWrapper } from "./prisma.ts";
import { refuseAddOn, refuseReplacedAddOn } from "./refusal.ts";
import { makeThreadStream } from "./thread-stream.ts";

const makers = {
  "better-sqlite3": (proc: AppProcess) => proc.sqlite?.makeDriver(proc, "better-sqlite3"),
  sqlite3: (proc: AppProcess) => proc.sqlite?.makeDriver(proc, "sqlite3"),
  libsql: (proc: AppProcess) => proc.sqlite?.makeDriver(proc, "libsql"),
  lines: makeLineKeeper,
  bcrypt: makeBcrypt,
  bcryptjs: makeBcryptjsHelper,
  "@node-rs/bcrypt": makeRustBcrypt,
  argon2: makeArgon2,
  "@node-rs/argon2": makeRustArgon2,
  "thread-stream": makeThreadStream,
  "add-on-finder": () => {
    const find = (): never => refuseAddOn();
    return Object.assign(find, { find, path: find, resolve: find });
  },
  "add-on-used": () => refuseReplacedAddOn,
  prisma: makePrismaWrapper,
  wasm: makeWasmLoader,
} as const;

export type StandIn = keyof typeof makers;

/** `name`: "sqlite" for node:sqlite, or a name that rewrites.ts has put into a package. Undefined for all others. */
export function makeStandIn(proc: AppProcess, name: string): object | undefined {
  if (name === "sqlite") return proc.sqlite?.makeDriver(proc, "node:sqlite");
  const own = name.replace(/^seedquake:/, "");
  return own !== name && Object.hasOwn(makers, own) ? makers[own as StandIn](proc) : undefined;
}
