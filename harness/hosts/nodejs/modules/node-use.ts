/** Finds out from its bundle whether a program uses `seedquake/node`. */

import type { PackedProgram, ProgramBundle } from "./bundle.ts";

export interface NodeUse {
  /** The names in calls such as `ctx.fact("leader")`. A scenario can aim faults at these, which it must know before any run. */
  readonly facts: readonly string[];
}

/** Undefined if no module of the program imports it. */
export function nodeUseOf(program: ProgramBundle): NodeUse | undefined {
  const { sources, links } = JSON.parse(program.text) as PackedProgram;
  const isImported = Object.values(links).some((names) => Object.keys(names).some((key) => key.endsWith(" seedquake/node")));
  return isImported ? { facts: [...new Set(Object.values(sources).flatMap(({ code }) => factNamesIn(code)))].sort() } : undefined;
}

export function factNamesIn(code: string): string[] {
  return [...code.matchAll(/\.fact\(\s*["'`]([A-Za-z][\w-]*)["'`]/g)].map(([, name]) => name!);
}
