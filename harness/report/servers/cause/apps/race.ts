/** Finds the two operations of a run that raced, so that reports can draw them side by side. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { Act } from "./acts.ts";

/** In a longer history a race that the finding does not name may be one of many. */
const fewOperations = 8;

/** `named`: the operations that the finding used. The one that began first comes first. */
export function findRace(
  { history, plan, violation }: TracedRun,
  acts: readonly Act[],
  named: ReadonlySet<string | undefined>,
): readonly [RecordedOperation, RecordedOperation] | undefined {
  const isShort = plan.operations.length <= fewOperations;
  const work = Map.groupBy(
    acts.filter(({ kind, isRoutine }) => kind !== "answer" && !isRoutine),
    ({ owner }) => owner,
  );
  const busy = history.filter(
    ({ id, invokedAtUs }) => work.has(id) && invokedAtUs <= violation!.atUs && (isShort || named.has(id)),
  );
  const pairs = busy.flatMap((one) =>
    busy.flatMap((other) => {
      const [first, second] = [work.get(one.id)!, work.get(other.id)!];
      // Statements show whether one came between two of the other's, even after its response. Reads of files leave no record.
      const isBetween = second[0]!.record.n < first.at(-1)!.record.n;
      const isOverlap =
        (one.invoked < endOf(other) && other.invoked < endOf(one)) || (isBetween && named.has(one.id) && named.has(other.id));
      if (first[0]!.record.n >= second[0]!.record.n || !isOverlap || !(conflicts(first, second) || conflicts(second, first)))
        return [];
      if (!isBetween && first.every(({ kind }) => kind === "statement")) return [];
      const writers = [first, second].filter((own) => own.some(({ writes }) => writes)).length;
      return [
        {
          pair: one.invoked < other.invoked ? ([one, other] as const) : ([other, one] as const),
          weight: 2 * writers + Number(named.has(one.id)) + Number(named.has(other.id)),
        },
      ];
    }),
  );
  return pairs.toSorted((a, b) => b.weight - a.weight)[0]?.pair;
}

const endOf = ({ returned, infoAt = returned }: RecordedOperation): number => infoAt;

/** Whether the first changes something that the second touches. What an act other than a statement touches is not known. */
function conflicts(first: readonly Act[], second: readonly Act[]): boolean {
  const touched = ({ record }: Act): readonly string[] =>
    record.kind === "statement" ? [...(record.writes ?? []), ...(record.reads ?? [])] : [""];
  const changed = new Set(first.filter(({ writes }) => writes).flatMap(touched));
  return second.flatMap(touched).some((name) => changed.has(name));
}
