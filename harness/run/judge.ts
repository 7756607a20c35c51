/**
 * Runs a scenario's checkers on a recording. Returns its violation or the reason for having no verdict, and the figures for
 * reports.
 */

import { observedOf } from "../alerts/monitoring/observed.ts";
import type { Checker, Evidence, Finding, Judgement } from "../check/checkers/checker.ts";
import { contract, invariants } from "../check/checkers/invariants.ts";
import { liveness, nothingSucceeded, withoutSuccess } from "../check/checkers/liveness.ts";
import { unlessMalformed } from "../check/checkers/malformed.ts";
import type { Recording } from "../check/checkers/recording.ts";
import type { Reruns } from "../check/checkers/reruns.ts";
import { isFinalRequest } from "../check/final-requests.ts";
import { deadlock } from "../check/servers/deadlock.ts";
import { responses, responsesCheck } from "../check/servers/responses.ts";
import { givesOrders } from "../planner/strategies/orders.ts";
import { hasFaultsAfterRareEvents } from "../planner/strategies/rare-events.ts";
import { withAdvice } from "../sim/model/remarks.ts";
import type { TraceRecord } from "../sim/model/trace.ts";
import { shortened } from "../text/data.ts";
import { intactValues } from "../workloads/servers/intact-values.ts";
import { isMaintenance } from "../workloads/servers/maintenance.ts";
import { firstEffects, longestOutageOf, withSettleOf } from "../worlds/outages.ts";
import type { Plan } from "../worlds/scenario.ts";
import type { PlayedRecording } from "../worlds/world.ts";
import { type Figures, figuresOf } from "./metrics/figures.ts";
import { countKinds } from "./metrics/operation-kinds.ts";
import type { Prepared } from "./prepared.ts";
import type { Run, TracedRun, Violation } from "./run.ts";
import { enumerates, scenarioOfSeed } from "./seeds.ts";
import { finalLosses, missedWrites } from "./servers/disruptions.ts";
import { failedDisruptionOf } from "./servers/failed-disruption.ts";
import { reachedFunctions } from "./servers/metrics/code.ts";
import { delaySitesOf, listedLines } from "./servers/metrics/delay-sites.ts";
import { searchOf, withFailedTakeover } from "./servers/search-figures.ts";
import { precedesMigration, unlessUnstartable } from "./versions.ts";

const noMessages = { sent: 0, delivered: 0, lost: 0, cut: 0 };

/** `findingOf` asks one checker. */
export function judgeRun(
  prepared: Prepared,
  seed: number,
  plan: Plan,
  recording: PlayedRecording,
  reruns: Reruns,
  findingOf = (checker: Checker): Finding => checker.judge(recording, reruns),
): Run {
  const { history, exceeded, settled, endUs, messages = noMessages, goals = [], facts = [] } = recording;
  const unmet = prepared.checkers.filter(({ needs }) => needs?.isIn(recording) === false);
  const silent = [...(recording.silent ?? []), ...unmet.map(({ name }) => ({ check: name, waitsFor: [] }))];
  const staleness: number[] = [];
  const notes: string[] = [];
  const remarks = [...(recording.remarks ?? [])];
  let searched: Finding | undefined;
  const own = verdictOf(prepared, plan, recording, (checker) => {
    const found = unlessMalformed(checker, findingOf);
    if (found.stalenessUs !== undefined) staleness.push(found.stalenessUs);
    notes.push(...(found.notes ?? []));
    remarks.push(...(found.remarks ?? []));
    if (found.coverage !== undefined) searched ??= found;
    return withServerNamed(found, recording);
  });
  const finding = unlessUnstartable(own, reruns);
  for (const { lock } of recording.migrationWaits ?? [])
    remarks.push({ kind: "warning", text: `requests waited for the migration's ${lock}` });
  const figures = figuresOfRun(prepared, plan, recording);
  const alerts = prepared.assess?.(recording)?.scoresOf(seed);
  const effects: Record<string, number> = {};
  for (const { id } of plan.faults) effects[id] = recording.effects.get(id) ?? 0;
  // A request that was not accepted can cause a failure, but a pass says nothing about its change. An enumeration ends at a fault without effect.
  if (finding.verdict === "valid" && !enumerates(prepared.scenario))
    for (const id of recording.unacceptedFaults ?? []) effects[id] = 0;
  return {
    seed,
    digest: recording.digest,
    verdict: finding.verdict,
    ...(finding.verdict === "invalid" && failureOf(finding.violation, prepared, plan, recording)),
    ...(finding.verdict === "unknown" && { unknown: finding.sentence, unknownCode: finding.code }),
    ...(finding.verdict !== "valid" && recording.brokenSetUp && { setUpEvidence: recording.brokenSetUp.slice(1) }),
    ...(exceeded === undefined ? {} : { exceeded }),
    ...(hasExtras(prepared, plan) ? { hasExtras: true } : {}),
    ...(hasAddedFaults(prepared, plan) && { hasAddedFaults: true as const }),
    ...(precedesMigration(prepared, recording) && { precedesMigration: true as const }),
    ...(recording.skipsWorkload && { skipsWorkload: true }),
    ...(recording.mixtures && { mixtures: recording.mixtures }),
    events: recording.events,
    messages: messages.sent,
    post: messages,
    ...(recording.traffic && { traffic: recording.traffic }),
    ...(recording.membership && { membership: recording.membership }),
    ...(recording.delayCoverage && { delaySites: delaySitesOf(recording.delayCoverage, listedLines(prepared.scenario)) }),
    ...searchAndWritesOf(prepared, seed, plan, recording, finding),
    ...(recording.activity && { activity: recording.activity }),
    ...(recording.serverRequests && { serverRequests: recording.serverRequests }),
    ...(recording.roles && { roles: recording.roles }),
    ...(recording.inputs && { inputs: recording.inputs }),
    virtualUs: endUs,
    ...(recording.postponedUs && { postponedUs: recording.postponedUs }),
    ...countOperations(prepared, plan, history),
    ...(settled?.tookUs === undefined ? {} : { settledUs: settled.tookUs }),
    effects,
    ...(alerts && { alerts }),
    goals: [...new Set([...goals, ...functionGoals(prepared, recording), ...heldAssertions(recording)])].sort(),
    ...(notes.length > 0 && { notes }),
    ...(remarks.length > 0 && { remarks: remarks.map((remark) => withAdvice(remark, finding.verdict === "valid")) }),
    ...(searched && coverageOf(searched)),
    ...(silent.length === 0 ? {} : { silent, facts: [...facts].sort() }),
    figures: staleness.length === 0 ? figures : { ...figures, staleness },
  };
}

function countOperations(
  { workload }: Prepared,
  plan: Plan,
  history: Recording["history"],
): Pick<Run, "operations" | "operationKinds"> {
  const operations = { asked: plan.operations.filter(({ op }) => !isMaintenance(op)).length, ok: 0, fail: 0, info: 0 };
  for (const operation of history) if (!isFinalRequest(operation)) operations[operation.outcome]++;
  return { operations, ...(workload.script === undefined && { operationKinds: countKinds(history) }) };
}

function coverageOf({ coverage, unreached = [] }: Finding): Pick<Run, "coverage" | "unreached"> {
  return { ...(coverage && { coverage }), ...(unreached.length > 0 && { unreached }) };
}

/** The fields that only a run with a violation has. */
function failureOf(violation: Violation, prepared: Prepared, plan: Plan, recording: PlayedRecording): Partial<Run> {
  const { playedPlan, findings, destroyed = [], cutsFirstStart } = recording;
  return {
    violation: withPlaceOfHang(withFailedTakeover(violation, prepared, plan, recording), recording),
    ...(playedPlan && { playedPlan }),
    ...(findings?.periods && { periods: findings.periods }),
    ...(destroyed.length > 0 && { destroyed }),
    ...(cutsFirstStart && { cutsFirstStart }),
  };
}

function figuresOfRun(prepared: Prepared, plan: Plan, recording: Recording): Figures {
  const { history, endUs, migrationWaits, messages = noMessages } = recording;
  return {
    ...figuresOf(history, messages.sent, firstEffects(prepared, plan, recording.firstEffectsUs), endUs),
    ...(recording.skipsWorkload && { unavailable: [] }),
    ...(migrationWaits && { blocked: [Math.max(0, ...migrationWaits.map(({ waitedUs }) => waitedUs))] }),
  };
}

function searchAndWritesOf(
  prepared: Prepared,
  seed: number,
  plan: Plan,
  recording: PlayedRecording,
  finding: Finding,
): Pick<Run, "search" | "extent" | "writes" | "disruption"> {
  const findLostWrites = prepared.world.policy.hasConnections ? prepared.workload.findLostWrites : undefined;
  // Other runs may be allowed to read stale data.
  const isWrong = finding.verdict === "invalid" && finding.violation.family === "checker";
  const missed = isWrong ? missedWrites(findLostWrites, recording.history) : [];
  const found = finalLosses(findLostWrites, recording.history);
  const writes = found && {
    acknowledged: found.acknowledged.length,
    lost: found.lost.length,
    ...(missed.length > 0 && { missed: missed.length }),
  };
  const { search } = searchOf(prepared, seed, plan, recording, missed);
  const disruption = search?.disruptions && failedDisruptionOf(finding, search.disruptions, recording, findLostWrites);
  return {
    ...(search && { search }),
    ...(disruption && { disruption }),
    ...extentOf(prepared, seed, plan, recording),
    ...(writes && { writes }),
  };
}

function extentOf(prepared: Prepared, seed: number, plan: Plan, recording: Recording): Pick<Run, "extent"> {
  const { scenario, protocol, world } = prepared;
  if (world.policy.hasProcesses || !scenario.faults.some(({ isOptional }) => isOptional)) return {};
  const members = scenarioOfSeed(scenario, seed).servers.filter(({ spare }) => spare !== true);
  const sizes = protocol.roles.map(({ name }) => [name, [members.filter(({ role }) => role === name).length]]);
  const longestOutageUs = longestOutageOf(prepared, plan, recording.firstEffectsUs ?? new Map(), { countsPauses: true });
  return { extent: { longestOutageUs, sizes: Object.fromEntries(sizes) } };
}

/** Hangs in different places are different failures. */
function withPlaceOfHang(violation: Violation, { waitsIn }: Recording): Violation {
  const isHang = violation.family === "liveness" || violation.code === "cannot-start";
  return isHang && waitsIn !== undefined ? { ...violation, waitsIn } : violation;
}

/** Adds the server that gave the wrong response to a violation, where that is known. */
function withServerNamed(finding: Finding, { history }: Recording): Finding {
  if (finding.verdict !== "invalid" || !history.some(({ sentTo }) => sentTo !== undefined)) return finding;
  const evidence = finding.evidence?.();
  if (evidence === undefined) return finding;
  const named = evidence.culprit === undefined ? evidence.core : [evidence.culprit];
  const servers = new Set(named.map((index) => history[index]?.sentTo));
  if (servers.size === 0 || servers.has(undefined)) return finding;
  const what = evidence.culprit === undefined ? "the clients were connected to" : "the response came from";
  const sentence = finding.violation.sentence.replace(/\.?$/, (stop) => ` (${what} ${[...servers].join(", ")})${stop}`);
  return { ...finding, violation: { ...finding.violation, sentence } };
}

function heldAssertions({ activity }: Recording): string[] {
  return Object.entries(activity?.assertions ?? {}).flatMap(([message, held]) => (held > 0 ? message : []));
}

/** The functions under `reach` that the run has reached. */
function functionGoals({ scenario: { reach }, world }: Prepared, { activity }: Recording): string[] {
  if (reach.length === 0 || activity?.reached === undefined) return [];
  return reachedFunctions(world.codeMaps?.() ?? [], activity.reached, reach);
}

/** For a run that is reported, every checker is asked, and gives its evidence. */
export function judgeTraced(prepared: Prepared, seed: number, plan: Plan, recording: Recording, reruns: Reruns): TracedRun {
  const judge = (checker: Checker): Finding => checker.judge(recording, reruns);
  const findings = new Map(historyCheckers(prepared).map((checker) => [checker, unlessMalformed(checker, judge)]));
  const run = judgeRun(prepared, seed, plan, recording, reruns, (checker) => findings.get(checker) ?? checker.judge(recording));
  const judgements = [...findings].flatMap(([{ name }, finding]): Judgement[] => {
    const sentence = finding.verdict === "invalid" ? finding.violation.sentence : (finding.sentence ?? "");
    return finding.evidence === undefined
      ? []
      : [{ check: name, verdict: finding.verdict, ...withEvidence(sentence, finding.evidence) }];
  });
  const { world = prepared.world.runs, history, trace, samples = [], states = [] } = recording;
  const story = prepared.world.policy.kind;
  const unnamedFaults = plan.faults.map(({ id }) => id).filter((id) => isGeneratedId(id, prepared));
  const { repeats, inspectableRoles = [] } = prepared.world;
  const inspectableNodes = prepared.scenario.servers.filter(({ role }) => inspectableRoles.includes(role)).map(({ id }) => id);
  const assessment = prepared.assess?.(recording);
  const losses = (run.writes?.lost ?? 0) > 0 && finalLosses(prepared.workload.findLostWrites, history);
  const observed = assessment && { observed: observedOf(assessment, recording) };
  return {
    ...run,
    world,
    unnamedFaults,
    ...(repeats && inspectableNodes.length > 0 && { inspectableNodes }),
    plan,
    history,
    story,
    trace: (story === "servers" ? trace.map(withShortWrite) : trace).map(withShortLine),
    samples,
    ...(recording.diskReads?.length ? { diskReads: recording.diskReads } : {}),
    states,
    ...(recording.goroutines && { goroutines: recording.goroutines }),
    ...(recording.maintenance && { maintenance: recording.maintenance }),
    ...(recording.serverStates && { serverStates: recording.serverStates }),
    ...(losses && { lostWrites: losses.lost }),
    judgements,
    ...observed,
  };
}

/** A fault without a name gets its type and a number. The shrinker calls the message losses and delays that it adds "lost" and "late". */
function isGeneratedId(id: string, { faults }: Prepared): boolean {
  const prefix = /^(.+)-\d+(?:\.\d+)*$/.exec(id)?.[1] ?? "";
  return faults.has(prefix) || prefix === "lost" || prefix === "late";
}

/** The most characters of a log line that a trace keeps. Digests and facts come from the whole line. */
const longestLogLine = 2_000;

/** More of a write than any report shows. The rest would only be copied from thread to thread. */
const maxWriteBytes = 16_384;

function withShortWrite(record: TraceRecord): TraceRecord {
  if (record.kind !== "append") return record;
  const value = record.value as { readonly bytes?: string };
  if (value?.bytes === undefined || value.bytes.length <= maxWriteBytes) return record;
  return { ...record, value: { ...value, bytes: value.bytes.slice(0, maxWriteBytes), length: value.bytes.length } };
}

function withShortLine(record: TraceRecord): TraceRecord {
  if (record.kind !== "log" || !(record.message?.length > longestLogLine)) return record;
  return { ...record, message: shortened(record.message, longestLogLine) };
}

/** Evidence asks a user's model more than the verdict did. If it throws there, the verdict still stands. */
function withEvidence(sentence: string, evidence: () => Evidence): Pick<Judgement, "sentence" | "evidence"> {
  try {
    return { sentence, evidence: evidence() };
  } catch (error) {
    return { sentence: `${sentence} Its evidence could not be computed: ${String(error)}`, evidence: { core: [] } };
  }
}

/** A damaged value comes first, since to the workload's checkers it is merely one that nobody wrote. */
function historyCheckers({ checkers, workload, world }: Prepared): readonly Checker[] {
  return world.policy.hasConnections ? [intactValues(workload), ...checkers] : checkers;
}

/** Any violation of safety counts, also in a run that was cut short. Liveness is judged only where all else is known to hold. */
function verdictOf(prepared: Prepared, plan: Plan, recording: Recording, findingOf: (checker: Checker) => Finding): Finding {
  const scenario = withSettleOf(prepared.scenario, plan);
  const checkers = historyCheckers(prepared);
  const { stop } = recording;
  const code = stop?.check === "cannot-host" ? "cannot-host" : "run-too-long";
  let unknown: Finding | undefined = stop && { verdict: "unknown", sentence: stop.sentence, code };
  for (const checker of [contract, invariants, ...checkers, responses(scenario.check.includes(responsesCheck))]) {
    const finding = excused(findingOf(checker), recording);
    if (finding.verdict === "invalid") return finding;
    if (finding.verdict === "unknown" && finding.code === "not-answered" && recording.skipsWorkload) continue;
    if (finding.verdict === "unknown" && (unknown === undefined || finding.code === "cannot-host")) unknown = finding;
  }
  // A test command checks while it runs, even if a fault then kills it.
  const needsSuccess = recording.commands === undefined && plan.operations.length > 0;
  const lacksSuccess = needsSuccess && nothingSucceeded(recording);
  const hasOtherReason = unknown?.verdict === "unknown" && unknown.code !== "not-answered";
  // Real processes have no run without faults, which would show whether the clients work at all.
  if (lacksSuccess && !prepared.world.repeats && !hasOtherReason) return withoutSuccess(recording);
  const last = unknown ?? excused(liveness(scenario.settleUs, scenario.policy.timeoutMs).judge(recording), recording);
  // A client that waits for a deadlock is a violation of liveness, which baselines know by that name.
  const stuck = last.verdict === "valid" ? excused(deadlock.judge(recording), recording) : last;
  if (stuck.verdict === "invalid" && recording.deadlock !== undefined)
    return { ...stuck, violation: { ...stuck.violation, cycle: recording.deadlock.lines.join(" ") } };
  if (stuck.verdict !== "valid") return stuck;
  return lacksSuccess ? withoutSuccess(recording) : last;
}

/** The checks and codes that rest on a deadline. */
const timed = ["liveness", "converges", "replicas-agree", "lease-lasts", "bounded-staleness", "starts", "silent-node"];

function excused(finding: Finding, { overloaded, hostLimit }: Recording): Finding {
  if (hostLimit !== undefined && finding.verdict === "invalid")
    return { verdict: "unknown", sentence: hostLimit, code: "cannot-host" };
  if (overloaded === undefined || finding.verdict !== "invalid") return finding;
  const { check, code = "" } = finding.violation;
  if (!timed.includes(check) && !timed.includes(code)) return finding;
  return {
    verdict: "unknown",
    sentence: `${finding.violation.sentence.replace(/\.$/, "")}; but ${overloaded}`,
    code: "overloaded",
  };
}

function hasAddedFaults({ scenario }: Prepared, plan: Plan): boolean {
  return plan.longOutage !== undefined || hasFaultsAfterRareEvents(scenario, plan);
}

function hasExtras({ scenario, faults }: Prepared, plan: Plan): boolean {
  const isExtra = (word: string): boolean =>
    (givesOrders(word) || faults.get(word)?.traits?.removesNodes === true) &&
    !scenario.faults.some(({ fault }) => fault === word);
  const longUs = (scenario.longestOutageUs ?? Infinity) / 2;
  return (
    scenario.explicit === undefined &&
    (plan.options !== undefined ||
      plan.operations.some(({ client }) => scenario.extraClients?.includes(client)) ||
      plan.faults.some(({ fault, forUs = 0 }) => isExtra(fault) || forUs > longUs))
  );
}
