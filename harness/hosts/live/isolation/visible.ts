/** Decides which folders of this machine a sandbox sees, and finds the sockets in them. */

import { spawnSync } from "node:child_process";
import { type Dirent, existsSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, dirname, isAbsolute, join } from "node:path";
import { orElse } from "../../../text/or-else.ts";
import { ancestorsOf, isTooWide, isWithin, realPathOf } from "../../common/paths.ts";
import { helperFile } from "../helpers.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export const systemFolders = [
  "/usr",
  "/bin",
  "/sbin",
  "/lib",
  "/lib32",
  "/lib64",
  "/libx32",
  "/etc",
  "/opt",
  "/nix/store",
  "/sys",
];

/** Where version managers and package managers keep what the programs on PATH load, relative to the home folder. */
const homeToolchains = [
  ".rustup",
  ".m2/repository",
  "go/pkg/mod",
  ".gem",
  ".local/lib",
  ".local/share/gem",
  ".local/share/uv",
  ".local/share/virtualenvs",
  ".cache/pypoetry/virtualenvs",
  ".cache/node/corepack",
];
const toolchainVariables = [
  "VIRTUAL_ENV",
  "CONDA_PREFIX",
  "PYENV_ROOT",
  "JAVA_HOME",
  "GOROOT",
  "GOMODCACHE",
  "GEM_HOME",
  "DOTNET_ROOT",
];

function entriesOf(folder: string): Dirent[] {
  return orElse(() => readdirSync(folder, { withFileTypes: true }), []);
}

/** The Git repository or workspace that the project is a part of, or the project itself. */
export function repositoryOf(project: string): string {
  const above = ancestorsOf(project).filter((folder) => !isTooWide(folder));
  const having = (name: string) => (folder: string) => existsSync(join(folder, name));
  return above.find(having(".git")) ?? above.findLast(having("package.json")) ?? project;
}

/** The folder of a toolchain, given the one that holds its programs. */
function prefixOf(bin: string): string {
  return /^(?:s?bin|shims|condabin)$/.test(basename(bin)) && !isTooWide(dirname(bin)) ? dirname(bin) : bin;
}

const linksIn = (folder: string): string[] =>
  entriesOf(folder).flatMap((entry) => (entry.isSymbolicLink() ? (realPathOf(join(folder, entry.name)) ?? []) : []));

/** The packages of a `node_modules` that are links, as `npm link` makes them. */
function linkedPackages(folder: string): string[] {
  const scopes = entriesOf(folder).filter(({ name }) => name.startsWith("@"));
  return [folder, ...scopes.map(({ name }) => join(folder, name))].flatMap(linksIn);
}

/** The folders with the programs and packages that a project may use: those on PATH, what they link to, Node.js and seedquake. */
export function toolchainsOf(project: string, env: Environment): string[] {
  const environments = [project, ...entriesOf(project).map(({ name }) => join(project, name))].filter((folder) =>
    existsSync(join(folder, "pyvenv.cfg")),
  );
  // Under WSL, PATH includes large folders of Windows, whose programs cannot run in a sandbox.
  const path = (env["PATH"] ?? "").split(delimiter).filter((folder) => !/^\/mnt\/[a-z]\//.test(folder));
  const bins = [...path, ...environments.map((folder) => join(folder, "bin"))].filter(isAbsolute);
  const programs = [process.execPath, ...[...new Set(bins.flatMap((bin) => realPathOf(bin) ?? []))].flatMap(linksIn)];
  const prefixes = [...new Set([...bins, ...programs.map(dirname)].map(prefixOf))];
  // A virtual environment with copies of its programs names its Python only in this file.
  const pythons = prefixes
    .map((prefix) => join(prefix, "pyvenv.cfg"))
    .flatMap((file) => (existsSync(file) ? (/^home\s*=\s*(\/.*?)\s*$/m.exec(readFileSync(file, "utf8"))?.[1] ?? []) : []));
  const seedquake = dirname(dirname(dirname(helperFile("supervisor"))));
  const packages = [project, seedquake].flatMap(ancestorsOf).map((folder) => join(folder, "node_modules"));
  const all = [
    ...prefixes,
    ...pythons.map(prefixOf),
    ...homeToolchains.map((folder) => join(homedir(), folder)),
    ...toolchainVariables.flatMap((name) => env[name] ?? []),
    seedquake,
    ...packages,
    ...packages.flatMap(linkedPackages),
  ];
  return [...new Set(all)].filter((one) => isAbsolute(one) && !isTooWide(realPathOf(one) ?? "/"));
}

/** Runs `find` on these folders. A folder that it cannot read is skipped. @throws if the search did not finish */
export function find(folders: readonly string[], expression: readonly string[]): string[] {
  if (folders.length === 0) return [];
  const { stdout, stderr, error, signal } = spawnSync("find", [...folders, ...expression], {
    encoding: "utf8",
    maxBuffer: 1 << 28,
    env: { PATH: `/usr/bin:/bin:${process.env["PATH"]}`, LC_ALL: "C" },
  });
  const problem =
    error?.message ?? signal ?? stderr.split("\n").find((line) => !/^$|Permission denied$|No such file or directory$/.test(line));
  if (problem !== undefined) throw new Error(`the folders of an isolated run could not be searched: ${problem}`);
  return stdout.split("\0").slice(0, -1);
}

/** By folder. Searching a toolchain can take a second, and a search for races starts many sandboxes. */
const searched = new Map<string, readonly string[]>();
const specialFiles = ["(", "-type", "s", "-o", "-type", "p", ")", "-print0"];
/** These hold only installed packages, in which no server listens, and have most of the files of a toolchain. */
const downloads = ["*/pkg/mod", "*/.cargo/registry", "*/.rustup/toolchains", "*/.m2/repository", "*/lib/python3.*"];
const withoutDownloads = downloads.flatMap((path) => ["-path", path, "-prune", "-o"]);

/**
 * The sockets and named pipes in these folders, which a read-only mount does not protect. The kernel lists the sockets of this network
 * namespace that were bound by an absolute path. Only a search finds the others, such as that of a database in a container: `changing`
 * folders are searched each time, `stable` ones once, and of the system's only /etc and /opt.
 */
export function socketsIn(changing: readonly string[], stable: readonly string[]): string[] {
  const listed = [...readFileSync("/proc/net/unix", "utf8").matchAll(/^(?:\S+ +){7}(\/.*)$/gm)].map((match) => match[1]!);
  for (const folder of [...stable, "/etc", "/opt"])
    if (!searched.has(folder)) searched.set(folder, find([folder], [...withoutDownloads, ...specialFiles]));
  const all = [...new Set(listed), ...find(changing, specialFiles), ...[...searched.values()].flat()];
  const folders = [...changing, ...stable, ...systemFolders];
  return [...new Set(all.flatMap((path) => realPathOf(path) ?? []))].filter((path) => {
    const found = folders.some((folder) => isWithin(path, folder)) && lstatSync(path, { throwIfNoEntry: false });
    return found && (found.isSocket() || found.isFIFO());
  });
}
