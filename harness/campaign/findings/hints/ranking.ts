/** Ranks the blocks of a failing run by how well running them goes together with failing. index.ts has the terms. */

import { type Coverage, type FunctionCounts, hasRun } from "./block-coverage.ts";

export interface Block {
  /** The key of its function in a `Coverage`, and that function in the shrunk run. */
  readonly key: string;
  readonly within: FunctionCounts;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly inFailing: number;
  readonly inPassing: number;
  /** From 0 to 1. It is 1 if all failing runs ran the block, and no passing run did. */
  readonly score: number;
}

/** The coverage of each run. The first of `failing` is the shrunk run. */
export interface Spectrum {
  readonly failing: readonly Coverage[];
  readonly passing: readonly Coverage[];
}

/** Below these numbers of runs, a perfect score is too likely by chance. */
const minRuns = { failing: 3, passing: 10 };

const minScore = 0.85;
const maxPlaces = 6;

/** The blocks of the shrunk run, the best first. */
export function rankBlocks({ failing, passing }: Spectrum): Block[] {
  const blocks: Block[] = [];
  for (const [key, within] of failing[0]!) {
    const [ofFailing, ofPassing] = [failing.map((run) => run.get(key)), passing.map((run) => run.get(key))];
    // V8 joins neighbours with equal counts, so one run does not show all boundaries.
    const ranges = [...ofFailing, ...ofPassing].flatMap((counts) => counts?.ranges ?? []);
    const boundaries = [...new Set(ranges.flatMap(({ startOffset, endOffset }) => [startOffset, endOffset]))].sort(
      (a, b) => a - b,
    );
    for (const [i, startOffset] of boundaries.slice(0, -1).entries()) {
      if (!hasRun(within, startOffset)) continue;
      const countIn = (runs: typeof ofFailing): number => runs.filter((counts) => hasRun(counts, startOffset)).length;
      const [inFailing, inPassing] = [countIn(ofFailing), countIn(ofPassing)];
      const score = inFailing / Math.sqrt(failing.length * (inFailing + inPassing));
      blocks.push({ key, within, startOffset, endOffset: boundaries[i + 1]!, inFailing, inPassing, score });
    }
  }
  return blocks.sort((a, b) => b.score - a.score);
}

/**
 * The blocks with the best score, by their place. Empty unless the signal is strong. `placeOf` returns undefined for a block that is no code
 * of the user's or of a package, and that block is ignored.
 */
export function leadersOf(spectrum: Spectrum, placeOf: (block: Block) => string | undefined): Block[][] {
  const { failing, passing } = spectrum;
  if (failing.length < minRuns.failing || passing.length < minRuns.passing) return [];
  const places = new Map<string, Block[]>();
  let best: number | undefined;
  for (const block of rankBlocks(spectrum)) {
    if (block.score < (best ?? minScore)) break;
    const place = placeOf(block);
    if (place === undefined) continue;
    // If most runs fail, a block that nearly all runs have still gets a high score.
    if (block.inPassing > passing.length / 2) return [];
    best = block.score;
    places.set(place, [...(places.get(place) ?? []), block]);
    if (places.size > maxPlaces) return [];
  }
  return [...places.values()];
}
