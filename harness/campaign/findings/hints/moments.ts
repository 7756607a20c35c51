/**
 * Finds the event in which a run first ran a block. Reading the coverage after each of thousands of events would take minutes. So each
 * block has a span of events, and each repetition of the run reads the coverage at a few events of each span, which narrows it.
 */

import { type Coverage, hasRun } from "./block-coverage.ts";
import type { Block } from "./ranking.ts";

export interface Moment {
  /** The index of the node. */
  readonly node: number;
  readonly atUs: number;
}

/** Repeats the run. `beforeEvent` gets the numbers of its events, from 1 on and without gaps, and a function that returns the coverage since its last call. */
export type Repeat = (beforeEvent: (event: number, moment: Moment, take: () => Coverage) => void) => Coverage;

const partsOfSpan = 12;

/** For each group of blocks: the one that ran first, and when. A group that ran outside all events is left out. */
export function firstMoments(
  groups: readonly (readonly Block[])[],
  events: number,
  repeat: Repeat,
): (Moment & { block: Block })[] {
  // The first event lies in from..to-1. Event 0 stands for all before the first.
  let spans = groups.map((blocks) => ({ blocks, from: 0, to: events + 1 }));
  const moments = new Map<number, Moment>();
  do {
    const cuts = new Set(spans.flatMap(({ from, to }) => cutsOf(from, to)));
    const parts: { from: number; to: number; coverage: Coverage }[] = [];
    const add = (to: number, coverage: Coverage): void => void parts.push({ from: parts.at(-1)?.to ?? 0, to, coverage });
    const rest = repeat((event, moment, take) => {
      if (!cuts.has(event)) return;
      moments.set(event, moment);
      add(event, take());
    });
    add(events + 1, rest);
    spans = spans.flatMap(({ blocks, from, to }) => {
      const ranIn = (coverage: Coverage): Block[] =>
        blocks.filter(({ key, startOffset }) => hasRun(coverage.get(key), startOffset));
      const first = parts.find((part) => from <= part.from && part.to <= to && ranIn(part.coverage).length > 0);
      // A span that is no narrower has no events.
      const isUseful = first !== undefined && (first.to - first.from < to - from || to - from === 1);
      return isUseful ? [{ blocks: ranIn(first.coverage), from: first.from, to: first.to }] : [];
    });
  } while (spans.some(({ from, to }) => to - from > 1));
  return spans
    .filter(({ from }) => moments.has(from))
    .sort((a, b) => a.from - b.from)
    .map(({ blocks, from }) => ({
      ...moments.get(from)!,
      block: blocks.reduce((a, b) => (b.startOffset < a.startOffset ? b : a)),
    }));
}

const cutsOf = (from: number, to: number): number[] =>
  Array.from({ length: partsOfSpan + 1 }, (_, i) => from + Math.floor(((to - from) * i) / partsOfSpan));
