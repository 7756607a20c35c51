/** Gives an app the built-in client that its connection string selects: finds the servers and the drivers, and bundles the client. */

import { basename, dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { mainFileOf, type PlatformSettings, type WrittenConnect } from "../../../scenario/servers/platform.ts";
import { Secrets } from "../../../text/secrets.ts";
import { routineNames } from "../../../workloads/servers/maintenance.ts";
import type { System } from "../../../worlds/world.ts";
import { targetOf } from "../../clients/attach.ts";
import type { BuiltInClient, Target } from "../../clients/client.ts";
import { ConnectError } from "../../clients/connection-string.ts";
import { kindsOf } from "../../clients/maintenance.ts";
import type { Steps } from "../../clients/target.ts";
import type { App } from "../../common/define.ts";
import { BundleError, bundleProgram, type ProgramBundle } from "../../nodejs/modules/bundle.ts";
import type { HostedApp } from "../hosted-app.ts";
import { connectableOf, platformOf } from "../platforms.ts";
import type { NodeFiles } from "./certificates.ts";
import { type Connection, connectionOf } from "./connection.ts";
import { dateForCertificates } from "./date.ts";
import { findDrivers } from "./drivers.ts";
import { findServers, type Servers } from "./servers.ts";
import { filesOfNodes, prepareTls } from "./tls.ts";

export interface AppSite {
  readonly app: App;
  /** The app's file, and the folder that it sees as /app. */
  readonly path: string;
  readonly root: string;
  readonly settings: PlatformSettings | undefined;
}

interface ConnectRequest extends AppSite, WrittenConnect {
  readonly roles: HostedApp["roles"];
  readonly platform: HostedApp["platform"];
}

export interface PreparedClient {
  /** Undefined if a driver is missing or too old. */
  readonly bundle: ProgramBundle | undefined;
  readonly hosted: Pick<HostedApp, "roles" | "connect" | "operates">;
  readonly system: Pick<
    System,
    "builtInClient" | "builtInMaintenance" | "defaultDate" | "defaults" | "isHttpService" | "routing" | "unavailable"
  >;
  readonly notes: readonly string[];
}

const attachFile = fileURLToPath(
  new URL(`../../clients/attach.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url),
);

/** The file of an app that a scenario describes is in a temporary folder. */
function projectFoldersOf({ path, settings }: AppSite): string[] {
  return settings === undefined ? [dirname(path)] : [dirname(path), dirname(resolve(mainFileOf(settings))), process.cwd()];
}

/** The entry names its imports by aliases, so that its text is the same on every machine. */
function bundleClient(
  { path, root }: ConnectRequest,
  { modules, isHttpService = false }: BuiltInClient,
  files: readonly string[],
): Promise<ProgramBundle> {
  const aliases = modules.map((name) => `seedquake/driver/${name}`);
  const entryText = [
    'import { attachClient } from "seedquake/client";',
    ...aliases.map((alias, i) => `import * as driver${i} from ${JSON.stringify(alias)};`),
    `import app from ${JSON.stringify(`./${basename(path)}`)};`,
    `export default attachClient(app, { ${modules.map((name, i) => `${JSON.stringify(name)}: driver${i}`).join(", ")} }, ${isHttpService});`,
  ].join("\n");
  const replace = { "seedquake/client": attachFile, ...Object.fromEntries(aliases.map((alias, i) => [alias, files[i]!])) };
  return bundleProgram(path, { root, from: dirname(path), replace, entryText });
}

/** @throws BundleError in place of a ConnectError */
function atPlace<T>({ place }: ConnectRequest, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof ConnectError ? new BundleError(`${place}: connect: ${error.message}`) : error;
  }
}

/** @throws ConnectError */
function readRequest({ written, requests, app, roles, settings }: ConnectRequest): [Connection, Servers] {
  const connection = connectionOf({ written, requests }, settings, true);
  const platform = settings && connectableOf(settings);
  const defaultPort = connection.client.schemes[connection.scheme]!;
  return [connection, findServers(connection.hosts, defaultPort, { roles, declared: Object.keys(app.roles), platform })];
}

/** The operations that the built-in client performs. Undefined if it has none. @throws ConnectError */
function offeredMaintenance(
  { operate, maintenance = [] }: App,
  client: BuiltInClient,
  target: Target,
): System["builtInMaintenance"] {
  const kinds = kindsOf(client.maintenance, target);
  const routine = routineNames(kinds);
  const unknown = maintenance.find((name) => !routine.includes(name));
  if (operate === undefined && unknown !== undefined)
    throw new ConnectError(
      `the ${client.name} client has no maintenance operation "${unknown}" (it has ${routine.join(", ") || "none"}); write \`operate\`, which gets the driver's connection`,
    );
  const offered = Object.entries(kinds).filter(([name]) => operate === undefined || !maintenance.includes(name));
  return offered.length === 0 ? undefined : Object.fromEntries(offered);
}

function findFiles(request: ConnectRequest, { roles }: Servers): NodeFiles[] {
  const containers = request.platform === undefined ? new Map() : platformOf(request.platform).initialFiles();
  return filesOfNodes({ ...request, servers: roles[0]!, containers });
}

/** A round trip replaces the plain requests by the workload jobs. */
function traitsOf({ login, read }: Steps): Partial<System["builtInClient"]> {
  const logsIn = login !== undefined;
  if (read === undefined) return { logsIn };
  const defaults = { workload: { jobs: { operations: 60, within: "10s" } } };
  return { logsIn, roundTrip: read.namesValue ? "each-value" : "list", workloads: ["jobs"], defaults };
}

/** @throws BundleError */
export async function prepareClient(request: ConnectRequest): Promise<PreparedClient> {
  const [connection, servers] = atPlace(request, () => readRequest(request));
  const { client, scheme, user, password, path, options, isPasswordUser, ignoredOptions, secrets } = connection;
  const { ports, innerPorts, port = client.schemes[scheme]! } = servers;
  // The user of an HTTP service may be an API key, which no bundle may have.
  const plain = {
    scheme,
    user: client.isHttpService && password === undefined ? undefined : user,
    path,
    options,
    isPasswordUser,
    ports,
    innerPorts,
    port,
  };
  const nodes = findFiles(request, servers);
  const tls = connection.tls && atPlace(request, () => prepareTls(connection, nodes, projectFoldersOf(request)));
  const ignored = ignoredOptions.length > 0 && `these options of \`connect\` have no effect: ${ignoredOptions.join(", ")}`;
  const target = targetOf({ ...plain, user, password });
  const problem = client.findProblem?.(target);
  if (problem !== undefined) throw new BundleError(`${request.place}: connect: ${problem}`);
  const { files, problem: reason, notes: ofDrivers } = findDrivers(client, projectFoldersOf(request), connection);
  const { mask } = new Secrets(secrets);
  // What an app's own `operate` asks for and performs is not known.
  const builtInClient = {
    name: client.name,
    workloads: client.workloads,
    defaults: client.defaults(target),
    checks: client.checks?.(target) ?? {},
    unsupportedOperations: client.unsupportedOperations?.(target) ?? {},
    guarantee: client.guarantee(target),
    ...(connection.steps && traitsOf(connection.steps)),
  };
  const isWholeClient = Object.values(request.app).every((field) => typeof field !== "function");
  return {
    bundle: reason !== undefined ? undefined : await bundleClient(request, client, files),
    hosted: {
      roles: servers.roles,
      operates: true,
      connect: {
        written: request.written,
        requests: request.requests,
        settings: request.settings,
        target: plain,
        tlsId: tls?.id,
        isWholeClient,
        hasStatus: client.isHttpService !== true,
      },
    },
    system: {
      ...(request.app.operate === undefined && { builtInClient }),
      ...(client.isHttpService && { isHttpService: true, defaults: builtInClient.defaults }),
      routing: (client.discoversPrimary ?? client.isSelfRouting)?.(target) === true ? "discovered" : "named",
      defaultDate: dateForCertificates(nodes),
      builtInMaintenance: atPlace(request, () => offeredMaintenance(request.app, client, target)),
      ...(reason !== undefined && { unavailable: { reason, isError: true } }),
    },
    notes: [...servers.notes, ...ofDrivers, tls?.note || [], ignored || []].flat().map(mask),
  };
}
