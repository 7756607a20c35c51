/** Describes what a power cut has lost. The disk names the lost records, so no loss is inferred from the names of files. */

import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { NameChange, PathLoss } from "../../../../sim/servers/activity.ts";
import { type RecordOf, shortSite } from "../../../words/events.ts";
import { count, ms, visible, wordsOf } from "../../../words/text.ts";
import { ownFrames } from "./stacks.ts";

type Trace = readonly TraceRecord[];
type Crash = RecordOf<"crash">;

const max = { callers: 3, names: 2 } as const;

export interface Loss extends Omit<PathLoss, "records"> {
  /** What was lost, the first one first. */
  readonly records: readonly TraceRecord[];
  /** For a name: the last call that changed it. */
  readonly change: NameChange | undefined;
}

const isOfName = ({ what }: Loss): boolean => what !== "lost" && what !== "torn";
const isRename = ({ change }: Loss): boolean => change?.call === "rename";

/** From what a program least expects. Most leave the removal of an obsolete file unsynced on purpose. */
const severity = ["renamed", "replaced", "torn", "missing", "lost", "back"];
const severityOf = (loss: Loss): number => severity.indexOf(isRename(loss) ? "renamed" : loss.what);

/** The most severe first, and then the oldest. A rename is one loss. */
export function lossesOf(trace: Trace, crash: Crash): Loss[] {
  const losses = (crash.losses ?? []).map((loss): Loss => {
    const records = (loss.records ?? []).map((n) => trace[n - 1]!);
    return { ...loss, records, change: records[0]?.kind === "write" ? records[0].change : undefined };
  });
  const renames = new Set(losses.filter((loss) => isRename(loss) && loss.what !== "back").map(({ records }) => records[0]));
  const sinceUs = ({ records }: Loss): number => records[0]?.atUs ?? 0;
  return losses
    .filter(({ what, records }) => what !== "back" || !renames.has(records[0]))
    .sort((a, b) => severityOf(a) - severityOf(b) || sinceUs(a) - sinceUs(b));
}

/** The losses whose file name is a word of this output. */
export function lossesNamedIn<T extends { readonly path: string }>(output: string, losses: readonly T[]): T[] {
  const words = wordsOf(output.replaceAll("/", " "));
  return losses.filter(({ path }) => words.has(path.slice(path.lastIndexOf("/") + 1)));
}

/** Whether it tore a write, or lost something that the program had left unsynced for a while, and not only what it was just writing. */
export function hasGraveLoss(trace: Trace, crash: Crash): boolean {
  return lossesOf(trace, crash).some(
    ({ what, records }) => what === "torn" || (what !== "back" && (records[0]?.atUs ?? 0) < crash.atUs),
  );
}

/** "/data/db", or for a rename "/data/db.tmp to db". */
export function changedPaths({ path, from }: NameChange): string {
  if (from === undefined) return visible(path);
  const folderOf = (one: string): string => one.slice(0, one.lastIndexOf("/") + 1);
  return visible(`${from} to ${folderOf(from) === folderOf(path) ? path.slice(folderOf(path).length) : path}`);
}

function actionText(loss: Loss): string {
  const { what, change, records, bytes = 0 } = loss;
  const path = visible(loss.path);
  if (isRename(loss)) return `renamed ${changedPaths(change!)}`;
  if (what === "back") return `removed ${path}`;
  if (isOfName(loss)) return `${change?.call === "link" ? "linked" : "created"} ${path}`;
  const resizes = records.filter((record) => record.kind === "append" && "size" in Object(record.value));
  if (bytes > 0) return `${resizes.length > 0 ? "resized and " : ""}wrote ${count(bytes, "byte")} to ${path}`;
  return `${resizes.length > 0 ? "resized" : "called fallocate on"} ${path}`;
}

function resultText(crash: Crash, loss: Loss): string {
  const { what, records, bytes = 0, keptBytes = 0 } = loss;
  if (what === "lost") return "lost";
  if (what === "torn") return `torn: ${keptBytes === 0 ? "the file grew without them" : `${bytes - keptBytes} of them are lost`}`;
  if (!isRename(loss)) return { missing: "it is gone", back: "it is back", replaced: "an earlier file is back" }[what];
  const isSourceBack = crash.losses!.some((other) => other.what === "back" && other.records?.[0] === records[0]!.n);
  if (isSourceBack) return "the rename is undone";
  return `the rename is undone, and ${visible(loss.path)} is ${what === "missing" ? "gone" : "an earlier file"}`;
}

/** Why it was not durable. A sync may lie, cover only a range, or have begun before the write. */
function syncText(trace: Trace, crash: Crash, loss: Loss): string {
  const [first] = loss.records;
  const since = trace.slice(first?.n ?? crash.n, crash.n).filter(({ node }) => node === crash.node);
  const sync = since.filter((record) => record.kind === "sync").findLast(({ of }) => of === loss.record);
  if (sync?.isPretended === true) return `the sync at ${ms(sync.atUs)} ms only pretended to store it`;
  if (sync !== undefined) return `not covered by the sync that ended at ${ms(sync.atUs)} ms`;
  const failed = since.findLast((record) => record.kind === "disk" && record.failedSyncOf === loss.record);
  if (failed !== undefined) return `the sync at ${ms(failed.atUs)} ms failed`;
  return `${isOfName(loss) ? "its directory " : ""}not synced`;
}

function authorOf({ site, stack }: TraceRecord): string {
  return site === undefined ? visible(ownFrames(stack)[0]?.name ?? "it") : shortSite(site);
}

/** "wal.go:212 wrote 41 bytes to /data/wal/7.log at 5.000 ms, not synced; lost" */
export function lossText(trace: Trace, crash: Crash, loss: Loss, hasCallers: boolean): string {
  const { records } = loss;
  const [first, last] = [records[0], records.at(-1)];
  const authors = [...new Set(records.map(authorOf))];
  const who = authors.length === 0 || authors.length > max.names || authors.includes("it") ? "it" : authors.join(" and ");
  const callers = ownFrames(last?.stack)
    .slice(0, max.callers)
    .map(({ name }) => visible(name));
  const where = hasCallers && callers.length > 1 ? ` (${first === last ? "" : "last "}in ${callers.join(" < ")})` : "";
  const kept = loss.keptWrites === undefined ? "" : `; ${count(loss.keptWrites, "other unsynced write")} to it survived`;
  const when = first === undefined ? "" : ` ${first.atUs === last!.atUs ? "at" : "since"} ${ms(first.atUs)} ms`;
  return `${who} ${actionText(loss)}${when}, ${syncText(trace, crash, loss)}; ${resultText(crash, loss)}${where}${kept}`;
}

function shortText(loss: Loss): string {
  const { what, change, bytes = 0, keptBytes = 0 } = loss;
  const path = visible(loss.path);
  if (isRename(loss)) return `the rename of ${changedPaths(change!)} is undone`;
  if (what === "missing") return `${path} is gone`;
  if (what === "back") return `${path} is back`;
  if (what === "replaced") return `${path} is an earlier file`;
  return `${path} loses ${bytes === 0 ? "a change of its size or blocks" : count(bytes - keptBytes, "byte")}`;
}

/** "the rename of /data/a to b is undone; /data/wal loses 41 bytes; changes of 2 more paths are lost" */
export function lossList(losses: readonly Loss[]): string {
  const texts = losses.slice(0, max.names).map(shortText);
  if (losses.length > max.names) texts.push(`changes of ${count(losses.length - max.names, "more path")} are lost`);
  return texts.join("; ");
}
