/** Chooses the lines of a story if there are too many, and joins lines that repeat. */

import type { TracedRun } from "../../run/run.ts";
import type { Words } from "../reporter.ts";
import { ms } from "../words/text.ts";
import { type Rank, rank, type StoryLine } from "./story-lines.ts";
import { findRelevantLines, type RelevantLines } from "./story-relevance.ts";

function addRepeat(first: StoryLine, line: StoryLine): StoryLine {
  const times = first.times + 1;
  if (first.message === undefined) return { ...first, times };
  const to = new Set([...first.message.to, ...(line.message?.to ?? [])]);
  return { ...first, times, message: { ...first.message, to: [...to].sort() } };
}

/**
 * Folds repeated lines into their first occurrence, except those in `apart`. Never folds across a line ranked below
 * `below`.
 */
function foldRepeats(lines: readonly StoryLine[], below: Rank, apart?: ReadonlySet<StoryLine>): StoryLine[] {
  const out: StoryLine[] = [];
  const open = new Map<string, number>();
  for (const line of lines) {
    if (line.rank < below) open.clear();
    const alone = line.fold === undefined || apart?.has(line) === true;
    const place = alone || line.rank < below ? undefined : open.get(line.fold);
    if (place !== undefined) {
      out[place] = addRepeat(out[place]!, line);
      continue;
    }
    if (!alone) open.set(line.fold, out.length);
    out.push(line);
  }
  return out;
}

/** Merges an operation's invocation and return into one line if they are adjacent. */
function joinOperations(lines: readonly StoryLine[]): StoryLine[] {
  const out: StoryLine[] = [];
  for (const line of lines) {
    const before = out.at(-1);
    if (line.op?.ends === true && before?.op?.id === line.op.id && !before.op.ends) {
      out[out.length - 1] = { ...line, atUs: before.atUs, text: `${line.text} (after ${ms(line.atUs - before.atUs)} ms)` };
    } else out.push(line);
  }
  return out;
}

/** Maps the begin and end lines of each interval to each other, so that they are kept or dropped together. */
function otherEnds(lines: readonly StoryLine[]): ReadonlyMap<number, number> {
  const open = new Map<string, number>();
  const other = new Map<number, number>();
  for (const [index, { lasting }] of lines.entries()) {
    if (lasting === undefined) continue;
    const begun = lasting.ends ? open.get(lasting.what) : undefined;
    if (begun !== undefined) other.set(begun, index).set(index, begun);
    if (lasting.ends) open.delete(lasting.what);
    else open.set(lasting.what, index);
  }
  return other;
}

/**
 * Picks the `most` most important lines, and keeps their order. Lines that the violation mentions have priority; ties
 * go to later lines. Faults get at most half of the rest if operations concern the same nodes, because a story needs
 * those operations.
 */
function pickMostImportant(lines: readonly StoryLine[], most: number, { kept, concerned }: RelevantLines): StoryLine[] {
  const other = otherEnds(lines);
  const faultsAtMost = (most - lines.filter((line) => kept.has(line)).length) / 2;
  const begun = (index: number): StoryLine => lines[lines[index]!.lasting?.ends ? (other.get(index) ?? index) : index]!;
  const concerns = lines.map((_line, index) => concerned.has(begun(index)));
  let [faults, others] = [0, lines.filter(({ rank: own }, index) => own === rank.fault && concerns[index]).length];
  const weights = lines.map(() => 0);
  for (let i = lines.length - 1; i >= 0; i--) {
    const { rank: own } = lines[i]!;
    if (kept.has(lines[i]!)) weights[i] = rank.violation;
    else if (own === rank.fault) {
      const fits = (concerns[i] ? faults++ : others++) < faultsAtMost;
      weights[i] = fits ? own : rank.operation + (concerns[i] ? 0.25 : 0.5);
    } else weights[i] = own === rank.operation && !concerns[i] ? own + 0.75 : own;
  }
  const order = lines.map((_line, index) => index).sort((a, b) => weights[a]! - weights[b]! || b - a);
  const taken = new Set<number>();
  for (const index of order) {
    const both = [index, ...(other.has(index) ? [other.get(index)!] : [])];
    if (taken.has(index) || taken.size + both.length > most) continue;
    for (const one of both) taken.add(one);
  }
  return lines.filter((_line, index) => taken.has(index));
}

const countEvents = (lines: readonly StoryLine[]): number => lines.reduce((sum, { times }) => sum + times, 0);

/** When a story is too long, this share of its lines is reserved for what the violation mentions. */
const reserved = 0.4;

/** At most `most` lines, one of them kept free for the note when something is left out. */
export function chooseLines(
  run: TracedRun,
  words: Words,
  lines: readonly StoryLine[],
  most: number,
): { kept: StoryLine[]; left: number } {
  for (const below of [rank.faultyMessage, rank.fact]) {
    const whole = joinOperations(foldRepeats(lines, below));
    if (whole.length <= most) return { kept: whole, left: 0 };
  }
  const relevant = findRelevantLines(run, words, lines, Math.floor(most * reserved));
  const tight = foldRepeats(
    lines.filter(({ spare }) => spare !== true),
    rank.fact,
    relevant.kept,
  );
  // Joining pairs makes room for more lines, at most for as many again.
  for (let picked = 2 * most; ; picked--) {
    const some = pickMostImportant(tight, picked, relevant);
    const kept = joinOperations(some);
    if (kept.length < most) return { kept, left: countEvents(lines) - countEvents(some) };
  }
}
