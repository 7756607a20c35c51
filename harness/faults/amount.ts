/** Validates, generates and shrinks the amounts in fault items. An amount is a text with one value or a range. */

import * as fc from "fast-check";
import { formatRange, formatShare, parseRange, parseShares } from "../text/units.ts";
import type { Problem } from "./fault.ts";

/** Both ends of a range, in whole units. */
type Bounds = readonly [min: number, max: number];

function parseBoundsUs(text: string): Bounds {
  const { minUs, maxUs } = parseRange(text)!;
  return [minUs, maxUs];
}

function parseBoundsPpm(text: string): Bounds {
  const { minPpm, maxPpm } = parseShares(text)!;
  return [minPpm, maxPpm];
}

/** Generates uniformly from a range of durations, in microseconds. The schema has already validated the text. */
export function generateUs(text: string): fc.Arbitrary<number> {
  const [min, max] = parseBoundsUs(text);
  return fc.integer({ min, max });
}

/** Generates between two neighbours of a roughly geometric series, so that small amounts are as common as large ones. */
export function generateBySize(steps: readonly number[]): fc.Arbitrary<number> {
  return fc.tuple(fc.nat({ max: steps.length - 2 }), fc.nat({ max: 999 })).map(([i, part]) => {
    const [from, to] = [steps[i]!, steps[i + 1]!];
    return from + Math.floor(((to - from) * part) / 1_000);
  });
}

/** Uniform in a range of shares, in parts per million. */
export function generatePpm(text: string): fc.Arbitrary<number> {
  const [min, max] = parseBoundsPpm(text);
  return fc.integer({ min, max });
}

export function nearerEndPpm(text: string, ppm: number): number {
  const [min, max] = parseBoundsPpm(text);
  return ppm - min < max - ppm ? min : max;
}

export function checkUs(text: string | undefined, field: string): readonly Problem[] {
  if (text === undefined) return [];
  const [minUs, maxUs] = parseBoundsUs(text);
  return minUs <= maxUs ? [] : [reversedRangeProblem(field, text, formatRange({ minUs: maxUs, maxUs: minUs }))];
}

/** Checks that a range of shares is in order and within `least..most`. */
export function checkPpm(text: string | undefined, field: string, [lower, upper]: Bounds): readonly Problem[] {
  if (text === undefined) return [];
  const [min, max] = parseBoundsPpm(text);
  if (min > max) return [reversedRangeProblem(field, text, `${formatShare(max)}..${formatShare(min)}`)];
  if (min >= lower && max <= upper) return [];
  return [
    {
      path: [field],
      code: "wrong-range",
      message: `${text} is out of range; expected a value within ${formatShare(lower)}..${formatShare(upper)}`,
    },
  ];
}

function reversedRangeProblem(field: string, text: string, corrected: string): Problem {
  return { path: [field], code: "wrong-range", message: `the range ${text} is reversed; did you mean ${corrected}?` };
}

/**
 * A candidate for shrinking: a round number near half the amount, but at least `min`. Empty if the amount is already
 * that small.
 */
export function shrinkAmount(amount: number, min: number): readonly number[] {
  const size = Math.abs(amount);
  if (size <= min) return [];
  let unit = 1;
  while (unit * 10 <= size / 2) unit *= 10;
  const round = Math.max(min, Math.floor(size / 2 / unit) * unit);
  return [amount < 0 ? -round : round];
}
