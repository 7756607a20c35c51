/** Selects the maintenance operations that a story shows. No checker names them, but they often prepare a failure. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";

const maxShown = 4;

/** The latest ones that began before the violation, with the last one of each kind first. Those that were refused have changed nothing. */
export function shownMaintenance({ maintenance = [], violation }: TracedRun): readonly RecordedOperation[] {
  const latestFirst = maintenance
    .filter(({ outcome, invokedAtUs }) => outcome !== "fail" && invokedAtUs <= violation!.atUs)
    .toReversed();
  const lastOfKinds = latestFirst.filter((one) => latestFirst.find(({ input }) => input.f === one.input.f) === one);
  return [...new Set([...lastOfKinds, ...latestFirst])].slice(0, maxShown);
}
