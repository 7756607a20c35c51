/** Adds to the result of a run what only programs, apps and Linux servers record. */

import type { Finding, Violation } from "../../check/checkers/checker.ts";
import type { Recording } from "../../check/checkers/recording.ts";
import { valueOfJob, wasResent } from "../../check/servers/requests.ts";
import type { Observation } from "../../observations/observation.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { atLeastOnce } from "../../workloads/servers/back-ends/jobs/index.ts";
import { describeDoubt, doubtfulWrites } from "../../workloads/servers/back-ends/read-values.ts";
import { isMaintenance } from "../../workloads/servers/maintenance.ts";
import { limitsRepeats } from "../../worlds/servers/judged-by-limits.ts";
import type { Recorded } from "../kind.ts";
import type { Figures } from "../metrics/figures.ts";
import type { Prepared } from "../prepared.ts";
import type { Run, TracedRun } from "../run.ts";
import { precedesMigration } from "../versions.ts";
import { finalLosses, missedWrites } from "./disruptions.ts";
import { droppedRequests } from "./dropped-requests.ts";
import { failedDisruptionOf } from "./failed-disruption.ts";
import { reachedFunctions } from "./metrics/code.ts";
import { delaySitesOf, listedLines } from "./metrics/delay-sites.ts";
import { stepFaultsOf } from "./metrics/step-faults.ts";
import { lossFinderOf } from "./round-trip.ts";
import { searchOf, withFailedTakeover } from "./search-figures.ts";

/** No report shows more of a write. The rest would only be copied from thread to thread. */
const maxWriteBytes = 16_384;

export function extendRun(run: Run, recorded: Recorded<Prepared>, finding: Finding): Run {
  const { prepared, plan, recording } = recorded;
  const { brokenSetUp, delayCoverage } = recording;
  const counted = searchAndWritesOf(recorded, finding);
  return {
    ...run,
    ...pickPresent(recording, ["traffic", "activity", "serverRequests", "roles", "inputs", "postponedUs"]),
    ...(run.violation && failureOf(run.violation, recorded)),
    ...(run.verdict !== "valid" && brokenSetUp && { setUpEvidence: brokenSetUp.slice(1) }),
    ...(precedesMigration(prepared, recording) && { precedesMigration: true }),
    ...(delayCoverage && { delaySites: delaySitesOf(delayCoverage, listedLines(prepared.scenario)) }),
    ...(plan.steps && { stepFaults: stepFaultsOf(plan.steps, recording.effects) }),
    ...counted,
    operations: { ...run.operations, asked: plan.operations.filter(({ op }) => !isMaintenance(op)).length },
    goals: [...new Set([...run.goals, ...functionGoals(prepared, recording), ...heldAssertions(recording)])].sort(),
    figures: extendFigures(run.figures, recording),
  };
}

export function observe(recorded: Recorded<Prepared>): Observation[] {
  const { prepared, seed, plan, recording } = recorded;
  if (prepared.scenario.services === undefined) return migrationObservations(recording);
  const rows = searchOf(prepared, seed, plan, recording, []).search?.disruptions;
  return [...migrationObservations(recording), ...roundTripObservations(recorded), ...droppedRequests(recorded, rows)];
}

export function extendTracedRun(run: TracedRun, { prepared, recording }: Recorded<Prepared>): TracedRun {
  const { repeats, inspectableRoles = [], policy } = prepared.world;
  const inspectableNodes = prepared.scenario.servers.filter(({ role }) => inspectableRoles.includes(role)).map(({ id }) => id);
  const losses = (run.writes?.lost ?? 0) > 0 && finalLosses(lossFinderOf(prepared.workload, recording), run.history);
  const patternsWithoutFaults = run.violation && recording.withoutFaults?.logPatterns;
  return {
    ...run,
    ...pickPresent(recording, ["goroutines", "maintenance", "serverStates"]),
    ...(repeats && inspectableNodes.length > 0 && { inspectableNodes }),
    ...(policy.kind === "servers" && { trace: run.trace.map(withShortWrite) }),
    ...(losses && { lostWrites: losses.lost }),
    ...(patternsWithoutFaults && { patternsWithoutFaults }),
  };
}

/** Copies those of the fields that have a value other than 0. */
function pickPresent<Key extends keyof Recording>(recording: Recording, keys: readonly Key[]): Pick<Recording, Key> {
  return Object.fromEntries(keys.filter((key) => recording[key]).map((key) => [key, recording[key]])) as Pick<Recording, Key>;
}

/** The fields that only a run with a violation has. */
function failureOf(violation: Violation, { prepared, plan, recording }: Recorded<Prepared>): Partial<Run> {
  const { findings, cutsFirstStart } = recording;
  return {
    violation: withPlaceOfHang(withFailedTakeover(violation, prepared, plan, recording), recording),
    ...(findings?.periods && { periods: findings.periods }),
    ...(cutsFirstStart && { cutsFirstStart }),
  };
}

/** Hangs in different places are different failures. */
function withPlaceOfHang(violation: Violation, { waitsIn }: Recording): Violation {
  const isHang = violation.family === "liveness" || violation.code === "cannot-start";
  return isHang && waitsIn !== undefined ? { ...violation, waitsIn } : violation;
}

function searchAndWritesOf(recorded: Recorded<Prepared>, finding: Finding): Pick<Run, "search" | "writes" | "disruption"> {
  const { prepared, seed, plan, recording } = recorded;
  const findLostWrites = prepared.world.policy.hasConnections ? lossFinderOf(prepared.workload, recording) : undefined;
  // Other runs may be allowed to read stale data.
  const isWrong = finding.verdict === "invalid" && finding.violation.family === "checker";
  const missed = isWrong ? missedWrites(findLostWrites, recording.history) : [];
  const found = finalLosses(findLostWrites, recording.history);
  const writes = found && {
    acknowledged: found.acknowledged.length,
    lost: found.lost.length,
    ...(found.repeated && { repeated: found.repeated.length }),
    ...(missed.length > 0 && { missed: missed.length }),
  };
  const { search } = searchOf(prepared, seed, plan, recording, missed);
  const disruption = search?.disruptions && failedDisruptionOf(finding, search.disruptions, recording, findLostWrites);
  return { ...(search && { search }), ...(disruption && { disruption }), ...(writes && { writes }) };
}

function roundTripObservations(recorded: Recorded<Prepared>): Observation[] {
  const { prepared, recording } = recorded;
  if (prepared.scenario.roundTrip === undefined) return [];
  const doubt = recording.withoutFaults?.missingValues ?? describeDoubt(doubtfulWrites(recording));
  // The check gives this reason itself.
  if (doubt !== undefined && !prepared.scenario.check.includes(atLeastOnce.name))
    return [{ code: "unchecked-values", text: doubt }];
  return repeatedWrites(recorded);
}

/**
 * A queue may deliver a job twice, but then its consumer must not repeat the effect. An app's own `operate` lists every run of a job, and its
 * scenario chooses between the checks `done-once` and `done-at-least-once` instead.
 */
function repeatedWrites({ prepared: { scenario, workload }, recording }: Recorded<Prepared>): Observation[] {
  if (limitsRepeats(scenario.limits)) return [];
  const { repeated = [], acknowledged = [] } = finalLosses(lossFinderOf(workload, recording), recording.history) ?? {};
  // The server may have got both copies of a request that the client has sent again.
  const writes = recording.history.filter((one) => repeated.includes(one.id) && !wasResent(one));
  const [first] = writes;
  if (first === undefined) return [];
  const text = "acknowledged writes came back more often than without faults, so their work was done again";
  const count = `${writes.length} of ${acknowledged.length}`;
  if (scenario.roundTrip === "own") return [{ code: "tolerated-anomaly", text, example: count }];
  const example = `${count}, first the value ${valueOfJob(first.input["job"] as number)}`;
  return [{ code: "repeated-write", text, example, data: { operation: first.id } }];
}

function migrationObservations({ migrationWaits = [] }: Recording): Observation[] {
  return migrationWaits.map(({ lock }) => ({ code: "limited-figure", text: `requests waited for the migration's ${lock}` }));
}

function extendFigures(figures: Figures, { migrationWaits }: Recording): Figures {
  return migrationWaits ? { ...figures, blocked: [Math.max(0, ...migrationWaits.map(({ waitedUs }) => waitedUs))] } : figures;
}

function heldAssertions({ activity }: Recording): string[] {
  return Object.entries(activity?.assertions ?? {}).flatMap(([message, held]) => (held > 0 ? message : []));
}

/** The functions under `reach` that the run has reached. */
function functionGoals({ scenario: { reach }, world }: Prepared, { activity }: Recording): string[] {
  if (reach.length === 0 || activity?.reached === undefined) return [];
  return reachedFunctions(world.codeMaps?.() ?? [], activity.reached, reach);
}

function withShortWrite(record: TraceRecord): TraceRecord {
  if (record.kind !== "append") return record;
  const value = record.value as { readonly bytes?: string };
  if (value?.bytes === undefined || value.bytes.length <= maxWriteBytes) return record;
  return { ...record, value: { ...value, bytes: value.bytes.slice(0, maxWriteBytes), length: value.bytes.length } };
}
