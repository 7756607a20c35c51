/** Exports a commit into the user's cache folder. The repository, its index and its working tree are only read. */

import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, delimiter, isAbsolute, join, relative, resolve, sep } from "node:path";
import { CodedError } from "../codes.ts";

/** The old version cannot be prepared. The message lacks the scenario's file. */
export class ExportError extends CodedError {}

export interface ExportedCommit {
  readonly commit: string;
  /** The real paths of the working tree and of the copy. */
  readonly repository: string;
  readonly folder: string;
  /** The commit's files, relative to either, with forward slashes. */
  readonly files: readonly string[];
}

export function isInside(folder: string, path: string): boolean {
  const near = relative(folder, path);
  return near.split(sep)[0] !== ".." && !isAbsolute(near);
}

/** Git hooks, package managers and build tools set these to places in the user's checkout, which a child process would then write to. */
const checkoutVariables =
  /^(?:GIT_(?:DIR|WORK_TREE|INDEX_FILE|PREFIX|COMMON_DIR)|npm_(?:config_(?:local_)?prefix|package_.*)|CARGO_TARGET_DIR|VIRTUAL_ENV)$/i;

const environment = (): [string, string][] =>
  Object.entries(process.env as Record<string, string>).filter(([name]) => !checkoutVariables.test(name));

/** Without these, writing a separate index could run a hook, write into .git, or leave files out. */
const readOnly = ["hooksPath=/dev/null", "fsmonitor=false", "splitIndex=false", "sparseCheckout=false"].flatMap((setting) => [
  "-c",
  `core.${setting}`,
]);

/** `explain` words a failure from git's output. */
function git(
  cwd: string,
  args: readonly string[],
  explain = (output: string) => `git ${args[0]} failed: ${output}`,
  index?: string,
): string {
  const env = { ...Object.fromEntries(environment()), GIT_OPTIONAL_LOCKS: "0", GIT_INDEX_FILE: index };
  try {
    return execFileSync("git", [...readOnly, ...args], {
      cwd,
      env,
      encoding: "utf8",
      stdio: "pipe",
      maxBuffer: 2 ** 28,
    }).trimEnd();
  } catch (error) {
    const { code, stderr } = error as { readonly code?: string; readonly stderr?: string };
    throw new ExportError(
      code === "ENOENT" ? "expected the command `git`, found none; install git" : explain(String(stderr).trim()),
      "git",
    );
  }
}

/**
 * Exports `ref` of the repository that contains the folder `project`, unless that was done before. `build` runs in the copy of `project`.
 * @throws ExportError
 */
export function exportCommit(project: string, ref: string, build?: string): ExportedCommit {
  const repository = repositoryOf(project);
  const commit = git(repository, ["rev-parse", "--verify", "--quiet", "--end-of-options", `${ref}^{commit}`], () =>
    git(repository, ["rev-parse", "--is-shallow-repository"]) === "true"
      ? `this shallow clone has no commit "${ref}"; fetch it first (in GitHub Actions, check out with fetch-depth: 0; in GitLab, set GIT_DEPTH: 0)`
      : `git has no branch, tag or commit "${ref}"; correct the name, or fetch it first`,
  );
  const files = git(repository, ["ls-tree", "-r", "-z", "--name-only", commit]).split("\0").filter(Boolean);
  const cache = cacheOutside(repository);
  const key = createHash("sha256").update(JSON.stringify([project, commit, build]));
  // It names the folder once that is complete. A built folder cannot be renamed, because builds record absolute paths.
  const pointer = join(cache, `${key.digest("hex").slice(0, 24)}.txt`);
  const known = existsSync(pointer) ? join(cache, readFileSync(pointer, "utf8")) : undefined;
  if (known !== undefined && existsSync(known)) return { commit, repository, folder: known, files };

  const folder = mkdtempSync(join(cache, `${commit.slice(0, 7)}-`));
  const index = `${folder}.index`;
  try {
    git(repository, ["read-tree", commit], undefined, index);
    git(repository, ["checkout-index", "--all", `--prefix=${folder}/`], undefined, index);
    if (build !== undefined) {
      // A build would write through a committed link that leads out of the copy, such as one to a shared node_modules.
      for (const path of files.map((file) => join(folder, file)))
        if (existsSync(path) && !isInside(folder, realpathSync(path))) unlinkSync(path);
      runBuild(build, join(folder, relative(repository, project)), repository);
    }
    writeFileSync(`${folder}.txt`, basename(folder));
    renameSync(`${folder}.txt`, pointer);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  } finally {
    rmSync(index, { force: true });
  }
  return { commit, repository, folder, files };
}

/** The real path of the working tree that contains this folder. @throws ExportError */
export function repositoryOf(folder: string): string {
  return realpathSync(
    git(folder, ["rev-parse", "--show-toplevel"], (output) => `expected a git repository at ${folder} (${output})`),
  );
}

/** Inside the repository or a node_modules, the copy would find the new version's packages, and its build could change them. */
function cacheOutside(repository: string): string {
  const usual = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "seedquake");
  for (const base of [process.env["SEEDQUAKE_CACHE"] || usual, usual]) {
    const folder = resolve(base, "versions");
    if (isInside(repository, folder) || folder.split(sep).includes("node_modules")) continue;
    try {
      mkdirSync(folder, { recursive: true });
      return realpathSync(folder);
    } catch {
      // The home folder may be read-only.
    }
  }
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-versions-")));
  process.on("exit", () => rmSync(temporary, { recursive: true, force: true }));
  return temporary;
}

/** This name is reserved, and never resolves. */
const noHost = "no-database.invalid";

const databaseUrl = /^((?:jdbc:)?(?:postg|mysql|mariadb|mongodb|redis|mssql|sqlserver|libsql|prisma)[\w+]*:\/\/).*/is;
const databaseHost = /(?:DB|DATABASE|SQL|^PG|POSTGRES|MONGO|REDIS|ORM)\w*(?:HOST(?:NAME|ADDR|S)?|SERVER|ADDR(?:ESS)?)$/i;

/** A build script may run migrations, and those of an old version must not reach the user's database. Without a value, it would try localhost. */
function withoutDatabase(name: string, value: string): string {
  if (databaseHost.test(name)) return noHost;
  return value.replace(databaseUrl, `$1${noHost}/none`).replace(/(?<=(?:^|[; ])(?:host|server|data source)=)[^; ]+/gi, noHost);
}

function runBuild(command: string, cwd: string, repository: string): void {
  const isOutside = (path: string): boolean => !isAbsolute(path) || !isInside(repository, path);
  const variables = environment().flatMap(([name, value]) => {
    const kept = value.split(delimiter).filter(isOutside);
    return kept.length === 0 ? [] : [[name, withoutDatabase(name, kept.join(delimiter))]];
  });
  process.stderr.write(`building the old version once, in ${cwd}: ${command}\n`);
  const env = { ...Object.fromEntries(variables), PGHOST: noHost, MYSQL_HOST: noHost };
  const { status, stdout, stderr, error } = spawnSync(command, { cwd, env, shell: true, encoding: "utf8", maxBuffer: 2 ** 28 });
  if (status === 0) return;
  const output = error?.message ?? `${stdout}${stderr}`.trim().split("\n").slice(-8).join("\n");
  throw new ExportError(`the build of the old version, \`${command}\`, failed with code ${status}: ${output}`, "old-version");
}
