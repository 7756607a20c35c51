/** Turns a recording into the result of its run: the verdict, what the checkers have observed, and the figures for reports. */

import type { Finding } from "../check/checkers/checker.ts";
import { unlessMalformed } from "../check/checkers/malformed.ts";
import type { Reruns } from "../check/checkers/reruns.ts";
import { isFinalRequest, isSentAfterHeal } from "../check/final-requests.ts";
import { classOf } from "../observations/allow.ts";
import { type Observation, withAdvice } from "../observations/observation.ts";
import { firstEffects } from "../worlds/outages.ts";
import type { Recorded } from "./kind.ts";
import { KnownViolations } from "./known-findings.ts";
import { maskedViolation } from "./masked-violation.ts";
import { type Figures, figuresOf } from "./metrics/figures.ts";
import { countKinds } from "./metrics/operation-kinds.ts";
import { countedIn, type Decision, decideWithObservations } from "./observed.ts";
import { additionsOf } from "./plan-additions.ts";
import type { Prepared } from "./prepared.ts";
import type { Run, RunActivity, RunObservations, RunVerdict } from "./run.ts";
import { enumerates } from "./seeds.ts";
import { type Ask, decideVerdict } from "./verdict.ts";
import { unlessUnstartable } from "./versions.ts";

const noMessages = { sent: 0, delivered: 0, lost: 0, cut: 0 };

export function judgeRun(
  recorded: Recorded<Prepared>,
  reruns: Reruns,
  ask: Ask = (checker) => checker.judge(recorded.recording, reruns),
): Run {
  const { prepared, seed, plan, recording } = recorded;
  const findings: Finding[] = [];
  const known = new KnownViolations(prepared.scenario, recording, prepared.mask);
  const checked = decideVerdict(recorded, known, (checker) => {
    const found = unlessMalformed(checker, ask);
    findings.push(found);
    return found;
  });
  const seen = observationsOf(recorded, findings, checked);
  const decision = decideWithObservations(checked, {
    scenario: prepared.scenario,
    observations: seen,
    endUs: recording.endUs,
    known,
  });
  const observations = countedIn(decision, seen);
  const finding = unlessUnstartable(decision.finding, reruns);
  if (finding.verdict === "unknown" && decision.decisive !== undefined)
    observations.push(...doubtedResults(prepared, checked, observations));
  const run: Run = {
    seed,
    digest: recording.digest,
    ...verdictOf(finding, recorded),
    ...(known.all.length > 0 && { known: known.all }),
    ...additionsOf(prepared, plan),
    ...activityOf(recorded, finding),
    ...notesOf(recorded, findings),
    ...(recording.restarts?.some(({ atUs }) => atUs > (recording.readyAtUs ?? 0)) && { hasRestart: true }),
    ...(observations.length > 0 && { observations: reported(observations, { ...decision, finding }) }),
    figures: measure(recorded, findings),
  };
  return prepared.kind.extendRun(run, recorded, finding);
}

function verdictOf(finding: Finding, { prepared, recording }: Recorded<Prepared>): RunVerdict {
  const { exceeded, playedPlan, destroyed = [] } = recording;
  const common = { verdict: finding.verdict, ...(exceeded !== undefined && { exceeded }) };
  if (finding.verdict === "valid") return common;
  if (finding.verdict === "unknown") return { ...common, unknown: finding.sentence, unknownCode: finding.code };
  const violation = maskedViolation(finding.violation, prepared.mask);
  const finalRequests = recording.history.filter(
    ({ id, client, invokedAtUs }) => isSentAfterHeal(id, client) && invokedAtUs < violation.atUs,
  ).length;
  return {
    ...common,
    violation,
    ...(finalRequests > 0 && violation.check !== "liveness" && { finalRequests }),
    ...(playedPlan && { playedPlan }),
    ...(destroyed.length > 0 && { destroyed }),
  };
}

function activityOf(recorded: Recorded<Prepared>, finding: Finding): RunActivity {
  const { prepared, recording } = recorded;
  const { messages = noMessages, goals = [], history, settled, membership, mixtures } = recording;
  const alerts = prepared.assess?.(recording)?.scoresOf(recorded.seed);
  return {
    events: recording.events,
    ...(recording.excessWork !== undefined && { excessWork: recording.excessWork }),
    messages: messages.sent,
    post: messages,
    virtualUs: recording.endUs,
    operations: countOperations(recorded),
    effects: countEffects(recorded, finding),
    goals: [...goals].sort(),
    ...(prepared.workload.script === undefined && { operationKinds: countKinds(history, prepared.workload) }),
    ...(settled?.tookUs !== undefined && { settledUs: settled.tookUs }),
    ...(membership && { membership }),
    ...(mixtures && { mixtures }),
    ...(alerts && { alerts }),
    ...(recording.skipsWorkload && { skipsWorkload: true }),
  };
}

function countOperations({ plan, recording }: Recorded<Prepared>): Run["operations"] {
  const operations = { asked: plan.operations.length, ok: 0, fail: 0, info: 0 };
  for (const operation of recording.history) if (!isFinalRequest(operation)) operations[operation.outcome]++;
  return operations;
}

function countEffects({ prepared, plan, recording }: Recorded<Prepared>, { verdict }: Finding): Run["effects"] {
  const effects: Record<string, number> = {};
  for (const { id } of plan.faults) effects[id] = recording.effects.get(id) ?? 0;
  // A membership change that was not accepted can cause a failure, but a passing run has not tested the change. An enumeration is
  // exempt, because it ends at the first fault without an effect.
  if (verdict === "valid" && !enumerates(prepared.scenario)) for (const id of recording.unacceptedFaults ?? []) effects[id] = 0;
  return effects;
}

/** `findings` has the findings of all checkers that were called, and `checked` is their combined verdict. */
function observationsOf(recorded: Recorded<Prepared>, findings: readonly Finding[], checked: Finding): Observation[] {
  const { prepared, recording } = recorded;
  const ofSetUp = [prepared.scenario, prepared.protocol].flatMap((source) => source.observations ?? []);
  return [
    ...ofSetUp.map((one) => ({ ...one, times: 0 })),
    ...[recording, ...findings].flatMap((source) => source.observations ?? []),
    ...prepared.kind.observe(recorded, checked),
  ];
}

/**
 * Lists the other failures of a run that is inconclusive because it used something that the simulation lacks. A baseline accepts
 * each of these failures separately.
 */
function doubtedResults({ scenario }: Prepared, checked: Finding, observations: readonly Observation[]): Observation[] {
  const failures = observations.filter((one) => classOf(one, scenario.allow) === "failure").map(({ code }) => code);
  const ofChecks = checked.verdict === "valid" ? [] : [checked.verdict === "invalid" ? checked.violation.check : "all checks"];
  return [...new Set([...ofChecks, ...failures])].map((place) => ({
    code: "result-in-doubt",
    place,
    text: `a run that has used something that the simulation lacks has not passed ${place}`,
  }));
}

function reported(observations: readonly Observation[], { finding, decisive }: Decision): Observation[] {
  return observations.map((one) =>
    withAdvice(one === decisive ? { ...one, hasDecided: true } : one, finding.verdict === "valid"),
  );
}

function notesOf({ prepared, recording }: Recorded<Prepared>, findings: readonly Finding[]): RunObservations {
  const notes = findings.flatMap((finding) => finding.notes ?? []);
  const { coverage, unreached = [] } = findings.find((finding) => finding.coverage !== undefined) ?? {};
  const unmet = prepared.checkers.filter(({ needs }) => needs?.isIn(recording) === false);
  const silent = [...(recording.silent ?? []), ...unmet.map(({ name }) => ({ check: name, waitsFor: [] }))];
  return {
    ...(notes.length > 0 && { notes }),
    ...(coverage && { coverage }),
    ...(unreached.length > 0 && { unreached }),
    ...(silent.length > 0 && { silent, facts: [...(recording.facts ?? [])].sort() }),
  };
}

function measure({ prepared, plan, recording }: Recorded<Prepared>, findings: readonly Finding[]): Figures {
  const { history, endUs, messages = noMessages, firstEffectsUs } = recording;
  const measured = figuresOf(history, messages.sent, firstEffects(prepared, plan, firstEffectsUs), endUs);
  const figures = recording.skipsWorkload ? { ...measured, unavailable: [] } : measured;
  const staleness = findings.flatMap(({ stalenessUs }) => stalenessUs ?? []);
  return staleness.length === 0 ? figures : { ...figures, staleness };
}
