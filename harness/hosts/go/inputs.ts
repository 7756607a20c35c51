/** Reports the files from which a Go program is built. */

import { dirname, join } from "node:path";
import { reportPaths } from "../common/inputs.ts";
import type { GoSettings } from "./toolchain.ts";

/** The arguments of `go` that list a package with all that it imports. */
export const listSources = ["list", "-e", "-deps", "-json=Dir,Standard,Module,GoFiles,EmbedPatterns"];

interface Module {
  readonly Dir?: string;
  readonly Version?: string;
  readonly Replace?: Module;
}

interface Package {
  readonly Dir?: string;
  readonly Standard?: true;
  readonly Module?: Module;
  readonly GoFiles?: readonly string[];
  readonly EmbedPatterns?: readonly string[];
}

const sources = /(?<!_test)\.(?:go|[chsS]|cc|cpp|syso)$/.source;
const manifests = /^go\.(?:mod|sum|work|work\.sum)$/.source;

function reportModule(folder: string): void {
  reportPaths([folder], { pattern: manifests, isShallow: true, mayBeUntracked: true });
}

/** `listing`: the output of `listSources`. */
export function reportGoSources(listing: string, { GOMOD, GOWORK }: GoSettings): void {
  for (const file of [GOMOD, GOWORK]) if (/go\.(?:mod|work)$/.test(file)) reportModule(dirname(file));
  // Each package begins a line. One that `go` cannot find is `{}`, and the build reports it.
  const packages: Package[] = JSON.parse(`[${listing.replaceAll("\n{", ",{")}]`);
  for (const { Dir, Standard, Module, GoFiles = [], EmbedPatterns = [] } of packages) {
    if (Dir === undefined || Standard) continue;
    const module = Module?.Replace ?? Module;
    if (module?.Version !== undefined) {
      // go.sum pins a downloaded module. A vendored one has no folder of its own, and can be edited.
      if (module.Dir === undefined) reportPaths([Dir], { isShallow: true, mayBeUntracked: true });
      continue;
    }
    if (module?.Dir !== undefined) reportModule(module.Dir);
    reportPaths([Dir], { pattern: sources, isShallow: true });
    const embedded = EmbedPatterns.map((one) => one.replace(/^all:/, "").replace(/[^/]*[*?[].*/, ""));
    reportPaths([...GoFiles, ...embedded].map((name) => join(Dir, name)));
  }
}
