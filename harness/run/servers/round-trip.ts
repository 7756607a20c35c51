/** Blames the faults for a missing value or an ended session only if a run without them has none. */

import type { RecordedOperation, Recording } from "../../check/checkers/recording.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { showsEndedSession } from "../../check/servers/requests.ts";
import { endedSessionsIn } from "../../check/servers/sessions.ts";
import { doubtfulWrites } from "../../workloads/servers/back-ends/read-values.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { describeMissingValues } from "../../worlds/servers/service-requests/values.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import type { Prepared } from "../prepared.ts";
import { finalLosses, untilLastValues } from "./disruptions.ts";
import type { RecordRun } from "./silences.ts";

/** Two runs may notice the same expiry at slightly different times, in µs. */
const expiryMarginUs = 5_000_000;

/** It counts no write that may have failed. Returns undefined if only those are missing, or if values are missing without faults too. */
export function lossFinderOf({ findLostWrites, roundTrip }: Workload, recording: Recording): Workload["findLostWrites"] {
  if (recording.withoutFaults?.missingValues !== undefined) return undefined;
  const history = roundTrip === undefined ? recording.history : untilLastValues(findLostWrites, recording.history);
  const doubtful = new Set(doubtfulWrites({ ...recording, history }).map(({ id }) => id));
  if (doubtful.size === 0) return findLostWrites;
  const certain = (ids: readonly string[]): string[] => ids.filter((id) => !doubtful.has(id));
  const findCertain: Workload["findLostWrites"] = (...given) => {
    const found = findLostWrites!(...given);
    return found && { ...found, acknowledged: certain(found.acknowledged), lost: certain(found.lost) };
  };
  return findCertain(history)?.lost.length ? findCertain : undefined;
}

/** It has the final requests too, so that a list gets at least as long, and its entries and the sessions as old. */
function planWithoutFaults(plan: Plan, history: readonly RecordedOperation[]): Plan {
  const needed = history.slice(0, history.findLastIndex((one) => one.input.f !== "done" || showsEndedSession(one)) + 1);
  const operations = needed.map(({ client, invokedAtUs, input }, i) => ({
    id: `o${i + 1}`,
    client,
    atUs: invokedAtUs,
    op: input,
  }));
  return { ...plan, operations, faults: [], healAtUs: operations.at(-1)!.atUs + 1 };
}

function markRows({ findings, ...recording }: PlayedRecording): Disruption[] | undefined {
  const endings = endedSessionsIn(recording);
  return findings?.disruptions?.map((row) => {
    const period = findings.periods?.[row.name];
    const hasEnding = period && endings.some(({ invokedAtUs }) => invokedAtUs >= period.fromUs && invokedAtUs < period.toUs);
    return hasEnding && row.resumption.kind !== "untested"
      ? { ...row, caveat: "clients were logged out", endsSessions: true }
      : row;
  });
}

export function withRoundTripControl(
  prepared: Prepared,
  seed: number,
  plan: Plan,
  recording: PlayedRecording,
  record: RecordRun,
): PlayedRecording {
  const { system, workload, scenario } = prepared;
  const { history, findings, firstEffectsUs } = recording;
  // An app's own `operate` must list every job, so what it lacks is lost with or without faults.
  if (scenario.services === undefined || system.builtInClient === undefined) return recording;
  const hasLosses = (workload.findLostWrites?.(untilLastValues(workload.findLostWrites, history))?.lost.length ?? 0) > 0;
  if (!hasLosses && !history.some(showsEndedSession)) return recording;

  const calm = firstEffectsUs?.size
    ? record(prepared, seed, { plan: planWithoutFaults(plan, history), skipsWatch: true })
    : recording;
  const { lost = [], acknowledged = [] } = finalLosses(workload.findLostWrites, calm.history) ?? {};
  const expiry = calm.history.find(showsEndedSession);
  const withoutFaults = {
    ...(hasLosses &&
      lost.length > 0 && {
        missingValues: describeMissingValues(lost.length, acknowledged.length, workload.roundTrip!.readsEachValue),
      }),
    ...(hasLosses &&
      acknowledged.length === 0 && {
        missingValues:
          "values were missing, but the same requests do not succeed without faults either, so losses cannot be judged",
      }),
    ...(expiry && { sessionsLastUs: expiry.invokedAtUs - expiryMarginUs }),
    ...(calm !== recording && calm.stop === undefined && { logPatterns: calm.activity?.logPatterns }),
  };
  const compared = { ...recording, withoutFaults };
  const disruptions = markRows(compared);
  return disruptions === undefined ? compared : { ...compared, findings: { ...findings, disruptions } };
}
