/** The files that a role lists, for the simulation and for live runs. An env file is among them only if the role names it. */

import { readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { isEnvFile } from "../../common/env-files.ts";
import { reportPaths } from "../../common/inputs.ts";
import { BundleError } from "../modules/bundle.ts";

/** Large parts of a Next.js build that its server does not read. */
const unusedByNext = /^(?:cache|standalone|trace|types|diagnostics|dev)$/;

export interface RoleFiles {
  readonly plain: readonly string[];
  /** The env files that are listed by their own path. Their values must be masked. */
  readonly secret: readonly string[];
}

/** Returns absolute paths. `paths` are relative to the folder `from`, and `field` is where the role lists them. @throws BundleError */
export function listRoleFiles(paths: readonly string[], from: string, field = "files"): RoleFiles {
  const named = paths.map((one) => resolve(from, one));
  reportPaths(named);
  const all = named.flatMap((path) => listFiles(path, field));
  reportPaths(all);
  return { plain: all.filter((one) => !isEnvFile(one)), secret: all.filter((one) => isEnvFile(one) && named.includes(one)) };
}

/** A file, or all files of a folder without the packages in it. */
function listFiles(path: string, field: string): string[] {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined)
    throw new BundleError(`${path}: this path is listed under \`${field}\`, but there is no such file or folder`);
  if (!found.isDirectory()) return [path];
  const names = readdirSync(path).filter(
    (name) => name !== "node_modules" && !(basename(path) === ".next" && unusedByNext.test(name)),
  );
  return names.sort().flatMap((name) => listFiles(join(path, name), field));
}
