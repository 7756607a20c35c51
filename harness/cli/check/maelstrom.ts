/** The checks of Maelstrom's workloads that differ from our models, and the workload that a path in its `store/` folder names. */

import { realpathSync } from "node:fs";
import { resolve } from "node:path";
import { Anomalies, type ConsistencyResult, show } from "../../check/anomaly.ts";
import type { History } from "../../check/history.ts";
import { fingerprint } from "../../check/search/fingerprint.ts";
import { checkConvergence, checkSetFull } from "../../check/weak/replicas.ts";
import { expectNames, isRead, placed, resultOf } from "../../check/weak/shared.ts";
import { stableLatenciesUs } from "../../check/weak/stable-latency.ts";

export const maelstromWorkloads: readonly string[] = [
  ...["echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter"],
  ...["lin-kv", "kafka", "txn-list-append", "txn-rw-register"],
];

/** Maelstrom writes `store/<workload>/<time>/history.edn`, and `store/latest` is a link to the newest of these folders. */
export function workloadOfPath(file: string): string | undefined {
  let path = resolve(file);
  try {
    path = realpathSync(path);
  } catch {
    // Reading the file reports that it is missing.
  }
  const name = /[\\/]store[\\/]([^\\/]+)[\\/][^\\/]+[\\/][^\\/]+$/.exec(path)?.[1];
  return maelstromWorkloads.find((workload) => workload === name);
}

/** Maelstrom records the whole body of the response, whose field `echo` must be the value that was sent. */
export function checkEcho(history: History): ConsistencyResult {
  const found = new Anomalies();
  const operations = placed(history);
  expectNames(operations, ["echo"]);
  const succeeded = operations.filter(({ outcome }) => outcome === "ok");
  for (const { input, output, place } of succeeded) {
    const echoed = typeof output === "object" && output !== null && "echo" in output ? output.echo : output;
    if (fingerprint(echoed) !== fingerprint(input.value)) found.add("changed", [place], () => `T1 got ${show(echoed)} back.`);
  }
  return resultOf(
    "echoes",
    found,
    succeeded.length === 0 ? "the history is inconclusive, because no echo got a response." : undefined,
  );
}

/** A process whose last read failed has no final read. Its read before that one may still lag. */
export function checkFinalCounts(history: History): ConsistencyResult {
  const operations = placed(history);
  const lastOf = new Map(operations.map((one) => [one.process, one]));
  const lacksFinalRead = (process: number): boolean => lastOf.get(process)!.input.f === "read" && !isRead(lastOf.get(process)!);
  const ignored = new Set(operations.filter((one) => isRead(one) && lacksFinalRead(one.process)).map(({ place }) => place));
  return checkConvergence(
    history.map((one, place) => (ignored.has(place) ? { ...one, outcome: "fail" } : one)),
    "counter",
  );
}

/** set-full with its stable latencies. */
export function checkGrowingSet(history: History, allowsDuplicates = false): ConsistencyResult {
  const distinct = (values: readonly unknown[]): unknown[] => [...new Map(values.map((one) => [fingerprint(one), one])).values()];
  const result = checkSetFull(
    allowsDuplicates
      ? history.map((one) => (Array.isArray(one.output) ? { ...one, output: distinct(one.output) } : one))
      : history,
  );
  const latencies = stableLatenciesUs(history).sort((a, b) => a - b);
  const msAt = (share: number): number =>
    Math.floor(latencies[Math.min(latencies.length - 1, Math.floor(latencies.length * share))]! / 1_000);
  const figures = latencies.length > 0 && {
    "stable latency p50 (ms)": msAt(0.5),
    "stable latency p95 (ms)": msAt(0.95),
    "stable latency p99 (ms)": msAt(0.99),
    "stable latency max (ms)": msAt(1),
  };
  const notes = result.anomalies.some(({ name }) => name === "duplicated") && [
    "Maelstrom accepts a read that has an element twice. To allow that here too, add --consistency at-least-once.",
  ];
  return { ...result, figures: { ...result.figures, ...figures }, ...(notes && { notes }) };
}
