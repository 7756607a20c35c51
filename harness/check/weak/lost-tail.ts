/**
 * Checks a log that acknowledges records before they are durable. Each restart may cut off its end, but not further back than the last
 * sync. The order of concurrent operations is unknown, so only what real time proves counts against the log.
 */

import { Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History, Operation } from "../history.ts";
import { checkRecordOrigins } from "./appends.ts";
import { isRead, type Placed, placed, resultOf } from "./shared.ts";

/** An acknowledged append. One with an unknown outcome proves nothing, since it may take effect at any later time. */
interface Entry {
  readonly append: Placed;
  /** Of the reads that have it, the one that began last. */
  readonly lastSeen: Placed | undefined;
  /** Of the later reads that lack it, the one that ended first. */
  readonly firstMissed: Placed | undefined;
}

interface Log {
  readonly entries: readonly Entry[];
  readonly restartsUs: readonly number[];
  readonly syncs: readonly Operation[];
  has(read: Placed, append: Placed): boolean;
}

/**
 * Operations must have their times. `restartsUs`: when a server started again, in ascending order. `syncs`: the successful operations that
 * make all earlier records durable. @throws HistoryError
 */
export function checkLostTail(history: History, restartsUs: readonly number[], syncs: readonly Operation[]): ConsistencyResult {
  const operations = placed(history);
  const found = new Anomalies();
  checkRecordOrigins(operations, found);
  const reads = operations.filter(isRead);
  const readsByEnd = reads.toSorted((a, b) => a.returned - b.returned);
  const contents = new Map(reads.map((read) => [read, new Set(read.output as unknown[])]));
  const has = (read: Placed, append: Placed): boolean => contents.get(read)!.has(append.input.value);
  const entries = operations
    .filter(({ input, outcome }) => input.f === "append" && outcome === "ok")
    .map((append) => ({
      append,
      lastSeen: reads.findLast((read) => has(read, append)),
      firstMissed: readsByEnd.find((read) => append.returned < read.invoked && !has(read, append)),
    }));
  for (const entry of entries) checkLoss(entry, { entries, restartsUs, syncs, has }, found);
  return resultOf("records-prefix", found);
}

/** Reports a missing record unless one of the restarts can have cut it off. */
function checkLoss({ append, lastSeen, firstMissed: read }: Entry, log: Log, found: Anomalies): void {
  if (read === undefined) return;
  const places = [append.place, read.place];
  const values = [append.input.value];
  const loss = `T1 added ${show(append.input.value)} and was acknowledged, but T2 lacks it`;
  const between = log.restartsUs.filter((us) => append.invokedAtUs! <= us && us <= read.returnedAtUs!);
  if (between.length === 0) {
    found.add("lost", places, () => `${loss}, although no server restarted in between.`, values);
    return;
  }
  const possible = between.filter((us) => lastSeen === undefined || lastSeen.invokedAtUs! <= us);
  if (possible.length === 0) {
    found.add("lost", [...places, lastSeen!.place], () => `${loss}, although T3 shows that it survived the restart.`, values);
    return;
  }
  const laterSyncs = log.syncs.filter(({ invoked }) => append.returned < invoked);
  const unsynced = possible.filter((us) => laterSyncs.every(({ returnedAtUs }) => us <= returnedAtUs!));
  if (unsynced.length === 0) {
    found.add("lost-after-sync", places, () => `${loss}, although a sync succeeded between the append and the restart.`, values);
    return;
  }
  const survivors = unsynced.map((us) => survivorOf(append, read, us, log));
  if (survivors.includes(undefined)) return;
  const later = survivors.at(-1)!.append;
  const survival = `${show(later.input.value)}, which T3 added later, survived the same restart`;
  found.add("hole", [...places, later.place], () => `${loss}, whereas ${survival}.`, [...values, later.input.value]);
}

/** A record that was appended between `lost` and a restart, and outlived that restart. `read` lacks `lost`, so it counts as after it. */
function survivorOf(lost: Placed, read: Placed, restartUs: number, { entries, has }: Log): Entry | undefined {
  return entries.find(({ append, lastSeen }) => {
    if (append.invoked < lost.returned || append.returnedAtUs! >= restartUs) return false;
    return has(read, append) || (lastSeen !== undefined && lastSeen.invokedAtUs! > restartUs);
  });
}
