/** The file that a report's commands replay. A page names it by the folder from which the page is opened, so that a moved report still works. */

import type { ReportedRun } from "../reported-run.ts";
import { inFolder, raceFileName } from "../words/names.ts";
import type { OwnFile } from "./model.ts";

/** The reports folder as pages name it. An absolute path holds only on the machine that has written it, so its last part is kept. */
export function portableFolder(out: string): string {
  return /^(?:[A-Za-z]:)?\//.test(out) ? (out.split("/").findLast((part) => part !== "") ?? ".") : out;
}

/** `prefix`: the path from the page to the report's folder. Undefined for a run that is replayed by its seed. */
export function ownFileOf({ failure, folder }: ReportedRun, out: string, prefix = ""): OwnFile | undefined {
  if (failure === undefined) return undefined;
  const name = failure.fromTest === undefined ? "counterexample.yaml" : raceFileName;
  return { written: inFolder(out, folder, name), link: `./${prefix}${name}` };
}
