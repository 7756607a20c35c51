/** Operates the panes of a run's page, and measures whether anything in them is covered or cut off. */

import type { Page } from "playwright-core";
import { settled } from "./canvas.ts";

/** A narrow window, a laptop and a monitor. */
export const sizes = [
  { width: 800, height: 720 },
  { width: 1280, height: 720 },
  { width: 1920, height: 1080 },
] as const;

export async function showTab(page: Page, name: string | RegExp): Promise<void> {
  await page.getByRole("tab", { name, exact: true }).click();
  await settled(page);
}

/** The page writes its URL 200 ms after the last change. Timers of one length fire in order, however slow the machine is. */
export async function addressOf(page: Page): Promise<string> {
  await settled(page);
  return page.evaluate("new Promise((done) => setTimeout(() => done(location.hash), 200))");
}

export const steps = (page: Page) => page.locator(".steps > li > button");
export const heading = (page: Page): Promise<string> => page.locator("#event-title").innerText();

/** Helpers for the scripts below. `shows`: whether a point of the window has this element on top. */
const prelude = `
  const all = (selector) => [...document.querySelectorAll(selector)].filter((one) => one.checkVisibility());
  const nameOf = (one) => (one.id || one.ariaLabel || one.textContent).slice(0, 60);
  const shows = (one, x, y) => one.contains(document.elementFromPoint(x, y));
  const problems = [];`;

/** Whatever keeps the reader from seeing the selection in a list, in a drawing or in the details. */
export const hiddenSelection = `{${prelude}
  for (const row of all(".entries [aria-current]")) {
    const { x, y, width, height } = row.getBoundingClientRect();
    const room = row.closest(".scroller").clientHeight;
    if (![y + 3, y + Math.min(height, room) - 3].every((at) => shows(row, x + width / 2, at))) problems.push("hidden: " + nameOf(row));
  }
  for (const canvas of all("canvas")) {
    const [box, pane] = [canvas.getBoundingClientRect(), canvas.parentElement.getBoundingClientRect()];
    const y = canvas.mark?.y === undefined ? pane.y + 5 : box.y + canvas.mark.y;
    const isInside = canvas.mark !== undefined && canvas.mark.x > 20 && [-8, 8].every((by) => shows(canvas, box.x + canvas.mark.x - 0.5, Math.max(pane.y + 1, y + by)));
    if (!isInside || y < pane.y) problems.push("not in the drawing: " + JSON.stringify(canvas.mark));
  }
  for (const title of all("#event-title")) {
    const { x, y } = title.getBoundingClientRect();
    if (!shows(title, x + 5, y + 5)) problems.push("the details are scrolled away");
  }
  problems;
}`;

/** Parts of the page that overlap, leave the window, or need scrolling sideways. Only the table of all nodes may be wider than its pane. */
export const layoutProblems = `{${prelude}
  const { scrollWidth, scrollHeight } = document.documentElement;
  if (scrollWidth > innerWidth || scrollHeight > innerHeight) problems.push("the page scrolls");
  const parts = all("main > header, .pane").map((one) => [nameOf(one), one.getBoundingClientRect()]);
  for (const [i, [name, a]] of parts.entries())
    for (const [other, b] of parts.slice(i + 1))
      if (a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1) problems.push(name + " covers " + other);
  const area = parts.reduce((sum, [, { width, height }]) => sum + width * height, 0);
  if (area < 0.97 * innerWidth * innerHeight) problems.push("the panes do not fill the window");
  for (const control of all("header :is(a, button, select, textarea), [role=tab], #search, .with-toolbar > .toolbar :is(button, select, input)")) {
    const { left, right, top, height } = control.getBoundingClientRect();
    if (![left + 2, right - 2].every((x) => shows(control, x, top + height / 2))) problems.push("covered: " + nameOf(control));
  }
  for (const box of all(".scroller, .source pre, .body, .summary, header textarea"))
    if (box.scrollWidth > box.clientWidth + 1 && !box.querySelector("#states")) problems.push("cut off: " + nameOf(box));
  for (const box of all(".pane .scroller")) if (box.clientHeight < 120) problems.push("too low: " + nameOf(box));
  for (const canvas of all("canvas"))
    for (const { text, x, w, angle } of canvas.labels ?? [])
      if (angle === 0 && (x - w < 0 || x + w > canvas.clientWidth)) problems.push("cut off: " + text);
  problems;
}`;
