/** Reads from git which files have changed and which commit is checked out. */

import { execFileSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../usage.ts";

function git(args: readonly string[], folder: string): string {
  return execFileSync("git", args, { cwd: folder, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"], maxBuffer: 2 ** 28 });
}

/** Undefined when the git command fails. */
function tryGit(args: readonly string[], folder: string): string | undefined {
  try {
    return git(args, folder).trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") throw error;
    return undefined;
  }
}

/** The root of the repository. `why`: the option or command that needs git, for the error message. */
function rootOf(folder: string, why: string): string {
  let root: string | undefined;
  try {
    root = tryGit(["rev-parse", "--show-toplevel"], folder);
  } catch {
    throw new UsageError(`${why}: expected the command \`git\`, found none; install git`, "git");
  }
  if (root === undefined) throw new UsageError(`${why}: expected a git repository in this folder, found none`, "git");
  return root;
}

function commitOf(ref: string, folder: string): string | undefined {
  return tryGit(["rev-parse", "--verify", "--quiet", "--end-of-options", `${ref}^{commit}`], folder);
}

function splitPaths(text: string): string[] {
  return text.split("\0").filter((path) => path !== "");
}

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
        : `${option}: git has no commit with this name; fetch it first (in a shallow clone: git fetch --unshallow)`,
      "git",
    );
  }
  const from = ref === undefined ? commit : (tryGit(["merge-base", commit, "HEAD"], folder) ?? commit);
  const changed = git(["diff", "--name-only", "--no-renames", "-z", from, "--"], root);
  const untracked = git(["ls-files", "--others", "--exclude-standard", "-z"], root);
  const real = realpathSync(root);
  return [...new Set([...splitPaths(changed), ...splitPaths(untracked)])].map((path) => join(real, path));
}

/** All paths are absolute. */
export interface WorkTree {
  readonly root: string;
  /** What exists and is ignored. A folder ends in a separator. */
  readonly ignored: readonly string[];
  readonly dockerfiles: readonly string[];
  /** The symbolic links that git tracks. */
  readonly links: readonly string[];
}

function linksBelow(root: string): string[] {
  return splitPaths(git(["ls-files", "-z", "--stage"], root))
    .filter((line) => line.startsWith("120000 "))
    .map((line) => join(root, line.slice(line.indexOf("\t") + 1)));
}

/** The symbolic links that git tracks. There are none without git, or outside a repository. */
export function trackedLinks(folder: string): string[] {
  try {
    return linksBelow(realpathSync(rootOf(folder, "--watch")));
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

export function readWorkTree(folder: string): WorkTree {
  const root = realpathSync(rootOf(folder, "--changed"));
  const list = (...args: string[]): string[] =>
    splitPaths(git(["ls-files", "-z", "--others", "--exclude-standard", ...args], root)).map((path) => join(root, path));
  return {
    root,
    links: linksBelow(root),
    ignored: list("--ignored", "--directory"),
    dockerfiles: list("--cached", "*Dockerfile*", "*Containerfile*"),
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
  const changed = splitPaths(git(["diff", "--name-only", "--no-renames", "-z", "HEAD", "--"], root));
  const own = join(realpathSync(folder), apart);
  return { hash, date, subject, dirty: changed.some((path) => join(realpathSync(root), path) !== own) };
}
