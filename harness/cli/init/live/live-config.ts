/** The part of a start configuration for a Node.js server whose database exists only as a real process. */

import type { Codebase } from "../survey/codebase.ts";
import type { Program } from "../survey/programs.ts";
import { type Database, findDatabases, findVariables } from "./databases.ts";

export interface LiveConfig {
  /** MySQL and MongoDB, each with the other addresses under which the server looks for it. */
  readonly databases: readonly (Database & { readonly hosts: readonly string[] })[];
  /** The variables that lead to the databases. */
  readonly variables: Readonly<Record<string, string>>;
}

export function liveConfigOf(base: Codebase): LiveConfig {
  const databases = findDatabases(base);
  // Under Node, a role's name is its host.
  const addressed = (value: string): string =>
    value.replace(/\{(\w+)(?:\.(host|port))?\}/g, (all, role: string, part?: string) => {
      const port = databases.find((one) => one.role === role)?.port;
      return port === undefined ? all : part === "host" ? role : part === "port" ? String(port) : `${role}:${port}`;
    });
  const { values, ofDatabases } = findVariables(base, databases);
  return {
    databases: databases
      .filter(({ service }) => service !== "redis")
      .map((one) => ({ ...one, hosts: [`localhost:${one.port}`] })),
    variables: Object.fromEntries(ofDatabases.map((name) => [name, addressed(values[name]!)])),
  };
}

/** Whether the project's tsx runs the sources, in place of a bundle. It emits no decorator metadata, and always has `esModuleInterop`. */
export function usesTsx(base: Codebase, { file }: Program): boolean {
  const needsCompiler = /^(?!\s*\/\/).*"(?:emitDecoratorMetadata":\s*true|esModuleInterop":\s*false)/m.test(
    base.text("tsconfig.json"),
  );
  return /\.[cm]?ts$/.test(file) && base.uses("tsx").length > 0 && !needsCompiler;
}

/** What a real process gets a copy of besides the files that it imports, since it may load others by a computed name. */
export function codeFolders(base: Codebase, entry: Program): string[] {
  const folders = new Set(base.code.flatMap((path) => (path.includes("/") ? [path.split("/")[0]!] : [])));
  const hasSettings = usesTsx(base, entry) && base.kindOf("tsconfig.json") === "file";
  return [...[...folders].filter(base.isCopyable), ...(hasSettings ? ["tsconfig.json"] : [])];
}
