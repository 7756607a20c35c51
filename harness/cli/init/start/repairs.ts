/** Changes a configuration so that it supplies what a server was seen to lack: a database, a host, a file or a variable. */

import { posix } from "node:path";
import { isLoopback, smtpPorts } from "../../../hosts/common/hosts.ts";
import type { Observation } from "../../../hosts/nodejs/diagnostics/observations.ts";
import { type Codebase, isDatabaseFile, isSecret } from "../survey/codebase.ts";
import { sqliteFile } from "../survey/environment.ts";
import { drivers, possibleStores } from "../survey/stores.ts";
import {
  availableMigrations,
  type Config,
  environmentOf,
  isSame,
  migrationsOf,
  roleNames,
  type SimulatedService,
} from "./config.ts";
import { repairLiveDatabases } from "./live-databases.ts";
import type { StartEvidence } from "./start-trial.ts";
import { hasCause } from "./start-trial.ts";
import { repairVariables, withLackingVariables } from "./variables.ts";

type Repair = (base: Codebase, config: Config, evidence: StartEvidence) => Config;
type Connection = Observation & { readonly kind: "connection" };

export function observed<Kind extends Observation["kind"]>(
  { observations }: Pick<StartEvidence, "observations">,
  kind: Kind,
): (Observation & { readonly kind: Kind })[] {
  return observations.filter((one): one is Observation & { readonly kind: Kind } => one.kind === kind);
}

const usualPorts: Readonly<Record<SimulatedService, readonly number[]>> = {
  postgres: [5432],
  redis: [6379],
  smtp: smtpPorts,
  httpStub: [80, 443],
};
/** Clients of servers that do not speak HTTP and are not simulated. */
const otherClients =
  /^(?:mysql2?|mariadb|mongodb|tedious|oracledb|cassandra-driver|amqplib|kafkajs|nats|@nats-io\/.*|mqtt|memcached|memjs|ldapjs|@grpc\/.*)$/;

/** The service that can accept a connection: by the driver that opened it, or else by its port. */
export function serviceOf({ packages, port }: Connection): SimulatedService | undefined {
  if (packages.some((name) => otherClients.test(name))) return undefined;
  const services = ["postgres", "redis", "smtp"] as const;
  return (
    services.find((service) => drivers[service].includes(packages[0] ?? "")) ??
    services.find((service) => usualPorts[service].includes(port ?? 0)) ??
    "httpStub"
  );
}

const repairStores: Repair = (base, config, evidence) => {
  const reached = new Set(observed(evidence, "connection").map(serviceOf));
  const opened = observed(evidence, "sqlite-file").map(({ path }) => path);
  const isLoaded = (store: "postgres" | "sqlite"): boolean =>
    observed(evidence, "package").some(({ name }) => drivers[store].includes(name));
  let [postgres, sqlite] = [config.stores.postgres || reached.has("postgres"), config.stores.sqlite || opened.length > 0];
  // A pool connects only for its first query.
  if (!postgres && !sqlite && (typeof evidence.outcome !== "string" || isLoaded("postgres") !== isLoaded("sqlite")))
    [postgres, sqlite] = [isLoaded("postgres"), isLoaded("sqlite") && !isLoaded("postgres")];
  const stores = {
    postgres: postgres && config.live === undefined,
    sqlite,
    redis: config.stores.redis || reached.has("redis"),
    smtp: config.stores.smtp || reached.has("smtp"),
  };
  const isAddressed = environmentOf(base, { ...config, stores }).addressed.has("sqlite");
  const file = config.sqliteFile ?? (isAddressed ? undefined : opened.find((path) => path !== sqliteFile));
  // Only the program that init writes for files of SQL needs the path.
  const needsFile = file !== undefined && availableMigrations(base, { ...config, stores })?.text?.includes(sqliteFile) === true;
  return { ...config, stores, ...(needsFile && { sqliteFile: file }) };
};

const repairHosts: Repair = (_base, config, evidence) => {
  const hosts = { ...config.hosts };
  const ownPort = typeof evidence.outcome === "string" ? undefined : evidence.outcome.port;
  for (const connection of observed(evidence, "connection")) {
    const { node, host, port, peer } = connection;
    const service = serviceOf(connection);
    if (service === undefined || !/^(?:[\w-]+(?:\.[\w-]+)*|::1?)$/.test(host)) continue;
    const [role, isLocal] = [roleNames[service], isLoopback(host)];
    const isUsual = port === undefined || usualPorts[service].includes(port);
    if (peer !== undefined && peer !== role && !(isLocal && peer === node)) continue;
    if (isLocal && (port === undefined || (service === "httpStub" && (ownPort ?? port) === port))) continue;
    const name = isLocal ? "localhost" : peer === role && /^10\.0\.0\.\d+$/.test(host) ? role : host.toLowerCase();
    if ((name === role && isUsual) || (name !== role && ["api", "worker", ...Object.values(roleNames)].includes(name))) continue;
    const entry = isUsual && !isLocal ? name : `${name}:${port}`;
    if (!Object.values(hosts).some((list) => list.includes(entry))) hosts[service] = [...hosts[service], entry];
  }
  const callsServer =
    ownPort !== undefined &&
    observed(evidence, "connection").some(
      ({ node, host, port }) => node.startsWith("worker") && isLoopback(host) && port === ownPort,
    );
  return { ...config, hosts, ...(callsServer && config.live === undefined && { serverHost: `localhost:${ownPort}` }) };
};

/** What the project has in the folders that a program has listed, and the program did not get. Tests, notes and secrets do not count. */
export function withheldEntries(base: Codebase, evidence: Pick<StartEvidence, "observations">): string[] {
  const isUnneeded = /^\.|^(?:node_modules|__tests__)$|[.-](?:test|spec|d)\.\w+$|\.(?:md|map|log|gz)$/;
  return observed(evidence, "listed-folder").flatMap(({ path, names }) => {
    const folder = /^\/app\/(?!scenarios\b|\.|.*node_modules)(.+)/.exec(path)?.[1];
    return (folder === undefined ? [] : base.entriesOf(folder))
      .filter((name) => !names.includes(name) && !isUnneeded.test(name) && !isSecret(name) && !isDatabaseFile(name))
      .map((name) => `${folder}/${name}`);
  });
}

const repairFiles: Repair = (base, config, evidence) => {
  const { outcome, printed } = evidence;
  const [files, empty] = [new Set(config.files), new Set(config.empty)];
  const databases = new Set(observed(evidence, "sqlite-file").map(({ path }) => path));
  const complaints = `${typeof outcome === "string" ? outcome : ""} ${printed}`;
  const isListed = (path: string): boolean => [...files].some((one) => `${path}/`.startsWith(`${one}/`));
  for (const { path: whole } of observed(evidence, "missing-file")) {
    const path = whole.replace(/^\/app\//, "");
    const [folder, kind] = [posix.dirname(path), path === whole ? undefined : base.kindOf(path)];
    const isNamed = complaints.includes(posix.basename(path));
    if (isListed(path) || /^(?:\.git|scenarios|reports)(?:\/|$)/.test(path)) continue;
    if (databases.has(whole)) {
      if (![".", "/data", "/tmp"].includes(folder)) empty.add(`${folder}/`);
      // A developer's database is copied only if nothing else makes the tables.
      const lacksTables = typeof outcome === "string" ? /no such table|unable to open/.test(complaints) : !outcome.createsTables;
      if (kind === "file" && lacksTables && availableMigrations(base, config) === undefined) files.add(path);
    } else if (isSecret(path)) {
      if (typeof outcome === "string" && outcome.includes(posix.basename(path))) empty.add(path);
    } else if (path.includes("node_modules")) {
      if (kind === "file" && isNamed) files.add(path);
      else if (kind === "folder" && isNamed) empty.add(`${path}/`);
      // The files beside a missing one are often the next to be read.
    } else if (kind === "file" && !isDatabaseFile(path)) files.add(base.isCopyable(folder) ? folder : path);
    else if (kind === "folder" && base.isCopyable(path)) files.add(path);
    else if (kind === "folder") empty.add(`${path}/`);
    else if (isNamed && folder !== "." && /ENOENT/.test(complaints) && !path.startsWith("/") && !empty.has(`${folder}/`))
      empty.add(`${folder}/`);
    // A file that is not in the repository, such as a certificate for production, is often read and never used.
    else if (typeof outcome === "string" && outcome.includes("ENOENT") && outcome.includes(posix.basename(path))) empty.add(path);
  }
  for (const path of withheldEntries(base, evidence))
    if (!isListed(path) && base.isCopyable(posix.dirname(path))) files.add(posix.dirname(path));
  const outermost = [...files].filter((path) => ![...files].some((other) => path.startsWith(`${other}/`)));
  return { ...config, files: outermost, empty: [...empty] };
};

/** A server that runs its migrations itself fails on tables that are there already. */
const repairTables: Repair = (base, config, evidence) => {
  const conflicts = observed(evidence, "sql-error").some(({ text }) => /\b(?:table|relation|type) \S+ already exists/.test(text));
  return conflicts &&
    typeof evidence.outcome === "string" &&
    config.tables !== "first-start" &&
    migrationsOf(base, config) !== undefined
    ? { ...config, tables: "none" }
    : config;
};

const repairAddOns: Repair = (_base, config, evidence) => {
  const { outcome } = evidence;
  const names = observed(evidence, "add-on").filter(({ name }) => typeof outcome === "string" && outcome.includes(name));
  // No app can do without its database driver.
  const replaceable = names.map(({ name }) => name).filter((name) => !/sql|^pg|oracle/.test(name));
  return { ...config, addOns: [...new Set([...config.addOns, ...replaceable])] };
};

/** Applies every repair that the evidence calls for. */
export const repair: Repair = (base, config, evidence) => {
  const withDatabases = repairLiveDatabases(base, config, evidence);
  if (!isSame(withDatabases, config)) return withDatabases;
  const withStores = repairStores(base, config, evidence);
  // Another database brings other variables and migrations, so what this trial lacked may not be lacking in the next.
  const isOtherDatabase = withStores.stores.postgres !== config.stores.postgres;
  const repairs = isOtherDatabase ? [repairHosts] : [repairHosts, repairFiles, repairTables, repairAddOns, repairVariables];
  return repairs.reduce((repaired, one) => one(base, repaired, evidence), withStores);
};

/** What to try after a failure that points to no repair, the likeliest first. `entries`: all candidates for the server's first file. */
export function alternatives(
  base: Codebase,
  config: Config,
  evidence: StartEvidence,
  entries: readonly Config["entry"][],
): Config[] {
  const { stores, tables, variables, worker } = config;
  const migrations = migrationsOf(base, config);
  const problem = String(evidence.outcome);
  const complaints = `${problem} ${evidence.printed.slice(-2_000)}`;
  const extracted: Config = { ...config, tables: "extracted" };
  const fewerTables: Config[] = [
    ...(tables === "seeded" && migrations?.seeded !== undefined ? [{ ...config, tables: "migrated" as const }] : []),
    ...(tables !== "extracted" && /\.sql:\d+/.test(problem) && migrationsOf(base, extracted) !== undefined ? [extracted] : []),
    ...(migrations === undefined ? [] : [{ ...config, tables: "none" as const }]),
  ];
  const environment = environmentOf(base, config);
  const words = new Set(complaints.split(/\W+/));
  const mode = environment.values["NODE_ENV"] === "production" ? "development" : "production";
  const rejected = environment.invented.filter((name) => words.has(name));
  const others: Config[] = [
    ...(possibleStores(base).postgres && !stores.postgres
      ? [{ ...config, stores: { ...stores, postgres: true, sqlite: false } }]
      : []),
    withLackingVariables(base, config, evidence, "credentials"),
    withLackingVariables(base, config, evidence, "all"),
    ...(worker !== undefined && /^worker\b/.test(problem) ? [{ ...config, worker: undefined }] : []),
    ...entries.slice(entries.indexOf(config.entry) + 1).map((entry) => ({ ...config, entry })),
    ...(variables["NODE_ENV"] === undefined ? [{ ...config, variables: { ...variables, NODE_ENV: [mode] } }] : []),
  ];
  return [
    ...(rejected.length > 0 ? [{ ...config, unset: [...(config.unset ?? []), ...rejected] }] : []),
    ...(isAboutTables(evidence) ? [...fewerTables, ...others] : [...others, ...fewerTables]),
  ];
}

/** The error of a statement that found no table, if there was one. */
export const missingTable = (evidence: Pick<StartEvidence, "observations">): string | undefined =>
  observed(evidence, "sql-error").find(({ text }) => /no such table|relation \S+ does not exist/.test(text))?.text;

export const isAboutTables = (evidence: StartEvidence): boolean =>
  hasCause(evidence, "setup") ||
  /, for db, |Table \S+ already exists|\.sql:\d+|\.prisma\b|duplicate key|UNIQUE/.test(String(evidence.outcome));
