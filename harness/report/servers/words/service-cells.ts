/** Words the figures of one row in the table of an HTTP service, as its limits judge them. */

import {
  type Disruption,
  judgedFailures,
  type RequestCounts,
  type Sample,
  samplesOf,
  timeoutReason,
  worstBy,
  worstSample,
} from "../../../check/servers/disruptions.ts";
import { allowsNoFailure, downtimeUs } from "../../../run/metrics/figures.ts";
import type { FigureName, Limit } from "../../../worlds/scenario.ts";
import { cut, visible } from "../../words/text.ts";
import { describeLosses, describeResumption, range, seconds } from "./disruption-cells.ts";

const afterFault = "after it returned";
const overLimitMark = " [over limit]";
const maxErrorLength = 160;
/** Fewer timeouts may be those of the requests that were open at the kill. */
const minHangs = 10;

interface Cell {
  readonly text: string;
  /** This is the worst sample, if it exceeds the limit. */
  readonly excess?: Sample;
}

function limitOn(name: FigureName, limits: readonly Limit[]): number {
  return limits.find(({ figure }) => figure === name)?.most ?? Number.POSITIVE_INFINITY;
}

function cellOf(text: string, worst: Sample, isOverLimit: boolean): Cell {
  return isOverLimit ? { text: text + overLimitMark, excess: worst } : { text };
}

function describeTimes(fastest: Sample, slowest: Sample): string {
  const min = seconds(downtimeUs(fastest));
  if (slowest.resumption.kind === "uninterrupted") return "no interruption";
  if (fastest.resumption.kind === "never") return "never";
  if (slowest.resumption.kind === "never") return `${min} s to never`;
  const times = `${range(min, seconds(downtimeUs(slowest)))} s`;
  return slowest.afterFaultUs === undefined ? times : `${times} ${afterFault}`;
}

/** A service that is down is absent for certain, so a request need not wait for it. */
function describeHang({ name, requests }: Disruption): string | undefined {
  const timeouts = requests?.errors?.find(({ reason }) => reason === timeoutReason)?.count ?? 0;
  return name.endsWith(":outage") && timeouts >= minHangs && 2 * timeouts > requests!.failed
    ? "requests hung while it was down"
    : undefined;
}

/** Its text is "0.5 s", "2.6 s after it returned" or "0.5 to 0.9 s in 3 runs". */
export function resumptionCell(row: Disruption, limits: readonly Limit[]): Cell {
  if (row.resumption.kind === "untested") return { text: describeResumption(row) };
  const slowest = worstSample(row, downtimeUs)!;
  const fastest = worstBy(samplesOf(row), (sample) => -downtimeUs(sample))!;
  const runs = row.samples === undefined ? "" : ` in ${row.samples.count} runs`;
  const isOverLimit = downtimeUs(slowest) > limitOn("requests-resume", limits);
  const but = row.caveat ?? describeHang(row);
  const caveat = but === undefined ? "" : `, but ${visible(but)}`;
  return cellOf(describeTimes(fastest, slowest) + runs + caveat, slowest, isOverLimit);
}

/** Its text is "4 of 210", "0 to 4 of 210", "44 of 90 (3 after it returned)" or "all". */
export function failuresCell(row: Disruption, limits: readonly Limit[]): Cell {
  const worst = worstSample(row, judgedFailures);
  if (worst === undefined || row.resumption.kind === "untested") return { text: "" };
  const counts = samplesOf(row).flatMap(({ requests }) => requests ?? []);
  const { failed, sent } = worstBy(counts, (one) => one.failed)!;
  const minFailed = Math.min(...counts.map((one) => one.failed));
  const judged = judgedFailures(worst)!;
  const limit = limitOn("failed-requests", limits);
  const haveAllFailed = failed > 0 && counts.every((one) => one.failed === one.sent);
  // A reader needs the number if a limit judges it.
  const allowsNone = allowsNoFailure(row, limits);
  if (haveAllFailed && !Number.isFinite(limit) && !allowsNone) return { text: "all" };
  let text = `${range(minFailed, failed)} of ${sent}`;
  const upTo = row.samples !== undefined && judged > 0 ? "up to " : "";
  if (judged < failed && worst.requests!.failedAfterFault !== undefined) text += ` (${upTo}${judged} ${afterFault})`;
  const resent = Math.max(...counts.map((one) => one.resent ?? 0));
  if (resent > 0) text += `; ${row.samples === undefined ? "" : "up to "}${resent} sent again`;
  if (allowsNone && failed > 0) return cellOf(text, worstSample(row, ({ requests }) => requests?.failed)!, true);
  return cellOf(text, worst, judged > limit);
}

/** Its text is "0 of 21", "3 of 21 (0.4 s of writes)", "0 of 21; 2 repeated" or "not known". */
export function writesCell(row: Disruption, limits: readonly Limit[]): { readonly text: string; readonly isOverLimit: boolean } {
  const maxOf = (kind: "lost" | "repeated"): number => Math.max(...samplesOf(row).map(({ writes }) => writes?.[kind] ?? 0));
  const repeated = maxOf("repeated");
  const isOverLimit = maxOf("lost") > limitOn("lost-writes", limits) || repeated > limitOn("repeated-writes", limits);
  const repetitions = repeated === 0 ? "" : `; ${row.samples === undefined ? "" : "up to "}${repeated} repeated`;
  return { text: (describeLosses(row) ?? "not known") + repetitions + (isOverLimit ? overLimitMark : ""), isOverLimit };
}

/** Returns a line such as "3 x timed out" for each kind of error. */
export function errorLines({ failed, errors = [] }: Omit<RequestCounts, "sent">): string[] {
  const lines = errors.map(({ count, reason }) => `${count} x ${cut(visible(reason), maxErrorLength)}`);
  const others = errors.reduce((left, { count }) => left - count, failed);
  return others > 0 && lines.length > 0 ? [...lines, `${others} x other errors`] : lines;
}
