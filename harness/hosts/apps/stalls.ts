/** Confirms a recovery, or a failure to recover, with further runs: nothing that seedquake itself has chosen may be its cause. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import type { Observation } from "../../observations/observation.ts";
import { defaultEpochMs } from "../../sim/index.ts";
import { linuxTimeoutUs } from "../../sim/servers/health.ts";
import { hungOperation, ignoredKinds } from "../../worlds/hung-operations.ts";
import { firstEffects } from "../../worlds/outages.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { isSampled } from "../../worlds/servers/each-server/sample.ts";
import type { PlayedRecording, Setup, WorldOptions } from "../../worlds/world.ts";
import type { RecoveryResult } from "./lifetime/result.ts";
import type { RecoveryOptions } from "./lifetime/run-recovery.ts";

interface Trial {
  readonly recording: PlayedRecording;
  readonly recovery: RecoveryResult;
  /** Whether it has stalled after a TCP connection had timed out sooner than on Linux. */
  readonly followsShortTimeout: boolean;
  /** Whether it has skipped a start that might have succeeded. */
  readonly hasSkippedWrongly?: boolean;
}

export type RunOnce = (setup: Setup & RecoveryOptions, plan: Plan, seed: number, options: WorldOptions) => Trial;

/** Everything that a run depends on. */
interface Given {
  readonly setup: Setup;
  readonly plan: Plan;
  readonly seed: number;
  readonly options: WorldOptions;
}

/** How many control runs must confirm a lack. A program that chooses among a few ports may repeat its choice, so it gets more. */
const controlRuns = { usual: 2, forOtherPort: 6 } as const;
/** All runs get the same control seeds, so that a long campaign does not try one after another until a coincidence occurs. */
const firstControlSeed = -3_000;
/** Each control run begins this much later than the one before, in ms. The number of seconds is a prime. */
const controlDateStepMs = 3_671_000;

/** No fault is blamed for failed requests if a control run has this share of them. */
const minCalmShare = 1 / 4;

const recoveredWithLinuxTimeouts = {
  code: "short-tcp-timeout",
  text: "the servers stalled after a TCP connection had timed out within 5 s, and recovered when the run was repeated with Linux's timeouts; to test the short timeout, set `network: { stream-timeout: 5s }`",
} as const;

/** Makes a run, and further ones if what it has found is in doubt. */
export function confirmStall(runOnce: RunOnce, setup: Setup, plan: Plan, seed: number, options: WorldOptions): PlayedRecording {
  const first = runOnce(setup, plan, seed, options);
  // Only a test blames the servers, and a test states no purpose.
  if (options.purpose !== undefined || !canRepeat(options)) return first.recording;
  if (options.shortWait?.hasExpired === true) return first.recording;
  const runAgain: RunOnce = (...given) => forReason("confirm", () => runOnce(...given));
  if (first.hasSkippedWrongly === true) {
    options.onRestart?.();
    return confirmStall(runAgain, setup, { ...plan, skipsStarts: undefined }, seed, options);
  }
  const { playedPlan, findings, failovers } = first.recording;
  if (playedPlan === undefined) return confirm(runAgain, first, { setup, plan, seed, options });
  // The further runs are those that the counterexample would get.
  const confirmed = confirm(runAgain, first, { setup, plan: playedPlan, seed, options: { ...options, driver: undefined } });
  return { ...confirmed, playedPlan, findings, ...(failovers !== undefined && { failovers }) };
}

/** These callbacks have a state, which a second run would corrupt. */
function canRepeat({ observer, step, survey }: WorldOptions): boolean {
  return (observer ?? step ?? survey) === undefined;
}

function confirm(runOnce: RunOnce, first: Trial, original: Given): PlayedRecording {
  const [trial, given] = confirmWithControls(runOnce, first, original);
  const { setup, plan, seed, options } = given;
  const { recording } = trial;
  const asOnLinux = { ...given, setup: { ...setup, scenario: { ...setup.scenario, streamTimeoutUs: linuxTimeoutUs } } };
  const freed = hasRecovered(recording) ? recording.observations?.find(({ code }) => code === "short-tcp-timeout") : undefined;
  if ((!trial.followsShortTimeout && freed === undefined) || options.hasViolation?.(recording) === true)
    return confirmRequests(runOnce, trial, given);
  const repeated = runOnce(asOnLinux.setup, plan, seed, options);
  if (freed === undefined) {
    if (!hasRecovered(repeated.recording)) return confirmRequests(runOnce, trial, given);
    return withObservation(confirmRequests(runOnce, repeated, asOnLinux), recoveredWithLinuxTimeouts);
  }
  const text = `this run has Linux's TCP timeouts, because in a first one ${freed.text}`;
  const judged = confirmRequests(runOnce, ...confirmWithControls(runOnce, repeated, asOnLinux));
  return withObservation(judged, { ...freed, code: "stall-circumstance", text });
}

function hasRecovered({ stop, settled }: PlayedRecording): boolean {
  return stop === undefined && settled?.waitingClients.length === 0;
}

/** Compares the requests that have gone wrong after the heal with those of control runs. */
function confirmRequests(runOnce: RunOnce, trial: Trial, given: Given): PlayedRecording {
  const recording = confirmRedirects(runOnce, confirmFailingRequests(runOnce, trial.recording, given), given);
  return [confirmFailures(runOnce, trial, given), ...confirmHangs(runOnce, recording, given)].reduce(withObservation, recording);
}

/** A kind of operation that always times out may only be slow, so the plan is repeated with clients that wait longer by `settle`. */
function confirmHangs(runOnce: RunOnce, recording: PlayedRecording, { setup, plan, seed, options }: Given): Observation[] {
  const { history, hungRequests = [], firstEffectsUs, endUs } = recording;
  // The requests that a Node.js server holds are judged by their routes, and a scripted run only serves to judge another.
  if (!hasRecovered(recording) || hungRequests.length > 0 || options.driver?.isScripted === true) return [];
  const kindOf = ({ input }: RecordedOperation): string => input.f;
  const hasTimedOut = ({ timedOut }: RecordedOperation): boolean => timedOut === true;
  if (!history.some(hasTimedOut) || firstEffects(setup, plan, firstEffectsUs).length > 0) return [];
  const suspects = ignoredKinds(history, kindOf, hasTimedOut);
  if (suspects.length === 0) return [];
  const { policy, settleUs } = setup.scenario;
  const scenario = { ...setup.scenario, policy: { ...policy, timeoutMs: policy.timeoutMs + Math.ceil(settleUs / 1_000) } };
  const control = { away: [], closesConnections: false, requests: [] };
  const patient = controlOptions({ endUs: endUs + settleUs }, options);
  const repeated = runOnce({ ...setup, scenario, control }, { ...plan, faults: [] }, seed, patient).recording.history;
  return suspects.flatMap((hung) => {
    const kind = kindOf(hung[0]!);
    const own = repeated.filter((one) => kindOf(one) === kind);
    return own.some(hasTimedOut) && own.every(({ outcome }) => outcome === "info") ? hungOperation(kind, hung) : [];
  });
}

/** A request may also end with redirects when a session expires, or because of the requests before it. */
function confirmRedirects(runOnce: RunOnce, recording: PlayedRecording, given: Given): PlayedRecording {
  const isRedirect = ({ code }: Observation): boolean => code === "lasting-redirect";
  const { observations = [] } = recording;
  if (!observations.some(isRedirect)) return recording;
  const calm = (repeatWithoutFaults(runOnce, recording, given).observations ?? []).filter(isRedirect);
  const confirmed = (one: Observation): Observation =>
    isRedirect(one) && calm.some(({ place }) => place === one.place)
      ? { ...one, code: "only-redirects", text: `${one.place} ends with only redirects, also without faults` }
      : one;
  return { ...recording, observations: observations.map(confirmed) };
}

/** Sends the planned and the final requests of a run again, at the same times. */
function repeatWithoutFaults(
  runOnce: RunOnce,
  recording: PlayedRecording,
  { setup, plan, seed, options }: Given,
): PlayedRecording {
  const control = { away: [], closesConnections: false, requests: recording.history.filter(isFinalRequest) };
  // It has the boot of the run, so it may fork the processes that are kept from that.
  const reuses = plan.bootSeed === undefined ? undefined : options.reuses && ("boot" as const);
  return runOnce({ ...setup, control }, { ...plan, faults: [] }, seed, { ...controlOptions(recording, options), reuses })
    .recording;
}

/** Repeats the requests to a service without the faults, since their number alone may make them fail. */
function confirmFailingRequests(runOnce: RunOnce, recording: PlayedRecording, given: Given): PlayedRecording {
  const { options } = given;
  const { settled, stop } = recording;
  if (settled?.failing?.needsNoFault !== false || stop !== undefined) return recording;
  // The shrinker runs its result in full.
  if (options.skipsWatch === true) return recording;
  if (options.confirmedDigest === recording.digest) return recording;
  const calm = repeatWithoutFaults(runOnce, recording, given);
  const countFailures = ({ history }: PlayedRecording): number =>
    history.filter((one) => isFinalRequest(one) && one.reason !== undefined).length;
  const needsNoFault = countFailures(calm) >= minCalmShare * countFailures(recording);
  return { ...recording, settled: { ...settled, failing: { ...settled.failing, needsNoFault } } };
}

function withObservation(recording: PlayedRecording, observation: Observation | undefined): PlayedRecording {
  return observation === undefined ? recording : { ...recording, observations: [...(recording.observations ?? []), observation] };
}

/** The description comes from one idle start. What a control run lacks too was not lost through a fault, so the run is repeated without requiring it. */
function confirmWithControls(runOnce: RunOnce, first: Trial, original: Given): [Trial, Given] {
  let [trial, given] = [first, original];
  let { healthy } = original.setup;
  for (let nth = 0; healthy !== undefined; nth++) {
    const { blamed } = trial.recovery;
    if (blamed?.isDoubtful !== true || nth >= controlRuns[blamed.hasOtherPort ? "forOtherPort" : "usual"]) break;
    const setup = { ...original.setup, healthy };
    healthy = runControl(runOnce, trial, { ...original, setup }, nth).recording.healthy ?? healthy;
    if (healthy.groups[blamed.group]?.counts[blamed.ability.name] !== undefined) continue;
    given = { ...original, setup: { ...setup, healthy } };
    trial = runOnce(given.setup, given.plan, given.seed, given.options);
  }
  return [trial, given];
}

/** Frequent failures after the watch. They may be chance in a system that fails now and then, so the control runs must have none at all. */
function confirmFailures(runOnce: RunOnce, trial: Trial, given: Given): Observation | undefined {
  const failures = trial.recovery.lateRequests?.failures;
  if (failures === undefined) return undefined;
  const { server, failed, sent } = failures;
  const example = `${failed} of ${sent} requests${server === undefined ? "" : ` to ${server}`}`;
  for (let nth = 0; nth < controlRuns.usual; nth++) {
    const { recovery, recording } = runControl(runOnce, trial, given, nth);
    if (recovery.lateRequests === undefined || recovery.lateRequests.failures !== undefined) return undefined;
    if (recording.history.some((one) => isSampled(one) && one.outcome !== "ok"))
      return {
        code: "unconfirmed-recovery",
        text: "whether a restart makes requests fail, because some also fail without faults",
        example,
      };
  }
  const text = "long after a restart, many requests failed that succeed without faults";
  return { code: "late-failures", text, example, ...(server !== undefined && { data: { node: server } }) };
}

/** The same operations for as long a time, with another seed and date. Its only faults are those that change the members, and the same servers stay away. */
function runControl(runOnce: RunOnce, { recording, recovery }: Trial, { setup, plan, options }: Given, nth: number): Trial {
  const epochMs = (setup.scenario.date?.epochMs ?? defaultEpochMs) + (nth + 1) * controlDateStepMs;
  const scenario = { ...setup.scenario, date: { written: "", epochMs } };
  const { away, lateRequests } = recovery;
  const control = { away, closesConnections: nth % 2 === 0, ...(lateRequests && { restarted: lateRequests.restarted }) };
  const faults = plan.faults.filter(({ fault }) => setup.faults.get(fault)?.traits?.changesMembers === true);
  const calm = { ...plan, faults, bootSeed: undefined };
  return runOnce({ ...setup, scenario, control }, calm, firstControlSeed - nth, controlOptions(recording, options));
}

function controlOptions({ endUs }: Pick<PlayedRecording, "endUs">, { beat }: WorldOptions): WorldOptions {
  return { purpose: { kind: "control", atUs: endUs }, ...(beat && { beat }) };
}
