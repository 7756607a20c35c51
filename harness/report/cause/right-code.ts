/** Finds where a mutant's run first differs from the correct code's run, and what each does there. */

import { places } from "../../run/failure/diff.ts";
import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { eventWords, occasionText } from "../words/events.ts";
import { messageName } from "../words/messages.ts";
import { cut, formatData, json, ms, visible } from "../words/text.ts";
import { shortenPair } from "./state-changes.ts";

export interface Departure {
  /** The record of the wrong run whose handler does something else. */
  readonly n: number;
  readonly atUs: number;
  readonly node: string;
  /** What both were doing: "on RequestVote from n1". */
  readonly occasion: string;
  /** What only one of them does there, in words. */
  readonly right: readonly string[];
  readonly wrong: readonly string[];
  /** The lines of the source that do so. */
  readonly sites: { readonly right?: string; readonly wrong?: string };
  /** Whether the correct code ends without a violation. */
  readonly mends: boolean;
}

const max = 3;
const longest = 90;

type Trace = readonly TraceRecord[];
type Timer = Extract<TraceRecord, { kind: "timer" }>;

/** Records that do not affect the run. A difference in them alone is not a cause. */
const statements: ReadonlySet<TraceRecord["kind"]> = new Set(["fact", "goal", "log"]);
/** What a handler does. Everything else happens to a node. */
const deeds: ReadonlySet<TraceRecord["kind"]> = new Set([...statements, "send", "write", "append", "truncate", "sync"]);

/** Undefined when both runs are the same. */
export function findDeparture(right: TracedRun, wrong: TracedRun): Departure | undefined {
  const traces = { right: right.trace, wrong: wrong.trace };
  const found = findDivergence(traces, statements) ?? findDivergence(traces, new Set());
  return found === undefined ? undefined : { ...found, mends: right.violation === undefined };
}

interface Traces {
  readonly right: Trace;
  readonly wrong: Trace;
}

/** Finds where the traces diverge, ignoring records of the kinds in `besides`. */
function findDivergence(traces: Traces, besides: ReadonlySet<TraceRecord["kind"]>): Omit<Departure, "mends"> | undefined {
  const comparableRecords = (trace: Trace): Trace => trace.filter(({ kind }) => !besides.has(kind));
  const [one, other] = [comparableRecords(traces.right), comparableRecords(traces.wrong)];
  let same = 0;
  while (same < one.length && same < other.length && isSame(one[same]!, other[same]!)) same++;
  const pair = { right: one[same], wrong: other[same] };
  if (pair.right === undefined && pair.wrong === undefined) return undefined;
  const done = [pair.right, pair.wrong].filter((record) => record !== undefined && deeds.has(record.kind) && record.cause > 0);
  // The sync of a flush belongs to an earlier handler, and may be only the next record of its run.
  const deed = done[0]?.kind === "sync" && done[1] !== undefined && done[1].atUs < done[0].atUs ? done[1] : done[0];
  if (deed === undefined) return compareTimers(traces, pair) ?? compareEvents(pair);
  // The handler is in both traces, at the same place.
  const place = (deed === pair.right ? one : other).findIndex(({ n }) => n === deed.cause);
  return compareEffects(traces, { right: one[place]?.n ?? deed.cause, wrong: other[place]?.n ?? deed.cause }, pair);
}

/** Compares two records, ignoring source lines and record numbers, which shift with the ignored records. */
function isSame(a: TraceRecord, b: TraceRecord): boolean {
  const text = ({ n: _n, cause: _cause, site: _site, task: _task, ...rest }: TraceRecord): string => json(rest);
  return a.atUs === b.atUs && a.kind === b.kind && text(a) === text(b);
}

interface Pair {
  readonly right: TraceRecord | undefined;
  readonly wrong: TraceRecord | undefined;
}

/** Describes a handler that has different effects in the two runs. */
function compareEffects(
  traces: Traces,
  handlers: { readonly right: number; readonly wrong: number },
  pair: Pair,
): Omit<Departure, "mends"> {
  const of = (side: keyof Traces): Trace => traces[side].filter(({ cause, kind }) => cause === handlers[side] && deeds.has(kind));
  const only = (these: Trace, those: Trace): TraceRecord[] => {
    const known = new Set(those.map(describeEffect));
    return these.filter((record) => !known.has(describeEffect(record)));
  };
  const all = { right: only(of("right"), of("wrong")), wrong: only(of("wrong"), of("right")) };
  const isEmpty = all.right.length + all.wrong.length === 0;
  const right = isEmpty ? listOf(pair.right) : all.right;
  const wrong = isEmpty ? listOf(pair.wrong) : all.wrong;
  const handler = traces.wrong[handlers.wrong - 1];
  const twins = describeFieldDifferences(right[0], wrong[0]);
  const waitsAt = right.length === 0 ? traces.right[handlers.right - 1]?.task?.waitsAt : undefined;
  const departure = {
    n: pair.wrong?.n ?? handlers.wrong,
    atUs: (pair.right ?? pair.wrong)!.atUs,
    node: handler?.node ?? "",
    occasion: occasionOf(handler),
    right: twins === undefined ? summarizeEffects(right) : [twins.right],
    wrong: twins === undefined ? summarizeEffects(wrong) : [twins.wrong],
    sites: { ...siteOf("right", right[0]), ...siteOf("wrong", wrong[0]) },
  };
  if (waitsAt === undefined) return departure;
  return { ...departure, atUs: handler?.atUs ?? departure.atUs, right: ["waits"], sites: { ...departure.sites, right: waitsAt } };
}

function listOf(record: TraceRecord | undefined): TraceRecord[] {
  return record === undefined ? [] : [record];
}

/** Describes a timer that fires in one run, and later or never in the other. */
function compareTimers(traces: Traces, pair: Pair): Omit<Departure, "mends"> | undefined {
  const otherSide = { right: "wrong", wrong: "right" } as const;
  // The later record of the pair is only the next event of its run, and may occur in both.
  const atUs = Math.min(...[pair.right, pair.wrong].flatMap((record) => record?.atUs ?? []));
  const nextFiring = (side: keyof Traces, { node, name }: Timer): Timer | undefined =>
    traces[side].find(
      (record): record is Timer => record.kind === "timer" && record.node === node && record.name === name && record.atUs >= atUs,
    );
  const early = (["wrong", "right"] as const).find((side) => {
    const record = pair[side];
    return record?.kind === "timer" && record.atUs === atUs && nextFiring(otherSide[side], record)?.atUs !== atUs;
  });
  if (early === undefined) return undefined;
  const timer = pair[early] as Timer;
  const late = otherSide[early];
  const counterpart = nextFiring(late, timer);
  const setter = traces[early][timer.cause - 1];
  const otherSetter = counterpart && traces[late][counterpart.cause - 1];
  const name = visible(timer.name);
  if (counterpart === undefined || setter === undefined || otherSetter === undefined || !isSame(setter, otherSetter)) {
    // A trace does not show where a timer is cancelled or replaced, so only the firing is known to differ.
    const acts = [`acts on its ${name} timer`];
    return {
      n: pair.wrong?.n ?? 0,
      atUs,
      node: timer.node,
      occasion: "",
      right: early === "right" ? acts : [`has no ${name} timer due`],
      wrong: early === "wrong" ? acts : [],
      sites: siteOf(early, timer),
    };
  }
  const due = (record: Timer): string[] => [`sets its ${name} timer for ${ms(record.atUs)} ms`];
  const timers = early === "wrong" ? { right: counterpart, wrong: timer } : { right: timer, wrong: counterpart };
  return {
    n: timers.wrong.n,
    atUs: setter.atUs,
    node: timer.node,
    occasion: occasionOf(setter),
    right: due(timers.right),
    wrong: due(timers.wrong),
    sites: { ...siteOf("right", timers.right), ...siteOf("wrong", timers.wrong) },
  };
}

/** Something else happens: a message arrives at another time, a node dies. */
function compareEvents({ right, wrong }: Pair): Omit<Departure, "mends"> {
  const first = (wrong ?? right)!;
  const isOver = wrong?.kind === "violation";
  return {
    n: wrong?.n ?? 0,
    atUs: first.atUs,
    node: "",
    occasion: "",
    right: isOver ? ["continues"] : listOf(right).map(describeEvent),
    wrong: isOver ? ["ends with the violation"] : listOf(wrong).map(describeEvent),
    sites: { ...siteOf("right", right), ...siteOf("wrong", wrong) },
  };
}

function describeEvent(record: TraceRecord): string {
  const where = record.node === "" ? "" : ` at ${record.node}`;
  return record.kind === "deliver"
    ? `has ${messageName(record)} from ${record.from} arrive${where}`
    : `has a ${record.kind}${where}`;
}

function siteOf(side: "right" | "wrong", record: TraceRecord | undefined): { right?: string; wrong?: string } {
  return record?.site === undefined ? {} : { [side]: record.site };
}

function summarizeEffects(records: Trace): string[] {
  const significant = records.filter(({ kind }) => kind !== "log");
  const texts = [
    ...new Set((significant.length > 0 ? significant : records).map((record) => cut(describeEffect(record), longest))),
  ];
  return texts.length <= max ? texts : [...texts.slice(0, max), `${texts.length - max} more`];
}

/** If two effects differ only in their contents, describes just the differing fields. */
function describeFieldDifferences(
  right: TraceRecord | undefined,
  wrong: TraceRecord | undefined,
): { right: string; wrong: string } | undefined {
  if (right === undefined || wrong === undefined || right.kind !== wrong.kind || nameEffect(right) !== nameEffect(wrong))
    return undefined;
  const all = places(right, wrong).filter(({ path }) => !/^(?:atUs|cause|fate|by)\b/.test(path));
  if (all.length === 0) return undefined;
  const side = (of: "left" | "right"): string =>
    `${nameEffect(right)} with ${all
      .slice(0, max)
      .map((place) => `${place.path.replace(/^(?:value|data|message)\.?/, "") || "value"} ${formatValue(place[of])}`)
      .join(", ")}${all.length > max ? ", ..." : ""}`;
  const [ofRight, ofWrong] = shortenPair(side("left"), side("right"), longest);
  return { right: ofRight, wrong: ofWrong };
}

function formatValue(value: unknown): string {
  return value === undefined ? "none" : formatData(value);
}

/** "writes ballot", "sends AppendEntries to n3" */
function nameEffect(record: TraceRecord): string {
  if (record.kind === "fact") return `records ${visible(record.name)}`;
  if (record.kind !== "send") return eventWords(record, { asked: (op) => op, outcome: () => "returns" }).text;
  return record.channel === "answer" ? `responds to ${record.to}` : `sends ${messageName(record)} to ${record.to}`;
}

/** Describes an effect with its contents, but without its time or delivery outcome. */
function describeEffect(record: TraceRecord): string {
  const contents = "value" in record ? record.value : record.kind === "fact" ? record.data : undefined;
  return contents === undefined ? nameEffect(record) : `${nameEffect(record)} ${formatData(contents)}`;
}

function occasionOf(record: TraceRecord | undefined): string {
  return record?.kind === "start" || record?.kind === "restart" ? `when it ${record.kind}s` : occasionText(record);
}
