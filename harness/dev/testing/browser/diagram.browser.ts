/** The diagram's controls, and what drawing a long run costs. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { changed, diagram, keep, settled, windowOf } from "./canvas.ts";
import { formatCost, measurePage } from "./cost.ts";
import { figure8, late, quorum, shots, vote } from "./examples.ts";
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
    await page.mouse.move(box.x + 600, box.y + 100);
    await page.mouse.down();
    await page.mouse.move(box.x + 800, box.y + 100, { steps: 4 });
    await page.mouse.up();
    await settled(page);
    expect((await windowOf(page))[0]).toBeLessThan(before);
    await page.locator("#diagram").getByRole("button", { name: "all", exact: true }).click();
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
    const { page } = await open(quorum);
    await page.getByText("nodes, messages and events that are shown").click();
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
      await page.getByRole("button", { name: "all of it" }).click();
      expect(await changed(page)).toBe(0);
    }
    await release(page);
  });

  it("shows contents under the pointer, pins an event by a click, and lights up what it has to do with", async () => {
    const { page } = await open(vote);
    await diagram(page).scrollIntoViewIfNeeded();
    await keep(page);
    const box = (await diagram(page).boundingBox())!;
    // Along the lanes there is always something.
    let found = false;
    for (let x = 60; x < box.width && !found; x += 4) {
      await page.mouse.move(box.x + x, box.y + box.height * 0.45);
      found = (await page.locator(".tip").count()) > 0;
      if (found) await page.mouse.click(box.x + x, box.y + box.height * 0.45);
    }
    expect(found).toBe(true);
    expect(await page.locator("#event-title").innerText()).toContain("pinned");
    expect(await changed(page)).toBeGreaterThan(50);
    await page.screenshot({ path: join(shots, "pinned.png") });
    await diagram(page).focus();
    await page.keyboard.press("Escape");
    expect(await page.locator("#event-title").innerText()).not.toContain("pinned");
    await release(page);
  });

  it("follows one operation through the cluster", async () => {
    const { page } = await open(figure8);
    await page.getByRole("heading", { name: "Follow one operation" }).click();
    await keep(page);
    await page.locator("#follow select").selectOption({ index: 1 });
    expect(await page.locator("#follow p").first().innerText()).toMatch(/\d+ messages, \d+ disk writes/);
    expect(await page.locator(".followed li").count()).toBeGreaterThan(4);
    expect(await changed(page)).toBeGreaterThan(50);
    await page.locator("#diagram").screenshot({ path: join(shots, "followed.png") });
    await expect.poll(() => page.evaluate("location.hash")).toContain("operation=");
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
