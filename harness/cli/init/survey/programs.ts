/** Finds the programs of a project by its scripts: the server, workers, and what migrates. */

import { type Codebase, fileAt, importsOf, isCode, parseObject, reachedFrom } from "./codebase.ts";
import { deployedServices } from "./deployments.ts";

export interface Program {
  readonly file: string;
  readonly args: readonly string[];
}

const runners =
  /^(?:node|nodemon|tsx|ts-node(?:-dev|-esm)?|tsnd|babel-node|bun|vite-node|pm2(?:-runtime)?|forever|node-dev|esno)$/;
/** Options of those whose value is the next word. */
const takesValue = /^(?:-r|--require|--import|--loader|--env-file|-w|--watch-path|-e|--ext|--ignore|-P|--project|--tsconfig)$/;
const builtFolder = /^(?:\.\/)?(?:dist|build|out|lib)\//;
const listens = /\.listen\(|\bserve\(|\bcreateServer\(|\.httpServer\(|\bHapi\.server\(/;

/** The files that the command of a script hands to Node or one of its wrappers, each with its arguments. */
export function programsOf(base: Codebase, command: string, depth = 0): Program[] {
  return command.split(/&&|\|\||[;|&]/).flatMap((part): Program[] => {
    const words = part.replace(/["']/g, "").trim().split(/\s+/);
    const manager = words.findIndex((word) => /^(?:npm|pnpm|yarn)$/.test(word));
    const script =
      manager < 0 ? undefined : base.manifest.scripts?.[words[manager + (words[manager + 1] === "run" ? 2 : 1)] ?? ""];
    if (typeof script === "string") return depth < 4 ? programsOf(base, script, depth + 1) : [];
    const runner = words.findLastIndex((word) => runners.test(word));
    const rest = runner < 0 ? [] : words.slice(runner + 1);
    for (const [i, word] of rest.entries()) {
      const isWatched = rest[i - 1] === "--watch" && words.includes("nodemon") && !isCode(word);
      if (word.startsWith("-") || takesValue.test(rest[i - 1] ?? "") || isWatched || word.includes("node_modules")) continue;
      const files = sourcesOf(base, word === "." ? (base.manifest.main ?? ".") : word);
      if (files.length > 0) return files.map((file) => ({ file, args: rest.slice(i + 1) }));
    }
    return [];
  });
}

/** The files that a path may mean. The source comes before what a build has made of it, as stories name its lines. */
function sourcesOf(base: Codebase, path: string): string[] {
  const inner = path.replace(builtFolder, "");
  const sources = inner === path ? [] : [fileAt(base, `src/${inner}`), fileAt(base, inner)];
  const isBuilt = !/^(?:\.\/)?lib\//.test(path) || sources[0] !== undefined;
  const found = [...(isBuilt ? sources : []), fileAt(base, path)].filter((one) => one !== undefined);
  return [...new Set(found.filter((file) => isCode(file) || !/\.\w+$/.test(file)).flatMap((file) => behindHook(base, file)))];
}

/** A file that only registers a compiler stands for the file that it loads next. */
function behindHook(base: Codebase, file: string): string[] {
  const isHook = /\b(?:ts-node|@babel|babel|tsx|esbuild)[/-](?:register|esm|cjs)\b/.test(base.text(file));
  return isHook && !listens.test(base.text(file)) ? importsOf(base, file).slice(-1) : [file];
}

const serverScripts = ["start", "start:prod", "serve", "server", "dev", "start:dev", "start:server", "dev:server", "develop"];
const usualFiles = ["src", ".", "server", "app", "api", "bin"].flatMap((folder) =>
  ["main", "server", "index", "app", "www"].map((name) => `${folder}/${name}`),
);

/** The frameworks for HTTP servers among the project's dependencies. */
export function serverFrameworks(base: Codebase): string[] {
  const known =
    /^(?:express|fastify|koa|hono|elysia|restify|polka|sails|egg|h3|next|nuxt|nitropack|graphql-yoga|apollo-server.*|serverless-http|parse-server|@(?:nestjs\/core|hapi\/hapi|adonisjs\/core|feathersjs\/feathers|apollo\/server|trpc\/server|loopback\/rest|strapi\/strapi|sveltejs\/kit|remix-run\/node|keystone-6\/core|medusajs\/medusa|vendure\/core))$/;
  return Object.keys(base.manifest.dependencies ?? {}).filter((name) => known.test(name));
}

/** The files that may start the project's server, the likeliest first. Empty if the project has no server. */
export function findEntries(base: Codebase): Program[] {
  const { scripts = {}, main } = base.manifest;
  const commands = [...serverScripts.map((name) => scripts[name]), procfile(base).get("web")];
  const named = commands.flatMap((command) => (typeof command === "string" ? programsOf(base, command) : []));
  const nest = parseObject(base.text("nest-cli.json"));
  const usual = [
    ...(base.uses("@nestjs/core").length > 0 ? [`${nest["sourceRoot"] ?? "src"}/${nest["entryFile"] ?? "main"}`] : []),
    ...(typeof main === "string" ? [main] : []),
    ...usualFiles,
  ].flatMap((path) => sourcesOf(base, path));
  const serves = ({ file }: Program): boolean => reachedFrom(base, [file]).some((one) => listens.test(base.text(one)));
  const sure = named.filter(serves);
  const guessed = usual.map((file) => ({ file, args: [] })).filter(serves);
  // A framework may listen without any call in the project's code. The trial shows whether it does.
  const unsure = serverFrameworks(base).length > 0 ? named : [];
  const all = [sure, guessed.slice(0, 1), unsure].find((list) => list.length > 0) ?? [];
  return all.filter(({ file }, i) => all.findIndex((other) => other.file === file) === i);
}

/** The file that `fastify start` loads as a plugin, if the project is started that way. */
export function findFastifyPlugin(base: Codebase): string | undefined {
  const command = Object.values(base.manifest.scripts ?? {}).find((one) => /\bfastify start\b/.test(one));
  const words = command?.slice(command.indexOf("fastify start")).split(/\s+/) ?? [];
  return words.filter(isCode).flatMap((word) => sourcesOf(base, word))[0];
}

/** A second process that works off a queue. */
export function findWorker(base: Codebase): Program | undefined {
  const commands = [...Object.entries(base.manifest.scripts ?? {}), ...procfile(base)];
  const named = commands
    .filter(([name]) => /^(?:(?:start|dev):)?(?:workers?|consumer)(?::(?:start|dev|prod))?$/.test(name))
    .flatMap(([, command]) => programsOf(base, String(command)));
  // A program that is replicated and serves nothing is a worker, whatever its name.
  const deployed = deployedServices(base)
    .flatMap(({ command, isReplicated }) => (isReplicated ? programsOf(base, command).slice(-1) : []))
    .filter(({ file }) => !reachedFrom(base, [file]).some((one) => listens.test(base.text(one))));
  return named[0] ?? deployed[0];
}

function procfile(base: Codebase): Map<string, string> {
  return new Map([...base.text("Procfile").matchAll(/^([\w-]+):\s*(.+)$/gm)].map(([, name, command]) => [name!, command!]));
}
