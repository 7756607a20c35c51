/** Everything that the panes of a run derive from its data once, whatever the reader selects. */

import type { NodeState } from "../../../sim/model/trace.ts";
import type { FaultBand, RunPage, StoryStep } from "../../html/model.ts";
import type { Operations } from "../describe.ts";
import { disputedTimes, type MarkedHistory, markDisputed } from "../disputed.ts";
import { type Axes, clockAxis, storyAxis, type Window } from "../draw/axis.ts";
import { type FoldedStretch, foldAt, foldsOf } from "../folds.ts";
import { leaderPeriods, leaderSpans, nonMemberSpans } from "../roles.ts";
import { statesOf } from "../states.ts";
import { prominenceOf, type Span, type View, viewOf } from "../view.ts";

export interface Report {
  readonly page: RunPage;
  /** It has no records for a recorded history. */
  readonly view: View;
  readonly states: readonly NodeState[];
  readonly history: MarkedHistory;
  readonly operations: Operations;
  readonly faults: readonly FaultBand[];
  readonly steps: readonly StoryStep[];
  /** The number of each step, from 1, by its records. */
  readonly numbers: ReadonlyMap<number, number>;
  readonly roles: readonly Span[];
  readonly folds: readonly FoldedStretch[];
  readonly axes: Axes;
  /** The part of the event axis with which the diagram opens. */
  readonly start: Window;
}

export function reportOf(page: RunPage): Report {
  const { diagram, cause } = page;
  const view = viewOf(diagram ?? { lanes: [], trace: { values: [], rows: [] } }, page.cluster?.down);
  const states = diagram === undefined ? [] : statesOf(diagram);
  const history = markDisputed(page.history ?? { operations: [], timed: true });
  const steps = ((cause ?? page.story)?.steps ?? []).map((step) =>
    step.weight === "violation" && diagram?.violation !== undefined ? { ...step, n: diagram.violation } : step,
  );
  const numbers = new Map(steps.flatMap(({ n, also = [] }, i) => [n, ...also].map((record) => [record, i + 1] as const)));
  const folds = foldsOf(view, [...numbers.keys()], page.cluster?.source === "service");
  const moments = view.records.map((record) => ({
    atUs: record.atUs,
    loud: numbers.has(record.n) ? (3 as const) : prominenceOf(record, view),
    foldedWith: foldAt(folds, record.atUs)?.moments,
  }));
  const disputedUs = disputedTimes(history.operations);
  const stepsUs = (cause?.steps ?? []).flatMap(({ n, atUs }) => (n === 0 ? [] : [atUs]));
  const axes = {
    events: storyAxis(moments, [...stepsUs, ...disputedUs]),
    clock: clockAxis(view.records[0]?.atUs ?? 0, view.endUs),
  };
  return {
    page,
    view,
    states,
    history,
    operations: new Map(history.operations.map((operation) => [operation.id, operation])),
    // Until shrinking has shown which of the search's own delays matter, they would only crowd the drawings.
    faults: page.faults.filter(({ isBias }) => isBias !== true || page.necessity !== undefined),
    steps,
    numbers,
    roles: [...nonMemberSpans(view), ...leaderSpans(view, states, leaderPeriods(page))],
    folds,
    axes,
    start: startWindow(page, steps, disputedUs, axes),
  };
}

function startWindow(
  { diagram, cause }: RunPage,
  steps: readonly StoryStep[],
  disputedUs: readonly number[],
  axes: Axes,
): Window {
  const { total, at } = axes.events;
  const first = steps.find(({ n }) => n !== 0);
  const last = steps.at(-1);
  const to = last === undefined ? total : Math.min(total, at(Math.max(last.atUs, disputedUs.at(-1) ?? 0)) + 50);
  const begin = first === undefined ? 0 : at(diagram?.focusUs ?? Math.min(first.atUs, disputedUs[0] ?? first.atUs)) - 30;
  // The axis is compressed to fit the steps of a cause. Of any other story, the end is shown.
  const from = Math.max(0, begin, cause === undefined ? to - 1000 : 0);
  return { from: Math.min(from, Math.max(0, to - 300)), to };
}
