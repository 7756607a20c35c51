/**
 * Finds reads that mix the states before and after a write (read skew). Most apps that read with several statements accept this, so it
 * is a warning and not a violation. With `also: [reads]`, a read that fails for that reason is a finding like any other 5xx.
 */

import { notTested, warning } from "../../../text/notes.ts";
import { isRead, isServerError, isSuccess } from "../call.ts";
import { Comparer } from "../compare/comparer.ts";
import { type Difference, GeneratedValues } from "../compare/generated-values.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import {
  callOf,
  type Execution,
  type ExecutionOptions,
  plannedRequestOf,
  preemptionsOf,
  type RequestSequence,
  responseTo,
  sequenceOf,
} from "../runner/sequence.ts";
import { isListed } from "../settings.ts";
import { isEnabled } from "../test-kinds.ts";
import type { Candidates } from "./candidates.ts";
import { conflict, footprintOf } from "./conflicts.ts";
import type { Findings } from "./findings.ts";
import { conflictingPoints } from "./schedules.ts";

const maxPoints = 3;

/** Returns the warnings. `budget`: in the runner's unit. */
export function* searchTornReads(
  runner: AppRunner,
  { known }: Discovery,
  candidates: Candidates,
  findings: Findings,
  budget: number,
): Experiment<string[]> {
  const usual = known.filter(({ template }) => template.base === undefined && !isListed(runner.settings.exempt, template.f));
  const torn = new Map<string, string>();
  const writes = usual.filter(({ template }) => !isRead(template));
  const reads: WorkingRequest[] = [];
  for (const read of usual.filter(({ template }) => isRead(template)))
    reads.push(isEnabled(runner.settings, "reads") ? yield* withRows(read, writes, candidates) : read);
  const maxCost = runner.cost + budget;
  for (const write of writes) {
    for (const read of reads.filter(({ template }) => !torn.has(template.f))) {
      if (conflictingPoints(read.activity, write.activity).length === 0) continue;
      if (runner.cost >= maxCost)
        return [...describe(torn), notTested("the budget ended before every read was tried for read skew")];
      if (yield* isTorn(runner, candidates, findings, write, read)) torn.set(read.template.f, write.template.f);
    }
  }
  return describe(torn);
}

/** A list may have been empty when it was discovered. Returns it with the steps that it makes once it has an item. */
function* withRows(read: WorkingRequest, writes: readonly WorkingRequest[], candidates: Candidates): Experiment<WorkingRequest> {
  const listed = read.activity.steps.findLast(({ reads }) => reads.length > 0);
  const write = writes.find(({ activity }) => listed !== undefined && conflict(footprintOf(activity), listed));
  const [plan] = write === undefined ? [] : candidates.ofPair([write], [read], false);
  if (plan === undefined) return read;
  const actions = plan.filter((one) => callOf(one).last !== true).map(plannedRequestOf);
  const activity = (yield* execute({ actions, last: [] }, { isTrial: true })).activities.get(actions.at(-1)!.id);
  return activity !== undefined && activity.steps.length > read.activity.steps.length ? { ...read, activity } : read;
}

function describe(torn: ReadonlyMap<string, string>): string[] {
  if (torn.size === 0) return [];
  const pairs = [...torn].map(([read, write]) => `${read} during ${write}`).join("; ");
  return [
    warning(
      `read skew: these reads can give a response that is true neither before nor after the write: ${pairs}. If that matters, read in one statement or in a REPEATABLE READ transaction`,
    ),
  ];
}

/** What a rewind does not restore, such as the memory of a stand-in, can look like read skew. So it is confirmed from fresh starts. */
function* isTorn(
  runner: AppRunner,
  candidates: Candidates,
  findings: Findings,
  write: WorkingRequest,
  read: WorkingRequest,
): Experiment<boolean> {
  const [plan] = candidates.ofPair([write], [read], false);
  const [writing, reading] = plan?.filter((one) => preemptionsOf(one) !== undefined) ?? [];
  if (plan === undefined || writing === undefined || reading === undefined) return false;
  const setUp = plan.slice(0, plan.indexOf(writing));
  const { group: _, ...call } = callOf(reading);
  const last = { ...reading, op: { ...call, last: true } } as const;
  const serials = [setUp, [...setUp, writing]].map(
    (actions): RequestSequence => ({ actions: actions.map(plannedRequestOf), last: [plannedRequestOf(last)] }),
  );
  const evidence = new GeneratedValues();
  const comparer = new Comparer(runner.settings, evidence);
  function* executeSerials(executionOptions: ExecutionOptions): Experiment<Execution[]> {
    return [yield* execute(serials[0]!, executionOptions), yield* execute(serials[1]!, executionOptions)];
  }
  const isUnexplained = (found: Execution, expected: readonly Execution[]): boolean =>
    [writing, reading].every(({ id }) => isSuccess(responseTo(found, id))) &&
    expected.every(
      (serial) =>
        serial.stop === undefined && comparer.differencesOfReads(found, serial, new Map([[last.id, last.op]])).length > 0,
    );
  const expected = yield* executeSerials({});
  let hasLearned = false;
  for (const point of conflictingPoints(read.activity, write.activity).slice(0, maxPoints)) {
    const overlapped = [...setUp, { ...reading, op: { ...reading.op, preempt: [point] } }, writing];
    const sequence = sequenceOf(overlapped);
    const found = yield* execute(sequence);
    if (isEnabled(runner.settings, "reads") && isServerError(responseTo(found, reading.id)))
      yield* findings.attempt(overlapped, findings.newChecker());
    if (!isUnexplained(found, expected)) continue;
    const isIgnored = (one: Difference): boolean => comparer.isListedAsIgnored(one);
    for (const [i, serial] of hasLearned ? [] : serials.entries()) {
      let hasStopped = false;
      const repeat = function* (variation: number): Experiment<Execution> {
        const varied = yield* execute(serial, { variation });
        hasStopped ||= varied.stop !== undefined;
        return varied;
      };
      if ((yield* evidence.learnByRepeating(expected[i]!, repeat, isIgnored)).length > 0 || hasStopped) return false;
    }
    hasLearned = true;
    if (!isUnexplained(found, expected)) continue;
    const fresh = { bootSeed: 3 };
    // Work in the background may not be done yet when the read follows at once.
    const atOnce = [
      yield* execute(sequenceOf([...setUp, writing, reading]), fresh),
      yield* execute(sequenceOf([...setUp, reading, writing]), fresh),
    ];
    return isUnexplained(yield* execute(sequence, fresh), atOnce);
  }
  return false;
}
