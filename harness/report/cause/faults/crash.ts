/** Describes a crash with the writes that it lost, and a crash or a pause together with its end. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { callerOfSharedWrite, crashText, placeText, type RecordOf } from "../../words/events.ts";
import { formatRoughDuration, visible } from "../../words/text.ts";
import type { Mark } from "../step.ts";

type Trace = readonly TraceRecord[];
type Crash = RecordOf<"crash">;
type Write = RecordOf<"write" | "append" | "truncate">;

const maxNames = 3;

const nameOf = (write: Write): string => (write.kind === "write" ? write.record : write.log);
const isDirectory = (name: string): boolean => /^\/.*\/$/.test(name);

/** What the node had written and not synced. A process that is killed leaves such writes to its machine. */
function unsyncedWrites(trace: Trace, { n, node, lost, torn }: Crash): Write[] {
  if (lost + torn === 0) return [];
  const found: Write[] = [];
  const synced = new Set<string>();
  // A flush leaves out what was written while it took its time.
  let left = Number.POSITIVE_INFINITY;
  for (let i = n - 2; i >= 0; i--) {
    const record = trace[i]!;
    if (record.node !== node) continue;
    if (record.kind === "crash" && record.how !== "kill" && record.how !== "terminate") break;
    if (record.kind === "sync" && record.of === undefined) left = Math.min(left, record.later ?? 0);
    else if (record.kind === "sync") synced.add(record.of!);
    if (left === 0) break;
    const isWrite = record.kind === "write" || record.kind === "append" || record.kind === "truncate";
    if (!isWrite || synced.has(nameOf(record))) continue;
    found.push(record);
    left--;
  }
  return found.reverse();
}

/** The last write to each record, log or file that the crash damaged. There is none if a sync only pretended to make it durable. */
export function damagedWrites(trace: Trace, crash: Crash): { readonly name: string; readonly write: Write | undefined }[] {
  const written = unsyncedWrites(trace, crash);
  const all = (crash.damaged ?? []).map((id) => {
    const [created, now] = [createdAs(id), pathOf(trace, crash, id)];
    const oldName = created.slice(created.lastIndexOf("/") + 1);
    const name = now === created || now.endsWith(`/${oldName}`) ? now : `${now}, written as ${oldName}`;
    return { name: visible(name), write: written.findLast((write) => nameOf(write) === id) };
  });
  // A file implies its directory.
  return all.filter(({ name }) => !isDirectory(name) || !all.some((other) => other.name !== name && other.name.startsWith(name)));
}

/** The disk knows a file by the path under which it was created, with a number if that path was used before. */
export function createdAs(id: string): string {
  return id.startsWith("/") ? id.replace(/ \(\d+\)(?=\/|$)/g, "") : id;
}

/** The path of a file just before a record of its node, such as a crash. It, or a directory above it, may have been renamed since it was created. */
function pathOf(trace: Trace, crash: TraceRecord, id: string): string {
  const { n, node } = crash;
  if (!id.startsWith("/")) return id;
  for (let i = n - 2; i >= 0; i--) {
    const record = trace[i]!;
    if (record.kind !== "write" || record.node !== node || !record.record.endsWith("/")) continue;
    const [name] = Object.entries(Object(record.value)).find(([, entry]) => Object(entry).id === id) ?? [];
    if (name !== undefined) return `${pathOf(trace, crash, record.record.slice(0, -1))}/${name}`;
  }
  return createdAs(id);
}

/** "crashes; 1 of 2 unsynced writes lost: jobs (queue.ts:45)", with the lines of source that it concerns. */
export function describeCrash(trace: Trace, crash: Crash): { readonly text: string; readonly marks: readonly Mark[] } {
  const { node, cut, site } = crash;
  const damaged = damagedWrites(trace, crash);
  const names = damaged.map(({ name, write }) => {
    const what = isDirectory(name) ? `a change of the directory ${name}, such as a rename` : name;
    return write?.site === undefined ? what : `${what} (${placeText(write.site, callerOfSharedWrite(trace, write))})`;
  });
  const listed = names.length > maxNames ? [...names.slice(0, maxNames), `${names.length - maxNames} more`] : names;
  return {
    text: `${crashText(crash, { unsynced: unsyncedWrites(trace, crash).length })}${listed.length === 0 ? "" : `: ${listed.join(", ")}`}`,
    marks: [
      ...(cut === undefined || site === undefined ? [] : [{ site, says: `${node} crashes before this takes effect` }]),
      ...damaged.flatMap(({ name, write }) =>
        write?.site === undefined ? [] : [{ site: write.site, says: `${node} writes ${name}, which is lost in the crash` }],
      ),
    ],
  };
}

/** The restart after a crash, or the end of a pause. A crash also ends a pause, unless it only kills the process. */
export function endOfStop(trace: Trace, { kind, node, n }: TraceRecord): TraceRecord | undefined {
  if (kind !== "crash" && kind !== "pause") return undefined;
  for (let i = n; i < trace.length; i++) {
    const record = trace[i]!;
    if (record.node !== node) continue;
    if (record.kind === (kind === "crash" ? "restart" : "resume")) return record;
    if (kind === "pause" && record.kind === "crash" && record.how !== "kill") return record;
  }
  return undefined;
}

/** ", restarts after 3 ms", " for 1 s": how long a node stayed down or paused. Empty for any other record. */
export function durationText(trace: Trace, record: TraceRecord): string {
  if (record.kind !== "crash" && record.kind !== "pause") return "";
  const end = endOfStop(trace, record);
  // A run that is stopped by its violation may end before a planned restart.
  if (end === undefined) return trace.some(({ kind }) => kind === "heal") ? ", permanently" : "";
  return `${record.kind === "crash" ? ", restarts after" : " for"} ${formatRoughDuration(end.atUs - record.atUs)}`;
}

/**
 * A fault that stops nodes for some time is over when the last of them has restarted. The run records its end only at the heal, where it
 * undoes what is left. This moves that record to the restart, so the numbers of the result's records are no longer their places.
 */
export function withEndsAtRestarts(trace: Trace): Trace {
  const crashes = Map.groupBy(
    trace.filter((record) => record.kind === "crash").filter(({ why }) => why === undefined),
    ({ by }) => by,
  );
  const moved = new Map<TraceRecord, TraceRecord>();
  for (const end of trace) {
    if (end.kind !== "fault" || end.phase !== "end" || end.what !== "") continue;
    const restarts = crashes.get(end.id)?.map((crash) => endOfStop(trace, crash) ?? end) ?? [end];
    const last = restarts.reduce((latest, one) => (one.n > latest.n ? one : latest));
    if (last.atUs < end.atUs) moved.set(end, last);
  }
  const after = Map.groupBy(moved.keys(), (end) => moved.get(end));
  return trace.flatMap((record) =>
    moved.has(record) ? [] : [record, ...(after.get(record) ?? []).map((end) => ({ ...end, atUs: record.atUs }))],
  );
}
