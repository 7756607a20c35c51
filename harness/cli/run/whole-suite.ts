/** Warns a user who starts all of seedquake's own scenarios, perhaps without meaning to. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { argument } from "../../report/words/names.ts";
import { packageFolder } from "../package.ts";

/** Returns no lines for any other folder. */
export function describeWholeSuite(paths: readonly string[]): string[] {
  const included = resolve(fileURLToPath(packageFolder), "scenarios");
  const folder = paths.find((path) => resolve(path) === included)?.replace(/\/$/, "");
  if (folder === undefined) return [];
  return [
    "This is seedquake's whole suite. It takes 40 minutes or more on two cores; Ctrl-C keeps the results so far.",
    `To run a part, name a file, a folder or a glob: npx seedquake run ${argument(`${folder}/raft-*.yaml`)}`,
  ];
}
