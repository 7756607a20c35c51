/**
 * The trail of a value: the messages and writes that carried an item which a checker has found lost, repeated or revived.
 *
 * carriers.ts lists what can carry a value, and match.ts finds the value there. This file turns the matches into *sightings*, and chooses
 * the few that a story shows. For example, an item is in the message that a device sends after a reconnection, that message reaches the
 * server, and nothing has the item after that. The story shows both steps, and says that the server was the last to get it.
 *
 * A trace shows where a value appears, and not what a message means: the removal of an item names it as its addition does.
 */

import type { RecordedOperation, TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { type Carrier, carriersOf } from "./carriers.ts";
import { type EmptyRead, findEmptyReads } from "./empty-reads.ts";
import { findMatches, type Matches, submittedBy, type Value } from "./match.ts";

export interface Sighting {
  /** "out": the carrier is sent or written. "in": it arrives. "drop": it replaces something that had the value. "back": a state has the value again. */
  readonly how: "out" | "in" | "drop" | "back";
  readonly carrier: Carrier;
  readonly record: TraceRecord;
  readonly node: string;
}

export interface Subject {
  readonly value: Value;
  readonly fate: "lost" | "repeated" | "revived";
  /** The operation that submitted it, and for a revived one that which removed it. */
  readonly addition: RecordedOperation;
  readonly removal: RecordedOperation | undefined;
  /** The node whose read was wrong, if that is known. */
  readonly reader: string | undefined;
}

export interface Trail extends Subject, Matches {
  readonly carriers: readonly Carrier[];
  /** In the order of the run. */
  readonly sightings: readonly Sighting[];
  /** Those that are worth showing, the most important first. */
  readonly ranked: readonly Sighting[];
  /** For a lost value: the reads that did not find it. */
  readonly emptyReads: readonly EmptyRead[];
}

const fates: Readonly<Record<string, Subject["fate"]>> = {
  lost: "lost",
  diverged: "lost",
  repeated: "repeated",
  duplicated: "repeated",
  revived: "revived",
  resurrected: "revived",
};

/** The value of the finding that one of its operations has submitted. */
function subjectOf(run: TracedRun): Subject | undefined {
  const { violation, judgements, history } = run;
  const anomaly = judgements?.find(({ check }) => check === violation!.check)?.evidence?.anomalies?.[0];
  const named = (anomaly?.operations ?? []).flatMap((index) => history[index] ?? []);
  const submits = (value: unknown) => (one: RecordedOperation) => submittedBy(one.input).includes(value as Value);
  // A loss may be shown by two reads. Other findings may name a revision or an offset, which equals a value only by chance.
  const submitters = anomaly?.name === "diverged" ? named : history;
  const value = anomaly?.values?.findLast((one) => submitters.some(submits(one))) as Value | undefined;
  const fate = fates[anomaly?.name ?? ""];
  if (value === undefined || fate === undefined) return undefined;
  const own = [...named, ...history].filter(submits(value));
  const addition = own.find(({ input }) => input.f !== "remove");
  const removal = named.filter(submits(value)).find(({ input }) => input.f === "remove");
  const reads = named.filter((one) => !own.includes(one));
  const reader = (violation!.check === "keeps-edits" ? reads[0] : reads.at(-1))?.input["replica"] as string | undefined;
  return addition && { value, fate: removal === undefined ? fate : "revived", addition, removal, reader };
}

const startsWith = (place: readonly string[], start: readonly string[]): boolean => start.every((part, i) => part === place[i]);

/** A state is seen only where it gains or loses the value. Something opaque proves no loss. */
function sightingsOf(carriers: readonly Carrier[], having: Matches["having"]): Sighting[] {
  let holders: (readonly string[])[] = [];
  const hadIt = new Set<string>();
  const all = carriers.flatMap((carrier): Sighting[] => {
    const { record, node, place, kind, arrivals, isOpaque } = carrier;
    const own = { carrier, record, node };
    const others = place === undefined ? holders : holders.filter((holder) => !startsWith(holder, place));
    const replaces = others.length < holders.length;
    if (!having.has(carrier)) {
      if (!replaces || isOpaque) return [];
      holders = others;
      return [{ ...own, how: "drop" }];
    }
    holders = place === undefined ? holders : [...others, place];
    if (kind !== "state")
      return [{ ...own, how: "out" }, ...arrivals.map((one): Sighting => ({ carrier, record: one, node: one.node, how: "in" }))];
    const how = hadIt.has(node) ? "back" : "out";
    hadIt.add(node);
    return replaces ? [] : [{ ...own, how }];
  });
  return all.sort((a, b) => a.record.n - b.record.n);
}

/** The first of each group, in order. */
const firstOfEach = (sightings: readonly Sighting[], keyOf: (one: Sighting) => string): Sighting[] =>
  [...Map.groupBy(sightings, keyOf).values()].map(([first]) => first!);

export const isMessage = ({ carrier }: Sighting): boolean => carrier.kind === "message";

/** The sightings since the removal, for a value that was revived. */
export function sinceRemoval({ removal }: Subject, sightings: readonly Sighting[]): readonly Sighting[] {
  return sightings.filter(({ record }) => record.atUs >= (removal?.invokedAtUs ?? 0));
}

/** The last sighting in a message or a write, or else in a state. */
export function lastSighting({ sightings }: Trail): Sighting | undefined {
  const present = sightings.filter(({ how }) => how !== "drop");
  return present.findLast(({ carrier }) => carrier.kind !== "state") ?? present.at(-1);
}

const maxNodes = 3;

function rank(subject: Subject, all: readonly Sighting[]): Sighting[] {
  const recent = sinceRemoval(subject, all);
  const sends = recent.filter((one) => isMessage(one) && one.how === "out");
  const arrivals = recent.filter(({ how }) => how === "in");
  const writes = recent.filter((one) => !isMessage(one) && one.how === "out" && one.carrier.kind !== "state");
  const byNode = ({ node }: Sighting): string => node;
  const firstArrivals = firstOfEach(arrivals, byNode);
  const firstSends = firstOfEach(sends, ({ node, carrier }) => `${node} ${carrier.to}`);
  const resends = sends.filter((one) => !firstSends.includes(one) && one.node === sends[0]!.node);
  const toReader = sends.filter(({ carrier }) => carrier.to === subject.reader);
  const again = subject.fate === "repeated" ? arrivals.filter((one) => !firstArrivals.includes(one)) : [];
  const groups = [
    recent.filter(({ how }) => how === "back").slice(-1),
    recent.filter((one) => one.how !== "drop" && one.carrier.kind !== "state").slice(-1),
    recent.filter(({ how }) => how === "drop").slice(-2),
    sends.slice(0, 1),
    firstArrivals.slice(0, 1),
    firstOfEach(again, byNode).slice(0, 2),
    toReader.slice(-1),
    arrivals.filter(({ node }) => node === subject.reader).slice(-1),
    firstOfEach(writes, ({ node, carrier }) => `${node} ${carrier.kind}`).slice(0, maxNodes + 1),
    resends.slice(0, 1),
    firstArrivals.slice(1, maxNodes),
    // How a revived value had spread before its removal.
    firstOfEach(
      all.slice(0, all.length - recent.length).filter(({ carrier }) => carrier.kind !== "state"),
      ({ node, how }) => `${node} ${how}`,
    ).slice(0, maxNodes),
    resends.slice(-1),
  ];
  return [...new Set(groups.flat())];
}

const known = new WeakMap<TracedRun, Trail | undefined>();

/** Whether the trace has the contents of messages. It lacks them if all roles are Linux servers. */
export function hasContents({ story, trace }: TracedRun): boolean {
  return story !== "servers" || trace.some((record) => "contents" in record || "page" in record);
}

/** Undefined if the finding names no such value, or if a common value cannot be told from other data. */
export function trailOf(run: TracedRun): Trail | undefined {
  if (!known.has(run)) known.set(run, hasContents(run) ? findTrail(run) : undefined);
  return known.get(run);
}

function findTrail(run: TracedRun): Trail | undefined {
  const subject = subjectOf(run);
  // The trace of real processes has no messages.
  if (subject === undefined || !run.trace.some(({ kind }) => kind === "deliver")) return undefined;
  const carriers = carriersOf(run);
  const matches = findMatches(run, carriers, subject.value);
  if (matches.fields?.length === 0) return undefined;
  const sightings = sightingsOf(carriers, matches.having);
  const emptyReads = subject.fate === "lost" ? findEmptyReads(carriers, matches.having, subject.value, subject.reader) : [];
  return { ...subject, ...matches, carriers, sightings, ranked: rank(subject, sightings), emptyReads };
}
