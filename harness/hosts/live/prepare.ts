/** Builds a module that exports an app as a system of real processes, and finds the files that its programs need. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { BuildFailure, BuildOptions, Plugin } from "esbuild";
import type { Consent } from "../../worlds/consent.ts";
import { maintenanceOf, untoleratedOf, volatileRolesOf } from "../apps/check-fields.ts";
import { defaultClientMs } from "../apps/hosted-app.ts";
import type { PreparedApp } from "../apps/prepare.ts";
import { checkLiveStub } from "../apps/stubs/http-stub.ts";
import type { App } from "../common/define.ts";
import { containersAreNotLive, hasContainers } from "../common/native-roles.ts";
import { findReplacements } from "../nodejs/add-ons/replace.ts";
import { type Bundle, BundleError, ownImportsOf, rootOf } from "../nodejs/modules/bundle.ts";
import { Resolver } from "../nodejs/modules/resolve.ts";
import { listRoleFiles } from "../nodejs/modules/role-files.ts";
import { compileWithTypeScript } from "../nodejs/modules/translate.ts";
import { readMigrations } from "../simulated-databases/postgres/migrations.ts";
import { standaloneOnly } from "./databases/mongodb/commands.ts";
import { helperFile } from "./helpers.ts";
import type { LiveApp } from "./host.ts";
import { isolationOf } from "./isolation/app-sandbox.ts";
import { prepareNativePrograms } from "./native-programs.ts";
import type { Entry } from "./orders.ts";
import { type Outline, outlineText, type RoleOutline } from "./outline.ts";
import { readOutline } from "./read-outline.ts";
import { sourcePathOptions, withSourcePaths } from "./source-paths.ts";
import { isStub } from "./stubs.ts";
import { shapeOf } from "./upgrades/compare.ts";

const clientsAreNotLive =
  "a built-in client sends requests that may change data, and as a real process it could be redirected to a server that seedquake did not start; run the app in the simulation, without --live and without roles that have `command`, or write `connect` as a function";

const withRequire =
  'import { createRequire as __createRequire } from "node:module"; const require = __createRequire(import.meta.url);';

/**
 * Bundles the app's file at `path`, checks its roles, and finds the entry file of each program and each setup.
 *
 * `name` is the app's name in messages, which is its path as the scenario gives it. Pass `definition` if the app's file has been
 * evaluated already. Without `compiles`, the app will not run.
 * @throws BundleError, NoSandboxError
 */
export async function prepareLive(
  name: string,
  path: string,
  definition?: App,
  compiles = true,
  consent?: Consent,
): Promise<PreparedApp> {
  const [from, root] = [dirname(path), rootOf(path)];
  const { text, inputs } = await bundle(path, { format: "esm", define: placesOf(path) });
  const appBundle = named(text);
  const app = JSON.parse(
    definition === undefined ? await readOutline(name, path, appBundle, consent) : outlineText(definition),
  ) as Outline;
  if (app.unknownField !== undefined) throw new BundleError(`${name}: ${app.unknownField}`);
  if (typeof app.connect === "string") throw new BundleError(`${name}: ${clientsAreNotLive}`);
  if (hasContainers(app)) throw new BundleError(`${name}: ${containersAreNotLive}`);
  const roles = Object.entries(app.roles ?? {});
  if (roles.length === 0)
    throw new BundleError(`${name}: expected \`export default defineApp({ roles })\` with at least one role`);
  const programs = new Map([[appBundle.name, appBundle]]);
  const entries: Record<string, Entry> = {};
  const notes: string[] = [];
  for (const [role, fields] of roles) {
    const errorPrefix = `${name}: the role ${role}`;
    checkRole(errorPrefix, fields);
    if (fields.service === "httpStub") checkLiveStub(Object(fields.options), name, role);
    if (isStub(fields.service)) entries[role] = { main: helperFile("stub"), files: [] };
    if (fields.service === "postgres") notes.push(...readMigrations(fields.options?.sql ?? [], { app: name, role, from }).notes);
    if (fields.executable !== undefined) continue;
    const setup = fields.options?.setup ?? fields.setup;
    const setupProgram = typeof setup === "string" ? { ...fields, entry: setup } : (setup as RoleOutline | undefined);
    if (
      setupProgram?.command !== undefined &&
      (fields.service === undefined || !Array.isArray(setupProgram.command) || setupProgram.command.length === 0)
    )
      throw new BundleError(
        `${errorPrefix}: expected a list of strings as \`command\` in the setup of a database, found ${JSON.stringify(setupProgram.command)}; write it as in postgres({ setup: { command: ["alembic", "upgrade", "head"] } })`,
      );
    for (const [key, program] of [[role, fields] as const, [`${role} setup`, setupProgram] as const]) {
      if (program?.entry === undefined) continue;
      const { entry, translated } = await findEntry(errorPrefix, program, path, root);
      entries[key] = { ...entry, empty: emptyPathsOf(program, from, root) };
      if (translated !== undefined) programs.set(translated.name, translated);
    }
  }
  const isolation = isolationOf(name, app, path);
  const { built, unavailable, ...nativePrograms } = await prepareNativePrograms(name, path, app, compiles);
  const envFiles = [...roles.map(([, fields]) => fields), app.client ?? {}]
    .flatMap((fields) => envFilesOf(fields, from))
    .map((file) => relative(process.cwd(), file));
  const scripts = roles
    .flatMap(([, { options }]) => options?.sql ?? [])
    .map((one) => relative(process.cwd(), resolve(from, one)));
  const live: LiveApp = {
    name,
    description: app.description ?? "",
    timeoutMs: app.timeoutMs ?? defaultClientMs,
    roles: roles.map(([role, { nodes = 1, service }]) => ({ name: role, min: 1, default: nodes, ...(service && { max: 1 }) })),
    shapes: Object.fromEntries(roles.map(([role, fields]) => [role, shapeOf(fields)])),
    operates: app.operate === true || app.client !== undefined,
    services: databasesOf(roles),
    volatileRoles: volatileRolesOf(name, app.roles ?? {}),
    facts: app.facts ?? {},
    maintenance: maintenanceOf(name, app),
    doesNotTolerate: untoleratedOf(name, app),
    bundle: appBundle.name,
    // From the working directory, so that the code is the same on every machine.
    from: relative(process.cwd(), from),
    root: relative(process.cwd(), root),
    entries,
    ...nativePrograms,
    isolation,
    envFiles,
    imports: ownImportsOf(resolve(path), inputs),
    needed: [...nativePrograms.needed, ...envFiles, ...scripts],
  };
  const module = `import { hostLive } from "seedquake:live";\nexport const protocol = Object.assign(hostLive(${JSON.stringify(live)}, import.meta.url), ${JSON.stringify({ notes, unavailable })});\n`;
  return { module, programs: [...programs.values(), ...built] };
}

function checkRole(whose: string, { entry, command, go, executable, ports, service, options, ...rest }: RoleOutline): void {
  if ("page" in rest)
    throw new BundleError(`${whose} is a page, which runs only in the simulation; run it without --live and without \`command\``);
  if (service === "mongodb" && (options?.replicas || "replicaSet" in Object(options)))
    throw new BundleError(`${whose} asks for a replica set, but ${standaloneOnly}`);
  if (service !== undefined && options?.replicas)
    throw new BundleError(`${whose} has a replica, which is available only in the simulation; remove it, or run without --live`);
  if (service === undefined && (go ?? executable) === undefined && (entry === undefined) === (command === undefined))
    throw new BundleError(
      `${whose} has ${entry === undefined ? "neither `entry` nor" : "both `entry` and"} \`command\`; write one`,
    );
  if (command !== undefined && command !== true && !Array.isArray(command))
    throw new BundleError(
      `${whose}: expected a list of strings as \`command\`, or a function that returns one, found ${JSON.stringify(command)}; write it as in (node) => ["etcd", "--name", node.id]`,
    );
  const isPort = (port: unknown): boolean => Number.isInteger(port) && (port as number) > 0 && (port as number) < 65_536;
  if (ports !== undefined && (typeof ports !== "object" || Array.isArray(ports) || !Object.values(ports ?? {}).every(isPort)))
    throw new BundleError(
      `${whose}: expected names with a port for each as \`ports\`, found ${JSON.stringify(ports)}; write it as in { client: 2379 }`,
    );
}

function named(text: string): Bundle {
  return { name: `${createHash("sha256").update(text).digest("hex").slice(0, 16)}.mjs`, text };
}

/** JavaScript runs as it is. TypeScript, and a program with `replace`, is bundled into one file beside its entry. */
export async function findEntry(
  whose: string,
  { entry, files = [], modules = [], replace }: RoleOutline,
  path: string,
  root: string,
): Promise<{ readonly entry: Entry; readonly translated?: Bundle }> {
  const from = dirname(path);
  const { plain, secret } = listRoleFiles(files, from);
  const ownModules = modules.filter((one) => one.startsWith("."));
  const listed = [...plain, ...secret, ...listRoleFiles(ownModules, from, "modules").plain];
  const isOwn = /^[./]/.test(entry!);
  const main = resolveEntry(whose, entry!, path);
  const swapped = findReplacements(whose, replace, path);
  const manifest = join(rootOf(main), "package.json");
  const isModule = /\.m[jt]s$/.test(main) || (!/\.c[jt]s$/.test(main) && /"type"\s*:\s*"module"/.test(textOf(manifest)));
  // With the source map, `init` shows the user's own lines in the stack of a failed start.
  const map = { sourcemap: "inline", sourcesContent: false, outfile: `${main}.js` } as const;
  const { text, inputs } = isOwn
    ? await bundle(main, { format: isModule ? "esm" : "cjs", ...map, ...sourcePathOptions(isModule) }, swapped)
    : { text: "", inputs: [] };
  const all = [...new Set([...listed, ...inputs, join(root, "package.json"), ...(isOwn ? [manifest] : [])])].filter(existsSync);
  const near = all.map((file) => relative(root, file));
  const needsBundle = near.some((file) => /\.(?:[cm]?ts|[jt]sx)$/.test(file) || file.startsWith("..")) || replace !== undefined;
  const inside = near.filter((file) => !file.startsWith(".."));
  if (!isOwn) return { entry: { main, files: inside } };
  if (!needsBundle) return { entry: { main: relative(root, main), files: inside } };
  const translated = named(withSourcePaths(text, main, inputs));
  const beside = `${relative(root, main).replace(/^(?:\.\.\/)+/, "")}.${isModule ? "mjs" : "cjs"}`;
  return { entry: { main: beside, files: inside, translated: translated.name }, translated };
}

/** From the project's folder. Paths outside it, and those in its packages, would lead out of the copy and are left out. */
function emptyPathsOf({ empty = [] }: RoleOutline, from: string, root: string): string[] {
  return empty
    .map((path) => relative(root, resolve(from, path)) + (path.endsWith("/") ? "/" : ""))
    .filter((path) => !/^$|^\.\.|(?:^|\/)node_modules(?:\/|$)/.test(path));
}

function resolveEntry(whose: string, entry: string, path: string): string {
  try {
    return createRequire(path).resolve(entry);
  } catch {
    const hidden = new Resolver().findEntry(entry, path, "import");
    if (hidden !== undefined) return hidden;
    throw new BundleError(
      `${whose} starts "${entry}", and there is no such file or package; write its path relative to this file, such as "../src/server.ts"`,
    );
  }
}

const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");

/** The env files that the programs of a role get, including its setup. */
function envFilesOf(
  { envFile, files = [], options, setup = options?.setup as RoleOutline["setup"] }: RoleOutline,
  from: string,
): string[] {
  const named = listRoleFiles(envFile === undefined ? [] : [envFile], from, "envFile");
  const ofSetup = typeof setup === "object" ? envFilesOf(setup, from) : [];
  return [...named.plain, ...named.secret, ...listRoleFiles(files, from).secret, ...ofSetup];
}

/** The project's own files in one. Packages stay where they are, so their native add-ons work. */
async function bundle(
  path: string,
  options: BuildOptions,
  swapped: Readonly<Record<string, string>> = {},
): Promise<{ readonly text: string; readonly inputs: readonly string[] }> {
  const { build } = await import("esbuild");
  try {
    const { outputFiles, metafile } = await build({
      ...options,
      entryPoints: [path],
      bundle: true,
      write: false,
      metafile: true,
      platform: "node",
      target: "node26",
      conditions: [],
      // Node runs every import, whatever `sideEffects` in a package.json says.
      ignoreAnnotations: true,
      absWorkingDir: process.cwd(),
      logLevel: "silent",
      banner: { js: options.format === "esm" ? withRequire : "" },
      plugins: [leavePackages(swapped, options.format === "esm")],
    });
    return { text: outputFiles![0]!.text, inputs: Object.keys(metafile!.inputs).map((file) => resolve(file)) };
  } catch (error) {
    const [first] = (error as Partial<BuildFailure>).errors ?? [];
    if (first === undefined) throw error;
    const place = first.location === null ? path : `${first.location.file}:${first.location.line}`;
    throw new BundleError(`${place}: this cannot be bundled: ${first.text}`);
  }
}

function leavePackages(swapped: Readonly<Record<string, string>>, isModule: boolean): Plugin {
  const ending = import.meta.url.endsWith(".ts") ? "ts" : "js";
  return {
    name: "leave-packages",
    setup(build) {
      build.onLoad({ filter: /\.[cm]?ts$/ }, ({ path }) => {
        const contents = compileWithTypeScript(readFileSync(path, "utf8"), path, isModule);
        return contents === undefined ? undefined : { contents, loader: "js" };
      });
      build.onResolve({ filter: /./ }, async ({ path, importer, kind, resolveDir, pluginData }) => {
        if (pluginData === true || kind === "entry-point") return undefined;
        if (path === "seedquake/app") return { path: fileURLToPath(new URL(`../common/define.${ending}`, import.meta.url)) };
        const found = await build.resolve(path, { importer, kind, resolveDir, pluginData: true });
        const other = [path, found.path].map((key) => (Object.hasOwn(swapped, key) ? swapped[key] : undefined)).find(Boolean);
        if (other !== undefined && other !== importer) return { path: other };
        // Node says so when the program comes to it, as the import may be optional.
        if (found.errors.length > 0 || found.external) return { path, external: true };
        // esbuild applies a tsconfig.json only to the files that it has resolved itself.
        if (!found.path.includes("/node_modules/")) return undefined;
        const isImport = kind === "dynamic-import" || (isModule && kind === "import-statement");
        return { path: isImport ? pathToFileURL(found.path).href : found.path, external: true };
      });
    },
  };
}

/** The definitions that keep the place of the app's file in its bundle. */
function placesOf(path: string): Record<string, string> {
  const places = { "import.meta.url": pathToFileURL(path).href, "import.meta.dirname": dirname(path), __dirname: dirname(path) };
  return Object.fromEntries(Object.entries(places).map(([key, value]) => [key, JSON.stringify(value)]));
}

/** The name of the service of each role that is one, without stubs. */
function databasesOf(roles: readonly (readonly [string, RoleOutline])[]): LiveApp["services"] {
  return Object.fromEntries(
    roles.flatMap(([role, { service }]) => (service === undefined || isStub(service) ? [] : [[role, service]])),
  );
}
