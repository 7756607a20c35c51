/**
 * Finds reads that mix the states before and after a write (read skew), which hazards/read-skew.ts judges. With `also: [reads]`, a read
 * that fails for that reason is a finding like any other 5xx.
 */

import { notTested } from "../../../text/notes.ts";
import { isRead, isServerError } from "../call.ts";
import { report } from "../hazards/hazard.ts";
import { SkewCheck } from "../hazards/read-skew.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { type AppRunner, type Experiment, execute } from "../runner/runner.ts";
import { callOf, plannedRequestOf, preemptionsOf, responseTo, sequenceOf } from "../runner/sequence.ts";
import { isListed } from "../settings.ts";
import { isEnabled } from "../test-kinds.ts";
import type { Candidates } from "./candidates.ts";
import { conflict, footprintOf } from "./conflicts.ts";
import type { Findings } from "./findings.ts";
import { conflictingPoints } from "./schedules.ts";

const maxPoints = 3;

/** `budget`: in the runner's unit. */
export function* searchTornReads(
  runner: AppRunner,
  { known }: Discovery,
  candidates: Candidates,
  findings: Findings,
  budget: number,
): Experiment<void> {
  const usual = known.filter(({ template }) => template.base === undefined && !isListed(runner.settings.exempt, template.f));
  const torn = new Set<string>();
  const writes = usual.filter(({ template }) => !isRead(template));
  const reads: WorkingRequest[] = [];
  for (const read of usual.filter(({ template }) => isRead(template)))
    reads.push(isEnabled(runner.settings, "reads") ? yield* withRows(read, writes, candidates) : read);
  const maxCost = runner.cost + budget;
  for (const write of writes) {
    for (const read of reads.filter(({ template }) => !torn.has(template.f))) {
      if (conflictingPoints(read.activity, write.activity).length === 0) continue;
      if (runner.cost >= maxCost)
        return void findings.notes.add(notTested("the budget ended before every read was tried for read skew"));
      if (yield* isTorn(runner, candidates, findings, write, read)) torn.add(read.template.f);
    }
  }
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
  const check = new SkewCheck(runner, setUp, reading, writing);
  for (const point of conflictingPoints(read.activity, write.activity).slice(0, maxPoints)) {
    const heldWith = (fields: object) => [...setUp, { ...reading, op: { ...reading.op, preempt: [point], ...fields } }, writing];
    const found = yield* execute(sequenceOf(heldWith({})));
    if (isEnabled(runner.settings, "reads") && isServerError(responseTo(found, reading.id)))
      yield* findings.attempt(heldWith({}), findings.newChecker());
    if (!(yield* check.isSuspicious(found))) continue;
    const overlapped = heldWith({ checksSkew: true });
    const fresh = yield* execute(sequenceOf(overlapped), { bootSeed: 3 });
    const problem = yield* check.confirm(fresh);
    report(findings, problem, overlapped, fresh);
    return problem !== undefined;
  }
  return false;
}
