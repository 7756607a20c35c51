/** Lets an exported commit use the installed packages of the working tree, if they are the ones that it would install itself. */

import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import { type ExportedCommit, isInside } from "./git-export.ts";

const lockFile = /^(?:package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-lock\.yaml|bun\.lockb?)$/;
/** Code in node_modules is generated from these, or changed by them. */
const generatorInput = /\.prisma$|(?:^|\/)patches\/.*\.patch$/;

/** Whether the working tree has this file of the commit with the same contents. Links and submodules count as unchanged. */
export function isUnchanged({ repository, folder }: ExportedCommit, file: string): boolean {
  const [before, after] = [join(folder, file), join(repository, file)];
  const isFile = (path: string): boolean => existsSync(path) && lstatSync(path).isFile();
  return !isFile(before) || (isFile(after) && readFileSync(before).equals(readFileSync(after)));
}

/** The reason why the project in this folder of the working tree cannot share its packages, if there is one. Added packages do no harm. */
export function whyNotShared(exported: ExportedCommit, project: string): string | undefined {
  const { repository, folder, files } = exported;
  for (const file of files) {
    if (generatorInput.test(file) && !isUnchanged(exported, file))
      return `${file} has changed, and installed code is generated from it`;
    const listsPackages = lockFile.test(basename(file)) || basename(file) === "package.json";
    if (!listsPackages || !isInside(join(repository, dirname(file)), project) || isUnchanged(exported, file)) continue;
    const installed = new Set(packagesIn(join(repository, file)));
    if (!packagesIn(join(folder, file)).every((one) => installed.has(one))) return `its ${file} lists other packages`;
  }
  return undefined;
}

/** One text for each package with its version. For a format that is not parsed, its lines. */
function packagesIn(path: string): string[] {
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  try {
    const { packages, dependencies, devDependencies, optionalDependencies } = JSON.parse(text);
    if (packages === undefined)
      return Object.entries({ ...dependencies, ...devDependencies, ...optionalDependencies }).map((one) => JSON.stringify(one));
    return Object.entries<{ version?: string; resolved?: string }>(packages)
      .filter(([place]) => place.includes("node_modules/"))
      .map(([place, { version, resolved }]) => `${place} ${version} ${resolved}`);
  } catch {
    return text.split("\n");
  }
}

/** Links each installed package into the copy. A package of the workspace leads to the commit's own code. */
export function linkPackages(exported: ExportedCommit): void {
  const { repository, folder } = exported;
  const linked = new Set<string>();
  const linkAll = (base: string, near: string): void => {
    for (const name of existsSync(join(base, near)) ? readdirSync(join(base, near)) : []) {
      const path = join(near, name);
      if (name.startsWith("@")) linkAll(base, path);
      else if (name !== ".cache" && !linked.has(path) && existsSync(join(base, path))) {
        const real = realpathSync(join(base, path));
        const isOwn = isInside(repository, real) && !relative(repository, real).split(sep).includes("node_modules");
        link(exported, path, isOwn ? join(folder, relative(repository, real)) : real);
        linked.add(path);
      }
    }
  };
  for (const near of packageFolders(exported)) linkAll(repository, join(near, "node_modules"));
  // Node also finds packages above the repository.
  for (let base = repository; base !== dirname(base); base = dirname(base)) linkAll(dirname(base), "node_modules");
}

/** Removes what `linkPackages` has made for an earlier state of the working tree. */
export function unlinkPackages(exported: ExportedCommit): void {
  if (exported.files.some((file) => file.includes("node_modules/"))) return;
  for (const near of packageFolders(exported))
    rmSync(join(exported.folder, near, "node_modules"), { recursive: true, force: true });
}

function packageFolders({ files }: ExportedCommit): Set<string> {
  return new Set([".", ...files.filter((file) => basename(file) === "package.json").map(dirname)]);
}

/** Creates the folder of a file in the copy. False if a committed link leads out of the copy, where nothing may be written. */
export function prepareFolderOf({ folder }: ExportedCommit, file: string): boolean {
  let existing = dirname(join(folder, file));
  while (!existsSync(existing)) existing = dirname(existing);
  if (!isInside(folder, realpathSync(existing))) return false;
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  return true;
}

/** Makes `file` of the copy a link to `target`, unless the commit has its own file there. */
export function link(exported: ExportedCommit, file: string, target: string): void {
  const path = join(exported.folder, file);
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found !== undefined && (!found.isSymbolicLink() || readlinkSync(path) === target)) return;
  if (!prepareFolderOf(exported, file)) return;
  if (found !== undefined) rmSync(path, { force: true });
  try {
    symlinkSync(target, path, "junction");
  } catch (error) {
    // Another process has made it.
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
}
