import { join } from "node:path";
import { expect } from "vitest";

import { diagram, settled } from "./canvas.ts";
import { shots } from "./examples.ts";
import { open } from "./tabs.ts";

/** What a page costs its own thread, with the whole run in view. */
export interface PageCost {
  readonly name: string;
  readonly openMs: number;
  /** The median of the steps of a zoom. */
  readonly zoomMs: number;
  /** Painted in one step. */
  readonly shapes: number;
}

export const formatCost = ({ name, openMs, zoomMs, shapes }: PageCost): string =>
  `${name}: ${openMs.toFixed(0)} ms of work to open; ${zoomMs.toFixed(1)} ms and ${shapes} shapes for each step of the zoom`;

const countShapes = `{
  window.shapes = 0;
  const pen = CanvasRenderingContext2D.prototype;
  for (const name of ["fill", "stroke", "fillRect", "strokeRect", "fillText", "strokeText"]) {
    const paint = pen[name];
    pen[name] = function (...args) { window.shapes++; paint.apply(this, args); };
  }
}`;

export async function measurePage(name: string): Promise<PageCost> {
  const { page, complaints, worked } = await open(name, { newTab: true });
  await settled(page);
  const openMs = await worked();
  await page.locator("#diagram").getByRole("button", { name: "fit the whole run" }).click();
  await diagram(page).focus();
  await settled(page);
  const zoom = async (key: string): Promise<number> => {
    const before = await worked();
    await page.keyboard.press(key);
    await settled(page);
    return (await worked()) - before;
  };
  const steps: number[] = [];
  for (let i = 0; i < 21; i++) steps.push(await zoom(i % 2 === 0 ? "+" : "-"));
  await page.evaluate(countShapes);
  await zoom("-");
  const shapes = (await page.evaluate("shapes")) as number;
  await page.screenshot({ path: join(shots, `whole-${name}.png`) });
  expect(complaints).toEqual([]);
  await page.close();
  return { name, openMs, zoomMs: steps.sort((a, b) => a - b)[10]!, shapes };
}
