/** The time axis that all strips of a table share, so that equal lengths are equal times. */

import type { Phase, Strip } from "../../../../check/servers/strips.ts";
import { shortNames } from "../../short-names.ts";

const minLengthMs = 4_000;
const maxTicks = 7;
const maxNameLength = 16;

export interface Scale {
  readonly fromMs: number;
  readonly toMs: number;
  readonly ticksMs: readonly number[];
  /** The label of each server's lane. */
  readonly names: ReadonlyMap<string, string>;
}

/** The end of a partition does not count, since a harmless one may last for minutes. */
function differs({ state, isPrimary }: Phase, previous: Phase | undefined): boolean {
  return state !== previous?.state || isPrimary !== previous?.isPrimary;
}

/** After this time, a strip has only successful writes and unchanged servers. */
function lastChangeMs({ failed, lost, outage, servers }: Strip): number {
  const phases = servers.map(({ phases: own }) => own.findLast((phase, i) => differs(phase, own[i - 1]))?.fromMs ?? 0);
  return Math.max(failed.at(-1)?.[1] ?? 0, lost.at(-1)?.[1] ?? 0, outage?.[1] ?? 0, ...phases);
}

/** The time before the faults takes at most three fifths of the axis, however old the lost writes are. */
export function scaleOf(strips: readonly Strip[]): Scale {
  const toMs = Math.max(minLengthMs, ...strips.map(lastChangeMs)) * 1.1;
  const earliestMs = Math.min(...strips.map(({ span, lost }) => Math.min(span[0], lost[0]?.[0] ?? 0)));
  const fromMs = Math.max(-1.5 * toMs, Math.min(earliestMs, 0) - toMs / 50);
  const minStepMs = (toMs - fromMs) / maxTicks;
  let power = 1;
  while (10 * power < minStepMs) power *= 10;
  const stepMs = [1, 2, 5, 10].map((factor) => factor * power).find((ms) => ms >= minStepMs)!;
  const ticksMs: number[] = [];
  // A label at the very end would be cut.
  for (let nth = Math.ceil(fromMs / stepMs); (nth + 0.25) * stepMs <= toMs; nth++) ticksMs.push(nth * stepMs);
  const nodes = [...new Set(strips.flatMap(({ servers }) => servers.map(({ node }) => node)))];
  const names = new Map(shortNames(nodes, maxNameLength).map((name, i) => [nodes[i]!, name]));
  return { fromMs, toMs, ticksMs, names };
}

/** The place of a time, from 0 to 100. A time beyond the axis is at its edge. */
export function percentOf({ fromMs, toMs }: Scale, ms: number): number {
  return Math.min(100, Math.max(0, (100 * (ms - fromMs)) / (toMs - fromMs)));
}
