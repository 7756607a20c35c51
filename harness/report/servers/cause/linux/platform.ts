/** Ranks what a container platform has done or noticed since the first fault, by the data of its events. One step stands for all repeats. */

import type { TracedRun } from "../../../../run/run.ts";
import type { PlatformChange, TraceRecord } from "../../../../sim/model/trace.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { isSearchFault } from "../../../cause/unnamed.ts";
import type { RecordOf } from "../../../words/events.ts";
import { cut, formatRoughDuration, ms, visible } from "../../../words/text.ts";
import { addressesIn, withNodeNames } from "../../words/addresses.ts";
import { isContainerEnd, isOfPlatform, platformEventOf } from "../../words/containers.ts";
import { stepAt } from "./clue.ts";
import { type Focus, nearness } from "./focus.ts";
import { serverLines } from "./log-lines.ts";

type Log = RecordOf<"log">;

export interface RankedSteps {
  /** They are shown even if the story then is too long. */
  readonly decisive: readonly CauseStep[];
  /** The most telling first. */
  readonly others: readonly CauseStep[];
}

const weights = { none: 0, minor: 1, notable: 2, decisive: 3 } as const;
const max = { decisive: 4, length: 260 } as const;

interface Candidate {
  readonly record: Log;
  readonly weight: number;
  /** What follows its sentence: how long it lasted. */
  readonly remark?: string;
}

/** The number of the first fault's record. 0 if there is none, since the first start is then all that can explain a failure. */
export function firstFaultIn({ trace }: TracedRun): number {
  return trace.find((record) => record.kind === "fault" && !isSearchFault(record))?.n ?? 0;
}

const isChange = (record: TraceRecord, ...changes: readonly PlatformChange[]): boolean =>
  changes.includes(platformEventOf(record)?.change as PlatformChange);

/** Whether the servers have failed to serve, rather than returned wrong data. */
const isOutage = ({ violation }: TracedRun): boolean => violation!.family === "liveness" || violation!.code === "cannot-start";

/** A state that lasts until `end`, or else until the violation. */
function lasting(run: TracedRun, record: Log, end: TraceRecord | undefined): Candidate {
  if (end !== undefined) return { record, weight: weights.minor, remark: `for ${formatRoughDuration(end.atUs - record.atUs)}` };
  return { record, weight: isOutage(run) ? weights.decisive : weights.notable, remark: "until the violation" };
}

/** A new address matters if a server still uses the old one, which a program that is only stuck does not say. */
function addressWeight(run: TracedRun, record: Log, previous: string): number {
  const isNamedLater = serverLines(run).some(
    ({ record: { n, message } }) => n > record.n && addressesIn(message).includes(previous),
  );
  return isNamedLater || run.needsNewAddress === true || run.violation!.family === "liveness" ? weights.decisive : weights.minor;
}

/** `own`: the events, exits and crashes of one node until the violation. */
function candidateAt(run: TracedRun, focus: Focus, own: readonly TraceRecord[], i: number): Candidate {
  const record = own[i] as Log;
  const weighing = (weight: number): Candidate => ({ record, weight });
  const next = (...changes: readonly PlatformChange[]): TraceRecord | undefined =>
    own.find((one, j) => j > i && (one.kind === "crash" || isChange(one, ...changes)));
  if (record.event?.kind === "address") return weighing(addressWeight(run, record, record.event.previous));
  const { change, losesFiles } = platformEventOf(record) ?? {};
  const isInFocus = record.atUs >= focus.fromUs;
  switch (change) {
    case "recreated":
      if (losesFiles !== true) return weighing(weights.none);
      return weighing(run.violation!.family === "liveness" || !(isInFocus || isOutage(run)) ? weights.notable : weights.decisive);
    case "probe-failed":
    case "hook-failed":
      return weighing(isInFocus ? weights.decisive : weights.notable);
    case "back-off":
      return weighing(isOutage(run) && isInFocus ? weights.decisive : weights.notable);
    case "overdue":
    case "renamed":
      return weighing(weights.notable);
    case "hook":
      return weighing(weights.minor);
    case "pending":
      return lasting(run, record, next("pending", "recreated", "started"));
    case "unhealthy":
      // A check usually fails while its server starts.
      return next("ready") === undefined ? weighing(weights.decisive) : weighing(weights.none);
    case "unready":
      // The end of a container implies it.
      if (own.some((one) => one.atUs === record.atUs && isContainerEnd(one))) return weighing(weights.none);
      return lasting(run, record, next("ready"));
    case "started": {
      // A pod that never becomes ready has no event for that.
      const isLast = own.every((one, j) => j <= i || isChange(one, "hook"));
      return isLast && isOutage(run)
        ? { record, weight: weights.decisive, remark: "the pod stays unready until the violation" }
        : weighing(weights.none);
    }
    default:
      return weighing(weights.none);
  }
}

/** `same`: the candidates of one kind for one container. A back-off grows, so its last one says most. */
function collapse(run: TracedRun, same: readonly Candidate[]): { readonly step: CauseStep; readonly weight: number } {
  const weight = Math.max(...same.map((one) => one.weight));
  const isRepeat = isChange(same[0]!.record, "probe-failed", "unhealthy", "hook-failed", "overdue");
  const best = isRepeat
    ? same[0]!
    : isChange(same[0]!.record, "back-off")
      ? same.at(-1)!
      : same.find((one) => one.weight === weight)!;
  const { record, remark } = best;
  const last = same.at(-1)!.record;
  const isEqual = same.every((one) => one.record.message === record.message && one.remark === remark);
  const repeats =
    record === last
      ? `the last of ${same.length}`
      : `${isEqual ? `${same.length} times` : `one of ${same.length}`}, until ${ms(last.atUs)} ms`;
  const remarks = [remark, same.length > 1 && repeats].filter(Boolean).join("; ");
  const sentence = record.event?.kind === "address" ? record.message : withNodeNames(run, record.message, record.n);
  return {
    weight,
    step: stepAt(record, `${cut(visible(sentence), max.length)}${remarks === "" ? "" : ` (${remarks})`}`, "fact"),
  };
}

export function rankPlatformEvents(run: TracedRun, focus: Focus): RankedSteps {
  const records = run.trace.filter(
    (record) => record.atUs <= focus.toUs && (isOfPlatform(record) || isContainerEnd(record) || record.kind === "crash"),
  );
  const firstFault = firstFaultIn(run);
  const candidates = [...Map.groupBy(records, ({ node }) => node).values()]
    .flatMap((own) => own.flatMap(({ kind, n }, i) => (kind === "log" && n > firstFault ? candidateAt(run, focus, own, i) : [])))
    .filter(({ weight }) => weight > weights.none);
  const groups = Map.groupBy(candidates, ({ record }) => {
    const { change, container } = platformEventOf(record) ?? {};
    return `${record.node} ${change} ${container}`;
  });
  const scoreOf = ({ who, atUs }: CauseStep): number => Number(focus.nodes.has(who)) + nearness(focus, atUs) / 2;
  const ranked = [...groups.values()]
    .map((same) => collapse(run, same))
    .sort((a, b) => b.weight - a.weight || scoreOf(b.step) - scoreOf(a.step));
  const decisive = ranked.filter(({ weight }) => weight === weights.decisive).slice(0, max.decisive);
  return {
    decisive: decisive.map(({ step }) => step),
    others: ranked.filter((one) => !decisive.includes(one)).map(({ step }) => step),
  };
}
