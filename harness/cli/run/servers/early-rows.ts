/** Prints the rows of the standard disruptions before their campaign ends, which takes minutes. */

import type { Disruption, EarlyRow, TableProgress } from "../../../check/servers/disruptions.ts";
import type { Setting } from "../../../report/reporter.ts";
import { rowLines } from "../../../report/servers/reporters/console-disruptions.ts";
import { disruptionTable } from "../../../report/servers/words/disruptions.ts";
import { addSearches, type SearchFigures } from "../../../run/servers/metrics/search.ts";
import { visible } from "../../../text/data.ts";
import { fullName, type Scenario } from "../../../worlds/scenario.ts";

const indent = "  ";

/** A missing value counts as lost only at the end of its run. */
function describeEarlyRow(scenario: Scenario, row: EarlyRow): { text: string; isBad: boolean } {
  const { label, resumption, lost: failed, result } = disruptionTable(scenario, [row])!.rows[0]!;
  const { missingValues = 0 } = row;
  const missing = missingValues === 0 ? "" : `; missing values: ${missingValues}`;
  const text = `${label}; requests resume: ${resumption}; failed: ${failed}${missing}`;
  return { text, isBad: result === "bad" || missingValues > 0 };
}

export class EarlyRows {
  private readonly print: (text: string) => void;
  /** It shows a line that the result's table will repeat. */
  private readonly preview: (text: string) => void;
  private readonly look: Pick<Setting, "paint" | "width">;
  private readonly totals = new Map<Scenario, SearchFigures>();
  private readonly printed = new Set<string>();

  constructor(print: EarlyRows["print"], look: EarlyRows["look"], preview = print) {
    this.preview = preview;
    this.print = print;
    this.look = look;
  }

  /** Shows a line for each row of a service as soon as it is known. A later sample gets one only if it is the first bad one. */
  addProgress(scenario: Scenario, progress: TableProgress): void {
    const name = visible(fullName(scenario));
    if ("servicesBySeed" in progress) {
      const seeds = progress.servicesBySeed.map((services, i) => `seed ${i + 1} disrupts ${visible(services.join(" and "))}`);
      this.printOnce(name, `${name}: ${seeds.join(", ")}`);
    } else if (progress.row.resumption.kind !== "untested") {
      const { text, isBad } = describeEarlyRow(scenario, progress.row);
      const key = `${name} ${progress.row.name}`;
      this.printOnce(isBad ? `${key} is bad` : key, `${name}: seed ${progress.row.seed}: ${text}`, this.preview);
      this.printed.add(key);
    }
  }

  private printOnce(key: string, text: string, print = this.print): void {
    if (!this.printed.has(key)) print(text);
    this.printed.add(key);
  }

  /** Prints the rows of a store's run that are new, or worse than all so far, since only its end shows the losses. Runs may end in any order. */
  addRun(scenario: Scenario, seed: number, search: SearchFigures): void {
    if (scenario.services !== undefined) return;
    const total = addSearches(this.totals.get(scenario), search);
    this.totals.set(scenario, total);
    const own = (total.disruptions ?? []).filter((row) => row.seed === seed);
    const measured = own.filter(({ resumption }) => resumption.kind !== "untested");
    this.printRows(scenario, `seed ${seed} has ended`, measured);
  }

  /** Prints the whole table, unless a single run has already printed all of it. */
  printTable(scenario: Scenario, rows: readonly Disruption[]): void {
    this.printRows(scenario, "all rows so far", rows);
  }

  private printRows(scenario: Scenario, title: string, disruptions: readonly Disruption[]): void {
    const table = disruptionTable(scenario, disruptions);
    if (table === undefined) return;
    const name = visible(fullName(scenario));
    const { paint, width = Infinity } = this.look;
    // The footnotes are left to the result.
    const { footnote: _footnote, ...bare } = table;
    const lines = rowLines(bare, { paint, width: width - indent.length }, true);
    const text = lines.map((line) => `${indent}${line}`).join("\n");
    this.printOnce(name + text, `${name}: ${title}\n${text}`);
  }
}
