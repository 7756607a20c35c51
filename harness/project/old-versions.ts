/** Finds the old versions that a scenario file names, and prepares the files of those that come from git. */

import { copyFileSync, existsSync, readdirSync, readFileSync, realpathSync, renameSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { variants } from "../scenario/cases.ts";
import { readYaml } from "../scenario/text/yaml.ts";
import { ExportError, type ExportedCommit, exportCommit, isInside, repositoryOf } from "./git-export.ts";
import { isUnchanged, link, linkPackages, prepareFolderOf, unlinkPackages, whyNotShared } from "./shared-packages.ts";

/** The key `old` of one case. Paths are as written. */
export interface WrittenOld {
  readonly kind: "protocol" | "app" | "program" | "compose";
  readonly current: string;
  readonly file: string;
  readonly git: string | undefined;
  readonly build: string | undefined;
}

/** Malformed values are left out here, and reported when the scenario is loaded. */
export function oldVersionsIn(text: string): WrittenOld[] {
  const yaml = /\bold["']?\s*:/.test(text) ? readYaml(text) : {};
  const textOf = (value: unknown): string | undefined => (typeof value === "string" && value !== "" ? value : undefined);
  return variants(Object("data" in yaml ? yaml.data : {}), () => {}).flatMap(({ data }) => {
    const kind = (["protocol", "app", "program"] as const).find((key) => textOf(data[key]) !== undefined);
    if (kind === undefined || data["old"] === undefined) return [];
    const [current, old] = [data[kind] as string, Object(data["old"])];
    return [{ kind, current, file: textOf(old[kind]) ?? current, git: textOf(old.git), build: textOf(old.build) }];
  });
}

export const buildAdvice =
  'if it needs its own packages or generated files, add a command to "old", such as build: npm ci && npm run build';

export interface OldFile {
  /** In the exported copy. */
  readonly path: string;
  /** The root of that copy. */
  readonly folder: string;
  readonly commit: string;
  /** Whether the working tree has every file of the commit unchanged. */
  readonly isUnchanged: boolean;
  /** Whether the commit lacks the app file, so that this is a copy of the new one. */
  readonly isBorrowed: boolean;
  readonly notes: readonly string[];
}

/** The file at `path` as it was at the commit `git`. @throws ExportError */
export function exportOldFile(path: string, { kind, git, build }: WrittenOld): OldFile {
  // A Go package is a folder, which may be the root of its repository.
  let existing = statSync(path, { throwIfNoEntry: false })?.isDirectory() ? path : dirname(path);
  while (!existsSync(existing)) existing = dirname(existing);
  const from = realpathSync(existing);
  const repository = repositoryOf(from);
  let project = from;
  while (project !== repository && isInside(repository, project) && !existsSync(join(project, "package.json")))
    project = dirname(project);
  const exported = exportCommit(project, git!, build);
  const { commit, folder, files } = exported;
  const short = commit.slice(0, 7);
  if (build === undefined) {
    const why = whyNotShared(exported, project);
    if (why === undefined) linkPackages(exported);
    // Most protocols and programs import no package.
    else if (kind !== "app") unlinkPackages(exported);
    else {
      const command = `${installCommandOf(files)}${files.some((one) => one.endsWith(".prisma")) ? " && npx prisma generate" : ""}`;
      throw new ExportError(
        `${git} cannot use the installed node_modules, because ${why}; to install its own once, in a separate folder, write old: { git: ${git}, build: "${command}" }`,
        "old-version",
      );
    }
  }
  const file = nameIn(exported, join(from, relative(existing, path)));
  const borrowed = kind === "app" && !files.includes(file) ? borrow(exported, file) : [];
  if (kind === "app" || kind === "compose")
    for (const place of new Set([repository, project, from])) linkEnvFiles(exported, place);
  if (!existsSync(join(folder, file))) throw new ExportError(`${git} has no file ${file}; ${buildAdvice}`, "old-version");
  return {
    path: join(folder, file),
    folder,
    commit,
    isUnchanged: files.every((one) => isUnchanged(exported, one)),
    isBorrowed: borrowed.length > 0,
    notes: [
      `the old version is commit ${short}${commit.startsWith(git!) ? "" : ` (${git})`}`,
      ...(borrowed.length === 0 ? [] : [`${short} lacks ${borrowed.join(", ")}, so both versions use the working tree's`]),
    ],
  };
}

const nameIn = ({ repository }: ExportedCommit, path: string): string => relative(repository, path).replaceAll("\\", "/");

function installCommandOf(files: readonly string[]): string {
  const commands = { "pnpm-lock.yaml": "pnpm install", "yarn.lock": "yarn install", "package-lock.json": "npm ci" };
  return Object.entries(commands).find(([lock]) => files.some((file) => file.endsWith(lock)))?.[1] ?? "npm install";
}

/**
 * Copies an app file that the commit lacks, with the missing files that it imports. If its whole folder is new, the other files that it names
 * there, such as stubs, belong to the test too. Returns their names.
 */
function borrow(exported: ExportedCommit, app: string): string[] {
  const { repository, folder, files } = exported;
  const own = `${dirname(app)}/`;
  const isTestFolder =
    own !== "./" && !files.some((file) => file.startsWith(own)) && !existsSync(join(repository, own, "package.json"));
  const borrowed = new Set([app]);
  for (const file of borrowed) {
    if (!prepareFolderOf(exported, file)) continue;
    const [source, draft] = [join(repository, file), join(folder, `${file}.${process.pid}`)];
    copyFileSync(source, draft);
    renameSync(draft, join(folder, file));
    for (const [, keyword, written] of readFileSync(source, "utf8").matchAll(/(from|import)?\s*["'](\.{1,2}\/[^"'\n]+)["']/g)) {
      const base = resolve(dirname(source), written!);
      const path = [base, `${base}.ts`, `${base}.js`, base.replace(/js$/, "ts")].find(
        (one) => existsSync(one) && statSync(one).isFile(),
      );
      if (path === undefined || !isInside(repository, path) || /\/\.env/.test(written!)) continue;
      const name = nameIn(exported, path);
      if (!files.includes(name) && (keyword !== undefined || (isTestFolder && name.startsWith(own)))) borrowed.add(name);
    }
  }
  return [...borrowed];
}

/** They are rarely committed. Links keep their secrets out of the cache. */
function linkEnvFiles(exported: ExportedCommit, place: string): void {
  for (const entry of readdirSync(place, { withFileTypes: true })) {
    const path = join(place, entry.name);
    if (/^\.env(?:\.|$)/.test(entry.name) && !entry.isDirectory()) link(exported, nameIn(exported, path), path);
  }
}
