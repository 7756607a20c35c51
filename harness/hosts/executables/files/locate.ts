/** Finds an executable on the real machine, and the folders without which it cannot run. */

import {
  closeSync,
  existsSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { orElse } from "../../../text/or-else.ts";
import { isExecutableFile, isTooWide, isWithin } from "../../common/paths.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import { Elf } from "../elf/elf.ts";

const maxLinks = 40;

function entriesOf(folder: string): string[] {
  return orElse(() => readdirSync(folder), []);
}

/** Where distributions keep servers that are not on a user's PATH, such as /usr/lib/postgresql/15/bin. The newest version comes first. */
function serverFolders(): string[] {
  const byVersion = (a: string, b: string): number => Number.parseFloat(b) - Number.parseFloat(a);
  const packages = entriesOf("/usr/lib").map((name) => join("/usr/lib", name));
  const versioned = packages.flatMap((folder) =>
    entriesOf(folder)
      .filter((name) => /^\d[\d.]*$/.test(name))
      .sort(byVersion)
      .map((version) => join(folder, version, "bin")),
  );
  return ["/usr/local/sbin", "/usr/sbin", "/sbin", ...versioned];
}

/**
 * The path of an executable or a script. A name with a slash counts from the folder `from`, and any other is looked up on the PATH.
 * The shims of version managers are passed over, since they read the user's home folder. Undefined if there is none.
 */
export function findExecutable(name: string, from: string): string | undefined {
  if (name.includes("/")) return [resolve(from, name)].find(isExecutableFile);
  const onPath = (process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((folder) => isAbsolute(folder) && basename(folder) !== "shims");
  const within = (folders: readonly string[]): string | undefined =>
    folders.map((folder) => join(folder, name)).find(isExecutableFile);
  return within(onPath) ?? within(serverFolders());
}

/** A path, and each one that its symbolic links lead through. */
function linkChainOf(path: string): string[] {
  const chain = [path];
  for (let at = path; chain.length < maxLinks && lstatSync(at, { throwIfNoEntry: false })?.isSymbolicLink() === true;) {
    at = resolve(realpathSync(dirname(at)), readlinkSync(at));
    chain.push(at);
  }
  return chain;
}

/** Whether a folder is one that a package manager or an archive has filled. A project's own folder is none, as it may hold secrets. */
function isInstallation(folder: string, project: string): boolean {
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (isTooWide(folder) || folder === join(homedir(), ".local")) return false;
  if (has("conda-meta") || has("pyvenv.cfg")) return true;
  return !isWithin(project, folder) && !has(".git") && ["lib", "lib64", "libs"].some(has);
}

function readContents<T>(path: string, use: (contents: Contents) => T): T {
  const fd = openSync(path, "r");
  const { size } = statSync(path);
  function readAt(offset: number, length: number): Buffer {
    const bytes = Buffer.alloc(Math.max(0, Math.min(length, size - offset)));
    return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, offset));
  }
  try {
    return use({ size, readAt });
  } finally {
    closeSync(fd);
  }
}

/** The programs and library folders that a file names: its loader or its interpreter, and its DT_RUNPATH. */
function dependenciesOf(file: string): { readonly programs: readonly string[]; readonly folders: readonly string[] } {
  return readContents(file, (contents) => {
    const elf = Elf.read(contents);
    const folders = (elf?.libraryFolders ?? []).map((folder) => folder.replace(/^\$\{?ORIGIN\}?/, dirname(realpathSync(file))));
    const [, interpreter = elf?.interpreter, argument] =
      /^#![ \t]*(\S+)(?:[ \t]+-S)?(?:[ \t]+(\S+))?/.exec(contents.readAt(0, 256).toString()) ?? [];
    const program =
      interpreter !== undefined && basename(interpreter) === "env" && argument ? findExecutable(argument, "/") : interpreter;
    return {
      programs: program !== undefined && isExecutableFile(program) ? [program] : [],
      folders: folders.filter((one) => isAbsolute(one)),
    };
  });
}

/** The interpreter on which a virtual environment of Python is based. */
function baseOfEnvironment(folder: string): string[] {
  const file = join(folder, "pyvenv.cfg");
  const home = existsSync(file) ? /^home *= *(.+)$/m.exec(readFileSync(file, "utf8"))?.[1] : undefined;
  return home === undefined ? [] : [join(home.trim(), "python3")].filter(isExecutableFile);
}

export interface Installation {
  /** The real files and folders that it needs. */
  readonly paths: readonly string[];
  /** The folders of the programs among them, for its PATH. */
  readonly programFolders: readonly string[];
}

/** What an executable needs: its file, its virtual environment, conda environment or JDK, and the same for its interpreter. */
export function installationOf(executable: string, project: string): Installation {
  const paths = new Set<string>();
  const programs = new Set([executable]);
  // The set grows while it is read.
  for (const program of programs) {
    for (const path of linkChainOf(program)) {
      const prefix = /^(?:s?bin|libexec)$/.test(basename(dirname(path))) ? dirname(dirname(path)) : undefined;
      const isInstalled = prefix !== undefined && isInstallation(prefix, project);
      paths.add(isInstalled ? prefix : path);
      if (isInstalled) for (const base of baseOfEnvironment(prefix)) programs.add(base);
    }
    const needs = dependenciesOf(program);
    for (const other of needs.programs) programs.add(other);
    for (const folder of needs.folders.map((one) => resolve(one)))
      if (existsSync(folder) && !isTooWide(folder) && !isWithin(project, folder)) paths.add(folder);
  }
  return { paths: [...paths], programFolders: [...new Set([...programs].map((program) => dirname(program)))] };
}
