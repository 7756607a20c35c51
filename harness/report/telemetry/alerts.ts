/** Formats the results of alerts: the explanation of a violation, and the table of scores. */

import type { AlertScore, Scores } from "../../alerts/monitoring/scores.ts";
import { alertsCheck } from "../../alerts/monitoring/settings.ts";
import { formatTime } from "../../alerts/monitoring/story.ts";
import type { TracedRun } from "../../run/run.ts";
import type { Cause } from "../cause/model.ts";
import type { Paint } from "../reporter.ts";
import { tableLines } from "../words/table.ts";
import { count, visible } from "../words/text.ts";
import { wrapped } from "../words/wrap.ts";

/** Undefined unless the run violates the check of alerts. */
export function alertCause({ violation, observed, trace }: TracedRun): Cause | undefined {
  if (violation?.check !== alertsCheck || observed?.story === undefined) return undefined;
  const steps = observed.story.map(({ atMs, who, text, weight }) => {
    const atUs = Math.round(atMs * 1_000);
    const n = weight === "violation" ? 0 : (trace.find((record) => record.atUs >= atUs)?.n ?? 0);
    return { n, atUs, time: formatTime(atMs), who, text: visible(text), changes: [], weight };
  });
  return { headline: visible(violation.sentence), steps };
}

/** Rules that were not judged and never fired are only counted, if there are more than this. */
const maxQuietRules = 8;
const maxReasons = 8;

export const scoreColumns = ["alert", "due", "missed", "late", "mean delay", "longest", "fired", "false alarms"];

function scoreRow(name: string, score: AlertScore): readonly string[] {
  const { kind, due, missed, late, delayMs, longestDelayMs, fired, falseAlarms } = score;
  const delays = due > missed ? [delayMs / (due - missed), longestDelayMs].map(formatTime) : ["-", "-"];
  return [kind === "rule" ? name : `${name} (${kind})`, due, missed, late, ...delays, fired, falseAlarms].map(String);
}

/** The rows of the table, and the sentences below it: what proves nothing, and the blind spots. */
export function scoreParts({ runs, alerts, blindSpots, firstBlindSpots, notes }: Scores): {
  rows: string[][];
  sentences: string[];
} {
  const proven = alerts.filter(([, { unproven }]) => unproven < runs);
  const quiet = proven.filter(([, { fired, due, kind, isJudged }]) => fired === 0 && kind === "rule" && !(isJudged && due > 0));
  const shown = quiet.length > maxQuietRules ? proven.filter((one) => !quiet.includes(one)) : proven;
  const reasons = new Map<string, string[]>();
  for (const [name, { unproven, why }] of alerts) {
    const reason = `${unproven < runs ? ` in ${unproven} of ${count(runs, "run")}` : ""}: ${why}`;
    if (unproven > 0) reasons.set(reason, [...(reasons.get(reason) ?? []), name]);
  }
  const [told, untold] = [[...reasons].slice(0, maxReasons), [...reasons.values()].slice(maxReasons).flat()];
  const spots = firstBlindSpots.map(({ seed, fromMs, toMs, harm, faults }) => {
    const during = faults.length === 0 ? "" : `, during ${faults.slice(0, 3).join(" and ")}`;
    return `blind spot: at seed ${seed}, ${harm} from ${formatTime(fromMs)} to ${formatTime(toMs)}${during}, and nothing fired`;
  });
  return {
    rows: shown.map(([name, score]) => [...scoreRow(name, score)]),
    sentences: [
      ...(shown.length < proven.length ? [`${quiet.length} more rules never fired`] : []),
      ...notes,
      ...proven.flatMap(([name, { when, due }]) =>
        when === undefined || due > 0
          ? []
          : [`${name} never had to fire: no run reached twice its threshold (${when}) for long enough`],
      ),
      ...told.map(([reason, names]) => `no conclusion about ${names.join(", ")}${reason}`),
      ...(untold.length > 0 ? [`no conclusion about ${untold.join(", ")} either; summary.json has the reasons`] : []),
      ...spots,
      ...(blindSpots > spots.length ? [count(blindSpots - spots.length, "more blind spot")] : []),
    ].map(visible),
  };
}

export function scoreLines(scores: Scores | undefined, width: number, paint: Paint): readonly string[] {
  if (scores === undefined) return [];
  const { rows, sentences } = scoreParts(scores);
  const table = rows.length === 0 ? [] : tableLines(scoreColumns, rows, Math.max(width, 160), paint);
  return [...table, ...sentences.flatMap((sentence) => wrapped(sentence, "", "  ", width))];
}
