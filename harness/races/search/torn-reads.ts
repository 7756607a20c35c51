/**
 * Finds reads that mix the states before and after a write (read skew). Most apps that read with several statements accept this, so it
 * is a warning and not a violation.
 */

import { isRead, isSuccess } from "../call.ts";
import { Comparer } from "../compare/comparer.ts";
import { type Difference, Evidence } from "../compare/generated-values.ts";
import type { Known, Survey } from "../requests/discovery.ts";
import { type Experiment, execute, type Lab } from "../runner/scripted-runner.ts";
import {
  type Course,
  callOf,
  courseOf,
  type Execution,
  type Manner,
  preemptionsOf,
  responseTo,
  sendingOf,
} from "../runner/sequence.ts";
import { isListed } from "../settings.ts";
import type { Candidates } from "./candidates.ts";
import { conflictingPoints } from "./schedules.ts";

const maxPoints = 3;

/** Returns the warnings. `budget`: in the lab's unit. */
export function* searchTornReads(lab: Lab, { known }: Survey, candidates: Candidates, budget: number): Experiment<string[]> {
  const maxCost = lab.cost + budget;
  const usual = known.filter(({ recipe }) => recipe.base === undefined && !isListed(lab.settings.exempt, recipe.f));
  const torn = new Map<string, string>();
  for (const write of usual.filter(({ recipe }) => !isRead(recipe))) {
    for (const read of usual.filter(({ recipe }) => isRead(recipe) && !torn.has(recipe.f))) {
      if (conflictingPoints(read.activity, write.activity).length === 0) continue;
      if (lab.cost >= maxCost) return [...describe(torn), "the budget ended before every read was tried for read skew"];
      if (yield* isTorn(lab, candidates, write, read)) torn.set(read.recipe.f, write.recipe.f);
    }
  }
  return describe(torn);
}

function describe(torn: ReadonlyMap<string, string>): string[] {
  if (torn.size === 0) return [];
  const pairs = [...torn].map(([read, write]) => `${read} during ${write}`).join("; ");
  return [
    `read skew: these reads can give a response that is true neither before nor after the write: ${pairs}. If that matters, read in one statement or in a REPEATABLE READ transaction`,
  ];
}

/** What a rewind does not restore, such as the memory of a stand-in, can look like read skew. So it is confirmed from fresh starts. */
function* isTorn(lab: Lab, candidates: Candidates, write: Known, read: Known): Experiment<boolean> {
  const [plan] = candidates.ofPair([write], [read], false);
  const [writing, reading] = plan?.filter((one) => preemptionsOf(one) !== undefined) ?? [];
  if (plan === undefined || writing === undefined || reading === undefined) return false;
  const setUp = plan.slice(0, plan.indexOf(writing));
  const { group: _, ...call } = callOf(reading);
  const last = { ...reading, op: { ...call, last: true } } as const;
  const serials = [setUp, [...setUp, writing]].map((moves): Course => ({ moves: moves.map(sendingOf), last: [sendingOf(last)] }));
  const evidence = new Evidence();
  const comparer = new Comparer(lab.settings, evidence);
  function* executeSerials(manner: Manner): Experiment<Execution[]> {
    return [yield* execute(serials[0]!, manner), yield* execute(serials[1]!, manner)];
  }
  const isUnexplained = (found: Execution, expected: readonly Execution[]): boolean =>
    [writing, reading].every(({ id }) => isSuccess(responseTo(found, id))) &&
    expected.every(
      (serial) =>
        serial.stop === undefined && comparer.differencesOfReads(found, serial, new Map([[last.id, last.op]])).length > 0,
    );
  const expected = yield* executeSerials({});
  let varied: Execution[] | undefined;
  for (const point of conflictingPoints(read.activity, write.activity).slice(0, maxPoints)) {
    const course = courseOf([...setUp, { ...reading, op: { ...reading.op, preempt: [point] } }, writing]);
    const found = yield* execute(course);
    if (!isUnexplained(found, expected)) continue;
    varied ??= yield* executeSerials({ variation: 1 });
    const isIgnored = (one: Difference): boolean => comparer.isListedAsIgnored(one);
    if (varied.some((one, i) => one.stop !== undefined || evidence.learn(expected[i]!, one, isIgnored).length > 0)) return false;
    if (!isUnexplained(found, expected)) continue;
    const fresh = { bootSeed: 3 };
    // Work in the background may not be done yet when the read follows at once.
    const atOnce = [
      yield* execute(courseOf([...setUp, writing, reading]), fresh),
      yield* execute(courseOf([...setUp, reading, writing]), fresh),
    ];
    return isUnexplained(yield* execute(course, fresh), atOnce);
  }
  return false;
}
