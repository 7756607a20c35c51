/** Draws a node's events, with one shape per kind, and a client's operations as bars. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { cut } from "../../words/text.ts";
import type { MarkedOperation } from "../disputed.ts";
import type { Labels } from "./labels.ts";
import { cross, line, type Pen } from "./pen.ts";

/** Where an operation is drawn, in pixels. */
export interface Bar {
  readonly from: number;
  readonly to: number;
  readonly y: number;
  /** The width that its label may take. */
  readonly room: number;
  /** The offset of a disputed operation's label from the bar. */
  readonly labelDy: number;
  /** For any other operation. */
  readonly isLabelBelow?: boolean;
}

/** In characters. */
const longestLabel = 70;
/** A label that is cut to fewer characters says nothing. */
const shortestCut = 10;

/**
 * An operation as a bar: filled if it got a response, hollow if it failed, open to the right if its outcome is unknown. A disputed one is red,
 * and is labelled however short its bar is.
 */
export function drawOperation({ pen, colours }: Pen, operation: MarkedOperation, bar: Bar, labels: Labels): void {
  const { text, outcome, toUs, isDisputed = false, isLost = false } = operation;
  const { from, to, y, room, labelDy } = bar;
  const high = 6;
  const colour = isDisputed || isLost ? colours.bad : { ok: colours.good, fail: colours.faint, info: colours.info }[outcome];
  pen.strokeStyle = colour;
  pen.fillStyle = colour;
  pen.lineWidth = 1.5;
  pen.globalAlpha = outcome !== "ok" ? 0.2 : isDisputed ? 0.85 : 0.3;
  pen.fillRect(from, y - high, to - from, high * 2);
  pen.globalAlpha = 1;
  pen.beginPath();
  pen.moveTo(to, y - high);
  pen.lineTo(from, y - high);
  pen.lineTo(from, y + high);
  pen.lineTo(to, y + high);
  if (outcome === "ok" || (outcome === "fail" && toUs !== null)) pen.closePath();
  if (outcome !== "ok") pen.setLineDash([4, 3]);
  pen.stroke();
  pen.setLineDash([]);
  if (isLost) cross(pen, (from + to) / 2, y, 5);
  const x = Math.max(from, 0);
  if (isDisputed) {
    const label = fittedLabel(text, ({ length }) => length <= longestLabel)!;
    // Beside a neighbour's label, it may end at its bar or stand on the other side of it.
    const left = Math.min(0, to - x - label.length * 7.5);
    const others = [0, -2 * labelDy, Math.sign(labelDy) * 15].flatMap((dy) => [[0, dy] as const, [left, dy] as const]);
    labels.add({ text: label, x, y: y + labelDy, colour, weight: -1, strong: true, else: others });
  } else if (room > 40) {
    const label = fittedLabel(text, (one) => pen.measureText(one).width <= room);
    if (label !== undefined)
      labels.add({ text: label, x: x + 2, y: y + (bar.isLabelBelow ? 15 : -14), colour: colours.ink, weight: 2 });
  }
  if (outcome === "info") labels.add({ text: "?", x: to - 8, y, colour, weight: 2 });
}

/** The longest form of an operation's text that fits. Its request is cut before its result is. */
export function fittedLabel(text: string, fits: (label: string) => boolean): string | undefined {
  if (text.length <= longestLabel && fits(text)) return text;
  const arrow = text.includes(" -> ") ? text.indexOf(" -> ") : text.length;
  const [request, result] = [text.slice(0, arrow), text.slice(arrow).replace(/^ -> ok$/, "")];
  for (let length = longestLabel; length >= shortestCut; length -= 2) {
    const start = cut(request, Math.max(length - result.length, length >> 1));
    const label = cut(start + result, length);
    if (fits(label)) return label;
  }
  return undefined;
}

/** The symbol of an event at a node. Each kind has its own shape. */
export function drawSign({ pen, colours }: Pen, record: TraceRecord, x: number, y: number): void {
  pen.setLineDash([]);
  pen.lineWidth = 1.5;
  const shape = (colour: string, points: readonly (readonly [number, number])[], filled = true): void => {
    pen.beginPath();
    for (const [dx, dy] of points) pen.lineTo(x + dx, y + dy);
    pen.closePath();
    pen.fillStyle = filled ? colour : colours.paper;
    pen.strokeStyle = colour;
    pen.fill();
    pen.stroke();
  };
  const ring = (colour: string, size: number, filled: boolean): void => {
    pen.beginPath();
    pen.arc(x, y, size, 0, 2 * Math.PI);
    pen.fillStyle = filled ? colour : colours.paper;
    pen.strokeStyle = colour;
    pen.fill();
    pen.stroke();
  };
  switch (record.kind) {
    case "timer":
      ring(colours.faint, 4, false);
      pen.strokeStyle = colours.faint;
      line(pen, x, y, x, y - 3);
      line(pen, x, y, x + 2, y);
      break;
    case "fact":
      shape(colours.fact, [
        [0, -6],
        [6, 0],
        [0, 6],
        [-6, 0],
      ]);
      break;
    case "goal":
      shape(
        colours.fact,
        [
          [0, -7],
          [2, -2],
          [7, 0],
          [2, 2],
          [0, 7],
          [-2, 2],
          [-7, 0],
          [-2, -2],
        ],
        false,
      );
      break;
    case "write":
    case "append":
    case "truncate":
      shape(
        colours.server,
        [
          [-3, -3],
          [3, -3],
          [3, 3],
          [-3, 3],
        ],
        record.kind !== "truncate",
      );
      break;
    case "sync":
      pen.strokeStyle = colours.server;
      line(pen, x - 4, y + 5, x + 4, y + 5);
      break;
    case "crash":
      pen.strokeStyle = colours.bad;
      pen.lineWidth = 3;
      cross(pen, x, y, 7);
      break;
    case "wipe":
    case "disk":
      pen.strokeStyle = colours.bad;
      cross(pen, x, y, 5);
      ring(colours.bad, 7, false);
      break;
    case "start":
    case "restart":
      shape(
        record.kind === "start" ? colours.faint : colours.good,
        [
          [0, -6],
          [6, 5],
          [-6, 5],
        ],
        record.kind !== "start",
      );
      break;
    case "pause":
      pen.fillStyle = colours.held;
      pen.fillRect(x - 5, y - 6, 3, 12);
      pen.fillRect(x + 1, y - 6, 3, 12);
      break;
    case "resume":
      shape(colours.held, [
        [-4, -6],
        [6, 0],
        [-4, 6],
      ]);
      break;
    case "order":
      shape(colours.accent, [
        [-5, -5],
        [5, -5],
        [5, 2],
        [0, 6],
        [-5, 2],
      ]);
      break;
    case "clock":
      ring(colours.held, 6, true);
      pen.strokeStyle = colours.paper;
      line(pen, x, y, x, y - 4);
      line(pen, x, y, x + 3, y + 2);
      break;
    case "log":
      ring(colours.faint, 1.5, true);
      break;
    case "connect":
      ring(colours.good, 3, false);
      break;
    case "disconnect":
      pen.strokeStyle = colours.lost;
      line(pen, x - 5, y + 5, x + 5, y - 5);
      break;
    case "violation":
      break;
    default:
      break;
  }
}
