/** seedquake init: writes a small project, or adds what an existing one lacks, and prints the next steps. */

import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import type { Command } from "commander";
import { updateFile, writeUserFile } from "../../project/write-file.ts";
import { argument, posixQuote } from "../../report/words/names.ts";
import { orElse } from "../../text/or-else.ts";
import { Secrets } from "../../text/secrets.ts";
import type { Add } from "../command.ts";
import { addIsolationFlag, consentFlag, givenConsent } from "../consent.ts";
import { duration, workersOption } from "../options.ts";
import { ourPackage, packageFolder } from "../package.ts";
import { complain, exit, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import type { Server } from "./app-text.ts";
import { withCleanUp } from "./clean-up.ts";
import { findComposeFile, initCompose, withComposeNote } from "./compose/init-compose.ts";
import { initBuiltProgram, initNamedExecutable } from "./executables/init-executable.ts";
import { initGo } from "./go/init-go.ts";
import { httpScenarioName } from "./http/init-http.ts";
import { initApp, type TimeLimits, type Written } from "./init-app.ts";
import { initKubernetes } from "./kubernetes/init-kubernetes.ts";
import { isChart, kubernetesInputsOf } from "./kubernetes/inputs.ts";
import { readCommand } from "./live/command.ts";
import { findDatabases, unsimulatedServices } from "./live/databases.ts";
import { checkLiveNode, initCommand, initLiveNode } from "./live/init-live.ts";
import { forLinuxServers } from "./other-platform.ts";
import { writeTarball } from "./pack.ts";
import { type Folder, planProject, projectName, withAdditions } from "./project.ts";
import { recommendRoutes } from "./routes.ts";
import { type Search, searchBriefly } from "./search.ts";
import { findServer, namedServer } from "./server.ts";
import { scenarioNames } from "./stores/init-store.ts";
import type { StoreOptions } from "./stores/part.ts";
import { type Codebase, readCodebase } from "./survey/codebase.ts";
import { serverFrameworks } from "./survey/programs.ts";
import { surveyProject } from "./survey/survey.ts";
import { initViteApp, isViteApp } from "./vite/init-vite.ts";

export const add: Add = (cli, end) => {
  const added = cli
    .command("init")
    .description("set up a new project, or add what an existing one lacks")
    .argument("[folder]", "the folder of the project; created if necessary", ".")
    .option("--package <path>", "the seedquake package to install: a tarball of `npm pack`, or a folder (default: this one)")
    .option(
      "--app <entry>",
      "add an app and a scenario to the current project, for the server with this entry file, Go package, executable, jar, compose file, Helm chart or manifests; repeat it for a chart's values",
      (entry: string, earlier: readonly string[] = []) => [...earlier, entry],
    )
    .option("--command <command>", "add an app and a scenario for a server in any language; {port} stands for its port")
    .option("--no-trial", "with --command: only write the files, and start nothing")
    .option("--no-search", "do not end with a search of up to a minute")
    .addOption(workersOption())
    .option(
      "--time <duration>",
      "the limit for each of learning, the trial runs and the search (default: 2m, 60s and 60s)",
      duration,
    )
    .addHelpText(
      "after",
      `
Examples:
  seedquake init                        in your project: an app and a scenario that fit its server, a script, and a CI job
  seedquake init --app redis-server     only the app and the scenario, for an executable with this name or path
  seedquake init --app src/server.ts    the same for a Node.js server
  seedquake init --app compose.yaml     with the images of Docker or Podman, or those in ./images.tar
  seedquake init --app ./chart --app values.yaml
  seedquake init --command "uvicorn app.main:app --port {port}"
  seedquake init mine                   a new project in mine/
  seedquake init mine --package seedquake-0.14.0.tgz`,
    )
    .action(async (folder: string, flags: Flags, command: Command) => {
      const advice = namesStack(folder, flags.app ?? []) ? [] : recommendRoutes(folder);
      // Before the trials, which a user who takes another route may not want to wait for.
      for (const line of advice) complain(line);
      const { lines, next, search, hasFailed } = await withCleanUp(join(folder, "scenarios"), () => setUpBy(flags, folder));
      for (const line of lines) out(line);
      const workers = command.getOptionValueSource("workers") === "cli" ? ["--workers", String(flags.workers)] : [];
      const unisolated = givenConsent() === undefined ? [] : ["--no-isolation"];
      const brief = flags.search && search && { ...search, args: [...search.args, ...workers, ...unisolated] };
      if (brief && (await searchBriefly(folder, brief, flags.time)) === exit.interrupted) return end(exit.interrupted);
      for (const line of ["", ...advice, ...next]) out(line);
      if (hasFailed === true) end(exit.undecided);
    });
  addIsolationFlag(added);
};

interface Flags {
  readonly package?: string;
  readonly app?: readonly string[];
  readonly command?: string;
  readonly trial: boolean;
  readonly search: boolean;
  readonly workers: number;
  /** In ms. */
  readonly time?: number;
}

const defaultLearningMs = 120_000;
const defaultTrialsMs = 60_000;
/** The share of the time for learning that is kept for stopping the server and writing the files. */
const reserve = 0.05;

const isYaml = (path: string): boolean => /\.ya?ml$/i.test(path);

/** Whether `--app` names a compose file, a chart or manifests. @throws UsageError */
function namesStack(folder: string, entries: readonly string[]): boolean {
  return entries.some(isYaml) || kubernetesInputsOf(folder, entries) !== undefined;
}

/** @throws UsageError */
async function setUpBy({ app, command, trial, package: from, time }: Flags, folder: string): Promise<Result> {
  if (command === undefined ? !trial : (app ?? from) !== undefined)
    throw new UsageError("--command cannot be combined with --app or --package, and --no-trial needs --command", "init");
  const learningMs = time ?? defaultLearningMs;
  const limits = { learningMs, deadlineMs: performance.now() + (1 - reserve) * learningMs, trialsMs: time ?? defaultTrialsMs };
  if (command === undefined) return app === undefined ? setUp(folder, from, complain, limits) : setUpNamed(app, folder, limits);
  const written = await initCommand(command, folder, trial, complain, limits.deadlineMs);
  const next = written.isRunnable
    ? `next: npx seedquake run ${argument(join(folder, written.scenario))}${consentFlag()}`
    : `next, after what is still needed: npx seedquake init ${folder === "." ? "" : `${argument(folder)} `}--command ${posixQuote(new Secrets([readCommand(command).secrets]).mask(command))}${written.needsTime === true ? " --time 10m" : ""}${consentFlag()}`;
  return {
    lines: [...written.files.map((file) => `wrote ${join(folder, file)}`), ...written.lines],
    next: [next],
    search: searchOf(written),
    hasFailed: written.hasFailed,
  };
}

function storeOptionsOf(project: string, limits: TimeLimits | undefined): StoreOptions {
  return { project, limitMs: limits?.learningMs ?? defaultLearningMs, progress: complain };
}

const needsLive = ({ base }: Server): boolean => unsimulatedServices(base).length > 0;
const initServer = (server: Server, progress?: (line: string) => void, limits?: TimeLimits): Promise<Written> =>
  needsLive(server) ? initLiveNode(server, progress, limits) : initApp(server, progress, { limits });
const searchOf = ({ isRunnable, isLive, scenario }: Written): Result["search"] =>
  isRunnable ? { args: [scenario, ...(isLive === true ? ["--live"] : ["--runs", "200"])] } : undefined;

interface Result {
  readonly lines: readonly string[];
  /** What to type next. */
  readonly next: readonly string[];
  readonly hasFailed?: boolean | undefined;
  /** Only for a server that works. */
  readonly search?: Search | undefined;
}

/** Adds the files for the server with this entry, and changes nothing else. @throws UsageError */
async function setUpNamed(entries: readonly string[], folder: string, limits: TimeLimits): Promise<Result> {
  const inputs = kubernetesInputsOf(folder, entries);
  if (inputs !== undefined) return forLinuxServers(await initKubernetes(inputs, storeOptionsOf(folder, limits)));
  if (entries.every(isYaml)) return forLinuxServers(await initCompose(entries, storeOptionsOf(folder, limits)));
  if (entries.length > 1)
    throw new UsageError("--app can be repeated only for compose files, manifests, or a chart and its values", "init");
  const entry = entries[0]!;
  const executable = initNamedExecutable(folder, entry);
  if (executable !== undefined) return forLinuxServers(executable);
  const isFolder = statSync(resolve(folder, entry), { throwIfNoEntry: false })?.isDirectory() === true;
  // In a Go module, what is no path may be the import path of a tool.
  if (
    (isFolder || !existsSync(resolve(folder, entry))) &&
    existsSync(join(folder, "go.mod")) &&
    (isFolder || isGoProject(folder))
  )
    return initGo(folder, entry);
  const written = await initServer(namedServer(entry, folder), complain, limits);
  const { files, lines, scenario, packages, isRunnable, isLive } = written;
  const missing = Object.entries(packages).map(([name, version]) => `${name}@${version}`);
  return {
    lines: [...files.map((file) => `wrote ${file}`), ...lines],
    next: [
      ...(missing.length === 0 ? [] : [`first: npm install --save-dev --save-exact ${missing.join(" ")}`]),
      isRunnable
        ? `next: npx seedquake run ${argument(scenario)}${isLive === true ? ` --live${consentFlag()}` : ""}`
        : written.needsTime === true
          ? `next: npx seedquake init --app ${argument(entry)} --time 10m${consentFlag()}`
          : `next, after what is still needed: npx seedquake init --app ${argument(entry)}${consentFlag()}`,
    ],
    search: searchOf(written),
    hasFailed: written.hasFailed,
  };
}

/** Writes the project into `folder`; returns the lines to print. `from`: a tarball, or a folder, with this package. */
export async function init(folder: string, from?: string): Promise<string[]> {
  const { lines, next } = await setUp(folder, from);
  return [...lines, "", ...next];
}

async function setUp(
  folder: string,
  from: string | undefined,
  progress?: (line: string) => void,
  limits?: TimeLimits,
): Promise<Result> {
  const target = resolve(folder);
  if (statSync(target, { throwIfNoEntry: false })?.isDirectory() === false)
    throw new UsageError(`${folder}: expected a folder, found a file; choose another name`, "init");
  const other = await setUpOtherKind(folder, from, storeOptionsOf(folder, limits));
  if (other !== undefined) return other;
  const staging = mkdtempSync(join(tmpdir(), "seedquake-init-"));
  try {
    const isNew = !existsSync(join(target, "package.json"));
    const base = isNew ? undefined : readCodebase(target);
    const hasPackage = from === undefined && base !== undefined && base.uses(ourPackage.name).length > 0;
    const packed = hasPackage ? "" : await provideTarball(from ?? fileURLToPath(packageFolder), staging);
    // It lies in the project, so that the project can be installed wherever it goes.
    const tarball = `vendor/${packed}`;
    const server = base && findServer(folder, base);
    // Before any file is written.
    if (server !== undefined && needsLive(server)) await checkLiveNode(server);
    const elsewhere = base === undefined || server !== undefined || base.apps.length > 0 ? [] : serversNotHosted(folder, base);
    const isPage = base !== undefined && server === undefined && base.apps.length === 0 && isViteApp(base);
    const hasServer = server !== undefined || elsewhere.length > 0 || isPage;
    const { texts, needsPackage, added, notes } = planProject(
      folderAt(target),
      projectName(basename(target)),
      tarball,
      hasServer,
      server !== undefined && needsLive(server) ? findDatabases(server.base).map(({ service }) => service) : undefined,
    );
    const written = [...texts.keys()].filter((path) => !existsSync(join(target, path)));
    for (const [path, text] of texts) {
      mkdirSync(dirname(join(target, path)), { recursive: true });
      writeUserFile(join(target, path), text);
    }
    if (needsPackage) {
      if (!existsSync(join(target, tarball))) written.push(tarball);
      mkdirSync(join(target, "vendor"), { recursive: true });
      writeUserFile(join(target, tarball), readFileSync(join(staging, packed)));
    }
    const app = isPage ? initViteApp(target, base) : server && (await initServer(server, progress, limits));
    written.push(...(app?.files ?? []));
    const packages = Object.keys(app?.packages ?? {});
    if (packages.length > 0) {
      updateFile(join(target, "package.json"), (text) => withAdditions(text!, { devDependencies: app!.packages }));
    }
    const additions = [...added, ...packages.map((name) => `package.json: devDependencies.${name}`)];
    const lines = [
      ...written.map((path) => `wrote ${join(folder, path)}`),
      ...additions.map((what) => `added to ${join(folder, what)}`),
      ...(written.length + additions.length === 0 && !hasServer ? [`${folder}: nothing to add, the project has everything`] : []),
      ...[...notes, ...elsewhere].map((note) => `note: ${note}`),
      ...(app?.lines ?? []),
    ];
    const last = lastStepOf(app, hasServer, texts.has("scenarios/mirror.yaml"));
    const next = nextSteps(target, { isNew, installs: needsPackage || packages.length > 0, last, build: app?.build });
    // The glue of a page needs packages that are not installed yet.
    return { lines, next, search: isPage ? undefined : app && searchOf(app), hasFailed: app?.hasFailed };
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new UsageError(
        `${join(folder, "package.json")}: expected the package.json of a project, found an error: ${error.message}; correct it, or choose another folder`,
        "init",
      );
    if (!(error instanceof Error && "syscall" in error && "code" in error)) throw error;
    throw new UsageError(`${folder}: expected a folder that can be written into, found an error (${String(error.code)})`, "init");
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

/** Undefined for a Node.js project, and for a new one. */
async function setUpOtherKind(folder: string, from: string | undefined, options: StoreOptions): Promise<Result | undefined> {
  if (isGoProject(folder)) return withComposeNote(folder, await initGo(folder));
  const isForeign = existsSync(folder) && !existsSync(join(folder, "package.json"));
  const built = isForeign ? initBuiltProgram(folder) : undefined;
  if (built !== undefined) return withComposeNote(folder, forLinuxServers(built));
  const others = isForeign ? serversWithoutPackage(folder) : [];
  if (others.length > 0)
    return withComposeNote(folder, {
      lines: ["nothing was written", ...others.map((note) => `note: ${note}`)],
      next: [],
      hasFailed: true,
    });
  const composeFile = findComposeFile(folder);
  if (composeFile !== undefined && from === undefined && !hasOtherSubject(folder))
    return forLinuxServers(await initCompose([composeFile], options));
  if (isChart(folder) && from === undefined && !hasOtherSubject(folder))
    return forLinuxServers(await initKubernetes({ chart: resolve(folder) }, options));
  return undefined;
}

/** Whether the project has a Node.js server, or other scenarios. Its compose file then probably holds only their databases. */
function hasOtherSubject(folder: string): boolean {
  if (!existsSync(join(folder, "package.json"))) return false;
  const base = readCodebase(folder);
  const hasScenarios =
    existsSync(join(folder, "scenarios")) &&
    ![...Object.values(scenarioNames), httpScenarioName].some((name) => existsSync(join(folder, "scenarios", name)));
  return hasScenarios || base.apps.length > 0 || surveyProject(base) !== undefined || serversNotHosted(folder, base).length > 0;
}

/** A Go module may have a package.json for its front end or its tools, which does not make it a Node.js project. */
function isGoProject(folder: string): boolean {
  if (!existsSync(join(folder, "go.mod"))) return false;
  const base = readCodebase(folder);
  const hasNodeServer = existsSync(join(folder, "package.json")) && surveyProject(base) !== undefined;
  const hasTools = /^tool\b/m.test(readFileSync(join(folder, "go.mod"), "utf8"));
  return !hasNodeServer && (hasTools || base.files.some((file) => file.endsWith(".go")));
}

/** For a project in whose own folder no entry was found: a sentence for each sign of a server, with the way out. */
function serversNotHosted(folder: string, base: Codebase): string[] {
  const hasServer = (inner: Codebase): boolean => surveyProject(inner) !== undefined || serverFrameworks(inner).length > 0;
  const inner = base.packages.map((one) => join(folder, one)).filter((one) => hasServer(readCodebase(one)));
  const [framework] = surveyProject(base) === undefined ? serverFrameworks(base) : [];
  return [
    ...inner.map((one) => `${one} has a server; to test it: npx seedquake init ${argument(one)}`),
    ...(framework === undefined
      ? []
      : [
          `the project uses ${framework}, but no file was found that starts its server; name one that listens on a port, from the source or the build: npx seedquake init --app src/server.ts`,
        ]),
  ];
}

/** The same for a folder without a package.json. */
function serversWithoutPackage(folder: string): string[] {
  const base = readCodebase(folder);
  const manifest = base.files.find((path) => foreignManifest.test(path));
  const command = `npx seedquake init ${folder === "." ? "" : `${argument(folder)} `}--command "COMMAND {port}"`;
  return [
    ...serversNotHosted(folder, base),
    ...(manifest === undefined
      ? []
      : [
          `${manifest} belongs to a project in another language; to test its server: ${command}. For an example project, name a new folder`,
        ]),
  ];
}

const foreignManifest =
  /^(?:requirements\.txt|pyproject\.toml|manage\.py|go\.mod|Gemfile|pom\.xml|build\.gradle(?:\.kts)?|composer\.json|Cargo\.toml|CMakeLists\.txt|mix\.exs|[^/]+\.csproj)$/;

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
async function provideTarball(from: string, into: string): Promise<string> {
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
  return orElse(() => gunzipSync(bytes).includes(`"name": "${ourPackage.name}"`), false);
}

/** Packs a folder as it is: nothing is built, so that nothing else is needed. */
function pack(folder: string, into: string, wanted: string): Promise<string> {
  const name = nameOf(join(folder, "package.json"));
  if (name !== ourPackage.name)
    throw new UsageError(`${wanted}, found ${name === undefined ? "no package in it" : `the package ${name}`}`, "init");
  if (!existsSync(join(folder, "schema.json")))
    throw new UsageError(`${wanted}, found one that is not built; run \`npm run build\` there first`, "init");
  return writeTarball(folder, into);
}

function nameOf(file: string): string | undefined {
  try {
    return String((JSON.parse(readFileSync(file, "utf8")) as { readonly name?: unknown }).name);
  } catch {
    return undefined;
  }
}

const timedSearch = "npx seedquake run --time 1m   # searches for a minute; in CI, keep the fixed number of runs";

const lastSteps = {
  example: "npx seedquake run        # the correct protocol passes, and both mutants are found",
  run: "npx seedquake run        # runs your scenarios",
  live: "npx seedquake run --live # runs your scenarios on real processes",
  init: "npx seedquake init       # after what is still needed; it keeps your changes",
  time: "npx seedquake init --time 10m   # continues with more time",
};

/** Neither cmd nor an interactive zsh, the shell of macOS, knows comments. */
const withoutComment = (step: string): string => (process.platform === "linux" ? step : step.replace(/ +#.*/, ""));

function lastStepOf(app: Written | undefined, hasServer: boolean, hasExample: boolean): keyof typeof lastSteps | undefined {
  if (!hasServer || app?.isRunnable === true) return hasExample ? "example" : app?.isLive === true ? "live" : "run";
  return app && (app.needsTime === true ? "time" : "init");
}

/** `installs`: the project got a package just now. */
function nextSteps(
  target: string,
  {
    isNew,
    installs,
    last,
    build,
  }: {
    readonly isNew: boolean;
    readonly installs: boolean;
    readonly last: keyof typeof lastSteps | undefined;
    readonly build: string | undefined;
  },
): string[] {
  const way = relative(process.cwd(), target);
  const commands = last === undefined ? [] : [lastSteps[last], ...(last === "run" || last === "example" ? [timedSearch] : [])];
  const steps = [
    ...(installs ? ["npm install"] : []),
    ...(build === undefined ? [] : [build]),
    ...commands.map((command) => withoutComment(command.replace(/ +#/, (gap) => consentFlag() + gap))),
    ...(isNew ? ["npm test"] : []),
  ];
  const cd = way === "" ? [] : [`cd ${argument(way.replaceAll(sep, "/"))}`];
  return steps.length === 0 ? [] : ["next", ...[...cd, ...steps].map((step) => `  ${step}`)];
}
