/** Checks a store that may lose acknowledged writes: every read is explained by some of the updates, and the last reads are equal. */

import { Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History } from "../history.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { amountOf, findDiverged, isAdd, knownElements, maxSums, type ReplicatedType } from "./replicas.ts";
import { isRead, lastReads, objects, type Placed, resultOf } from "./shared.ts";

/** Calls `onUpdate` when an update that may have taken effect begins, and `onResponse` when any operation succeeds, in real-time order. */
function replay(operations: readonly Placed[], onUpdate: (update: Placed) => void, onResponse: (one: Placed) => void): void {
  const updates = operations.filter(({ input, outcome, output }) => input.f !== "read" && outcome !== "fail" && output !== false);
  let next = 0;
  for (const one of operations.filter(({ outcome }) => outcome === "ok").sort((a, b) => a.returned - b.returned)) {
    for (; next < updates.length && updates[next]!.invoked < one.returned; next++) onUpdate(updates[next]!);
    onResponse(one);
  }
}

/** A compare-and-set that succeeds has read the value that it expected. */
function findUnwritten(operations: readonly Placed[], found: Anomalies): void {
  const written = new Set([fingerprint(null)]);
  replay(
    operations,
    ({ input }) => written.add(fingerprint(input.f === "cas" ? input["to"] : input.value)),
    (one) => {
      if (!isRead(one) && (one.input.f !== "cas" || one.output === false)) return;
      const value = isRead(one) ? one.output : one.input["from"];
      if (!written.has(fingerprint(value)))
        found.add("unexpected", [one.place], () => `T1 found ${show(value)}, which nobody had written.`, [value]);
    },
  );
}

/** Once there are too many sums to list, their bounds alone judge. */
function findUnexplainedSums(operations: readonly Placed[], found: Anomalies): void {
  let sums: Set<unknown> | undefined = new Set([0]);
  let [min, max] = [0, 0];
  replay(
    operations,
    (update) => {
      const amount = isAdd(update) ? amountOf(update) : 0;
      [min, max] = [min + Math.min(0, amount), max + Math.max(0, amount)];
      for (const sum of [...(sums ?? [])]) sums!.add((sum as number) + amount);
      if (sums !== undefined && sums.size > maxSums) sums = undefined;
    },
    (one) => {
      const { output, place } = one;
      if (!isRead(one) || (sums?.has(output) ?? (typeof output === "number" && min <= output && output <= max))) return;
      const sentence = (): string =>
        `T1 read ${show(output)}, which no choice of the additions so far gives; all give ${min + max}.`;
      found.add("unexpected", [place], sentence, [output]);
    },
  );
}

const checks = { set: knownElements, "add-remove-set": knownElements, counter: findUnexplainedSums, register: findUnwritten };

/** Any update may be lost, also a removal and one that was read. None takes effect twice, before it began, or after it has failed. */
export function checkAgreement(history: History, kind: ReplicatedType): ConsistencyResult {
  const found = new Anomalies();
  for (const operations of objects(history)) {
    checks[kind](operations, found);
    // Any other read may lag.
    const last = lastReads(operations).filter(({ input }) => input["replica"] !== undefined);
    findDiverged(last, kind, found);
  }
  return resultOf("replicas-agree", found);
}
