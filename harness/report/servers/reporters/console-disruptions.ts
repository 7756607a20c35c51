/** The table of standard disruptions in a terminal. */

import type { Campaign } from "../../../campaign/campaign.ts";
import type { Setting } from "../../reporter.ts";
import { isBriefPass } from "../../reporters/console-pass.ts";
import { cellLines, fitColumns, columnGap as gap } from "../../words/columns.ts";
import { wrapped } from "../../words/wrap.ts";
import { compareCases } from "../words/comparison.ts";
import { comparisonCells, countedIn } from "../words/comparison-cells.ts";
import {
  cellsOf,
  type DisruptionRow,
  type DisruptionTable,
  describeServers,
  disruptionTable,
  uncheckedWork,
} from "../words/disruptions.ts";

type Look = Pick<Setting, "paint" | "width">;

/** The first lines of a campaign's result, below its verdict. */
export function disruptionLines(campaign: Campaign, setting: Look & Pick<Setting, "verbose">): string[] {
  const { scenario, metrics, failures } = campaign;
  const { paint, width = Infinity, verbose = false } = setting;
  const inner = width - gap.length;
  const table = disruptionTable(scenario, metrics.search?.disruptions);
  const isBrief = isBriefPass(campaign, setting);
  const servers = isBrief ? undefined : describeServers(metrics.search);
  // A failure has its own command.
  const hasReplay = verbose || (!isBrief && failures.length === 0);
  const excesses = table === undefined ? [] : excessLines(table, { paint, width: inner });
  const lines = [
    ...(table === undefined ? [] : rowLines(table, { paint, width: inner }, true)),
    ...(hasReplay ? excesses : []),
    ...(table !== undefined && hasReplay && excesses.length === 0 ? replayLines(table, paint) : []),
    ...(servers === undefined ? [] : wrapped(servers, "servers   ", " ".repeat(10), inner)),
  ].map((line) => line && `${gap}${line}`);
  const isUnchecked =
    scenario.services !== undefined &&
    scenario.roundTrip === undefined &&
    campaign.verdict === "as expected" &&
    failures.length === 0;
  const first = isUnchecked ? wrapped(uncheckedWork, gap, gap + gap, width) : [];
  return [...first, ...(table === undefined ? lines : ["", ...lines, ""])];
}

/** The heading, the rows and the footnote. A reason why a row was not tested runs over the columns to its right. */
export function rowLines({ head, rows, footnote, isOfService }: DisruptionTable, look: Look, hasSeeds: boolean): string[] {
  const { paint, width = Infinity } = look;
  const seedOf = ({ seed }: DisruptionRow): string => (hasSeeds ? String(seed ?? "") : "");
  const withSeed = (row: typeof head, seed: string): string[] => [...cellsOf({ head }, row), seed];
  const seedHead = hasSeeds && rows.some(({ result }) => result !== "untested") ? "seed" : "";
  const cells = rows.map((row) => (row.result === "untested" ? [row.label] : withSeed(row, seedOf(row))));
  const whole = withSeed(head, seedHead);
  const fits = cellLines(whole, fitColumns([whole, ...cells], Infinity))[0]!.length <= width;
  const heading = fits || isOfService ? whole : withSeed({ ...head, resumption: "outage", lost: "writes lost" }, seedHead);
  const widths = fitColumns([heading, ...cells], width);
  const body = rows.flatMap((row, i) => {
    if (row.result !== "untested")
      return cellLines(cells[i]!, widths).map((line) => (row.result === "bad" ? paint("yellow", line) : line));
    const text = seedOf(row) === "" ? row.resumption : `${row.resumption} (seed ${seedOf(row)})`;
    return cellLines([row.label, text], [widths[0]!, Math.min(text.length, width - widths[0]! - gap.length)]);
  });
  return [...cellLines(heading, widths).map((line) => paint("dim", line)), ...body, ...footnoteLines(footnote, look)];
}

/** Says how the requests failed in the rows that exceed a limit. Rows of one seed share a command. */
export function excessLines({ rows }: DisruptionTable, { paint, width = Infinity }: Look, hasCommands = true): string[] {
  const excesses = rows.flatMap(({ excess }) => excess ?? []);
  const lines = excesses.flatMap(({ title, errors, replay }, i) => [
    ...wrapped(title, "", gap, width),
    ...errors.flatMap((error) => wrapped(error, gap, gap + gap, width)),
    ...(hasCommands && replay !== excesses[i + 1]?.replay ? [`replay    ${paint("cyan", replay)}`] : []),
  ]);
  return lines.length === 0 ? [] : ["", ...lines];
}

function footnoteLines(footnote: string | undefined, { paint, width = Infinity }: Look): string[] {
  return footnote ? wrapped(footnote, "", gap, width).map((line) => paint("dim", line)) : [];
}

/** The tables of each file's cases in adjacent columns. An empty line follows each file. */
export function comparisonLines(campaigns: readonly Campaign[], { paint, width = Infinity }: Look): string[] {
  const inner = width - gap.length;
  return compareCases(campaigns).flatMap((comparison) => {
    const { rows, footnote } = comparisonCells(comparison);
    const widths = fitColumns(rows, inner);
    const lines = [...rows.flatMap((cells) => cellLines(cells, widths)), ...footnoteLines(footnote, { paint, width: inner })];
    return [
      `outages and ${countedIn(comparison)} in the cases of ${comparison.file}:`,
      ...lines.map((line) => `${gap}${line}`),
      "",
    ];
  });
}

/** One command stands for all rows, as they differ only in the seed. */
function replayLines({ rows }: DisruptionTable, paint: Look["paint"]): string[] {
  const [first, ...others] = rows.filter(({ replay }) => replay !== undefined);
  if (first === undefined) return [];
  const hint = others.some(({ seed }) => seed !== first.seed) ? " (or another row's seed)" : "";
  return [`replay    ${paint("cyan", first.replay!)}${hint}`];
}
