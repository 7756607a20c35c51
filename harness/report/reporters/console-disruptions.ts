/** The table of standard disruptions in a terminal. */

import type { Campaign } from "../../campaign/campaign.ts";
import type { Setting } from "../reporter.ts";
import { type DisruptionTable, describeServers, disruptionTable } from "../words/disruptions.ts";
import { wrapped } from "../words/wrap.ts";

type Look = Pick<Setting, "paint" | "width">;

const gap = "  ";

/** The first lines of a campaign's result, below its verdict. */
export function disruptionLines({ scenario, metrics: { search } }: Campaign, { paint, width = Infinity }: Look): string[] {
  const inner = width - gap.length;
  const table = disruptionTable(scenario, search?.disruptions);
  const servers = describeServers(search);
  const lines = [
    ...(table === undefined ? [] : [...rowLines(table, { paint, width: inner }, true), ...replayLines(table, paint)]),
    ...(servers === undefined ? [] : wrapped(servers, "servers   ", " ".repeat(10), inner)),
  ].map((line) => `${gap}${line}`);
  return table === undefined ? lines : ["", ...lines, ""];
}

/** The heading, the rows and the footnote. A reason why a row was not tested runs over the columns to its right. */
export function rowLines(
  { head, rows, footnote }: DisruptionTable,
  { paint, width = Infinity }: Look,
  hasSeeds: boolean,
): string[] {
  const measured = rows.filter(({ result }) => result !== "untested");
  const widthOf = (cells: readonly string[]): number => Math.max(...cells.map(({ length }) => length)) + gap.length;
  const labelWidth = widthOf([head, ...rows].map(({ label }) => label));
  const resumptionWidth = widthOf([head, ...measured].map(({ resumption }) => resumption));
  const seedHead = hasSeeds && measured.length > 0 ? "seed" : "";
  const fits = labelWidth + resumptionWidth + widthOf([head.lost ?? ""]) + seedHead.length <= width;
  const lostHead = head.lost === undefined || fits ? head.lost : "writes lost";
  const lostWidth = lostHead === undefined ? 0 : widthOf([lostHead, ...measured.map(({ lost }) => lost)]);
  const line = (label: string, resumption: string, lost: string, seed: string): string =>
    `${label.padEnd(labelWidth)}${resumption.padEnd(resumptionWidth)}${lost.padEnd(lostWidth)}${seed}`.trimEnd();
  const body = rows.flatMap(({ label, resumption, lost, result, seed }) => {
    const seedText = hasSeeds && seed !== undefined ? String(seed) : "";
    if (result === "untested") {
      const text = seedText === "" ? resumption : `${resumption} (seed ${seedText})`;
      return wrapped(text, label.padEnd(labelWidth), " ".repeat(labelWidth + gap.length), width);
    }
    const text = line(label, resumption, lost, seedText);
    return result === "bad" ? paint("yellow", text) : text;
  });
  const heading = paint("dim", line(head.label, head.resumption, lostHead ?? "", seedHead));
  return [heading, ...body, ...(footnote === undefined ? [] : [paint("dim", footnote)])];
}

/** One command stands for all rows, as they differ only in the seed. */
function replayLines({ rows }: DisruptionTable, paint: Look["paint"]): string[] {
  const [first, ...others] = rows.filter(({ replay }) => replay !== undefined);
  if (first === undefined) return [];
  const hint = others.some(({ seed }) => seed !== first.seed) ? " (or another row's seed)" : "";
  return [`replay    ${paint("cyan", first.replay!)}${hint}`];
}
