/** What the simulation and live runs have in common for roles and clients that are Go packages or executables. */

import { posix } from "node:path";
import { types } from "node:util";
import type {
  App,
  CommandNode,
  CommandRole,
  ComposeRole,
  ExecutableClient,
  ExecutableRole,
  GoClient,
  GoRole,
  ImageRole,
  NativeProgram,
} from "./define.ts";

const programFields = ["args", "env", "files", "cpus", "readable", "config", "install"] as const;
const roleFields = ["persistent", "nodes", "ports", "empty", "hosts", "envFile", "expectedExits", "setup"] as const;

export const goClientFields = ["go", ...programFields] as const satisfies (keyof GoClient)[];
export const goRoleFields = [...goClientFields, ...roleFields, "cover"] as const satisfies (keyof GoRole)[];
export const executableClientFields = ["executable", ...programFields] as const satisfies (keyof ExecutableClient)[];
export const executableRoleFields = [
  ...executableClientFields,
  ...roleFields,
  "commands",
] as const satisfies (keyof ExecutableRole)[];

const containerFields = ["ports", "hosts", "cpus", "expectedExits", "persistent"] as const;
export const composeRoleFields = ["services", ...containerFields] as const satisfies (keyof ComposeRole)[];
export const imageRoleFields = [
  "image",
  "entrypoint",
  "user",
  "args",
  "env",
  "envFile",
  "config",
  "nodes",
  ...containerFields,
] as const satisfies (keyof ImageRole)[];

/** The fields of any such role or client. A Go program has no `executable`. */
export type NativeFields = Partial<ExecutableRole>;

/** In a command, stands for the executable that seedquake has built from the role's Go package. */
export const builtProgram = "";

/** The first process of a role that has only test commands. */
export const idleProgram = { executable: "sleep", args: ["infinity"] } as const;

/** The size of Linux's usual CPU set. */
const maxCpus = 1_024;

/** Whether a live run starts this role as a native program (a command, a Go package or an executable), which no guard inside the process controls. */
export const runsNatively = (role: App["roles"][string]): role is CommandRole | GoRole | ExecutableRole =>
  "command" in role || isNative(role);

export const isNative = (role: App["roles"][string]): role is GoRole | ExecutableRole => "go" in role || "executable" in role;

export const isContainer = (role: object): role is ImageRole | ComposeRole =>
  ("image" in role || "services" in role) && !["entry", "go", "executable", "command"].some((field) => field in role);

export const hasContainers = ({
  compose,
  kubernetes,
  roles = {},
}: {
  readonly compose?: unknown;
  readonly kubernetes?: unknown;
  readonly roles?: object | undefined;
}): boolean => (compose ?? kubernetes) !== undefined || Object.values(roles).some((role) => isContainer(Object(role)));

export const containersAreNotLive =
  "images, compose files and charts run only in the simulation; remove --live, and any role with `command`";

function findContainerProblem(whose: string, role: ImageRole | ComposeRole, { compose }: App): string | undefined {
  const isList = (value: unknown): boolean => Array.isArray(value) && value.every((one) => typeof one === "string");
  if ("services" in role) {
    if (compose === undefined) return `${whose} has \`services\`, and the app has no \`compose\`; add compose: "./compose.yaml"`;
    if (isList(role.services) && role.services.length > 0) return undefined;
    return `expected a list of names as \`services\` of ${whose}, found ${JSON.stringify(role.services)}; write ["db1", "db2"]`;
  }
  const { image, user = "", entrypoint = [] } = role;
  for (const [field, value] of Object.entries({ image, user }))
    if (typeof value !== "string")
      return `expected a string as \`${field}\` of ${whose}, found a value of the type ${typeof value}`;
  if (isList(entrypoint)) return undefined;
  return `expected a list of strings as \`entrypoint\` of ${whose}, found ${JSON.stringify(entrypoint)}; write ["/bin/sh", "-c"]`;
}

function findKindProblem(whose: string, program: object, app: App): string | undefined {
  if (program !== app.client && isContainer(program)) return findContainerProblem(whose, program, app);
  return "executable" in program
    ? findExecutableProblem(whose, program as ExecutableRole)
    : findGoProblem(whose, program as GoRole);
}

/** Gives each role that has only test commands a first process, which does nothing. @throws if a role cannot have `commands` */
export function withIdleTesters(app: App): App {
  const holders = Object.entries(app.roles).filter(([, role]) => "commands" in Object(role));
  const completed = holders.map(([name, role]) => {
    const { commands } = role as ExecutableRole;
    if (typeof commands !== "string" || commands === "")
      throw new Error(
        `expected a folder as \`commands\` of the role ${name}, found ${JSON.stringify(commands)}; write "./tests"`,
      );
    const other = ["go", "entry", "command", "image", "services"].find((field) => field in role);
    if (other !== undefined)
      throw new Error(
        `the role ${name} has \`commands\` and also \`${other}\`; move them to a role of their own, as in tester: { commands: ${JSON.stringify(commands)} }`,
      );
    return [name, "executable" in role ? role : { ...role, ...idleProgram }];
  });
  return holders.length === 0 ? app : { ...app, roles: { ...app.roles, ...Object.fromEntries(completed) } };
}

function findGoProblem(whose: string, program: GoRole): string | undefined {
  const { go } = Object(program) as GoRole;
  if (typeof go !== "string" || go === "" || go.startsWith("-"))
    return `expected a Go package as \`go\` of ${whose}, found ${JSON.stringify(go)}; write its folder, such as "./cmd/server", or its import path`;
  return undefined;
}

const isNameOrFunction = (value: unknown): boolean => typeof value === "function" || (typeof value === "string" && value !== "");

function findExecutableProblem(whose: string, program: ExecutableRole): string | undefined {
  const { executable } = program;
  if (!isNameOrFunction(executable))
    return `expected a name or a path as \`executable\` of ${whose}, found ${JSON.stringify(executable)}; write "redis-server" or "../target/debug/server", and the arguments under \`args\``;
  return undefined;
}

function findDiskProblem(whose: string, { config, install = "", setup = [] }: NativeFields): string | undefined {
  if (config !== undefined && typeof config !== "function")
    return `expected a function as \`config\` of ${whose}, found ${JSON.stringify(config)}; write config: (node) => ({ "server.conf": "..." })`;
  if (typeof install !== "string")
    return `expected a string as \`install\` of ${whose}, found ${JSON.stringify(install)}; write install: "cargo build"`;
  for (const command of [setup].flat()) {
    const { executable, args = [], ...unknown } = Object(command) as ExecutableRole;
    const isValid =
      (executable === undefined || isNameOrFunction(executable)) &&
      (Array.isArray(args) || typeof args === "function") &&
      Object.keys(unknown).length === 0;
    if (typeof command !== "object" || !isValid)
      return `expected commands as \`setup\` of ${whose}, found ${JSON.stringify(setup)}; write { executable: "initdb", args: ["-D", "/data/pg"] }, or a list of those`;
  }
  return undefined;
}

function findExitsProblem(roles: App["roles"]): string | undefined {
  for (const [name, role] of Object.entries(roles)) {
    const { expectedExits = [] } = Object(role) as GoRole;
    if (!Array.isArray(expectedExits) || !expectedExits.every((one) => Number.isInteger(one) || types.isRegExp(one)))
      return `expected a list of exit codes and regular expressions as \`expectedExits\` of the role ${name}, found ${String(expectedExits)}; write [3, /lease expired/]`;
  }
  return undefined;
}

/** What is wrong with the Go programs and executables of an app, or with the `expectedExits` of any role, as a sentence without its full stop; undefined if nothing is. */
export function findNativeProblem(app: App): string | undefined {
  const { client, roles } = app;
  const programs = Object.entries(roles).flatMap(([name, role]) =>
    isNative(role) || isContainer(role) ? [[`the role ${name}`, role] as const] : [],
  );
  for (const [whose, program] of client === undefined ? programs : [...programs, ["the client", client] as const]) {
    const { args, env, files, empty, readable, cpus, cover = false, ports = {} } = Object(program) as GoRole & ExecutableRole;
    const problem = findKindProblem(whose, Object(program), app) ?? findDiskProblem(whose, program);
    if (problem !== undefined) return problem;
    if (args !== undefined && typeof args !== "function" && !Array.isArray(args))
      return `expected a list or a function as \`args\` of ${whose}, found ${JSON.stringify(args)}; write ${JSON.stringify(String(args).split(" "))}`;
    if (typeof env === "string" || Array.isArray(env))
      return `expected an object or a function as \`env\` of ${whose}, found ${JSON.stringify(env)}; write { NAME: "value" }`;
    for (const [field, list = []] of Object.entries({ files, empty, readable }))
      if (!Array.isArray(list) || list.some((one) => typeof one !== "string"))
        return `expected a list of strings as \`${field}\` of ${whose}, found ${JSON.stringify(list)}; write ${JSON.stringify([list].flat().map(String))}`;
    if (cover !== false && (!Array.isArray(cover) || cover.some((one) => typeof one !== "string")))
      return `expected a list of import paths or false as \`cover\` of ${whose}, found ${JSON.stringify(cover)}; write ["example.com/library/..."]`;
    if (cpus !== undefined && !(Number.isInteger(cpus) && cpus >= 1 && cpus <= maxCpus))
      return `expected a whole number from 1 to ${maxCpus} as \`cpus\` of ${whose}, found ${JSON.stringify(cpus)}; write cpus: 4`;
    const isPort = (port: unknown): boolean => Number.isInteger(port) && (port as number) > 0 && (port as number) < 65_536;
    if (typeof ports !== "object" || ports === null || Array.isArray(ports) || !Object.values(ports).every(isPort))
      return `expected port numbers by name as \`ports\` of ${whose}, found ${JSON.stringify(ports)}; write { client: 2379, peer: 2380 }`;
  }
  const replaced = (["operate", "connect", "ready", "setup"] as const).find((field) => app[field] !== undefined);
  if (client !== undefined && replaced !== undefined)
    return `the app has \`client\` and also \`${replaced}\`; such a client performs the operations, and is ready when it responds to init, so remove one of them`;
  return findExitsProblem(roles);
}

/** The arguments of one node's process. @throws if the user's function returns no list */
export function argumentsOf({ args = [] }: Pick<NativeProgram, "args">, node: CommandNode): string[] {
  const list: unknown = typeof args === "function" ? args(node) : args;
  if (Array.isArray(list) && list.every((one) => typeof one === "string" || typeof one === "number")) return list.map(String);
  throw new Error(`expected \`args\` of ${node.id} to be a list of strings and numbers, found ${JSON.stringify(list)}`);
}

/** The executable of one node, as the app file names it. @throws if the user's function returns no name */
export function executableOf(
  { executable }: { readonly executable?: ExecutableClient["executable"] | undefined },
  node: CommandNode,
): string {
  if (executable === undefined) return builtProgram;
  const name: unknown = typeof executable === "function" ? executable(node) : executable;
  if (typeof name === "string" && name !== "") return name;
  throw new Error(`expected \`executable\` of ${node.id} to be a name or a path, found ${JSON.stringify(name)}`);
}

/** The commands of one node's setup, each as an executable and its arguments. @throws as the two functions above do */
export function setupCommandsOf({ setup = [], executable }: NativeFields, node: CommandNode): string[][] {
  return [setup]
    .flat()
    .map((command) => [executableOf({ executable: command.executable ?? executable }, node), ...argumentsOf(command, node)]);
}

/**
 * The contents of one node's configuration files, by their paths from `node.folder`. `move` translates a path of the simulated machine.
 * @throws if one is no text or lies elsewhere
 */
export function configOf({ config }: NativeProgram, node: CommandNode, move = (path: string) => path): Record<string, string> {
  const files: unknown = config === undefined ? {} : config(node);
  if (typeof files !== "object" || files === null || Array.isArray(files))
    throw new Error(`expected \`config\` of ${node.id} to return texts by their paths, found ${JSON.stringify(files)}`);
  const entries = Object.entries(files).map(([given, text]) => {
    const path = posix.relative(node.folder, posix.resolve(node.folder, move(given)));
    if (path === "" || path.split("/")[0] === "..")
      throw new Error(
        `expected a path inside node.folder in \`config\` of ${node.id}, found "${given}"; write one such as "server.conf"`,
      );
    if (typeof text !== "string")
      throw new Error(
        `expected a text for "${given}" in \`config\` of ${node.id}, found ${JSON.stringify(text)}; join its lines with "\\n"`,
      );
    return [path, text];
  });
  return Object.fromEntries(entries);
}
