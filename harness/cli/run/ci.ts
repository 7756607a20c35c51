/** Output for CI servers beside the log. The environment shows which server it is. */

import { appendFileSync, existsSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import type { Suite } from "../../campaign/campaign.ts";
import { maskOutput } from "../../project/output-mask.ts";
import { markdown, type Setting } from "../../report/index.ts";
import { complain } from "../terminal.ts";

type Environment = Readonly<Record<string, string | undefined>>;

function checkoutOf(folder: string): string | undefined {
  if (existsSync(join(folder, ".git"))) return folder;
  return dirname(folder) === folder ? undefined : checkoutOf(dirname(folder));
}

/** Returns a function that gives the path of a file from the root of the repository, or from `here` if that lies outside any. */
export function pathsFromRoot(env: Environment, here = process.cwd()): (file: string) => string {
  const stated = env["GITHUB_WORKSPACE"] || env["CI_PROJECT_DIR"] || checkoutOf(here) || here;
  const below = relative(stated, here);
  const root = below.startsWith("..") || isAbsolute(below) ? here : stated;
  return (file) => relative(root, resolve(here, file)).replaceAll("\\", "/");
}

/** Writes the job summary on GitHub. If that fails, the run itself does not fail. */
export function summarize(env: Environment, suite: Suite, setting: Setting): void {
  const file = env["GITHUB_STEP_SUMMARY"];
  if (file === undefined || file === "") return;
  try {
    appendFileSync(file, maskOutput(markdown(suite, setting)));
  } catch (error) {
    complain(`the job has no summary, because $GITHUB_STEP_SUMMARY (${file}) cannot be written: ${(error as Error).message}`);
  }
}
