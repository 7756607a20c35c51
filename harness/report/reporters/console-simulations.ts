/** The table of `--verbose` that says why a campaign has made its simulations, and what they took. */

import type { Campaign } from "../../campaign/campaign.ts";
import { type Reason, reasons } from "../../text/run-reasons.ts";
import { fullName } from "../../worlds/scenario.ts";
import type { Paint } from "../reporter.ts";
import { tableLines } from "../words/table.ts";
import { visible } from "../words/text.ts";

const head = ["reason", "count", "virtual", "CPU", "made to"];
const footnote = "CPU times exclude start-up, reports, and the compiler and garbage collector threads";

/** Empty if no worker has run the campaign. */
export function simulationLines({ scenario, timing }: Campaign, paint: Paint): string[] {
  const used = Object.entries(timing.simulations ?? {}).filter(([, { count, cpuMs = 0 }]) => count > 0 || cpuMs >= 50);
  const rows = used.map(([reason, cost]) => [
    reason,
    String(cost.count),
    reason === "start" ? "" : `${(cost.virtualUs / 1e6).toFixed(1)} s`,
    cost.cpuMs === undefined ? "unknown" : `${(cost.cpuMs / 1e3).toFixed(1)} s`,
    reasons[reason as Reason],
  ]);
  if (rows.length === 0) return [];
  const table = [...tableLines(head, rows, Number.POSITIVE_INFINITY, paint), footnote];
  return [`simulations of ${visible(fullName(scenario))}`, ...table.map((line) => `  ${line}`), ""];
}
