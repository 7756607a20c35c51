/** Chooses the pairs of operations that conflict, from the requests that discovery has found to work. */

import { isRead } from "../call.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import type { AppRunner } from "../runner/runner.ts";
import { isListed } from "../settings.ts";
import type { Candidates } from "./candidates.ts";
import { affinityOf } from "./conflicts.ts";
import { suspicionOf } from "./priority.ts";
import type { OperationPair } from "./races.ts";

/** Those that conflict most come first. */
export function pairsOf({ known }: Discovery, candidates: Candidates, runner: AppRunner): OperationPair[] {
  const byOperation = new Map<string, WorkingRequest[]>();
  for (const one of known)
    if (!isListed(runner.settings.exempt, one.template.f))
      byOperation.set(one.template.f, [...(byOperation.get(one.template.f) ?? []), one]);
  const all = [...byOperation.values()];
  const writes = all.filter(([one]) => !isRead(one!.template));
  const reads = all.filter(([one]) => isRead(one!.template));
  const scored = writes.flatMap((firsts, i) =>
    [...writes.slice(i), ...reads].map((seconds) => {
      const affinity = Math.max(
        ...firsts.flatMap((first) => seconds.map((second) => affinityOf(first, second, !runner.rewinds, writes.length))),
      );
      return { firsts, seconds, affinity };
    }),
  );
  // A read that stores something, as one that creates a cart when there is none does, can race with itself.
  const storing = reads
    .filter((some) => some.some(({ activity }) => activity.steps.some(({ kind, commits }) => kind === "sql" && commits)))
    .map((some) => ({ firsts: some, seconds: some, affinity: 1 }));
  return [...scored, ...storing]
    .filter(({ affinity }) => affinity > 0)
    .sort((a, b) => b.affinity - a.affinity)
    .map(({ firsts, seconds }) => ({
      first: firsts[0]!.template.f,
      second: seconds[0]!.template.f,
      suspicion: Math.max(
        ...firsts.flatMap(({ activity: one }) =>
          seconds.flatMap(({ activity: other }) => [suspicionOf(one, other), suspicionOf(other, one)]),
        ),
      ),
      plans: (withThird) => candidates.ofPair(firsts, seconds, withThird),
      isGuessed: (plan) => candidates.guessed.has(plan),
    }));
}
