/** Checks, draws and shrinks the amounts in fault items. An amount is a text with one value or a range. */

import * as fc from "fast-check";
import { formatRange, formatShare, parseRange, parseShares } from "../text/units.ts";
import type { Problem } from "./fault.ts";

/** Both ends of a range, in whole units. */
type Ends = readonly [min: number, max: number];

function endsUs(text: string): Ends {
  const { minUs, maxUs } = parseRange(text)!;
  return [minUs, maxUs];
}

function endsPpm(text: string): Ends {
  const { minPpm, maxPpm } = parseShares(text)!;
  return [minPpm, maxPpm];
}

/** Draws uniformly from a range of durations, in microseconds. The schema has already validated the text. */
export function drawUs(text: string): fc.Arbitrary<number> {
  const [min, max] = endsUs(text);
  return fc.integer({ min, max });
}

/** Draws between two neighbours of a roughly geometric series, so that small amounts are as common as large ones. */
export function drawBySize(steps: readonly number[]): fc.Arbitrary<number> {
  return fc.tuple(fc.nat({ max: steps.length - 2 }), fc.nat({ max: 999 })).map(([i, part]) => {
    const [from, to] = [steps[i]!, steps[i + 1]!];
    return from + Math.floor(((to - from) * part) / 1_000);
  });
}

/** Uniform in a range of shares, in parts per million. */
export function drawPpm(text: string): fc.Arbitrary<number> {
  const [min, max] = endsPpm(text);
  return fc.integer({ min, max });
}

export function checkUs(text: string | undefined, field: string): readonly Problem[] {
  if (text === undefined) return [];
  const [minUs, maxUs] = endsUs(text);
  return minUs <= maxUs ? [] : [upsideDown(field, text, formatRange({ minUs: maxUs, maxUs: minUs }))];
}

/** Checks that a range of shares is in order and within `least..most`. */
export function checkPpm(text: string | undefined, field: string, [least, most]: Ends): readonly Problem[] {
  if (text === undefined) return [];
  const [min, max] = endsPpm(text);
  if (min > max) return [upsideDown(field, text, `${formatShare(max)}..${formatShare(min)}`)];
  if (min >= least && max <= most) return [];
  return [
    { path: [field], message: `${text} is out of range; expected a value within ${formatShare(least)}..${formatShare(most)}` },
  ];
}

function upsideDown(field: string, text: string, right: string): Problem {
  return { path: [field], message: `the range ${text} is reversed; did you mean ${right}?` };
}

/**
 * A candidate for shrinking: a round number near half the amount, but at least `least`. Empty if the amount is already
 * that small.
 */
export function smaller(amount: number, least: number): readonly number[] {
  const size = Math.abs(amount);
  if (size <= least) return [];
  let unit = 1;
  while (unit * 10 <= size / 2) unit *= 10;
  const round = Math.max(least, Math.floor(size / 2 / unit) * unit);
  return [amount < 0 ? -round : round];
}
