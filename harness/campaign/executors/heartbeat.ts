/** Counters in shared memory, by which the pool sees the progress of a worker's run even if it never ends. */

import { lastLines } from "../../sim/model/budgets.ts";
import type { LongRun, Position } from "./executor.ts";

/** The index of each number. */
export const beatAt = {
  /** 1 while a task is worked at. */
  busy: 0,
  /** Of the run that is under way, how many events it has had, and the node of the last one. */
  event: 1,
  node: 2,
  /** 1 when the pool wants what there is: batches and shrinking end. */
  hurry: 3,
  /** Which run of a batch is under way, from 0. */
  run: 4,
  /** Of a violation that is made smaller: how many runs that has taken so far, and how many operations and faults are left. */
  shrinkRuns: 5,
  operations: 6,
  faults: 7,
  /** Changes with every event and every run: a worker whose pulse stands still is stuck. */
  pulse: 8,
  /** How many lines were printed during this event. */
  lines: 9,
  /** 1 while a batch plans its first run, so that it has no result to lose. */
  planning: 10,
  /** 1 when the pool no longer waits for the current run of a batch. */
  abandon: 11,
  /** How many runs the worker has begun, dry runs included. */
  begun: 12,
} as const;

/** The indexes of numbers that may be large: the seed of the run that began last, or NaN, and the virtual time of its last event in microseconds. */
export const wideAt = { seed: 0, atUs: 1 } as const;

/** Written at every event, so no other worker's numbers may lie near: two cores that write to one line of memory wait for each other. */
const apart = 256;

/** A line is its length, and then its characters. */
const lineSize = 1 + lastLines.length;

export function makeHeartbeat(): SharedArrayBuffer {
  return new SharedArrayBuffer(3 * apart + 2 * lineSize * (lastLines.count + 1));
}

/** The views of one heartbeat. */
export interface Heart {
  /** See `beatAt`. */
  readonly beats: Int32Array;
  /** See `wideAt`. */
  readonly wide: Float64Array;
  /** A ring of the last lines, and behind it what the start of the run is waiting for. */
  readonly text: Uint16Array;
}

export function heartOf(heartbeat: SharedArrayBuffer): Heart {
  return {
    beats: new Int32Array(heartbeat, apart, Object.keys(beatAt).length),
    wide: new Float64Array(heartbeat, apart + 64, Object.keys(wideAt).length),
    text: new Uint16Array(heartbeat, 2 * apart, lineSize * (lastLines.count + 1)),
  };
}

export function keepLine({ beats, text }: Heart, line: string): void {
  writeLine(text, beats[beatAt.lines]!++ % lastLines.count, line);
}

/** See `printing.onWait`. */
export function keepWait({ text }: Heart, reason: string, summary = ""): void {
  writeLine(text, lastLines.count, `${summary}\n${reason}`);
}

/** What the start of the current run is waiting for. `isOverdue` says that it has taken too much real time. */
export function waitOf(heart: Heart, isOverdue: boolean): Pick<LongRun, "waitsFor" | "isStuck"> {
  const { atUs, printed } = positionOf(heart);
  // An entry script is rehearsed before any time passes, so only its output shows its progress.
  const line = atUs === 0 ? printed.findLast((one) => one.trim() !== "") : undefined;
  const [summary, reason] =
    line === undefined
      ? readLine(heart.text, lastLines.count).split("\n")
      : ["its set-up is running", `its set-up last printed: ${line}`];
  if (!reason) return {};
  return summary && !isOverdue ? { waitsFor: summary } : { waitsFor: reason, isStuck: true };
}

function readLine(text: Uint16Array, index: number): string {
  const start = index * lineSize;
  return String.fromCharCode(...text.subarray(start + 1, start + 1 + text[start]!));
}

function writeLine(text: Uint16Array, index: number, line: string): void {
  const start = index * lineSize;
  const length = Math.min(line.length, lastLines.length);
  text[start] = length;
  for (let i = 0; i < length; i++) text[start + 1 + i] = line.charCodeAt(i);
}

export function positionOf({ beats, wide, text }: Heart): Position {
  const printed: string[] = [];
  const lines = beats[beatAt.lines]!;
  for (let n = Math.max(0, lines - lastLines.count); n < lines; n++) printed.push(readLine(text, n % lastLines.count));
  const seed = wide[wideAt.seed]!;
  const [run, event, node] = [beats[beatAt.run]!, beats[beatAt.event]!, beats[beatAt.node]!];
  return { run, seed: Number.isNaN(seed) ? undefined : seed, event, node, atUs: wide[wideAt.atUs]!, printed };
}
