/**
 * Makes the faults of a plan follow the work of its jobs.
 *
 * The problem: a scenario generates faults for the time in which clients work. A job goes on long after its submit, so a step behind a sleep
 * would never meet one. A run without faults shows the steps and their times (steps.ts), and each plan is then changed in three ways:
 * - The heal moves behind the last step.
 * - The repeating faults move to *windows*: periods of the length `within` in which a step happens, and one random period. A listed fault is
 *   copied to each window, and those of `tolerated` all go to one.
 * - Under `tolerated`, two seeds in three are *aimed*: they take the cells of the table of steps against faults in turn (aims.ts). In the
 *   first round they have no other fault of `tolerated`, so that the jobs reach their steps.
 *
 * Example: orders are submitted within 5 s, charged at once, and shipped after 10 minutes. Seed 1 kills the worker after a charge, seed 2
 * after a shipment, and seed 3 has random faults, perhaps from 10:00 to 10:05. All heal at 10:06.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { Plan, PlannedSteps } from "../../../worlds/scenario.ts";
import { retimed } from "../../../worlds/servers/postponed.ts";
import { Chance } from "../../common/chance.ts";
import type { PlanContext } from "../../common/context.ts";
import { groupFaults, itemOf, withFaults } from "../../common/groups.ts";
import { type Aim, type AimContext, aimsOf } from "./aims.ts";

/** Steps come a little later in some runs than in the one that was measured. */
const marginUs = 1_000_000;
/** One seed in so many watches for late repeats for all of `settle`, besides those whose aim calls for that. */
const oneLongWatchIn = 8;
const maxWindows = 12;

export interface WorkContext extends AimContext {
  readonly traits: PlanContext["traits"];
  readonly withinUs: number;
  /** False if the strategy has chosen its faults from a run of this very plan. Only the heal is then moved. */
  readonly mayMoveFaults: boolean;
}

/** The number of an aimed seed among those, from 0. Undefined for the other seeds. */
function turnOf(seed: number): number | undefined {
  return seed < 1 || seed % 3 === 0 ? undefined : seed - 1 - Math.floor(seed / 3);
}

/** Numbers faults so that each has an id of its own, under that of its item. */
function withNewIds(faults: readonly PlannedFault[], taken: readonly PlannedFault[]): PlannedFault[] {
  const ids = new Set(taken.map(({ id }) => id));
  return faults.map((fault) => {
    let number = 1;
    while (ids.has(`${itemOf(fault.id)}.${number}`)) number++;
    const id = `${itemOf(fault.id)}.${number}`;
    ids.add(id);
    return { ...fault, id };
  });
}

function withFirstJob(plan: Plan): Plan {
  const first = plan.operations.find(({ op }) => op.f === "submit");
  return { ...plan, operations: plan.operations.filter((one) => one === first || one.op.f !== "submit") };
}

export class WorkFollower {
  private readonly context: WorkContext;
  private readonly aims: readonly Aim[];
  /** Undefined unless `tolerated` aims at steps. */
  private readonly rows: PlannedSteps["rows"] | undefined;

  constructor(context: WorkContext) {
    const { scenario, work, mayMoveFaults } = context;
    const isAiming = mayMoveFaults && work.steps.length > 0 && scenario.faults.some(({ isOptional }) => isOptional === true);
    const aims = isAiming ? aimsOf(context) : [];
    const names = new Set(
      [...aims.filter(({ step }) => step === "submit"), ...work.steps].map((one) => ("step" in one ? one.step : one.name)),
    );
    const columnsOf = (name: string): string[] => aims.filter(({ step }) => step === name).map(({ column }) => column);
    this.context = context;
    this.aims = aims;
    this.rows = isAiming ? [...names].map((step) => ({ step, columns: columnsOf(step) })) : undefined;
  }

  /** Such a seed needs no search strategy. */
  isAimed(seed: number): boolean {
    return this.aims.length > 0 && turnOf(seed) !== undefined;
  }

  follow(given: Plan, seed: number): Plan {
    const { work, withinUs, mayMoveFaults } = this.context;
    const chance = new Chance("steps", seed);
    const aims = this.aimsOfSeed(seed, chance);
    const hasOneJob = aims[0]?.hasOneJob === true;
    const keepsTolerated = aims.length === 0 || (!hasOneJob && turnOf(seed)! >= this.aims.length && chance.odds(40));
    // These plans have phases, whose order a move would change.
    const isMovable = mayMoveFaults && (given.longOutage ?? given.hasQuietPhase) === undefined;
    const moved = isMovable ? this.inWindows(given, keepsTolerated, chance) : given;
    const plan = this.withAims(hasOneJob ? withFirstJob(moved) : moved, aims, chance);
    const hasLateRepeats = aims.some(({ repeatsLate }) => repeatsLate) || seed % oneLongWatchIn === 3;
    const healAtUs = Math.max(plan.healAtUs, work.endUs > withinUs ? work.endUs + marginUs : 0);
    // To a server, polls that are held back for hours are like a pause.
    const longWatch = this.context.scenario.faults.some(({ fault }) => fault === "pause") ? "days" : "long";
    return { ...plan, healAtUs, watch: hasLateRepeats ? longWatch : "short" };
  }

  private aimsOfSeed(seed: number, chance: Chance): Aim[] {
    if (!this.isAimed(seed)) return [];
    const [turn, { length }] = [turnOf(seed)!, this.aims];
    const own = this.aims[turn % length]!;
    if (turn < length || own.hasOneJob === true || !chance.odds(50)) return [own];
    return [...new Set([own, chance.pick(this.aims.filter(({ hasOneJob }) => hasOneJob !== true))])];
  }

  /** When each window begins, in µs. */
  private windows(chance: Chance): number[] {
    const { work, withinUs } = this.context;
    const count = Math.max(1, Math.ceil(work.endUs / withinUs));
    const ofSteps = work.steps.flatMap(({ firstUs, lastUs }) => [firstUs, chance.between(firstUs, lastUs), lastUs]);
    const numbers = new Set([0, ...ofSteps.map((us) => Math.floor(us / withinUs)), chance.between(0, count - 1)]);
    return chance.some([...numbers], maxWindows).map((number) => number * withinUs);
  }

  private inWindows(plan: Plan, keepsTolerated: boolean, chance: Chance): Plan {
    const { groups, rest } = groupFaults(this.context, plan);
    const windowsUs = this.windows(chance);
    const chosenUs = chance.pick(windowsUs);
    const movedBy = (faults: readonly PlannedFault[], byUs: number): PlannedFault[] =>
      faults.map((fault) => retimed(fault, (us) => us + byUs));
    const faultsOf = (isTolerated: boolean): PlannedFault[] =>
      groups.flatMap(({ item, faults }) => ((item.isOptional === true) === isTolerated ? faults : []));
    const [listed, tolerated] = [faultsOf(false), keepsTolerated ? faultsOf(true) : []];
    const timed = listed.filter(({ moment }) => moment === undefined);
    const copies = windowsUs.flatMap((byUs) => (byUs === 0 ? [] : movedBy(timed, byUs)));
    const faults = [...rest, ...listed, ...withNewIds(copies, plan.faults), ...movedBy(tolerated, chosenUs)];
    const lastUs = Math.max(copies.length > 0 ? Math.max(...windowsUs) : 0, tolerated.length > 0 ? chosenUs : 0);
    return { ...withFaults(plan, faults), healAtUs: Math.max(plan.healAtUs, lastUs + this.context.withinUs) };
  }

  private withAims(plan: Plan, aims: readonly Aim[], chance: Chance): Plan {
    if (this.rows === undefined) return plan;
    const items = this.context.scenario.faults.filter(({ isOptional }) => isOptional === true);
    const generated = aims.flatMap((aim) =>
      aim.generate(chance, plan).map(({ endUs, isPreparation, ...fault }) => ({ aim, endUs, isPreparation, fault })),
    );
    const itemIdOf = (word: string): string => items.find(({ fault }) => fault === word)!.id;
    const faults = withNewIds(
      generated.map(({ aim, fault }) => ({ id: aim.name ?? itemIdOf(fault.fault), ...fault })),
      plan.faults,
    );
    const aimed = generated.flatMap(({ aim: { step, column }, isPreparation }, i) =>
      isPreparation ? [] : { id: faults[i]!.id, step, column },
    );
    const healAtUs = Math.max(plan.healAtUs, ...generated.map(({ endUs }) => endUs + marginUs));
    return { ...withFaults(plan, [...plan.faults, ...faults]), healAtUs, steps: { rows: this.rows, aimed } };
  }
}
