/** Finds the files that a compose file includes or extends, and their variables, which `docker compose config` does not list. */

import { readFileSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { parseDocument } from "yaml";
import type { Variables } from "../../../text/secrets.ts";
import { reportPaths } from "../../common/inputs.ts";

export const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Where the variables of the main files, or of one entry of `include`, are from. */
export interface Scope {
  /** The folder with its `.env`. */
  readonly folder: string;
  /** If there are any, they replace `.env`. */
  readonly envFiles: readonly string[];
  /** The scope that includes it, whose values take precedence. */
  readonly parent?: Scope;
}

/** The values that these variables have in a scope. */
export type LookUp = (scope: Scope, names: readonly string[]) => Variables;

export interface Sources {
  /** That of all compose files. */
  readonly text: string;
  /** That of the main files comes first. */
  readonly scopes: readonly Scope[];
}

/** The variables that a text refers to. */
export function namesIn(text: string): string[] {
  return [...text.replaceAll("$$", "").matchAll(/\$\{?([A-Za-z_]\w*)/g)].map(([, name]) => name!);
}

/** Replaces $NAME, ${NAME} and ${NAME:-default}. It only serves to find files. */
export function expanded(text: string, variables: Variables): string {
  return text.replace(
    /\$(\w+)|\$\{(\w+)(?::?-([^}]*))?\}/g,
    (_, bare, name, fallback = "") => variables[bare ?? name] || fallback,
  );
}

function referencesOf(text: string): { readonly included: unknown[]; readonly extended: unknown[] } {
  try {
    const { include = [], services = {} } = parseDocument(text, { logLevel: "silent", merge: true }).toJS({ maxAliasCount: -1 });
    const extended = Object.values(services).flatMap((service) => Object(service).extends?.file ?? []);
    return { included: [include].flat(), extended };
  } catch {
    // Compose reports what is wrong with it.
    return { included: [], extended: [] };
  }
}

export function sourcesOf(files: readonly string[], lookUp: LookUp): Sources {
  const main: Scope = { folder: dirname(files[0]!), envFiles: [] };
  const scopes = [main];
  const scopeOfFile = new Map(files.map((file) => [file, main]));
  const texts: string[] = [];
  for (const [file, scope] of scopeOfFile) {
    reportPaths([file]);
    reportPaths([resolve(scope.folder, ".env")], { mayBeUntracked: true });
    const text = readFileSync(file, "utf8");
    texts.push(text);
    function pathsOf(written: unknown): string[] {
      const paths = [written ?? []].flat().map(String);
      const variables = lookUp(scope, namesIn(paths.join("\n")));
      return paths.map((path) => resolve(dirname(file), expanded(path, variables)));
    }
    const isNew = (path: string): boolean => isFile(path) && !scopeOfFile.has(path);
    const { included, extended } = referencesOf(text);
    for (const path of pathsOf(extended).filter(isNew)) scopeOfFile.set(path, scope);
    for (const entry of included) {
      const { path = entry, env_file: listed, project_directory: written } = Object(entry);
      const paths = pathsOf(path).filter(isFile);
      if (paths.length === 0) continue;
      const [folder = dirname(paths[0]!)] = pathsOf(written);
      const inner: Scope = { folder, envFiles: pathsOf(listed).filter(isFile), parent: scope };
      scopes.push(inner);
      for (const one of paths.filter(isNew)) scopeOfFile.set(one, inner);
    }
  }
  return { text: texts.join("\n"), scopes };
}
