/** Keeps failures that need no fault, such as those of a rate limit, out of the table of a service. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { type Disruption, judgedFailures } from "../../check/servers/disruptions.ts";
import type { Limit } from "../../worlds/scenario.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import { exceedsLimit } from "../metrics/figures.ts";
import type { Prepared } from "../prepared.ts";
import { errorsOf } from "./request-errors.ts";
import type { RecordRun } from "./silences.ts";

/** A row has no figures if a run without faults has this share of its failures. */
const minCalmShare = 1 / 2;

/** A control run is costly, so only a row that fails the scenario or shows a rate limit gets one. */
function isInDoubt(row: Disruption, requests: readonly RecordedOperation[], limits: readonly Limit[]): boolean {
  if (!judgedFailures(row)) return false;
  if (requests.some(({ reason }) => reason?.includes("HTTP 429"))) return true;
  const { writes: _writes, ...ofRequests } = row;
  return exceedsLimit(limits, [ofRequests]);
}

/** Repeats the requests without the faults, and marks a row as untested if they fail there too. */
export function withoutDistortedRows(
  prepared: Prepared,
  seed: number,
  recording: PlayedRecording,
  record: RecordRun,
): PlayedRecording {
  const { findings, playedPlan, history } = recording;
  const { services, limits } = prepared.scenario;
  const { disruptions: rows = [], periods = {} } = findings ?? {};
  if (services === undefined || playedPlan === undefined) return recording;
  const requestsOf = ({ name }: Disruption, all: readonly RecordedOperation[]): RecordedOperation[] =>
    all.filter(({ invokedAtUs }) => invokedAtUs >= periods[name]!.fromUs && invokedAtUs < periods[name]!.toUs);
  const doubtful = rows.filter((row) => row.name in periods && isInDoubt(row, requestsOf(row, history), limits));
  if (doubtful.length === 0) return recording;

  const atUs = Math.max(...doubtful.map(({ name }) => periods[name]!.toUs));
  const calm = record(prepared, seed, { plan: { ...playedPlan, faults: [] }, purpose: { kind: "control", atUs } });
  const disruptions = rows.map((row) => (doubtful.includes(row) ? confirm(row, requestsOf(row, calm.history), limits) : row));
  return { ...recording, findings: { ...findings, disruptions } };
}

function confirm(row: Disruption, calmRequests: readonly RecordedOperation[], limits: readonly Limit[]): Disruption {
  const errors = errorsOf(calmRequests);
  const failed = errors.reduce((sum, { count }) => sum + count, 0);
  const judged = judgedFailures(row)!;
  const explainsExcess = limits.some(
    ({ figure, most }) => figure === "failed-requests" && judged > most && judged - failed <= most,
  );
  if (failed < minCalmShare * judged && !explainsExcess) return row;
  const { requests: _requests, afterFaultUs: _afterFaultUs, caveat: _caveat, ...rest } = row;
  const status = /HTTP \d{3}/.exec(errors[0]!.reason)?.[0];
  const reason = `${failed} of its requests also fail without any fault${status ? `, with ${status}` : ""}`;
  return { ...rest, resumption: { kind: "untested", reason } };
}
