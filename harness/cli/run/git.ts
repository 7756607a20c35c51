/** Reads from git which files have changed and which commit is checked out. */

import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../usage.ts";

/** `why`: the option or command that needs git. @throws UsageError, which quotes git, if the command fails */
function git(args: readonly string[], folder: string, why: string): string {
  const { status, stdout, stderr, error } = spawnSync("git", args, { cwd: folder, encoding: "utf8", maxBuffer: 2 ** 28 });
  if (status === 0) return stdout;
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT")
    throw new UsageError(`${why}: expected the command \`git\`, found none; install git`, "git");
  const reason = (error?.message ?? stderr).trim().replace(/\s*\n\s*/g, "\n  ");
  throw new UsageError(`${why}: expected a git repository in this folder, but \`git ${args[0]}\` failed:\n  ${reason}`, "git");
}

/** Undefined when the git command fails. */
function tryGit(args: readonly string[], folder: string): string | undefined {
  const { status, stdout } = spawnSync("git", args, { cwd: folder, encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

/** The root of the repository, with symbolic links resolved. */
function rootOf(folder: string, why: string): string {
  return realpathSync(git(["rev-parse", "--show-toplevel"], folder, why).trim());
}

function commitOf(ref: string, folder: string): string | undefined {
  return tryGit(["rev-parse", "--verify", "--quiet", "--end-of-options", `${ref}^{commit}`], folder);
}

function splitPaths(text: string): string[] {
  return text.split("\0").filter((path) => path !== "");
}

const modes = { link: "120000", submodule: "160000" } as const;

/** The absolute paths of the tracked entries of this kind. */
function entriesBelow(root: string, kind: keyof typeof modes, why: string): string[] {
  return splitPaths(git(["ls-files", "-z", "--stage"], root, why))
    .filter((line) => line.startsWith(`${modes[kind]} `))
    .map((line) => join(root, line.slice(line.indexOf("\t") + 1)));
}

/** The absolute paths of the tracked files and submodules that differ from this commit, whatever `.gitmodules` tells git to ignore. */
function differingFrom(commit: string, root: string, why: string): string[] {
  const own = git(["diff", "--name-only", "--no-renames", "--ignore-submodules=none", "-z", commit, "--"], root, why);
  // That option does not reach the submodules of a submodule.
  const nested = entriesBelow(root, "submodule", why)
    .filter((folder) => existsSync(join(folder, ".gitmodules")) && existsSync(join(folder, ".git")))
    .flatMap((folder) => differingFrom("HEAD", folder, why));
  return [...splitPaths(own).map((path) => join(root, path)), ...nested];
}

/** A shallow clone follows only one branch, so the command names all of them. */
const fetchAll = 'git fetch --unshallow origin "+refs/heads/*:refs/remotes/origin/*"';

/**
 * Files that differ from the last commit, or from the commit where this branch started from `ref`: changed, new or deleted, committed
 * or not. Absolute paths with symbolic links resolved.
 */
export function changedFiles(folder: string, ref: string | undefined): readonly string[] {
  const option = ref === undefined ? "--changed" : `--changed ${ref}`;
  const root = rootOf(folder, option);
  const commit = commitOf(ref ?? "HEAD", folder);
  if (commit === undefined) {
    if (ref === undefined)
      throw new UsageError("--changed: expected a commit to compare with, found none in this repository", "git");
    throw new UsageError(
      existsSync(ref)
        ? `${option}: git has no commit with this name, but there is a file or folder; put files and folders before the options`
        : `${option}: git has no commit with this name; fetch it first (in a shallow clone: ${fetchAll})`,
      "git",
    );
  }
  const from = ref === undefined ? commit : (tryGit(["merge-base", commit, "HEAD"], folder) ?? commit);
  const untracked = splitPaths(git(["ls-files", "--others", "--exclude-standard", "-z"], root, option));
  return [...new Set([...differingFrom(from, root, option), ...untracked.map((path) => join(root, path))])];
}

/** All paths are absolute. */
export interface WorkTree {
  readonly root: string;
  /** What exists and is ignored. A folder ends in a separator. */
  readonly ignored: readonly string[];
  /** The symbolic links that git tracks. */
  readonly links: readonly string[];
}

/** The symbolic links that git tracks. There are none without git, or outside a repository. */
export function trackedLinks(folder: string): string[] {
  try {
    return entriesBelow(rootOf(folder, "--watch"), "link", "--watch");
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

export function readWorkTree(folder: string): WorkTree {
  const why = "--changed";
  const root = rootOf(folder, why);
  const list = (...args: string[]): string[] =>
    splitPaths(git(["ls-files", "-z", "--others", "--exclude-standard", ...args], root, why)).map((path) => join(root, path));
  return {
    root,
    links: entriesBelow(root, "link", why),
    ignored: list("--ignored", "--directory"),
  };
}

export interface Commit {
  readonly hash: string;
  /** ISO 8601, as git has it. */
  readonly date: string;
  readonly subject: string;
  /** Whether tracked files have uncommitted changes. */
  readonly dirty: boolean;
}

/** The commit that is checked out. `apart`: the trend file, whose own changes do not count. */
export function headCommit(folder: string, apart: string): Commit {
  const root = rootOf(folder, "seedquake trend");
  const commit = tryGit(["log", "-1", "--format=%H%n%cI%n%s", "HEAD"], folder);
  if (commit === undefined)
    throw new UsageError("seedquake trend: expected a commit to record the figures for, found none in this repository", "git");
  const [hash = "", date = "", subject = ""] = commit.split("\n");
  const own = join(realpathSync(folder), apart);
  return { hash, date, subject, dirty: differingFrom("HEAD", root, "seedquake trend").some((path) => path !== own) };
}
