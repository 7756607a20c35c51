/** The tables of disruptions and their strips, in a browser. */

import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { shots } from "./examples.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

async function boxesOf(page: Page, selector: string) {
  const all = await page.locator(selector).all();
  return Promise.all(all.map(async (one) => (await one.boundingBox())!));
}

describe.skipIf(missing !== undefined)("the table of disruptions", () => {
  useBrowser();

  it.each([false, true])("draws all rows on the axis of its heading (phone: %s)", async (phone) => {
    const { page } = await open("suite-table", { phone });
    const [long, short] = await boxesOf(page, ".strip .is-outage");
    const [tick] = await boxesOf(page, '.times :text-is("20 s")');
    expect(long!.x).toBeCloseTo(short!.x, 0);
    expect(long!.width / short!.width).toBeCloseTo(4, 1);
    expect(long!.x + long!.width).toBeCloseTo(tick!.x + tick!.width / 2, 0);
    await release(page);
  });

  it("names the worst row of a pass in words, and marks each lost write beside it on the first screen", async () => {
    const { page } = await open("suite-table");
    const summary = (await page.locator(".ranked").allTextContents()).join(" ");
    expect(summary).toMatch(/^worst primary is killed.*7 of 27.*longest outage primary is paused.*20\.0 s.*allow this loss/);
    expect(summary).toContain("With limits: { lost-writes: 0 } it would fail.");
    expect(await page.locator("header.unknown").textContent()).toContain("writes were lost in 1 disruption");
    const [label] = await boxesOf(page, "tr.marked > th");
    const marks = await boxesOf(page, "tr.marked .is-lost");
    expect(marks.filter(({ x, y }) => x > label!.x + label!.width && y < 800)).toHaveLength(7);
    await release(page);
  });

  it("puts cases side by side on one scale, and marks only what differs", async () => {
    const { page } = await open("suite-cases");
    const [left, right] = await boxesOf(page, ".strip .is-outage");
    expect(right!.y).toBe(left!.y);
    expect(right!.width).toBeCloseTo(left!.width, 0);
    expect(await page.locator("td.marked").allTextContents()).toEqual([
      expect.stringMatching(/7 of 27.*▲ worse: missing writes/),
    ]);
    expect(await page.locator(".disruptions").count()).toBe(1);
    await release(page);
  });

  it("begins a failure that no row explains with the picture of its own run", async () => {
    const { page } = await open("lost-writes");
    const [[chart], [table]] = await Promise.all([boxesOf(page, ".cluster"), boxesOf(page, ".disruptions")]);
    expect(chart!.y).toBeLessThan(table!.y);
    expect(await page.locator(".cluster svg").textContent()).toContain("2 lost");
    await release(page);
  });

  it.each(["suite-table", "suite-cases", "suite-four-cases", "lost-writes"])(
    "keeps names as text, and fits a phone: %s",
    async (name) => {
      const { page, complaints } = await open(name, { phone: true, dark: true });
      expect(await page.locator(".strip").first().textContent()).toContain("<img src=x>");
      expect(await page.locator("img").count()).toBe(0);
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
      expect(complaints).toEqual([]);
      await page.screenshot({ path: join(shots, `${name}-phone-dark.png`) });
      await release(page);
    },
  );
});
