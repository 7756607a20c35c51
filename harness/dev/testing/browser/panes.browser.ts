/** What holds for every kind of report at every width: the selection is visible, nothing overlaps or is cut off, and labels agree with steps. */

import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { coveredLabels, labelsOf, numbersIn, settled } from "./canvas.ts";
import { shots } from "./examples.ts";
import { heading, hiddenSelection, layoutProblems, showTab, sizes, steps } from "./panes.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

/** A protocol, an app, pages, a race and servers. */
const kinds = ["stale", "counter", "tabs", "race", "lost-writes"];

/** `--accent` of the light theme, which marks the selection. */
const accent = "#0057b8";

async function problemsOf(page: Page): Promise<string[]> {
  await settled(page);
  return page.evaluate(`[eval(${JSON.stringify(hiddenSelection)}), eval(${JSON.stringify(layoutProblems)})].flat()`);
}

/** Checks that the badge of the selected step stands at the selection, and that the step names what the label there names. */
async function expectMarked(page: Page, step: number): Promise<void> {
  const labels = await labelsOf(page, "#diagram");
  const mark = (await page.evaluate(`document.querySelector("#diagram canvas").mark`)) as { x: number; y?: number };
  const text = await steps(page)
    .nth(step - 1)
    .innerText();
  expect(await heading(page)).toContain(/[\d.]+ m?s/.exec(text.replace(/^\d+\s/, ""))![0]);
  if (mark.y === undefined) return;
  const label = labels.find(({ colour, text }) => colour === accent && numbersIn(text).length === 0);
  // A label may be cut, and may begin with a summary. So its words are compared, and not their order.
  const words = label?.text.replace(/\w*~$/, "").match(/[A-Za-z]{4,}/g) ?? [];
  const details = `${text} ${await page.locator("#event").innerText()}`;
  expect(words.length === 0 || words.some((word) => details.includes(word)), `${label?.text} at step ${step}`).toBe(true);
  const badges = labels.filter((label) => numbersIn(label.text).includes(step));
  expect(
    badges.some(({ x, y, w }) => Math.abs(x - mark.x) < 3 * w + 20 && Math.abs(y - mark.y!) <= 17),
    `step ${step}`,
  ).toBe(true);
}

describe.skipIf(missing !== undefined)("the panes", () => {
  useBrowser();

  describe.each(sizes)("at a width of $width", (size) => {
    it.each(kinds)("show each step that the keyboard selects, and cover nothing: %s", async (name) => {
      const { page, complaints } = await open(name, { size, at: "#view=diagram" });
      const count = await steps(page).count();
      const board = await page.locator("#diagram .board").boundingBox();
      await steps(page).last().click();
      for (let step = count; step >= 1; step--) {
        expect(await problemsOf(page), `step ${step}`).toEqual([]);
        expect(await page.locator(".steps [aria-current]:focus .number").innerText()).toBe(String(step));
        await expectMarked(page, step);
        if (step === count >> 1) await page.screenshot({ path: join(shots, `panes-${name}-${size.width}.png`) });
        await page.keyboard.press("ArrowUp");
      }
      expect(await coveredLabels(page, "#diagram")).toEqual([]);
      expect(await page.locator("#diagram .board").boundingBox()).toEqual(board);
      expect(complaints).toEqual([]);
      await release(page);
    });

    it.each([...kinds, "recorded"])("have room for every tab: %s", async (name) => {
      const { page, complaints } = await open(name, { size });
      await page.keyboard.press("ArrowLeft");
      // The main view comes last, because some of its tabs take the room of the details.
      for (const pane of ["list", "details", "view"])
        for (const tab of await page.locator(`#${pane}-pane [role=tab]`).allInnerTexts()) {
          await showTab(page, tab);
          expect(await problemsOf(page), tab).toEqual([]);
        }
      expect(complaints).toEqual([]);
      await release(page);
    });

    it("follow an operation that is chosen far from the last one", async () => {
      const { page } = await open("farApart", { size, at: "#list=operations" });
      await page.keyboard.press("1");
      for (const key of ["Home", "End", "ArrowUp"]) {
        await page.keyboard.press(key);
        expect(await problemsOf(page), key).toEqual([]);
      }
      expect(await heading(page)).toContain("write 3 -> failed");
      await page.screenshot({ path: join(shots, `panes-check-${size.width}.png`) });
      await release(page);
    });

    it("keep a tooltip inside the window", async () => {
      const { page } = await open("stale", { size, at: "#select=step-2" });
      await settled(page);
      const box = (await page.locator("#diagram canvas").boundingBox())!;
      const mark = (await page.evaluate(`document.querySelector("#diagram canvas").mark`)) as { x: number; y: number };
      await page.mouse.move(box.x + mark.x, box.y + mark.y);
      const { x, y, width, height } = (await page.getByRole("tooltip").boundingBox())!;
      expect(Math.min(x, y, size.width - x - width, size.height - y - height)).toBeGreaterThanOrEqual(0);
      await release(page);
    });
  });
});
