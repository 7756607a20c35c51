/** Reads compose files through `docker compose config`, which needs no engine, and finds the values that must stay secret. */

import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { Secrets, type Variables } from "../../../text/secrets.ts";
import { readEnvFile } from "../../common/env-files.ts";
import { ImageError } from "../error.ts";
import { expanded, isFile, type Sources, sourcesOf } from "./includes.ts";
import { type Project, parseProject } from "./model.ts";

export interface ComposeRequest {
  /** Absolute paths. A later file overrides an earlier one. */
  readonly files: readonly string[];
  /** They override the environment, and are no secrets. */
  readonly variables?: Variables | undefined;
  readonly profiles?: readonly string[] | undefined;
  /** Only these, and those that they depend on. */
  readonly services?: readonly string[] | undefined;
  readonly ignore?: readonly string[] | undefined;
}

/** It holds secrets, so it must never be written to a file. */
export interface ComposeFile {
  readonly project: Project;
  /** The variables that the file uses. */
  readonly variables: Variables;
  /** The values from the environment, from .env and from `env_file`. */
  readonly secrets: readonly Variables[];
  /** The files that those values are from. */
  readonly secretFiles: readonly string[];
  /** The variables that it uses without a default, and that are not set. */
  readonly unset: readonly string[];
}

interface Origins extends Sources {
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const commands = [["docker", "compose"], ["docker-compose"]] as const;
const timeoutMs = 60_000;

function runConfig({ files, variables, profiles = [] }: ComposeRequest, options: readonly string[]): SpawnSyncReturns<string> {
  const args = [...files.map((file) => `--file=${file}`), ...profiles.map((one) => `--profile=${one}`), "config", ...options];
  const cwd = dirname(files[0]!);
  const env = { ...process.env, PWD: cwd, ...variables };
  for (const [program, ...first] of commands) {
    // Docker may lack the plug-in.
    if (first.length > 0 && spawnSync(program, [...first, "version"], { timeout: timeoutMs }).status !== 0) continue;
    const result = spawnSync(program, [...first, ...args], {
      cwd,
      env,
      encoding: "utf8",
      timeout: timeoutMs,
      maxBuffer: 2 ** 26,
    });
    if (Object(result.error).code !== "ENOENT") return result;
  }
  throw new ImageError(
    "reading it needs `docker compose` or `docker-compose`, version 2 or later, and neither is installed; install one, which needs no engine",
  );
}

/** The variables that a text refers to. */
function namesIn(text: string): string[] {
  return [...text.replaceAll("$$", "").matchAll(/\$\{?([A-Za-z_]\w*)/g)].map(([, name]) => name!);
}

/** The values that Compose interpolates. It expands those in .env, and only newer versions can print the result. */
function environmentOf(request: ComposeRequest): Readonly<Record<string, string | undefined>> {
  const file = join(dirname(request.files[0]!), ".env");
  const written: Record<string, string> = isFile(file) ? { ...readEnvFile(file) } : {};
  if (process.env["COMPOSE_ENV_FILES"] || Object.values(written).some((value) => /[$\\]/.test(value))) {
    for (const [, name, value] of runConfig(request, ["--environment"]).stdout.matchAll(/^(\w+)=(.*)$/gm))
      if (!written[name!]?.includes("\n")) written[name!] = value!;
  }
  return { ...written, ...process.env, ...request.variables };
}

function pick(all: Readonly<Record<string, string | null | undefined>>, isWanted: (name: string) => boolean): Variables {
  return Object.fromEntries(Object.entries(all).flatMap(([name, value]) => (value && isWanted(name) ? [[name, value]] : [])));
}

/** The `environment` of a service before interpolation, which is a list or a map. */
function writtenEnvironment(service: unknown): Readonly<Record<string, unknown>> {
  const { environment } = Object(service);
  if (!Array.isArray(environment)) return environment ?? {};
  return Object.fromEntries(environment.map((line) => String(line).split(/=(.*)/s, 2)));
}

/** The values of the variables in `used` that are from outside: those of the main file, and those of each included one. */
function outerValues({ environment, envFiles }: Origins, request: ComposeRequest, used: readonly unknown[]): Variables[] {
  const included = envFiles.map(readEnvFile).flatMap((own) => {
    const values = Object.entries(own).map(([name, value]) => [name, expanded(value, { ...own, ...environment })]);
    return [own, Object.fromEntries(values)];
  });
  const isSecret = (name: string): boolean => used.includes(name) && name !== "PWD" && request.variables?.[name] === undefined;
  return [environment, ...included].map((all) => pick(all, isSecret));
}

function findSecrets(request: ComposeRequest, project: Project, origins: Origins): Omit<ComposeFile, "project" | "unset"> {
  const { text } = origins;
  const raw = runConfig(request, ["--format=json", "--no-interpolate", "--no-env-resolution"]);
  const written = raw.status === 0 ? JSON.parse(raw.stdout) : undefined;
  const contents = [...Object.values(project.secrets), ...Object.values(project.configs)];
  const used = new Set([...namesIn(text + raw.stdout), ...contents.map(({ environment }) => environment)]);
  const variables = pick(origins.environment, (name) => used.has(name));
  const ofServices = Object.entries(project.services).map(([service, { environment }]) => {
    const own = writtenEnvironment(written?.services?.[service]);
    return pick(environment, (name) => {
      const value = environment[name]!;
      if (request.variables?.[name] === value) return false;
      // An older Compose cannot tell where a value is from.
      if (written === undefined) return !text.includes(value);
      return own[name] === undefined || own[name] === null;
    });
  });
  const secrets = [...outerValues(origins, request, [...used]), ...ofServices].filter((one) => Object.keys(one).length > 0);
  const listed = Object.values(written?.services ?? {}).flatMap((service) => Object(service).env_file ?? []);
  const envFiles = listed.map((one) => expanded(String(one.path ?? one), origins.environment));
  const granted = Object.values(project.secrets).flatMap(({ file }) => file ?? []);
  return { variables, secrets, secretFiles: [...origins.envFiles, ...envFiles, ...granted] };
}

/** Compose quotes the line of an env file that it cannot parse, and the values that it rejects. */
function describeFailure(request: ComposeRequest, { stderr, error }: SpawnSyncReturns<string>, origins: Origins): string {
  const lines = stderr.split("\n").filter((line) => line.trim() !== "" && !line.includes("level=warning"));
  const message = error?.message ?? lines.join(" ").replace(/(failed to (?:read|load) [^:]+(?:: line \d+)?).*/s, "$1");
  return new Secrets(outerValues(origins, request, namesIn(origins.text))).mask(message).slice(0, 600);
}

/** @throws ImageError with a message that follows the name of the file */
export function readCompose(request: ComposeRequest): ComposeFile {
  const missing = request.files.find((file) => !isFile(file));
  if (missing !== undefined) throw new ImageError(`there is no compose file ${missing}; correct the path`);
  const environment = environmentOf(request);
  const origins = { environment, ...sourcesOf(request.files, environment) };
  const result = runConfig(request, ["--format=json", "--", ...(request.services ?? [])]);
  if (result.status !== 0)
    throw new ImageError(`\`docker compose config\` rejects it: ${describeFailure(request, result, origins)}`);
  if (!result.stdout.startsWith("{"))
    throw new ImageError("`docker compose config` has printed no JSON; install a newer version");
  // The output is a compose file again, in which a dollar sign is doubled.
  const project = parseProject(JSON.parse(result.stdout.replaceAll("$$", "$")), request.ignore ?? []);
  const unset = [...result.stderr.matchAll(/(\w+)\\?" variable is not set/g)].map(([, name]) => name!);
  return { project, unset: [...new Set(unset)].sort(), ...findSecrets(request, project, origins) };
}
