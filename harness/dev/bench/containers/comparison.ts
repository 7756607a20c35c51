/** Compares simulated rows with real measurements, by the rule in docs/internals/agreement.md. */

import { type Disruption, disruptionNames, interruptionUs, samplesOf } from "../../../check/servers/disruptions.ts";
import type { Interruption } from "../../../planner/servers/reactive/disruptions/interruptions.ts";
import type { Measurement } from "./results.ts";

const tolerance = { share: 1 / 4, minUs: 2_000_000 } as const;

export type Agreement = "yes" | "no: time" | "no: losses" | "no: time, losses" | "not compared";

/** Returns how much of an interruption these periods cover, in µs. They must not overlap each other. */
export function overlapUs({ fromUs, toUs }: Interruption, periods: readonly Interruption[]): number {
  return periods.reduce((sum, one) => sum + Math.max(0, Math.min(toUs, one.toUs) - Math.max(fromUs, one.fromUs)), 0);
}

const grossUs = ({ interruptedUs }: Measurement): number => interruptedUs ?? Number.POSITIVE_INFINITY;
const netUs = (measurement: Measurement): number => grossUs(measurement) - measurement.startUs;

function isNear(simulatedUs: number, realUs: readonly number[]): boolean {
  const [minUs, maxUs] = [Math.min(...realUs), Math.max(...realUs)];
  const fromUs = Math.min(minUs * (1 - tolerance.share), minUs - tolerance.minUs);
  const toUs = Math.max(maxUs * (1 + tolerance.share), maxUs + tolerance.minUs);
  return simulatedUs >= fromUs && simulatedUs <= toUs;
}

/** Returns whether any try has lost writes, or undefined if that is not known. */
function losesWrites(counts: readonly (number | null)[]): boolean | undefined {
  if (counts.some((count) => count !== null && count > 0)) return true;
  return counts.includes(null) ? undefined : false;
}

const isTested = ({ resumption }: Disruption): boolean => resumption.kind !== "untested";
const lossesOf = (row: Disruption): (number | null)[] => samplesOf(row).map(({ writes }) => writes?.lost ?? null);

/** Every simulated sample must be near the real range. An unknown loss agrees with nothing. */
export function agreementOf(row: Disruption | undefined, real: readonly Measurement[]): Agreement {
  if (row === undefined || !isTested(row) || real.length === 0) return "not compared";
  const timesAgree = samplesOf(row).every((sample) => isNear(interruptionUs(sample), real.map(netUs)));
  const loses = losesWrites(lossesOf(row));
  const lossesAgree = loses !== undefined && loses === losesWrites(real.map(({ lost }) => lost));
  if (lossesAgree) return timesAgree ? "yes" : "no: time";
  return timesAgree ? "no: losses" : "no: time, losses";
}

const seconds = (us: number): string => (Number.isFinite(us) ? (us / 1_000_000).toFixed(1) : "never");

function rangeOf(values: readonly (number | null)[], format: (value: number) => string = String): string {
  const known = values.filter((value) => value !== null);
  const ends = known.length === 0 ? [] : [Math.min(...known), Math.max(...known)];
  return [...new Set(ends.map(format))].join(" to ") + (values.includes(null) ? "?" : "");
}

function cellsOf(row: Disruption | undefined, real: readonly Measurement[]): string[] {
  const starts = real.map(({ startUs }) => startUs);
  return [
    row?.label ?? real[0]!.name,
    row && isTested(row) ? rangeOf(samplesOf(row).map(interruptionUs), seconds) : "not tested",
    real.map((one) => seconds(netUs(one))).join(", "),
    rangeOf(starts, seconds),
    row && isTested(row) ? rangeOf(lossesOf(row)) : "",
    real.map(({ lost }) => lost ?? "?").join(", "),
    agreementOf(row, real),
  ];
}

/** Returns a Markdown table with every row that either half has, and a line that sums it up. */
export function tableOf(title: string, simulated: readonly Disruption[], real: readonly Measurement[]): string {
  const rows = disruptionNames.flatMap((name) => {
    const row = simulated.find((one) => one.name === name);
    const own = real.filter((one) => one.name === name).sort((a, b) => a.attempt - b.attempt);
    return row === undefined && own.length === 0 ? [] : [cellsOf(row, own)];
  });
  const head = [title, "simulated, s", "real less start, s", "start, s", "lost: simulated", "lost: real", "agrees"];
  const lineOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const count = (agreement: Agreement): number => rows.filter((cells) => cells.at(-1) === agreement).length;
  const summary = [`${count("yes")} of ${rows.length - count("not compared")} compared rows agree.`];
  const counts = simulated.filter(isTested).map(({ samples }) => samples?.count ?? 1);
  if (counts.length > 0) summary.push(`Simulated samples per row: ${rangeOf(counts)}.`);
  if (real.length > 0) {
    const busy = rangeOf(real.map((one) => Math.round(100 * one.busy)));
    const load = rangeOf(real.map((one) => one.loadAverage));
    summary.push(`During the real rows, the cores were ${busy}% busy, and the load average was ${load}.`);
  }
  return [lineOf(head), `|${"---|".repeat(head.length)}`, ...rows.map(lineOf), "", summary.join(" ")].join("\n");
}
