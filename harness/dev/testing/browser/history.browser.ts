/** The clients' history on a page: contradicting operations, failed ones, and recorded histories. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { brokenWords, labelsOf, red, redOperations, textsOf } from "./canvas.ts";
import { late, shots } from "./examples.ts";
import { heading, showTab } from "./panes.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

describe.skipIf(missing !== undefined)("the history", () => {
  useBrowser();

  it.each(["stale", late])(
    "opens on the operations that contradict each other, red and labelled in every view: %s",
    async (name) => {
      const { page } = await open(name);
      const disputed = (await page.locator("#explanation ol.links strong").allTextContents()).sort();
      expect(disputed.length).toBeGreaterThan(0);
      expect(textsOf(await redOperations(page, "#diagram"))).toEqual(disputed);
      await showTab(page, "History");
      expect(textsOf(await redOperations(page, "#history"))).toEqual(disputed);
      const step = page.locator(".steps .disputed .text").last();
      expect(await step.evaluate((element) => element.ownerDocument.defaultView.getComputedStyle(element).color)).toBe(red.rgb);
      expect(await page.evaluate(brokenWords)).toEqual([]);
      await page.screenshot({ path: join(shots, `first-screen-${name}.png`) });
      await release(page);
    },
  );

  it("shows contradicting operations on the first screen, however far apart they are", async () => {
    const { page } = await open("farApart");
    const labels = await redOperations(page, "#history");
    expect(textsOf(labels)).toEqual(expect.arrayContaining(["read -> 1000001", expect.stringContaining("write 1000002")]));
    const { y: top } = (await page.locator("#history canvas").boundingBox())!;
    expect(Math.max(...labels.map(({ y }) => top + y))).toBeLessThan(780);
    await page.screenshot({ path: join(shots, "far-apart.png") });
    await release(page);
  });

  it("draws and counts a failed operation, and calls no ordinary response an outage", async () => {
    const { page } = await open("failedWrite");
    expect(textsOf(await labelsOf(page, "#history"))).toContain("write 2 -> failed");
    await showTab(page, "3 operations");
    await showTab(page, "Measures");
    const measures = await page.getByRole("region", { name: "measures" }).innerText();
    expect(measures).toContain("2 of 3 succeeded");
    expect(measures).not.toMatch(/outage|messages/i);
    await page.screenshot({ path: join(shots, "failed-write.png"), fullPage: true });
    await release(page);
  });

  it.each([late, "tabs"])("selects what cannot be explained: %s", async (name) => {
    const { page } = await open(name, { at: "#view=history&select=step-1" });
    await page.getByRole("button", { name: "what cannot be explained" }).click();
    expect(await heading(page)).toContain(await page.locator("#explanation [aria-pressed=true] .disputed").innerText());
    await page.screenshot({ path: join(shots, `history-${name}.png`) });
    await release(page);
  });

  it("draws a recorded history with its nemesis's lines, and leaves out what it does not have", async () => {
    const { page, complaints } = await open("recorded");
    expect(await page.locator("h1").innerText()).toContain("not linearizable");
    expect(await page.locator("#view-pane [role=tab]").allInnerTexts()).toEqual(["History", "Measures", "This run"]);
    await page.getByRole("button", { name: "write 2" }).click();
    expect(await page.locator("#event tr").allInnerTexts()).toEqual(
      expect.arrayContaining(["state before\t1", "state after\t2"]),
    );
    await page.screenshot({ path: join(shots, "recorded.png"), fullPage: true });
    expect(complaints).toEqual([]);
    await release(page);
  });
});
