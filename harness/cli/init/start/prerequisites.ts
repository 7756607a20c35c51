/** What a project must have installed or built before its server can be tried. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { engineDependency } from "../../../hosts/simulated-databases/engine-package.ts";
import { pglite } from "../../../hosts/simulated-databases/postgres/engine/pglite.ts";
import { schemaEngine } from "../../../hosts/simulated-databases/postgres/prisma-schema.ts";
import { enginePackage as sqliteWasm } from "../../../hosts/simulated-databases/sqlite/wasm.ts";
import { ourPackage } from "../../package.ts";
import { type Codebase, parseObject } from "../survey/codebase.ts";
import { findPrisma } from "../survey/stores.ts";
import type { ProjectSurvey } from "../survey/survey.ts";
import { type Config, migrationsOf } from "./config.ts";

/** The installed version of a package, as Node finds it from this folder. */
function versionOf(name: string, from: string): string | undefined {
  const file = join(from, "node_modules", name, "package.json");
  if (existsSync(file)) return String(parseObject(readFileSync(file, "utf8"))["version"]);
  return dirname(from) === from ? undefined : versionOf(name, dirname(from));
}

/** The packages, with their versions, through which Prisma works without its native engines. */
function prismaPackages(project: string, base: Codebase, config: Config): Record<string, string> {
  const version = versionOf("@prisma/client", resolve(project));
  if (version === undefined || findPrisma(base) === undefined || !config.stores.postgres) return {};
  const { sql = [] } = migrationsOf(base, config) ?? {};
  return {
    ...(Number.parseInt(version, 10) < 7 && { "@prisma/adapter-pg": version, pg: ourPackage.devDependencies["pg"]! }),
    ...(sql.includes(findPrisma(base)!.schema) && { [schemaEngine.name]: schemaEngine.version }),
  };
}

/** The packages, with their versions, that hosting the server needs and that its package.json does not list. */
export function missingPackages(project: string, base: Codebase, config: Config): Record<string, string> {
  const { postgres, sqlite } = config.stores;
  const engines = [...(postgres ? [pglite] : []), ...(sqlite ? [sqliteWasm] : [])];
  const all = [
    ...engines.map((engine) => engineDependency(engine, project)),
    ...Object.entries(prismaPackages(project, base, config)),
  ];
  return Object.fromEntries(all.filter(([name]) => base.uses(name).length === 0));
}

/** What the user must do before a trial makes sense, if anything. */
export function missingPrerequisite(
  project: string,
  base: Codebase,
  { launcher }: ProjectSurvey,
  config: Config,
): string | undefined {
  const isMissing = (name: string): boolean => versionOf(name, resolve(project)) === undefined;
  if (launcher === "next" && base.kindOf(".next/BUILD_ID") === undefined)
    return "Next.js is tested from its production build, and .next has none; run `npx next build`";
  const dependencies = Object.keys(base.manifest.dependencies ?? {});
  if (dependencies.length > 0 && dependencies.every(isMissing))
    return "install the project's packages; without them the server cannot start";
  if (
    /"emitDecoratorMetadata":\s*true/.test(base.text("tsconfig.json")) &&
    config.entry.file.endsWith(".ts") &&
    isMissing("typescript")
  )
    return "install the project's development dependencies; its decorators need TypeScript";
  const forPrisma = Object.keys(prismaPackages(project, base, config)).filter(isMissing);
  return forPrisma.length === 0
    ? undefined
    : `install ${forPrisma.join(", ")}, which Prisma needs in place of its native engines`;
}

/** A source file that was changed after the Next.js build, if there is one. */
export function newerThanBuild(project: string, base: Codebase): string | undefined {
  const timeOf = (path: string): number => statSync(join(project, path), { throwIfNoEntry: false })?.mtimeMs ?? Number.NaN;
  const builtMs = timeOf(".next/BUILD_ID");
  return base.code.find((file) => timeOf(file) > builtMs);
}
