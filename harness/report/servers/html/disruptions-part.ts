/** The table of disruptions for a page: the cells that the console has, with the strips and the marks of the worst rows. */

import type { Disruption, RowName } from "../../../check/servers/disruptions.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import type { PageDisruption, PageDisruptions } from "../../html/model.ts";
import { longestOf, lossLevel, worstOf } from "../words/damage.ts";
import { disruptionTable } from "../words/disruptions.ts";

/** `failed`: the disruptions in which a check was violated. Undefined if there are no rows. */
export function pageDisruptions(
  scenario: Scenario,
  disruptions: readonly Disruption[] = [],
  failed: readonly RowName[] = [],
): PageDisruptions | undefined {
  const table = disruptionTable(scenario, disruptions);
  if (table === undefined) return undefined;
  const [worst, longest] = [worstOf(disruptions), longestOf(disruptions)];
  const rows = disruptions.map((row, i): PageDisruption => {
    const { name, strip } = row;
    // An outage that ends within the limits is no damage, however long it is.
    const isDamaged = table.rows[i]!.result === "bad" || failed.includes(name);
    const rank = row === worst && isDamaged ? "worst" : longest.includes(row) ? "longest outage" : undefined;
    return {
      ...table.rows[i]!,
      name,
      ...(strip && { strip }),
      ...((lossLevel(row) ?? 0) > 0 && { hasLoss: true }),
      ...(lossLevel(row) === 1 && { isOnlyMissed: true }),
      ...(row.resumption.kind === "never" && { neverResumed: true }),
      ...(rank && { rank }),
      ...(failed.includes(name) && { hasViolation: true }),
    };
  });
  return { ...table, rows };
}
