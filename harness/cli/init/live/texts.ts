/** The texts of the files that `init` writes for a server that runs on real processes. */

import { isolationText, list, quoted } from "../app-text.ts";
import type { Codebase } from "../survey/codebase.ts";
import { findMigrations } from "../survey/migrations.ts";
import { type Requests, workloadText } from "../workload-text.ts";
import { type Command, migrationCommand } from "./command.ts";
import type { Database, Variables } from "./databases.ts";

export interface LiveTexts {
  readonly app: string;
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

const secretFunction = `
/** Credentials stay out of this file. */
function secret(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(\`set \${name} in the environment\`);
  return value;
}
`;

const keyOf = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : quoted(name));
export const isSql = ({ service }: Database): boolean => service === "postgres" || service === "mysql";

function fileText(
  databases: readonly Database[],
  api: readonly string[],
  optionsOf: (database: Database) => readonly (string | false | undefined)[],
): string {
  const roles = databases.map((database) => {
    const options = [database.name && `database: ${quoted(database.name)}`, ...optionsOf(database)].filter(Boolean).join(", ");
    return `${database.role}: ${database.service}(${options && `{ ${options} }`}),`;
  });
  const imports = ["defineApp", ...databases.map(({ service }) => service).sort()];
  return `import { ${imports.join(", ")} } from "seedquake/app";\n\nexport default defineApp({\n${isolationText}  roles: {\n${lines([...api, ...roles], 4)}  },\n});\n`;
}

/** `hosts`: by role, the names that lead to it in the sandbox. */
export function commandTexts(
  base: Codebase,
  command: Command,
  databases: readonly Database[],
  { values }: Variables,
  hosts: Readonly<Record<string, readonly string[]>>,
): LiveTexts {
  const expressionOf = (name: string): string | undefined => {
    if (name === "port") return "node.port()";
    const [role, part] = name.split(".");
    if (role === "secret" && Object.hasOwn(command.secrets, part ?? "")) return `secret(${quoted(part!)})`;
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
    "  // Of your own environment it gets only PATH.",
    "  env: (node) => ({",
    ...variables,
    "  }),",
    "},",
  ];
  const optionsOf = (database: Database): (string | false | undefined)[] => {
    const own = hosts[database.role] ?? [];
    return [
      ...(isSql(database) ? [tool && `setup: { command: ${words(tool)} }`, sql && `sql: ${paths(sql)}`] : []),
      own.length > 0 && `hosts: ${list(own.map(quoted))}`,
    ];
  };
  const app = fileText(databases, api, optionsOf) + (Object.keys(command.secrets).length > 0 ? secretFunction : "");
  return { app, tables: tool?.join(" ") ?? sql?.join(", ") };
}

export function liveScenarioText(name: string, requests: Requests | undefined): string {
  return `description: requests to ${name} that overlap act as if it took them one at a time
app: ./${name}.app.ts
clients: 3
${workloadText(requests)}
check: [as-if-serial]
runs: 1
`;
}
