/** Finds the acknowledged writes that a history shows to be lost, for workloads in which each write adds a value of its own. */

import type { RecordedOperation } from "../check/checkers/recording.ts";
import { isFinalRequest } from "../check/final-requests.ts";
import { fingerprint } from "../check/search/fingerprint.ts";
import { isOfMarker } from "./markers.ts";
import type { LostWrites, Workload } from "./workload.ts";

export type FindLostWrites = NonNullable<Workload["findLostWrites"]>;

/** A value that an operation added to the collection `key`. */
interface Write {
  readonly by: RecordedOperation;
  readonly key?: unknown;
  readonly value: unknown;
  /** Its position, if the collection is a log. */
  readonly offset?: number;
}

/** The values that an operation found in the collection `key`. */
interface Read {
  readonly by: RecordedOperation;
  readonly key?: unknown;
  readonly values: readonly unknown[];
  /** The first and last offset that it covers, if the collection is a log. */
  readonly range?: readonly [first: number, last: number];
}

const succeeded = (history: readonly RecordedOperation[], f: string): readonly RecordedOperation[] =>
  history.filter(({ input, outcome }) => input.f === f && outcome === "ok");

const isOfReplica = ({ by }: Read): boolean => by.input["replica"] !== undefined;

/**
 * The reads that are least likely to be stale: those of each replica, or else the final reads and requests, or else all. The final requests that
 * directly follow the reads of each replica do not replace them, because no replica has had time to catch up with their writes.
 */
function selectReliableReads(reads: readonly Read[], history: readonly RecordedOperation[]): readonly Read[] {
  const finals = reads.filter(({ by }) => isFinalRequest(by));
  const ofReplicas = reads.filter(isOfReplica);
  if (ofReplicas.length === 0) return finals.length > 0 ? finals : reads;
  const [from, until] = [ofReplicas.at(-1)!.by.invoked, finals.at(-1)?.by.invoked ?? -1];
  const hasWorkloadResumed = history.some((one) => !isFinalRequest(one) && one.invoked > from && one.invoked < until);
  return hasWorkloadResumed ? finals.filter(({ by }) => by.invoked > from) : ofReplicas;
}

/** The longest run of reads at the end in which no client asks a server twice. */
function latestRound(reads: readonly Read[]): readonly Read[] {
  const askers = new Map<string, RecordedOperation>();
  const repeated = reads.findLastIndex(({ by }) => {
    const asker = `${by.client} ${String(by.input["replica"] ?? by.sentTo)}`;
    // A transaction may read a key twice.
    if ((askers.get(asker) ?? by) !== by) return true;
    askers.set(asker, by);
    return false;
  });
  return reads.slice(repeated + 1);
}

function covers({ by, range }: Read, write: Write): boolean {
  if (by.invoked < write.by.returned) return false;
  return range === undefined || (write.offset !== undefined && write.offset >= range[0] && write.offset <= range[1]);
}

/** An operation with several writes is lost if one of them is. */
function summarize(covered: readonly Write[], isLost: (write: Write) => boolean): LostWrites | undefined {
  const idsOf = (writes: readonly Write[]): readonly string[] => [...new Set(writes.map(({ by }) => by.id))];
  return covered.length === 0 ? undefined : { acknowledged: idsOf(covered), lost: idsOf(covered.filter(isLost)) };
}

/** A write is lost if a read of the latest round covers it, and no read that ended after that round began has its value. */
function compare(
  history: readonly RecordedOperation[],
  writes: readonly Write[],
  reads: readonly Read[],
): LostWrites | undefined {
  const sorted = reads.toSorted((a, b) => a.by.invoked - b.by.invoked);
  const readsByKey = Map.groupBy(sorted, ({ key }) => key);
  const latest = new Map<unknown, { readonly round: readonly Read[]; readonly present: ReadonlySet<unknown> }>();
  for (const [key, reliable] of Map.groupBy(selectReliableReads(sorted, history), ({ key }) => key)) {
    const round = latestRound(reliable);
    const recent = readsByKey.get(key)!.filter(({ by }) => by.returned > round[0]!.by.invoked);
    latest.set(key, { round, present: new Set(recent.flatMap(({ values }) => values.map((value) => fingerprint(value)))) });
  }
  const covered = writes.filter((write) => latest.get(write.key)?.round.some((read) => covers(read, write)));
  return summarize(covered, ({ key, value }) => !latest.get(key)!.present.has(fingerprint(value)));
}

/** A write is lost if any read that covers it lacks its value. */
function compareWithEach(writes: readonly Write[], reads: readonly Read[]): LostWrites | undefined {
  const seen = reads.map((read) => ({ read, present: new Set(read.values.map((value) => fingerprint(value))) }));
  const covering = (write: Write): typeof seen => seen.filter(({ read }) => read.key === write.key && covers(read, write));
  return summarize(
    writes.filter((write) => covering(write).length > 0),
    (write) => covering(write).some(({ present }) => !present.has(fingerprint(write.value))),
  );
}

/** For a set to which the operation `write` adds its `value`, and which `read` returns whole. Null is the empty set. */
export function lostFromSet(write: string): FindLostWrites {
  return (history, which) => {
    const writes = succeeded(history, write).map((by) => ({ by, key: by.input["key"], value: by.input["value"] }));
    const reads = succeeded(history, "read").flatMap((by) => {
      const values = by.output ?? [];
      return Array.isArray(values) ? [{ by, key: by.input["key"], values }] : [];
    });
    return which === "any" ? compareWithEach(writes, reads) : compare(history, writes, reads);
  };
}

/** The key of a marker is like a set with at most one value. */
export const lostMarkers: FindLostWrites = (history, which) => {
  const own = history.filter(({ input }) => isOfMarker(input));
  const writes = succeeded(own, "write").map((by) => ({ by, key: by.input["key"], value: by.input["value"] }));
  const reads = succeeded(own, "read").map((by) => ({ by, key: by.input["key"], values: [by.output] }));
  return which === "any" ? compareWithEach(writes, reads) : compare(history, writes, reads);
};

interface Output {
  /** The operation that submits work, and its field that identifies the work. */
  readonly write: string;
  readonly field: string;
  /** The operation that returns a row for all finished work. */
  readonly read: string;
  readonly valueIn: (row: unknown) => unknown;
}

/** For work that is done in the background. Only the reads of each replica count, because they follow the settle time. */
export function lostFromOutput(output: Output): FindLostWrites {
  return (history) => {
    const writes = succeeded(history, output.write).map((by) => ({ by, value: by.input[output.field] }));
    const reads = succeeded(history, output.read).flatMap((by) =>
      Array.isArray(by.output) ? [{ by, values: by.output.map(output.valueIn) }] : [],
    );
    const settled = reads.findLast(isOfReplica);
    if (settled === undefined) return undefined;
    const untilSettled = history.filter(({ invoked }) => invoked <= settled.by.invoked);
    return compare(untilSettled, writes, reads);
  };
}

const isMessage = (pair: unknown): pair is readonly [offset: number, value: unknown] =>
  Array.isArray(pair) && typeof pair[0] === "number";

/** For `send` and `poll`. A poll need not reach the end of a log, so it covers nothing after its last message. */
export const lostFromLogs: FindLostWrites = (history, which) => {
  const writes = succeeded(history, "send").flatMap((by) =>
    typeof by.output === "number" ? [{ by, key: String(by.input["key"]), value: by.input["value"], offset: by.output }] : [],
  );
  const reads = succeeded(history, "poll").flatMap((by) =>
    Object.entries(by.output ?? {}).flatMap(([key, messages]): readonly Read[] => {
      if (!Array.isArray(messages) || messages.length === 0 || !messages.every(isMessage)) return [];
      const first = (by.input["offsets"] as Readonly<Record<string, number>> | undefined)?.[key] ?? messages[0]![0];
      return [{ by, key, values: messages.map(([, value]) => value), range: [first, messages.at(-1)![0]] }];
    }),
  );
  return which === "any" ? compareWithEach(writes, reads) : compare(history, writes, reads);
};

/** For transactions that append to lists. One that was aborted has the result false. */
export const lostFromLists: FindLostWrites = (history, which) => {
  const writes: Write[] = [];
  const reads: Read[] = [];
  for (const by of succeeded(history, "txn")) {
    if (!Array.isArray(by.output)) continue;
    for (const [i, [f, key, value]] of (by.input["value"] as readonly (readonly unknown[])[]).entries()) {
      const step: unknown = by.output[i];
      const values: unknown = Array.isArray(step) ? (step[2] ?? []) : undefined;
      if (f === "append") writes.push({ by, key, value });
      else if (Array.isArray(values)) reads.push({ by, key, values });
    }
  }
  return which === "any" ? compareWithEach(writes, reads) : compare(history, writes, reads);
};

/** For a queue, in which only a `drain` shows a loss. A drain with an unknown outcome may have taken any value. */
export const lostFromQueue: FindLostWrites = (history) => {
  const drains = history.filter(({ input }) => input.f === "drain");
  const last = drains.at(-1);
  const isUnknown = ({ outcome, output }: RecordedOperation): boolean => outcome !== "fail" && !Array.isArray(output);
  if (last?.outcome !== "ok" || drains.some(isUnknown)) return undefined;
  const takes = [...succeeded(history, "dequeue"), ...succeeded(history, "drain")];
  const taken = new Set(takes.flatMap(({ output }) => output).map((value) => fingerprint(value)));
  const enqueues = succeeded(history, "enqueue").filter(({ returned }) => returned < last.invoked);
  return summarize(
    enqueues.map((by) => ({ by, value: by.input["value"] })),
    ({ value }) => !taken.has(fingerprint(value)),
  );
};
