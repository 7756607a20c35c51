/** Adds runs for the standard disruptions that were skipped, because an earlier one of their run had failed or taken too long. */

import { makeUpSeedOf, namesInOrder } from "../../check/disruptions.ts";
import { isOfDisruptions } from "../../scenario/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { type Dispatch, type Steps, wait } from "../dispatch.ts";
import type { CampaignOptions } from "../options.ts";
import type { CampaignTotals } from "../totals.ts";

/** A campaign that has only the runs of its table keeps to their number, unless a limit needs every row. */
function needsAllRows({ limits }: Scenario, { metrics, runs }: CampaignTotals): boolean {
  const seeds = new Set(metrics.search?.disruptions?.flatMap(({ seed }) => seed ?? []));
  return limits.some(isOfDisruptions) || runs > seeds.size;
}

/** Adds the runs to `totals`. Each begins with the first skipped disruption, and goes on with those that follow it. */
export function* makeUpSkippedRows(
  dispatch: Pick<Dispatch, "batch">,
  scenario: Scenario,
  totals: CampaignTotals,
  { bail, interrupted, onRun }: Pick<CampaignOptions, "bail" | "interrupted" | "onRun">,
): Steps<void> {
  if (!needsAllRows(scenario, totals)) return;
  const table = namesInOrder(totals.metrics.search?.disruptions ?? []);
  for (const name of table) {
    if (interrupted?.() === true || (bail === true && totals.counts.invalid > 0)) return;
    const latest = totals.metrics.search?.disruptions?.find((row) => row.name === name);
    if (latest?.omission !== "skipped") continue;
    const task = { kind: "batch", scenario, firstSeed: makeUpSeedOf(name, table), count: 1, once: true } as const;
    for (const run of (yield* wait(dispatch.batch(task))) ?? []) {
      totals.add(run);
      onRun?.(run);
    }
  }
}
