/** Finds the installed programs that commands and database roles name. */

import { existsSync, readdirSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { needsProgram } from "../../common/missing-programs.ts";
import { isExecutableFile } from "../../common/paths.ts";
import { isInSandbox } from "../isolation/availability.ts";

/** Debian keeps servers out of a user's PATH. */
function folders(): string[] {
  const postgres = "/usr/lib/postgresql";
  const versions = existsSync(postgres) ? readdirSync(postgres).sort((a, b) => Number(b) - Number(a)) : [];
  return [...(process.env["PATH"] ?? "").split(delimiter), "/usr/sbin", ...versions.map((one) => join(postgres, one, "bin"))];
}

/** A name with a slash counts from the folder `from`. `whose` begins the message. @throws when there is no such program */
export function findProgram(whose: string, name: string, from: string): string {
  const places = name.includes("/") ? [from] : folders();
  return places.map((folder) => resolve(folder, name)).find(isExecutableFile) ?? missingProgram(whose, name, from);
}

/** @throws an error that says how to get the program */
export function missingProgram(whose: string, name: string, from: string, install?: string): never {
  const mayBeHidden = name.includes("/") && isInSandbox();
  const hint = mayBeHidden ? ". If it lies outside the repository, list its folder as in `isolation: { readable: [...] }`" : "";
  throw new Error(`${whose} ${needsProgram(name, from, install)}${hint}`);
}
