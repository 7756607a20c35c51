/** Installs the software of a bug, and runs its scenario up to the first violation. */

import { cpSync } from "node:fs";
import { basename, join } from "node:path";
import { installOnce } from "../published/install.ts";
import { checkout, runLimited } from "../published/limited-command.ts";
import { type Bug, type Software, software } from "./bugs.ts";

/** Installs the software unless an earlier call has, and returns the project's folder. @throws Error if the installer fails */
export function prepareProject({ project }: Bug): string {
  const { version, install, isDependency, borrows = [] }: Software = software[project];
  const folder = join(checkout, "reports/reproduce", `${project}-${version}`);
  installOnce(install, isDependency ? folder : join(folder, "release"), version);
  cpSync(join(checkout, "harness/dev/bench/found/projects", project), folder, { recursive: true });
  for (const file of borrows) cpSync(join(checkout, file), join(folder, basename(file)));
  return folder;
}

export interface Attempt {
  /** Whether a run has violated a check, with the story of this bug. */
  readonly isReproduced: boolean;
  readonly output: string;
}

/** `folder`: the result of `prepareProject`. @throws Error with seedquake's output if it refuses to run the scenario */
export async function search(folder: string, { scenario, story }: Bug): Promise<Attempt> {
  const args = ["run", scenario, "--bail", "--shrink", "none", "--workers", "1"];
  const { status, output } = await runLimited(folder, args, Number.POSITIVE_INFINITY);
  if (status === 2) throw new Error(output);
  return { isReproduced: status === 1 && story.test(output.replace(/\s+/g, " ")), output };
}
