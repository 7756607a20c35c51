/** The table of steps against faults in a terminal. */

import type { Campaign } from "../../../campaign/campaign.ts";
import type { Setting } from "../../reporter.ts";
import { cellLines, columnGap, fitColumns } from "../../words/columns.ts";
import { stepTable, stepTableTitle } from "../words/step-table.ts";

/** It says what a pass covers, so beside a failure only `--verbose` has it. */
export function stepLines({ metrics: { stepFaults }, failures }: Campaign, setting: Setting): string[] {
  const { paint, width = Infinity, verbose = false } = setting;
  if (stepFaults === undefined || (failures.length > 0 && !verbose)) return [];
  const table = stepTable(stepFaults);
  const widths = fitColumns(table, width - columnGap.length);
  const [heading, ...rows] = table.map((cells) => cellLines(cells, widths));
  const lines = [...[stepTableTitle, ...heading!].map((line) => paint("dim", line)), ...rows.flat()];
  return ["", ...lines.map((line) => `${columnGap}${line}`), ""];
}
