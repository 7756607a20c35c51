/** Makes the strip of a disruption from what an untraced run records. */

import type { RecordedOperation, Recording } from "../../check/checkers/recording.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import type { Phase, Span, Strip, StripServer, Writes } from "../../check/servers/strips.ts";
import type { PlannedFault } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { CampaignMetrics } from "../metrics/totals.ts";

/** A strip shows this much of the time before its disruption, in µs. */
const leadUs = 1_000_000;
/** The longest lists of a strip. */
const max = { writes: 120, phases: 60, faults: 30 } as const;

/** A run, as far as strips show it. */
export interface StripSource extends Pick<Recording, "roles" | "serverStates"> {
  readonly writes: readonly RecordedOperation[];
  readonly faults: readonly PlannedFault[];
}

/** Times are in µs of the run. */
interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

interface StripSubject extends Period {
  readonly servers: readonly NodeId[];
  /** The ids of the writes that it has lost. */
  readonly lost: readonly string[];
  readonly outage?: Period | undefined;
}

interface FaultPeriod extends Period {
  readonly word: string;
  readonly nodes: readonly NodeId[];
}

/** Adds the strip to a row that was tested in this period. `lost` has the ids of the writes that it counts as lost. */
export function withStrip(
  row: Disruption,
  period: (Period & { readonly interruptedUs?: number | undefined }) | undefined,
  lost: readonly string[],
  source: StripSource,
): Disruption {
  const { resumption, servers } = row;
  if (period === undefined || resumption.kind === "untested") return row;
  const { interruptedUs: fromUs = period.fromUs } = period;
  const toUs = "afterUs" in resumption ? fromUs + resumption.afterUs : period.toUs;
  const outage = resumption.kind === "uninterrupted" ? undefined : { fromUs, toUs };
  return { ...row, strip: stripOf(source, { ...period, servers, lost, outage }) };
}

function stripOf(source: StripSource, subject: StripSubject): Strip {
  const { fromUs, toUs, outage } = subject;
  const shown = { fromUs: Math.max(0, fromUs - leadUs), toUs: Math.max(toUs, outage?.toUs ?? 0) };
  const faults = faultsOf(source, subject);
  const originUs = faults[0]?.fromUs ?? fromUs;
  const ms = (atUs: number): number => Math.floor((atUs - originUs) / 1_000);
  const spanOf = (period: Period): Span => [ms(period.fromUs), ms(period.toUs)];
  const lostIds = new Set(subject.lost);
  const ok: number[] = [];
  const failed: number[] = [];
  const lost: number[] = [];
  for (const { id, outcome, invokedAtUs, returnedAtUs } of source.writes) {
    const atUs = outcome === "ok" ? returnedAtUs : invokedAtUs;
    if (lostIds.has(id)) lost.push(ms(atUs));
    else if (atUs >= shown.fromUs && atUs <= shown.toUs) (outcome === "ok" ? ok : failed).push(ms(atUs));
  }
  const nodes = new Set(source.serverStates?.map(({ node }) => node));
  const servers = [...nodes].sort().map((node): StripServer => {
    const own = faults.filter((fault) => fault.nodes.includes(node));
    const cuts = own.filter(({ word }) => word === "partition");
    return {
      node,
      phases: phasesOf(source, node, cuts, shown, ms),
      faults: own.slice(0, max.faults).map((fault) => [ms(arrivalUs(source, fault, node)), fault.word]),
    };
  });
  return {
    span: spanOf(shown),
    ok: merged(ok),
    failed: merged(failed),
    lost: merged(lost),
    ...(outage && { outage: spanOf(outage) }),
    servers: servers.filter(({ phases }) => phases.some(({ state }) => state !== "finished")),
  };
}

/** The figures without the pictures, which would be most of a summary. */
export function withoutStrips(metrics: CampaignMetrics): CampaignMetrics {
  const { search } = metrics;
  if (search?.disruptions === undefined) return metrics;
  const disruptions = search.disruptions.map(({ strip: _strip, ...row }) => row);
  return { ...metrics, search: { ...search, disruptions } };
}

/** Only the widest gaps are kept, so that merging never covers an outage before a pause between two writes. */
function merged(timesMs: readonly number[]): Writes[] {
  const sorted = timesMs.toSorted((a, b) => a - b);
  const gapBefore = (i: number): number => (i === 0 ? Number.MAX_SAFE_INTEGER : sorted[i]! - sorted[i - 1]!);
  const widest = [...sorted.keys()].sort((a, b) => gapBefore(b) - gapBefore(a));
  const starts = widest.slice(0, max.writes).sort((a, b) => a - b);
  return starts.map((start, i) => {
    const end = starts[i + 1] ?? sorted.length;
    return [sorted[start]!, sorted[end - 1]!, end - start];
  });
}

/** A fault without `nodes`, such as a partition, belongs to the servers of the row. */
function faultsOf({ faults }: StripSource, { fromUs, toUs, servers }: StripSubject): FaultPeriod[] {
  const own = faults.filter(({ atUs }) => atUs >= fromUs && atUs < toUs);
  return own.map(({ fault, atUs, forUs = Number.POSITIVE_INFINITY, params: { nodes } }) => ({
    word: fault,
    fromUs: atUs,
    toUs: atUs + forUs,
    nodes: Array.isArray(nodes) ? nodes : servers,
  }));
}

/** A rollout is one fault, which reaches its pods one after the other. */
function arrivalUs({ serverStates = [] }: StripSource, { word, fromUs, toUs }: FaultPeriod, node: NodeId): number {
  if (word !== "rolling-restart") return fromUs;
  const own = serverStates.filter((change) => change.node === node && change.atUs >= fromUs && change.atUs <= toUs);
  return own.find(({ state }) => state === "stopping" || state === "down")?.atUs ?? fromUs;
}

function phasesOf(
  { serverStates = [], roles }: StripSource,
  node: NodeId,
  cuts: readonly Period[],
  shown: Period,
  ms: (atUs: number) => number,
): Phase[] {
  const states = serverStates.filter((change) => change.node === node);
  const reports = roles?.changes.filter((change) => change.node === node) ?? [];
  const changesUs = [...states, ...reports].map(({ atUs }) => atUs);
  changesUs.push(...cuts.flatMap(({ fromUs, toUs }) => [fromUs, toUs]));
  const insideUs = changesUs.filter((atUs) => atUs > shown.fromUs && atUs < shown.toUs);
  const phases: Phase[] = [];
  for (const nowUs of [shown.fromUs, ...insideUs.sort((a, b) => a - b)]) {
    const state = states.findLast(({ atUs }) => atUs <= nowUs)?.state ?? "down";
    const runs = state !== "down" && state !== "paused";
    const isPrimary = runs && reports.findLast(({ atUs }) => atUs <= nowUs)?.role === "primary";
    const isCutOff = cuts.some(({ fromUs, toUs }) => fromUs <= nowUs && nowUs < toUs);
    const phase: Phase = { fromMs: ms(nowUs), state, ...(isPrimary && { isPrimary }), ...(isCutOff && { isCutOff }) };
    const last = phases.at(-1);
    if (last?.state === state && last.isPrimary === phase.isPrimary && last.isCutOff === phase.isCutOff) continue;
    if (phases.length === max.phases) return [...phases, { fromMs: phase.fromMs, state: "changing" }];
    phases.push(phase);
  }
  return phases;
}
