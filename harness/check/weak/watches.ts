/**
 * Checks watches, or any feed of changes with revisions: each must deliver the changes once, in order and without a gap, from where it was
 * told to start. Revisions need not be consecutive. So a gap is a change that was acknowledged, or that another watch has delivered.
 */

import { Anomalies, type ConsistencyResult, show } from "../anomaly.ts";
import type { History } from "../history.ts";
import { expectNames, type Placed, placed, refuse, resultOf } from "./shared.ts";

/** A change. The value of a deletion is null. */
interface WatchEvent {
  readonly revision: number;
  readonly key: unknown;
  readonly value: unknown;
}

/**
 * `progress`: all changes up to this revision have been delivered. `compacted`: the watch has ended, as the changes before this revision are
 * gone. It is `true` if the server does not tell the revision.
 */
export type Notification = WatchEvent | { readonly progress: number } | { readonly compacted: number | true };

/** A change, and the first operation that showed it. */
interface Change extends WatchEvent {
  readonly by: Placed;
}

const isRevision = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isWrite = ({ input }: Placed): boolean => input.f === "put" || input.f === "delete";
/** Each client numbers its own watches. */
const watchOf = (one: Placed): string => `${one.client ?? one.process} ${one.input["watch"]}`;
const describe = ({ key, value }: WatchEvent): string => (value === null ? `the deletion of ${key}` : `${key} = ${show(value)}`);

/** Undefined if the result of a poll has another form. Go writes an empty list as null, and a missing field as zero or not at all. */
export function readNotifications(result: unknown): readonly Notification[] | undefined {
  const items = result ?? [];
  if (!Array.isArray(items)) return undefined;
  const read = items.flatMap((item): Notification[] => {
    const { revision, key, value = null, progress, compacted } = Object(item);
    if (compacted === true || (isRevision(compacted) && compacted > 0)) return [{ compacted }];
    if (isRevision(revision) && typeof key === "string" && key !== "") return [{ revision, key, value }];
    return isRevision(progress) ? [{ progress }] : [];
  });
  return read.length === items.length ? read : undefined;
}

function notificationsOf(poll: Placed): readonly Notification[] {
  const expected = "a poll to return a list of { revision, key, value }, { progress } or { compacted }";
  return readNotifications(poll.output) ?? refuse(poll, expected, poll.output);
}

/** `isTimeUp`: the clients have waited as long as they must. @throws HistoryError for a result of another form */
export function checkWatches(history: History, isTimeUp = false): ConsistencyResult {
  const operations = placed(history);
  expectNames(operations, ["put", "delete", "watch", "poll"]);
  const found = new Anomalies();
  const writes = operations.filter(isWrite);
  const acknowledged = writes.flatMap(acknowledgedChange);
  const polls = operations.filter(({ input }) => input.f === "poll");
  const delivered = polls
    .filter(({ outcome }) => outcome === "ok")
    .flatMap((by) => notificationsOf(by).flatMap((one) => ("revision" in one ? [{ ...one, by }] : [])));
  checkOrigins(delivered, writes, found);
  const changes = mergeChanges([...acknowledged, ...delivered], found);
  checkRealTime(acknowledged, found);
  const pollsByWatch = Map.groupBy(polls, watchOf);
  for (const watch of operations.filter(({ input, outcome }) => input.f === "watch" && outcome === "ok")) {
    const own = pollsByWatch.get(watchOf(watch)) ?? [];
    const flaw = firstFlaw(watch, streamOf(own), changes) ?? (isTimeUp ? stallOf(watch, own) : undefined);
    if (flaw === undefined) continue;
    const named = [watch, flaw.poll, ...(flaw.witness ? [flaw.witness] : [])];
    found.add(
      flaw.name,
      named.map(({ place }) => place),
      () => flaw.sentence,
      flaw.revisions,
    );
  }
  return resultOf("watches", found);
}

/** A write may return null instead of its revision, as the deletion of a missing key does. */
function acknowledgedChange(by: Placed): Change[] {
  const { input, outcome, output } = by;
  if (outcome !== "ok" || (input.f === "delete" && (output ?? null) === null)) return [];
  if (!isRevision(output)) refuse(by, `a ${input.f} to return its revision`, output);
  return [{ revision: output, key: input.key, value: input.f === "put" ? input.value : null, by }];
}

function checkOrigins(delivered: readonly Change[], writes: readonly Placed[], found: Anomalies): void {
  const possible = Map.groupBy(
    writes.filter(({ outcome }) => outcome !== "fail"),
    ({ input }) => JSON.stringify([input.key, input.f === "put" ? input.value : null]),
  );
  for (const event of delivered) {
    const [first] = possible.get(JSON.stringify([event.key, event.value])) ?? [];
    if (first === undefined || first.invoked > event.by.returned)
      found.add("unexpected", [event.by.place], () => `T1 got ${describe(event)}, which nobody had written.`, [
        event.revision,
        event.value,
      ]);
  }
}

/** All known changes in the order of their revisions. Each revision must have one change, and each put one revision. */
function mergeChanges(sightings: readonly Change[], found: Anomalies): readonly Change[] {
  const byRevision = new Map<number, Change>();
  const byValue = new Map<unknown, Change>();
  for (const change of sightings) {
    const first = byRevision.get(change.revision) ?? change;
    byRevision.set(change.revision, first);
    if (first.key !== change.key || first.value !== change.value) {
      const sentence = `Revision ${first.revision} is ${describe(first)} for T1, but ${describe(change)} for T2.`;
      found.add("diverged", [first.by.place, change.by.place], () => sentence, [first.revision]);
    }
    if (change.value === null) continue;
    const same = byValue.get(change.value) ?? change;
    byValue.set(change.value, same);
    if (same.revision !== change.revision) {
      const sentence = `${describe(same)} was written once, but has revision ${same.revision} for T1 and ${change.revision} for T2.`;
      found.add("applied-twice", [same.by.place, change.by.place], () => sentence, [same.revision, change.revision]);
    }
  }
  return [...byRevision.values()].sort((a, b) => a.revision - b.revision);
}

function checkRealTime(acknowledged: readonly Change[], found: Anomalies): void {
  let firstToEnd: Change | undefined;
  // Among the writes with a revision that is at least as high.
  for (const change of acknowledged.toSorted((a, b) => b.revision - a.revision || a.by.invoked - b.by.invoked)) {
    const earlier = firstToEnd;
    if (earlier !== undefined && earlier.by.returned < change.by.invoked) {
      const sentence = `T2 began when T1 had ended, but got revision ${change.revision} after ${earlier.revision}.`;
      found.add("revision-decreased", [earlier.by.place, change.by.place], () => sentence, [earlier.revision, change.revision]);
    }
    if (earlier === undefined || change.by.returned < earlier.by.returned) firstToEnd = change;
  }
}

/** The first revision that a watch must deliver. One without `from` starts where the server is, which is before any later write. */
function startOf(watch: Placed, changes: readonly Change[]): number {
  const { from } = watch.input;
  if (isRevision(from)) return from;
  return changes.find(({ by }) => isWrite(by) && by.invoked > watch.returned)?.revision ?? Number.POSITIVE_INFINITY;
}

type Stream = readonly { readonly item: Notification; readonly poll: Placed }[];

/** What a watch has delivered, until a poll failed or it was ended. */
function streamOf(polls: readonly Placed[]): Stream {
  const failed = polls.findIndex(({ outcome }) => outcome !== "ok");
  const all = polls
    .slice(0, failed < 0 ? undefined : failed)
    .flatMap((poll) => notificationsOf(poll).map((item) => ({ item, poll })));
  const ended = all.findIndex(({ item }) => "compacted" in item);
  return ended < 0 ? all : all.slice(0, ended + 1);
}

/** A notification that its watch must not have got. In the sentence, T1 is the watch, T2 the poll and T3 the witness. */
interface Flaw {
  readonly name: string;
  readonly sentence: string;
  readonly revisions: readonly number[];
  readonly poll: Placed;
  readonly witness?: Placed;
}

/** Only the first one, as the later ones usually follow from that. */
function firstFlaw(watch: Placed, stream: Stream, changes: readonly Change[]): Flaw | undefined {
  const { from } = watch.input;
  const revisions = stream.map(({ item }) => ("revision" in item ? item.revision : undefined));
  let due = startOf(watch, changes);
  let [last, progress] = [-1, -1];
  for (const [i, { item, poll }] of stream.entries()) {
    const flaw = (name: string, what: string, about: number[], witness?: Placed): Flaw => ({
      name,
      revisions: about,
      sentence: `The watch T1 ${what}${witness === undefined || witness === poll ? "" : ", which T3 shows"}.`,
      poll,
      ...(witness && witness !== poll && { witness }),
    });
    if ("compacted" in item) {
      const next = Math.max(isRevision(from) ? from : 0, last + 1);
      if (item.compacted === true || item.compacted > next) return undefined;
      return flaw(
        "needlessly-ended",
        `was ended in T2 for a compaction at ${item.compacted}, but needed nothing before ${next}`,
        [item.compacted, next],
      );
    }
    const missed = changes.find(({ revision }) => revision >= due);
    const what = missed && `revision ${missed.revision}, ${describe(missed)}`;
    if ("progress" in item) {
      if (missed !== undefined && missed.revision <= item.progress)
        return flaw(
          "early-progress",
          `was told in T2 that it had all up to revision ${item.progress}, but lacked ${what}`,
          [item.progress, missed.revision],
          missed.by,
        );
      progress = Math.max(progress, item.progress);
      continue;
    }
    const { revision } = item;
    const got = `got revision ${revision} in T2`;
    if (missed !== undefined && missed.revision < revision) {
      if (revisions.includes(missed.revision, i))
        return flaw("reordered", `${got}, before revision ${missed.revision}`, [revision, missed.revision]);
      return flaw("gap", `${got}, but never ${what}`, [revision, missed.revision], missed.by);
    }
    if (revisions.indexOf(revision) < i) return flaw("duplicated", `${got} for the second time, after ${last}`, [revision, last]);
    if (revision < last) return flaw("reordered", `${got}, after ${last}`, [revision, last]);
    if (isRevision(from) && revision < from)
      return flaw("before-start", `${got}, although it started at ${from}`, [revision, from]);
    if (revision <= progress)
      return flaw("early-progress", `${got}, after it was told that it had all up to ${progress}`, [revision, progress]);
    last = revision;
    due = revision + 1;
  }
  return undefined;
}

/** With fewer polls, a watch may only have been opened late. */
const minPollsOfStall = 20;

/** Whether a watch that had to reach the revision `until` has responded to every poll, and yet never got there. */
function stallOf(watch: Placed, polls: readonly Placed[]): Flaw | undefined {
  const { until } = watch.input;
  if (!isRevision(until) || polls.length < minPollsOfStall) return undefined;
  // The last poll may have been open at the end of the run.
  const ended = polls.slice(0, -1);
  if (ended.some(({ outcome }) => outcome !== "ok")) return undefined;
  if (polls.some(({ outcome, output }) => outcome === "ok" && reaches(readNotifications(output)!, until))) return undefined;
  const sentence = `The watch T1 did not reach the acknowledged revision ${until} in ${ended.length} polls after the faults, up to T2.`;
  return { name: "stalled", sentence, revisions: [until], poll: ended.at(-1)! };
}

/** The highest revision up to which these notifications are complete, or -1. */
export function reachOf(notifications: readonly Notification[]): number {
  return notifications.reduce((max, one) => Math.max(max, Object(one).revision ?? Object(one).progress ?? -1), -1);
}

/** Whether nothing up to this revision is left for the watch to deliver. */
export function reaches(notifications: readonly Notification[], revision: number): boolean {
  return reachOf(notifications) >= revision || notifications.some((one) => "compacted" in one);
}
