/** Starts Go programs and executables as the simulation does, with the node's folder as the root of its disk. */

import { delimiter, join, resolve } from "node:path";
import type { CommandNode, ExecutableRole, GoRole } from "../../../common/define.ts";
import { argumentsOf, builtProgram, configOf, executableOf, setupCommandsOf } from "../../../common/native-roles.ts";
import { withSecretsLearned } from "../../../common/run-secrets.ts";
import { findExecutable, installationOf } from "../../../executables/files/locate.ts";
import type { NativeEntry } from "../../orders.ts";
import type { Launch } from "../child.ts";
import { handOverAll } from "../data-folder.ts";
import { missingProgram } from "../programs.ts";
import type { Release } from "./context.ts";
import type { Launches } from "./launches.ts";
import type { NodeFolder } from "./node-folder.ts";
import { movePaths } from "./node-paths.ts";
import type { NodeSetup } from "./node-setup.ts";
import { userFor } from "./unprivileged.ts";

/** One version of a role or of the client, on one node. */
export interface NativeStart {
  readonly release: Release;
  readonly entry: NativeEntry;
  readonly fields: GoRole | ExecutableRole;
  readonly node: CommandNode;
  readonly folder: NodeFolder;
}

export interface NativeLaunches {
  readonly main: Launch;
  /** Only for a role with `setup`. */
  readonly setup?: NodeSetup;
}

const moveAll = (words: readonly string[], { path }: NodeFolder): string[] => words.map((word) => movePaths(word, path));

function placeOf(
  launches: Launches,
  { release, entry, fields, node, folder }: NativeStart,
  preset = {},
): Omit<Launch, "command"> {
  const own = Object.entries(launches.envOf(release, node, fields));
  const moved = own.map(([name, value]) => [name, value === undefined ? value : movePaths(String(value), folder.path)]);
  return {
    cwd: join(folder.path, entry.directory),
    expectedExits: fields.expectedExits?.map((one) => (typeof one === "number" ? one : { source: one.source, flags: one.flags })),
    env: { ...launches.plainEnv(node.id, folder.path), HOME: folder.data, ...preset, ...Object.fromEntries(moved) },
  };
}

/** Writes the node's files, and returns those of its `config`. */
function install({ release, entry, fields, node, folder }: NativeStart): Record<string, string> {
  const texts = withSecretsLearned(configOf(fields, node, (path) => movePaths(path, folder.path)));
  const config = Object.fromEntries(Object.entries(texts).map(([path, text]) => [path, movePaths(text, folder.path)]));
  folder.install({ entry, root: release.files.root, config });
  return config;
}

function goLaunchesOf(launches: Launches, start: NativeStart, file: string): NativeLaunches {
  const { release, fields, node, folder } = start;
  const { from, kept } = release.files;
  const config = install(start);
  const place = placeOf(launches, start);
  const programOf = (name: string): string =>
    name === builtProgram ? join(kept, file) : (findExecutable(name, from) ?? missingProgram("it", name, from, fields.install));
  const written = [[builtProgram, ...argumentsOf(fields, node)], ...setupCommandsOf(fields, node)];
  const [main, ...commands] = written.map(([name, ...args]) => ({
    ...place,
    command: [programOf(name!), ...moveAll(args, folder)],
  }));
  return { main: main!, ...(commands.length > 0 && { setup: { id: node.id, folder, commands, config } }) };
}

function executableLaunchesOf(launches: Launches, start: NativeStart, fields: ExecutableRole): NativeLaunches {
  const { release, entry, node, folder } = start;
  const { from, root } = release.files;
  const written = [[executableOf(fields, node), ...argumentsOf(fields, node)], ...setupCommandsOf(fields, node)];
  const programs = written.map(([name]) => findExecutable(name!, from) ?? missingProgram("it", name!, from, fields.install));
  const installations = programs.map((program) => installationOf(program, root));
  const inPlace = (fields.readable ?? [])
    .map((path) => resolve(from, path))
    .filter((path) => !Object.values(entry.readable).some((copied) => resolve(root, copied) === path));
  const { owner, prefix } = userFor([folder.path, ...programs, ...installations.flatMap(({ paths }) => paths), ...inPlace]);

  const config = install(start);
  handOverAll(folder.path, owner);

  const folders = [...installations.flatMap(({ programFolders }) => programFolders), ...inPlace.map((one) => join(one, "bin"))];
  const place = placeOf(launches, start, { PATH: [...new Set(folders), process.env["PATH"]].join(delimiter) });
  const [main, ...commands] = written.map(([, ...args], i) => ({
    ...place,
    command: [...prefix, programs[i]!, ...moveAll(args, folder)],
    name: programs[i]!,
    owner,
  }));
  // A server frees its shared memory only when it is asked to stop.
  return {
    main: { ...main!, farewell: "SIGTERM" },
    ...(commands.length > 0 && { setup: { id: node.id, folder, commands, config } }),
  };
}

/** Installs the version's files in the node's folder. @throws if the program is missing, or the app's file cannot say how to start it */
export function nativeLaunchesOf(launches: Launches, start: NativeStart): NativeLaunches {
  const { program } = start.entry;
  if (program !== undefined && "unbuilt" in program) throw new Error(program.unbuilt);
  try {
    return program === undefined
      ? executableLaunchesOf(launches, start, start.fields as ExecutableRole)
      : goLaunchesOf(launches, start, program.file);
  } catch (error) {
    throw new Error(`${start.node.id} cannot be started: ${(error as Error).message}`);
  }
}
