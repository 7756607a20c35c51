/** Checks that each value appended to a file or emitted into a stream appears once. Values are unique. */

import { Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History } from "../history.ts";
import { expectNames, isRead, type Placed, placed, refuse, resultOf } from "./shared.ts";

const listOf = (read: Placed): readonly unknown[] =>
  Array.isArray(read.output) ? read.output : refuse(read, "a read to return a list", read.output);

/** The operations that may have added a value, by that value. */
const byValue = (operations: readonly Placed[]): ReadonlyMap<unknown, Placed> =>
  new Map(
    operations.filter(({ input, outcome }) => input.f !== "read" && outcome !== "fail").map((one) => [one.input.value, one]),
  );

/** Reports values that nobody added or that are there twice, and missing ones that were `due`. */
function compare(
  read: Placed,
  values: readonly unknown[],
  adds: ReadonlyMap<unknown, Placed>,
  due: (add: Placed) => boolean,
  found: Anomalies,
): void {
  const seen = new Set<unknown>();
  for (const value of values) {
    const add = adds.get(value);
    if (add === undefined || add.invoked > read.returned)
      found.add("unexpected", [read.place], () => `T1 read ${show(value)}, which nobody had added.`, [value]);
    else if (seen.has(value))
      found.add("duplicated", [add.place, read.place], () => `T1 added ${show(value)} once, but T2 has it twice.`, [value]);
    seen.add(value);
  }
  for (const [value, add] of adds)
    if (add.outcome === "ok" && due(add) && !seen.has(value))
      found.add("lost", [add.place, read.place], () => `T1 added ${show(value)} and was acknowledged, but T2 lacks it.`, [value]);
}

/** Record append as in GFS. Unlike in a set, an append that was not acknowledged may be read and then be missing again. */
export function checkRecords(history: History): ConsistencyResult {
  const operations = placed(history);
  expectNames(operations, ["append", "read"]);
  const found = new Anomalies();
  const appends = byValue(operations);
  for (const read of operations.filter(isRead))
    compare(read, listOf(read), appends, ({ returned }) => returned < read.invoked, found);
  return resultOf("records-kept", found);
}

/** Reports records that nobody appended or that a read has twice, but no missing ones. @throws HistoryError */
export function checkRecordOrigins(operations: readonly Placed[], found: Anomalies): void {
  expectNames(operations, ["append", "read"]);
  const appends = byValue(operations);
  for (const read of operations.filter(isRead)) compare(read, listOf(read), appends, () => false, found);
}

type Row = readonly [key: unknown, value: number, sum: number];

/**
 * The output of a job that keeps a sum for each key. For each key it must be what one thread would write that takes the events in an order
 * which real time allows. Reads may lag, but none contradicts another, and those marked as last have every acknowledged event.
 */
export function checkRunningSums(history: History): ConsistencyResult {
  const operations = placed(history);
  expectNames(operations, ["emit", "read"]);
  const found = new Anomalies();
  const emits = byValue(operations);
  /** The first read of each row, by its key and its place among the rows of that key. */
  const known = new Map<string, { readonly value: number; readonly by: Placed }>();
  for (const read of operations.filter(isRead)) {
    const rows = listOf(read) as readonly Row[];
    const keys = new Map<unknown, { readonly count: number; readonly sum: number; readonly latest: Placed }>();
    const wrong: (() => void)[] = [];
    for (const [key, value, sum] of rows) {
      const emit = emits.get(value);
      if (emit === undefined) continue;
      const before = keys.get(key) ?? { count: 0, sum: 0, latest: emit };
      const name = `${show(key)} ${before.count}`;
      const first = known.get(name) ?? { value, by: read };
      known.set(name, first);
      const report = (anomaly: string, others: readonly Placed[], sentence: string): void =>
        void wrong.push(() =>
          found.add(anomaly, [read.place, ...others.map(({ place }) => place)], () => sentence, [key, value]),
        );
      if (key !== emit.input.key) report("unexpected", [emit], `T1 has ${value} under ${show(key)}, where T2 did not emit it.`);
      else if (sum !== before.sum + value)
        report("wrong-sum", [], `T1 has the sum ${sum} for ${show(key)} at ${value}, but its rows give ${before.sum + value}.`);
      else if (emit.outcome === "ok" && emit.returned < before.latest.invoked)
        report("reordered", [emit, before.latest], "T1 has the event of T2 after that of T3, which began when T2 had ended.");
      else if (first.value !== value)
        report(
          "diverged",
          [first.by],
          `T1 has ${value} in row ${before.count + 1} of ${show(key)}, where T2 has ${first.value}.`,
        );
      keys.set(key, { count: before.count + 1, sum, latest: emit.invoked > before.latest.invoked ? emit : before.latest });
    }
    const due = ({ input, returned }: Placed): boolean =>
      returned < (read.input["replica"] === undefined ? (keys.get(input.key)?.latest.invoked ?? -1) : read.invoked);
    // A row that is missing or there twice also spoils the sums after it, and is the better explanation.
    compare(
      read,
      rows.map(([, value]) => value),
      emits,
      due,
      found,
    );
    for (const report of wrong) report();
  }
  return resultOf("sequential-output", found);
}
