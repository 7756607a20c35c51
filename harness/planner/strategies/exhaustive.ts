/**
 * Bounded exhaustive search, for tiny scenarios. It starts from one run and tries every schedule with one change, then with two, and so on.
 * A change is a crash before an effect, or a late message. This is like delay-bounded scheduling (Emmi et al. 2011).
 */

import type { PlannedFault } from "../../faults/fault.ts";
import { formatLink } from "../../faults/links.ts";
import { formatShare } from "../../text/units.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext, Transform } from "../common/context.ts";
import { crashAt, holds, Recorder, type SentMessage, withoutRepeated } from "./deviations.ts";

/** The id prefix of a run's deviations. */
const deviationName = "deviation";

export interface Exhaustive {
  readonly plan: Transform;
  /** Describes how much of the space these runs cover: "1,240 of 18,430 schedules with at most 2 deviations: 6.7%". */
  covered(baseSeed: number, runs: number): string;
}

export function exhaustive(context: PlanContext, base: () => Plan): Exhaustive {
  let known: readonly PlannedFault[] | undefined;
  const space = (): readonly PlannedFault[] => {
    known ??= deviations(context, withoutRepeated(context, base()));
    return known;
  };
  return {
    plan: (plan, _chance, seed) => {
      const rest = withoutRepeated(context, plan);
      const chosen = combination(space().length, seed - 1).map((i) => space()[i]!);
      return { ...rest, faults: [...chosen, ...rest.faults] };
    },
    covered: (baseSeed, runs) => describeCoverage(space().length, baseSeed - 1, runs),
  };
}

/** All possible deviations from the base run: crashes, then late messages, each in the order of that run. */
function deviations(context: PlanContext, base: Plan): readonly PlannedFault[] {
  const recorder = new Recorder();
  context.observe(exhaustiveRoot, base, recorder.observer);
  const chance = new Chance("exhaustive", exhaustiveRoot);
  const id = (i: number): string => `${deviationName}.${i + 1}`;
  const crashes = recorder.points.map((point) => crashAt(context, point, "", chance));
  const late = recorder.sent.map((sent) => delayMessage(context, sent, chance));
  return [...crashes, ...late].filter((fault) => fault !== undefined).map((fault, i) => ({ ...fault, id: id(i) }));
}

/** The seed whose randomness all schedules share. */
export const exhaustiveRoot = 1;

/**
 * Holds the link just before the send if the scenario has a hold. Otherwise the message is as slow as the latency range allows.
 */
function delayMessage(context: PlanContext, { from, to, type, nth }: SentMessage, chance: Chance): PlannedFault | undefined {
  if (from === to) return undefined;
  const { scenario, source } = context;
  const links = [formatLink({ from, to })];
  const begins = {
    atUs: 0,
    moment: { place: "before", what: "send", ...(type === "" ? {} : { name: type }), by: from, nth },
  } as const;
  const item = holds(context)[0];
  if (item === undefined) {
    if (scenario.weather.latency.kind === "constant") return undefined;
    return { id: "", fault: "bias", ...begins, forUs: 1, params: { links, toward: "late" } };
  }
  const forUs = source.lasting(chance.next, item.id);
  return { id: "", fault: "hold", ...begins, ...(forUs === undefined ? {} : { forUs }), params: { links } };
}

/** The binomial coefficient. It is exact for any feasible number of runs. */
function choose(n: number, k: number): number {
  let all = 1;
  for (let i = 1; i <= k; i++) all = (all * (n - k + i)) / i;
  return Math.round(all);
}

/** The subset of 0..n-1 with this zero-based index. Subsets are ordered by size, then lexicographically. */
export function combination(n: number, index: number): readonly number[] {
  let left = index;
  let size = 0;
  while (size <= n && left >= choose(n, size)) left -= choose(n, size++);
  if (size > n) return [];
  const set: number[] = [];
  for (let next = 0; set.length < size; next++) {
    const with_ = choose(n - next - 1, size - set.length - 1);
    if (left < with_) set.push(next);
    else left -= with_;
  }
  return set;
}

function describeCoverage(n: number, from: number, runs: number): string {
  let max = 0;
  let all = 1;
  const until = from + runs;
  while (max < n && all < until) all += choose(n, ++max);
  const share = formatShare(Math.floor((Math.min(runs, all - from) / all) * 1_000_000));
  const things = max === 1 ? "1 deviation" : `${max} deviations`;
  return `${formatCount(Math.min(runs, all))} of ${formatCount(all)} schedules with at most ${things}: ${share}`;
}

function formatCount(n: number): string {
  return String(n).replace(/\B(?=(\d{3})+$)/g, ",");
}
