/** Builds a module that exports an app as a protocol, and bundles the app's programs. */

import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, posix, relative, resolve } from "node:path";
import { installCommandOf, mainFileOf, type PlatformApp } from "../../scenario/values/platform.ts";
import { warning } from "../../text/notes.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { System } from "../../worlds/world.ts";
import type { App, AppRole, ComposeRole, ExecutableRole, GoRole, ImageRole, ServiceRole } from "../common/define.ts";
import { type HostName, readHosts } from "../common/hosts.ts";
import { forgetPathsIn, reportPaths } from "../common/inputs.ts";
import {
  composeRoleFields,
  containersAreNotLive,
  executableClientFields,
  executableRoleFields,
  findNativeProblem,
  goClientFields,
  goRoleFields,
  hasContainers,
  idleProgram,
  imageRoleFields,
  isContainer,
  isNative,
} from "../common/native-roles.ts";
import { needsOf } from "../common/needs.ts";
import { markFilesLoaded, modeOfCopy } from "../common/real-files.ts";
import type { BundledRole, Service, UpgradeSite } from "../databases/service.ts";
import { embeddedSqlite } from "../databases/sqlite/index.ts";
import { unsupportedPlatform } from "../executables/limits.ts";
import { encodeFiles, type StartFiles } from "../machine/disk/image.ts";
import { findReplacements } from "../nodejs/add-ons/replace.ts";
import { readDefinition } from "../nodejs/describe.ts";
import { setupOfRole } from "../nodejs/diagnostics/observations.ts";
import { inMacrotask } from "../nodejs/drain.ts";
import {
  type Bundle,
  BundleError,
  type BundleOptions,
  bundleProgram,
  MissingEntry,
  type ProgramBundle,
  rootOf,
  toSimulatedPath,
} from "../nodejs/modules/bundle.ts";
import { listRoleFiles } from "../nodejs/modules/role-files.ts";
import { loadProgram } from "../nodejs/program.ts";
import type { AppSite } from "./connect/prepare.ts";
import type { PreparedContainers } from "./containers/images.ts";
import { findMissing } from "./executables/availability.ts";
import { type GoBuilds, prepareGoRole } from "./go/prepare.ts";
import { defaultClientMs, type HostedApp, type HostedNative, type HostedRole } from "./hosted-app.ts";
import { reportPrograms } from "./inputs.ts";
import { services } from "./services.ts";
import { fingerprintOfSetup } from "./upgrades/fingerprint.ts";

export interface PreparedApp {
  /** The text of a module that exports `protocol`. It imports "seedquake:app", which is host.ts. */
  readonly module: string;
  /** The files to write into the same folder as that module's bundle. */
  readonly programs: readonly Bundle<string | Buffer>[];
  readonly usedImages?: PreparedContainers["usedImages"];
}

/** Whether a file defines an app. */
export function definesApp(path: string): boolean {
  return /\bfrom\s*["']seedquake\/app["']/.test(readFileSync(path, "utf8"));
}

/** `name`: what the app is called, which is its path. `live` prepares an app that has a role with `command`. Without `compiles`, it will not run. @throws BundleError */
export async function prepareApp(
  name: string,
  path: string,
  live?: (app: App) => Promise<PreparedApp>,
  upgrade?: UpgradeSite,
  compiles = true,
  goBuilds: GoBuilds = { covered: true, plain: false },
): Promise<PreparedApp> {
  const [root, from] = [rootOf(path), dirname(path)];
  const client = await bundleProgram(path, { root, from });
  const definition = await define(name, client);
  const notes = warnOfOthers(name, "the app", definition, appFields);
  checkFields(name, definition);
  const nativeProblem = findNativeProblem(definition);
  if (nativeProblem !== undefined) throw new BundleError(`${name}: ${nativeProblem}`);
  const hosts = hostsOf(name, definition);
  const hasCommand = (role: object): boolean => "command" in role || "command" in Object(Object(role).options?.setup);
  if (live !== undefined && Object.values(definition.roles).some(hasCommand)) return live(definition);
  const { unavailable, isSupported } = availabilityOf(name, definition, from);
  const programs = new Map<string, Bundle<string | Buffer>>([[client.name, client]]);
  const { settings, usedImages, ...containers } = await containersOf(name, definition, from, compiles && isSupported);
  const roles: HostedApp["roles"][number][] = containers.roles.map((role) => ({
    ...role,
    ...envFilesOf(name, role.name, Object(definition.roles[role.name]), { root, from }),
  }));
  notes.push(...containers.notes);
  const listed = Object.entries(
    definition.roles as Record<string, AppRole | GoRole | ExecutableRole | ImageRole | ComposeRole | ServiceRole>,
  );
  const prepareNative = async (whose: string, fields: GoRole | ExecutableRole): Promise<HostedNative> => {
    const { files = [], empty = [] } = fields;
    const disk = packFiles(listRoleFiles(files, from).plain, root, emptyFiles([...empty, "./"], root, from), true);
    const placed = { files: disk.name, directory: posix.resolve(toSimulatedPath(from, root)) };
    programs.set(disk.name, disk);
    if ("executable" in fields) return fields.args === idleProgram.args ? { ...placed, isTester: true } : placed;
    const {
      hosted,
      executable,
      others = [],
      notes: more,
    } = await prepareGoRole(`${name}: ${whose}`, fields, from, compiles, goBuilds);
    for (const one of executable === undefined ? [] : [executable, ...others]) programs.set(one.name, one);
    notes.push(...more);
    return { go: hosted, ...placed };
  };
  // Services come last, because they load what the programs will ask of them.
  const servicesLast = listed.toSorted(([, a], [, b]) => Number("service" in a) - Number("service" in b));
  for (const [role, fields] of servicesLast) {
    if ("service" in fields) {
      const service = await serviceOf(name, role, fields);
      notes.push(...warnOfOthers(name, `the role ${role}`, fields.options, [...service.fields, "hosts"]));
      // The disk of such a program is written to no bundle, so it may hold the .env file that it lists.
      const bundle = (own: AppRole) => bundleRole(name, path, role, own, listRoleFiles(own.files ?? [], from).secret);
      const {
        built,
        files = [],
        notes: more = [],
        hasReplica = false,
        migrations,
      } = await service.build(fields.options, {
        app: name,
        role,
        from,
        root,
        bundle,
        upgrade,
        programs: [...programs.values(), ...(upgrade?.later ?? [])].map(({ text }) => text),
      });
      for (const file of files) programs.set(file.name, file);
      notes.push(...more);
      roles.push({ name: role, service: fields.service, built, hasReplica, migrations });
      continue;
    }
    if (isContainer(fields)) {
      notes.push(...warnOfOthers(name, `the role ${role}`, fields, "image" in fields ? imageRoleFields : composeRoleFields));
      continue;
    }
    if (isNative(fields)) {
      notes.push(...warnOfOthers(name, `the role ${role}`, fields, "go" in fields ? goRoleFields : executableRoleFields));
      const prepared = await prepareNative(`the role ${role}`, fields);
      roles.push({ name: role, nodes: fields.nodes ?? 1, ...prepared, ...envFilesOf(name, role, fields, { root, from }) });
      continue;
    }
    notes.push(...warnOfOthers(name, `the role ${role}`, fields, roleFields));
    const { program, disk, entry, first } = await bundleRole(name, path, role, fields);
    for (const one of [...(first === undefined ? [] : [first]), program, disk]) programs.set(one.name, one);
    roles.push({
      name: role,
      nodes: fields.nodes ?? 1,
      program: program.name,
      entry,
      files: disk.name,
      ...envFilesOf(name, role, fields, { root, from }),
      ...(first && { setup: setupOf({ program: first, disk, entry }, fields, root, upgrade !== undefined) }),
    });
  }
  const order = [...listed.map(([role]) => role), ...containers.roles.map((role) => role.name)];
  const placeOf = (role: { readonly name: string }): number => order.indexOf(role.name);
  roles.sort((a, b) => placeOf(a) - placeOf(b));
  if (roles.length === 0) throw new BundleError(`${name}: expected at least one role under \`roles\`, found none`);
  notes.push(...warnOfClientFields(name, definition));
  const hosted: HostedApp = {
    name,
    description: definition.description ?? "",
    timeoutMs: definition.timeoutMs ?? defaultClientMs,
    ...functionsOf(definition),
    ...(definition.client && { nativeClient: await prepareNative("the client", { ...definition.client, cover: false }) }),
    client: client.name,
    platform: containers.platform,
    roles,
    facts: Object.keys(definition.facts ?? {}),
    maintenance: maintenanceOf(name, definition),
    doesNotTolerate: untoleratedOf(name, definition),
    hosts,
    root: relative(process.cwd(), root),
  };
  const system = { notes, unavailable: unavailable ?? containers.unavailable };
  const prepared = { hosted, system, programs: [...programs.values()], usedImages };
  return moduleOf(await withClient(prepared, connectOf(name, path, definition), { app: definition, path, root, settings }));
}

function functionsOf({ operate, client, status }: App): Pick<HostedApp, "operates" | "hasStatus"> {
  return { operates: typeof operate === "function" || client !== undefined, ...(status && { hasStatus: true }) };
}

/** `isSupported`: whether this platform can simulate the app's programs. @throws BundleError */
function availabilityOf(name: string, app: App, from: string): { unavailable: System["unavailable"]; isSupported: boolean } {
  const needs = needsOf(app);
  reportPrograms(app, from);
  const missing = findMissing(name, needs, from);
  const reason = needs.length === 0 && !hasContainers(app) ? undefined : unsupportedPlatform();
  return { unavailable: reason === undefined ? missing : { reason, isError: false }, isSupported: reason === undefined };
}

/** An app before it is written as a module. */
interface DescribedApp extends Omit<PreparedApp, "module"> {
  readonly hosted: HostedApp;
  readonly system: Pick<System, "notes" | "unavailable" | "builtInClient" | "builtInMaintenance" | "defaultDate" | "routing">;
}

/** Adds the built-in client that a connection string selects. @throws BundleError */
async function withClient(app: DescribedApp, connect: PlatformApp["connect"], site: AppSite): Promise<DescribedApp> {
  if (connect === undefined) return app;
  const { hosted, system, programs } = app;
  const { prepareClient } = await import("./connect/prepare.ts");
  const { bundle, ...client } = await prepareClient({ ...connect, ...site, roles: hosted.roles, platform: hosted.platform });
  return {
    ...app,
    hosted: { ...hosted, ...client.hosted, client: bundle?.name ?? hosted.client },
    system: {
      ...system,
      ...client.system,
      unavailable: system.unavailable ?? client.system.unavailable,
      notes: [...(system.notes ?? []), ...client.notes],
    },
    programs: bundle === undefined ? programs : [...programs, bundle],
  };
}

/** The connection string of an app's file, with its line. */
function connectOf(name: string, path: string, { connect }: App): PlatformApp["connect"] {
  if (typeof connect !== "string") return undefined;
  const lines = readFileSync(path, "utf8").split("\n");
  const index = lines.findIndex((line) => /\bconnect["']?\s*:/.test(line));
  return { written: connect, place: index < 0 ? name : `${name}:${index + 1}` };
}

function setupOf(
  bundled: BundledRole & { readonly program: ProgramBundle },
  { setup }: AppRole,
  root: string,
  isUpgrade: boolean,
): NonNullable<HostedRole["setup"]> {
  return {
    program: bundled.program.name,
    entry: toSimulatedPath(bundled.program.entry, root),
    argv: (typeof setup === "object" && setup.args) || [],
    fingerprint: isUpgrade ? fingerprintOfSetup(bundled, Object(setup).args) : "",
  };
}

function warnOfClientFields(name: string, { client }: App): string[] {
  if (client === undefined) return [];
  return warnOfOthers(name, "the client", client, "go" in client ? goClientFields : executableClientFields);
}

function moduleOf({ hosted, system, ...rest }: DescribedApp): PreparedApp {
  const module = `import { hostApp } from "seedquake:app";\nexport const protocol = Object.assign(hostApp(${JSON.stringify(hosted)}, import.meta.url), ${JSON.stringify(system)});\n`;
  return { module, ...rest };
}

/** Only an app with containers loads the code that reads archives. @throws BundleError */
async function containersOf(name: string, app: App, from: string, willRun: boolean): Promise<PreparedContainers> {
  if (!hasContainers(app)) return { roles: [], notes: [] };
  return (await import("./prepare-containers.ts")).prepareContainers(name, app, from, willRun);
}

/**
 * The app that the keys `compose` or `kubernetes`, `images` and `connect` of a scenario stand for. Without `connect`, its clients do nothing.
 * @throws BundleError
 */
export async function preparePlatformApp(
  { connect, ...keys }: PlatformApp,
  isLive: boolean,
  compiles: boolean,
): Promise<PreparedApp> {
  const name = mainFileOf(keys);
  if (connect?.password !== undefined) reportPaths([connect.password.file]);
  // With `install`, the scenario is optional, and must not keep the others of its folder from running.
  if (isLive && installCommandOf(keys) === undefined) throw new BundleError(`${name}: ${containersAreNotLive}`);
  const reason = isLive ? containersAreNotLive : unsupportedPlatform();
  const {
    platform,
    roles,
    notes,
    settings,
    usedImages,
    unavailable: missing,
  } = await containersOf(name, { ...keys, roles: {} }, process.cwd(), compiles && reason === undefined);
  markFilesLoaded();
  const folder = mkdtempSync(join(tmpdir(), "seedquake-app-"));
  try {
    const path = join(folder, "app.mjs");
    writeFileSync(path, "export default { roles: {} };");
    const client = await bundleProgram(path, { root: folder, from: folder });
    const empty = { description: "", operates: false, facts: [], maintenance: [], doesNotTolerate: [], hosts: [] };
    const hosted = { ...empty, name, timeoutMs: defaultClientMs, client: client.name, platform, roles, root: dirname(name) };
    const unavailable = reason === undefined ? missing : { reason, isError: false };
    const prepared = { hosted, system: { notes, unavailable }, programs: [client], usedImages };
    return moduleOf(await withClient(prepared, connect, { app: { roles: {} }, path, root: folder, settings }));
  } finally {
    forgetPathsIn(folder);
    rmSync(folder, { recursive: true, force: true });
  }
}

/** `path`: that of the app's file. @throws BundleError */
export async function bundleRole(
  name: string,
  path: string,
  role: string,
  fields: AppRole,
  envFiles: readonly string[] = [],
): Promise<BundledRole & { readonly program: ProgramBundle; readonly first: ProgramBundle | undefined }> {
  const [root, from] = [rootOf(path), dirname(path)];
  const { entry, files = [], modules = [], empty = [] } = fields;
  if (typeof entry !== "string") {
    throw new BundleError(
      `${name}: the role ${role} has no \`entry\`; write the program's entry file, such as "../src/server.ts"`,
    );
  }
  const file = entry.startsWith(".") || entry.startsWith("/") ? resolve(dirname(path), entry) : entry;
  const [ownModules, packages] = [modules.filter((one) => one.startsWith(".")), modules.filter((one) => !one.startsWith("."))];
  const sources = listRoleFiles(ownModules, from, "modules").plain.filter((one) => isModule.test(one));
  const { replace, setup } = fields;
  const swapped = findReplacements(`${name}: the role ${role}`, replace, path);
  const options = { root, from, modules: [...packages, ...sources], replace: swapped };
  const first = setup === undefined ? undefined : await bundleSetup(`${name}: ${setupOfRole(role)}`, setup, options);
  const program = await bundleProgram(file, options).catch((error: unknown) => {
    throw error instanceof MissingEntry ? new BundleError(`${name}: ${noEntry(role, entry, path, root)}`) : error;
  });
  const disk = packFiles(
    [
      program.entry,
      ...[join(root, "package.json")].filter((one) => existsSync(one)),
      ...program.shown,
      ...(first?.shown ?? []),
      ...sources,
      ...listRoleFiles(files, from).plain,
      ...envFiles.map((one) => resolve(from, one)),
    ],
    root,
    emptyFiles(empty, root, from),
  );
  return { program, disk, first, entry: toSimulatedPath(program.entry, root) };
}

function emptyFiles(paths: readonly string[], root: string, from: string): StartFiles {
  return paths.map((one) => [
    one.startsWith("/") ? one : posix.join(toSimulatedPath(resolve(from, one), root), one.endsWith("/") ? "/" : ""),
    Buffer.alloc(0),
  ]);
}

/** The scenario checks that these faults exist. `name`: that of the app. @throws BundleError */
export function untoleratedOf(name: string, { doesNotTolerate = [] }: Pick<App, "doesNotTolerate">): readonly string[] {
  if (Array.isArray(doesNotTolerate) && doesNotTolerate.every((one) => typeof one === "string")) return doesNotTolerate;
  throw new BundleError(
    `${name}: expected a list of faults as \`doesNotTolerate\`, found ${JSON.stringify(doesNotTolerate)}; write doesNotTolerate: ["power-cut"]`,
  );
}

/** `name`: that of the app. @throws BundleError */
export function maintenanceOf(name: string, { maintenance = [] }: Pick<App, "maintenance">): readonly string[] {
  if (Array.isArray(maintenance) && maintenance.every((one) => typeof one === "string" && /^[\w-]+$/.test(one)))
    return maintenance;
  throw new BundleError(
    `${name}: expected a list of one-word names as \`maintenance\`, found ${JSON.stringify(maintenance)}; write maintenance: ["compact"], and perform them in \`operate\` or the client`,
  );
}

/** @throws BundleError */
function hostsOf(name: string, { roles }: App): HostName[] {
  const listOf = (fields: App["roles"][string]) => (("service" in fields ? fields.options : fields) as Partial<AppRole>).hosts;
  try {
    return readHosts(Object.fromEntries(Object.entries(roles).map(([role, fields]) => [role, listOf(fields)])));
  } catch (error) {
    throw new BundleError(`${name}: ${(error as Error).message}`);
  }
}

/** Only their paths are kept, so that no secret is written to a bundle. One in a listed folder does not count. @throws BundleError */
function envFilesOf(
  name: string,
  role: string,
  { envFile, files = [] }: Pick<AppRole, "envFile" | "files">,
  { root, from }: { readonly root: string; readonly from: string },
): Pick<HostedRole, "envFile" | "secretFiles"> {
  const fromRoot = (path: string): string => relative(root, resolve(from, path)).replaceAll("\\", "/");
  const secretFiles = listRoleFiles(files, from).secret.map(fromRoot);
  if (envFile === undefined) return { secretFiles };
  reportPaths([resolve(from, String(envFile))], { mayBeUntracked: true });
  if (typeof envFile === "string" && statSync(resolve(from, envFile), { throwIfNoEntry: false })?.isFile() === true)
    return { secretFiles: [...new Set([...secretFiles, fromRoot(envFile)])], envFile: fromRoot(envFile) };
  throw new BundleError(
    `${name}: the \`envFile\` of the role ${role} is ${JSON.stringify(envFile)}, and there is no such file; write its path relative to this file, such as "../.env"`,
  );
}

/** @throws BundleError */
function serviceOf(name: string, role: string, { service }: ServiceRole): Promise<Service> {
  if (Object.hasOwn(services, service)) return services[service]!();
  if (service === "mysql" || service === "mongodb")
    throw new BundleError(
      `${name}: the role ${role} is ${service}(), which is not simulated; run with --live, which starts the installed server`,
    );
  throw new BundleError(
    `${name}: the role ${role} names no known service; ${didYouMean(String(service), Object.keys(services))}`,
  );
}

/** `whose` begins the message. @throws BundleError */
async function bundleSetup(whose: string, setup: unknown, options: BundleOptions): Promise<ProgramBundle> {
  const missing = new BundleError(
    `${whose} is ${JSON.stringify(setup)}, and there is no such file; write the path of a program relative to this file, such as "../migrate.ts"`,
  );
  const { entry = setup, args = [] } = Object(setup) as Partial<AppRole>;
  if (typeof entry !== "string") throw missing;
  if (!Array.isArray(args)) throw new BundleError(`${whose} has ${JSON.stringify(args)} as \`args\`; write a list of strings`);
  return bundleProgram(entry, options).catch((error: unknown) => {
    throw error instanceof MissingEntry ? missing : error;
  });
}

const appFields = [
  "description",
  "roles",
  "compose",
  "kubernetes",
  "images",
  "client",
  "ready",
  "setup",
  "connect",
  "operate",
  "maintenance",
  "status",
  "doesNotTolerate",
  "login",
  "accounts",
  "sign",
  "flows",
  "facts",
  "timeoutMs",
  "isolation",
] as const satisfies (keyof App)[];
const roleFields = [
  "entry",
  "env",
  "args",
  "nodes",
  "files",
  "empty",
  "modules",
  "replace",
  "setup",
  "hosts",
  "envFile",
] as const satisfies (keyof AppRole)[];

/** @throws BundleError */
function checkFields(
  name: string,
  { roles, facts = {}, ready, setup, status, connect, login, accounts, sign, flows = {} }: App,
): void {
  if (sign !== undefined && typeof sign !== "function")
    throw new BundleError(
      `${name}: expected a function as \`sign\` of the app, found a ${typeof sign}; write sign({ url, body }) { return { "x-signature": ... }; }`,
    );
  for (const [flow, run] of Object.entries({ ...flows, login })) {
    if (run === undefined || typeof run === "function") continue;
    throw new BundleError(
      `${name}: expected a function as "${flow}", found a ${typeof run}; write async ${flow}({ fetch, user }) { ... }`,
    );
  }
  const isNewName = (one: unknown, i: number, all: readonly unknown[]): boolean =>
    typeof one === "string" && /^(?!(?:ann|bob|cat)$)[\w-]+$/.test(one) && all.indexOf(one) === i;
  if (accounts !== undefined && !(Array.isArray(accounts) && accounts.every(isNewName)))
    throw new BundleError(
      `${name}: expected distinct one-word names other than ann, bob and cat as \`accounts\`, found ${JSON.stringify(accounts)}; write accounts: ["seller"]`,
    );
  if (accounts !== undefined && login === undefined)
    throw new BundleError(
      `${name}: expected a function \`login\` that logs the \`accounts\` in, found none; write async login({ fetch, user }) { ... }`,
    );
  for (const [field, value] of Object.entries({ ready, setup })) {
    if (value === undefined || typeof value === "function") continue;
    throw new BundleError(
      `${name}: expected a function as \`${field}\` of the app, found ${JSON.stringify(value)}; write async ${field}({ servers, signal }) { ... }`,
    );
  }
  if (status !== undefined && typeof status !== "function")
    throw new BundleError(
      `${name}: expected a function as \`status\` of the app, found ${JSON.stringify(status)}; write async status(server, { port, signal }) { ... }`,
    );
  if (connect !== undefined && typeof connect !== "function" && typeof connect !== "string")
    throw new BundleError(
      `${name}: expected a function or a connection string as \`connect\` of the app, found ${JSON.stringify(connect)}; write async connect(server, { signal }) { ... }`,
    );
  for (const [fact, pattern] of Object.entries(facts)) {
    if (pattern instanceof RegExp) continue;
    throw new BundleError(
      `${name}: expected a regular expression for the fact "${fact}", found a ${typeof pattern}; write it as in /^leader of term (?<term>\\d+)/`,
    );
  }
  for (const [role, fields] of Object.entries(roles)) {
    if ("service" in fields || "command" in fields || isNative(fields) || isContainer(fields)) continue;
    const { args, files, modules, empty } = fields as AppRole;
    for (const [field, list = []] of Object.entries({ args, files, modules, empty })) {
      if (Array.isArray(list) && list.every((one) => typeof one === "string")) continue;
      throw new BundleError(
        `${name}: expected a list of strings as \`${field}\` of the role ${role}, found ${JSON.stringify(list)}; write ${JSON.stringify([list].flat().map(String))}`,
      );
    }
  }
}

/** Warns about unknown fields, and returns the warnings for the reports. They are no error, because an app may keep its own data there. */
function warnOfOthers(name: string, whose: string, fields: object, known: readonly string[]): string[] {
  const unknown = Object.keys(fields).filter((field) => !known.includes(field));
  const texts = unknown.map((field) => `${whose} has a field \`${field}\`, which has no effect; ${didYouMean(field, known)}`);
  for (const text of texts) process.emitWarning(`${name}: ${text}`);
  return texts.map(warning);
}

/** The error message for an entry that does not exist, with a suggested fix. */
function noEntry(role: string, entry: string, path: string, root: string): string {
  // A common error is a path relative to the project's folder.
  const meant = resolve(root, entry);
  const near = relative(dirname(path), meant).replaceAll("\\", "/");
  const right = existsSync(meant)
    ? `write "${near.startsWith("../") ? near : `./${near}`}", the path relative to this file`
    : undefined;
  const hint = right ?? 'write its path relative to this file, such as "../src/server.ts", or install the package';
  return `the entry of the role ${role} is "${entry}", and there is no such file or package; ${hint}`;
}

/** Packs the initial disk contents into a separate file, because WebAssembly can make them too large for a module. */
function packFiles(paths: readonly string[], root: string, empty: StartFiles, keepsModes = false): Bundle<Buffer> {
  const modeOf = (path: string): [mode?: number] => (keepsModes ? [modeOfCopy(statSync(path))] : []);
  const copies = paths.map((path) => [toSimulatedPath(path, root), readFileSync(path), ...modeOf(path)] as const);
  const text = encodeFiles([...empty, ...copies]);
  return { name: `${createHash("sha256").update(text).digest("hex").slice(0, 16)}.files`, text };
}

const isModule = /(?<!\.d|\.test|\.spec)\.(?:[cm]?[jt]sx?|json)$/;

async function define(
  name: string,
  { name: file, text }: Bundle,
): ReturnType<typeof inMacrotask<ReturnType<typeof readDefinition>>> {
  markFilesLoaded();
  const folder = mkdtempSync(join(tmpdir(), "seedquake-app-"));
  try {
    writeFileSync(join(folder, file), text);
    return await inMacrotask(() => readDefinition(loadProgram(join(folder, file), embeddedSqlite)));
  } catch (error) {
    throw new BundleError(`${name}: ${error instanceof Error ? error.message : String(error)}`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
