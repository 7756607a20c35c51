import { expect, it } from "vitest";
import type { Candidate } from "../../failure/shrink/search.ts";
import { firstChainBelief, nextChainCut } from "./chain-cuts.ts";

const parts = (prefix: string, count: number) => Array.from({ length: count }, (_, i) => ({ id: `${prefix}${i}` }));
const idsOf = ({ plan }: Candidate): string[] => [...plan.faults, ...plan.operations].map(({ id }) => id);

it.each([
  [["f20", "f21", "f22", "o50", "o60"], 60],
  [["f0", "f30", "f59", "o0", "o89"], 75],
  [[], 20],
])("cuts 60 faults and 90 operations down to %j, and then stops", (needed, maxRuns) => {
  let best = { plan: { faults: parts("f", 60), operations: parts("o", 90) } } as unknown as Candidate;
  let belief = firstChainBelief(best);
  let runs = 0;
  for (let cut = nextChainCut(best, belief); cut !== undefined; cut = nextChainCut(best, belief)) {
    expect(++runs).toBeLessThanOrEqual(maxRuns);
    const left = idsOf(cut.candidate);
    if (needed.every((id) => left.includes(id))) best = cut.candidate;
    else belief = cut.ifRejected;
  }
  expect(idsOf(best)).toEqual(needed);
});
