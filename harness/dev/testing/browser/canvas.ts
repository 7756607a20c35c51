/** Reads what a page has drawn: pixels, labels, and texts that cover each other. */

import type { Page } from "playwright-core";
import { expect } from "vitest";

export const diagram = (page: Page) => page.locator("#diagram canvas");
export const windowOf = async (page: Page, where = "#diagram"): Promise<[number, number]> => {
  const [from, to] = (await page.locator(`${where} canvas`).getAttribute("data-window"))!.split(" ").map(Number);
  return [from!, to!];
};
/** Remembers what is drawn. */
export const keep = async (page: Page): Promise<void> => {
  await settled(page);
  await page.evaluate(`window.kept = (${pixels})()`);
};
/** How many pixels look different now; shades that the eye does not tell apart do not count. */
export const changed = async (page: Page): Promise<number> => {
  await settled(page);
  return page.evaluate(`{
    const now = (${pixels})();
    now.length === kept.length ? now.reduce((sum, value, i) => sum + (Math.abs(value - kept[i]) > 40 ? 1 : 0), 0) : now.length;
  }`);
};
const pixels = `() => {
  const canvas = document.querySelector("#diagram canvas");
  return canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data;
}`;
/** Where words stand on a canvas: the middle, half the width and height, and the angle. */
interface Box {
  readonly text: string;
  readonly x: number;
  readonly y: number;
  readonly w: number;
  readonly h: number;
  readonly angle: number;
  readonly colour: string;
}
export const labelsOf = async (page: Page, where: string): Promise<Box[]> => {
  await settled(page);
  return (await page.evaluate(`document.querySelector("${where} canvas")?.labels ?? []`)) as Box[];
};
/** The closed folds of the diagram: their start in time, and their edges in pixels. */
export const foldsOf = async (page: Page): Promise<{ fromUs: number; from: number; to: number }[]> => {
  await settled(page);
  return page.evaluate(`document.querySelector("#diagram canvas").folds`);
};
/** `--bad` of the light theme. */
export const red = { hex: "#b81f00", rgb: "rgb(184, 31, 0)" };
/** The red labels of operations on a canvas. */
export const redOperations = async (page: Page, where: string): Promise<Box[]> =>
  (await labelsOf(page, where)).filter(({ colour, text }) => colour === red.hex && !text.endsWith("is violated"));
export const textsOf = (boxes: readonly Box[]): string[] => boxes.map(({ text }) => text).sort();
/** The numbers of the steps on a badge such as "3, 5-7". Empty for any other label. */
export function numbersIn(text: string): number[] {
  if (!/^\d[\d, -]*$/.test(text)) return [];
  return text.split(", ").flatMap((range) => {
    const [first, last = first] = range.split("-").map(Number);
    return Array.from({ length: last! - first! + 1 }, (_, i) => first! + i);
  });
}
/** The words in table cells that are laid out over more than one line. */
export const brokenWords = `[...document.querySelectorAll("td, th")].flatMap((cell) => {
  const walker = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
  const broken = [];
  while (walker.nextNode())
    for (const { 0: word, index } of walker.currentNode.data.matchAll(/\\w+/g)) {
      const range = new Range();
      range.setStart(walker.currentNode, index);
      range.setEnd(walker.currentNode, index + word.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) broken.push(word);
    }
  return broken;
})`;
/** Pairs of texts on a canvas of which one covers the other. Times, faults and the names of lanes count too. */
export const coveredLabels = async (page: Page, where: string): Promise<string[]> => {
  await settled(page);
  const boxes = (await page.evaluate(`[...document.querySelectorAll("${where} canvas")].flatMap(({ texts }) => texts)`)) as Box[];
  expect(boxes).not.toContain(undefined);
  return boxes.flatMap((a, i) => boxes.slice(i + 1).flatMap((b) => (cornersMeet(a, b) ? [`${a.text} / ${b.text}`] : [])));
};
/** Whether a point of one lies in the other. The points are close enough to find two texts that cross. */
function cornersMeet(a: Box, b: Box): boolean {
  const holds = (box: Box, x: number, y: number): boolean => {
    const [dx, dy, cos, sin] = [x - box.x, y - box.y, Math.cos(box.angle), Math.sin(box.angle)];
    return Math.abs(dx * cos + dy * sin) < box.w - 1 && Math.abs(dy * cos - dx * sin) < box.h - 1;
  };
  const points = ({ x, y, w, h, angle }: Box): [number, number][] =>
    Array.from({ length: 41 }, (_, i) => i / 20 - 1).flatMap((along) =>
      [-1, 0, 1].map((across): [number, number] => {
        const [dx, dy] = [w * along, h * across];
        return [x + dx * Math.cos(angle) - dy * Math.sin(angle), y + dx * Math.sin(angle) + dy * Math.cos(angle)];
      }),
    );
  return points(a).some(([x, y]) => holds(b, x, y)) || points(b).some(([x, y]) => holds(a, x, y));
}
export const settled = (page: Page): Promise<unknown> =>
  page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))");
