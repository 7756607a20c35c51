/** Builds a Go `main` package for a target. Everything is written to seedquake's cache, and nothing to the project. */

import { createHash, randomUUID } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { countOf } from "../../text/count.ts";
import { ourCacheFolder } from "../common/cache.ts";
import { reportInputs } from "../common/inputs.ts";
import type { SourceRoots } from "../machine/go-panic.ts";
import { listSources, reportGoSources } from "./inputs.ts";
import type { Overlay } from "./overlay.ts";
import { type Replacements, usersReplacements, writeOverlay } from "./overlay-file.ts";
import { CommandError, type Go, GoBuildError, type GoSettings, openToolchain, type ToolchainOptions } from "./toolchain.ts";

/** Runs `go build` once, with further flags. @throws CommandError */
export type Build = (overlay?: Overlay, flags?: readonly string[]) => Promise<void>;

/** Runs `go` with these arguments, followed by the package, and returns its output. @throws CommandError */
export type List = (args: readonly string[], variables?: Readonly<Record<string, string>>) => Promise<string>;

/** What a package is built for. `Details` is what the target adds to the result. */
export interface GoTarget<Details = object> extends ToolchainOptions {
  /** Keeps the results of different targets apart in the cache. */
  readonly name: string;
  /** The command with which a user can reproduce a failed build. */
  readonly command: string;
  /** The name of the result. */
  fileName(settings: GoSettings): string;
  /** Calls `build` with the target's overlay and flags, and may retry with others. @throws GoBuildError */
  compile(build: Build, settings: GoSettings, list: List): Promise<Details & Pick<BuiltPackage, "notes">>;
  /** Advice for this output of the compiler, as one sentence without its full stop. */
  remedyFor?(output: string): string | undefined;
}

export interface BuiltPackage {
  /** The module or the executable, in the cache. */
  readonly file: string;
  readonly importPath: string;
  /** Stack traces name a source file by the path of its Go module. These prefixes lead to its path from the working directory. */
  readonly sourceRoots: SourceRoots;
  /** See `GoSources`. */
  readonly workspacePackages?: readonly string[] | undefined;
  /** What the user should know about the build. */
  readonly notes: readonly string[];
}

/** An unchanged executable for this computer, as live runs use it. */
export const thisComputer: GoTarget = {
  name: "native",
  command: "go build",
  variables: {},
  hasOverlay: false,
  fileName: ({ GOEXE }) => `node${GOEXE}`,
  compile: (build) => build().then(() => ({ notes: [] })),
};

const projectRemedies: readonly (readonly [output: RegExp, advice: string])[] = [
  [/go\.mod file not found/, "seedquake does not change your project. Run `go mod init test && go mod tidy` there first"],
  [
    /missing go\.sum entry|updates to go\.mod needed|no required module provides package/,
    "seedquake does not change your project. Run `go mod tidy` there first",
  ],
  [/inconsistent vendoring/, "seedquake does not change your project. Run `go mod vendor` there first"],
];

/** Lists the packages of the main modules, of which a workspace has several. */
const ownPackages = ["list", "-e", "-deps", "-f", "{{with .Module}}{{if .Main}}{{$.ImportPath}}{{end}}{{end}}"];

/** A build that takes longer than this shows its progress, and does so again at these intervals. */
const progressMs = 8_000;

/**
 * Builds the package in this directory, or else `dependency`: the import path of a package that the directory's module provides. Go's own
 * cache decides what has to be compiled or linked again.
 * @throws GoBuildError
 */
export async function buildPackage<Details>(
  directory: string,
  target: GoTarget<Details>,
  dependency?: string,
): Promise<BuiltPackage & Details> {
  reportInputs({ kinds: ["go"] });
  const sources = readdirSync(directory).filter((name) => name.endsWith(".go") && !name.endsWith("_test.go"));
  if (sources.length === 0 && dependency === undefined)
    throw new GoBuildError("expected a Go main package, found a folder without .go files; name the folder that contains main.go");
  const cache = join(
    ourCacheFolder(),
    "go",
    createHash("sha256")
      .update([target.name, directory, ...(dependency === undefined ? [] : [dependency])].join(" "))
      .digest("hex")
      .slice(0, 16),
  );
  mkdirSync(cache, { recursive: true });
  const { go, settings } = await openToolchain(directory, target, cache);
  // Outside a module, `go` takes only a list of files.
  const hasModule = settings.GOMOD.endsWith("go.mod");
  if (!hasModule && dependency !== undefined)
    throw new GoBuildError(
      `there is no go.mod in or above ${directory}; run \`go mod init test && go get -tool ${dependency}\` there`,
    );
  const input = hasModule ? [dependency ?? "."] : sources;
  const file = join(cache, target.fileName(settings));
  const replaced = usersReplacements(settings, directory);
  const progress = showProgress(dependency ?? (relative(process.cwd(), directory) || "."), () => list(["list", "-e", "-deps"]));
  const build: Build = (overlay, flags = []) =>
    buildInto(file, go.with({}, progress.count), [...flags, ...input], overlay, replaced);
  const list: List = (args, variables = {}) => go.with(variables)(...args, ...input);
  try {
    reportGoSources(await list(listSources), settings);
    const format = "{{.Name}} {{.ImportPath}} {{with .Module}}{{.Path}} {{.Main}}{{end}}";
    const [name, importPath = "", modulePath, isMain] = (await list(["list", "-f", format])).trim().split(" ");
    if (name !== "main")
      throw new GoBuildError(`expected a main package, found the package ${name}; name the folder that contains func main`);
    const root = relative(process.cwd(), hasModule ? dirname(settings.GOMOD) : directory).replaceAll(sep, "/");
    const own = [hasModule ? `${modulePath}/` : "./", root === "" ? "" : `${root}/`] as const;
    const sourceRoots = isMain === "false" ? [] : [own];
    const workspacePackages = existsSync(settings.GOWORK) ? (await list(ownPackages)).split("\n").filter(Boolean) : undefined;
    return { ...(await target.compile(build, settings, list)), file, importPath, sourceRoots, workspacePackages };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    const ofProject = projectRemedies.find(([output]) => output.test(error.message))?.[1];
    // `go mod tidy` would remove a dependency that nothing imports.
    const command = dependency === undefined ? "$&" : `go get -tool ${dependency}`;
    const remedy = ofProject?.replace("go mod tidy", command) ?? target.remedyFor?.(error.message);
    throw new GoBuildError(`\`${target.command}\` failed in this folder:\n\n${error.message}${remedy ? `\n\n${remedy}.` : ""}`);
  } finally {
    progress.end();
  }
}

/** With -v, `go build` prints a line with the name of each package that it compiles. */
const packageLine = /^[^\s:]+$\n?/gm;

/** `listAll` lists all packages of the program. The cache may have some of them already. */
function showProgress(name: string, listAll: () => Promise<string>): { count(stderr: string): void; end(): void } {
  let [packages, intervals] = [0, 0];
  let total: Promise<string> | undefined;
  const timer = setInterval(async () => {
    total ??= listAll().then(
      (all) => ` of at most ${all.trim().split("\n").length}`,
      () => "",
    );
    const seconds = (++intervals * progressMs) / 1_000;
    const hint = intervals === 1 ? "; later builds use its cache" : "";
    process.stderr.write(
      `building ${name} with go: ${countOf(packages, "package")}${await total} compiled after ${seconds} s${hint}\n`,
    );
  }, progressMs);
  return {
    count(stderr) {
      packages += stderr.match(packageLine)?.length ?? 0;
    },
    end: () => clearInterval(timer),
  };
}

/** Several commands may build at once, so each works in a folder of its own. It begins with the last result, which `go` keeps if it is up to date. */
async function buildInto(
  file: string,
  go: Go,
  input: readonly string[],
  overlay: Overlay | undefined,
  replaced: Replacements,
): Promise<void> {
  const folder = `${file}.${randomUUID()}`;
  const draft = join(folder, "output");
  mkdirSync(folder);
  try {
    if (existsSync(file)) copyFileSync(file, draft);
    const flags = overlay === undefined ? [] : ["-overlay", writeOverlay(overlay, replaced, folder)];
    await go("build", "-v", ...flags, "-o", draft, ...input);
    renameSync(draft, file);
  } catch (error) {
    throw error instanceof CommandError ? new CommandError(error.message.replace(packageLine, "")) : error;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
