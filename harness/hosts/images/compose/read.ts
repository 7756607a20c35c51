/** Reads compose files through `docker compose config`, which needs no engine, and finds the values that must stay secret. */

import type { SpawnSyncReturns } from "node:child_process";
import { dirname, resolve } from "node:path";
import { credentialsInData } from "../../../text/credentials.ts";
import { Secrets, type Variables } from "../../../text/secrets.ts";
import { reportInputs, reportPaths, reportVariables } from "../../common/inputs.ts";
import { ImageError } from "../error.ts";
import { parseOutput, rejection, runCompose } from "./command.ts";
import { type Project, parseProject } from "./model.ts";
import { expanded, isFile, namesIn, type Sources, sourcesOf } from "./sources.ts";
import { envFilesOf, pick, valuesOf } from "./values.ts";

export interface ComposeRequest {
  /** Absolute paths. A later file overrides an earlier one. */
  readonly files: readonly string[];
  /** They override the environment. Only the credentials among them are secrets. */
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
  /** The values from the environment, from .env and from `env_file`, and the credentials in the file itself. */
  readonly secrets: readonly Variables[];
  /** The files that those values are from. */
  readonly secretFiles: readonly string[];
  /** The variables that it uses without a default, and that are not set. */
  readonly unset: readonly string[];
}

function runConfig({ files, variables, profiles = [] }: ComposeRequest, options: readonly string[]): SpawnSyncReturns<string> {
  const args = [...files.map((file) => `--file=${file}`), ...profiles.map((one) => `--profile=${one}`), "config", ...options];
  return runCompose(args, { cwd: dirname(files[0]!), variables });
}

/** The `environment` of a service before interpolation, which is a list or a map. */
function writtenEnvironment(service: unknown): Readonly<Record<string, unknown>> {
  const { environment } = Object(service);
  if (!Array.isArray(environment)) return environment ?? {};
  return Object.fromEntries(environment.map((line) => String(line).split(/=(.*)/s, 2)));
}

/** The values of these variables in each scope, and those among them that are from outside. */
function lookUpAll(request: ComposeRequest, { scopes }: Sources, names: readonly string[]): Record<"all" | "outer", Variables[]> {
  const all = scopes.map((scope) => valuesOf(scope, names, request.variables));
  const isSecret = (name: string): boolean => name !== "PWD" && request.variables?.[name] === undefined;
  return { all, outer: all.map((values) => pick(values, isSecret)) };
}

/** The credentials that the file itself contains, or that the scenario gives to it. */
function credentialsOf({ services, configs }: Project, variables: Variables = {}): Variables[] {
  const settings = Object.values(services).map(
    ({ environment, entrypoint, command, healthcheck, post_start, pre_stop, labels }) => [
      environment,
      [...(entrypoint ?? []), ...(command ?? [])],
      healthcheck?.test,
      post_start,
      pre_stop,
      labels,
    ],
  );
  return credentialsInData([variables, settings, Object.values(configs).map(({ content }) => ({ CONFIG: content }))]);
}

function findSecrets(request: ComposeRequest, project: Project, sources: Sources): Omit<ComposeFile, "project" | "unset"> {
  const { text, scopes } = sources;
  const raw = runConfig(request, ["--format=json", "--no-interpolate", "--no-env-resolution"]);
  const written = raw.status === 0 ? JSON.parse(raw.stdout) : undefined;
  if (written === undefined && text.includes("env_file"))
    reportInputs({ unknown: ["this version of Compose does not list the files under `env_file`"] });
  reportPaths(
    process.env["COMPOSE_ENV_FILES"]
      ?.split(",")
      .filter(Boolean)
      .map((file) => resolve(scopes[0]!.folder, file)) ?? [],
    { mayBeUntracked: true },
  );
  const contents = [...Object.values(project.secrets), ...Object.values(project.configs)];
  const used = [...namesIn(text + raw.stdout), ...contents.flatMap(({ environment }) => environment ?? [])];
  reportVariables(used.filter((name) => name !== "PWD" && request.variables?.[name] === undefined));
  const { all, outer } = lookUpAll(request, sources, used);
  const variables: Variables = Object.assign({}, ...all.toReversed());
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
  const secrets = [...outer, ...ofServices, ...credentialsOf(project, request.variables)].filter(
    (one) => Object.keys(one).length > 0,
  );
  const listed = Object.values(written?.services ?? {}).flatMap((service) => Object(service).env_file ?? []);
  const envFiles = listed.map((one) => expanded(String(one.path ?? one), variables));
  const granted = Object.values(project.secrets).flatMap(({ file }) => file ?? []);
  return { variables, secrets, secretFiles: [...scopes.flatMap(envFilesOf), ...envFiles, ...granted] };
}

/** @throws ImageError with a message that follows the name of the file */
export function readCompose(request: ComposeRequest): ComposeFile {
  const missing = request.files.find((file) => !isFile(file));
  if (missing !== undefined) throw new ImageError(`there is no compose file ${missing}; correct the path`);
  const sources = sourcesOf(request.files, (scope, names) => valuesOf(scope, names, request.variables));
  const result = runConfig(request, ["--format=json", "--", ...(request.services ?? [])]);
  if (result.status !== 0) throw rejection(result, new Secrets(lookUpAll(request, sources, namesIn(sources.text)).outer).mask);
  const project = parseProject(parseOutput(result.stdout), request.ignore ?? []);
  const unset = [...result.stderr.matchAll(/(\w+)\\?" variable is not set/g)].map(([, name]) => name!);
  return { project, unset: [...new Set(unset)].sort(), ...findSecrets(request, project, sources) };
}
