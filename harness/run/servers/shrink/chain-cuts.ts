/**
 * Chooses the first cuts of a plan that the reactive search has played. Its faults are a chain of outages, of which the failure needs a few
 * neighbours, and it seldom depends on exact timing. So a cut removes a stretch of the faults or of the operations, and one that passes is
 * strong evidence that it had a needed part. The probabilities are updated as in cuts.ts.
 */

import type { List } from "../../failure/shrink/lists.ts";
import type { Candidate } from "../../failure/shrink/search.ts";

/** What has been learnt so far. */
export interface ChainBelief {
  /** By the id of a part: the probability that the failure needs it. */
  readonly needs: Readonly<Record<List, ReadonlyMap<string, number>>>;
  /** The stretches whose removal has lost the failure. */
  readonly rejected: ReadonlySet<string>;
}

/** How many parts a failure usually needs. */
const usualNeeds = { faults: 3.5, operations: 3 } as const;
/** Faults make a story harder to read. */
const gains = { faults: 2, operations: 1 } as const;
/** How often the failure recurs after a cut that has removed nothing needed. */
const recurrence = 0.9;
const maxFirstNeed = 0.6;

export function firstChainBelief({ plan }: Candidate): ChainBelief {
  const needsOf = (list: List): Map<string, number> =>
    new Map(plan[list].map(({ id }) => [id, Math.min(maxFirstNeed, usualNeeds[list] / plan[list].length)]));
  return { needs: { faults: needsOf("faults"), operations: needsOf("operations") }, rejected: new Set() };
}

interface Stretch {
  readonly list: List;
  readonly ids: readonly string[];
  /** The probability that none of its parts is needed. */
  readonly noneNeeded: number;
}

const nameOf = ({ list, ids }: Stretch): string => `${list} ${ids.join()}`;

/** Of equal ones it is the latest, since the run before a cut stays the same. */
function bestStretch({ plan }: Candidate, { needs, rejected }: ChainBelief): Stretch | undefined {
  let best: Stretch | undefined;
  let bestGain = 0;
  for (const list of ["faults", "operations"] as const) {
    const all = plan[list].map(({ id }) => id);
    for (let end = all.length; end > 0; end--) {
      let noneNeeded = 1;
      for (let start = end - 1; start >= 0; start--) {
        noneNeeded *= 1 - (needs[list].get(all[start]!) ?? maxFirstNeed);
        const gain = gains[list] * (end - start) * noneNeeded;
        if (gain <= bestGain) continue;
        const stretch = { list, ids: all.slice(start, end), noneNeeded };
        if (!rejected.has(nameOf(stretch))) [best, bestGain] = [stretch, gain];
      }
    }
  }
  return best;
}

/** The cut with the largest expected gain, and the belief if it passes. Undefined when each part has been tried alone. */
export function nextChainCut(
  base: Candidate,
  belief: ChainBelief,
): { candidate: Candidate; ifRejected: ChainBelief } | undefined {
  const stretch = bestStretch(base, belief);
  if (stretch === undefined) return undefined;
  const { list, ids, noneNeeded } = stretch;
  const needs = new Map(belief.needs[list]);
  for (const id of ids) needs.set(id, ids.length === 1 ? 1 : (needs.get(id) ?? maxFirstNeed) / (1 - recurrence * noneNeeded));
  const left = base.plan[list].filter(({ id }) => !ids.includes(id));
  return {
    candidate: { ...base, plan: { ...base.plan, [list]: left } },
    ifRejected: { needs: { ...belief.needs, [list]: needs }, rejected: new Set([...belief.rejected, nameOf(stretch)]) },
  };
}
