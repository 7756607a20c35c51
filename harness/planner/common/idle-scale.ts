/**
 * Measures what it costs to let a system idle, and which timers it has. Costs are counted and not timed, so plans are the same everywhere.
 *
 * Example: a run without faults calls 2,000 handlers, and the idle system 100 in each second. Then 20 s of idle time cost as much as a run.
 */

import { defaultBudgets, effectKind } from "../../sim/index.ts";
import { Chance } from "./chance.ts";
import type { IdleScale, PlanContext } from "./context.ts";

/** No wait is longer than this. */
const maxWaitUs = 600_000_000;
/** A wait may call this many handlers, or take this much counted work of Linux servers. Both are far below the budget of a run. */
const maxHandlers = defaultBudgets.events / 25;
const maxWorkUs = 60_000_000;

/** Its seed is used for nothing else. It idles for twice as long as its operations take, within these limits. */
const planningRun = { seed: -3_000, minIdleUs: 2_000_000, maxIdleUs: 10_000_000 };

/** Linux servers have been measured by their dry run. Other systems get a planning run without faults, whose result the context keeps. */
export function measureIdleScale(context: PlanContext): IdleScale {
  const costs = context.measurements?.()?.costs;
  if (costs === undefined) return context.idleScale?.(() => measureByRun(context)) ?? measureByRun(context);
  return scaleOf({ run: costs.runUs, idleSecond: costs.idleUs, max: maxWorkUs }, [context.counts().longestTimerUs]);
}

function measureByRun({ scenario, source, observeWithoutBug }: PlanContext): IdleScale {
  const operations = source.operations(new Chance("idle scale").next, scenario.clients);
  const lastUs = operations.reduce((last, { atUs }) => Math.max(last, atUs), 0);
  const idleUs = Math.min(planningRun.maxIdleUs, Math.max(planningRun.minIdleUs, 2 * lastUs));
  const healAtUs = lastUs + idleUs;
  // The last operations still cause work at first.
  const countedUs = Math.floor(0.75 * idleUs);
  const timersUs = new Set<number>();
  const handlers = { idle: 0, others: 0 };
  observeWithoutBug(planningRun.seed, { operations, faults: [], healAtUs }, (_node, _handler, effects, { atUs }) => {
    handlers[atUs >= healAtUs - countedUs && atUs < healAtUs ? "idle" : "others"]++;
    // No node restarts, so due times count from about the start of the run.
    for (let i = 0; i < effects.count; i++)
      if (effects.kinds[i] === effectKind.setTimer) timersUs.add(effects.numbers[i]! - atUs);
  });
  const idleSecond = (handlers.idle * 1_000_000) / countedUs;
  return scaleOf({ run: handlers.others, idleSecond, max: maxHandlers }, [...timersUs]);
}

/** The three costs have one unit. */
function scaleOf(cost: Readonly<Record<"run" | "idleSecond" | "max", number>>, timersUs: readonly number[]): IdleScale {
  return {
    affordableUs: (runs) =>
      cost.idleSecond === 0
        ? maxWaitUs
        : Math.min(maxWaitUs, 1_000 * Math.ceil((1_000 * Math.min(cost.max, runs * cost.run)) / cost.idleSecond)),
    timersUs,
  };
}
