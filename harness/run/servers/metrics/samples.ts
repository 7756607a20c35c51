/** Merges the samples that several runs have taken of the standard disruptions. */

import {
  type Disruption,
  interruptionUs,
  judgedFailures,
  namesInOrder,
  type Sample,
  samplesOf,
  worstBy,
} from "../../../check/servers/disruptions.ts";
import { downtimeUs } from "../../metrics/figures.ts";

/** A row keeps the sample with the largest value of each of these. A negated one gives a minimum. */
const keptFigures: readonly ((sample: Sample) => number | undefined)[] = [
  interruptionUs,
  (sample) => -interruptionUs(sample),
  downtimeUs,
  (sample) => sample.requests && -downtimeUs(sample),
  judgedFailures,
  ({ requests }) => requests?.failed,
  ({ requests }) => requests && -requests.failed,
  ({ requests }) => requests?.resent,
  ({ writes }) => writes?.repeated,
  ({ writes }) => writes?.lost,
  ({ writes }) => writes && -writes.lost,
  ({ writes }) => writes?.lostUs,
  ({ writes }) => writes?.missed,
  ({ writes, uncountedLosses }) => uncountedLosses && uncountedLosses + (writes?.lost ?? 0),
];

/** These figures decide which sample is the worst, the most important first. */
function rankOf(row: Disruption): number[] {
  const { resumption, writes, omission, seed } = row;
  return [
    Number(resumption.kind !== "untested"),
    Number(resumption.kind === "never"),
    Number(row.caveat !== undefined),
    writes?.lost ?? 0,
    writes?.missed ?? 0,
    Number(writes !== undefined),
    downtimeUs(row),
    // Of two samples that were not tested, the one that got further has the better reason.
    Number(seed !== undefined && omission !== "skipped"),
    -(seed ?? Number.MAX_SAFE_INTEGER),
  ];
}

function worstFirst(a: Disruption, b: Disruption): number {
  const rank = rankOf(a);
  const gaps = rankOf(b).map((value, i) => value - rank[i]!);
  return gaps.find((gap) => gap !== 0) ?? 0;
}

function figuresOf({ seed, resumption, afterFaultUs, writes, requests, uncountedLosses }: Sample): Sample {
  return {
    ...(seed !== undefined && { seed }),
    resumption,
    ...(afterFaultUs !== undefined && { afterFaultUs }),
    ...(writes && { writes }),
    ...(requests && { requests }),
    ...(uncountedLosses !== undefined && { uncountedLosses }),
  };
}

function mergeSamples(rows: readonly Disruption[]): Disruption | undefined {
  const [worst] = rows.toSorted(worstFirst);
  const tested = rows.filter(({ resumption }) => resumption.kind !== "untested");
  if (tested.length < 2) return worst;
  const count = tested.reduce((sum, { samples }) => sum + (samples?.count ?? 1), 0);
  const all = tested.flatMap(samplesOf).sort((a, b) => (a.seed ?? 0) - (b.seed ?? 0));
  const kept = keptFigures.map((figure) => worstBy(all, figure));
  const extremes = all.filter((sample) => kept.includes(sample)).map(figuresOf);
  return { ...worst!, samples: { count, extremes } };
}

/** Returns one row for each disruption. The result does not depend on the order of the runs. */
export function mergeRows(rows: readonly Disruption[]): Disruption[] {
  return namesInOrder(rows).flatMap((name) => mergeSamples(rows.filter((row) => row.name === name)) ?? []);
}
