/** Notes on reads that overlapped a write. What they returned is never a violation, since most apps promise nothing about it. */

import { isSuccess } from "../call.ts";
import { compareAnswers, idsOf } from "./match.ts";
import { type Asked, type Observed, overlaps, type Step } from "./observed.ts";
import type { Search } from "./search.ts";

/** Names each read that overlapped one write, and returned what it gives neither before nor after it. `order` explains the run. */
export function notesOnReads({ requests }: Observed, order: readonly Step[], search: Search): string[] {
  return requests.flatMap((read) => {
    const [write, ...more] = requests.filter((other) => other.fate !== "read" && overlaps(read, other));
    if (read.fate !== "read" || !isSuccess(read.answer) || write?.fate !== "answered" || more.length > 0) return [];
    const before = order.slice(0, order.indexOf(write)).filter((step) => step !== read);
    const answersOf = (steps: readonly Step[], variation = 0) =>
      search.run([...before, ...steps], [], { pace: "usual", variation }).answers;
    const differs = (found: ReadonlyMap<string, Asked["answer"]>, expected: typeof found): boolean => {
      const [own, other] = [found.get(read.id), expected.get(read.id)];
      const ids = idsOf(found.values(), expected.values(), search.rules);
      return own !== undefined && other !== undefined && compareAnswers(read.call.f, own, other, search.rules, ids).length > 0;
    };
    const seen = new Map(requests.map(({ id, answer }) => [id, answer]));
    const isTorn = [[read], [write, read]].every((steps) => differs(seen, answersOf(steps)));
    return isTorn && !differs(answersOf([read]), answersOf([read], 1))
      ? [
          `while ${write.call.f} was under way, ${read.call.f} returned what it gives neither before nor after it; that is not judged`,
        ]
      : [];
  });
}
