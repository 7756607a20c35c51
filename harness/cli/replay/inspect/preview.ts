/** The first run of an inspection. It finds the run that a plain replay would show, and says if that is not the one that was saved. */

import { inspectRuns, type OpenRun } from "../../../hosts/apps/open-run.ts";
import type { RecordedDigest } from "../../../project/load.ts";
import { changesSince, reproduce } from "../../../run/failure/reproduce.ts";
import { changesNote, describeSearch } from "../../../run/failure/reproduce-words.ts";
import { prepare } from "../../../run/prepare.ts";
import type { Prepared } from "../../../run/prepared.ts";
import type { TracedRun } from "../../../run/run.ts";
import { runTraced } from "../../../run/simulate.ts";
import type { Catalogue } from "../../../scenario/catalogue.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import type { Tool } from "./tool.ts";

export interface Preview {
  readonly prepared: Prepared;
  readonly whole: TracedRun;
  /** How many traced runs come before the one that is reported. A stall is confirmed with further runs. */
  readonly index: number;
  /** How the run differs from the one that was saved. */
  readonly note?: string;
}

function runWhole(prepared: Prepared, seed: number, tools: readonly Tool[]): Preview {
  const digests: string[] = [];
  const begin = (run: OpenRun): void => {
    for (const tool of tools) tool.preview?.(run);
  };
  const whole = inspectRuns({ begin, end: (_run, digest) => digests.push(digest) }, () => runTraced(prepared, seed));
  return { prepared, whole, index: digests.indexOf(whole.digest) };
}

export interface PreviewOptions {
  readonly catalogue: Catalogue;
  readonly tools: readonly Tool[];
  readonly recorded: RecordedDigest | undefined;
}

/** Call it in a macrotask. */
export function previewRun(scenario: Scenario, seed: number, { catalogue, tools, recorded }: PreviewOptions): Preview {
  const saved = runWhole(prepare(scenario, catalogue), seed, tools);
  const { digest, violation } = saved.whole;
  const changes = changesSince(scenario, saved.whole);
  if (changes !== undefined) {
    const search = reproduce(saved.prepared, catalogue, saved.whole);
    const note = `${changesNote(changes)}; ${describeSearch(search)}`;
    const nearby = search.found?.stage === "plan" ? undefined : search.found?.scenario;
    if (nearby === undefined) return { ...saved, note };
    return { ...runWhole(prepare(nearby, catalogue), nearby.explicit!.seed, tools), note: `${note}, and that run is shown` };
  }
  if (recorded === undefined || recorded.digest === digest) return saved;
  const outcome = violation === undefined ? "has no violation" : `violates ${violation.check}`;
  return { ...saved, note: `this is not the run of ${recorded.where}: it has another digest, and ${outcome}` };
}
