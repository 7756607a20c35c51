/** Start-up: two replicas that start together must leave the state, and come up, as they do when one starts after the other. */

import type { PlannedOperation, Reruns } from "../../../check/checkers/reruns.ts";
import { startedNodeOf } from "../../../hosts/common/api-client/http.ts";
import type { NodeId } from "../../../protocol.ts";
import { notTested } from "../../../text/notes.ts";
import { isSuccess } from "../call.ts";
import { describeDifference } from "../checks/explanation.ts";
import { Comparer, type Comparison, describeDoubts } from "../compare/comparer.ts";
import { type Difference, GeneratedValues, placeOf, rawDifferences } from "../compare/generated-values.ts";
import { withoutSkippedKeys } from "../compare/renumbering.ts";
import { type AppRunner, type Experiment, stoppedExecution } from "../runner/runner.ts";
import { RunningApp } from "../runner/running-app.ts";
import { callOf, type Execution, type ExecutionOptions, responseTo, sequenceOf } from "../runner/sequence.ts";
import type { RacePlan } from "../search/candidates.ts";
import type { Findings } from "../search/findings.ts";
import { conflictingPoints } from "../search/schedules.ts";
import type { Settings } from "../settings.ts";
import { type Judge, report, withSubject } from "./hazard.ts";

/** Each schedule costs a start of the whole app. */
const maxSchedules = 6;

/** The operations that start these nodes one after the other. */
export function startsOf(role: string, nodes: readonly NodeId[], clients: readonly NodeId[]): PlannedOperation[] {
  return nodes.map((node, i) => ({
    id: `s${i + 1}`,
    client: clients[i % clients.length]!,
    atUs: 0,
    op: { f: `start ${role}`, url: node, command: { kind: "start", node } },
  }));
}

export const isStartPlan = (plan: RacePlan): boolean => plan.every(({ op }) => startedNodeOf(op) !== undefined);

/** A start cannot follow a rewind, so each has a run of its own. */
function* executeStarts(reruns: Reruns, operations: RacePlan, options: ExecutionOptions = {}): Experiment<Execution> {
  return yield () =>
    reruns.keep(JSON.stringify(["starts", operations, options]), () => {
      let execution: Execution | undefined;
      const { stop } = reruns.calm(
        (driver) => {
          execution = new RunningApp(driver, reruns.settings as Settings, false).execute(sequenceOf(operations), options);
          return [];
        },
        { seed: 1 + (options.variation ?? 0), operations },
      );
      return execution ?? stoppedExecution({ sentence: stop?.sentence ?? "the run ended early", isCrash: false });
    });
}

/** Tests each role that has several nodes. */
export function* searchStartUp(runner: AppRunner, findings: Findings, reruns: Reruns): Experiment<void> {
  const { servers = [], clients } = reruns;
  const judge = judgeOfStarts(reruns);
  for (const role of new Set(servers.map((one) => one.role))) {
    const nodes = servers.filter((one) => one.role === role).map(({ id }) => id);
    if (nodes.length < 2) continue;
    const starts = startsOf(role, nodes.slice(0, 2), clients);
    const serial = yield* executeStarts(reruns, starts);
    const whyNot = whyNoBaseline(starts, serial);
    const activity = serial.activities.get(starts[0]!.id);
    if (whyNot !== undefined) findings.notes.add(notTested(whyNot));
    if (
      whyNot !== undefined ||
      activity === undefined ||
      activity.steps.length + Object.keys(activity.connections ?? {}).length === 0
    )
      continue;
    const together = starts.map((one) => ({ ...one, op: { ...one.op, group: 1, preempt: [] } }));
    const points = conflictingPoints(activity, activity);
    // Without a preemption both run in lockstep, which also overlaps statements that are no steps, such as CREATE TABLE.
    for (const plan of [...points.slice(0, maxSchedules).map((point) => withSubject(together, { preempt: [point] })), together]) {
      const execution = yield* executeStarts(reruns, plan);
      if (report(findings, yield* judge(runner, plan, execution), plan, execution)) break;
      if (plan === together && points.length > maxSchedules)
        findings.notes.add(
          notTested(`${points.length - maxSchedules} of the ${points.length} points at which the start of ${role} can be held`),
        );
    }
  }
}

const describeNodes = (starts: RacePlan): string => starts.map(({ op }) => startedNodeOf(op)).join(" and ");

function whyNoBaseline(starts: RacePlan, serial: Execution): string | undefined {
  const failed = starts.find(({ id }) => !isSuccess(responseTo(serial, id)));
  if (failed === undefined) return undefined;
  const why = serial.stop?.sentence ?? `${startedNodeOf(failed.op)} ${responseTo(serial, failed.id)?.body ?? "does not start"}`;
  return `starting ${describeNodes(starts)} together, because it also fails one after the other: ${why}`;
}

export function judgeOfStarts(reruns: Reruns): Judge {
  return function* ({ settings }, plan, execution) {
    const starts = plan.map((one) => {
      const { group: _, ...op } = callOf(one);
      return { ...one, op };
    });
    const serial = yield* executeStarts(reruns, starts);
    const whyNot = whyNoBaseline(starts, serial);
    if (whyNot !== undefined) return whyNot;
    const noVerdict = (why: string): string => `starting ${describeNodes(plan)} together, because ${why}`;
    if (execution.stop !== undefined) return noVerdict(`the run ended: ${execution.stop.sentence}`);
    const opening = `start-up race: ${describeNodes(plan)} started together`;
    const remedy =
      "migrate and seed under a lock that the other replica waits for, such as pg_advisory_lock, or in a job that runs once";
    const failed = plan.find(({ id }) => responseTo(execution, id)?.body !== responseTo(serial, id)!.body);
    if (failed !== undefined) {
      const response = responseTo(execution, failed.id);
      if (response === undefined || isSuccess(response)) return noVerdict(`${startedNodeOf(failed.op)} did not come up in time`);
      const sentence = `${opening}, and ${startedNodeOf(failed.op)} ${response.body}; one after the other, both start`;
      return { kind: "no-response", sentence, causes: [...plan.filter((one) => one !== failed), failed], remedy };
    }
    const compareBy = (evidence: GeneratedValues): Comparison => {
      const { differences, doubts } = new Comparer(settings, evidence).compare(execution, serial, new Map(), true);
      return { differences: withoutSkippedKeys(differences, serial), doubts };
    };
    const first = compareBy(new GeneratedValues());
    if (first.differences.length + first.doubts.length === 0) return undefined;
    // This shows what depends on which replica is first, on random numbers, or on the time that has passed.
    const varied = yield* executeStarts(reruns, starts.toReversed(), { variation: 1, pace: "long-wait" });
    if (varied.stop !== undefined) return noVerdict(`the run ended: ${varied.stop.sentence}`);
    const learned = new GeneratedValues();
    learned.learn(serial, varied, () => false);
    // Only generated keys and names are taken over, since `withoutSkippedKeys` needs the differences of primary keys.
    const evidence = new GeneratedValues(
      [...learned.rules].filter(([, rule]) => rule.kind === "name-pattern" || rule.fixedKeys !== undefined),
    );
    const unsteady = new Set(rawDifferences(serial, varied, false, evidence).map(placeOf));
    // A Redis key that only this execution has may have a random name.
    const isComparable = (one: Difference): boolean =>
      one.store !== "command" || one.source in evidence.joined(serial).state!.tables;
    const counts = (one: Difference): boolean => !unsteady.has(placeOf(one)) && !unsteady.has(one.source) && isComparable(one);
    const comparison = compareBy(evidence);
    const [differences, doubts] = [comparison.differences.filter(counts), comparison.doubts.filter(counts)];
    if (differences.length === 0) return doubts.length === 0 ? undefined : noVerdict(describeDoubts(doubts));
    const { found, instead, rows } = describeDifference(execution, differences);
    return {
      kind: "wrong-data",
      sentence: `${opening}, and then ${found}; one after the other, ${instead}`,
      causes: plan,
      rows,
      remedy,
    };
  };
}
