/** Shortens the notes on what was not tested to their subjects, for a list of a few lines. */

import { count } from "./text.ts";

const maxFaults = 3;

interface ShortGap {
  readonly text: string;
  /** The lowest comes first. */
  readonly rank: number;
}

/** Notes are plain strings in journals, so their punctuation is all there is to go by. */
function shorten(note: string): ShortGap[] {
  const bare = note.replace(/ \([^()]*\)/g, "").replace(/`supports: \[(.*?)\]`/, "`$1`");
  const faults = /^faults that [^:]*: (.*)/.exec(bare)?.[1];
  if (faults === undefined) {
    // A name in backquotes needs no apposition.
    const text = bare.split(/, (?:because|which|since) |; |(?<=^`[^`]*`), /)[0]!;
    return [{ text, rank: text.includes(":") ? 2 : 0 }];
  }
  return faults.split("; ").map((group) => {
    const names = group.split(", ");
    if (names.length <= maxFaults + 1) return { text: group, rank: 1 };
    const others = count(names.length - maxFaults, "other fault");
    return { text: `${names.slice(0, maxFaults).join(", ")} and ${others}`, rank: 3 };
  });
}

/** Without reasons and advice. Single subjects come before lists. */
export function shortGaps(notes: readonly string[]): string[] {
  const gaps = notes.flatMap(shorten).sort((a, b) => a.rank - b.rank);
  return [...new Set(gaps.map(({ text }) => text))];
}
