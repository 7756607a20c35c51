/** Output for CI servers beside the log. The environment shows which server it is. */

import { appendFileSync, existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Suite } from "../../campaign/campaign.ts";
import { maskOutput } from "../../project/output-mask.ts";
import { markdown, type Setting } from "../../report/index.ts";
import { complain } from "../terminal.ts";

type Environment = Readonly<Record<string, string | undefined>>;

function checkoutOf(folder: string): string | undefined {
  if (existsSync(join(folder, ".git"))) return folder;
  return dirname(folder) === folder ? undefined : checkoutOf(dirname(folder));
}

/** The path from the root of the repository to the working directory: "" or "tools/sim/". */
export function ciPrefix(env: Environment, here = process.cwd()): string {
  const root = env["GITHUB_WORKSPACE"] ?? env["CI_PROJECT_DIR"] ?? checkoutOf(here);
  if (root === undefined || root === "") return "";
  const below = relative(root, here).replaceAll("\\", "/");
  return below === "" || below.startsWith("..") || below.startsWith("/") ? "" : `${below}/`;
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
