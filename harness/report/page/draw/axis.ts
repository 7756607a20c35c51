/** The time axis: linear, or stretched around events and compressed where nothing happens. */

import { isInSeconds } from "../ui/time.ts";

/** Monotone and piecewise linear, both ways. */
export interface Axis {
  readonly total: number;
  /** From microseconds to places on the axis. */
  at(us: number): number;
  /** And back. */
  us(place: number): number;
}

export function clockAxis(fromUs: number, toUs: number): Axis {
  const total = Math.max(1, toUs - fromUs);
  return { total, at: (us) => us - fromUs, us: (place) => place + fromUs };
}

/** The width of a moment, by its prominence. The widest has room for the number of a step. */
const room = [3, 7, 14, 26] as const;
/** The width of a fold. */
const foldRoom = 24;

interface Moment {
  readonly atUs: number;
  readonly loud: 0 | 1 | 2 | 3;
  /** If it is inside a fold: the number of moments that share the width of that fold. */
  readonly foldedWith?: number | undefined;
}

/** The length of axis that is readable on one screen. */
const readable = 1000;
/** The number of events on each side of a story step that keep their full width. */
const beside = 8;
/** The total length of axis for the events in between. */
const between = 300;

/** An event axis on which the whole story fits on one screen. Events far from its steps are compressed as needed. */
export function storyAxis(moments: readonly Moment[], stepsUs: readonly number[]): Axis {
  const plain = eventAxis(moments);
  const [firstUs, lastUs] = [Math.min(...stepsUs), Math.max(...stepsUs)];
  if (stepsUs.length === 0 || plain.at(lastUs) - plain.at(firstUs) <= readable) return plain;
  const times = moments.map(({ atUs }) => atUs);
  const near = new Set<number>();
  for (const us of stepsUs) {
    const i = firstAtLeast(times, us);
    for (let j = i - beside; j <= i + beside; j++) near.add(j);
  }
  const apart = eventAxis(moments, (i) => (near.has(i) ? 0 : 1));
  const share = between / (apart.at(lastUs) - apart.at(firstUs));
  return eventAxis(moments, (i) => (near.has(i) ? 1 : Math.min(1, share)));
}

/**
 * Each moment gets room for what happens in it; an idle stretch gets a little more the longer it is, but never much. `share`: how much of
 * its room the i-th moment gets, from 0 to 1.
 */
export function eventAxis(moments: readonly Moment[], share: (i: number) => number = () => 1): Axis {
  const times: number[] = [];
  const places: number[] = [];
  let place = 0;
  let before: Moment["loud"] = 0;
  for (const [i, { atUs, loud, foldedWith }] of moments.entries()) {
    const last = times.length - 1;
    if (last >= 0 && times[last] === atUs) {
      // A more prominent event at the same moment: the extra space goes to its left.
      if (loud > before && foldedWith === undefined) {
        place += (room[loud] - room[before]) * share(i);
        places[last] = place;
        before = loud;
      }
      continue;
    }
    const idle = last < 0 ? 0 : atUs - times[last]!;
    const margin = moments[i - 1]?.foldedWith === undefined ? room[1] : 0;
    if (foldedWith !== undefined) place += (margin + foldRoom / foldedWith) * share(i);
    else place += (room[loud] + (32 - Math.clz32(Math.floor(idle / 1000))) * 0.7) * share(i);
    times.push(atUs);
    places.push(place);
    before = loud;
  }
  if (times.length === 0) return clockAxis(0, 1);
  // Room for the words of the last event.
  const edge = 70;
  const total = place + edge;
  return {
    total,
    at: (us) => interpolate(times, places, us, 0, total),
    us: (at) => interpolate(places, times, at, times[0]!, times.at(-1)!),
  };
}

/** Linear interpolation between known points: `low` before the first, towards `high` after the last. */
function interpolate(from: readonly number[], to: readonly number[], x: number, low: number, high: number): number {
  const i = firstAtLeast(from, x);
  if (i === from.length) return Math.min(high, to.at(-1)!);
  if (from[i] === x) return to[i]!;
  if (i === 0) return x <= 0 ? low : low + ((to[0]! - low) * x) / Math.max(1, from[0]!);
  const share = (x - from[i - 1]!) / (from[i]! - from[i - 1]!);
  return to[i - 1]! + share * (to[i]! - to[i - 1]!);
}

/** The first place in a sorted list that is not below x. */
function firstAtLeast(sorted: readonly number[], x: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle]! < x) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The two axes that a board can use. */
export interface Axes {
  readonly events: Axis;
  readonly clock: Axis;
}

/** The visible range of an axis. */
export interface Window {
  readonly from: number;
  readonly to: number;
}

/** The same stretch of time on another axis. */
export function convertWindow({ from, to }: Window, before: Axis, after: Axis): Window {
  return { from: after.at(before.us(from)), to: after.at(before.us(to)) };
}

/** Zooms around a place, within the axis. */
export function zoomWindow(window: Window, total: number, around: number, factor: number): Window {
  const min = Math.min(total, 4);
  const width = Math.max(min, Math.min(total, (window.to - window.from) * factor));
  const share = (around - window.from) / (window.to - window.from);
  return clampWindow({ from: around - share * width, to: around + (1 - share) * width }, total);
}

export function moveWindow(window: Window, total: number, by: number): Window {
  return clampWindow({ from: window.from + by, to: window.to + by }, total);
}

function clampWindow({ from, to }: Window, total: number): Window {
  const width = Math.min(total, to - from);
  const start = Math.max(0, Math.min(total - width, from));
  return { from: start, to: start + width };
}

/** Brings a place into the window, when it is not there or close to its edge. */
export function scrollIntoWindow(window: Window, total: number, place: number): Window {
  const width = window.to - window.from;
  const edge = width * 0.02;
  if (place >= window.from + edge && place <= window.to - edge) return window;
  return clampWindow({ from: place - width / 2, to: place + width / 2 }, total);
}

/** Times to write at an axis: not nearer to each other than `min` pixels. */
export function ticks(
  axis: Axis,
  window: Window,
  pixels: number,
  min: number,
): { readonly us: number; readonly share: number }[] {
  const count = Math.max(1, Math.floor(pixels / min));
  const width = window.to - window.from;
  const found: { us: number; share: number }[] = [];
  for (let i = 0; i <= count; i++) {
    const us = roundestTime(axis.us(window.from + (width * i) / count), axis.us(window.from + (width * (i + 1)) / count));
    const share = (axis.at(us) - window.from) / width;
    const last = found.at(-1);
    if (share < 0 || share > 1) continue;
    if (last === undefined || (us > last.us && (share - last.share) * pixels >= min * 0.8)) found.push({ us, share });
  }
  // One tick between two milliseconds would give decimals to all labels, so such ticks are kept only if most need them.
  const whole = found.filter(({ us }) => us % 1_000 === 0);
  return whole.length * 2 >= found.length ? whole : found;
}

/** The roundest time from `low` on and below `high`. */
function roundestTime(low: number, high: number): number {
  for (let step = 10_000_000; step >= 1; step /= 10) {
    for (const unit of [step, step / 2]) {
      if (unit < 1) continue;
      const up = Math.ceil(low / unit) * unit;
      if (up < high) return up;
    }
  }
  return Math.round(low);
}

/** The labels of an axis, all in one unit and with the same number of decimals: seconds if the page uses them or two decimals are enough, and milliseconds otherwise. */
export function timeLabels(timesUs: readonly number[]): string[] {
  const inSeconds = isInSeconds() || (timesUs.some((us) => us >= 1_000_000) && timesUs.every((us) => us % 10_000 === 0));
  const [unitUs, unit] = inSeconds ? [1_000_000, "s"] : [1_000, "ms"];
  const decimals = [0, 1, 2].find((digits) => timesUs.every((us) => us % (unitUs / 10 ** digits) === 0)) ?? 3;
  return timesUs.map((us) => `${(us / unitUs).toFixed(decimals)} ${unit}`);
}
