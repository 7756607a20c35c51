/** The settings that Vite takes from the files of a project. */

import { statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { createFilesMatcher, parseTsconfig, type TsConfigResult } from "get-tsconfig";
import { orElse } from "../../../text/or-else.ts";
import type { Variables } from "../../../text/secrets.ts";
import { reportPaths } from "../../common/inputs.ts";
import { Resolver } from "../../nodejs/modules/resolve.ts";

export type Mode = "production" | "development";

export interface EnvRules {
  /** The beginnings of the names of those variables in env files that a page may see. */
  readonly prefixes: readonly string[];
  /** The variables whose values are in Vite's configuration, and not in env files. The role must give them. */
  readonly defined: readonly string[];
  /** The value of `BASE_URL` if it is not "/". */
  readonly base: string | undefined;
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Finds the tsconfig files of modules, and reads each only once. */
export class Tsconfigs {
  private readonly resolver = new Resolver();
  /** By the path of a referenced file: whether it includes a module. */
  private readonly references = new Map<string, (file: string) => TsConfigResult | undefined>();

  /** As in Vite: the referenced one that includes `file`, or else the nearest one. */
  of(file: string): TsConfigResult | undefined {
    return this.referencedFor(file) ?? this.resolver.configOf(file);
  }

  /** Vite's templates have a tsconfig.json that only refers to others, which esbuild does not follow. Returns the one that includes `file`. */
  referencedFor(file: string): TsConfigResult | undefined {
    const nearest = this.resolver.configOf(file);
    for (const reference of nearest?.config.references ?? []) {
      const named = resolve(dirname(nearest!.path), reference.path);
      const found = this.references.getOrInsertComputed(isFile(named) ? named : join(named, "tsconfig.json"), matcherOf)(file);
      if (found !== undefined) return found;
    }
    return undefined;
  }
}

function matcherOf(path: string): (file: string) => TsConfigResult | undefined {
  const tsconfig = orElse(() => ({ path, config: parseTsconfig(path) }), undefined);
  const includes = tsconfig && orElse(() => createFilesMatcher(tsconfig), undefined);
  return (file) => includes?.(file) && tsconfig;
}

/** The paths of the env files in a project's folder. A later one overrides an earlier one. */
export function envFilesIn(folder: string, mode: Mode): string[] {
  const paths = [".env", ".env.local", `.env.${mode}`, `.env.${mode}.local`].map((name) => join(folder, name)).filter(isFile);
  reportPaths(paths, { mayBeUntracked: true });
  return paths;
}

/** The variables of env files that a page may see, with `$NAME`, `${NAME}` and `${NAME:-default}` expanded. */
export function publicVariables(files: readonly Variables[], { prefixes, defined }: EnvRules): Record<string, string> {
  const all: Variables = Object.assign({}, ...files);
  const expand = (name: string, outer: readonly string[]): string =>
    (outer.includes(name) ? "" : (all[name] ?? "")).replace(
      /\\\$|\$\{(\w+)(?::?-([^}]*))?\}|\$([A-Za-z_]\w*)/g,
      (_, braced?: string, fallback = "", bare?: string) => {
        const other = braced ?? bare;
        return other === undefined ? "$" : expand(other, [...outer, name]) || fallback;
      },
    );
  const names = Object.keys(all).filter((name) => !defined.includes(name) && prefixes.some((prefix) => name.startsWith(prefix)));
  return Object.fromEntries(names.map((name) => [name, expand(name, [])]));
}
