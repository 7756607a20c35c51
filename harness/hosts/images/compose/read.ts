/** Reads compose files through `docker compose config`, which needs no engine, and finds the values that must stay secret. */

import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { Secrets, type Variables } from "../../../text/secrets.ts";
import { readEnvFile } from "../../common/env-files.ts";
import { ImageError } from "../error.ts";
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
  /** The variables that it uses without a default, and that are not set. */
  readonly unset: readonly string[];
}

const commands = [["docker", "compose"], ["docker-compose"]] as const;
const timeoutMs = 60_000;
const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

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

function findSecrets(request: ComposeRequest, project: Project, text: string): Pick<ComposeFile, "variables" | "secrets"> {
  const raw = runConfig(request, ["--format=json", "--no-interpolate", "--no-env-resolution"]);
  const written = raw.status === 0 ? JSON.parse(raw.stdout) : undefined;
  const contents = [...Object.values(project.secrets), ...Object.values(project.configs)];
  const used = new Set([...namesIn(text + raw.stdout), ...contents.map(({ environment }) => environment)]);
  const variables = pick(environmentOf(request), (name) => used.has(name));
  const ofServices = Object.entries(project.services).map(([service, { environment }]) => {
    const own = writtenEnvironment(written?.services?.[service]);
    return pick(environment, (name) => {
      const value = environment[name]!;
      if (request.variables?.[name] === value) return false;
      // An older Compose cannot tell where a value is from.
      if (written === undefined) return !text.includes(value);
      if (own[name] === undefined || own[name] === null) return true;
      // An included file has variables of its own.
      const template = String(own[name]);
      return !template.includes(value) && namesIn(template).some((one) => !(one in variables) && !text.includes(one));
    });
  });
  const outer = pick(variables, (name) => name !== "PWD" && request.variables?.[name] === undefined);
  return { variables, secrets: [outer, ...ofServices].filter((one) => Object.keys(one).length > 0) };
}

/** Compose quotes the line of an env file that it cannot parse, and the values that it rejects. */
function describeFailure(request: ComposeRequest, { stderr, error }: SpawnSyncReturns<string>, text: string): string {
  const lines = stderr.split("\n").filter((line) => line.trim() !== "" && !line.includes("level=warning"));
  const message = error?.message ?? lines.join(" ").replace(/(failed to (?:read|load) [^:]+(?:: line \d+)?).*/s, "$1");
  const used = namesIn(text);
  return new Secrets([pick(environmentOf(request), (name) => used.includes(name) && name !== "PWD")]).mask(message).slice(0, 600);
}

/** @throws ImageError with a message that follows the name of the file */
export function readCompose(request: ComposeRequest): ComposeFile {
  const missing = request.files.find((file) => !isFile(file));
  if (missing !== undefined) throw new ImageError(`there is no compose file ${missing}; correct the path`);
  const text = request.files.map((file) => readFileSync(file, "utf8")).join("\n");
  const result = runConfig(request, ["--format=json", "--", ...(request.services ?? [])]);
  if (result.status !== 0)
    throw new ImageError(`\`docker compose config\` rejects it: ${describeFailure(request, result, text)}`);
  if (!result.stdout.startsWith("{"))
    throw new ImageError("`docker compose config` has printed no JSON; install a newer version");
  // The output is a compose file again, in which a dollar sign is doubled.
  const project = parseProject(JSON.parse(result.stdout.replaceAll("$$", "$")), request.ignore ?? []);
  const unset = [...result.stderr.matchAll(/(\w+)\\?" variable is not set/g)].map(([, name]) => name!);
  return { project, unset: [...new Set(unset)].sort(), ...findSecrets(request, project, text) };
}
