/** Words the figures of one row of the standard disruptions, with their range if it has several samples. */

import { type Disruption, interruptionUs, type Sample, samplesOf, worstBy } from "../../../check/servers/disruptions.ts";
import { visible } from "../../words/text.ts";

/** A time above zero is never shown as 0.0. */
export function seconds(us: number): string {
  return us === 0 ? "0" : (Math.max(1, Math.round(us / 100_000)) / 10).toFixed(1);
}

export function range<T>(min: T, max: T): string {
  return min === max ? `${max}` : `${min} to ${max}`;
}

/** Returns "17 s of writes" for the `lostUs` of a row. */
function describeLostPeriod(us: number): string {
  return `${us < 9_950_000 ? seconds(us) : Math.round(us / 1_000_000)} s of writes`;
}

function describeTimes({ servers }: Disruption, fastest: Sample, { resumption }: Sample): string {
  const min = seconds(interruptionUs(fastest));
  switch (resumption.kind) {
    case "uninterrupted":
      return "no interruption";
    case "resumed":
      return `${range(min, seconds(resumption.afterUs))} s`;
    case "returned": {
      const returned = `only after ${servers.length > 1 ? "they" : "it"} returned`;
      const max = seconds(resumption.afterUs);
      if (fastest.resumption.kind === "returned") return `${returned} (${range(min, max)} s)`;
      return `${min} s to ${returned} (${max} s)`;
    }
    case "never":
      return fastest.resumption.kind === "never" ? "never" : `${min} s to never`;
    case "untested":
      return `not tested: ${visible(resumption.reason)}`;
  }
}

/** Returns "3.8 s" or "3.8 to 7.1 s in 3 runs". It names the slowest seed unless that is the row's own. */
export function describeResumption(row: Disruption): string {
  const slowest = worstBy(samplesOf(row), interruptionUs)!;
  const fastest = worstBy(samplesOf(row), (sample) => -interruptionUs(sample))!;
  const times = describeTimes(row, fastest, slowest);
  if (row.samples === undefined) return times;
  const isOwn = seconds(interruptionUs(slowest)) === seconds(interruptionUs(row));
  return `${times} in ${row.samples.count} runs${isOwn ? "" : ` (slowest: seed ${slowest.seed})`}`;
}

/** Returns "16 of 27 (1.6 s of writes)" or "0 to 1 of 27", or undefined if no sample has a count. */
export function describeLosses(row: Disruption): string | undefined {
  const counts = samplesOf(row).flatMap(({ writes }) => writes ?? []);
  const worst = worstBy(counts, ({ lost }) => lost);
  if (worst === undefined) return undefined;
  const minLost = Math.min(...counts.map(({ lost }) => lost));
  const lostUs = Math.max(...counts.map((one) => one.lostUs ?? 0));
  const missed = Math.max(...counts.map((one) => one.missed ?? 0));
  let text = `${range(minLost, worst.lost)} of ${worst.acknowledged}`;
  if (lostUs > 0) text += ` (${row.samples === undefined ? "" : "up to "}${describeLostPeriod(lostUs)})`;
  if (missed > 0) text += `; some reads lack ${missed}`;
  return text;
}
