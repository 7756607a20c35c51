/** The code coverage of Go roles: loads their layouts, and adds the counters of each process to its run. */

import { readFileSync } from "node:fs";
import type { CodeMap } from "../../../sim/servers/activity.ts";
import { readCounters } from "../../go/coverage/counters.ts";
import type { CoverageLayout } from "../../go/coverage/layout.ts";
import type { GoProcessOptions } from "../../go/native/process.ts";
import { activity } from "../../machine/activity.ts";
import type { BuiltGoProgram, HostedGoProgram } from "./prepare.ts";

/** By their URLs. */
const layouts = new Map<string, CoverageLayout>();

function layoutOf({ layoutFile }: BuiltGoProgram, folder: string): CoverageLayout | undefined {
  if (layoutFile === undefined) return undefined;
  const url = new URL(layoutFile, folder);
  if (!layouts.has(url.href)) layouts.set(url.href, JSON.parse(readFileSync(url, "utf8")));
  return layouts.get(url.href);
}

/** `folder`: the URL of the folder that has the executables. Undefined if one was not built. */
export function codeMapsOf(programs: readonly HostedGoProgram[], folder: string): CodeMap[] | undefined {
  const built = programs.filter((program) => "hash" in program);
  if (built.length < programs.length) return undefined;
  return built.flatMap((program) => {
    const layout = layoutOf(program, folder);
    return layout === undefined ? [] : [{ program: program.hash, files: layout.files }];
  });
}

/** What a process of this program does before it ends. Undefined if its coverage is not measured. */
export function counterReader(program: BuiltGoProgram, folder: string): GoProcessOptions["beforeEnd"] {
  const layout = layoutOf(program, folder);
  if (layout === undefined || activity === undefined) return undefined;
  const bits = activity.blocksOf(program.hash, layout.blockCount);
  return (read) => readCounters(layout, read, bits);
}
