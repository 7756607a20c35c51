/** Puts the tables of disruptions of one file's cases into adjacent columns, for all reports. */

import { type Disruption, namesInOrder, type RowName } from "../../../check/servers/disruptions.ts";
import type { Scenario } from "../../../worlds/scenario.ts";
import { visible } from "../../words/text.ts";
import { failsMore, losesMore, resumesLater } from "./damage.ts";
import { type DisruptionRow, type DisruptionTable, disruptionTable } from "./disruptions.ts";

/** The parts of a campaign that are compared. */
export interface ComparedCase {
  readonly scenario: Pick<Scenario, "file" | "case" | "strategy">;
  readonly metrics: { readonly search?: { readonly disruptions?: readonly Disruption[] } };
}

export interface ComparedCell extends DisruptionRow {
  /** Whether another case does clearly better. One may lose writes, and the other be slower. */
  readonly isWorse: boolean;
  /** In what it is worse. */
  readonly drawbacks: readonly ("missing writes" | "failed requests" | "longer outage")[];
  readonly isOfService?: true;
}

export interface ComparedRow {
  readonly name: RowName;
  /** The labels of its cells, each once. */
  readonly label: string;
  /** One for each case. It is null if that case has no such row. */
  readonly cells: readonly (ComparedCell | null)[];
}

/** Plain data, which pages embed. */
export interface Comparison {
  readonly file: string;
  /** `index`: its place among the campaigns that were given. */
  readonly cases: readonly { readonly name: string; readonly index: number }[];
  readonly rows: readonly ComparedRow[];
  /** The footnotes of the tables, each once. */
  readonly footnote?: string;
}

interface Column {
  readonly name: string;
  readonly index: number;
  readonly disruptions: readonly Disruption[];
  readonly table: DisruptionTable;
}

/** Returns one comparison for each file of which several cases have a table. */
export function compareCases(campaigns: readonly ComparedCase[]): Comparison[] {
  const byFile = new Map<string, Column[]>();
  for (const [index, { scenario, metrics }] of campaigns.entries()) {
    const disruptions = metrics.search?.disruptions ?? [];
    const table = disruptionTable(scenario, disruptions);
    if (table === undefined || scenario.case === undefined) continue;
    const column = { name: visible(scenario.case), index, disruptions, table };
    byFile.set(scenario.file, [...(byFile.get(scenario.file) ?? []), column]);
  }
  return [...byFile].flatMap(([file, columns]) => (columns.length > 1 ? compare(file, columns) : []));
}

function compare(file: string, columns: readonly Column[]): Comparison {
  const footnotes = new Set(columns.flatMap(({ table }) => table.footnote ?? []));
  return {
    file: visible(file),
    cases: columns.map(({ name, index }) => ({ name, index })),
    rows: namesInOrder(columns.flatMap(({ disruptions }) => disruptions)).flatMap((name) => compareRow(name, columns) ?? []),
    ...(footnotes.size > 0 && { footnote: [...footnotes].join("; ") }),
  };
}

function compareRow(name: RowName, columns: readonly Column[]): ComparedRow | undefined {
  const all = columns.flatMap(({ disruptions }) => disruptions.filter((row) => row.name === name));
  if (all.length === 0) return undefined;
  const cells = columns.map(({ disruptions, table }) => {
    const place = disruptions.findIndex((row) => row.name === name);
    if (place < 0) return null;
    const row = disruptions[place]!;
    const drawbacks: ComparedCell["drawbacks"][number][] = [];
    if (all.some((other) => losesMore(row, other))) drawbacks.push("missing writes");
    if (all.some((other) => failsMore(row, other))) drawbacks.push("failed requests");
    if (all.some((other) => resumesLater(row, other))) drawbacks.push("longer outage");
    const { isOfService } = table;
    return { ...table.rows[place]!, isWorse: drawbacks.length > 0, drawbacks, ...(isOfService && { isOfService }) };
  });
  const labels = new Set(cells.flatMap((cell) => cell?.label ?? []));
  return { name, label: [...labels].join(" / "), cells };
}
