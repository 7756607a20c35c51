/** Orders disruptions by the damage that they did. */

import {
  type Disruption,
  interruptionUs,
  judgedFailures,
  type Resumption,
  samplesOf,
} from "../../../check/servers/disruptions.ts";

/** Two outages differ only if both limits are exceeded, since timers alone cause smaller gaps. */
const minGap = { us: 2_000_000, factor: 1.25 } as const;

/** Explains `losesMore` and `resumesLater` to the reader. */
export const meaningOfWorse =
  "another case keeps the writes that this one loses, resumes where this one does not, or has an outage that is both over 2 s and over 20% shorter";

/** Explains `failsMore` and `resumesLater` for the table of a service. */
export const meaningOfWorseService =
  "another case fails no request where this one does, resumes where this one does not, or has an outage that is both over 2 s and over 20% shorter";

/** An outage that ends only with its fault may last for any time. */
const outageLevels: Readonly<Record<Resumption["kind"], number>> = {
  untested: 0,
  uninterrupted: 0,
  resumed: 0,
  returned: 1,
  never: 2,
};

/** The longest outage of all samples. It is finite, so that two can be subtracted. */
function outageUs(row: Disruption): number {
  const shownUs = samplesOf(row).map((sample) => {
    const isFromFaultEnd = row.service !== undefined && sample.resumption.kind !== "never";
    return (isFromFaultEnd ? sample.afterFaultUs : undefined) ?? interruptionUs(sample);
  });
  return Math.min(Number.MAX_SAFE_INTEGER, Math.max(...shownUs));
}

function outageLevel(row: Disruption): number {
  return Math.max(...samplesOf(row).map(({ resumption }) => outageLevels[resumption.kind]));
}

function maxWrites(row: Disruption, kind: "lost" | "missed"): number {
  return Math.max(...samplesOf(row).map(({ writes }) => writes?.[kind] ?? 0));
}

/** 2 if a sample lost writes, 1 if some reads lacked them, and otherwise 0. Undefined if losses were not counted. */
export function lossLevel(row: Disruption): number | undefined {
  if (samplesOf(row).every(({ writes }) => writes === undefined)) return undefined;
  return maxWrites(row, "lost") > 0 ? 2 : Math.sign(maxWrites(row, "missed"));
}

/** Compares the worst samples. What was not counted is neither better nor worse. */
export function losesMore(row: Disruption, other: Disruption): boolean {
  return areTested(row, other) && (lossLevel(row) ?? 0) > (lossLevel(other) ?? Number.POSITIVE_INFINITY);
}

/** Counts depend on timing, so only the difference between some failed requests and none is clear. */
export function failsMore(row: Disruption, other: Disruption): boolean {
  const hasFailures = samplesOf(row).some((sample) => (judgedFailures(sample) ?? 0) > 0);
  return areTested(row, other) && hasFailures && samplesOf(other).every(({ requests }) => requests?.failed === 0);
}

function areTested(...rows: Disruption[]): boolean {
  return rows.every(({ resumption }) => resumption.kind !== "untested");
}

/** Compares the worst samples. */
export function resumesLater(row: Disruption, other: Disruption): boolean {
  if (!areTested(row, other)) return false;
  // The time of a service leaves out the fault, so two that have both waited for its end can be compared.
  const areTimed = outageLevel(row) === outageLevel(other) && (row.service !== undefined || outageLevel(row) === 0);
  if (!areTimed) return outageLevel(row) > outageLevel(other);
  const otherUs = outageUs(other);
  return outageUs(row) > Math.max(otherUs + minGap.us, otherUs * minGap.factor);
}

/** Lost writes count before any outage. Undefined if no row did damage. */
export function worstOf(rows: readonly Disruption[]): Disruption | undefined {
  if (rows[0]?.service !== undefined)
    return highest(rows, (row) => [maxWrites(row, "lost"), Number(row.endsSessions === true), outageUs(row)]);
  return highest(rows, (row) => [maxWrites(row, "lost"), maxWrites(row, "missed"), outageLevel(row), outageUs(row)]);
}

/** Rows tie if the table shows the same time for them. Empty if no row interrupted the writes. */
export function longestOf(rows: readonly Disruption[]): Disruption[] {
  const tenths = (row: Disruption): number => Math.max(1, Math.round(outageUs(row) / 100_000));
  const interrupted = rows.filter((row) => outageUs(row) > 0);
  const most = Math.max(...interrupted.map(tenths));
  return interrupted.filter((row) => tenths(row) === most);
}

function highest(rows: readonly Disruption[], rankOf: (row: Disruption) => number[]): Disruption | undefined {
  const ranked = rows.map((row) => ({ row, rank: rankOf(row) }));
  ranked.sort((a, b) => b.rank.map((value, i) => value - a.rank[i]!).find((gap) => gap !== 0) ?? 0);
  return ranked.find(({ rank }) => rank.some((value) => value > 0))?.row;
}
