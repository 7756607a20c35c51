/** The texts of the app file, the scenario and the small programs that `init` writes for a server. */

import { usesTsx } from "./live/live-config.ts";
import {
  type Config,
  environmentOf,
  hasSqlServer,
  migrationsOf,
  roleNames,
  type SimulatedService,
  workerOf,
} from "./start/config.ts";
import type { Codebase } from "./survey/codebase.ts";
import type { ProjectSurvey } from "./survey/survey.ts";
import { type Requests, workloadText } from "./workload-text.ts";

/** A server for which files can be written. */
export interface Server {
  readonly project: string;
  /** What its files are called. */
  readonly name: string;
  readonly base: Codebase;
  readonly survey: ProjectSurvey;
}

/** A string literal of JavaScript. */
export const quoted = (text: string): string => JSON.stringify(text);
const pathOf = (file: string): string => quoted(file.startsWith("/") ? file : `../${file}`);
/** An array literal of these expressions. */
export const list = (items: readonly string[]): string => `[${items.join(", ")}]`;
const listed = (field: string, items: readonly string[]): string | false => items.length > 0 && `${field}: ${list(items)}`;
const object = (fields: readonly (string | false)[]): string =>
  fields.some(Boolean) ? `{ ${fields.filter((one) => one !== false).join(", ")} }` : "";

/** The programs beside the app file, by their names. */
export function helperTexts(server: Server, config: Config): Map<string, string> {
  const { name, base } = server;
  const texts = {
    [`${name}.migrate.mjs`]: migrationsOf(base, config)?.text,
    [`${name}.tables.sql`]: migrationsOf(base, config)?.script,
    [`${name}.start.mjs`]: startText(server, config),
    [`${name}.add-on.cjs`]: config.addOns.length > 0 ? addOnStandIn : undefined,
  };
  return new Map(Object.entries(texts).flatMap(([file, text]) => (text === undefined ? [] : [[file, text]])));
}

/** The program that starts the server, unless its entry does. */
function startText({ base, survey: { launcher } }: Pick<Server, "base" | "survey">, { entry, live }: Config): string | undefined {
  if (launcher !== undefined) return launcher === "next" ? nextStart : pluginStart(entry.file);
  return live !== undefined && usesTsx(base, entry) ? tsxStart(entry.file) : undefined;
}

const tsxStart = (
  file: string,
): string => `// Starts the server from its TypeScript sources, so that it can also load files by a pattern.

import { pathToFileURL } from "node:url";
import "tsx";

await import(pathToFileURL(${quoted(file)}).href);
`;

const pluginStart = (file: string): string => `// Starts the server as \`fastify start\` does.

import Fastify from "fastify";
import * as plugin from ${pathOf(file)};

const app = Fastify(plugin.options);
await app.register(plugin.default.default ?? plugin.default);
await app.listen({ port: Number(process.env.PORT) });
`;

const nextStart = `// Serves the build in .next as Next's standalone server does. Run \`next build\` after each change of the app.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const { config } = JSON.parse(readFileSync(".next/required-server-files.json", "utf8"));
process.env.__NEXT_PRIVATE_STANDALONE_CONFIG = JSON.stringify(config);
require("next");
const { startServer } = require("next/dist/server/lib/start-server");
await startServer({ dir: process.cwd(), isDev: false, config, hostname: "0.0.0.0", port: Number(process.env.PORT), allowRetry: false });
`;

const addOnStandIn = `// Takes the place of packages with a native add-on, which cannot run in the simulation. They can be imported, and throw when they are used.

function unavailable() {
  // A request that fails for this is not reported as the app's fault.
  require("seedquake:add-on-used")();
}

module.exports = new Proxy(unavailable, {
  get: (target, name) => (name in target || typeof name === "symbol" || name === "then" || name === "__esModule" ? target[name] : module.exports),
});
`;

export const isolationText =
  "  // The programs reach only these roles, and what they write to files is discarded.\n  isolation: true,\n";

/** `fields`: what follows the roles. */
export function appText({ name, base, survey }: Server, config: Config, fields = ""): string {
  const { entry, stores, hosts, addOns, sqlIdleMs, live } = config;
  const [worker, databases] = [workerOf(config), live?.databases ?? []];
  const [{ values, example }, migrations] = [environmentOf(base, config), migrationsOf(base, config)];
  const variables = Object.entries(values).map(
    ([key, value]) => `${/^[a-z_]\w*$/i.test(key) ? key : quoted(key)}: ${quoted(value)}`,
  );
  const files = [...new Set([...(migrations?.files ?? []), ...config.files])];
  const role = (file: string, args: readonly string[], ...more: (string | false)[]): string =>
    object([
      `entry: ${file}`,
      listed("args", args.map(quoted)),
      "env",
      listed("files", files.map(pathOf)),
      listed("empty", config.empty.map(pathOf)),
      addOns.length > 0 && `replace: ${object(addOns.map((one) => `${quoted(one)}: ${quoted(`./${name}.add-on.cjs`)}`))}`,
      ...more,
    ]);
  const service = (kind: SimulatedService, ...options: (string | false)[]): string =>
    `${roleNames[kind]}: ${kind}(${object([...options, listed("hosts", hosts[kind].map(quoted))])})`;

  const own = migrations?.text === undefined ? undefined : quoted(`./${name}.migrate.mjs`);
  const [setup, args] = [migrations?.program === undefined ? own : pathOf(migrations.program), migrations?.args ?? []];
  const onDisk =
    !hasSqlServer(config) &&
    setup !== undefined &&
    (args.length === 0 ? setup : object([`entry: ${setup}`, listed("args", args.map(quoted))]));
  const server = startText({ base, survey }, config) === undefined ? pathOf(entry.file) : quoted(`./${name}.start.mjs`);
  const sql = migrations?.script === undefined ? (migrations?.sql ?? []).map(pathOf) : [quoted(`./${name}.tables.sql`)];
  const tables = [listed("sql", sql), setup !== undefined && `setup: ${role(setup, args)}`];
  const hasStub = hosts.httpStub.length > 0;
  const roles = [
    `api: ${role(server, entry.args, onDisk !== false && `setup: ${onDisk}`, config.serverHost !== undefined && listed("hosts", [quoted(config.serverHost)]))},`,
    worker !== undefined && `worker: ${role(pathOf(worker.file), worker.args)},`,
    stores.postgres && `${service("postgres", ...tables, "replicas: 1")},`,
    ...databases.map((one) => {
      const options = [one.name !== undefined && `database: ${quoted(one.name)}`, ...(one.service === "mongodb" ? [] : tables)];
      return `${one.role}: ${one.service}(${object([...options, listed("hosts", one.hosts.map(quoted))])}),`;
    }),
    stores.redis && `${live === undefined ? service("redis", 'appendfsync: "always"', "replicas: 1") : service("redis")},`,
    stores.smtp && `${service("smtp")},`,
    hasStub &&
      '// Answers every request with 200 and {}. If the app needs more, add responses: { "POST /v1/charges": { id: "ch_1" } }.',
    hasStub && `${service("httpStub")},`,
  ].filter((one) => one !== false);
  const imports = [
    "defineApp",
    hasStub && "httpStub",
    ...databases.map((one) => one.service).sort(),
    stores.postgres && "postgres",
    stores.redis && "redis",
    stores.smtp && "smtp",
  ];
  const ready =
    sqlIdleMs === undefined
      ? ""
      : `  // The server listens before its start-up SQL has finished.\n  ready: ({ sqlIdleMs }) => sqlIdleMs >= ${sqlIdleMs},\n`;
  return `import ${object(imports)} from "seedquake/app";

// The programs' whole environment${example === undefined ? "" : `, from ${example}`}. Nothing else is set, and .env is not read.
const env = {
${variables.map((line) => `  ${line},\n`).join("")}};

export default defineApp({
${live === undefined ? "" : isolationText}  roles: {
${roles.map((line) => `    ${line}\n`).join("")}  },
${ready}${fields === "" ? "" : `\n${fields}`}});
`;
}

/** The text of any app file, with these fields added to its app or replacing its own. They may refer to the original as `app`. */
export function extendedAppText(text: string, fields: string): string {
  const original = text.replace(/^export default /m, "const originalApp = ");
  return `${original}\nexport default ((app) => ({\n  ...app,\n${fields}}))(originalApp);\n`;
}

/** What a scenario's cases depend on. */
export interface Cases {
  readonly hasSql: boolean;
  /** The roles of the databases to which the server connects. */
  readonly links: readonly string[];
  /** Whether each of them has a replica. */
  readonly hasReplicas: boolean;
  /** The roles that have two nodes in the case `two-nodes`. */
  readonly doubled: readonly string[];
}

/** A kill at a random time seldom falls between two statements, and never where they are synchronous. */
const killsInWrites = "kills-in-writes: { faults: [{ kill: api, after: { sql: any, nth: 1..16 }, for: 50ms..200ms }] }";

export function scenarioText(
  name: string,
  requests: Requests | undefined,
  { hasSql, links, hasReplicas, doubled }: Cases,
): string {
  const disconnects = links.map((role) => `{ disconnect: api <-> ${role}, every: 100ms..600ms }`);
  const outages = links.map((role) => `{ terminate: ${role}, at: 300ms, for: 500ms..1500ms }`);
  const failOvers = links.map((role) => `{ fail-over: ${role}, old-primary: read-only }`);
  const cases = [
    "races: {}",
    doubled.length > 0 && `two-nodes: { nodes: ${object(doubled.map((role) => `${role}: 2`))} }`,
    "kills: { faults: [{ kill: api, every: 300ms..1s, for: 50ms..200ms }] }",
    hasSql && killsInWrites,
    links.length > 0 && `broken-connections: { faults: ${list(disconnects)} }`,
    links.length > 0 && `start-during-outage: { faults: ${list(["{ kill: api, at: 290ms, for: 50ms..700ms }", ...outages])} }`,
    links.length > 0 && hasReplicas && `fail-over: { faults: ${list(failOvers)} }`,
    "# Uncomment this to test the deployment of a branch, with its migrations: see docs/guides/upgrades.md in seedquake.",
    "# upgrade: { old: { git: origin/main }, runs: 12 }",
  ];
  return `# yaml-language-server: $schema=../node_modules/seedquake/schema.json
description: requests to ${name} that overlap or meet a fault act as if it took them one at a time
app: ./${name}.app.ts
clients: 3
${workloadText(requests)}
check: [as-if-serial, responses]
runs: 50
cases:
${cases.map((line) => (line === false ? "" : `  ${line}\n`)).join("")}`;
}
