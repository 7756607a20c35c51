/** One event of a cause: what happened, and what it changed. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { type StoryLine, weightOfRank } from "../failure/story-lines.ts";
import { crashText, eventWords, receiptText, shortSite } from "../words/events.ts";
import { messageDetail } from "../words/messages.ts";
import type { OperationWords } from "../words/operations.ts";
import { formatRoughDuration, visible, wordsOf } from "../words/text.ts";
import { sharedValues } from "./relevance.ts";
import { describeChange, isSignificant, type StateChange } from "./state-changes.ts";

/** A line of the source, and what happened there. */
export interface Mark {
  /** "protocols/raft/replication.ts:133" */
  readonly site: string;
  readonly says: string;
}

export interface CauseStep {
  /** The record of the trace. */
  readonly n: number;
  readonly atUs: number;
  /** That time in words, where milliseconds would be too fine. */
  readonly time?: string;
  readonly who: string;
  readonly text: string;
  /** What it changed in its node: "votedFor n2 -> null". */
  readonly changes: readonly string[];
  /** "protocols/raft/replication.ts:133" */
  readonly site?: string;
  /** For a crash: the effect that it prevented, and the writes that it lost. For a response: where it was sent. */
  readonly marks?: readonly Mark[];
  /** In a race: 0 or 1, the operation that it belongs to. */
  readonly side?: number;
  readonly weight: "violation" | "fault" | "operation" | "fact" | "message";
}

const maxChanges = 2;

export function stepOf(
  record: TraceRecord,
  lines: readonly StoryLine[],
  own: readonly StateChange[],
  trace: readonly TraceRecord[],
  /** Whether to include the step even if it has no known effects. */
  isWanted: boolean,
  /** The values that the violation mentions. The facts that share the most of them are shown. */
  about: ReadonlySet<string>,
  operations: OperationWords,
): CauseStep | undefined {
  const { n, atUs, node } = record;
  const line = lines.find((one) => one.n === n) ?? lines.find(({ parts }) => parts !== undefined) ?? lines[0];
  if (line === undefined && own.length === 0 && !isWanted) return undefined;
  const text = line === undefined ? describeHandler(record, operations) : textOf(record, line, lines, trace, about);
  // A timer that fired without visible effects explains nothing.
  if (text === undefined || (record.kind === "timer" && line === undefined && own.length === 0)) return undefined;
  const said = wordsOf(text);
  const news = own.filter(
    ({ after, lost }) => lost || line === undefined || typeof after === "object" || !said.has(String(after)),
  );
  const site = trace.find(({ cause, site: where }) => cause === n && where !== undefined)?.site ?? record.site;
  const marks = record.kind === "crash" ? crashMarks(record, trace) : responseMark(record, trace);
  return {
    n,
    atUs,
    who: line?.who ?? node,
    text,
    changes: news.slice(0, maxChanges).map(describeChange),
    ...(site === undefined ? {} : { site }),
    ...(marks.length === 0 ? {} : { marks }),
    weight: weightOfRank(line?.rank),
  };
}

/** Describes an event. If its handler stated several facts, shows the two most relevant, and their trigger once. */
function textOf(
  record: TraceRecord,
  line: StoryLine,
  lines: readonly StoryLine[],
  trace: readonly TraceRecord[],
  about: ReadonlySet<string>,
): string {
  if (record.kind === "crash") return withLostWrites(record, trace);
  const { parts, op } = line;
  if (parts !== undefined) {
    const facts = lines.filter(({ fact }) => fact !== undefined);
    const shared = ({ fact }: StoryLine): number => sharedValues(fact!, about).length;
    const best = facts.toSorted((a, b) => shared(b) - shared(a)).slice(0, 2);
    const listed = facts.filter((one) => best.includes(one)).map((one) => one.parts!.what);
    return `${[...new Set(listed)].join("; ")}${parts.why}`;
  }
  const asked = op?.ends === true ? trace.find((one) => one.kind === "invoke" && one.op === op.id) : undefined;
  return asked === undefined ? line.text : `${line.text}, after ${formatRoughDuration(line.atUs - asked.atUs)}`;
}

/** A message with longer details is shown by name only. */
const longestDetail = 40;

function describeHandler(record: TraceRecord, operations: OperationWords): string | undefined {
  if (record.kind === "timer") return eventWords(record, operations).text;
  if (record.kind !== "deliver") return undefined;
  const detail = messageDetail(record);
  return receiptText(record, detail.length > longestDetail ? "" : detail);
}

type Crash = Extract<TraceRecord, { kind: "crash" }>;
type WriteRecord = Extract<TraceRecord, { kind: "write" | "append" | "truncate" }>;

/** What the node had written since its last sync. */
function unsyncedWrites(trace: readonly TraceRecord[], { n, node }: Crash): WriteRecord[] {
  const found: WriteRecord[] = [];
  for (let i = n - 2; i >= 0; i--) {
    const record = trace[i]!;
    if (record.node !== node) continue;
    if (record.kind === "sync" || record.kind === "start" || record.kind === "restart") break;
    if (record.kind === "write" || record.kind === "append" || record.kind === "truncate") found.unshift(record);
  }
  return found;
}

function nameOf(record: WriteRecord): string {
  return visible(record.kind === "write" ? record.record : record.log);
}

/** The names of the written records. Omits a folder of an app if a file in it is listed, which implies the folder. */
function namesOf(written: readonly WriteRecord[]): readonly string[] {
  const names = [...new Set(written.map(nameOf))];
  return names.filter((name) => !/^\/.*\/$/.test(name) || !names.some((other) => other !== name && other.startsWith(name)));
}

/** "crashes; 1 of 2 unsynced writes lost: jobs (queue.ts:45)": which writes they were, where a crash lost some. */
function withLostWrites(crash: Crash, trace: readonly TraceRecord[]): string {
  const written = crash.lost + crash.torn === 0 ? [] : unsyncedWrites(trace, crash);
  const placed = namesOf(written)
    .slice(0, 3)
    .map((name) => {
      const site = written.find((record) => nameOf(record) === name)?.site;
      return site === undefined ? name : `${name} (${shortSite(site)})`;
    });
  return `${crashText(crash, { unsynced: written.length })}${placed.length === 0 ? "" : `: ${placed.join(", ")}`}`;
}

function crashMarks(crash: Crash, trace: readonly TraceRecord[]): Mark[] {
  const { node, cut, site, lost, torn } = crash;
  const prevented = cut === undefined || site === undefined ? [] : [{ site, says: `${node} crashes before this takes effect` }];
  const written = lost + torn === 0 ? [] : unsyncedWrites(trace, crash);
  const listed = namesOf(written);
  return [
    ...prevented,
    ...written.flatMap((record) =>
      record.site === undefined || !listed.includes(nameOf(record))
        ? []
        : [{ site: record.site, says: `${node} writes ${nameOf(record)}, which is lost in the crash` }],
    ),
  ];
}

/** The source line that sent the response which a client receives. */
function responseMark(record: TraceRecord, trace: readonly TraceRecord[]): Mark[] {
  if (record.kind !== "deliver" || record.channel !== "answer") return [];
  const site = trace[record.cause - 1]?.site;
  return site === undefined ? [] : [{ site, says: `${record.from} responds to ${record.node}` }];
}

/** Merges a crash with its restart and the state it lost, or a pause with its end, into one step. */
export function mergeWithEnd(
  step: CauseStep,
  trace: readonly TraceRecord[],
  changes: ReadonlyMap<number, readonly StateChange[]>,
): CauseStep {
  const record = trace[step.n - 1];
  const end = record?.kind === "crash" ? "restart" : record?.kind === "pause" ? "resume" : undefined;
  if (end === undefined) return step;
  const over = trace.slice(step.n).find(({ kind, node }) => kind === end && node === step.who);
  // A run that is stopped by its violation may end before a planned restart.
  const isCutShort = record?.kind === "crash" && record.how !== undefined && !trace.some(({ kind }) => kind === "heal");
  if (over === undefined) return isCutShort ? step : { ...step, text: `${step.text}, permanently` };
  const lasted = formatRoughDuration(over.atUs - step.atUs);
  if (end === "resume") return { ...step, text: `${step.text} for ${lasted}` };
  // The machine of an app shows only its connections, whose loss goes without saying.
  const isMachine = record?.kind === "crash" && record.how !== undefined;
  const lost = (isMachine ? [] : (changes.get(over.n) ?? [])).toSorted(
    (a, b) => Number(isSignificant(b)) - Number(isSignificant(a)),
  );
  return { ...step, text: `${step.text}, restarts after ${lasted}`, changes: lost.slice(0, maxChanges).map(describeChange) };
}
