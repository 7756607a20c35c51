/** Describes a kill or a power cut of a server: the call that it interrupted, and each path that it lost with the line that wrote it. */

import type { CallStack, PathLoss, StackFrame } from "../../../sim/model/servers.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { type RecordOf, shortSite, withoutImportPath } from "../../words/events.ts";
import { count, ms, visible } from "../../words/text.ts";
import { durationText, pathOf } from "../faults/crash.ts";

type Trace = readonly TraceRecord[];
type Crash = RecordOf<"crash">;

const max = { frames: 6, callers: 3, paths: 3, names: 2 } as const;
const stops = { "power-cut": "loses power", kill: "is killed", terminate: "stops after SIGTERM" } as const;
/** A change of a file this long before a kill is no longer what the program was doing. */
const recentUs = 20_000;

const ownFrames = (stack: CallStack = []): StackFrame[] => stack.filter(({ isLibrary }) => isLibrary !== true);
export const frameText = ({ name, line }: StackFrame): string =>
  `${visible(name)}${line === undefined ? "" : ` (${shortSite(line)})`}`;

/** "os.Rename < snap.Save (snap.go:88) < main.run (main.go:40)" */
function stackText(stack: CallStack, frames: number): string {
  const library = stack
    .slice(
      0,
      Math.max(
        0,
        stack.findIndex(({ isLibrary }) => isLibrary !== true),
      ),
    )
    .slice(-1);
  return [...library.map(({ name }) => visible(name)), ...ownFrames(stack).slice(0, frames).map(frameText)].join(" < ");
}

/** The earlier records of the same node, the latest first. */
function* before(trace: Trace, { n, node }: TraceRecord): Generator<TraceRecord> {
  for (let i = n - 2; i >= 0; i--) if (trace[i]!.node === node) yield trace[i]!;
}

/** The records of the writes to a file that were lost, the first one first. */
function lostWrites(trace: Trace, crash: Crash, { record: file, writes = [] }: PathLoss): TraceRecord[] {
  const wanted = new Set(writes);
  const found: TraceRecord[] = [];
  for (const record of before(trace, crash)) {
    if (wanted.size === 0) break;
    if (record.kind === "append" && record.log === file && wanted.delete(record.index)) found.push(record);
  }
  return found.reverse();
}

/** The last write of a directory that changed this name. */
function lostChange(trace: Trace, crash: Crash, { record: directory, path }: PathLoss): RecordOf<"write"> | undefined {
  const name = nameOf(path);
  const idIn = ({ value }: RecordOf<"write">): unknown => Object(Object(value)[name]).id;
  let found: RecordOf<"write"> | undefined;
  for (const record of before(trace, crash)) {
    if (record.kind !== "write" || record.record !== directory) continue;
    if (found !== undefined && idIn(record) !== idIn(found)) break;
    found = record;
  }
  return found;
}

/** A loss with the records of what was lost, the first one first. */
interface Loss extends PathLoss {
  readonly records: readonly TraceRecord[];
  /** For a rename that is undone: the path that the file had before it. */
  readonly from?: string;
}

const isOfName = ({ what }: PathLoss): boolean => what !== "lost" && what !== "torn";
const nameOf = (path: string): string => path.split("/").findLast(Boolean)!;

function withRecords(trace: Trace, crash: Crash, loss: PathLoss): Loss {
  if (!isOfName(loss)) return { ...loss, records: lostWrites(trace, crash, loss) };
  const change = lostChange(trace, crash, loss);
  if (change === undefined) return { ...loss, records: [] };
  const names: Record<string, unknown> = Object(change.value);
  const { id } = Object(names[nameOf(loss.path)]);
  if (loss.what === "back" || id === undefined) return { ...loss, records: [change] };
  const from = `${pathOf(trace, change, id)}${loss.path.endsWith("/") ? "/" : ""}`;
  // A link leaves the earlier name in place.
  const hasOtherName = nameOf(from) !== nameOf(loss.path) && Object(names[nameOf(from)]).id !== id;
  const isRename = hasOtherName || crash.losses!.some(({ what, path }) => what === "back" && path === from);
  return { ...loss, records: [change], ...(isRename && { from }) };
}

/** From what a program least expects. Most leave the removal of an obsolete file unsynced on purpose. */
const severity = ["renamed", "replaced", "torn", "missing", "lost", "back"];
const severityOf = ({ from, what }: Loss): number => severity.indexOf(from === undefined ? what : "renamed");

/** The most severe first, and then the oldest. A rename is one loss. */
function lossesOf(trace: Trace, crash: Crash): Loss[] {
  const losses = (crash.losses ?? []).map((loss) => withRecords(trace, crash, loss));
  const sinceUs = ({ records }: Loss): number => records[0]?.atUs ?? 0;
  return losses
    .filter(({ what, path }) => what !== "back" || !losses.some(({ from }) => from === path))
    .sort((a, b) => severityOf(a) - severityOf(b) || sinceUs(a) - sinceUs(b));
}

/** Whether it tore a write, or lost something that the program had left unsynced for a while, and not only what it was just writing. */
export function hasGraveLoss(trace: Trace, crash: Crash): boolean {
  return lossesOf(trace, crash).some(
    ({ what, records }) => what === "torn" || (what !== "back" && (records[0]?.atUs ?? 0) < crash.atUs),
  );
}

function renameText({ path, from }: Loss): string {
  const folderOf = (one: string): string => one.replace(/[^/]+\/?$/, "");
  return visible(`${from} to ${folderOf(from!) === folderOf(path) ? nameOf(path) : path}`);
}

function changeText(loss: Loss): { readonly did: string; readonly result: string } {
  const { what, from, bytes = 0 } = loss;
  const path = visible(loss.path);
  if (from !== undefined) return { did: `renamed ${renameText(loss)}`, result: "the rename is undone" };
  if (what === "missing") return { did: `created ${path}`, result: "it is gone" };
  if (what === "back") return { did: `removed ${path}`, result: "it is back" };
  if (what === "replaced") return { did: `replaced ${path}`, result: "the earlier file is back" };
  return { did: bytes === 0 ? `truncated ${path}` : `wrote ${count(bytes, "byte")} to ${path}`, result: what };
}

/** Whether the program was in a sync, or has just made the change and sent no data since. */
function mayBeSyncing(trace: Trace, crash: Crash, { records: [first] }: Loss): boolean {
  if (crash.stack?.some(({ name }) => /sync$/i.test(name)) === true) return true;
  if (first?.atUs !== crash.atUs) return false;
  return !trace.slice(first.n, crash.n).some((one) => one.kind === "send" && one.node === crash.node && one.tcp === "data");
}

/** "wal.go:212 wrote 41 bytes to /data/wal/7.log at 5.000 ms, never synced; lost" */
function lossText(trace: Trace, crash: Crash, loss: Loss, hasCallers: boolean): string {
  const { records } = loss;
  const last = records.at(-1);
  const callers = ownFrames(last?.stack).slice(0, max.callers);
  const who = last?.site === undefined ? visible(callers[0]?.name ?? "it") : shortSite(last.site);
  const where = hasCallers && callers.length > 1 ? ` (in ${callers.map(({ name }) => visible(name)).join(" < ")})` : "";
  const when = records[0] === undefined ? "" : ` ${records.length > 1 ? "since" : "at"} ${ms(records[0].atUs)} ms`;
  const unsynced = `${isOfName(loss) ? "its directory " : ""}${mayBeSyncing(trace, crash, loss) ? "not yet" : "never"} synced`;
  const { did, result } = changeText(loss);
  return `${who} ${did}${when}, ${unsynced}; ${result}${where}`;
}

/** "the rename of /data/a to b is undone; unsynced changes are lost in /data/wal and 2 more" */
function lossList(losses: readonly Loss[], maxNames: number): string {
  const renames = losses.filter(({ from }) => from !== undefined).slice(0, 1);
  const others = losses.filter((loss) => !renames.includes(loss));
  const names = others.slice(0, maxNames).map(({ path }) => visible(path));
  const more = others.length > maxNames ? ` and ${others.length - maxNames} more` : "";
  return [
    ...renames.map((loss) => `the rename of ${renameText(loss)} is undone`),
    ...(others.length === 0 ? [] : [`unsynced changes are lost in ${names.join(", ")}${more}`]),
  ].join("; ");
}

/** "putting /data/7.log in place": what a write of a directory did, as far as its previous write shows. */
function directoryChange(trace: Trace, write: RecordOf<"write">): string {
  const folder = `${pathOf(trace, write, write.record.slice(0, -1))}/`;
  for (const record of before(trace, write)) {
    if (record.kind !== "write" || record.record !== write.record) continue;
    const [was, is]: Record<string, unknown>[] = [Object(record.value), Object(write.value)];
    const added = Object.keys(is!).filter((name) => Object(is![name]).id !== Object(was![name]).id);
    // A power cut in between may have brought back or taken other names.
    if (added.length === 1) return `putting ${folder}${added[0]} in place`;
    break;
  }
  return `changing ${folder}`;
}

/** Where the program was, if that is known. */
function placeLines(trace: Trace, crash: Crash, losses: readonly Loss[]): string[] {
  // A stack may have only frames of libraries, as in an interpreter.
  const place = stackText(crash.stack ?? [], max.frames);
  const lines = place === "" ? [] : [`${crash.cut === undefined ? "during" : "before"} ${place}`];
  if (crash.how !== "kill" && place !== "") return lines;
  // A kill loses no write, so what matters is the one that it follows. That also stands in for a missing stack.
  for (const record of before(trace, crash)) {
    if (record.atUs < crash.atUs - recentUs || record.kind === "crash") break;
    if (record.stack === undefined) continue;
    if (losses[0]?.records.at(-1) === record) break;
    const change =
      record.kind === "append"
        ? `${"bytes" in Object(record.value) ? "writing to" : "resizing"} ${pathOf(trace, crash, record.log)}`
        : undefined;
    const what = change ?? (record.kind === "write" ? directoryChange(trace, record) : "changing a file");
    const callers = stackText(record.stack, max.callers + 1);
    return [`after ${visible(what)}${callers === "" ? "" : ` in ${callers}`}`, ...lines];
  }
  return lines;
}

/** The threads or goroutines that a fault is still delaying at the crash. */
function delayedText(trace: Trace, crash: Crash): string {
  const lines = new Set<string>();
  const threads = new Set<string>();
  for (const record of before(trace, crash)) {
    if (record.kind === "crash") break;
    if (record.kind !== "delay" || record.atUs + record.forUs < crash.atUs) continue;
    const line = withoutImportPath(record.line);
    if (record.thread === undefined) lines.add(line);
    else threads.add(`its thread ${visible(record.thread)} is delayed ${record.call ?? `at ${line}`}`);
  }
  if (threads.size > 0) return ` while ${[...threads].slice(0, max.callers).join(" and ")}`;
  return lines.size === 0 ? "" : ` while a goroutine is delayed at ${[...lines].slice(0, max.callers).join(" and ")}`;
}

/** Without `isFull`, it is one sentence that only names the paths. */
export function describeServerCrash(trace: Trace, crash: Crash, isFull: boolean): { text: string; details: string[] } {
  const { how, why } = crash;
  const losses = lossesOf(trace, crash);
  const stop = how === undefined ? `dies of ${visible(why ?? "an error")}` : stops[how];
  const text = `${stop}${delayedText(trace, crash)}${durationText(trace, crash)}`;
  if (!isFull) return { text: losses.length === 0 ? text : `${text}; ${lossList(losses, max.names)}`, details: [] };
  const others = losses.slice(max.paths);
  const details = [
    ...placeLines(trace, crash, losses),
    ...losses.slice(0, max.paths).map((loss, i) => lossText(trace, crash, loss, i === 0 || losses.length === 2)),
    ...(others.length === 0 ? [] : [`also, ${lossList(others, max.names)}`]),
  ];
  return { text, details };
}
