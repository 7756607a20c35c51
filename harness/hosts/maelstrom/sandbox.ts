/** Describes the sandbox in which the nodes of an executable program run. */

import { dirname, resolve } from "node:path";
import { isTooWide, realPathOf } from "../common/paths.ts";
import { installationOf } from "../executables/files/locate.ts";
import type { Sandbox } from "../live/isolation/sandbox.ts";
import { repositoryOf } from "../live/isolation/visible.ts";

/** The program with the files beside it, and its interpreter and libraries. In a folder such as /tmp, only the program is the user's project. */
function pathsOf(file: string, project: string): string[] {
  const real = realPathOf(file);
  // The run reports a missing program.
  if (real === undefined) return [];
  const folders = [dirname(file), repositoryOf(dirname(real))];
  return [file, ...folders, ...installationOf(file, project).paths].filter((path) => !isTooWide(realPathOf(path) ?? path));
}

/** `programs`: the absolute paths of the current version and of the old one. `folders`: where the files lie that each node gets a copy of. */
export function programSandbox(programs: readonly string[], folders: readonly string[]): Sandbox {
  const candidates = [process.cwd(), ...folders, dirname(programs[0]!)].flatMap((folder) => realPathOf(folder) ?? []);
  const project = candidates.find((folder) => !isTooWide(folder)) ?? process.cwd();
  return { project, readable: [...programs.flatMap((file) => pathsOf(file, project)), ...folders.map((one) => resolve(one))] };
}
