/** Prints the rows of the standard disruptions before their campaign ends, which takes minutes. */

import type { Disruption } from "../../../check/servers/disruptions.ts";
import type { Setting } from "../../../report/reporter.ts";
import { rowLines } from "../../../report/servers/reporters/console-disruptions.ts";
import { disruptionTable } from "../../../report/servers/words/disruptions.ts";
import { addSearches, type SearchFigures } from "../../../run/servers/metrics/search.ts";
import { visible } from "../../../text/data.ts";
import { fullName, type Scenario } from "../../../worlds/scenario.ts";

const indent = "  ";

export class EarlyRows {
  private readonly print: (text: string) => void;
  private readonly look: Pick<Setting, "paint" | "width">;
  private readonly totals = new Map<Scenario, SearchFigures>();
  private readonly printed = new Set<string>();

  constructor(print: EarlyRows["print"], look: EarlyRows["look"]) {
    this.print = print;
    this.look = look;
  }

  /** Prints the rows of a run that are new, or worse than all so far. Runs may end in any order. */
  addRun(scenario: Scenario, seed: number, search: SearchFigures): void {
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
    if (this.printed.has(name + text)) return;
    this.printed.add(name + text);
    this.print(`${name}: ${title}\n${text}`);
  }
}
