/** Draws the space-time diagram: lanes, faults behind them, messages between them, and a sign for everything that happens at a node. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { handlerOf } from "../../html/handlers.ts";
import type { FaultBand } from "../../html/model.ts";
import { messageDetail, messageName } from "../../words/messages.ts";
import { cut } from "../../words/text.ts";
import type { Drawing, Point, Surface } from "../board.tsx";
import { recordOf } from "../causes.ts";
import { label, type Operations } from "../describe.ts";
import type { MarkedOperation } from "../disputed.ts";
import { type Filter, shows, showsMessage } from "../filter.ts";
import { type FoldedStretch, foldAt } from "../folds.ts";
import { shortNames } from "../short-names.ts";
import type { Arrival, Message, Span, View } from "../view.ts";
import { drawBands, rowsOf, stripHeight, ticksHeight } from "./bands.ts";
import { drawDensity, nearestIn } from "./density.ts";
import { createScale, drawGutter, drawTicks, type Frame, type Sheet, startSheet } from "./frame.ts";
import { Labels } from "./labels.ts";
import { drawFolds, drawLanes } from "./lanes.ts";
import { drawMessage } from "./messages.ts";
import { font, line } from "./pen.ts";
import { drawProfileNames, drawProfiles } from "./profiles.ts";
import { drawOperation, drawSign } from "./signs.ts";
import { drawStepNumbers, laneOfStep } from "./step-numbers.ts";
import { drawWaits } from "./waits.ts";

export interface Scene extends Frame {
  readonly view: View;
  readonly faults: readonly FaultBand[];
  /** When nodes were leaders or no members. */
  readonly roles: readonly Span[];
  readonly folds: readonly FoldedStretch[];
  readonly operations: Operations;
  readonly filter: Filter;
  /** The highlighted records; all others are faded. */
  readonly lit: ReadonlySet<number> | undefined;
  /** The selected record, and the selected time. A step may have no record. */
  readonly cursor: number | undefined;
  readonly cursorUs: number | undefined;
  /** The story's steps, by their records. */
  readonly steps: ReadonlyMap<number, number>;
  readonly story?: readonly { readonly who: string; readonly text: string }[];
}

/** Lanes that are drawn, and how high everything is. The lanes share the `room`, in pixels, as long as they stay readable. */
export function layout(
  view: View,
  filter: Filter,
  faults: readonly FaultBand[],
  room: number,
): { lanes: number[]; laneHeight: number; strips: FaultBand[][]; top: number; height: number } {
  const lanes = view.lanes.flatMap(({ id }, lane) => (filter.nodes.has(id) ? [] : [lane]));
  const strips = rowsOf(faults);
  const top = ticksHeight + strips.length * stripHeight + 12;
  const laneHeight = Math.max(40, Math.min(90, Math.floor((room - top - 10) / Math.max(1, lanes.length))));
  return { lanes, laneHeight, strips, top, height: Math.max(room, top + lanes.length * laneHeight + 10) };
}

/** A record, or the arrival of a message. */
interface Moment {
  readonly n: number;
  readonly atUs: number;
}

interface Spot {
  readonly x: number;
  readonly y: number;
  readonly n: number;
}

export function drawDiagram(scene: Scene, surface: Surface): Drawing<number> {
  const { view, axis, window, faults, filter, lit, gutter, cursor } = scene;
  const { pen, width, height } = surface;
  const { lanes, laneHeight, strips, top } = layout(view, filter, faults, height);
  const x = createScale(scene, surface);
  const rowOf = new Map(lanes.map((lane, row) => [lane, row]));
  const y = (lane: number): number => top + (rowOf.get(lane) ?? 0) * laneHeight + laneHeight / 2;
  const sheet: Sheet = { gutter, x, y, rowOf, laneHeight, top, labels: new Labels(gutter, width) };
  const [startUs, endUs] = [axis.us(window.from), axis.us(window.to)];
  // A fold opens when the zoom gives its events enough room.
  const closed = scene.folds.filter(
    ({ fromUs, toUs, moments }) => toUs >= startUs && fromUs <= endUs && x(toUs) - x(fromUs) < moments * minPixelsPerMoment,
  );
  const isFolded = ({ n, atUs }: Moment): boolean => foldAt(closed, atUs) !== undefined && n !== cursor && lit?.has(n) !== true;
  const shown = recordsWithin(drawnOf(view, filter), startUs, endUs).filter((record) => !isFolded(record));
  startSheet(scene, surface);
  drawTicks(scene, surface);
  drawBands({ ...surface, gutter }, strips, x);
  drawProfiles(view.lanes, surface, sheet);
  drawFolds(closed, surface, sheet);
  drawLanes([...scene.roles, ...view.spans], surface, sheet);
  const isStoryOnly = filter.hasAllMessages !== true;
  drawWaits(isStoryOnly ? view.waits.filter(({ isInStory }) => isInStory) : view.waits, view.laneOf, surface, sheet);
  drawOperations(scene, surface, sheet, ({ isDisputed, fromUs }) => isDisputed !== true && foldAt(closed, fromUs) === undefined);
  // Too many events to draw individually, so draw their density.
  const isDense = lit === undefined && shown.length > (width - gutter) * maxRecordsPerPixel;
  const segments = isDense ? [] : drawMessages(scene, surface, sheet, isFolded);
  if (isDense) drawDensity(scene, surface, sheet, shown);
  const spots = drawEvents(scene, surface, sheet, isDense ? shown.filter(({ kind }) => lasting.has(kind)) : shown);
  drawStepNumbers(view, scene.steps, surface, sheet, scene.story);
  drawMoments(scene, surface, sheet);
  // Last, so that nothing covers them.
  drawOperations(scene, surface, sheet, ({ isDisputed }) => isDisputed === true);
  const mark = drawSelection(scene, surface, sheet);
  // For tests: the positions of the labels and of the closed folds.
  const folds = closed.map(({ fromUs, toUs }) => ({ fromUs, from: x(fromUs), to: x(toUs) }));
  Object.assign(pen.canvas, { labels: sheet.labels.draw(surface), folds });
  drawGutter(scene, surface, () => drawNames(scene, surface, sheet));
  return {
    mark,
    pick: (px, py) => nearest(spots, segments, px, py) ?? (isDense ? nearestIn(view, shown, sheet, px, py) : undefined),
  };
}

/** A line at the selected time, and a ring with a label around the selected event. Returns the place of that. */
function drawSelection(scene: Scene, { pen, width, height, colours }: Surface, sheet: Sheet): Point | undefined {
  const { view, cursor, cursorUs, steps, story, gutter } = scene;
  if (cursorUs === undefined) return undefined;
  const x = sheet.x(cursorUs);
  pen.strokeStyle = colours.accent;
  pen.lineWidth = 1.5;
  pen.setLineDash([]);
  line(pen, x, ticksHeight, x, height);
  const record = recordOf(view, cursor ?? -1);
  const lane = record && laneOfStep(view, record, story?.[(steps.get(record.n) ?? 0) - 1]);
  if (record === undefined || lane === undefined || !sheet.rowOf.has(lane))
    return { x, y: record?.kind === "fault" ? sheet.top : undefined };
  const y = sheet.y(lane);
  pen.beginPath();
  pen.arc(x, y, 10, 0, 2 * Math.PI);
  pen.stroke();
  const message = "channel" in record ? `${messageName(record)} ${messageDetail(record)}`.trim() : undefined;
  const name = labelled.has(record.kind) ? labelOf(scene, record) : message;
  // An operation has its own label below the lane of its client.
  if (name !== undefined && view.lanes[lane]!.kind !== "client") {
    const text = cut(name, Math.min(100, Math.floor((width - gutter) / 8)));
    const shorter = [56, 40, 24, 12].map((length) => cut(text, length));
    sheet.labels.add({ text, shorter, x: x - 4, y: y + 18, colour: colours.accent, weight: 0.1, strong: true, else: [[0, -4]] });
  }
  return { x, y };
}

/** With less room than this for each of its moments, a fold stays closed. */
const minPixelsPerMoment = 5;

/** More records than this for each pixel are drawn as bands. */
const maxRecordsPerPixel = 2;

const drawn = new WeakMap<Filter, { readonly view: View; readonly records: readonly TraceRecord[] }>();

/** The records that the filter leaves, found once: a movement changes only which part of them is seen. */
function drawnOf(view: View, filter: Filter): readonly TraceRecord[] {
  const known = drawn.get(filter);
  if (known?.view === view) return known.records;
  const records = view.records.filter((record) => view.laneOf.has(record.node) && shows(filter, view, record));
  drawn.set(filter, { view, records });
  return records;
}

/** Records are in the order of time. */
function recordsWithin(records: readonly TraceRecord[], fromUs: number, toUs: number): readonly TraceRecord[] {
  const first = (us: number): number => {
    let [low, high] = [0, records.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (records[middle]!.atUs < us) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  return records.slice(first(fromUs - 1), first(toUs + 1));
}

interface Segment {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
  readonly n: number;
}

function drawMessages(
  scene: Scene,
  surface: Surface,
  { x, y, rowOf, labels }: Sheet,
  isFolded: (moment: Moment) => boolean,
): Segment[] {
  const { view, axis, window, filter, lit, gutter } = scene;
  const { pen, width } = surface;
  const plot = width - gutter;
  const segments: Segment[] = [];
  const faded = (...ns: readonly number[]): boolean => lit !== undefined && !ns.some((n) => lit.has(n));
  const selected = view.messageOf.get(scene.cursor ?? -1);
  const medianWidth = Math.max(14, plot * 0.02);
  const draw = (message: Message, alpha: number): void => {
    const back = alpha < 0.2;
    const { send, from, to, arrivals, look } = message;
    if (from === to || !rowOf.has(from) || !rowOf.has(to)) return;
    const x1 = x(send.atUs);
    const last = arrivals.at(-1);
    const x2 = last === undefined ? x1 + medianWidth : x(last.atUs);
    if (x2 < gutter - 5 || x1 > width + 5) return;
    pen.globalAlpha = alpha;
    const ends: readonly (Arrival | undefined)[] = arrivals.length === 0 ? [undefined] : arrivals;
    for (const arrival of ends) {
      const end =
        arrival === undefined ? (look === "flying" ? Math.max(x1 + medianWidth, width) : x1 + medianWidth) : x(arrival.atUs);
      const n = arrival === undefined || message.arrivals[0] === arrival ? send.n : arrival.n;
      const segment = { x1, y1: y(from), x2: end, y2: y(to), n };
      drawMessage(
        surface,
        segment,
        arrival?.look ?? look,
        message.name,
        message === selected || (!back && lit !== undefined),
        back ? undefined : labels,
      );
      if (!back) segments.push(segment);
    }
  };
  const [first, last] = [axis.us(window.from), axis.us(window.to)];
  const isBack = (message: Message): boolean =>
    message !== selected && faded(message.send.n, ...message.arrivals.map(({ n }) => n));
  const withAll = { ...filter, hasAllMessages: true };
  const visible = view.messages.filter(
    (message) =>
      // What the reader has selected or highlighted is shown, even if the story lacks it.
      (message === selected || showsMessage(lit === undefined || isBack(message) ? filter : withAll, message)) &&
      message.send.atUs <= last &&
      lastUs(message) >= first &&
      ![message.send, ...message.arrivals].every(isFolded),
  );
  for (const message of visible) if (isBack(message)) draw(message, 0.13);
  // Ordinary messages are drawn below the others, and paler if there are many.
  const shownNow = visible.filter((message) => !isBack(message));
  const ordinary = shownNow.length > plot / 3 && lit === undefined ? 0.3 : 1;
  for (const message of shownNow) if (message.look === "delivered") draw(message, ordinary);
  for (const message of shownNow) if (message.look !== "delivered") draw(message, 1);
  pen.globalAlpha = 1;
  return segments;
}

/** A story names a crash by its kind of node, so the label takes the verb of the step: a tab "crashes" where a server "is killed". */
function labelOf({ view, operations, steps, story }: Scene, record: TraceRecord): string {
  const step = record.kind === "crash" ? story?.[(steps.get(record.n) ?? 0) - 1] : undefined;
  return step?.text.split(/[,;:(]| in its | at /)[0]?.trim() ?? label(record, view, operations);
}

function drawEvents(scene: Scene, surface: Surface, sheet: Sheet, records: readonly TraceRecord[]): Spot[] {
  const { view, lit, steps } = scene;
  const { pen, colours } = surface;
  const { x, y, labels, laneHeight } = sheet;
  const spots: Spot[] = [];
  const toldHandlers = new Set([...steps.keys()].flatMap((n) => recordOf(view, n) ?? []).map(handlerOf));
  const stacked = new Map<string, number>();
  for (const record of records) {
    const { n, node, atUs, kind } = record;
    const lane = view.laneOf.get(node)!;
    const at = x(atUs);
    const back = lit !== undefined && !lit.has(n);
    const key = `${lane} ${Math.round(at)}`;
    const nth = signs.has(kind) ? (stacked.get(key) ?? 0) : 0;
    if (signs.has(kind)) stacked.set(key, nth + 1);
    const spot = { x: at + Math.min(nth, 5) * 4, y: y(lane), n };
    pen.globalAlpha = back ? 0.2 : 1;
    drawSign(surface, record, spot.x, spot.y);
    spots.push(spot);
    const text = labelled.has(kind) && !back && n !== scene.cursor ? labelOf(scene, record) : "";
    if (text === "") continue;
    const weighs = kind === "crash" || kind === "restart" || kind === "wipe" || kind === "disk";
    const isInStory = steps.has(n) || toldHandlers.has(handlerOf(record));
    labels.add({
      text: cut(text, 34),
      ...(isInStory && { longer: cut(text, 70) }),
      x: spot.x - 4,
      y: spot.y + 15,
      colour: kind === "crash" ? colours.bad : colours.ink,
      weight: weighs || isInStory ? 1 : 3,
      ...(!weighs && !isInStory && { anchored: true }),
      // Under the lane there is room for one line, or for two.
      ...(laneHeight >= 60 ? { else: [[0, 15]] } : {}),
    });
  }
  pen.globalAlpha = 1;
  return spots;
}

const signs: ReadonlySet<TraceRecord["kind"]> = new Set([
  "timer",
  "fact",
  "goal",
  "write",
  "append",
  "truncate",
  "sync",
  "order",
  "log",
  "clock",
]);
const labelled: ReadonlySet<TraceRecord["kind"]> = new Set([
  "fact",
  "goal",
  "crash",
  "restart",
  "wipe",
  "disk",
  "pause",
  "order",
  "clock",
]);

/** What is drawn one by one where everything else is a band. */
const lasting: ReadonlySet<TraceRecord["kind"]> = new Set(["crash", "restart", "wipe", "disk", "pause", "resume"]);

function nearest(
  spots: readonly Spot[],
  segments: readonly { x1: number; y1: number; x2: number; y2: number; n: number }[],
  px: number,
  py: number,
): number | undefined {
  let best: number | undefined;
  let min = 11;
  for (const { x, y, n } of spots) {
    const far = Math.hypot(x - px, y - py);
    if (far < min) [min, best] = [far, n];
  }
  if (best !== undefined) return best;
  min = 6;
  for (const { x1, y1, x2, y2, n } of segments) {
    const [dx, dy] = [x2 - x1, y2 - y1];
    const share = Math.max(0, Math.min(1, ((px - x1) * dx + (py - y1) * dy) / Math.max(1, dx * dx + dy * dy)));
    const far = Math.hypot(x1 + share * dx - px, y1 + share * dy - py);
    if (far < min) [min, best] = [far, n];
  }
  return best;
}

/** Until when a message can be seen. */
function lastUs({ send, arrivals, look }: Message): number {
  return look === "flying" ? Number.POSITIVE_INFINITY : (arrivals.at(-1)?.atUs ?? send.atUs);
}

function drawOperations(
  { view, operations }: Scene,
  surface: Surface,
  sheet: Sheet,
  isDrawn: (operation: MarkedOperation) => boolean,
): void {
  const { x, y, rowOf, labels, gutter } = sheet;
  for (const operation of operations.values()) {
    const lane = view.laneOf.get(operation.client ?? "");
    if (lane === undefined || !rowOf.has(lane) || !isDrawn(operation)) continue;
    const from = x(operation.fromUs);
    const to =
      operation.toUs === null ? surface.width : Math.max(from + (operation.isDisputed === true ? 6 : 3), x(operation.toUs));
    if (to < gutter || from > surface.width) continue;
    const room = Math.min(to, surface.width) - Math.max(from, gutter);
    // The numbers of the story's steps are above the lane.
    drawOperation(surface, operation, { from, to, y: y(lane), room, labelDy: 17 }, labels);
  }
}

/** The heal and the violation span all lanes. */
function drawMoments({ view }: Scene, { pen, height, colours }: Surface, { x, top, labels }: Sheet): void {
  for (const record of view.moments) {
    const at = x(record.atUs);
    const bad = record.kind === "violation";
    // A plan without faults heals at once.
    if (!bad && record.atUs === 0) continue;
    const colour = bad ? colours.bad : colours.good;
    pen.strokeStyle = colour;
    pen.lineWidth = bad ? 3 : 1.5;
    pen.setLineDash(bad ? [] : [6, 4]);
    line(pen, at, top - 12, at, height);
    pen.setLineDash([]);
    const text = bad ? `${record.check} is violated` : "all faults are over";
    labels.add({ text, x: at + 5, y: height - 8, colour, weight: bad ? 0.2 : 4, else: [[0, -13]] });
  }
}

export function laneNames({ lanes }: Scene["view"]): string[] {
  const ids = lanes.map(({ id }) => id);
  return shortNames(ids, 13);
}

function drawNames({ view }: Scene, surface: Surface, sheet: Sheet): void {
  const { pen, colours } = surface;
  const names = laneNames(view);
  drawProfileNames(view.lanes, surface, sheet);
  for (const lane of sheet.rowOf.keys()) {
    const { kind } = view.lanes[lane]!;
    pen.fillStyle = kind === "client" ? colours.client : colours.server;
    pen.font = "bold 12px system-ui, sans-serif";
    pen.fillText(kind === "storage" ? "storage" : names[lane]!, 4, sheet.y(lane));
    pen.font = font;
  }
}
