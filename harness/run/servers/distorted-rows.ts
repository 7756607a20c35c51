/** Keeps two kinds of failure from the limits on a service: those that need no fault, as with a rate limit, and those that the simulation causes. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { type Disruption, isRollout, judgedFailures } from "../../check/servers/disruptions.ts";
import type { Limit } from "../../worlds/scenario.ts";
import { limitsDrops } from "../../worlds/servers/judged-by-limits.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import { allowsNoFailure, exceedsLimit } from "../metrics/figures.ts";
import type { Prepared } from "../prepared.ts";
import { errorsOf, judgedRequests, withRequestErrors } from "./request-errors.ts";
import type { RecordRun } from "./silences.ts";

/** A row has no figures if a run without faults has this share of its failures. */
const minCalmShare = 1 / 2;

/** Returns the largest number of the row's failed requests that a limit may judge. */
function limitedFailures(row: Disruption, limits: readonly Limit[]): number {
  return (allowsNoFailure(row, limits) ? row.requests?.failed : judgedFailures(row)) ?? 0;
}

/** A control run is costly, so only a row that fails the scenario or shows a rate limit gets one. */
function isInDoubt(row: Disruption, requests: readonly RecordedOperation[], limits: readonly Limit[]): boolean {
  if (judgedFailures(row) && requests.some(({ reason }) => reason?.includes("HTTP 429"))) return true;
  if (isRollout(row) && judgedFailures(row) && !limitsDrops(limits, row.service!)) return true;
  return limitedFailures(row, limits) > 0 && exceedsRequestLimit(row, limits);
}

function exceedsRequestLimit({ writes: _writes, ...ofRequests }: Disruption, limits: readonly Limit[]): boolean {
  return exceedsLimit(limits, [ofRequests]);
}

function asUntested(row: Disruption, reason: string): Disruption {
  const { requests: _requests, afterFaultUs: _afterFaultUs, caveat: _caveat, ...rest } = row;
  return { ...rest, resumption: { kind: "untested", reason } };
}

/** Kubernetes would have kept the only pod until its replacement was ready, so the outage of its restart exceeds no limit. */
export function withoutOmittedSurges({ scenario }: Prepared, recording: PlayedRecording): PlayedRecording {
  const { findings, observations = [] } = recording;
  const names = observations.flatMap(({ code, place }) => (code === "omitted-surge" ? `${place}:restart` : []));
  if (findings?.disruptions === undefined || names.length === 0) return recording;
  const isDistorted = (row: Disruption): boolean =>
    names.includes(row.name) && !isRollout(row) && row.resumption.kind !== "never" && exceedsRequestLimit(row, scenario.limits);
  const reason = "its only pod has a claim or a UDP port, so the test cannot start the new pod beside the old one";
  const disruptions = findings.disruptions.map((row) => (isDistorted(row) ? asUntested(row, reason) : row));
  return { ...recording, findings: { ...findings, disruptions } };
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
  const counted = (row: Disruption): Disruption => withRequestErrors(row, periods[row.name], history, limits);
  const doubtful = rows.filter((row) => row.name in periods && isInDoubt(counted(row), requestsOf(row, history), limits));
  if (doubtful.length === 0) return recording;

  const atUs = Math.max(...doubtful.map(({ name }) => periods[name]!.toUs));
  const calm = record(prepared, seed, { plan: { ...playedPlan, faults: [] }, purpose: { kind: "control", atUs } });
  const disruptions = rows.map(
    (row) => (doubtful.includes(row) && distorted(counted(row), requestsOf(row, calm.history), limits)) || row,
  );
  return { ...recording, findings: { ...findings, disruptions } };
}

/** Returns the row without its figures, or undefined if they stand. */
function distorted(
  row: Disruption,
  calmRequests: readonly RecordedOperation[],
  limits: readonly Limit[],
): Disruption | undefined {
  const errors = errorsOf(judgedRequests(row, calmRequests, limits));
  const failed = errors.reduce((sum, { count }) => sum + count, 0);
  const judged = limitedFailures(row, limits);
  const explainsExcess = limits.some(
    ({ figure, most }) => figure === "failed-requests" && judged > most && judged - failed <= most,
  );
  if (failed < minCalmShare * judged && !explainsExcess) return undefined;
  const status = /HTTP \d{3}/.exec(errors[0]!.reason)?.[0];
  return asUntested(row, `${failed} of its requests also fail without any fault${status ? `, with ${status}` : ""}`);
}
