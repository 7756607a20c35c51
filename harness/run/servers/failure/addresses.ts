/** Whether a failure needs a container of a compose file to get another address. A new pod always gets one. */

import type { Prepared } from "../../prepared.ts";
import type { TracedRun } from "../../run.ts";
import { runOnce } from "../../simulate.ts";

/** Runs the plan of a failure with addresses that never change. Sets `needsNewAddress` if that run passes. */
export function withKeptAddresses(prepared: Prepared, run: TracedRun): TracedRun {
  if (run.violation === undefined) return run;
  // The system has recovered from the changes before the disruption that has failed, so they are not worth a run.
  const { fromUs = 0, toUs = Number.POSITIVE_INFINITY } = run.disruption ?? {};
  const hasMoved = run.trace.some(
    (record) =>
      record.kind === "log" &&
      record.atUs >= fromUs &&
      record.atUs <= toUs &&
      record.event?.kind === "address" &&
      prepared.world.containers?.get(record.node)?.isReplacedAtStop === false,
  );
  if (!hasMoved) return run;
  // Only a pass matters here, so a violation needs no control runs.
  const kind: Prepared["kind"] = { ...prepared.kind, confirm: (_prepared, _seed, recording) => recording };
  const { violation, unknown } = runOnce({ ...prepared, kind, keepsAddresses: true }, run.seed, {
    plan: run.plan,
    reuses: "run",
  });
  return violation === undefined && unknown === undefined ? { ...run, needsNewAddress: true } : run;
}
