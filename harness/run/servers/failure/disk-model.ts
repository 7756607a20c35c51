/** Whether a failure needs the strict disk model. */

import { sameKind } from "../../failure/shrink/search.ts";
import type { Prepared } from "../../prepared.ts";
import type { TracedRun } from "../../run.ts";
import { runOnce } from "../../simulate.ts";

/** What a power cut leaves is random, so one run that passes proves little. */
const tries = 16;

/** Runs the plan of a failure under ext4, with other outcomes of its power cuts each time. Sets `passesOnExt4` if none of them fails. */
export function withDiskModel(prepared: Prepared, run: TracedRun): TracedRun {
  const { scenario, world } = prepared;
  if (
    run.violation === undefined ||
    !world.policy.hasProcesses ||
    !world.repeats ||
    (scenario.disk ?? world.diskModel) === "ext4"
  )
    return run;
  if (!run.trace.some((record) => record.kind === "crash" && record.lost + record.torn > 0)) return run;
  const onExt4: Prepared = { ...prepared, scenario: { ...scenario, disk: "ext4" } };
  for (let diskSalt = 0; diskSalt < tries; diskSalt++) {
    const { violation, unknown } = runOnce(onExt4, run.seed, { plan: run.plan, diskSalt, reuses: "run" });
    if (unknown !== undefined || sameKind(violation, run.violation)) return run;
  }
  return { ...run, passesOnExt4: tries };
}
