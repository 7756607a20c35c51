/** The time axes of a drawn history, and the part of them that is shown first. */

import type { FaultBand } from "../../html/model.ts";
import { disputedTimes, type MarkedHistory } from "../disputed.ts";
import { type Axes, type Axis, clockAxis, storyAxis, type Window } from "../draw/axis.ts";

/** The length of axis that is shown before and after the disputed operations. */
const margin = 45;
/** A history up to this length of axis is shown whole. */
const readable = 500;

/** Only the operations of the selected part take room. Those far from the disputed ones are compressed, so that these fit on one screen. */
export function historyAxes(history: MarkedHistory, part: string | undefined, faults: readonly FaultBand[], endUs: number): Axes {
  const operations = history.operations.filter((operation) => part === undefined || operation.part === part);
  const times = [...operations, ...faults].flatMap(({ fromUs, toUs }) => (toUs === null ? [fromUs] : [fromUs, toUs]));
  const moments = times.sort((a, b) => a - b).map((atUs) => ({ atUs, loud: 2 as const }));
  return {
    events: storyAxis(moments, disputedTimes(operations)),
    clock: clockAxis(times[0] ?? 0, Math.max(endUs, times.at(-1) ?? 1)),
  };
}

/** A window on an event axis that holds all disputed operations; the whole axis if it is short or nothing is disputed. */
export function disputedWindow(history: MarkedHistory, { total, at }: Axis): Window {
  const times = disputedTimes(history.operations);
  if (times.length === 0) return { from: 0, to: total };
  // A short axis ends in more empty room than the last label needs.
  if (total <= readable) return { from: 0, to: Math.min(total, at(Number.POSITIVE_INFINITY) * 1.12) };
  const [from, to] = [at(times[0]!), at(times.at(-1)!)];
  const around = Math.max(margin, (readable - (to - from)) / 2);
  return { from: Math.max(0, from - around), to: Math.min(total, to + around) };
}

/** A window on a clock axis that holds all lost writes and all disputed operations. */
export function lossWindow({ operations }: MarkedHistory, { total, at }: Axis): Window {
  const marked = operations.filter(({ isLost, isDisputed }) => isLost ?? isDisputed);
  const from = at(Math.min(...marked.map(({ fromUs }) => fromUs)));
  const to = at(Math.max(...marked.map(({ fromUs, toUs }) => toUs ?? fromUs)));
  const around = (to - from) / 5;
  return { from: Math.max(0, from - around), to: Math.min(total, to + around) };
}

/** The part (key) that holds all disputed operations and lost writes, if one does. */
export function disputedPart({ operations, judged }: MarkedHistory): string | undefined {
  return operations.some(({ isDisputed, isLost, part }) => (isDisputed ?? isLost) && part !== judged?.part)
    ? undefined
    : judged?.part;
}
