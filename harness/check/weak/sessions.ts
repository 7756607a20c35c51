/**
 * Terry's session guarantees and causal consistency, on registers whose values are written once. Each defines which writes a
 * process must know of. A read is wrong if it finds a value that is certainly older than one of those. Real time plays no part.
 */

import { Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History } from "../history.ts";
import { fingerprint } from "../search/fingerprint.ts";
import { type Placed, placed, resultOf } from "./shared.ts";

export const sessionGuarantees = [
  "read-your-writes",
  "monotonic-reads",
  "monotonic-writes",
  "writes-follow-reads",
  "causal",
] as const;
export type SessionGuarantee = (typeof sessionGuarantees)[number];

/** An operation as a read, a write, or both. A value is its key and its contents, as text. */
interface Access {
  readonly operation: Placed;
  readonly key: unknown;
  readonly reads: string | undefined;
  readonly writes: string | undefined;
}

const valueName = (key: unknown, value: unknown): string => fingerprint([key ?? null, value])!;

/** The reads that got a response, and the writes that may have happened. A cas that found another value is left out. */
function accessesOf(history: History): readonly Access[] {
  return placed(history).flatMap((operation): Access[] => {
    const { input, output, outcome } = operation;
    const { f, key } = input;
    if (f === "read") return outcome === "ok" ? [{ operation, key, reads: valueName(key, output), writes: undefined }] : [];
    if (outcome === "fail" || (f === "cas" && output === false)) return [];
    const reads = f === "cas" && outcome === "ok" ? valueName(key, input["from"]) : undefined;
    return [{ operation, key, reads, writes: valueName(key, f === "cas" ? input["to"] : input.value) }];
  });
}

/** The work grows with operations times processes. */
const MAX_WORK = 20_000_000;

const why: Readonly<Record<SessionGuarantee, string>> = {
  "read-your-writes": "its process had written T1",
  "monotonic-reads": "its process had read what T1 wrote",
  "monotonic-writes": "its process had seen T1, or a later write of T1's process",
  "writes-follow-reads": "its process had seen a write that was made after T1 was read",
  causal: "T1 causally precedes that read",
};

/** Causal consistency is Bouajjani's CC: processes may disagree about the order of concurrent writes. */
export function checkSessions(history: History, guarantee: SessionGuarantee, initial: unknown = null): ConsistencyResult {
  const accesses = accessesOf(history);
  const found = new Anomalies();
  const writers = new Map<string | undefined, Access>();
  for (const access of accesses) {
    if (access.writes === undefined) continue;
    if (writers.has(access.writes) || access.writes === valueName(access.key, initial))
      return resultOf(guarantee, found, "a value is written twice to one key, so a read does not show which write it saw.");
    writers.set(access.writes, access);
  }
  const sessions = Map.groupBy(accesses, ({ operation }) => operation.process);
  if (sessions.size * accesses.length > MAX_WORK)
    return resultOf(
      guarantee,
      found,
      `the number of operations times the number of processes exceeds ${MAX_WORK}; check a part of the history.`,
    );
  const isCausal = guarantee === "causal";
  /** For each write, by process: the position of the last operation among its causes. */
  const causes = new Map<Access, ReadonlyMap<number, number>>();
  const isOlder = ({ operation }: Access, newer: Access): boolean =>
    operation.outcome === "ok" &&
    ((operation.process === newer.operation.process && operation.invoked < newer.operation.invoked) ||
      (operation !== newer.operation && operation.invoked <= (causes.get(newer)?.get(operation.process) ?? -1)));

  const walk = (session: readonly Access[], judges: boolean): void => {
    /** By key and writing process: the last write that this process must know of. */
    const known = new Map<unknown, Map<number, Access>>();
    /** A value that this process had before one that it must know of, with that one. */
    const replaced = new Map<Access, Access>();
    const had = new Map<unknown, Access[]>();
    const taken = new Map<number, number>();
    const clock = new Map<number, number>();
    const learn = (write: Access | undefined): void => {
      if (write === undefined) return;
      const byProcess = known.get(write.key) ?? new Map<number, Access>();
      known.set(write.key, byProcess);
      const { process, invoked } = write.operation;
      if (invoked > (byProcess.get(process)?.operation.invoked ?? -1)) byProcess.set(process, write);
    };
    /** Learns what the process of a write had done before it. */
    const follow = (seen: Access): void => {
      for (const todo = [seen]; todo.length > 0;) {
        const { process, invoked } = todo.pop()!.operation;
        const other = sessions.get(process)!;
        let next = taken.get(process) ?? 0;
        for (; next < other.length && other[next]!.operation.invoked <= invoked; next++) {
          const earlier = other[next]!;
          clock.set(process, earlier.operation.invoked);
          if (guarantee !== "writes-follow-reads" && earlier.writes !== undefined && earlier.operation.outcome === "ok")
            learn(earlier);
          const source = guarantee === "monotonic-writes" ? undefined : writers.get(earlier.reads);
          learn(source);
          if (isCausal && source !== undefined) todo.push(source);
        }
        taken.set(process, next);
      }
    };
    const have = (write: Access, counts: boolean): void => {
      const before = had.get(write.key) ?? [];
      had.set(write.key, before);
      if (counts) learn(write);
      if (counts && !isCausal) for (const old of before.splice(0)) if (old !== write) replaced.set(old, write);
      before.push(write);
    };
    for (const access of session) {
      const { key, reads, writes, operation } = access;
      const source = writers.get(reads);
      if (source !== undefined && guarantee !== "read-your-writes" && guarantee !== "monotonic-reads") follow(source);
      if (judges && reads !== undefined) {
        const value = (): string => show(operation.input.f === "cas" ? operation.input["from"] : operation.output);
        const newer =
          (source && replaced.get(source)) ??
          [...(known.get(key)?.values() ?? [])].find((write) => source === undefined || isOlder(source, write));
        if (source === undefined && reads !== valueName(key, initial))
          found.add("garbage-read", [operation.place], () => `T1 found ${value()}, which nobody wrote.`);
        else if (isCausal && source !== undefined && (clock.get(operation.process) ?? -1) >= operation.invoked)
          found.add(
            "cyclic-causality",
            [source.operation.place, operation.place],
            () => "T2 read what T1 wrote, but causally precedes T1.",
          );
        else if (newer !== undefined)
          found.add(
            "stale-read",
            [newer.operation.place, operation.place],
            () => `T2 found ${value()}, which is older than what T1 wrote, although ${why[guarantee]}.`,
          );
      }
      if (source !== undefined) have(source, guarantee === "monotonic-reads" || isCausal);
      if (isCausal) follow(access);
      if (writes === undefined) continue;
      if (isCausal && !judges) causes.set(access, new Map(clock));
      if (operation.outcome === "ok" && guarantee === "read-your-writes") have(access, true);
    }
  };
  if (isCausal) for (const session of sessions.values()) walk(session, false);
  for (const session of sessions.values()) walk(session, true);
  const hasReads = accesses.some(({ reads }) => reads !== undefined);
  return resultOf(guarantee, found, hasReads ? undefined : "the history is inconclusive, because no read got a response.");
}
