/** Sorts the faults of a server's run by what they can do to it, and ranks those of each kind. Delays of threads are ranked in delays.ts. */

import type { TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { describeServerFault } from "../../../../text/fault-words.ts";
import { durationText, endOfStop } from "../../../cause/faults/crash.ts";
import { effectsOfFaults, type FaultEffects } from "../../../cause/faults/effects.ts";
import { brokenPairs, describeCountedEffects, describeInputs, verbOf } from "../../../cause/faults/steps.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { isSearchFault, withoutFaultIds, withRoundedShares } from "../../../cause/unnamed.ts";
import { eventWords, type OperationWords, type RecordOf } from "../../../words/events.ts";
import { count, formatRoughDuration, ms, visible } from "../../../words/text.ts";
import { type Clue, stepAt } from "./clue.ts";
import { describeServerCrash, isHostLoss } from "./crash.ts";
import { type Focus, nearness } from "./focus.ts";
import { shortLinks } from "./links.ts";
import { changedPaths, hasGraveLoss } from "./losses.ts";
import { stackText } from "./stacks.ts";

export interface FaultClue extends Clue {
  /** "damage" changes a disk. "outage" cuts off or stops a node for a while. "latency" only makes messages late. */
  readonly kind: "damage" | "crash" | "outage" | "latency";
  /** For a crash: the same step with its details. */
  readonly full?: CauseStep;
  /** Whether it lasts into the time in question. */
  readonly isRelevant: boolean;
}

interface Candidate extends Omit<FaultClue, "isRelevant"> {
  readonly nodes: readonly string[];
  readonly endUs: number;
}

/** A rename this long after a failed call is no longer a part of the same work. */
const sequelUs = 20_000;

/** How the program went on after a call that a disk has failed: with a rename, or with another sync of that file. */
function sequelOf({ trace, violation }: TracedRun, failure: TraceRecord): string[] {
  if (failure.kind !== "disk" || (failure.isRefusal ?? failure.failedSyncOf) === undefined) return [];
  for (let i = failure.n; i < trace.length && trace[i]!.atUs <= violation!.atUs; i++) {
    const record = trace[i]!;
    if (record.node !== failure.node) continue;
    if (record.kind === "crash") break;
    if (record.kind === "sync" && record.of !== undefined && record.of === failure.failedSyncOf)
      return [`another sync of it succeeds at ${ms(record.atUs)} ms`];
    if (record.kind === "write" && record.change?.call === "rename" && record.atUs <= failure.atUs + sequelUs)
      return [`it then renames ${changedPaths(record.change)}, at ${ms(record.atUs)} ms`];
  }
  return [];
}

function effectCandidate(run: TracedRun, { id, begin }: FaultEffects, record: TraceRecord, words: OperationWords): Candidate {
  const endUs = endOfStop(run.trace, record)?.atUs ?? record.atUs;
  const word = isHostLoss(run.trace, record) ? "host loss" : (begin?.fault ?? record.kind);
  const common = { word, source: id, nodes: [record.node], endUs };
  if (record.kind === "crash") {
    const stepOf = (isFull: boolean): CauseStep => ({ ...stepAt(record, ""), ...describeServerCrash(run, record, isFull) });
    return { ...common, kind: "crash", step: stepOf(false), full: stepOf(true) };
  }
  const { text } = eventWords(withoutFaultIds(run, record), words);
  const callers = stackText(record.stack);
  const step = stepAt(record, `${text}${durationText(run.trace, record)}${callers === "" ? "" : `, in ${callers}`}`);
  if (record.kind === "disk" || record.kind === "wipe")
    return { ...common, kind: "damage", step: { ...step, details: sequelOf(run, record) } };
  // A clock stays wrong until its fault ends.
  return { ...common, kind: "outage", step, endUs: record.kind === "clock" ? run.violation!.atUs : endUs };
}

/** A fault's item in the scenario, without the options that only say that it is whole, and with rounded numbers. */
function periodText({ item, what }: RecordOf<"fault">, servers: readonly string[]): string {
  const isWhole = (key: string, value: unknown): boolean =>
    (key === "clients" && value === "keep") || (key === "share" && value === "100%");
  const options = Object.entries(item ?? {}).filter(([key, value]) => !isWhole(key, value));
  const short = Object.fromEntries(
    options.map(([key, value]) => [key, shortLinks(value, servers, key === "partition") ?? value]),
  );
  const text = withRoundedShares(item === undefined ? what : describeServerFault(short));
  return visible(
    text.replace(/\b(\d+\.\d{3,})(m?s)\b/g, (_, size, unit) => formatRoughDuration(size * (unit === "s" ? 1e6 : 1e3))),
  );
}

const maxLinks = 4;

/** "cuts off 12 packets (n1 <-> n2, n3 -> n2)". The fate of a packet that several faults have met may be the work of another. */
function packetsText(sends: readonly RecordOf<"send">[]): string {
  const verbs = new Set(sends.filter(({ by }) => by!.length === 1).map(verbOf));
  const [verb = "affects"] = verbs.size === 1 ? verbs : [];
  const links = [...Map.groupBy(sends, ({ node, to }) => String([node, to].sort())).values()].map((own) => {
    const { node, to } = own[0]!;
    return own.some((other) => other.node === to) ? [node, to].sort().join(" <-> ") : `${node} -> ${to}`;
  });
  return `${verb} ${count(sends.length, "packet")} (${links.length > maxLinks ? `on ${links.length} links` : links.sort().join(", ")})`;
}

/** What a fault without records on nodes did in the whole run. */
function effectTexts(run: TracedRun, fault: FaultEffects): string[] {
  const sends = run.trace.filter((record) => record.kind === "send").filter(({ by }) => by?.includes(fault.id));
  const pairs = brokenPairs(run.trace, fault);
  const texts = describeInputs(fault);
  if (sends.length > 0) texts.push(packetsText(sends));
  if (pairs.length > 0) texts.push(`breaks the connections between ${pairs.join(", and between ")}`);
  return texts.length > 0 ? texts : describeCountedEffects(run, fault.begin!);
}

function serversOf({ trace, history }: TracedRun): string[] {
  const clients = new Set(history.map(({ client }) => client));
  return [...new Set(trace.flatMap(({ kind, node }) => (kind === "start" && !clients.has(node) ? node : [])))];
}

/** A fault of the network, or another one that leaves no record on a node. */
function periodCandidate(run: TracedRun, fault: FaultEffects, begin: RecordOf<"fault">): Candidate {
  const { id, end, messages, inputs } = fault;
  const endUs = end?.atUs ?? run.violation!.atUs;
  const lasted = end !== undefined && endUs - begin.atUs > 1_000 ? `, for ${formatRoughDuration(endUs - begin.atUs)}` : "";
  // Another fault may lose a message that this one has slowed.
  const isLatency = inputs.length === 0 && messages.some(({ fate }) => fate === "sent");
  return {
    kind: isLatency ? "latency" : "outage",
    word: begin.fault ?? "fault",
    source: id,
    step: stepAt(begin, [`${periodText(begin, serversOf(run))}${lasted}`, ...effectTexts(run, fault)].join("; ")),
    nodes: [...messages.flatMap(({ node, to }) => [node, to]), ...inputs.map(({ node }) => node)],
    // An order, such as SIGTERM, is over when it has been given.
    endUs: messages.length === 0 && inputs.length > 0 ? inputs.at(-1)!.atUs : endUs,
  };
}

function candidatesOf(run: TracedRun, fault: FaultEffects, words: OperationWords): Candidate[] {
  const { begin, id, atNodes } = fault;
  const isInTime = ({ atUs }: TraceRecord): boolean => atUs <= run.violation!.atUs;
  if (begin !== undefined && (!isInTime(begin) || isSearchFault(begin))) return [];
  if (atNodes.length === 0) return begin === undefined || run.effects[id] === 0 ? [] : [periodCandidate(run, fault, begin)];
  const isEffect = (record: TraceRecord): boolean =>
    record.kind !== "delay" && !(record.kind === "disk" && record.isSpared === true);
  const effects = atNodes.filter((record) => isInTime(record) && isEffect(record));
  // A full disk refuses one call after another. The first one at each place in the program stands for the rest.
  const groups = Map.groupBy(effects, (record) =>
    "isRefusal" in record ? `${record.node} ${stackText(record.stack)}` : record.n,
  );
  return [...groups.values()].map(([first, ...later]) => {
    const candidate = effectCandidate(run, fault, first!, words);
    if (later.length === 0) return candidate;
    const endUs = later.at(-1)!.atUs;
    const text = `${candidate.step.text}; it lacks space for ${count(later.length, "more call")} until ${ms(endUs)} ms`;
    return { ...candidate, endUs, step: { ...candidate.step, text } };
  });
}

/** The most telling first. `complaintAfter`: from 0 to 1, how unusual the log lines of a node are when it has come back from this crash. */
export function rankFaults(
  run: TracedRun,
  words: OperationWords,
  focus: Focus,
  complaintAfter: (crash: TraceRecord) => number,
): FaultClue[] {
  const candidates = effectsOfFaults(run.trace)
    .flatMap((fault) => candidatesOf(run, fault, words))
    .sort((a, b) => a.step.n - b.step.n);
  const crashScore = (crash: TraceRecord): number => {
    if (crash.kind !== "crash") return 0;
    const own = candidates.filter(({ kind, step }) => step.who === crash.node && (kind === "crash" || kind === "damage"));
    const at = own.findIndex(({ step }) => step.n === crash.n);
    return (
      (hasGraveLoss(run.trace, crash) ? 4 : 2 * Math.min(1, crash.losses?.length ?? 0)) +
      4 * complaintAfter(crash) +
      // A server reads a damaged file when it starts.
      3 * Number(own[at - 1]?.kind === "damage") +
      2 * Number(crash.node === focus.suspect && at === own.length - 1) +
      // If a server itself has failed, the crashes of the others matter little.
      6 * Number(crash.node === focus.suspect && focus.moments.every(({ operation }) => operation === undefined))
    );
  };
  const scoreOf = ({ nodes, step, endUs }: Candidate): number => {
    const shareOfFocus = (Math.min(endUs, focus.toUs) - Math.max(step.atUs, focus.fromUs)) / (focus.toUs - focus.fromUs + 1);
    return (
      crashScore(run.trace[step.n - 1]!) +
      3 * Number(endUs >= focus.fromUs) +
      Number(nodes.some((node) => focus.nodes.has(node))) +
      Number(nodes.includes(focus.suspect!)) +
      2 * Math.min(1, Math.max(0, 3 * shareOfFocus)) +
      2 * nearness(focus, step.atUs, endUs)
    );
  };
  return candidates
    .map((one) => ({ ...one, score: scoreOf(one), isRelevant: one.endUs >= focus.fromUs }))
    .sort((a, b) => b.score - a.score);
}
