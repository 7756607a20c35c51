/** Builds a module that exports an app as a protocol, and bundles the app's programs. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, posix, relative } from "node:path";
import { installCommandOf, mainFileOf, type PlatformApp } from "../../scenario/servers/platform.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { System } from "../../worlds/world.ts";
import type { App, AppRole, ComposeRole, ExecutableRole, GoRole, ImageRole, PageRole, ServiceRole } from "../common/define.ts";
import { forgetPathsIn, reportPaths } from "../common/inputs.ts";
import {
  containersAreNotLive,
  findNativeProblem,
  hasContainers,
  idleProgram,
  isContainer,
  isNative,
} from "../common/native-roles.ts";
import { needsOf } from "../common/needs.ts";
import { markFilesLoaded } from "../common/real-files.ts";
import type { PreparedContainers } from "../containers/common/images.ts";
import { unsupportedPlatform, unsupportedSystem } from "../executables/limits.ts";
import { readDefinition } from "../nodejs/describe.ts";
import {
  type Bundle,
  BundleError,
  bundleProgram,
  ownImportsOf,
  type ProgramBundle,
  rootOf,
  toSimulatedPath,
} from "../nodejs/modules/bundle.ts";
import { nodeUseOf } from "../nodejs/modules/node-use.ts";
import { listRoleFiles } from "../nodejs/modules/role-files.ts";
import { loadProgram } from "../nodejs/program.ts";
import type { BundledRole, Service, UpgradeSite } from "../simulated-databases/service.ts";
import { embeddedSqlite } from "../simulated-databases/sqlite/index.ts";
import { bundleRole, emptyFiles, envFilesOf, packFiles } from "./bundle-role.ts";
import { checkFields, hostsOf, maintenanceOf, untoleratedOf } from "./check-fields.ts";
import type { AppSite } from "./connect/prepare.ts";
import { devicesOf } from "./devices/describe.ts";
import { findMissing } from "./executables/availability.ts";
import { prepareGoRole } from "./go/prepare.ts";
import { defaultClientMs, type HostedApp, type HostedNative, type HostedRole } from "./hosted-app.ts";
import { reportPrograms } from "./inputs.ts";
import { findUnknownField } from "./known-fields.ts";
import { services } from "./services.ts";
import { checkEffectNames } from "./stubs/declared.ts";
import { fingerprintOfSetup } from "./upgrades/fingerprint.ts";

export interface PreparedApp {
  /** The text of a module that exports `protocol`. It imports "seedquake:app", which is host.ts. */
  readonly module: string;
  /** The files to write into the same folder as that module's bundle. */
  readonly programs: readonly Bundle<string | Buffer>[];
  readonly usedImages?: PreparedContainers["usedImages"];
}

/**
 * Whether a file defines an app. `isNamedAsApp`: a scenario has it under `app`, so it may get its definition from any other module. If it
 * exports a protocol instead, loading the scenario says which key to write.
 */
export function definesApp(path: string, isNamedAsApp: boolean): boolean {
  const text = readFileSync(path, "utf8");
  if (/\bfrom\s*["']seedquake\/app["']/.test(text)) return true;
  return isNamedAsApp && !/\bexport\s*(?:(?:const|let|var)\s+|\{[^}]*\b)protocol\b/.test(text);
}

/** `name`: what the app is called, which is its path. `live` prepares an app that has a role with `command`. Without `compiles`, it will not run. @throws BundleError */
export async function prepareApp(
  name: string,
  path: string,
  live?: (app: App) => Promise<PreparedApp>,
  upgrade?: UpgradeSite,
  compiles = true,
): Promise<PreparedApp> {
  const [root, from] = [rootOf(path), dirname(path)];
  const client = await bundleProgram(path, { root, from });
  const definition = await define(name, client);
  const unknownField = findUnknownField(definition);
  if (unknownField !== undefined) throw new BundleError(`${name}: ${unknownField}`);
  const notes: string[] = [];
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
    definition.roles as Record<string, AppRole | PageRole | GoRole | ExecutableRole | ImageRole | ComposeRole | ServiceRole>,
  );
  const prepareNative = (whose: string, fields: GoRole | ExecutableRole): Promise<HostedNative> =>
    prepareNativeRole(`${name}: ${whose}`, fields, { root, from, compiles, programs, notes });
  // Services come last, because they load what the programs will ask of them.
  const servicesLast = listed.toSorted(([, a], [, b]) => Number("service" in a) - Number("service" in b));
  for (const [role, fields] of servicesLast) {
    if ("service" in fields) {
      const service = await serviceOf(name, role, fields);
      // The disk of such a program is written to no bundle, so it may hold the .env file that it lists.
      const bundle = (own: AppRole) => bundleRole(name, path, role, own, listRoleFiles(own.files ?? [], from).secret);
      const {
        built,
        files = [],
        notes: more = [],
        hasReplica = false,
        ...declared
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
      roles.push({ name: role, service: fields.service, built, hasReplica, ...declared });
      continue;
    }
    if (isContainer(fields)) continue;
    if (isNative(fields)) {
      const prepared = await prepareNative(`the role ${role}`, fields);
      roles.push({ name: role, nodes: fields.nodes ?? 1, ...prepared, ...envFilesOf(name, role, fields, { root, from }) });
      continue;
    }
    const { hosted, bundles } = await prepareNodeRole(name, path, role, fields, upgrade);
    for (const one of bundles) programs.set(one.name, one);
    roles.push(hosted);
  }
  const order = [...listed.map(([role]) => role), ...containers.roles.map((role) => role.name)];
  const placeOf = (role: { readonly name: string }): number => order.indexOf(role.name);
  roles.sort((a, b) => placeOf(a) - placeOf(b));
  if (roles.length === 0) throw new BundleError(`${name}: expected at least one role under \`roles\`, found none`);
  const hosted: HostedApp = {
    name,
    description: definition.description ?? "",
    timeoutMs: definition.timeoutMs ?? defaultClientMs,
    ...functionsOf(definition),
    ...devicesOf(name, definition, roles),
    ...(definition.client && { nativeClient: await prepareNative("the client", { ...definition.client, cover: false }) }),
    client: client.name,
    imports: ownImportsOf(client.entry, client.modules),
    platform: containers.platform,
    roles,
    facts: Object.keys(definition.facts ?? {}),
    maintenance: maintenanceOf(name, definition),
    doesNotTolerate: untoleratedOf(name, definition),
    hosts,
    root: relative(process.cwd(), root),
  };
  const system = { notes, observations: containers.observations ?? [], unavailable: unavailable ?? containers.unavailable };
  const prepared = { hosted, system, programs: [...programs.values()], usedImages };
  return moduleOf(await withClient(prepared, connectOf(name, path, definition), { app: definition, path, root, settings }));
}

async function prepareNodeRole(
  name: string,
  path: string,
  role: string,
  fields: AppRole | PageRole,
  upgrade: UpgradeSite | undefined,
): Promise<{ hosted: HostedRole; bundles: Bundle<string | Buffer>[] }> {
  if ("page" in fields) return (await import("./prepare-page.ts")).preparePage(name, path, role, fields, upgrade?.later ?? []);
  const [root, from] = [rootOf(path), dirname(path)];
  const { program, disk, entry, first } = await bundleRole(name, path, role, fields);
  const nodeUse = nodeUseOf(program);
  const hosted = {
    name: role,
    nodes: fields.nodes ?? 1,
    ...(nodeUse && { nodeUse }),
    program: program.name,
    entry,
    files: disk.name,
    ...envFilesOf(name, role, fields, { root, from }),
    ...(first && { setup: setupOf({ program: first, disk, entry }, fields, root, upgrade !== undefined) }),
  };
  return { hosted, bundles: [...(first === undefined ? [] : [first]), program, disk] };
}

interface NativeSite {
  readonly root: string;
  readonly from: string;
  readonly compiles: boolean;
  /** The role's files and notes are added to these. */
  readonly programs: Map<string, Bundle<string | Buffer>>;
  readonly notes: string[];
}

/** `whose` begins its error messages. @throws BundleError */
async function prepareNativeRole(whose: string, fields: GoRole | ExecutableRole, site: NativeSite): Promise<HostedNative> {
  const { root, from, compiles, programs, notes } = site;
  const { files = [], empty = [] } = fields;
  const disk = packFiles(listRoleFiles(files, from).plain, root, emptyFiles([...empty, "./"], root, from), true);
  const placed = { files: disk.name, directory: posix.resolve(toSimulatedPath(from, root)) };
  programs.set(disk.name, disk);
  if ("executable" in fields) return fields.args === idleProgram.args ? { ...placed, isTester: true } : placed;
  const { hosted, executable, others = [], notes: more } = await prepareGoRole(whose, fields, from, compiles);
  for (const one of executable === undefined ? [] : [executable, ...others]) programs.set(one.name, one);
  notes.push(...more);
  return { go: hosted, ...placed };
}

function functionsOf({ operate, client, status }: App): Pick<HostedApp, "operates" | "hasStatus"> {
  return { operates: typeof operate === "function" || client !== undefined, ...(status && { hasStatus: true }) };
}

/** `isSupported`: whether this platform can simulate the app's programs. @throws BundleError */
function availabilityOf(name: string, app: App, from: string): { unavailable: System["unavailable"]; isSupported: boolean } {
  const needs = needsOf(app);
  reportPrograms(app, from);
  const missing = findMissing(name, needs, from);
  const reason = platformObstacleOf(app, needs.length > 0);
  return { unavailable: reason === undefined ? missing : { reason, isError: false }, isSupported: reason === undefined };
}

/** `--live` is no way out for containers, or on Windows. */
function platformObstacleOf(app: App, hasExecutables: boolean): string | undefined {
  if (hasContainers(app)) return unsupportedPlatform();
  const hasGo = [...Object.values(app.roles ?? {}), app.client].some((fields) => "go" in Object(fields));
  const reason = hasExecutables ? unsupportedPlatform() : hasGo ? unsupportedSystem() : undefined;
  return reason === undefined || process.platform === "win32" ? reason : `${reason}, or add --live to run on real processes`;
}

/** An app before it is written as a module. */
interface DescribedApp extends Omit<PreparedApp, "module"> {
  readonly hosted: HostedApp;
  readonly system: Pick<
    System,
    "notes" | "observations" | "unavailable" | "builtInClient" | "builtInMaintenance" | "defaultDate" | "routing"
  >;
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

/** @throws BundleError */
function moduleOf({ hosted, system, ...rest }: DescribedApp): PreparedApp {
  checkEffectNames(hosted);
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
  for (const file of [connect?.password?.file, connect?.secretsFile]) if (file !== undefined) reportPaths([file]);
  // With `install`, the scenario is optional, and must not keep the others of its folder from running.
  if (isLive && installCommandOf(keys) === undefined) throw new BundleError(`${name}: ${containersAreNotLive}`);
  const reason = isLive ? containersAreNotLive : unsupportedPlatform();
  const {
    platform,
    roles,
    notes,
    observations = [],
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
    const prepared = { hosted, system: { notes, observations, unavailable }, programs: [client], usedImages };
    return moduleOf(await withClient(prepared, connect, { app: { roles: {} }, path, root: folder, settings }));
  } finally {
    forgetPathsIn(folder);
    rmSync(folder, { recursive: true, force: true });
  }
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
