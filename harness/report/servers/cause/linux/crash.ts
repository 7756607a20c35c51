/** Describes a kill or a power cut of a server: the call that it interrupted, and each path that it lost with the line that wrote it. */

import type { TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { durationText } from "../../../cause/faults/crash.ts";
import { type RecordOf, withoutImportPath } from "../../../words/events.ts";
import { ms, visible } from "../../../words/text.ts";
import { containerStopOf } from "./container-stops.ts";
import { serverLines } from "./log-lines.ts";
import { changedPaths, type Loss, lossesNamedIn, lossesOf, lossList, lossText } from "./losses.ts";
import { stackText } from "./stacks.ts";

type Trace = readonly TraceRecord[];
type Crash = RecordOf<"crash">;

const max = { frames: 6, callers: 3, paths: 3 } as const;
const stops = { "power-cut": "loses power", kill: "is killed", terminate: "ends after its stop signal" } as const;
/** A change of a file this long before a kill is no longer what the program was doing. */
const recentUs = 20_000;

/** The earlier records of the same node, the latest first. */
function* before(trace: Trace, { n, node }: TraceRecord): Generator<TraceRecord> {
  for (let i = n - 2; i >= 0; i--) if (trace[i]!.node === node) yield trace[i]!;
}

const callWords = {
  create: "creating",
  link: "linking",
  rename: "renaming",
  remove: "removing",
  chmod: "changing the attributes of",
};

/** "renaming /data/db.tmp to db (last written at 5.000 ms)". Undefined for a record that is no change of a file by the program. */
function changeText(trace: Trace, record: TraceRecord): string | undefined {
  if (record.kind === "append") {
    const path = visible(record.path ?? record.log);
    const value: { bytes?: string; size?: number; length?: number } = Object(record.value);
    if (value.bytes !== undefined) return `writing to ${path}`;
    if (value.size !== undefined) return `resizing ${path}`;
    return value.length === 0 ? undefined : `calling fallocate on ${path}`;
  }
  if (record.kind !== "write" || record.change === undefined) return undefined;
  const { call, from } = record.change;
  const text = `${callWords[call]} ${changedPaths(record.change)}`;
  if (from === undefined) return text;
  // The file has nothing that the program has received since.
  for (const earlier of before(trace, record)) {
    if (earlier.kind === "crash" || (earlier.kind === "write" && earlier.change?.path === from)) break;
    if (earlier.kind === "append" && (earlier.path ?? earlier.log) === from && "bytes" in Object(earlier.value))
      return `${text} (last written at ${ms(earlier.atUs)} ms)`;
  }
  return text;
}

/** A crash soon after a rename may fall between the files of one update. */
function earlierRename(trace: Trace, last: TraceRecord, losses: readonly Loss[]): string[] {
  for (const record of before(trace, last)) {
    if (record.atUs < last.atUs - recentUs || record.kind === "crash") break;
    if (record.kind !== "write" || record.change?.call !== "rename") continue;
    // A rename between directories has two records.
    if (last.kind === "write" && last.change?.from === record.change.from) continue;
    if (losses.slice(0, max.paths).some(({ records }) => records.includes(record))) break;
    return [`it had renamed ${changedPaths(record.change)} at ${ms(record.atUs)} ms`];
  }
  return [];
}

/** Whether the program has finished its shutdown, so that the stop has interrupted nothing. */
function isCleanStop(trace: Trace, crash: Crash): boolean {
  const [last] = before(trace, crash);
  return crash.how === "terminate" && last?.kind === "fact" && last.exit?.code === 0;
}

/** Where the program was, if that is known. */
function placeLines(trace: Trace, crash: Crash, losses: readonly Loss[]): string[] {
  const place = stackText(crash.stack, max.frames);
  const lines = place === "" ? [] : [`${crash.cut === undefined ? "during" : "before"} ${place}`];
  if (crash.how !== "kill" && place !== "") return lines;
  // A kill loses no write, so what matters is the one that it follows. That also stands in for a missing stack.
  for (const record of before(trace, crash)) {
    if (record.atUs < crash.atUs - recentUs || record.kind === "crash" || losses[0]?.records.at(-1) === record) break;
    const change = record.stack && changeText(trace, record);
    if (change === undefined) continue;
    const callers = stackText(record.stack);
    const when = record.atUs === crash.atUs ? "" : `, at ${ms(record.atUs)} ms`;
    return [`after ${change}${callers === "" ? "" : ` in ${callers}`}${when}`, ...earlierRename(trace, record, losses), ...lines];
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

/** If there are too many to describe, those come first that the server names in an error before its next crash. */
function orderedLosses(run: TracedRun, crash: Crash): Loss[] {
  const losses = lossesOf(run.trace, crash);
  if (losses.length <= max.paths) return losses;
  const nextCrash = run.trace.find(({ n, kind, node }) => n > crash.n && kind === "crash" && node === crash.node);
  const errors: string[] = [];
  for (const { level, record } of serverLines(run)) {
    if (nextCrash !== undefined && record.n > nextCrash.n) break;
    if (level === "error" && record.node === crash.node && record.n > crash.n) errors.push(record.message);
  }
  return [...new Set([...lossesNamedIn(errors.join("\n"), losses), ...losses])];
}

/** Whether it is a power cut that spares the disk. The table's row "loses its host" is played with one. */
export function isHostLoss(trace: Trace, crash: TraceRecord): boolean {
  if (crash.kind !== "crash" || crash.how !== "power-cut") return false;
  return trace.some((record) => record.kind === "fault" && record.id === crash.by && record.item?.["unsynced"] === "kept");
}

/** Without `isFull`, it is one sentence that leaves out the code. */
export function describeServerCrash(run: TracedRun, crash: Crash, isFull: boolean): { text: string; details: string[] } {
  const { trace } = run;
  const { how, why } = crash;
  const losses = orderedLosses(run, crash);
  const ofContainer = containerStopOf(trace, crash);
  const usual = how === undefined ? `dies of ${visible(why ?? "an error")}` : stops[how];
  const stop = isHostLoss(trace, crash) ? "loses its host" : (ofContainer?.text ?? usual);
  const text = `${stop}${delayedText(trace, crash)}${ofContainer?.duration ?? durationText(trace, crash)}`;
  if (!isFull) return { text: losses.length === 0 ? text : `${text}; ${lossList(losses)}`, details: [] };
  const others = losses.slice(max.paths);
  const details = [
    ...(isCleanStop(trace, crash) ? [] : placeLines(trace, crash, losses)),
    ...losses.slice(0, max.paths).map((loss, i) => lossText(trace, crash, loss, i === 0 || losses.length === 2)),
    ...(others.length === 0 ? [] : [`also, ${lossList(others)}`]),
  ];
  return { text, details };
}
