/**
 * Infers dependencies between transactions from their reads of registers. A read names its writer, but not what was overwritten, so
 * only a part of the order of versions is known. Every anomaly that follows from it is real; others may stay hidden.
 */

import { show, showKey } from "../anomaly.ts";
import type { Accesses } from "./accesses.ts";
import { components, Edges, PROCESS, REALTIME, RW, WR, WW } from "./graph.ts";

/** What a database may guarantee for each single key, whatever its isolation level. These are Elle's options of the same names. */
export const keyPromises = ["wfr-keys", "sequential-keys", "linearizable-keys"] as const;
export type KeyPromise = (typeof keyPromises)[number];

/** What is known of registers beyond their history. */
export interface RegisterOptions {
  /**
   * What a register holds before its first write. If this is not given, it is null; and a register that is never read as null may
   * have held one other value before the history began.
   */
  readonly initial?: (key: unknown) => unknown;
  /** Takes the order of versions from these guarantees alone. By default the order follows from what each level guarantees. */
  readonly assume?: readonly KeyPromise[];
  /** The database's own order of commits, such as timestamps, by index into the history. */
  readonly commitOrder?: (transaction: number) => number | undefined;
}

/** A value of one register. */
interface Version {
  readonly value: unknown;
  /** Its number among the versions of its key; 0 is the initial one. */
  readonly number: number;
  /** The step that wrote it; -1 if none did. */
  readonly write: number;
  readonly reads: number[];
}

/** The first is older than the second. */
type Pair = readonly [Version, Version];

/** A step of a committed transaction that read or wrote a version. */
interface Touch {
  readonly step: number;
  readonly version: Version;
}

/** By real time, a version is compared with this many later ones, so that the graph stays small. */
const NEIGHBOURS = 8;

/** Adds the anomalies and the edges of all registers. Returns how many reads found a value from before the history. */
export function inferFromRegisters(accesses: Accesses, options: RegisterOptions, hasRealTime: boolean): number {
  const { steps, owner } = accesses;
  const { assume, commitOrder } = options;
  let inherited = 0;
  for (let key = 0; key < steps.keys.length; key++) {
    const found = accesses.of(key);
    if (found === undefined) continue;
    const initial = steps.single(options.initial?.(steps.keys[key]) ?? null);
    const rewrite = found.writes.get(initial);
    if (rewrite !== undefined && accesses.outcomeOf(rewrite) !== "fail") {
      accesses.ambiguous.set(key, initial);
      continue;
    }
    const { versions, touches } = readVersions(accesses, found.reads, found.writes, initial);
    const [first, ...later] = versions as [Version, ...Version[]];
    const written = later.filter(({ write }) => write !== -1);
    const unwritten = later.filter(({ write }) => write === -1);
    const mayInherit = options.initial === undefined && first.reads.length === 0;
    if (mayInherit) inherited += unwritten.shift()?.reads.length ?? 0;
    for (const read of unwritten.flatMap(({ reads }) => reads))
      accesses.report("garbage-read", [read], () => `T1 ${accesses.did(read)}, but nobody wrote that.`);
    accesses.edges.linkAll(
      first.reads,
      written.map(({ write }) => write),
      RW,
      owner,
    );

    const updates = assume === undefined || assume.includes("wfr-keys") ? byUpdates(accesses, touches) : [];
    // The writer of the newer version read the older, so there is a wr edge already.
    linkReaders(accesses, updates, RW);
    if (assume === undefined) {
      const known = touches.filter(({ version }) => version.write !== -1);
      linkReaders(accesses, byProcess(accesses, known), RW | PROCESS);
      if (hasRealTime) linkReaders(accesses, byRealTime(accesses, known), RW | REALTIME);
    }
    const promised = [
      ...(assume?.includes("sequential-keys") === true ? byProcess(accesses, touches) : []),
      ...(assume?.includes("linearizable-keys") === true && hasRealTime ? byRealTime(accesses, touches) : []),
      ...(commitOrder === undefined ? [] : byCommits(accesses, written, commitOrder)),
    ];
    if (promised.length === 0 || reportCircle(accesses, key, versions, [...updates, ...promised])) continue;
    linkReaders(accesses, promised, RW);
    for (const [{ write }, { write: next }] of promised)
      if (write !== -1 && next !== -1) accesses.edges.link(owner[write]!, owner[next]!, WW, write, next);
  }
  return inherited;
}

/** Checks each read, and links it to its write. The touches are in the order of the steps. */
function readVersions(
  accesses: Accesses,
  reads: readonly number[],
  writes: ReadonlyMap<unknown, number>,
  initial: unknown,
): { readonly versions: readonly Version[]; readonly touches: readonly Touch[] } {
  const { steps, owner, previous, finalWrite } = accesses;
  const versions = new Map<unknown, Version>();
  const add = (value: unknown, write: number): Version => {
    const version = { value, write, number: versions.size, reads: [] };
    versions.set(value, version);
    return version;
  };
  add(initial, -1);
  const touches: Touch[] = [];
  for (const [value, step] of writes) {
    if (finalWrite[step] !== step || accesses.outcomeOf(step) === "fail") continue;
    const version = add(value, step);
    if (accesses.outcomeOf(step) === "ok") touches.push({ step, version });
  }
  const updaters = new Map<unknown, number>();
  for (const read of reads) {
    const value = steps.value[read];
    const earlier = previous[read]!;
    if (earlier !== -1 && steps.value[earlier] !== value) accesses.internal(earlier, read);
    accesses.checkUpdate(read, value, updaters);
    const write = value === initial ? undefined : writes.get(value);
    if (write !== undefined) {
      const isOwn = owner[write] === owner[read];
      if (isOwn && write > read) accesses.futureRead(read, write);
      if (isOwn) continue;
      if (accesses.outcomeOf(write) === "fail") {
        accesses.abortedRead(read, write);
        continue;
      }
      accesses.checkIsFinal(read, write);
      accesses.edges.link(owner[write]!, owner[read]!, WR, write, read);
      if (finalWrite[write] !== write) continue;
    }
    const version = versions.get(value) ?? add(value, -1);
    version.reads.push(read);
    if (earlier === -1) touches.push({ step: read, version });
  }
  return { versions: [...versions.values()], touches: touches.sort((a, b) => a.step - b.step) };
}

/** What a transaction writes is newer than what it has read. */
function byUpdates({ finalWrite }: Accesses, touches: readonly Touch[]): readonly Pair[] {
  return touches.flatMap(({ step, version }, i): Pair[] => {
    const next = touches[i + 1];
    return next !== undefined && finalWrite[step] === next.step && version.number !== 0 ? [[version, next.version]] : [];
  });
}

/** A process never goes back to an older version. */
function byProcess({ transactions, owner }: Accesses, touches: readonly Touch[]): readonly Pair[] {
  const invoked = ({ step }: Touch): number => transactions[owner[step]!]!.invoked;
  const latest = new Map<number, Touch>();
  const pairs: Pair[] = [];
  for (const touch of [...touches].sort((a, b) => invoked(a) - invoked(b))) {
    const { process } = transactions[owner[touch.step]!]!;
    const before = latest.get(process);
    if (before !== undefined && before.version !== touch.version && owner[before.step] !== owner[touch.step])
      pairs.push([before.version, touch.version]);
    latest.set(process, touch);
  }
  return pairs;
}

/** A version is older than another if a transaction that touched it ended before one began that touched the other. */
function byRealTime({ transactions, owner }: Accesses, touches: readonly Touch[]): readonly Pair[] {
  const spans = new Map<Version, { readonly version: Version; firstEnd: number; lastBegin: number }>();
  for (const { step, version } of touches) {
    const { invoked, returned } = transactions[owner[step]!]!;
    const span = spans.get(version) ?? { version, firstEnd: returned, lastBegin: invoked };
    span.firstEnd = Math.min(span.firstEnd, returned);
    span.lastBegin = Math.max(span.lastBegin, invoked);
    spans.set(version, span);
  }
  const byBegin = [...spans.values()].sort((a, b) => a.lastBegin - b.lastBegin);
  const pairs: Pair[] = [];
  let from = 0;
  for (const { version, firstEnd } of [...byBegin].sort((a, b) => a.firstEnd - b.firstEnd)) {
    while (from < byBegin.length && byBegin[from]!.lastBegin < firstEnd) from++;
    for (const later of byBegin.slice(from, from + NEIGHBOURS))
      if (later.version !== version) pairs.push([version, later.version]);
  }
  return pairs;
}

function byCommits(accesses: Accesses, written: readonly Version[], order: (transaction: number) => number | undefined): Pair[] {
  const rank = ({ write }: Version): number | undefined => order(accesses.owner[write]!);
  const sorted = written.filter((version) => rank(version) !== undefined).sort((a, b) => rank(a)! - rank(b)!);
  return sorted.slice(1).map((version, i) => [sorted[i]!, version]);
}

/** Links the readers of each version to the writers of newer ones. */
function linkReaders({ edges, owner }: Accesses, pairs: readonly Pair[], kind: number): void {
  const newer = new Map<Version, Set<number>>();
  for (const [older, { write }] of pairs)
    if (write !== -1 && older.reads.length > 0) newer.set(older, (newer.get(older) ?? new Set<number>()).add(write));
  for (const [{ reads }, writes] of newer) edges.linkAll(reads, [...writes], kind, owner);
}

/** True, and an anomaly, if versions would each have to be older than the other. */
function reportCircle(accesses: Accesses, key: number, versions: readonly Version[], pairs: readonly Pair[]): boolean {
  const order = new Edges(versions.length);
  for (const { number } of versions) order.link(0, number, WW);
  for (const [older, newer] of pairs) order.link(older.number, newer.number, WW);
  const component = components(order.graph(), { kinds: WW, apart: 0 });
  if (component === undefined) return false;
  const circle = versions.filter(({ number }) => component[number] === 0);
  const steps = circle.flatMap(({ write, reads }) => [write, reads.at(-1) ?? -1]).filter((step) => step !== -1);
  accesses.report(
    "cyclic-versions",
    steps.slice(0, 8),
    () =>
      `Under the assumptions about single keys, each of the values ${show(circle.map(({ value }) => value))} of ${showKey(accesses.steps.keys[key])} is older than the others.`,
  );
  return true;
}
