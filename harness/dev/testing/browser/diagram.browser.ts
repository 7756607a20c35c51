/** The diagram's controls, and what drawing a long run costs. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { changed, diagram, keep, settled, windowOf } from "./canvas.ts";
import { formatCost, measurePage } from "./cost.ts";
import { late, quorum, shots, vote } from "./examples.ts";
import { heading, showTab } from "./panes.ts";
import { missing, open, release, useBrowser } from "./tabs.ts";

/** The length of the time interval that the diagram shows, once it has stopped moving. */
async function shownTime(page: Parameters<typeof windowOf>[0]): Promise<number> {
  await settled(page);
  const [from, to] = await windowOf(page);
  return to - from;
}

describe.skipIf(missing !== undefined)("the diagram", () => {
  useBrowser();

  it("zooms and moves by buttons, keys, wheel and mouse", async () => {
    const { page } = await open(late);
    const first = await shownTime(page);
    await page.locator("#diagram").getByLabel("zoom in").click();
    const second = await shownTime(page);
    expect(second).toBeLessThan(first);
    await diagram(page).focus();
    await page.keyboard.press("+");
    const third = await shownTime(page);
    expect(third).toBeLessThan(second);
    await diagram(page).hover();
    await page.keyboard.down("Control");
    await page.mouse.wheel(0, -200);
    await page.keyboard.up("Control");
    expect(await shownTime(page)).toBeLessThan(third);
    const [before] = await windowOf(page);
    const box = (await diagram(page).boundingBox())!;
    await page.mouse.move(box.x + 400, box.y + 100);
    await page.mouse.down();
    await page.mouse.move(box.x + 600, box.y + 100, { steps: 4 });
    await page.mouse.up();
    await settled(page);
    expect((await windowOf(page))[0]).toBeLessThan(before);
    await page.locator("#diagram").getByRole("button", { name: "fit the whole run" }).click();
    expect(await shownTime(page)).toBeGreaterThan(first - 1);
    await release(page);
  });

  it("zooms in when two fingers part, and out when they meet", async () => {
    const { page } = await open(late);
    await diagram(page).scrollIntoViewIfNeeded();
    const box = (await diagram(page).boundingBox())!;
    const fingers = await page.context().newCDPSession(page);
    /** Two fingers, so far left and right of the middle, one place after the other. */
    const pinch = async (...apart: number[]): Promise<void> => {
      for (const [i, far] of apart.entries()) {
        const at = (id: number, x: number): { id: number; x: number; y: number } => ({
          id,
          x: box.x + box.width / 2 + x,
          y: box.y + 100,
        });
        const touchPoints = [at(0, -far), at(1, far)];
        await fingers.send("Input.dispatchTouchEvent", { type: i === 0 ? "touchStart" : "touchMove", touchPoints });
      }
      await fingers.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    };
    const first = await shownTime(page);
    await pinch(60, 90, 130, 180);
    const second = await shownTime(page);
    expect(second).toBeLessThan(first * 0.6);
    await pinch(180, 130, 90, 60);
    expect(await shownTime(page)).toBeGreaterThan(second * 1.5);
    await release(page);
  });

  it("leaves out nodes, messages and kinds of events, and shows them again", async () => {
    const { page } = await open(quorum, { at: "#messages=all" });
    await showTab(page, "Filter");
    await keep(page);
    for (const [group, chip] of [
      ["messages", /^AppendEntries \d/],
      ["nodes", /^n1$/],
      ["also", /^timers$/],
    ] as const) {
      const button = page.getByRole("group", { name: group, exact: true }).getByRole("button", { name: chip });
      await button.click();
      expect(await button.getAttribute("aria-pressed")).toBe("false");
      expect(await changed(page)).toBeGreaterThan(50);
      await page.getByRole("button", { name: "reset the filter" }).click();
      expect(await changed(page)).toBe(0);
    }
    await release(page);
  });

  it("selects what is under the pointer, and highlights what is related to it", async () => {
    const { page } = await open(vote, { at: "#select=step-3" });
    await settled(page);
    const { x, y } = (await page.evaluate(`document.querySelector("#diagram canvas").mark`)) as { x: number; y: number };
    await page.keyboard.press("]");
    await diagram(page).click({ position: { x, y } });
    expect(await page.locator(".steps [aria-current] .number").innerText()).toBe("3");
    await page.mouse.move(0, 0);
    await keep(page);
    await page.keyboard.press("r");
    expect(await changed(page)).toBeGreaterThan(50);
    await page.screenshot({ path: join(shots, "related.png") });
    await page.keyboard.press("Escape");
    expect(await changed(page)).toBe(0);
    await release(page);
  });

  it.each(["stale", "counter", "tabs", "lost-writes"])("switches between the story's messages and all: %s", async (name) => {
    const { page } = await open(name, { at: "#view=diagram&list=events&messages=story&diagram-range=0_99999" });
    await keep(page);
    await page.getByRole("button", { name: /^all \d+$/ }).click();
    expect(await changed(page)).toBeGreaterThan(50);
    await page.keyboard.press("m");
    expect(await changed(page)).toBe(0);
    await release(page);
  });

  it("follows one operation through the cluster", async () => {
    const { page } = await open("stale", { at: "#view=history" });
    await page.getByRole("button", { name: "follow it through the cluster" }).click();
    await diagram(page).waitFor();
    const events = await page.locator("#list-pane .entries li").allInnerTexts();
    expect(events[0]).toContain("invokes read");
    expect(events.length).toBeLessThan(30);
    // The highlighted events stay while the reader steps through them.
    await page.keyboard.press("ArrowLeft");
    await expect.poll(() => heading(page)).toContain("receives");
    expect(await page.locator("#list-pane .entries li").allInnerTexts()).toEqual(events);
    await page.screenshot({ path: join(shots, "followed.png") });
    await release(page);
  });

  it("draws more than 10,000 events with fewer shapes than events, for little more work than a short run takes", async () => {
    const short = await measurePage(quorum);
    const long = await measurePage("long");
    const figures = [short, long].map(formatCost).join("\n");
    console.log(figures);
    writeFileSync(join(shots, "measures.txt"), `${figures}\n`);
    expect(long.shapes).toBeGreaterThan(short.shapes);
    expect(long.shapes).toBeLessThan(10_000);
    // Milliseconds depend on the machine, so the long run is compared with the short one.
    expect(long.openMs / short.openMs).toBeLessThan(5);
    expect(long.zoomMs / short.zoomMs).toBeLessThan(4);
  });
});
