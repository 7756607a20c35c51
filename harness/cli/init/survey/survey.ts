/** What `init` reads from the files of a project before it tries the server. */

import { type Codebase, reachedFrom } from "./codebase.ts";
import { findEntries, findFastifyPlugin, findWorker, type Program } from "./programs.ts";
import { findSchemaFile, schemaPaths } from "./schema.ts";

/** Paths count from the project's folder. */
export interface ProjectSurvey {
  /** The likeliest first. */
  readonly entries: readonly Program[];
  /** The tool that starts the entry, for which `init` writes a small program: a plugin of `fastify start`, or the build of Next.js. */
  readonly launcher: "fastify" | "next" | undefined;
  readonly worker: Program | undefined;
  readonly schemaFile: string | undefined;
  readonly schemaPaths: readonly string[];
}

/** `entry`: the server's first file, if the user has named it. Undefined if no server is found. */
export function surveyProject(base: Codebase, entry?: string): ProjectSurvey | undefined {
  const plugin = entry === undefined ? findFastifyPlugin(base) : undefined;
  const { start = "", dev = "" } = base.manifest.scripts ?? {};
  const isNext = entry === undefined && base.uses("next").length > 0 && /\bnext\b|\.next\/standalone/.test(start || dev);
  const named = entry ?? (isNext ? ".next" : plugin);
  const entries = named === undefined ? findEntries(base) : [{ file: named, args: [] }];
  if (entries.length === 0) return undefined;
  const worker = findWorker(base);
  const schemaFile = findSchemaFile(base);
  return {
    entries,
    launcher: isNext ? "next" : plugin === undefined ? undefined : "fastify",
    worker: worker !== undefined && !reachedFrom(base, [entries[0]!.file]).includes(worker.file) ? worker : undefined,
    schemaFile,
    schemaPaths: schemaFile === undefined ? schemaPaths(base) : [],
  };
}
