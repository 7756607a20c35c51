/** Builds a simulated Go executable with coverage of its own module, and of further packages. */

import { relative } from "node:path";
import type { GoTarget } from "../build.ts";
import { simulatedLinux } from "../native/target.ts";
import { GoBuildError } from "../toolchain.ts";

export interface Covered {
  /** The folder of each covered package, by its import path. That of a package outside the module cache is relative. */
  readonly folders: ReadonlyMap<string, string>;
}

const format = "{{if not .Standard}}{{.ImportPath}}\t{{.Dir}}\t{{with .Module}}{{.Path}}{{end}}{{end}}";

/** As in `go list`: "..." matches any text, and "a/..." also matches "a". */
export function matches(pattern: string, importPath: string): boolean {
  const escaped = pattern.split("...").map(RegExp.escape);
  return new RegExp(`^${escaped.join(".*").replace(/\\\/\.\*$/, "(?:/.*)?")}$`).test(importPath);
}

/** `patterns`: the import paths of further packages. */
export function coveredLinux(patterns: readonly string[]): GoTarget<Covered> {
  return {
    ...simulatedLinux,
    name: ["covered", ...patterns].join(" "),
    async compile(build, settings, list) {
      const listed = await list(["list", "-e", "-deps", "-f", format]);
      const packages = listed.split("\n").flatMap((line) => (line === "" ? [] : [line.split("\t") as [string, string, string]]));
      const unknown = patterns.find((pattern) => !packages.some(([importPath]) => matches(pattern, importPath)));
      if (unknown !== undefined)
        throw new GoBuildError(
          `\`cover\` has "${unknown}", which matches no package that it uses outside the standard library; write an import path, such as "go.etcd.io/raft/v3/..."`,
        );
      // The main package comes after its dependencies.
      const ownModule = packages.at(-1)?.[2];
      // `go tool cover` would read the original of a file that an overlay replaces.
      const obstacle = !ownModule
        ? "it is in no module"
        : /-overlay=/.test(settings.GOFLAGS)
          ? "GOFLAGS has -overlay"
          : undefined;
      if (obstacle !== undefined) {
        const { notes } = await simulatedLinux.compile(build, settings, list);
        return { folders: new Map(), notes: [...notes, `the coverage of a Go program is not measured, because ${obstacle}`] };
      }
      const covered = packages.filter(
        ([importPath, , module]) => module === ownModule || patterns.some((one) => matches(one, importPath)),
      );
      // With atomic counters, each would be a delay point.
      const flags = ["-cover", "-covermode=set", `-coverpkg=${covered.map(([importPath]) => importPath).join()}`];
      const { notes } = await simulatedLinux.compile((overlay, own = []) => build(overlay, [...own, ...flags]), settings, list);
      const pathOf = (folder: string): string =>
        folder.startsWith(settings.GOMODCACHE) ? folder : relative(process.cwd(), folder);
      return { notes, folders: new Map(covered.map(([importPath, folder]) => [importPath, pathOf(folder)])) };
    },
  };
}
