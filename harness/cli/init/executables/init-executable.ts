/** `init` for a server that is an executable: writes an app file and a scenario, and says what to build and to fill in. */

import { closeSync, existsSync, mkdirSync, openSync, readSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { findExecutable } from "../../../hosts/executables/files/locate.ts";
import { argument } from "../../../report/words/names.ts";
import { UsageError } from "../../usage.ts";
import { type Started, usersText, writeAndDescribe } from "../generated.ts";
import { registerScenarioText } from "../register-texts.ts";
import { filesOf, folder as scenarios } from "../server.ts";
import { isCode, readCodebase } from "../survey/codebase.ts";
import { type BuiltProgram, findBuiltPrograms, jvmOptions } from "./builds.ts";
import { appText } from "./texts.ts";

/** Names and roles are host names. */
const roleOf = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z])/g, "-")
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^[^a-z]+|-$/g, "") || "server";

function writeFiles(project: string, program: BuiltProgram, notes: readonly string[] = []): Started {
  const name = roleOf(program.name);
  const [app, scenario] = filesOf(name).map((file) => join(project, file)) as [string, string];
  mkdirSync(join(project, scenarios), { recursive: true });
  const lines = [writeAndDescribe(app, appText(name, program)), writeAndDescribe(scenario, registerScenarioText(name))];
  const paths = [program.executable, ...program.readable].filter((path) => path.includes("/"));
  const isBuilt = paths.every((path) => existsSync(resolve(project, scenarios, path)));
  const steps = [
    ...(isBuilt || program.todo === undefined ? [] : [program.todo]),
    ...(isBuilt || program.install === undefined ? [] : [`(cd ${argument(join(project, scenarios))} && ${program.install})`]),
    ...(usersText(app) === undefined ? [`fill in \`ports\`, \`args\` and \`operate\` in ${app}, where it says TODO`] : []),
    `npx seedquake run ${argument(scenario)}`,
  ];
  return { lines: [...lines, ...notes], next: ["next", ...steps.map((step) => `  ${step}`)] };
}

/** For a Cargo, CMake, Maven or Gradle project. Undefined if the folder has none that builds a program. @throws UsageError */
export function initBuiltProgram(project: string): Started | undefined {
  const programs = findBuiltPrograms(project, readCodebase(project));
  const chosen = programs.find(({ name }) => /server|node|daemon/i.test(name)) ?? programs[0];
  if (chosen === undefined) return undefined;
  const others = programs.filter((program) => program !== chosen).map(({ name }) => argument(name));
  const init = `npx seedquake init${project === "." ? "" : ` ${argument(project)}`}`;
  return writeFiles(project, chosen, [
    ...(others.length === 0
      ? []
      : [`note: the project also has these executables: ${others.join(" ")}; for one of them: ${init} --app NAME`]),
    `note: to find races in a web app that keeps its data in a database: ${init} --command "COMMAND {port}"`,
  ]);
}

/** Whether Node.js would run this file, or it is no program at all. */
function isForNode(path: string): boolean {
  const start = Buffer.alloc(128);
  const fd = openSync(path, "r");
  try {
    readSync(fd, start);
  } finally {
    closeSync(fd);
  }
  const [line = ""] = start.toString("latin1").split("\n");
  return isCode(path) || !(line.startsWith("\x7fELF") || line.startsWith("#!")) || /^#!.*\b(?:node|tsx|ts-node)\b/.test(line);
}

/** A path outside the project stays absolute. */
function fromScenarios(project: string, path: string): string {
  const near = relative(resolve(project, scenarios), path);
  if (near.startsWith("../../")) return path;
  return near.startsWith("../") ? near : `./${near}`;
}

function initJar(project: string, named: string): Started {
  const path = resolve(project, named);
  if (!existsSync(path)) throw new UsageError(`--app ${named}: expected a jar, found no such file; build it first`, "init");
  const jar = fromScenarios(project, path);
  const name = basename(named).replace(/(?:-\d.*)?\.jar$/i, "");
  return writeFiles(project, { name, executable: "java", args: [...jvmOptions, "-jar", jar], readable: [jar] }, [
    "note: if the jar needs other jars, add their folder to `readable`",
  ]);
}

/**
 * `named`: the path of an executable or a jar, a program that the project builds, or one on the PATH. Undefined if it is another file or a folder.
 * @throws UsageError
 */
export function initNamedExecutable(project: string, named: string): Started | undefined {
  const path = resolve(project, named);
  const plain = {
    name: basename(named).replace(/\.(?:py|rb|pl|sh)$/, ""),
    args: basename(named) === "java" ? jvmOptions : [],
    readable: [],
  };
  if (/\.jar$/i.test(named)) return initJar(project, named);
  if (findExecutable(path, project) !== undefined) {
    if (isForNode(path)) return undefined;
    return writeFiles(project, { ...plain, executable: fromScenarios(project, path) });
  }
  if (named.includes("/") || isCode(named)) return undefined;
  const programs = findBuiltPrograms(project, readCodebase(project));
  const built = programs.find(({ name }) => name === named);
  if (built !== undefined) return writeFiles(project, built);
  if (existsSync(path)) return undefined;
  if (findExecutable(named, project) !== undefined) return writeFiles(project, { ...plain, executable: named });
  if (programs.length === 0) return undefined;
  throw new UsageError(
    `--app ${named}: expected an executable of this project or on the PATH, found neither; choose one of ${programs.map(({ name }) => name).join(", ")}`,
    "init",
  );
}
