/** Finds out from its bundle whether a program uses `seedquake/node`. */

import type { PackedProgram, ProgramBundle } from "./bundle.ts";

export interface NodeUse {
  /** The names in calls such as `ctx.fact("leader")`. A scenario can aim faults at these, which it must know before any run. */
  readonly facts: readonly string[];
}

/**
 * Undefined if no module that the program names imports it. A program that looks for its modules on the disk has all code of the project in
 * its bundle, which may include the glue of another role.
 */
export function nodeUseOf(program: ProgramBundle): NodeUse | undefined {
  const { sources, links, entry, listed } = JSON.parse(program.text) as PackedProgram;
  const named = new Set([entry, ...Object.values(listed)]);
  for (const path of named) for (const target of Object.values(links[path] ?? {})) if (target !== null) named.add(target);
  const isImported = [...named].some((path) => Object.keys(links[path] ?? {}).some((key) => key.endsWith(" seedquake/node")));
  return isImported ? { facts: [...new Set(Object.values(sources).flatMap(({ code }) => factNamesIn(code)))].sort() } : undefined;
}

export function factNamesIn(code: string): string[] {
  return [...code.matchAll(/\.fact\(\s*["'`]([A-Za-z][\w-]*)["'`]/g)].map(([, name]) => name!);
}
