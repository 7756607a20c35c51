/** Places labels on a drawing so that none covers another. The most important come first; those without room are left out. */

import { drawText, font, type Pen } from "./pen.ts";

export interface Label {
  readonly text: string;
  /** Takes the place of `text` if it has room once all labels of its weight are placed. It begins at the same point. */
  readonly longer?: string;
  /** Tried in order if `text` has no room. */
  readonly shorter?: readonly string[];
  /** Where it begins, or its middle if it is centred; `y` is the middle of its height. */
  readonly x: number;
  readonly y: number;
  readonly colour: string;
  /** Lower values are placed first. */
  readonly weight: number;
  readonly centred?: boolean;
  /** Around its place, in radians. */
  readonly angle?: number;
  /** Fallback positions as offsets from the first, tried in order. */
  readonly else?: readonly (readonly [number, number])[];
  /** Drawn on a disc of its colour. */
  readonly badge?: true;
  /** Bold, and hiding what lies behind it. */
  readonly strong?: true;
  /** At an edge it is left out, because moving it inwards would put it beside another event. */
  readonly anchored?: true;
}

/** A rectangle that may be turned: its middle, half its width and height, and its angle. */
export interface Box {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  readonly w: number;
  readonly h: number;
  readonly angle: number;
}

export interface PlacedLabel extends Box {
  readonly colour: string;
}

const textHalf = 6.5;
const gap = 2;
const fontOf = ({ strong }: Label): string => (strong === true ? "bold 12px system-ui, sans-serif" : font);

type Placed = ReadonlyMap<Label, PlacedLabel>;

function isFree(box: Box, placed: Placed, except?: Box): boolean {
  for (const other of placed.values()) if (other !== except && overlap(box, other)) return false;
  return true;
}

export class Labels {
  private readonly waiting: Label[] = [];
  private readonly left: number;
  private readonly right: number;

  /** The bounds for labels. */
  constructor(left: number, right: number) {
    this.left = left;
    this.right = right;
  }

  add(label: Label): void {
    this.waiting.push(label);
  }

  /** Draws all labels that fit, and returns their positions. */
  draw(pen: Pen): PlacedLabel[] {
    const placed = new Map<Label, PlacedLabel>();
    const groups = Map.groupBy(
      this.waiting.sort((a, b) => a.weight - b.weight),
      ({ weight }) => weight,
    );
    for (const group of groups.values()) {
      for (const label of group) {
        pen.pen.font = fontOf(label);
        let box: PlacedLabel | undefined;
        for (const text of [label.text, ...(label.shorter ?? [])]) box ??= this.placeOf(pen, { ...label, text }, placed);
        if (box !== undefined) placed.set(label, box);
      }
      for (const label of group) {
        const box = placed.get(label);
        if (box === undefined || label.longer === undefined) continue;
        pen.pen.font = fontOf(label);
        placed.set(label, this.lengthened(pen, box, label.longer, placed));
      }
    }
    for (const [label, box] of placed) write(pen, label, box);
    pen.pen.font = font;
    return [...placed.values()];
  }

  private placeOf({ pen }: Pen, label: Label, placed: Placed): PlacedLabel | undefined {
    const half = pen.measureText(label.text).width / 2;
    const size = label.badge === true ? { w: Math.max(8, half + 5), h: 8 } : { w: half, h: textHalf };
    for (const [dx, dy] of [[0, 0] as const, ...(label.else ?? [])]) {
      const middle = label.x + dx + (label.centred === true ? 0 : half);
      const angle = label.angle ?? 0;
      const reach = size.w * Math.abs(Math.cos(angle)) + size.h * Math.abs(Math.sin(angle)) + gap;
      const x = Math.max(this.left + reach, Math.min(this.right - reach, middle));
      // A turned label lies along its arrow, so it cannot move inwards.
      const maxShift = angle !== 0 ? 0 : label.anchored === true ? 12 : size.w * 2 + 4;
      if (x > this.right || Math.abs(x - middle) > maxShift) continue;
      const box = { text: label.text, colour: label.colour, x, y: label.y + dy, ...size, angle };
      if (isFree(box, placed)) return box;
    }
    return undefined;
  }

  private lengthened({ pen }: Pen, box: PlacedLabel, text: string, placed: Placed): PlacedLabel {
    const w = pen.measureText(text).width / 2;
    const long = { ...box, text, x: box.x - box.w + w, w };
    return long.x + w + gap > this.right || !isFree(long, placed, box) ? box : long;
  }
}

function write({ pen, colours }: Pen, label: Label, { text, x, y, w, angle }: Box): void {
  const { colour, badge, strong } = label;
  pen.save();
  pen.font = fontOf(label);
  pen.translate(x, y);
  pen.rotate(angle);
  pen.textAlign = "center";
  if (strong === true) {
    pen.fillStyle = colours.paper;
    pen.fillRect(-w - 2, -textHalf, w * 2 + 4, textHalf * 2);
  }
  if (badge === true) {
    pen.fillStyle = colour;
    pen.beginPath();
    pen.roundRect(-w, -8, w * 2, 16, 8);
    pen.fill();
    pen.fillStyle = colours.paper;
    pen.font = `bold ${font}`;
    pen.fillText(text, 0, 0.5);
  } else drawText({ pen, colours }, text, 0, 0, colour);
  pen.restore();
}

/** Whether two rectangles overlap, by the separating axis test. */
export function overlap(a: Box, b: Box): boolean {
  const reach = Math.hypot(a.w, a.h) + Math.hypot(b.w, b.h) + gap;
  if (Math.abs(a.x - b.x) > reach || Math.abs(a.y - b.y) > reach) return false;
  return [a.angle, a.angle + Math.PI / 2, b.angle, b.angle + Math.PI / 2].every((angle) => {
    const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
    const shadow = ({ w, h, angle: own }: Box): number =>
      w * Math.abs(Math.cos(own - angle)) + h * Math.abs(Math.sin(own - angle));
    return Math.abs((a.x - b.x) * cos + (a.y - b.y) * sin) < shadow(a) + shadow(b) + gap;
  });
}
