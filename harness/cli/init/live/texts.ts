/** The texts of the files that `init` writes for a server that runs on real processes. */

import { list, quoted, type Server } from "../app-text.ts";
import type { Codebase } from "../survey/codebase.ts";
import { findMigrations, type Migrations } from "../survey/migrations.ts";
import { workloadText } from "../workload-text.ts";
import { type Command, migrationCommand } from "./command.ts";
import type { Database, Variables } from "./databases.ts";

export interface LiveTexts {
  readonly app: string;
  /** The programs beside the app file, by their names. */
  readonly helpers: ReadonlyMap<string, string>;
  /** What creates the tables, for the user. */
  readonly tables: string | undefined;
}

const paths = (files: readonly string[]): string => list(files.map((file) => quoted(`../${file}`)));
const lines = (items: readonly (string | false | undefined)[], indent: number): string =>
  items.map((line) => (line ? `${" ".repeat(indent)}${line}\n` : "")).join("");

/** A string literal in which each {name} that `expressionOf` knows is replaced by that expression. */
function template(text: string, expressionOf: (name: string) => string | undefined): string {
  const parts = text.split(/(\{[\w.]+\})/).map((part, i) => {
    const expression = i % 2 === 1 ? expressionOf(part.slice(1, -1)) : undefined;
    return expression === undefined ? quoted(part).slice(1, -1).replace(/[`$]/g, "\\$&") : `\${${expression}}`;
  });
  return parts.some((part) => part.startsWith("${")) ? `\`${parts.join("")}\`` : quoted(text);
}

const keyOf = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : quoted(name));
export const isSql = ({ service }: Database): boolean => service === "postgres" || service === "mysql";

function fileText(
  databases: readonly Database[],
  head: string,
  api: readonly string[],
  optionsOf: (database: Database) => readonly (string | false | undefined)[],
  isIsolated: boolean,
): string {
  const roles = databases.map((database) => {
    const options = [database.name && `database: ${quoted(database.name)}`, ...optionsOf(database)].filter(Boolean).join(", ");
    return `${database.role}: ${database.service}(${options && `{ ${options} }`}),`;
  });
  const imports = ["defineApp", ...databases.map(({ service }) => service).sort()];
  const isolation = isIsolated
    ? "  // The programs reach only these roles, and what they write to files is discarded.\n  isolation: true,\n"
    : "";
  return `import { ${imports.join(", ")} } from "seedquake/app";\n\n${head}export default defineApp({\n${isolation}  roles: {\n${lines([...api, ...roles], 4)}  },\n});\n`;
}

/** `hosts`: given if the run is isolated, by role. */
export function commandTexts(
  base: Codebase,
  command: Command,
  databases: readonly Database[],
  { values }: Variables,
  hosts?: Readonly<Record<string, readonly string[]>>,
): LiveTexts {
  const expressionOf = (name: string): string | undefined => {
    if (name === "port") return "node.port()";
    const [role, part] = name.split(".");
    const database = databases.find((one) => one.role === role);
    const address = database && `node.address(${quoted(database.role)}, ${database.port})`;
    return address && (part === undefined ? address : part === "host" ? '"127.0.0.1"' : `${address}.split(":")[1]`);
  };
  // The program's path counts from the app file, and its arguments from `cwd`.
  const words = ([program = "", ...args]: readonly string[]): string =>
    list(
      [/^[^/].*\//.test(program) ? `../${program.replace(/^\.\//, "")}` : program, ...args].map((word) =>
        template(word, expressionOf),
      ),
    );
  const { NODE_ENV, ...others } = values;
  const env = { ...others, ...(base.kindOf("package.json") && { NODE_ENV: NODE_ENV! }), PORT: "{port}", ...command.env };
  const variables = Object.entries(env).map(([name, value]) => {
    const isHost = /^\{\w+\.host\}$/.test(value);
    return `    ${keyOf(name)}: ${isHost ? '"127.0.0.1"' : template(value, expressionOf)},`;
  });
  const tool = databases.some(isSql) ? migrationCommand(base, command) : undefined;
  const sql = tool === undefined && databases.some(isSql) ? findMigrations(base)?.sql : undefined;
  const api = [
    "api: {",
    "  ports: { http: 8000 },",
    `  command: (node) => ${words(command.words)},`,
    '  cwd: "..",',
    `  // Of your own environment it gets only PATH.${hosts ? "" : " Nothing stops its calls to outside services: point them at a stand-in here."}`,
    "  env: (node) => ({",
    ...variables,
    "  }),",
    "},",
  ];
  const optionsOf = (database: Database): (string | false | undefined)[] => {
    const own = hosts?.[database.role] ?? [];
    return [
      ...(isSql(database) ? [tool && `setup: { command: ${words(tool)} }`, sql && `sql: ${paths(sql)}`] : []),
      own.length > 0 && `hosts: ${list(own.map(quoted))}`,
    ];
  };
  const app = fileText(databases, "", api, optionsOf, hosts !== undefined);
  return { app, helpers: new Map(), tables: tool?.join(" ") ?? sql?.join(", ") };
}

const tsxStart = (
  file: string,
): string => `// Starts the server from its TypeScript sources, so that it can also load files by a pattern.

import { pathToFileURL } from "node:url";
import "tsx";

await import(pathToFileURL(${quoted(file)}).href);
`;

/** Under Node the roles have names, and \`hosts\` catches an address that is written in the code. */
export function nodeTexts(
  { name, base, survey }: Server,
  databases: readonly Database[],
  { values, example }: Variables,
  isIsolated = false,
): LiveTexts {
  const { file, args } = survey.entries[0]!;
  const usesTsx = /\.[cm]?ts$/.test(file) && base.uses("tsx").length > 0;
  const migrations: Migrations | undefined = databases.some(isSql) ? findMigrations(base) : undefined;
  const helpers = new Map<string, string>();
  if (usesTsx) helpers.set(`${name}.start.mjs`, tsxStart(file));
  if (migrations?.text !== undefined) helpers.set(`${name}.migrate.mjs`, migrations.text);
  const folders = new Set(base.code.flatMap((path) => (path.includes("/") ? [path.split("/")[0]!] : [])));
  const files = [...folders, ...(migrations?.files ?? []).filter((one) => !folders.has(one))].filter(
    (one) => base.kindOf(one) === "file" || base.isCopyable(one),
  );
  if (usesTsx && base.kindOf("tsconfig.json") === "file") files.push("tsconfig.json");
  const program = (entry: string, own: readonly string[]): string =>
    `{ ${[`entry: ${quoted(entry)}`, ...(own.length > 0 ? [`args: ${list(own.map(quoted))}`] : []), "env", "files"].join(", ")} }`;
  const setup = migrations?.text !== undefined ? `./${name}.migrate.mjs` : migrations?.program && `../${migrations.program}`;
  const addressed = (value: string): string =>
    value.replace(/\{(\w+)(?:\.(host|port))?\}/g, (all, role: string, part?: string) => {
      const port = databases.find((one) => one.role === role)?.port;
      return port === undefined ? all : part === "host" ? role : part === "port" ? String(port) : `${role}:${port}`;
    });
  // That package loads TypeScript only if it recognizes the runner, or is told to.
  const loader = usesTsx && base.uses("@fastify/autoload").length > 0 && { FASTIFY_AUTOLOAD_TYPESCRIPT: "1" };
  const variables = Object.entries({ ...values, ...loader }).map(([key, value]) => `${keyOf(key)}: ${quoted(addressed(value))},`);
  const head = `// The programs' whole environment${example === undefined ? "" : `, from ${example}`}. Nothing else is set, and .env is not read.
const env = {\n${lines(variables, 2)}};
// They run in a copy of the files that they import, and of these.
const files = ${paths(files)};\n\n`;
  const app = fileText(
    databases,
    head,
    [`api: ${program(usesTsx ? `./${name}.start.mjs` : `../${file}`, args)},`],
    (database) => [
      isSql(database) && migrations?.sql && `sql: ${paths(migrations.sql)}`,
      isSql(database) && setup && `setup: ${program(setup, migrations?.args ?? [])}`,
      `hosts: ["localhost:${database.port}"]`,
    ],
    isIsolated,
  );
  return { app, helpers, tables: migrations?.says };
}

export function liveScenarioText(name: string, openapi: string | undefined): string {
  return `description: requests to ${name} that overlap act as if it took them one at a time
app: ./${name}.app.ts
clients: 3
${workloadText({ openapi })}
check: [as-if-serial]
runs: 1
`;
}
