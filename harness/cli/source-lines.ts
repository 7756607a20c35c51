/** Reads the source lines around a location in a report, from the working directory or from seedquake itself. */

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { SourceLines } from "../report/reporter.ts";
import { orElse } from "../text/or-else.ts";

/** The number of context lines before and after the marked line. */
const around = 4;
/** dist/harness/cli/ in the package corresponds to harness/cli/ in a checkout. */
const packages = ["../../..", "../.."].map((up) => fileURLToPath(new URL(up, import.meta.url)));

/**
 * Undefined where there is no such file, or no such line. `own`: paths of the user's modules; a site has only the last folder of its file, so
 * it is looked for beside them.
 */
export function sourceLines(site: string, own: readonly string[] = []): SourceLines | undefined {
  const [, file, line] = /^(.+\.(?:[cm]?[jt]sx?|py|rs|c|cc|cpp|cxx|h|hpp)):(\d+)/.exec(site) ?? [];
  if (file === undefined) return undefined;
  const beside = new Set(own.map((module) => join(dirname(module), "..")));
  for (const folder of ["", ...beside, ...packages]) {
    const all = linesOf(join(folder, file));
    if (all === undefined || Number(line) > all.length) continue;
    const first = Math.max(1, Number(line) - around);
    return { first, lines: all.slice(first - 1, Number(line) + around) };
  }
  return undefined;
}

export function linesOf(path: string): readonly string[] | undefined {
  return orElse(() => readFileSync(path, "utf8").split(/\r?\n/), undefined);
}
