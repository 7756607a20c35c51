/** The page of a recorded history from any source: its operations, its verdict, and the nemesis's faults as bands. */

import type { Judgement } from "../../check/checkers/checker.ts";
import type { FileOperation, RecordedFault } from "../../check/formats/index.ts";
import { faultIntervals } from "../../check/formats/nemesis.ts";
import type { Model } from "../../check/model.ts";
import { describeOperation } from "../../check/sentences.ts";
import { count, cut, formatData, visible } from "../words/text.ts";
import { pageJudgement } from "./history-part.ts";
import { type FaultBand, type PageHistory, type PageJudgement, type PageOperation, pageFormat, type RunPage } from "./model.ts";

export interface RecordedHistory {
  readonly file: string;
  readonly model: Model;
  readonly operations: readonly FileOperation[];
  /** Operations that the model does not judge, such as those that failed. They are drawn and counted with the others. */
  readonly unjudged?: readonly FileOperation[];
  readonly faults: readonly RecordedFault[];
  readonly judgement: Judgement;
  /** The algorithm that decided. */
  readonly engine: string;
}

/** More operations are not drawn. */
const maxOperations = 20_000;
/** Times beyond a day count from some epoch: the page counts from the first. */
const dayUs = 86_400_000_000;

export function recordedPage(recorded: RecordedHistory): RunPage {
  const { file, model, faults, engine } = recorded;
  const { operations, judgement } = withUnjudged(recorded);
  const timed = operations.every(({ invokedAtUs }) => invokedAtUs !== undefined);
  const first = timed ? (operations[0]?.invokedAtUs ?? 0) : 0;
  const clock: Clock = { timed, sinceUs: first > dayUs ? first : 0 };
  const { history, left } = selectOperations(operations, model, judgement, clock);
  const bands = faultBands(faults, operations, clock);
  const ends = [...history.operations.flatMap(({ fromUs, toUs }) => [fromUs, toUs ?? fromUs]), ...bands.map(({ toUs }) => toUs)];
  const { check, verdict, sentence } = recorded.judgement;
  return {
    page: "run",
    format: pageFormat,
    title: file,
    verdict,
    headline: { valid: check, invalid: `not ${check}`, unknown: "undecided" }[verdict],
    sentence: visible(sentence),
    about: [
      ["history", file],
      ["model", model.name],
      ["operations", String(operations.length)],
      ["decided by", engine],
      ...(left === 0
        ? []
        : [["not drawn", `${count(left, "operation")}: a page shows at most ${maxOperations}`] as [string, string]]),
    ],
    commands: [],
    endUs: ends.reduce((max, end) => Math.max(max, end), 0),
    faults: bands,
    history,
  };
}

/** All operations in the order of invocation, and the judgement with their new indexes. */
function withUnjudged({ operations: judged, unjudged = [], judgement }: RecordedHistory): {
  readonly operations: readonly FileOperation[];
  readonly judgement: PageJudgement;
} {
  if (unjudged.length === 0) return { operations: judged, judgement: pageJudgement(judgement) };
  const operations = [...judged, ...unjudged].sort((a, b) => a.invoked - b.invoked);
  const places = new Map(operations.map((operation, place) => [operation, place]));
  return { operations, judgement: renumber(pageJudgement(judgement), (of) => places.get(judged[of]!)) };
}

/** `place`: the new index of an operation; undefined if it is not on the page. */
function renumber(judgement: PageJudgement, place: (of: number) => number | undefined): PageJudgement {
  const { culprit, core, order, anomalies, ...rest } = judgement;
  const own = culprit === undefined ? undefined : place(culprit);
  return {
    ...rest,
    ...(own !== undefined && { culprit: own }),
    core: core.flatMap((of) => place(of) ?? []),
    ...(anomalies && {
      anomalies: anomalies.map((anomaly) => ({ ...anomaly, operations: anomaly.operations.map((of) => place(of) ?? -1) })),
    }),
    order: order.flatMap((point) => {
      const operation = place(point.operation);
      return operation === undefined ? [] : [{ ...point, operation }];
    }),
  };
}

interface Clock {
  readonly timed: boolean;
  readonly sinceUs: number;
}

/** Whole microseconds, or positions. */
function moment(operation: FileOperation, { timed, sinceUs }: Clock, end: boolean): number | null {
  const at = timed ? (end ? operation.returnedAtUs : operation.invokedAtUs) : end ? operation.returned : operation.invoked;
  return at === undefined || !Number.isFinite(at) ? null : Math.round(at - sinceUs);
}

/** The operations around what cannot be explained, when there are too many. */
function selectOperations(
  operations: readonly FileOperation[],
  model: Model,
  all: PageJudgement,
  clock: Clock,
): { readonly history: PageHistory; readonly left: number } {
  const end = Math.min(operations.length, Math.max(maxOperations, (all.culprit ?? all.core[0] ?? 0) + maxOperations / 4));
  const from = Math.max(0, end - maxOperations);
  // The operations that contradict each other may lie far apart, so they take the place of the earliest ones.
  const outside = [...new Set(all.core)].filter((of) => of < from || of >= end).slice(0, maxOperations / 4);
  const within = Array.from({ length: end - from }, (_, i) => from + i);
  const core = new Set(all.core);
  const kept = [...outside, ...within.filter((of, i) => i >= outside.length || core.has(of))].sort((a, b) => a - b);
  const places = new Map(kept.map((of, place) => [of, place]));
  const shown = kept.map((of) => operations[of]!);
  const judged = renumber(all, (of) => places.get(of));
  return {
    history: {
      operations: shown.map((operation) => pageOperation(operation, model, clock)),
      timed: clock.timed,
      judged: { ...judged, order: judged.order.map((point) => ({ ...point, atUs: Math.round(point.atUs - clock.sinceUs) })) },
    },
    left: operations.length - shown.length,
  };
}

function pageOperation(operation: FileOperation, model: Model, clock: Clock): PageOperation {
  const { process, client, input, outcome, line } = operation;
  const words = visible(describeOperation(operation, model));
  const part = model.partition?.(input);
  return {
    id: `line ${line}`,
    process,
    ...(client !== undefined && { client }),
    text: outcome === "ok" ? words : `${words.replace(/ -> \?$/, "")} -> ${outcome === "fail" ? "failed" : "unknown"}`,
    outcome,
    fromUs: moment(operation, clock, false) ?? 0,
    toUs: moment(operation, clock, true),
    ...(part === undefined ? {} : { part }),
  };
}

/** The faults as bands. Those that nothing ended last to the end of the history. */
function faultBands(
  faults: readonly RecordedFault[],
  operations: readonly FileOperation[],
  { timed, sinceUs }: Clock,
): FaultBand[] {
  const at = ({ timeNs, after }: RecordedFault): number =>
    timed && timeNs !== undefined ? Math.round(timeNs / 1000 - sinceUs) : after - 0.5;
  const drawn = timed ? faults.filter(({ timeNs }) => timeNs !== undefined) : faults;
  const last = timed
    ? drawn.reduce((max, fault) => Math.max(max, at(fault)), 0)
    : operations.reduce((max, { invoked, returned }) => Math.max(max, invoked, Number.isFinite(returned) ? returned : 0), 0);
  return faultIntervals(drawn).map(({ from, to, value, lasts }) => {
    const words = value === null || value === undefined ? "" : cut(typeof value === "string" ? value : formatData(value), 80);
    const fromUs = at(from);
    const toUs = to !== undefined ? at(to) : lasts ? Math.max(fromUs, last) : fromUs;
    return { id: from.f.replace(/^(?:start|begin)-(?=.)/, "") || "fault", what: visible(words), fromUs, toUs };
  });
}
