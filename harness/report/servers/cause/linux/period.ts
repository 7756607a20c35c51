/** Limits a story to the standard disruption that has failed. Its run has gone through others too. */

import type { TracedRun } from "../../../../run/run.ts";

export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Undefined for a shrunk run, in which everything may matter, and if no disruption is to blame. */
export function periodOfDisruption({ disruption, violation }: TracedRun): Period | undefined {
  if (disruption === undefined || disruption.isShrunk === true) return undefined;
  const { fromUs, toUs, damage } = disruption;
  return { fromUs, toUs: damage === "loss" ? toUs : violation!.atUs };
}

/** Returns a test for the events that the story is about. */
export function duringDisruption(run: TracedRun): (event: { readonly atUs: number }) => boolean {
  const period = periodOfDisruption(run);
  return ({ atUs }) => period === undefined || (atUs >= period.fromUs && atUs <= period.toUs);
}
