/** The files of an existing project, as far as `init` looks at them. It runs none of its code, and gives no text of a `.env`. */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { globSync } from "tinyglobby";
import { decodeText } from "../../../hosts/common/variables.ts";
import { orElse } from "../../../text/or-else.ts";

interface Manifest {
  readonly name?: string;
  readonly main?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

/** Paths count from the project's folder, with forward slashes. */
export interface Codebase {
  readonly manifest: Manifest;
  /** All files but packages, builds, tests, and hidden ones other than those of variables. The shallowest come first. */
  readonly files: readonly string[];
  /** Those of them that are JavaScript or TypeScript. */
  readonly code: readonly string[];
  /** Folders that are packages of their own. Their files are left out. */
  readonly packages: readonly string[];
  /** The files in scenarios/ that define an app. */
  readonly apps: readonly string[];
  /** Whether this is a folder of moderate size without a database, which may be copied to the simulated disk. */
  isCopyable(folder: string): boolean;
  kindOf(path: string): "file" | "folder" | undefined;
  /** The files that match a glob, however deep they lie, in order. */
  filesIn(pattern: string): string[];
  /** All names in a folder. Empty if it is none. */
  entriesOf(folder: string): string[];
  /** Empty if there is no such file, or if it is too large. Code comes without its comments. */
  text(path: string): string;
  /** The text of a file in Git's index, so without the developer's own changes. Undefined if it is not there. */
  committedText(path: string): string | undefined;
  isIgnoredByGit(path: string): boolean;
  /** Those of these packages that the project depends on. */
  uses(...packages: readonly string[]): string[];
}

const skipped = [
  "**/{node_modules,coverage,test,tests,__tests__,__mocks__,e2e,fixtures,examples}/**",
  "{dist,build,out,tmp,vendor,reports,scenarios}/**",
  "**/*.{test,spec,e2e-spec,d,min}.{js,ts,mjs,cjs,mts,cts}",
];
const [maxFiles, deepest, largestBytes] = [5_000, 8, 4_000_000];
const maxCopied = { files: 300, bytes: 20_000_000 };
const endings = ["ts", "js", "mts", "mjs", "cts", "cjs", "tsx"];
export const isCode = (path: string): boolean => /\.(?:[cm]?[jt]s|tsx)$|^(?:\.\/)?bin\/www$/.test(path);
export const isDatabaseFile = (path: string): boolean => /\.(?:db|sqlite3?)(?:-\w+)?$/.test(path);
/** The files in which projects keep real values, as opposed to examples. */
export const isSecret = (path: string): boolean =>
  /(?:^|\/)\.env(?:\.|$)|\.env$/.test(path) && !/example|sample|template|\.dist$|defaults/.test(posix.basename(path));

export function readCodebase(root: string): Codebase {
  const depth = (path: string): number => path.split("/").length;
  const all = globSync(["**", "**/.env*", ".*env*"], { cwd: root, ignore: skipped, deep: deepest, followSymbolicLinks: false });
  const texts = new Map<string, string>();
  const git = (...args: string[]) =>
    spawnSync("git", ["-c", "core.fsmonitor=false", ...args], { cwd: root, encoding: "utf8", maxBuffer: largestBytes });
  const committed = new Map<string, string | undefined>();
  const stat = (path: string) => {
    try {
      return statSync(join(root, path));
    } catch {
      return undefined;
    }
  };
  const text = (path: string): string => {
    if (!texts.has(path)) {
      const found = stat(path);
      const isRead = found?.isFile() === true && found.size <= largestBytes && !isSecret(path);
      const whole = isRead ? decodeText(readFileSync(join(root, path))) : "";
      texts.set(
        path,
        isCode(path) ? whole.replace(/^[ \t]*(?:\/\/.*|\/\*[\s\S]*?\*\/)/gm, (comment) => comment.replace(/.+/g, "")) : whole,
      );
    }
    return texts.get(path)!;
  };
  const packages = all
    .filter((path) => path.endsWith("/package.json") && /"(?:scripts|dependencies)"/.test(text(path)))
    .map((path) => posix.dirname(path))
    .sort();
  const files = all
    .filter((path) => !packages.some((folder) => path.startsWith(`${folder}/`)))
    .sort((a, b) => depth(a) - depth(b) || (a < b ? -1 : 1))
    .slice(0, maxFiles);
  const manifest: Manifest = parseObject(text("package.json"));
  const dependencies = { ...manifest.dependencies, ...manifest.devDependencies };
  return {
    manifest,
    files,
    // What a browser gets is not the server's code.
    code: files.filter((path) => isCode(path) && !/(?:^|\/)(?:public|static|assets|resources\/js)\//.test(path)),
    packages,
    apps: globSync("scenarios/**/*.{ts,js,mts,mjs}", { cwd: root, ignore: ["**/node_modules/**"] })
      .filter((file) => /["']seedquake\/app["']/.test(text(file)))
      .sort(),
    isCopyable(folder) {
      const isFolder = folder !== "." && stat(folder)?.isDirectory() === true;
      const inside = isFolder ? globSync("**", { cwd: join(root, folder), ignore: ["**/node_modules/**"] }) : [];
      const bytes = inside.slice(0, maxCopied.files).reduce((sum, file) => sum + (stat(join(folder, file))?.size ?? 0), 0);
      return inside.length > 0 && inside.length <= maxCopied.files && bytes <= maxCopied.bytes && !inside.some(isDatabaseFile);
    },
    filesIn: (pattern) => globSync(pattern, { cwd: root, ignore: ["**/node_modules/**"], followSymbolicLinks: false }).sort(),
    kindOf(path) {
      const found = stat(path);
      return found === undefined ? undefined : found.isDirectory() ? "folder" : "file";
    },
    entriesOf: (folder) => (stat(folder)?.isDirectory() === true ? readdirSync(join(root, folder)).sort() : []),
    text,
    committedText(path) {
      if (stat(path)?.isFile() !== true) return undefined;
      if (!committed.has(path)) {
        const { status, stdout } = git("cat-file", "blob", `:./${path}`);
        committed.set(path, status === 0 ? stdout : undefined);
      }
      return committed.get(path);
    },
    isIgnoredByGit: (path) => git("check-ignore", "--quiet", "--", path).status === 0,
    uses: (...names) => names.filter((name) => Object.hasOwn(dependencies, name)),
  };
}

/** The object in a JSON text; an empty one if there is none. */
export function parseObject(text: string): Readonly<Record<string, unknown>> {
  return orElse(() => Object(JSON.parse(text)), {});
}

/** The file that a path means to Node or TypeScript, which both leave out endings and `index`. */
export function fileAt(base: Codebase, path: string): string | undefined {
  const whole = posix.normalize(path).replace(/\/$/, "");
  if (whole.startsWith("..") || whole.startsWith("/")) return undefined;
  const stem = whole.replace(/\.[cm]?js$/, "");
  const spellings = [whole, ...[stem, posix.join(whole, "index")].flatMap((one) => endings.map((ending) => `${one}.${ending}`))];
  return spellings.find((one) => base.kindOf(one) === "file");
}

/** The project's file that `name` means in an import of the file `from`. Aliases such as "@/db" and "#start/env" are guessed. */
function importedFile(base: Codebase, name: string, from: string): string | undefined {
  if (name.startsWith(".")) return fileAt(base, posix.join(posix.dirname(from), name));
  if (name.startsWith("node:") || base.uses(name.split("/", name.startsWith("@") ? 2 : 1).join("/")).length > 0) return undefined;
  if (/^[\w-]+$/.test(name)) return undefined;
  const bare = name.replace(/^[@#~$]\/?/, "");
  return ["src", ".", "app"].map((folder) => fileAt(base, `${folder}/${bare}`)).find((one) => one !== undefined);
}

/** The project's files that a file imports. */
export function importsOf(base: Codebase, file: string): string[] {
  const names = [...base.text(file).matchAll(/\b(?:from|import|require)\s*\(?\s*["']([^"'\n]+)["']/g)];
  return names.flatMap(([, name]) => importedFile(base, name!, file) ?? []);
}

/** These files, and all of the project that they lead to by imports. */
export function reachedFrom(base: Codebase, entries: readonly string[]): string[] {
  const reached = new Set(entries);
  for (const file of reached) for (const other of importsOf(base, file)) reached.add(other);
  return [...reached];
}

/** The first group of each match of a global pattern in these files, without repeats. */
export function matchesIn(base: Codebase, files: readonly string[], pattern: RegExp): string[] {
  return [...new Set(files.flatMap((file) => [...base.text(file).matchAll(pattern)].map((match) => match[1]!)))];
}
