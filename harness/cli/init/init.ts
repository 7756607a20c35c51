/** seedquake init: writes a small project, or adds what an existing one lacks, and prints the next steps. */

import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { argument } from "../../report/words/names.ts";
import type { Add } from "../command.ts";
import { ourPackage, packageFolder } from "../package.ts";
import { out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { enginesOf, findServer, initApp, namedServer } from "./init-app.ts";
import { type Folder, planProject, projectName } from "./project.ts";
import { readCodebase } from "./survey/codebase.ts";
import { findEntries } from "./survey/programs.ts";

export const add: Add = (cli) => {
  cli
    .command("init")
    .description("set up a new project, or add what an existing one lacks")
    .argument("[folder]", "the folder of the project; created if necessary", ".")
    .option("--package <path>", "the seedquake package to install: a tarball of `npm pack`, or a folder (default: this one)")
    .option("--app <entry>", "add an app and a scenario to the current project, for the server with this entry file")
    .addHelpText(
      "after",
      `
Examples:
  seedquake init                        in your project: an app and a scenario that fit its server, a script, and a CI job
  seedquake init --app src/server.ts    only the app and the scenario, for the server that you name
  seedquake init mine                   a new project in mine/
  seedquake init mine --package seedquake-0.2.0.tgz`,
    )
    .action(async (folder: string, flags: { package?: string; app?: string }) => {
      const lines = await (flags.app === undefined ? init(folder, flags.package) : initNamed(flags.app, folder));
      for (const line of lines) out(line);
    });
};

/** Adds the files for the server with this entry, and changes nothing else. Returns the lines to print. @throws UsageError */
export async function initNamed(entry: string, folder = "."): Promise<string[]> {
  const server = namedServer(entry, folder);
  const { files, lines, scenario } = await initApp(server);
  const engines = Object.entries(enginesOf(server)).map(([name, version]) => `${name}@${version}`);
  return [
    ...files.map((file) => `wrote ${file}`),
    ...lines,
    "",
    ...(engines.length === 0 ? [] : [`first: npm install --save-dev --save-exact ${engines.join(" ")}`]),
    `next: npx seedquake run ${scenario}`,
  ];
}

/** Writes the project into `folder`; returns the lines to print. `from`: a tarball, or a folder, with this package. */
export async function init(folder: string, from: string = fileURLToPath(packageFolder)): Promise<string[]> {
  const target = resolve(folder);
  if (statSync(target, { throwIfNoEntry: false })?.isDirectory() === false)
    throw new UsageError(`${folder}: expected a folder, found a file; choose another name`, "init");
  const staging = mkdtempSync(join(tmpdir(), "seedquake-init-"));
  try {
    const packed = provideTarball(from, staging);
    // It lies in the project, so that the project can be installed wherever it goes.
    const tarball = `vendor/${packed}`;
    const isNew = !existsSync(join(target, "package.json"));
    const base = isNew ? undefined : readCodebase(target);
    const server = base && findServer(folder, base);
    const engines = server && enginesOf(server);
    const { texts, needsPackage, added, notes } = planProject(folderAt(target), projectName(basename(target)), tarball, engines);
    const written = [...texts.keys()].filter((path) => !existsSync(join(target, path)));
    for (const [path, text] of texts) {
      mkdirSync(dirname(join(target, path)), { recursive: true });
      writeFileSync(join(target, path), text);
    }
    if (needsPackage) {
      if (!existsSync(join(target, tarball))) written.push(tarball);
      mkdirSync(join(target, "vendor"), { recursive: true });
      copyFileSync(join(staging, packed), join(target, tarball));
    }
    const app = server && (await initApp(server));
    written.push(...(app?.files ?? []));
    const inner =
      server === undefined && base?.hasApp === false ? base.packages.filter((one) => hasServer(join(target, one))) : [];
    const installs = needsPackage || Object.keys(engines ?? {}).length > 0;
    return [
      ...written.map((path) => `wrote ${join(folder, path)}`),
      ...added.map((what) => `added to ${join(folder, what)}`),
      ...(written.length + added.length === 0 ? [`${folder}: nothing to add, the project has everything`] : []),
      ...notes.map((note) => `note: ${note}`),
      ...inner.map(
        (one) => `note: ${join(folder, one)} has a server; to test it: npx seedquake init ${argument(join(folder, one))}`,
      ),
      ...(app?.lines ?? []),
      "",
      ...nextSteps(target, { isNew, installs, hasExample: texts.has("scenarios/mirror.yaml") }),
    ];
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new UsageError(
        `${join(folder, "package.json")}: expected the package.json of a project, found a mistake: ${error.message}; correct it, or choose another folder`,
        "init",
      );
    if (!(error instanceof Error && "syscall" in error && "code" in error)) throw error;
    throw new UsageError(`${folder}: expected a folder that can be written into, found an error (${String(error.code)})`, "init");
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

const hasServer = (folder: string): boolean => findEntries(readCodebase(folder)).length > 0;

function folderAt(target: string): Folder {
  return {
    has: (path) => existsSync(join(target, path)),
    read: (path) => readFileSync(join(target, path), "utf8"),
    isInsideRepository: !existsSync(join(target, ".git")) && isBelowRepository(dirname(target)),
  };
}

function isBelowRepository(folder: string): boolean {
  return existsSync(join(folder, ".git")) || (dirname(folder) !== folder && isBelowRepository(dirname(folder)));
}

/** Puts the package as a tarball into `into`; returns the tarball's name. */
function provideTarball(from: string, into: string): string {
  const stat = statSync(from, { throwIfNoEntry: false });
  const wanted = `--package ${from}: expected a tarball of ${ourPackage.name}, or a folder with it`;
  if (stat === undefined) throw new UsageError(`${wanted}, found nothing`, "init");
  if (stat.isDirectory()) return pack(from, into, wanted);
  if (!containsSeedquake(readFileSync(from)))
    throw new UsageError(`${wanted}, found another file; \`npm pack\` makes one`, "init");
  copyFileSync(from, join(into, basename(from)));
  return basename(from);
}

function containsSeedquake(bytes: Buffer): boolean {
  try {
    return gunzipSync(bytes).includes(`"name": "${ourPackage.name}"`);
  } catch {
    return false;
  }
}

/** Packs a folder as it is: nothing is built, so that nothing else is needed. */
function pack(folder: string, into: string, wanted: string): string {
  const name = nameOf(join(folder, "package.json"));
  if (name !== ourPackage.name)
    throw new UsageError(`${wanted}, found ${name === undefined ? "no package in it" : `the package ${name}`}`, "init");
  if (!existsSync(join(folder, "schema.json")))
    throw new UsageError(`${wanted}, found one that is not built; run \`npm run build\` there first`, "init");
  const args = ["pack", "--ignore-scripts", "--silent", "--pack-destination", into];
  // On Windows npm is a script of the shell.
  const { status, stderr, error } = spawnSync("npm", args, {
    cwd: folder,
    encoding: "utf8",
    shell: process.platform === "win32",
  });
  if (status !== 0) {
    const why = error === undefined ? stderr.trim() : error.message;
    throw new UsageError(`--package ${folder}: \`npm pack\` failed there (${why}); pass a tarball instead`, "init");
  }
  return readdirSync(into)[0]!;
}

function nameOf(file: string): string | undefined {
  try {
    return String((JSON.parse(readFileSync(file, "utf8")) as { readonly name?: unknown }).name);
  } catch {
    return undefined;
  }
}

/** `installs`: the project got a package just now. `hasExample`: the scenario that `init` writes where there is none. */
function nextSteps(
  target: string,
  { isNew, installs, hasExample }: { readonly isNew: boolean; readonly installs: boolean; readonly hasExample: boolean },
): string[] {
  const way = relative(process.cwd(), target);
  return [
    "next",
    ...(way === "" ? [] : [`  cd ${/\s/.test(way) ? JSON.stringify(way) : way}`]),
    ...(installs ? ["  npm install"] : []),
    `  npx seedquake run        # ${hasExample ? "the correct protocol passes, and both mutants are found" : "runs your scenarios"}`,
    ...(isNew ? ["  npm test"] : []),
  ];
}
