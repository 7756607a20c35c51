/**
 * The figures that a baseline keeps of a failing scenario, and the rule for when they are worse.
 * Without them, one known lost write would hide the loss of all data. This module is pure.
 */

import { z } from "zod";
import { type Disruption, samplesOf, worstBy } from "../../check/servers/disruptions.ts";
import { allowsNoFailure, amount, disruptionFigures, neverUs } from "../../run/metrics/figures.ts";
import { limitName } from "../../scenario/index.ts";
import { edition } from "../../scenario/stored/edition.ts";
import type { FigureName, Limit, Scenario } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { knownGapsOf, knownGapsSchema, newGaps } from "./gaps.ts";

const whole = z.int().min(0);
const rowSchema = z.strictObject({
  seed: whole,
  /** A column has a seed here if another run than that of `seed` has its worst value. */
  seeds: z.record(z.string(), whole).optional(),
  "lost-writes": whole.optional(),
  /** Whether that loss reached back to the last restart. Releases up to 0.11.0 did not record it. */
  losesAll: z.boolean().optional(),
  "writes-resume": z.number().min(0).optional(),
  "failed-requests": whole.optional(),
  "requests-resume": z.number().min(0).optional(),
  "no-failures-in": whole.optional(),
});

/** The values are counts, or times in µs. */
export const knownFiguresSchema = z.strictObject({
  /** The edition that has measured them. Releases up to 0.13.0 did not record it. */
  edition: z.int().min(1).optional(),
  baseSeed: whole,
  ...knownGapsSchema.shape,
  /** The digest of all its runs. Releases up to 0.11.0 did not record it. */
  digest: z.string().optional(),
  /** The value of each exceeded limit, by its name. */
  limits: z.record(z.string(), z.number().min(0)),
  /** Each tested disruption, by its name. A row without a problem is kept for its seed. */
  rows: z.record(z.string(), rowSchema),
});

export type KnownFigures = z.output<typeof knownFiguresSchema>;
type Row = z.output<typeof rowSchema>;

/** A figure that differs from the baseline. */
export interface FigureChange {
  /** "limit latency", or "disruption power-cut lost-writes". */
  readonly check: string;
  readonly sentence: string;
  /** Whether it fails the gate. */
  readonly isNew: boolean;
}

const columns = ["lost-writes", "writes-resume", "failed-requests", "requests-resume"] as const;
type Column = (typeof columns)[number] | "no-failures-in";

function columnsOf({ scenario }: Campaign, name: string): readonly Column[] {
  return allowsNoFailure({ name }, scenario.limits) ? [...columns, "no-failures-in"] : columns;
}

/** A value is clearly worse if it exceeds the known one times this factor, plus its margin. */
const factor = 2;
/** These allow for the writes that are in flight, and for one more timeout of a client in µs. */
const margins: Partial<Record<FigureName, number>> = {
  "lost-writes": 5,
  "writes-resume": 2_000_000,
  "failed-requests": 5,
  "repeated-writes": 5,
  "no-failures-in": 5,
  "requests-resume": 2_000_000,
};

/** Whether a value is above `allowed`, and either was not before or is clearly worse. */
function isWorse(figure: FigureName, allowed: number, before = 0, now = 0): boolean {
  if (now <= allowed) return false;
  return before <= allowed || now > factor * before + (margins[figure] ?? 0);
}

/** A row can lose only what was written since the last restart. So a loss that has grown to all of that needs only exceed the margin. */
function losesEverything(column: Column, known: Row | undefined, row: Disruption | undefined): boolean {
  if (column !== "lost-writes" || known?.losesAll !== false || row?.writes?.losesAll !== true) return false;
  return row.writes.lost > known[column]! + margins[column]!;
}

function isWorseRow(column: Column, allowed: number, known: Row | undefined, row: Disruption | undefined): boolean {
  const value = valueIn(row, column) ?? 0;
  return isWorse(column, allowed, known?.[column], value) || (value > allowed && losesEverything(column, known, row));
}

/** A value is far worse if it exceeds the known one times this factor, plus its margin. */
const farFactor = 10;

/**
 * Whether other seeds explain a worse value. `again` is what the recorded seeds give now.
 * An unchanged system repeats `before`, so other seeds alone never fail the gate.
 */
function isDueToSeeds(figure: FigureName, allowed: number, before: number, now: number, again: number): boolean {
  const isFarWorse = now > farFactor * Math.max(before, allowed) + (margins[figure] ?? 0);
  return isFarWorse ? again <= before : !isWorse(figure, allowed, before, again);
}

function limitOn(column: Column, { limits }: Scenario): number | undefined {
  return limits.find(({ figure }) => figure === column)?.most;
}

/** Without a limit, no write may be lost, and writes or requests must resume at some time. */
function allowedIn(column: Column, scenario: Scenario): number {
  return limitOn(column, scenario) ?? (column === "lost-writes" ? 0 : neverUs - 1);
}

/** Limits are judged only where no violation is expected. */
export function exceededLimits({ scenario, figures }: Campaign): Limit[] {
  if (scenario.expect.kind !== "valid") return [];
  return scenario.limits.filter((limit) => (figures[limitName(limit)] ?? 0) > limit.most);
}

function tableOf({ metrics }: Campaign): readonly Disruption[] {
  return metrics.search?.disruptions ?? [];
}

/** Undefined if it was not measured. Losses that belong to no row count in the last one. */
function valueIn(row: Disruption | undefined, column: Column): number | undefined {
  if (row === undefined) return undefined;
  const { uncountedLosses } = row;
  const value = disruptionFigures([row]).find(({ figure }) => figure === column)?.value;
  if (column !== "lost-writes" || uncountedLosses === undefined) return value;
  return (value ?? 0) + uncountedLosses;
}

/** Returns a row of the campaign with the figures of the sample that is worst in this column. */
function worstIn(campaign: Campaign, name: string, column: Column): Disruption | undefined {
  const row = tableOf(campaign).find((one) => one.name === name);
  if (row === undefined) return undefined;
  const common = { name: row.name, label: row.label, servers: row.servers };
  const samples = samplesOf(row).map((sample) => ({ ...common, ...sample }));
  return worstBy(samples, (sample) => valueIn(sample, column)) ?? row;
}

function recordedSeed({ seed, seeds }: Row, column: Column): number {
  return seeds?.[column] ?? seed;
}

/** The consecutive seeds of a campaign, without those that make up for skipped disruptions. */
export function seedsOf({ baseSeed, runs, metrics }: Campaign): Pick<KnownFigures, "baseSeed" | "runs"> {
  return { baseSeed, runs: runs - (metrics.search?.makeUpRuns ?? 0) };
}

/** Whether a baseline can accept the campaign, and keeps figures of it. */
export function hasFigures(campaign: Campaign): boolean {
  const { verdict, scenario, runs } = campaign;
  return (
    verdict !== "as expected" &&
    verdict !== "interrupted" &&
    runs > 0 &&
    scenario.testCommand === undefined &&
    !isUnjudged(campaign)
  );
}

/**
 * Whether no run has a verdict. Such a campaign has tested nothing, so no baseline accepts it. A run that is inconclusive only because it has
 * used something that the simulation lacks was checked, and its shortfalls list what it has not passed.
 */
export function isUnjudged({ runs, unknown, scenario, observations = [] }: Campaign): boolean {
  const wasChecked = observations.some((one) => one.class === "lacking" && one.hasDecided === true);
  return runs > 0 && unknown === runs && scenario.testCommand === undefined && !wasChecked;
}

/** Whether the campaign has run exactly the seeds of the baseline. */
export function hasKnownSeeds(campaign: Campaign, known: KnownFigures): boolean {
  const { baseSeed, runs } = seedsOf(campaign);
  return baseSeed === known.baseSeed && runs === known.runs;
}

/** What a baseline records. Undefined unless `hasFigures`. */
export function knownFiguresOf(campaign: Campaign): KnownFigures | undefined {
  if (!hasFigures(campaign)) return undefined;
  const rows: Record<string, Row> = {};
  for (const row of tableOf(campaign)) {
    if (row.seed === undefined || row.resumption.kind === "untested") continue;
    const known: Row = { seed: row.seed };
    for (const column of columnsOf(campaign, row.name)) {
      const worst = worstIn(campaign, row.name, column)!;
      const value = valueIn(worst, column);
      if (value === undefined) continue;
      known[column] = value;
      if (column === "lost-writes" && value > 0) known.losesAll = worst.writes?.losesAll === true;
      if (worst.seed !== row.seed) known.seeds = { ...known.seeds, [column]: worst.seed! };
    }
    rows[row.name] = known;
  }
  const names = exceededLimits(campaign).map(limitName);
  const limits = Object.fromEntries(names.map((name) => [name, campaign.figures[name]!]));
  return {
    edition,
    baseSeed: campaign.baseSeed,
    ...knownGapsOf(campaign),
    runs: seedsOf(campaign).runs,
    digest: campaign.digest,
    limits,
    rows,
  };
}

/** Whether the campaign has any figure that a baseline without figures could not compare. */
export function needsFigures(campaign: Campaign): boolean {
  const { limits, rows, unjudged, shortfalls } = knownFiguresOf(campaign) ?? {};
  return Object.keys({ ...limits, ...rows }).length > 0 || (unjudged ?? 0) > 0 || shortfalls !== undefined;
}

/** The recorded seeds of the rows that the campaign lacks, or that look worse at another seed. */
export function seedsToRemeasure(campaign: Campaign, known: KnownFigures): number[] {
  const seeds = new Set<number>();
  for (const [name, before] of Object.entries(known.rows)) {
    for (const column of columnsOf(campaign, name)) {
      const row = worstIn(campaign, name, column);
      const now = valueIn(row, column);
      const isMissing = now === undefined && before[column] !== undefined;
      const looksWorse = isWorseRow(column, allowedIn(column, campaign.scenario), before, row);
      const seed = recordedSeed(before, column);
      if (row?.seed !== seed && (isMissing || looksWorse)) seeds.add(seed);
    }
  }
  return [...seeds];
}

function compareCell(campaign: Campaign, name: string, column: Column, known: Row | undefined): FigureChange | undefined {
  const { scenario, remeasured } = campaign;
  const own = worstIn(campaign, name, column);
  const seed = known && recordedSeed(known, column);
  const again = remeasured?.rows.find((row) => row.name === name && row.seed === seed);
  const before = known?.[column];
  const check = `disruption ${name} ${column}`;
  const inRow = `in the row "${(own ?? again)?.label ?? name}"`;
  const recorded = `the baseline has ${before === undefined ? "none" : amount(column, before)}`;

  const measured = [again ?? [], own ?? []].flat().filter((row) => valueIn(row, column) !== undefined);
  if (measured.length === 0) {
    if (before === undefined) return undefined;
    // Without the known failure, such a limit would make the scenario inconclusive.
    const isNew = (own ?? again) !== undefined && limitOn(column, scenario) !== undefined;
    return { check, isNew, sentence: `${column} was not measured ${inRow}, and ${recorded}` };
  }
  const allowed = allowedIn(column, scenario);
  const describe = (row: Disruption): string => {
    const extent = losesEverything(column, known, row) ? ", which is all since the last restart" : "";
    return `${column} was ${amount(column, valueIn(row, column)!)} ${inRow} (seed ${row.seed})${extent}, and ${recorded}`;
  };
  const worse = measured.find((row) => isWorseRow(column, allowed, known, row));
  if (worse === undefined) {
    // Other seeds give other times anyway, so those count only where they are a problem.
    const risen = measured.find(
      (row) => hasRisen(column, before, valueIn(row, column)!) && (row.seed === seed || valueIn(row, column)! > allowed),
    );
    return risen && { check, isNew: false, sentence: describe(risen) };
  }
  if (worse === measured[0]) return { check, isNew: true, sentence: describe(worse) };
  const repeated = valueIn(again, column)!;
  const isNew = !isDueToSeeds(column, allowed, before ?? 0, valueIn(worse, column)!, repeated);
  return { check, isNew, sentence: `${describe(worse)}; its seed ${again!.seed} now gives ${amount(column, repeated)}` };
}

/** A rise that rounding hides does not count. */
function hasRisen(figure: FigureName, before: number | undefined, now: number): boolean {
  return before !== undefined && now > before && amount(figure, now) !== amount(figure, before);
}

/** Compares the table of disruptions. Where a recorded seed was run again, that run may clear a worse value. */
export function compareRows(campaign: Campaign, known: KnownFigures): FigureChange[] {
  const names = new Set([...tableOf(campaign).map(({ name }) => name), ...Object.keys(known.rows)]);
  return [...names].flatMap((name) =>
    columnsOf(campaign, name).flatMap((column) => compareCell(campaign, name, column, known.rows[name]) ?? []),
  );
}

/** Compares what the runs have left untested. */
export function compareGaps(campaign: Campaign, known: KnownFigures): FigureChange[] {
  const recorded = hasKnownSeeds(campaign, known) ? campaign : campaign.remeasured?.gaps;
  return newGaps(campaign, recorded, known).map((gap) => ({ ...gap, isNew: true }));
}

/** Compares the limits that were exceeded then and are now, in the same way. */
export function compareLimits(campaign: Campaign, known: KnownFigures): FigureChange[] {
  return exceededLimits(campaign).flatMap((limit) => {
    const { figure, most } = limit;
    const name = limitName(limit);
    const before = known.limits[name];
    const now = campaign.figures[name]!;
    if (before === undefined || !(hasRisen(figure, before, now) || isWorse(figure, most, before, now))) return [];
    const again = campaign.remeasured?.figures?.[name];
    const values = `${name} was ${amount(figure, now)}, and the baseline has ${amount(figure, before)}`;
    return {
      check: `limit ${name}`,
      isNew: isWorse(figure, most, before, now) && (again === undefined || !isDueToSeeds(figure, most, before, now, again)),
      sentence: again === undefined ? values : `${values}; its seeds now give ${amount(figure, again)}`,
    };
  });
}
