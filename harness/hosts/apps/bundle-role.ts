/** Bundles the program of a role, and packs the files of its first disk. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, posix, relative, resolve } from "node:path";
import type { AppRole } from "../common/define.ts";
import { reportPaths } from "../common/inputs.ts";
import { modeOfCopy } from "../common/real-files.ts";
import { encodeFiles, type StartFiles } from "../machine/disk/image.ts";
import { findReplacements } from "../nodejs/add-ons/replace.ts";
import { setupOfRole } from "../nodejs/diagnostics/observations.ts";
import {
  type Bundle,
  BundleError,
  type BundleOptions,
  bundleProgram,
  MissingEntry,
  type ProgramBundle,
  rootOf,
  toSimulatedPath,
} from "../nodejs/modules/bundle.ts";
import { listRoleFiles } from "../nodejs/modules/role-files.ts";
import { readCode } from "../nodejs/modules/sources.ts";
import type { BundledRole } from "../simulated-databases/service.ts";
import type { HostedRole } from "./hosted-app.ts";

/** `path`: that of the app's file. @throws BundleError */
export async function bundleRole(
  name: string,
  path: string,
  role: string,
  fields: AppRole,
  envFiles: readonly string[] = [],
): Promise<BundledRole & { readonly program: ProgramBundle; readonly first: ProgramBundle | undefined }> {
  const [root, from] = [rootOf(path), dirname(path)];
  const { entry, files = [], modules = [], empty = [] } = fields;
  if (typeof entry !== "string") {
    throw new BundleError(
      `${name}: the role ${role} has no \`entry\`; write the program's entry file, such as "../src/server.ts"`,
    );
  }
  const file = entry.startsWith(".") || entry.startsWith("/") ? resolve(dirname(path), entry) : entry;
  const [ownModules, packages] = [modules.filter((one) => one.startsWith(".")), modules.filter((one) => !one.startsWith("."))];
  const sources = listRoleFiles(ownModules, from, "modules").plain.filter((one) => isModule.test(one));
  const { replace, setup } = fields;
  const swapped = findReplacements(`${name}: the role ${role}`, replace, path);
  const options = { root, from, modules: [...packages, ...sources], replace: swapped };
  const first = setup === undefined ? undefined : await bundleSetup(`${name}: ${setupOfRole(role)}`, setup, options);
  const program = await bundleProgram(file, options).catch((error: unknown) => {
    throw error instanceof MissingEntry ? new BundleError(`${name}: ${noEntry(role, entry, path, root)}`) : error;
  });
  const disk = packFiles(
    [
      program.entry,
      ...[join(root, "package.json")].filter((one) => existsSync(one)),
      ...program.shown,
      ...(first?.shown ?? []),
      ...sources,
      ...listRoleFiles(files, from).plain,
      ...envFiles.map((one) => resolve(from, one)),
    ],
    root,
    emptyFiles(empty, root, from),
  );
  return { program, disk, first, entry: toSimulatedPath(program.entry, root) };
}

export function emptyFiles(paths: readonly string[], root: string, from: string): StartFiles {
  return paths.map((one) => [
    one.startsWith("/") ? one : posix.join(toSimulatedPath(resolve(from, one), root), one.endsWith("/") ? "/" : ""),
    Buffer.alloc(0),
  ]);
}

/** Only their paths are kept, so that no secret is written to a bundle. One in a listed folder does not count. @throws BundleError */
export function envFilesOf(
  name: string,
  role: string,
  { envFile, files = [] }: Pick<AppRole, "envFile" | "files">,
  { root, from }: { readonly root: string; readonly from: string },
): Pick<HostedRole, "envFile" | "secretFiles"> {
  const fromRoot = (path: string): string => relative(root, resolve(from, path)).replaceAll("\\", "/");
  const secretFiles = listRoleFiles(files, from).secret.map(fromRoot);
  if (envFile === undefined) return { secretFiles };
  reportPaths([resolve(from, String(envFile))], { mayBeUntracked: true });
  if (typeof envFile === "string" && statSync(resolve(from, envFile), { throwIfNoEntry: false })?.isFile() === true)
    return { secretFiles: [...new Set([...secretFiles, fromRoot(envFile)])], envFile: fromRoot(envFile) };
  throw new BundleError(
    `${name}: the \`envFile\` of the role ${role} is ${JSON.stringify(envFile)}, and there is no such file; write its path relative to this file, such as "../.env"`,
  );
}

/** `whose` begins the message. @throws BundleError */
async function bundleSetup(whose: string, setup: unknown, options: BundleOptions): Promise<ProgramBundle> {
  const missing = new BundleError(
    `${whose} is ${JSON.stringify(setup)}, and there is no such file; write the path of a program relative to this file, such as "../migrate.ts"`,
  );
  const { entry = setup, args = [] } = Object(setup) as Partial<AppRole>;
  if (typeof entry !== "string") throw missing;
  if (!Array.isArray(args)) throw new BundleError(`${whose} has ${JSON.stringify(args)} as \`args\`; write a list of strings`);
  return bundleProgram(entry, options).catch((error: unknown) => {
    throw error instanceof MissingEntry ? missing : error;
  });
}

/** The error message for an entry that does not exist, with a suggested fix. */
function noEntry(role: string, entry: string, path: string, root: string): string {
  // A common error is a path relative to the project's folder.
  const meant = resolve(root, entry);
  const near = relative(dirname(path), meant).replaceAll("\\", "/");
  const right = existsSync(meant)
    ? `write "${near.startsWith("../") ? near : `./${near}`}", the path relative to this file`
    : undefined;
  const hint = right ?? 'write its path relative to this file, such as "../src/server.ts", or install the package';
  return `the entry of the role ${role} is "${entry}", and there is no such file or package; ${hint}`;
}

/** Packs the initial disk contents into a separate file, because WebAssembly can make them too large for a module. */
export function packFiles(paths: readonly string[], root: string, empty: StartFiles, keepsModes = false): Bundle<Buffer> {
  const modeOf = (path: string): [mode?: number] => (keepsModes ? [modeOfCopy(statSync(path))] : []);
  // The files of Linux servers keep their bytes as well as their modes.
  const read = (path: string): Buffer => (keepsModes ? readFileSync(path) : readCode(path));
  const copies = paths.map((path) => [toSimulatedPath(path, root), read(path), ...modeOf(path)] as const);
  const text = encodeFiles([...empty, ...copies]);
  return { name: `${createHash("sha256").update(text).digest("hex").slice(0, 16)}.files`, text };
}

const isModule = /(?<!\.d|\.test|\.spec)\.(?:[cm]?[jt]sx?|json)$/;
